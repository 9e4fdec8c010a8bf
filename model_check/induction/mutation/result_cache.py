"""The cache of mutant classifications. An edit of one action leaves most entries valid.

The key of an entry is a digest of all inputs of the classification: the mutated protocol and
properties, the instances, the limits, the solver and ballotproof's own source.
"""

from __future__ import annotations

from ...backends.fol.solver import z3_version
from ...native.machine.cache import key
from ...native.program.programs import source_digest
from ..cache import JsonCache, universe_key
from ..prover import ProverSettings
from .classification import MutantClassifier, MutantResult
from .mutant import Mutant

__all__ = ["CachingClassifier"]


class CachingClassifier:
    """Classifies mutants, reusing cached results."""

    def __init__(
        self, judge: MutantClassifier, settings: ProverSettings, *, enabled: bool = True
    ) -> None:
        self._judge = judge
        self._kept = JsonCache("mutants", MutantResult, enabled=enabled and bool(source_digest()))
        models = (*judge.models, *judge.larger, *judge.finite_models)
        self._common = [
            "mutant 2",
            source_digest(),
            z3_version(),
            repr(judge.effort),
            repr((settings.resources, settings.solver, judge.induction.solver)),
            *(repr((m.name, universe_key(m), m.lengths, m.integers)) for m in models),
        ]

    def classify(self, mutant: Mutant) -> MutantResult:
        """Return the cached classification of a mutant, computing it if necessary."""
        c = mutant.conditions
        claims = (c.invariants, c.steps, c.assumptions, c.goals, sorted(c.proof.lemmas.items()))
        name = key([*self._common, mutant.kind.value, mutant.place, repr(c.spec), repr(claims)])
        judged = self._kept.get(name)
        if judged is None:
            judged = self._judge.classify(mutant)
            self._kept.put(name, judged)
        return judged
