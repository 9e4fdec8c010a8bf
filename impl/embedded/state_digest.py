"""Digests of an object's state that cost a bounded amount of work.

Python has no write barrier, so only a walk over the whole state finds every change. That is done
after every entry for a small state. Of a large container, the *sample* has the places that a
command most likely changed: the length, both ends, and the items that the arguments name. The
sample depends only on the state and the calls, so it is the same on all replicas.
"""

from __future__ import annotations

from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from hashlib import blake2b
from itertools import islice, product
from operator import length_hint
from typing import Any, NamedTuple

from msgspec import Raw, msgpack

from .codec import SCALARS, Codec, Format, ValueEncoder
from .errors import EncodingError, IncompatibleClass
from .replicated_class import LoggedMethodCall

__all__ = ["AttributeDigest", "digest_attribute", "digest_sample", "digest_state"]

WHOLE_ITEMS = 64
"""An attribute whose containers have up to this many items in all is sampled whole."""
FEW_ITEMS, END_ITEMS, KEYS_PER_CALL, VALUES_PER_CALL, TEXT_LENGTH = 8, 2, 16, 32, 4096
SCALARS_PER_STEP, CHARACTERS_PER_STEP = 16, 128
"""What takes as long to digest as one other value, which is a step of about a microsecond."""
LARGE_BYTES = 256 << 10
"""No command or query waits for a walk over a larger state. Only audits compare all of it."""

_MAPPINGS = frozenset({dict, OrderedDict, Counter, defaultdict})
_CONTAINERS = _MAPPINGS | {list, tuple, deque, set, frozenset}
_TEXTS = frozenset({str, bytes, bytearray})
_NUMBERS = SCALARS - _TEXTS
_pack, _unpack = msgpack.Encoder().encode, msgpack.Decoder().decode


def _list_first_subtrees(argument: object) -> Iterator[Any]:
    trees: list[Any] = [argument]
    for tree in islice(trees, KEYS_PER_CALL):
        if type(tree) in (list, dict):
            trees.extend(islice(tree if type(tree) is list else tree.values(), KEYS_PER_CALL))
        yield tree


class _SampleEncoder(ValueEncoder):
    def __init__(
        self, codec: Codec, form: Format, calls: list[LoggedMethodCall], fast: bool
    ) -> None:
        super().__init__(codec, form, fast=fast)
        self.calls, self.is_whole, self.items_left, self.values_left = calls, True, 0, 0

    @cached_property
    def keys(self) -> list[Any]:
        """The first scalars in each call's arguments."""
        found: list[Any] = []
        for tree in _unpack(_pack([Raw(call.arguments) for call in self.calls])):
            found += tree[1][:KEYS_PER_CALL]
        for call in self.calls:
            if call.keywords:
                found += _unpack(call.keywords)[2][:KEYS_PER_CALL]
        if list not in map(type, found):
            return found
        return [x for tree in found for x in _list_first_subtrees(tree) if type(x) in SCALARS]

    def _list_keys_like(self, example: object) -> Iterator[object]:
        """Yield the keys of this type, such as a UUID, in the arguments. A command may also build a
        tuple from several arguments."""
        for call in self.calls:
            given = _unpack(call.arguments)[1] + (
                _unpack(call.keywords)[2] if call.keywords else []
            )
            trees = [x for tree in given[:KEYS_PER_CALL] for x in _list_first_subtrees(tree)]
            yield from self._decode_keys(trees, type(example))
            if type(example) is tuple:
                parts = [self._decode_keys(given[:KEYS_PER_CALL], type(x)) for x in example]
                yield from islice(product(*parts), VALUES_PER_CALL)

    def _decode_keys(self, trees: list[Any], kind: type) -> Iterator[object]:
        for tree in trees:
            if type(tree) is kind:
                yield tree
            elif type(tree) is list and kind.__name__ in tree[:2]:
                # A list of texts may look like a tagged value, and a tuple may be unhashable.
                with suppress(IncompatibleClass, LookupError, TypeError):
                    yield from {self.codec.decode(_pack(tree))}

    def sample_attribute(self, name: str, value: object) -> bytes:
        self.attribute, self.count, self.in_set, self.items_left = name, 0, False, WHOLE_ITEMS
        self.values_left = 4 * WHOLE_ITEMS + VALUES_PER_CALL * len(self.calls)
        try:
            return _pack((name, self.encode_value(value, 0)))
        except Exception as error:
            if self.fast and isinstance(error, OverflowError):
                raise
            self.is_whole = False  # the next audit reports why
            return _pack(name)

    def _encode_items(self, items: Any, depth: int) -> list[Any]:
        kinds = set(map(type, items))
        if self.fast and (
            kinds <= _NUMBERS or (kinds == {str} and max(map(len, items)) <= TEXT_LENGTH)
        ):
            return list(items)
        return [self.encode_value(x, depth) for x in items]

    def encode_value(self, x: Any, depth: int) -> Any:
        kind = type(x)
        if kind in _TEXTS and len(x) > TEXT_LENGTH:
            self.is_whole = False
            return [len(x), x[:64], x[-64:]]
        if kind not in SCALARS and not self.in_set:  # a set's order must not decide what is cut
            self.values_left -= 1
            if self.values_left < 0:
                self.is_whole = False
                return None
            if kind in _CONTAINERS:
                if len(x) > max(self.items_left, FEW_ITEMS):
                    self.is_whole = False
                    return [
                        len(x),
                        [self._encode_items(p, depth + 1) for p in self._choose_items(x)],
                    ]
                self.items_left -= len(x)
        return ValueEncoder.encode_value(self, x, depth)

    def _choose_items(self, x: Any) -> list[list[Any]]:
        if type(x) in (set, frozenset):
            return [[key for key in self.keys if key in x]]
        ends = [next(iter(x)), *islice(reversed(x), END_ITEMS)]
        if type(x) in _MAPPINGS:
            named = [] if type(ends[0]) in SCALARS else self._list_keys_like(ends[0])
            return [ends, list(map(x.get, [*ends, *self.keys, *filter(x.__contains__, named)]))]
        return [ends, [x[n] for n in self.keys if type(n) is int and -len(x) <= n < len(x)]]


