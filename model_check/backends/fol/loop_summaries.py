"""Turn a loop that only changes locals into expressions, and cut such a loop out of another."""

from __future__ import annotations

from collections import Counter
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
    Variables,
    assign,
    carried_variables,
    reads,
    target_of,
)
from .loops import as_comprehensions

__all__ = [
    "inline_stable_locals",
    "to_expression",
    "list_sources",
    "move_to",
    "slice_block",
    "summarise_inner_loops",
    "summarise_loop",
]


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


def to_expression(body: Block, result: n.Expr) -> n.Expr | None:
    """Evaluate ``result`` after a block of assignments to locals and branches."""
    if not body:
        return result
    match body[0]:
        case n.Let(name, value):
            rest = to_expression(body[1:], result)
            return rest and n.LetIn(name, value, rest, result.sort)
        case n.Branch(test, then, orelse):
            a, b = (to_expression((*x, *body[1:]), result) for x in (then, orelse))
            return a and b and n.If(test, a, b, result.sort)
        case _:
            return None


def inline_stable_locals(body: Block, variables: Variables) -> Block:
    """Substitute the locals whose value is the same throughout a round, and the names within an
    expression. Their definitions stay, for their errors."""
    lets = [x for x in walk.statements_in(body) if isinstance(x, n.Let)]
    values = Counter(f"${name}" for name, _ in {(x.name, x.value) for x in lets})
    changing = {*variables, *(name for name, count in values.items() if count > 1)}
    while more := {f"${x.name}" for x in lets if reads(x.value) & changing} - changing:
        changing |= more
    known = {x.name: x.value for x in lets if f"${x.name}" not in changing}

    def inline(e: n.Expr) -> n.Expr:
        if isinstance(e, n.Var) and e.name in known:
            return inline(known[e.name])
        if isinstance(e, n.LetIn):
            value, name = inline(e.value), n.Var(e.name, e.value.sort)
            if isinstance(value, n.Var | n.Field) or reads(value).isdisjoint(changing):
                rest = inline(substitute(e.body, name, value))
                is_needed = walk.may_raise_error(value) or e.name in walk.variable_names(rest)
                return replace(e, value=value, body=rest) if is_needed else rest
        return walk.map_children(inline, e)

    return tuple(walk.map_statement_expressions(inline, x) for x in body)
