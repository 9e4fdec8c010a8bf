"""Turn an open obligation into one real step for a report, with the circuits of lemma inference."""

from __future__ import annotations

from ...backends.circuit.circuit import Circuit
from ...induction.inference.concrete_replay import replay_counterexample
from ...induction.inference.consecution import ConsecutionChecker, Counterexample
from ...induction.inference.instance_encoding import EncodedInstance
from ...induction.inference.instance_sizes import initial_instance_sizes
from ...induction.inference.lemma import Claim
from ...induction.inference.obstacles import chain_to, find_presentable_cti
from ...induction.inference.proof_hints import lemmas_by_name
from ...induction.inference.proof_source import ProofSource
from ...induction.inference.search import LemmaSearch
from ...induction.inference.vocabulary import PredicateVocabulary
from .inference_result import UnresolvedCti
from .prove import ProofResult

__all__ = ["describe_obstacle", "find_cti_in_tiny_instance"]


def describe_obstacle(
    search: LemmaSearch, source: ProofSource, cti: Counterexample
) -> UnresolvedCti | None:
    """Describe an obligation that is open in a search, whose lemmas ``source`` names."""
    names = {x: name for name, x in lemmas_by_name(source, search).items()}

    def name_of(claim: Claim) -> str:
        return names.get(claim) or str(claim).strip("/")

    if (shown := find_presentable_cti(search, cti)) is None:
        return None
    return _describe(shown, tuple(map(name_of, chain_to(search, cti.claim))))


def find_cti_in_tiny_instance(result: ProofResult) -> UnresolvedCti | None:
    """Return a counterexample to one of the open obligations. **Errors** Unsupported."""
    conditions, unproved = result.conditions, {x.name for x in result.unproved}
    vocabulary = PredicateVocabulary(conditions, exact=True)
    sizes = initial_instance_sizes(vocabulary.protocol)[0]
    instance = EncodedInstance(conditions, vocabulary, sizes, Circuit())
    checker, required = ConsecutionChecker(instance, {}), [instance.encode_distinct_quorums()]
    for cell in (x for x in conditions.obligations if x.name in unproved and x.action and x.goal):
        hypotheses = conditions.invariants_by_name
        if cti := checker.find_minimal(cell.property_name, cell.action_name, hypotheses, required):
            found = _describe(cti, (cell.property_name,))
            if found.behaviour.steps:  # the interpreter has taken the step
                return found
    return None


def _describe(cti: Counterexample, chain: tuple[str, ...]) -> UnresolvedCti:
    claim = chain[-1]
    name = claim if cti.step is None else f"{cti.step.action.name}/{claim}"
    return UnresolvedCti(claim, name, *replay_counterexample(cti), chain)
