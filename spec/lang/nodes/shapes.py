"""The kinds of Python objects that a node's state may contain, and how each is taken apart.

This is the whole list. An object of any other kind may have state that Python does not show, so
:func:`shape_of` gives it no shape. A class's own ``__eq__``, ``__getstate__`` and ``__deepcopy__``
are never asked, since they may leave something out.
"""

from __future__ import annotations

import copy
import dataclasses
import gc
import threading
import types
import warnings
import weakref
from collections import OrderedDict, defaultdict, deque
from collections.abc import Callable, Hashable, Iterable, Sequence
from contextlib import suppress
from enum import Enum
from functools import cache, cached_property, partial
from itertools import chain, count
from random import Random
from typing import Any, NamedTuple

from ..padding import PaddedTuple
from ..stored_types import is_struct
from ..values import Const, Set, Sort, SubsetOf
from .description import is_node_class

__all__ = [
    "SEEDED",
    "Instance",
    "Leaf",
    "NotUnderstood",
    "Shape",
    "Unique",
    "describe_class",
    "rank",
    "shape_of",
]

Parts = tuple[Any, Sequence[Any]]
"""A hashable *layout*, such as the names of attributes, and the objects that one refers to."""

SEEDED = "_has_known_seed"
"""The attribute of a ``Random`` that a handler has seeded. Any other draws as the model chooses."""
HEAP_TYPE, IMMUTABLE_TYPE = 1 << 9, 1 << 8


class NotUnderstood(TypeError):
    """An object cannot be a part of a state. The message is a noun phrase for it."""

    def __init__(self, culprit: object, what: str = "") -> None:
        super().__init__(what or f"a {describe_class(type(culprit))}")
        self.culprit = culprit


class Unique:
    """The base of the checker's own objects that may get into a state, and stand for themselves."""


def describe_class(cls: type) -> str:
    module: object = cls.__module__  # that of a compiled class need not be a string
    prefix = f"{module.lstrip('_')}." if isinstance(module, str) else ""
    return f"{prefix}{cls.__name__}".removeprefix("builtins.")


class Shape:
    """How the objects of a class are taken apart and made from their parts.

    One with ``has_identity`` can change, or be told from an equal one, so its sharing counts.
    """

    has_identity = False
    is_unordered = False

    def __init__(self, cls: Any) -> None:
        self.cls = cls

    def split(self, value: Any) -> Parts:
        """**Errors** NotUnderstood."""
        return None, value

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        return self.cls(parts)

    def label(self, value: Any, index: int) -> str:
        """Return the text that leads from an object to one of its parts."""
        return f"[{index}]"


class Leaf(Shape):
    """An immutable object. Two of one class with the same ``key`` behave alike."""

    def __init__(self, cls: Any, key: Callable[[Any], Hashable]) -> None:
        super().__init__(cls)
        self.key = key

    def split(self, value: Any) -> Parts:
        return self.key(value), ()


class _Tuple(Shape):
    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        return tuple.__new__(self.cls, parts)


class _FrozenSet(Shape):
    is_unordered = True

    def split(self, value: Any) -> Parts:
        return None, tuple(value)


class _Extended(Shape):
    """A subclass of an immutable built-in class, which must have no attributes of its own."""

    def __init__(self, cls: Any, base: Any) -> None:
        super().__init__(cls)
        self.base = base

    def split(self, value: Any) -> Parts:
        if getattr(value, "__dict__", None):
            raise NotUnderstood(value, f"a {self.base.__name__} with attributes")
        return None, (frozenset(value),) if self.base is frozenset else value.__getnewargs__()

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        return self.base.__new__(self.cls, *parts)


class _Call(Shape):
    """An object that its class makes from some of its attributes."""

    def __init__(self, cls: Any, *names: str) -> None:
        super().__init__(cls)
        self.names = names

    def split(self, value: Any) -> Parts:
        return None, [getattr(value, x) for x in self.names]

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        return self.cls(*parts)

    def label(self, value: Any, index: int) -> str:
        return f".{self.names[index]}"


class _WeakReference(_Call):
    def split(self, value: Any) -> Parts:
        return None, (value(), value.__callback__)

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        return weakref.ref(set[None]()) if parts[0] is None else weakref.ref(*parts)


class _BuiltinMethod(_Call):
    def split(self, value: Any) -> Parts:
        return value.__qualname__, (value.__self__,)

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        return getattr(parts[0], layout.rpartition(".")[2])


class _View(Shape):
    """A view of a dict. Only the garbage collector tells of which."""

    def split(self, value: Any) -> Parts:
        return None, gc.get_referents(value)

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        return VIEWS[self.cls](*parts)


