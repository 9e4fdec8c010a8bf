"""Emit Python expressions for sets, bags, sequences and comprehensions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import (
    BOOL,
    BagSort,
    MapSort,
    OptionSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
    record_alternatives,
)
from .function_builder import EmittedIterable, FunctionBuilder, emit_expression
from .source_text import format_connective, format_test_with_known_result, format_tuple

__all__ = [
    "conjuncts",
    "emit_all_values_of_sort",
    "emit_iterable",
    "emit_memoised_add_or_remove",
    "hoist_filters",
    "is_emptiness_test",
]

LITERAL_UP_TO = 64
"""Domains up to this size are emitted as literals, which iterate faster than a range."""


# ---------------------------------------------------------------------- membership and size
@emit_expression.register
def _emit_membership_test(e: n.In, f: FunctionBuilder) -> str:
    c, x = e.collection, emit_expression(e.of, f)
    bag = isinstance(c.sort, BagSort)
    split = f.cells_of_split_field(c)
    if split is not None:
        names = split.cell_variables(record_alternatives(e.of.sort))
        if len(names) == 1:
            return _format_membership_test(x, names[0], bag)
        return f.emit_with_single_evaluation(
            x,
            lambda x: format_connective(
                "or", [_format_membership_test(x, name, bag) for name in names]
            ),
        )
    match c:
        case n.ClassFilter(collection=inner, record=record) if record_alternatives(e.of.sort) == (
            record,
        ):
            return emit_expression(n.In(e.of, inner, span=e.span), f)
        case n.Range():
            return f"({x} in range({emit_expression(c.low, f)}, {emit_expression(c.high, f)}))"
        case n.WholeSort() if not isinstance(e.of.sort, OptionSort):
            return format_test_with_known_result(x, True)
        case n.SetOf() if c.items and not bag:
            return f"({x} in {format_tuple([emit_expression(i, f) for i in c.items])})"
        case n.SubsetMembers() | n.Fold(op=n.FoldOp.SET):
            return f"({x} in {emit_iterable(c, f).text})"
        case _ if isinstance(c.sort, SubsetSort):
            return f"({x} in {emit_iterable(c, f).text})"
        case _:
            return _format_membership_test(x, emit_expression(c, f), bag)


def _format_membership_test(x: str, collection: str, bag: bool) -> str:
    return f"(bag_count({collection}, {x}) > 0)" if bag else f"({x} in {collection})"


@emit_expression.register
def _emit_bag_count(e: n.BagCount, f: FunctionBuilder) -> str:
    split, x = f.cells_of_split_field(e.bag), emit_expression(e.element, f)
    names = (
        [emit_expression(e.bag, f)]
        if split is None
        else split.cell_variables(record_alternatives(e.element.sort))
    )
    if len(names) == 1:
        return f"bag_count({names[0]}, {x})"
    return f.emit_with_single_evaluation(
        x, lambda x: f"({' + '.join(f'bag_count({s}, {x})' for s in names)})"
    )


@emit_expression.register
def _emit_size(e: n.Size, f: FunctionBuilder) -> str:
    split = f.cells_of_split_field(e.of)
    if isinstance(e.of.sort, BagSort):
        names = [emit_expression(e.of, f)] if split is None else split.cell_variables()
        return f"{f.module.memo_table_name('bag_size')}[{', '.join(names)},]"
    if split is not None:
        return f"({' + '.join(f'len({name})' for name in split.cell_variables())})"
    match e.of:
        case n.WholeSort():
            return str(f.codec.sort_size(e.of.of))
        case _:
            return f"len({emit_iterable(e.of, f).text})"


# --------------------------------------------------------------------------- sets and bags
@emit_expression.register
def _emit_element_addition_or_removal(
    e: n.WithElement | n.WithoutElement, f: FunctionBuilder
) -> str:
    text = emit_expression(e.collection, f)
    return emit_memoised_add_or_remove(e, text, emit_expression(e.element, f), f)


def emit_memoised_add_or_remove(
    e: n.WithElement | n.WithoutElement, text: str, x: str, f: FunctionBuilder
) -> str:
    """Emit one set or bag with ``x`` added or removed."""
    if isinstance(e.sort, BagSort):
        operation = "bag_add" if isinstance(e, n.WithElement) else "bag_remove"
    else:
        operation = "add" if isinstance(e, n.WithElement) else "discard"
    return f"{f.module.memo_table_name(operation)}[{text}, {x}]"


@emit_expression.register
def _emit_set_literal(e: n.SetOf, f: FunctionBuilder) -> str:
    if not e.items:
        return "frozenset()"
    result = "bag_of" if isinstance(e.sort, BagSort) else "frozenset"
    return f"{result}({format_tuple([emit_expression(x, f) for x in e.items])})"


@emit_expression.register
def _emit_whole_sort(e: n.WholeSort, f: FunctionBuilder) -> str:
    values = f"frozenset({f.codec.all_values(e.of)!r})"
    return f.module.intern_module_constant(("all", e.of), f"ALL_{e.of}".upper(), values)


@emit_expression.register
def _emit_subset_members(e: n.SubsetMembers, f: FunctionBuilder) -> str:
    assert isinstance(e.of.sort, SubsetSort)
    return f"{f.module.subset_member_sets_table_name(e.of.sort)}[{emit_expression(e.of, f)}]"


@emit_expression.register
def _emit_elements_of_class(e: n.ClassFilter, f: FunctionBuilder) -> str:
    domain = emit_iterable(e, f)
    if f.cells_of_split_field(e.collection) is not None and not domain.pairs:
        return domain.text
    return f"frozenset([x for {domain.loop_target('x')} in {domain.text}])"


# -------------------------------------------------------------------------------- sequences
@emit_expression.register
def _emit_sequence_lookup(e: n.SeqItem, f: FunctionBuilder) -> str:
    return f"{emit_expression(e.of, f)}[{_emit_checked_index(e.index, f)}]"


@emit_expression.register
def _emit_slice(e: n.Slice, f: FunctionBuilder) -> str:
    low, high = ("" if x is None else _emit_checked_index(x, f) for x in (e.low, e.high))
    return f"{emit_expression(e.of, f)}[{low}:{high}]"


def _emit_checked_index(e: n.Expr, f: FunctionBuilder) -> str:
    """Emit an index or slice bound, with a check that it is not negative."""
    text = emit_expression(e, f)
    if text.isdigit():
        return text
    return (
        f"{text} if {text} >= 0 else raise_negative_index({text})"
        if text.isidentifier()
        else f"check_nonnegative_index({text})"
    )


@emit_expression.register
def _emit_range(e: n.Range, f: FunctionBuilder) -> str:
    return f"tuple({emit_iterable(e, f).text})"


# ----------------------------------------------------------------------------------- domains
def emit_all_values_of_sort(sort: Sort, f: FunctionBuilder) -> str:
    """Emit all values of a finite sort, in order."""
    values = f.codec.all_values(sort)
    if len(values) <= LITERAL_UP_TO:
        return repr(values)
    if values == tuple(range(len(values))):
        return f"range({len(values)})"
    return f.module.intern_module_constant(("universe", sort), f"ALL_{sort}", repr(values))


def emit_iterable(e: n.Expr, f: FunctionBuilder) -> EmittedIterable:
    """Emit the iterable for a loop over a finite domain; each element of a set or bag comes
    once."""
    split = f.cells_of_split_field(e)
    bag = isinstance(e.sort, BagSort)
    if split is not None:
        return EmittedIterable(f"({', '.join(f'*{x}' for x in split.cell_variables())},)", bag)
    match e:
        case n.WholeSort():
            return EmittedIterable(emit_all_values_of_sort(e.of, f))
        case n.Range():
            return EmittedIterable(
                f"range({emit_expression(e.low, f)}, {emit_expression(e.high, f)})"
            )
        case n.SubsetMembers():
            return emit_iterable(e.of, f)
        case n.ClassFilter():
            return _emit_class_filter(e, f)
        case n.Fold(op=n.FoldOp.SET):
            return EmittedIterable(f"{{{emit_comprehension(e, f)}}}")
        case n.Fold(op=n.FoldOp.SEQ):
            return EmittedIterable(f"[{emit_comprehension(e, f)}]")
        case _ if isinstance(e.sort, SubsetSort):
            return EmittedIterable(
                f"{f.module.subset_members_table_name(e.sort)}[{emit_expression(e, f)}]"
            )
        case _:
            return EmittedIterable(emit_expression(e, f), bag)


def _emit_class_filter(e: n.ClassFilter, f: FunctionBuilder) -> EmittedIterable:
    """Emit the iterable of the elements of one record class."""
    bag = isinstance(e.collection.sort, BagSort)
    split = f.cells_of_split_field(e.collection)
    if split is not None:
        (name,) = split.cell_variables((e.record,))
        return EmittedIterable(name, bag)
    inner = emit_iterable(e.collection, f)
    assert isinstance(e.collection.sort, SetSort | BagSort)
    if record_alternatives(e.collection.sort.of) == (e.record,):
        return inner
    test = f"x{'[0]' * inner.pairs}[0] == {f.codec.tags[e.record]}"
    return EmittedIterable(f"[x for x in {inner.text} if {test}]", inner.pairs)


# ---------------------------------------------------------------------------- comprehensions
@emit_expression.register
def _emit_fold(e: n.Fold, f: FunctionBuilder) -> str:
    match e.op:
        case n.FoldOp.ALL | n.FoldOp.ANY if is_emptiness_test(e):
            domain = emit_iterable(e.generators[0].domain, f).text
            return f"(len({domain}) {'>' if e.op is n.FoldOp.ANY else '=='} 0)"
        case n.FoldOp.ALL | n.FoldOp.ANY:
            return f"{e.op.value}({emit_comprehension(e, f)})"
        case n.FoldOp.LOOP:
            name, first, rounds = walk.split_loop_fold(e)
            start, over = emit_expression(first, f), emit_iterable(rounds.domain, f)
            elements = f"[x for {over.loop_target('x')} in {over.text}]"
            with f.scope():
                parameters = f"{f.allocate_local_name(name)}, {f.allocate_local_name(rounds.name)}"
                step = f"lambda {parameters}: {emit_expression(e.body, f)}"
            return f"reduce({step}, {elements}, {start})"
        case n.FoldOp.SUM:
            return f"sum([{emit_comprehension(e, f)}])"
        case n.FoldOp.MIN | n.FoldOp.MAX:
            default = "" if e.default is None else f", default={emit_expression(e.default, f)}"
            return f"{e.op.value}([{emit_comprehension(e, f)}]{default})"
        case n.FoldOp.SET:
            return f"frozenset({emit_iterable(e, f).text})"
        case n.FoldOp.SEQ:
            return f"tuple({emit_iterable(e, f).text})"


@emit_expression.register
def _emit_map_comprehension(e: n.MapComprehension, f: FunctionBuilder) -> str:
    assert isinstance(e.sort, MapSort)
    keys = e.sort.key.items if isinstance(e.sort.key, TupleSort) else (e.sort.key,)
    generators = tuple(
        n.Generator(name, sort, n.WholeSort(sort, SetSort(sort)), None)
        for name, sort in zip(e.names, keys, strict=True)
    )
    listed = n.Fold(n.FoldOp.SEQ, e.value, generators, SeqSort(e.value.sort), span=e.span)
    return emit_expression(listed, f)


def is_emptiness_test(e: n.Fold) -> bool:
    """Return whether a quantifier only tests for emptiness: ``any(True for _ in votes)``."""
    (g, *rest) = e.generators
    value = e.op is n.FoldOp.ANY
    return not rest and g.where is None and isinstance(e.body, n.Literal) and e.body.value is value


def emit_comprehension(e: n.Fold, f: FunctionBuilder) -> str:
    """Emit ``body for x in domain if where ...``."""
    with f.scope():
        loops = []
        for g in hoist_filters(e.generators):
            domain = emit_iterable(g.domain, f)
            loops.append(
                f"for {domain.loop_target(f.allocate_local_name(g.name))} in {domain.text}"
            )
            if g.where is not None:
                loops.append(f"if {emit_expression(g.where, f)}")
        return " ".join([emit_expression(e.body, f), *loops])


def conjuncts(e: n.Expr | None) -> list[n.Expr]:
    if e is None:
        return []
    return [x for p in e.parts for x in conjuncts(p)] if isinstance(e, n.And) else [e]


def _conjunction(parts: list[n.Expr]) -> n.Expr | None:
    if len(parts) < 2:
        return parts[0] if parts else None
    return n.And(tuple(parts), BOOL, span=parts[0].span)


def hoist_filters(generators: Sequence[n.Generator]) -> list[n.Generator]:
    """Hoist each filter to the outermost generator in which it can be evaluated.

    Only leading conjuncts move, and only out of a loop over a whole sort. A sort is not empty, so
    the conjunct would have been evaluated anyway.
    """
    result = list(generators)
    for i in range(len(result) - 1, 0, -1):
        parts = conjuncts(result[i].where)
        moved = []
        while (
            parts
            and isinstance(result[i].domain, n.WholeSort)
            and result[i].name not in walk.variable_names(parts[0])
        ):
            moved.append(parts.pop(0))
        if moved:
            before = _conjunction([*conjuncts(result[i - 1].where), *moved])
            result[i] = replace(result[i], where=_conjunction(parts))
            result[i - 1] = replace(result[i - 1], where=before)
    return result
