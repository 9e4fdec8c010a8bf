"""Join the paths after a branch that may jump, so that what follows is not copied into each.

A jump is eliminated by moving the rest of its block into the paths that do not take it
(:mod:`.jumps`, and the passes that inline functions). Call a branch a *fork* if it has a jump and
several paths without one. Then ``k`` forks in a row make ``2**k`` copies. So in a block with many,
each fork only notes its jump, and takes it afterwards::

    if a:                       jumped = False
        if b:                   if a:
            return                  if b:
        x = 1           ==>             jumped = True
    rest                            else:
                                        x = 1
                                if jumped:
                                    return
                                rest

The last ``if`` has one path that goes on, so ``rest`` stays in one piece. A returned value, and a
local that only the paths without a jump assign, cross the join in an optional variable.

**Keeps** The meaning, the order of effects and errors, and the locals that are certainly assigned.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from math import prod

from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.walk import definitely_assigned_locals, statements_in
from ..ir.wellformed import always_returns
from .builders import fresh_variable, make_bool_literal, unwrap_from_option, wrap_in_option
from .scope import Scope

__all__ = ["append_unless_returns", "join_paths", "move_rest_into_paths"]

Block = tuple[n.Stmt, ...]

MOST_COPIES = 16
"""Up to here the copies are cheap, and the analyses of loops understand them better than flags."""


def _has_jump(s: n.Stmt) -> bool:
    return any(isinstance(x, n.Return) for x in statements_in((s,)))


def append_unless_returns(branch: Block, rest: Block) -> Block:
    return branch if always_returns(branch) else (*branch, *rest)


def move_rest_into_paths(body: Block, instead: Callable[[n.Return], Block]) -> Block:
    """Rewrite a block so that each jump is the end of a path, and replace it there."""
    for i, s in enumerate(body):
        if isinstance(s, n.Return):
            return *body[:i], *instead(s)
        if isinstance(s, n.Branch) and _has_jump(s):
            then, orelse = (
                move_rest_into_paths(append_unless_returns(x, body[i + 1 :]), instead)
                for x in (s.then, s.orelse)
            )
            return *body[:i], replace(s, then=then, orelse=orelse)
    return body


def join_paths(body: Block, scope: Scope, assigned: frozenset[str] = frozenset()) -> Block:
    """Return an equivalent block with few forks in a row. ``assigned`` has some of the locals that
    are assigned before it."""
    statements: list[tuple[n.Stmt, frozenset[str]]] = []
    for s in body:
        if isinstance(s, n.Branch) and _has_jump(s):
            then, orelse = (join_paths(x, scope, assigned) for x in (s.then, s.orelse))
            statements.append((replace(s, then=then, orelse=orelse), assigned))
        else:
            statements.append((s, assigned))
        assigned |= _assigned_if_no_jump((s,))
    paths = [_count_paths(s) for s, _ in statements]
    if not _are_too_many([x for x in paths if x > 1]):
        return tuple(s for s, _ in statements)
    joined: list[n.Stmt] = []
    for (s, before), count in zip(statements, paths, strict=True):
        joined += _defer_jumps(s, scope, before) if count > 1 else (s,)
    return tuple(joined)


def _are_too_many(forks: list[int]) -> bool:
    """A single fork has no more paths than statements."""
    return len(forks) > 1 and prod(forks) > MOST_COPIES


def _count_paths(s: n.Stmt) -> int:
    """Return how many copies of the next statement :func:`move_rest_into_paths` would make."""
    if isinstance(s, n.Branch) and _has_jump(s):
        return prod(map(_count_paths, s.then)) + prod(map(_count_paths, s.orelse))
    return 0 if isinstance(s, n.Return) else 1


def _assigned_if_no_jump(body: Block) -> set[str]:
    """Return the locals that are assigned on every path to the end of a block."""
    found = {s.name for s in body if isinstance(s, n.Let)}
    for s in body:
        if isinstance(s, n.Branch):
            sides = [_assigned_if_no_jump(x) for x in (s.then, s.orelse) if not always_returns(x)]
            found |= set.intersection(*sides) if sides else set()
    return found


def _defer_jumps(fork: n.Stmt, scope: Scope, assigned: frozenset[str]) -> Block:
    """Return a fork without jumps, followed by those; or the fork as it is, if it has a choice or
    if a container or a record would have to cross the join. Two names may share such a value,
    and not every backend has options of it."""
    inside, at = list(statements_in((fork,))), fork.span
    jumps: list[n.Return] = []
    for s in inside:
        if isinstance(s, n.Return) and not any(_is_same_jump(s, x) for x in jumps):
            jumps.append(s)
    always = definitely_assigned_locals(move_rest_into_paths((fork,), lambda _: ()))
    crossing = _assigned_if_no_jump((fork,)) - always - assigned
    lets = [s for s in inside if isinstance(s, n.Let) and s.name in crossing]
    variables = {s.name: n.Var(s.name, s.value.sort, span=at) for s in lets}
    values = [s.value for s in jumps if s.value is not None and not isinstance(s.value, n.Literal)]
    if (
        any(isinstance(s, n.Choose) for s in inside)
        or any(s.value.sort != variables[s.name].sort for s in lets)
        or not all(ir.is_made_of_scalars(x.sort) for x in (*variables.values(), *values))
    ):
        return (fork,)

    before: list[n.Stmt] = []
    after: list[n.Stmt] = []

    def carry(value: n.Expr) -> tuple[n.Stmt, n.Expr]:
        """Return the statement that saves a value, and the expression that has it afterwards."""
        saved = wrap_in_option(value)
        holder = fresh_variable(scope, "carried", saved.sort, at)
        before.append(n.Let(holder.name, n.Literal(None, saved.sort, span=at), span=at))
        return n.Let(holder.name, saved, span=value.span), unwrap_from_option(holder, value.sort)

    notes: list[Block] = []
    for jump in jumps:
        flag = fresh_variable(scope, "jumped", ir.BOOL, at)
        before.append(n.Let(flag.name, make_bool_literal(False, at), span=at))
        note: Block = (n.Let(flag.name, make_bool_literal(True, at), span=jump.span),)
        later = jump
        if jump.value is not None and not isinstance(jump.value, n.Literal):
            save, value = carry(jump.value)
            note, later = (save, *note), replace(jump, value=value)
        notes.append(note)
        after.append(n.Branch(flag, (later,), (), span=at))
    saves = []
    for name, variable in variables.items():
        save, value = carry(variable)
        saves.append(save)
        after.append(n.Let(name, value, span=at))

    def find_note(s: n.Return) -> Block:
        return next(x for jump, x in zip(jumps, notes, strict=True) if _is_same_jump(s, jump))

    return *before, *move_rest_into_paths((fork, *saves), find_note), *after


def _is_same_jump(a: n.Return, b: n.Return) -> bool:
    """Each value that is computed keeps its own place, for the errors that it may raise."""
    return a is b or (a == b and (a.value is None or isinstance(a.value, n.Literal)))
