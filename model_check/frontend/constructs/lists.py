"""Translate lists, and the built-in functions that build or iterate over sequences."""

from __future__ import annotations

import ast
import itertools
from collections.abc import Callable
from dataclasses import replace

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import SpecError
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.walk import map_children
from ..analysis.stand_ins import refuse_inexact_equality
from ..builders import (
    fresh_variable,
    make_assertion,
    make_generator,
    make_int_literal,
    make_left_fold,
    make_let_expression,
    make_tuple,
    tuple_items,
    unwrap_from_option,
    widen_to_sort,
    wrap_in_option,
)
from ..coercion import (
    has_unknown_element_sort,
    join_sorts,
    strip_optional,
    try_coerce,
)
from ..context import MethodContext
from ..diagnostics.advice import advise_on_unordered_list
from ..dispatch import (
    Keep,
    TranslatedIterable,
    register_builtin,
    register_expression,
    register_iterator_function,
    translate_expression,
    translate_immutable_value,
)
from ..python_sorts import (
    DictSort,
    ListSort,
    MutableSetSort,
    UnorderedListSort,
    mutable_part_sorts,
    reinterpret_as_sort,
)
from ..scope import Scope
from .builtins import translate_as_set
from .collections import translate_iteration_source, translate_to_generators_and_element

__all__ = [
    "concatenate_unordered_lists",
    "make_indexed_iterable",
    "translate_count_or_index",
    "translate_iterable_to_list",
    "translate_ordered_iterable",
    "translate_padded",
    "translate_pairs_of_sequence",
    "unordered_combinations_error",
]


def _expected_element_sort(
    m: MethodContext, node: ast.expr, expect: ir.Sort | None
) -> ir.Sort | None:
    sort = expect and strip_optional(expect)
    if type(sort) is ir.SeqSort:
        raise m.make_error(Diagnostic.LIST_DISPLAY, node)
    return sort.of if isinstance(sort, ListSort) else None


