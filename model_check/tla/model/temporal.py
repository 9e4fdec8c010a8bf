"""Split a TLA+ PROPERTY into initial predicates, invariants, step invariants and liveness.

The liveness parts become formulas of :mod:`...explore.ltl_tableau`, whose atoms are TLA+ state
predicates and actions.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import field

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from ....spec.lang.source import text_of
from ...explore.ltl_tableau import (
    Always,
    Atom,
    Conjunction,
    Disjunction,
    Eventually,
    Ltl,
    negate_formula,
)
from .. import syntax as s
from ..errors import EvaluationError, TlaError, unsupported_construct_error
from ..evaluate.evaluator import Evaluator
from ..evaluate.levels import LOCAL, NEXT, TEMPORAL
from ..evaluate.sets import LazySet
from ..evaluate.values import show
from .loading import Fairness, Formula, NamedFormula, bare_action_error, unfold_application
from .names import Constant, Scope

__all__ = ["PropertyParts", "TemporalDecomposer", "tautology_error"]

MOST_SHOWN = 70
MOST_NESTED_DEFINITIONS = 100
"""Both branches of a temporal IF are translated, so a recursion through one never ends."""


@dataclass(slots=True)
class PropertyParts:
    """The conjuncts of a PROPERTY, by kind. ``long_run`` has the liveness parts."""

    initial: list[Formula] = field(default_factory=list)
    invariants: list[Formula] = field(default_factory=list)
    steps: list[Formula] = field(default_factory=list)
    long_run: list[Ltl] = field(default_factory=list)
    long_run_names: list[str] = field(default_factory=list)


def tautology_error(why: str, at: Span) -> TlaError:
    advice = "choose other constants, or remove the property from the configuration"
    return TlaError(f"{why}, so it is a tautology", advice, at, "TLA112")


class TemporalDecomposer:
    """Decomposes temporal formulas. ``atoms`` are the state predicates and actions in the liveness
    parts, each with whether it is an action."""

    def __init__(self, machine: Evaluator) -> None:
        self.machine = machine
        self.levels = machine.x.levels
        self.atoms: list[tuple[Formula, bool]] = []
        self.nested_definitions = 0

    def split_property(self, claim: NamedFormula) -> PropertyParts:
        found = PropertyParts()
        self.classify_conjuncts_into_parts(claim.formula, claim.scope, found)
        return found

    def classify_conjuncts_into_parts(
        self, e: s.Expr, scope: Scope, found: PropertyParts, name: str = ""
    ) -> None:
        level = self.levels.level_of(e, scope)
        if not level & (NEXT | TEMPORAL):
            found.initial.append((e, scope))
            return
        match e:
            case s.Apply("/\\", args):
                for arg in args:
                    self.classify_conjuncts_into_parts(arg, scope, found)
                return
            case s.Apply("[]", (inner,)):
                if self.try_add_as_safety_property(inner, scope, found):
                    return
            case s.Quantified("\\A") if level & TEMPORAL:
                conjuncts = list(self.expand_quantifier(e, scope))
                if not conjuncts:
                    raise tautology_error("this property ranges over an empty set", e.at)
                for body, inside in conjuncts:
                    self.classify_conjuncts_into_parts(body, inside, found)
                return
        opened = self.unfold_definition(e, scope)
        if opened is not None:
            self.classify_conjuncts_into_parts(*opened, found, self.describe(e, scope))
        elif not level & TEMPORAL:
            raise bare_action_error("PROPERTY", e)
        else:
            found.long_run.append(self.to_ltl(e, scope))
            found.long_run_names.append(name or self.describe(e, scope))

    def describe(self, e: s.Expr, scope: Scope) -> str:
        """Return the text of a formula, with the values of its quantified names."""
        text = " ".join(text_of(e.at).split())
        words = dict.fromkeys(re.findall(r"\w+", text))
        bound = (scope.find(x) for x in words)
        values = [
            f"{x.name} = {show(x.value)}" for x in bound if isinstance(x, Constant) and x.bound
        ]
        text = text if len(text) <= MOST_SHOWN else f"{text[: MOST_SHOWN - 3]}..."
        return text + f" for {', '.join(values)}" * bool(values)

    def try_add_as_safety_property(self, e: s.Expr, scope: Scope, found: PropertyParts) -> bool:
        """Add ``[]e`` to the parts and return True, unless ``e`` is a temporal formula other than a
        conjunction."""
        if isinstance(e, s.Apply) and e.name == "/\\":
            rest = [a for a in e.args if not self.try_add_as_safety_property(a, scope, found)]
            found.long_run += [Always(self.to_ltl(a, scope)) for a in rest]
            found.long_run_names += [f"[]({self.describe(a, scope)})" for a in rest]
            return True
        level = self.levels.level_of(e, scope)
        if level & TEMPORAL:
            return False
        if level & NEXT and not self.is_box_action_form(e, scope):
            raise bare_action_error("PROPERTY", e)
        # Without any variable, a prime still changes TLCGet("level").
        of_step = level & NEXT or (level & LOCAL and self.is_box_action_form(e, scope))
        (found.steps if of_step else found.invariants).append((e, scope))
        return True

    def is_box_action_form(self, e: s.Expr, scope: Scope) -> bool:
        """Whether an action has the form ``[A]_v``. SANY misses others in a LET or an argument."""
        if isinstance(e, s.SubscriptedAction):
            return not e.angle
        opened = self.unfold_definition(e, scope)
        return opened is not None and self.is_box_action_form(*opened)

    def unfold_definition(self, e: s.Expr, scope: Scope) -> Formula | None:
        """Return the formula that a name or a LET stands for; None for anything else."""
        match e:
            case s.Apply():
                return unfold_application(self.levels.resolve_name(e, scope)[0], e, scope)
            case s.Subexpression():
                return self.levels.resolve_subexpression(e, scope)
            case s.Let(definitions, body):
                return body, self.levels.let_scope(definitions, scope)
            case _:
                pass
        return None

    def expand_quantifier(self, e: s.Quantified, scope: Scope) -> Iterator[Formula]:
        """Return the body of a quantifier once for each choice from its constant sets."""
        scopes = [scope]
        for bound in e.bounds:
            if bound.domain is None or bound.tuple:
                raise unsupported_construct_error(
                    "this quantifier over behaviours", "choose each name from a constant set", e.at
                )
            if self.levels.level_of(bound.domain, scope):
                raise unsupported_construct_error(
                    "a quantifier over behaviours whose set changes",
                    "choose from a constant set",
                    bound.at,
                )
            over = self.machine.evaluate_constant(bound.domain, scope)
            if not isinstance(over, frozenset | LazySet):
                raise EvaluationError(f"{show(over)} is no set", "choose from a set", bound.at)
            values = list(over)
            for name in bound.names:
                scopes = [
                    inside.child_scope({name: Constant(name, 0, bound.at, value, True)})
                    for inside in scopes
                    for value in values
                ]
        return ((e.body, inside) for inside in scopes)

    def to_ltl(self, e: s.Expr, scope: Scope, *, may_be_action: bool = False) -> Ltl:
        """Translate a temporal formula to LTL. Only the operand of [] or <> may be an action."""
        level = self.levels.level_of(e, scope)
        if not level & TEMPORAL:
            if level & NEXT and not may_be_action:  # SANY misses one that is an argument
                advice = "write it in the form `[][A]_vars` or `<><<A>>_vars`"
                what = "this part of a temporal formula is an action"
                raise TlaError(what, advice, e.at, "TLA108")
            return self.add_atom(e, scope, of_step=bool(level & NEXT))
        match e:
            case s.Apply("/\\", args):
                return Conjunction(tuple(self.to_ltl(a, scope) for a in args))
            case s.Apply("\\/", args):
                return Disjunction(tuple(self.to_ltl(a, scope) for a in args))
            case s.Apply("~", (inner,)):
                return negate_formula(self.to_ltl(inner, scope))
            case s.Apply("=>", (left, right)):
                return Disjunction(
                    (negate_formula(self.to_ltl(left, scope)), self.to_ltl(right, scope))
                )
            case s.Apply("<=>", (left, right)):
                a, b = self.to_ltl(left, scope), self.to_ltl(right, scope)
                return Disjunction(
                    (Conjunction((a, b)), Conjunction((negate_formula(a), negate_formula(b))))
                )
            case s.Apply("[]", (inner,)):
                return Always(self.to_ltl(inner, scope, may_be_action=True))
            case s.Apply("<>", (inner,)):
                return Eventually(self.to_ltl(inner, scope, may_be_action=True))
            case s.Apply("~>", (left, right)):
                promise = Eventually(self.to_ltl(right, scope))
                return Always(Disjunction((negate_formula(self.to_ltl(left, scope)), promise)))
            case s.Fairness(strong, subscript, action):
                return self.fairness_to_ltl(Fairness(strong, action, subscript, scope))
            case s.Quantified("\\A"):
                return Conjunction(tuple(self.to_ltl(*i) for i in self.expand_quantifier(e, scope)))
            case s.Quantified("\\E"):
                return Disjunction(tuple(self.to_ltl(*i) for i in self.expand_quantifier(e, scope)))
            case s.If(test, then, orelse):
                a = self.to_ltl(test, scope)
                yes, no = self.to_ltl(then, scope), self.to_ltl(orelse, scope)
                return Disjunction((Conjunction((a, yes)), Conjunction((negate_formula(a), no))))
            case _:
                pass
        opened = self.unfold_definition(e, scope)
        if opened is None:
            raise unsupported_construct_error(
                "this claim about behaviours", "build it of [], <>, ~>, WF_ and SF_", e.at
            )
        if self.nested_definitions >= MOST_NESTED_DEFINITIONS:
            advice = "write it with `\\A` or `\\E` over a constant set"
            raise unsupported_construct_error("a recursive temporal formula", advice, e.at)
        self.nested_definitions += 1
        try:
            return self.to_ltl(*opened)
        finally:
            self.nested_definitions -= 1

    def fairness_to_ltl(self, fairness: Fairness) -> Ltl:
        """Translate ``WF_v(A)`` or ``SF_v(A)`` by its definition."""
        action, scope = fairness.action, fairness.scope
        step = s.SubscriptedAction(action, fairness.subscript, True, at=action.at)
        enabled = self.add_atom(s.Apply("ENABLED", (step,), at=action.at), scope, of_step=False)
        taken = Always(Eventually(self.add_atom(step, scope, of_step=True)))
        disabled = negate_formula(enabled)
        if fairness.strong:
            return Disjunction((Eventually(Always(disabled)), taken))
        return Disjunction((Always(Eventually(disabled)), taken))

    def add_atom(self, e: s.Expr, scope: Scope, *, of_step: bool) -> Atom:
        checked = s.Apply("/\\", (e,), at=e.at)  # anything but TRUE or FALSE is an error there
        self.atoms.append(((checked, scope), of_step))
        return Atom(len(self.atoms) - 1, of_step)

    def truth_if_decided_by_constants(self, formula: Ltl) -> bool | None:
        """Return the value of a formula if its constant parts decide it outside [] and <>."""
        match formula:
            case Atom(number, _, true):
                known = self.machine.x.try_evaluate_constant(*self.atoms[number][0])
                return None if known is None else known[0] is true
            case Conjunction(parts) | Disjunction(parts):
                decisive = isinstance(formula, Disjunction)
                values = set(map(self.truth_if_decided_by_constants, parts))
                return decisive if decisive in values else None if None in values else not decisive
            case _:
                return None

    def is_tautology(self, properties: Collection[PropertyParts], assumed: Sequence[Ltl]) -> bool:
        """Whether there are liveness properties, and constants alone make them all true.

        **Source** ``Liveness.processLiveness`` of TLC, which rejects such a model.
        """
        claimed = tuple(part for each in properties for part in each.long_run)
        return bool(claimed) and (
            self.truth_if_decided_by_constants(Conjunction(claimed)) is True
            or self.truth_if_decided_by_constants(Conjunction(tuple(assumed))) is False
        )

    # -------------------------------------------------------------------------- assumptions
    def split_fairness(self, formulas: list[Formula]) -> tuple[list[Fairness], list[Ltl]]:
        """Split the temporal conjuncts of a specification into WF and SF, and the rest."""
        found: list[Fairness] = []
        rest: list[Ltl] = []
        for e, scope in formulas:
            match e:
                case s.Fairness(strong, subscript, action):
                    found.append(Fairness(strong, action, subscript, scope))
                    continue
                case s.Apply("/\\", args):
                    inner = [(a, scope) for a in args]
                case s.Quantified("\\A"):
                    inner = list(self.expand_quantifier(e, scope))
                case _:
                    opened = self.unfold_definition(e, scope)
                    if opened is None:
                        rest.append(self.to_ltl(e, scope))
                        continue
                    inner = [opened]
            more, others = self.split_fairness(inner)
            found += more
            rest += others
        return found, rest
