"""Python implementations of the operators of the TLA+ standard modules.

**Source** L. Lamport, "Specifying Systems" (2002), chapter 18. The originals are defined through
CHOOSE and recursion, which would be slow here.
"""

from __future__ import annotations

import itertools
import math
import random
import time
from collections.abc import Callable, Iterable
from functools import reduce
from typing import Any

from ..errors import EvaluationError
from .comparability import is_element
from .registers import (
    get_and_set_register,
    get_register,
    get_trace,
    register_or_default,
    set_register,
    unsupported_tlc_feature_error,
)
from .sets import (
    BOOLEAN,
    Functions,
    Integers,
    Interval,
    LazySet,
    Products,
    Records,
    Sequences,
    Strings,
    Subsets,
    is_finite,
    require_countable,
)
from .strict import (
    charge_loop_work,
    cup,
    equal,
    expect_boolean,
    expect_number,
    expect_set,
    expect_string,
    set_of,
)
from .string_conversion import to_string
from .tlc_order import in_tlc_order
from .values import (
    DeferredArgumentError,
    Function,
    LazyFunction,
    ModelValue,
    Value,
    apply,
    domain,
    make_canonical_function,
    show,
    sort_values,
)

__all__ = ["MODULES", "OPERATORS", "choose", "merge_functions"]

Operator = Callable[..., Any]


def evaluation_error(
    message: str, advice: str = "guard the expression with a condition"
) -> EvaluationError:
    return EvaluationError(message, advice)


def set_elements_in_tlc_order(s: Value) -> Iterable[Value]:
    """Return the elements of a set in TLC's order. A loop needs that if it can end early, or if it
    builds a function, whose fields are shown in the order of their insertion."""
    return in_tlc_order(expect_set(s))


# --------------------------------------------------------------------------------- Sequences
def expect_sequence(q: Value) -> tuple[Value, ...]:
    if isinstance(q, LazyFunction):
        q = q.force()
    if q.__class__ is not tuple:
        raise evaluation_error(f"{show(q)} is not a sequence")
    return q


def expect_sequence_or_string(q: Value) -> Any:
    """Return a sequence, or a string, which TLC treats as a sequence of characters."""
    if q.__class__ is not str:
        return expect_sequence(q)
    if not q.isascii() and max(q) > "\uffff":
        raise evaluation_error(
            f"TLC counts the character {max(q)} of {show(q)} as two",
            "use characters up to U+FFFF in a string that is measured or cut",
        )
    return q


def head(q: Value) -> Value:
    if not expect_sequence(q):
        raise evaluation_error("Head of the empty sequence")
    return expect_sequence(q)[0]


def tail(q: Value) -> Value:
    if not expect_sequence_or_string(q):
        raise evaluation_error("Tail of the empty sequence")
    return expect_sequence_or_string(q)[1:]


def length(q: Value) -> int:
    return len(q) if q.__class__ is tuple else len(expect_sequence_or_string(q))


def sub_seq(q: Value, low: int, high: int) -> Value:
    if expect_number(low) > expect_number(high):
        return expect_sequence_or_string(q)[:0]
    if low < 1 or high > len(expect_sequence_or_string(q)):
        raise evaluation_error(f"SubSeq({show(q)}, {low}, {high}) reaches beyond the sequence")
    return expect_sequence_or_string(q)[low - 1 : high]


def concat(a: Value, b: Value) -> Value:
    return a + b if a.__class__ is b.__class__ is str else expect_sequence(a) + expect_sequence(b)


SEQUENCES: dict[str, Operator] = {
    "Seq": Sequences,
    "Len": length,
    "\\o": concat,
    "Append": lambda q, x: (*expect_sequence(q), x),
    "Head": head,
    "Tail": tail,
    "SubSeq": sub_seq,
    "SelectSeq": lambda q, test: tuple(x for x in expect_sequence(q) if expect_boolean(test(x))),
}


# -------------------------------------------------------------------------------- FiniteSets
def cardinality(s: Any) -> int:
    require_countable(s)
    return len(expect_set(s))


FINITE_SETS: dict[str, Operator] = {
    "Cardinality": cardinality,
    "IsFiniteSet": lambda s: is_finite(expect_set(s)),
}


# --------------------------------------------------------------------------------------- TLC
def merge_functions(f: Value, g: Value) -> Value:
    """Compute ``f @@ g``. Where both are defined, ``f`` wins."""
    entries = dict(function_entries(g))
    entries.update(function_entries(f))
    cup(domain(f), domain(g))  # raises if the domains confuse TRUE with 1
    return make_canonical_function(entries)


