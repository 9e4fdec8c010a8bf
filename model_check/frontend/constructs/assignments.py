"""Translate assignments to locals, fields and map entries."""

from __future__ import annotations

import ast
from contextlib import suppress

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span, SpecError
from ....spec.lang.network import Network
from ....spec.lang.values import Bag, Set
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import NeverSort
from ..analysis.aliasing import (
    are_aliases_of_binding_tracked,
    find_bindings,
    find_live_alias,
    is_mutable_set,
    note_local_bound_to_frozenset,
)
from ..analysis.local_type_inference import fit_to_local, infer_from_assignment, widen_local
from ..analysis.local_uses import (
    MUTATING,
    has_single_reaching_definitions,
    is_bound_once,
    is_mutated_through_name,
)
from ..analysis.store_order import reads_name, refuse_reordered_stores
from ..analysis.truthiness import possible_result_variables
from ..builders import fresh_variable, make_assertion, make_int_literal, tuple_items
from ..coercion import NOTHING, has_unknown_element_sort, join_sorts, strip_optional, try_coerce
from ..context import InPlaceChange, MethodContext, Missing, getattr_static
from ..dispatch import (
    conditional_branches,
    register_statement,
    translate_expression,
    translate_value_or_condition,
)
from ..places import (
    ELEMENT,
    make_alias_to_place,
    save_in_temporary,
    snapshot_invalidated_references,
)
from ..python_sorts import (
    DictSort,
    ListSort,
    MutableSetSort,
    UnorderedListSort,
    is_mutable,
    mutable_part_sorts,
)
from ..scope import LocalBinding, Scope
from . import networks
from .calls import translate_map_comprehension
from .collections import translate_map_key
from .dicts import translate_dict_fromkeys
from .mutation import translate_in_place_operator, translate_item_or_attribute_assignment
from .only_best import make_only_value
from .operators import SIGNS

__all__ = ["split_sequence_for_unpacking", "declare_local", "translate_local_assignment"]


@register_statement(ast.Assign)
def translate_assignment(m: MethodContext, node: ast.Assign, scope: Scope) -> list[n.Stmt]:
    if len(node.targets) == 1:
        return _assign_to_target(m, node.targets[0], node.value, scope, node)
    value, result = node.value, list[n.Stmt]()
    if not isinstance(value, ast.Constant) and not _is_empty_value(m, value, scope):
        e = translate_expression(m, value, scope)
        is_object = (
            mutable_part_sorts(e.sort) or m.mutable_field_kind(e) or is_mutable_set(value, scope)
        )
        if is_object or has_unknown_element_sort(e.sort):
            each = " and ".join(f"`{ast.unparse(x)} = {ast.unparse(value)}`" for x in node.targets)
            error = m.make_error(Diagnostic.STATEMENT, node.targets[0], statement="x = y = ...")
            names = [x.id for x in node.targets if isinstance(x, ast.Name)]
            places = [ast.unparse(x) for x in node.targets if not isinstance(x, ast.Name)]
            if len(names) == len(places) == 1:
                each = f"`{places[0]} = {ast.unparse(value)}` and `{names[0]} = {places[0]}`"
            raise error.advised(f"write {each}, on separate lines")
        kept = fresh_variable(scope, "value", e.sort, m.span(value))
        value, result = m.wrap_ir_in_ast_node(kept, value), [n.Let(kept.name, e, span=kept.span)]
    return result + [s for x in node.targets for s in _assign_to_target(m, x, value, scope, node)]


def _is_empty_value(m: MethodContext, node: ast.expr, scope: Scope) -> bool:
    """Return whether this is an empty tuple or frozenset, whose type each target may choose."""
    match node:
        case ast.Call(f, [], []):
            return any(m.resolve_object(f, scope) is x for x in (frozenset, tuple))
        case ast.Name() if node.id not in scope.locals:
            return type(value := m.lookup_global(node.id)) in (frozenset, tuple) and not value
        case _:
            return isinstance(node, ast.Tuple) and not node.elts