class _Function(Shape):
    has_identity = True
    NAMES = ("__name__", "__defaults__", "__kwdefaults__", "__dict__")

    def __init__(self, cls: Any) -> None:
        super().__init__(cls)
        self._globals: dict[int, dict[str, Any]] = {}

    def split(self, value: Any) -> Parts:
        self._globals[id(value.__globals__)] = value.__globals__
        own = value.__name__, value.__defaults__, value.__kwdefaults__, vars(value) or None
        return (value.__code__, id(value.__globals__)), (*own, *(value.__closure__ or ()))

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        name, defaults, keywords, attributes, *cells = parts
        made = types.FunctionType(layout[0], self._globals[layout[1]], name, defaults, tuple(cells))
        made.__kwdefaults__ = keywords
        if attributes is not None:
            made.__dict__ = attributes
        return made

    def label(self, value: Any, index: int) -> str:
        return "." + (*self.NAMES, *(f"<{x}>" for x in value.__code__.co_freevars))[index]


class _Counter(Shape):
    """An ``itertools.count`` of integers, which shows its state only as text."""

    has_identity = True

    def split(self, value: Any) -> Parts:
        try:
            return tuple(map(int, repr(value)[len("count(") : -1].split(","))), ()
        except ValueError:
            raise NotUnderstood(value) from None

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        return count(*layout)


class _Reducible(Shape):
    """A class in C whose ``__reduce_ex__`` is known to give its whole state."""

    has_identity = True

    def split(self, value: Any) -> Parts:
        try:
            with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
                make, arguments, state = (*value.__reduce_ex__(2), None)[:3]
        except (TypeError, ValueError):
            raise NotUnderstood(value) from None
        return make, (arguments, state)

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        made = layout(*parts[0])
        if parts[1] is not None:
            made.__setstate__(parts[1])
        return made


class Contents(NamedTuple):
    """How to read and replace what a built-in class holds. From ``first_key`` on, the items are
    keys and values in turn."""

    read: Callable[[Any], Iterable[Any]]
    write: Callable[[Any, Sequence[Any]], object]
    first_key: int | None = None


def _read_entries(value: Any, base: Any = dict) -> Iterable[Any]:
    return chain.from_iterable(base.items(value))


def _write_entries(value: Any, items: Sequence[Any], base: Any = dict) -> None:
    base.clear(value)
    for key, item in zip(items[::2], items[1::2], strict=True):
        base.__setitem__(value, key, item)


def _write_default_dict(value: Any, items: Sequence[Any]) -> None:
    value.default_factory = items[0]
    _write_entries(value, items[1:])


def _read_cell(cell: Any) -> Iterable[Any]:
    try:
        return (cell.cell_contents,)
    except ValueError:
        return ()


def _write_cell(cell: Any, items: Sequence[Any]) -> None:
    if items:
        cell.cell_contents = items[0]
    else:
        del cell.cell_contents


def _read_lock(lock: Any) -> Iterable[Any]:
    if lock._is_owned() if hasattr(lock, "_is_owned") else lock.locked():
        raise NotUnderstood(lock, "a lock that is held")
    return ()


def _release_lock(lock: Any, _: Sequence[Any]) -> None:
    with suppress(RuntimeError):
        while True:
            lock.release()


def _write_random(rng: Any, items: Sequence[Any]) -> None:
    if items:
        Random.setstate(rng, items[0])


LOCKS: dict[type, Callable[[], Any]] = {type(x()): x for x in (threading.Lock, threading.RLock)}
NOTHING = Contents(lambda _: (), lambda _value, _items: None)
CONTENTS: dict[type, Contents] = {
    object: NOTHING,
    types.SimpleNamespace: NOTHING,
    list: Contents(list.__iter__, list.__init__),
    set: Contents(set.__iter__, set.__init__),
    bytearray: Contents(bytearray.__iter__, bytearray.__init__),
    deque: Contents(
        lambda x: (*deque.__iter__(x), x.maxlen),
        lambda x, items: deque.__init__(x, items[:-1], items[-1]),
    ),
    dict: Contents(_read_entries, _write_entries, 0),
    OrderedDict: Contents(
        partial(_read_entries, base=OrderedDict), partial(_write_entries, base=OrderedDict), 0
    ),
    defaultdict: Contents(lambda x: (x.default_factory, *_read_entries(x)), _write_default_dict, 1),
    types.CellType: Contents(_read_cell, _write_cell),
    BaseException: Contents(lambda x: x.args, lambda x, items: setattr(x, "args", tuple(items))),
    Random: Contents(lambda x: (Random.getstate(x),) if SEEDED in vars(x) else (), _write_random),
    **dict.fromkeys(LOCKS, Contents(_read_lock, _release_lock)),
}


