"""The record of what each stage of a ``check`` has done."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import StrEnum

from ...spec.lang.classes import dataclass

__all__ = ["StageRecord", "StageStatus", "format_stages"]


class StageStatus(StrEnum):
    PASSED = "passed"
    FAILED = "failed"
    CUT_SHORT = "cut short"
    NOT_RUN = "not run"


@dataclass(frozen=True, slots=True)
class StageRecord:
    """How a stage has ended. ``reason`` says why it was cut short or not run, and ``covered`` has a
    line of the report for each thing that it has checked."""

    name: str
    status: StageStatus
    reason: str = ""
    covered: tuple[str, ...] = ()


def format_stages(records: Sequence[StageRecord]) -> Iterator[str]:
    """Yield the lines of some stages. Those that did not run for the same reason share one."""
    not_run: dict[str, list[str]] = {}
    for x in records:
        yield from x.covered
        if x.status is StageStatus.CUT_SHORT:
            yield f"cut short: {x.name}, since {x.reason}"
        elif x.status is StageStatus.NOT_RUN:
            not_run.setdefault(x.reason, []).append(x.name)
    yield from (f"not run: {', '.join(names)}, since {why}" for why, names in not_run.items())
