"""Translate boolean operators, comparisons, arithmetic and conditional expressions.

:data:`BINARY_OPERATORS` maps a binary operator and the sort of its operands to the IR node.
"""

from __future__ import annotations

import ast
from collections.abc import Callable
from enum import Enum
from functools import partial

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import NEVER, is_ordered, is_subsort
from ...ir.walk import may_raise_error
from ..analysis.aliasing import is_mutable_set
from ..analysis.narrowing import narrow_by_test
from ..analysis.stand_ins import refuse_inexact_equality
from ..builders import (
    bool_to_int,
    fresh_variable,
    make_generator,
    make_int_literal,
    make_let_expression,
)
from ..coercion import (
    COLLECTIONS,
    cast_with_type_test,
    element_sort_of,
    has_unknown_element_sort,
    join_sorts,
    make_filter_to_element_sort,
    show_sort,
    strip_narrowing,
    strip_optional,
    try_coerce,
    unwrap_optional,
    unwrap_with_none_check,
)
from ..context import MethodContext
from ..dict_encoding import is_dict_of_values, make_dict_union
from ..dispatch import (
    TranslatedIterable,
    make_truthiness_test,
    refuse_mutable_set,
    register_expression,
    translate_condition,
    translate_expression,
    translate_value_or_condition,
)
from ..python_sorts import (
    CounterSort,
    DequeSort,
    ListSort,
    MutableSetSort,
    UnorderedListSort,
    mutable_part_sorts,
    reinterpret_as_sort,
)
from ..scope import Scope
from ..strict_evaluation import force_evaluation, make_type_test_evaluate_operand
from .collections import (
    iteration_to_collection,
    translate_iteration_source,
    translate_set_elements,
)
from .dicts import translate_key_membership
from .division import clear_denominator
from .lists import concatenate_unordered_lists
from .networks import make_receivable_test, resolve_network_field
from .ordering import (
    make_comparison_with_none,
    make_lexicographic_comparison,
    make_sequence_comparison,
)
from .powers import translate_power
from .record_operators import translate_own_comparison, translate_own_operator

__all__ = ["SIGNS", "make_equality_test", "make_is_none_test"]

SIGNS: dict[type[ast.AST], str] = {
    ast.Lt: "<", ast.LtE: "<=", ast.Gt: ">", ast.GtE: ">=",
    ast.Add: "+", ast.Sub: "-", ast.Mult: "*", ast.Div: "/", ast.FloorDiv: "//", ast.Mod: "%",
    ast.Pow: "**", ast.BitOr: "|", ast.BitAnd: "&", ast.BitXor: "^", ast.LShift: "<<",
    ast.RShift: ">>", ast.MatMult: "@",
}  # fmt: skip

BINARY_OPERATORS: dict[tuple[type[ast.operator], type[ir.Sort]], Callable[..., n.Expr]] = {
    (ast.Add, ir.IntSort): n.Add,
    (ast.Sub, ir.IntSort): n.Sub,
    (ast.Mult, ir.IntSort): n.Mul,
    (ast.FloorDiv, ir.IntSort): n.Div,
    (ast.Mod, ir.IntSort): n.Mod,
    (ast.Add, ir.SeqSort): n.Concat,
    (ast.Add, ListSort): n.Concat,
    (ast.Add, DequeSort): n.Concat,
    (ast.BitOr, ir.SetSort): n.UnionOf,
    (ast.BitAnd, ir.SetSort): n.Intersect,
    (ast.Sub, ir.SetSort): n.SetMinus,
}


