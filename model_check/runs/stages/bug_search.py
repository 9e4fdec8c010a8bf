"""The stages that look for a bug between the attempts at a proof."""

from __future__ import annotations

from ....spec.lang.nodes.description import is_cluster
from ..plans.stage import NotApplicable, Outcome, Passed, Turn
from ..proving.proof_subject import ProofSubject
from ..proving.refutation import Refuter

NO_INSTANCE = NotApplicable("the protocol has no instance")


def before_proof(subject: ProofSubject, _: Turn) -> Outcome:
    """Search a variant, since that is sooner done than the solver gives up on a large proof."""
    if not subject.start.proof.instances:
        return NO_INSTANCE
    turns = Refuter.FIRST_TURNS if subject.given.conditions.uses_sequences else 1
    if subject.local and not subject.local.is_quiet:  # most variants that break a rule have a bug
        turns = Refuter.LAST_TURNS
    if violation := subject.refuter.continue_swarm_search(turns if subject.start.inherited else 0):
        return subject.refute(violation)
    if subject.is_variant_of_log and (violation := subject.refuter.check_models_briefly()):
        return subject.refute(violation)
    return Passed()


def before_inference(subject: ProofSubject, _: Turn) -> Outcome:
    if not subject.start.proof.instances:
        return NO_INSTANCE
    # A variant that its base's proof does not fit has had no search yet.
    has_note = is_cluster(subject.start.proof.of) and bool(subject.start.note)
    is_unfit = has_note and not subject.start.inherited
    if is_unfit and (violation := subject.refuter.check_models_briefly()):
        return subject.refute(violation)
    turns = Refuter.FIRST_TURNS if subject.start.inherited or is_unfit else 0
    if violation := subject.refuter.continue_swarm_search(turns):
        return subject.refute(violation)
    return Passed()