@register_expression(ast.List)
def translate_list_display(
    m: MethodContext, node: ast.List, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    inner, at = _expected_element_sort(m, node, expect), m.span(node)
    parts = [
        _translate_starred(m, x.value, scope, inner)
        if isinstance(x, ast.Starred)
        else n.Seq((e := translate_immutable_value(m, x, scope, inner),), ListSort(e.sort), span=at)
        for x in node.elts
    ]
    if any(isinstance(x.sort, UnorderedListSort) for x in parts):
        whole, *others = sorted(parts, key=lambda x: isinstance(x.sort, ListSort))
        for part in others:
            if (joined := concatenate_unordered_lists(m, whole, part, scope)) is None:
                raise m.make_error(Diagnostic.EXPECTED, node, expected=whole.sort, found=part.sort)
            whole = joined
        return whole
    sort: ir.Sort = m.declared.annotations.note_python_sort_used(ListSort(inner or ir.NEVER))
    for x, part in zip(node.elts, parts, strict=True):
        if (common := join_sorts(sort, part.sort)) is None:
            raise m.make_error(Diagnostic.EXPECTED, x, expected=sort, found=part.sort)
        sort = common
    result: n.Expr = n.Seq((), sort, span=at)
    for x, part in zip(node.elts, parts, strict=True):
        fitted = m.coerce(part, sort, x)
        if isinstance(result, n.Seq) and isinstance(fitted, n.Seq):
            result = n.Seq(result.items + fitted.items, sort, span=at)
        else:
            result = n.Concat(result, fitted, sort, span=at)
    return result


def _translate_starred(
    m: MethodContext, node: ast.expr, scope: Scope, inner: ir.Sort | None
) -> n.Expr:
    """Only a list that is stored, and so has an expected sort, needs an order."""
    if isinstance(node, ast.List | ast.Tuple):
        return translate_list_display(
            m, ast.copy_location(ast.List(node.elts, ast.Load()), node), scope, None
        )
    if inner is not None:
        return translate_ordered_iterable(m, node, scope)
    return translate_iterable_to_list(m, node, scope, None)


@register_expression(ast.ListComp)
def translate_list_comprehension(
    m: MethodContext, node: ast.ListComp, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    return translate_iterable_to_list(m, node, scope, _expected_element_sort(m, node, expect))


def translate_iterable_to_list(
    m: MethodContext, node: ast.expr, scope: Scope, inner: ir.Sort | None
) -> n.Expr:
    """Build a new list of the elements of a comprehension or iterable, ordered or not."""
    generators, value = translate_to_generators_and_element(m, node, scope, inner)
    at, use = m.span(node), m.declared.annotations.note_python_sort_used
    variables = [n.Var(g.name, g.sort, span=at) for g in generators]
    if all(m.is_ordered(g.domain) for g in generators):
        sort = use(ListSort(inner or value.sort))
        if [value] == variables and generators[0].where is None:
            if type(whole := generators[0].domain) is not n.Range and whole.sort in (
                sort,
                ir.SeqSort(sort.of),
            ):
                return n.Slice(whole, None, None, sort, span=at)
        return n.Fold(n.FoldOp.SEQ, value, generators, sort, span=at)
    if inner is not None or has_unknown_element_sort(value.sort):
        unordered = next(g.domain for g in generators if not m.is_ordered(g.domain))
        error = m.make_error(Diagnostic.TUPLE_FROM_SET, node, type=m.format_domain_type(unordered))
        raise error.advised(None if inner is None else advise_on_unordered_list(inner))
    generators, value = _iterate_by_position(generators, value, scope)
    variables = [n.Var(g.name, g.sort, span=at) for g in generators]
    is_keys = isinstance(generators[0].domain.sort, DictSort) and not generators[1:]
    is_keys &= value == n.TupleItem(variables[0], 0, value.sort)
    row = value if is_keys or [value] == variables else make_tuple(*variables, value)
    return n.Fold(
        n.FoldOp.SET, row, generators, use(UnorderedListSort(value.sort, row.sort)), span=at
    )


def _iterate_by_position(
    generators: tuple[n.Generator, ...], value: n.Expr, scope: Scope
) -> tuple[tuple[n.Generator, ...], n.Expr]:
    """Let generators range over the indices of their sequences, which tell equal items apart."""
    items: dict[str, n.Expr] = {}

    def with_items(e: n.Expr) -> n.Expr:
        if isinstance(e, n.Var) and e.name in items:
            return reinterpret_as_sort(items[e.name], e.sort)
        return map_children(with_items, e) if items else e

    result = []
    for g in generators:
        own = replace(g, domain=with_items(g.domain))
        if isinstance(g.domain.sort, ir.SeqSort) and not isinstance(g.domain, n.Range):
            i = fresh_variable(scope, "i", ir.INT, g.span)
            items[g.name] = n.SeqItem(own.domain, i, g.sort, span=g.span)
            own = make_generator(
                i, make_indexed_iterable(n.Size(own.domain, span=g.span), lambda x: x).domain
            )
        result.append(replace(own, where=g.where and with_items(g.where)))
    return tuple(result), with_items(value)


def concatenate_unordered_lists(
    m: MethodContext, a: n.Expr, b: n.Expr, scope: Scope
) -> n.Expr | None:
    """Translate ``a + b`` for two lists of which one has no defined order; None for other operands.

    A row of the result has the element's row in ``a`` or else in ``b``, and then the element.
    """
    at, sides = a.span, []
    if UnorderedListSort not in (type(a.sort), type(b.sort)):
        return None
    for one, other in ((a, b), (b, a)):
        if one == n.Seq((), ListSort(ir.NEVER)):
            return other
    for e in (a, b):
        if isinstance(e.sort, UnorderedListSort):
            x = fresh_variable(scope, "row", e.sort.row, at)
            value = x if e.sort.row == e.sort.of else (tuple_items(x) or (x,))[-1]
            sides.append((make_generator(x, e), make_tuple(x, value), value))
        elif type(e.sort) is ListSort:
            x = fresh_variable(scope, "i", ir.INT, at)
            indices = n.Range(
                make_int_literal(0, at), n.Size(e, span=at), ir.SeqSort(ir.INT), span=at
            )
            value = n.SeqItem(e, x, e.sort.of, span=at)
            sides.append((make_generator(x, indices), make_tuple(x, value), value))
        else:
            return None
    (left, left_key, left_value), (right, right_key, right_value) = sides
    common = join_sorts(left_value.sort, right_value.sort)
    fitted = [y for e in (left_value, right_value) if common and (y := try_coerce(e, common))]
    if common is None or len(fitted) < 2 or mutable_part_sorts(common):
        return None
    left_value, right_value = (widen_to_sort(scope, x, common) for x in fitted)
    no_left, no_right = (
        n.Literal(None, ir.OptionSort(k.sort), span=at) for k in (left_key, right_key)
    )
    first = make_tuple(wrap_in_option(left_key), no_right, left_value)
    second = make_tuple(no_left, wrap_in_option(right_key), right_value)
    sort = m.declared.annotations.note_python_sort_used(
        UnorderedListSort(left_value.sort, first.sort)
    )
    return n.UnionOf(
        n.Fold(n.FoldOp.SET, first, (left,), sort, span=at),
        n.Fold(n.FoldOp.SET, second, (right,), sort, span=at),
        sort,
        span=at,
    )


def translate_ordered_iterable(
    m: MethodContext, node: ast.expr, scope: Scope, inner: ir.Sort | None = None
) -> n.Expr:
    """Translate an iterable that must be ordered to a new list of its elements."""
    if isinstance(node, ast.List | ast.Tuple):
        display = ast.copy_location(ast.List(node.elts, ast.Load()), node)
        listed = translate_list_display(m, display, scope, inner and ListSort(inner))
        if isinstance(listed.sort, UnorderedListSort):
            raise m.make_error(Diagnostic.TUPLE_FROM_SET, node, type="the source of this list")
        return listed
    result = translate_iterable_to_list(m, node, scope, inner)
    if isinstance(result, n.Fold) and result.op is n.FoldOp.SET:
        unordered = next(g.domain for g in result.generators if not m.is_ordered(g.domain))
        raise m.make_error(Diagnostic.TUPLE_FROM_SET, node, type=m.format_domain_type(unordered))
    return result


@register_builtin("list")
def translate_list_call(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    if not node.args and not node.keywords:
        return translate_list_display(
            m, ast.copy_location(ast.List([], ast.Load()), node), scope, expect
        )
    (argument,) = m.expect_arguments(node, 1, "list")
    return translate_iterable_to_list(m, argument, scope, _expected_element_sort(m, node, expect))


def translate_padded(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate ``padded(filler, count, rest)`` as ``(filler,) * count + rest``."""
    filler, count, rest = m.expect_arguments(node, 3, "padded")
    single = ast.copy_location(ast.Tuple([filler], ast.Load()), filler)
    padding = ast.copy_location(ast.BinOp(single, ast.Mult(), count), node)
    whole = ast.copy_location(ast.BinOp(padding, ast.Add(), rest), node)
    return translate_expression(m, whole, scope, expect)


@register_builtin("set")
def translate_set_call(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    wanted = expect and strip_optional(expect)
    sort = ir.SetSort(wanted.of if isinstance(wanted, MutableSetSort) else ir.NEVER)
    e: n.Expr = n.SetOf((), sort, span=m.span(node))
    if node.args or node.keywords:
        (argument,) = m.expect_arguments(node, 1, "set")
        e = translate_as_set(m, argument, scope, None if sort.of == ir.NEVER else sort)
        e = e if sort.of == ir.NEVER else m.coerce(e, sort, argument)
    assert isinstance(e.sort, ir.SetSort)
    if not isinstance(e, n.SetOf | n.Fold):  # a copy, and not the same object
        e = n.UnionOf(e, n.SetOf((), e.sort, span=e.span), e.sort, span=e.span)
    assert isinstance(e.sort, ir.SetSort)
    return reinterpret_as_sort(
        e, m.declared.annotations.note_python_sort_used(MutableSetSort(e.sort.of))
    )


# ---------------------------------------------------------------------------------- iterators
def _translate_to_length_and_lookup(
    m: MethodContext, node: ast.expr, scope: Scope, keep: Keep
) -> tuple[n.Expr, Callable[[n.Expr], n.Expr]]:
    """Return the length of an ordered iterable, and a function that gives its element at an
    index."""
    found = translate_iteration_source(m, node, scope, keep)
    items, at = found.domain, m.span(node)
    if not m.is_ordered(items):
        raise m.make_error(Diagnostic.TUPLE_FROM_SET, node, type=m.format_domain_type(items))
    if isinstance(items, n.WholeSort):
        x = fresh_variable(scope, "x", found.sort, at)
        items = n.Fold(n.FoldOp.SEQ, x, (make_generator(x, items),), ir.SeqSort(x.sort), span=at)
    kept = keep(items)
    return n.Size(kept, span=at), lambda i: found.element(n.SeqItem(kept, i, found.sort, span=at))


def make_indexed_iterable(
    length: n.Expr, element: Callable[[n.Expr], n.Expr]
) -> TranslatedIterable:
    """Iterate over the elements at the indices below a length."""
    indices = n.Range(
        make_int_literal(0, length.span), length, ir.SeqSort(ir.INT), span=length.span
    )
    return TranslatedIterable(indices, ir.INT, element)


@register_iterator_function(enumerate)
def translate_enumerate(
    m: MethodContext, node: ast.Call, scope: Scope, keep: Keep
) -> TranslatedIterable:
    given = [*node.args, *(k.value for k in node.keywords if k.arg == "start")]
    if not node.args or len(given) > 2 or len(given) != len(node.args) + len(node.keywords):
        raise m.argument_count_error(node, "enumerate", 2)
    length, element = _translate_to_length_and_lookup(m, given[0], scope, keep)
    if len(given) == 1:
        return make_indexed_iterable(length, lambda i: make_tuple(i, element(i)))
    start = keep(translate_expression(m, given[1], scope, ir.INT))
    length = make_let_expression(scope, start, lambda _: length)
    return make_indexed_iterable(
        length, lambda i: make_tuple(n.Add(i, start, span=i.span), element(i))
    )


@register_iterator_function(zip)
def translate_zip(m: MethodContext, node: ast.Call, scope: Scope, keep: Keep) -> TranslatedIterable:
    match node.keywords:
        case [] | [ast.keyword("strict", ast.Constant(bool()))] if len(node.args) > 1:
            parts = [_translate_to_length_and_lookup(m, x, scope, keep) for x in node.args]
        case _:
            advice = "give it two or more sequences"
            raise m.unsupported_error(node, "this call of zip()", advice)
    length = parts[0][0]
    for other, _ in parts[1:]:
        length = n.Min(length, other, ir.INT, span=m.span(node))
    if any(ast.unparse(x.value) == "True" for x in node.keywords):
        m.note_stricter()  # Python tests the lengths only when it comes to the end of one
        at = m.span(node)
        same = tuple(n.Eq(parts[0][0], x, span=at) for x, _ in parts[1:])
        check = make_assertion(scope, n.And(same, span=at) if same[1:] else same[0], at)
        length = n.LetIn(check.name, check.value, length, ir.INT, span=at)
    return make_indexed_iterable(
        length, lambda i: make_tuple(*(element(i) for _, element in parts))
    )


@register_iterator_function(reversed)
def translate_reversed(
    m: MethodContext, node: ast.Call, scope: Scope, keep: Keep
) -> TranslatedIterable:
    (argument,) = m.expect_arguments(node, 1, "reversed")
    called = m.resolve_object(argument.func, scope) if isinstance(argument, ast.Call) else None
    is_iterator = any(called is x for x in (enumerate, zip, reversed, itertools.combinations))
    if is_iterator or m.resolve_class(argument, scope) is not None:
        advice = f"write `reversed(list({ast.unparse(argument)}))`"
        raise m.unsupported_error(argument, "reversing what is not a sequence", advice)
    length, element = _translate_to_length_and_lookup(m, argument, scope, keep)
    last = n.Sub(length, make_int_literal(1, length.span), span=length.span)
    return make_indexed_iterable(length, lambda i: element(n.Sub(last, i, span=i.span)))


@register_iterator_function(range)
def translate_stepped_range(
    m: MethodContext, node: ast.Call, scope: Scope, keep: Keep
) -> TranslatedIterable:
    """Translate ``range(start, stop, step)``, whose step is a number other than 0."""
    given, at = m.expect_arguments(node, 3, "range"), m.span(node)
    start, stop, step = (translate_expression(m, x, scope, ir.INT) for x in given)
    if not isinstance(step, n.Literal) or not step.value:
        raise m.unsupported_error(given[2], "this step", "write a number other than 0")
    start, size = keep(start), abs(step.value)
    length: n.Expr = n.Sub(stop, start, span=at) if step.value > 0 else n.Sub(start, stop, span=at)
    if size > 1:
        length = n.Div(
            n.Add(length, make_int_literal(size - 1, at), span=at),
            make_int_literal(size, at),
            span=at,
        )
    return make_indexed_iterable(length, lambda i: n.Add(start, n.Mul(i, step, span=at), span=at))


def translate_pairs_of_sequence(
    m: MethodContext, node: ast.Call, scope: Scope
) -> TranslatedIterable:
    """Translate ``combinations(xs, 2)``. For the pairs of a set, see :mod:`.pair_quantifiers`."""
    source = node.args[0]
    if not m.is_ordered(translate_iteration_source(m, source, scope).domain):
        raise unordered_combinations_error(m, node)
    (length, element), at = (
        _translate_to_length_and_lookup(m, source, scope, lambda e: e),
        m.span(node),
    )
    i, j = (fresh_variable(scope, x, ir.INT, at) for x in "ij")
    first = n.Range(make_int_literal(0, at), length, ir.SeqSort(ir.INT), span=at)
    both = (
        make_generator(i, first),
        make_generator(j, replace(first, low=n.Add(i, make_int_literal(1, at), span=at))),
    )
    pair = make_tuple(element(i), element(j))
    return TranslatedIterable(
        n.Fold(n.FoldOp.SEQ, pair, both, ir.SeqSort(pair.sort), span=at), pair.sort
    )


def unordered_combinations_error(m: MethodContext, node: ast.Call) -> SpecError:
    """Build the error for a use of the pairs of a set that may depend on their order."""
    xs = ast.unparse(node.args[0])
    advice = (
        f"write `all(... for a, b in {ast.unparse(node)})` if swapping the two changes nothing; "
        f"otherwise `for a in {xs}` and `for b in {xs}`, which also pairs each with itself"
    )
    return m.make_error(
        Diagnostic.ORDER_DEPENDENT, node, name="combinations", values=xs, advice=advice
    )


# ----------------------------------------------------------------------------------- searches
@register_builtin("next")
def translate_next(
    m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    """Translate ``next(... for ... if ...)``, which evaluates nothing after the first element."""
    source, *other = m.expect_arguments(node, 2 if len(node.args) > 1 else 1, "next")
    if not isinstance(source, ast.GeneratorExp) or len(source.generators) > 1:
        advice = "write `next(x for x in ... if ...)` with one `for`, or choose with a parameter"
        raise m.unsupported_error(source, "this argument of next()", advice)
    (g,), value = translate_to_generators_and_element(m, source, scope)
    if not m.is_ordered(g.domain):
        advice = "write `the(...)` if there is exactly one, or choose one with an action parameter"
        values = ast.unparse(source.generators[0].iter)
        raise m.make_error(
            Diagnostic.ORDER_DEPENDENT, node, name="next", values=values, advice=advice
        )
    at, sort = m.span(node), value.sort
    default = translate_immutable_value(m, other[0], scope) if other else None
    if default is not None:
        sort = m.declared.annotations.join(sort, default.sort) or sort
    if has_unknown_element_sort(sort):
        raise m.make_error(Diagnostic.NOT_ITERABLE, source, type=sort)
    boxed = wrap_in_option(value)

    def keep_first(found: n.Expr) -> n.Expr:
        wanted = n.And((n.IsNone(found, span=at), *([g.where] if g.where else [])), span=at)
        return n.If(wanted, boxed, found, boxed.sort, span=at)

    first = make_left_fold(
        scope, n.Literal(None, boxed.sort, span=at), replace(g, where=None), keep_first
    )
    if default is None:
        return unwrap_from_option(first, value.sort)

    def or_else(x: n.Expr, found: n.Expr) -> n.Expr:
        there = m.coerce(unwrap_from_option(found, value.sort), sort, node)
        return n.If(n.IsNone(found, span=at), x, there, sort, span=at)

    fitted = m.coerce(default, sort, other[0])
    return make_let_expression(
        scope, fitted, lambda x: make_let_expression(scope, first, lambda found: or_else(x, found))
    )


def translate_count_or_index(
    m: MethodContext, items: n.Expr, name: str, node: ast.Call, scope: Scope
) -> n.Expr:
    """Translate ``items.count(x)`` or ``items.index(x)``."""
    assert isinstance(items.sort, ir.SeqSort | UnorderedListSort)
    (argument,) = m.expect_arguments(node, 1, name)
    given, at = translate_immutable_value(m, argument, scope), m.span(node)
    of = own = items.sort.of
    if isinstance(given.sort, ir.OptionSort) and given.sort.of == own:
        of = given.sort  # to look for None is no error
    if join_sorts(given.sort, of) != of or has_unknown_element_sort(of):
        raise m.make_error(Diagnostic.EXPECTED, argument, expected=of, found=given.sort)
    refuse_inexact_equality(m, given.sort, of, node)
    if isinstance(items.sort, UnorderedListSort):
        rounds = translate_iteration_source(m, m.wrap_ir_in_ast_node(items, node), scope)
    else:
        rounds = make_indexed_iterable(
            n.Size(items, span=at), lambda i: n.SeqItem(items, i, own, span=at)
        )
    i = fresh_variable(scope, "i", rounds.sort, at)
    op, body = (n.FoldOp.SUM, make_int_literal(1, at)) if name == "count" else (n.FoldOp.MIN, i)

    def search(x: n.Expr) -> n.Expr:
        item = m.coerce(rounds.element(i), of, node)
        found = make_generator(i, rounds.domain, n.Eq(item, x, span=at))
        return n.Fold(op, body, (found,), ir.INT, span=at)

    return make_let_expression(scope, m.coerce(given, of, argument), search)


@register_builtin("abs")
def translate_abs(m: MethodContext, node: ast.Call, scope: Scope, expect: ir.Sort | None) -> n.Expr:
    (argument,) = m.expect_arguments(node, 1, "abs")
    e, at = translate_expression(m, argument, scope, ir.INT), m.span(node)
    return make_let_expression(
        scope, e, lambda x: n.Max(x, n.Sub(make_int_literal(0, at), x, span=at), ir.INT, span=at)
    )
