"""Sorts and the values of a state: elements, subsets, records, maps, sets and bags.

A *sort* is a class whose elements are known only once a :class:`~.model.Model` gives it a size. The
elements of a :class:`Sort` support only equality, so they are symmetric; a :class:`TotalOrder` adds
``<`` and a least element. A sort's elements come from the current :class:`Universe`.
"""

from __future__ import annotations

import itertools
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextvars import ContextVar, Token
from dataclasses import dataclass, field, fields
from enum import Enum
from typing import (
    Any,
    ClassVar,
    Generic,
    Self,
    TypeVar,
    cast,
    dataclass_transform,
    get_args,
    overload,
)

from .diagnostics import Diagnostic
from .mistakes import bag_lacks
from .sort_defaults import EveryElement, is_default_over_sort
from .source import called_from, class_span, member_span

__all__ = [
    "Bag",
    "Const",
    "Map",
    "QuorumOf",
    "Set",
    "Sort",
    "SubsetOf",
    "TotalOrder",
    "Universe",
    "fill",
    "record",
]

T = TypeVar("T")
R = TypeVar("R")
K = TypeVar("K")
V = TypeVar("V")
K1 = TypeVar("K1")
K2 = TypeVar("K2")
K3 = TypeVar("K3")


# ------------------------------------------------------------------------------------- sorts
@dataclass
class Universe:
    """The elements of every sort and the values of the constants, in one instance of a protocol.

    ``network`` is the network model of :mod:`.network`; ``constants`` maps each name to its value.
    """

    elements: dict[type[Any], tuple[Any, ...]]
    constants: dict[str, Any] = field(default_factory=dict)
    network: Any = None
    values_of_types: dict[Any, frozenset[Any]] = field(  # the results of `all_values`
        default_factory=dict, repr=False, compare=False
    )
    _tokens: list[Token[Universe]] = field(default_factory=list, repr=False, compare=False)

    def __enter__(self) -> Universe:
        self._tokens.append(_current.set(self))  # a stack, so that it is re-entrant
        return self

    def __exit__(self, *_: object) -> None:
        _current.reset(self._tokens.pop())


_current: ContextVar[Universe] = ContextVar("universe")


def current_universe() -> Universe:
    """Return the universe of the current instance. **Errors** BP501 outside of one."""
    try:
        return _current.get()
    except LookupError:
        raise Diagnostic.NO_INSTANCE.error(called_from()) from None


def elements(sort: type[T]) -> tuple[T, ...]:
    """All elements of a sort or enumeration in the current instance, in index order."""
    if issubclass(sort, Enum):
        return tuple(sort)
    universe = current_universe()
    if sort not in universe.elements:
        raise Diagnostic.UNSIZED_SORT.error(called_from(), sort=sort.__name__)
    return cast("tuple[T, ...]", universe.elements[sort])


class _SortMeta(type):
    def __iter__(cls: type[T]) -> Iterator[T]:
        if _current.get(None) is None and is_default_over_sort(sys._getframe(1)):
            return iter([cast("T", EveryElement(cls))])
        return iter(elements(cls))

    def __len__(cls) -> int:
        return len(elements(cast("type[object]", cls)))

    def __bool__(cls) -> bool:
        return True


class Sort(metaclass=_SortMeta):
    """An uninterpreted sort: a finite set of elements that support only equality.

    ``class Server(Sort)`` shows its elements as ``s1, s2, ...``, or as ``server1, server2, ...`` if
    another sort has that letter already; give ``prefix="srv"`` for another name.
    """

    prefix: ClassVar[str]
    origin: ClassVar[int] = 1  # number shown for the first element
    _pool: ClassVar[dict[int, Any]]
    index: int

    def __init_subclass__(cls, *, prefix: str | None = None) -> None:
        super().__init_subclass__()
        cls._pool = {}
        cls.prefix = cls.__name__[0].lower() if prefix is None else prefix
        if prefix is None:
            known = vars(sys.modules.get(cls.__module__, sys)).values()
            cls.tell_from(x for x in known if isinstance(x, type) and issubclass(x, Sort))

    @classmethod
    def tell_from(cls, others: Iterable[type[Sort]]) -> None:
        """Use the sort's full name as the prefix of its elements if another sort has its letter."""
        for other in others:
            if Sort in (cls, other) or other.__module__ == __name__ or issubclass(other, SubsetOf):
                continue  # they have no elements, or show them as sets
            if other.__name__ != cls.__name__ and other.prefix == cls.prefix:
                cls.prefix = cls.__name__.lower()

    @classmethod
    def element(cls, index: int) -> Self:
        """Return the element with this index; equal indices give the identical object."""
        if index not in cls._pool:
            result = cls.__new__(cls)
            result.index = index
            cls._pool[index] = result
        return cast("Self", cls._pool[index])

    def __repr__(self) -> str:
        return f"{self.prefix}{self.index + self.origin}"

    def is_named(self, text: str) -> bool:
        """Return whether a text names this element: as it is shown, or by the first letter of its
        sort."""
        letter = type(self).__name__[0].lower()
        return text in (repr(self), f"{letter}{self.index + self.origin}")

    def __reduce__(self) -> tuple[Any, ...]:
        return (type(self).element, (self.index,))


