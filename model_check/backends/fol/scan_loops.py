"""Rewrite a ``while`` that only moves a counter, in a helper that returns a value.

Inlining has made a fold of such a loop. It is turned back into statements, which
:mod:`.loop_rewriting` knows, and their result into an expression.
"""

from __future__ import annotations

from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import BOOL, INT
from .cardinality import rename_bound_variables
from .loop_rewriting import FALSE, TRUE, rewrite_loop
from .loop_variables import Block

__all__ = ["rewrite_scan"]


def rewrite_scan(e: n.Fold) -> n.Expr | None:
    """Return the counter and the flag of a scan after its end; None for any other LOOP fold."""
    name, start, rounds = walk.split_loop_fold(e)
    if not isinstance(start, n.Tuple) or rounds.where is not None:
        return None
    sorts = [x.sort for x in start.items]
    if sorts not in ([INT, BOOL], [BOOL, INT]):
        return None
    counter, flag = n.Var(f"counter of {name}", INT), n.Var(f"flag of {name}", BOOL)
    state = n.Tuple(tuple(counter if x == INT else flag for x in sorts), e.sort)
    body, named = e.body, list[n.Expr]()
    for i, x in enumerate(state.items):
        body = substitute(body, n.TupleItem(n.Var(name, e.sort), i, x.sort), x)
    after = _inline_locals(body, named)
    if not isinstance(after, n.Tuple) or {name, rounds.name} & walk.variable_names(after):
        return None
    match after.items[sorts.index(INT)], after.items[sorts.index(BOOL)]:
        case n.If(_, n.If(test, moved)) as counted, n.If(_, n.If(again)) as flagged if (
            rename_bound_variables(test) == rename_bound_variables(again)
            and counted == n.If(flag, n.If(test, moved, counter, INT), counter, INT)
            and flagged == n.If(flag, n.If(again, flag, FALSE, BOOL), flag, BOOL)
        ):
            pass
        case _:
            return None
    if any(walk.may_raise_error(substitute(substitute(x, test, TRUE), again, TRUE)) for x in named):
        return None
    step = n.Branch(test, (n.Let(counter.name, moved),), (n.Let(flag.name, FALSE),))
    loop = n.Loop(rounds.name, rounds.sort, rounds.domain, (n.Branch(flag, (step,), ()),))
    match rewrite_loop(loop, (counter.name, flag.name)):
        case (n.Branch(running, block, ()),) if running == flag:
            end = _to_expression(block, state)
        case _:
            return None
    if end is not None:
        end = n.If(flag, end, state, e.sort)
        for x, first in zip(state.items, start.items, strict=True):
            assert isinstance(x, n.Var)
            end = n.LetIn(x.name, first, end, e.sort)
    return end


def _inline_locals(e: n.Expr, named: list[n.Expr]) -> n.Expr:
    """Substitute the locals of a round, but not those within a test. Add their values to
    ``named``, since one that is not used may still raise an error."""
    if isinstance(e, n.LetIn):
        named.append(
            value := _inline_locals(e.value, named) if isinstance(e.value, n.If) else e.value
        )
        return _inline_locals(substitute(e.body, n.Var(e.name, e.value.sort), value), named)
    if isinstance(e, n.If):
        return replace(
            e, then=_inline_locals(e.then, named), orelse=_inline_locals(e.orelse, named)
        )
    return e


def _to_expression(block: Block, result: n.Expr) -> n.Expr | None:
    """Evaluate ``result`` after some assignments to locals, of which each may be conditional."""
    for s in reversed(block):
        match s:
            case n.Let(name, value):
                pass
            case n.Branch(test, (n.Let(name, new),), ()):
                value = n.If(test, new, n.Var(name, new.sort), new.sort)
            case _:
                return None
        result = n.LetIn(name, value, result, result.sort)
    return result
