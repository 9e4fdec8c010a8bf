"""Generate the fault actions of a model: message loss, duplication, and node restarts.

They become ordinary IR actions here, so no later stage has to know about faults.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.execute import node_sort
from ...spec.lang.network import BagNetwork, FifoNetwork
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.protocol import methods_of, restart_hook
from ...spec.lang.source import member_span, span_of
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.walk import (
    bound_names,
    fields_read,
    fields_written,
    rename_variables,
    statements_in,
    subexpressions,
    variable_names,
)
from .constructs.networks import (
    make_deliverable_messages_expr,
    make_message_removal_statements,
    translate_send,
)
from .context import Callee, MethodContext, ProtocolContext
from .functions import has_effects, translate_helper
from .scope import NameAllocator, Scope

__all__ = ["RESTARTS", "make_network_fault_actions", "make_restart_action", "remove_restart_limit"]

RESTARTS = "restarts"
"""The field that counts restarts."""


# ----------------------------------------------------------------------------------- networks
def make_network_fault_actions(d: ProtocolContext, actions: list[n.Action]) -> list[n.Action]:
    """Generate the actions ``lose`` and ``duplicate``, if the network model has these faults."""
    model = d.model.network
    result: list[n.Action] = []
    for network in d.network_of:
        m = MethodContext(d, d.protocol.init)
        span = span_of(d.protocol.init)
        message = n.Var("m", d.messages[network], span=span)
        parameter = n.Parameter("m", message.sort, drawn=True, span=span)
        choose = n.Choose(
            "m", message.sort, make_deliverable_messages_expr(m, network, m.node), span=span
        )
        of = f"_{network}" if len(d.network_of) > 1 else ""
        wanted: dict[str, list[n.Stmt]] = {}
        if isinstance(model, BagNetwork | FifoNetwork) and model.loses:
            wanted["lose"] = make_message_removal_statements(m, network, message, m.node)
        if isinstance(model, BagNetwork) and model.duplicates:
            wanted["duplicate"] = translate_send(
                m, network, message, Scope({}, NameAllocator({"m"})), m.node
            )
        for fault, statements in wanted.items():
            name, body = f"{fault}{of}", (choose, *statements)
            if any(a.name == name for a in actions):
                raise Diagnostic.NETWORK_FAULT_ACTION.error(
                    span_of(methods_of(d.protocol, "action")[name]),
                    protocol=d.protocol.__name__,
                    name=name,
                )
            doc = f"The network {fault}s a message."
            result.append(n.Action(name, (parameter,), body, doc=doc, added="network", span=span))
    return result


# ----------------------------------------------------------------------------------- restarts
def make_restart_action(
    d: ProtocolContext, init: n.Action, actions: list[n.Action]
) -> tuple[n.Action, n.Action]:
    """Add a restart counter to the fields. Return ``init`` extended to set it, and the action
    ``restart``, which resets one node's volatile state and then runs ``on_restart``."""
    span, name = init.span, d.protocol.__name__
    taken = partial(Diagnostic.RESTART_DEFINED.error, protocol=name, restarts=d.model.restarts)
    if any(a.name == "restart" for a in actions):
        error = taken(span_of(methods_of(d.protocol, "action")["restart"]), what="action restart")
        advice = "leave out restarts: the nodes of a cluster restart any number of times"
        raise error.advised(advice if is_cluster(d.protocol) else None)
    if "restarts" in d.fields:
        error = taken(member_span(d.protocol, "restarts"), what="field restarts")
        raise error.advised("rename the field, or remove restarts from the model")
    volatile = [f for f in d.declarations if f.persistence is n.Persistence.VOLATILE]
    sort = d.annotations.translate_sort_class(node_sort(d.protocol))
    counter, node = n.Field("restarts", ir.INT, span=span), n.Var("node", sort, span=span)
    zero, one, limit = (n.Literal(i, ir.INT, span=span) for i in (0, 1, d.model.restarts))
    body: tuple[n.Stmt, ...] = (
        n.Require(n.Lt(counter, limit, span=span), span=span),
        *(
            n.Assign(f.name, _make_field_reset_for_node(d, f, node, init), span=f.span)
            for f in volatile
        ),
        n.Assign("restarts", n.Add(counter, one, span=span), span=span),
    )
    if (hook := restart_hook(d.protocol)) is not None:
        at = span_of(hook)
        if has_effects(d, Callee(hook), at):  # as well as a value
            raise Diagnostic.RESTART_HOOK_SIGNATURE.error(at, sort=sort.name)
        function = translate_helper(d, hook)
        if function.result is None:
            body += (n.EffectCall(function.name, (node,), span=at),)
        else:  # it changes nothing and its value is ignored, but it may raise an error
            call = n.Call(function.name, (node,), function.result, span=at)
            body += (n.Let("ignored", call, span=at),)
    d.declarations.append(n.FieldDecl("restarts", ir.INT))
    start = replace(
        init, body=_add_statement_on_every_path(init.body, n.Assign("restarts", zero, span=span))
    )
    doc = "A node crashes, loses what is volatile, and starts again."
    parameters = (n.Parameter("node", sort, span=span),)
    return start, n.Action("restart", parameters, body, doc=doc, added="restarts", span=span)


