"""Iterate over the elements of a finite domain, either unrolled or in a run-time loop."""

from __future__ import annotations

from collections.abc import Callable

from ....spec.lang.errors import InternalError
from ...ir import nodes as n
from ...ir.sorts import INT, BagSort, SeqSort, SetSort, Sort, SubsetSort
from . import terms as t
from .coercion import coerce_to_inferred_shape
from .collections import subset_to_member_set
from .equality_and_selection import lower_equality
from .loops import collection_capacity, unroll_collection, write_counting_loop, write_element_loop
from .sequences import lower_sequence_item
from .shapes import BitSetElementDomain, BitSetShape, IntShape, SeqShape, SetSplitByClassShape
from .state_function import StateFunctionWriter
from .static_evaluation import sorted_elements
from .terms import FALSE, TRUE, Const, Term
from .value_access import (
    lookup_by_loop_positions,
    scalar_term,
    scalar_value_range,
    split_set_by_class,
)
from .values import (
    CollectionLiteral,
    LoopIndexOverConstants,
    MapValue,
    OptionalValue,
    ProductValue,
    RuntimeValue,
    StaticValue,
    Val,
    tabulate_static_value,
)

__all__ = [
    "LONGEST_RANGE",
    "UNROLLED",
    "lower_domain",
    "new_lane_loop_variable",
    "unroll_domain",
    "write_domain_loop",
    "write_loop_over_one_bits",
]

UNROLLED = 4
"""A scan of at most this many set elements is unrolled."""

LONGEST_RANGE = 64


def lower_domain(f: StateFunctionWriter, e: n.Expr) -> Val | n.Range:
    """Lower a finite domain to a value or an int range. A set of several classes is not split."""
    match e:
        case n.Range():
            found = f.try_evaluate_statically(e)
            return e if found is None or found.scans else found
        case _:
            v = f.lower_expression(e)
            if isinstance(v.sort, SubsetSort):
                if isinstance(v, StaticValue):
                    members = f.codec.member_indices_of_all_subsets(v.sort)
                    return StaticValue(
                        SetSort(v.sort.of),
                        tuple(frozenset(members[i]) for i in v.table),
                        v.scans,
                    )
                return subset_to_member_set(f, v)
            if isinstance(v, OptionalValue | ProductValue | MapValue):
                raise InternalError(f"{v.sort} is no domain")
            return v


def unroll_domain(f: StateFunctionWriter, domain: Val | n.Range) -> list[tuple[Val, Term]] | None:
    """Return the possible elements of a domain, each with its membership condition, or None if they
    are too many to unroll."""
    match domain:
        case _ if f.program.compact:
            return None
        case n.Range():
            return unroll_range(f, domain)
        case StaticValue(SeqSort()) if domain.scans:
            return unroll_domain(f, coerce_to_inferred_shape(f, domain))
        case StaticValue():
            assert isinstance(domain.sort, SetSort | BagSort | SeqSort)
            return unroll_static_collection(f, domain, domain.sort.of)
        case CollectionLiteral() if isinstance(domain.sort, SeqSort):
            return [(x, TRUE) for x in domain.items]
        case CollectionLiteral():
            return unroll_domain(f, coerce_to_inferred_shape(f, domain))
        case RuntimeValue(SeqShape() as shape):
            return [
                (lower_sequence_item(f, domain, Const(i)), t.less(Const(i), domain.lanes[0]))
                for i in range(shape.room)
            ]
        case RuntimeValue(BitSetShape()) if collection_capacity(domain) <= UNROLLED * 4:
            return unroll_collection(f, domain)
        case RuntimeValue(SetSplitByClassShape()):
            found: list[tuple[Val, Term]] = []
            for _, piece in split_set_by_class(domain):
                listed = unroll_domain(f, piece)
                if listed is None:
                    return None
                found += listed
            return found
        case _:
            pass
    return None


def unroll_static_collection(
    f: StateFunctionWriter, domain: StaticValue, element: Sort
) -> list[tuple[Val, Term]]:
    if not domain.scans and isinstance(domain.sort, SetSort):
        return [
            (StaticValue(element, (x,)), TRUE) for x in sorted_elements(frozenset(domain.value))
        ]
    rows = [
        tuple(x for x, _ in row) if isinstance(domain.sort, BagSort) else tuple(row)
        for row in domain.table
    ]
    if isinstance(domain.sort, SeqSort):
        return [(StaticValue(element, (x,)), TRUE) for x in rows[0]]
    made: list[tuple[Val, Term]] = []
    for x in sorted_elements(frozenset(x for row in rows for x in row)):
        here = lookup_by_loop_positions(f, [int(x in row) for row in rows], domain.scans)
        made.append((StaticValue(element, (x,)), here))
    return made


