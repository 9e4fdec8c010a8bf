"""A proof as the transition system that its certificate is about.

This is the trusted translation: the checker derives all proof obligations from what is written
here. Every property is also evaluated after every case of every action. The checker accepts such a
weakest precondition with a *link*: a proof that relates it to the property and the transition.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from typing import Any

from ....spec.lang.classes import dataclass
from ...backends.fol import terms as t
from ...backends.fol.evaluate import SymbolicEnvironment
from ...backends.fol.execute import SymbolicActionResult
from ...backends.fol.named_dicts import COMPUTED
from ...backends.fol.opaque_subformulas import abstract_shared_subformulas
from ...backends.fol.signature import EncodingOptions, strip_name_prefixes
from ...backends.fol.terms import Function
from ..obligations.lemma_hints import is_hint
from ..obligations.proof_obligations import (
    ANY_STATE,
    ObligationKind,
    ProofObligation,
    RefinementPremise,
    VerificationConditions,
    refinement_premise_names,
)
from ..solving.queries import Query, QueryEncoder
from .checker import TRUE, Obligation, System, place_of
from .formula_translation import FormulaTranslator, SymbolTable
from .link_triggers import match_witnesses, tag_all_witnesses, tag_witnesses
from .numbering import CertificateTermNumbering
from .transition_relation import TransitionEncoder, primed, unprimed

__all__ = ["CertificateTransitionSystem"]


@dataclass(frozen=True, slots=True)
class _Case:
    """One case of an action in the prover's terms, which keep the hints for the solver."""

    guard: t.Term
    transition: dict[Function, t.Term]
    after: dict[str, t.Term]
    steps: dict[str, t.Term]
    """The formulas over both states: step invariants, and premises of refinements."""


