"""Lower expressions of the IR to operations on words.

Each function writes the statements that compute an expression, in Python's order of evaluation, and
returns a text for its value. :func:`lower` turns that text into a name or a number, so that a later
operand cannot change it.
"""

from __future__ import annotations

from collections.abc import Generator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from functools import singledispatch

from ....spec.lang.errors import Unsupported
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir import walk
from . import layout as at
from .writer import FunctionWriter, ParameterKind, is_mask, is_record

__all__ = ["each_element", "lower", "lower_for_reading", "refuse", "row_address"]

FAIL = f"fail({at.ERROR})"
COMPARISONS = {n.Eq: "==", n.Lt: "<", n.Le: "<="}


def refuse(what: str, node: n.Node) -> Unsupported:
    return Unsupported(f"{node.span.file}:{node.span.line} has {what}")


def lower(e: n.Expr, f: FunctionWriter) -> str:
    """Return the word of an expression."""
    word = lower_for_reading(e, f)
    if e.sort not in f.program.row_sorts:
        return word
    f.note_whole_row(e.sort)
    return f.let(f"intern_row({word})")


def lower_for_reading(e: n.Expr, f: FunctionWriter) -> str:
    """The same, but the record of a node may be its row, which the next assignment changes."""
    text = _lower(e, f)
    return text if text.isidentifier() or text.isdigit() else f.let(text)


def _lower_as(sort: ir.Sort, e: n.Expr, f: FunctionWriter) -> str:
    """Lower a part of an expression of a sort. A row may stand only for a node's own sort."""
    return lower_for_reading(e, f) if sort in f.program.row_sorts else lower(e, f)


@singledispatch
def _lower(e: n.Expr, f: FunctionWriter) -> str:
    raise refuse(f"an expression {type(e).__name__}", e)


def _build(items: Sequence[object], f: FunctionWriter) -> str:
    if not items:
        return "0"
    base = f.let(f"M[{at.TOP}]")
    for x in items:
        f.write(f"push({x})")
    return f"intern({base})"


def _size_of(sort: ir.Sort, f: FunctionWriter) -> str:
    return f.program.parameter(ParameterKind.SIZE, sort)


# -------------------------------------------------------------------------------------------- names
@_lower.register
def _literal(e: n.Literal, f: FunctionWriter) -> str:
    if e.value is None:
        return str(at.NONE)
    return str(int(e.value)) if abs(e.value) <= at.LARGEST else f"fail({at.BEYOND})"


@_lower.register
def _least_element(e: n.LeastElement, f: FunctionWriter) -> str:
    return "0"


@_lower.register
def _variable(e: n.Var, f: FunctionWriter) -> str:
    return f.names.get(e.name) or f.local(e.name)


@_lower.register
def _constant(e: n.Constant, f: FunctionWriter) -> str:
    return f.program.parameter(ParameterKind.CONSTANT, e.sort, e.name)


def _offset_of(field: n.Field | n.NextField) -> int:
    return at.OTHER if isinstance(field, n.NextField) else 0


def row_address(field: n.Field | n.NextField, index: str, f: FunctionWriter) -> str:
    """Return the row of the node that has this index in its role."""
    program = f.program
    node = f"({program.first_node(program.roles[field.name].id)} + {index})"
    return f"{program.first_row + _offset_of(field)} + {program.row_width} * {node}"


@_lower.register
def _field(e: n.Field | n.NextField, f: FunctionWriter) -> str:
    program = f.program
    if e.name == program.network:
        return f"sent_as_set({_offset_of(e)}, {int(not is_record(program.item_sort('sent', 2)))})"
    if e.name in program.roles:
        f.note_whole_row(program.roles[e.name].record)
        return f"rows_as_map({row_address(e, '0', f)}, {_size_of(program.roles[e.name].id, f)})"
    return f"M[{program.addresses[e.name] + _offset_of(e)}]"


@_lower.register
def _let(e: n.LetIn, f: FunctionWriter) -> str:
    with f.binding(e.name, lower_for_reading(e.value, f)):
        return _lower_as(e.sort, e.body, f)


@_lower.register
def _call(e: n.Call, f: FunctionWriter) -> str:
    pairs = zip(f.program.spec.function(e.function).parameters, e.args, strict=True)
    arguments = [_lower_as(sort, x, f) for (_, sort), x in pairs]
    return f"{f.program.helper(e.function)}({', '.join(arguments)})"


