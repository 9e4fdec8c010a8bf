"""Short phrases that verdicts, tables and reports share."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import assert_never

from ..explore.search import StopReason
from .counterexample import Counterexample
from .evidence import Evidence

__all__ = ["join_names", "describe_stop_reason", "describe_trace_length", "pluralise"]


def pluralise(number: int, noun: str) -> str:
    """Format a number with its noun.

    >>> (
    ...     pluralise(1, "step"),
    ...     pluralise(3921, "state"),
    ...     pluralise(2, "process"),
    ...     pluralise(2, "entry"),
    ... )
    ('1 step', '3,921 states', '2 processes', '2 entries')
    """
    plural = re.sub(r"(?<=[^aeiou])y$", "ie", re.sub(r"(ss|x|sh|(?<!o)ch)$", r"\1e", noun))
    return f"{number:,} {noun if number == 1 or re.search('[^s]s$', noun) else plural + 's'}"


def describe_trace_length(counterexample: Counterexample) -> str:
    """Describe the length of a counterexample."""
    steps = pluralise(counterexample.steps, "step")
    match counterexample.cycle:
        case None:
            return steps
        case 0:
            return f"{steps} and then stuttering"
        case cycle:
            return f"{steps} and a cycle of {cycle}"


def describe_stop_reason(why: StopReason, evidence: Evidence) -> str:
    """Say why a search ended early, and what it has established all the same."""
    by = f" ({evidence.stopped_by})" if evidence.stopped_by else ""
    match why:
        case StopReason.STATES:
            return "stopped at the state limit"
        case StopReason.BUDGET:
            return "no violation found in a partial search"
        case StopReason.TIME:
            return f"stopped at the time limit{by}"
        case StopReason.MEMORY:
            return f"out of memory{by}"
        case StopReason.WORKERS:
            return f"workers were lost again and again{by}"
        case StopReason.DISK:
            return f"the disk cannot be written{by}"
        case StopReason.INTERRUPTED:
            return f"interrupted{by}"
        case StopReason.DEPTH:
            depth = "the depth limit" if evidence.depth is None else f"depth {evidence.depth}"
            return f"nothing violated up to {depth}"
        case StopReason.UNSUPPORTED:
            return f"nothing violated, but only `check` can check {evidence.stopped_by}"
        case StopReason.SOLVER:
            return "the solver gave up"
        case StopReason.CONSTRAINT:
            return "no behaviour within the constraints violates liveness; others were not explored"
        case StopReason.RECOVERY:
            return f"a goal was not reached within {evidence.stopped_by} after faults end"
        case StopReason.VIEW:
            return "liveness is undecided, because VIEW merges distinct states"
        case StopReason.NOTHING:
            if evidence.gates is not None and not evidence.properties:
                return "no property is of a kind that a bounded check supports"
            return "there was no state to check"
        case StopReason.IMPORT:
            return f"nothing violated, but the import leaves out {evidence.stopped_by}"
        case StopReason.SAMPLED:
            return f"nothing violated in {pluralise(evidence.walks, 'random walk')}"
        case _:
            assert_never(why)


def join_names(names: Iterable[str]) -> str:
    """
    >>> join_names("abc")
    'a, b and c'
    """
    *most, last = names
    return f"{', '.join(most)} and {last}" if most else last
