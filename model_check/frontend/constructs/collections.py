"""Translate tuple and set literals, subscripts, slices and comprehensions."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ....spec.lang.instrumentation import is_negated, negative_literal
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.sorts import NEVER
from ..analysis.narrowing import narrow_if_true
from ..analysis.store_order import refuse_reordered_stores
from ..builders import (
    fresh_variable,
    make_generator,
    make_int_literal,
    make_let_expression,
    make_reversed_sequence,
    make_tuple,
    tuple_items,
)
from ..coercion import (
    cast_with_type_test,
    element_sort_of,
    has_unknown_element_sort,
    join_sorts,
    show_sort,
    strip_optional,
    try_coerce,
    unwrap_with_none_check,
)
from ..context import MethodContext, Missing, is_sort_or_enum
from ..dict_encoding import make_dict_lookup, make_has_key_test, map_to_pairs, underlying_map
from ..dispatch import (
    ITERATORS,
    Keep,
    TranslatedIterable,
    builtin_name,
    refuse_mutable_set,
    register_expression,
    translate_condition,
    translate_expression,
    translate_immutable_value,
)
from ..places import make_alias_to_place, save_in_temporary
from ..python_sorts import (
    CounterSort,
    DequeSort,
    DictSort,
    ListSort,
    UnorderedListSort,
    mutable_part_sorts,
    reinterpret_as_sort,
)
from ..roles import select_field_of_role
from ..scope import LocalBinding, Scope
from ..strict_evaluation import force_evaluation
from .names import make_set_of_whole_sort
from .networks import make_deliverable_messages_expr, resolve_network_field
from .record_operators import translate_own_operator

__all__ = [
    "bind_loop_target",
    "bind_target_names",
    "iterable_to_generators",
    "iteration_to_collection",
    "make_comprehension_scope",
    "make_fold_over_elements",
    "make_signed_index",
    "require_element_sort",
    "translate_comprehension",
    "translate_filters",
    "translate_generators",
    "translate_index",
    "translate_iterable",
    "translate_iteration_source",
    "translate_map_key",
    "translate_set_elements",
    "translate_slice_bounds",
    "translate_subscript",
    "translate_to_generators_and_element",
]


# ---------------------------------------------------------------------------------- literals
@register_expression(ast.Tuple)
def translate_tuple_literal(
    m: MethodContext, node: ast.Tuple, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    span = m.span(node)
    if isinstance(expect, ir.TupleSort) and len(expect.items) == len(node.elts):
        pairs = zip(node.elts, expect.items, strict=True)
        return n.Tuple(
            tuple(translate_expression(m, x, scope, s) for x, s in pairs), expect, span=span
        )
    inner = expect.of if isinstance(expect, ir.SeqSort) else None
    if any(isinstance(x, ast.Starred) for x in node.elts):
        return _translate_starred_tuple(m, node, scope, inner)
    items = tuple(translate_immutable_value(m, x, scope, inner) for x in node.elts)
    if inner is None and len(items) > 1:
        return n.Tuple(items, ir.TupleSort(tuple(e.sort for e in items)), span=span)
    return n.Seq(items, ir.SeqSort(inner or (items[0].sort if items else NEVER)), span=span)


def _translate_starred_tuple(
    m: MethodContext, node: ast.Tuple, scope: Scope, inner: ir.Sort | None
) -> n.Expr:
    """Translate a tuple literal with starred items, such as ``(*log, entry)``."""
    result: n.Expr | None = None
    for x in node.elts:
        if isinstance(x, ast.Starred):
            part = translate_expression(m, x.value, scope)
            if not isinstance(part.sort, ir.SeqSort):
                raise m.make_error(Diagnostic.TUPLE_FROM_SET, x, type=part.sort)
            if isinstance(part.sort, ListSort):
                part = n.Slice(part, None, None, ir.SeqSort(part.sort.of), span=part.span)
        else:
            item = translate_immutable_value(m, x, scope, inner)
            part = n.Seq((item,), ir.SeqSort(item.sort), span=m.span(x))
        if result is not None:
            sort = join_sorts(result.sort, part.sort)
            if sort is None:
                raise m.make_error(Diagnostic.EXPECTED, x, expected=result.sort, found=part.sort)
            result, part = m.coerce(result, sort, x), m.coerce(part, sort, x)
            part = n.Concat(result, part, sort, span=m.span(node))
        result = part
    assert result is not None
    return result


@register_expression(ast.Set)
def translate_set_literal(
    m: MethodContext, node: ast.Set, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    result = translate_set_elements(m, node, node.elts, scope, expect)
    m.require_hashable(element_sort_of(result), node)
    return result


def translate_set_elements(
    m: MethodContext,
    node: ast.AST,
    elts: list[ast.expr],
    scope: Scope,
    expect: ir.Sort | None = None,
) -> n.SetOf:
    """Translate one or more expressions to the set of their values."""
    inner = expect.of if isinstance(expect, ir.SetSort) else None
    items = [translate_immutable_value(m, x, scope, inner) for x in elts]
    sort = items[0].sort
    for x, e in zip(elts, items, strict=True):
        common = join_sorts(sort, e.sort)
        if common is None:
            raise m.make_error(Diagnostic.EXPECTED, x, expected=sort, found=e.sort)
        sort = common
    parts = tuple(m.coerce(e, sort, x) for e, x in zip(items, elts, strict=True))
    return n.SetOf(parts, ir.SetSort(sort), span=m.span(node))


# ---------------------------------------------------------------------------- entries, slices
def translate_subscript(
    m: MethodContext, node: ast.Subscript, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    span, node = m.span(node), select_field_of_role(m, node, scope)
    of = unwrap_with_none_check(translate_expression(m, node.value, scope))
    if (
        isinstance(node.value, ast.Attribute)
        and m.method not in m.declared.annotations.normal_forms
    ):
        if any(node.value.attr in x for x in m.declared.annotations.default_dicts.values()):
            raise m.unsupported_error(node, "this read of a defaultdict", "write `.get(k, ...)`")
    if own := translate_own_operator(m, "__getitem__", node.value, [node.slice], scope):
        return own
    match of.sort, node.slice:
        case ir.SeqSort(of=sort), ast.Slice(None, None, ast.expr() as step) if (
            negative_literal(step) == 1 and sort != NEVER and not isinstance(of.sort, DequeSort)
        ):
            return make_reversed_sequence(of, scope)
        case ir.SeqSort(), ast.Slice():
            return n.Slice(of, *translate_slice_bounds(m, of, node, scope), of.sort, span=span)
        case sort, ast.Slice():
            raise m.make_error(Diagnostic.NOT_INDEXABLE, node, type=sort)
        case CounterSort() as sort, _ if not has_unknown_element_sort(sort):
            return _translate_counter_lookup(m, of, sort, node, scope)
        case ((ir.MapSort() | DictSort() as sort), key) if not has_unknown_element_sort(sort):
            return make_dict_lookup(m, of, translate_map_key(m, key, sort, scope), scope, span)
        case ir.SeqSort(of=sort), index if sort != NEVER:
            return n.SeqItem(of, translate_index(m, of, index, scope), sort, span=span)
        case _, index if (
            i := _resolve_literal_index(index, len(tuple_items(of) or ()))
        ) is not None:
            if isinstance(of.sort, ir.TupleSort):
                return n.TupleItem(of, i, of.sort.items[i], span=span)
            return (tuple_items(of) or ())[i]
        case ir.TupleSort(items=[first, *rest]), index if all(x == first for x in rest) and not (
            isinstance(getattr(index, "operand", index), ast.Constant) or mutable_part_sorts(first)
        ):
            of = m.coerce(of, ir.SeqSort(first), node)
            return n.SeqItem(of, translate_index(m, of, index, scope), first, span=span)
        case ir.TupleSort(items=items), part:
            text, last = ast.unparse(part), len(items) - 1
            raise m.make_error(Diagnostic.TUPLE_INDEX, part, type=of.sort, index=text, last=last)
        case _:
            raise m.make_error(Diagnostic.NOT_INDEXABLE, node, type=m.show_type(of))


def _translate_counter_lookup(
    m: MethodContext, counter: n.Expr, sort: CounterSort, node: ast.Subscript, scope: Scope
) -> n.Expr:
    """Translate ``counter[key]``, which is 0 for a missing key, and so for None."""
    at, key = m.span(node), translate_map_key(m, node.slice, sort, scope)
    given = translate_expression(m, node.slice, scope)
    fits, key = cast_with_type_test(given, sort.key) or (None, key)
    test = make_has_key_test(m, counter, key, scope, at)
    if fits is not None:
        test = force_evaluation(given, force_evaluation(counter, n.And((fits, test), span=at)))
    found = make_dict_lookup(m, counter, key, scope, at)
    return n.If(test, found, make_int_literal(0, at), ir.INT, span=at)


def translate_map_key(
    m: MethodContext, node: ast.expr, sort: ir.MapSort | DictSort, scope: Scope
) -> n.Expr:
    """Translate the key of a map lookup."""
    key = translate_expression(m, node, scope)
    result = try_coerce(key, sort.key)
    if result is None:
        raise m.key_type_error(node, sort.key, show_sort(key.sort))
    if isinstance(strip_optional(key.sort), ir.SetSort):  # Python can hash only a frozenset
        refuse_mutable_set(m, node, scope)
        m.require_immutable(key, node)
    return result


def _resolve_literal_index(index: ast.expr, length: int) -> int | None:
    """Return the position that a number selects among ``length`` items, or None."""
    if (back := negative_literal(index)) is not None:
        return length - back if back <= length else None
    is_number = isinstance(index, ast.Constant) and type(index.value) is int
    i: int = getattr(index, "value", 0) if is_number else length
    return i if i < length else None


def translate_index(m: MethodContext, of: n.Expr, node: ast.expr, scope: Scope) -> n.Expr:
    """Translate an index into a sequence. It counts from the end only after a minus sign."""
    if (back := negative_literal(node)) is not None:
        at = m.span(node)
        return n.Sub(n.Size(of, span=at), make_int_literal(back, at), span=at)
    index = translate_expression(m, node, scope, ir.INT)
    if is_negated(node) or m.fixes_order:
        return make_let_expression(scope, index, lambda i: make_signed_index(of, i))
    return _refuse_negative_index(m, index, node)


def make_signed_index(of: n.Expr, i: n.Expr) -> n.Expr:
    """Build the position of an index that counts from the end if it is negative."""
    at = i.span
    from_end = n.Add(n.Size(of, span=at), i, span=at)
    return n.If(n.Lt(i, make_int_literal(0, at), span=at), from_end, i, ir.INT, span=at)


def translate_slice_bounds(
    m: MethodContext, of: n.Expr, node: ast.Subscript, scope: Scope
) -> tuple[n.Expr | None, n.Expr | None]:
    """Translate the bounds of a slice of a sequence."""
    cut = node.slice
    assert isinstance(cut, ast.Slice)
    if isinstance(of.sort, DequeSort):
        raise m.unsupported_error(node, "a slice of a deque", "use a list: Python refuses it too")
    if cut.step is not None:
        raise m.make_error(Diagnostic.SLICE, node)
    return _translate_slice_bound(m, of, cut.lower, scope), _translate_slice_bound(
        m, of, cut.upper, scope
    )


def _translate_slice_bound(
    m: MethodContext, of: n.Expr, node: ast.expr | None, scope: Scope
) -> n.Expr | None:
    if node is None:
        return None
    if is_negated(node):
        at = m.span(node)
        return n.Max(translate_index(m, of, node, scope), make_int_literal(0, at), ir.INT, span=at)
    e = translate_expression(m, node, scope)
    if isinstance(e.sort, ir.OptionSort):  # Python would take None as no bound at all
        raise m.make_error(Diagnostic.EXPECTED, node, expected=ir.INT, found=e.sort)
    return _refuse_negative_index(m, m.coerce(e, ir.INT, node), node)


def _refuse_negative_index(m: MethodContext, e: n.Expr, node: ast.AST) -> n.Expr:
    if isinstance(e, n.Literal) and isinstance(e.value, int) and e.value < 0:
        raise m.make_error(Diagnostic.NEGATIVE_INDEX, node)
    return e


# ----------------------------------------------------------------------------- comprehensions
def translate_iterable(m: MethodContext, node: ast.expr, scope: Scope) -> n.Expr:
    """Translate an iterable to a collection of its elements; a set, if it has no order."""
    return iteration_to_collection(m, translate_iteration_source(m, node, scope), scope)


def iteration_to_collection(m: MethodContext, found: TranslatedIterable, scope: Scope) -> n.Expr:
    """Build the sequence of the elements of an iteration, or their set if it has no order."""
    domain, at = found.domain, found.domain.span
    if found.element(x := n.Var("x", found.sort)) is x:
        is_list = isinstance(domain.sort, UnorderedListSort)
        return reinterpret_as_sort(domain, ir.SetSort(found.sort)) if is_list else domain
    x = fresh_variable(scope, "x", found.sort, at)
    value, each = found.element(x), (make_generator(x, domain),)
    if m.is_ordered(domain):
        return n.Fold(n.FoldOp.SEQ, value, each, ir.SeqSort(value.sort), span=at)
    return n.Fold(n.FoldOp.SET, value, each, ir.SetSort(value.sort), span=at)


def translate_iteration_source(
    m: MethodContext, node: ast.expr, scope: Scope, keep: Keep = lambda e: e
) -> TranslatedIterable:
    """Translate the iterable of a generator, a ``for`` loop or an ``in`` test."""
    span = m.span(node)
    match node:
        case ast.Call(func=func, args=[_] | [_, _], keywords=[]) if _is_range_builtin(
            m, func, scope
        ):
            bounds = [translate_expression(m, a, scope, ir.INT) for a in node.args]
            low = bounds[0] if len(bounds) == 2 else n.Literal(0, ir.INT, span=span)
            return TranslatedIterable(
                n.Range(low, bounds[-1], ir.SeqSort(ir.INT), span=span), ir.INT
            )
        case ast.Call(func=func) if translate := ITERATORS.get(id(m.resolve_object(func, scope))):
            return translate(m, node, scope, keep)
        case ast.Call(ast.Attribute(of, "keys" | "values" | "items" as part), [], []) if (
            not m.is_self(of, scope)
            and not m.is_next_state_parameter(of, scope)
            and m.resolve_object(node.func, scope) is Missing
        ):
            entries = unwrap_with_none_check(translate_expression(m, of, scope))
            if isinstance(entries.sort, DictSort | ir.MapSort):
                return _iterate_over_dict_view(m, entries, part, node, scope)
        case ast.Call(ast.Attribute(of, "most_common"), [], []) if not m.is_self(of, scope):
            entries = translate_expression(m, of, scope)
            if isinstance(entries.sort, CounterSort):  # its ties have no order, so none is assumed
                return _iterate_over_dict_view(m, entries, "items", node, scope)
        case ast.Name() if type(numbers := m.resolve_object(node, scope)) is range:
            if numbers.step != 1:
                return _iterate_over_collection(
                    n.Seq(
                        tuple(make_int_literal(x, span) for x in numbers),
                        ir.SeqSort(ir.INT),
                        span=span,
                    )
                )
            low, high = make_int_literal(numbers.start, span), make_int_literal(numbers.stop, span)
            return TranslatedIterable(n.Range(low, high, ir.SeqSort(ir.INT), span=span), ir.INT)
        case ast.Tuple(elts=[_, _, *_]) if not any(isinstance(x, ast.Starred) for x in node.elts):
            items = translate_set_elements(m, node, node.elts, scope)
            return _iterate_over_collection(
                n.Seq(items.items, ir.SeqSort(element_sort_of(items)), span=span)
            )
        case ast.Tuple(items) if items[1:] and m.method in m.declared.annotations.normal_forms:
            node = ast.copy_location(ast.List(items, ast.Load()), node)  # it may have no order
        case _:
            pass
    network = resolve_network_field(m, node, scope)
    if network is not None:
        return _iterate_over_collection(
            make_deliverable_messages_expr(m, network[0], node, after=network[1])
        )
    cls = m.resolve_class(node, scope)
    if is_sort_or_enum(cls):
        return _iterate_over_collection(make_set_of_whole_sort(m, cls, span))
    e = unwrap_with_none_check(translate_expression(m, node, scope))
    match e.sort:
        case ir.SubsetSort(of=element):
            return _iterate_over_collection(n.SubsetMembers(e, ir.SetSort(element), span=span))
        case ir.SetSort() | ir.BagSort() | ir.SeqSort():
            return _iterate_over_collection(e)
        case ir.TupleSort(items=[first, *rest]) if all(x == first for x in rest):
            return _iterate_over_collection(m.coerce(e, ir.SeqSort(first), node))
        case DictSort(is_map=False):
            return _iterate_over_dict_view(m, e, "keys", node, scope)
        case UnorderedListSort(of=element, row=row) if row != element:
            return TranslatedIterable(e, row, lambda x: (tuple_items(x) or (x,))[-1])
        case UnorderedListSort(row=row):
            return TranslatedIterable(e, row)
        case _:
            raise m.make_error(Diagnostic.NOT_ITERABLE, node, type=m.show_type(e))


def _iterate_over_collection(collection: n.Expr) -> TranslatedIterable:
    return TranslatedIterable(collection, element_sort_of(collection))


def _iterate_over_dict_view(
    m: MethodContext, entries: n.Expr, part: str, node: ast.expr, scope: Scope
) -> TranslatedIterable:
    """Iterate over the keys, values or items of a dict or map. A state does not keep the order in
    which the keys were inserted, so they have none."""
    sort, at, total = entries.sort, m.span(node), underlying_map(m.declared, entries)
    assert isinstance(sort, DictSort | ir.MapSort)
    if has_unknown_element_sort(sort):
        raise m.make_error(Diagnostic.NOT_ITERABLE, node, type=sort)
    is_dict = isinstance(sort, DictSort) and not sort.is_map
    keys_of = entries if is_dict and part == "keys" else None

    def select(key: n.Expr, value: n.Expr) -> n.Expr:
        return key if part == "keys" else value if part == "values" else make_tuple(key, value)

    if total is not None and not isinstance(sort.key, ir.TupleSort):
        keys = n.WholeSort(sort.key, ir.SetSort(sort.key), as_set=True, span=at)
        return TranslatedIterable(
            keys, sort.key, lambda k: select(k, n.MapGet(total, k, sort.value, span=at)), keys_of
        )
    pairs = DictSort(sort.key, sort.value)
    if isinstance(sort, ir.MapSort):
        entries = map_to_pairs(m, entries, pairs, scope)
    return TranslatedIterable(
        entries, pairs.pair_sort, lambda x: select(*tuple_items(x) or ()), keys_of
    )


def iterable_to_generators(
    m: MethodContext, node: ast.expr, scope: Scope
) -> tuple[tuple[n.Generator, ...], n.Expr]:
    """Translate an iterable to a generator, and its element."""
    found = translate_iteration_source(m, node, scope)
    x = fresh_variable(scope, "x", _require_known_sort(m, found, node), m.span(node))
    return (make_generator(x, found.domain),), found.element(x)


def translate_to_generators_and_element(
    m: MethodContext, node: ast.expr, scope: Scope, inner: ir.Sort | None = None
) -> tuple[tuple[n.Generator, ...], n.Expr]:
    """Translate a comprehension or an iterable to generators, and the element of sort ``inner``."""
    if isinstance(node, ast.GeneratorExp | ast.ListComp):
        generators, scope = translate_generators(m, node.generators, scope)
        return generators, translate_immutable_value(m, node.elt, scope, inner)
    generators, value = iterable_to_generators(m, node, scope)
    return generators, value if inner is None else m.coerce(value, inner, node)


def _require_known_sort(m: MethodContext, found: TranslatedIterable, node: ast.AST) -> ir.Sort:
    if has_unknown_element_sort(found.sort):
        raise m.make_error(Diagnostic.NOT_ITERABLE, node, type=found.domain.sort)
    return found.sort


def _is_range_builtin(m: MethodContext, func: ast.expr, scope: Scope) -> bool:
    return builtin_name(m.resolve_object(func, scope)) == "range"


def require_element_sort(m: MethodContext, collection: n.Expr, node: ast.AST) -> ir.Sort:
    """Return the element sort of a domain. **Errors** BP312 for an empty literal."""
    sort = element_sort_of(collection)
    if has_unknown_element_sort(sort):
        raise m.make_error(Diagnostic.NOT_ITERABLE, node, type=collection.sort)
    return sort


def make_fold_over_elements(
    op: n.FoldOp, collection: n.Expr, sort: ir.Sort, scope: Scope, span: Span
) -> n.Fold:
    """Build the comprehension ``op(x for x in collection)``."""
    name, element = scope.names.fresh("x"), element_sort_of(collection)
    generator = n.Generator(name, element, collection, None, span=span)
    return n.Fold(op, n.Var(name, element, span=span), (generator,), sort, span=span)


@register_expression(ast.SetComp)
def translate_set_comprehension(
    m: MethodContext, node: ast.SetComp, scope: Scope, expect: ir.Sort | None
) -> n.Expr:
    inner = expect.of if isinstance(expect, ir.SetSort) else None
    return translate_comprehension(m, n.FoldOp.SET, node, scope, node, inner)


def translate_comprehension(
    m: MethodContext,
    op: n.FoldOp,
    comprehension: ast.GeneratorExp | ast.SetComp,
    scope: Scope,
    node: ast.AST,
    inner: ir.Sort | None = None,
) -> n.Fold:
    """Translate a comprehension that ``op`` reduces. ``inner`` is the expected element sort."""
    result, scope = translate_generators(m, comprehension.generators, scope)
    span, body = m.span(node), comprehension.elt
    if op in (n.FoldOp.ALL, n.FoldOp.ANY):
        return n.Fold(op, translate_condition(m, body, scope), result, ir.BOOL, span=span)
    if op is n.FoldOp.SUM:
        e = translate_expression(m, body, scope)
        if e.sort == ir.BOOL:
            one, zero = n.Literal(1, ir.INT, span=span), n.Literal(0, ir.INT, span=span)
            e = n.If(e, one, zero, ir.INT, span=span)
        if e.sort != ir.INT:
            raise m.make_error(Diagnostic.SUM_OF, body, type=e.sort)
        return n.Fold(op, e, result, ir.INT, span=span)
    e = translate_immutable_value(m, body, scope, inner)
    sort = e.sort
    if op is n.FoldOp.SET:
        sort = ir.SetSort(m.require_hashable(inner or e.sort, body))
    elif op is n.FoldOp.SEQ:
        sort = ir.SeqSort(e.sort)
    return n.Fold(op, e, result, sort, span=span)


def translate_generators(
    m: MethodContext, written: list[ast.comprehension], scope: Scope
) -> tuple[tuple[n.Generator, ...], Scope]:
    """Translate the generators of a comprehension, and return them with the scope of its body."""
    _refuse_reads_of_rebound_targets(m, written)
    result = []
    for i, g in enumerate(written):
        if g.is_async:
            raise m.make_error(Diagnostic.COMPREHENSION_TARGET, g.target)
        found = translate_iteration_source(m, g.iter, scope)
        if i == 0:  # from here on the comprehension's variables shadow outer names, even if unbound
            scope = make_comprehension_scope(scope, written)
        domain, element = found.domain, _require_known_sort(m, found, g.iter)
        name, scope = bind_loop_target(m, g.target, found, scope, Diagnostic.COMPREHENSION_TARGET)
        where, scope = translate_filters(m, g.ifs, scope)
        condition = where[0] if len(where) == 1 else None
        if len(where) > 1:
            condition = n.And(tuple(where), span=m.span(g.ifs[0]))
        result.append(n.Generator(name, element, domain, condition, span=m.span(g.target)))
    return tuple(result), scope


def _refuse_reads_of_rebound_targets(m: MethodContext, written: list[ast.comprehension]) -> None:
    """Refuse to read a variable between two ``for`` clauses that both bind it. They share one
    variable in Python, so later iterations of a clause between them see the inner one's value."""
    targets = [set(_target_names(g.target)) for g in written]
    for i in range(1, len(written) - 1):
        rebound = set[str]().union(*targets[:i]) & set[str]().union(*targets[i + 1 :]) - targets[i]
        for x in (x for part in (*written[i].ifs, written[i + 1].iter) for x in ast.walk(part)):
            if isinstance(x, ast.Name) and x.id in rebound:
                what = f"reading `{x.id}`, which an earlier and a later `for` both assign,"
                raise m.unsupported_error(x, what, "give the later variable another name")