def function_entries(f: Value) -> Iterable[tuple[Value, Value]]:
    if isinstance(f, LazyFunction):
        f = f.force()
    if f.__class__ is tuple:
        return enumerate(f, 1)
    if f.__class__ is Function:
        return f.items()
    raise evaluation_error(f"{show(f)} is not a function")


def tlc_assert(test: bool, message: Value) -> bool:
    if test is not True:
        raise evaluation_error(
            f"Assert failed: {message if isinstance(message, str) else show(message)}",
            "the module itself demands it: look at what leads here",
        )
    return True


def tlc_assert_error_operator(message: Value, x: Value) -> bool:
    expect_string(message)
    if isinstance(x, DeferredArgumentError):
        raise evaluation_error(
            "AssertError compares with the text of TLC's error message, which is not known",
            "check this formula with TLC, or leave it out",
        )
    return False


def to_trace(counterexample: Value) -> Value:
    """Return the states of a counterexample, which has them as pairs with their positions."""
    pairs = expect_set(apply(counterexample, "state"))
    states = {expect_number(apply(pair, 1)): apply(pair, 2) for pair in pairs}
    return tuple(states[i] for i in range(1, len(pairs) + 1))


def reject_tlcfp_operator(_: Value) -> int:
    raise unsupported_tlc_feature_error("TLCFP, a fingerprint of TLC's,", "use the value itself")


def tlc_pick_successor_operator(automatic: Value) -> bool:
    if not expect_boolean(automatic):
        what = "PickSuccessor with a question to the user"
        raise unsupported_tlc_feature_error(what, "choose the steps with `ballotproof explore`")
    return True


def permutations(s: Any) -> frozenset[Value]:
    items = sort_values(expect_set(s))
    return frozenset(
        make_canonical_function(dict(zip(items, image, strict=True)))
        for image in itertools.permutations(items)
    )


def random_element(s: Any) -> Value:
    """Draw uniformly from a set, without listing one that is built from smaller sets."""
    match s:
        case Interval():
            return random.choice(s.numbers)
        case Subsets():
            return frozenset(x for x in sort_values(s.of) if random.getrandbits(1))
        case Functions():
            return make_canonical_function(
                {x: random_element(s.range) for x in sort_values(s.domain)}
            )
        case Records():
            return Function({name: random_element(of) for name, of in s.fields.items()})
        case Products():
            return tuple(map(random_element, s.parts))
        case _:
            return random.choice(sort_values(expect_set(s)))


def sort_seq(q: Value, less: Callable[[Value, Value], bool]) -> Value:
    """Sort by insertion from the right, as TLC does. That matters if the order is not total."""
    found: list[Value] = []
    for x in expect_sequence(q):
        place = len(found)
        while place and expect_boolean(less(x, found[place - 1])):
            place -= 1
        found.insert(place, x)
    return tuple(found)


class UniversalSet(LazySet):
    finite = False
    __slots__ = ()

    def __contains__(self, x: object) -> bool:
        return True

    def __repr__(self) -> str:
        return "Any"


TLC: dict[str, Operator] = {
    "Print": lambda _, value: value,
    "PrintT": lambda _: True,
    "Assert": tlc_assert,
    ":>": lambda k, v: make_canonical_function({k: v}),
    "@@": merge_functions,
    "Permutations": permutations,
    "SortSeq": sort_seq,
    "RandomElement": random_element,
    "ToString": to_string,
    "TLCEval": lambda x: x,
    "Any": UniversalSet,
    "JavaTime": lambda: int(time.time()) & 0x7FFFFFFF,
    "TLCGet": get_register,
    "TLCSet": set_register,
}


# -------------------------------------------------------------------------------------- Bags
def make_bag(counts: dict[Value, int]) -> Value:
    return make_canonical_function({x: n for x, n in counts.items() if n > 0})


def is_bag(b: Value) -> bool:
    if not isinstance(b, tuple | Function | LazyFunction | DeferredArgumentError):
        return False
    return all(n.__class__ is int and n > 0 for _, n in function_entries(b))


def bag_entries(b: Value) -> list[tuple[Value, int]]:
    return [(x, expect_number(n)) for x, n in function_entries(b)]


def count_copies_in_bag(b: Value, x: Value) -> int:
    return expect_number(apply(b, x)) if is_element(x, domain(b)) else 0


def bag_sum(a: Value, b: Value) -> Value:
    counts = dict(bag_entries(a))
    cup(domain(a), domain(b))  # raises if the domains confuse TRUE with 1
    for x, n in bag_entries(b):
        counts[x] = counts.get(x, 0) + n
    return make_canonical_function(counts)


def bag_difference(a: Value, b: Value) -> Value:
    domain(b)  # raises unless it is a function, even if ``a`` is empty
    return make_bag({x: n - count_copies_in_bag(b, x) for x, n in bag_entries(a)})


