"""Turn conditions on the elements of a bit set into masks that are computed at compile time.

A condition on the sent messages that can be decided message by message becomes a mask. A set is
scanned at run time, bit by bit, only if the answer depends on more of the state. What is known
about each message is then looked up in a table.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import compress

from ...ir import nodes as n
from ...ir.sorts import BOOL, INT
from . import terms as t
from .shapes import BitSetElementDomain, BitSetShape, SetSplitByClassShape
from .state_function import Env, StateFunctionWriter
from .static_evaluation import EVALUATION_ERRORS, can_fail
from .terms import Term
from .value_access import split_set_by_class
from .values import (
    LoopIndexOverConstants,
    RuntimeValue,
    StaticValue,
    Val,
    loops_that_values_depend_on,
    static_from_table,
    tabulate_static_value,
)

__all__ = [
    "apply_membership_masks",
    "lower_condition_in_env",
    "masks_of_passing_elements",
    "partially_evaluate_element_filter",
    "simplify_for_visited_positions",
    "specialise_to_loop_position",
    "union_of_masks",
]


def partially_evaluate_element_filter(
    f: StateFunctionWriter, parts: list[n.Expr], scan: LoopIndexOverConstants
) -> tuple[StaticValue, list[tuple[n.Expr, Env]]]:
    """Return which elements satisfy the parts known at compile time, and the remaining parts.

    A part after one that can fail also remains, so that the failure is not hidden.
    """
    alive = StaticValue(BOOL, (True,) * len(scan.domain), (scan,))
    left: list[tuple[n.Expr, Env]] = []
    for e, env in conjuncts(f, parts):
        if not any(can_fail(x) for x, _ in left):
            narrowed = try_filter_by_static_condition(f, alive, e, env)
            if narrowed is not None:
                alive = narrowed
                continue
        left.append((e, env))
    return alive, left


def try_filter_by_static_condition(
    f: StateFunctionWriter, alive: StaticValue, e: n.Expr, env: Env
) -> StaticValue | None:
    """Return ``alive`` and ``e``, or None if ``e`` is not known at compile time."""
    free = f.static.free_variables_if_static(e)
    if free is None:
        return None
    values: dict[str, StaticValue] = {}
    for x in free:
        v = env[x]
        if not isinstance(v, StaticValue):
            return None
        values[x] = v
    scans = loops_that_values_depend_on((alive, *values.values()))
    if not f.try_charge_for_lookup_table(scans):
        return None
    holds = f.static.as_memoised_function(e)
    rows = zip(*[v.value_table_for_loops(scans) for v in (alive, *values.values())], strict=True)
    try:
        return StaticValue(BOOL, tuple([row[0] and bool(holds(*row[1:])) for row in rows]), scans)
    except EVALUATION_ERRORS:
        return None


def conjuncts(f: StateFunctionWriter, parts: Iterable[n.Expr]) -> Iterator[tuple[n.Expr, Env]]:
    """Yield the conjuncts of the parts, each with the bindings of its names."""
    work: list[tuple[n.Expr, Env]] = [(e, f.env) for e in parts][::-1]
    while work:
        e, env = work.pop()
        match e:
            case n.And():
                work.extend((p, env) for p in reversed(e.parts))
            case n.Not(of=n.Not(of=inner)):
                work.append((inner, env))
            case n.Not(of=n.Or(parts=inner_parts)):
                work.extend((f.static.interned_negation(p), env) for p in reversed(inner_parts))
            case n.Not(of=n.Implies(left=left, right=right)):
                work.append((f.static.interned_negation(right), env))
                work.append((left, env))
            case n.Not(of=n.LetIn() as bind):
                body = f.static.interned_negation(bind.body)
                work.append((replace(bind, body=body, sort=BOOL), env))
            case n.LetIn():
                before = f.env
                f.env = env
                value = f.try_evaluate_statically(e.value)
                f.env = before
                if value is not None:
                    work.append((e.body, {**env, e.name: value}))
                else:
                    yield e, env
            case _:
                yield e, env


def masks_of_passing_elements(alive: StaticValue, scan: LoopIndexOverConstants) -> StaticValue:
    """Return the mask of the elements that are alive, for each position of the other loops."""
    others = tuple(s for s in alive.scans if s is not scan)
    table, bits = (
        alive.value_table_for_loops((*others, scan)),
        [1 << i for i in range(len(scan.domain))],
    )
    rows = (table[i : i + len(bits)] for i in range(0, len(table), len(bits))) if bits else [()]
    return static_from_table(INT, others, [sum(compress(bits, row)) for row in rows])


def apply_membership_masks(
    f: StateFunctionWriter,
    lane: Term,
    left: list[tuple[n.Expr, Env]],
    element: StaticValue,
    part: BitSetElementDomain,
    number: int,
) -> tuple[Term, list[tuple[n.Expr, Env]]]:
    """Apply, as masks, the parts that test whether the element is in another set of the same shape.
    Return the masked lane and the remaining parts."""
    rest: list[tuple[n.Expr, Env]] = []
    for e, env in left:
        asked = e.of if isinstance(e, n.Not) else e
        other = None
        if not any(can_fail(x) for x, _ in rest) and isinstance(asked, n.In):
            other = find_field_lane_with_same_layout(f, asked, env, element, part, number)
        if other is None:
            rest.append((e, env))
            continue
        common = t.bitwise_and(lane, other)
        lane = t.subtract(lane, common) if isinstance(e, n.Not) else common
    return f.assign_to_local_if_large(lane), rest


def find_field_lane_with_same_layout(
    f: StateFunctionWriter,
    asked: n.In,
    env: Env,
    element: StaticValue,
    part: BitSetElementDomain,
    number: int,
) -> Term | None:
    """Return the lane of a field that holds the scanned element at the same bit, or None."""
    if not isinstance(asked.of, n.Var) or env.get(asked.of.name) is not element:
        return None
    match asked.collection:
        case n.Field(name=name):
            held = f.fields.get(name)
        case n.NextField(name=name):
            held = f.after.get(name)
        case _:
            return None
    if not isinstance(held, RuntimeValue):
        return None
    if isinstance(held.shape, SetSplitByClassShape):
        held = dict(split_set_by_class(held)).get(part.element.sort)
    if held is None or not isinstance(held.shape, BitSetShape) or len(held.shape.parts) != 1:
        return None
    other = held.shape.parts[0]
    if (other.domain, other.sizes) != (part.domain, part.sizes):
        return None
    return held.lanes[other.first + number]


def lower_condition_in_env(f: StateFunctionWriter, e: n.Expr, env: Env) -> Term:
    before = f.env
    f.env = env
    try:
        return f.lower_condition(e)
    finally:
        f.env = before


def specialise_to_loop_position(v: Val, scan: LoopIndexOverConstants, place: int) -> Val:
    """Specialise a compile-time value to one position of a loop."""
    if not isinstance(v, StaticValue) or scan not in v.scans:
        return v
    rest = tuple(s for s in v.scans if s is not scan)
    return tabulate_static_value(v.sort, rest, lambda places: v.value_at({**places, scan: place}))


def simplify_for_visited_positions(v: Val, scan: LoopIndexOverConstants, possible: int) -> Val:
    """Simplify a compile-time value for a loop that visits only the ``possible`` positions."""
    if not isinstance(v, StaticValue) or scan not in v.scans:
        return v
    some = (possible & -possible).bit_length() - 1
    if len(v.scans) == 1:
        visited = [x if possible >> i & 1 else v.table[some] for i, x in enumerate(v.table)]
        return static_from_table(v.sort, v.scans, visited)

    def value_at(places: dict[LoopIndexOverConstants, int]) -> object:
        return v.value_at(places if possible >> places[scan] & 1 else {**places, scan: some})

    return tabulate_static_value(v.sort, v.scans, value_at)


def union_of_masks(masks: StaticValue) -> int:
    """Return the elements that are visited at some position of the other loops."""
    made = 0
    for mask in masks.table:
        made |= mask
    return made
