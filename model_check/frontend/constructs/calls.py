"""Translate calls of protocol methods, record constructors, collection methods, and the
constructors of whole fields."""

from __future__ import annotations

import ast
import copy
import dataclasses
import inspect
import math
import sys
from collections import Counter, defaultdict, deque
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from ....spec.lang.callees import is_user_function
from ....spec.lang.choices import all_values
from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span, SpecError
from ....spec.lang.network import Network
from ....spec.lang.node import CopyOf, recovered
from ....spec.lang.nodes.description import is_node_class
from ....spec.lang.padding import padded
from ....spec.lang.protocol import implies, require
from ....spec.lang.sort_defaults import OverSort
from ....spec.lang.source import class_span, member_span
from ....spec.lang.stored_types import FrozenDict
from ....spec.lang.values import Bag, Map, Set, Sort, fill
from ...ir import nodes as n
from ...ir import sorts as ir
from ..analysis.local_uses import METHODS
from ..analysis.narrowing import narrow_if_true
from ..builders import fresh_variable, make_generator, tuple_items
from ..coercion import (
    cast_with_type_test,
    element_sort_of,
    int_literal,
    strip_optional,
    try_coerce,
    unwrap_with_none_check,
)
from ..constants import translate_initial_value, translate_python_constant
from ..context import Callee, MethodContext, Missing, is_record_class, is_sort_or_enum
from ..diagnostics.advice import DEFAULT_DICT
from ..dict_encoding import map_to_pairs
from ..dispatch import (
    BUILTINS,
    builtin_name,
    make_truthiness_test,
    register_expression,
    translate_condition,
    translate_expression,
    translate_immutable_value,
    translate_value_or_condition,
)
from ..functions import resolve_super_call, translate_value_returning_call
from ..python_sorts import (
    CounterSort,
    DequeSort,
    DictSort,
    ListSort,
    MutableSetSort,
    NamedTupleSort,
    NonFieldSetSort,
    UnorderedListSort,
    reinterpret_as_sort,
)
from ..scope import Scope
from ..strict_evaluation import make_type_test_evaluate_operand
from .all_values import translate_all_values
from .builtins import translate_as_set
from .collections import translate_generators
from .containers import (
    SET_METHODS,
    translate_counter,
    translate_deep_copy,
    translate_deque,
    translate_set_method,
)
from .dicts import (
    expected_dict_sort,
    make_dict_or_set_copy,
    translate_dict_fromkeys,
    translate_dict_get,
    translate_frozen_dict,
)
from .division import translate_ceil_or_floor
from .draws import is_random_function, translate_draw
from .lists import translate_count_or_index, translate_padded
from .names import make_set_of_whole_sort, resolve_method, resolve_record_member
from .networks import make_deliverable_messages_expr, resolve_network_field
from .node_code import recovery_as_constructor
from .only_best import is_over_collection_of_node, translate_first_of_set, translate_only_best
from .set_functions import READERS, make_record_copy_with_keywords, translate_dataclass_replace
from .static_methods import resolve_static_call

__all__ = ["expand_starred_arguments", "is_super", "translate_map_comprehension"]

LIBRARY_FUNCTIONS = (dataclasses.replace, copy.deepcopy, deque, Counter, math.ceil, math.floor)


