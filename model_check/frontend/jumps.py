"""Eliminate ``break``, ``continue`` and ``return`` from loops and expanded calls.

The IR leaves a block only by the ``Return`` of a whole function. So the statements after a jump
move into the branches that do not take it, and a flag skips the remaining iterations. A loop that
only searches becomes a quantifier instead, which needs no order and has a first-order form.
:mod:`.join_paths` keeps the number of copies small.

**Source** A. M. Erosa and L. J. Hendren, "Taming Control Flow" (ICCL 1994).
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace

from ...spec.lang.classes import dataclass
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.walk import bound_names, rename_variables, statements_in, variable_names
from .builders import (
    fresh_variable,
    make_bool_literal,
    unwrap_from_option,
    widen_to_sort,
    wrap_in_option,
)
from .context import ProtocolContext
from .join_paths import append_unless_returns, join_paths, move_rest_into_paths
from .places import aliasing_marks
from .scope import Scope

__all__ = [
    "Break",
    "Continue",
    "lower_loop_with_exit_flags",
    "lower_search_loop_to_any",
    "replace_jumps",
]

Block = tuple[n.Stmt, ...]


@dataclass(frozen=True, slots=True)
class Break(n.Return):
    """A ``break``, until its loop is translated. Like a return, it ends its block."""


@dataclass(frozen=True, slots=True)
class Continue(n.Return):
    """A ``continue``, until its loop is translated."""


def replace_jumps(body: Block, instead: Callable[[n.Return], Block], scope: Scope) -> Block:
    """Rewrite a block so that each jump is the end of a path, and replace it there."""
    return move_rest_into_paths(join_paths(body, scope), instead)


def lower_loop_with_exit_flags(
    loop: n.Loop, result: ir.Sort | None, scope: Scope
) -> tuple[Block, n.Var]:
    """Lower an ordered loop with jumps, in a function that returns ``result``. Return the
    statements, and the flag that is true after them if no jump has ended the loop."""
    at = loop.span
    running = fresh_variable(scope, "running", ir.BOOL, at)
    sort = ir.BOOL if result is None else wrap_in_option(n.Var("", result)).sort
    returned = fresh_variable(scope, "returned", sort, at)

    def instead(s: n.Return) -> Block:
        stop = n.Let(running.name, make_bool_literal(False, at), span=s.span)
        if isinstance(s, Break | Continue):
            return (stop,) if isinstance(s, Break) else ()
        value = (
            make_bool_literal(True, at)
            if s.value is None or result is None
            else wrap_in_option(widen_to_sort(scope, s.value, result))
        )
        return n.Let(returned.name, value, span=s.span), stop

    body = (n.Branch(running, replace_jumps(loop.body, instead, scope), (), span=at),)
    statements = n.Let(running.name, make_bool_literal(True, at), span=at), replace(loop, body=body)
    if not any(type(x) is n.Return for x in statements_in(loop.body)):
        return statements, running
    first = n.Literal(False if result is None else None, sort, span=at)
    test = returned if result is None else n.Not(n.IsNone(returned, span=at), span=at)
    leave = n.Return(None if result is None else unwrap_from_option(returned, result), span=at)
    after = n.Branch(test, (leave,), (), span=at)
    return (n.Let(returned.name, first, span=at), *statements, after), running


def lower_search_loop_to_any(
    d: ProtocolContext, loop: n.Loop, kept: set[str], scope: Scope
) -> n.Stmt | None:
    """Lower a loop that does nothing until it leaves, always by the same statements, to
    ``if any(...)``. Return None for any other loop. ``kept`` are the locals from before it."""
    at, exits = loop.span, list[Block]()
    varying = {loop.name} | {
        x.name for x in statements_in(loop.body) if isinstance(x, n.Let)
    } - kept

    def is_exit(block: Block) -> bool:
        plain = not any(isinstance(x, n.Branch | n.Loop | n.Return) for x in block[:-1])
        leaves = isinstance(block[-1], n.Return) and not isinstance(block[-1], Continue)
        return plain and leaves and not varying & {*variable_names(block), *bound_names(block)}

    def reaches_exit(block: Block, names: Mapping[str, str]) -> n.Expr | None:
        if not block or isinstance(block[0], Continue):
            return make_bool_literal(False, at)
        s, rest = block[0], block[1:]
        if is_exit(block):
            exits.append(block)
            return make_bool_literal(True, at)
        if isinstance(s, n.Let) and s.name not in kept:
            name = scope.names.fresh(s.name)
            body = reaches_exit(rest, {**names, s.name: name})
            return body and n.LetIn(
                name, rename_variables(s.value, names), body, ir.BOOL, span=s.span
            )
        if not isinstance(s, n.Branch):
            return None
        test = rename_variables(s.test, names)
        then, orelse = (
            reaches_exit(append_unless_returns(x, rest), names) for x in (s.then, s.orelse)
        )
        if (then, orelse) == (make_bool_literal(True, at), make_bool_literal(False, at)):
            return test
        return then and orelse and n.If(test, then, orelse, ir.BOOL, span=s.span)

    test = reaches_exit(loop.body, {})
    if test is None or not exits or any(x != exits[0] for x in exits):
        return None
    if any(aliasing_marks(d, x) != aliasing_marks(d, exits[0]) for x in exits[1:]):
        return None
    each = n.Generator(loop.name, loop.sort, loop.domain, None, span=at)
    leave = exits[0][:-1] if isinstance(exits[0][-1], Break) else exits[0]
    return n.Branch(n.Fold(n.FoldOp.ANY, test, (each,), ir.BOOL, span=at), leave, (), span=at)
