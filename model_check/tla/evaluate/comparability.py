"""Comparisons that TLA+ leaves open, because they depend on whether 1 is "a" or the like.

Two values *clash* if they differ only in parts of different kinds. ``<<1, 2>>`` clashes with
``<<"a", 2>>``, and is different from ``<<"a", 3>>``. An equality or a membership test that depends
on a clash is an error, as in TLC. So is a set with elements of different kinds. A model value
without a type is different from every other value.

**Source** "Specifying Systems", sections 14.2.1 and 14.7.2.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from functools import lru_cache
from itertools import combinations
from typing import Any

from ..errors import EvaluationError
from .tlc_order import TlcOrder, in_tlc_order
from .values import (
    DeferredArgumentError,
    Function,
    LazyFunction,
    ModelValue,
    Value,
    contains,
    domain,
    show,
    values_equal,
)
from .work_budget import charge_work

__all__ = [
    "ignore_or_reject_key_outside_domain",
    "IncomparableValuesError",
    "are_all_in_their_sets",
    "equal",
    "has_kind_of_set_elements",
    "has_mixed_kinds",
    "is_element",
    "is_subset",
    "kind_of",
    "maps_all_keys_into_set",
    "require_distinguishable_elements",
    "require_one_kind",
]

FEW_ELEMENTS = 8
"""A larger set is summarised before its elements are compared one by one."""

SCALARS = frozenset({int, str, bool})
"""Two values of one of these classes never clash."""

Clash = tuple[Value, Value] | None
Summary = frozenset[tuple[tuple[object, ...], object]]


class IncomparableValuesError(EvaluationError):
    """TLA+ does not answer a question about values of different kinds."""

    def __init__(self, question: str) -> None:
        super().__init__(
            f"TLA+ does not say whether {question}",
            "write a model value for one of them: that differs from every other value",
        )


def kind_of(value: Value) -> object:
    """Return a value's kind, or None if it can be compared with anything."""
    kind = value.__class__
    if kind is int or kind is str or kind is bool or kind is frozenset:
        return kind
    if kind is ModelValue:
        return value.type
    if kind is tuple or kind is Function or kind is LazyFunction:
        return dict
    if kind is DeferredArgumentError:
        raise value.error
    return frozenset if hasattr(kind, "finite") else None


def has_kind_of_set_elements(x: Value, kind: type, s: object) -> bool:
    """Whether a value has the kind of the elements of ``s``. **Errors** IncomparableValuesError for
    another."""
    own = kind_of(x)
    if own is not None and own is not kind:
        raise IncomparableValuesError(f"{show(x)} is in {show(s)}")
    return own is kind


def equal(a: Value, b: Value) -> bool:
    """Evaluate ``a = b``. **Errors** IncomparableValuesError."""
    if a.__class__ is b.__class__ and a.__class__ in SCALARS:
        return bool(a == b)
    if a.__class__ is ModelValue is b.__class__ and a.type == b.type:
        return a is b
    if values_equal(a, b):
        return True
    _raise_if_incomparable(_find_incomparable_parts(a, b))
    return False


def is_element(x: Value, s: Any) -> bool:
    r"""Evaluate ``x \in s``. **Errors** IncomparableValuesError."""
    if contains(s, x):
        return True
    if s.__class__ is frozenset:
        _raise_if_incomparable(_find_incomparable_element(x, s))
    return False


def are_all_in_their_sets(pairs: Iterable[tuple[Value, Any]]) -> bool:
    """Whether each value is in its set. One that certainly is not decides.
    **Errors** IncomparableValuesError."""
    undecided = None
    for x, s in pairs:
        try:
            if not is_element(x, s):
                return False
        except IncomparableValuesError as error:
            undecided = undecided or error
    if undecided is not None:
        raise undecided
    return True


def is_subset(a: Any, s: Any) -> bool:
    r"""Evaluate ``a \subseteq s`` for a set whose elements can be listed."""
    if a.__class__ is s.__class__ is frozenset:
        try:  # a clash is the only error, and FALSE overrides it in any order
            return are_all_in_their_sets((x, s) for x in a)
        except IncomparableValuesError:
            pass
    return maps_all_keys_into_set(lambda x: x, a, s)


def maps_all_keys_into_set(f: Callable[[Value], Value], keys: Any, s: Any) -> bool:
    """Whether ``f`` maps each element of the set ``keys`` into ``s``.

    If one test is false and another has no value, the first in TLC's order decides. The keys are
    not sorted if every test is true.
    """
    if keys.__class__ is frozenset and len(keys) > 1:
        try:
            if all(is_element(f(key), s) for key in keys):
                return True
        except (EvaluationError, ArithmeticError, LookupError, TypeError):
            pass
    return are_all_in_their_sets((f(key), s) for key in in_tlc_order(keys))


def has_mixed_kinds(s: Collection[Value]) -> bool:
    """Whether some elements are of different kinds."""
    classes = set(map(type, s))
    return (len(classes) > 1 or ModelValue in classes) and len({*map(kind_of, s)} - {None}) > 1


def require_one_kind(s: Collection[Value]) -> None:
    """Check the elements of a new set. **Errors** IncomparableValuesError."""
    if has_mixed_kinds(s):
        examples = {kind_of(x): x for x in sorted(s, key=show) if kind_of(x) is not None}
        first, second, *_ = sorted(examples.values(), key=show)
        _raise_if_incomparable((first, second))