@register_statement(ast.AnnAssign)
def translate_annotated_assignment(
    m: MethodContext, node: ast.AnnAssign, scope: Scope
) -> list[n.Stmt]:
    if node.value is not None:
        return _assign_to_target(m, node.target, node.value, scope, node, node.annotation)
    if not isinstance(node.target, ast.Name):
        raise m.make_error(Diagnostic.ASSIGN_TARGET, node.target)
    name = node.target.id
    declare_local(
        m, name, _sort_of_annotated_local(m, name, node.annotation, scope), scope, node.target
    )
    scope.maybe_unassigned.add(name)  # it has a type but no value yet
    return []


@register_statement(ast.AugAssign)
def translate_augmented_assignment(
    m: MethodContext, node: ast.AugAssign, scope: Scope
) -> list[n.Stmt]:
    """Translate ``x += 1`` as ``x = x + 1``."""
    sign = SIGNS[type(node.op)]
    arithmetic = ast.Add | ast.Sub | ast.Mult | ast.FloorDiv | ast.Mod | ast.LShift | ast.RShift
    if not isinstance(node.op, arithmetic | ast.BitOr | ast.BitAnd | ast.BitXor):
        raise m.make_error(Diagnostic.AUGMENTED, node, operator=sign)
    value = ast.copy_location(ast.BinOp(node.target, node.op, node.value), node)
    if m.is_mutable_field(node.target, scope) and isinstance(node.target, ast.Attribute):
        field = m.make_field_read(node.target.attr, node.target)
        raise m.unknown_operation_error(m.show_type(field), f"{sign}=", node)
    if (other := find_live_alias(m.node, node, scope)) is not None:
        name = ast.unparse(node.target)
        raise m.make_error(Diagnostic.SHARED_SET, node, operator=sign, name=name, other=other)
    if m.declared.annotations.has_python_sorts:
        if (changed := translate_in_place_operator(m, node, scope)) is not None:
            return changed
    return _assign_to_target(m, node.target, value, scope, node)


def _assign_to_target(
    m: MethodContext,
    target: ast.expr,
    value: ast.expr,
    scope: Scope,
    node: ast.stmt,
    annotation: ast.expr | None = None,
) -> list[n.Stmt]:
    span = m.span(node)
    match target:
        case ast.Name():
            return translate_local_assignment(m, target, value, scope, annotation)
        case ast.Attribute(value=of, attr=name) if m.is_self(of, scope):
            _check_field_is_assignable(m, name, target)
            write = m.make_field_assignment(
                name, _translate_field_value(m, name, value, scope), span
            )
            _note_set_frozenset_mismatch(m, name, value, scope, span)
            return [write]
        case ast.Subscript(
            value=ast.Attribute(value=of, attr=name) as field_node, slice=key_node
        ) if m.is_self(of, scope) and not _is_python_container_field(m, name):
            _check_field_is_assignable(m, name, field_node)
            field = m.make_field_read(name, field_node)
            if isinstance(field.sort, ir.SeqSort):
                raise m.make_error(Diagnostic.ASSIGN_TO_ELEMENT, target, type=field.sort)
            if not isinstance(field.sort, ir.MapSort):
                raise m.make_error(Diagnostic.NOT_INDEXABLE, target, type=m.show_type(field))
            key = translate_map_key(m, key_node, field.sort, scope)
            entry = translate_expression(m, value, scope, field.sort.value)
            changed = DictSort(field.sort.key, field.sort.value)
            m.declared.changes[id(span)] = InPlaceChange(
                span, changed, str(field.sort), field, (), ELEMENT, (entry,)
            )
            return [
                m.make_field_assignment(
                    name, n.MapPut(field, key, entry, field.sort, span=span), span
                )
            ]
        case ast.Attribute(value=of) | ast.Subscript(value=ast.Attribute(value=of)) if (
            m.is_next_state_parameter(of, scope)
        ):
            raise m.make_error(Diagnostic.ASSIGN_TO_OTHER_STATE, target)
        case ast.Attribute() | ast.Subscript() if (
            changes := translate_item_or_attribute_assignment(m, target, value, scope)
        ) is not None:
            return changes
        case ast.Attribute(value=of, attr=name):
            raise _immutable_record_error(m, target, translate_expression(m, of, scope).sort, value)
        case ast.Tuple():
            return _unpack_tuple(m, target, value, scope, node)
        case ast.Subscript(value=of) if not isinstance(target.slice, ast.Slice):
            sort = translate_expression(m, of, scope).sort
            if isinstance(sort, ir.SeqSort):
                raise m.make_error(Diagnostic.ASSIGN_TO_ELEMENT, target, type=sort)
            raise m.make_error(Diagnostic.ASSIGN_TARGET, target)
        case _:
            raise m.make_error(Diagnostic.ASSIGN_TARGET, target)


