"""Lower folds over domains: quantifiers, sums, minima, maxima and sequence comprehensions."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from ...ir import nodes as n
from ...ir.sorts import BOOL, INT, OptionSort, SeqSort
from ...ir.walk import split_loop_fold
from . import terms as t
from .coercion import all_zero_value, coerce
from .domains import (
    LONGEST_RANGE,
    UNROLLED,
    lower_domain,
    new_lane_loop_variable,
    unroll_domain,
    write_domain_loop,
    write_loop_over_one_bits,
)
from .element_masks import (
    apply_membership_masks,
    lower_condition_in_env,
    masks_of_passing_elements,
    partially_evaluate_element_filter,
    simplify_for_visited_positions,
    specialise_to_loop_position,
    union_of_masks,
)
from .equality_and_selection import lower_value_selection
from .loops import LoopCarriedValue
from .sequences import concatenate_sequences
from .shape_inference import loop_carried_shape, shape_for_temporary
from .shapes import BitSetElementDomain, BitSetShape, IntShape, SeqShape, SetSplitByClassShape
from .state_function import Env, StateFunctionWriter
from .terms import FALSE, TRUE, Const, Term
from .value_access import (
    int_value_with_overflow_check,
    lookup_by_loop_positions,
    option_presence_and_payload,
    scalar_term,
    scalar_value_range,
    split_set_by_class,
    value_from_lanes,
)
from .values import (
    CollectionLiteral,
    LoopIndexOverConstants,
    OptionalValue,
    RuntimeValue,
    StaticValue,
    Val,
)

__all__ = [
    "lower_accumulator_loop",
    "lower_exists",
    "lower_min_or_max",
    "lower_range",
    "lower_sequence_comprehension",
    "lower_sum",
    "write_for_each_binding",
]


def lower_exists(f: StateFunctionWriter, generators: tuple[n.Generator, ...], body: n.Expr) -> Term:
    """Return the condition that some binding of the generators makes the body true."""
    first, *rest = generators

    def inner_quantifier() -> n.Expr:
        if isinstance(body, n.Not) and not isinstance(body.of, n.Not):
            # Keep the universal form, which the code below recognises.
            return f.static.interned_negation(
                n.Fold(n.FoldOp.ALL, body.of, tuple(rest), BOOL, span=body.span)
            )
        return n.Fold(n.FoldOp.ANY, body, tuple(rest), BOOL, span=body.span)

    inner = (
        f.static.intern_derived_expression((generators, body), inner_quantifier) if rest else body
    )
    parts = [inner] if first.where is None else [first.where, inner]
    before = f.env
    try:
        return lower_exists_for_generator(f, first, parts)
    finally:
        f.env = before


def lower_exists_for_generator(f: StateFunctionWriter, g: n.Generator, parts: list[n.Expr]) -> Term:
    domain = lower_domain(f, g.domain)
    if isinstance(domain, RuntimeValue) and isinstance(domain.shape, SetSplitByClassShape):
        pieces = split_set_by_class(domain)
        return f.lower_short_circuit(
            [partial(lower_exists_in_domain, f, g, parts, p) for _, p in pieces], True
        )
    return lower_exists_in_domain(f, g, parts, domain)


def lower_exists_in_domain(
    f: StateFunctionWriter, g: n.Generator, parts: list[n.Expr], domain: Val | n.Range
) -> Term:
    outer = f.env
    tests = [partial(f.lower_condition, p) for p in parts]

    def test_element(x: Val, condition: Term) -> Term:
        def test_body() -> Term:
            f.env = {**outer, g.name: x}
            return tests[0]() if len(tests) == 1 else f.lower_short_circuit(tests, False)

        return (
            test_body()
            if condition is TRUE
            else f.lower_short_circuit([lambda: condition, test_body], False)
        )

    if (
        isinstance(domain, RuntimeValue)
        and isinstance(domain.shape, BitSetShape)
        and not f.program.compact
    ):
        asks = [
            partial(lower_exists_in_lane, f, g, parts, domain, part, i, outer)
            for part in domain.shape.parts
            for i in range(len(part.sizes))
        ]
        return f.lower_short_circuit(asks, True)
    listed = unroll_domain(f, domain)
    if listed is not None:
        return f.lower_short_circuit(
            [partial(test_element, x, condition) for x, condition in listed], True
        )
    result = f.fresh_name("b")
    f.add_line(f"{result.text} = 0")

    def break_if_witness(x: Val) -> None:
        found = test_element(x, TRUE)
        with f.if_block(found):
            f.add_line(f"{result.text} = 1")
            f.add_line("break")

    write_domain_loop(f, domain, break_if_witness)
    return result


def lower_exists_in_lane(
    f: StateFunctionWriter,
    g: n.Generator,
    parts: list[n.Expr],
    domain: RuntimeValue,
    part: BitSetElementDomain,
    lane_number: int,
    outer: Env,
) -> Term:
    """Return the condition that some element in one lane of a bit set satisfies all parts. A mask
    decides what depends on the element alone, and the remaining elements are then scanned."""
    lane = domain.lanes[part.first + lane_number]
    scan, element = new_lane_loop_variable(f, part, lane_number)
    elements = scan.domain
    f.env = {**outer, g.name: element}
    alive, left = partially_evaluate_element_filter(f, parts, scan)
    masks = masks_of_passing_elements(alive, scan)
    mask = lookup_by_loop_positions(f, masks.table, masks.scans)
    if mask == Const(0):
        return FALSE
    lane, left = apply_membership_masks(f, lane, left, element, part, lane_number)
    if lane == Const(0):
        return FALSE
    if not left:
        return t.nonzero(t.bitwise_and(lane, mask))
    possible = union_of_masks(masks)
    narrowed: list[tuple[n.Expr, Env]] = [
        (e, {x: simplify_for_visited_positions(v, scan, possible) for x, v in env.items()})
        for e, env in left
    ]
    left = narrowed
    if isinstance(mask, Const) and mask.value.bit_count() <= UNROLLED:
        asks = [
            partial(lower_lane_element_test, f, elements[i], i, lane, g, part, left, scan)
            for i in range(len(elements))
            if mask.value >> i & 1
        ]
        return f.lower_short_circuit(asks, True)
    result = f.fresh_name("b")
    f.add_line(f"{result.text} = 0")

    def break_if_witness() -> None:
        found = f.lower_short_circuit(
            [partial(lower_condition_in_env, f, e, env) for e, env in left], False
        )
        with f.if_block(found):
            f.add_line(f"{result.text} = 1")
            f.add_line("break")

    write_loop_over_one_bits(f, t.bitwise_and(lane, mask), scan, break_if_witness)
    return result


def lower_lane_element_test(
    f: StateFunctionWriter,
    x: object,
    bit: int,
    lane: Term,
    g: n.Generator,
    part: BitSetElementDomain,
    left: list[tuple[n.Expr, Env]],
    scan: LoopIndexOverConstants,
) -> Term:
    """Return the condition that one element of a lane is present and satisfies the remaining
    parts."""
    asks: list[Callable[[], Term]] = [lambda: t.is_bit_set(lane, bit)]
    for e, env in left:
        here = {name: specialise_to_loop_position(v, scan, bit) for name, v in env.items()}
        here[g.name] = StaticValue(part.element.sort, (x,))
        asks.append(partial(lower_condition_in_env, f, e, here))
    return f.lower_short_circuit(asks, False)


def write_for_each_binding(
    f: StateFunctionWriter,
    generators: tuple[n.Generator, ...],
    body: n.Expr,
    visit: Callable[[Val], None],
) -> None:
    """Call ``visit`` to write the code for every binding of the generators, under its
    conditions."""
    if not generators:
        visit(f.lower_expression(body))
        return
    first, *rest = generators
    domain = lower_domain(f, first.domain)
    if isinstance(domain, RuntimeValue) and isinstance(domain.shape, SetSplitByClassShape):
        for _, piece in split_set_by_class(domain):
            write_for_each_binding_in_domain(f, first, tuple(rest), body, visit, piece)
    else:
        write_for_each_binding_in_domain(f, first, tuple(rest), body, visit, domain)


def write_for_each_binding_in_domain(
    f: StateFunctionWriter,
    first: n.Generator,
    rest: tuple[n.Generator, ...],
    body: n.Expr,
    visit: Callable[[Val], None],
    domain: Val | n.Range,
) -> None:
    outer = f.env
    if (
        isinstance(domain, RuntimeValue)
        and isinstance(domain.shape, BitSetShape)
        and not f.program.compact
    ):
        for part in domain.shape.parts:
            for k in range(len(part.sizes)):
                write_for_each_binding_in_lane(
                    f, first, tuple(rest), body, visit, domain, part, k, outer
                )
        f.env = outer
        return

    def visit_element(x: Val, condition: Term) -> None:
        f.env = {**outer, first.name: x}
        with f.if_block(condition):
            if condition == FALSE:
                return
            if first.where is None:
                write_for_each_binding(f, tuple(rest), body, visit)
            else:
                where = f.lower_condition(first.where)
                if where != FALSE:
                    with f.if_block(where):
                        write_for_each_binding(f, tuple(rest), body, visit)

    listed = unroll_domain(f, domain)
    if listed is not None:
        for x, condition in listed:
            if condition != FALSE:
                visit_element(x, condition)
    else:
        write_domain_loop(f, domain, lambda x: visit_element(x, TRUE))
    f.env = outer


def write_for_each_binding_in_lane(
    f: StateFunctionWriter,
    g: n.Generator,
    rest: tuple[n.Generator, ...],
    body: n.Expr,
    visit: Callable[[Val], None],
    domain: RuntimeValue,
    part: BitSetElementDomain,
    number: int,
    outer: Env,
) -> None:
    """Visit the bindings for the elements in one lane of a bit set, skipping those that are ruled
    out at compile time."""
    lane = domain.lanes[part.first + number]
    scan, element = new_lane_loop_variable(f, part, number)
    f.env = {**outer, g.name: element}
    alive, left = partially_evaluate_element_filter(f, [] if g.where is None else [g.where], scan)
    masks = masks_of_passing_elements(alive, scan)
    mask = lookup_by_loop_positions(f, masks.table, masks.scans)
    possible = union_of_masks(masks)
    if not possible:
        return
    here = {x: simplify_for_visited_positions(v, scan, possible) for x, v in f.env.items()}

    def visit_element() -> None:
        asks = [
            partial(
                lower_condition_in_env,
                f,
                e,
                {x: simplify_for_visited_positions(v, scan, possible) for x, v in env.items()},
            )
            for e, env in left
        ]
        with f.if_block(f.lower_short_circuit(asks, False)):
            f.env = here
            write_for_each_binding(f, rest, body, visit)

    if isinstance(mask, Const) and possible.bit_count() <= UNROLLED and not left:
        for i in range(len(scan.domain)):
            if possible >> i & 1:
                with f.if_block(t.is_bit_set(lane, i)):
                    f.env = {x: specialise_to_loop_position(v, scan, i) for x, v in here.items()}
                    write_for_each_binding(f, rest, body, visit)
    else:
        write_loop_over_one_bits(f, t.bitwise_and(lane, mask), scan, visit_element)


def lower_sum(f: StateFunctionWriter, e: n.Fold) -> Val:
    sum_ = f.fresh_name("n")
    f.add_line(f"{sum_.text} = 0")
    low = high = 0

    def add_summand(v: Val) -> None:
        nonlocal low, high
        a, b = scalar_value_range(v)
        low, high = low + min(0, a) * f.repeats, high + max(0, b) * f.repeats
        f.add_line(f"{sum_.text} = {t.to_source(t.add(sum_, scalar_term(f, v)))}")
        int_value_with_overflow_check(f, sum_, low, high)  # stops before the next one can overflow

    before, f.repeats = f.repeats, 1
    write_for_each_binding(f, e.generators, e.body, add_summand)
    f.repeats = before
    return int_value_with_overflow_check(f, sum_, low, high)


def lower_min_or_max(f: StateFunctionWriter, e: n.Fold) -> Val:
    """Lower the minimum or maximum of some values. As in Python, comparing None is an error."""
    found, best, some = f.fresh_name("b"), f.fresh_name("n"), f.fresh_name("b")
    for name in (found, best, some):
        f.add_line(f"{name.text} = 0")
    ends: list[int] = []
    optional = isinstance(e.body.sort, OptionSort)
    of = e.sort.of if isinstance(e.sort, OptionSort) else e.sort

    def update_best(v: Val) -> None:
        present, value = option_presence_and_payload(f, v) if optional else (TRUE, v)
        if value is not None:
            ends.extend(scalar_value_range(value))
        x = f.assign_to_local_if_large(scalar_term(f, value), 1) if value is not None else Const(0)
        present = f.assign_to_local_if_large(present)
        compared = t.conjunction((present, some)) if optional else TRUE
        facts = f.facts
        f.write_check(t.disjunction((t.negation(found), compared)))
        f.facts = facts  # these variables change, so the check must be repeated
        ahead = t.less(x, best) if e.op is n.FoldOp.MIN else t.less(best, x)
        with f.if_block(t.disjunction((t.negation(found), ahead))):
            f.add_line(f"{best.text} = {t.to_source(x)}")
            f.add_line(f"{some.text} = {t.to_source(present)}")
            f.add_line(f"{found.text} = 1")

    write_for_each_binding(f, e.generators, e.body, update_best)
    if e.default is None:
        f.write_check(found)
        default: Val | None = None
    else:
        default = f.lower_expression(e.default)
    if of == INT:
        value: Val = int_value_with_overflow_check(
            f, best, min(ends, default=0), max(ends, default=0)
        )
    else:
        value = RuntimeValue(shape_for_temporary(f, of), (best,))
    if optional:
        assert isinstance(e.body.sort, OptionSort)
        value = OptionalValue(e.body.sort, some, value)
    return value if default is None else lower_value_selection(f, found, value, default)


def lower_sequence_comprehension(f: StateFunctionWriter, e: n.Fold, shape: SeqShape) -> Val:
    """Lower a comprehension that builds a sequence, in the order of the generators."""
    made = LoopCarriedValue(f, all_zero_value(shape))

    def append_element(v: Val) -> None:
        before = made.emit_copy()
        f.write_bound_check("room", shape.place, t.less(before.lanes[0], Const(shape.room)))
        last = coerce(f, CollectionLiteral(shape.sort, (v,)), replace(shape, room=1))
        made.emit_assignment(concatenate_sequences(f, before, last, shape))

    write_for_each_binding(f, e.generators, e.body, append_element)
    return made.value


def lower_accumulator_loop(f: StateFunctionWriter, e: n.Fold) -> Val:
    """Lower a loop with an accumulator, and return its final value."""
    name, first, g = split_loop_fold(e)
    outer = f.env
    made = LoopCarriedValue(f, coerce(f, f.lower_expression(first), loop_carried_shape(f, e.sort)))

    def update_accumulator(x: Val) -> None:
        f.env = {**outer, name: value_from_lanes(made.shape, made.emit_copy().lanes), g.name: x}
        made.emit_assignment(coerce(f, f.lower_expression(e.body), made.shape))

    write_domain_loop(f, lower_domain(f, g.domain), update_accumulator)
    f.env = outer
    return value_from_lanes(made.shape, made.value.lanes)


def lower_range(f: StateFunctionWriter, e: n.Range) -> Val:
    """Lower a range to a sequence."""
    low, high = f.lower_expression(e.low), f.lower_expression(e.high)
    assert isinstance(e.sort, SeqSort)
    (a, _), (_, d) = scalar_value_range(low), scalar_value_range(high)
    shape = SeqShape(e.sort, IntShape(min(0, a), max(0, d)), max(0, d - a))
    if shape.room > LONGEST_RANGE:  # large ends are mostly close to each other
        place = "temporary range"
        shape = replace(shape, room=16 * f.layout.bounds.capacity(place), place=place)
    return lower_sequence_comprehension(f, range_as_comprehension(e), shape)


def range_as_comprehension(e: n.Range) -> n.Fold:
    name = "i!"
    generator = n.Generator(name, INT, e, None, span=e.span)
    return n.Fold(n.FoldOp.SEQ, n.Var(name, INT, span=e.span), (generator,), e.sort, span=e.span)
