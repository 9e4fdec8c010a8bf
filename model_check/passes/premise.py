"""Vacuity detection: extract the premise without which an invariant is trivially true."""

from __future__ import annotations

from dataclasses import replace

from ..ir import nodes as n
from ..ir import walk
from ..ir.sorts import BOOL, INT

__all__ = ["extract_vacuity_premise"]


def extract_vacuity_premise(e: n.Expr) -> n.Expr | None:
    """Return the premise of a property, or None if it constrains every state.

    **In** the value of an invariant, without calls. **Out** a bool over the same state. For a
    universal quantifier: some elements satisfy all its generators and filters. For an implication:
    its left side. For a conjunction: the premise of some conjunct. Nested formulas add their
    premises.

    An invariant whose premise is false in every reachable state holds vacuously.
    """
    match e:
        case n.Fold(op=n.FoldOp.ALL):
            return _premise_of_forall(e)
        case n.Implies():
            inner = extract_vacuity_premise(e.right)
            return e.left if inner is None else n.And((e.left, inner), span=e.span)
        case n.And():
            found = [p for p in map(extract_vacuity_premise, e.parts) if p is not None]
            return n.Or(tuple(found), span=e.span) if found else None
        case n.LetIn():
            inner = extract_vacuity_premise(e.body)
            return None if inner is None else replace(e, body=inner, sort=BOOL)
        case n.If():
            return _premise_of_conditional(e)
        case _:
            return None


def _premise_of_forall(e: n.Fold) -> n.Expr | None:
    inner = extract_vacuity_premise(e.body)
    if inner is None and not any(map(_generator_may_be_empty, e.generators)):
        return None
    body = n.Literal(True, BOOL, span=e.span) if inner is None else inner
    return replace(e, op=n.FoldOp.ANY, body=body)


def _generator_may_be_empty(g: n.Generator) -> bool:
    """Return whether a generator can be empty: it has a filter, or its domain can be empty."""
    return g.where is not None or (
        not isinstance(g.domain, n.WholeSort | n.SubsetMembers) and not _is_constant_range(g)
    )


def _is_constant_range(g: n.Generator) -> bool:
    """Return whether the domain is a range between constants, which is the same in every state."""
    return isinstance(g.domain, n.Range) and all(
        isinstance(x, n.Literal | n.Constant) and x.sort == INT for x in walk.children(g.domain)
    )


def _premise_of_conditional(e: n.If) -> n.Expr | None:
    """Return the premise of a conditional. A branch that is the literal True is vacuous."""
    if isinstance(e.then, n.Literal) and isinstance(e.orelse, n.Literal):
        if e.then.value is not e.orelse.value:  # as in `if bad: return False`, then `return True`
            return extract_vacuity_premise(e.test if e.then.value else _negate(e.test))
    then, orelse = _premise_of_branch(e.then), _premise_of_branch(e.orelse)
    if then is None and orelse is None:
        return None
    true = n.Literal(True, BOOL, span=e.span)
    return n.If(e.test, then or true, orelse or true, BOOL, span=e.span)


def _negate(e: n.Expr) -> n.Expr:
    """Negate a condition, so that an existential quantifier becomes a universal one."""
    if isinstance(e, n.Fold) and e.op is n.FoldOp.ANY:
        return replace(e, op=n.FoldOp.ALL, body=_negate(e.body))
    return e.of if isinstance(e, n.Not) else n.Not(e, span=e.span)


def _premise_of_branch(e: n.Expr) -> n.Expr | None:
    if isinstance(e, n.Literal) and e.value is True:
        return n.Literal(False, BOOL, span=e.span)
    return extract_vacuity_premise(e)
