"""Translate invariants and temporal properties into decorated methods, one for each conjunct that
has a supported form.

| TLA+ | here |
|---|---|
| ``[]P``, ``[][A]_v`` | ``@invariant``, ``@step_invariant`` |
| ``<>P``, ``[]<>P``, ``<>[]P``, ``P ~> Q`` | the four liveness decorators |
| ``P``, of initial states | the invariant ``Init => P`` |
| ``P => <>Q`` | ``(Init /\\ P) ~> Q``: what follows an initial state is a fair behaviour itself |
| ``P => []Q``, ``P => <>[]Q`` | a property of a subclass whose ``init`` requires ``P`` |
| ``[](P => []P)`` | the step invariant ``P => P'`` |
| ``\\A x \\in S : F`` | a parameter; one method per ``x`` unless ``S`` is a sort or enumeration |
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, replace

from .. import syntax as s
from ..evaluate.levels import NEXT, NOW, TEMPORAL
from ..evaluate.values import show
from ..model import Claim, Formula
from ..names import Scope
from ..temporal import Reader
from .actions import Method, Methods
from .code import TRUE, Code, joined, negated
from .protocol import Protocol
from .sets import Loops
from .statements import reaches
from .types import BOOL, Never, beyond, only

__all__ = ["Claims", "Marked"]

SAFETY = ("invariant", "step_invariant", "constraint", "refines")
DUALS = {"[]": "<>", "<>": "[]", "/\\": "\\/", "\\/": "/\\", "\\A": "\\E", "\\E": "\\A"}
MOST_INSTANCES = 64


@dataclass(frozen=True, slots=True)
class Marked:
    """A decorated method that expresses part of a property. It is ``late`` if the module's property
    is checked only after all states are known."""

    claim: str
    mark: str
    late: bool = False

    @property
    def long_run(self) -> bool:
        return self.mark not in SAFETY


@dataclass(frozen=True, slots=True)
class Around:
    """The context of a subformula: enclosing quantifiers, conditions, and possibly ``[]``."""

    claim: str
    name: str
    loops: tuple[tuple[Code, Code], ...] = ()
    fixed: tuple[Code, ...] = ()  # conditions on constants
    premises: tuple[Formula, ...] = ()
    always: bool = False
    start: str = ""  # a condition on the initial state


class OneByOne(Exception):
    """A bound name cannot be a property's parameter, so its quantifier must be expanded."""


