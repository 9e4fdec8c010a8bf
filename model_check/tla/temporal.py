"""Claims about behaviours, taken apart: what speaks of states, of steps, and of the long run.

What is left for the long run is made of ``[]``, ``<>`` and what speaks of a state or a step. To
find a behaviour that breaks it, its negation is read as a machine that goes along with the
behaviour: a set of formulas that must hold from here on, of which some speak of this state and
step, and the rest of what comes after.

**Source** R. Gerth, D. Peled, M. Y. Vardi, P. Wolper, "Simple On-the-fly Automatic Verification of
Linear Temporal Logic" (PSTV 1995), for the two operators that TLA+ has.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import field
from functools import cache

from ...spec.lang.classes import dataclass
from . import syntax as s
from .errors import EvaluationError, out_of_reach
from .evaluate.levels import NEXT, TEMPORAL
from .evaluate.machine import Machine
from .evaluate.sets import LazySet
from .evaluate.values import show
from .model import Claim, Fairness, Formula, bare_action, unfold
from .names import Constant, Scope

__all__ = [
    "Always",
    "Atom",
    "Both",
    "Either",
    "Eventually",
    "Ltl",
    "Move",
    "Parts",
    "Reader",
    "moves",
    "together",
]


# ---------------------------------------------------------------------------------- formulas
@dataclass(frozen=True, slots=True)
class Atom:
    """Something said of a state, or of a step if ``of_step``; ``number`` is its place in a list."""

    number: int
    of_step: bool
    true: bool = True


@dataclass(frozen=True, slots=True)
class Both:
    parts: tuple[Ltl, ...]


@dataclass(frozen=True, slots=True)
class Either:
    parts: tuple[Ltl, ...]


@dataclass(frozen=True, slots=True)
class Always:
    of: Ltl


@dataclass(frozen=True, slots=True)
class Eventually:
    of: Ltl


Ltl = Atom | Both | Either | Always | Eventually


def negated(f: Ltl) -> Ltl:
    """The opposite, with negations at the atoms only."""
    match f:
        case Atom(number, of_step, true):
            return Atom(number, of_step, not true)
        case Both(parts):
            return Either(tuple(map(negated, parts)))
        case Either(parts):
            return Both(tuple(map(negated, parts)))
        case Always(of):
            return Eventually(negated(of))
        case Eventually(of):
            return Always(negated(of))


def together(formulas: Iterable[Ltl]) -> frozenset[Ltl]:
    """Formulas of which all must hold; those that hold ``from some time on`` are one, since there
    is a time from which all do. Else each would double the ways to go on."""
    found: dict[Ltl, None] = {}
    settled: dict[Ltl, None] = {}
    waiting = list(formulas)
    for f in waiting:  # grows while it is read
        match f:
            case Both(parts):
                waiting += parts
            case Eventually(Always(of)):
                settled[of] = None
            case _:
                found[f] = None
    if settled:
        of = next(iter(settled)) if len(settled) == 1 else Both(tuple(settled))
        found[Eventually(Always(of))] = None
    return frozenset(found)


@dataclass(frozen=True, slots=True)
class Move:
    """One way to go on: the ``atoms`` hold here, the formulas ``after`` from the next state on, and
    the ``postponed`` ones were put off once more, which must not be for ever."""

    atoms: frozenset[Atom]
    after: frozenset[Ltl]
    postponed: frozenset[Ltl]


@cache
def moves(obliged: frozenset[Ltl]) -> tuple[Move, ...]:
    """All ways to meet these formulas."""
    found: dict[Move, None] = {}

    def go(
        left: tuple[Ltl, ...], atoms: frozenset[Atom], after: frozenset[Ltl], late: frozenset[Ltl]
    ) -> None:
        if not left:
            found[Move(atoms, after, late)] = None
            return
        first, *others = left
        rest = tuple(others)
        match first:
            case Atom(number, of_step, true):
                if Atom(number, of_step, not true) not in atoms:
                    go(rest, atoms | {first}, after, late)
            case Both(parts):
                go((*parts, *rest), atoms, after, late)
            case Either(parts):
                for part in parts:
                    go((part, *rest), atoms, after, late)
            case Always(of):
                go((of, *rest), atoms, after | {first}, late)
            case Eventually(of):
                go((of, *rest), atoms, after, late)
                go(rest, atoms, after | {first}, late | {first})

    go(tuple(obliged), frozenset(), frozenset(), frozenset())
    return tuple(found)


# ----------------------------------------------------------------------------------- reading
@dataclass(slots=True)
class Parts:
    """A property by what its conjuncts speak of."""

    initial: list[Formula] = field(default_factory=list)
    invariants: list[Formula] = field(default_factory=list)
    steps: list[Formula] = field(default_factory=list)
    long_run: list[Ltl] = field(default_factory=list)


class Reader:
    """Takes formulas apart. ``atoms`` are the state and step formulas met in those that remain."""

    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        self.levels = machine.x.levels
        self.atoms: list[tuple[Formula, bool]] = []

    def parts(self, claim: Claim) -> Parts:
        found = Parts()
        self.part(claim.formula, claim.scope, found)
        return found

    def part(self, e: s.Expr, scope: Scope, found: Parts) -> None:
        level = self.levels.of(e, scope)
        if not level & (NEXT | TEMPORAL):
            found.initial.append((e, scope))
            return
        match e:
            case s.Apply("/\\", args):
                for arg in args:
                    self.part(arg, scope, found)
                return
            case s.Apply("[]", (inner,)):
                if self.always(inner, scope, found):
                    return
            case s.Quantified("\\A") if level & TEMPORAL:
                for body, inside in self.instances(e, scope):
                    self.part(body, inside, found)
                return
        opened = self.opened(e, scope)
        if opened is not None:
            self.part(*opened, found)
        elif not level & TEMPORAL:
            raise bare_action("PROPERTY", e)
        else:
            found.long_run.append(self.formula(e, scope))

    def always(self, e: s.Expr, scope: Scope, found: Parts) -> bool:
        """``[]e``, if that speaks of states or steps alone."""
        if isinstance(e, s.Apply) and e.name == "/\\":
            rest = [a for a in e.args if not self.always(a, scope, found)]
            found.long_run += [Always(self.formula(a, scope)) for a in rest]
            return True
        level = self.levels.of(e, scope)
        if level & TEMPORAL:
            return False
        (found.steps if level & NEXT else found.invariants).append((e, scope))
        return True

    def opened(self, e: s.Expr, scope: Scope) -> Formula | None:
        """What a name or LET stands for."""
        match e:
            case s.Apply():
                return unfold(self.levels.find(e, scope)[0], e, scope)
            case s.Part():
                return self.levels.part(e, scope)
            case s.Let(definitions, body):
                return body, self.levels.let(definitions, scope)
            case _:
                pass
        return None

    def instances(self, e: s.Quantified, scope: Scope) -> Iterator[Formula]:
        """The body of a quantifier for each choice, from constant sets."""
        scopes = [scope]
        for bound in e.bounds:
            if bound.domain is None or bound.tuple:
                raise out_of_reach(
                    "this quantifier over behaviours", "choose each name from a constant set", e.at
                )
            if self.levels.of(bound.domain, scope):
                raise out_of_reach(
                    "a quantifier over behaviours whose set changes",
                    "choose from a constant set",
                    bound.at,
                )
            over = self.machine.value(bound.domain, scope)
            if not isinstance(over, frozenset | LazySet):
                raise EvaluationError(f"{show(over)} is no set", "choose from a set", bound.at)
            values = list(over)
            for name in bound.names:
                scopes = [
                    inside.inside({name: Constant(name, 0, bound.at, value, True)})
                    for inside in scopes
                    for value in values
                ]
        return ((e.body, inside) for inside in scopes)

    def formula(self, e: s.Expr, scope: Scope) -> Ltl:
        """A formula about behaviours."""
        level = self.levels.of(e, scope)
        if not level & TEMPORAL:
            return self.atom(e, scope, of_step=bool(level & NEXT))
        match e:
            case s.Apply("/\\", args):
                return Both(tuple(self.formula(a, scope) for a in args))
            case s.Apply("\\/", args):
                return Either(tuple(self.formula(a, scope) for a in args))
            case s.Apply("~", (inner,)):
                return negated(self.formula(inner, scope))
            case s.Apply("=>", (left, right)):
                return Either((negated(self.formula(left, scope)), self.formula(right, scope)))
            case s.Apply("<=>", (left, right)):
                a, b = self.formula(left, scope), self.formula(right, scope)
                return Either((Both((a, b)), Both((negated(a), negated(b)))))
            case s.Apply("[]", (inner,)):
                return Always(self.formula(inner, scope))
            case s.Apply("<>", (inner,)):
                return Eventually(self.formula(inner, scope))
            case s.Apply("~>", (left, right)):
                promise = Eventually(self.formula(right, scope))
                return Always(Either((negated(self.formula(left, scope)), promise)))
            case s.Fair(strong, subscript, action):
                return self.fair(Fairness(strong, action, subscript, scope))
            case s.Quantified("\\A"):
                return Both(tuple(self.formula(*i) for i in self.instances(e, scope)))
            case s.Quantified("\\E"):
                return Either(tuple(self.formula(*i) for i in self.instances(e, scope)))
            case s.If(test, then, orelse):
                a = self.formula(test, scope)
                yes, no = self.formula(then, scope), self.formula(orelse, scope)
                return Either((Both((a, yes)), Both((negated(a), no))))
            case _:
                pass
        opened = self.opened(e, scope)
        if opened is None:
            raise out_of_reach(
                "this claim about behaviours", "build it of [], <>, ~>, WF_ and SF_", e.at
            )
        return self.formula(*opened)

    def fair(self, fairness: Fairness) -> Ltl:
        """``WF_v(A)`` and ``SF_v(A)`` by their definitions."""
        action, scope = fairness.action, fairness.scope
        step = s.Box(action, fairness.subscript, True, at=action.at)
        enabled = self.atom(s.Apply("ENABLED", (step,), at=action.at), scope, of_step=False)
        taken = Always(Eventually(self.atom(step, scope, of_step=True)))
        disabled = negated(enabled)
        if fairness.strong:
            return Either((Eventually(Always(disabled)), taken))
        return Either((Always(Eventually(disabled)), taken))

    def atom(self, e: s.Expr, scope: Scope, *, of_step: bool) -> Atom:
        checked = s.Apply("/\\", (e,), at=e.at)  # anything but TRUE or FALSE is an error there
        self.atoms.append(((checked, scope), of_step))
        return Atom(len(self.atoms) - 1, of_step)

    # -------------------------------------------------------------------------- assumptions
    def fairness(self, formulas: list[Formula]) -> tuple[list[Fairness], list[Ltl]]:
        """What a specification assumes besides its steps: of actions, and anything else."""
        found: list[Fairness] = []
        rest: list[Ltl] = []
        for e, scope in formulas:
            match e:
                case s.Fair(strong, subscript, action):
                    found.append(Fairness(strong, action, subscript, scope))
                    continue
                case s.Apply("/\\", args):
                    inner = [(a, scope) for a in args]
                case s.Quantified("\\A"):
                    inner = list(self.instances(e, scope))
                case _:
                    opened = self.opened(e, scope)
                    if opened is None:
                        rest.append(self.formula(e, scope))
                        continue
                    inner = [opened]
            more, others = self.fairness(inner)
            found += more
            rest += others
        return found, rest
