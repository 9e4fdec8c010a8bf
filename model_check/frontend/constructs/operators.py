"""Translate boolean operators, comparisons, arithmetic and conditional expressions.

:data:`ON_VALUES` maps a binary operator and the sort of its operands to the IR node.
"""

from __future__ import annotations

import ast
from collections.abc import Callable
from enum import Enum

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import NEVER, ordered, subsort
from ..coercion import (
    coerced,
    element_of,
    is_open,
    join,
    only_of,
    present,
    show_sort,
    some,
    taken_for,
    widened,
)
from ..facts import facts_of
from ..method import Method
from ..reading import boolean, expr, expression, is_set, no_set, operand, truth_of
from ..scope import Scope
from ..strictness import after_evaluating, may_fail, strict_test
from .displays import domain_of, set_of
from .networks import network_field, receivable

__all__ = ["SIGNS", "equal", "is_none"]

SIGNS: dict[type[ast.AST], str] = {
    ast.Lt: "<", ast.LtE: "<=", ast.Gt: ">", ast.GtE: ">=",
    ast.Add: "+", ast.Sub: "-", ast.Mult: "*", ast.Div: "/", ast.FloorDiv: "//", ast.Mod: "%",
    ast.Pow: "**", ast.BitOr: "|", ast.BitAnd: "&", ast.BitXor: "^", ast.LShift: "<<",
    ast.RShift: ">>", ast.MatMult: "@",
}  # fmt: skip

ON_VALUES: dict[tuple[type[ast.operator], type[ir.Sort]], Callable[..., n.Expr]] = {
    (ast.Add, ir.IntSort): n.Add,
    (ast.Sub, ir.IntSort): n.Sub,
    (ast.Mult, ir.IntSort): n.Mul,
    (ast.FloorDiv, ir.IntSort): n.Div,
    (ast.Mod, ir.IntSort): n.Mod,
    (ast.Add, ir.SeqSort): n.Concat,
    (ast.BitOr, ir.SetSort): n.UnionOf,
    (ast.BitAnd, ir.SetSort): n.Intersect,
    (ast.Sub, ir.SetSort): n.Minus,
}


