"""Check whether the invariant of a mutant is still inductive.

A mutant differs from its proof in one place, and the obligations that do not involve that place are
already proved. The others are first tried with the lemmas that sufficed before. Then finite
instances, smallest first, are checked for a counterexample to induction. The prover's remaining
strategies come last, and then the search of written arguments.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from ....spec.lang.classes import dataclass
from ....spec.lang.model import Model
from ...backends.circuit.solver import SatAnswer, SolverName
from ..argument.prover import ArgumentProver
from ..bounded.cores import OnDemand
from ..bounded.finite_instance import (
    FiniteInstance,
    ObligationStatus,
    fastest_installed_sat_solver,
    try_encode_instance,
)
from ..obligations.names import is_primed, unprimed
from ..obligations.proof_obligations import ObligationKind, ProofObligation, VerificationConditions
from ..provers import choose_prover, is_proved_by_search, is_worth_searching
from ..solving.cache import CachedProofs
from ..solving.prover import ObligationResult, ProofStatus, Prover, ProverSettings, TooManyOpenError
from ..solving.strategies import FIRST_TRY_RESOURCES, ProofStrategy, default_encoding
from .mutant import Mutant, MutationKind
from .search import allow_any_subset_as_quorum

__all__ = ["InductionResult", "InductivenessChecker"]

MAX_ACTIONS_PER_SOLVER = 40
"""After this many encoded actions, a new solver is started, with fewer clauses to carry."""


@dataclass(frozen=True, slots=True)
class InductionResult:
    """Whether a mutant's invariant is inductive.

    ``obligation`` names the one that fails on ``instance``, or is unproved if ``instance`` is
    None. Without one, the mutant is proved. ``too_much`` is true if the solver gave up on
    an instance, and ``looked`` if an instance was checked. ``follows`` names the invariants that
    imply the dropped one, for every size.
    """

    obligation: str | None = None
    instance: str | None = None
    too_much: bool = False
    looked: bool = True
    follows: tuple[str, ...] = ()


class _KnownHintsOnlyProver(Prover):
    """A prover that tries only cached lemma sets and those that the source names."""

    def strategies(
        self, obligation: ProofObligation, among: Sequence[str] | None = None
    ) -> Iterator[ProofStrategy]:
        main = default_encoding(self.conditions)
        most = min(self.settings.resources, 5 * FIRST_TRY_RESOURCES)
        for h in self.lemma_hints_from_cache(obligation, among):
            yield ProofStrategy(h.name, h.lemmas, h.style or main, most, h.split)
        for h in self.lemma_hints_from_source(obligation, among)[:2]:
            yield ProofStrategy(h.name, h.lemmas, main, FIRST_TRY_RESOURCES)


class _UnprovedObligationError(Exception):
    """Stops the prover at the first obligation that is not proved."""


def _decrement_integer_lower_bound(model: Model) -> Model | None:
    """Lower an instance's least integer by one; return None if its integers are unbounded."""
    if model.integers is None:
        return None
    low, high = model.integers
    name = f"{model.name}, numbers from {low - 1}"
    return replace(model, name=name, integers=(low - 1, high))


