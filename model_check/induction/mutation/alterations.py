"""Mutation operators: all ways to alter a block or an expression in one place.

A mutation drops one thing that the source says: a whole ``require``, an operand of ``and`` or
``or``, the premise of an implication, the filter of a comprehension, or an assignment. Or it alters
a comparison: ``<`` becomes ``<=``, and the reverse. A helper is mutated at all its call sites.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Generic, TypeVar

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from ...ir import nodes as n
from ...ir.show import show_expr, show_stmt
from ...ir.sorts import RecordSort, SetSort, UnionSort
from ...ir.walk import map_children
from .mutant import Kind

__all__ = ["Altered", "Spot", "everywhere", "of_block", "of_claim", "of_expression"]

T = TypeVar("T", bound="n.Expr | tuple[n.Stmt, ...] | n.Stmt | n.Action")


@dataclass(frozen=True, slots=True)
class Spot:
    """The source location and kind of a mutation.

    A helper that is called twice is inlined twice, and one site identifies both copies. ``whole``
    is the location of the enclosing node, and ``form`` the name of that node's class.
    """

    kind: Kind
    part: Span
    whole: Span
    form: str


@dataclass(frozen=True, slots=True)
class Altered(Generic[T]):
    """A mutated piece of IR, with a description of the change. ``spot`` is None if a compiler pass
    generated the original."""

    made: T
    kind: Kind
    what: str
    span: Span
    spot: Spot | None = None


def of_block(body: tuple[n.Stmt, ...]) -> Iterator[Altered[tuple[n.Stmt, ...]]]:
    """Yield every block that results from dropping or mutating one statement."""
    for i, s in enumerate(body):
        before, after = body[:i], body[i + 1 :]
        kind = _kind(s)
        if kind is not None:
            spot = _spot(kind, s.span, s)
            yield Altered((*before, *after), kind, show_stmt(s), s.span, spot)
        for a in _of_statement(s):
            span = _place(a.span, s.span)
            yield Altered((*before, a.made, *after), a.kind, a.what, span, a.spot)


def _kind(s: n.Stmt) -> Kind | None:
    """Return the kind of mutation that dropping a statement is; None if it cannot be dropped."""
    match s:
        case n.Require():
            return Kind.GUARD
        case n.Assign():
            return Kind.SEND if _sends(s) else Kind.UPDATE
        case _:
            return None


def _sends(s: n.Assign) -> bool:
    """Return whether an assignment adds a record to a set, which is how messages are sent."""
    if not isinstance(s.value, n.With) or not isinstance(s.value.sort, SetSort):
        return False
    return isinstance(s.value.sort.of, RecordSort | UnionSort)


def _of_statement(s: n.Stmt) -> Iterator[Altered[n.Stmt]]:
    match s:
        case n.Require():
            for a in of_expression(s.condition):
                yield Altered(replace(s, condition=a.made), a.kind, a.what, a.span, a.spot)
        case n.Let() | n.Assign():
            for a in of_expression(s.value):
                yield Altered(replace(s, value=a.made), a.kind, a.what, a.span, a.spot)
        case n.Choose():
            for a in of_expression(s.domain):
                yield Altered(replace(s, domain=a.made), a.kind, a.what, a.span, a.spot)
        case n.Loop():
            for a in of_expression(s.domain):
                yield Altered(replace(s, domain=a.made), a.kind, a.what, a.span, a.spot)
            for b in of_block(s.body):
                yield Altered(replace(s, body=b.made), b.kind, b.what, b.span, b.spot)
        case n.Branch():
            for a in of_expression(s.test):
                yield Altered(replace(s, test=a.made), a.kind, a.what, a.span, a.spot)
            for b in of_block(s.then):
                yield Altered(replace(s, then=b.made), b.kind, b.what, b.span, b.spot)
            for b in of_block(s.orelse):
                yield Altered(replace(s, orelse=b.made), b.kind, b.what, b.span, b.spot)
        case n.Return() | n.Perform():
            pass


# ------------------------------------------------------------------------------- expressions
def of_expression(e: n.Expr) -> Iterator[Altered[n.Expr]]:
    """Yield every expression that results from dropping a condition or altering a comparison."""
    yield from _here(e)
    for number, part in enumerate(_parts(e)):
        for a in of_expression(part):
            made = _with_part(e, number, a.made)
            yield Altered(made, a.kind, a.what, _place(a.span, e.span), a.spot)


def _here(e: n.Expr) -> Iterator[Altered[n.Expr]]:
    """Yield the mutations of the outermost operator."""
    match e:
        case n.And() | n.Or() if len(e.parts) > 1:
            for i, part in enumerate(e.parts):
                if not _tells_a_record(part):
                    rest = e.parts[:i] + e.parts[i + 1 :]
                    made = rest[0] if len(rest) == 1 else replace(e, parts=rest)
                    yield _dropped(made, part, e)
        case n.Implies() if not _tells_a_record(e.left):
            yield _dropped(e.right, e.left, e)
        case n.Lt() | n.Le():
            other = (n.Le if isinstance(e, n.Lt) else n.Lt)(e.left, e.right, span=e.span)
            what = f"{show_expr(e)} became {show_expr(other)}"
            yield Altered(other, Kind.COMPARISON, what, e.span, _spot(Kind.COMPARISON, e.span, e))
        case n.Fold():
            for i, g in enumerate(e.generators):
                if g.where is None or isinstance(g.where, n.And) or _tells_a_record(g.where):
                    continue
                free = (*e.generators[:i], replace(g, where=None), *e.generators[i + 1 :])
                yield _dropped(replace(e, generators=free), g.where, e)
        case _:
            pass


def _dropped(made: n.Expr, part: n.Expr, whole: n.Expr) -> Altered[n.Expr]:
    """Describe an expression that lost one of its conditions.

    An inlined helper call has the location of the helper's return value, so it is reported at the
    enclosing expression instead.
    """
    span = part.span if _contains(whole.span, part.span) else whole.span
    spot = _spot(Kind.CONDITION, part.span, whole)
    return Altered(made, Kind.CONDITION, show_expr(part), span, spot)


def _contains(outer: Span, inner: Span) -> bool:
    start, end = (outer.line, outer.column), (outer.end_line, outer.end_column)
    inside = start <= (inner.line, inner.column) and (inner.end_line, inner.end_column) <= end
    return outer.file == inner.file and inside


def _spot(kind: Kind, part: Span, whole: n.Expr | n.Stmt) -> Spot | None:
    """Return the site of a mutation; None for code that a compiler pass generated."""
    if n.NOWHERE in (part, whole.span):
        return None
    return Spot(kind, part, whole.span, type(whole).__name__)


def everywhere(
    alterations: Callable[[T], Iterator[Altered[T]]], original: T, spot: Spot | None
) -> T:
    """Apply the mutation at one site to every inlined copy of that site."""
    made = original
    while spot is not None:
        found = next((a.made for a in alterations(made) if a.spot == spot), None)
        if found is None:
            break
        made = found
    return made


def _tells_a_record(e: n.Expr) -> bool:
    """Return whether a condition tests the class of a record. Later code relies on such a test for
    its types, so it is never dropped."""
    return isinstance(e, n.IsRecord) or (isinstance(e, n.Not) and _tells_a_record(e.of))


def _place(span: Span, outer: Span) -> Span:
    """Return ``span``, or the enclosing span for code that a compiler pass generated."""
    return outer if span == n.NOWHERE else span


def _parts(e: n.Expr) -> list[n.Expr]:
    """Return the direct subexpressions, in the order in which ``map_children`` visits them."""
    found: list[n.Expr] = []

    def note(part: n.Expr) -> n.Expr:
        found.append(part)
        return part

    map_children(note, e)
    return found


def _with_part(e: n.Expr, number: int, made: n.Expr) -> n.Expr:
    """Return the expression with one direct subexpression replaced."""
    met = -1

    def put(part: n.Expr) -> n.Expr:
        nonlocal met
        met += 1
        return made if met == number else part

    return map_children(put, e)


# -------------------------------------------------------------------------------- properties
def of_claim(e: n.Expr) -> Iterator[Altered[n.Expr]]:
    """Yield every weakening of a property that drops one conjunct."""
    match e:
        case n.And() if len(e.parts) > 1:
            for i, part in enumerate(e.parts):
                rest = e.parts[:i] + e.parts[i + 1 :]
                made = rest[0] if len(rest) == 1 else replace(e, parts=rest)
                yield Altered(made, Kind.CONJUNCT, show_expr(part), _place(part.span, e.span))
                for a in of_claim(part):
                    inside = (*e.parts[:i], a.made, *e.parts[i + 1 :])
                    yield Altered(replace(e, parts=inside), a.kind, a.what, a.span)
        case n.Fold(op=n.Op.ALL):
            yield from _inside(e.body, lambda body: replace(e, body=body), e.span)
        case n.Implies():
            yield from _inside(e.right, lambda right: replace(e, right=right), e.span)
        case n.Bind():
            yield from _inside(e.body, lambda body: replace(e, body=body), e.span)
        case _:
            pass


def _inside(
    part: n.Expr, put: Callable[[n.Expr], n.Expr], outer: Span
) -> Iterator[Altered[n.Expr]]:
    for a in of_claim(part):
        yield Altered(put(a.made), a.kind, a.what, _place(a.span, outer))
