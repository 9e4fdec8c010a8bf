"""Say where a proof was stuck when a time limit or Ctrl-C stopped it, and what to do about that."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable, Iterator

from ...answers.progress import format_duration
from ...induction.obligations.names import IN_ANY_STATE
from ...induction.obligations.proof_obligations import VerificationConditions
from ...induction.solving.handler_answers import Answer
from ...induction.solving.results import ObligationResult, Standing
from ...support.supervision import is_supervised, tell_supervisor
from .lemma_table import LemmaRow, advise_on_lemmas
from .prove import ProofResult
from .tally import STALL_S, Tally

__all__ = [
    "IF_STEP_FAILS",
    "count_standings",
    "describe_stuck",
    "find_stuck",
    "name_stuck",
    "tell_standing",
]

IF_REFUTED = "add the lemma that excludes the counterexample, or correct the protocol"
IF_SLOW = (
    "look for a missing lemma, cite those that your argument uses, or state the hard part as a "
    "lemma of its own"
)
IF_STEP_FAILS = "correct what the report names, or write the fact that a step needs"


def count_standings(counts: Counter[Standing]) -> str:
    """Count the obligations that are not proved, as in ``2 undecided, 300 not tried``."""
    kinds = (x for x in Standing if counts[x] and x is not Standing.PROVED)
    return ", ".join(f"{counts[x]:,} {x.value}" for x in kinds)


def find_stuck(results: Iterable[ObligationResult]) -> ObligationResult | None:
    """Return a refuted obligation, or else the undecided one that has taken the most time."""
    tried = (x for x in results if x.standing in (Standing.REFUTED, Standing.UNDECIDED))
    return max(tried, key=lambda x: (x.standing is Standing.REFUTED, x.seconds), default=None)


def name_stuck(p: ProofResult) -> Iterator[str]:
    """Begin the report of a stopped proof. An obligation that has only just started is no news."""
    stuck = find_stuck(p.unproved) if p.is_stopped else None
    if stuck is not None and (p.is_stalled or stuck.seconds >= STALL_S):
        first, remedy = describe_stuck(p.conditions, stuck)
        yield f"{'stuck' if p.is_stalled else 'slow'}: {first} ({format_duration(stuck.seconds)})"
        yield f"remedy: {remedy}"


def describe_stuck(conditions: VerificationConditions, stuck: ObligationResult) -> tuple[str, str]:
    """Return the lemma with its answer and its handler, and a remedy."""
    (handler, name), is_refuted = stuck.key, stuck.standing is Standing.REFUTED
    answer = Answer.NOT_INDUCTIVE if is_refuted else Answer.UNDECIDED
    remedy = IF_REFUTED if is_refuted else IF_SLOW
    place = "" if name == conditions.definedness_label else name
    row = LemmaRow(
        name=name, place=place, answer=answer, edited=False, handlers=[*stuck.handlers], uses=[]
    )
    for failure in row.failures[:1]:
        handler = failure.handler
        if is_refuted or not failure.has_waited:
            remedy = advise_on_lemmas([row])
    if handler == IN_ANY_STATE and is_refuted:
        return f"{name} is not implied by the lemmas", remedy
    return f"{name} is {answer.value} for {handler}", remedy


def tell_standing(tally: Tally) -> None:
    """Give the supervisor what it should report, if it has to kill the solver."""
    if not is_supervised() or tally.conditions is None:
        return
    proved, rest = tally.counts[Standing.PROVED], count_standings(tally.counts)
    counts = f"{proved:,} of {len(tally.results):,} proof obligations proved"
    said, stalls_at_s = "", None
    if (stuck := find_stuck(tally.list_open())) and tally.stalls_at_s < math.inf:
        first, remedy = describe_stuck(tally.conditions, stuck)
        said, stalls_at_s = f"  stuck: {first}\n  next: {remedy}", tally.stalls_at_s
    tell_supervisor(counts=f"{counts}; {rest}" if rest else counts, stuck=(stalls_at_s, said))
