"""The stage that proves a variant by the rules of its abstract machine, without lemmas."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import cache
from typing import TYPE_CHECKING

from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.nodes.life_cycle import is_users
from ...answers.phrases import join_names
from ...answers.verdict import ExitCode
from ...induction.inference.proof_source import ProofSource
from ...induction.inference.starting_proof import StartingProof
from ...induction.local.obligations import Context
from ...induction.local.values import UnreadableError
from ...induction.obligations.proof_obligations import VerificationConditions, generate_obligations
from ...support.supervision import tell_supervisor
from ..plans.stage import NotApplicable, Open, Outcome, Turn
from ..proving.inference_result import MISREADINGS, LocalReport
from ..proving.local_proofs import LocalProof
from ..proving.local_report import describe_failure, describe_proof, describe_stall
from ..proving.proof_settings import select_goals
from ..proving.proof_subject import ProofSubject
from ..proving.refutation import Refuter
from ..proving.stuck_report import IF_STEP_FAILS
from ..proving.tally import STALL_S, STALL_SHARE
from .majorities import assume_majorities, list_smaller_quorums

if TYPE_CHECKING:
    from ...induction.replicated_log.history import History

HARMLESS = (
    "  no sampled run goes on from there to a violation, so the variant may need other facts, or "
    "be safe for a reason outside the rules"
)

NO_BUG = "the rules do not prove it, and a short search has found no bug; `check` searches longer"
NO_LEMMAS = (
    "the base's lemmas about its sort of quorums are false here, since a minority passes {}; write "
    "lemmas about your own quorums"
)
BRIEF = "a brief attempt does not prove it by the rules"


def run(subject: ProofSubject, _: Turn) -> Outcome:
    """If it fails, the later stages start from the lemmas of the variant's base. They know nothing
    of a view that the user has written for a Raft without a base."""
    start = subject.start
    if start.machine is None:
        return NotApplicable("the protocol declares no machine")
    notice, subject.status.notice = subject.status.notice, None  # its advice is about lemmas
    smaller: list[str] = []
    try:
        if (outcome := _attempt(subject)) is not None:
            return outcome
    except (Unsupported, SpecError, UnreadableError) as error:  # a later stage reports or avoids it
        reason = str(getattr(error, "message", error)).partition("\n")[0]
        lines = [f"the rules could not be applied: {reason}"]
        if isinstance(error, UnreadableError) and subject.settings.thorough:
            with suppress(*MISREADINGS):
                smaller = list_smaller_quorums(start)
        lines += [NO_LEMMAS.format(join_names(smaller))] if smaller else []
        subject.local = LocalReport(failure=(*lines,), heading=len(lines), is_quiet=not smaller)
    if not subject.settings.thorough:
        return subject.conclude(subject.build_incomplete_result(BRIEF))
    subject.status.notice = notice
    with_lemmas = start.with_lemmas_of_base()
    is_last = start.machine.facts is not None or _has_feature_without_lemmas(with_lemmas)
    if subject.local and not subject.local.is_quiet and is_last:
        return _end_with_search(subject)
    proof = select_goals(with_lemmas.proof, [*(start.proof.goals or ())])
    subject.begin_with(replace(with_lemmas, proof=proof, may_drop_lemmas=start.may_drop_lemmas))
    return (
        _end_with_search(subject) if smaller else Open("a handler may break a rule of the machine")
    )


def _end_with_search(subject: ProofSubject) -> Outcome:
    refuter = subject.refuter
    if found := refuter.continue_swarm_search(Refuter.LAST_TURNS) or refuter.check_models_briefly():
        return subject.refute(found)
    return subject.conclude(subject.build_incomplete_result(NO_BUG))


def _has_feature_without_lemmas(start: StartingProof) -> bool:
    """The later stages would spend all the time on such a class, and prove nothing."""
    if start.inherited is None:
        return False
    node, base = (roles_of(x.of)[0] for x in (start.proof, start.inherited))
    return not all(is_users(x) for x in node.__mro__ if x not in base.__mro__)


def _attempt(subject: ProofSubject) -> Outcome | None:
    start = subject.start
    if not start.proof.instances:
        raise Unsupported("it has no model")
    proof = _begin(subject, start, subject.given.conditions)
    find_bug = cache(lambda: subject.refuter.continue_swarm_search(Refuter.FIRST_TURNS))
    is_brief = not subject.settings.thorough  # it gives up where another looks for a bug
    is_proved = _prove(subject, proof, lambda: is_brief or find_bug() is not None)
    if not is_proved and find_bug.cache_info().currsize and (violation := find_bug()):
        subject.local = describe_failure(proof)
        return subject.refute(violation)
    may_count = proof.result.failure and proof.subject.has_abstract_quorums
    if may_count and (narrower := assume_majorities(subject)):
        start, proof = narrower, _begin(subject, narrower, generate_obligations(narrower.proof))
        is_proved = _prove(subject, proof, lambda: is_brief)
    if not is_proved:
        return None if is_brief else _follow_failure(subject, proof)
    return _conclude(subject, start, proof)


def attempt_by_guess(subject: ProofSubject, history: History) -> Outcome | None:
    """Prove a Raft of the user's own, with the view that its guessed fields give. Unless the user
    has written a fact, a failure is brief and is not reported."""
    from ...induction.replicated_log.raft_view import IMPORTS, write_view  # noqa: PLC0415  # slow to load

    with suppress(UnreadableError, *MISREADINGS):
        if (view := write_view(history)) is None:
            return None
        start = replace(subject.start, machine=view.machine, functions=IMPORTS)
        proof = _begin(subject, start, subject.given.conditions)
        is_brief = not any(is_users(x.function) for x in proof.written)
        if not _prove(subject, proof, lambda: is_brief):
            return None if is_brief else _follow_failure(subject, proof)
        if proof.has_all_clauses:  # otherwise lemmas may prove more
            return _conclude(subject, start, proof, view.text)
    return None


def _prove(subject: ProofSubject, proof: LocalProof, has_bug: Callable[[], bool]) -> bool:
    """Run a proof. If it is stopped or killed after it has stalled, the report says where."""
    start_s, stalls_at_s, said = time.monotonic(), math.inf, ""

    def watch(context: Context, goal: str) -> None:
        nonlocal stalls_at_s, said
        if goal in proof.facts and proof.facts[goal].is_guess:  # most are false
            stalls_at_s = math.inf
            tell_supervisor(stuck=(None, ""))
        else:
            now_s, said = time.monotonic(), describe_stall(proof, context, goal)
            stalls_at_s = now_s + max(STALL_S, STALL_SHARE * (now_s - start_s))
            tell_supervisor(stuck=(stalls_at_s, f"  {said}\n  next: {IF_STEP_FAILS}"))

    proof.watch = watch
    try:
        is_proved = proof.prove(subject.status.report, has_bug)
    except (TimeoutError, KeyboardInterrupt):
        if time.monotonic() >= stalls_at_s:
            subject.local = LocalReport(failure=(said,))
        raise
    tell_supervisor(stuck=(None, ""))
    return is_proved


def _conclude(
    subject: ProofSubject, start: StartingProof, proof: LocalProof, view: str = ""
) -> Outcome | None:
    subject.begin_phase("comparing the formulas with Python")
    result = proof.validate()
    if result.code not in (ExitCode.HOLDS, ExitCode.VACUOUS):
        return None  # the later stages report a false assumption
    subject.local = describe_proof(proof)._replace(view=view)
    start = replace(start, functions={**start.functions, **proof.guesses.modules})
    source = ProofSource(start, facts=subject.local.list_guesses())
    return subject.conclude(subject.build_inference_result(source, result))


def _follow_failure(subject: ProofSubject, proof: LocalProof) -> Outcome | None:
    """Look for a violation after the run that breaks a rule or a fact."""
    subject.local = report = describe_failure(proof)
    if report.trail:
        if violation := subject.refuter.continue_run(proof.sampler.model, report.trail):
            return subject.refute(violation)
        subject.local = report._replace(failure=(*report.failure, HARMLESS))
    if subject.status.show:
        subject.status.show(replace(subject.build_incomplete_result(""), local=subject.local))
    return None


def _begin(
    subject: ProofSubject, start: StartingProof, conditions: VerificationConditions
) -> LocalProof:
    assert start.machine is not None
    is_whole, cache = start.proof.goals is None, subject.effort.cache
    return LocalProof(
        conditions, start.machine, subject.settings, cache=cache, has_clauses=is_whole
    )
