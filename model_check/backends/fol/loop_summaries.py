"""Turn a loop that only changes locals into expressions, and cut such a loop out of another."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import substitute
from ...ir.sorts import BOOL, SeqSort, TupleSort
from .loop_updates import LoopUpdates
from .loop_variables import (
    Block,
    Variable,
    assign,
    carried_variables,
    reads,
    target_of,
)
from .loops import as_comprehensions

__all__ = ["list_sources", "move_to", "slice_block", "summarise_inner_loops", "summarise_loop"]


def summarise_loop(s: n.Loop, outer: Collection[str]) -> Block | None:
    """Return assignments with the effect and the errors of a loop; None if it changes a field.
    Whether they have a first-order form shows when they are evaluated."""
    variables = list(carried_variables(s, outer).values())
    if (loop := LoopUpdates.of_statement(s, {x.name: x.sort for x in variables})) is None:
        return None
    every = n.Fold(n.FoldOp.ALL, n.Literal(True, BOOL), (loop.rounds,), BOOL)
    checks = [n.Let(f"check {i} of {s.name}", x) for i, x in enumerate((every, *loop.checks))]
    values = [as_comprehensions(loop, i) for i in range(len(variables))]
    if all(values):  # then none reads another
        return *checks, *(n.Let(x.name, e) for x, e in zip(variables, values, strict=True) if e)
    sort = TupleSort(tuple(x.sort for x in variables))
    before, after = (n.Var(f"{x} {s.name}", sort) for x in ("locals in", "locals after"))
    body: n.Expr = n.Tuple(tuple(loop.updates), sort)
    for i, x in enumerate(loop.carried):
        body = substitute(body, x, n.TupleItem(before, i, x.sort))
    first = n.Seq((n.Tuple(tuple(variables), sort),), SeqSort(sort))
    each = n.Generator(before.name, sort, first, None), loop.rounds
    whole = n.Let(after.name, n.Fold(n.FoldOp.LOOP, body, each, sort, span=s.span))
    return (
        *checks,
        whole,
        *(n.Let(x.name, n.TupleItem(after, i, x.sort)) for i, x in enumerate(variables)),
    )


def summarise_inner_loops(body: Block, outer: Collection[str]) -> Block:
    """Summarise the loops of a block where that is possible. ``outer`` are the locals in scope."""
    result: list[n.Stmt] = []
    known = set(outer)
    for s in body:
        if isinstance(s, n.Branch):
            then, orelse = (summarise_inner_loops(x, known) for x in (s.then, s.orelse))
            result.append(replace(s, then=then, orelse=orelse))
        elif isinstance(s, n.Loop):
            inner = replace(s, body=summarise_inner_loops(s.body, known))
            result += summarise_loop(inner, known) or (inner,)
        else:
            result.append(s)
        known |= walk.definitely_assigned_locals((s,))
    return tuple(result)


def list_sources(body: Block, names: Iterable[str]) -> set[str]:
    """Return these variables, and all on whose values their assignments depend."""
    found = set(names)
    while not (more := reads(slice_block(body, found))) <= found:
        found |= more
    return found


def slice_block(body: Block, names: Collection[str]) -> Block:
    """Keep only the assignments of some variables, and the branches and loops around them."""

    def keep(s: n.Stmt) -> n.Stmt | None:
        return s if any(target_of(x) in names for x in walk.statements_in((s,))) else None

    return walk.rewrite_statements(keep, body)


def move_to(body: Block, old: Variable, new: Variable) -> Block:
    """Let a block read and assign another variable."""
    (name,) = reads(old)

    def read(e: n.Expr) -> n.Expr:
        if isinstance(e, n.Field | n.Var):
            return replace(new, sort=e.sort) if name in reads(e) else e
        return walk.map_children(read, e)

    def write(s: n.Stmt) -> n.Stmt:
        return (
            assign(new, s.value) if isinstance(s, n.Let | n.Assign) and target_of(s) == name else s
        )

    return walk.rewrite_statements(write, (walk.map_statement_expressions(read, s) for s in body))