# --------------------------------------------------------------------------------------- conditions
@_lower.register
def _not(e: n.Not, f: FunctionWriter) -> str:
    return f"not {lower(e.of, f)}"


@_lower.register
def _connective(e: n.And | n.Or, f: FunctionWriter) -> str:
    is_and = isinstance(e, n.And)
    result = f.let(lower(e.parts[0], f) if e.parts else int(is_and))
    for part in e.parts[1:]:
        with f.block(f"if {result}:" if is_and else f"if not {result}:"):
            f.record_as_taken(part.span)
            f.write(f"{result} = {lower(part, f)}")
    return result


@_lower.register
def _implies(e: n.Implies, f: FunctionWriter) -> str:
    return _lower(n.Or((n.Not(e.left), e.right)), f)


@_lower.register
def _conditional(e: n.If, f: FunctionWriter) -> str:
    result = f.let(0)
    with f.block(f"if {lower(e.test, f)}:"):
        f.record_as_taken(e.then.span)
        f.write(f"{result} = {_lower_as(e.sort, e.then, f)}")
    with f.block("else:"):
        f.record_as_taken(e.orelse.span)
        f.write(f"{result} = {_lower_as(e.sort, e.orelse, f)}")
    return result


@_lower.register
def _comparison(e: n.Eq | n.Lt | n.Le, f: FunctionWriter) -> str:
    return f"{lower(e.left, f)} {COMPARISONS[type(e)]} {lower(e.right, f)}"


# ------------------------------------------------------------------------------------------ numbers
@_lower.register
def _sum(e: n.Add | n.Sub, f: FunctionWriter) -> str:
    sign = "+" if isinstance(e, n.Add) else "-"
    return f"checked({lower(e.left, f)} {sign} {lower(e.right, f)})"


@_lower.register
def _product(e: n.Mul, f: FunctionWriter) -> str:
    return f"multiply({lower(e.left, f)}, {lower(e.right, f)})"


@_lower.register
def _division(e: n.Div | n.Mod, f: FunctionWriter) -> str:
    left, right = lower(e.left, f), lower(e.right, f)
    return f"{'div' if isinstance(e, n.Div) else 'mod'}({left}, {right}) if {right} else {FAIL}"


@_lower.register
def _extremum(e: n.Min | n.Max, f: FunctionWriter) -> str:
    return f"{'min' if isinstance(e, n.Min) else 'max'}({lower(e.left, f)}, {lower(e.right, f)})"


# ---------------------------------------------------------------------- records, tuples and options
@_lower.register
def _record(e: n.Record, f: FunctionWriter) -> str:
    return _build([f.program.tags[e.sort], *(lower(x, f) for x in e.args)], f)


@_lower.register
def _attribute(e: n.Attr, f: FunctionWriter) -> str:
    """The records of a union may have the field at different places."""
    record = lower_for_reading(e.of, f)
    places = {
        f.program.tags[x]: 2 + [name for name, _ in x.fields].index(e.name)
        for x in ir.record_alternatives(e.of.sort)
    }
    usual = next(iter(places.values()))
    if e.of.sort in f.program.row_sorts:
        f.note_access(usual - 2)
    others = (f" + (M[{record} + 1] == {t}) * {x - usual}" for t, x in places.items() if x != usual)
    return f"M[{record} + {usual}{''.join(others)}]"


@_lower.register
def _is_record(e: n.IsRecord, f: FunctionWriter) -> str:
    tag = f.program.tags[e.record]
    if isinstance(e.of, n.Unwrap):  # None is not a record, as for Python's isinstance
        option = lower(e.of.of, f)
        return f"{option} != {at.NONE} and M[{option} + 1] == {tag}"
    return f"M[{lower_for_reading(e.of, f)} + 1] == {tag}"


@_lower.register
def _cast(e: n.Cast, f: FunctionWriter) -> str:
    """The tag is tested, since the fields of another record would be taken for addresses."""
    value = lower(e.of, f)
    if not (is_record(e.sort) and is_record(e.of.sort)):
        raise refuse(f"a cast of {e.of.sort} to {e.sort}", e)
    tags = "".join(f"{f.program.tags[x]}, " for x in ir.record_alternatives(e.sort))
    return f"{value} if M[{value} + 1] in ({tags}) else {FAIL}"


