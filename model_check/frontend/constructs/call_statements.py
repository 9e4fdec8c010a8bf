"""Translate call statements: guards, field updates, messages, and helpers with side effects."""

from __future__ import annotations

import ast
import sys

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ....spec.lang.guards import Interval, conjuncts, guarded_parameter
from ....spec.lang.protocol import require
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import is_subsort
from ..analysis.narrowing import narrow_if_true
from ..builders import make_assertion, make_int_literal
from ..coercion import cast_with_type_test, element_sort_of, join_sorts, try_coerce
from ..context import MethodContext
from ..dispatch import (
    make_node_spanning_keyword,
    register_statement,
    translate_condition,
    translate_expression,
    translate_immutable_value,
)
from ..functions import HoistedParameterChoice, resolve_super_method, translate_effect_call
from ..scope import LocalBinding, Scope
from ..strict_evaluation import make_type_test_evaluate_operand
from . import networks
from .calls import is_super
from .collections import translate_iterable
from .logging_calls import translate_logging_call
from .names import resolve_method

STATE_OPERATIONS = ("add", "discard", "remove", "send", "receive")


@register_statement(ast.Expr)
def translate_expression_statement(m: MethodContext, node: ast.Expr, scope: Scope) -> list[n.Stmt]:
    match node.value:
        case ast.Constant(value=value) if value is ...:
            return []  # as `pass`
        case ast.Call(func=func) as call if m.resolve_object(func, scope) is require:
            return _translate_require(m, call, scope)
        case ast.Call() as call if (logged := translate_logging_call(m, call, scope)) is not None:
            return logged
        case ast.Call(func=ast.Attribute(value=of, attr=name) as func) as call:
            if is_super(m, of, scope):
                return translate_effect_call(
                    m, resolve_super_method(m, name, m.span(call)), call, scope
                )
            if m.is_self(of, scope):
                return translate_effect_call(m, resolve_method(m, name, func), call, scope)
            if m.is_next_state_parameter(of, scope):
                raise m.make_error(Diagnostic.ASSIGN_TO_OTHER_STATE, call)
            if name in STATE_OPERATIONS:
                return _translate_field_method_call(m, of, name, call, scope)
        case _:
            pass
    translate_expression(m, node.value, scope)
    raise m.make_error(Diagnostic.EXPRESSION_STATEMENT, node)


def _translate_require(m: MethodContext, call: ast.Call, scope: Scope) -> list[n.Stmt]:
    if m.pure is not None or m.is_in_value_returning_helper:
        raise m.make_error(Diagnostic.REQUIRE_IN_PROPERTY, call)
    (condition,) = m.expect_arguments(call, 1, "require")
    parts = conjuncts(condition)
    if not any(_match_parameter_domain(x, scope) for x in parts):
        parts = [condition]
    return [_translate_guard(m, x, scope, m.span(call if len(parts) == 1 else x)) for x in parts]


def _match_parameter_domain(
    condition: ast.expr, scope: Scope
) -> tuple[str, ast.expr | Interval] | None:
    """Return the parameter to which a condition gives its domain, and that domain; or None."""
    found = guarded_parameter(condition)
    local = found and scope.locals.get(found[0])
    return found if local and local.needs_domain else None


def _translate_guard(m: MethodContext, condition: ast.expr, scope: Scope, at: Span) -> n.Stmt:
    if (found := _match_parameter_domain(condition, scope)) is None:
        result = n.Require(translate_condition(m, condition, scope), span=at)
        scope.narrowed.update(narrow_if_true(m, condition, scope))
        return result
    name, written = found
    if not isinstance(written, Interval):
        domain = translate_iterable(m, written, scope)
        return _make_choose_statement(m, name, scope.locals[name], domain, scope, written, at)

    def translate_bound(node: ast.expr, offset: int) -> n.Expr:
        e = translate_expression(m, node, scope, ir.INT)
        return n.Add(e, make_int_literal(offset, at), span=at) if offset else e

    low, high = translate_bound(*written[:2]), translate_bound(*written[2:])
    domain = n.Range(low, high, ir.SeqSort(ir.INT), span=at)
    return _make_choose_statement(m, name, scope.locals[name], domain, scope, condition, at)


@register_statement(HoistedParameterChoice)
def translate_hoisted_parameter_choice(
    m: MethodContext, node: HoistedParameterChoice, scope: Scope
) -> list[n.Stmt]:
    domain, local = translate_iterable(m, node.domain, scope), scope.locals[node.name]
    return [_make_choose_statement(m, node.name, local, domain, scope, node, m.span(node))]


@register_statement(ast.Assert)
def translate_assert(m: MethodContext, node: ast.Assert, scope: Scope) -> list[n.Stmt]:
    """Translate ``assert``, whose failure is a run-time error."""
    if sys.flags.optimize:
        error = m.make_error(Diagnostic.STATEMENT, node, statement="assert")
        raise error.advised("run Python without -O, which skips assertions")
    if m.pure is not None and node is m.node.body[-1] and m.caller is None:
        error = m.make_error(
            Diagnostic.STATEMENT, make_node_spanning_keyword(node, "assert"), statement="assert"
        )
        raise error.advised(
            f"write `return {ast.unparse(node.test)}`: a property returns True or False"
        )
    if node.msg is not None and not isinstance(node.msg, ast.Constant | ast.JoinedStr):
        raise m.unsupported_error(node.msg, "this message", "write a string")
    result = make_assertion(scope, translate_condition(m, node.test, scope), m.span(node))
    scope.narrowed.update(narrow_if_true(m, node.test, scope))
    return [result]


