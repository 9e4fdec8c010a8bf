"""Digests of single attributes, for a receipt that cannot cover the whole state.

A large attribute must not hide a difference in a small one beside it. So a replica remembers what
each attribute has cost, and digests the cheapest first. The costs only choose what is compared:
replicas that choose differently compare the attributes that both have chosen.
"""

from __future__ import annotations

import zlib
from collections import deque
from collections.abc import Callable, Collection
from typing import NamedTuple

from .receipts import MOST_STEPS
from .replicated_class import EncodedState
from .size_estimate import least_size_bytes
from .state_digest import LARGE_BYTES, AttributeDigest

__all__ = ["AttributeCosts", "Digester", "repeat_digests"]

FREE_STEPS = 500
"""Every receipt spends this much without credit, even under load: about half a millisecond."""

GLANCE_VALUES = 16
"""How many values of an attribute each receipt looks at, to notice that it has shrunk."""

Digester = Callable[[str, object, int | None], AttributeDigest | None]
"""Digests the attribute with a name and a value, within a limit of steps."""


class _Cost(NamedTuple):
    steps: int
    size_bytes: int
    items: int = 0
    seen_bytes: int = 0
    """What a glance saw when the cost was measured. It is not raised later, or a value that comes
    and goes would have a large attribute tried again and again."""

    @property
    def is_large(self) -> bool:
        return self.steps > MOST_STEPS or self.size_bytes > LARGE_BYTES


_UNKNOWN = _Cost(0, 0)


def _count_items(value: object) -> int:
    is_sized = isinstance(value, str | bytes | bytearray | list | tuple | deque | dict | set)
    return len(value) if is_sized else 0  # type: ignore[arg-type]  # tested above


def _glance(value: object) -> tuple[int, int]:
    """Return two cheap signs of a value's size: its items, and the bytes of its first values. The
    second sees into records, and notices items that have become smaller."""
    return _count_items(value), least_size_bytes([value], GLANCE_VALUES)


def _key(name: str) -> int:
    return zlib.crc32(name.encode(errors="surrogatepass"))


class AttributeCosts:
    """What it last cost to digest each attribute that a sample has only a part of."""

    def __init__(self) -> None:
        self._costs: dict[str, _Cost] = {}

    @property
    def is_state_large(self) -> bool:
        """Whether a digest of the whole state would be given up."""
        steps = sum(x.steps for x in self._costs.values())
        return _Cost(steps, sum(x.size_bytes for x in self._costs.values())).is_large

    def note_state(self, state: EncodedState) -> None:
        """Learn from an encoding of the whole state, such as an audit's."""
        for name, x in state.attributes.items():
            cost, size = self._costs.get(name, _UNKNOWN), len(x.data)
            if size > LARGE_BYTES:
                self._costs[name] = cost._replace(steps=MOST_STEPS + 1, size_bytes=size)
            elif 2 * size < cost.size_bytes or cost.size_bytes > LARGE_BYTES:
                del self._costs[name]

    def forget_shrunk(self, attributes: dict[str, object]) -> None:
        """Keep the costs of these attributes only, unless they seem to have lost half."""
        costs, self._costs = self._costs, {}
        for name, x in costs.items():
            if name in attributes:
                items, seen = _glance(attributes[name])
                if seen > LARGE_BYTES or (2 * items >= x.items and 2 * seen >= x.seen_bytes):
                    items, seen = max(x.items, items), x.seen_bytes or seen
                    self._costs[name] = _Cost(x.steps, x.size_bytes, items, seen)

    def digest_affordable(
        self, digest: Digester, attributes: dict[str, object], credit: int
    ) -> tuple[dict[int, bytes], int]:
        """Return the digests of the cheapest attributes, and the credit that they have used.

        Those that fit into ``FREE_STEPS`` need none. With enough credit, as many follow as a small
        state has. An attribute of unknown cost is always tried, so a large one is tried once.
        """
        chosen, free, total = list[str](), 0, _UNKNOWN
        for name in sorted(attributes, key=lambda x: self._costs.get(x, _UNKNOWN)):
            cost = self._costs.get(name, _UNKNOWN)
            more = _Cost(total.steps + cost.steps, total.size_bytes + cost.size_bytes)
            if not more.is_large:
                chosen.append(name)
                total = more
                free += more.steps <= FREE_STEPS
        needed = total.steps if free < len(chosen) else 0
        if needed > credit:  # all or none, or the cheaper ones would take the dearest one's credit
            chosen, needed = chosen[:free], 0
        digests = {}
        for name in chosen:
            signs = _glance(attributes[name])
            if (made := digest(name, attributes[name], MOST_STEPS)) is None:
                self._costs[name] = _Cost(MOST_STEPS + 1, LARGE_BYTES + 1, *signs)
            else:
                self._costs[name] = _Cost(made.steps, made.size_bytes, *signs)
                digests[_key(name)] = made.digest
        return digests, needed


def repeat_digests(
    digest: Digester, attributes: dict[str, object], keys: Collection[int]
) -> dict[int, bytes]:
    """Return the digests of the attributes that an earlier receipt has, whatever they cost."""
    wanted = {name: x for name, x in attributes.items() if _key(name) in keys}
    made = {_key(name): digest(name, x, None) for name, x in wanted.items()}
    return {key: x.digest for key, x in made.items() if x is not None}