def _immutable_record_error(
    m: MethodContext, target: ast.Attribute, sort: ir.Sort, value: ast.expr
) -> SpecError:
    """Build error BP206, suggesting the new record to assign instead."""
    error = m.make_error(Diagnostic.ASSIGN_TO_ATTRIBUTE, target)
    records = ir.record_alternatives(strip_optional(sort))
    if len(records) != 1 or records[0].field(target.attr) is None:
        return error
    old = ast.unparse(target.value)
    fields = (
        ast.unparse(value) if f == target.attr else f"{old}.{f}" for f, _ in records[0].fields
    )
    place = old if old.startswith(f"{m.self_name}.") else f"{m.self_name}.f[k]"
    return error.advised(f"assign a new record: `{place} = {records[0].name}({', '.join(fields)})`")


# ------------------------------------------------------------------------------------ fields
def _is_python_container_field(m: MethodContext, name: str) -> bool:
    return name in m.declared.total_dicts or is_mutable(m.declared.fields.get(name, ir.BOOL))


def _check_field_is_assignable(m: MethodContext, name: str, node: ast.AST) -> None:
    m.check_may_write(node)
    if name not in m.declared.fields:
        there = getattr_static(m.declared.protocol, name)
        if there is None:
            raise m.undeclared_field_error(name, node)
        what = "method" if callable(there) else "constant"
        raise m.make_error(Diagnostic.ASSIGN_TO_CONSTANT, node, name=name, what=what)


def _translate_field_value(m: MethodContext, name: str, value: ast.expr, scope: Scope) -> n.Expr:
    """Translate the value that is assigned to a whole field."""
    sort = m.declared.fields[name]
    if name in m.declared.network_of:
        match value:
            case ast.Call(func=func, args=[], keywords=[]) if (
                m.resolve_object(func, scope) is Network
            ):
                return networks.make_empty_network_value(sort, m.span(value))
            case _:
                found = f"`{ast.unparse(value)}`"
                raise m.make_error(Diagnostic.EXPECTED, value, expected="Network()", found=found)
    if name in m.declared.total_dicts and isinstance(sort, ir.MapSort):
        return _translate_total_dict(m, name, sort, value, scope)
    _refuse_field_alias(m, value, scope, f"self.{name}")
    m.whole_values = conditional_branches(value)
    given = translate_expression(m, value, scope, sort)
    m.forget_narrowing([name], scope)
    _narrow_after_assignment(f"{m.self_name}.{name}", given, sort, scope)
    return given


def _translate_total_dict(
    m: MethodContext, name: str, sort: ir.MapSort, value: ast.expr, scope: Scope
) -> n.Expr:
    """Translate the value of a dict field that is stored as a map, which must have every key."""
    match value:
        case ast.DictComp():
            return translate_map_comprehension(m, value, sort, scope, value)
        case ast.Call(ast.Attribute(of, "fromkeys")) if m.resolve_object(of, scope) is dict:
            if (result := translate_dict_fromkeys(m, value, scope, sort)).sort == sort:
                return result
        case _:
            pass
    example = f"self.{name} = {{k: ... for k in {sort.key}}}"
    raise m.make_error(Diagnostic.PARTIAL_MAP, value, key=sort.key, example=example)


def _note_set_frozenset_mismatch(
    m: MethodContext, name: str, value: ast.expr, scope: Scope, at: Span
) -> None:
    """Record a frozenset assigned to a Set or Bag field, or the reverse. The next state has the
    declared kind again, so it is an error only if the same step reads the field."""
    sort = m.declared.fields[name]
    if (type(sort) is ir.SetSort or type(sort) is ir.BagSort) and name not in m.declared.network_of:
        kind = m.declared.mutable_fields.get(name, "Set")
        kinds = [f"frozenset[{sort.of}]", f"{kind}[{sort.of}]"]
        declared = name in m.declared.mutable_fields
        if any(_is_set_or_bag_call(m, x, scope) != declared for x in conditional_branches(value)):
            found = kinds[not declared]
            error = m.make_error(Diagnostic.EXPECTED, value, expected=kinds[declared], found=found)
            advice = f"write `{kind if declared else 'frozenset'}(...)`: the step reads it again"
            m.declared.wrong_kind[at] = error.advised(advice)