@_lower.register
def _some(e: n.Some, f: FunctionWriter) -> str:
    return lower(e.of, f)


@_lower.register
def _unwrap(e: n.Unwrap, f: FunctionWriter) -> str:
    option = lower(e.of, f)
    return f"{FAIL} if {option} == {at.NONE} else {option}"


@_lower.register
def _is_none(e: n.IsNone, f: FunctionWriter) -> str:
    return f"{lower(e.of, f)} == {at.NONE}"


@_lower.register
def _tuple(e: n.Tuple | n.Seq, f: FunctionWriter) -> str:
    return _build([lower(x, f) for x in e.items], f)


@_lower.register
def _tuple_item(e: n.TupleItem, f: FunctionWriter) -> str:
    return f"M[{lower(e.of, f)} + {e.index + 1}]"


# --------------------------------------------------------------------------------------------- maps
def _key_index(key: n.Expr, sort: ir.Sort, f: FunctionWriter) -> str:
    """The last part of a tuple runs fastest."""
    assert isinstance(sort, ir.MapSort)
    word = lower(key, f)
    if not isinstance(sort.key, ir.TupleSort):
        return word
    index = "0"
    for i, part in enumerate(sort.key.items, start=1):
        index = f"({index} * {_size_of(part, f)} + M[{word} + {i}])"
    return f.let(index)


@_lower.register
def _map_get(e: n.MapGet, f: FunctionWriter) -> str:
    if isinstance(e.of, n.Field | n.NextField) and e.of.name in f.program.roles:
        return row_address(e.of, lower(e.key, f), f)
    return f"M[{lower(e.of, f)} + 1 + {_key_index(e.key, e.of.sort, f)}]"


@_lower.register
def _map_put(e: n.MapPut, f: FunctionWriter) -> str:
    return f"with_item({lower(e.of, f)}, {_key_index(e.key, e.sort, f)}, {lower(e.value, f)})"


@_lower.register
def _constant_map(e: n.ConstantMap, f: FunctionWriter) -> str:
    assert isinstance(e.sort, ir.MapSort)
    return f"repeat({lower(e.value, f)}, {_size_of(e.sort.key, f)})"


@_lower.register
def _map_comprehension(e: n.MapComprehension, f: FunctionWriter) -> str:
    assert isinstance(e.sort, ir.MapSort)
    keys = e.sort.key.items if isinstance(e.sort.key, ir.TupleSort) else (e.sort.key,)
    generators = tuple(
        n.Generator(name, sort, n.WholeSort(sort, ir.SetSort(sort)), None)
        for name, sort in zip(e.names, keys, strict=True)
    )
    return _lower(n.Fold(n.FoldOp.SEQ, e.value, generators, ir.SeqSort(e.sort.value)), f)


# ---------------------------------------------------------------------------------------- sequences
@_lower.register
def _sequence_item(e: n.SeqItem, f: FunctionWriter) -> str:
    return f"item({lower(e.of, f)}, {lower(e.index, f)})"


@_lower.register
def _slice(e: n.Slice, f: FunctionWriter) -> str:
    sequence = lower(e.of, f)
    low = "0" if e.low is None else lower(e.low, f)
    return f"cut({sequence}, {low}, {at.LARGEST if e.high is None else lower(e.high, f)})"


@_lower.register
def _concatenation(e: n.Concat, f: FunctionWriter) -> str:
    return f"concatenate({lower(e.left, f)}, {lower(e.right, f)})"


@_lower.register
def _range(e: n.Range, f: FunctionWriter) -> str:
    each = n.Generator("", ir.INT, e, None)
    return _lower(n.Fold(n.FoldOp.SEQ, n.Var("", ir.INT), (each,), e.sort), f)


# ------------------------------------------------------------------------------------ sets and bags
def _as_collection(e: n.Expr) -> n.Expr:
    """A quorum stands for the set of its members."""
    is_subset = isinstance(e.sort, ir.SubsetSort)
    return n.SubsetMembers(e, ir.SetSort(e.sort.of)) if is_subset else e  # type: ignore[union-attr]  # tested


