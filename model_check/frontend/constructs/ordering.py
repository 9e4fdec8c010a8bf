"""Translate the lexicographic order of tuples, ``sorted``, and ``min`` and ``max`` by a key."""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import replace
from enum import IntEnum

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import is_cluster, roles_of
from ....spec.lang.source import text_of
from ....spec.lang.ties import is_keyed_call, source_of_sorted, tie_choices
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.object_fields import substitute
from ..analysis.unordered_sources import is_unordered_in_node
from ..builders import (
    fresh_variable,
    make_assertion,
    make_bool_literal,
    make_generator,
    make_int_literal,
    make_left_fold,
    make_let_expression,
    make_tuple,
    tuple_items,
    unwrap_from_option,
    wrap_in_option,
)  # fmt: skip
from ..coercion import join_sorts, make_nonempty_test, try_coerce, unwrap_with_none_check
from ..context import MethodContext
from ..diagnostics.special_methods import has_generated_order
from ..dispatch import register_builtin, translate_expression, translate_immutable_value
from ..python_sorts import DictSort, ListSort, is_hashable
from ..scope import Scope
from ..strict_evaluation import force_evaluation
from .collections import iterable_to_generators, translate_to_generators_and_element
from .names import make_value_of_member

__all__ = [
    "build_insertion_sort",
    "list_comparable_parts",
    "make_comparison_with_none",
    "make_lexicographic_comparison",
    "make_sequence_comparison",
    "split_key_function",
    "translate_min_max_by_key",
    "translate_nondeterministic_tie_break",
]  # fmt: skip

Key = Callable[[n.Expr], n.Expr]


def list_comparable_parts(m: MethodContext, e: n.Expr) -> list[n.Expr] | None:
    """Flatten a value to the ints and ordered elements by which Python compares it, or return None
    if it has no order."""
    if ir.is_ordered(e.sort):
        return [e]
    if e.sort == ir.BOOL:
        return [
            n.If(e, make_int_literal(1, e.span), make_int_literal(0, e.span), ir.INT, span=e.span)
        ]
    items, cls = tuple_items(e), m.declared.annotations.python_class_of_sort(e.sort)
    if cls is not None and issubclass(cls, IntEnum):
        return [*filter(None, [make_value_of_member(m, e)])] or None
    if isinstance(e.sort, ir.RecordSort) and has_generated_order(cls):
        items = tuple(n.Attr(e, name, x, span=e.span) for name, x in e.sort.fields)
    parts = [list_comparable_parts(m, x) for x in items or ()]
    return [x for part in parts for x in part or ()] if parts and None not in parts else None


def make_lexicographic_comparison(
    m: MethodContext, a: n.Expr, b: n.Expr, scope: Scope, *, strict: bool
) -> n.Expr | None:
    """Build ``a < b``, or ``a <= b``. Return None if the two have no common order."""
    if a.sort != b.sort or list_comparable_parts(m, a) is None:
        return None
    at = a.span

    def compare(left: n.Expr, right: n.Expr) -> n.Expr:
        *first, last = zip(
            list_comparable_parts(m, left) or (),
            list_comparable_parts(m, right) or (),
            strict=True,
        )
        result: n.Expr = (n.Lt if strict else n.Le)(*last, span=at)
        for x, y in reversed(first):
            tied = n.And((n.Eq(x, y, span=at), result), span=at)
            result = n.Or((n.Lt(x, y, span=at), tied), span=at)
        return result

    return make_let_expression(
        scope, a, lambda x: make_let_expression(scope, b, lambda y: compare(x, y))
    )


