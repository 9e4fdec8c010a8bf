"""Infer the proof of node code that replicates a log, or say why the theorem does not give one."""

from __future__ import annotations

import math
import re
import time
import traceback
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from itertools import product
from typing import NamedTuple

from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.node import durable_fields
from ....spec.lang.nodes.description import description_of, is_cluster
from ....spec.lang.proof import Proof
from ....spec.lang.source import show_type
from ....spec.lang.stored_types import alternatives
from ...induction.inference.proof_source import ProofSource
from ...induction.inference.starting_proof import StartingProof
from ...induction.inference.term_source import format_term
from ...induction.obligations.proof_obligations import generate_obligations
from ...induction.replicated_log.draft import Draft
from ...induction.replicated_log.earlier_proof import find_earlier_proof
from ...induction.replicated_log.history import History, Meaning, template_members
from ...induction.replicated_log.places import element_of
from ...induction.replicated_log.selection import Selection
from ...induction.replicated_log.slot_guess import guess_slots, list_ballot_types
from ...induction.replicated_log.subject import Subject
from ...induction.replicated_log.whole_log_guess import guess_whole_log
from ...induction.solving.cache import CachedProof
from ...induction.solving.prover import ProverSettings
from .inference_result import MISREADINGS, LogReport
from .log_failures import explain_open_fact, explain_refutation, explain_stop

__all__ = [
    "describe_misreading",
    "LogAttempt",
    "attempt_log_proof",
    "describe_guess",
    "explain_other_argument",
    "guess_history",
]

EFFORTS = (1, 1, 4)
"""Each round adds the narrower forms of the lemmas that were dropped before."""
KEEP_INTERVAL_S = 1.0
FEW_MESSAGES = 4
"""With more classes of messages than Paxos has, general inference is likely to take minutes."""


class LogAttempt(NamedTuple):
    """A proof for the prover to check, or else the ``reason`` why there is none."""

    source: ProofSource | None
    reason: str
    report: LogReport
    closed: Mapping[str, CachedProof] | None = None
    """The prover's results for the obligations of the proof."""


def guess_history(start: StartingProof) -> History | None:
    """Return the history of a cluster that seems to replicate a log, perhaps with a single slot,
    and None for anything else."""
    proof = start.proof
    if not is_cluster(proof.of) or _find_excluded_feature(proof):
        return None
    guesses: list[Callable[[Subject], Meaning | None]] = [guess_slots, guess_whole_log]
    guesses.append(partial(guess_slots, is_single=True))
    subjects = [Subject(proof.of, start.models, x) for x in description_of(proof.of).roles]
    for guess, subject in product(guesses, subjects):
        if meaning := guess(subject):
            return History(subject, meaning)
    return None


def _find_excluded_feature(proof: Proof) -> str:
    described = description_of(proof.of)
    features = {
        "another network": proof.network is not None,
        "`linearizable_as`": described.has_history,
        "clocks": described.timing is not None,
        "faulty nodes": described.faulty_role,
    }
    return next((name for name, is_used in features.items() if is_used), "")


def _find_ballot_beside_log(start: StartingProof) -> str:
    """Return the type of the ballots, if they are pairs and their node has a durable sequence."""
    for role in description_of(start.proof.of).roles:
        subject, durable = Subject(start.proof.of, (), role), durable_fields(role)
        if any(x.word in durable and element_of(x.type) for x in subject.places()):
            for kind in list_ballot_types(subject):
                return show_type(kind)
    return ""


def explain_other_argument(start: StartingProof) -> tuple[str, bool]:
    """Say why the theorem is not applied to a cluster, and whether that is worth saying before
    general inference has had its time."""
    if feature := _find_excluded_feature(start.proof):
        why = f"does not cover {feature}"
    elif ballot := _find_ballot_beside_log(start):
        why = (
            f"needs terms of type int if a leader takes over a whole log, and not {ballot}. To use "
            "it, number the ballots, and let only `sorted(Id)[n % len(Id)]` lead ballot n"
        )
    else:
        why = (
            "needs a leader with one log, or acceptors with a single promise that is a pair of a "
            "round and a node, and neither was found"
        )
    said = (
        f"The protocol is read, but it needs another argument: the theorem of replicated logs "
        f"{why}. General inference looks for one, and finishes mostly for small protocols. "
        '"Write the argument" in the manual (docs/how_to/prove.md) shows how to state it as lemmas.'
    )
    return said, len(alternatives(description_of(start.proof.of).types.message)) > FEW_MESSAGES


