"""The plan of ``check``.

The stages with a small budget come before the written models, whose search may never end. If one
of them fails, the written models still get a few seconds, since their counterexamples are shortest.
The written models also get a short turn in the midst of the sampling, in case they fail at once.
"""

from __future__ import annotations

from ...answers.text_report import ModelResult
from ...support.time_limit import Deadline
from .stage import Refuted, Stage, in_file

STAGES = SAMPLING, RECOVERY, WRITTEN, LARGER, PROGRESS, CONTRACT = (
    "sampling", "recovery", "written models", "larger searches", "progress", "contract",
)  # fmt: skip
"""The stages that reports name; the last only for a protocol with a contract."""

USUAL_SHARE = {
    SAMPLING: 0.35,
    RECOVERY: 0.07,
    CONTRACT: 0.17,
    PROGRESS: 0.09,
    WRITTEN: 0.12,
    LARGER: 0.2,
}
"""The part of the time that each stage takes for a correct variant of Raft."""

LEAST_SHARED_S = 10.0
"""A shorter time limit goes to the written models first."""


def refuted_by(result: ModelResult) -> Refuted:
    """In ``check``, the value of a fault is a function that returns its result."""
    return Refuted(result.code, lambda: result, result.summarise())


def _take_half(deadline: Deadline) -> Deadline:
    left_s = deadline.left_s
    return deadline if left_s is None else Deadline(left_s / 2 if left_s >= LEAST_SHARED_S else 0)


MODELS_ONLY = (Stage(WRITTEN, in_file("written_models"), grace_s=None, always=True),)
"""For shipped protocols, TLA+, the lab, ``bound`` and ``simulate``."""

CHECK = (
    Stage(SAMPLING, in_file("sampling"), _take_half, is_early=True),
    Stage("short turn", in_file("sampling", "report_short_turn"), grace_s=None),
    Stage("other processes", in_file("ahead", "start"), is_optional=True),
    Stage(RECOVERY, in_file("recovery"), _take_half, is_early=True),
    Stage(CONTRACT, in_file("contract", "run_early"), _take_half, is_early=True),
    Stage(PROGRESS, in_file("progress", "run_early"), _take_half, is_early=True),
    *MODELS_ONLY,
    Stage(SAMPLING, in_file("sampling")),
    Stage("shortening", in_file("sampling", "shorten"), always=True, is_optional=True),
    Stage(CONTRACT, in_file("contract")),
    Stage(RECOVERY, in_file("recovery")),
    Stage(LARGER, in_file("larger_searches")),
    Stage(PROGRESS, in_file("progress")),
)
"""For a user's node code, and a user's variant of a specification."""
