"""Emit Python expressions for names, numbers, conditions, records, options and maps."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...ir import nodes as n
from ...ir.sorts import MapSort, RecordSort, TupleSort, record_alternatives
from .function_builder import FunctionBuilder, emit_expression
from .source_text import format_connective, format_not, format_test_with_known_result, format_tuple

__all__ = ["emit_key_index", "push_negation"]


# ------------------------------------------------------------------------------------ names
@emit_expression.register
def _emit_literal(e: n.Literal, f: FunctionBuilder) -> str:
    return repr(e.value)


@emit_expression.register
def _emit_least_element(e: n.LeastElement, f: FunctionBuilder) -> str:
    return "0"


@emit_expression.register
def _emit_variable(e: n.Var, f: FunctionBuilder) -> str:
    return f.locals[e.name].name


@emit_expression.register
def _emit_field(e: n.Field | n.NextField, f: FunctionBuilder) -> str:
    cells = f.module.cells.of_field[e.name]
    names = list(
        map(
            f.use_cell_variable if isinstance(e, n.Field) else f.use_next_state_cell_variable, cells
        )
    )
    return f"({' | '.join(names)})" if len(names) > 1 else names[0]


@emit_expression.register
def _emit_constant(e: n.Constant, f: FunctionBuilder) -> str:
    return f.module.emit_constant(e.name, e.sort)


@emit_expression.register
def _emit_let_expression(e: n.LetIn, f: FunctionBuilder) -> str:
    value = emit_expression(e.value, f)
    with f.scope():
        name = f.allocate_local_name(e.name)
        return f"(lambda {name}: {emit_expression(e.body, f)})({value})"


@emit_expression.register
def _emit_helper_call(e: n.Call, f: FunctionBuilder) -> str:
    arguments = [emit_expression(a, f) for a in e.args]
    routine = f.module.emit_helper(e.function)
    cells = f.module.cells.all_cells
    arguments += [f.use_cell_variable(cells[i]) for i in routine.cells]
    arguments += [f.use_next_state_cell_variable(cells[i]) for i in routine.after]
    return f"{routine.name}({', '.join(arguments)})"


# ------------------------------------------------------------------------------- conditions
@emit_expression.register
def _emit_not(e: n.Not, f: FunctionBuilder) -> str:
    return format_not(emit_expression(e.of, f))


@emit_expression.register
def _emit_and(e: n.And, f: FunctionBuilder) -> str:
    return format_connective("and", [emit_expression(p, f) for p in e.parts])


@emit_expression.register
def _emit_or(e: n.Or, f: FunctionBuilder) -> str:
    return format_connective("or", [emit_expression(p, f) for p in e.parts])


@emit_expression.register
def _emit_implication(e: n.Implies, f: FunctionBuilder) -> str:
    return format_connective(
        "or", [format_not(emit_expression(e.left, f)), emit_expression(e.right, f)]
    )


@emit_expression.register
def _emit_conditional(e: n.If, f: FunctionBuilder) -> str:
    rest: n.Expr = e
    text = ""
    while isinstance(rest, n.If):  # Python allows only 200 nested brackets
        text += f"{emit_expression(rest.then, f)} if {emit_expression(rest.test, f)} else "
        rest = rest.orelse
    return f"({text}{emit_expression(rest, f)})"


@emit_expression.register
def _emit_equality(e: n.Eq, f: FunctionBuilder) -> str:
    left, right = f.cells_of_split_field(e.left), f.cells_of_split_field(e.right)
    if left is not None and right is not None and left.record_classes == right.record_classes:
        pairs = zip(left.cell_variables(), right.cell_variables(), strict=True)
        return format_connective("and", [f"({a} == {b})" for a, b in pairs])
    return f"({emit_expression(e.left, f)} == {emit_expression(e.right, f)})"


def push_negation(e: n.Expr) -> n.Expr:
    """Negate ``e``, replacing a quantifier by its dual."""
    match e:
        case n.Not():
            return e.of
        case n.Literal(value=bool()):
            return replace(e, value=not e.value)
        case n.Fold(op=n.FoldOp.ALL | n.FoldOp.ANY):
            other = n.FoldOp.ANY if e.op is n.FoldOp.ALL else n.FoldOp.ALL
            return replace(e, op=other, body=push_negation(e.body))
        case _:
            return n.Not(e, span=e.span)


# ---------------------------------------------------------------------------------- numbers
_OPERATORS = {
    n.Lt: "<", n.Le: "<=", n.Add: "+", n.Concat: "+", n.Sub: "-", n.Mul: "*",
    n.Div: "//", n.Mod: "%", n.UnionOf: "|", n.Intersect: "&", n.SetMinus: "-", n.IsSubset: "<=",
}  # fmt: skip


@emit_expression.register
def _emit_binary_operator(
    e: n.Lt
    | n.Le
    | n.Add
    | n.Concat
    | n.Sub
    | n.Mul
    | n.Div
    | n.Mod
    | n.UnionOf
    | n.Intersect
    | n.SetMinus
    | n.IsSubset,
    f: FunctionBuilder,
) -> str:
    left = emit_expression(e.left, f)
    sums = isinstance(e, n.Add | n.Sub) and isinstance(e.left, n.Add | n.Sub)
    if sums or (type(e.left) is type(e) and not isinstance(e, n.Lt | n.Le | n.IsSubset)):
        left = left[1:-1]  # a chain needs one pair of brackets
    return f"({left} {_OPERATORS[type(e)]} {emit_expression(e.right, f)})"


@emit_expression.register
def _emit_min_or_max(e: n.Min | n.Max, f: FunctionBuilder) -> str:
    return (
        f"{type(e).__name__.lower()}({emit_expression(e.left, f)}, {emit_expression(e.right, f)})"
    )


# ----------------------------------------------------------------- records, tuples, options
@emit_expression.register
def _emit_record(e: n.Record, f: FunctionBuilder) -> str:
    return format_tuple([str(f.codec.tags[e.sort]), *(emit_expression(a, f) for a in e.args)])


@emit_expression.register
def _emit_record_field(e: n.Attr, f: FunctionBuilder) -> str:
    places: dict[int, list[int]] = {}
    for record in record_alternatives(e.of.sort):
        names = [name for name, _ in record.fields]
        places.setdefault(names.index(e.name) + 1, []).append(f.codec.tags[record])
    of = emit_expression(e.of, f)
    if len(places) == 1:
        return f"{of}[{next(iter(places))}]"
    *others, (last, _) = sorted(places.items(), key=lambda place: len(place[1]))

    def chosen(x: str) -> str:
        text = f"{x}[{last}]"
        for place, tags in reversed(others):
            test = f"{x}[0] == {tags[0]}" if len(tags) == 1 else f"{x}[0] in {tuple(tags)}"
            text = f"({x}[{place}] if {test} else {text})"
        return text

    return f.emit_with_single_evaluation(of, chosen)


@emit_expression.register
def _emit_record_class_test(e: n.IsRecord, f: FunctionBuilder) -> str:
    tag, of = f.codec.tags[e.record], emit_expression(e.of, f)
    if isinstance(e.of, n.Unwrap):  # None is not a record, as for Python's isinstance
        return f.emit_with_single_evaluation(of, lambda x: f"({x} is not None and {x}[0] == {tag})")
    if isinstance(e.of.sort, RecordSort):
        return format_test_with_known_result(of, e.of.sort == e.record)
    return f"({of}[0] == {tag})"


@emit_expression.register
def _emit_cast(e: n.Cast | n.Some | n.Unwrap, f: FunctionBuilder) -> str:
    if f.unguarded and not isinstance(e, n.Some):
        tags = (
            tuple(f.codec.tags[r] for r in record_alternatives(e.sort))
            if isinstance(e, n.Cast)
            else ()
        )
        return f"check_narrowing({emit_expression(e.of, f)}, {tags})"
    if isinstance(e, n.Unwrap) and e.passed_on:
        at = e.span.file, e.span.line, e.span.column, e.span.end_line, e.span.end_column
        return f"require_not_none({emit_expression(e.of, f)}, {at})"
    return emit_expression(e.of, f)


@emit_expression.register
def _emit_tuple_or_sequence(e: n.Tuple | n.Seq, f: FunctionBuilder) -> str:
    return format_tuple([emit_expression(x, f) for x in e.items])


@emit_expression.register
def _emit_tuple_item(e: n.TupleItem, f: FunctionBuilder) -> str:
    return f"{emit_expression(e.of, f)}[{e.index}]"


@emit_expression.register
def _emit_none_test(e: n.IsNone, f: FunctionBuilder) -> str:
    return f"({emit_expression(e.of, f)} is None)"


# ------------------------------------------------------------------------------------- maps
@emit_expression.register
def _emit_map_lookup(e: n.MapGet, f: FunctionBuilder) -> str:
    return f"{emit_expression(e.of, f)}[{emit_key_index(e.key, e.of.sort, f)}]"


@emit_expression.register
def _emit_map_update(e: n.MapPut, f: FunctionBuilder) -> str:
    of, key = emit_expression(e.of, f), emit_key_index(e.key, e.of.sort, f)
    return f"{f.module.memo_table_name('put')}[{of}, {key}, {emit_expression(e.value, f)}]"


@emit_expression.register
def _emit_constant_map(e: n.ConstantMap, f: FunctionBuilder) -> str:
    assert isinstance(e.sort, MapSort)
    return f"({emit_expression(e.value, f)},) * {f.codec.sort_size(e.sort.key)}"


def emit_key_index(key: n.Expr, sort: object, f: FunctionBuilder) -> str:
    """Emit the index of an entry in the tuple that represents a map."""
    assert isinstance(sort, MapSort)
    if not isinstance(sort.key, TupleSort):
        return emit_expression(key, f)
    sizes = [f.codec.sort_size(of) for of in sort.key.items]

    def row_major_index(parts: Sequence[str]) -> str:
        text = parts[0]
        for part, size in zip(parts[1:], sizes[1:], strict=True):
            text = f"({text} * {size} + {part})"
        return text

    if isinstance(key, n.Tuple):
        return row_major_index([emit_expression(x, f) for x in key.items])
    return f.emit_with_single_evaluation(
        emit_expression(key, f), lambda x: row_major_index([f"{x}[{i}]" for i in range(len(sizes))])
    )
