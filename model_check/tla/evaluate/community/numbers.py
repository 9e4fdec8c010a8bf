"""The modules Bitwise, Combinatorics, DyadicRationals, Randomization, Statistics, VectorClocks."""

from __future__ import annotations

import itertools
import math
import random
from collections.abc import Callable
from typing import Any

from ..sets import GeneratedSet, Integers
from ..standard_modules import (
    Operator,
    evaluation_error,
    expect_sequence,
    function_entries,
    random_element,
)
from ..strict import cup, equal, expect_number, expect_set
from ..values import Function, LazyFunction, Value, apply, domain, sort_values

__all__ = ["BITWISE", "COMBINATORICS", "DYADIC", "RANDOMIZATION", "STATISTICS", "VECTOR_CLOCKS"]

WORD_BITS = 32


def expect_natural(n: Value) -> int:
    if expect_number(n) < 0:
        raise evaluation_error(f"{n} is negative, and this operator takes natural numbers")
    return int(n)


def shift_right(a: Value, n: Value) -> int:
    if expect_natural(n) >= WORD_BITS:
        raise evaluation_error(
            f"shiftR by {n}: TLC departs from the definition and shifts by {n % WORD_BITS}",
            "shift by less than 32, or divide by a power of 2",
        )
    return expect_natural(a) >> int(n)


BITWISE: dict[str, Operator] = {
    "&": lambda a, b: expect_number(a) & expect_number(b),
    "|": lambda a, b: expect_number(a) | expect_number(b),
    "^^": lambda a, b: expect_number(a) ^ expect_number(b),
    "Not": lambda a: expect_natural(a) ^ ((1 << a.bit_length()) - 1),
    "shiftR": shift_right,
}

COMBINATORICS: dict[str, Operator] = {
    "choose": lambda n, k: math.comb(expect_natural(n), expect_natural(k)),
    "factorial": lambda: LazyFunction(Integers("Nat", 0), math.factorial),
}


def make_reduced_fraction(above: int, below: int) -> Value:
    common = math.gcd(above, below)
    return Function({"num": above // common, "den": below // common})


def numerator(p: Value) -> int:
    return int(expect_number(apply(p, "num")))


def denominator(p: Value) -> int:
    return int(expect_number(apply(p, "den")))


def add_rationals(p: Value, q: Value) -> Value:
    """Add dyadic rationals. As in the definition, one denominator must divide the other."""
    if equal(p, make_reduced_fraction(0, 1)):
        return q
    common = max(denominator(p), denominator(q))
    above = sum(numerator(r) * (common // denominator(r)) for r in (p, q))
    return make_reduced_fraction(above, common)


def format_rational(p: Value) -> str:
    whole = any(equal(p, make_reduced_fraction(n, 1)) for n in (0, 1))
    return str(numerator(p)) if whole else f"{numerator(p)}/{denominator(p)}"


DYADIC: dict[str, Operator] = {
    "Zero": lambda: make_reduced_fraction(0, 1),
    "One": lambda: make_reduced_fraction(1, 1),
    "Add": add_rationals,
    "Half": lambda p: make_reduced_fraction(numerator(p), 2 * denominator(p)),
    "IsDyadicRational": lambda p: denominator(p) > 0 and denominator(p).bit_count() == 1,
    "PrettyPrint": format_rational,
}


def passes_chi_square_test(expected: Value, actual: Value, alpha: Value) -> bool:
    """Whether Pearson's test accepts the counts; the expected ones are scaled to the same sum."""
    wanted, seen = (
        [expect_natural(apply(f, k)) for k in sort_values(domain(f))] for f in (expected, actual)
    )
    if len(wanted) != len(seen) or len(seen) < 2 or 0 in wanted or not any(seen):
        raise evaluation_error(
            "ChiSquare takes two or more positive expected counts, and as many actual ones"
        )
    if not isinstance(alpha, str) or not 0 < float(alpha) <= 0.5:
        raise evaluation_error(
            'the level of ChiSquare must be a string such as "0.05", at most "0.5"'
        )
    scaled = [e * sum(seen) / sum(wanted) for e in wanted]
    half = sum((o - e) ** 2 / e for o, e in zip(seen, scaled, strict=True)) / 2
    if not half:
        return True
    # The upper tail is a finite sum for whole degrees of freedom.
    terms, odd = divmod(len(seen) - 1, 2)
    tail = odd * math.erfc(math.sqrt(half)) + sum(
        math.exp((i + odd / 2) * math.log(half) - half - math.lgamma(i + odd / 2 + 1))
        for i in range(terms)
    )
    return tail >= float(alpha)


STATISTICS: dict[str, Operator] = {"ChiSquare": passes_chi_square_test}


def random_subset(size: int, s: Any) -> Value:
    if isinstance(s, GeneratedSet) and s.finite and s.size_bound() > 4 * expect_natural(size):
        drawn: set[Value] = set()
        while len(drawn) < size:
            drawn.add(random_element(s))
        return frozenset(drawn)
    return frozenset(random.sample(sort_values(expect_set(s)), min(expect_natural(size), len(s))))


def random_subsets(picks: int, size: int, s: Any) -> Value:
    """Draw random subsets of average ``size``. Elements are drawn independently, so any subset can
    occur."""
    elements = sort_values(expect_set(s))
    if expect_natural(size) > len(elements) or expect_natural(picks) > 2 ** len(elements):
        raise evaluation_error(
            f"RandomSetOfSubsets({picks}, {size}, ...) of a set of {len(elements)} elements"
        )
    return frozenset(
        frozenset(x for x in elements if random.randrange(len(elements)) < size)
        for _ in range(picks)
    )


RANDOMIZATION: dict[str, Operator] = {
    "RandomSubset": random_subset,
    "RandomSetOfSubsets": random_subsets,
}


# ------------------------------------------------------------------------------------- clocks
def happens_before(a: Value, b: Value) -> bool:
    """Whether the vector clock ``a`` precedes ``b``. A missing entry counts as 0."""
    keys = cup(domain(a), domain(b))
    pairs = [(a.get(k, 0), b.get(k, 0)) for k in keys]
    return all(x <= y for x, y in pairs) and any(x < y for x, y in pairs)


def vector_clock_as_function(clock: Value) -> Value:
    return Function({node: expect_number(time) for node, time in function_entries(clock)})


def is_causally_ordered(log: Value, clock: Callable[[Value], Value]) -> bool:
    clocks = [vector_clock_as_function(clock(x)) for x in expect_sequence(log)]
    return all(  # equal clocks are neither ordered nor concurrent
        any(early.get(k, 0) < late.get(k, 0) for k in cup(domain(early), domain(late)))
        for early, late in itertools.combinations(clocks, 2)
    )


def sort_in_causal_order(
    log: Value, clock: Callable[[Value], Value], node: Operator, nodes: Operator
) -> Value:
    """Sort a log so that every entry follows the entries that its vector clock includes."""
    left = list(expect_sequence(log))
    for x in left:  # the order needs neither, but TLC stops if one has no value
        node(x)
        expect_set(nodes(clock(x)))
    found: list[Value] = []
    while left:
        clocks = [vector_clock_as_function(clock(x)) for x in left]
        ready = (i for i, c in enumerate(clocks) if not any(happens_before(d, c) for d in clocks))
        first = next(ready, None)
        if first is None:
            raise evaluation_error("the clocks of this log contradict each other")
        found.append(left.pop(first))
    return tuple(found)


VECTOR_CLOCKS: dict[str, Operator] = {
    "IsCausalOrder": is_causally_ordered,
    "CausalOrder": sort_in_causal_order,
}
