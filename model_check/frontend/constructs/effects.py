"""Translate call statements: guards, field updates, messages, and helpers with side effects."""

from __future__ import annotations

import ast

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ....spec.lang.protocol import require
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import subsort
from ..coercion import coerced, element_of, join, taken_for
from ..facts import known_if
from ..helpers import overridden, perform
from ..method import Method
from ..reading import boolean, expr, statement, stored
from ..scope import Local, Scope
from ..strictness import strict_test
from . import networks
from .calls import is_super
from .displays import domain_of
from .names import method_named

STATE_OPERATIONS = ("add", "discard", "remove", "send", "receive")


@statement(ast.Expr)
def effect(m: Method, node: ast.Expr, scope: Scope) -> list[n.Stmt]:
    match node.value:
        case ast.Constant(value=value) if value is ...:
            return []  # as `pass`
        case ast.Call(func=func) as call if m.denotes(func, scope) is require:
            return _require(m, call, scope)
        case ast.Call(func=ast.Attribute(value=of, attr=name) as func) as call:
            if is_super(m, of, scope):
                return perform(m, overridden(m, name, m.span(call)), call, scope)
            if m.is_self(of, scope):
                return perform(m, method_named(m, name, func), call, scope)
            if m.is_after(of, scope):
                raise m.fail(Diagnostic.ASSIGN_TO_OTHER_STATE, call)
            if name in STATE_OPERATIONS:
                return _operation(m, of, name, call, scope)
        case _:
            pass
    expr(m, node.value, scope)
    raise m.fail(Diagnostic.EXPRESSION_STATEMENT, node)


def _require(m: Method, call: ast.Call, scope: Scope) -> list[n.Stmt]:
    if m.pure is not None or m.result is not None:
        raise m.fail(Diagnostic.REQUIRE_IN_PROPERTY, call)
    (condition,) = m.arguments(call, 1, "require")
    match condition:
        case ast.Compare(left=ast.Name(id=name), ops=[ast.In()], comparators=[right]) if (
            local := scope.locals.get(name)
        ) is not None and local.undecided:
            return [_choose(m, name, local, domain_of(m, right, scope), scope, right, m.span(call))]
        case _:
            pass
    made = n.Require(boolean(m, condition, scope), span=m.span(call))
    scope.narrowed.update(known_if(m, condition, scope))
    return [made]


def _choose(
    m: Method, name: str, local: Local, domain: n.Expr, scope: Scope, node: ast.AST, span: Span
) -> n.Stmt:
    """Translate ``require(x in domain)`` to a nondeterministic choice of the parameter ``x``."""
    assert isinstance(local.expr, n.Var)
    element, sort = element_of(domain), local.expr.sort
    if scope.nested:
        raise m.no_domain(name, sort, span)
    if join(element, sort) is None:
        shown = m.shown(domain)
        raise m.fail(Diagnostic.NEVER_MEMBER, node, element=sort, collection=shown)
    if not (subsort(element, sort) or (ir.records_of(sort) and subsort(sort, element))):
        raise m.fail(Diagnostic.EXPECTED, node, expected=sort, found=element)
    scope.rebind(name, Local(local.expr))
    return n.Choose(local.expr.name, sort, domain, span=span)


def _operation(m: Method, of: ast.expr, name: str, call: ast.Call, scope: Scope) -> list[n.Stmt]:
    """Translate an in-place update of a field, such as ``self.f.add(x)``."""
    if not (isinstance(of, ast.Attribute) and m.is_self(of.value, scope)):
        if isinstance(of, ast.Attribute | ast.Subscript) and not m.is_after(of.value, scope):
            m.known(of.value, scope)
        target, example = ast.unparse(of), f"self.f.{name}(x)"
        if isinstance(of, ast.Subscript) and len(call.args) == 1:
            sign = "|" if name == "add" else "-"
            example = f"{target} = {target} {sign} {{{ast.unparse(call.args[0])}}}"
        raise m.fail(Diagnostic.METHOD_ON_NON_FIELD, call, method=name, example=example)
    m.only_looks(call)
    field = m.field(of.attr, of)
    (argument,) = m.arguments(call, 1, name)
    if of.attr in m.declared.network_of:
        if name == "receive":
            return _receive(m, of.attr, argument, scope, call)
        if name != "send":
            raise m.no_operation(m.shown_network(of.attr), name, call)
        shown = m.shown_network(of.attr)
        message = _element(m, argument, m.declared.messages[of.attr], shown, scope)
        return networks.send(m, of.attr, message, scope, call)
    kind, sort = m.changing(field), field.sort
    has = {"Set": ("add", "discard"), "Bag": ("add", "remove")}.get(kind or "", ())
    if name not in has or not isinstance(sort, ir.SetSort | ir.BagSort):
        raise m.no_operation(m.shown(field), name, call)
    given = stored(m, argument, scope) if name == "discard" else None
    taken = None if given is None else taken_for(given, sort.of)
    test, element = taken or (None, _element(m, argument, sort.of, f"{kind}[{sort.of}]", scope))
    value = (n.With if name == "add" else n.Without)(field, element, sort, span=m.span(call))
    write = m.write(of.attr, value, m.span(call))
    if test is None or given is None:
        return [write]
    return [n.Branch(strict_test(given, test), (write,), (), span=write.span)]


def _element(m: Method, node: ast.expr, sort: ir.Sort, shown: str, scope: Scope) -> n.Expr:
    """Translate an element that is added to or removed from a collection."""
    e = stored(m, node, scope)
    made = coerced(e, sort)
    if made is None:
        raise m.fail(Diagnostic.ELEMENT_TYPE, node, found=e.sort, collection=shown)
    return made


def _receive(m: Method, network: str, node: ast.expr, scope: Scope, call: ast.Call) -> list[n.Stmt]:
    span = m.span(call)
    local = scope.locals.get(node.id) if isinstance(node, ast.Name) else None
    if isinstance(node, ast.Name) and local is not None and local.undecided:
        domain = networks.deliverable(m, network, node)
        here = _choose(m, node.id, local, domain, scope, node, span)
        message = expr(m, node, scope)
    else:
        message = expr(m, node, scope, m.declared.messages[network])
        here = n.Require(networks.receivable(m, network, message, call, span), span=span)
    return [here, *networks.take(m, network, message, call)]
