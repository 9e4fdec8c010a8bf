"""Iterate over the elements of a finite domain, either unrolled or in a run-time loop."""

from __future__ import annotations

from collections.abc import Callable

from ....spec.lang.errors import InternalError
from ...ir import nodes as n
from ...ir.sorts import INT, BagSort, SeqSort, SetSort, Sort, SubsetSort
from . import terms as t
from .choice import are_equal
from .collections import members_of
from .fit import in_lanes
from .function import Function
from .parts import interval_of, looked_up, pieces_of, term_of
from .rounds import counting, each_element, most_elements, written_out
from .sequences import item_at
from .shapes import IntShape, SeqShape, SetPart, SetShape, SplitShape
from .static import in_order
from .terms import FALSE, TRUE, Const, Term
from .values import Computed, Display, Entries, Known, Optional, Product, Scan, Val, known

__all__ = ["LONGEST_RANGE", "UNROLLED", "domain_of", "each_bit", "listing", "loop_over", "scanned"]

UNROLLED = 4
"""A scan of at most this many set elements is unrolled."""

LONGEST_RANGE = 64


def domain_of(f: Function, e: n.Expr) -> Val | n.Range:
    """Lower a finite domain to a value or an int range. A set of several classes is not split."""
    match e:
        case n.Range():
            found = f.beforehand(e)
            return e if found is None or found.scans else found
        case _:
            v = f.value(e)
            if isinstance(v.sort, SubsetSort):
                if isinstance(v, Known):
                    members = f.codec.members(v.sort)
                    return Known(
                        SetSort(v.sort.of),
                        tuple(frozenset(members[i]) for i in v.table),
                        v.scans,
                    )
                return members_of(f, v)
            if isinstance(v, Optional | Product | Entries):
                raise InternalError(f"{v.sort} is no domain")
            return v


def listing(f: Function, domain: Val | n.Range) -> list[tuple[Val, Term]] | None:
    """Return the possible elements of a domain, each with its membership condition, or None if they
    are too many to unroll."""
    match domain:
        case _ if f.program.compact:
            return None
        case n.Range():
            return listed_range(f, domain)
        case Known(SeqSort()) if domain.scans:
            return listing(f, in_lanes(f, domain))
        case Known():
            assert isinstance(domain.sort, SetSort | BagSort | SeqSort)
            return listed_known(f, domain, domain.sort.of)
        case Display() if isinstance(domain.sort, SeqSort):
            return [(x, TRUE) for x in domain.items]
        case Display():
            return listing(f, in_lanes(f, domain))
        case Computed(SeqShape() as shape):
            return [
                (item_at(f, domain, Const(i)), t.less(Const(i), domain.lanes[0]))
                for i in range(shape.room)
            ]
        case Computed(SetShape()) if most_elements(domain) <= UNROLLED * 4:
            return written_out(f, domain)
        case Computed(SplitShape()):
            found: list[tuple[Val, Term]] = []
            for _, piece in pieces_of(domain):
                listed = listing(f, piece)
                if listed is None:
                    return None
                found += listed
            return found
        case _:
            pass
    return None


def listed_known(f: Function, domain: Known, element: Sort) -> list[tuple[Val, Term]]:
    if not domain.scans and isinstance(domain.sort, SetSort):
        return [(Known(element, (x,)), TRUE) for x in in_order(frozenset(domain.value))]
    rows = [
        tuple(x for x, _ in row) if isinstance(domain.sort, BagSort) else tuple(row)
        for row in domain.table
    ]
    if isinstance(domain.sort, SeqSort):
        return [(Known(element, (x,)), TRUE) for x in rows[0]]
    made: list[tuple[Val, Term]] = []
    for x in in_order(frozenset(x for row in rows for x in row)):
        here = looked_up(f, [int(x in row) for row in rows], domain.scans)
        made.append((Known(element, (x,)), here))
    return made


def listed_range(f: Function, domain: n.Range) -> list[tuple[Val, Term]] | None:
    low, high = f.value(domain.low), f.value(domain.high)
    (a, _), (_, d) = interval_of(low), interval_of(high)
    if d - a > LONGEST_RANGE:
        return None
    x, y = f.named(term_of(f, low)), f.named(term_of(f, high))
    made: list[tuple[Val, Term]] = []
    for i in range(a, d):
        condition = t.both((t.less_equal(x, Const(i)), t.less(Const(i), y)))
        if condition != FALSE:
            made.append((Known(INT, (i,)), condition))
    return made


def scanned(f: Function, part: SetPart, number: int) -> tuple[Scan, Known]:
    """Return a loop variable for one lane of a bit set, and the element that it points to."""
    start = sum(part.sizes[:number])
    elements = part.domain[start : start + part.sizes[number]]
    scan = Scan(f.fresh("i"), elements)
    return scan, known(part.element.sort, (scan,), lambda places: elements[places[scan]])


def each_bit(f: Function, word: Term, scan: Scan, visit: Callable[[], None]) -> None:
    """Write a loop over the bits that are set in a word."""
    left = f.fresh("x")
    f.line(f"{left.text} = {t.show(word)}")
    with f.under(f"while {left.text}:"), f.repeated(len(scan.domain)):
        f.line(f"{scan.index.text} = ctz({left.text})")
        f.line(f"{left.text} = {left.text} & ({left.text} - 1)")
        visit()


def loop_over(
    f: Function, domain: Val | n.Range, visit: Callable[[Val], None], *, once: bool = False
) -> None:
    """Write a loop over the elements of a domain, which ``break`` may leave. With ``once``,
    repeated elements of a sequence are skipped.

    A set of several classes gets one loop for each class.
    """
    match domain:
        case n.Range():
            low, high = f.value(domain.low), f.value(domain.high)
            (a, _), (_, d) = interval_of(low), interval_of(high)
            with counting(f, term_of(f, low), term_of(f, high), d - a) as i:
                visit(Computed(IntShape(min(0, a), max(0, d - 1)), (i,)))
        case Known(SetSort(of) | BagSort(of) | SeqSort(of), scans=()):
            values = [x.value for x, _ in listed_known(f, domain, of) if isinstance(x, Known)]
            table = tuple(dict.fromkeys(values) if once else values)
            if table:
                with counting(f, Const(0), Const(len(table)), len(table)) as i:
                    visit(f.named_value(in_lanes(f, Known(of, table, (Scan(i, table),))), 0))
        case Computed(SeqShape() as shape):
            whole = Computed(shape, tuple(map(f.named, domain.lanes)))
            with counting(f, Const(0), whole.lanes[0], shape.room) as i:
                x = item_at(f, whole, i)
                earlier = [
                    t.both((t.less(k, i), are_equal(f, x, item_at(f, whole, k))))
                    for k in map(Const, range(shape.room - 1 if once else 0))
                ]
                with f.when(t.negation(t.either(earlier))):
                    visit(x)
        case Computed():
            each_element(f, domain, visit)
        case _:
            loop_over(f, in_lanes(f, domain), visit, once=once)
