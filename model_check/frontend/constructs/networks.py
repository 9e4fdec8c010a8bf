"""Translate sending and receiving according to the network model of the instance."""

from __future__ import annotations

import ast

from ....spec.lang.errors import Span
from ....spec.lang.network import BagNetwork, FifoNetwork
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.walk import may_raise_error
from ..coercion import int_literal, make_nonempty_test
from ..context import MethodContext
from ..scope import Scope
from .names import make_record_field_access

__all__ = [
    "make_deliverable_messages_expr",
    "make_empty_network_value",
    "make_message_removal_statements",
    "make_receivable_test",
    "resolve_network_field",
    "translate_send",
]


def resolve_network_field(
    m: MethodContext, node: ast.expr, scope: Scope
) -> tuple[str, bool] | None:
    """If ``node`` is ``self.x`` or ``after.x`` for a Network field, return the field's name and
    whether it is read in the state after the step. Otherwise return None."""
    match node:
        case ast.Attribute(value=of, attr=name) if name in m.declared.network_of:
            after = m.is_next_state_parameter(of, scope)
            return (name, after) if after or m.is_self(of, scope) else None
        case _:
            return None


def make_deliverable_messages_expr(
    m: MethodContext, network: str, node: ast.AST, *, after: bool = False
) -> n.Expr:
    """Build the collection of receivable messages: a whole set or bag, or the queue heads."""
    span = m.span(node)
    field = m.make_field_read(network, node, after=after)
    if m.declared.network_of[network] is not n.Network.FIFO:
        return field
    assert isinstance(field.sort, ir.MapSort)
    assert isinstance(field.sort.key, ir.TupleSort)
    source, dest = field.sort.key.items
    taken = m.outermost_caller.own_names  # unlike a local, a parameter keeps its name in the IR
    first, second = (f"each {x}" if x in taken else x for x in ("_source", "_dest"))
    ends = (n.Var(first, source), n.Var(second, dest))
    queue = n.MapGet(field, n.Tuple(ends, field.sort.key, span=span), field.sort.value, span=span)
    head = _queue_head(queue)
    generators = (
        n.Generator(first, source, n.WholeSort(source, ir.SetSort(source)), None, span=span),
        n.Generator(
            second, dest, n.WholeSort(dest, ir.SetSort(dest)), make_nonempty_test(queue), span=span
        ),
    )
    return n.Fold(n.FoldOp.SET, head, generators, ir.SetSort(head.sort), span=span)


def make_receivable_test(
    m: MethodContext,
    network: str,
    message: n.Expr,
    node: ast.AST,
    span: Span,
    *,
    after: bool = False,
) -> n.Expr:
    """Build the test that a message is in flight and, in a FIFO network, first in its queue."""
    field = m.make_field_read(network, node, after=after)
    if m.declared.network_of[network] is not n.Network.FIFO:
        return n.In(message, field, span=span)
    queue = _make_channel_queue_lookup(m, field, message, node, span)
    return n.And(
        (make_nonempty_test(queue), n.Eq(_queue_head(queue), message, span=span)), span=span
    )


def _make_channel_queue_lookup(
    m: MethodContext, field: n.Expr, message: n.Expr, node: ast.AST, span: Span
) -> n.MapGet:
    """Build the lookup of the FIFO queue that carries a message."""
    assert isinstance(field.sort, ir.MapSort)
    ends = tuple(make_record_field_access(m, message, end, node) for end in ("source", "dest"))
    pair = n.Tuple(ends, field.sort.key, span=m.span(node))
    return n.MapGet(field, pair, field.sort.value, span=span)


def _queue_head(queue: n.Expr) -> n.Expr:
    assert isinstance(queue.sort, ir.SeqSort)
    return n.SeqItem(queue, int_literal(0, queue), queue.sort.of, span=queue.span)


def translate_send(
    m: MethodContext, network: str, message: n.Expr, scope: Scope, node: ast.AST
) -> list[n.Stmt]:
    """Build the statements that send a message."""
    span = m.span(node)
    field = m.make_field_read(network, node)
    model = m.declared.model.network
    capacity = model.capacity if isinstance(model, BagNetwork | FifoNetwork) else None
    result: list[n.Stmt] = []
    value: n.Expr
    # Python evaluates the message first, so its errors occur even if the network is full.
    first = capacity is not None and may_raise_error(message)
    if first or (isinstance(field.sort, ir.MapSort) and not isinstance(message, n.Var)):
        name = scope.names.fresh("message")
        result.append(n.Let(name, message, span=span))
        message = n.Var(name, message.sort, span=span)
    if isinstance(field.sort, ir.MapSort):  # queues, one for each pair of source and destination
        queue = _make_channel_queue_lookup(m, field, message, node, span)
        room = n.Size(queue, span=span)
        longer = n.Concat(queue, n.Seq((message,), queue.sort, span=span), queue.sort, span=span)
        value = n.MapPut(field, queue.key, longer, field.sort, span=span)
    else:
        room = n.Size(field, span=span)
        value = n.WithElement(field, message, field.sort, span=span)
    if capacity is not None:
        result.append(n.Require(n.Lt(room, int_literal(capacity, value), span=span), span=span))
    return [*result, m.make_field_assignment(network, value, span)]


def make_message_removal_statements(
    m: MethodContext, network: str, message: n.Expr, node: ast.AST
) -> list[n.Stmt]:
    """Build the statements that remove a receivable message from the network."""
    span = m.span(node)
    field = m.make_field_read(network, node)
    match m.declared.network_of[network]:
        case n.Network.SET:
            return []
        case n.Network.BAG:
            return [
                m.make_field_assignment(
                    network, n.WithoutElement(field, message, field.sort, span=span), span
                )
            ]
        case n.Network.FIFO:
            queue = _make_channel_queue_lookup(m, field, message, node, span)
            rest = n.Slice(queue, int_literal(1, queue), None, queue.sort, span=span)
            return [
                m.make_field_assignment(
                    network, n.MapPut(field, queue.key, rest, field.sort, span=span), span
                )
            ]


def make_empty_network_value(sort: ir.Sort, span: Span) -> n.Expr:
    """Build the value of a network with no messages in flight."""
    if isinstance(sort, ir.MapSort):
        assert isinstance(sort.value, ir.SeqSort)
        return n.ConstantMap(n.Seq((), sort.value, span=span), sort, span=span)
    return n.SetOf((), sort, span=span)