def _is_set_or_bag_call(m: MethodContext, value: ast.expr, scope: Scope) -> bool:
    return isinstance(value, ast.Call) and m.resolve_object(value.func, scope) in (Set, Bag)


def _refuse_field_alias(m: MethodContext, value: ast.expr, scope: Scope, name: str) -> None:
    """Refuse a second name for a mutable field in a method that may change the state."""
    if m.is_mutable_field(value, scope) and isinstance(value, ast.Attribute):
        field = f"self.{value.attr}"
        copies = {
            ("Set", True): f"Set({field})",
            ("Map", True): f"Map({{k: {field}[k] for k in ...}})",
            ("Set", False): f"frozenset({field})",
        }
        result = copies.get((m.declared.mutable_fields[value.attr], name.startswith("self.")))
        advice = f", or copy it: `{result}`" if result is not None else ""
        raise m.make_error(Diagnostic.ALIAS, value, name=name, field=value.attr, copy=advice)


def _narrow_after_assignment(path: str, value: n.Expr, declared: ir.Sort, scope: Scope) -> None:
    """Narrow an optional or union name or field to the sort of the value just assigned to it."""
    sort = _sort_before_widening(value)
    if sort is None or not isinstance(declared, ir.OptionSort | ir.UnionSort):
        return
    if sort == NOTHING or (sort != declared and not has_unknown_element_sort(sort)):
        scope.narrowed[path] = sort


def _sort_before_widening(value: n.Expr) -> ir.Sort | None:
    """Return the sort that a value had before it was widened."""
    match value:
        case n.Some(of=of):
            return _sort_before_widening(of)
        case n.Literal(value=None):
            return NOTHING
        case n.If(then=then, orelse=orelse):
            a, b = _sort_before_widening(then), _sort_before_widening(orelse)
            return join_sorts(a, b) if a is not None and b is not None else None
        case _:
            return value.sort


# ------------------------------------------------------------------------------------ locals
def translate_local_assignment(
    m: MethodContext, target: ast.Name, value: ast.expr, scope: Scope, annotation: ast.expr | None
) -> list[n.Stmt]:
    """Translate the assignment of a local, which may become a reference to a part of a field."""
    name = target.id
    known = scope.names.variables.get(name)
    inferred = None if annotation else m.declared.annotations.local_sorts.get((m.method, name))
    expect = known.sort if known is not None else inferred
    if inferred is not None and mutable_part_sorts(inferred):
        m.declared.annotations.note_python_sort_used(inferred)
    if annotation is not None and not _is_list_without_order(m, value, scope):
        declared = _sort_of_annotated_local(m, name, annotation, scope)
        if expect is not None and declared != expect:
            raise m.type_change_error(target, name, expect, declared)
        expect = declared
    if m.pure is None and not m.is_in_value_returning_helper:
        _refuse_field_alias(m, value, scope, name)
    expects_sequence = isinstance(value, ast.IfExp) and isinstance(
        expect, ir.SeqSort
    )  # `(0, 1)` is a sequence
    is_typed = expect is not None and bool(mutable_part_sorts(expect))
    is_typed &= not isinstance(value, ast.Constant)
    e = translate_value_or_condition(
        m, value, scope, expect if expects_sequence or is_typed else None
    )
    if (
        isinstance(e.sort, ir.SetSort)
        and is_mutable_set(value, scope)
        and _has_mutating_call(m, name)
    ):
        e = translate_value_or_condition(
            m, value, scope, m.declared.annotations.note_python_sort_used(MutableSetSort(e.sort.of))
        )
    if (statements := _bind_local_as_reference(m, name, e, scope)) is not None:
        return statements
    if not m.is_mutable_field(value, scope):
        m.require_immutable(e, value)
    is_set = is_mutable_set(value, scope)
    if is_set and not is_mutable(strip_optional(e.sort)):
        if not are_aliases_of_binding_tracked(m.node, name, value):
            advice = f"write `{name} = ...` as a statement of its own"
            raise m.unsupported_error(value, "this second name for a set", advice)
        scope.names.sets.add(name)
    if known is not None:
        widen_local(m, name, known.sort, e.sort)
    result = try_coerce(e, expect) if expect is not None else e
    if result is None and annotation is not None:
        raise m.make_error(Diagnostic.EXPECTED, value, expected=expect, found=e.sort)
    if result is None:
        raise m.type_change_error(target, name, expect or e.sort, e.sort)
    if has_unknown_element_sort(result.sort):
        m.untyped_locals.setdefault(name, result.sort)
        example = f"{name}: {_suggest_example_annotation(result.sort)} = {ast.unparse(value)}"
        raise m.make_error(Diagnostic.EMPTY_COLLECTION_TYPE, value, example=example)
    infer_from_assignment(m, name, result.sort)
    stored = fit_to_local(m, name, result, scope)
    var = declare_local(m, name, stored.sort, scope, target)
    _track_alias_and_truthiness(m, target, var, e, first=known is None)
    _narrow_after_assignment(name, result, var.sort, scope)
    if not is_set:
        note_local_bound_to_frozenset(name, var.sort, scope)
    return [n.Let(var.name, stored, span=m.span(target))]