@register_expression(ast.Call)
def translate_call(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    if is_random_function(m, m.resolve_object(node.func, scope)):
        return translate_draw(m, node, scope)
    node = expand_starred_arguments(m, node, scope)
    if (static := resolve_static_call(m, node, scope)) is not None:
        return translate_value_returning_call(m, *static, scope, False)
    match node.func:
        case ast.Name(id=name) if name not in scope.locals:
            return _translate_global_call(m, name, node, scope, expect)
        case ast.Attribute():
            return _translate_method_call(m, node.func, node, scope, expect)
        case ast.Subscript(value=of, slice=part) if (
            m.resolve_object(of, scope) is frozenset and not node.args and not node.keywords
        ):
            for x in ast.walk(part):  # unlike the annotation of a local, Python evaluates this
                if isinstance(x, ast.Name) and x.id in (*m.own_names, *scope.locals):
                    raise m.make_error(
                        Diagnostic.FIELD_TYPE, x, type=f"{x.id}, which is a local here,"
                    )
            return n.SetOf((), ir.SetSort(m.evaluate_annotation(part)), span=m.span(node))
        case _:
            what = f"a call of `{ast.unparse(node.func)}`"
            advice = "methods of the protocol, records and a few built-in functions can be called"
            raise m.unsupported_error(node, what, advice)


def expand_starred_arguments(m: MethodContext, node: ast.Call, scope: Scope) -> ast.Call:
    """Write ``f(*pair)`` as ``f(pair[0], pair[1])``, if the length of the tuple is known."""
    arguments: list[ast.expr] = []
    for x in node.args:
        parts = [x]
        with suppress(SpecError):  # the call itself reports it
            if isinstance(x, ast.Starred):
                whole = unwrap_with_none_check(translate_expression(m, x.value, scope))
                parts = [m.wrap_ir_in_ast_node(y, x) for y in tuple_items(whole) or ()] or parts
        arguments += parts
    if arguments == node.args:
        return node
    return ast.copy_location(ast.Call(node.func, arguments, node.keywords), node)


def _translate_global_call(
    m: MethodContext, name: str, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate a call of a global name."""
    value = m.resolve_object(node.func, scope)
    if (known := builtin_name(value)) is not None:
        if is_over_collection_of_node(m, node, scope):
            return translate_only_best(m, known, node, scope)
        if value is next and (first := translate_first_of_set(m, node, scope)):
            return first
        return BUILTINS[known](m, node, scope, expect)
    if value is FrozenDict:
        return translate_frozen_dict(m, node, scope, expect)
    if value is implies:
        left, right = m.expect_arguments(node, 2, "implies")
        a = translate_condition(m, left, scope)
        b = translate_value_or_condition(
            m, right, scope.fork_with_narrowings(narrow_if_true(m, left, scope))
        )
        return m.mark_usable_only_as_condition(
            n.Implies(a, make_truthiness_test(m, b, right), span=m.span(node)), [b]
        )
    if value is require:
        raise m.make_error(Diagnostic.NO_VALUE, node, name=name)
    if value is super:
        problem = "it is not a value by itself"
        raise m.make_error(Diagnostic.SUPER_CALL, node, method=m.name, problem=problem)
    wanted = expect and strip_optional(expect)
    if (value is fill or value is Map) and isinstance(wanted, DictSort) and wanted.is_map:
        total = ir.MapSort(wanted.key, wanted.value)
        made = _translate_collection_constructor(m, value.__name__, node, scope, total)
        return map_to_pairs(m, made, wanted, scope)
    if value is Set and isinstance(wanted, NonFieldSetSort):
        made = _translate_collection_constructor(m, "Set", node, scope, ir.SetSort(wanted.of))
        return reinterpret_as_sort(
            made if isinstance(made, n.SetOf) else make_dict_or_set_copy(made), wanted
        )
    if any(value is x for x in (fill, Map, Set, Bag, Network)):
        result = _translate_collection_constructor(m, value.__name__, node, scope, expect)
        _check_assigned_to_field(m, value.__name__, node)
        return result
    if is_record_class(value):
        return _translate_record_constructor(m, value, node, scope)
    if _is_struct_replace(value):
        return translate_dataclass_replace(m, node, scope)
    if value is recovered:
        return _translate_record_constructor(m, *recovery_as_constructor(m, node, scope), scope)
    if value is deque or value is Counter:
        return (translate_deque if value is deque else translate_counter)(m, node, scope, expect)
    if value is padded:
        return translate_padded(m, node, scope, expect)
    if value is copy.deepcopy:
        return translate_deep_copy(m, node, scope)
    if value is math.ceil or value is math.floor:
        return translate_ceil_or_floor(m, node, scope)
    for function, reader in (*READERS, (all_values, translate_all_values)):
        if value is function:
            return reader(m, node, scope)
    if is_user_function(value) and not hasattr(value, "__kind__"):
        return translate_value_returning_call(m, Callee(value, is_method=False), node, scope, False)
    if value is Missing:
        raise m.undefined_name_error(ast.copy_location(ast.Name(name), node.func))
    raise m.make_error(Diagnostic.FOREIGN_CALL, node, name=name)


def _is_struct_replace(function: object) -> bool:
    structs = sys.modules.get("msgspec.structs")  # only a specification imports it
    return structs is not None and function is structs.replace


def _translate_record_constructor(
    m: MethodContext, cls: type[Any], node: ast.Call, scope: Scope
) -> n.Expr:
    sort = m.declared.annotations.translate_record_class(cls, m.error_factory(node))
    names = [f for f, _ in sort.fields]
    pairs = [*_pair_positional_arguments(m, cls, node), *((k.arg, k.value) for k in node.keywords)]
    pairs += _default_field_values(m, cls, sort, node, {name for name, _ in pairs}, scope)
    given = dict(pairs)
    if set(given) != set(names) or len(given) != len(pairs):
        fields = ", ".join(names) or "no fields"
        raise m.make_error(Diagnostic.RECORD_FIELDS, node, record=cls.__name__, fields=fields)
    parts = tuple(translate_expression(m, given[f], scope, s) for f, s in sort.fields)
    return n.Record(sort, parts, span=m.span(node))


def _default_field_values(
    m: MethodContext,
    cls: type[Any],
    sort: ir.RecordSort,
    node: ast.Call,
    given: set[str | None],
    scope: Scope,
) -> Iterator[tuple[str, ast.expr]]:
    """Yield the default value of each field that is not given, if it is a constant or empty."""
    missing = [f for f in dataclasses.fields(cls) if f.name not in given]
    for f in missing:
        at, its, made = m.span(node), sort.field(f.name), f.default_factory
        default = inspect.signature(cls).parameters[f.name].default
        value = translate_python_constant(
            m, made() if made in (int, bool, tuple, frozenset) else default, at
        )
        if isinstance(made, CopyOf) and its is not None:
            value = translate_initial_value(m, made.value, its, at)
        is_counter = made is Counter or (isinstance(made, CopyOf) and _is_new_counter(made.value))
        if (is_counter and type(its) is CounterSort) or (
            f.name in m.declared.annotations.default_dicts[cls] and type(its) is DictSort
        ):
            value = n.SetOf((), its, span=at)
        if is_record_class(made) and its is not None:
            empty_call = ast.copy_location(ast.Call(node.func, [], []), node)
            with suppress(SpecError):
                value = try_coerce(_translate_record_constructor(m, made, empty_call, scope), its)
        if isinstance(made, OverSort) and its is not None:
            value = _translate_default_over_sort(m, made, strip_optional(its), scope, at)
        kind = next(
            (
                x
                for c, x in (
                    (list, ListSort),
                    (deque, DequeSort),
                    (set, MutableSetSort),
                    (dict, DictSort),
                )
                if made is c
            ),
            None,
        )
        if its is not None and kind is type(empty := strip_optional(its)):
            is_map = isinstance(empty, DictSort) and empty.is_map
            value = (
                None
                if is_map
                else (n.Seq if made in (list, deque) else n.SetOf)((), empty, span=at)
            )
        if value is not None:
            yield f.name, m.wrap_ir_in_ast_node(value, node)
        elif default is not inspect.Parameter.empty:
            advice = f"give the value in the call: `{cls.__name__}({f.name}=...)`"
            if is_node := is_node_class(cls):  # only the cluster model calls the class
                advice = "write an empty or constant value of its type, and fill it in on_start()"
            with suppress(Exception):  # of the user's factory
                if callable(made) and isinstance(made(), defaultdict):
                    advice = f"write `default_factory=dict` for the defaultdict; {DEFAULT_DICT}"
            if is_node:
                error = Diagnostic.NODE_CLASS.error(
                    member_span(cls, f.name) or class_span(cls),
                    cls=cls.__name__,
                    problem=f"gives {f.name} a default that cannot be translated",
                    advice=advice,
                )
                error.is_mistake = False
                raise error
            raise m.unsupported_error(node, f"the default of {cls.__name__}.{f.name}", advice)


def _is_new_counter(value: object) -> bool:
    return type(value) is Counter and not value


def _translate_default_over_sort(
    m: MethodContext, made: OverSort, sort: ir.Sort, scope: Scope, at: Span
) -> n.Expr | None:
    """Translate a default such as ``set(Id)``; return None if it does not have this sort."""
    whole = make_set_of_whole_sort(m, made.sort, at)
    x = fresh_variable(scope, "x", element_sort_of(whole), at)
    body: n.Expr = x
    if made.kind is dict:
        if type(sort) is not DictSort or sort.is_map or sort.key != x.sort:
            return None
        if (value := translate_initial_value(m, made.value, sort.value, at)) is None:
            return None
        body = n.Tuple((x, value), sort.pair_sort, span=at)
    elif sort != (MutableSetSort if made.kind is set else ir.SetSort)(x.sort):
        return None
    return n.Fold(n.FoldOp.SET, body, (make_generator(x, whole),), sort, span=at)


def _pair_positional_arguments(
    m: MethodContext, cls: type[Any], node: ast.Call
) -> list[tuple[str | None, ast.expr]]:
    """Pair each positional argument of a record with its field. **Errors** BP318 for too many."""
    names = [f.name for f in dataclasses.fields(cls) if not f.kw_only]
    if len(node.args) > len(names):
        fields = ", ".join(f.name for f in dataclasses.fields(cls)) or "no fields"
        error = m.make_error(Diagnostic.RECORD_FIELDS, node, record=cls.__name__, fields=fields)
        named = ", ".join(f"`{f.name}=...`" for f in dataclasses.fields(cls) if f.kw_only)
        raise error.advised(named and f"give the keyword-only fields by name: {named}")
    return list(zip(names, node.args, strict=False))


# ----------------------------------------------------------------------------------- methods
def is_super(m: MethodContext, node: ast.expr, scope: Scope) -> bool:
    """Return whether an expression is ``super()``. **Errors** BP221 if it has arguments."""
    match node:
        case ast.Call(func=func) if m.resolve_object(func, scope) is super:
            if (problem := _explain_invalid_super(node, scope)) is not None:
                raise m.make_error(Diagnostic.SUPER_CALL, node, method=m.name, problem=problem)
            return True
        case _:
            return False


def _explain_invalid_super(node: ast.Call, scope: Scope) -> str | None:
    if scope.comprehension:
        return "it fails inside a comprehension, so call it from a helper"
    return "it takes no arguments here" if node.args or node.keywords else None


def _translate_method_call(
    m: MethodContext, func: ast.Attribute, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate a call of an attribute: ``self.helper(...)``, ``Term.first()``,
    ``module.Record(...)`` or ``self.f.of(...)``."""
    of, name = func.value, func.attr
    if is_super(m, of, scope):
        callee, receiver = resolve_super_call(m, func, node)
        after = m.reads_after and receiver is None
        return translate_value_returning_call(m, callee, node, scope, after, receiver)
    if m.is_self(of, scope) or m.is_next_state_parameter(of, scope):
        target = resolve_method(m, name, func)
        return translate_value_returning_call(
            m, Callee(target), node, scope, m.is_next_state_parameter(of, scope) or m.reads_after
        )
    cls = m.resolve_class(of, scope)
    if cls is not None and issubclass(cls, Sort) and name == "first":
        m.expect_arguments(node, 0, "first")
        sort = m.declared.annotations.translate_sort_class(cls)
        if isinstance(sort, ir.ElementSort) and sort.ordered:
            return n.LeastElement(sort, span=m.span(node))
        raise m.no_ordering_error(node, str(sort))
    named = m.resolve_class(func, scope)
    if is_record_class(named):
        return _translate_record_constructor(m, named, node, scope)
    if cls is dict and name == "fromkeys":
        return translate_dict_fromkeys(m, node, scope, expected_dict_sort(m, node, expect))
    function = m.resolve_object(func, scope)
    is_library = any(function is x for x in LIBRARY_FUNCTIONS) or _is_struct_replace(function)
    if is_library or is_user_function(function):
        return _translate_global_call(m, ast.unparse(func), node, scope, expect)
    if cls is not None or named is not None:
        raise m.make_error(Diagnostic.FOREIGN_CALL, node, name=ast.unparse(func))
    network = resolve_network_field(m, of, scope)
    if network is None:
        return _translate_read_only_method(
            m, unwrap_with_none_check(translate_expression(m, of, scope)), func, node, scope
        )
    shown = m.show_network_type(network[0])
    if name != "of":
        raise m.unknown_operation_error(shown, name, node)
    messages = make_deliverable_messages_expr(m, network[0], of, after=network[1])
    return _translate_class_filter(m, messages, shown, node, scope)


def _translate_read_only_method(
    m: MethodContext, of: n.Expr, func: ast.Attribute, node: ast.Call, scope: Scope
) -> n.Expr:
    """Translate a call of a method that changes nothing, of a record or a collection."""
    name = func.attr
    match of.sort, name:
        case _ if inspect.isfunction(method := resolve_record_member(m, of.sort, name)):
            callee = Callee(method, False, of.sort)
            return translate_value_returning_call(m, callee, node, scope, False, func.value)
        case NamedTupleSort(), "_replace" if not node.args:
            return make_record_copy_with_keywords(m, of, node, scope)
        case _ if ir.record_alternatives(of.sort):
            raise m.unknown_operation_error(m.show_type(of), name, node).advised(
                f"define `{name}` as an ordinary method of the record; of a union, test the class "
                "first with `isinstance` or `match`"
            )
        case CounterSort(), "most_common":
            call = f"{ast.unparse(func)}(1)[0]"
            advice = (
                f"in a node's method, write `value, count = {call}` with a new name for the value; "
                "elsewhere, take the max() of its `.values()`"
            )
            raise m.unsupported_error(node, "this use of most_common()", advice)
        case DictSort(is_map=False), "get":
            return translate_dict_get(m, of, node, scope)
        case DictSort(is_map=False) | MutableSetSort(), "copy" if not (node.args or node.keywords):
            return make_dict_or_set_copy(of)
        case ListSort(), "copy" if not (node.args or node.keywords):
            return n.Slice(of, None, None, of.sort, span=m.span(node))
        case (ir.SeqSort(), "count" | "index") | (UnorderedListSort(), "count"):
            return translate_count_or_index(m, of, name, node, scope)
        case DictSort() | ir.MapSort(), "keys" | "values" | "items":
            advice = f"iterate over it, or write `list({ast.unparse(node)})`"
            raise m.unsupported_error(node, f"`.{name}()` as a value", advice)
        case ir.SetSort(), _ if name in SET_METHODS and type(of.sort) in (
            ir.SetSort,
            MutableSetSort,
        ):
            return translate_set_method(m, of, func, node, scope)
        case ListSort() | MutableSetSort() | DictSort(is_map=False), _ if name in METHODS.get(
            type(of.sort), ()
        ):
            example = f"x = {ast.unparse(node)}` first, as a statement, and then use `x"
            raise m.make_error(Diagnostic.METHOD_ON_NON_FIELD, node, method=name, example=example)
        case ((ir.SetSort() | ir.BagSort()), "of") if m.mutable_field_kind(of) or isinstance(
            of.sort, NonFieldSetSort
        ):
            return _translate_class_filter(m, of, m.show_type(of), node, scope)
        case ir.BagSort(of=element), "count":
            (argument,) = m.expect_arguments(node, 1, "count")
            given = translate_immutable_value(m, argument, scope)
            test, e = cast_with_type_test(given, element) or (
                None,
                m.coerce(given, element, argument),
            )
            m.refuse_unhashable_lookup(given.sort, argument)
            count = n.BagCount(of, e, span=m.span(node))
            if test is None:
                return count
            return n.If(
                make_type_test_evaluate_operand(given, test),
                count,
                int_literal(0, e),
                ir.INT,
                span=e.span,
            )
        case _, "add" | "discard" | "remove" | "send" | "receive":
            example = f"self.f.{name}(x)"
            raise m.make_error(Diagnostic.METHOD_ON_NON_FIELD, node, method=name, example=example)
        case _:
            raise m.unknown_operation_error(m.show_type(of), name, node)


def _translate_class_filter(
    m: MethodContext, of: n.Expr, shown: str, node: ast.Call, scope: Scope
) -> n.Expr:
    """Translate ``collection.of(Class)``, the elements that are records of one class."""
    (argument,) = m.expect_arguments(node, 1, "of")
    example = f"{ast.unparse(node.func)}(Promise)"
    record = m.resolve_record(argument, scope, name=".of()", example=example)
    if record not in ir.record_alternatives(element_sort_of(of)):
        raise m.make_error(Diagnostic.NEVER_MEMBER, argument, element=record, collection=shown)
    return n.ClassFilter(of, record, ir.SetSort(record), span=m.span(node))


# ------------------------------------------------------------------------------- whole fields
def _translate_collection_constructor(
    m: MethodContext, name: str, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate the constructor of a whole field: ``fill``, ``Map``, ``Set`` or ``Bag``."""
    span = m.span(node)
    match name, node.args, expect:
        case _ if node.keywords:
            raise m.make_error(Diagnostic.KEYWORD_ARGUMENTS, node.keywords[0].value, name=name)
        case "fill", [keys, value], ir.MapSort():
            _check_fill_keys(m, keys, expect, scope)
            return n.ConstantMap(
                translate_expression(m, value, scope, expect.value), expect, span=span
            )
        case "Map", [ast.DictComp() as comprehension], ir.MapSort():
            return translate_map_comprehension(m, comprehension, expect, scope, node)
        case "Map", [ast.Dict() as written], _:
            raise m.make_error(Diagnostic.DICT_DISPLAY, written)
        case ("Set", [], ir.SetSort() as sort) | ("Bag", [], ir.BagSort() as sort):
            if isinstance(sort, MutableSetSort):
                error = m.make_error(Diagnostic.EXPECTED, node, expected=sort, found="a Set")
                m.declared.frozen_as_mutable[span] = error.advised("write `set()`")
            return n.SetOf((), sort, span=span)
        case "Set", [values], ir.SetSort():
            return m.coerce(translate_as_set(m, values, scope, expect), expect, node)
        case _, _, None:
            raise m.make_error(Diagnostic.NESTED_STATE, node, type=name)
        case _:
            found = f"`{ast.unparse(node)}`"
            raise m.make_error(Diagnostic.EXPECTED, node, expected=expect, found=found)


def _check_assigned_to_field(m: MethodContext, name: str, node: ast.Call) -> None:
    """Raise BP107 unless the call is assigned to a whole field: a Set is not a frozenset."""
    if node not in m.whole_values:
        raise m.make_error(Diagnostic.NESTED_STATE, node, type=name)


def _check_fill_keys(m: MethodContext, keys: ast.expr, sort: ir.MapSort, scope: Scope) -> None:
    """Raise an error if the classes passed to ``fill`` are not the key sorts of the map."""
    found = []
    for part in keys.elts if isinstance(keys, ast.Tuple) else [keys]:
        m.check_global_name_defined(part, scope)
        cls = m.resolve_class(part, scope)
        if not is_sort_or_enum(cls):
            raise m.key_type_error(part, sort.key, f"`{ast.unparse(part)}`")
        found.append(m.declared.annotations.sort_of_iterable_class(cls))
    given = ir.TupleSort(tuple(found)) if isinstance(keys, ast.Tuple) else found[0]
    if given != sort.key:
        shown = str(given) if len(found) == 1 else ", ".join(map(str, found))
        raise m.key_type_error(keys, sort.key, shown)


def translate_map_comprehension(
    m: MethodContext, comp: ast.DictComp, sort: ir.MapSort, scope: Scope, node: ast.AST
) -> n.Expr:
    result, inner = translate_generators(m, comp.generators, scope)
    wanted = _key_component_sorts(sort.key)
    key = translate_expression(m, comp.key, inner)
    parts = key.items if isinstance(key, n.Tuple) else (key,)
    names = tuple(p.name for p in parts if isinstance(p, n.Var))
    over = {g.name: g.sort for g in result if isinstance(g.domain, n.WholeSort) and g.where is None}
    each_once = len(set(names)) == len(parts) == len(result) and key.sort == sort.key
    if not each_once or tuple(over.get(x) for x in names) != wanted:
        letters = "abcdefgh"[: len(wanted)]
        shown = " ".join(f"for {x} in {s}" for x, s in zip(letters, wanted, strict=False))
        keys = f"({', '.join(letters)})" if len(wanted) > 1 else letters
        example = f"Map({{{keys}: ... {shown}}})"
        raise m.make_error(Diagnostic.PARTIAL_MAP, comp, key=sort.key, example=example)
    return n.MapComprehension(
        names, translate_expression(m, comp.value, inner, sort.value), sort, span=m.span(node)
    )


def _key_component_sorts(key: ir.Sort) -> tuple[ir.Sort, ...]:
    return key.items if isinstance(key, ir.TupleSort) else (key,)
