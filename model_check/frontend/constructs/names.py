"""Translate names, attributes and literals: locals, numbers, enumeration members and fields."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable
from enum import Enum, Flag
from typing import Any

from ....spec.lang.callees import is_user_function
from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ....spec.lang.nodes.description import is_node_class
from ....spec.lang.nodes.roles import NodesOfRoles
from ....spec.lang.protocol import Protocol
from ....spec.lang.source import methods_in_class_body, suggest_close_name, text_of
from ....spec.lang.values import Const
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import NEVER
from ..coercion import join_sorts, strip_optional, unwrap_optional, unwrap_with_none_check
from ..constants import (
    can_be_ir_literal,
    make_literal,
    make_string_literal,
    translate_python_constant,
)
from ..context import (
    Callee,
    MethodContext,
    Missing,
    getattr_static,
    is_record_class,
    is_sort_or_enum,
)
from ..dict_encoding import map_to_pairs
from ..dispatch import (
    register_expression,
    register_statement,
    translate_expression,
    translate_value_or_condition,
)
from ..functions import translate_value_returning_call
from ..normal_form.library_calls import MutableSet
from ..normal_form.local_functions import Evaluating
from ..normal_form.loop_exits import Assigned, NeverNone
from ..python_sorts import MutableSetSort, mutable_part_sorts
from ..scope import Scope
from ..strict_evaluation import force_evaluation

__all__ = [
    "make_value_of_member",
    "make_record_field_access",
    "make_set_of_whole_sort",
    "resolve_method",
    "resolve_record_member",
    "translate_attribute",
]

REFUSED = {
    ast.Lambda: Diagnostic.LAMBDA,
    ast.GeneratorExp: Diagnostic.GENERATOR_ALONE,
    ast.JoinedStr: Diagnostic.STRING,
}


@register_expression(*REFUSED)
def refuse_unsupported_expression(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    raise m.make_error(REFUSED[type(node)], node)


@register_expression(Evaluating)
def translate_evaluating(
    m: MethodContext, node: Evaluating, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    first = translate_value_or_condition(m, node.first, scope)
    value = m.require_immutable(translate_expression(m, node.value, scope), node)
    return force_evaluation(first, value)


@register_expression(MutableSet)
def translate_mutable_set(
    m: MethodContext, node: MutableSet, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    value = translate_expression(m, node.value, scope, expect)
    if type(value.sort) is not MutableSetSort:
        advice = "call the method of one of them, as in `set().union(*sets)`"
        raise m.unsupported_error(node, "a method of `set` for what may be no `set`", advice)
    return value


@register_expression(Assigned)
def translate_assigned(
    m: MethodContext, node: Assigned, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    return unwrap_with_none_check(translate_expression(m, node.value, scope))


@register_statement(NeverNone)
def refuse_none_as_value(m: MethodContext, node: NeverNone, scope: Scope) -> list[n.Stmt]:
    if isinstance(translate_expression(m, node.value, scope).sort, ir.OptionSort):
        error = m.make_error(Diagnostic.UNDEFINED_LOCAL, node, name=node.value.id)
        raise error.advised(f"write `{node.value.id} = None` before the loop")
    return []


@register_expression(ast.Constant)
def translate_constant(
    m: MethodContext, node: ast.Constant, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    match node.value:
        case bool() | int():
            return make_literal(m, node.value, m.span(node))
        case None:
            return n.Literal(None, ir.OptionSort(NEVER), span=m.span(node))
        case str() | bytes():
            return make_string_literal(m, node.value, m.span(node))
        case other:
            raise m.make_error(Diagnostic.FLOAT, node, value=repr(other))


@register_expression(ast.Name)
def translate_name(
    m: MethodContext, node: ast.Name, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    span = m.span(node)
    local = scope.locals.get(node.id)
    if local is not None:
        if node.id in scope.maybe_unassigned:
            raise m.make_error(Diagnostic.UNDEFINED_LOCAL, node, name=node.id)
        if local.needs_domain:
            raise m.missing_domain_error(node.id, local.expr.sort, span)
        if isinstance(local.expr, n.Var):
            return n.Var(local.expr.name, local.expr.sort, span=span)
        return local.expr
    if m.is_self(node, scope) or m.is_next_state_parameter(node, scope):
        raise m.make_error(Diagnostic.WHOLE_STATE, node, name=node.id)
    value = m.lookup_global(node.id)
    if value is Missing:
        raise m.undefined_name_error(node)
    if (constant := _translate_python_object(m, value, span)) is not None:
        return constant
    if is_sort_or_enum(value):
        raise m.make_error(Diagnostic.SORT_AS_VALUE, node, name=node.id)
    raise m.make_error(
        Diagnostic.FOREIGN_OBJECT, node, name=node.id, kind=_describe_kind_of_python_object(value)
    )


def _translate_python_object(m: MethodContext, value: Any, span: Span) -> n.Expr | None:
    if can_be_ir_literal(value):
        return make_literal(m, value, span)
    return None if value is None else translate_python_constant(m, value, span)


def _describe_kind_of_python_object(value: Any) -> str:
    """Describe, for a diagnostic, a Python object that is not a value of the language."""
    if inspect.ismodule(value):
        return "a module"
    if isinstance(value, type):
        return "a record class" if is_record_class(value) else "a class"
    if callable(value):
        return "a function"
    return f"a Python object of type {type(value).__name__}"


def make_set_of_whole_sort(m: MethodContext, cls: type[Any], span: Span) -> n.Expr:
    """Build the set of all elements of a sort or enumeration."""
    of = m.declared.annotations.sort_of_iterable_class(cls)
    return n.WholeSort(of, ir.SetSort(of), span=span)


def translate_attribute(
    m: MethodContext, node: ast.Attribute, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    if m.is_self(node.value, scope) or m.is_next_state_parameter(node.value, scope):
        return _translate_self_attribute(m, node, scope)
    cls = m.resolve_class(node.value, scope)
    if cls is not None and issubclass(cls, Enum):
        if node.attr in cls.__members__:
            if not can_be_ir_literal(cls[node.attr]):
                what = f"`{ast.unparse(node)}`, which is not a single flag,"
                raise m.unsupported_error(
                    node, what, f"use a `frozenset[{cls.__name__}]` of single flags"
                )
            return make_literal(m, cls[node.attr], m.span(node))
        members = ", ".join(m.declared.annotations.translate_enum_class(cls).members)
        raise m.make_error(
            Diagnostic.ENUM_MEMBER, node, cls=cls.__name__, name=node.attr, members=members
        )
    if is_sort_or_enum(m.resolve_class(node, scope)):
        raise m.make_error(Diagnostic.SORT_AS_VALUE, node, name=ast.unparse(node))
    if cls is not None and is_node_class(cls) and node.attr not in cls.__dataclass_fields__:
        value = getattr_static(cls, node.attr)
        if value is not None and (constant := _translate_python_object(m, value, m.span(node))):
            return constant
    if cls is not None:
        advice = "the only class attributes that are values are enumeration members and `first()`"
        raise m.unsupported_error(node, f"an attribute of the class {cls.__name__}", advice)
    if (
        constant := _translate_python_object(m, m.resolve_object(node, scope), m.span(node))
    ) is not None:
        return constant
    of = unwrap_optional(translate_expression(m, node.value, scope))
    member = resolve_record_member(m, of.sort, node.attr)
    if type(member) is property and is_user_function(member.fget):
        callee = Callee(member.fget, False, of.sort)
        return translate_value_returning_call(
            m, callee, _wrap_in_call_node(node), scope, False, node.value
        )
    if (constant := _translate_constant_of_node(m, of, node)) is not None:
        return force_evaluation(of, constant)
    if node.attr == "value" and (number := make_value_of_member(m, of)) is not None:
        return number
    return make_record_field_access(m, of, node.attr, node)


def make_value_of_member(m: MethodContext, e: n.Expr) -> n.Expr | None:
    """Build ``e.value`` for a member of an enumeration of ints; return None for anything else."""
    cls, at = m.declared.annotations.python_class_of_sort(e.sort), e.span
    if cls is None or not issubclass(cls, Enum) or issubclass(cls, Flag):
        return None
    if any(type(x.value) is not int for x in cls):
        return None
    result: n.Expr = n.Literal(0, ir.INT, span=at)
    for x in cls:
        test = n.Eq(e, make_literal(m, x, at), span=at)
        result = n.If(test, make_literal(m, x.value, at), result, ir.INT, span=at)
    return result


def _translate_constant_of_node(m: MethodContext, of: n.Expr, node: ast.Attribute) -> n.Expr | None:
    """Translate an attribute of a node class that is no field: a ``Const``, or a fixed value."""
    cls = m.declared.annotations.python_class_of_sort(of.sort)
    if cls is None or not is_node_class(cls) or not isinstance(of.sort, ir.RecordSort):
        return None
    if of.sort.field(node.attr) is not None:
        return None
    value = getattr_static(cls, node.attr)
    if isinstance(value, Const) and node.attr in m.declared.constants:
        return n.Constant(node.attr, m.declared.constants[node.attr], span=m.span(node))
    return _translate_python_object(m, value, m.span(node))


def _wrap_in_call_node(node: ast.Attribute) -> ast.Call:
    return ast.copy_location(ast.Call(node, [], []), node)


def resolve_record_member(m: MethodContext, sort: ir.Sort, name: str) -> Any:
    """Return the method or property of this name that the user has given to a record or an
    enumeration, or None. A union of immutable records has those that all inherit from one class."""
    if isinstance(sort, ir.UnionSort) and not mutable_part_sorts(sort):
        first, *others = (resolve_record_member(m, x, name) for x in sort.records)
        return first if all(x is first for x in others) else None
    is_free = isinstance(sort, ir.RecordSort) and not sort.field(name)
    if not (is_free or isinstance(sort, ir.EnumSort)) or name.startswith("__"):
        return None
    member = getattr_static(m.declared.annotations.python_class_of_sort(sort) or object, name)
    return member if type(member) is property or is_user_function(member) else None


def make_record_field_access(m: MethodContext, of: n.Expr, name: str, node: ast.AST) -> n.Expr:
    """Build the access to a field of a record, or of a union whose records all have it."""
    records = ir.record_alternatives(of.sort)
    having = [r.name for r in records if r.field(name) is not None]
    if not having:
        fields = ", ".join(dict.fromkeys(f for r in records for f, _ in r.fields)) or "none"
        advice = f"its fields are: {fields}" if records else "only records have fields"
        raise m.make_error(Diagnostic.NO_FIELD, node, type=of.sort, name=name, advice=advice)
    sort = records[0].field(name)
    for record in records:
        own = record.field(name)
        sort = join_sorts(sort, own) if sort is not None and own is not None else None
    if sort is None:
        text = text_of(of.span)
        raise m.make_error(
            Diagnostic.UNION_FIELD, node, type=of.sort, name=name, expression=text, record=having[0]
        )
    at, sorts = m.span(node), [r.field(name) or sort for r in records]
    is_uniform = all(ir.is_subsort(strip_optional(x), strip_optional(sort)) for x in sorts)
    mutable = mutable_part_sorts(sort) if is_uniform else frozenset()
    if not all(mutable_part_sorts(x) <= mutable for x in sorts):
        what = f"reading `{name}`, a mutable object of different types in {of.sort},"
        raise m.unsupported_error(node, what, "test the class first with `isinstance` or `match`")
    if is_uniform:
        return n.Attr(of, name, sort, span=at)
    # The representations differ, so the field of each class is converted separately.
    *others, result = (
        m.coerce(n.Attr(n.Cast(of, r, span=at), name, x, span=at), sort, node)
        for r, x in zip(records, sorts, strict=True)
    )
    for record, value in zip(records, others, strict=False):
        result = n.If(n.IsRecord(of, record, span=at), value, result, sort, span=at)
    return result


def _translate_self_attribute(m: MethodContext, node: ast.Attribute, scope: Scope) -> n.Expr:
    """Translate ``self.x``, which is a field or a constant."""
    if isinstance(getattr_static(m.declared.protocol, node.attr), NodesOfRoles):
        advice = "loop over the sort of one role, and write `self.nodes[n]`"
        raise m.unsupported_error(node, "all nodes of several roles as one value", advice)
    if node.attr in m.declared.network_of:
        raise m.make_error(Diagnostic.NETWORK_VALUE, node, name=node.attr)
    if node.attr in m.declared.fields:
        field = m.make_field_read(
            node.attr, node, after=m.is_next_state_parameter(node.value, scope)
        )
        sort = m.declared.total_dicts.get(node.attr)
        return field if sort is None else map_to_pairs(m, field, sort, scope)
    value = getattr_static(m.declared.protocol, node.attr)
    match value:
        case Const() if node.attr in m.declared.constants:
            return n.Constant(node.attr, m.declared.constants[node.attr], span=m.span(node))
        case _ if (constant := _translate_python_object(m, value, m.span(node))) is not None:
            return constant
        case _ if type(value) is property and is_user_function(value.fget):
            after = m.is_next_state_parameter(node.value, scope) or m.reads_after
            return translate_value_returning_call(
                m, Callee(value.fget), _wrap_in_call_node(node), scope, after
            )
        case _ if inspect.isfunction(value):
            raise m.make_error(Diagnostic.METHOD_NOT_CALLED, node, name=node.attr)
        case _:
            raise m.undeclared_field_error(node.attr, node)


def resolve_method(m: MethodContext, name: str, node: ast.AST) -> Callable[..., Any]:
    """Return the method that ``self.name(...)`` calls."""
    cls = m.declared.protocol
    method = getattr_static(cls, name)
    if inspect.isfunction(method):
        return method
    if name in m.declared.fields:
        raise m.make_error(Diagnostic.FIELD_CALLED, node, name=name)
    written = {
        x for base in cls.__mro__ if base is not Protocol for x in methods_in_class_body(base)
    }
    methods = ", ".join(sorted(written))
    error = m.make_error(
        Diagnostic.UNKNOWN_METHOD, node, name=name, protocol=cls.__name__, methods=methods or "none"
    )
    if name.startswith("__") and not name.endswith("__"):
        raise error.advised(
            "private names are outside the specification language; "
            f"rename the method and its calls to `_{name.lstrip('_')}`"
        )
    raise error.advised(
        suggest_close_name(name, dir(cls), f"write `self.{{}}(...)`, or define {name}()")
    )
