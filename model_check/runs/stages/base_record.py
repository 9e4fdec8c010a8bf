"""The stage that proves a variant with its base's lemmas, starting from the base's record.

It gives up at the first obligation that a brief search leaves open. For a variant that counts votes
where its base asks for a quorum, it comes later in the plan.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from ...induction.inference.proof_source import ProofSource
from ...induction.records.files import read_own_record
from ...induction.solving.prover import TooManyOpenError
from ..plans.names import MAJORITIES
from ..plans.stage import NotApplicable, Open, Outcome, Postponed, Turn
from ..proving.drafts import Draft, Drafts, source_of_lemmas
from ..proving.proof_subject import ProofSubject
from .majorities import counts_votes

TOO_DIFFERENT = Open("the base's lemmas do not suffice at once")


@source_of_lemmas
def run(subject: ProofSubject, turn: Turn) -> Drafts[Outcome]:
    """Only the queries that do not replay are searched, and briefly. The stage gives up at the
    first that fails, since the later stages may find other lemmas, and explain a failure."""
    start = subject.start
    if not (subject.is_variant_of_log and start.proof.instances and subject.effort.locks):
        return NotApplicable("the protocol is no variant of a replicated log")
    record = start.inherited and read_own_record(start.inherited)
    if subject.effort.least or not (record and record.queries):
        return NotApplicable("its base has no record")
    if MAJORITIES not in turn.earlier and counts_votes(subject):
        return Postponed("a count may need majorities", MAJORITIES)
    start = replace(start, proof=replace(start.proof, triggers="automatic"))
    source = ProofSource(start, dropped=tuple(subject.given.unused))
    settings = replace(subject.log_prover_settings, thorough=False, most_open=0)
    with suppress(TooManyOpenError):
        yield Draft(source, settings, is_shortcut=True)
    return TOO_DIFFERENT