def _make_choose_statement(
    m: MethodContext,
    name: str,
    local: LocalBinding,
    domain: n.Expr,
    scope: Scope,
    node: ast.AST,
    span: Span,
) -> n.Stmt:
    """Translate ``require(x in domain)`` to a nondeterministic choice of the parameter ``x``."""
    assert isinstance(local.expr, n.Var)
    element, sort = element_sort_of(domain), local.expr.sort
    if scope.nested:
        raise m.missing_domain_error(name, sort, span)
    if join_sorts(element, sort) is None:
        shown = m.show_type(domain)
        raise m.make_error(Diagnostic.NEVER_MEMBER, node, element=sort, collection=shown)
    if not (
        is_subsort(element, sort) or (ir.record_alternatives(sort) and is_subsort(sort, element))
    ):
        raise m.make_error(Diagnostic.EXPECTED, node, expected=sort, found=element)
    scope.rebind(name, LocalBinding(local.expr))
    return n.Choose(local.expr.name, sort, domain, span=span)


def _translate_field_method_call(
    m: MethodContext, of: ast.expr, name: str, call: ast.Call, scope: Scope
) -> list[n.Stmt]:
    """Translate an in-place update of a field, such as ``self.f.add(x)``."""
    if not (isinstance(of, ast.Attribute) and m.is_self(of.value, scope)):
        if isinstance(of, ast.Attribute | ast.Subscript) and not m.is_next_state_parameter(
            of.value, scope
        ):
            m.check_global_name_defined(of.value, scope)
        target, example = ast.unparse(of), f"self.f.{name}(x)"
        if isinstance(of, ast.Subscript) and len(call.args) == 1:
            sign = "|" if name == "add" else "-"
            example = f"{target} = {target} {sign} {{{ast.unparse(call.args[0])}}}"
        raise m.make_error(Diagnostic.METHOD_ON_NON_FIELD, call, method=name, example=example)
    m.check_may_write(call)
    field = m.make_field_read(of.attr, of)
    (argument,) = m.expect_arguments(call, 1, name)
    if of.attr in m.declared.network_of:
        if name == "receive":
            return _translate_receive(m, of.attr, argument, scope, call)
        if name != "send":
            raise m.unknown_operation_error(m.show_network_type(of.attr), name, call)
        shown = m.show_network_type(of.attr)
        message = _translate_added_or_removed_element(
            m, argument, m.declared.messages[of.attr], shown, scope
        )
        return networks.translate_send(m, of.attr, message, scope, call)
    kind, sort = m.mutable_field_kind(field), field.sort
    has = {"Set": ("add", "discard"), "Bag": ("add", "remove")}.get(kind or "", ())
    if name not in has or not isinstance(sort, ir.SetSort | ir.BagSort):
        raise m.unknown_operation_error(m.show_type(field), name, call)
    given = translate_immutable_value(m, argument, scope) if name == "discard" else None
    taken = None if given is None else cast_with_type_test(given, sort.of)
    test, element = taken or (
        None,
        _translate_added_or_removed_element(m, argument, sort.of, f"{kind}[{sort.of}]", scope),
    )
    if given is not None:
        m.refuse_unhashable_lookup(given.sort, argument)
    value = (n.WithElement if name == "add" else n.WithoutElement)(
        field, element, sort, span=m.span(call)
    )
    write = m.make_field_assignment(of.attr, value, m.span(call))
    if test is None or given is None:
        return [write]
    return [n.Branch(make_type_test_evaluate_operand(given, test), (write,), (), span=write.span)]


def _translate_added_or_removed_element(
    m: MethodContext, node: ast.expr, sort: ir.Sort, shown: str, scope: Scope
) -> n.Expr:
    """Translate an element that is added to or removed from a collection."""
    e = translate_immutable_value(m, node, scope)
    result = try_coerce(e, sort)
    if result is None:
        raise m.make_error(Diagnostic.ELEMENT_TYPE, node, found=e.sort, collection=shown)
    return result


def _translate_receive(
    m: MethodContext, network: str, node: ast.expr, scope: Scope, call: ast.Call
) -> list[n.Stmt]:
    span = m.span(call)
    local = scope.locals.get(node.id) if isinstance(node, ast.Name) else None
    if isinstance(node, ast.Name) and local is not None and local.needs_domain:
        domain = networks.make_deliverable_messages_expr(m, network, node)
        here = _make_choose_statement(m, node.id, local, domain, scope, node, span)
        message = translate_expression(m, node, scope)
    else:
        sort = m.declared.messages[network]
        message = translate_expression(m, node, scope, sort)
        given = translate_expression(m, node, scope)
        fits, message = cast_with_type_test(given, sort) or (None, message)
        test = networks.make_receivable_test(m, network, message, call, span)
        if fits is not None:  # None is never in flight
            test = n.And((make_type_test_evaluate_operand(given, fits), test), span=span)
        here = n.Require(test, span=span)
    return [here, *networks.make_message_removal_statements(m, network, message, call)]