def make_comparison_with_none(
    m: MethodContext, a: n.Expr, b: n.Expr, scope: Scope, *, strict: bool
) -> n.Expr | None:
    """Build ``a < b``, or ``a <= b``, for tuples or records whose last item may be None, such as a
    ballot without a proposer. It is an error if that None decides. Return None for other values."""
    cls, at = m.declared.annotations.python_class_of_sort(a.sort), a.span

    def split(e: n.Expr) -> tuple[n.Expr, ...]:
        if isinstance(e.sort, ir.RecordSort) and has_generated_order(cls):
            return tuple(n.Attr(e, name, x, span=at) for name, x in e.sort.fields)
        return tuple_items(e) or ()

    match split(a) if a.sort == b.sort else ():
        case [*first, last] if first and isinstance(last.sort, ir.OptionSort):
            if not ir.is_ordered(last.sort.of) or not list_comparable_parts(m, make_tuple(*first)):
                return None
        case _:
            return None

    def compare(x: n.Expr, y: n.Expr) -> n.Expr:
        (*xs, p), (*ys, q) = split(x), split(y)
        left, right = make_tuple(*xs), make_tuple(*ys)
        by_first = make_lexicographic_comparison(m, left, right, scope, strict=True)
        assert by_first is not None
        is_less = n.Lt(unwrap_with_none_check(p), unwrap_with_none_check(q), span=at)
        by_last = n.If(
            n.Eq(p, q, span=at), make_bool_literal(not strict, at), is_less, ir.BOOL, span=at
        )
        return n.If(n.Eq(left, right, span=at), by_last, by_first, ir.BOOL, span=at)

    return make_let_expression(
        scope, a, lambda x: make_let_expression(scope, b, lambda y: compare(x, y))
    )


def make_sequence_comparison(
    m: MethodContext, a: n.Expr, b: n.Expr, scope: Scope, *, strict: bool
) -> n.Expr | None:
    """Build ``a < b``, or ``a <= b``, for two lists or two tuples of any lengths. Return None if
    they are not that, or if their items have no order."""
    sort, at = a.sort if isinstance(a.sort, ir.SeqSort) else b.sort, a.span
    left, right = try_coerce(a, sort), try_coerce(b, sort)
    if not isinstance(sort, ir.SeqSort) or left is None or right is None:
        return None
    if a.sort == sort != b.sort and type(sort) is not ir.SeqSort:
        return None
    if list_comparable_parts(m, n.Var("item", sort.of)) is None:
        return None
    given = [x.sort.of for x in (a, b) if isinstance(x.sort, ir.SeqSort)]
    given += [item.sort for x in (a, b) for item in tuple_items(x) or ()]
    if any(join_sorts(sort.of, x) not in (None, sort.of) for x in given):
        return None  # its conversion would fail at a None that Python may never compare
    i, j = (fresh_variable(scope, name, ir.INT, at) for name in "ij")

    def below(x: n.Var, end: n.Expr) -> tuple[n.Generator]:
        indices = n.Range(make_int_literal(0, at), end, ir.SeqSort(ir.INT), span=at)
        return (make_generator(x, indices),)

    def compare(x: n.Expr, y: n.Expr) -> n.Expr:
        def items(k: n.Expr) -> tuple[n.Expr, n.Expr]:
            return n.SeqItem(x, k, sort.of, span=at), n.SeqItem(y, k, sort.of, span=at)

        def agree(end: n.Expr) -> n.Expr:
            return n.Fold(n.FoldOp.ALL, n.Eq(*items(j), span=at), below(j, end), ir.BOOL, span=at)

        sizes = n.Size(x, span=at), n.Size(y, span=at)
        is_less = make_lexicographic_comparison(m, *items(i), scope, strict=True)
        assert is_less is not None
        common = below(i, n.Min(*sizes, ir.INT, span=at))
        decided = n.Fold(
            n.FoldOp.ANY, n.And((is_less, agree(i)), span=at), common, ir.BOOL, span=at
        )
        is_prefix = n.And(((n.Lt if strict else n.Le)(*sizes, span=at), agree(sizes[0])), span=at)
        return n.Or((decided, is_prefix), span=at)

    return make_let_expression(
        scope, left, lambda x: make_let_expression(scope, right, lambda y: compare(x, y))
    )


