"""Sets for nondeterministic choice, and the only element of a singleton set.

These sets are built in full and grow exponentially. If a parameter can range over a sort instead,
such as a ``SubsetOf``, the search is faster and proofs can reason about it.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable
from dataclasses import fields
from enum import Enum
from types import NoneType, UnionType
from typing import Any, Literal, TypeVar, Union, cast, get_args, get_origin, overload

from .diagnostics import Diagnostic
from .errors import Span, SpecError
from .source import called_from, class_span, show_type, written_hints_of
from .stored_types import adopt_record_class
from .values import Sort, current_universe, elements

__all__ = ["all_values", "functions", "sequences", "subsets", "the"]

K = TypeVar("K")
T = TypeVar("T")

MOST_VALUES = 10_000_000
"""The values of a record take several gigabytes at this number."""


def the(values: Iterable[T]) -> T:
    """Return the single distinct value. **Errors** BP516 if there is none or several.

    >>> the(x % 2 for x in (3, 5))
    1
    """
    found = frozenset(values)
    if len(found) != 1:
        raise Diagnostic.NOT_ONE.error(called_from(), count=len(found))
    return next(iter(found))


def subsets(values: Iterable[T]) -> frozenset[frozenset[T]]:
    """Return the power set of the values.

    >>> len(subsets(range(3)))
    8
    """
    pool = frozenset(values)
    sizes = range(len(pool) + 1)
    return frozenset(frozenset(c) for size in sizes for c in itertools.combinations(pool, size))


def sequences(values: Iterable[T], length: int) -> frozenset[tuple[T, ...]]:
    """Return all sequences of ``length`` of the values; a negative length counts as 0.

    >>> sorted(sequences((0, 1), 2))
    [(0, 0), (0, 1), (1, 0), (1, 1)]
    """
    return frozenset(itertools.product(frozenset(values), repeat=max(length, 0)))


def functions(keys: Iterable[K], values: Iterable[T]) -> frozenset[frozenset[tuple[K, T]]]:
    """Return all total functions from the keys to the values, each as a set of pairs.

    >>> sorted(map(sorted, functions((7,), (False, True))))
    [[(7, False)], [(7, True)]]
    """
    pool = frozenset(keys)
    return frozenset(frozenset(zip(pool, row, strict=True)) for row in sequences(values, len(pool)))


@overload
def all_values(
    kind: type[T], *, ints: Iterable[int] | None = None, max_length: int | None = None
) -> frozenset[T]: ...
@overload
def all_values(
    kind: UnionType, *, ints: Iterable[int] | None = None, max_length: int | None = None
) -> frozenset[Any]: ...
def all_values(
    kind: Any, *, ints: Iterable[int] | None = None, max_length: int | None = None
) -> frozenset[Any]:
    """Return every value of a record class, or of a union of them, in the current instance.

    Each int in a value is one of ``ints``, and each sequence has at most ``max_length`` elements.
    With ``require(m in all_values(Message))``, a Byzantine node sends any well-typed message.
    """
    key = kind, None if ints is None else frozenset(ints), max_length
    known = current_universe().values_of_types
    if key not in known:  # an action asks once for each of these values
        known[key] = frozenset(_list_values(*key))
    return known[key]


def _list_values(kind: Any, ints: frozenset[int] | None, max_length: int | None) -> list[Any]:
    def values_of(part: Any) -> list[Any]:
        return _list_values(part, ints, max_length)

    origin, parts = get_origin(kind), get_args(kind)
    if (listed := listed_values(kind)) is not None:
        return list(listed)
    if kind is int and ints is not None:
        return list(ints)
    if isinstance(kind, type) and issubclass(kind, Sort | Enum):
        return list(elements(kind))
    if origin in (Union, UnionType):
        return [x for part in parts for x in values_of(part)]
    if origin is frozenset:
        return list(subsets(values_of(parts[0])))
    if is_sequence_type(kind) and max_length is not None:
        pool, lengths = values_of(parts[0]), range(max_length + 1)
        make: Any = origin
        return [make(row) for n in lengths for row in itertools.product(pool, repeat=n)]
    if origin is tuple and not is_sequence_type(kind):
        return list(itertools.product(*map(values_of, parts)))
    if adopt_record_class(kind):
        names, hints = [f.name for f in fields(cast("Any", kind))], written_hints_of(kind)
        pools = [values_of(hints[name]) for name in names]
        if (count := math.prod(map(len, pools))) > MOST_VALUES:
            raise unbounded_type_error(kind, class_span(kind)).advised(
                f"it has {count:,} values; list those that matter, for a cluster in `requests()`"
            )
        rows = itertools.product(*pools)
        return [kind(**dict(zip(names, row, strict=True))) for row in rows]
    raise unbounded_type_error(kind, called_from())


def listed_values(kind: Any) -> tuple[Any, ...] | None:
    """Return the values of ``bool``, of ``None`` or of a ``Literal``; None for any other type."""
    if get_origin(kind) is Literal:
        return get_args(kind)
    return (False, True) if kind is bool else (None,) if kind is NoneType else None


def is_sequence_type(kind: Any) -> bool:
    """Return whether a type is ``list[T]`` or ``tuple[T, ...]``."""
    return get_origin(kind) is list or get_args(kind)[1:] == (Ellipsis,)


def unbounded_type_error(kind: Any, at: Span | None) -> SpecError:
    """Build error BP341, for a type whose values :func:`all_values` cannot list."""
    error = Diagnostic.UNBOUNDED_TYPE.error(at, type=show_type(kind))
    if kind is int or is_sequence_type(kind):
        bound = "ints=range(3)" if kind is int else "max_length=1"
        return error.advised(f"add a bound to the call, such as `{bound}`")
    return error