class CertificateTransitionSystem:
    """The transition system of one proof. ``data`` is the content of its file, and ``cells`` maps
    each of the checker's obligations to the prover's.

    ``scope`` is what the verdict covers, in words. ``style`` decides how orders and records are
    encoded; ``stuttering`` names the step invariants that must hold of a step that changes nothing.
    The ``unneeded`` invariants are neither proved nor assumed after a step.
    """

    def __init__(
        self,
        name: str,
        scope: str,
        conditions: VerificationConditions,
        style: EncodingOptions,
        stuttering: Collection[str],
        unneeded: Collection[str] = (),
    ) -> None:
        self.conditions = conditions
        plain = EncodingOptions(order=style.order, sealed=style.sealed)
        self.style, self._unneeded = style if style.by_reads else plain, unneeded
        self.vocabulary = SymbolTable(shares=style.by_reads)
        self.numbering = CertificateTermNumbering(self.vocabulary.terms)
        self.numbering(TRUE)
        self.cells = {
            _obligation_key_for_checker(conditions, cell): cell for cell in conditions.obligations
        }
        for p in conditions.invariants:
            self.cells["implication", "", p.name] = conditions.implied_invariant_obligation(p)
        still = replace(conditions.spec.init, parameters=(), body=())
        resting = [
            ProofObligation(ObligationKind.STEP, still, p)
            for p in conditions.steps
            if p.name in stuttering
        ]
        self.cells |= {("stuttering", "", cell.property_name): cell for cell in resting}
        lowering = self.lowering = QueryEncoder(conditions, self.style)
        self.translate = FormulaTranslator(self.vocabulary, lowering)
        self._transitions = TransitionEncoder(lowering)
        both = SymbolicEnvironment({}, lowering.before, self._transitions.next_state)
        self._steps = {
            p.name: t.conjunction(lowering.encode_with_definedness(p, both))
            for p in conditions.steps
            if p.name not in conditions.premises
        }
        unchanged = {
            cell.property_name: lowering.goal_formula(cell, case)
            for cell in resting
            for case in lowering.action_cases(still)
        }
        self._cases = {"stuttering": _Case(t.TRUE, {}, unchanged, self._steps)}
        stated = {
            "invariants": {
                x: {
                    "holds": self._translate_and_number_formula(
                        lowering.encode_pre_state_invariant(x)
                    ),
                    "defined": self._encode_definedness_condition(
                        ProofObligation(
                            ObligationKind.DEFINED, None, p, conditions.definedness_label
                        )
                        if x in conditions.inherited
                        else self.cells["definedness", "", x]
                    ),
                }
                for x, p in conditions.invariants_by_name.items()
            },
            "step_invariants": [
                p.name
                for p in conditions.steps
                if not _is_state_or_action_premise(conditions, p.name)
            ],
            "steps": {x: self._translate_and_number_formula(f) for x, f in self._steps.items()},
            "initial": self._encode_action(self.cells[INITIAL]),
            "actions": {
                a.name: self._encode_action(self.cells["definedness", a.name, ""])
                for a in conditions.spec.actions
            },
            "stuttering": {x: self._translate_and_number_formula(f) for x, f in unchanged.items()},
        }
        if conditions.premises:
            stated |= self._encode_ranking_and_refinement_premises()
        if inductions := dict(self._encode_inductions()):
            stated["induction"] = inductions
        self._declare_symbols_of_hints()
        self.arithmetic: dict[str, t.Term] = {}
        """The formula from which each derived axiom follows by the pigeonhole principle."""
        axioms = self._encode_axioms()
        if self.arithmetic:
            number = self._translate_and_number_formula
            stated["arithmetic"] = {x: number(f) for x, f in self.arithmetic.items()}
        steps = list(dict.fromkeys(f for x in self._cases.values() for f in x.steps.values()))
        self._state = [f for case in self._cases.values() for f in case.transition] + [
            unprimed(f)
            for formula in (*steps, *lowering.signature.relevant_axioms(steps))
            for f in t.function_symbols_in(formula)
            if f != unprimed(f)
        ]
        symbol = self.vocabulary.declare_function
        state = {symbol(f): symbol(primed(f)) for f in self._state}
        self.data: dict[str, Any] = {
            "proof": name,
            "goals": list(conditions.safety_goals),
            "scope": scope,
            "sorts": dict(self.vocabulary.terms.members),
            "functions": dict(self.vocabulary.terms.functions),
            "state": state,
            "axioms": axioms,
            **stated,
            "terms": self.numbering.rows,
        }

    def as_system(self) -> System:
        """Return the checker's view. Its rules build their premises in the table in which
        refutations are searched."""
        system, numbers = System(self.data), self.numbering.numbers.items()
        system.terms = self.vocabulary.terms
        system.known = {sign * number: sign * term for term, number in numbers for sign in (1, -1)}
        return system

    def _declare_symbols_of_hints(self) -> None:
        """A refutation may split on a hint, whose symbols and their axioms must then exist."""
        for cell in (x for x in self.cells.values() if x.property_name in self.conditions.hinted):
            if cell.part is not ObligationKind.DEFINED:
                for case in [None] if cell.action is None else self.translate.action_cases(cell):
                    hinted = self.lowering.hints_of(cell.property_name, case) or t.TRUE
                    for formula in (y for x in t.subterms(hinted) if is_hint(x) for y in x.args):
                        self.translate(formula)

    def _encode_inductions(self) -> Iterator[tuple[str, dict[str, Any]]]:
        number, symbol = self._translate_and_number_formula, self.vocabulary.declare_function
        for name in self.conditions.invariants_by_name:
            if (
                step := self.lowering.induction_of(self.cells["implication", "", name])
            ) is not None:
                formulas = {"claim": number(step.claim), "order": number(step.order)}
                yield name, {"at": symbol(step.at), "below": symbol(step.below), **formulas}

    def link_query(
        self,
        place: str,
        name: str,
        *,
        converse: bool,
        guarded: bool,
        lean: bool = False,
        deep: bool = False,
        opaque: bool = False,
    ) -> Query:
        """Return the solver's form of a link. Few links need to be ``guarded``. A ``lean`` one does
        not list the new elements of a relation, since each would get new witnesses. A ``deep``
        one has tags on all witnesses. In an ``opaque`` one, the conditions that the premises share
        are atoms."""
        case, signature = self._cases[place], self.lowering.signature
        facts = [x for x in t.conjuncts(case.guard) if guarded or x.op == "app"]
        if name in case.steps:
            stated = derived = case.steps[name]
        else:
            stated = self.lowering.encode_pre_state_invariant(name)
            derived = t.rename_functions(stated, {f: primed(f) for f in case.transition})
        formulas = (stated, *signature.relevant_axioms([stated]))
        read = {unprimed(f) for x in formulas for f in t.function_symbols_in(x)}
        for f in (f for f in case.transition if f in read):
            definition = case.transition[f]
            if self.style.by_reads and f.range == t.BOOL and not deep:
                tagged = tag_witnesses(definition, jointly=lean)
                has_objects = any(x.endswith("/object") for x in f.domain)
                is_short = lean and tagged is not definition and not has_objects
                definition = t.conjuncts(tagged)[0] if is_short else tagged
            facts.append(definition)
        given, goal = (derived, case.after[name]) if converse else (case.after[name], derived)
        if opaque:
            named = [(str(i), x) for i, x in enumerate((given, *facts))]
            hidden = abstract_shared_subformulas(named, None, self.translate.meanings)
            given, *facts = (x for _, x in hidden or named)
        if deep:
            given, *facts = map(tag_all_witnesses, (given, *facts))
            goal = tag_all_witnesses(goal, False)
        if lean:
            tags = {f for x in facts for f in t.function_symbols_in(x)}
            given, *facts = (match_witnesses(x, tags) for x in (given, *facts))
        return Query(name, {}, (given, *facts), goal)

    def link_renaming(self, place: str, name: str) -> dict[Function, Function]:
        """Return the primed symbols in a link's query that stand for the unprimed ones."""
        case = self._cases[place]
        return {
            primed(f): f for f in self._state if name in case.steps and f not in case.transition
        }

    def _translate_and_number_formula(self, formula: t.Term) -> int:
        return self.numbering(self.translate(formula))

    def _encode_definedness_condition(self, cell: ProofObligation) -> int:
        """Return the term that says that evaluating an action or an invariant raises no error."""
        lowering = self.lowering
        laws = set(lowering.assumptions)
        return self._translate_and_number_formula(
            t.conjunction(
                t.implies(t.conjunction(f for f in q.facts if f not in laws), q.goal)
                for q in self.translate.obligation_queries(cell, ())
            )
        )

    def _encode_ranking_and_refinement_premises(self) -> dict[str, Any]:
        """List the premises of each ranking and refinement, and encode those about a state."""
        conditions, lowering = self.conditions, self.lowering
        (case,) = lowering.action_cases(ANY_STATE)
        refined = {r.name: list(refinement_premise_names(r.name)) for r in conditions.refinements}
        return {
            "liveness": {
                r.goal.name: list(conditions.premises_of_ranking(r)) for r in conditions.rankings
            },
            **({"refinement": refined} if refined else {}),
            "ranking": {
                cell.property_name: self._translate_and_number_formula(
                    lowering.goal_formula(cell, case)
                )
                for cell in conditions.obligations
                if cell.action is ANY_STATE
            },
        }

    def _encode_action(self, definedness: ProofObligation) -> dict[str, Any]:
        lowering = self.lowering
        steps = {
            key: cell
            for key, cell in self.cells.items()
            if key[0] in ("step", "ranking") and cell.action is definedness.action
        }
        cases: list[dict[str, Any]] = []
        kind = "initiation" if definedness is self.cells[INITIAL] else "consecution"
        invariants = [*map(lowering.encode_pre_state_invariant, self.conditions.invariants_by_name)]
        number, symbol = self._translate_and_number_formula, self.vocabulary.declare_function
        for i, case in enumerate(self.translate.action_cases(definedness)):
            after = {
                x: t.TRUE if x in self._unneeded else lowering.encode_post_state_invariant(x, case)
                for x in self.conditions.invariants_by_name
            }
            after |= {x.property_name: lowering.goal_formula(x, case) for x in steps.values()}
            guard = t.conjunction((*case.facts, case.guard))
            transition = self._transitions.encode(case.fields, invariants)
            place = place_of((kind, definedness.action_name, ""), i)
            own_steps = self._encode_refinement_steps(steps.values(), case)
            self._cases[place] = _Case(guard, transition, after, self._steps | own_steps)
            cases.append(
                {
                    "guard": number(guard),
                    "transition": {symbol(f): number(x) for f, x in transition.items()},
                    "after": {x: number(f) for x, f in after.items()},
                }
            )
            if own_steps:
                cases[-1]["steps"] = {x: number(f) for x, f in own_steps.items()}
        encoded = {"defined": self._encode_definedness_condition(definedness), "cases": cases}
        own = [name for kind, _, name in steps if kind == "ranking"]
        return {**encoded, "ranking": own} if own else encoded

    def _encode_refinement_steps(
        self, cells: Iterable[ProofObligation], case: SymbolicActionResult
    ) -> dict[str, t.Term]:
        """State over both states that a step refines, in a proof of code. Other proofs leave such a
        premise trusted."""
        lowering, found = self.lowering, {}
        for goal in (x.goal for x in cells if x.goal is not None and self.style.by_reads):
            if isinstance(self.conditions.premises.get(goal.name), RefinementPremise):
                arguments = {p.name: case.parameters[p.name] for p in goal.parameters}
                both = SymbolicEnvironment(arguments, lowering.before, self._transitions.next_state)
                found[goal.name] = t.conjunction(lowering.encode_with_definedness(goal, both))
        return found

    def _encode_axioms(self) -> dict[str, int]:
        """Encode the protocol's assumptions, and the axioms of the symbols that the formulas
        use."""
        lowering = self.lowering
        signature = lowering.signature
        grouped: dict[str, list[t.Term]] = {
            f"the assumption {p.name}": [f]
            for p, f in zip(self.conditions.assumptions, lowering.assumptions, strict=True)
        }
        thresholds = lowering.thresholds
        for claim in thresholds.all_claims():
            grouped.setdefault(str(claim), []).append(thresholds.axiom(claim))
            needs = claim.arithmetic, thresholds.encode_nonnegative_weights(claim.measure)
            self.arithmetic[str(claim)] = t.conjunction(
                (self.arithmetic.get(str(claim), t.TRUE), *needs)
            )
        for f, laws in (*signature.axioms.items(), *signature.laws.items()):
            if f.name.removesuffix(".electorate") not in thresholds.found:
                links = thresholds.links.get(f, [])
                grouped.setdefault(_describe_axioms(f), []).extend(
                    x for x in laws if x not in links
                )
        for f, links in thresholds.links.items():
            grouped[f"{strip_name_prefixes(f.domain[1])} means a majority"] = links
        numbers = {
            name: self._translate_and_number_formula(t.conjunction(laws))
            for name, laws in grouped.items()
        }
        return {name: number for name, number in numbers.items() if number != TRUE}