# ----------------------------------------------------------------------------------- booleans
@register_expression(ast.BoolOp)
def translate_and_or(
    m: MethodContext, node: ast.BoolOp, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    conjunction = isinstance(node.op, ast.And)
    operands: list[n.Expr] = []
    parts: list[n.Expr] = []
    for value in node.values:
        operands.append(translate_value_or_condition(m, value, scope))
        if value is node.values[-1] and not conjunction:
            if (chosen := _choose_first_true_operand(m, node, operands, parts, expect)) is not None:
                return chosen
        parts.append(make_truthiness_test(m, operands[-1], value))
        facts = narrow_by_test(m, value, scope, conjunction)
        if facts is None:
            break  # the remaining operands are never evaluated; mypy skips them too
        scope = scope.fork_with_narrowings(facts)
    result = (n.And if conjunction else n.Or)(tuple(parts), span=m.span(node))
    *first, last = operands
    if last.sort == ir.BOOL and not m.is_usable_only_as_condition(last):
        m.ends_in_bool[id(result)] = result
    # `(xs and b) or c` gives its first operand only if that is true, and then it is the bool `b`.
    dual = n.Or if conjunction else n.And
    first = [x for x in first if not (isinstance(x, dual) and id(x) in m.ends_in_bool)]
    return m.mark_usable_only_as_condition(result, [*first, last])


def _choose_first_true_operand(
    m: MethodContext,
    node: ast.BoolOp,
    operands: list[n.Expr],
    tests: list[n.Expr],
    expect: ir.Sort | None,
) -> n.Expr | None:
    """Translate ``optional or default`` as a value; return None for any other ``or``."""
    *first, result = operands
    sort: ir.Sort | None = result.sort
    for e in first:
        is_optional = isinstance(e.sort, ir.OptionSort)
        join = m.declared.annotations.join
        sort = join(sort, strip_optional(e.sort)) if sort and is_optional else None
    if sort is None or mutable_part_sorts(sort):
        return None
    inner = strip_optional(sort)
    if not isinstance(inner, ir.ElementSort | ir.EnumSort | ir.IntSort | ir.TupleSort):
        if not ir.record_alternatives(inner):
            return None
    if isinstance(sort, ir.OptionSort) and expect in (None, ir.BOOL):
        return None  # a condition, which has a simpler form
    for e, test in reversed(list(zip(first, tests, strict=True))):
        then, orelse = m.coerce(unwrap_optional(e), sort, node), m.coerce(result, sort, node)
        result = n.If(test, then, orelse, sort, span=m.span(node))
    return result


@register_expression(ast.UnaryOp)
def translate_unary_operator(
    m: MethodContext, node: ast.UnaryOp, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    span = m.span(node)
    match node.op:
        case ast.Not():
            return n.Not(translate_condition(m, node.operand, scope), span=span)
        case ast.USub():
            e = translate_expression(m, node.operand, scope, ir.INT)
            if isinstance(e, n.Literal) and isinstance(e.value, int):
                return n.Literal(-e.value, ir.INT, span=span)
            return n.Sub(n.Literal(0, ir.INT, span=span), e, span=span)
        case op:
            sign = "~" if isinstance(op, ast.Invert) else "+"
            raise m.unsupported_error(node, f"the operator `{sign}` before a value")


@register_expression(ast.IfExp)
def translate_conditional(
    m: MethodContext, node: ast.IfExp, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate ``then if test else orelse``, converting both branches to one sort."""
    test = translate_condition(m, node.test, scope)
    parts = []
    for truth, value in ((True, node.body), (False, node.orelse)):
        facts = narrow_by_test(m, node.test, scope, truth)
        if facts is not None:
            if expect is None:
                refuse_mutable_set(m, value, scope)
            parts.append(
                m.require_immutable(
                    translate_value_or_condition(
                        m, value, scope.fork_with_narrowings(facts), expect
                    ),
                    value,
                )
            )
            m.used_as_value.update(x.name for x in parts if isinstance(x, n.Var))
    then, orelse = parts[0], parts[-1]  # the same, if the other is never evaluated
    sort = m.declared.annotations.join(then.sort, orelse.sort)
    sort = sort or _common_sequence_sort(then, orelse)
    if sort is None and any(isinstance(x.sort, UnorderedListSort) for x in parts):
        raise m.unsupported_error(
            node,
            "a conditional expression that gives a list in no defined order",
            "compute the result in each branch, as in `max(x) if x else max(y)`",
        )
    if sort is None:
        raise m.make_error(Diagnostic.BRANCHES_DIFFER, node, left=then.sort, right=orelse.sort)
    then, orelse = m.coerce(then, sort, node), m.coerce(orelse, sort, node)
    result = n.If(test, then, orelse, sort, span=m.span(node))
    return m.mark_usable_only_as_condition(result, filter(m.is_usable_only_as_condition, parts))


def _common_sequence_sort(*branches: n.Expr) -> ir.Sort | None:
    """Return the common sequence sort of tuples of different lengths, like ``()`` and
    ``(0, 1)``."""
    sort: ir.Sort | None = ir.SeqSort(NEVER)
    for e in branches:
        for part in [ir.SeqSort(x.sort) for x in e.items] if isinstance(e, n.Tuple) else [e.sort]:
            sort = None if sort is None else join_sorts(sort, part)
    return sort


# -------------------------------------------------------------------------------- comparisons
@register_expression(ast.Compare)
def translate_comparison_chain(
    m: MethodContext, node: ast.Compare, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    pairs = zip(node.ops, [node.left, *node.comparators], node.comparators, strict=False)
    parts = tuple(
        _translate_comparison(m, op, left, right, scope, node) for op, left, right in pairs
    )
    return parts[0] if len(parts) == 1 else n.And(parts, span=m.span(node))


def _translate_comparison(
    m: MethodContext, op: ast.cmpop, left: ast.expr, right: ast.expr, scope: Scope, node: ast.AST
) -> n.Expr:
    span = m.span(node)
    if not isinstance(op, ast.In | ast.NotIn | ast.Is | ast.IsNot):
        left, right = clear_denominator(m, op, left, right, scope)
    a = translate_expression(m, left, scope)
    match op:
        case ast.In() | ast.NotIn():
            test = _translate_membership(m, m.require_immutable(a, left), right, scope, node)
            _refuse_membership_type_errors(m, (left, a), right, scope)
        case ast.Is() | ast.IsNot() if isinstance(right, ast.Constant) and right.value is None:
            test = make_is_none_test(a)
        case ast.Is() | ast.IsNot():
            b, sort = translate_expression(m, right, scope), strip_optional(a.sort)
            is_unique = sort == ir.BOOL or (
                isinstance(sort, ir.EnumSort) and sort.name != ir.STRINGS
            )
            if isinstance(sort, ir.UnionSort) and isinstance(b.sort, ir.EnumSort):
                is_unique = b.sort.name != ir.STRINGS
            if not is_unique:  # only of these is there one object for each value
                raise m.make_error(Diagnostic.IS_NOT_NONE, node)
            test = make_equality_test(m, a, b, node)
        case ast.Eq() | ast.NotEq():
            test = make_equality_test(m, a, translate_expression(m, right, scope), node)
        case _:
            return _translate_order_comparison(
                m, op, (left, a), (right, translate_expression(m, right, scope)), scope, node
            )
    return n.Not(test, span=span) if isinstance(op, ast.NotIn | ast.IsNot | ast.NotEq) else test


def _translate_order_comparison(
    m: MethodContext, op: ast.cmpop, left: tuple[ast.expr, n.Expr], right: tuple[ast.expr, n.Expr],
    scope: Scope, node: ast.AST,
) -> n.Expr:  # fmt: skip
    """Translate ``<``, ``<=``, ``>`` or ``>=`` on ints, elements of a total order, tuples
    or sets."""
    (left_node, a), (right_node, b) = left, right
    a, b = _retype_set_as_frozenset(a), _retype_set_as_frozenset(b)
    if type(a.sort) is ir.SetSort and type(b.sort) is ir.SetSort:
        a, b = (
            m.require_immutable_operand(a, left_node, SIGNS[type(op)]),
            m.require_immutable_operand(b, right_node, SIGNS[type(op)]),
        )
        sort = join_sorts(a.sort, b.sort)
        if sort is None:
            raise m.no_ordering_error(node, show_sort(a.sort), show_sort(b.sort))
        a, b = m.coerce(a, sort, left_node), m.coerce(b, sort, right_node)
        make: Callable[..., n.Expr] = (
            n.IsSubset if isinstance(op, ast.LtE | ast.GtE) else _make_proper_subset_test
        )
    else:
        a, b = unwrap_optional(a), unwrap_optional(b)
        if test := translate_own_comparison(m, op, a, b, node, scope):
            return test
        if isinstance(a.sort, ir.TupleSort | ir.RecordSort | ir.EnumSort | ir.SeqSort):
            low, high = (b, a) if isinstance(op, ast.Gt | ast.GtE) else (a, b)
            strict = isinstance(op, ast.Lt | ast.Gt)
            for compare in (
                make_lexicographic_comparison,
                make_comparison_with_none,
                make_sequence_comparison,
            ):
                if test := compare(m, low, high, scope, strict=strict):
                    return test
        if a.sort != b.sort or not is_ordered(a.sort):
            raise m.no_ordering_error(node, m.show_type(a), m.show_type(b))
        make = n.Lt if isinstance(op, ast.Lt | ast.Gt) else n.Le
    return make(*((b, a) if isinstance(op, ast.Gt | ast.GtE) else (a, b)), span=m.span(node))


def _retype_set_as_frozenset(e: n.Expr) -> n.Expr:
    """Treat a ``set`` as a frozenset, as comparisons and operators do."""
    return (
        reinterpret_as_sort(e, ir.SetSort(e.sort.of)) if isinstance(e.sort, MutableSetSort) else e
    )


def _make_proper_subset_test(a: n.Expr, b: n.Expr, span: Span) -> n.Expr:
    differ = n.Not(n.Eq(a, b, span=span), span=span)
    return n.And((n.IsSubset(a, b, span=span), differ), span=span)


def make_is_none_test(e: n.Expr) -> n.Expr:
    if isinstance(e, n.Literal) and e.value is None:
        return n.Literal(True, ir.BOOL, span=e.span)
    if not isinstance(e.sort, ir.OptionSort):
        false = n.Literal(False, ir.BOOL, span=e.span)
        # An earlier test has evaluated a narrowed name. `next(...)` and the like check on the spot.
        tested = isinstance(inner := strip_narrowing(e), n.Unwrap) and not inner.passed_on
        return false if tested else force_evaluation(e, false)
    match e:
        case n.If(test=n.IsNone() as test, then=n.Literal(value=None), orelse=n.Some(of=of)) if (
            strip_narrowing(of) == unwrap_optional(test.of)
        ):
            return test  # an optional union that was narrowed
        case _:
            return n.IsNone(e, span=e.span)


def make_equality_test(m: MethodContext, a: n.Expr, b: n.Expr, node: ast.AST) -> n.Expr:
    for x, y in ((a, b), (b, a)):
        if isinstance(x, n.Literal) and x.value is None:
            return make_is_none_test(y)
    refuse_inexact_equality(m, a.sort, b.sort, node)
    if any(isinstance(strip_optional(x.sort), UnorderedListSort) for x in (a, b)):
        raise m.unsupported_error(
            node,
            "comparing a list in no defined order",
            "compare `len(...)`, `set(...)` or `sorted(...)` of it",
        )
    if any(isinstance(strip_optional(x.sort), CounterSort) for x in (a, b)):
        raise m.unsupported_error(node, "comparing a Counter", "compare its counts")
    if not any(isinstance(x.sort, ir.OptionSort) for x in (a, b)):
        a, b = _retype_set_as_frozenset(a), _retype_set_as_frozenset(b)
    sort = m.declared.annotations.join(a.sort, b.sort)
    for x, y in ((a, b), (b, a)):  # a tuple literal compared with a sequence
        if sort is None and isinstance(x.sort, ir.SeqSort) and isinstance(y, n.Tuple):
            sort = _common_sequence_sort(x, y) or x.sort
    left = try_coerce(a, sort) if sort is not None else None
    right = try_coerce(b, sort) if sort is not None else None
    if left is None or right is None or m.mutable_field_kind(a) != m.mutable_field_kind(b):
        raise m.make_error(Diagnostic.INCOMPARABLE, node, left=m.show_type(a), right=m.show_type(b))
    return n.Eq(left, right, span=m.span(node))


def _refuse_membership_type_errors(
    m: MethodContext, left: tuple[ast.expr, n.Expr], right: ast.expr, scope: Scope
) -> None:
    """Refuse the tests ``left in right`` for which Python raises a TypeError."""
    node, e = left
    if resolve_network_field(m, right, scope) is not None:
        refuse_mutable_set(m, node, scope)  # a set is unhashable
    elif is_mutable_set(node, scope) and not isinstance(right, ast.Tuple):
        found = translate_iteration_source(m, right, scope)
        if (
            isinstance(found.domain.sort, ir.BagSort)
            or found.keys_of
            or isinstance(right, ast.Call)
        ):
            refuse_mutable_set(m, node, scope)
    cls = m.resolve_class(right, scope)
    if cls is not None and issubclass(cls, Enum) and isinstance(e.sort, ir.OptionSort):
        advice = f"write `{ast.unparse(node)} is not None`: Python 3.11 raises a TypeError for None"
        raise m.unsupported_error(right, "looking for an optional value in an enumeration", advice)


def _refuse_unhashable(
    m: MethodContext, e: n.Expr, right: ast.expr, found: TranslatedIterable, node: ast.AST
) -> None:
    """Refuse ``e in right`` if Python hashes ``e``, or its key, and that can raise a TypeError."""
    sort = strip_optional(e.sort)
    match right, found.domain.sort, sort:
        case ast.Call(ast.Attribute(_, "items")), _, ir.TupleSort(items=[key, _]):
            m.refuse_unhashable_lookup(key, node)
        case _, ir.SetSort(), MutableSetSort():
            pass  # Python looks for the equal frozenset
        case _, ir.SetSort() | ir.BagSort(), _ if found.element(x := n.Var("x", found.sort)) is x:
            m.refuse_unhashable_lookup(sort, node)
        case _:
            pass


def _fill_in_unknown_element_sort(
    m: MethodContext, collection: n.Expr, sought: ir.Sort, node: ast.expr
) -> n.Expr:
    """Give elements such as ``(1, None)`` or ``()`` the sort of the value that is sought."""
    assert isinstance(collection.sort, COLLECTIONS)
    element = join_sorts(sought, collection.sort.of)
    if element is not None and not has_unknown_element_sort(element):
        if (result := try_coerce(collection, type(collection.sort)(element))) is not None:
            return result
    example = f"name: ... = {ast.unparse(node)}"
    raise m.make_error(Diagnostic.EMPTY_COLLECTION_TYPE, node, example=example)


def _translate_membership(
    m: MethodContext, e: n.Expr, right: ast.expr, scope: Scope, node: ast.AST
) -> n.Expr:
    """Translate ``e in right``."""
    span = m.span(node)
    network = resolve_network_field(m, right, scope)
    written = isinstance(right, ast.Tuple) and right.elts
    collection: n.Expr
    if own := translate_own_operator(m, "__contains__", right, [e], scope):
        return make_truthiness_test(m, own, right)
    if written:
        collection = translate_set_elements(m, right, written, scope)
    elif (iteration := translate_iteration_source(m, right, scope)).keys_of is not None:
        return translate_key_membership(m, iteration.keys_of, e, scope, node)[0]
    else:
        collection = iteration_to_collection(m, iteration, scope)
        _refuse_unhashable(m, e, right, iteration, node)
    element = element_sort_of(collection)
    if isinstance(e, n.Tuple) and type(element) is ir.SeqSort:
        e = try_coerce(e, element) or e
    refuse_inexact_equality(m, e.sort, element, node)
    none = isinstance(e, n.Literal) and e.value is None
    if join_sorts(e.sort, element) is None or (none and not isinstance(element, ir.OptionSort)):
        shown = m.show_type(collection) if network is None else m.show_network_type(network[0])
        raise m.make_error(Diagnostic.NEVER_MEMBER, node, element=e.sort, collection=shown)
    if element == NEVER:
        never = force_evaluation(collection, n.Literal(False, ir.BOOL, span=span))  # `in ()`
        return force_evaluation(e, never)
    if has_unknown_element_sort(element):
        collection = _fill_in_unknown_element_sort(m, collection, e.sort, right)
        element = element_sort_of(collection)
    taken = (
        (None, e)
        if ir.record_alternatives(e.sort) and ir.record_alternatives(element)
        else cast_with_type_test(e, element)
    )
    each = n.Var(f"each {element}", element, span=span)
    among = (n.Generator(each.name, element, collection, None, span=span),)
    if taken is None:  # the sorts have no common value
        found = n.Fold(
            n.FoldOp.ANY, make_equality_test(m, e, each, node), among, ir.BOOL, span=span
        )
        return force_evaluation(e, found)
    test, inside = taken
    here: n.Expr = n.In(inside, collection, span=span)
    if network is not None:
        here = make_receivable_test(m, network[0], inside, right, span, after=network[1])
    if test is None:
        return here
    test = make_type_test_evaluate_operand(e, test)
    if network is None and may_raise_error(collection):
        evaluated = n.Fold(
            n.FoldOp.ANY, n.Literal(False, ir.BOOL, span=span), among, ir.BOOL, span=span
        )
        # The collection's errors occur either way.
        return n.If(test, here, evaluated, ir.BOOL, span=span)
    return n.And((test, here), span=span)


# --------------------------------------------------------------------------------- arithmetic
def _coerce_right_operand(a: n.Expr, op: ast.operator, b: n.Expr, expect: ir.Sort | None) -> n.Expr:
    """Convert the right operand towards the sort of the left one, without changing the result."""
    sort = expect if element_sort_of(a) == NEVER else a.sort
    if not isinstance(sort, ir.SeqSort | ir.SetSort):
        return b
    common: ir.Sort | None = sort
    if isinstance(b.sort, ir.TupleSort):
        for item in b.sort.items:
            common = common and join_sorts(common, ir.SeqSort(item))
    else:
        common = join_sorts(sort, b.sort)
    if common is None or common == sort:
        return try_coerce(b, sort) or b
    if isinstance(op, ast.Sub | ast.BitAnd) and isinstance(b.sort, ir.SetSort):
        if a.sort != sort or not is_subsort(sort, common):
            return make_filter_to_element_sort(b, sort) or b
    elif (
        expect is not None and strip_optional(expect) == sort
    ):  # all of it must be of that sort anyway
        common = sort
    return try_coerce(b, common) or b


@register_expression(ast.BinOp)
def translate_binary_operator(
    m: MethodContext, node: ast.BinOp, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    sign = SIGNS[type(node.op)]
    a = unwrap_with_none_check(
        m.require_immutable_operand(translate_expression(m, node.left, scope), node.left, sign)
    )
    b = m.require_immutable_operand(translate_expression(m, node.right, scope), node.right, sign)
    if type(a.sort) is ir.SeqSort and isinstance(node.right, ast.List | ast.ListComp):
        raise m.make_error(Diagnostic.LIST_DISPLAY, node.right)
    for items, count in ((a, b), (b, a)) if isinstance(node.op, ast.Mult) else ():
        if isinstance(items, n.Seq) and count.sort == ir.INT and items.items:
            if expect is not None and has_unknown_element_sort(items.sort):
                items = try_coerce(items, strip_optional(expect)) or items  # noqa: PLW2901
            assert isinstance(items, n.Seq)
            return _translate_sequence_repetition(m, items, count, node, scope)
    if isinstance(node.op, ast.Add) and (joined := concatenate_unordered_lists(m, a, b, scope)):
        return joined
    if power := translate_power(m, node, a, b, scope):
        return power
    if isinstance(node.op, ast.BitOr) and is_dict_of_values(a.sort) and a.sort == b.sort:
        return make_dict_union(m, a, b, scope, m.span(node))
    if isinstance(a.sort, MutableSetSort):  # the result is a new set
        result = _make_binary_operation_node(m, node, _retype_set_as_frozenset(a), b, None)
        return reinterpret_as_sort(result, MutableSetSort(element_sort_of(result)))
    if a.sort == b.sort == ir.BOOL and isinstance(node.op, ast.BitAnd | ast.BitOr | ast.BitXor):
        return make_let_expression(scope, b, partial(_combine_bools, node.op, a, at=m.span(node)))
    if isinstance(node.op, ast.Add | ast.Sub | ast.Mult) and {a.sort, b.sort} == {ir.INT, ir.BOOL}:
        a, b = (bool_to_int(x) if x.sort == ir.BOOL else x for x in (a, b))
    return _make_binary_operation_node(m, node, a, b, expect)


def _combine_bools(op: ast.operator, a: n.Expr, b: n.Expr, at: Span) -> n.Expr:
    if isinstance(op, ast.BitXor):
        return n.Not(n.Eq(a, b, span=at), span=at)
    return (n.And if isinstance(op, ast.BitAnd) else n.Or)((a, b), span=at)


def _translate_sequence_repetition(
    m: MethodContext, items: n.Seq, count: n.Expr, node: ast.BinOp, scope: Scope
) -> n.Expr:
    """Translate ``[x] * count``."""
    at = m.span(node)
    if len(items.items) != 1 or has_unknown_element_sort(items.sort):
        raise m.unsupported_error(node, "this repetition", "write `[x for _ in range(n)]`")
    m.refuse_repeated_mutable_object(items.items[0], node.left, "`[... for _ in range(n)]`")
    times = make_generator(
        fresh_variable(scope, "i", ir.INT, at),
        n.Range(make_int_literal(0, at), count, ir.SeqSort(ir.INT), span=at),
    )
    return make_let_expression(
        scope, items.items[0], lambda x: n.Fold(n.FoldOp.SEQ, x, (times,), items.sort, span=at)
    )


def _make_binary_operation_node(
    m: MethodContext, node: ast.BinOp, a: n.Expr, b: n.Expr, expect: ir.Sort | None
) -> n.Expr:
    sign, b = SIGNS[type(node.op)], _retype_set_as_frozenset(unwrap_with_none_check(b))
    if isinstance(a.sort, ir.SeqSort | ir.SetSort):
        b = _coerce_right_operand(a, node.op, b, expect)
    b = unwrap_optional(b)
    sort = a.sort
    if isinstance(sort, ir.SeqSort | ir.SetSort) and type(sort) is type(b.sort):
        common = join_sorts(sort, b.sort)
        if common is None:
            raise m.make_error(Diagnostic.EXPECTED, node.right, expected=sort, found=b.sort)
        a, b = m.coerce(a, common, node.left), m.coerce(b, common, node.right)
    if isinstance(node.op, ast.BitXor) and type(a.sort) is type(b.sort) is ir.SetSort:
        at, both = m.span(node), join_sorts(a.sort, b.sort) or a.sort
        either, shared = n.UnionOf(a, b, both, span=at), n.Intersect(a, b, a.sort, span=at)
        return n.SetMinus(either, shared, both, span=at)
    make = BINARY_OPERATORS.get((type(node.op), type(a.sort)))
    if make is not None and type(a.sort) is type(b.sort):
        if a.sort == ir.INT:
            return make(a, b, span=m.span(node))
        wider = join_sorts(a.sort, b.sort) if make in (n.Concat, n.UnionOf) else None
        return make(a, b, wider or a.sort, span=m.span(node))
    if isinstance(sort, ir.SeqSort) and isinstance(node.op, ast.Add):
        raise m.make_error(Diagnostic.EXPECTED, node.right, expected=sort, found=b.sort)
    raise m.make_error(Diagnostic.ARITHMETIC, node, operator=sign, left=a.sort, right=b.sort)