def unroll_range(f: StateFunctionWriter, domain: n.Range) -> list[tuple[Val, Term]] | None:
    low, high = f.lower_expression(domain.low), f.lower_expression(domain.high)
    (a, _), (_, d) = scalar_value_range(low), scalar_value_range(high)
    if d - a > LONGEST_RANGE:
        return None
    x, y = (
        f.assign_to_local_if_large(scalar_term(f, low)),
        f.assign_to_local_if_large(scalar_term(f, high)),
    )
    made: list[tuple[Val, Term]] = []
    for i in range(a, d):
        condition = t.conjunction((t.less_equal(x, Const(i)), t.less(Const(i), y)))
        if condition != FALSE:
            made.append((StaticValue(INT, (i,)), condition))
    return made


def new_lane_loop_variable(
    f: StateFunctionWriter, part: BitSetElementDomain, number: int
) -> tuple[LoopIndexOverConstants, StaticValue]:
    """Return a loop variable for one lane of a bit set, and the element that it points to."""
    start = sum(part.sizes[:number])
    elements = part.domain[start : start + part.sizes[number]]
    scan = LoopIndexOverConstants(f.fresh_name("i"), elements)
    return scan, tabulate_static_value(
        part.element.sort, (scan,), lambda places: elements[places[scan]]
    )


def write_loop_over_one_bits(
    f: StateFunctionWriter, word: Term, scan: LoopIndexOverConstants, visit: Callable[[], None]
) -> None:
    """Write a loop over the bits that are set in a word."""
    left = f.fresh_name("x")
    f.add_line(f"{left.text} = {t.to_source(word)}")
    with f.indented_block(f"while {left.text}:"), f.scale_repeat_count(len(scan.domain)):
        f.add_line(f"{scan.index.text} = ctz({left.text})")
        f.add_line(f"{left.text} = {left.text} & ({left.text} - 1)")
        visit()


def write_domain_loop(
    f: StateFunctionWriter,
    domain: Val | n.Range,
    visit: Callable[[Val], None],
    *,
    once: bool = False,
) -> None:
    """Write a loop over the elements of a domain, which ``break`` may leave. With ``once``,
    repeated elements of a sequence are skipped.

    A set of several classes gets one loop for each class.
    """
    match domain:
        case n.Range():
            low, high = f.lower_expression(domain.low), f.lower_expression(domain.high)
            (a, _), (_, d) = scalar_value_range(low), scalar_value_range(high)
            with write_counting_loop(f, scalar_term(f, low), scalar_term(f, high), d - a) as i:
                visit(RuntimeValue(IntShape(min(0, a), max(0, d - 1)), (i,)))
        case StaticValue(SetSort(of) | BagSort(of) | SeqSort(of), scans=()):
            values = [
                x.value
                for x, _ in unroll_static_collection(f, domain, of)
                if isinstance(x, StaticValue)
            ]
            table = tuple(dict.fromkeys(values) if once else values)
            if table:
                with write_counting_loop(f, Const(0), Const(len(table)), len(table)) as i:
                    visit(
                        f.assign_large_parts_to_locals(
                            coerce_to_inferred_shape(
                                f, StaticValue(of, table, (LoopIndexOverConstants(i, table),))
                            ),
                            0,
                        )
                    )
        case RuntimeValue(SeqShape() as shape):
            whole = RuntimeValue(shape, tuple(map(f.assign_to_local_if_large, domain.lanes)))
            with write_counting_loop(f, Const(0), whole.lanes[0], shape.room) as i:
                x = lower_sequence_item(f, whole, i)
                earlier = [
                    t.conjunction(
                        (t.less(k, i), lower_equality(f, x, lower_sequence_item(f, whole, k)))
                    )
                    for k in map(Const, range(shape.room - 1 if once else 0))
                ]
                with f.if_block(t.negation(t.disjunction(earlier))):
                    visit(x)
        case RuntimeValue():
            write_element_loop(f, domain, visit)
        case _:
            write_domain_loop(f, coerce_to_inferred_shape(f, domain), visit, once=once)