def is_sub_bag(a: Value, b: Value) -> bool:
    domain(b)
    counts = dict(bag_entries(a))
    return all(counts[x] <= count_copies_in_bag(b, x) for x in in_tlc_order(domain(a)))


def sub_bags(b: Value) -> Any:
    if not is_bag(b):
        raise evaluation_error(f"{show(b)} is not a bag")
    items = bag_entries(b)
    return frozenset(
        make_bag({x: n for (x, _), n in zip(items, chosen, strict=True)})
        for chosen in itertools.product(*(range(n + 1) for _, n in items))
    )


def bag_union(s: Any) -> Value:
    return reduce(bag_sum, set_elements_in_tlc_order(s), ())


def bag_map(op: Operator, b: Value) -> Value:
    images = [(op(x), n) for x, n in bag_entries(b)]
    counts = dict.fromkeys(in_tlc_order(set_of([y for y, _ in images])), 0)
    for y, n in images:
        counts[y] += n
    return make_canonical_function(counts)


BAGS: dict[str, Operator] = {
    "IsABag": is_bag,
    "BagToSet": domain,
    "SetToBag": lambda s: make_canonical_function(dict.fromkeys(set_elements_in_tlc_order(s), 1)),
    "BagIn": lambda x, b: count_copies_in_bag(b, x) > 0,
    "EmptyBag": lambda: (),
    "CopiesIn": lambda x, b: count_copies_in_bag(b, x),
    "\\oplus": bag_sum,
    "\\ominus": bag_difference,
    "BagUnion": bag_union,
    "\\sqsubseteq": is_sub_bag,
    "SubBag": sub_bags,
    "BagOfAll": bag_map,
    "BagCardinality": lambda b: sum(n for _, n in bag_entries(b)),
}


# ------------------------------------------------------------------------------------ choice
def choose(s: Any, test: Callable[[Value], bool]) -> Value:
    r"""Evaluate ``CHOOSE x \in s : test(x)``: the first fitting element in TLC's order."""
    if len(charge_loop_work(s)) == 1:
        found = next(iter(s))
        if test(found):
            return found
    else:
        for x in in_tlc_order(s):
            if test(x):
                return x
    raise evaluation_error(
        "nothing to CHOOSE: no element has the property",
        "make sure that there is one, or test for it first",
    )


class Infinity(float):
    """``Infinity`` or its negation. It can be compared, but TLA+ does not define sums and the like
    for it, and Python's ``nan`` would differ from itself."""

    def _refuse_arithmetic(self, *_: object) -> Any:
        raise evaluation_error("Infinity can only be compared, and not used in arithmetic")

    __add__ = __radd__ = __sub__ = __rsub__ = __mul__ = __rmul__ = _refuse_arithmetic
    __floordiv__ = __rfloordiv__ = __mod__ = __rmod__ = __pow__ = __rpow__ = _refuse_arithmetic

    def __neg__(self) -> Infinity:
        return Infinity(-float(self))


MODULES: dict[str, dict[str, Operator]] = {
    "Naturals": {"Nat": lambda: Integers("Nat", 0)},
    "Integers": {"Int": lambda: Integers("Int", -math.inf)},
    "Reals": {"Real": lambda: Integers("Real", -math.inf), "Infinity": lambda: Infinity("inf")},
    "Sequences": SEQUENCES,
    "FiniteSets": FINITE_SETS,
    "TLC": TLC,
    "Bags": BAGS,
    "TLCExt": {
        "AssertEq": equal,
        "AssertError": tlc_assert_error_operator,
        "TLCModelValue": lambda name: ModelValue.get_or_create(expect_string(name)),
        "TLCCache": lambda x, _: x,
        "Trace": get_trace,
        "CounterExample": lambda: Function(action=frozenset(), state=frozenset()),
        "ToTrace": to_trace,
        "TLCGetOrDefault": register_or_default,
        "TLCGetAndSet": get_and_set_register,
        "TLCDefer": lambda _: True,
        "TLCNoOp": lambda x: x,
        "TLCEvalDefinition": lambda name: name,  # compiled by tlc_operators
        "TLCFP": reject_tlcfp_operator,
        "PickSuccessor": tlc_pick_successor_operator,
    },
    "TLAPS": {},
    "Toolbox": {},
}
"""The operators that each standard module defines. A module must not repeat those that it inherits,
because a configuration would replace only one of the two."""

OPERATORS: dict[str, Operator] = {
    "BOOLEAN": lambda: BOOLEAN,
    "STRING": Strings,
    "SUBSET": Subsets,
}
"""The operators that are visible in every module."""