def require_distinguishable_elements(s: frozenset[Value]) -> None:
    """Check that all elements are certainly different. **Errors** IncomparableValuesError."""
    if len(s) > 1 and _has_two_kinds_at_a_path(_kinds_by_path_of_all_elements(s, id(s))):
        charge_work(len(s) ** 2 // 2)
        for a, b in combinations(in_tlc_order(s), 2):
            _raise_if_incomparable(_find_incomparable_parts(a, b))


def _raise_if_incomparable(clash: Clash) -> None:
    if clash is not None:
        raise IncomparableValuesError(f"{show(clash[0])} is {show(clash[1])}")


def _find_incomparable_parts(a: Value, b: Value) -> Clash:
    """Given two unequal values, return parts of them that clash, unless some certainly differ."""
    own = a.__class__
    if own is b.__class__ and (own in SCALARS or (own is Function and _differ_in_a_field(a, b))):
        return None
    if own is tuple is b.__class__ and _differ_in_an_item(a, b):
        return None
    kind, other = kind_of(a), kind_of(b)
    if kind != other:
        return None if kind is None or other is None else (a, b)
    if kind is not dict and kind is not frozenset:
        return None
    if not (getattr(a, "finite", True) and getattr(b, "finite", True)):
        values_equal(a, b)  # raises if in doubt
        return None
    a, b = (x.force() if hasattr(x, "force") else x for x in (a, b))
    if len(a) != len(b):
        return None
    if kind is frozenset:
        sides = ((x, s) for own, s in ((a, b), (b, a)) for x in own if not contains(s, x))
        return _first_clash_if_all_clash(
            _find_incomparable_element(x, frozenset(s)) for x, s in sides
        )
    if a.__class__ is b.__class__ is tuple:
        pairs = zip(a, b, strict=True)
    elif values_equal(domain(a), domain(b)):
        pairs = zip(a.values(), map(b.get, a), strict=True)
    else:
        return _find_incomparable_parts(domain(a), domain(b))
    return _first_clash_if_all_clash(
        _find_incomparable_parts(x, y) for x, y in pairs if not values_equal(x, y)
    )


def _differ_in_a_field(a: Function, b: Function) -> bool:
    """Whether two records certainly differ, by a quick look at their scalar fields."""
    for name, x in a.items():
        if name.__class__ is str and x.__class__ in SCALARS:
            y = b.get(name)
            if y.__class__ is x.__class__ and x != y:
                return True
    return False


def _differ_in_an_item(a: tuple[Value, ...], b: tuple[Value, ...]) -> bool:
    """The same for two tuples."""
    for x, y in zip(a, b, strict=False):
        if x.__class__ is y.__class__ and x.__class__ in SCALARS and x != y:
            return True
    return False


def _first_clash_if_all_clash(clashes: Iterable[Clash]) -> Clash:
    first = None
    for clash in clashes:
        if clash is None:
            return None
        first = first or clash
    return first


def _find_incomparable_element(x: Value, s: frozenset[Value]) -> Clash:
    if kind_of(x) is None:
        return None
    if len(s) > FEW_ELEMENTS:
        together = _kinds_by_path_of_all_elements(s, id(s)).union(_kinds_by_path(x, ()))
        if not _has_two_kinds_at_a_path(together):
            return None
    if not any(_find_incomparable_parts(x, y) for y in s):
        return None
    ordered = sorted(s, key=TlcOrder.current.key)
    return next(filter(None, (_find_incomparable_parts(x, y) for y in ordered)))


@lru_cache(1 << 8)
def _kinds_by_path_of_all_elements(s: frozenset[Value], _: int) -> Summary:
    """The id of the set is a part of the key, since Python takes {0, 1} for BOOLEAN."""
    return frozenset(found for x in s for found in _kinds_by_path(x, ()))


def _kinds_by_path(
    value: Value, path: tuple[object, ...]
) -> Iterator[tuple[tuple[object, ...], object]]:
    """Yield the kind of each part of a value, with the field names and indices that lead there."""
    if (kind := kind_of(value)) is not None:
        yield path, kind
    if not getattr(value, "finite", True):
        yield path, "unlisted"  # a second kind, so that the set is compared with each other one
    if isinstance(value, LazyFunction) or getattr(value, "finite", False):
        value = value.force()
    if isinstance(value, frozenset):
        for x in value:
            yield from _kinds_by_path(x, (*path, frozenset))
    elif isinstance(value, tuple | Function):
        for key, x in value.items() if isinstance(value, Function) else enumerate(value, 1):
            yield from _kinds_by_path(key, (*path, domain))
            yield from _kinds_by_path(x, (*path, key))


def _has_two_kinds_at_a_path(summary: Summary) -> bool:
    return len({path for path, _ in summary}) < len(summary)


def ignore_or_reject_key_outside_domain(f: Value, key: Value) -> Value:
    """Return a function for whose domain a key was not found. **Errors** IncomparableValuesError
    for a key of another kind, as in TLC; EvaluationError for any such key of a tuple or a record.

    TLC stores a function as a tuple, a record, on an interval or with a list of keys, and only the
    last takes a key of any kind. Equal values are not told apart here, so this is an error if the
    function may be stored in another way (see :func:`.binders.is_stored_with_key_list_in_tlc`).
    """
    keys = domain(f)
    is_element(key, keys)
    listed = keys if isinstance(keys, frozenset) else ()
    kinds = {int} if f.__class__ is tuple else set(map(type, listed))
    has_gaps = kinds == {int} and listed and max(listed) - min(listed) >= len(listed)
    if kinds in ({int}, {str}) and kinds != {type(key)} and not has_gaps:
        raise EvaluationError(
            f"{show(f)} cannot be changed at {show(key)}, which is not "
            + ("a number" if kinds == {int} else "a string"),
            "EXCEPT adds no argument to a function; `(key :> value) @@ f` does",
        )
    return f