def _is_list_without_order(m: MethodContext, value: ast.expr, scope: Scope) -> bool:
    """Such a list keeps its own sort under the annotation ``list[...]``, which Python ignores."""
    if m.method in m.declared.annotations.normal_forms:
        with suppress(SpecError):
            return isinstance(translate_expression(m, value, scope).sort, UnorderedListSort)
    return False


def _sort_of_annotated_local(
    m: MethodContext, name: str, annotation: ast.expr, scope: Scope
) -> ir.Sort:
    """Return the sort of an annotated local. Python ignores the annotation, so a ``set`` that is
    also assigned ``frozenset(...)`` is treated as an undeclared one
    (:mod:`..analysis.aliasing`)."""
    sort = m.evaluate_annotation(annotation)
    if isinstance(sort, MutableSetSort) and not _has_mutating_call(m, name):
        calls = (x for local, x in find_bindings(m.node) if local == name)
        if any(
            isinstance(x, ast.Call) and m.resolve_object(x.func, scope) is frozenset for x in calls
        ):
            return ir.SetSort(sort.of)
    return sort


def _has_mutating_call(m: MethodContext, name: str) -> bool:
    methods = (x for x in ast.walk(m.node) if isinstance(x, ast.Attribute) and x.attr in MUTATING)
    return any(isinstance(x.value, ast.Name) and x.value.id == name for x in methods)


def _is_mutated_through_local(m: MethodContext, name: str, sort: ir.Sort) -> bool:
    return is_mutable(strip_optional(sort)) and is_mutated_through_name(m, m.node, name)


def _bind_local_as_reference(
    m: MethodContext, name: str, e: n.Expr, scope: Scope
) -> list[n.Stmt] | None:
    """Make a local a name for the place ``e`` if that is possible; return the statements."""
    is_changed = _is_mutated_through_local(m, name, e.sort)
    if not (is_changed or is_mutable(e.sort)):
        return None
    if name in scope.locals or not is_bound_once(m.node, name):
        if not is_changed or name in m.parameters:
            return None
        if not has_single_reaching_definitions(m.node.body, name):
            return None
        scope.locals.pop(name, None)  # nothing reads its earlier meaning any more
    statements: list[n.Stmt] = []
    if (reference := make_alias_to_place(m, name, e, scope, statements, optional=True)) is None:
        return None
    scope.rebind(name, LocalBinding(reference))
    return statements


def _track_alias_and_truthiness(
    m: MethodContext, target: ast.Name, var: n.Var, e: n.Expr, *, first: bool
) -> None:
    """Record what a local's sort does not show: that it aliases a mutable field, or that only its
    truth value is known."""
    if first and m.mutable_field_kind(e) is not None:
        m.aliases[var.name] = m.referenced_field_name(e) or ""
    if m.mutable_field_kind(var) != m.mutable_field_kind(e):
        raise m.type_change_error(target, target.id, m.show_type(var), m.show_type(e))
    if m.mutable_field_kind(e) is not None and var.sort != e.sort:
        m.require_immutable(e, target)
    m.used_as_value.update(x for x in possible_result_variables(e) if x != var.name)
    if m.is_usable_only_as_condition(e):
        if var.sort != ir.BOOL or (
            var.name in m.used_as_value and not m.is_usable_only_as_condition(var)
        ):
            raise m.make_error(Diagnostic.NOT_A_TRUTH_VALUE, target)
        m.truth_only[var.name] = var
        m.returns_truth_only |= var.name in m.returned_locals  # in a later iteration