def describe_guess(history: History) -> LogReport:
    """Return what each method of the meaning returns."""
    meaning = history.meaning
    members, found = template_members(meaning.module, *meaning.templates), {}
    for name, term in meaning.expressions.items():
        parameters = ", ".join(re.findall(r", (\w+):", members[name].text))
        text = "as declared" if name in history.declared else format_term(term)
        found[f"{name}({parameters})"] = text
    return LogReport(found)


def describe_misreading(error: Exception) -> str:
    said = str(getattr(error, "message", repr(error))).partition("\n")[0]
    frames = traceback.extract_tb(error.__traceback__)
    if frames and not isinstance(error, SpecError | Unsupported):
        said += f" in {frames[-1].name}"
    return f"the theorem of replicated logs was not applied: {said}"


def attempt_log_proof(
    start: StartingProof,
    history: History,
    report: Callable[[str], object],
    *,
    cache: bool,
    settings: ProverSettings | None = None,
    keep: Callable[[LogReport], object] = lambda _: None,
) -> LogAttempt:
    """Select lemmas for the theorem. ``keep`` gets what is open before each further effort, in case
    a limit ends that. **Errors** those of ``report``."""
    try:
        settings = settings or ProverSettings()
        return _attempt(start, history, report, keep, settings, cache=cache)
    except MISREADINGS as error:
        lines, reason = (describe_misreading(error),), "the guessed meaning cannot be used"
        return LogAttempt(None, reason, describe_guess(history)._replace(failure=lines))


def _attempt(
    start: StartingProof,
    history: History,
    report: Callable[[str], object],
    keep: Callable[[LogReport], object],
    settings: ProverSettings,
    *,
    cache: bool,
) -> LogAttempt:
    report("testing lemmas on sampled runs")
    earlier = find_earlier_proof(start.proof.of, cache=cache)
    draft, said = Draft(start, history, earlier), describe_guess(history)
    settings = replace(settings, solver="z3", seeds=0, smtlib=None)  # these are for the last check
    if (fact := draft.broken) is not None:
        reason = "as it was read, the protocol is outside the theorem of replicated logs"
        return LogAttempt(None, reason, explain_refutation(said, history, fact))
    selection: Selection | None = None
    failure: LogReport | None = None
    kept_s = -math.inf

    def report_and_keep(text: str) -> None:
        """A process that is killed at its limit has no time to say what was open."""
        nonlocal kept_s
        if selection and failure is None and time.monotonic() > kept_s + KEEP_INTERVAL_S:
            keep(explain_stop(said._replace(lemmas=0), history, selection))
            kept_s = time.monotonic()
        report(text)

    try:
        for effort in EFFORTS:
            has_more = draft.enumerate_lemmas(selection.dropped if selection else ())
            if selection is None or has_more:
                every = draft.to_source([x.name for x in draft.candidates], {})
                conditions = generate_obligations(every.proof)
                selection = Selection(
                    conditions,
                    draft.candidates,
                    draft.stages,
                    report_and_keep,
                    selection,
                    cache=cache,
                )
                if earlier and failure is None:
                    selection.start_from(draft.list_earlier_hints(conditions.goals), settings)
            if selection.run(effort):
                failure = None
                names = [x for x in selection.needed() if x in selection.candidates]
                said = said._replace(lemmas=len(names), started_from=earlier.of if earlier else "")
                closed = selection.hand_over(settings)
                return LogAttempt(draft.to_source(names, selection.hints()), "", said, closed)
            keep(failure := explain_open_fact(failure or said, history, selection))
    except (TimeoutError, KeyboardInterrupt):
        if selection and failure is None:
            keep(explain_stop(said._replace(lemmas=0), history, selection))
        raise
    assert failure is not None
    reason = "the sampled runs fit the theorem of replicated logs, but a lemma is missing"
    return LogAttempt(None, reason, failure)
