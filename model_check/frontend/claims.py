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
from ..ir.walk import everything_in
from ..ir.wellformed import always_returns
from .helpers import check_function, is_natural, parameters
from .method import Declared, Method
from .reading import block, expr, outcomes
from .recovery import follows
from .scope import Names, Scope
from .special_methods import check_protocol_class

__all__ = ["property_", "refinement"]


def property_(
    d: Declared, name: str, method: Callable[..., Any], *, kind: n.PropertyKind
) -> n.Property:
    result = ir.TupleSort((ir.BOOL, ir.BOOL)) if kind is n.PropertyKind.LEADS_TO else ir.BOOL
    m, scope, at = (
        Method(d, method, pure=kind.value, result=result),
        Scope({}, Names()),
        span_of(method),
    )
    given = [] if kind in n.LIVENESS else _positional(m)
    chosen: list[n.Parameter] = []
    if kind in n.LIVENESS:
        chosen = parameters(m, scope, draws=False)
        for p in chosen:  # the property is checked for each value, so the sort must be finite
            if not is_natural(p.sort):
                shown = show_type(m.hints()[p.name])
                error = Diagnostic.LIVENESS_PARAMETER.error(
                    p.span, name=name, kind=kind.value, parameter=p.name, type=shown
                )
                m.mistakes.add(error)
    elif kind is n.PropertyKind.STEP_INVARIANT:
        if len(given) != 1:
            raise Diagnostic.STEP_INVARIANT_PARAMETERS.error(at, name=name)
        m.after_name = given[0].arg
    elif given:
        raise Diagnostic.INVARIANT_PARAMETERS.error(at, kind=kind.value, name=name, result="bool")
    body = block(m, m.node.body, scope)
    if not m.gaps and not always_returns(body):
        m.mistakes.add(Diagnostic.MISSING_RETURN.error(at, name=name))
    if kind is n.PropertyKind.ASSUMPTION and m.reads:
        field = next(iter(m.reads))
        seen = (e for e in everything_in(body) if isinstance(e, n.Field) and e.name == field)
        span = next((e.span for e in seen), at)
        m.mistakes.add(Diagnostic.ASSUMPTION_READS_STATE.error(span, name=name, field=field))
    m.mistakes.into(d.mistakes)
    doc = inspect.getdoc(method) or ""
    return n.Property(name, kind, body, doc=doc, parameters=tuple(chosen), span=at)


def _positional(m: Method) -> list[ast.arg]:
    """Return the parameters after ``self``. **Errors** BP111 for one that no engine can pass."""
    args = m.node.args
    check_function(m)
    for argument, default in zip(args.kwonlyargs, args.kw_defaults, strict=True):
        if default is None:
            raise m.fail(Diagnostic.PARAMETER_STAR, argument)
    if args.vararg is not None and not (args.posonlyargs or args.args):
        raise m.fail(Diagnostic.PARAMETER_STAR, args.vararg)
    return [*args.posonlyargs, *args.args][1:]


def refinement(
    d: Declared, name: str, method: Callable[..., Any], *, read: Callable[[Declared], n.Spec]
) -> n.Refinement:
    """Translate a ``@refines`` method. ``read`` translates the abstract protocol."""
    abstract: type[Protocol] = method.__abstract__  # type: ignore[attr-defined]  # set by @refines
    m, scope = Method(d, method, pure="refines"), Scope({}, Names())
    if not is_class(abstract, Protocol):
        shown = getattr(abstract, "__name__", repr(abstract))
        at = m.node.decorator_list[0] if m.node.decorator_list else m.node
        raise m.fail(Diagnostic.NOT_A_PROTOCOL, at, name=shown)
    if _positional(m):
        raise Diagnostic.INVARIANT_PARAMETERS.error(
            span_of(method), kind="refines", name=name, result=abstract.__name__
        )
    other = Declared(abstract, replace(d.model, restarts=0), d.annotations)
    spec = read(other)
    check_protocol_class(abstract, constructed=True)
    *before, last = m.node.body
    for statement in before:
        if any(isinstance(x, ast.Return) for x in ast.walk(statement)):
            raise m.fail(Diagnostic.REFINEMENT_FORM, statement, abstract=abstract.__name__)
    bindings = block(m, before, scope)
    m.mistakes.report()
    match last:
        case ast.Return(value=ast.Call(func=func, args=[], keywords=keywords)) if (
            m.class_of(func, scope) is abstract
        ):
            given = {k.arg: k.value for k in keywords}
        case _:
            raise m.fail(Diagnostic.REFINEMENT_FORM, last, abstract=abstract.__name__)
    lets = tuple(b for b in bindings if isinstance(b, n.Let))
    for b in bindings:
        if b not in lets:
            raise Diagnostic.REFINEMENT_FORM.error(b.span, abstract=abstract.__name__)
    if set(given) != set(other.fields):
        fields = ", ".join(other.fields)
        raise m.fail(Diagnostic.RECORD_FIELDS, last, record=abstract.__name__, fields=fields)
    try:
        mapping = tuple((f, _whole(m, given[f], scope, other, f)) for f in other.fields)
    except SpecError:
        if follows(m, last):
            d.mistakes.report()  # this error follows from those already recorded
        raise
    doc = inspect.getdoc(method) or ""
    return n.Refinement(name, spec, lets, mapping, doc=doc, span=span_of(method))


def _whole(m: Method, node: ast.expr, scope: Scope, other: Declared, field: str) -> n.Expr:
    """Translate the value that a refinement mapping gives to one abstract field."""
    sort, m.whole_values = other.fields[field], outcomes(node)
    e = expr(m, node, scope, None if m.is_changing(node, scope) else sort)
    if m.changing(e) not in (None, other.changing.get(field)):
        raise m.fail(Diagnostic.EXPECTED, node, expected=sort, found=m.shown(e))
    return m.coerce(e, sort, node)