def _bit(element: n.Expr, f: FunctionWriter) -> str:
    """None may be looked for in a mask, or discarded from it, but has no bit."""
    word = lower(element, f)
    if isinstance(element.sort, ir.OptionSort):
        return f"(0 if {word} == {at.NONE} else 1 << {word})"
    return f"(1 << {word})"


@_lower.register
def _membership(e: n.In, f: FunctionWriter) -> str:
    match collection := _as_collection(e.collection):
        case n.Range(low, high):
            word = lower(e.of, f)
            return f"{lower(low, f)} <= {word} and {word} < {lower(high, f)}"
        case n.SetOf(items):
            word = lower(e.of, f)
            return " or ".join([*(f"{word} == {lower(x, f)}" for x in items)]) or "0"
        case _ if is_mask(collection.sort) and _element_sort(collection) is not ir.NEVER:
            return f"{_bit(e.of, f)} & {lower(collection, f)} != 0"
        case _:
            word = lower(e.of, f)
            return f"count({lower(collection, f)}, {word}) > 0"


def _element_sort(collection: n.Expr) -> ir.Sort:
    assert isinstance(collection.sort, ir.SetSort | ir.BagSort | ir.SeqSort)
    return collection.sort.of


@_lower.register
def _add_or_remove(e: n.WithElement | n.WithoutElement, f: FunctionWriter) -> str:
    collection, adds = lower(e.collection, f), isinstance(e, n.WithElement)
    if is_mask(e.sort) and _element_sort(e) is not ir.NEVER:
        return f"{collection} {'| ' if adds else '& ~'}{_bit(e.element, f)}"
    name, is_bag = "with_element" if adds else "without_element", isinstance(e.sort, ir.BagSort)
    return f"{name}({collection}, {lower(e.element, f)}, {int(is_bag)})"


@_lower.register
def _bag_count(e: n.BagCount, f: FunctionWriter) -> str:
    return f"count({lower(e.bag, f)}, {lower(e.element, f)})"


SET_OPERATIONS = {
    n.UnionOf: ("{} | {}", "union({}, {})"),
    n.Intersect: ("{} & {}", "select({}, {}, 1)"),
    n.SetMinus: ("{} & ~{}", "select({}, {}, 0)"),
    n.IsSubset: ("{} & ~{} == 0", "select({}, {}, 0) == 0"),
}
"""Each operation on masks, and on other sets."""


@_lower.register
def _set_operation(e: n.UnionOf | n.Intersect | n.SetMinus | n.IsSubset, f: FunctionWriter) -> str:
    left, right = _as_collection(e.left), _as_collection(e.right)
    known = [x.sort for x in (left, right) if _element_sort(x) is not ir.NEVER]
    if len({*map(is_mask, known)}) > 1 or not all(isinstance(x, ir.SetSort) for x in known):
        raise refuse(f"an operation on {left.sort} and {right.sort}", e)
    on_masks, on_others = SET_OPERATIONS[type(e)]
    text = on_masks if all(map(is_mask, known)) else on_others
    return text.format(lower(left, f), lower(right, f))


@_lower.register
def _set_literal(e: n.SetOf, f: FunctionWriter) -> str:
    if is_mask(e.sort) or not e.items:
        return " | ".join(["0", *(_bit(x, f) for x in e.items)])
    items = [lower(x, f) for x in e.items]
    base = f.let(f"M[{at.TOP}]")
    for x in items:
        f.write(f"insert({base}, {x}, {int(isinstance(e.sort, ir.BagSort))})")
    return f"intern({base})"


@_lower.register
def _size(e: n.Size, f: FunctionWriter) -> str:
    collection = _as_collection(e.of)
    return ("popcount({})" if is_mask(collection.sort) else "M[{}]").format(lower(collection, f))


@_lower.register
def _whole_sort(e: n.WholeSort, f: FunctionWriter) -> str:
    return f.program.parameter(ParameterKind.WHOLE_SET, e.of)


@_lower.register
def _subset_members(e: n.SubsetMembers, f: FunctionWriter) -> str:
    masks = f.program.parameter(ParameterKind.SUBSET_MEMBERS, e.of.sort)
    return f"M[{masks} + 1 + {lower(e.of, f)}]"


