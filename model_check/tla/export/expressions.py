"""Translate IR expressions into TLA+ text."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from typing import assert_never, cast

from ....spec.lang.errors import InternalError, Unsupported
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
    records_of,
)
from .names import Names

__all__ = ["NOTHING", "Scope", "Writer"]

NOTHING = "None"


@dataclass(frozen=True, slots=True)
class Scope:
    """The TLA+ text for each IR local, and for each field that has been assigned so far."""

    locals: Mapping[str, str] = field(default_factory=dict)
    fields: Mapping[str, str] = field(default_factory=dict)

    def bind(self, **names: str) -> Scope:
        """Bind locals. A shadowed name stays reserved, because it is still in scope in TLA+."""
        hidden = {f"#{self.locals[x]}": self.locals[x] for x in names if x in self.locals}
        return replace(self, locals={**self.locals, **hidden, **names})

    def change(self, name: str, text: str) -> Scope:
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


class Writer:
    """Writes expressions as TLA+ text, and records in ``used`` which :data:`HELPERS` it needs."""

    effects: Callable[[tuple[n.Stmt, ...], Scope], tuple[list[str], Scope]]
    """Executes statements symbolically. The action writer sets it."""

    def __init__(self, spec: n.Spec, names: Names, tagged: frozenset[str]) -> None:
        self.spec = spec
        self.names = names
        self.tagged = tagged  # records that need a `type` field to be distinguished
        self.functions = {f.name: f for f in spec.functions}
        self.used: dict[str, None] = {}
        self.soft: set[str] = set()  # names bound by LET, which may depend on the state

    def helper(self, name: str, *args: str) -> str:
        self.used[name] = None
        return f"{name}({', '.join(args)})"

    def fresh(self, name: str, scope: Scope) -> str:
        """Choose a name for a bound variable that differs from every name in scope."""
        name = re.sub(r"\W+", "_", name)
        made = name if name[:1].islower() or name[:1] == "_" else name.lower()
        while made in self.names.taken or made in scope.locals.values():
            made += "_"
        return made

    # ----------------------------------------------------------------------------------- sets
    def all(self, sort: Sort) -> str:
        """Write the set of all values of a finite sort."""
        match sort:
            case BoolSort():
                return "BOOLEAN"
            case ElementSort() | SubsetSort():
                return self.names.sorts[sort.name]
            case EnumSort():
                return "{" + ", ".join(f'"{m}"' for m in sort.members) + "}"
            case OptionSort():
                return f"({self.all(sort.of)} \\cup {{{NOTHING}}})"
            case TupleSort():
                return "(" + " \\X ".join(map(self.all, sort.items)) + ")"
            case RecordSort():
                tag = [f'type : {{"{sort.name}"}}'] if sort.name in self.tagged else []
                return f"[{', '.join(tag + [f'{f} : {self.all(of)}' for f, of in sort.fields])}]"
            case UnionSort():
                return "(" + " \\cup ".join(map(self.all, records_of(sort))) + ")"
            case _:
                raise Unsupported(f"TLA+ cannot list all values of {sort}")

    def elements(self, e: n.Expr, scope: Scope) -> str:
        """Write the set of a collection's distinct elements."""
        text = self.of(e, scope)
        match e.sort:
            case BagSort():
                return f"(DOMAIN {text})"
            case SeqSort() if isinstance(e, n.Range):
                return text
            case SeqSort():
                return self.helper("Elements", text)
            case _:
                return text

    # ----------------------------------------------------------------------------- expressions
    def of(self, e: n.Expr, scope: Scope) -> str:  # one case for each kind of node
        """Write an expression, in parentheses if it could otherwise be regrouped."""
        e = cast("n.AnyExpr", e)
        match e:
            case n.Literal(value, sort):
                return self.literal(value, sort)
            case n.First():
                return "0"
            case n.Var(name):
                return scope.locals[name]
            case n.Field(name):
                return scope.fields.get(name, name)
            case n.After(name):
                return f"{name}'"
            case n.Constant(name):
                return self.names.constants[name]
            case n.Record(sort, args):
                parts = [f"{f} |-> {self.of(a, scope)}"
                         for (f, _), a in zip(sort.fields, args, strict=True)]  # fmt: skip
                tag = [f'type |-> "{sort.name}"'] if sort.name in self.tagged else []
                return f"[{', '.join(tag + parts)}]"
            case n.Attr(of, name):
                return f"{self.of(of, scope)}.{name}"
            case n.IsRecord(of, record):
                return f'({self.of(of, scope)}.type = "{record.name}")'
            case n.As(of) | n.Some(of) | n.Unwrap(of) | n.Members(of):
                return self.of(of, scope)
            case n.Tuple(items) | n.Seq(items):
                return "<<" + ", ".join(self.of(i, scope) for i in items) + ">>"
            case n.Item(of, index):
                return f"{self.of(of, scope)}[{index + 1}]"
            case n.IsNone(of):
                return f"({self.of(of, scope)} = {NOTHING})"
            case n.Not(n.IsNone(of)):
                return f"({self.of(of, scope)} # {NOTHING})"
            case n.Not(n.Eq(left, right)):
                return f"({self.of(left, scope)} # {self.of(right, scope)})"
            case n.Not(of):
                return f"~{self.of(of, scope)}"
            case n.And(parts):
                return self.joined(" /\\ ", parts, scope)
            case n.Or(parts):
                return self.joined(" \\/ ", parts, scope)
            case n.Implies(left, right):
                return self.joined(" => ", (left, right), scope)
            case n.If(test, then, orelse):
                parts = [self.of(x, scope) for x in (test, then, orelse)]
                return f"(IF {parts[0]} THEN {parts[1]} ELSE {parts[2]})"
            case n.Eq(left, right):
                return self.joined(" = ", (left, right), scope)
            case n.Lt(left, right):
                return self.joined(" < ", (left, right), scope)
            case n.Le(left, right):
                return self.joined(" <= ", (left, right), scope)
            case n.Add(left, right):
                return self.joined(" + ", (left, right), scope)
            case n.Sub(left, right):
                return self.joined(" - ", (left, right), scope)
            case n.Mul(left, right):
                return self.joined(" * ", (left, right), scope)
            case n.Div(left, right):
                return self.helper("Quotient", self.of(left, scope), self.of(right, scope))
            case n.Mod(left, right):
                return self.helper("Remainder", self.of(left, scope), self.of(right, scope))
            case n.Min(left, right):
                return self.helper("Smaller", self.of(left, scope), self.of(right, scope))
            case n.Max(left, right):
                return self.helper("Larger", self.of(left, scope), self.of(right, scope))
            case n.Get(of, key):
                return f"{self.of(of, scope)}[{self.key(key, scope)}]"
            case n.Put():
                return self.put(e, scope)
            case n.Fill(value, sort):
                assert isinstance(sort, MapSort)
                over = self.all(sort.key)
                return f"[{self.fresh('k', scope)} \\in {over} |-> {self.of(value, scope)}]"
            case n.MapOf(names, value, sort):
                return self.map_of(names, value, sort, scope)
            case n.In(of, collection):
                return f"({self.of(of, scope)} \\in {self.elements(collection, scope)})"
            case n.With(collection, element):
                return self.changed("\\cup", "(+)", collection, element, scope)
            case n.Without(collection, element):
                return self.changed("\\", "(-)", collection, element, scope)
            case n.Count(bag, element):
                return f"CopiesIn({self.of(element, scope)}, {self.of(bag, scope)})"
            case n.UnionOf(left, right):
                return self.joined(" \\cup ", (left, right), scope)
            case n.Intersect(left, right):
                return self.joined(" \\cap ", (left, right), scope)
            case n.Minus(left, right):
                return self.joined(" \\ ", (left, right), scope)
            case n.Within(left, right):
                return self.joined(" \\subseteq ", (left, right), scope)
            case n.SetOf(items, BagSort()):
                inner = ", ".join(self.of(i, scope) for i in items)
                return f"SetToBag({{{inner}}})" if items else "EmptyBag"
            case n.SetOf(items):
                return "{" + ", ".join(self.of(i, scope) for i in items) + "}"
            case n.Size(of):
                return self.size(of, scope)
            case n.At(of, index):
                return f"{self.of(of, scope)}[{self.plus_one(index, scope)}]"
            case n.Slice(of, low, high):
                text = self.of(of, scope)
                first = "0" if low is None else self.of(low, scope)
                last = f"Len({text})" if high is None else self.of(high, scope)
                return self.helper("Slice", text, first, last)
            case n.Concat(left, right):
                return self.joined(" \\o ", (left, right), scope)
            case n.All(of):
                return self.all(of)
            case n.Range(low, high):
                return f"({self.of(low, scope)}..{self.less_one(high, scope)})"
            case n.Of(collection, record):
                name = self.fresh("m", scope)
                over = self.elements(collection, scope)
                return f'{{{name} \\in {over} : {name}.type = "{record.name}"}}'
            case n.Fold():
                return self.fold(e, scope)
            case n.Bind(name, value, body):
                made = self.fresh(name, scope)
                self.soft.add(made)
                inner = self.of(body, scope.bind(**{name: made}))
                return f"(LET {made} == {self.of(value, scope)} IN {inner})"
            case n.Call(function, args):
                return self.call(function, args, scope)
            case _:
                assert_never(e)

    def joined(self, sign: str, parts: tuple[n.Expr, ...], scope: Scope) -> str:
        return "(" + sign.join(self.of(p, scope) for p in parts) + ")"

    def literal(self, value: bool | int | None, sort: Sort) -> str:
        if value is None:
            return NOTHING
        if isinstance(sort, OptionSort):
            sort = sort.of
        if isinstance(sort, EnumSort):
            return f'"{sort.members[value]}"'
        if isinstance(value, bool):
            return "TRUE" if value else "FALSE"
        return str(value) if value >= 0 else f"({value})"

    def key(self, key: n.Expr, scope: Scope) -> str:
        if isinstance(key, n.Tuple):
            return ", ".join(self.of(i, scope) for i in key.items)
        return self.of(key, scope)

    def put(self, e: n.Put, scope: Scope) -> str:
        """Write a map update as an EXCEPT. Of several updates to one entry, the last one wins."""
        entry = f"![{self.key(e.key, scope)}] = {self.of(e.value, scope)}"
        return f"[{self.of(e.of, scope)} EXCEPT {entry}]"

    def map_of(self, names: tuple[str, ...], value: n.Expr, sort: Sort, scope: Scope) -> str:
        assert isinstance(sort, MapSort)
        keys = sort.key.items if isinstance(sort.key, TupleSort) and len(names) > 1 else (sort.key,)
        bounds, inner = [], scope
        for name, key in zip(names, keys, strict=True):
            made = self.fresh(name, inner)
            inner = inner.bind(**{name: made})
            bounds.append(f"{made} \\in {self.all(key)}")
        return f"[{', '.join(bounds)} |-> {self.of(value, inner)}]"

    def changed(
        self, on_set: str, on_bag: str, collection: n.Expr, element: n.Expr, scope: Scope
    ) -> str:
        whole, item = self.of(collection, scope), self.of(element, scope)
        if isinstance(collection.sort, BagSort):
            return f"({whole} {on_bag} SetToBag({{{item}}}))"
        return f"({whole} {on_set} {{{item}}})"

    def size(self, of: n.Expr, scope: Scope) -> str:
        text = self.of(of, scope)
        match of.sort:
            case SeqSort() if not isinstance(of, n.Range):
                return f"Len({text})"
            case BagSort():
                return f"BagCardinality({text})"
            case _:
                return f"Cardinality({text})"

    def plus_one(self, index: n.Expr, scope: Scope) -> str:
        if isinstance(index, n.Literal) and isinstance(index.value, int):
            return str(index.value + 1)
        return f"{self.of(index, scope)} + 1"

    def less_one(self, index: n.Expr, scope: Scope) -> str:
        if isinstance(index, n.Literal) and isinstance(index.value, int):
            return str(index.value - 1)
        return f"({self.of(index, scope)} - 1)"

    # ----------------------------------------------------------------------------- quantifiers
    def fold(self, e: n.Fold, scope: Scope) -> str:
        match e.op:
            case n.Op.ALL:
                return self.quantified("\\A", " => ", e, scope)
            case n.Op.ANY:
                return self.quantified("\\E", " /\\ ", e, scope)
            case n.Op.SET:
                return self.set_of(e.body, e.generators, scope)
            case n.Op.MIN | n.Op.MAX:
                values = self.set_of(e.body, e.generators, scope)
                name = "Least" if e.op is n.Op.MIN else "Greatest"
                found = self.helper(name, values)
                if e.default is None:
                    return found
                return f"(IF {values} = {{}} THEN {self.of(e.default, scope)} ELSE {found})"
            case n.Op.LOOP:
                raise InternalError(f"{e.span}: helpers are exported as they are written")
            case n.Op.SUM:
                return self.sum(e, scope)
            case n.Op.SEQ:
                return self.sequence(e, scope)

    def quantified(self, sign: str, link: str, e: n.Fold, scope: Scope) -> str:
        """Write one quantifier for each generator."""
        heads = []
        for g in e.generators:
            over = self.elements(g.domain, scope)
            name = self.fresh(g.name, scope)
            scope = scope.bind(**{g.name: name})
            heads.append(f"{sign} {name} \\in {over} : ")
            if g.where is not None:
                heads.append(self.of(g.where, scope) + link)
        return "(" + "".join(heads) + self.of(e.body, scope) + ")"

    def set_of(self, body: n.Expr, generators: tuple[n.Generator, ...], scope: Scope) -> str:
        """Write the set of all values of the body."""
        g, *rest = generators
        over = self.elements(g.domain, scope)
        name = self.fresh(g.name, scope)
        inner = scope.bind(**{g.name: name})
        if g.where is not None:
            # A set filter binds a name of its own.
            other = self.fresh(f"{g.name}_", inner)
            test = self.of(g.where, scope.bind(**{g.name: other}))
            over = f"{{{other} \\in {over} : {test}}}"
        if rest:
            return f"UNION {{{self.set_of(body, tuple(rest), inner)} : {name} \\in {over}}}"
        if body == n.Var(g.name, g.sort):
            return over
        return f"{{{self.of(body, inner)} : {name} \\in {over}}}"

    def sum(self, e: n.Fold, scope: Scope) -> str:
        """Write a sum as that of a function, the body, over the set of the generator's values."""
        if e.generators[1:]:
            inner = replace(e, generators=e.generators[1:])
            e = replace(e, body=inner, generators=e.generators[:1])
        (g,) = e.generators
        first = self.fresh(g.name, scope)
        second = self.fresh(f"{first}_", scope.bind(**{g.name: first}))
        if isinstance(g.domain.sort, SeqSort) and not isinstance(g.domain, n.Range):
            text = self.of(g.domain, scope)
            over = f"DOMAIN {text}"
            here, there = (
                scope.bind(**{g.name: f"{text}[{at}]", "#": at}) for at in (first, second)
            )
        else:
            over = self.elements(g.domain, scope)
            here, there = (scope.bind(**{g.name: at}) for at in (first, second))
        if g.where is not None:
            over = f"{{{first} \\in {over} : {self.of(g.where, here)}}}"
        if e.body == n.Literal(1, e.body.sort):
            return f"Cardinality({over})"
        return self.helper("Sum", f"[{second} \\in {over} |-> {self.of(e.body, there)}]", over)

    def sequence(self, e: n.Fold, scope: Scope) -> str:
        """Write ``tuple(body for x in s if where)``, in the order of ``s``."""
        if e.generators[1:]:
            rows = replace(
                e, body=replace(e, generators=e.generators[1:]), generators=e.generators[:1]
            )
            a, b = self.fresh("a", scope), self.fresh("b", scope)
            return self.helper(
                "Fold", f"LAMBDA {a}, {b} : {a} \\o {b}", "<<>>", self.sequence(rows, scope)
            )
        (g,) = e.generators
        name = self.fresh(g.name, scope)
        at, every = (self.fresh(x, scope.bind(**{"#": name})) for x in ("i", "all"))
        inner = scope.bind(**{g.name: name, f"#{at}": at, f"#{every}": every})
        whole = self.listed(g.domain, scope)
        if g.where is not None:
            test = self.of(g.where, inner)
            whole = f"SelectSeq({whole}, LAMBDA {name} : {test})"
        if e.body == n.Var(g.name, g.sort):
            return whole
        body = self.of(e.body, inner)
        return (
            f"(LET {every} == {whole} "
            f"IN [{at} \\in DOMAIN {every} |-> LET {name} == {every}[{at}] IN {body}])"
        )

    def listed(self, e: n.Expr, scope: Scope) -> str:
        """Write the domain of a loop as a sequence."""
        if isinstance(e, n.Range):
            at = self.fresh("i", scope)
            low, high = (self.of(x, scope.bind(**{f"#{at}": at})) for x in (e.low, e.high))
            return f"[{at} \\in 1..({high} - {low}) |-> {low} + {at} - 1]"
        if isinstance(e, n.All) and isinstance(e.of, EnumSort):
            return f"<<{self.all(e.of)[1:-1]}>>"
        return (
            self.of(e, scope)
            if isinstance(e.sort, SeqSort)
            else self.helper("InOrder", self.elements(e, scope))
        )

    def rounds(self, loop: n.Loop, scope: Scope) -> tuple[list[str], Scope]:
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

        def packed(at: Scope, test: str) -> str:
            parts = [
                *(at.locals[x] for x in names),
                *(at.fields.get(x, x) for x in fields),
                *[test] * guarded,
            ]
            return parts[0] if count == 1 else f"<<{', '.join(parts)}>>"

        def unpacked(text: str) -> tuple[list[str], Scope]:
            parts = iter([text] if count == 1 else [f"{text}[{i + 1}]" for i in range(count)])
            given = {x: next(parts) for x in names}
            made = Scope(
                scope.bind(**given).locals, {**scope.fields, **{x: next(parts) for x in fields}}
            )
            return list(parts), made

        before, each = (self.names.fresh(self.fresh(x, scope)) for x in ("before", loop.name + "_"))
        held, first = unpacked(before)
        tests, last = self.effects(loop.body, first.bind(**{loop.name: each}))
        step = packed(last, "TRUE")
        if guarded:
            test = " /\\ ".join(held + tests)
            step = f"IF {test} THEN {step} ELSE {packed(first, 'FALSE')}"
        return unpacked(
            self.helper(
                "Fold",
                f"LAMBDA {before}, {each} : {step}",
                packed(scope, "TRUE"),
                self.listed(loop.domain, scope),
            )
        )

    # --------------------------------------------------------------------------------- helpers
    def call(self, name: str, args: tuple[n.Expr, ...], scope: Scope) -> str:
        """Write a call. It is inlined if a field that it reads has already been assigned."""
        function = self.functions[name]
        texts = [self.of(a, scope) for a in args]
        if any(r in scope.fields for r in function.reads):
            given = dict(zip((p for p, _ in function.parameters), texts, strict=True))
            return (
                f"({self.block(function.body, replace(scope, locals={**scope.locals, **given}))})"
            )
        made, prime = self.names.functions[name], ""
        if name[-1] == "'" and name[:-1] in self.functions and all(map(self.rigid, texts)):
            made, prime = self.names.functions[name[:-1]], "'"
        return (f"{made}({', '.join(texts)})" if texts else made) + prime

    def rigid(self, text: str) -> bool:
        """Whether an argument is a name that has the same value in the next state."""
        return text.isidentifier() and text not in self.soft

    def block(self, body: tuple[n.Stmt, ...], scope: Scope) -> str:
        """Write the value that a helper or property returns."""
        first, *rest = body
        match first:
            case n.Return(value):
                assert value is not None
                return self.of(value, scope)
            case n.Let(name, value):
                made = self.fresh(name, scope)
                self.soft.add(made)
                inner = self.block(tuple(rest), scope.bind(**{name: made}))
                return f"LET {made} == {self.of(value, scope)} IN {inner}"
            case n.Branch(test, then, orelse):
                yes = self.block((*then, *rest), scope)
                no = self.block((*orelse, *rest), scope)
                return f"IF {self.of(test, scope)} THEN {yes} ELSE {no}"
            case _:
                assert isinstance(first, n.Loop)
                return self.block(tuple(rest), self.rounds(first, scope)[1])
