"""Emit Python expressions for names, numbers, conditions, records, options and maps."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...ir import nodes as n
from ...ir.sorts import MapSort, RecordSort, TupleSort, records_of
from .function import Function, python
from .text import joined, negated, row

__all__ = ["opposite", "place_of"]


# ------------------------------------------------------------------------------------ names
@python.register
def _(e: n.Literal, f: Function) -> str:
    return repr(e.value)


@python.register
def _(e: n.First, f: Function) -> str:
    return "0"


@python.register
def _(e: n.Var, f: Function) -> str:
    return f.locals[e.name].name


@python.register
def _(e: n.Field | n.After, f: Function) -> str:
    cells = f.module.cells.of_field[e.name]
    names = list(map(f.cell if isinstance(e, n.Field) else f.cell_after, cells))
    return f"({' | '.join(names)})" if len(names) > 1 else names[0]


@python.register
def _(e: n.Constant, f: Function) -> str:
    return f.module.constant(e.name, e.sort)


@python.register
def _(e: n.Bind, f: Function) -> str:
    value = python(e.value, f)
    with f.scope():
        name = f.bound(e.name)
        return f"(lambda {name}: {python(e.body, f)})({value})"


@python.register
def _(e: n.Call, f: Function) -> str:
    arguments = [python(a, f) for a in e.args]
    routine = f.module.helper(e.function)
    cells = f.module.cells.all
    arguments += [f.cell(cells[i]) for i in routine.cells]
    arguments += [f.cell_after(cells[i]) for i in routine.after]
    return f"{routine.name}({', '.join(arguments)})"


# ------------------------------------------------------------------------------- conditions
@python.register
def _(e: n.Not, f: Function) -> str:
    return negated(python(e.of, f))


@python.register
def _(e: n.And, f: Function) -> str:
    return joined("and", [python(p, f) for p in e.parts])


@python.register
def _(e: n.Or, f: Function) -> str:
    return joined("or", [python(p, f) for p in e.parts])


@python.register
def _(e: n.Implies, f: Function) -> str:
    return joined("or", [negated(python(e.left, f)), python(e.right, f)])


@python.register
def _(e: n.If, f: Function) -> str:
    rest: n.Expr = e
    text = ""
    while isinstance(rest, n.If):  # Python allows only 200 nested brackets
        text += f"{python(rest.then, f)} if {python(rest.test, f)} else "
        rest = rest.orelse
    return f"({text}{python(rest, f)})"


@python.register
def _(e: n.Eq, f: Function) -> str:
    left, right = f.split(e.left), f.split(e.right)
    if left is not None and right is not None and left.records == right.records:
        pairs = zip(left.names(), right.names(), strict=True)
        return joined("and", [f"({a} == {b})" for a, b in pairs])
    return f"({python(e.left, f)} == {python(e.right, f)})"


def opposite(e: n.Expr) -> n.Expr:
    """Negate ``e``, replacing a quantifier by its dual."""
    match e:
        case n.Not():
            return e.of
        case n.Literal(value=bool()):
            return replace(e, value=not e.value)
        case n.Fold(op=n.Op.ALL | n.Op.ANY):
            other = n.Op.ANY if e.op is n.Op.ALL else n.Op.ALL
            return replace(e, op=other, body=opposite(e.body))
        case _:
            return n.Not(e, span=e.span)


# ---------------------------------------------------------------------------------- numbers
_OPERATORS = {
    n.Lt: "<", n.Le: "<=", n.Add: "+", n.Concat: "+", n.Sub: "-", n.Mul: "*",
    n.Div: "//", n.Mod: "%", n.UnionOf: "|", n.Intersect: "&", n.Minus: "-", n.Within: "<=",
}  # fmt: skip


@python.register
def _(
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
    | n.Minus
    | n.Within,
    f: Function,
) -> str:
    left = python(e.left, f)
    sums = isinstance(e, n.Add | n.Sub) and isinstance(e.left, n.Add | n.Sub)
    if sums or (type(e.left) is type(e) and not isinstance(e, n.Lt | n.Le | n.Within)):
        left = left[1:-1]  # a chain needs one pair of brackets
    return f"({left} {_OPERATORS[type(e)]} {python(e.right, f)})"


@python.register
def _(e: n.Min | n.Max, f: Function) -> str:
    return f"{type(e).__name__.lower()}({python(e.left, f)}, {python(e.right, f)})"


# ----------------------------------------------------------------- records, tuples, options
@python.register
def _(e: n.Record, f: Function) -> str:
    return row([str(f.codec.tags[e.sort]), *(python(a, f) for a in e.args)])


@python.register
def _(e: n.Attr, f: Function) -> str:
    places: dict[int, list[int]] = {}
    for record in records_of(e.of.sort):
        names = [name for name, _ in record.fields]
        places.setdefault(names.index(e.name) + 1, []).append(f.codec.tags[record])
    of = python(e.of, f)
    if len(places) == 1:
        return f"{of}[{next(iter(places))}]"
    *others, (last, _) = sorted(places.items(), key=lambda place: len(place[1]))

    def chosen(x: str) -> str:
        text = f"{x}[{last}]"
        for place, tags in reversed(others):
            test = f"{x}[0] == {tags[0]}" if len(tags) == 1 else f"{x}[0] in {tuple(tags)}"
            text = f"({x}[{place}] if {test} else {text})"
        return text

    return f.once(of, chosen)


@python.register
def _(e: n.IsRecord, f: Function) -> str:
    tag, of = f.codec.tags[e.record], python(e.of, f)
    if isinstance(e.of, n.Unwrap):  # None is not a record, as for Python's isinstance
        return f.once(of, lambda x: f"({x} is not None and {x}[0] == {tag})")
    if isinstance(e.of.sort, RecordSort):
        return repr(e.of.sort == e.record)
    return f"({of}[0] == {tag})"


@python.register
def _(e: n.As | n.Some | n.Unwrap, f: Function) -> str:
    if f.unguarded and not isinstance(e, n.Some):
        tags = tuple(f.codec.tags[r] for r in records_of(e.sort)) if isinstance(e, n.As) else ()
        return f"narrowed({python(e.of, f)}, {tags})"
    if isinstance(e, n.Unwrap) and e.passed_on:
        at = e.span.file, e.span.line, e.span.column, e.span.end_line, e.span.end_column
        return f"passed_on({python(e.of, f)}, {at})"
    return python(e.of, f)


@python.register
def _(e: n.Tuple | n.Seq, f: Function) -> str:
    return row([python(x, f) for x in e.items])


@python.register
def _(e: n.Item, f: Function) -> str:
    return f"{python(e.of, f)}[{e.index}]"


@python.register
def _(e: n.IsNone, f: Function) -> str:
    return f"({python(e.of, f)} is None)"


# ------------------------------------------------------------------------------------- maps
@python.register
def _(e: n.Get, f: Function) -> str:
    return f"{python(e.of, f)}[{place_of(e.key, e.of.sort, f)}]"


@python.register
def _(e: n.Put, f: Function) -> str:
    of, key = python(e.of, f), place_of(e.key, e.of.sort, f)
    return f"{f.module.operation('put')}[{of}, {key}, {python(e.value, f)}]"


@python.register
def _(e: n.Fill, f: Function) -> str:
    assert isinstance(e.sort, MapSort)
    return f"({python(e.value, f)},) * {f.codec.size(e.sort.key)}"


def place_of(key: n.Expr, sort: object, f: Function) -> str:
    """Emit the index of an entry in the tuple that represents a map."""
    assert isinstance(sort, MapSort)
    if not isinstance(sort.key, TupleSort):
        return python(key, f)
    sizes = [f.codec.size(of) for of in sort.key.items]

    def placed(parts: Sequence[str]) -> str:
        text = parts[0]
        for part, size in zip(parts[1:], sizes[1:], strict=True):
            text = f"({text} * {size} + {part})"
        return text

    if isinstance(key, n.Tuple):
        return placed([python(x, f) for x in key.items])
    return f.once(python(key, f), lambda x: placed([f"{x}[{i}]" for i in range(len(sizes))]))
