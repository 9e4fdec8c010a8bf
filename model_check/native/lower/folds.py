"""Lower folds over domains: quantifiers, sums, minima, maxima and sequence comprehensions."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from ...ir import nodes as n
from ...ir.sorts import BOOL, INT, OptionSort, SeqSort
from ...ir.walk import loop_of
from . import terms as t
from .choice import chosen
from .domains import LONGEST_RANGE, UNROLLED, domain_of, each_bit, listing, loop_over, scanned
from .fit import empty, fit
from .function import Env, Function
from .parts import integer, interval_of, looked_up, option_of, pieces_of, term_of, unlaned
from .rooms import changing, natural
from .rounds import Carried
from .sequences import followed_by
from .shapes import IntShape, SeqShape, SetPart, SetShape, SplitShape
from .sieve import at_place, masks_of, separated, sifted, true_in, union_of, where_visited
from .terms import FALSE, TRUE, Const, Term
from .values import Computed, Display, Known, Optional, Scan, Val

__all__ = [
    "collect_sequence",
    "each_binding",
    "exists",
    "extreme",
    "looped",
    "range_value",
    "total",
]


def exists(f: Function, generators: tuple[n.Generator, ...], body: n.Expr) -> Term:
    """Return the condition that some binding of the generators makes the body true."""
    first, *rest = generators

    def nested() -> n.Expr:
        if isinstance(body, n.Not) and not isinstance(body.of, n.Not):
            # Keep the universal form, which the code below recognises.
            return f.static.negated(n.Fold(n.Op.ALL, body.of, tuple(rest), BOOL, span=body.span))
        return n.Fold(n.Op.ANY, body, tuple(rest), BOOL, span=body.span)

    inner = f.static.derived((generators, body), nested) if rest else body
    parts = [inner] if first.where is None else [first.where, inner]
    before = f.env
    try:
        return exists_in(f, first, parts)
    finally:
        f.env = before


def exists_in(f: Function, g: n.Generator, parts: list[n.Expr]) -> Term:
    domain = domain_of(f, g.domain)
    if isinstance(domain, Computed) and isinstance(domain.shape, SplitShape):
        pieces = pieces_of(domain)
        return f.lazily([partial(exists_among, f, g, parts, p) for _, p in pieces], True)
    return exists_among(f, g, parts, domain)


def exists_among(f: Function, g: n.Generator, parts: list[n.Expr], domain: Val | n.Range) -> Term:
    outer = f.env
    tests = [partial(f.test, p) for p in parts]

    def holds(x: Val, condition: Term) -> Term:
        def rest() -> Term:
            f.env = {**outer, g.name: x}
            return tests[0]() if len(tests) == 1 else f.lazily(tests, False)

        return rest() if condition is TRUE else f.lazily([lambda: condition, rest], False)

    if (
        isinstance(domain, Computed)
        and isinstance(domain.shape, SetShape)
        and not f.program.compact
    ):
        asks = [
            partial(exists_in_lane, f, g, parts, domain, part, i, outer)
            for part in domain.shape.parts
            for i in range(len(part.sizes))
        ]
        return f.lazily(asks, True)
    listed = listing(f, domain)
    if listed is not None:
        return f.lazily([partial(holds, x, condition) for x, condition in listed], True)
    result = f.fresh("b")
    f.line(f"{result.text} = 0")

    def visit(x: Val) -> None:
        found = holds(x, TRUE)
        with f.when(found):
            f.line(f"{result.text} = 1")
            f.line("break")

    loop_over(f, domain, visit)
    return result


def exists_in_lane(
    f: Function,
    g: n.Generator,
    parts: list[n.Expr],
    domain: Computed,
    part: SetPart,
    lane_number: int,
    outer: Env,
) -> Term:
    """Return the condition that some element in one lane of a bit set satisfies all parts. A mask
    decides what depends on the element alone, and the remaining elements are then scanned."""
    lane = domain.lanes[part.first + lane_number]
    scan, element = scanned(f, part, lane_number)
    elements = scan.domain
    f.env = {**outer, g.name: element}
    alive, left = separated(f, parts, scan)
    masks = masks_of(alive, scan)
    mask = looked_up(f, masks.table, masks.scans)
    if mask == Const(0):
        return FALSE
    lane, left = sifted(f, lane, left, element, part, lane_number)
    if lane == Const(0):
        return FALSE
    if not left:
        return t.nonzero(t.band(lane, mask))
    possible = union_of(masks)
    narrowed: list[tuple[n.Expr, Env]] = [
        (e, {x: where_visited(v, scan, possible) for x, v in env.items()}) for e, env in left
    ]
    left = narrowed
    if isinstance(mask, Const) and mask.value.bit_count() <= UNROLLED:
        asks = [
            partial(holds_for, f, elements[i], i, lane, g, part, left, scan)
            for i in range(len(elements))
            if mask.value >> i & 1
        ]
        return f.lazily(asks, True)
    result = f.fresh("b")
    f.line(f"{result.text} = 0")

    def visit() -> None:
        found = f.lazily([partial(true_in, f, e, env) for e, env in left], False)
        with f.when(found):
            f.line(f"{result.text} = 1")
            f.line("break")

    each_bit(f, t.band(lane, mask), scan, visit)
    return result


def holds_for(
    f: Function,
    x: object,
    bit: int,
    lane: Term,
    g: n.Generator,
    part: SetPart,
    left: list[tuple[n.Expr, Env]],
    scan: Scan,
) -> Term:
    """Return the condition that one element of a lane is present and satisfies the remaining
    parts."""
    asks: list[Callable[[], Term]] = [lambda: t.bit(lane, bit)]
    for e, env in left:
        here = {name: at_place(v, scan, bit) for name, v in env.items()}
        here[g.name] = Known(part.element.sort, (x,))
        asks.append(partial(true_in, f, e, here))
    return f.lazily(asks, False)


def each_binding(
    f: Function, generators: tuple[n.Generator, ...], body: n.Expr, visit: Callable[[Val], None]
) -> None:
    """Call ``visit`` to write the code for every binding of the generators, under its
    conditions."""
    if not generators:
        visit(f.value(body))
        return
    first, *rest = generators
    domain = domain_of(f, first.domain)
    if isinstance(domain, Computed) and isinstance(domain.shape, SplitShape):
        for _, piece in pieces_of(domain):
            each_among(f, first, tuple(rest), body, visit, piece)
    else:
        each_among(f, first, tuple(rest), body, visit, domain)


def each_among(
    f: Function,
    first: n.Generator,
    rest: tuple[n.Generator, ...],
    body: n.Expr,
    visit: Callable[[Val], None],
    domain: Val | n.Range,
) -> None:
    outer = f.env
    if (
        isinstance(domain, Computed)
        and isinstance(domain.shape, SetShape)
        and not f.program.compact
    ):
        for part in domain.shape.parts:
            for k in range(len(part.sizes)):
                each_in_lane(f, first, tuple(rest), body, visit, domain, part, k, outer)
        f.env = outer
        return

    def inner(x: Val, condition: Term) -> None:
        f.env = {**outer, first.name: x}
        with f.when(condition):
            if condition == FALSE:
                return
            if first.where is None:
                each_binding(f, tuple(rest), body, visit)
            else:
                where = f.test(first.where)
                if where != FALSE:
                    with f.when(where):
                        each_binding(f, tuple(rest), body, visit)

    listed = listing(f, domain)
    if listed is not None:
        for x, condition in listed:
            if condition != FALSE:
                inner(x, condition)
    else:
        loop_over(f, domain, lambda x: inner(x, TRUE))
    f.env = outer


def each_in_lane(
    f: Function,
    g: n.Generator,
    rest: tuple[n.Generator, ...],
    body: n.Expr,
    visit: Callable[[Val], None],
    domain: Computed,
    part: SetPart,
    number: int,
    outer: Env,
) -> None:
    """Visit the bindings for the elements in one lane of a bit set, skipping those that are ruled
    out at compile time."""
    lane = domain.lanes[part.first + number]
    scan, element = scanned(f, part, number)
    f.env = {**outer, g.name: element}
    alive, left = separated(f, [] if g.where is None else [g.where], scan)
    masks = masks_of(alive, scan)
    mask = looked_up(f, masks.table, masks.scans)
    possible = union_of(masks)
    if not possible:
        return
    here = {x: where_visited(v, scan, possible) for x, v in f.env.items()}

    def one() -> None:
        asks = [
            partial(true_in, f, e, {x: where_visited(v, scan, possible) for x, v in env.items()})
            for e, env in left
        ]
        with f.when(f.lazily(asks, False)):
            f.env = here
            each_binding(f, rest, body, visit)

    if isinstance(mask, Const) and possible.bit_count() <= UNROLLED and not left:
        for i in range(len(scan.domain)):
            if possible >> i & 1:
                with f.when(t.bit(lane, i)):
                    f.env = {x: at_place(v, scan, i) for x, v in here.items()}
                    each_binding(f, rest, body, visit)
    else:
        each_bit(f, t.band(lane, mask), scan, one)


def total(f: Function, e: n.Fold) -> Val:
    sum_ = f.fresh("n")
    f.line(f"{sum_.text} = 0")
    low = high = 0

    def visit(v: Val) -> None:
        nonlocal low, high
        a, b = interval_of(v)
        low, high = low + min(0, a) * f.repeats, high + max(0, b) * f.repeats
        f.line(f"{sum_.text} = {t.show(t.add(sum_, term_of(f, v)))}")
        integer(f, sum_, low, high)  # stops before the next one can overflow

    before, f.repeats = f.repeats, 1
    each_binding(f, e.generators, e.body, visit)
    f.repeats = before
    return integer(f, sum_, low, high)


def extreme(f: Function, e: n.Fold) -> Val:
    """Lower the minimum or maximum of some values. As in Python, comparing None is an error."""
    found, best, some = f.fresh("b"), f.fresh("n"), f.fresh("b")
    for name in (found, best, some):
        f.line(f"{name.text} = 0")
    ends: list[int] = []
    optional = isinstance(e.body.sort, OptionSort)
    of = e.sort.of if isinstance(e.sort, OptionSort) else e.sort

    def visit(v: Val) -> None:
        present, value = option_of(f, v) if optional else (TRUE, v)
        if value is not None:
            ends.extend(interval_of(value))
        x = f.named(term_of(f, value), 1) if value is not None else Const(0)
        present = f.named(present)
        compared = t.both((present, some)) if optional else TRUE
        facts = f.facts
        f.need(t.either((t.negation(found), compared)))
        f.facts = facts  # these variables change, so the check must be repeated
        ahead = t.less(x, best) if e.op is n.Op.MIN else t.less(best, x)
        with f.when(t.either((t.negation(found), ahead))):
            f.line(f"{best.text} = {t.show(x)}")
            f.line(f"{some.text} = {t.show(present)}")
            f.line(f"{found.text} = 1")

    each_binding(f, e.generators, e.body, visit)
    if e.default is None:
        f.need(found)
        default: Val | None = None
    else:
        default = f.value(e.default)
    if of == INT:
        value: Val = integer(f, best, min(ends, default=0), max(ends, default=0))
    else:
        value = Computed(natural(f, of), (best,))
    if optional:
        assert isinstance(e.body.sort, OptionSort)
        value = Optional(e.body.sort, some, value)
    return value if default is None else chosen(f, found, value, default)


def collect_sequence(f: Function, e: n.Fold, shape: SeqShape) -> Val:
    """Lower a comprehension that builds a sequence, in the order of the generators."""
    made = Carried(f, empty(shape))

    def visit(v: Val) -> None:
        before = made.read()
        f.need_bound("room", shape.place, t.less(before.lanes[0], Const(shape.room)))
        last = fit(f, Display(shape.sort, (v,)), replace(shape, room=1))
        made.write(followed_by(f, before, last, shape))

    each_binding(f, e.generators, e.body, visit)
    return made.value


def looped(f: Function, e: n.Fold) -> Val:
    """Lower a loop with an accumulator, and return its final value."""
    name, first, g = loop_of(e)
    outer = f.env
    made = Carried(f, fit(f, f.value(first), changing(f, e.sort)))

    def visit(x: Val) -> None:
        f.env = {**outer, name: unlaned(made.shape, made.read().lanes), g.name: x}
        made.write(fit(f, f.value(e.body), made.shape))

    loop_over(f, domain_of(f, g.domain), visit)
    f.env = outer
    return unlaned(made.shape, made.value.lanes)


def range_value(f: Function, e: n.Range) -> Val:
    """Lower a range to a sequence."""
    low, high = f.value(e.low), f.value(e.high)
    assert isinstance(e.sort, SeqSort)
    (a, _), (_, d) = interval_of(low), interval_of(high)
    shape = SeqShape(e.sort, IntShape(min(0, a), max(0, d)), max(0, d - a))
    if shape.room > LONGEST_RANGE:  # large ends are mostly close to each other
        place = "temporary range"
        shape = replace(shape, room=16 * f.layout.bounds.length(place), place=place)
    return collect_sequence(f, range_of(e), shape)


def range_of(e: n.Range) -> n.Fold:
    name = "i!"
    generator = n.Generator(name, INT, e, None, span=e.span)
    return n.Fold(n.Op.SEQ, n.Var(name, INT, span=e.span), (generator,), e.sort, span=e.span)