class Instance(Shape):
    """An object that is made empty and then filled, so that it can lie on a cycle. Its layout names
    its attributes, and its parts are their values and then the contents of its built-in base."""

    def __init__(self, cls: Any, base: Any) -> None:
        super().__init__(cls)
        self.base, self.contents = base, CONTENTS[base]
        self.has_identity, self.is_unordered = not _is_frozen(cls), base is set
        self.has_dict = bool(cls.__dictoffset__)
        self.slots = {
            name: x
            for owner in reversed(cls.__mro__)
            if owner not in base.__mro__
            for name, x in vars(owner).items()
            if isinstance(x, types.MemberDescriptorType)
        }

    def split(self, value: Any) -> Parts:
        if not (self.has_dict or self.slots):
            return (), [*self.contents.read(value)]
        found = object.__getattribute__(value, "__dict__") if self.has_dict else {}
        if self.slots:
            found = dict(found)
            for name, slot in self.slots.items():
                with suppress(AttributeError):
                    found[name] = slot.__get__(value)
        return tuple(found), [*found.values(), *self.contents.read(value)]

    def allocate(self) -> Any:
        if self.base is BaseException:
            return next(x for x in self.cls.__mro__ if not _is_python(x)).__new__(self.cls)
        return LOCKS[self.cls]() if self.cls in LOCKS else self.base.__new__(self.cls)

    def fill(self, value: Any, layout: Any, parts: Sequence[Any]) -> None:
        """Replace all that an object holds."""
        if self.has_dict or self.slots:
            attributes = dict(zip(layout, parts, strict=False))
            for name, slot in self.slots.items():
                with suppress(AttributeError):
                    if name in attributes:
                        slot.__set__(value, attributes.pop(name))
                    else:
                        slot.__delete__(value)
            if self.has_dict:
                own = object.__getattribute__(value, "__dict__")
                own.clear()
                own.update(attributes)
        self.contents.write(value, parts[len(layout) :])

    def make(self, layout: Any, parts: Sequence[Any]) -> Any:
        self.fill(made := self.allocate(), layout, parts)
        return made

    def keys_among(self, layout: Any, parts: Sequence[Any]) -> Sequence[Any]:
        """Return the parts that filling an object hashes."""
        if self.contents.first_key is not None:
            return parts[len(layout) + self.contents.first_key :: 2]
        return parts[len(layout) :] if self.is_unordered else ()

    def label(self, value: Any, index: int) -> str:
        names, parts = self.split(value)
        if index < len(names):
            return f".{names[index]}"
        place, first = index - len(names), self.contents.first_key
        if first is not None and place >= first:
            return f"[{parts[index - 1]!r}]" if (place - first) % 2 else ".keys()"
        return "" if self.base is types.CellType else f"[{place}]"


class _StateSet(Instance):
    """A ``Set`` of the language, without its cache."""

    def split(self, value: Any) -> Parts:
        return ("_elements",), (value._elements,)

    def fill(self, value: Any, layout: Any, parts: Sequence[Any]) -> None:
        Set.__init__(value, *parts)


class _Struct(Instance):
    """A struct of msgspec. Only a copy of another makes one without its ``__post_init__``."""

    def __init__(self, cls: Any) -> None:
        from msgspec.structs import astuple  # noqa: PLC0415  # the class has loaded it

        super().__init__(cls, object)
        self._read, self._names = astuple, cls.__struct_fields__
        self._example: Any = None

    def split(self, value: Any) -> Parts:
        self._example = value
        return super().split(value) if self.has_dict else (self._names, self._read(value))

    def allocate(self) -> Any:
        return copy.copy(self._example)


def _is_frozen(cls: Any) -> bool:
    """Whether the instances of a record class neither change nor compare by identity."""
    options = vars(cls).get("__dataclass_params__")
    if is_struct(cls):
        options = cls.__struct_config__
    if options is None or not (options.frozen and options.eq):
        return False
    for name, member in (x for base in cls.__mro__[:-1] for x in vars(base).items()):
        code = getattr(getattr(member, "fget", member), "__code__", None)
        writes = code is not None and not name.startswith("__") and "__setattr__" in code.co_names
        if writes or isinstance(member, cached_property):
            return False
    return True


def _is_python(cls: type) -> bool:
    is_open = cls.__flags__ & (HEAP_TYPE | IMMUTABLE_TYPE) == HEAP_TYPE
    return is_open and not isinstance(vars(cls).get("__new__"), types.BuiltinFunctionType)