def declare_local(m: MethodContext, name: str, sort: ir.Sort, scope: Scope, node: ast.AST) -> n.Var:
    """Return the IR variable for a Python local that is assigned here. Its sort cannot change."""
    old = scope.locals.get(name)
    if old is not None and not old.variable:
        raise m.type_change_error(node, name, "a parameter or a loop variable", "a local")
    if name in (m.self_name, m.after_name):
        raise m.make_error(Diagnostic.ASSIGN_TARGET, node)
    known = scope.names.variables.get(name)
    if known is not None and known.sort != sort:
        raise m.type_change_error(node, name, known.sort, sort)
    var = known or n.Var(scope.names.fresh(name), sort, span=m.span(node))
    scope.names.variables[name] = var
    scope.rebind(name, LocalBinding(var, variable=True))
    return var


def _unpack_tuple(
    m: MethodContext, target: ast.Tuple, value: ast.expr, scope: Scope, node: ast.stmt
) -> list[n.Stmt]:
    """Translate tuple unpacking, ``a, self.b = pair``."""
    refuse_reordered_stores(m, target)
    if isinstance(value, ast.Tuple) and _can_assign_sequentially(m, target.elts, value.elts, scope):
        return _assign_in_turn(m, target.elts, value.elts, scope, node)
    if (saved := _assign_after_saving_values(m, target, value, scope, node)) is not None:
        return saved
    e = translate_expression(m, value, scope)
    name = "_".join(getattr(x, "id", "item") for x in target.elts)
    whole = n.Var(scope.names.fresh(name), e.sort, span=m.span(value))
    items = tuple_items(whole)
    result: list[n.Stmt] = [n.Let(whole.name, e, span=whole.span)]
    stars = [i for i, x in enumerate(target.elts) if isinstance(x, ast.Starred)]
    if isinstance(e.sort, ir.SeqSort):
        fits, items = split_sequence_for_unpacking(
            m, whole, len(target.elts), stars[0] if stars else None
        )
        result.append(make_assertion(scope, fits, m.span(target)))
    elif stars:
        items = None
    elif type(e.sort) in (ir.SetSort, MutableSetSort) and len(target.elts) == 1:
        items = (make_only_value(m, whole, value, scope),)
        result.append(
            make_assertion(
                scope,
                n.Eq(n.Size(whole, span=e.span), make_int_literal(1, e.span), span=e.span),
                m.span(target),
            )
        )
    if items is None or len(items) != len(target.elts) or has_unknown_element_sort(e.sort):
        raise m.make_error(Diagnostic.ASSIGN_TARGET, target)
    for x, item in zip(target.elts, items, strict=True):
        part = x.value if isinstance(x, ast.Starred) else x
        if not (isinstance(part, ast.Name) and part.id == "_" and not reads_name(m, "_")):
            result += _assign_to_target(m, part, m.wrap_ir_in_ast_node(item, part), scope, node)
    return result


def _assign_after_saving_values(
    m: MethodContext, target: ast.Tuple, value: ast.expr, scope: Scope, node: ast.stmt
) -> list[n.Stmt] | None:
    """Translate ``a, b = x, y`` by saving the immutable values first; return None if the others
    cannot then be assigned in turn."""
    if not isinstance(value, ast.Tuple) or any(isinstance(x, ast.Starred) for x in value.elts):
        return None
    result: list[n.Stmt] = []
    values: list[ast.expr] = []
    names = scope.names.copy()
    for item in value.elts:
        e = translate_expression(m, item, scope)
        is_object = mutable_part_sorts(e.sort) or m.mutable_field_kind(e)
        if is_object or is_mutable_set(item, scope) or has_unknown_element_sort(e.sort):
            values.append(item)
        else:
            values.append(m.wrap_ir_in_ast_node(save_in_temporary(m, e, scope, result), item))
    has_objects = any(x in value.elts for x in values)
    if not has_objects or not _can_assign_sequentially(m, target.elts, values, scope):
        scope.names.restore(names)
        return None
    return result + _assign_in_turn(m, target.elts, values, scope, node)


