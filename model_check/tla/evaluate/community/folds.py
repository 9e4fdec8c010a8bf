"""The community modules Folds, Functions, FiniteSetsExt and BagsExt."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterable
from typing import Any

from ..comparability import equal, is_element
from ..sets import Functions, force_set
from ..standard_modules import (
    Operator,
    cardinality,
    choose,
    count_copies_in_bag,
    evaluation_error,
    function_entries,
    merge_functions,
    set_elements_in_tlc_order,
)
from ..strict import (
    cap,
    cup,
    expect_boolean,
    expect_number,
    expect_set,
    expect_value,
    set_difference,
    set_of,
    subset,
)
from ..tlc_order import in_tlc_order
from ..values import DeferredArgumentError, Value, apply, domain, make_canonical_function, show

__all__ = [
    "BAGS_EXT",
    "FINITE_SETS_EXT",
    "FOLDS",
    "FUNCTIONS",
    "fold",
    "fold_function",
    "function_range",
]


def fold(op: Operator, base: Value, values: Iterable[Value]) -> Value:
    """Compute ``op(xn, ... op(x2, op(x1, base)))``."""
    for x in values:
        base = op(x, base)
    return base


def fold_set(op: Operator, base: Value, s: Any) -> Value:
    """Fold over a set. The definition leaves the order open; this uses TLC's order."""
    return fold(op, base, set_elements_in_tlc_order(s))


def fold_function(op: Operator, base: Value, f: Value) -> Value:
    return fold_function_on_set(op, base, f, domain(f))


def fold_function_on_set(op: Operator, base: Value, f: Value, on: Any) -> Value:
    domain(f)
    return fold(op, base, (apply(f, k) for k in set_elements_in_tlc_order(on)))


def map_then_fold(op: Operator, base: Value, f: Operator, pick: Operator, s: Any) -> Value:
    left, order = force_set(expect_set(s)), []
    while left:
        x = pick(left)
        if not is_element(x, left):
            raise evaluation_error(f"MapThenFoldSet: the choice {show(x)} is not in {show(left)}")
        order.append(x)
        left -= {x}
    return expect_value(fold(op, base, map(f, reversed(order))))


FOLDS: dict[str, Operator] = {"MapThenFoldSet": map_then_fold}


# ---------------------------------------------------------------------------------- functions
def function_range(f: Value) -> frozenset[Value]:
    """Compute ``Range(f)``."""
    return set_of([v for _, v in function_entries(f)])


def is_injective(f: Value) -> bool:
    return cardinality(function_range(f)) == len(domain(f))


def injections_or_surjections(a: Any, b: Any, *, one: bool, onto: bool) -> frozenset[Value]:
    def qualifies(f: Value) -> bool:
        return (not one or is_injective(f)) and (not onto or function_range(f) == b)

    return frozenset(f for f in Functions(expect_set(a), expect_set(b)) if qualifies(f))


def restrict(f: Value, s: Any) -> Value:
    return make_canonical_function({x: apply(f, x) for x in set_elements_in_tlc_order(s)})


def pointwise(f: Value, g: Value, op: Operator) -> Value:
    """``g`` may be an argument without a value, which is an error only if ``op`` reads it."""
    is_failed = isinstance(g, DeferredArgumentError)
    return make_canonical_function(
        {x: op(y, g if is_failed else apply(g, x)) for x, y in function_entries(f)}
    )


def inverse(f: Value, s: Any, t: Any) -> Value:
    """Invert a function. A value outside its range may map to any element of ``s``: we take the
    first."""
    if not expect_set(t):
        return ()
    from_value: dict[Value, Value] = {}
    ordered = list(set_elements_in_tlc_order(s))
    for x in ordered:
        from_value.setdefault(apply(f, x), x)
    for y in cap(function_range(f), t):
        if y not in from_value:
            raise evaluation_error(f"Inverse: no element of {show(s)} is mapped to {show(y)}")
    return make_canonical_function(
        {y: from_value.get(y, ordered[0]) for y in set_elements_in_tlc_order(t)}
    )


def invert_injective_function(f: Value) -> Value:
    if not is_injective(f):
        raise evaluation_error(f"AntiFunction of {show(f)}, which is not injective")
    return inverse(f, domain(f), function_range(f))


FUNCTIONS: dict[str, Operator] = {
    "Restrict": restrict,
    "RestrictDomain": lambda f, test: make_canonical_function(
        {x: y for x, y in function_entries(f) if expect_boolean(test(x))}
    ),
    "RestrictValues": lambda f, test: make_canonical_function(
        {x: y for x, y in function_entries(f) if expect_boolean(test(y))}
    ),
    "IsRestriction": lambda a, b: subset(domain(a), domain(b)) and equal(a, restrict(b, domain(a))),
    "Range": function_range,
    "Pointwise": pointwise,
    "Inverse": inverse,
    "AntiFunction": invert_injective_function,
    "IsInjective": is_injective,
    "Injection": lambda s, t: injections_or_surjections(s, t, one=True, onto=False),
    "Surjection": lambda s, t: injections_or_surjections(s, t, one=False, onto=True),
    "Bijection": lambda s, t: injections_or_surjections(s, t, one=True, onto=True),
    "ExistsInjection": lambda s, t: cardinality(s) <= cardinality(t),
    "ExistsSurjection": lambda s, t: cardinality(s) >= cardinality(t) and (bool(t) or not s),
    "ExistsBijection": lambda s, t: cardinality(s) == cardinality(t),
    "FoldFunction": fold_function,
    "FoldFunctionOnSet": fold_function_on_set,
    "SumFunction": lambda f: sum(expect_number(v) for _, v in function_entries(f)),
    "SumFunctionOnSet": lambda f, s: fold_function_on_set(
        lambda x, n: expect_number(x) + n, 0, f, s
    ),
}