def translate_filters(
    m: MethodContext, tests: list[ast.expr], scope: Scope
) -> tuple[list[n.Expr], Scope]:
    """Translate the ``if`` clauses of a generator, and return them with the scope after them."""
    result = []
    for test in tests:
        result.append(translate_condition(m, test, scope))
        scope = scope.fork_with_narrowings(narrow_if_true(m, test, scope))
    return result, scope


def make_comprehension_scope(outer: Scope, written: list[ast.comprehension]) -> Scope:
    """Return a comprehension's scope, in which its still unbound variables shadow globals."""
    scope, names = outer.fork(), [x for g in written for x in _target_names(g.target)]
    scope.comprehension = True
    for name in names:
        scope.rebind(name, LocalBinding(n.Literal(False, ir.BOOL)))
    scope.maybe_unassigned.update(names)
    return scope


def bind_loop_target(
    m: MethodContext,
    node: ast.expr,
    found: TranslatedIterable,
    scope: Scope,
    diagnostic: Diagnostic,
    statements: list[n.Stmt] | None = None,
) -> tuple[str, Scope]:
    """Bind a loop variable to each element. Return the name of the IR variable, and the scope."""
    name = scope.names.fresh("_".join(_target_names(node)) or "x")
    element = found.element(n.Var(name, _require_known_sort(m, found, node), span=m.span(node)))
    return name, bind_target_names(m, node, element, scope, diagnostic, statements)


def bind_target_names(
    m: MethodContext,
    node: ast.expr,
    e: n.Expr,
    scope: Scope,
    diagnostic: Diagnostic,
    statements: list[n.Stmt] | None = None,
) -> Scope:
    """Bind a name, or a tuple of them, to a value. A loop passes the ``statements`` with which each
    iteration begins, because its body may change what the value is read from."""
    if isinstance(node, ast.Name):
        if statements is not None:
            reference = make_alias_to_place(m, node.id, e, scope, statements)
            e = reference or save_in_temporary(m, e, scope, statements)
        return scope.fork_with_binding(node.id, e)
    items = tuple_items(e)
    if not isinstance(node, ast.Tuple) or items is None or len(items) != len(node.elts):
        raise m.make_error(diagnostic, node)
    refuse_reordered_stores(m, node)
    for target, item in zip(node.elts, items, strict=True):
        scope = bind_target_names(m, target, item, scope, diagnostic, statements)
    return scope


def _target_names(target: ast.expr) -> Iterator[str]:
    """Yield the names that a target binds."""
    return (x.id for x in ast.walk(target) if isinstance(x, ast.Name))
