"""Prove that no reachable state of any instance meets the premise of an invariant.

A variant may keep a property of its base and no longer produce what the property speaks of, such as
a kind of output. No short search can tell that from a premise that needs a long run.
"""

from __future__ import annotations

from dataclasses import replace

from ...spec.lang.errors import Unsupported
from ..ir import nodes as n
from ..passes.premise import extract_vacuity_premise
from .obligations.proof_obligations import ObligationKind, VerificationConditions
from .solving.prover import Prover, ProverSettings

__all__ = ["is_premise_unmeetable"]

PARTS = ObligationKind.INITIATION, ObligationKind.CONSECUTION


def is_premise_unmeetable(conditions: VerificationConditions, name: str) -> bool:
    """Whether the negation of an invariant's premise is inductive without any lemma."""
    invariant = conditions.invariants_by_name[name]
    if (premise := extract_vacuity_premise(invariant.value)) is None:
        return False
    span = invariant.span
    never = replace(invariant, body=(n.Return(n.Not(premise, span=span), span=span),))
    alone = VerificationConditions(
        proof=replace(conditions.proof, lemmas={}),
        spec=replace(conditions.spec, properties=(*conditions.assumptions, never)),
        invariants=(never,),
        steps=(),
        assumptions=conditions.assumptions,
        goals=(name,),
    )
    prover = Prover(alone, ProverSettings(jobs=1, thorough=False))
    try:
        obligations = (x for x in alone.obligations if x.part in PARTS)
        return all(prover.prove([x])[x.name].status.holds for x in obligations)
    except Unsupported:
        return False
