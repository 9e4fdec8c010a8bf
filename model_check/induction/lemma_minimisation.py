"""Remove the redundant lemmas of a proof.

Lemmas are removed one at a time, last in the source first, each with everything that cannot be
proved without it. If the protocol's properties are still proved, the removed lemmas were redundant.
When no lemma can be removed in this way, no proper subset proves the properties either: any proof
without a given lemma lies within what remains after removing it.

If an obligation fails on the finite instance without a lemma, the lemma is needed and no unbounded
query is made. If the instance does not decide, a lemma is kept when the solver fails without it.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import field, replace

from ...spec.lang.classes import dataclass
from .bounded.cores import NotInductive, OnDemand
from .bounded.finite_instance import FiniteInstance, ObligationStatus
from .obligations.names import unprimed
from .obligations.proof_obligations import (
    ObligationKind,
    ProofObligation,
    VerificationConditions,
    read_inlined_protocol_ir,
)
from .provers import choose_prover
from .solving.cache import CachedProof, CachedProofs
from .solving.prover import ObligationResult, ProverSettings

__all__ = [
    "LemmaMinimiser",
    "LemmaSubsetUnsatCores",
    "MinimalProof",
    "remove_redundant_lemmas",
    "without_lemmas",
]

Report = Callable[[int, int, str], None]
"""A progress callback. It gets the number of finished lemmas, the total, and the next name."""


@dataclass(frozen=True, slots=True)
class MinimalProof:
    """A proof without its redundant lemmas.

    ``dropped`` maps each redundant lemma, in order of removal, to the lemmas that were removed with
    it because they depend on it. ``needed`` says for each remaining lemma which obligation is lost
    without it. ``results`` are the obligations of the reduced proof, all of them proved.
    """

    conditions: VerificationConditions
    dropped: Mapping[str, tuple[str, ...]]
    needed: Mapping[str, str]
    results: Mapping[str, ObligationResult]

    @property
    def removed_lemmas(self) -> list[str]:
        """All lemmas that were removed."""
        return [x for name, others in self.dropped.items() for x in (name, *others)]


def without_lemmas(
    conditions: VerificationConditions, without: Iterable[str]
) -> VerificationConditions:
    """Return the proof without the named invariants and step invariants."""
    gone = set(without)
    return replace(
        conditions,
        invariants=tuple(p for p in conditions.invariants if p.name not in gone),
        steps=tuple(p for p in conditions.steps if p.name not in gone),
    )


class LemmaSubsetUnsatCores(OnDemand):
    """Unsat cores for a subset of a proof's invariants, reusing the whole proof's encoding."""

    def __init__(self, whole: OnDemand, part: VerificationConditions) -> None:
        super().__init__(part, cache=False)
        self._whole = whole

    def finite(self) -> FiniteInstance | None:
        return self._whole.finite()

    def core(self, cell: ProofObligation) -> tuple[str, ...] | None:
        """Return the unsat core. **Errors** NotInductive when the obligation fails on the
        instance."""
        finite = self.finite()
        if finite is None or cell.part in (ObligationKind.INITIATION, ObligationKind.IMPLIED):
            return None
        if cell.property_name in self.conditions.premises:
            return None
        names = tuple(self.conditions.invariants_by_name)
        match finite.check_obligation(cell, names):
            case ObligationStatus.HOLDS:
                found = finite.unsat_core(cell, names)
                return tuple(x for x in names if x in found)
            case ObligationStatus.FAILS:
                raise NotInductive(f"false of the instance `{finite.model.name}`")
            case ObligationStatus.UNKNOWN:
                return None


@dataclass
class LemmaMinimiser:
    """Removes redundant lemmas one at a time.

    ``memory`` holds earlier proofs of the obligations, and gains each new proof from fewer lemmas.
    ``kept`` names the properties that must stay. With ``bounded``, only the finite instance is
    checked.
    """

    conditions: VerificationConditions
    settings: ProverSettings
    memory: CachedProofs
    cores: OnDemand
    kept: frozenset[str]
    bounded: bool = False
    _why: str = field(default="", init=False)

    def largest_provable_subset(
        self, conditions: VerificationConditions
    ) -> tuple[VerificationConditions, Mapping[str, ObligationResult]] | None:
        """Return the largest provable part of a proof with its results; None if a property that
        must stay is lost."""
        while True:
            small = self.inductive_subset_on_instance(conditions)
            if small is None:
                return None
            conditions = small
            if self.bounded:
                return conditions, {}
            results = self.prove_for_every_size(conditions)
            open_obligations = (
                c for c in conditions.obligations if not results[c.name].status.holds
            )
            lost = self.lemmas_with_failed_obligations(open_obligations, "is not proved")
            if lost is None:
                return None
            if not lost:
                return conditions, results
            conditions = without_lemmas(conditions, lost)

    def inductive_subset_on_instance(
        self, conditions: VerificationConditions
    ) -> VerificationConditions | None:
        """Return the largest part of a proof that is inductive on the finite instance; None if a
        property that must stay is lost."""
        finite = self.cores.finite()
        if finite is None:
            return conditions
        while True:
            names = tuple(conditions.invariants_by_name)
            failing = (
                c
                for c in conditions.obligations
                if c.part is not ObligationKind.INITIATION
                and c.property_name not in conditions.premises
                and not self.has_cached_proof(conditions, c)
                and finite.check_obligation(c, names) is ObligationStatus.FAILS
            )
            lost = self.lemmas_with_failed_obligations(
                itertools.islice(failing, 1), "fails in the instance"
            )
            if lost is None:
                return None
            if not lost:
                return conditions
            conditions = without_lemmas(conditions, lost)

    def has_cached_proof(
        self, conditions: VerificationConditions, obligation: ProofObligation
    ) -> bool:
        """Return whether an obligation has a proof from lemmas that are all still present."""
        names = conditions.invariants_by_name
        return any(
            all(unprimed(x) in names for x in known.lemmas)
            for known in self.memory.get(obligation.name, ())
        )

    def prove_for_every_size(
        self, conditions: VerificationConditions
    ) -> Mapping[str, ObligationResult]:
        """Prove all obligations of a part of the proof for every size, and remember the proofs."""
        cores = LemmaSubsetUnsatCores(self.cores, conditions)
        prover = choose_prover(conditions, self.settings, self.memory, cores)
        results = prover.prove(conditions.obligations)
        add_to_proof_cache(self.memory, results.values())
        return results

    def lemmas_with_failed_obligations(
        self, open_obligations: Iterable[ProofObligation], said: str
    ) -> set[str] | None:
        """Return the lemmas whose obligations failed; None if a failure concerns a property that
        must stay, or the definedness of an action."""
        found: set[str] = set()
        for obligation in open_obligations:
            if obligation.property_name in self.kept or not obligation.property_name:
                self._why = f"{obligation.name} {said}"
                return None
            found.add(obligation.property_name)
        return found

    def run(self, report: Report | None = None) -> MinimalProof:
        """Minimise the proof. **Cost** for each lemma, the obligations that were proved from it."""
        conditions = self.conditions
        results: Mapping[str, ObligationResult] | None = None
        dropped: dict[str, tuple[str, ...]] = {}
        needed: dict[str, str] = {}
        names = [p.name for p in (*conditions.invariants, *conditions.steps)]
        lemmas = [x for x in reversed(names) if x not in self.kept]
        for done, name in enumerate(lemmas):
            if name not in {p.name for p in (*conditions.invariants, *conditions.steps)}:
                continue
            if report is not None:
                report(done, len(lemmas), name)
            found = self.largest_provable_subset(without_lemmas(conditions, [name]))
            if found is None:
                needed[name] = self._why
                continue
            left, results = found
            there = {*left.invariants_by_name, *(p.name for p in left.steps)}
            before = [p.name for p in (*conditions.invariants, *conditions.steps)]
            dropped[name] = tuple(x for x in before if x not in there and x != name)
            conditions = left
        if results is None:
            results = {} if self.bounded else self.prove_for_every_size(conditions)
        return MinimalProof(conditions, dropped, needed, results)


def remove_redundant_lemmas(
    conditions: VerificationConditions,
    results: Mapping[str, ObligationResult],
    settings: ProverSettings,
    memory: CachedProofs,
    cores: OnDemand,
    report: Report | None = None,
) -> MinimalProof:
    """Remove the lemmas that the protocol's properties do not need.

    **In** the obligations of a proof, and their results, all proved.
    """
    original = read_inlined_protocol_ir(conditions.proof, conditions.proof.of)
    kept = frozenset({*conditions.goals, *(p.name for p in original.properties)})
    made: CachedProofs = {name: list(known) for name, known in memory.items()}
    add_to_proof_cache(made, results.values())
    plain = replace(settings, seeds=0, smtlib=None, solver="z3")
    return LemmaMinimiser(conditions, plain, made, cores, kept).run(report)


def add_to_proof_cache(memory: CachedProofs, results: Iterable[ObligationResult]) -> None:
    """Add new proofs to ``memory``, ahead of the older ones."""
    for r in results:
        if r.known is not None:
            others: Sequence[CachedProof] = memory.get(r.name, ())
            memory[r.name] = [r.known, *(k for k in others if k.digest != r.known.digest)]