# ----------------------------------------------------------------------------------- booleans
@expression(ast.BoolOp)
def boolop(m: Method, node: ast.BoolOp, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    conjunction = isinstance(node.op, ast.And)
    operands, parts = [], []
    for value in node.values:
        operands.append(operand(m, value, scope))
        parts.append(truth_of(m, operands[-1], value))
        facts = facts_of(m, value, scope, conjunction)
        if facts is None:
            break  # the remaining operands are never evaluated; mypy skips them too
        scope = scope.with_narrowed(facts)
    made = (n.And if conjunction else n.Or)(tuple(parts), span=m.span(node))
    *first, last = operands
    if last.sort == ir.BOOL and not m.is_truth_only(last):
        m.ends_in_bool[id(made)] = made
    # `(xs and b) or c` gives its first operand only if that is true, and then it is the bool `b`.
    dual = n.Or if conjunction else n.And
    first = [x for x in first if not (isinstance(x, dual) and id(x) in m.ends_in_bool)]
    return m.as_truth(made, [*first, last])


@expression(ast.UnaryOp)
def unary(m: Method, node: ast.UnaryOp, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    span = m.span(node)
    match node.op:
        case ast.Not():
            return n.Not(boolean(m, node.operand, scope), span=span)
        case ast.USub():
            e = expr(m, node.operand, scope, ir.INT)
            if isinstance(e, n.Literal) and isinstance(e.value, int):
                return n.Literal(-e.value, ir.INT, span=span)
            return n.Sub(n.Literal(0, ir.INT, span=span), e, span=span)
        case op:
            sign = "~" if isinstance(op, ast.Invert) else "+"
            raise m.outside(node, f"the operator `{sign}` before a value")


@expression(ast.IfExp)
def conditional(m: Method, node: ast.IfExp, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    """Translate ``then if test else orelse``, converting both branches to one sort."""
    test = boolean(m, node.test, scope)
    parts = []
    for truth, value in ((True, node.body), (False, node.orelse)):
        facts = facts_of(m, node.test, scope, truth)
        if facts is not None:
            no_set(m, value, scope)
            parts.append(m.value(operand(m, value, scope.with_narrowed(facts), expect), value))
            m.used_as_value.update(x.name for x in parts if isinstance(x, n.Var))
    then, orelse = parts[0], parts[-1]  # the same, if the other is never evaluated
    sort = join(then.sort, orelse.sort) or _sequence_of_both(then, orelse)
    if sort is None:
        raise m.fail(Diagnostic.BRANCHES_DIFFER, node, left=then.sort, right=orelse.sort)
    then, orelse = m.coerce(then, sort, node), m.coerce(orelse, sort, node)
    made = n.If(test, then, orelse, sort, span=m.span(node))
    return m.as_truth(made, filter(m.is_truth_only, parts))


def _sequence_of_both(*branches: n.Expr) -> ir.Sort | None:
    """Return the common sequence sort of tuples of different lengths, like ``()`` and
    ``(0, 1)``."""
    sort: ir.Sort | None = ir.SeqSort(NEVER)
    for e in branches:
        for part in [ir.SeqSort(x.sort) for x in e.items] if isinstance(e, n.Tuple) else [e.sort]:
            sort = None if sort is None else join(sort, part)
    return sort


# -------------------------------------------------------------------------------- comparisons
@expression(ast.Compare)
def compare(m: Method, node: ast.Compare, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    pairs = zip(node.ops, [node.left, *node.comparators], node.comparators, strict=False)
    parts = tuple(_comparison(m, op, left, right, scope, node) for op, left, right in pairs)
    return parts[0] if len(parts) == 1 else n.And(parts, span=m.span(node))


def _comparison(
    m: Method, op: ast.cmpop, left: ast.expr, right: ast.expr, scope: Scope, node: ast.AST
) -> n.Expr:
    span = m.span(node)
    if isinstance(op, ast.Is | ast.IsNot):
        if not (isinstance(right, ast.Constant) and right.value is None):
            raise m.fail(Diagnostic.IS_NOT_NONE, node)
    a = expr(m, left, scope)
    match op:
        case ast.In() | ast.NotIn():
            test = _membership(m, m.value(a, left), right, scope, node)
            _check_container(m, (left, a), right, scope)
        case ast.Is() | ast.IsNot():
            test = is_none(a)
        case ast.Eq() | ast.NotEq():
            test = equal(m, a, expr(m, right, scope), node)
        case _:
            return _order(m, op, (left, a), (right, expr(m, right, scope)), node)
    return n.Not(test, span=span) if isinstance(op, ast.NotIn | ast.IsNot | ast.NotEq) else test


def _order(
    m: Method, op: ast.cmpop, left: tuple[ast.expr, n.Expr], right: tuple[ast.expr, n.Expr],
    node: ast.AST,
) -> n.Expr:  # fmt: skip
    """Translate ``<``, ``<=``, ``>`` or ``>=`` on ints, elements of a total order, or sets."""
    (left_node, a), (right_node, b) = left, right
    if isinstance(a.sort, ir.SetSort) and isinstance(b.sort, ir.SetSort):
        a, b = m.fixed(a, left_node, SIGNS[type(op)]), m.fixed(b, right_node, SIGNS[type(op)])
        sort = join(a.sort, b.sort)
        if sort is None:
            raise m.no_order(node, show_sort(a.sort), show_sort(b.sort))
        a, b = m.coerce(a, sort, left_node), m.coerce(b, sort, right_node)
        make: Callable[..., n.Expr] = n.Within if isinstance(op, ast.LtE | ast.GtE) else _proper
    else:
        a, b = present(a), present(b)
        if a.sort != b.sort or not ordered(a.sort):
            raise m.no_order(node, m.shown(a), m.shown(b))
        make = n.Lt if isinstance(op, ast.Lt | ast.Gt) else n.Le
    return make(*((b, a) if isinstance(op, ast.Gt | ast.GtE) else (a, b)), span=m.span(node))


def _proper(a: n.Expr, b: n.Expr, span: Span) -> n.Expr:
    differ = n.Not(n.Eq(a, b, span=span), span=span)
    return n.And((n.Within(a, b, span=span), differ), span=span)


def is_none(e: n.Expr) -> n.Expr:
    if isinstance(e, n.Literal) and e.value is None:
        return n.Literal(True, ir.BOOL, span=e.span)
    if not isinstance(e.sort, ir.OptionSort):
        false = n.Literal(False, ir.BOOL, span=e.span)
        tested = isinstance(widened(e), n.Unwrap)  # an earlier test has evaluated it
        return false if tested else after_evaluating(e, false)
    match e:
        case n.If(test=n.IsNone() as test, then=n.Literal(value=None), orelse=n.Some(of=of)) if (
            widened(of) == present(test.of)
        ):
            return test  # an optional union that was narrowed
        case _:
            return n.IsNone(e, span=e.span)


def equal(m: Method, a: n.Expr, b: n.Expr, node: ast.AST) -> n.Expr:
    for x, y in ((a, b), (b, a)):
        if isinstance(x, n.Literal) and x.value is None:
            return is_none(y)
    sort = join(a.sort, b.sort)
    for x, y in ((a, b), (b, a)):  # a tuple literal compared with a sequence
        if sort is None and isinstance(x.sort, ir.SeqSort) and isinstance(y, n.Tuple):
            sort = x.sort if coerced(y, x.sort) is not None else None
    left = coerced(a, sort) if sort is not None else None
    right = coerced(b, sort) if sort is not None else None
    if left is None or right is None or m.changing(a) != m.changing(b):
        raise m.fail(Diagnostic.INCOMPARABLE, node, left=m.shown(a), right=m.shown(b))
    return n.Eq(left, right, span=m.span(node))


def _check_container(
    m: Method, left: tuple[ast.expr, n.Expr], right: ast.expr, scope: Scope
) -> None:
    """Refuse the tests ``left in right`` for which Python raises a TypeError."""
    node, e = left
    if network_field(m, right, scope) is not None:
        no_set(m, node, scope)  # a set is unhashable
    elif is_set(node, scope) and not isinstance(right, ast.Tuple):
        if isinstance(domain_of(m, right, scope).sort, ir.BagSort):
            no_set(m, node, scope)
    cls = m.class_of(right, scope)
    if cls is not None and issubclass(cls, Enum) and isinstance(e.sort, ir.OptionSort):
        advice = f"write `{ast.unparse(node)} is not None`: Python 3.11 raises a TypeError for None"
        raise m.outside(right, "looking for an optional value in an enumeration", advice)


def _membership(m: Method, e: n.Expr, right: ast.expr, scope: Scope, node: ast.AST) -> n.Expr:
    """Translate ``e in right``."""
    span = m.span(node)
    network = network_field(m, right, scope)
    written = isinstance(right, ast.Tuple) and right.elts
    collection = set_of(m, right, written, scope) if written else domain_of(m, right, scope)
    element = element_of(collection)
    none = isinstance(e, n.Literal) and e.value is None
    if join(e.sort, element) is None or (none and not isinstance(element, ir.OptionSort)):
        shown = m.shown(collection) if network is None else m.shown_network(network[0])
        raise m.fail(Diagnostic.NEVER_MEMBER, node, element=e.sort, collection=shown)
    if is_open(element):
        never = after_evaluating(collection, n.Literal(False, ir.BOOL, span=span))  # `in ()`
        return after_evaluating(e, never)
    taken = (None, e) if ir.records_of(e.sort) and ir.records_of(element) else taken_for(e, element)
    each = n.Var(f"each {element}", element, span=span)
    among = (n.Generator(each.name, element, collection, None, span=span),)
    if taken is None:  # the sorts have no common value
        found = n.Fold(n.Op.ANY, equal(m, e, each, node), among, ir.BOOL, span=span)
        return after_evaluating(e, found)
    test, inside = taken
    here: n.Expr = n.In(inside, collection, span=span)
    if network is not None:
        here = receivable(m, network[0], inside, right, span, after=network[1])
    if test is None:
        return here
    test = strict_test(e, test)
    if network is None and may_fail(collection):
        evaluated = n.Fold(
            n.Op.ANY, n.Literal(False, ir.BOOL, span=span), among, ir.BOOL, span=span
        )
        # The collection's errors occur either way.
        return n.If(test, here, evaluated, ir.BOOL, span=span)
    return n.And((test, here), span=span)


# --------------------------------------------------------------------------------- arithmetic
def _right_side(a: n.Expr, op: ast.operator, b: n.Expr, expect: ir.Sort | None) -> n.Expr:
    """Convert the right operand towards the sort of the left one, without changing the result."""
    sort = expect if element_of(a) == NEVER else a.sort
    if not isinstance(sort, ir.SeqSort | ir.SetSort):
        return b
    common: ir.Sort | None = sort
    if isinstance(b.sort, ir.TupleSort):
        for item in b.sort.items:
            common = common and join(common, ir.SeqSort(item))
    else:
        common = join(sort, b.sort)
    if common is None or common == sort:
        return coerced(b, sort) or b
    if isinstance(op, ast.Sub | ast.BitAnd) and isinstance(b.sort, ir.SetSort):
        if a.sort != sort or not subsort(sort, common):
            return only_of(b, sort) or b
    elif expect is not None and some(expect) == sort:  # all of it must be of that sort anyway
        common = sort
    return coerced(b, common) or b


@expression(ast.BinOp)
def binop(m: Method, node: ast.BinOp, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    sign = SIGNS[type(node.op)]
    a = present(m.fixed(expr(m, node.left, scope), node.left, sign))
    b = m.fixed(expr(m, node.right, scope), node.right, sign)
    if isinstance(a.sort, ir.SeqSort | ir.SetSort):
        b = _right_side(a, node.op, present(b), expect)
    b = present(b)
    sort = a.sort
    if isinstance(sort, ir.SeqSort | ir.SetSort) and type(sort) is type(b.sort):
        common = join(sort, b.sort)
        if common is None:
            raise m.fail(Diagnostic.EXPECTED, node.right, expected=sort, found=b.sort)
        a, b = m.coerce(a, common, node.left), m.coerce(b, common, node.right)
    make = ON_VALUES.get((type(node.op), type(a.sort)))
    if make is not None and type(a.sort) is type(b.sort):
        if a.sort == ir.INT:
            return make(a, b, span=m.span(node))
        wider = join(a.sort, b.sort) if make in (n.Concat, n.UnionOf) else None
        return make(a, b, wider or a.sort, span=m.span(node))
    if isinstance(sort, ir.SeqSort) and isinstance(node.op, ast.Add):
        raise m.fail(Diagnostic.EXPECTED, node.right, expected=sort, found=b.sort)
    raise m.fail(Diagnostic.ARITHMETIC, node, operator=sign, left=a.sort, right=b.sort)
