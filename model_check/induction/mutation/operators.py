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
from .mutant import MutationKind

__all__ = [
    "MutatedNode",
    "MutationSite",
    "drop_each_conjunct",
    "mutate_all_inlined_copies",
    "mutate_block",
    "mutate_expression",
]

T = TypeVar("T", bound="n.Expr | tuple[n.Stmt, ...] | n.Stmt | n.Action")


@dataclass(frozen=True, slots=True)
class MutationSite:
    """The source location and kind of a mutation.

    A helper that is called twice is inlined twice, and one site identifies both copies. ``whole``
    is the location of the enclosing node, and ``form`` the name of that node's class.
    """

    kind: MutationKind
    part: Span
    whole: Span
    form: str


@dataclass(frozen=True, slots=True)
class MutatedNode(Generic[T]):
    """A mutated piece of IR, with a description of the change. ``spot`` is None if a compiler pass
    generated the original."""

    made: T
    kind: MutationKind
    what: str
    span: Span
    spot: MutationSite | None = None


def mutate_block(body: tuple[n.Stmt, ...]) -> Iterator[MutatedNode[tuple[n.Stmt, ...]]]:
    """Yield every block that results from dropping or mutating one statement."""
    for i, s in enumerate(body):
        before, after = body[:i], body[i + 1 :]
        kind = _mutation_kind_for_deletion(s)
        if kind is not None:
            spot = _make_mutation_site(kind, s.span, s)
            yield MutatedNode((*before, *after), kind, show_stmt(s), s.span, spot)
        for a in _mutate_statement(s):
            span = _span_or_enclosing(a.span, s.span)
            yield MutatedNode((*before, a.made, *after), a.kind, a.what, span, a.spot)


def _mutation_kind_for_deletion(s: n.Stmt) -> MutationKind | None:
    """Return the kind of mutation that dropping a statement is; None if it cannot be dropped."""
    match s:
        case n.Require():
            return MutationKind.GUARD
        case n.Assign():
            return MutationKind.SEND if _is_message_send(s) else MutationKind.UPDATE
        case _:
            return None


def _is_message_send(s: n.Assign) -> bool:
    """Return whether an assignment adds a record to a set, which is how messages are sent."""
    if not isinstance(s.value, n.WithElement) or not isinstance(s.value.sort, SetSort):
        return False
    return isinstance(s.value.sort.of, RecordSort | UnionSort)


def _mutate_statement(s: n.Stmt) -> Iterator[MutatedNode[n.Stmt]]:
    match s:
        case n.Require():
            for a in mutate_expression(s.condition):
                yield MutatedNode(replace(s, condition=a.made), a.kind, a.what, a.span, a.spot)
        case n.Let() | n.Assign():
            for a in mutate_expression(s.value):
                yield MutatedNode(replace(s, value=a.made), a.kind, a.what, a.span, a.spot)
        case n.Choose():
            for a in mutate_expression(s.domain):
                yield MutatedNode(replace(s, domain=a.made), a.kind, a.what, a.span, a.spot)
        case n.Loop():
            for a in mutate_expression(s.domain):
                yield MutatedNode(replace(s, domain=a.made), a.kind, a.what, a.span, a.spot)
            for b in mutate_block(s.body):
                yield MutatedNode(replace(s, body=b.made), b.kind, b.what, b.span, b.spot)
        case n.Branch():
            for a in mutate_expression(s.test):
                yield MutatedNode(replace(s, test=a.made), a.kind, a.what, a.span, a.spot)
            for b in mutate_block(s.then):
                yield MutatedNode(replace(s, then=b.made), b.kind, b.what, b.span, b.spot)
            for b in mutate_block(s.orelse):
                yield MutatedNode(replace(s, orelse=b.made), b.kind, b.what, b.span, b.spot)
        case n.Return() | n.EffectCall():
            pass


# ------------------------------------------------------------------------------- expressions
def mutate_expression(e: n.Expr) -> Iterator[MutatedNode[n.Expr]]:
    """Yield every expression that results from dropping a condition or altering a comparison."""
    yield from _mutate_outermost_operator(e)
    for number, part in enumerate(_direct_subexpressions(e)):
        for a in mutate_expression(part):
            made = _replace_child(e, number, a.made)
            yield MutatedNode(made, a.kind, a.what, _span_or_enclosing(a.span, e.span), a.spot)