def _find_ordered_prefix(m: MethodContext, value: n.Expr) -> Key | None:
    """Return the key by which a node can order tuples such as ``(ballot, value)``, whose last items
    have no order. Python compares those only after a tie, and then raises an error unless they are
    equal. Nodes without an order do tie, so they are still refused."""
    items = tuple_items(value) or ()
    count = next((i for i, x in enumerate(items) if list_comparable_parts(m, x) is None), 0)
    if not count or not is_cluster(m.declared.protocol):
        return None
    rest = m.declared.annotations.python_class_of_sort(items[count].sort)
    if any(rest is node_types(x).id for x in roles_of(m.declared.protocol)):
        return None
    m.note_stricter()  # Python does not compare each two

    def prefix(x: n.Expr) -> n.Expr:
        first = [*(tuple_items(x) or ())][:count]
        return make_tuple(*first) if first[1:] else first[0]

    return prefix


def _make_less_than_test(
    m: MethodContext, a: n.Expr, b: n.Expr, scope: Scope, node: ast.AST
) -> n.Expr:
    result = make_lexicographic_comparison(m, a, b, scope, strict=True)
    if result is None:
        raise m.no_ordering_error(node, m.show_type(a))
    return result


def _parse_keyword_arguments(
    m: MethodContext, node: ast.Call, name: str, *known: str
) -> dict[str, ast.expr]:
    for keyword in node.keywords:
        if keyword.arg not in known:
            raise m.make_error(Diagnostic.KEYWORD_ARGUMENTS, keyword.value, name=name)
    return {k.arg or "": k.value for k in node.keywords}


def split_key_function(m: MethodContext, node: ast.expr) -> tuple[str, ast.expr]:
    """Return a name for an element, and its key: a lambda's body, or a call."""
    match node:
        case ast.Lambda(ast.arguments([], [ast.arg(name)], None, [], [], None, []), body):
            return name, body
        case ast.Name() | ast.Attribute(
            ast.Name() | ast.Attribute(ast.Name())
        ):  # see `_force_method_lookup`
            name = "the element"
            call = ast.Call(node, [ast.copy_location(ast.Name(name, ast.Load()), node)], [])
            return name, ast.copy_location(call, node)
        case _:
            raise m.unsupported_error(node, "this key", "write `key=lambda x: ...`")


def _translate_key_function(m: MethodContext, node: ast.expr | None, scope: Scope) -> Key:
    """Return the function that builds the key of an element."""
    if node is None:
        return lambda x: x
    name, body = split_key_function(m, node)

    def key_of(x: n.Expr) -> n.Expr:
        inner = scope.fork_with_binding(name, x)
        inner.comprehension = True
        return translate_expression(m, body, inner)

    return key_of


def _force_method_lookup(
    m: MethodContext, key: ast.expr | None, scope: Scope, result: n.Expr
) -> n.Expr:
    """Make ``key=x.method`` an error if ``x`` is None, even if there is no element to apply it
    to."""
    match key:
        case ast.Attribute(ast.Name(name) | ast.Attribute(ast.Name(name)) as receiver) if (
            name in scope.locals or (name == m.self_name and isinstance(receiver, ast.Attribute))
        ):
            e = translate_expression(m, receiver, scope)
            if isinstance(e.sort, ir.OptionSort):
                return force_evaluation(unwrap_with_none_check(e), result)
            return result
        case _:
            return result


def _iterable_to_single_generator(
    m: MethodContext, node: ast.expr, scope: Scope
) -> tuple[n.Generator, n.Expr, bool]:
    """Translate an iterable to one generator, its element, and whether it is ordered."""
    several = isinstance(node, ast.ListComp) and len(node.generators) > 1
    generators, value = (
        iterable_to_generators if several else translate_to_generators_and_element
    )(m, node, scope)
    ordered = all(m.is_ordered(g.domain) for g in generators)
    if len(generators) == 1:
        return generators[0], value, ordered
    at = m.span(node)  # the order of this sequence is used only if it is defined
    if not ordered:
        assert isinstance(node, ast.GeneratorExp)
        listed = ast.copy_location(ast.ListComp(node.elt, node.generators), node)
        return _iterable_to_single_generator(m, listed, scope)
    x = fresh_variable(scope, "x", value.sort, at)
    return (
        make_generator(x, n.Fold(n.FoldOp.SEQ, value, generators, ir.SeqSort(x.sort), span=at)),
        x,
        ordered,
    )