def digest_sample(
    codec: Codec,
    form: Format,
    attributes: dict[str, Any],
    calls: list[LoggedMethodCall],
    *,
    fast: bool = True,
) -> tuple[bytes, list[str]]:
    """Return a digest of the sample after these calls, and the attributes that it has only a part
    of."""
    encoder, parts, partial = _SampleEncoder(codec, form, calls, fast), list[bytes](), list[str]()
    try:
        for name in sorted(attributes):
            encoder.is_whole = True
            parts.append(encoder.sample_attribute(name, attributes[name]))
            if not encoder.is_whole:
                partial.append(name)
    except OverflowError:
        return digest_sample(codec, form, attributes, calls, fast=False)
    return blake2b(b"".join(parts), digest_size=8).digest(), partial


class _MeteredEncoder(ValueEncoder):
    """Charges for each value before it is copied or hashed, so that giving up is cheap."""

    steps = characters = 0
    limit: int | None = None

    def spend(self, steps: int) -> None:
        self.steps += steps
        if self.limit is not None and self.steps > self.limit:
            raise EncodingError("the state is too large")

    def count_text(self, characters: int) -> None:
        self.characters += characters
        if self.limit is not None and self.characters > LARGE_BYTES:
            raise EncodingError("the state is too large")

    def encode_value(self, x: Any, depth: int) -> Any:
        if type(x) in _TEXTS:
            self.count_text(len(x))
        self.spend(len(x) + 1 if type(x) in (set, frozenset) else 1)
        return super().encode_value(x, depth)

    def _encode_items(self, items: Any, depth: int) -> list[Any]:
        self.spend(len(items) // SCALARS_PER_STEP)
        if self.fast and SCALARS.issuperset(map(type, items)):  # they are not encoded one by one
            self.count_text(sum(map(length_hint, items)))
            return list(items)
        return super()._encode_items(items, depth)


def digest_state(
    codec: Codec, form: Format, attributes: dict[str, Any], limit: int | None, *, fast: bool = True
) -> tuple[tuple[bytes, ...], int]:
    """Return the digests of the whole state, and the steps that they took. There are none if they
    take more than ``limit`` steps, if there is a limit and the state's texts are large, or if the
    state cannot be encoded.

    Releases have hashed the same encoding in two ways, and receipts of both are stored.
    The first digest is that of 0.4.0 and later, the second that of 0.2.0 and 0.3.0.
    """
    encoder = _MeteredEncoder(codec, form, fast=fast)
    encoder.limit = limit
    try:
        encoded = encoder.encode_state_attributes(attributes)
    except OverflowError:
        return digest_state(codec, form, attributes, limit, fast=False)
    except EncodingError:
        return (), encoder.steps
    current = _pack({name: (x.data, x.layout, b"") for name, x in encoded.items()})
    earlier = _pack({name: (x.data, x.layout) for name, x in encoded.items()})
    digests = tuple(blake2b(x, digest_size=8).digest() for x in (current, earlier))
    return digests, encoder.steps + len(current) // CHARACTERS_PER_STEP


class AttributeDigest(NamedTuple):
    digest: bytes
    steps: int
    size_bytes: int


def digest_attribute(
    codec: Codec, form: Format, name: str, value: object, limit: int | None, *, fast: bool = True
) -> AttributeDigest | None:
    """Digest all of one attribute. Return None where :func:`digest_state` has no digest."""
    encoder = _MeteredEncoder(codec, form, fast=fast)
    encoder.limit = limit
    try:
        data = encoder.encode_state_attributes({name: value})[name].data
    except OverflowError:
        return digest_attribute(codec, form, name, value, limit, fast=False)
    except EncodingError:
        return None
    steps = encoder.steps + len(data) // CHARACTERS_PER_STEP
    return AttributeDigest(blake2b(data, digest_size=8).digest(), steps, len(data))
