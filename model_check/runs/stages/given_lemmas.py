"""The stages that try the lemmas of the author, or those of a variant's base."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from ....spec.lang.nodes.description import is_cluster
from ...induction.inference.lemma import Claim
from ...induction.inference.proof_hints import (
    proved_hypotheses,
)
from ...induction.inference.proof_source import ProofSource
from ...induction.inference.starting_proof import hints_with_own_invariants
from ...induction.obligations.proof_obligations import generate_obligations
from ...induction.solving.prover import (
    FIRST_SHARE,
    ObligationResult,
    ProverSettings,
)
from ...induction.vacuity_witnesses import (
    find_non_vacuity_witnesses,
)
from ..plans.prove import GIVEN
from ..plans.stage import (
    NotApplicable,
    Open,
    Outcome,
    Passed,
    Turn,
)
from ..proving.inherited_lemmas import adapt_to_new_quorums, adapt_to_switches, weaken_false_lemma
from ..proving.proof_subject import ProofSubject
from ..proving.prove import ProofResult
from .bug_search import NO_INSTANCE, before_proof

FEW_OPEN = 5
"""With at most this many open obligations, or a twentieth of all, inherited lemmas get a thorough
try before a search."""


class Tried(NamedTuple):
    """What a short try of the given lemmas hands on."""

    proved: dict[str, frozenset[Claim]]
    """The hypotheses of each obligation that holds."""
    nearly_proved: ProofSource | None
    """The lemmas, if only a few of their obligations are open."""


def read_first_try(turn: Turn) -> Tried:
    outcome = turn.earlier[GIVEN]
    return outcome.value if isinstance(outcome, Open) else Tried({}, None)


def adapt_quorums(subject: ProofSubject, _: Turn) -> Outcome:
    if (adapted := adapt_to_new_quorums(subject.start, subject.prove_some)) is subject.start:
        return NotApplicable("no quorum has changed")
    subject.begin_with(adapted)
    return Passed()


def run(subject: ProofSubject, turn: Turn) -> Outcome:
    """Look for a violation in the user's instances, and try the inherited lemmas as they are,
    without those that are seen to be false."""
    if not subject.start.proof.instances:
        return NO_INSTANCE
    is_node_code, is_long = is_cluster(subject.start.proof.of), subject.is_variant_of_log
    dropped = list(subject.given.unused)
    while True:
        subject.begin_phase("searching the instances")
        source = ProofSource(subject.start, dropped=tuple(dropped))
        found = find_non_vacuity_witnesses(
            generate_obligations(source.proof) if dropped else subject.given.conditions
        )
        if found.broken is None or not set(found.broken.claims) <= set(subject.given.optional):
            break
        if _begin_with_switches(subject):
            continue
        subject.note_refuted(found.broken)
        name = found.broken.claims[0]
        if subject.start.inherited and (weaker := weaken_false_lemma(subject.start, name, dropped)):
            subject.begin_with(weaker)
        else:
            dropped += found.broken.claims
    if found.broken is not None:
        claims = tuple(x for x in found.broken.claims if x not in subject.given.optional)
        claims = tuple(x for x in claims if x not in subject.given.authors) or claims
        return subject.refute(replace(found.broken, claims=claims))
    if found.false:
        return _conclude(subject, source, subject.build_empty_proof_result(found))
    has_lemmas, is_nearly_proved = (
        subject.start.inherited or subject.given.optional or subject.given.authors,
        False,
    )
    open_ones: Sequence[ObligationResult] = ()
    proved: dict[str, frozenset[Claim]] = {}
    if has_lemmas:
        source = replace(
            source, hard=hints_with_own_invariants(subject.start, subject.given.conditions, dropped)
        )
        if not (result := subject.prove(source, subject.quick_prover_settings)).unproved:
            return _conclude(subject, source, result)
        proved = proved_hypotheses(result.conditions, result.results)
        first = {x.key.claim: x.key.subject for x in reversed(result.unproved)}
        subject.unpreserved = dict(reversed(first.items()))
        open_ones = result.unproved
        is_nearly_proved = len(open_ones) <= max(FEW_OPEN, len(result.results) // 20)
    # A handler is a large step, whose hardest obligations need more than the quick pass.
    may_suffice = subject.start.inherited and is_node_code and is_nearly_proved
    brief = replace(subject.settings, largest_share=4 * FIRST_SHARE)
    if may_suffice and (whole := _prove_each(subject, source, brief, [x.name for x in open_ones])):
        return _conclude(subject, source, whole)
    if may_suffice and not is_long and (violation := subject.refuter.check_models_briefly()):
        return subject.refute(violation)
    if _begin_with_switches(subject):
        searched = before_proof(subject, turn)
        return run(subject, turn) if isinstance(searched, Passed) else searched
    return Open("further lemmas are needed", Tried(proved, source if may_suffice else None))


def retry_if_short(subject: ProofSubject, turn: Turn) -> Outcome:
    """With triggers on positions the second try is short, and some obligations always need it."""
    is_short = subject.start.proof.triggers == "positions"
    return retry(subject, turn) if is_short else NotApplicable("the theorem of logs is quicker")


def retry(subject: ProofSubject, turn: Turn) -> Outcome:
    if (source := read_first_try(turn).nearly_proved) is None:
        return NotApplicable("no given lemmas are nearly proved")
    # The lemmas of a large base need the effort that its own written proof gets.
    is_large = subject.start.proof.triggers == "positions"
    result = subject.prove(source, subject.log_prover_settings if is_large else subject.settings)
    if not result.unproved:
        return _conclude(subject, source, result)
    reason = "the base's lemmas do not suffice"
    return Open(reason, subject.build_incomplete_result(reason))


def _conclude(subject: ProofSubject, source: ProofSource, result: ProofResult) -> Outcome:
    if result.witnesses.broken is not None:
        return subject.conclude(subject.build_incomplete_result("a given lemma is false"))
    return subject.conclude(subject.build_inference_result(source, result))


def _begin_with_switches(subject: ProofSubject) -> bool:
    """Add the lemmas about a variant's switches, and return whether there are new ones."""
    if switched := adapt_to_switches(subject.start, subject.prove_some):
        subject.begin_with(switched)
    return switched is not None


def _prove_each(
    subject: ProofSubject, source: ProofSource, settings: ProverSettings, hard: list[str]
) -> ProofResult | None:
    """Return a proof that holds, but give up at the first ``hard`` obligation that fails."""
    whole = subject.last
    try:
        if any(subject.prove(source, settings, [x]).unproved for x in hard):
            return None
    finally:
        subject.last = whole  # a part must never be the answer
    result = subject.prove(source, settings)
    return None if result.unproved else result