VIEWS: dict[type, Callable[[Any], Any]] = {
    type(x({})): x for x in (dict.keys, dict.values, dict.items, types.MappingProxyType)
}
SHAPES: dict[type, Shape] = {
    x.cls: x
    for x in (
        _FrozenSet(frozenset),
        _Function(types.FunctionType),
        _Call(types.MethodType, "__func__", "__self__"),
        _Call(slice, "start", "stop", "step"),
        _BuiltinMethod(types.BuiltinMethodType, "__self__"),
        _BuiltinMethod(types.MethodWrapperType, "__self__"),
        _WeakReference(weakref.ref, "__call__()", "__callback__"),
        _Counter(count),
        _StateSet(Set, object),
        *map(_View, VIEWS),
        Leaf(PaddedTuple, lambda x: (x.filler, x.padding, x.rest)),
        *(Leaf(x, repr) for x in (types.NoneType, bool, int, float, complex, str, bytes, range)),
    )
}
UNIQUE = (
    type, Enum, Sort, Const, types.ModuleType, types.CodeType, types.EllipsisType,
    types.NotImplementedType, types.MethodDescriptorType, types.WrapperDescriptorType,
    dataclasses.Field, Unique,
)  # fmt: skip
"""Each object of these classes stands for itself."""

# These classes are given by name, so that their modules need not be loaded.
LEAVES: dict[str, Callable[[Any], Hashable]] = {
    **dict.fromkeys(("decimal.Decimal", "fractions.Fraction", "uuid.UUID"), repr),
    **dict.fromkeys(("datetime.date", "datetime.time", "datetime.timedelta"), repr),
    **dict.fromkeys(("datetime.timezone", "zoneinfo.ZoneInfo"), repr),
    **dict.fromkeys(("pathlib.PurePath", "pathlib._local.PurePath"), repr),
    **dict.fromkeys(("operator.itemgetter", "operator.attrgetter", "operator.methodcaller"), repr),
    **dict.fromkeys(
        ("types.GenericAlias", "types.UnionType", "numpy.generic", "numpy.dtype"), repr
    ),
    **dict.fromkeys(("logging.Logger", "logging.Handler", "functools._lru_cache_wrapper"), id),
    **{f"msgspec.{x}.{y}": id for x in ("json", "msgpack") for y in ("Encoder", "Decoder")},
    "re.Pattern": lambda x: (x.pattern, x.flags),
    "struct.Struct": lambda x: x.format,
}
REDUCIBLE = frozenset({
    "functools.partial", "array.array", "io.BytesIO", "io.StringIO", "itertools.cycle",
    "list_iterator", "tuple_iterator", "range_iterator", "numpy.ndarray",
})  # fmt: skip
ACTIVE = frozenset({
    "threading.Thread", "subprocess.Popen", "asyncio.events.AbstractEventLoop",
    "concurrent.futures._base.Executor", "multiprocessing.process.BaseProcess",
})  # fmt: skip
"""Classes in Python that stand for something outside it."""


def _find_shape(cls: Any) -> Shape | None:
    """Return how the objects of exactly this class are taken apart; None if that is not known."""
    if cls in SHAPES:
        return SHAPES[cls]
    if issubclass(cls, SubsetOf):
        return Leaf(cls, lambda x: x.members)
    if issubclass(cls, UNIQUE) or cls.__module__ == "typing":
        return Leaf(cls, id)
    names = [*map(describe_class, cls.__mro__)]
    if keys := [LEAVES[x] for x in names if x in LEAVES]:
        return Leaf(cls, keys[0])
    if names[0] in REDUCIBLE:
        return _Reducible(cls)
    return _shape_by_base(cls) if ACTIVE.isdisjoint(names) else None


shape_of: Callable[[type], Shape | None] = cache(_find_shape)


def _shape_by_base(cls: Any) -> Shape | None:
    if is_struct(cls):
        return _Struct(cls)
    if issubclass(cls, tuple) and (hasattr(cls, "_fields") or not cls.__dictoffset__):
        return _Tuple(cls)
    immutable = (tuple, frozenset, int, float, str, bytes)
    base = next(x for x in cls.__mro__ if x in CONTENTS or x in immutable)
    for added in (x for x in cls.__mro__ if x not in base.__mro__ and not _is_python(x)):
        if added.__basicsize__ > base.__basicsize__ and base is not BaseException:
            return None
    return _Extended(cls, base) if base in immutable else Instance(cls, base)


def rank(value: Any, depth: int = 4) -> str:
    """Return a key that puts the members of a set in one order, whatever their addresses."""
    shape = shape_of(type(value))
    if isinstance(shape, Leaf):
        return repr(value)
    if shape is None or not depth or (shape.has_identity and is_node_class(type(value))):
        return type(value).__name__
    parts = [rank(x, depth - 1) for x in shape.split(value)[1]]
    return f"{type(value).__name__}({','.join(sorted(parts) if shape.is_unordered else parts)})"
