"""Flow-sensitive type narrowing of names and attributes after tests, as in mypy."""

from __future__ import annotations

import ast
from enum import Enum
from typing import Any

from ....spec.lang.errors import SpecError
from ....spec.lang.nodes.roles import alternatives
from ....spec.lang.values import Sort, SubsetOf
from ...ir import sorts as ir
from ..coercion import NOTHING, Facts, merge_narrowings, strip_optional, union_of_records
from ..context import MethodContext, getattr_static, is_generic_send, is_record_class
from ..dispatch import translate_expression, translate_value_or_condition
from ..scope import Scope, dotted_path

__all__ = [
    "is_in_union",
    "narrow_by_test",
    "narrow_if_true",
    "narrowable_path",
    "sort_of_scalar_class",
    "split_by_classes",
    "split_isinstance_by_class",
]


def narrowable_path(m: MethodContext, node: ast.expr) -> str | None:
    """Return the dotted path of a name or attribute, unless it goes through a property. For
    one through a mutable object, see :meth:`~..scope.Scope.forget_attribute`."""
    path, records = dotted_path(node), m.declared.annotations.records
    for name in (path or "").split(".")[1:]:
        if any(
            isinstance(getattr_static(x, name), property) for x in (m.declared.protocol, *records)
        ):
            return None
    return path


def split_isinstance_by_class(m: MethodContext, test: ast.expr, scope: Scope) -> ast.expr | None:
    """Rewrite ``isinstance(x, (A, B))`` or ``isinstance(x, A | B)`` to one test for each class."""
    match test:
        case ast.Call(func, [value, ast.Tuple([_, *_]) | ast.BinOp(op=ast.BitOr()) as all_], []):
            classes = all_.elts if isinstance(all_, ast.Tuple) else [all_.left, all_.right]
            if m.resolve_object(func, scope) is isinstance:
                each = [ast.copy_location(ast.Call(func, [value, x], []), test) for x in classes]
                return (
                    ast.copy_location(ast.BoolOp(ast.Or(), [*each]), test) if each[1:] else each[0]
                )
            return None
        case _:
            return None


def split_by_classes(
    m: MethodContext, sort: ir.Sort, classes: ast.expr, scope: Scope
) -> tuple[list[ir.Sort], list[ir.Sort]] | None:
    """If ``classes`` names a sort, an extended record or an alias of a union, return the
    alternatives of ``sort`` that are instances of it, and those that are not."""
    named = m.resolve_object(classes, scope)
    parts = alternatives(named)
    is_plain = is_record_class(named) and not m.declared.annotations.is_extended(named)
    if is_plain and not is_generic_send(m.callee):
        return None
    translate, inner = m.declared.annotations.translate_value_type, strip_optional(sort)
    listed = [ir.untag(x) for x in ir.record_alternatives(inner)] or [inner]

    def is_told_apart(cls: Any) -> bool:
        own = sort_of_scalar_class(m, cls)
        return own is not None and (own in listed or is_in_union(m, own))

    if not all(is_record_class(x) or _is_role_sort(x) or is_told_apart(x) for x in parts):
        return None
    tested = [translate(x, m.error_factory(classes)) for x in parts]
    tested += [x for whole in tested for x in ir.record_alternatives(whole)]
    if not isinstance(inner, ir.Taggable | ir.RecordSort | ir.UnionSort):
        return None
    if isinstance(inner, ir.EnumSort | ir.IntSort) and not (
        is_in_union(m, inner) or inner in tested
    ):
        return None
    options: list[ir.Sort] = [*ir.record_alternatives(inner)] or [inner]
    inside = [x for x in options if ir.untag(x) in tested]
    return inside, [x for x in options if x not in inside]


def is_in_union(m: MethodContext, sort: ir.Sort) -> bool:
    """Return whether some union lists this sort, which is not a record."""
    return (
        isinstance(sort, ir.Taggable) and ir.tag_element_sort(sort) in m.declared.annotations.tagged
    )


def sort_of_scalar_class(m: MethodContext, cls: Any) -> ir.Sort | None:
    """Return the sort whose values are exactly the instances of a class that is not a record."""
    known = m.declared.annotations
    if cls is str:  # bytes have the same sort
        has_bytes = bytes in (type(ir.string_for_enum_member(x)) for x in known.strings)
        return None if has_bytes else known.string_sort()
    if not isinstance(cls, type):
        return None
    if _is_role_sort(cls):
        return known.elements.get(cls)
    return ir.INT if cls is int else known.enums.get(cls)


def _exclude_only_member(m: MethodContext, path: str, sort: ir.Sort | None, member: Enum) -> Facts:
    """Narrow a union whose value is not this member, if its enumeration has no other."""
    records = ir.record_alternatives(strip_optional(sort)) if sort else ()
    own = m.declared.annotations.enums.get(type(member))
    rest = tuple(x for x in records if ir.untag(x) != own)
    if len(type(member)) > 1 or len(rest) in (0, len(records)):
        return {}
    kept = union_of_records(rest)
    return {path: ir.OptionSort(kept) if isinstance(sort, ir.OptionSort) else kept}


def _resolve_member(m: MethodContext, node: ast.expr, scope: Scope) -> Enum | None:
    if isinstance(node, ast.Attribute) and (cls := m.resolve_class(node.value, scope)):
        return cls.__members__.get(node.attr) if issubclass(cls, Enum) else None
    value = m.resolve_object(node, scope)
    return value if isinstance(value, Enum) else None


