"""Find the statements of a loop that do the same in every round, to fields of their own.

Such a statement may read what it has written, as ``if self.sending != self.snapshot: ...`` does.
Its total effect depends only on how often it runs, so :mod:`.loop_dependence` can leave it out.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk

__all__ = ["without_invariant_statement"]

Functions = Callable[[str], n.Function]


def without_invariant_statement(loop: n.Loop, kept: set[str], function: Functions) -> n.Loop | None:
    """Return the loop without one such statement and its copies; None if it has none. ``kept`` are
    the locals from before the loop."""
    for s in walk.statements_in(loop.body):
        read, written = _list_fields((s,), function)
        if not written or any(walk.guard_statements_in((s,))):
            continue
        rest = replace(loop, body=_remove(s, loop.body))
        others_read, others_written = _list_fields(rest.body, function)
        if (
            written.isdisjoint(others_read | others_written)
            and read.isdisjoint(others_written)
            and walk.variable_names((s,)).isdisjoint(_list_assigned((rest,)))
            and _list_assigned((s,)).isdisjoint(kept | walk.variable_names(rest.body))
        ):
            return rest
    return None


def _remove(s: n.Stmt, body: Iterable[n.Stmt]) -> tuple[n.Stmt, ...]:
    return walk.rewrite_statements(lambda x: None if x == s else x, body)


def _list_assigned(body: Iterable[n.Stmt]) -> set[str]:
    return {x.name for x in walk.statements_in(body) if isinstance(x, n.Let | n.Loop)}


def _list_fields(body: tuple[n.Stmt, ...], function: Functions) -> tuple[set[str], set[str]]:
    """Return the fields that a block reads and those that it writes, also through helpers."""
    read, written = walk.fields_read(body), walk.fields_written(body)
    for x in (*walk.subexpressions(body), *walk.statements_in(body)):
        if isinstance(x, n.Call | n.EffectCall):
            read.update(function(x.function).reads)
            written.update(function(x.function).writes)
    return read, written