INITIAL = ("definedness of initial states", "", "")


def _is_state_or_action_premise(conditions: VerificationConditions, name: str) -> bool:
    """Return whether this is a premise that is about states, or about one action."""
    return name in conditions.premises and conditions.premises[name].action is not None


def _obligation_key_for_checker(
    conditions: VerificationConditions, cell: ProofObligation
) -> Obligation:
    if _is_state_or_action_premise(conditions, cell.property_name):
        return "ranking", "" if cell.action is ANY_STATE else cell.action_name, cell.property_name
    if not conditions.is_initiation(cell):
        return cell.part.value, cell.action_name, cell.property_name
    return (
        INITIAL
        if cell.part is ObligationKind.DEFINED
        else (cell.part.value, "", cell.property_name)
    )


def _describe_axioms(f: Function) -> str:
    """Describe the axioms of a function in words."""
    sort, _, suffix = strip_name_prefixes(f.name).rpartition(".")
    if f.name.startswith("%"):
        return {
            "<=": f"{sort} is totally ordered",
            "first": f"{sort} has a least element",
            "member": f"any two elements of {sort} intersect",
            "size": "a sort is not empty, and no subset is larger",
            "at": f"the elements of {sort} are numbered from 0, in their order",
        }[suffix]
    if f.name.startswith("sum."):
        return "a sum has the sign of its terms, and is at least each if none is negative"
    if f.name.startswith("int."):
        return f"the {suffix} of a division by a variable lies within its bounds"
    if f.name.startswith("list."):
        return "the items of a filtered or sorted list can be numbered in order, since it is finite"
    if f.name.startswith(COMPUTED):
        return "the name of a dict that a step computes stands for that dict"
    if f.name.startswith("choice."):
        return "a choice function gives an element of a set that is not empty"
    if f.name.startswith(("max.", "min.")):
        return "a set that is not empty has a greatest and a least element, since it is finite"
    if unprimed(f).name.replace("/more", "").endswith("/len"):
        return "the length of a sequence is not negative"
    return "a field's value belongs to its ordered sort, which is a set of integers"