class TotalOrder(Sort):
    """A sort with a total order and a least element, such as ballots and terms."""

    origin: ClassVar[int] = 0

    @classmethod
    def first(cls) -> Self:
        """Return the least element."""
        return cls.element(0)

    def _index_of_comparable(self, other: object) -> int:
        if type(other) is not type(self):
            raise TypeError(f"no order between {type(self).__name__} and {type(other).__name__}")
        return other.index

    def __lt__(self, other: Self) -> bool:
        return self.index < self._index_of_comparable(other)

    def __le__(self, other: Self) -> bool:
        return self.index <= self._index_of_comparable(other)

    def __gt__(self, other: Self) -> bool:
        return self.index > self._index_of_comparable(other)

    def __ge__(self, other: Self) -> bool:
        return self.index >= self._index_of_comparable(other)


class SubsetOf(Sort, Generic[T]):
    """A sort whose elements are sets of ``T``. The model chooses the sets (:mod:`.quorum`)."""

    members: frozenset[T]

    @classmethod
    def base(cls) -> type[Any]:
        """Return the sort of which the elements of this one are subsets."""
        for parent in cls.__mro__:
            for generic in getattr(parent, "__orig_bases__", ()):
                for base in get_args(generic):
                    if isinstance(base, type) and issubclass(base, Sort):
                        if not issubclass(base, SubsetOf):
                            return base
        raise Diagnostic.SUBSET_WITHOUT_BASE.error(class_span(cls), sort=cls.__name__)

    @classmethod
    def subset(cls, index: int, members: frozenset[T]) -> Self:
        """Create the element ``index`` with these ``members``. It is not shared between
        instances."""
        result = cls.__new__(cls)
        result.index = index
        result.members = members
        return result

    def __iter__(self) -> Iterator[T]:
        return iter(sorted(self.members, key=lambda x: cast("Sort", x).index))

    def __contains__(self, x: object) -> bool:
        return x in self.members

    def __len__(self) -> int:
        return len(self.members)

    def __bool__(self) -> bool:
        return bool(self.members)

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self) and self.members == cast("Self", other).members

    def __hash__(self) -> int:
        return hash(self.members)

    def __reduce__(self) -> tuple[Any, ...]:
        return (type(self).subset, (self.index, self.members))

    def __repr__(self) -> str:
        return "{" + ", ".join(map(repr, self)) + "}"


class QuorumOf(SubsetOf[T]):
    """A sort of subsets of ``T`` **any two of which intersect**; every proof relies on that.

    Quorum intersection is an assumption that is checked first for every instance.
    """


# ----------------------------------------------------------------------------------- records
@dataclass_transform(frozen_default=True, eq_default=True)
def record(cls: type[T]) -> type[T]:
    """Declare an immutable record, such as a message or a log entry, compared field by field."""
    written = dict(vars(cls))
    result = dataclass(frozen=True, repr=False)(cls)
    generated = {name: x for name, x in vars(result).items() if x is not written.get(name)}

    def __repr__(self: Any) -> str:
        inside = ", ".join(repr(getattr(self, f.name)) for f in fields(self))
        return f"{type(self).__name__}({inside})"

    result.__repr__ = __repr__  # type: ignore[method-assign]  # repr=False above
    result.__record__ = True  # type: ignore[attr-defined]  # marks it for the front end
    result.__generated__ = generated  # type: ignore[attr-defined]  # to tell them from overrides
    return result


# ------------------------------------------------------------------------------------- state
class Map(Generic[K, V]):
    """A total map from a finite sort, or a tuple of sorts, to values.

    Every key of the instance is present from the start (:func:`fill`, or a dict comprehension),
    and keys are never added or removed.
    """

    __slots__ = ("_entries",)

    def __init__(self, entries: Mapping[K, V]) -> None:
        self._entries = dict(entries)

    def __getitem__(self, key: K) -> V:
        return self._entries[key]

    def __setitem__(self, key: K, value: V) -> None:
        if key not in self._entries:
            raise KeyError(key)
        self._entries[key] = value

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Map) and self._entries == other._entries

    __hash__ = None  # type: ignore[assignment]  # mutable

    def items(self) -> Iterator[tuple[K, V]]:
        """Yield the pairs of key and value."""
        return iter(self._entries.items())

    def keys(self) -> Iterator[K]:
        """Yield the keys."""
        return iter(self._entries)

    def values(self) -> Iterator[V]:
        """Yield the values, one for each key."""
        return iter(self._entries.values())

    def __repr__(self) -> str:
        return "{" + ", ".join(f"{k!r}: {v!r}" for k, v in self._entries.items()) + "}"


