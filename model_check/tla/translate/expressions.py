"""Translate TLA+ expressions into typed Python text, with one rule for each kind of node."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from .. import syntax as s
from ..evaluate.values import ModelValue
from ..names import Defined, Local, Native, Scope, Substituted, Variable
from . import choice, definitions, operators, sets
from .code import Code, Table, Thing, negated
from .narrowing import line_of
from .texts import Texts
from .types import (
    BOOL,
    EMPTY,
    INT,
    beyond,
    only,
    typed,
)
from .words import attribute

__all__ = ["Translator"]


def name_of(function: s.Expr) -> str:
    """Name a function whose domain is not checked, for the ``restrict`` declaration."""
    while isinstance(function, s.Index):
        function = function.function
    if isinstance(function, s.Apply) and function.name.isidentifier():
        return function.name
    return f"the function at {line_of(function.at)}"


class Translator(Texts):
    def written(self, e: s.Expr, scope: Scope) -> Thing:
        match e:
            case s.Number(value) | s.String(value):
                return self.literal(value)
            case s.Apply():
                return self.applied(e, scope)
            case s.Part():
                return self.of(*self.levels.part(e, scope))
            case s.Let(definitions, body):
                return self.of(body, self.levels.let(definitions, scope))
            case s.If(test, then, orelse):
                return self.cases([(test, then)], orelse, scope)
            case s.Case(arms, other):
                if other is None:
                    self.narrowing.partial.add("CASE")
                return self.cases(arms if other else arms[:-1], other or arms[-1][1], scope)
            case s.SetLiteral(items):
                return self.set_of([self.of(x, scope) for x in items])
            case s.TupleLiteral(items):
                return self.tuple_of([self.of(x, scope) for x in items])
            case s.RecordLiteral(fields):
                return self.record({name: self.of(x, scope) for name, x in fields})
            case s.Dot(record, name):
                return self.dotted(record, name, scope)
            case s.Index():
                return self.indexed(e, scope)
            case s.Choose():
                simple = isinstance(self.known(e, scope), int)
                return (not simple and self.fixed(e, scope)) or choice.chosen(self, e, scope)
            case s.FunctionLiteral():
                return self.function(e, scope)
            case s.Except(f, updates):
                made = self.of(f, scope)
                for update in updates:
                    made = self.altered(made, update.path, update.value, scope)
                return made
            case s.Box(action, subscript, angle):
                stays = operators.unchanged(self, subscript, scope)
                parts = [
                    lambda: self.test(action, scope),
                    lambda: negated(stays) if angle else stays,
                ]
                return self.junction("and" if angle else "or", parts)
            case _:
                return sets.bound(self, e, scope)

    def cases(self, arms: Sequence[tuple[s.Expr, s.Expr]], other: s.Expr, scope: Scope) -> Thing:
        if not arms:
            return self.of(other, scope)
        test, then = arms[0]
        rest = partial(self.cases, arms[1:], other, scope)
        return self.either(self.test(test, scope), partial(self.of, then, scope), rest)

    def dotted(self, record: s.Expr, name: str, scope: Scope) -> Thing:
        inner, around = self.opened(record, scope)
        if isinstance(inner, s.Choose) and self.levels.of(inner, around):
            return choice.chosen(self, inner, around, name)
        of = self.of(record, scope)
        if isinstance(of, Table):
            return self.application(of, self.plain(self.literal(name)), name_of(record))
        return self.field(of, name)

    def indexed(self, e: s.Index, scope: Scope) -> Thing:
        r"""Translate ``f[x]``. A function defined as ``f[x \in S] == e`` is called like an
        operator."""
        f = self.levels.find(e.function, scope)[0] if isinstance(e.function, s.Apply) else None
        if (
            isinstance(f, Defined)
            and f.definition.function
            and isinstance(rule := f.definition.body, s.FunctionLiteral)
        ):
            names = tuple(s.Parameter(n) for bound in rule.bounds for n in bound.names)
            made = replace(f.definition, parameters=names, body=rule.body, function=False)
            key, args = s.TupleLiteral(e.args) if e.args[1:] else e.args[0], e.args
            if len(args) != len(names):
                args = (
                    tuple(s.Index(key, (s.Number(i + 1),)) for i in range(len(names)))
                    if names[1:]
                    else (key,)
                )
            self.narrowing.partial.add(made.name)  # its domain is not checked
            operator = self.operators.setdefault(f, Defined(made, f.scope))
            given = {f"{i}": Substituted(a, scope) for i, a in enumerate(args)}
            call = s.Apply(made.name, tuple(map(s.Apply, given)), at=e.at)
            return definitions.applied(
                self, operator, call, scope.inside({**given, made.name: operator})
            )
        function = self.of(e.function, scope)
        argument = self.key([self.code(x, scope) for x in e.args])
        return self.application(function, argument, name_of(e.function))

    def function(self, e: s.FunctionLiteral, scope: Scope) -> Table:
        first, state = e.bounds[0], self.state
        names = [name for bound in e.bounds for name in bound.names]
        overs = [
            (b.domain, scope)
            for b in e.bounds
            for _ in b.names[: 1 if b.tuple else None]
            if b.domain
        ]
        if overs[1:] and (first.tuple or len(overs) != len(names)):
            raise beyond("a function of several patterns")
        if first.tuple and len(names) == 1:
            raise beyond("a tuple pattern with one name")

        def entry(key: Code) -> Thing:
            with self.seen(state):
                things = dict(zip(names, self.parts(key, len(names)), strict=True))
                return self.of(e.body, self.bind(scope, things))

        domains = tuple(self.test(*x) for x in overs) if overs[1:] else self.domains(*overs[0])
        return Table(domains, entry)

    def altered(self, f: Thing, path: Sequence[s.Expr], new: s.Expr, scope: Scope) -> Thing:
        if not path:
            return self.of(new, self.bind(scope, {s.AT: f}))
        key = self.code(path[0], scope)
        if isinstance(f, Code) and f.type == EMPTY:
            return f
        again = f.how[:1] == ("put",) and f.how[2].text == key.text
        old = f.how[3] if again else self.entry(f, key)
        made = self.put(f, key, self.altered(old, path[1:], new, scope))
        if self.types.lessons.careful and not isinstance(key.value, str):
            return self.either(self.inside(key, self.domain(f)), lambda: made, lambda: f)
        return made

    def applied(self, e: s.Apply, scope: Scope) -> Thing:
        meaning, _ = self.levels.find(e, scope)
        match meaning:
            case None | Native():
                return operators.applied(self, e, scope)
            case Local():
                thing = self.things[meaning]
                return self.narrowed(thing) if isinstance(thing, Code) else thing
            case Variable(name):
                return self.variable(attribute(name))
            case Substituted() if found := self.unfolded(e, scope):
                return self.of(*found)
            case _:
                pass
        value = None if e.args else self.known(e, scope)
        if isinstance(value, frozenset):
            self.types.titles.setdefault(value, e.name)
        if isinstance(value, frozenset) and (sort := self.types.sort(e.name, value)):
            if sort.name not in (e.name, self.narrowing.constant_of(e, scope)):
                if self.opened(e, scope)[0] != s.Apply(sort.name):
                    self.narrowing.assume(f"{e.name} is {sort.name}")
            return self.all_of(typed("sort", sort))
        if isinstance(meaning, Defined) and not isinstance(value, ModelValue | str):
            made = definitions.applied(self, meaning, e, scope)
            replaced = e.name != meaning.definition.name and not e.args
            if replaced and made.how[:1] == ("range",) and made.how[2].how == ("number",):
                # The configuration has bounded a set of numbers: a proof is for every such bound.
                self.narrowing.bounded[e.name] = f"{made.how[1].text}..Max{e.name}"
                return self.range(
                    made.how[1], self.constant(f"Max{e.name}", INT, made.how[2].value)
                )
            return made
        if meaning in self.instances:
            return self.literal(value)
        if isinstance(value, int):
            return self.constant(e.name, BOOL if isinstance(value, bool) else INT, value)
        if sort := self.types.sort_of(value):
            return self.constant(e.name, typed("sort", sort), value)
        made = self.literal(value)
        kind = ""
        if isinstance(made, Code) and made.how[:1] == ("set",):
            kind = only(self.element(made)).kind
        if kind not in ("int", "sort"):  # labels are an Enum of the configured ones
            self.fix(e, scope, value)
        if isinstance(made, Code) and kind in ("int", "sort", "label"):
            return self.constant(e.name, made.type, value)
        return made