class InductivenessChecker:
    """Checks the mutants of one proof for inductiveness. ``results`` are those of the original
    obligations, if known, and ``memory`` records how they were proved."""

    def __init__(
        self,
        conditions: VerificationConditions,
        models: Sequence[Model],
        settings: ProverSettings,
        memory: CachedProofs,
        results: Mapping[str, ObligationResult],
    ) -> None:
        self.whole = conditions
        self.models = models
        self.settings = settings
        self.memory = memory
        self.results = results
        self.solver = fastest_installed_sat_solver()
        self._finites: dict[str, FiniteInstance] = {}
        self.last = [m for m in map(_decrement_integer_lower_bound, models) if m is not None]
        self.last += [m for m in conditions.proof.instances if m.slow]

    # ------------------------------------------------------------------------- finite instances
    def encode_mutant(self, mutant: Mutant, model: Model) -> FiniteInstance | None:
        """Encode a mutant on an instance, sharing what it has in common with other mutants; return
        None if the instance is unbounded or too large."""
        if mutant.kind is MutationKind.LAW:
            loose = allow_any_subset_as_quorum(model, mutant)
            return (
                None
                if loose is None
                else try_encode_instance(mutant.conditions, loose, self.solver)
            )
        return self._encode_incrementally(mutant, model, self.solver)

    def _encode_incrementally(
        self, mutant: Mutant, model: Model, solver: SolverName
    ) -> FiniteInstance | None:
        base = self._finites.get(model.name)
        if base is None or base.encoded_action_count > MAX_ACTIONS_PER_SOLVER:
            base = try_encode_instance(self.whole, model, solver)
            if base is None:
                return None
            self._finites[model.name] = base
        return base.reuse_encoding_for_modified_proof(mutant.conditions)

    def is_action_never_enabled(self, mutant: Mutant, name: str) -> bool:
        """Return whether no state that satisfies the invariant enables an action, in any
        instance."""
        for model in self.models:
            finite = self.encode_mutant(mutant, model)
            if finite is None:
                return False
            action = next(a for a in finite.spec.actions if a.name == name)
            if finite.check_action_can_be_enabled(action) is not SatAnswer.UNSATISFIABLE:
                return False
        return True

    # ---------------------------------------------------------------------------------- queries
    def check_mutant(self, mutant: Mutant) -> InductionResult:
        """Prove a mutant, or find an obligation that fails or remains unproved."""
        memory = dict(self.memory)
        follows = self.invariants_implying_dropped_one(mutant, memory)
        if follows:
            return InductionResult(follows=follows)
        suspects = self.obligations_failing_with_known_lemmas(mutant, memory)
        looked = False
        unknown: str | None = None
        for model in self.models if suspects else ():
            finite = self.encode_mutant(mutant, model)
            if finite is None:
                continue
            looked = True
            for obligation in suspects:
                match finite.check_obligation(obligation):
                    case ObligationStatus.FAILS:
                        return InductionResult(obligation.name, finite.model.name)
                    case ObligationStatus.UNKNOWN:
                        unknown = unknown or obligation.name
                    case ObligationStatus.HOLDS:
                        pass
        left = self.first_unproved_obligation(mutant, memory)
        if left is not None and looked and unknown is None:
            again = next((c for c in mutant.affected_obligations if c.name == left), None)
            for finite in self.encode_on_larger_instances(mutant):
                if again is not None and finite.check_obligation(again) is ObligationStatus.FAILS:
                    return InductionResult(left, finite.model.name)
        return InductionResult(left, None, unknown is not None, looked)

    def invariants_implying_dropped_one(
        self, mutant: Mutant, memory: CachedProofs
    ) -> tuple[str, ...]:
        """Return the invariants that imply a dropped invariant or conjunct in every state.

        The conjunction of all invariants is then unchanged, and so still inductive. The result is
        empty if the proof has no such implication, or if the weakened invariant may be undefined.
        """
        if (
            mutant.kind not in (MutationKind.INVARIANT, MutationKind.CONJUNCT)
            or mutant.place not in self.implied_invariants
        ):
            return ()
        left = [
            c
            for c in mutant.affected_obligations
            if c.part is ObligationKind.DEFINED and c.property_name == mutant.place
        ]
        prover = choose_prover(mutant.conditions, self.settings, memory)
        if not all(prover.prove_obligation(c).status.holds for c in left):
            return ()
        return self.implied_invariants[mutant.place]

    def encode_on_larger_instances(self, mutant: Mutant) -> Iterator[FiniteInstance]:
        """Yield instances in which more can fail, with a resource limit: those with one more
        integer at the low end, and the slow ones."""
        if mutant.kind is MutationKind.LAW:
            return
        for model in self.last:
            finite = self._encode_incrementally(mutant, model, SolverName.Z3)
            if finite is not None:
                yield finite

    def obligations_failing_with_known_lemmas(
        self, mutant: Mutant, memory: CachedProofs
    ) -> list[ProofObligation]:
        """Return the affected obligations that the earlier lemmas no longer prove. New proofs of
        the others are added to ``memory``."""
        prover = _KnownHintsOnlyProver(mutant.conditions, self.settings, memory)
        self._reuse_proved_implications(prover, mutant)
        found = []
        for obligation in self.obligations_depending_on_mutation(mutant):
            result = prover.trivial_or_cached_result(obligation)
            if result is None:
                result = prover.prove_obligation(obligation)
            if not result.status.holds:
                found.append(obligation)
            elif result.known is not None:
                memory[obligation.name] = [result.known, *memory.get(obligation.name, [])]
        return found

    def obligations_depending_on_mutation(self, mutant: Mutant) -> Sequence[ProofObligation]:
        """Return the obligations that can differ from the original proof's: all of a mutated
        action, and those that have a mutated property as their goal or as a lemma."""
        obligations = mutant.affected_obligations
        if not mutant.claims or not self.results:
            return obligations
        lost = mutant.claims | {
            c for c, lemmas in self.implied_invariants.items() if mutant.claims & set(lemmas)
        }

        def is_affected(obligation: ProofObligation) -> bool:
            result = self.results.get(obligation.name)
            if (
                result is None
                or obligation.action_name in mutant.actions
                or obligation.property_name in mutant.claims
            ):
                return True
            if result.status is ProofStatus.IMPLIED:
                return obligation.property_name in lost
            primes = {unprimed(x) for x in result.lemmas if is_primed(x)}
            return bool(mutant.claims & set(result.lemmas) or primes & lost)

        return [c for c in obligations if is_affected(c)]

    @property
    def implied_invariants(self) -> dict[str, tuple[str, ...]]:
        """The invariants of the proof that follow from others, each with its premises."""
        return {
            c.property_name: self.results[c.name].lemmas
            for c in self.whole.obligations
            if c.part is ObligationKind.CONSECUTION
            and c.name in self.results
            and self.results[c.name].status is ProofStatus.IMPLIED
        }

    def _reuse_proved_implications(self, prover: Prover, mutant: Mutant) -> None:
        """Carry over the implications whose premises and conclusion the mutation does not
        change."""
        if mutant.kind is MutationKind.LAW:
            return
        for claim, lemmas in self.implied_invariants.items():
            if not mutant.claims & {claim, *lemmas}:
                prover.uses.add_implication(claim, lemmas)

    def first_unproved_obligation(self, mutant: Mutant, memory: CachedProofs) -> str | None:
        """Return the name of the first obligation not proved for every size; None if all are."""
        conditions = mutant.conditions
        if conditions.is_argument:
            return self._first_unproved_in_argument(mutant, memory)

        def stop_if_unproved(result: ObligationResult) -> None:
            if not result.status.holds:
                raise _UnprovedObligationError(result)

        prover = Prover(conditions, self.settings, memory, OnDemand(conditions, cache=False))
        try:
            prover.prove(mutant.affected_obligations, stop_if_unproved)
        except _UnprovedObligationError as stop:
            first: ObligationResult = stop.args[0]
            if not (
                is_worth_searching(conditions, self.settings, [first])
                and is_proved_by_search(conditions, self.settings)
            ):
                return first.name
        return None

    def _first_unproved_in_argument(self, mutant: Mutant, memory: CachedProofs) -> str | None:
        """Use the search of ``prove``, starting from the record of the unmutated proof."""
        record = {k: x for result in self.results.values() for k, x in result.record}
        settings = replace(self.settings, most_open=0)
        prover = ArgumentProver(mutant.conditions, settings, memory, record=record)
        try:
            results = prover.prove(mutant.affected_obligations)
        except TooManyOpenError as first:
            return str(first)
        return next((k for k, x in results.items() if not x.status.holds), None)