def _assign_in_turn(
    m: MethodContext, targets: list[ast.expr], values: list[ast.expr], scope: Scope, node: ast.stmt
) -> list[n.Stmt]:
    """In ``old, self.f = self.f, set()``, the name keeps the object that the field had."""
    result, outer = list[n.Stmt](), set(scope.locals)
    for target, value in zip(targets, values, strict=True):
        own = {name: x for name, x in scope.locals.items() if name not in outer}
        statements = _assign_to_target(m, target, value, scope, node)
        result += snapshot_invalidated_references(m, node, statements, own, scope) + statements
    return result


def split_sequence_for_unpacking(
    m: MethodContext, whole: n.Expr, count: int, star: int | None
) -> tuple[n.Expr, tuple[n.Expr, ...]]:
    """Return the test that a sequence fits ``count`` targets, and the value of each. The one at the
    position ``star`` gets a list of the rest."""
    assert isinstance(whole.sort, ir.SeqSort)
    at, of, size = whole.span, whole.sort.of, n.Size(whole, span=whole.span)

    def from_end(back: int) -> n.Expr:
        return n.Sub(size, make_int_literal(back, at), span=at)

    def item(i: int) -> n.Expr:
        if i == star:
            rest = m.declared.annotations.note_python_sort_used(ListSort(of))
            return n.Slice(whole, make_int_literal(i, at), from_end(count - i - 1), rest, span=at)
        index = make_int_literal(i, at) if star is None or i < star else from_end(count - i)
        return n.SeqItem(whole, index, of, span=at)

    if star is None:
        return n.Eq(size, make_int_literal(count, at), span=at), tuple(map(item, range(count)))
    return n.Le(make_int_literal(count - 1, at), size, span=at), tuple(map(item, range(count)))


def _can_assign_sequentially(
    m: MethodContext, targets: list[ast.expr], values: list[ast.expr], scope: Scope
) -> bool:
    """Return whether ``a, b = x, y`` means ``a = x; b = y``. Only mutable values need that form, in
    which ``a`` can become a reference and ``x`` takes its type from ``a``."""

    def ignores_objects(node: ast.expr) -> bool:
        match node:
            case ast.Name(name) if name in scope.locals:
                return not mutable_part_sorts(scope.locals[name].expr.sort)
            case ast.List(items) | ast.Set(items) | ast.Tuple(items):
                return all(map(ignores_objects, items))
            case ast.Constant() | ast.Dict(keys=[]):
                return True
            case ast.Call(func, [], []):
                return any(
                    m.resolve_object(func, scope) is x for x in (set, frozenset, list, tuple, dict)
                )
            case _:
                return m.resolve_object(node, scope) is not Missing

    def is_unaffected(value: ast.expr, target: ast.expr) -> bool:
        if isinstance(target, ast.Name):
            return not any(isinstance(x, ast.Name) and x.id == target.id for x in ast.walk(value))
        return isinstance(target, ast.Attribute | ast.Subscript) and ignores_objects(value)

    return (
        m.declared.annotations.has_python_sorts
        and len(targets) == len(values)
        and not any(isinstance(x, ast.Starred) for x in (*targets, *values))
        and all(is_unaffected(x, t) for i, x in enumerate(values) for t in targets[:i])
    )


def _suggest_example_annotation(sort: ir.Sort) -> str:
    """Suggest an annotation that gives a type to an empty collection or to None."""
    match sort:
        case ir.OptionSort(of=of):
            return f"{_suggest_example_annotation(of)} | None"
        case ListSort(of=of) | MutableSetSort(of=of):
            return f"{str(sort).partition('[')[0]}[{_suggest_example_annotation(of)}]"
        case DictSort(key=key, value=value):
            return f"dict[{_suggest_example_annotation(key)}, {_suggest_example_annotation(value)}]"
        case ir.SetSort(of=of):
            return f"frozenset[{_suggest_example_annotation(of)}]"
        case ir.SeqSort(of=of):
            return f"tuple[{_suggest_example_annotation(of)}, ...]"
        case ir.TupleSort(items=items):
            return f"tuple[{', '.join(map(_suggest_example_annotation, items))}]"
        case NeverSort():
            return "Server"
        case _:
            return str(sort)