def _mutate_outermost_operator(e: n.Expr) -> Iterator[MutatedNode[n.Expr]]:
    """Yield the mutations of the outermost operator."""
    match e:
        case n.And() | n.Or() if len(e.parts) > 1:
            for i, part in enumerate(e.parts):
                if not _is_record_type_test(part):
                    rest = e.parts[:i] + e.parts[i + 1 :]
                    made = rest[0] if len(rest) == 1 else replace(e, parts=rest)
                    yield _dropped_condition_mutation(made, part, e)
        case n.Implies() if not _is_record_type_test(e.left):
            yield _dropped_condition_mutation(e.right, e.left, e)
        case n.Lt() | n.Le():
            other = (n.Le if isinstance(e, n.Lt) else n.Lt)(e.left, e.right, span=e.span)
            what = f"{show_expr(e)} became {show_expr(other)}"
            yield MutatedNode(
                other,
                MutationKind.COMPARISON,
                what,
                e.span,
                _make_mutation_site(MutationKind.COMPARISON, e.span, e),
            )
        case n.Fold():
            for i, g in enumerate(e.generators):
                if g.where is None or isinstance(g.where, n.And) or _is_record_type_test(g.where):
                    continue
                free = (*e.generators[:i], replace(g, where=None), *e.generators[i + 1 :])
                yield _dropped_condition_mutation(replace(e, generators=free), g.where, e)
        case _:
            pass


def _dropped_condition_mutation(made: n.Expr, part: n.Expr, whole: n.Expr) -> MutatedNode[n.Expr]:
    """Describe an expression that lost one of its conditions.

    An inlined helper call has the location of the helper's return value, so it is reported at the
    enclosing expression instead.
    """
    span = part.span if _span_contains(whole.span, part.span) else whole.span
    spot = _make_mutation_site(MutationKind.CONDITION, part.span, whole)
    return MutatedNode(made, MutationKind.CONDITION, show_expr(part), span, spot)


def _span_contains(outer: Span, inner: Span) -> bool:
    start, end = (outer.line, outer.column), (outer.end_line, outer.end_column)
    inside = start <= (inner.line, inner.column) and (inner.end_line, inner.end_column) <= end
    return outer.file == inner.file and inside


def _make_mutation_site(
    kind: MutationKind, part: Span, whole: n.Expr | n.Stmt
) -> MutationSite | None:
    """Return the site of a mutation; None for code that a compiler pass generated."""
    if n.NOWHERE in (part, whole.span):
        return None
    return MutationSite(kind, part, whole.span, type(whole).__name__)


def mutate_all_inlined_copies(
    alterations: Callable[[T], Iterator[MutatedNode[T]]], original: T, spot: MutationSite | None
) -> T:
    """Apply the mutation at one site to every inlined copy of that site."""
    made = original
    while spot is not None:
        found = next((a.made for a in alterations(made) if a.spot == spot), None)
        if found is None:
            break
        made = found
    return made


def _is_record_type_test(e: n.Expr) -> bool:
    """Return whether a condition tests the class of a record. Later code relies on such a test for
    its types, so it is never dropped."""
    return isinstance(e, n.IsRecord) or (isinstance(e, n.Not) and _is_record_type_test(e.of))


def _span_or_enclosing(span: Span, outer: Span) -> Span:
    """Return ``span``, or the enclosing span for code that a compiler pass generated."""
    return outer if span == n.NOWHERE else span


def _direct_subexpressions(e: n.Expr) -> list[n.Expr]:
    """Return the direct subexpressions, in the order in which ``map_children`` visits them."""
    found: list[n.Expr] = []

    def collect_child(part: n.Expr) -> n.Expr:
        found.append(part)
        return part

    map_children(collect_child, e)
    return found


def _replace_child(e: n.Expr, number: int, made: n.Expr) -> n.Expr:
    """Return the expression with one direct subexpression replaced."""
    met = -1

    def replace_if_selected(part: n.Expr) -> n.Expr:
        nonlocal met
        met += 1
        return made if met == number else part

    return map_children(replace_if_selected, e)


# -------------------------------------------------------------------------------- properties
def drop_each_conjunct(e: n.Expr) -> Iterator[MutatedNode[n.Expr]]:
    """Yield every weakening of a property that drops one conjunct."""
    match e:
        case n.And() if len(e.parts) > 1:
            for i, part in enumerate(e.parts):
                rest = e.parts[:i] + e.parts[i + 1 :]
                made = rest[0] if len(rest) == 1 else replace(e, parts=rest)
                yield MutatedNode(
                    made,
                    MutationKind.CONJUNCT,
                    show_expr(part),
                    _span_or_enclosing(part.span, e.span),
                )
                for a in drop_each_conjunct(part):
                    inside = (*e.parts[:i], a.made, *e.parts[i + 1 :])
                    yield MutatedNode(replace(e, parts=inside), a.kind, a.what, a.span)
        case n.Fold(op=n.FoldOp.ALL):
            yield from _drop_conjuncts_in_subexpression(
                e.body, lambda body: replace(e, body=body), e.span
            )
        case n.Implies():
            yield from _drop_conjuncts_in_subexpression(
                e.right, lambda right: replace(e, right=right), e.span
            )
        case n.LetIn():
            yield from _drop_conjuncts_in_subexpression(
                e.body, lambda body: replace(e, body=body), e.span
            )
        case _:
            pass


def _drop_conjuncts_in_subexpression(
    part: n.Expr, put: Callable[[n.Expr], n.Expr], outer: Span
) -> Iterator[MutatedNode[n.Expr]]:
    for a in drop_each_conjunct(part):
        yield MutatedNode(put(a.made), a.kind, a.what, _span_or_enclosing(a.span, outer))