@_lower.register
def _class_filter(e: n.ClassFilter, f: FunctionWriter) -> str:
    x = n.Var("", _element_sort(e.collection))
    each = n.Generator(x.name, x.sort, e.collection, n.IsRecord(x, e.record))
    return _lower(n.Fold(n.FoldOp.SET, x, (each,), ir.SetSort(e.record)), f)


# ----------------------------------------------------------------------------------- comprehensions
@contextmanager
def each_element(domain: n.Expr, goes_on: str, f: FunctionWriter) -> Generator[str]:
    """Open a loop over a domain, which also ends when ``goes_on`` is false. Yield the element."""
    match domain := _as_collection(domain):
        case n.Range(low, high):
            i = f.let(lower(low, f))
            test = f"{i} < {f.let(f'end_of_range({i}, {lower(high, f)})')}"
            element, advance = i, f"{i} += 1"
        case _ if is_mask(domain.sort):
            test = i = f.let(lower(domain, f))
            element, advance = f"ctz({i})", f"{i} &= {i} - 1"
        case _:
            if isinstance(domain, n.WholeSort):  # its order may differ from that of the words
                i = f.let(f.program.parameter(ParameterKind.ALL_VALUES, domain.of))
            elif isinstance(domain.sort, ir.BagSort):  # each element comes once
                i = f.let(f"union(0, {lower(domain, f)})")
            else:
                i = f.let(lower(domain, f))
            test = f"{i} < {f.let(f'{i} + M[{i}]')}"
            element, advance = f"M[{i} + 1]", f"{i} += 1"
    with f.block(f"while {test} and {goes_on}:"):
        word = f.let(element)
        f.write(advance)
        yield word


@contextmanager
def _each_binding(e: n.Fold, goes_on: str, f: FunctionWriter) -> Generator[str]:
    """Open the loops and filters of a comprehension, and yield the word of its body."""
    with ExitStack() as blocks:
        for g in e.generators:
            element = blocks.enter_context(each_element(g.domain, goes_on, f))
            blocks.enter_context(f.binding(g.name, element))
            if g.where is not None:
                blocks.enter_context(f.block(f"if {lower(g.where, f)}:"))
        yield lower(e.body, f)


@_lower.register
def _fold(e: n.Fold, f: FunctionWriter) -> str:
    match e.op:
        case n.FoldOp.ALL | n.FoldOp.ANY:
            result = f.let(int(e.op is n.FoldOp.ALL))
            with _each_binding(e, result if e.op is n.FoldOp.ALL else f"not {result}", f) as body:
                f.write(f"{result} = {body}")
            return result
        case n.FoldOp.SUM:
            result = f.let(0)
            with _each_binding(e, "1", f) as body:
                f.write(f"{result} = checked({result} + {body})")
            return result
        case n.FoldOp.MIN | n.FoldOp.MAX:
            return _fold_extremum(e, f)
        case n.FoldOp.SET if is_mask(e.sort):
            result = f.let(0)
            with _each_binding(e, "1", f) as body:
                f.write(f"{result} |= 1 << {body}")
            return result
        case n.FoldOp.SET | n.FoldOp.SEQ:
            base = f.let(f"M[{at.TOP}]")
            with _each_binding(e, "1", f) as body:
                f.write(f"push({body})" if e.op is n.FoldOp.SEQ else f"insert({base}, {body}, 0)")
            return f"intern({base})"
        case n.FoldOp.LOOP:
            name, first, rounds = walk.split_loop_fold(e)
            result = f.let(lower(first, f))
            with (
                f.binding(name, result),
                _each_binding(replace(e, generators=(rounds,)), "1", f) as body,
            ):
                f.write(f"{result} = {body}")
            return result


def _fold_extremum(e: n.Fold, f: FunctionWriter) -> str:
    """Python cannot compare None, but returns it if it is the only element."""
    result, is_found = f.let(0), f.let(0)
    with _each_binding(e, "1", f) as body:
        if isinstance(e.body.sort, ir.OptionSort):
            with f.block(f"if {is_found} and ({body} == {at.NONE} or {result} == {at.NONE}):"):
                f.write(FAIL)
        f.write(f"{result} = {e.op.value}({result}, {body}) if {is_found} else {body}")
        f.write(f"{is_found} = 1")
    default = FAIL if e.default is None else lower(e.default, f)
    return f"{result} if {is_found} else {default}"
