"""Classify the mutants of a proof: killed, CTI only, still proved, dead or undecided.

The most informative checks come first, as far as they are cheap. Small instances are searched: a
behaviour that violates a property kills the mutant, and an action that can no longer happen makes
its proof vacuous. Then the obligations that the mutation affects are proved again. If one has a
counterexample to induction, reachable or not, larger instances are searched for a violation. A
mutant that none of these checks decides is reported as undecided.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from enum import Enum

import msgspec

from ....spec.lang.errors import InternalError, Unsupported
from ....spec.lang.model import Model
from ...answers.phrases import pluralise
from ..obligations.proof_obligations import VerificationConditions
from ..solving.cache import CachedProofs
from ..solving.prover import ObligationResult, ProverSettings
from .inductiveness import InductionResult, InductivenessChecker
from .mutant import Mutant, MutationKind
from .reductions import without_ghosts
from .search import (
    MutantSearch,
    MutantViolation,
    SearchLimits,
    SearchSummary,
    allow_any_subset_as_quorum,
    cap_sort_sizes,
    instances_to_search,
)

__all__ = ["MutantClassifier", "MutantOutcome", "MutantResult"]


class MutantOutcome(Enum):
    """The classification of a mutant."""

    KILLED = "killed"
    """A behaviour violates a property."""
    CTI = "CTI only"
    """No violation was found, but there is a counterexample to induction."""
    PROVED = "still proved"
    """The mutant is proved for every size, so what was dropped is not needed."""
    DEAD = "dead"
    """An action can no longer happen, or a state that must be reachable is not."""
    UNDECIDED = "undecided"


class MutantResult(msgspec.Struct, frozen=True):
    """The classification of a mutant, with its reason. ``broken`` is a behaviour that violates a
    property; ``cell`` names the obligation that fails or is unproved."""

    outcome: MutantOutcome
    reason: str
    broken: MutantViolation | None = None
    cell: str | None = None


class MutantClassifier:
    """Classifies the mutants of one valid proof. ``memory`` and ``results`` record how its
    obligations were proved.

    **Errors** Unsupported when the proof has no instance that is not marked slow.
    """

    def __init__(
        self,
        conditions: VerificationConditions,
        *,
        effort: SearchLimits,
        settings: ProverSettings,
        memory: CachedProofs,
        results: Mapping[str, ObligationResult] | None = None,
    ) -> None:
        self.goals = conditions.goals
        self.effort = effort
        self.settings = settings
        self.whole = replace(conditions, spec=replace(conditions.spec, refinements=()))
        self.search = MutantSearch(conditions.proof, effort)
        self.finite_models = [m for m in conditions.proof.instances if not m.slow]
        if not self.finite_models:
            raise Unsupported("mutation testing needs an instance of the proof that is not slow")
        self._happened: dict[str, SearchSummary | None] = {}
        self._choose_searchable_instances(conditions)
        tiny = [made for made in map(cap_sort_sizes, self.finite_models) if made is not None]
        self.induction = InductivenessChecker(
            conditions, [*tiny, *self.finite_models], settings, memory, results or {}
        )

    def _choose_searchable_instances(self, conditions: VerificationConditions) -> None:
        """Choose the instances that the unmutated protocol can be searched exhaustively on.

        If there is none, use a smaller instance that is exhaustive and takes every action. Failing
        that, use the first instance.
        """
        every = instances_to_search(conditions.proof)
        pairs = list(
            zip(every, self.search.search_small_instances(self.whole, every), strict=False)
        )
        broken = next((s.broken for _, s in pairs if s.broken is not None), None)
        if broken is not None:
            raise InternalError(
                f"engines disagree: {broken.claim} is proved, and false in `{broken.instance}`"
            )
        complete = [(m, s) for m, s in pairs if s.complete]
        if not complete:
            for model in filter(None, map(cap_sort_sizes, every)):
                (seen,) = self.search.search_small_instances(self.whole, [model])
                if seen.complete and len(seen.fired) == len(self.whole.spec.actions):
                    complete = [(model, seen)]
                    break
        chosen = complete or pairs[:1]
        self.models = [m for m, _ in chosen]
        self.before = [s for _, s in chosen]
        larger = [m for m, s in reversed(pairs) if not s.complete]
        names = {m.name for m in self.finite_models}
        self.larger = [m for m in larger if m.name in names] or larger[:1]
        self.larger += instances_to_search(conditions.proof, slow=True)

    # ---------------------------------------------------------------------------- one mutant
    def classify(self, mutant: Mutant) -> MutantResult:
        """Classify one mutant."""
        acts = mutant.kind.changes_behaviour or mutant.kind is MutationKind.LAW
        if not acts:
            return self.classify_by_induction(mutant, self.induction.check_mutant(mutant), ())
        seen = self.search.search_small_instances(
            mutant.conditions, self.instances_violating_dropped_assumption(mutant, self.models)
        )
        broken = seen[-1].broken if seen else None
        if broken is not None and (not broken.claim or broken.claim in self.goals):
            return self.build_killed_result(mutant, broken)
        stand = InductionResult()
        if broken is None:
            dead = self.check_for_lost_actions_or_states(mutant, seen)
            if dead is not None:
                return dead
            stand = self.induction.check_mutant(mutant)
            if stand.obligation is None:
                return self.classify_by_induction(mutant, stand, seen)
        deeper = self.search_larger_instances(mutant)
        if deeper is not None:
            return self.build_killed_result(mutant, deeper)
        return (
            self.classify_by_induction(mutant, stand, seen)
            if broken is None
            else self.build_killed_result(mutant, broken)
        )

    def instances_violating_dropped_assumption(
        self, mutant: Mutant, models: Sequence[Model]
    ) -> list[Model]:
        """Return the instances, changed where possible to violate the mutant's dropped
        assumption."""
        return [m for m in (allow_any_subset_as_quorum(x, mutant) for x in models) if m is not None]

    def search_larger_instances(self, mutant: Mutant) -> MutantViolation | None:
        """Search larger instances for a violation of a protocol property. A mutation of ghost state
        alone cannot cause one."""
        ghosts = self.search.ghost_field_names
        if without_ghosts(mutant.conditions, ghosts) == without_ghosts(self.whole, ghosts):
            return None
        return self.search.find_violation_with_native_engine(
            mutant.conditions, self.instances_violating_dropped_assumption(mutant, self.larger)
        )

    def build_killed_result(self, mutant: Mutant, found: MutantViolation) -> MutantResult:
        """Build the result for a behaviour that violates a property."""
        steps = pluralise(found.steps, "step")
        after = f"after {steps}" if found.shortest else f"after {steps} (perhaps fewer)"
        lemma = found.claim and found.claim not in mutant.conditions.goals
        what = f"the lemma {found.claim}" if lemma else found.claim
        said = f"{what} is false" if what else "it reads an undefined value"
        return MutantResult(MutantOutcome.KILLED, f"{said} {after} in `{found.instance}`", found)

    def check_for_lost_actions_or_states(
        self, mutant: Mutant, seen: Sequence[SearchSummary]
    ) -> MutantResult | None:
        """Return a result if the mutant loses an action or a reachable state, else None.

        The evidence is an instance that was searched exhaustively before and after the mutation, or
        that no state satisfying the invariant enables the action.
        """
        if mutant.kind is MutationKind.LAW:
            return None  # with more quorums, every earlier behaviour remains
        for before, now in zip(self.before, seen, strict=True):
            if before.complete and now.complete:
                for name in sorted(before.fired - now.fired):
                    reason = f"{name} can no longer happen in `{now.instance}`"
                    return MutantResult(MutantOutcome.DEAD, reason)
                for name in sorted(before.reached - now.reached):
                    reason = f"{name} can no longer be reached in `{now.instance}`"
                    return MutantResult(MutantOutcome.DEAD, reason)
        fired = frozenset[str]().union(*(s.fired for s in seen))
        lost = [a.name for a in mutant.conditions.spec.actions if a.name not in fired]
        if lost and self.induction.is_action_never_enabled(mutant, lost[0]):
            reason = f"no state with the invariant enables {lost[0]}"
            return MutantResult(MutantOutcome.DEAD, reason)
        return self.search_natively_for_untaken_action(mutant, lost[0]) if lost else None

    def search_natively_for_untaken_action(self, mutant: Mutant, name: str) -> MutantResult | None:
        """Use the larger native search on an action that was never taken. Return None if it is
        taken after all."""
        for model in self.models:
            now = self.search.action_coverage(mutant.conditions, model)
            if now is None:
                continue
            if name in now.fired:
                return None
            before = self.unmutated_action_coverage(model)
            if before is not None and before.complete and now.complete and name in before.fired:
                reason = f"{name} can no longer happen in `{now.instance}`"
                return MutantResult(MutantOutcome.DEAD, reason)
        reason = f"{name} was not seen to happen in the states explored"
        return MutantResult(MutantOutcome.UNDECIDED, reason)

    def unmutated_action_coverage(self, model: Model) -> SearchSummary | None:
        """Return which actions the unmutated protocol takes in an instance."""
        if model.name not in self._happened:
            self._happened[model.name] = self.search.action_coverage(self.whole, model)
        return self._happened[model.name]

    # ----------------------------------------------------------------------------- induction
    def classify_by_induction(
        self, mutant: Mutant, stand: InductionResult, seen: Sequence[SearchSummary]
    ) -> MutantResult:
        """Classify a mutant by a counterexample to induction, or by its proof for every size."""
        if stand.follows:
            said = " and ".join(stand.follows)
            return MutantResult(
                MutantOutcome.PROVED, f"a step of the proof only: it follows from {said}"
            )
        if (name := stand.obligation) is None:
            return MutantResult(MutantOutcome.PROVED, self.explain_survival(mutant))
        if stand.instance is not None:
            reason = f"{name} fails in `{stand.instance}`{_describe_search_extent(seen)}"
            return MutantResult(MutantOutcome.CTI, reason, cell=name)
        reason = f"{name} holds in the instance, and is not proved for every size"
        if not stand.looked:
            reason = f"no instance without this assumption; {name} is not proved for every size"
        if stand.too_much:
            reason = f"{name} exceeded the resource limit in the instance and for every size"
        return MutantResult(MutantOutcome.UNDECIDED, reason, cell=name)

    def explain_survival(self, mutant: Mutant) -> str:
        """Explain what it means that a mutant is still proved."""
        match mutant.kind:
            case MutationKind.GUARD:
                return "redundant: safe for every size without it"
            case MutationKind.CONDITION:  # dropping an operand of `or` strengthens the guard
                return "safe for every size without it"
            case MutationKind.INITIAL:
                return "no property needs it: safe for every size from there too"
            case MutationKind.COMPARISON:
                return "safe for every size either way"
            case MutationKind.UPDATE | MutationKind.SEND:
                return "no property needs it: safe for every size without it"
            case MutationKind.INVARIANT if mutant.place not in self.goals:
                return "redundant: nothing depends on it"
            case MutationKind.INVARIANT:
                return "a property of the protocol that nothing else depends on"
            case MutationKind.CONJUNCT:
                return "nothing depends on it"
            case MutationKind.LAW:
                return "not needed: safe for every size without it"


def _describe_search_extent(seen: Sequence[SearchSummary]) -> str:
    """Say how many states were searched without finding a violation."""
    if not seen:
        return ""
    states = sum(s.states for s in seen)
    every = all(s.complete for s in seen)
    return f"; no violation in {'all ' * every}{states:,} states"
