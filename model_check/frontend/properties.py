"""Translate the properties and refinement mappings of a protocol to the IR."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError
from ...spec.lang.model import is_class
from ...spec.lang.protocol import Protocol
from ...spec.lang.source import show_type, span_of
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.walk import subexpressions
from ..ir.wellformed import always_returns
from .constructs.networks import resolve_network_field
from .context import MethodContext, ProtocolContext
from .diagnostics.error_recovery import depends_on_earlier_error
from .diagnostics.special_methods import check_protocol_class
from .dispatch import conditional_branches, translate_block, translate_expression
from .faults import remove_restart_limit
from .functions import check_unsupported_function_features, is_enumerable, translate_parameters
from .join_paths import join_paths
from .scope import NameAllocator, Scope

__all__ = ["translate_property", "translate_refinement"]


def translate_property(
    d: ProtocolContext, name: str, method: Callable[..., Any], *, kind: n.PropertyKind
) -> n.Property:
    result = ir.TupleSort((ir.BOOL, ir.BOOL)) if kind is n.PropertyKind.LEADS_TO else ir.BOOL
    m, scope, at = (
        MethodContext(d, method, pure=kind.value, result=result),
        Scope({}, NameAllocator()),
        span_of(method),
    )
    given = [] if kind in n.LIVENESS else _positional_parameters(m)
    chosen: list[n.Parameter] = []
    if kind in n.LIVENESS:
        chosen = translate_parameters(m, scope, draws=False)
        for p in chosen:  # the property is checked for each value, so the sort must be finite
            if not is_enumerable(p.sort):
                shown = show_type(m.type_hints()[p.name])
                error = Diagnostic.LIVENESS_PARAMETER.error(
                    p.span, name=name, kind=kind.value, parameter=p.name, type=shown
                )
                m.errors.add(error)
    elif kind is n.PropertyKind.STEP_INVARIANT:
        if len(given) != 1:
            raise Diagnostic.STEP_INVARIANT_PARAMETERS.error(at, name=name)
        m.after_name = given[0].arg
    elif given:
        raise Diagnostic.INVARIANT_PARAMETERS.error(at, kind=kind.value, name=name, result="bool")
    body = join_paths(translate_block(m, m.node.body, scope), scope)
    if not m.skipped_statements and not always_returns(body):
        m.errors.add(Diagnostic.MISSING_RETURN.error(at, name=name))
    if kind is n.PropertyKind.ASSUMPTION and m.reads:
        field = next(iter(m.reads))
        seen = (e for e in subexpressions(body) if isinstance(e, n.Field) and e.name == field)
        span = next((e.span for e in seen), at)
        m.errors.add(Diagnostic.ASSUMPTION_READS_STATE.error(span, name=name, field=field))
    m.errors.merge_into(d.errors)
    doc = inspect.getdoc(method) or ""
    return n.Property(name, kind, body, doc=doc, parameters=tuple(chosen), span=at)


def _positional_parameters(m: MethodContext) -> list[ast.arg]:
    """Return the parameters after ``self``. **Errors** BP111 for one that no engine can pass."""
    args = m.node.args
    check_unsupported_function_features(m)
    for argument, default in zip(args.kwonlyargs, args.kw_defaults, strict=True):
        if default is None:
            raise m.make_error(Diagnostic.PARAMETER_STAR, argument)
    if args.vararg is not None and not (args.posonlyargs or args.args):
        raise m.make_error(Diagnostic.PARAMETER_STAR, args.vararg)
    return [*args.posonlyargs, *args.args][1:]


def translate_refinement(
    d: ProtocolContext,
    name: str,
    method: Callable[..., Any],
    *,
    read: Callable[[ProtocolContext], n.Spec],
) -> n.Refinement:
    """Translate a ``@refines`` method. ``read`` translates the abstract protocol."""
    abstract: type[Protocol] = method.__abstract__  # type: ignore[attr-defined]  # set by @refines
    m, scope = MethodContext(d, method, pure="refines"), Scope({}, NameAllocator())
    if not is_class(abstract, Protocol):
        shown = getattr(abstract, "__name__", repr(abstract))
        at = m.node.decorator_list[0] if m.node.decorator_list else m.node
        raise m.make_error(Diagnostic.NOT_A_PROTOCOL, at, name=shown)
    if _positional_parameters(m):
        raise Diagnostic.INVARIANT_PARAMETERS.error(
            span_of(method), kind="refines", name=name, result=abstract.__name__
        )
    restarts = d.model.restarts if getattr(method, "__restarts__", False) else 0
    other = ProtocolContext(abstract, replace(d.model, restarts=restarts), d.annotations)
    other.constants_of_model = d.constants_of_model or d.constants
    spec = remove_restart_limit(read(other)) if restarts else read(other)
    check_protocol_class(abstract, constructed=True)
    *before, last = m.node.body
    for statement in before:
        if any(isinstance(x, ast.Return) for x in ast.walk(statement)):
            raise m.make_error(Diagnostic.REFINEMENT_FORM, statement, abstract=abstract.__name__)
    bindings = translate_block(m, before, scope)
    m.errors.raise_if_any()
    match last:
        case ast.Return(value=ast.Call(func=func, args=[], keywords=keywords)) if (
            m.resolve_class(func, scope) is abstract
        ):
            given = {k.arg: k.value for k in keywords}
        case _:
            raise m.make_error(Diagnostic.REFINEMENT_FORM, last, abstract=abstract.__name__)
    lets = tuple(b for b in bindings if isinstance(b, n.Let))
    for b in bindings:
        if b not in lets:
            raise Diagnostic.REFINEMENT_FORM.error(b.span, abstract=abstract.__name__)
    if set(given) != set(other.fields):
        fields = ", ".join(other.fields)
        raise m.make_error(Diagnostic.RECORD_FIELDS, last, record=abstract.__name__, fields=fields)
    try:
        mapping = tuple(
            (f, _translate_abstract_field(m, given[f], scope, other, f)) for f in other.fields
        )
    except SpecError:
        if depends_on_earlier_error(m, last):
            d.errors.raise_if_any()  # this error follows from those already recorded
        raise
    doc = inspect.getdoc(method) or ""
    return n.Refinement(name, spec, lets, mapping, doc=doc, span=span_of(method))


def _translate_abstract_field(
    m: MethodContext, node: ast.expr, scope: Scope, other: ProtocolContext, field: str
) -> n.Expr:
    """Translate the value that a refinement mapping gives to one abstract field."""
    sort, m.whole_values = other.fields[field], conditional_branches(node)
    if field in other.network_of:  # no other collection equals a network
        if (network := resolve_network_field(m, node, scope)) is None:
            expected, found = other.messages[field], f"`{ast.unparse(node)}`"
            error = m.make_error(
                Diagnostic.EXPECTED, node, expected=f"Network[{expected}]", found=found
            )
            raise error.advised(f"give a Network field of this protocol, as in `self.{field}`")
        return m.coerce(m.make_field_read(network[0], node), sort, node)
    e = translate_expression(m, node, scope, None if m.is_mutable_field(node, scope) else sort)
    if m.mutable_field_kind(e) not in (None, other.mutable_fields.get(field)):
        raise m.make_error(Diagnostic.EXPECTED, node, expected=sort, found=m.show_type(e))
    return m.coerce(e, sort, node)