# --------------------------------------------------------------------------------------- sets
def make_min_or_max_operator(pick: Callable[[Any], Value]) -> Operator:
    def extremum(s: Any) -> Value:
        if not len(expect_set(s)):
            raise evaluation_error(f"{pick.__name__} of the empty set")
        return pick(map(expect_number, s))

    return extremum


def k_subset(k: int, s: Any) -> frozenset[Value]:
    expect_set(s)
    if expect_number(k) < 0:
        return frozenset()
    return frozenset(map(frozenset, itertools.combinations(s, k)))


def sum_set(s: Any) -> Value:
    return sum(map(expect_number, expect_set(s)))


def product_set(s: Any) -> Value:
    return math.prod(map(expect_number, expect_set(s)))


def quantify(s: Any, test: Operator) -> int:
    return sum(expect_boolean(test(x)) for x in expect_set(s))


def flatten_set(s: Any) -> frozenset[Value]:
    return set_of([x for part in set_elements_in_tlc_order(s) for x in expect_set(part)])


def choices(s: Any) -> frozenset[Value]:
    return set_of([*map(set_of, itertools.product(*map(expect_set, expect_set(s))))])


def choose_unique(s: Any, test: Callable[[Value], bool]) -> Value:
    found = [x for x in expect_set(s) if expect_boolean(test(x))]
    return choose(frozenset(found), lambda _: len(found) == 1)


FINITE_SETS_EXT: dict[str, Operator] = {
    "FoldSet": fold_set,
    "ReduceSet": lambda op, s, base: fold_set(op, base, s),
    "SumSet": sum_set,
    "ProductSet": product_set,
    "Max": make_min_or_max_operator(max),
    "Min": make_min_or_max_operator(min),
    "MapThenSumSet": lambda op, s: sum(expect_number(op(x)) for x in expect_set(s)),
    "Quantify": quantify,
    "kSubset": k_subset,
    "SymDiff": lambda a, b: set_difference(cup(a, b), cap(a, b)),
    "FlattenSet": flatten_set,
    "Choices": choices,
    "ChooseUnique": choose_unique,
}


# --------------------------------------------------------------------------------------- bags
def expect_bag(b: Value) -> list[tuple[Value, int]]:
    found = [(x, n) for x, n in function_entries(b)]
    for x, n in found:
        if n.__class__ is not int or n <= 0:
            raise evaluation_error(f"{show(b)} is not a bag: {show(x)} is in it {show(n)} times")
    return found


def map_then_fold_bag(op: Operator, base: Value, f: Operator, _: Operator, b: Value) -> Value:
    """Fold over a bag. Each element is folded once per copy, starting from ``base``, and those
    results are then folded again."""
    expect_bag(b)

    def fold_copies(x: Value) -> Value:
        value = base
        for _ in range(count_copies_in_bag(b, x)):
            value = op(value, f(x))
        return value

    parts = [fold_copies(x) for x in reversed([*in_tlc_order(domain(b))])]
    return expect_value(fold(op, base, parts))


def fold_bag(op: Operator, base: Value, b: Value) -> Value:
    expect_bag(b)
    for x in in_tlc_order(domain(b)):
        for _ in range(count_copies_in_bag(b, x)):
            base = op(base, x)
    return base


def bag_remove_all(b: Value, x: Value) -> Value:
    return make_canonical_function({y: n for y, n in function_entries(b) if not equal(x, y)})


def bag_remove(b: Value, x: Value) -> Value:
    """Remove one copy. As in the definition, other elements stay, even with a count of 0."""
    if not is_element(x, domain(b)):
        return b
    count = expect_number(apply(b, x))
    return (
        bag_remove_all(b, x)
        if count == 1
        else merge_functions(make_canonical_function({x: count - 1}), b)
    )


BAGS_EXT: dict[str, Operator] = {
    "BagAdd": lambda b, x: merge_functions(
        make_canonical_function({x: count_copies_in_bag(b, x) + 1}), b
    ),
    "BagRemove": bag_remove,
    "BagRemoveAll": bag_remove_all,
    "MapThenFoldBag": map_then_fold_bag,
    "FoldBag": fold_bag,
    "SumBag": lambda b: sum(expect_number(x) * n for x, n in expect_bag(b)),
    "ProductBag": lambda b: math.prod(expect_number(x) ** n for x, n in expect_bag(b)),
}
