"""Translate IR expressions into TLA+ text."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import assert_never, cast

from ....spec.lang.errors import Unsupported
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import (
    BagSort,
    BoolSort,
    ElementSort,
    EnumSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    Sort,
    SubsetSort,
    TupleSort,
    UnionSort,
    format_enum_member,
    record_alternatives,
)
from .names import NameTable

__all__ = ["NOTHING", "ExpressionWriter", "Scope"]

NOTHING = "None"


@dataclass(frozen=True, slots=True)
class Scope:
    """The TLA+ text for each IR local, and for each field that has been assigned so far."""

    locals: Mapping[str, str] = field(default_factory=dict)
    fields: Mapping[str, str] = field(default_factory=dict)

    def bind(self, /, **names: str) -> Scope:
        """Bind locals. A shadowed name stays reserved, because it is still in scope in TLA+."""
        hidden = {f"#{self.locals[x]}": self.locals[x] for x in names if x in self.locals}
        return replace(self, locals={**self.locals, **hidden, **names})

    def assign_field(self, name: str, text: str) -> Scope:
        return replace(self, fields={**self.fields, name: text})


# TLA+ defines `%` only for positive divisors (Naturals.tla), and TLC may round `\\div` towards 0.
# So the quotient is computed from numbers that divide exactly.
REST = "IF y > 0 THEN x % y ELSE -((-x) % (-y))"

HELPERS = {
    "Quotient": [f"Quotient(x, y) == (x - ({REST})) \\div y"],
    "Remainder": [f"Remainder(x, y) == {REST}"],
    "Smaller": ["Smaller(x, y) == IF x <= y THEN x ELSE y"],
    "Larger": ["Larger(x, y) == IF x >= y THEN x ELSE y"],
    "Least": ["Least(S) == CHOOSE x \\in S : \\A y \\in S : x <= y"],
    "Greatest": ["Greatest(S) == CHOOSE x \\in S : \\A y \\in S : x >= y"],
    "Elements": ["Elements(s) == {s[i] : i \\in DOMAIN s}"],
    "Slice": ["Slice(s, low, high) == SubSeq(s, low + 1, IF high < Len(s) THEN high ELSE Len(s))"],
    "Fold": [
        "Fold(op(_, _), base, s) ==",
        "   LET f[i \\in 0..Len(s)] == IF i = 0 THEN base ELSE op(f[i - 1], s[i])",
        "   IN f[Len(s)]",
    ],
    "InOrder": [
        "RECURSIVE InOrder(_)",
        "InOrder(S) ==",
        "   IF S = {} THEN <<>>",
        "   ELSE LET x == CHOOSE x \\in S : TRUE IN <<x>> \\o InOrder(S \\ {x})",
    ],
    "Sum": [
        "RECURSIVE Sum(_, _)",
        "Sum(f, S) ==",
        "   IF S = {} THEN 0",
        "   ELSE LET x == CHOOSE x \\in S : TRUE IN f[x] + Sum(f, S \\ {x})",
    ],
}
"""Helper operators, whose definitions are added to a module that uses them."""


class ExpressionWriter:
    """Writes expressions as TLA+ text, and records in ``used`` which :data:`HELPERS` it needs."""

    effects: Callable[[tuple[n.Stmt, ...], Scope], tuple[list[str], Scope]]
    """Executes statements symbolically. The action writer sets it."""

    def __init__(self, spec: n.Spec, names: NameTable, tagged: frozenset[str]) -> None:
        self.spec = spec
        self.names = names
        self.tagged = tagged  # records that need a `type` field to be distinguished
        self.functions = {f.name: f for f in spec.functions}
        self.used: dict[str, None] = {}
        self.soft: set[str] = set()  # names bound by LET, which may depend on the state

    def write_support_operator_call(self, name: str, *args: str) -> str:
        self.used[name] = None
        return f"{name}({', '.join(args)})"

    def fresh_name(self, name: str, scope: Scope) -> str:
        """Choose a name for a bound variable that differs from every name in scope."""
        name = re.sub(r"\W+", "_", name)
        made = name if name[:1].islower() or name[:1] == "_" else name.lower()
        while made in self.names.taken or made in scope.locals.values():
            made += "_"
        return made

    # ----------------------------------------------------------------------------------- sets
    def write_set_of_all_values(self, sort: Sort) -> str:
        """Write the set of all values of a finite sort."""
        match sort:
            case BoolSort():
                return "BOOLEAN"
            case ElementSort() | SubsetSort():
                return self.names.sorts[sort.name]
            case EnumSort():
                members = (format_enum_member(sort, i) for i in range(len(sort.members)))
                return "{" + ", ".join(f'"{m}"' for m in members) + "}"
            case OptionSort():
                return f"({self.write_set_of_all_values(sort.of)} \\cup {{{NOTHING}}})"
            case TupleSort():
                return "(" + " \\X ".join(map(self.write_set_of_all_values, sort.items)) + ")"
            case RecordSort():
                tag = [f'type : {{"{sort.name}"}}'] if sort.name in self.tagged else []
                fields = [f"{f} : {self.write_set_of_all_values(of)}" for f, of in sort.fields]
                return f"[{', '.join(tag + fields)}]"
            case UnionSort():
                return (
                    "("
                    + " \\cup ".join(map(self.write_set_of_all_values, record_alternatives(sort)))
                    + ")"
                )
            case _:
                raise Unsupported(f"TLA+ cannot list all values of {sort}")

    def write_element_set(self, e: n.Expr, scope: Scope) -> str:
        """Write the set of a collection's distinct elements."""
        text = self.write(e, scope)
        match e.sort:
            case BagSort():
                return f"(DOMAIN {text})"
            case SeqSort() if isinstance(e, n.Range):
                return text
            case SeqSort():
                return self.write_support_operator_call("Elements", text)
            case _:
                return text

    # ----------------------------------------------------------------------------- expressions
    def write(self, e: n.Expr, scope: Scope) -> str:  # one case for each kind of node
        """Write an expression, in parentheses if it could otherwise be regrouped."""
        e = cast("n.AnyExpr", e)
        match e:
            case n.Literal(value, sort):
                return self.write_literal(value, sort)
            case n.LeastElement():
                return "0"
            case n.Var(name):
                return scope.locals[name]
            case n.Field(name):
                return scope.fields.get(name, name)
            case n.NextField(name):
                return f"{name}'"
            case n.Constant(name):
                return self.names.constants[name]
            case n.Record(sort, args):
                parts = [f"{f} |-> {self.write(a, scope)}"
                         for (f, _), a in zip(sort.fields, args, strict=True)]  # fmt: skip
                tag = [f'type |-> "{sort.name}"'] if sort.name in self.tagged else []
                return f"[{', '.join(tag + parts)}]"
            case n.Attr(of, name):
                return f"{self.write(of, scope)}.{name}"
            case n.IsRecord(of, record):
                return f'({self.write(of, scope)}.type = "{record.name}")'
            case n.Cast(of) | n.Some(of) | n.Unwrap(of) | n.SubsetMembers(of):
                return self.write(of, scope)
            case n.Tuple(items) | n.Seq(items):
                return "<<" + ", ".join(self.write(i, scope) for i in items) + ">>"
            case n.TupleItem(of, index):
                return f"{self.write(of, scope)}[{index + 1}]"
            case n.IsNone(of):
                return f"({self.write(of, scope)} = {NOTHING})"
            case n.Not(n.IsNone(of)):
                return f"({self.write(of, scope)} # {NOTHING})"
            case n.Not(n.Eq(left, right)):
                return f"({self.write(left, scope)} # {self.write(right, scope)})"
            case n.Not(of):
                return f"~{self.write(of, scope)}"
            case n.And(parts):
                return self.write_infix(" /\\ ", parts, scope)
            case n.Or(parts):
                return self.write_infix(" \\/ ", parts, scope)
            case n.Implies(left, right):
                return self.write_infix(" => ", (left, right), scope)
            case n.If(test, then, orelse):
                parts = [self.write(x, scope) for x in (test, then, orelse)]
                return f"(IF {parts[0]} THEN {parts[1]} ELSE {parts[2]})"
            case n.Eq(left, right):
                return self.write_infix(" = ", (left, right), scope)
            case n.Lt(left, right):
                return self.write_infix(" < ", (left, right), scope)
            case n.Le(left, right):
                return self.write_infix(" <= ", (left, right), scope)
            case n.Add(left, right):
                return self.write_infix(" + ", (left, right), scope)
            case n.Sub(left, right):
                return self.write_infix(" - ", (left, right), scope)
            case n.Mul(left, right):
                return self.write_infix(" * ", (left, right), scope)
            case n.Div(left, right):
                return self.write_support_operator_call(
                    "Quotient",
                    self.write(left, scope),
                    self.write(right, scope),
                )
            case n.Mod(left, right):
                return self.write_support_operator_call(
                    "Remainder",
                    self.write(left, scope),
                    self.write(right, scope),
                )
            case n.Min(left, right):
                return self.write_support_operator_call(
                    "Smaller",
                    self.write(left, scope),
                    self.write(right, scope),
                )
            case n.Max(left, right):
                return self.write_support_operator_call(
                    "Larger",
                    self.write(left, scope),
                    self.write(right, scope),
                )
            case n.MapGet(of, key):
                return f"{self.write(of, scope)}[{self.write_key(key, scope)}]"
            case n.MapPut():
                return self.write_except(e, scope)
            case n.ConstantMap(value, sort):
                assert isinstance(sort, MapSort)
                over = self.write_set_of_all_values(sort.key)
                return f"[{self.fresh_name('k', scope)} \\in {over} |-> {self.write(value, scope)}]"
            case n.MapComprehension(names, value, sort):
                return self.write_map_comprehension(names, value, sort, scope)
            case n.In(of, collection):
                return f"({self.write(of, scope)} \\in {self.write_element_set(collection, scope)})"
            case n.WithElement(collection, element):
                return self.write_add_or_remove("\\cup", "(+)", collection, element, scope)
            case n.WithoutElement(collection, element):
                return self.write_add_or_remove("\\", "(-)", collection, element, scope)
            case n.BagCount(bag, element):
                return f"CopiesIn({self.write(element, scope)}, {self.write(bag, scope)})"
            case n.UnionOf(left, right):
                return self.write_infix(" \\cup ", (left, right), scope)
            case n.Intersect(left, right):
                return self.write_infix(" \\cap ", (left, right), scope)
            case n.SetMinus(left, right):
                return self.write_infix(" \\ ", (left, right), scope)
            case n.IsSubset(left, right):
                return self.write_infix(" \\subseteq ", (left, right), scope)
            case n.SetOf(items, BagSort()):
                inner = ", ".join(self.write(i, scope) for i in items)
                return f"SetToBag({{{inner}}})" if items else "EmptyBag"
            case n.SetOf(items):
                return "{" + ", ".join(self.write(i, scope) for i in items) + "}"
            case n.Size(of):
                return self.write_size(of, scope)
            case n.SeqItem(of, index):
                return f"{self.write(of, scope)}[{self.write_index_plus_one(index, scope)}]"
            case n.Slice(of, low, high):
                text = self.write(of, scope)
                first = "0" if low is None else self.write(low, scope)
                last = f"Len({text})" if high is None else self.write(high, scope)
                return self.write_support_operator_call("Slice", text, first, last)
            case n.Concat(left, right):
                return self.write_infix(" \\o ", (left, right), scope)
            case n.WholeSort(of):
                return self.write_set_of_all_values(of)
            case n.Range(low, high):
                return f"({self.write(low, scope)}..{self.write_index_minus_one(high, scope)})"
            case n.ClassFilter(collection, record):
                name = self.fresh_name("m", scope)
                over = self.write_element_set(collection, scope)
                return f'{{{name} \\in {over} : {name}.type = "{record.name}"}}'
            case n.Fold():
                return self.write_fold(e, scope)
            case n.LetIn(name, value, body):
                made = self.fresh_name(name, scope)
                self.soft.add(made)
                inner = self.write(body, scope.bind(**{name: made}))
                return f"(LET {made} == {self.write(value, scope)} IN {inner})"
            case n.Call(function, args):
                return self.write_call(function, args, scope)
            case _:
                assert_never(e)

    def write_infix(self, sign: str, parts: tuple[n.Expr, ...], scope: Scope) -> str:
        return "(" + sign.join(self.write(p, scope) for p in parts) + ")"

    def write_literal(self, value: bool | int | None, sort: Sort) -> str:
        if value is None:
            return NOTHING
        if isinstance(sort, OptionSort):
            sort = sort.of
        if isinstance(sort, EnumSort):
            return f'"{format_enum_member(sort, value)}"'
        if isinstance(value, bool):
            return "TRUE" if value else "FALSE"
        return str(value) if value >= 0 else f"({value})"

    def write_key(self, key: n.Expr, scope: Scope) -> str:
        if isinstance(key, n.Tuple):
            return ", ".join(self.write(i, scope) for i in key.items)
        return self.write(key, scope)

    def write_except(self, e: n.MapPut, scope: Scope) -> str:
        """Write a map update as an EXCEPT. Of several updates to one entry, the last one wins."""
        entry = f"![{self.write_key(e.key, scope)}] = {self.write(e.value, scope)}"
        return f"[{self.write(e.of, scope)} EXCEPT {entry}]"

    def write_map_comprehension(
        self, names: tuple[str, ...], value: n.Expr, sort: Sort, scope: Scope
    ) -> str:
        assert isinstance(sort, MapSort)
        keys = sort.key.items if isinstance(sort.key, TupleSort) and len(names) > 1 else (sort.key,)
        bounds, inner = [], scope
        for name, key in zip(names, keys, strict=True):
            made = self.fresh_name(name, inner)
            inner = inner.bind(**{name: made})
            bounds.append(f"{made} \\in {self.write_set_of_all_values(key)}")
        return f"[{', '.join(bounds)} |-> {self.write(value, inner)}]"

    def write_add_or_remove(
        self, on_set: str, on_bag: str, collection: n.Expr, element: n.Expr, scope: Scope
    ) -> str:
        whole, item = (
            self.write(collection, scope),
            self.write(element, scope),
        )
        if isinstance(collection.sort, BagSort):
            return f"({whole} {on_bag} SetToBag({{{item}}}))"
        return f"({whole} {on_set} {{{item}}})"

    def write_size(self, of: n.Expr, scope: Scope) -> str:
        text = self.write(of, scope)
        match of.sort:
            case SeqSort() if not isinstance(of, n.Range):
                return f"Len({text})"
            case BagSort():
                return f"BagCardinality({text})"
            case _:
                return f"Cardinality({text})"

    def write_index_plus_one(self, index: n.Expr, scope: Scope) -> str:
        if isinstance(index, n.Literal) and isinstance(index.value, int):
            return str(index.value + 1)
        return f"{self.write(index, scope)} + 1"

    def write_index_minus_one(self, index: n.Expr, scope: Scope) -> str:
        if isinstance(index, n.Literal) and isinstance(index.value, int):
            return str(index.value - 1)
        return f"({self.write(index, scope)} - 1)"

    # ----------------------------------------------------------------------------- quantifiers
    def write_fold(self, e: n.Fold, scope: Scope) -> str:
        match e.op:
            case n.FoldOp.ALL:
                return self.write_quantifier("\\A", " => ", e, scope)
            case n.FoldOp.ANY:
                return self.write_quantifier("\\E", " /\\ ", e, scope)
            case n.FoldOp.SET:
                return self.write_set_comprehension(e.body, e.generators, scope)
            case n.FoldOp.MIN | n.FoldOp.MAX:
                values = self.write_set_comprehension(e.body, e.generators, scope)
                name = "Least" if e.op is n.FoldOp.MIN else "Greatest"
                found = self.write_support_operator_call(name, values)
                if e.default is None:
                    return found
                return f"(IF {values} = {{}} THEN {self.write(e.default, scope)} ELSE {found})"
            case n.FoldOp.LOOP:
                raise Unsupported(
                    f"{e.span}: this expression cannot be exported to TLA+; "
                    "write it with `min`, `max` or a comprehension"
                )
            case n.FoldOp.SUM:
                return self.write_sum(e, scope)
            case n.FoldOp.SEQ:
                return self.write_sequence_comprehension(e, scope)

    def write_quantifier(self, sign: str, link: str, e: n.Fold, scope: Scope) -> str:
        """Write one quantifier for each generator."""
        heads = []
        for g in e.generators:
            over = self.write_element_set(g.domain, scope)
            name = self.fresh_name(g.name, scope)
            scope = scope.bind(**{g.name: name})
            heads.append(f"{sign} {name} \\in {over} : ")
            if g.where is not None:
                heads.append(self.write(g.where, scope) + link)
        return "(" + "".join(heads) + self.write(e.body, scope) + ")"

    def write_set_comprehension(
        self, body: n.Expr, generators: tuple[n.Generator, ...], scope: Scope
    ) -> str:
        """Write the set of all values of the body."""
        g, *rest = generators
        over = self.write_element_set(g.domain, scope)
        name = self.fresh_name(g.name, scope)
        inner = scope.bind(**{g.name: name})
        if g.where is not None:
            # A set filter binds a name of its own.
            other = self.fresh_name(f"{g.name}_", inner)
            test = self.write(g.where, scope.bind(**{g.name: other}))
            over = f"{{{other} \\in {over} : {test}}}"
        if rest:
            each = self.write_set_comprehension(body, tuple(rest), inner)
            return f"UNION {{{each} : {name} \\in {over}}}"
        if body == n.Var(g.name, g.sort):
            return over
        return f"{{{self.write(body, inner)} : {name} \\in {over}}}"

    def write_sum(self, e: n.Fold, scope: Scope) -> str:
        """Write a sum as that of a function, the body, over the set of the generator's values."""
        if e.generators[1:]:
            inner = replace(e, generators=e.generators[1:])
            e = replace(e, body=inner, generators=e.generators[:1])
        (g,) = e.generators
        first = self.fresh_name(g.name, scope)
        second = self.fresh_name(f"{first}_", scope.bind(**{g.name: first}))
        if isinstance(g.domain.sort, SeqSort) and not isinstance(g.domain, n.Range):
            text = self.write(g.domain, scope)
            over = f"DOMAIN {text}"
            here, there = (
                scope.bind(**{g.name: f"{text}[{at}]", "#": at}) for at in (first, second)
            )
        else:
            over = self.write_element_set(g.domain, scope)
            here, there = (scope.bind(**{g.name: at}) for at in (first, second))
        if g.where is not None:
            over = f"{{{first} \\in {over} : {self.write(g.where, here)}}}"
        if e.body == n.Literal(1, e.body.sort):
            return f"Cardinality({over})"
        return self.write_support_operator_call(
            "Sum", f"[{second} \\in {over} |-> {self.write(e.body, there)}]", over
        )

    def write_sequence_comprehension(self, e: n.Fold, scope: Scope) -> str:
        """Write ``tuple(body for x in s if where)``, in the order of ``s``."""
        if e.generators[1:]:
            rows = replace(
                e, body=replace(e, generators=e.generators[1:]), generators=e.generators[:1]
            )
            a, b = self.fresh_name("a", scope), self.fresh_name("b", scope)
            return self.write_support_operator_call(
                "Fold",
                f"LAMBDA {a}, {b} : {a} \\o {b}",
                "<<>>",
                self.write_sequence_comprehension(rows, scope),
            )
        (g,) = e.generators
        name = self.fresh_name(g.name, scope)
        at, every = (self.fresh_name(x, scope.bind(**{"#": name})) for x in ("i", "all"))
        inner = scope.bind(**{g.name: name, f"#{at}": at, f"#{every}": every})
        whole = self.write_as_sequence(g.domain, scope)
        if g.where is not None:
            test = self.write(g.where, inner)
            whole = f"SelectSeq({whole}, LAMBDA {name} : {test})"
        if e.body == n.Var(g.name, g.sort):
            return whole
        body = self.write(e.body, inner)
        return (
            f"(LET {every} == {whole} "
            f"IN [{at} \\in DOMAIN {every} |-> LET {name} == {every}[{at}] IN {body}])"
        )

    def write_as_sequence(self, e: n.Expr, scope: Scope) -> str:
        """Write the domain of a loop as a sequence."""
        if isinstance(e, n.Range):
            at = self.fresh_name("i", scope)
            low, high = (self.write(x, scope.bind(**{f"#{at}": at})) for x in (e.low, e.high))
            return f"[{at} \\in 1..({high} - {low}) |-> {low} + {at} - 1]"
        if isinstance(e, n.WholeSort) and isinstance(e.of, EnumSort):
            return f"<<{self.write_set_of_all_values(e.of)[1:-1]}>>"
        return (
            self.write(e, scope)
            if isinstance(e.sort, SeqSort)
            else self.write_support_operator_call("InOrder", self.write_element_set(e, scope))
        )

    def translate_loop_as_fold(self, loop: n.Loop, scope: Scope) -> tuple[list[str], Scope]:
        """Execute a loop as a fold. The accumulator carries the locals and fields that the loop
        changes, and whether its guards have held."""
        inside = list(walk.statements_in(loop.body))
        names = [
            *dict.fromkeys(
                x.name for x in inside if isinstance(x, n.Let) and x.name in scope.locals
            )
        ]
        fields, guarded = (
            sorted(walk.fields_written(loop.body)),
            any(isinstance(x, n.Require) for x in inside),
        )
        count = len(names) + len(fields) + guarded

        def pack_accumulator(at: Scope, test: str) -> str:
            parts = [
                *(at.locals[x] for x in names),
                *(at.fields.get(x, x) for x in fields),
                *[test] * guarded,
            ]
            return parts[0] if count == 1 else f"<<{', '.join(parts)}>>"

        def unpack_accumulator(text: str) -> tuple[list[str], Scope]:
            parts = iter([text] if count == 1 else [f"{text}[{i + 1}]" for i in range(count)])
            given = {x: next(parts) for x in names}
            made = Scope(
                scope.bind(**given).locals, {**scope.fields, **{x: next(parts) for x in fields}}
            )
            return list(parts), made

        before, each = (
            self.names.fresh_name(self.fresh_name(x, scope)) for x in ("before", loop.name + "_")
        )
        held, first = unpack_accumulator(before)
        tests, last = self.effects(loop.body, first.bind(**{loop.name: each}))
        step = pack_accumulator(last, "TRUE")
        if guarded:
            test = " /\\ ".join(held + tests)
            step = f"IF {test} THEN {step} ELSE {pack_accumulator(first, 'FALSE')}"
        return unpack_accumulator(
            self.write_support_operator_call(
                "Fold",
                f"LAMBDA {before}, {each} : {step}",
                pack_accumulator(scope, "TRUE"),
                self.write_as_sequence(loop.domain, scope),
            )
        )

    # --------------------------------------------------------------------------------- helpers
    def write_call(self, name: str, args: tuple[n.Expr, ...], scope: Scope) -> str:
        """Write a call. It is inlined if a field that it reads has already been assigned."""
        function = self.functions[name]
        texts = [self.write(a, scope) for a in args]
        if any(r in scope.fields for r in function.reads):
            given = dict(zip((p for p, _ in function.parameters), texts, strict=True))
            inner = replace(scope, locals={**scope.locals, **given})
            return f"({self.write_function_body(function.body, inner)})"
        made, prime = self.names.functions[name], ""
        if (
            name[-1] == "'"
            and name[:-1] in self.functions
            and all(map(self.is_same_in_next_state, texts))
        ):
            made, prime = self.names.functions[name[:-1]], "'"
        return (f"{made}({', '.join(texts)})" if texts else made) + prime

    def is_same_in_next_state(self, text: str) -> bool:
        """Whether an argument is a name that has the same value in the next state."""
        return text.isidentifier() and text not in self.soft

    def write_function_body(self, body: tuple[n.Stmt, ...], scope: Scope) -> str:
        """Write the value that a helper or property returns."""
        first, *rest = body
        match first:
            case n.Return(value):
                assert value is not None
                return self.write(value, scope)
            case n.Let(name, value):
                made = self.fresh_name(name, scope)
                self.soft.add(made)
                inner = self.write_function_body(tuple(rest), scope.bind(**{name: made}))
                return f"LET {made} == {self.write(value, scope)} IN {inner}"
            case n.Branch(test, then, orelse):
                yes = self.write_function_body((*then, *rest), scope)
                no = self.write_function_body((*orelse, *rest), scope)
                return f"IF {self.write(test, scope)} THEN {yes} ELSE {no}"
            case _:
                assert isinstance(first, n.Loop)
                return self.write_function_body(
                    tuple(rest), self.translate_loop_as_fold(first, scope)[1]
                )
