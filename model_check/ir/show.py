"""The IR pretty-printer: the text that golden tests compare and ``ballotproof show --ir`` prints.

The text shows everything except spans, docstrings and the sorts of subexpressions. Notation beyond
Python's: ``x!`` unwraps an optional value, ``some(x)`` wraps one, ``m as Promise`` a record whose
class was tested, ``f'`` a field after the step, ``m[k := v]`` a map with one entry replaced,
``s with x`` and ``s without x``, ``xs ++ ys``. A field or constant that shares its name with a
local is written ``self.f``.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import assert_never, cast

from . import nodes as n
from . import walk
from .sorts import ElementSort, EnumSort, MapSort, SetSort, Sort, TupleSort

__all__ = ["show", "show_expr", "show_stmt"]

# Operator precedence, lowest first.
LET, IMPLIES, CONDITIONAL, OR, AND, NOT, COMPARE, UPDATE, BITS, SUM, PRODUCT, CAST, ATOM = range(13)


def show(spec: n.Spec) -> str:
    """Format a whole specification."""
    blocks = [[f"protocol {spec.name}"]]
    blocks += [["sorts", *_indent_lines(map(_format_sort, spec.sorts))]] * bool(spec.sorts)
    blocks += [["records", *_indent_lines(map(_format_record, spec.records))]] * bool(spec.records)
    constants = [f"{name}: {sort}" for name, sort in spec.constants]
    blocks += [["constants", *_indent_lines(constants)]] * bool(constants)
    blocks += [["state", *_indent_lines(map(_format_field, spec.fields))]]
    blocks += [_format_action("init", spec.init)]
    blocks += [_format_action("action", a) for a in spec.actions]
    blocks += [_format_function(f) for f in spec.functions]
    blocks += [_format_property(p) for p in spec.properties]
    blocks += [_format_refinement(r) for r in spec.refinements]
    return "\n\n".join("\n".join(block) for block in blocks) + "\n"


def show_stmt(s: n.Stmt) -> str:
    """Format one statement with its nested blocks, without a final newline."""
    return "\n".join(_Printer(_ambiguous_names([s])).format_statement(s))


def show_expr(e: n.Expr) -> str:
    """Format one expression on one line."""
    return _Printer(_ambiguous_names(e)).format_expression(e)


# ------------------------------------------------------------------------------ declarations
def _indent_lines(lines: Iterable[str]) -> Iterator[str]:
    return (f"  {line}" for line in lines)


def _format_sort(sort: Sort) -> str:
    if isinstance(sort, ElementSort):
        return f"{sort}{', ordered' if sort.ordered else ''}"
    assert not isinstance(sort, MapSort | SetSort)
    members = getattr(sort, "of", None)
    meet = ", any two intersect" if getattr(sort, "intersecting", False) else ""
    return f"{sort}, subsets of {members}{meet}"


def _format_record(record: Sort) -> str:
    fields = ", ".join(f"{name}: {sort}" for name, sort in getattr(record, "fields", ()))
    return f"{record}({fields})"


def _format_field(f: n.FieldDecl) -> str:
    notes = [f.persistence.value] if f.persistence else []
    notes += [f"{f.network.value} network"] if f.network else []
    return f"{f.name}: {f.sort}" + (f"  ({', '.join(notes)})" if notes else "")


def _format_action(word: str, a: n.Action) -> list[str]:
    parameters = ", ".join(f"{p.name}: {p.sort}{' drawn' * p.drawn}" for p in a.parameters)
    added = f"  (added: {a.added})" if a.added else ""
    name = "" if word == a.name else f" {a.name}"
    bound = {p.name for p in a.parameters}
    return [f"{word}{name}({parameters}){added}", *_format_block(a.body, bound)]


def _format_function(f: n.Function) -> list[str]:
    parameters = ", ".join(f"{name}: {sort}" for name, sort in f.parameters)
    result = f" -> {f.result}" if f.result is not None else ""
    reads = f"  reads {', '.join(f.reads)}" if f.reads else ""
    writes = f"  writes {', '.join(f.writes)}" if f.writes else ""
    bound = {name for name, _ in f.parameters}
    return [f"helper {f.name}({parameters}){result}{reads}{writes}", *_format_block(f.body, bound)]


def _format_property(p: n.Property) -> list[str]:
    parameters = ", ".join(f"{x.name}: {x.sort}" for x in p.parameters)
    head = f"{p.kind.value} {p.name}" + (f"({parameters})" if parameters else "")
    return [head, *_format_block(p.body, {x.name for x in p.parameters})]


def _format_refinement(r: n.Refinement) -> list[str]:
    values = [n.Return(value) for _, value in r.mapping]
    printer = _Printer(_ambiguous_names([*r.bindings, *values]))
    lines = [line for s in r.bindings for line in printer.format_statement(s)]
    lines += [f"{name} = {printer.format_expression(value)}" for name, value in r.mapping]
    return [f"refinement {r.name} of {r.abstract.name}", *_indent_lines(lines)]


def _format_block(body: tuple[n.Stmt, ...], bound: set[str]) -> list[str]:
    printer = _Printer(_ambiguous_names(body, bound))
    return list(_indent_lines(printer.format_block(body)))


def _ambiguous_names(root: n.Expr | Iterable[n.Stmt], bound: Iterable[str] = ()) -> frozenset[str]:
    """Return the names that are both a variable and a field or constant, and need ``self.``."""
    body = root if isinstance(root, n.Node) else tuple(root)
    locals_ = walk.variable_names(body).union(walk.bound_names(body), bound)
    state = {
        e.name
        for e in walk.subexpressions(body)
        if isinstance(e, n.Field | n.NextField | n.Constant)
    }
    return frozenset(locals_ & state)


# --------------------------------------------------------------------- statements, expressions
class _Printer:
    def __init__(self, shared: frozenset[str]) -> None:
        self.shared = shared

    def format_block(self, body: tuple[n.Stmt, ...]) -> list[str]:
        return [line for s in body for line in self.format_statement(s)] or ["pass"]

    def format_statement(self, s: n.Stmt) -> list[str]:
        match s:
            case n.Require():
                return [f"require {self.format_expression(s.condition)}"]
            case n.Choose():
                return [f"choose {s.name}: {s.sort} in {self.format_expression(s.domain)}"]
            case n.Let():
                return [f"let {s.name}: {s.value.sort} = {self.format_expression(s.value)}"]
            case n.Assign():
                return [self.format_assignment(s)]
            case n.Branch():
                lines = [
                    f"if {self.format_expression(s.test)}:",
                    *_indent_lines(self.format_block(s.then)),
                ]
                if s.orelse:
                    lines += ["else:", *_indent_lines(self.format_block(s.orelse))]
                return lines
            case n.Loop():
                head = f"for {s.name}: {s.sort} in {self.format_expression(s.domain)}:"
                return [head, *_indent_lines(self.format_block(s.body))]
            case n.EffectCall():
                return [f"do {s.function}({self.format_list(s.args)})"]
            case n.Return():
                return (
                    ["return"] if s.value is None else [f"return {self.format_expression(s.value)}"]
                )
            case _:
                assert_never(s)

    def format_assignment(self, s: n.Assign) -> str:
        name = self.prefix_self_if_ambiguous(s.field)
        v = s.value
        if isinstance(v, n.MapPut) and isinstance(v.of, n.Field) and v.of.name == s.field:
            return f"{name}[{self.format_key(v.key)}] := {self.format_expression(v.value)}"
        return f"{name} := {self.format_expression(v)}"

    def prefix_self_if_ambiguous(self, name: str) -> str:
        return f"self.{name}" if name in self.shared else name

    def format_list(self, parts: Iterable[n.Expr]) -> str:
        return ", ".join(self.format_expression(e) for e in parts)

    def format_key(self, e: n.Expr) -> str:
        if isinstance(e, n.Tuple) and isinstance(e.sort, TupleSort) and e.items:
            return self.format_list(e.items)
        return self.format_expression(e)

    def format_expression(self, e: n.Expr, needed: int = LET) -> str:
        """Format ``e``, in parentheses if its precedence is lower than ``needed``."""
        text, tightness = self.format_with_precedence(e)
        return f"({text})" if tightness < needed else text

    def format_connective(
        self, operator: str, parts: Iterable[n.Expr], level: int
    ) -> tuple[str, int]:
        """Format ``and`` or ``or`` with any number of operands."""
        parts = tuple(parts)
        if len(parts) < 2:
            return f"{operator}({self.format_list(parts)})", ATOM
        return f" {operator} ".join(self.format_expression(p, level + 1) for p in parts), level

    def format_infix(
        self, operator: str, left: n.Expr, right: n.Expr, level: int
    ) -> tuple[str, int]:
        """Format a left-associative operator; comparisons do not chain."""
        first = level + 1 if level == COMPARE else level
        a, b = self.format_expression(left, first), self.format_expression(right, level + 1)
        return f"{a} {operator} {b}", level

    def format_with_precedence(self, e: n.Expr) -> tuple[str, int]:
        e = cast("n.AnyExpr", e)
        match e:
            case n.Literal():
                return _format_literal(e), ATOM
            case n.LeastElement():
                return f"first({e.sort})", ATOM
            case n.Var():
                return e.name, ATOM
            case n.Field() | n.Constant():
                return self.prefix_self_if_ambiguous(e.name), ATOM
            case n.NextField():
                return f"{self.prefix_self_if_ambiguous(e.name)}'", ATOM
            case n.Record():
                return f"{e.sort.name}({self.format_list(e.args)})", ATOM
            case n.Attr():
                return f"{self.format_expression(e.of, ATOM)}.{e.name}", ATOM
            case n.IsRecord():
                return f"{self.format_expression(e.of, COMPARE + 1)} is {e.record}", COMPARE
            case n.Cast():
                return f"({self.format_expression(e.of, CAST)} as {e.sort})", ATOM
            case n.Tuple():
                return f"({self.format_list(e.items)}{',' * (len(e.items) == 1)})", ATOM
            case n.TupleItem():
                return f"{self.format_expression(e.of, ATOM)}.{e.index}", ATOM
            case n.Some():
                return f"some({self.format_expression(e.of)})", ATOM
            case n.Unwrap():
                return f"{self.format_expression(e.of, ATOM)}!", ATOM
            case n.IsNone():
                return f"{self.format_expression(e.of, COMPARE + 1)} is None", COMPARE
            case n.Not():
                return self.format_negation(e.of)
            case n.And():
                return self.format_connective("and", e.parts, AND)
            case n.Or():
                return self.format_connective("or", e.parts, OR)
            case n.Implies():
                left, right = (
                    self.format_expression(e.left, IMPLIES + 1),
                    self.format_expression(e.right, IMPLIES),
                )
                return f"{left} ==> {right}", IMPLIES
            case n.If():
                then, test = self.format_expression(e.then, OR), self.format_expression(e.test, OR)
                return (
                    f"{then} if {test} else {self.format_expression(e.orelse, CONDITIONAL)}",
                    CONDITIONAL,
                )
            case n.Eq():
                return self.format_infix("==", e.left, e.right, COMPARE)
            case n.Lt():
                return self.format_infix("<", e.left, e.right, COMPARE)
            case n.Le():
                return self.format_infix("<=", e.left, e.right, COMPARE)
            case n.Add():
                return self.format_infix("+", e.left, e.right, SUM)
            case n.Sub():
                return self.format_infix("-", e.left, e.right, SUM)
            case n.Mul():
                return self.format_infix("*", e.left, e.right, PRODUCT)
            case n.Div():
                return self.format_infix("//", e.left, e.right, PRODUCT)
            case n.Mod():
                return self.format_infix("%", e.left, e.right, PRODUCT)
            case n.Min():
                return f"min({self.format_list((e.left, e.right))})", ATOM
            case n.Max():
                return f"max({self.format_list((e.left, e.right))})", ATOM
            case n.MapGet():
                return f"{self.format_expression(e.of, ATOM)}[{self.format_key(e.key)}]", ATOM
            case n.MapPut():
                of, value = self.format_expression(e.of, ATOM), self.format_expression(e.value)
                return f"{of}[{self.format_key(e.key)} := {value}]", ATOM
            case n.ConstantMap():
                keys = e.sort.key if isinstance(e.sort, MapSort) else e.sort
                return f"fill({keys}, {self.format_expression(e.value)})", ATOM
            case n.MapComprehension():
                return self.format_map_comprehension(e), ATOM
            case n.In():
                return self.format_infix("in", e.of, e.collection, COMPARE)
            case n.WithElement():
                return self.format_infix("with", e.collection, e.element, UPDATE)
            case n.WithoutElement():
                return self.format_infix("without", e.collection, e.element, UPDATE)
            case n.BagCount():
                return f"count({self.format_list((e.bag, e.element))})", ATOM
            case n.UnionOf():
                return self.format_infix("|", e.left, e.right, BITS)
            case n.Intersect():
                return self.format_infix("&", e.left, e.right, BITS)
            case n.SetMinus():
                return self.format_infix("minus", e.left, e.right, BITS)
            case n.IsSubset():
                return self.format_infix("within", e.left, e.right, COMPARE)
            case n.SetOf():
                return f"{{{self.format_list(e.items)}}}", ATOM
            case n.Size():
                return f"len({self.format_expression(e.of)})", ATOM
            case n.SeqItem():
                return (
                    f"{self.format_expression(e.of, ATOM)}[{self.format_expression(e.index)}]",
                    ATOM,
                )
            case n.Slice():
                low = "" if e.low is None else self.format_expression(e.low)
                high = "" if e.high is None else self.format_expression(e.high)
                return f"{self.format_expression(e.of, ATOM)}[{low}:{high}]", ATOM
            case n.Concat():
                return self.format_infix("++", e.left, e.right, SUM)
            case n.Seq():
                return f"[{self.format_list(e.items)}]", ATOM
            case n.WholeSort():
                return str(e.of), ATOM
            case n.Range():
                return f"range({self.format_list((e.low, e.high))})", ATOM
            case n.SubsetMembers():
                return f"members({self.format_expression(e.of)})", ATOM
            case n.ClassFilter():
                return f"{self.format_expression(e.collection, ATOM)}.of({e.record})", ATOM
            case n.Fold():
                return self.format_fold(e), ATOM
            case n.LetIn():
                value = self.format_expression(e.value, CONDITIONAL)
                return f"let {e.name} = {value} in {self.format_expression(e.body)}", LET
            case n.Call():
                return f"{e.function}({self.format_list(e.args)})", ATOM
            case _:
                assert_never(e)

    def format_negation(self, e: n.Expr) -> tuple[str, int]:
        """Format ``not e``, using ``!=``, ``not in`` or ``is not`` where possible."""
        match e:
            case n.Eq():
                return self.format_infix("!=", e.left, e.right, COMPARE)
            case n.In():
                return self.format_infix("not in", e.of, e.collection, COMPARE)
            case n.IsNone():
                return f"{self.format_expression(e.of, COMPARE + 1)} is not None", COMPARE
            case n.IsRecord():
                return f"{self.format_expression(e.of, COMPARE + 1)} is not {e.record}", COMPARE
            case _:
                return f"not {self.format_expression(e, NOT)}", NOT

    def format_map_comprehension(self, e: n.MapComprehension) -> str:
        assert isinstance(e.sort, MapSort)
        sorts = e.sort.key.items if isinstance(e.sort.key, TupleSort) else (e.sort.key,)
        over = " ".join(f"for {x} in {s}" for x, s in zip(e.names, sorts, strict=True))
        return f"{{{', '.join(e.names)}: {self.format_expression(e.value)} {over}}}"

    def format_fold(self, e: n.Fold) -> str:
        over = " ".join(map(self.format_generator, e.generators))
        inside = f"{self.format_expression(e.body, CONDITIONAL)} {over}".rstrip()
        match e.op:
            case n.FoldOp.SET:
                return f"{{{inside}}}"
            case n.FoldOp.SEQ:
                return f"[{inside}]"
            case _:
                default = (
                    "" if e.default is None else f", default {self.format_expression(e.default)}"
                )
                return f"{e.op.value}({inside}{default})"

    def format_generator(self, g: n.Generator) -> str:
        where = "" if g.where is None else f" if {self.format_expression(g.where, OR)}"
        return f"for {g.name} in {self.format_expression(g.domain, OR)}{where}"


def _format_literal(e: n.Literal) -> str:
    if isinstance(e.sort, EnumSort) and type(e.value) is int:
        return f"{e.sort.name}.{e.sort.members[e.value]}"
    return str(e.value)
