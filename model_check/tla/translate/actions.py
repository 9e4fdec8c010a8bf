"""Translate TLA+ actions into Python methods.

An existential choice becomes a parameter, and each disjunct becomes a method of its own.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from .. import syntax as s
from ..evaluate.levels import NEXT, NOW, mentions
from ..names import Defined, Scope
from .code import (
    FALSE,
    TRUE,
    Code,
    Thing,
    compared,
    joined,
    negated,
    number,
)
from .fields import Store
from .narrowing import line_of
from .sets import Loops
from .statements import Assertion, Branch, Draw, Line, Statement, Write, reaches
from .texts import Texts
from .types import BOOL, INT, NEVER, Never, Type, beyond, placed
from .words import attribute

__all__ = ["Method", "Methods", "enabled"]

MOST_METHODS = 300


@dataclass(frozen=True, slots=True)
class Method:
    """An action method under construction. While it is ``unnamed``, it takes the name of the next
    definition that is expanded. ``nested`` is true inside an ``if``."""

    name: str
    comment: str = ""
    parameters: Mapping[str, Type] = field(default_factory=dict)
    body: tuple[Statement, ...] = ()
    nexts: Mapping[str, Callable[[], Thing]] = field(default_factory=dict)
    middle: Mapping[str, Callable[[], Thing]] = field(default_factory=dict)
    used: Mapping[str, Type] = field(default_factory=dict)
    facts: Mapping[str, Type] = field(default_factory=dict)
    unnamed: bool = True
    nested: bool = False

    def then(self, *more: Statement) -> Method:
        return replace(self, body=(*self.body, *more))


class Methods:
    """Translates actions, or with ``first`` the initial predicate, where ``x = e`` assigns
    ``x``."""

    def __init__(self, texts: Texts, *, first: bool = False) -> None:
        self.t, self.first = texts, first
        self.asserts = False
        self.drawn: dict[str, Type] = {}  # shared by all cases of Init, which become one method

    def changes(self, e: s.Expr, scope: Scope) -> bool:
        level = self.t.levels.of(e, scope)
        return bool(level & NOW if self.first else level & NEXT or mentions(e, "Assert"))

    def enter(self, m: Method) -> None:
        t = self.t
        t.used, t.facts, t.nexts, t.middle = {**self.drawn, **m.used}, m.facts, m.nexts, m.middle
        t.work = 0
        t.state = "next" if self.first else "middle" if m.middle else "self"

    def of(self, e: s.Expr, scope: Scope, m: Method) -> list[Method]:
        """Extend a method with one more conjunct. Return one method for each resulting case."""
        self.enter(m)
        with placed(e):
            try:
                found = self.changed(e, scope, m) if self.changes(e, scope) else None
                found = self.guarded(self.t.test(e, scope), m) if found is None else found
            except Never:
                self.t.notes.add(f"By the types, no step gets past line {e.at.line}.")
                self.t.narrowing.assume(f"no step gets past {line_of(e.at)}")
                return []
            if len(found) > MOST_METHODS:
                raise beyond("an action with too many cases")
            return found

    def each(self, parts: Sequence[s.Expr], scope: Scope, found: list[Method]) -> list[Method]:
        for part in parts:
            found = [after for m in found for after in self.of(part, scope, m)]
        return found

    def guarded(self, test: Code, m: Method) -> list[Method]:
        if test is FALSE:
            return []
        said: list[Code] = []
        for part in test.how[1:] if test.how[:1] == ("and",) else [test]:
            how = part.how[1].how if part.how[:1] == ("not",) else part.how
            if how[:1] == ("class",) and how[1] in m.parameters and not m.nested:
                m = replace(
                    m, parameters={**m.parameters, **part.yes}, facts={**m.facts, **part.yes}
                )
            elif said and said[-1].yes:  # `require` does not narrow a type
                said[-1] = joined("and", [said[-1], part])
            elif part is not TRUE:
                said.append(part)
        return [m.then(*[Line(part) for part in said])]

    def changed(self, e: s.Expr, scope: Scope, m: Method) -> list[Method] | None:
        """Translate a conjunct that may assign variables. Return None if it is only a guard."""
        t = self.t
        match e:
            case s.Apply("/\\", parts):
                alone = sum(self.changes(part, scope) for part in parts) == 1
                ways = [m]
                for part in parts:
                    ways = self.each(
                        [part], scope, [replace(x, unnamed=x.unnamed and alone) for x in ways]
                    )
                if all(len(x.nexts) >= 0.9 * len(t.names) for x in ways):
                    return ways
                # Only part of an action.
                return [replace(x, name=m.name, comment=m.comment) for x in ways]
            case s.Apply("Assert", (test, _)) if not self.first:
                self.asserts = True
                return [m.then(Assertion(t.test(test, scope)))]
            case _ if len(m.nexts) == len(t.names) and not mentions(e, "Assert"):
                return None
            case s.Box(action, subscript, angle):
                stays = s.Apply("UNCHANGED", (subscript,))
                if angle:
                    return self.each([action, s.Apply("~", (stays,))], scope, [m])
                return self.of(s.Apply("\\/", (action, stays)), scope, m)
            case s.Part():
                return self.of(*t.levels.part(e, scope), m)
            case s.Apply("\\/", parts):
                return [x for part in parts for x in self.of(part, scope, renamed(m))]
            case s.Quantified("\\E", bounds, body):
                loops = Loops(t)
                inside, _ = loops.bind(bounds, scope)
                return self.each([body], inside, self.chosen(loops, m))
            case s.If(test, then, orelse):
                return self.branched(test, then, orelse, scope, m)
            case s.Case(arms, other):
                if other is None:
                    t.narrowing.partial.add("CASE")
                found, rest = list[Method](), [renamed(m)]
                for test, then in arms:
                    found += self.each([test, then], scope, rest)
                    rest = self.each([s.Apply("~", (test,))], scope, rest)
                return found + (self.each([other], scope, rest) if other else [])
            case s.Let(definitions, body):
                named: list[tuple[str, str]] = []
                inside = t.levels.let(definitions, scope) if m.nested else t.let(e, scope, named)
                m = replace(m, used=t.used).then(
                    *[Line(Code(text, NEVER), name) for name, text in named]
                )
                return self.of(body, inside, m)
            case s.Apply():
                return self.applied(e, scope, m)
            case _:
                return None

    def applied(self, e: s.Apply, scope: Scope, m: Method) -> list[Method] | None:
        t = self.t
        match e.name, e.args:
            case "UNCHANGED", (of,):
                inner, around = t.opened(of, scope)
                if isinstance(inner, s.TupleLiteral):
                    return self.each([s.Apply(e.name, (x,)) for x in inner.items], around, [m])
                return self.of(s.Apply("=", (s.Apply("'", (of,)), of)), scope, m)
            case "=", (left, right) if name := self.variable(left, scope, m):
                return [self.assigned(name, t.of(right, scope), m)]
            case "\\in", (left, right) if name := self.variable(left, scope, m):
                loops = Loops(t)
                value = loops.each(name, right, scope)
                return [self.assigned(name, value, x) for x in self.chosen(loops, m)]
            case "\\subseteq", (left, right) if self.variable(left, scope, m):
                return self.of(s.Apply("\\in", (left, s.Apply("SUBSET", (right,)))), scope, m)
            case "\\cdot", (one, other) if not m.nexts and not m.middle:
                ways = self.of(one, scope, replace(m, unnamed=False))
                ways = [replace(x, body=guards(x.body), nexts={}, middle=x.nexts) for x in ways]
                return [replace(x, middle={}) for x in self.each([other], scope, ways)]
            case "=>", (test, then):
                return self.branched(test, then, s.Apply("TRUE"), scope, m)
            case _:
                pass
        meaning, _ = t.levels.find(e, scope)
        if (body := t.unfolded(e, scope)) is None:
            return None
        if isinstance(meaning, Defined) and m.unnamed:
            said = meaning.definition
            process = isinstance(said.body, s.Apply) and said.body.args == (s.Apply("self"),)
            m = replace(
                m, name=said.name, comment=said.comment, unnamed=process or said.name == m.name
            )
        return self.of(*body, m)

    def variable(self, e: s.Expr, scope: Scope, m: Method) -> str:
        """Return the variable that this expression assigns, or an empty string."""
        found = self.t.machine.steps_of.variable(e, scope, primed=not self.first)
        return "" if found is None or attribute(found.name) in m.nexts else attribute(found.name)

    def chosen(self, loops: Loops, m: Method) -> list[Method]:
        for x, over in loops.names:
            m = replace(m, parameters={**m.parameters, x.text: x.type}, used=self.t.used)
            draw = Draw(x.text, over)
            m = replace(m, facts={**m.facts, draw.text: BOOL}).then(draw)
            if self.first:
                self.drawn[x.text] = x.type
        return self.guarded(joined("and", loops.tests), m)

    def branched(
        self, e: s.Expr, then: s.Expr, orelse: s.Expr, scope: Scope, m: Method
    ) -> list[Method]:
        """Translate a conditional to an ``if``, or to a method per arm if an arm has choices."""
        t = self.t
        test = t.test(e, scope)
        if test is TRUE or test is FALSE:
            return self.of(then if test is TRUE else orelse, scope, m)
        inner = replace(m, body=(), unnamed=False, nested=True)
        yes = self.of(then, scope, replace(inner, facts={**m.facts, **test.yes}))
        no = self.of(orelse, scope, replace(inner, facts={**m.facts, **test.no}))
        if len(yes) == len(no) == 1 and not self.first:
            (a,), (b,) = yes, no
            if a.parameters == b.parameters == m.parameters and a.nexts.keys() == b.nexts.keys():
                nexts = {n: partial(t.either, test, a.nexts[n], b.nexts[n]) for n in a.nexts}
                return [replace(m, nexts={**nexts, **m.nexts}).then(Branch(test, a.body, b.body))]
        found = self.each([then], scope, self.guarded(test, m))
        return found + self.each([orelse], scope, self.guarded(negated(test), m))

    def assigned(self, name: str, value: Thing, m: Method) -> Method:
        made = Store(self.t, self.t.fields, self.first).statements(name, value)
        return replace(m, nexts={**m.nexts, name: lambda: value}).then(*made)

    def initial(self, e: s.Expr, scope: Scope) -> Method:
        """Translate the initial predicate to ``init``. If it has several cases, a parameter selects
        one."""
        t, ways = self.t, self.of(e, scope, Method("init", unnamed=False))
        if not ways or any(len(m.nexts) != len(t.names) for m in ways):
            with placed(e):
                raise beyond("an initial predicate that gives no state")
        if len(ways) == 1:
            return ways[0]
        t.types.changes += not t.fields.padded
        t.fields.padded = True
        case = t.local("case", INT)
        shared = [x for x in ways[0].body if all(x in m.body for m in ways)]
        local = [
            x.name
            for m in ways
            for x in m.body
            if isinstance(x, Line) and x.name and x not in shared
        ]
        shared = [x for x in shared if not local or (isinstance(x, Line) and x.name)]
        draws = {x.name: x for m in ways for x in m.body if isinstance(x, Draw)}
        *arms, rest = [
            tuple(x for x in m.body if x not in shared and not isinstance(x, Draw)) for m in ways
        ]
        for i, arm in reversed(list(enumerate(arms))):
            rest = (Branch(compared(case, "==", number(i)), arm, rest),)
        first = Draw(case.text, t.range(number(0), number(len(arms))))
        body = (first, *draws.values(), *[x for x in shared if not isinstance(x, Draw)], *rest)
        return Method("init", "", {case.text: INT, **{n: self.drawn[n] for n in draws}}, body)


def enabled(t: Texts, e: s.Expr, scope: Scope) -> Code:
    if t.state != "self":
        raise beyond("ENABLED in the next state")
    nexts = t.nexts
    try:
        with t.knowing():
            ways = Methods(t).of(e, scope, Method("", used=t.used, facts=t.facts, nested=True))
    finally:
        t.nexts, t.state = nexts, "self"
    return joined("or", {x.text: x for x in (reaches(m.body) for m in ways)}.values())


def guards(parts: Sequence[Statement]) -> tuple[Statement, ...]:
    return tuple(
        Branch(x.test, guards(x.then), guards(x.orelse)) if isinstance(x, Branch) else x
        for x in parts
        if not isinstance(x, Write)
    )


def renamed(m: Method) -> Method:
    """Let one of several cases take its own name, provided it has assigned nothing yet."""
    return replace(m, unnamed=not m.nexts)
