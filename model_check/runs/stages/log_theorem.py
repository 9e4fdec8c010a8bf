"""The stages that apply the theorem of replicated logs to node code.

A Raft of the user's own is first tried by the rules of Raft, with the guesses of its fields.

A variant of a base that has an inferred proof starts from those lemmas.

If the base has only a written proof, or if the variant has invariants of its own, the written
lemmas are tried first. If they fail, all are discarded, and a proof of the log is inferred. The
order is the reverse if the variant adds a message that can change a log or cause an output, because
the base's lemmas say nothing about such a message.
"""

from __future__ import annotations

from dataclasses import replace

from ...answers.verdict import ExitCode
from ...discovery.companions import companions_of
from ...induction.replicated_log.last_proof import LastProofCache
from ..plans.names import AGAIN, GIVEN, THEOREM
from ..plans.stage import NotApplicable, Open, Outcome, Passed, Postponed, Turn
from ..proving.drafts import Draft, Drafts, source_of_lemmas
from ..proving.inference_result import MISREADINGS, InferenceResult
from ..proving.proof_subject import ProofSubject
from ..proving.refutation import Refuter
from .local_proof import attempt_by_guess

NO_LOG = NotApplicable("the protocol is not read as a replicated log")


@source_of_lemmas
def run(subject: ProofSubject, turn: Turn) -> Drafts[Outcome]:
    if GIVEN not in turn.earlier and not _is_quicker(subject):
        return Postponed("the given lemmas are quicker", GIVEN)
    if GIVEN in turn.earlier and AGAIN not in turn.earlier and _awaits_second_try(subject):
        return Postponed("the given lemmas are quicker", AGAIN)
    return (yield from _apply_theorem(subject, turn))


def _awaits_second_try(subject: ProofSubject) -> bool:
    """With triggers on positions the second try is short, and some obligations always need it. And
    a base without an inferred proof may itself be outside the theorem, whose failure then
    says nothing about the variant."""
    if subject.start.proof.triggers == "positions":
        return True
    base = subject.start.inherited
    return base is not None and subject.is_variant_of_log and not companions_of(base.of).inferred


def _is_quicker(subject: ProofSubject) -> bool:
    """Whether the lemmas of a base are slow to succeed or to fail."""
    if not (subject.is_node_code and subject.start.inherited):
        return False
    fails_slowly = subject.is_variant_of_log or subject.start.proof.triggers != "positions"
    return _fits_inferred_proof(subject) or (fails_slowly and _outgrows_base_lemmas(subject))


def _fits_inferred_proof(subject: ProofSubject) -> bool:
    """Whether the base declares an inferred proof, which is checked sooner than its written
    one. That has only the lemmas that the base's own goals need."""
    assert subject.start.inherited is not None
    base = subject.start.inherited.of
    has_own_goals = not all(hasattr(base, x) for x in subject.given.conditions.goals)
    return bool(companions_of(base).inferred) and not has_own_goals


def _outgrows_base_lemmas(subject: ProofSubject) -> bool:
    """Whether a message that the base's lemmas know nothing about can change a log or cause an
    output. Those lemmas then take a minute to fail."""
    from ...induction.replicated_log.blame import has_new_message_for_log  # noqa: PLC0415  # slow to load

    assert subject.start.inherited is not None
    return has_new_message_for_log(subject.start.proof.of, subject.start.inherited.of)


def _apply_theorem(subject: ProofSubject, turn: Turn) -> Drafts[Outcome]:
    """If the theorem fails, its report is the answer unless general inference succeeds."""
    start, report, cache = subject.start, subject.begin_phase, subject.effort.cache
    if not (subject.is_node_code and subject.has_no_lemmas_of_user and start.proof.instances):
        return NO_LOG
    from ..proving import log_proofs as logs  # noqa: PLC0415  # slow to load

    try:
        report("guessing what the fields mean")
        history = logs.guess_history(start)
    except MISREADINGS as error:
        subject.start = replace(start, note=logs.describe_misreading(error))
        report(subject.start.note)
        return NO_LOG
    if history is None:
        return NO_LOG
    unproved = subject.build_incomplete_result("the time limit was reached")

    def keep(made: InferenceResult) -> None:
        def explain(cause: str) -> InferenceResult:
            reason = made.reason if made.is_exhausted else f"{cause} while {subject.status.text}"
            return replace(made, reason=reason)

        turn.draft = explain
        subject.status.keep(made)

    keep(replace(unproved, log=logs.describe_guess(history)))
    turns = 0 if subject.is_variant_of_log else Refuter.FIRST_TURNS  # a variant has had these turns
    if violation := subject.refuter.continue_swarm_search(turns):
        return subject.refute(violation)
    is_own = not (start.inherited or start.needs_lemmas)
    if is_own and (outcome := attempt_by_guess(subject, history)):
        return outcome
    source, reason, log, closed = logs.attempt_log_proof(
        start,
        history,
        report,
        cache=cache,
        settings=subject.log_prover_settings,
        keep=lambda log: keep(replace(unproved, log=log)),
    )
    if log.is_outside and history.meaning.is_single and not start.inherited:
        return NO_LOG  # a register has ballots too

    def finish(made: InferenceResult) -> InferenceResult:
        if made.code is ExitCode.HOLDS:
            LastProofCache(start.proof.of, enabled=cache).write(
                made.source, log.meaning, log.lemmas
            )
        return replace(made, log=log)

    if source is not None:
        settings = subject.log_prover_settings
        result = yield Draft(source, settings, closed=closed, finish=finish)
        reason = "the prover does not confirm the selected lemmas"
        unproved = replace(subject.build_inference_result(source, result), log=log)
        if result.code is not ExitCode.INCONCLUSIVE:
            return subject.conclude(unproved)
    # The theorem may not even fit the base, whereas its lemmas say what the variant changes.
    of_base = turn.earlier.get(AGAIN)
    failure = (
        of_base.value if isinstance(of_base, Open) else replace(unproved, reason=reason, log=log)
    )
    keep(failure := replace(failure, is_exhausted=True))
    subject.status.show_once(failure)
    if violation := subject.refuter.continue_swarm_search(Refuter.LAST_TURNS):
        return subject.refute(violation)
    return Open(reason, failure)


def announce_other_argument(subject: ProofSubject, turn: Turn) -> Outcome:
    """Tell the author of a new protocol that only general inference is left."""
    start = subject.start
    is_new = subject.is_node_code and subject.has_no_lemmas_of_user and not start.inherited
    if not (is_new and start.proof.instances) or start.note or turn.earlier[THEOREM] is not NO_LOG:
        return NotApplicable("an argument has been chosen")
    from ..proving import log_proofs as logs  # noqa: PLC0415  # slow to load

    argument, is_urgent = logs.explain_other_argument(start)
    notice = replace(subject.build_incomplete_result(""), other_argument=argument)
    if is_urgent and (show := subject.status.show):
        subject.status.notice = None
        show(notice)
    else:
        subject.status.notice = lambda: notice
    return Passed(argument)