class Claims:
    """Translates the properties of a model.

    ``refined`` translates the safety part of a formula that is the specification of an instance.
    ``left`` maps a property and a reason to the part that could not be translated.
    """

    def __init__(self, protocol: Protocol, refined: Callable[[str, s.Expr, Scope], str]) -> None:
        self.protocol, self.t, self.refined = protocol, protocol.t, refined
        self.reader = Reader(self.t.machine)
        self.marked: dict[str, Marked] = {}
        self.left: dict[tuple[str, str], s.Expr] = {}

    def begin(self) -> None:
        t = self.t
        t.nexts, t.state, t.used, t.facts, t.work = None, "self", {}, {}, 0

    def add(self, mark: str, claim: Claim) -> None:
        """Translate one property. ``mark`` is a state predicate's decorator, or empty for a
        temporal formula."""
        self.begin()
        around = Around(claim.name, claim.name)
        try:
            if mark:
                self.safety(mark, claim.formula, claim.scope, around)
            else:
                self.formula(claim.formula, claim.scope, around)
        except Never:
            raise beyond("a property that never has a value") from None

    def assertions(self, step: Formula) -> None:
        ways = Methods(self.t).of(*step, Method("Next", nested=True))
        for name in dict.fromkeys(m.name for m in ways):
            fails = [reaches(m.body, failure=True) for m in ways if m.name == name]
            holds = negated(joined("or", {x.text: x for x in fails}.values()))
            if holds is not TRUE:
                self.put("invariant", Around("Assert", f"{name}_asserts"), [f"return {holds.text}"])

    def put(self, mark: str, around: Around, lines: list[str], *, late: bool = False) -> None:
        p, name = self.protocol, self.t.member(around.name)
        head = f"{name}(self" + f", after: {p.name}" * (mark == "step_invariant")
        given = {x.text: x.type for x, _ in around.loops if mark not in SAFETY}
        result = "tuple[bool, bool]" if mark == "leads_to" else "bool"
        first = all(x.claim != around.claim for x in self.marked.values())
        p.methods[name] = [
            f"    @{mark}",
            *p.method(head, given, result, p.above(around.claim) * first, lines),
        ]
        self.marked[name] = Marked(
            around.claim, mark, late or mark not in SAFETY or bool(around.start)
        )
        if around.start:
            p.variants[name] = self.t.types.name(name, f"{name} case"), around.start

    # ------------------------------------------------------------------------ decomposing
    def opened(self, e: s.Expr, scope: Scope) -> Formula:
        """Expand definitions and push negations inward at the top of a temporal formula."""
        while self.is_temporal(e, scope):
            if isinstance(e, s.Apply) and e.name == "~":
                inner, inside = self.opened(e.args[0], scope)
                if isinstance(inner, s.Quantified) and inner.kind in DUALS:
                    return replace(inner, kind=DUALS[inner.kind], body=opposite(inner.body)), inside
                if isinstance(inner, s.Apply) and inner.name in DUALS:
                    return s.Apply(
                        DUALS[inner.name], tuple(map(opposite, inner.args)), at=e.at
                    ), inside
            if isinstance(e, s.Apply) and e.name in ("/\\", "\\/") and len(e.args) == 1:
                e = e.args[0]
            elif found := self.reader.opened(e, scope):
                e, scope = found
            else:
                break
        return e, scope

    def is_temporal(self, e: s.Expr, scope: Scope) -> bool:
        return bool(self.t.levels.of(e, scope) & TEMPORAL)

    def formula(self, e: s.Expr, scope: Scope, around: Around) -> None:
        if not self.is_temporal(e, scope):
            of_step = self.t.levels.of(e, scope) & NEXT
            if not around.always:
                around = replace(self.at_first(around), name=f"{around.name}_initially")
            self.safety("step_invariant" if of_step else "invariant", e, scope, around)
            return
        if around == Around(around.claim, around.name) and (
            name := self.refined(around.claim, e, scope)
        ):
            self.marked[name] = Marked(around.claim, "refines")
            self.begin()
            if self.reader.parts(Claim("", e, scope, e.at)).long_run:
                self.left[around.claim, "fairness as a property"] = self.opened(e, scope)[0]
            return
        self.temporal(*self.opened(e, scope), around)

    def temporal(self, e: s.Expr, scope: Scope, around: Around) -> None:
        match e:
            case s.Apply("/\\", parts):
                for part in parts:
                    self.formula(part, scope, around)
            case s.Quantified("\\A"):
                self.quantified(e, scope, around)
            case s.If(test, then, orelse) if not self.is_temporal(test, scope):
                self.formula(then, scope, self.given(test, scope, around))
                self.formula(orelse, scope, self.given(opposite(test), scope, around))
            case s.Apply("=>", (a, b)):
                self.either([opposite(a), b], e, scope, around)
            case s.Apply("\\/", parts):
                self.either(list(parts), e, scope, around)
            case s.Apply("~>", (a, b)) if not around.premises:
                self.either(
                    [opposite(a), s.Apply("<>", (b,), at=e.at)],
                    e,
                    scope,
                    replace(around, always=True),
                )
            case s.Apply("[]", (a,)) if not around.premises:
                self.formula(a, scope, replace(around, always=True))
            case s.Apply("[]", (a,)) if (
                around.always
                and not self.is_temporal(a, scope)
                and self.premise(around) == self.t.test(a, scope)
            ):
                self.safety("step_invariant", s.Apply("'", (a,)), scope, around, late=True)
            case s.Apply("[]" | "<>" | "~>") if (
                around.premises
                and not (around.always or around.loops or around.start)
                and (e.name != "<>" or self.is_temporal(e.args[0], scope))
            ):
                self.temporal(
                    e, scope, replace(around, premises=(), start=self.premise(around).text)
                )
            case s.Apply("<>", (a,)):
                self.eventually(*self.opened(a, scope), around)
            case _:
                self.leave(e, around)

    def leave(self, e: s.Expr, around: Around, why: str = "") -> None:
        usual = (
            "fairness as a property"
            if isinstance(e, s.Fair)
            else "a temporal formula of another form"
        )
        self.left.setdefault((around.claim, why or usual), e)

    def either(self, parts: list[s.Expr], e: s.Expr, scope: Scope, around: Around) -> None:
        later = [x for x in parts if self.is_temporal(x, scope)]
        for part in parts:
            around = around if part in later else self.given(opposite(part), scope, around)
        opened = [self.opened(x, scope) for x in later]
        goals = [
            (opposite(x.args[0]), inside)
            for x, inside in opened
            if isinstance(x, s.Apply) and x.name == "<>"
        ]
        if len(later) == 1:
            self.formula(later[0], scope, around)
        elif len(goals) == len(later) and not any(self.is_temporal(*x) for x in goals):
            none, inside = self.t.machine.conjunction(goals)
            self.eventually(replace(opposite(none), at=e.at), inside, around)
        else:
            self.leave(e, around)

    def given(self, e: s.Expr, scope: Scope, around: Around) -> Around:
        if self.t.levels.of(e, scope) & (NOW | NEXT):
            return replace(around, premises=(*around.premises, (e, scope)))
        return replace(around, fixed=(*around.fixed, self.t.test(e, scope)))

    def at_first(self, around: Around) -> Around:
        if around.start:
            raise beyond("a temporal formula of another form")
        return replace(around, premises=(*self.t.machine.model.initial, *around.premises))

    def quantified(self, e: s.Quantified, scope: Scope, around: Around) -> None:
        loops, before = Loops(self.t), set(self.marked)
        try:
            with self.t.knowing():
                inside, _ = loops.bind(e.bounds, scope)
                inner = replace(
                    around, loops=(*around.loops, *loops.names), fixed=(*around.fixed, *loops.tests)
                )
                self.formula(e.body, inside, inner)
        except OneByOne:
            if not is_natural(around) or any(
                b.domain and self.t.levels.of(b.domain, scope) for b in e.bounds
            ):
                if around.loops:
                    raise
            for name in set(self.marked) - before:
                del self.marked[name], self.protocol.methods[name]
                self.protocol.variants.pop(name, None)
            names, cases = (
                [n for b in e.bounds for n in b.names],
                [*self.reader.instances(e, scope)],
            )
            for bound in e.bounds:
                self.t.narrowing.fix(bound.domain or e, scope)
            if len(cases) > MOST_INSTANCES:
                raise beyond("a liveness property quantified over too many values") from None
            shown = {
                "_".join(
                    re.findall(r"\w+", show(tuple(self.t.known(s.Apply(n), x) for n in names)))
                )
                + f" {i}": x
                for i, (_, x) in enumerate(cases)
            }
            for suffix, inside in sorted(shown.items()):
                self.t.instances.update(map(inside.find, names))
                self.formula(
                    e.body,
                    inside,
                    replace(around, name=f"{around.name}_{suffix.partition(' ')[0]}"),
                )

    # ------------------------------------------------------------------------------ writing
    def premise(self, around: Around) -> Code:
        return (
            self.t.test(*self.t.machine.conjunction(around.premises)) if around.premises else TRUE
        )

    def for_all(self, e: s.Expr, scope: Scope, around: Around) -> Code:
        t = self.t
        test = joined("and", [*around.fixed, self.premise(around)])
        made = t.junction("or", [lambda: negated(test), lambda: t.test(e, scope)])
        loops = Loops(t, list(around.loops))
        return (
            Code(f"all({made.text} {loops})", BOOL) if around.loops and made is not TRUE else made
        )

    def safety(
        self, mark: str, e: s.Expr, scope: Scope, around: Around, *, late: bool = False
    ) -> None:
        with self.t.knowing():
            if around.loops or around.fixed or around.premises:
                lines = [f"return {self.for_all(e, scope, around).text}"]
            else:
                lines, _ = self.t.block(*self.t.opened(e, scope))
        if lines == ["return True"]:
            self.t.notes.add(f"{around.name} follows from the types.")
        else:
            self.put(mark, around, lines, late=late)

    def eventually(self, e: s.Expr, scope: Scope, around: Around) -> None:
        t, stays = self.t, False
        if isinstance(e, s.Apply) and e.name == "[]" and not around.premises:
            e, stays = e.args[0], True
        if self.is_temporal(e, scope):
            self.leave(e, around)
        elif any(t.levels.of(*x) & NEXT for x in ((e, scope), *around.premises)):
            self.leave(e, around, "a liveness property about steps")
        elif t.types.lessons.unfair:
            self.leave(e, around, t.types.lessons.unfair)
        elif stays:
            self.put(
                "eventually_always",
                replace(around, loops=()),
                [f"return {self.for_all(e, scope, around).text}"],
            )
        elif not is_natural(around):
            raise OneByOne
        else:
            meant = joined("and", [*(t.inside(*x) for x in around.loops), *around.fixed])
            goal = joined("or", [negated(meant), t.test(e, scope)]).text
            if around.premises:
                premise = joined(
                    "and", [meant, self.premise(around if around.always else self.at_first(around))]
                )
                self.put("leads_to", around, [f"return ({premise.text}, {goal})"])
            else:
                self.put(
                    "always_eventually" if around.always else "eventually",
                    around,
                    [f"return {goal}"],
                )


def is_natural(around: Around) -> bool:
    return all(only(x.type).kind in ("sort", "label", "bool") for x, _ in around.loops)


def opposite(e: s.Expr) -> s.Expr:
    return e.args[0] if isinstance(e, s.Apply) and e.name == "~" else s.Apply("~", (e,), at=e.at)
