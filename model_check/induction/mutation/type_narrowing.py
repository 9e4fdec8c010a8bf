"""Flow-sensitive type narrowing, used to discard the mutants that mypy would reject.

mypy allows an optional value to be used only after a test has excluded None, and a field of a union
member only where the class is known. Nobody checks a specification that mypy rejects, so a mutant
that loses such a test reveals nothing about the protocol. Equality is the exception: without the
test, the front end reads it as a comparison of optional values.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import field, replace
from typing import overload

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir.sorts import Sort, record_alternatives
from ...ir.walk import (
    children,
    direct_expressions,
    fields_read,
    map_children,
    map_statement_expressions,
    statements_in,
    subexpressions,
    variable_names,
)

__all__ = ["find_unjustified_narrowings", "retype_or_reject_mutant"]

Facts = frozenset[tuple[n.IsNone | n.IsRecord, bool]]
"""The type tests whose outcomes are known, with those outcomes."""

NO_FACTS: Facts = frozenset()


@overload
def retype_or_reject_mutant(made: n.Expr, original: n.Expr) -> n.Expr | None: ...
@overload
def retype_or_reject_mutant(
    made: tuple[n.Stmt, ...], original: tuple[n.Stmt, ...]
) -> tuple[n.Stmt, ...] | None: ...


def retype_or_reject_mutant(
    made: n.Expr | tuple[n.Stmt, ...], original: n.Expr | tuple[n.Stmt, ...]
) -> n.Expr | tuple[n.Stmt, ...] | None:
    """Return a mutated property or action body as the front end would read it; None if mypy would
    reject it.

    The result is ``made`` itself, or ``made`` with some equalities comparing optional values.
    """
    most = len(find_unjustified_narrowings(original))
    first = find_unjustified_narrowings(made)
    if len(first) <= most:
        return made
    ids = {id(e) for e in first}

    def widen_equalities(e: n.Expr) -> n.Expr:
        inner = map_children(widen_equalities, e)
        if not (isinstance(e, n.Eq) and isinstance(inner, n.Eq)):
            return inner
        left, right = inner.left, inner.right
        if id(e.left) in ids and isinstance(left, n.Unwrap):
            return replace(inner, left=left.of, right=_wrap_expression_in_some(right, left.of.sort))
        if id(e.right) in ids and isinstance(right, n.Unwrap):
            return replace(
                inner, left=_wrap_expression_in_some(left, right.of.sort), right=right.of
            )
        return inner

    def widen_block(body: tuple[n.Stmt, ...]) -> tuple[n.Stmt, ...]:
        return tuple(map_statement_expressions(widen_equalities, s) for s in body)

    wider = widen_block(made) if isinstance(made, tuple) else widen_equalities(made)
    return wider if len(find_unjustified_narrowings(wider)) <= most else None


def _wrap_expression_in_some(e: n.Expr, sort: Sort) -> n.Expr:
    return n.Some(e, sort, span=e.span)


def find_unjustified_narrowings(root: n.Expr | tuple[n.Stmt, ...]) -> list[n.Expr]:
    """Return the expressions that narrow a value's type without a preceding test.

    The analysis is incomplete and also reports some safe uses, so callers compare the result for a
    mutant with that for its original.
    """
    reading = _NarrowingAnalysis()
    if isinstance(root, tuple):
        reading.visit_block(root, NO_FACTS)
    else:
        reading.visit_expression(root, NO_FACTS)
    return reading.found


@dataclass
class _NarrowingAnalysis:
    """Walks IR in evaluation order, tracking the known outcomes of type tests."""

    found: list[n.Expr] = field(default_factory=list)

    # ------------------------------------------------------------------------- statements
    def visit_block(self, body: Iterable[n.Stmt], known: Facts) -> Facts:
        for s in body:
            known = self.visit_statement(s, known)
        return known

    def visit_statement(self, s: n.Stmt, known: Facts) -> Facts:
        """Visit a statement, and return the facts that hold after it."""
        for e in direct_expressions(s):
            self.visit_expression(e, known)
        match s:
            case n.Require():
                return known | type_facts_implied_by(s.condition, truth=True)
            case n.Branch():
                then = self.visit_block(s.then, known | type_facts_implied_by(s.test, truth=True))
                orelse = self.visit_block(
                    s.orelse, known | type_facts_implied_by(s.test, truth=False)
                )
                return then & orelse
            case n.Loop():
                here = _type_facts_preserved_by_block(known, s.body)
                self.visit_block(s.body, here)
                return here
            case n.Let():
                return _facts_after_assignment(known, s.name, n.Var(s.name, s.value.sort), s.value)
            case n.Assign():
                return _facts_after_assignment(
                    known, s.field, n.Field(s.field, s.value.sort), s.value
                )
            case _:
                return known

    # ------------------------------------------------------------------------ expressions
    def visit_expression(self, e: n.Expr, known: Facts) -> None:
        match e:
            case n.And() | n.Or():
                for part in e.parts:
                    self.visit_expression(part, known)
                    known |= type_facts_implied_by(part, truth=isinstance(e, n.And))
            case n.Implies():
                self.visit_expression(e.left, known)
                self.visit_expression(e.right, known | type_facts_implied_by(e.left, truth=True))
            case n.If():
                self.visit_expression(e.test, known)
                self.visit_expression(e.then, known | type_facts_implied_by(e.test, truth=True))
                self.visit_expression(e.orelse, known | type_facts_implied_by(e.test, truth=False))
            case n.LetIn():
                self.visit_expression(e.value, known)
                self.visit_expression(
                    e.body, _facts_after_assignment(known, e.name, _variable_of_binding(e), e.value)
                )
            case n.Fold():
                self.visit_fold(e, known)
            case _:
                if not _is_narrowing_justified(e, known):
                    self.found.append(e)
                for part in children(e):
                    self.visit_expression(part, known)

    def visit_fold(self, e: n.Fold, known: Facts) -> None:
        if e.default is not None:
            self.visit_expression(e.default, known)
        for g in e.generators:
            self.visit_expression(g.domain, known)
            if g.where is not None:
                self.visit_expression(g.where, known)
                known |= type_facts_implied_by(g.where, truth=True)
        self.visit_expression(e.body, known)


# ------------------------------------------------------------------------------------- facts
def type_facts_implied_by(e: n.Expr, *, truth: bool) -> Facts:
    """Return the facts that hold when a condition has evaluated to ``truth``."""
    match e:
        case n.IsNone() | n.IsRecord():
            return frozenset({(e, truth)})
        case n.Not():
            return type_facts_implied_by(e.of, truth=not truth)
        case n.And() | n.Or() if isinstance(e, n.And) == truth:
            return NO_FACTS.union(*(type_facts_implied_by(x, truth=truth) for x in e.parts))
        case n.And() | n.Or():
            return _facts_common_to_short_circuits(e.parts, truth=truth)
        case n.Implies() if not truth:
            return type_facts_implied_by(e.left, truth=True) | type_facts_implied_by(
                e.right, truth=False
            )
        case n.Implies():
            before = type_facts_implied_by(e.left, truth=True)
            return type_facts_implied_by(e.left, truth=False) & (
                before | type_facts_implied_by(e.right, truth=True)
            )
        case n.LetIn():
            return frozenset(
                f
                for f in type_facts_implied_by(e.body, truth=truth)
                if not _mentions_name(f, e.name)
            )
        case _:
            return NO_FACTS


def _facts_common_to_short_circuits(parts: tuple[n.Expr, ...], *, truth: bool) -> Facts:
    """Return the facts that hold whichever operand was the first to evaluate to ``truth``."""
    ways = []
    before = NO_FACTS
    for part in parts:
        ways.append(before | type_facts_implied_by(part, truth=truth))
        before |= type_facts_implied_by(part, truth=not truth)
    return frozenset.intersection(*ways)


def _is_narrowing_justified(e: n.Expr, known: Facts) -> bool:
    """Return whether the known facts justify the type at which an expression uses a value."""
    match e:
        case n.Unwrap():
            return isinstance(e.of, n.Some) or (n.IsNone(e.of), False) in known
        case n.Cast():
            left = [
                r for r in record_alternatives(e.of.sort) if r not in record_alternatives(e.sort)
            ]
            if any((n.IsRecord(e.of, r), True) in known for r in record_alternatives(e.sort)):
                return True
            return all((n.IsRecord(e.of, r), False) in known for r in left)
        case _:
            return True


def _facts_after_assignment(known: Facts, name: str, place: n.Expr, value: n.Expr) -> Facts:
    """Forget the facts about an assigned field or local, and copy those about its new value."""
    kept = {f for f in known if not _mentions_name(f, name)}
    if isinstance(value, n.Some):
        kept.add((n.IsNone(place), False))
    kept |= {(_retarget_type_test(f, place), end) for f, end in known if f.of == value}
    return frozenset(kept)


def _retarget_type_test(test: n.IsNone | n.IsRecord, place: n.Expr) -> n.IsNone | n.IsRecord:
    return n.IsNone(place) if isinstance(test, n.IsNone) else n.IsRecord(place, test.record)


def _type_facts_preserved_by_block(known: Facts, body: tuple[n.Stmt, ...]) -> Facts:
    """Return the facts that still hold after a block may have run."""
    names = {s.field for s in statements_in(body) if isinstance(s, n.Assign)}
    names |= {s.name for s in statements_in(body) if isinstance(s, n.Let)}
    return frozenset(f for f in known if not any(_mentions_name(f, name) for name in names))


def _mentions_name(fact: tuple[n.IsNone | n.IsRecord, bool], name: str) -> bool:
    return name in variable_names(fact[0]) or name in fields_read(fact[0])


def _variable_of_binding(e: n.LetIn) -> n.Var:
    return next(
        (x for x in subexpressions(e.body) if isinstance(x, n.Var) and x.name == e.name),
        n.Var(e.name, e.value.sort),
    )
