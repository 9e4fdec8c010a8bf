"""Find the sends of node code that commute, for the analysis of loops in :mod:`.loop_dependence`.

Sends to a bag always commute, since a step that exceeds its capacity does so in any order. Sends to
queues commute if each iteration has a recipient of its own.
"""

from __future__ import annotations

from dataclasses import replace

from ....spec.lang.nodes.description import description_of, is_cluster
from ...ir import nodes as n
from ...ir.sorts import TupleSort
from ...ir.walk import rewrite_statements, statements_in, subexpressions
from ..context import ProtocolContext

__all__ = ["has_channels", "without_commuting_sends"]


def has_channels(d: ProtocolContext) -> bool:
    """Return whether the protocol is a cluster on the network of its instance."""
    return bool(d.network_of) and is_cluster(d.protocol) and description_of(d.protocol).has_network


def without_commuting_sends(d: ProtocolContext, loop: n.Loop) -> n.Loop:
    """Return a loop that only evaluates the arguments of its sends, if all of them commute."""
    if not has_channels(d):
        return loop
    is_fifo = description_of(d.protocol).is_fifo

    def strip(s: n.Stmt) -> n.Stmt:
        if not (isinstance(s, n.EffectCall) and s.function == "send"):
            return s
        if is_fifo and not _is_loop_variable(s.args[1], loop):
            return s
        arguments = n.Tuple(s.args, TupleSort(tuple(x.sort for x in s.args)), span=s.span)
        return n.Let("the arguments", arguments, span=s.span)

    body = rewrite_statements(strip, loop.body)
    used = {x.name for x in subexpressions(body) if isinstance(x, n.Field)}
    for x in (*subexpressions(body), *statements_in(body)):
        if isinstance(x, n.Call | n.EffectCall):
            used.update(d.functions[x.function].reads)
    return replace(loop, body=body) if used.isdisjoint(d.network_of) else loop


def _is_loop_variable(e: n.Expr, loop: n.Loop) -> bool:
    """Return whether a value is the loop's variable, perhaps copied or made a member of a union."""
    while not isinstance(e, n.Var) or e.name != loop.name:
        match e:
            case n.Record(_, [element]):
                e = element
            case n.Var(name):
                lets = [x for x in statements_in(loop.body) if isinstance(x, n.Let)]
                if len(own := [x for x in lets if x.name == name]) != 1:
                    return False
                e, loop = (
                    own[0].value,
                    replace(loop, body=tuple(x for x in lets if x is not own[0])),
                )
            case _:
                return False
    return not any(isinstance(x, n.Let) and x.name == loop.name for x in statements_in(loop.body))