def _add_statement_on_every_path(body: tuple[n.Stmt, ...], s: n.Stmt) -> tuple[n.Stmt, ...]:
    """Add an independent statement to a body so that it is executed on every path."""
    return (s, *body) if _may_return(body) else (*body, s)


def _may_return(body: tuple[n.Stmt, ...]) -> bool:
    return any(isinstance(s, n.Return) for s in statements_in(body))


def _avoid_capture(node: n.Var, e: n.Expr) -> n.Expr:
    """Rename the bound variable of ``e`` that has the name of ``node``, to avoid capturing it."""
    return rename_variables(
        e, {node.name: NameAllocator({node.name, *bound_names(e)}).fresh(node.name)}
    )


def _make_field_reset_for_node(
    d: ProtocolContext, declaration: n.FieldDecl, node: n.Var, init: n.Action
) -> n.Expr:
    """Build the value of a field with the entries of ``node`` reset to their initial values."""
    sort, span = declaration.sort, declaration.span
    assert isinstance(sort, ir.MapSort)
    field = n.Field(declaration.name, sort, span=span)
    initial = _find_initial_value(d, declaration.name, init.body)
    # A value that depends on locals or parameters of init() is not known at a restart.
    alone = initial is not None and not (variable_names(initial).difference(bound_names(initial)))
    match _avoid_capture(node, initial) if initial is not None and alone else None:
        case n.ConstantMap(value=value):
            names: tuple[str, ...] = ()
        case n.MapComprehension(names=names, value=value):
            pass
        case _:
            raise Diagnostic.VOLATILE_INIT.error(span, name=declaration.name)
    keys = sort.key.items if isinstance(sort.key, ir.TupleSort) else (sort.key,)
    if len(keys) == 1:
        bound = n.LetIn(names[0], node, value, value.sort) if names else value
        key = n.Tuple((node,), sort.key) if isinstance(sort.key, ir.TupleSort) else node
        return n.MapPut(field, key, bound, sort, span=span)
    names = names or tuple(
        map(NameAllocator(set(bound_names(value))).fresh, (f"k{i}" for i in range(len(keys))))
    )
    own_key = tuple(n.Var(x, k) for x, k in zip(names, keys, strict=True))
    old = n.MapGet(field, n.Tuple(own_key, sort.key), sort.value, span=span)
    own = n.Eq(own_key[0], node, span=span)
    return n.MapComprehension(names, n.If(own, value, old, sort.value), sort, span=span)


def _find_initial_value(d: ProtocolContext, field: str, body: tuple[n.Stmt, ...]) -> n.Expr | None:
    """Return the last value that ``init`` or a helper of it assigns to a field, or None if that
    depends on a branch, a loop or the state."""
    for i, s in reversed(list(enumerate(body))):
        if field in _fields_assigned(d, s) and _may_return(body[:i]):
            return None
        match s:
            case n.Assign() if s.field == field:
                asked = [x for x in subexpressions(s.value) if isinstance(x, n.Call)]
                on_state = fields_read(s.value) or any(d.functions[c.function].reads for c in asked)
                return None if on_state else s.value
            case n.EffectCall() if field in d.functions[s.function].writes:
                return _find_initial_value(d, field, d.functions[s.function].body)
            case n.Branch() | n.Loop() if field in _fields_assigned(d, s):
                return None
            case _:
                pass
    return None


def _fields_assigned(d: ProtocolContext, s: n.Stmt) -> set[str]:
    """Return the fields that a statement may assign, also through helpers."""
    performed = [x for x in statements_in((s,)) if isinstance(x, n.EffectCall)]
    return fields_written((s,)).union(*(d.functions[p.function].writes for p in performed))


def remove_restart_limit(spec: n.Spec) -> n.Spec:
    """Return the specification without the field that counts restarts."""

    def without_restart_counter(a: n.Action) -> n.Action:
        body = tuple(s for s in a.body if not _is_restart_counter_statement(s))
        return replace(a, body=body)

    return replace(
        spec,
        fields=tuple(f for f in spec.fields if f.name != RESTARTS),
        init=without_restart_counter(spec.init),
        actions=tuple(
            without_restart_counter(a) if a.added == RESTARTS else a for a in spec.actions
        ),
    )


def _is_restart_counter_statement(s: n.Stmt) -> bool:
    """Return whether a statement generated by the front end counts or limits restarts."""
    match s:
        case n.Assign():
            return s.field == RESTARTS
        case n.Require(condition=n.Lt(left=n.Field(name=name))):
            return name == RESTARTS
        case _:
            return False