@overload
def fill(keys: tuple[type[K1], type[K2], type[K3]], value: V) -> Map[tuple[K1, K2, K3], V]: ...
@overload
def fill(keys: tuple[type[K1], type[K2]], value: V) -> Map[tuple[K1, K2], V]: ...
@overload
def fill(keys: type[K], value: V) -> Map[K, V]: ...
def fill(keys: Any, value: Any) -> Any:
    """Return the map with one value at every key: ``fill(Server, 0)``,
    ``fill((Server, Slot), None)``."""
    if isinstance(keys, tuple):
        return Map(dict.fromkeys(itertools.product(*map(elements, keys)), value))
    return Map(dict.fromkeys(elements(keys), value))


class Set(Generic[T]):
    """A finite set held in a state field, to which actions add and from which they discard."""

    __slots__ = ("_by_class", "_elements")

    def __init__(self, elements: Iterable[T] = ()) -> None:
        self._elements = frozenset(elements)
        self._by_class: dict[type[Any], frozenset[Any]] = {}  # nested quantifiers ask repeatedly

    def __contains__(self, x: object) -> bool:
        return x in self._elements

    def __iter__(self) -> Iterator[T]:
        return iter(self._elements)

    def __len__(self) -> int:
        return len(self._elements)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Set) and self._elements == other._elements

    __hash__ = None  # type: ignore[assignment]  # mutable

    def of(self, cls: type[R]) -> frozenset[R]:
        """Return the elements that are records of this class."""
        if cls not in self._by_class:
            self._by_class[cls] = frozenset(x for x in self._elements if isinstance(x, cls))
        return self._by_class[cls]

    def add(self, x: T) -> None:
        """Add ``x``; nothing happens if it is already present."""
        self._elements |= {x}
        self._by_class = {}

    def discard(self, x: T) -> None:
        """Remove ``x``; nothing happens if it is absent."""
        self._elements -= {x}
        self._by_class = {}

    def __repr__(self) -> str:
        return "{" + ", ".join(sorted(map(repr, self._elements))) + "}"


class Bag(Generic[T]):
    """A finite multiset held in a state field: how many copies of each element there are."""

    __slots__ = ("_counts",)

    def __init__(self, elements: Iterable[T] = ()) -> None:
        self._counts: dict[T, int] = {}
        for x in elements:
            self.add(x)

    def __contains__(self, x: object) -> bool:
        return x in self._counts

    def __iter__(self) -> Iterator[T]:
        """Iterate over the distinct elements that are present when the iteration begins."""
        return iter(tuple(self._counts))

    def __len__(self) -> int:
        """Return the total number of copies."""
        return sum(self._counts.values())

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Bag) and self._counts == other._counts

    __hash__ = None  # type: ignore[assignment]  # mutable

    def count(self, x: T) -> int:
        """Return the number of copies of ``x``, 0 if there is none."""
        return self._counts.get(x, 0)

    def of(self, cls: type[R]) -> frozenset[R]:
        """Return the distinct elements that are records of this class."""
        return frozenset(x for x in self._counts if isinstance(x, cls))

    def add(self, x: T) -> None:
        """Add one copy of ``x``."""
        self._counts[x] = self._counts.get(x, 0) + 1

    def remove(self, x: T) -> None:
        """Remove one copy of ``x``. **Errors** BP506 if there is none."""
        if x not in self._counts:
            raise bag_lacks(called_from(), element=x)
        left = self._counts[x] - 1
        if left:
            self._counts[x] = left
        else:
            del self._counts[x]

    def __repr__(self) -> str:
        shown = sorted((repr(x), n) for x, n in self._counts.items())
        return "{" + ", ".join(x if n == 1 else f"{x} x{n}" for x, n in shown) + "}"


class Const(Generic[T]):
    """A constant of the protocol, bound by each model: ``max_requests = Const[int]()``."""

    def __init__(self) -> None:
        self.name = ""
        self.owner: type[Any] = object

    def __set_name__(self, owner: type[Any], name: str) -> None:
        self.name = name
        self.owner = owner

    def __get__(self, instance: object, owner: type[Any] | None = None) -> T:
        constants = current_universe().constants
        if self.name not in constants:
            raise Diagnostic.UNBOUND_CONSTANT.error(called_from(), name=self.name)
        return cast("T", constants[self.name])

    def __repr__(self) -> str:
        return f"Const({self.name})"

    def annotation(self) -> Any:
        """Return the type between the brackets. **Errors** BP118 when it was left out."""
        result = getattr(self, "__orig_class__", None)
        if result is None:
            span = member_span(self.owner, self.name)
            raise Diagnostic.CONST_WITHOUT_TYPE.error(span, name=self.name)
        return get_args(result)[0]