def _is_role_sort(cls: Any) -> bool:
    """Return whether this is a sort of which no other sort's elements are instances."""
    is_sort = isinstance(cls, type) and issubclass(cls, Sort) and not issubclass(cls, SubsetOf)
    return is_sort and cls.__module__ != Sort.__module__ and not cls.__subclasses__()


def _union_of(options: list[ir.Sort]) -> ir.Sort:
    records = tuple(x for x in options if isinstance(x, ir.RecordSort))
    return union_of_records(records) if records else options[0]


def narrow_by_test(m: MethodContext, test: ast.expr, scope: Scope, truth: bool) -> Facts | None:
    """Return the narrowed sorts that follow if ``test`` has the value ``truth``, or None if earlier
    tests make that impossible."""
    match test:
        case ast.Call() if split := split_isinstance_by_class(m, test, scope):
            return narrow_by_test(m, split, scope, truth)
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            return narrow_by_test(m, operand, scope, not truth)
        case ast.BoolOp(op=op, values=values):
            if isinstance(op, ast.And) == truth:
                return _narrow_by_all_operands(m, values, scope, truth)
            return _narrow_by_any_operand(m, values, scope, truth)
        case ast.Compare(
            left=left,
            ops=[ast.Is() | ast.IsNot() | ast.Eq() | ast.NotEq() as op],
            comparators=[ast.Constant(value=None)],
        ) if (path := narrowable_path(m, left)) is not None:
            sort = _try_infer_sort(m, left, scope)
            present = isinstance(op, ast.IsNot | ast.NotEq) == truth
            if sort is None:
                return {}
            if not isinstance(sort, ir.OptionSort):
                return {} if present else None
            if scope.narrowed.get(path) == NOTHING:
                return None if present else {}
            return {path: sort.of if present else NOTHING}
        case ast.Compare(left, [op], [right]) if (
            m.declared.annotations.tagged
            and isinstance(op, ast.IsNot | ast.NotEq if truth else ast.Is | ast.Eq)
            and (member := _resolve_member(m, right, scope)) is not None
            and (path := narrowable_path(m, left)) is not None
        ):
            return _exclude_only_member(m, path, _try_infer_sort(m, left, scope), member)
        case ast.Name() | ast.Attribute() | ast.NamedExpr() if truth and (
            path := narrowable_path(m, test)
        ):
            sort = translate_value_or_condition(m, test, scope).sort
            if scope.narrowed.get(path) == NOTHING:
                return None
            return {path: sort.of} if isinstance(sort, ir.OptionSort) and sort != NOTHING else {}
        case ast.Call(func=func, args=[value, cls_node]) if (
            m.resolve_object(func, scope) is isinstance
            and (path := narrowable_path(m, value)) is not None
        ):
            cls = m.resolve_class(cls_node, scope)
            sort = _try_infer_sort(m, value, scope)
            if sort is not None and (sides := split_by_classes(m, sort, cls_node, scope)):
                kept = sides[not truth]
                if not truth and isinstance(sort, ir.OptionSort):
                    return {path: ir.OptionSort(_union_of(kept)) if kept else NOTHING}
                return {path: _union_of(kept)} if kept else None
            if cls is object:
                return {} if truth else None
            if not is_record_class(cls) or sort is None:
                return {}
            record = m.declared.annotations.translate_record_class(cls, m.error_factory(cls_node))
            inner = strip_optional(sort)
            if truth:
                return {path: record} if record in ir.record_alternatives(inner) else None
            rest = tuple(r for r in ir.record_alternatives(inner) if r != record)
            if inner != sort:
                return {path: ir.OptionSort(union_of_records(rest)) if rest else NOTHING}
            return {path: union_of_records(rest)} if rest else None
        case _:
            return {}


def narrow_if_true(m: MethodContext, test: ast.expr, scope: Scope) -> Facts:
    """Return the narrowed sorts that follow if ``test`` is true. If earlier tests make that
    impossible, ignore them, so that the dependent code can still be translated."""
    facts = narrow_by_test(m, test, scope, True)
    if facts is None:
        unnarrowed = scope.fork()
        unnarrowed.narrowed.clear()
        facts = narrow_by_test(m, test, unnarrowed, True)
    return facts or {}


def _narrow_by_all_operands(
    m: MethodContext, values: list[ast.expr], scope: Scope, truth: bool
) -> Facts | None:
    """Return the narrowed sorts that follow if all ``values`` have the value ``truth``."""
    found: Facts = {}
    for value in values:
        facts = narrow_by_test(m, value, scope, truth)
        if facts is None:
            return None
        found.update(facts)
        scope = scope.fork_with_narrowings(facts)
    return found


def _narrow_by_any_operand(
    m: MethodContext, values: list[ast.expr], scope: Scope, truth: bool
) -> Facts | None:
    """Return the narrowed sorts that follow if some operand is the first with the value
    ``truth``."""
    ways: list[Facts] = []
    before: Facts = {}
    for value in values:
        facts = narrow_by_test(m, value, scope, truth)
        if facts is not None:
            ways.append({**before, **facts})
        other = narrow_by_test(m, value, scope, not truth)
        if other is None:
            break
        before.update(other)
        scope = scope.fork_with_narrowings(other)
    return merge_narrowings(ways) if ways else None


def _try_infer_sort(m: MethodContext, node: ast.expr, scope: Scope) -> ir.Sort | None:
    """Return the sort of a name or attribute chain, or None if it is not a value."""
    if isinstance(node, ast.Name) and node.id not in scope.locals:
        return None
    try:
        return translate_expression(m, node, scope).sort
    except SpecError:
        return None