# ------------------------------------------------------------------------------------- sorted
@register_builtin("sorted")
def translate_sorted(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    if len(node.args) != 1:
        raise m.argument_count_error(node, "sorted", 1)
    return build_insertion_sort(m, node.args[0], node, scope)


def _first_item(e: n.Expr) -> n.Expr:
    return (tuple_items(e) or (e,))[0]


def _is_distinct(e: n.Expr, rounds: n.Generator) -> bool:
    """Return whether an expression is the element of a set, or the key of a dict."""
    x = n.Var(rounds.name, rounds.sort)
    if isinstance(rounds.domain.sort, DictSort):
        return e == _first_item(x)
    return e == x and isinstance(rounds.domain.sort, ir.SetSort)


def _breaks_all_ties(key: n.Expr, value: n.Expr, rounds: n.Generator) -> bool:
    """Return whether rounds with equal keys have equal values."""
    match key:
        case _ if key == value or _is_distinct(key, rounds):
            return True
        case n.TupleItem(n.Tuple(items), i):
            return _breaks_all_ties(items[i], value, rounds)
        case n.Sub(n.Literal(), negated):
            return _breaks_all_ties(negated, value, rounds)
        case _:
            return type(key) is n.Tuple and any(
                _breaks_all_ties(x, value, rounds) for x in key.items
            )


def _refuse_equal_keys(
    rounds: n.Generator, value: n.Expr, key_of: Key, scope: Scope
) -> n.Generator:
    """Make it an error if two rounds have different values with the same key."""
    at, name = rounds.span, scope.names.fresh("other")
    own, other = n.Var(rounds.name, rounds.sort, span=at), n.Var(name, rounds.sort, span=at)
    each = replace(rounds, name=name, where=rounds.where and substitute(rounds.where, own, other))
    its = substitute(value, own, other)
    is_same = n.Implies(
        n.Eq(key_of(value), key_of(its), span=at), n.Eq(value, its, span=at), span=at
    )
    check = make_assertion(
        scope, n.Fold(n.FoldOp.ALL, is_same, (each,), ir.BOOL, span=at), at
    ).value
    tests = (check,) if rounds.where is None else (rounds.where, check)
    return replace(rounds, where=n.And(tests, span=at) if tests[1:] else check)


def build_insertion_sort(
    m: MethodContext, values: ast.expr, node: ast.Call, scope: Scope
) -> n.Expr:
    """Build a stable insertion sort of ``values``, with the keywords of the call ``node``."""
    given, at = _parse_keyword_arguments(m, node, "sorted", "key", "reverse"), m.span(node)
    rounds, value, ordered = _iterable_to_single_generator(m, values, scope)
    key_of = _translate_key_function(m, given.get("key"), scope)
    if "key" not in given and list_comparable_parts(m, value) is None:
        if (items := tuple_items(value)) and _is_distinct(items[0], rounds):
            key_of = _first_item  # so Python never compares the other items
        elif prefix := _find_ordered_prefix(m, value):
            key_of, rounds = prefix, _refuse_equal_keys(rounds, value, prefix, scope)
    may_tie = "key" in given and not ordered and not _breaks_all_ties(key_of(value), value, rounds)
    if may_tie and not is_unordered_in_node(m, source_of_sorted(m.node, node), scope):
        advice = (
            "sort the keys themselves, as in `sorted(key(x) for x in ...)`: ties keep that order"
        )
        raise m.make_error(
            Diagnostic.ORDER_DEPENDENT,
            node,
            name="sorted",
            values=text_of(m.span(values))
            if m.method in m.declared.annotations.normal_forms
            else ast.unparse(values),
            advice=advice,
        )
    reverse = given.get("reverse", ast.Constant(False))
    if not isinstance(reverse, ast.Constant) or type(reverse.value) is not bool:
        raise m.unsupported_error(reverse, "this value of `reverse`", "write True or False")
    descending = reverse.value
    sort = m.declared.annotations.note_python_sort_used(ListSort(value.sort))

    def insert(done: n.Expr, x: n.Expr, key: n.Expr) -> n.Expr:
        def part(*, after: bool) -> n.Expr:
            y = fresh_variable(scope, "other", sort.of, at)
            pair = (key_of(y), key) if descending else (key, key_of(y))
            later = _make_less_than_test(m, *pair, scope, node)
            each = make_generator(y, done, later if after else n.Not(later, span=at))
            return n.Fold(n.FoldOp.SEQ, y, (each,), sort, span=at)

        start = n.Concat(part(after=False), n.Seq((x,), sort, span=at), sort, span=at)
        return n.Concat(start, part(after=True), sort, span=at)

    def step(done: n.Expr) -> n.Expr:
        return make_let_expression(
            scope,
            value,
            lambda x: make_let_expression(scope, key_of(x), lambda key: insert(done, x, key)),
        )

    if may_tie:
        rounds = _refuse_equal_keys(rounds, value, key_of, scope)
    result = make_left_fold(scope, n.Seq((), sort, span=at), rounds, step)
    result = _force_method_lookup(m, given.get("key"), scope, result)
    return n.Slice(result, None, None, sort, span=at)


# --------------------------------------------------------------------------------- min and max
def translate_min_max_by_key(m: MethodContext, name: str, node: ast.Call, scope: Scope) -> n.Expr:
    """Translate ``min`` or ``max`` of tuples, or by a key. The first of several best ones wins."""
    given, at = _parse_keyword_arguments(m, node, name, "key", "default"), m.span(node)
    if not node.args or (len(node.args) > 1 and "default" in given):
        raise m.make_error(Diagnostic.MIN_MAX, node, name=name)
    values = (
        ast.copy_location(ast.Tuple(node.args, ast.Load()), node) if node.args[1:] else node.args[0]
    )
    rounds, value, ordered = _iterable_to_single_generator(m, values, scope)
    if "key" in given and not ordered and m.is_node_method:
        advice = f"give {name}() a set or dict, its `.values()`, or a comprehension over one"
        raise m.make_error(
            Diagnostic.ORDER_DEPENDENT, node, name=name, values=ast.unparse(values), advice=advice
        )
    if "key" in given and not ordered:
        advice = (
            f"take the best key first, `top = {name}(<key of x> for x in ...)`; then use `top`, or "
            "make the element a parameter of the action, and require that it is among the values "
            "and that its key is `top`"
        )
        raise m.make_error(
            Diagnostic.ORDER_DEPENDENT, node, name=name, values=ast.unparse(values), advice=advice
        )
    key_of = _translate_key_function(m, given.get("key"), scope)
    if "key" not in given and (prefix := _find_ordered_prefix(m, value)):
        key_of, rounds = prefix, _refuse_equal_keys(rounds, value, prefix, scope)
    x = fresh_variable(scope, "x", value.sort, at)
    entry = make_tuple(x, key_of(x))
    new, sort = fresh_variable(scope, "keyed", entry.sort, at), ir.OptionSort(entry.sort)

    def step(best: n.Expr) -> n.Expr:
        keys = [
            n.TupleItem(e, 1, entry.items[1].sort, span=at)
            for e in (unwrap_from_option(best, entry.sort), new)
        ]
        # Python compares keys only from the second element on, so one alone may be None.
        a, b = map(unwrap_with_none_check, keys if name == "max" else reversed(keys))
        wins = n.Or((n.IsNone(best, span=at), _make_less_than_test(m, a, b, scope, node)), span=at)
        kept = n.If(wins, wrap_in_option(new), best, sort, span=at)
        return n.LetIn(x.name, value, n.LetIn(new.name, entry, kept, sort, span=at), sort, span=at)

    def element_of(best: n.Expr) -> n.Expr:
        return n.TupleItem(unwrap_from_option(best, entry.sort), 0, value.sort, span=at)

    found = make_left_fold(scope, n.Literal(None, sort, span=at), rounds, step)
    found = _force_method_lookup(m, given.get("key"), scope, found)
    if any(isinstance(x, ast.Starred) for x in node.args):
        # If this leaves only one argument, Python tries to iterate over it.
        second = n.SeqItem(rounds.domain, make_int_literal(1, at), rounds.sort, span=at)
        found = force_evaluation(second, found)
    if "default" not in given:
        return element_of(found)
    default = translate_immutable_value(m, given["default"], scope)
    common = m.declared.annotations.join(value.sort, default.sort) or value.sort

    def or_else(other: n.Expr, best: n.Expr) -> n.Expr:
        there = m.coerce(element_of(best), common, node)
        return n.If(n.IsNone(best, span=at), other, there, common, span=at)

    fitted = m.coerce(default, common, given["default"])
    return make_let_expression(
        scope, fitted, lambda other: make_let_expression(scope, found, lambda x: or_else(other, x))
    )


def translate_nondeterministic_tie_break(
    m: MethodContext, node: ast.Call, scope: Scope
) -> tuple[list[n.Stmt], n.Expr] | None:
    """Translate a call whose result the action chooses among ties (see ``spec/lang/ties``), or
    return None if this is not one."""
    ties = tie_choices(m.declared.protocol, m.method) if m.choices is not None else ()
    tie = next(
        (x for x in ties if x.position == (node.lineno, node.col_offset) and is_keyed_call(node)),
        None,
    )
    if tie is None or m.choices is None:
        return None
    at = m.span(node)
    for name, local in scope.locals.items():
        if local.needs_domain:
            raise m.missing_domain_error(name, local.expr.sort, at)
    rounds, value, ordered = _iterable_to_single_generator(m, node.args[0], scope)
    result, sort = (
        m.declared.annotations.translate_value_type(tie.annotation, m.error_factory(node)),
        value.sort,
    )
    if not is_hashable(sort):
        advice = f"write `k = {ast.unparse(node.func)}(d, key=lambda k: ...)`, and then use `d[k]`"
        raise m.unsupported_error(node, "a choice among mutable objects", advice)
    if ordered or result != (ir.OptionSort(sort) if tie.has_default else sort):
        advice = "assign the values, and the result, to names that are not used otherwise"
        raise m.unsupported_error(node, "this choice among ties", advice)
    values = fresh_variable(scope, "candidates", ir.SetSort(sort), at)
    tie = tie._replace(call=node)  # the method may be in its normal form
    key_of = _translate_key_function(m, tie.key, scope)
    best = n.Var(tie.name, result, span=at)
    other, any_ = (fresh_variable(scope, x, sort, at) for x in ("other", "x"))
    keys = key_of(unwrap_from_option(best, sort) if tie.has_default else best), key_of(other)
    a, b = keys if m.resolve_object(node.func, scope) is max else reversed(keys)
    beaten = n.Fold(
        n.FoldOp.ANY,
        _make_less_than_test(m, a, b, scope, node),
        (make_generator(other, values),),
        ir.BOOL,
        span=at,
    )
    # Python evaluates every key, and raises an error if there is no element.
    each = make_let_expression(scope, key_of(any_), lambda _: make_int_literal(0, at))
    checked: n.Expr = n.Fold(
        n.FoldOp.SUM if tie.has_default else n.FoldOp.MAX,
        each,
        (make_generator(any_, values),),
        ir.INT,
        span=at,
    )
    checked = _force_method_lookup(m, tie.key, scope, checked)
    domain: n.Expr = values
    if tie.has_default:
        optional = ir.SetSort(result)
        some = n.Fold(
            n.FoldOp.SET, wrap_in_option(any_), (make_generator(any_, values),), optional, span=at
        )
        none = n.SetOf((n.Literal(None, result, span=at),), optional, span=at)
        domain = n.If(make_nonempty_test(values), some, none, optional, span=at)
    m.choices.append(n.Parameter(tie.name, result, drawn=True, span=at))
    return [
        n.Let(values.name, n.Fold(n.FoldOp.SET, value, (rounds,), values.sort, span=at), span=at),
        n.Let(scope.names.fresh("checked"), checked, span=at),
        n.Choose(best.name, result, domain, span=at),
        n.Require(n.Not(beaten, span=at), span=at),
    ], best
