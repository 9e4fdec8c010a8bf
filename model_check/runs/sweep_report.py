"""The report of a sweep, as text and as JSON: the verdict, and then what was covered."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ...spec.lang.model import Model
from ..answers.ansi_colours import Colouriser
from ..answers.phrases import describe_stop_reason, pluralise
from ..answers.space_time import Marks
from ..answers.terminal import width
from ..answers.text_report import ModelResult, align_columns, format_full_report, format_warning
from ..answers.verdict import ExitCode, Unknown, Verdict, Violated, headline
from ..discovery.discover import FoundModel
from ..discovery.model_overrides import format_network
from ..explore.search import StopReason
from ..support.shell import join_words
from ..sweep.grid import GridPoint, InstanceGrid
from ..sweep.portfolio import Portfolio
from ..sweep.strategy import SearchAttempt
from .sweep_subject import SweepResult, command_line_for_instance

__all__ = ["format_sweep_report", "sweep_result_to_json"]

MOST_LISTED = 4
"""Without ``--details``, a list of searches or of known bugs shows this many."""


def format_sweep_report(
    result: SweepResult, paint: Colouriser, marks: Marks | None, *, details: bool
) -> Iterator[str]:
    swept, failure = result.portfolio, result.failure
    coverage = [*format_table(swept), *format_searches_outside_table(swept, details=details)]
    if failure is None:
        yield paint("open" if result.exit_code else "good", result.verdict)
        yield from format_conclusion(swept)
        yield from (line for x in result.warnings for line in format_warning(x))
        yield from ["", *coverage][:-1]
        yield from warn_of_known_bugs_outside_sweep(swept.grid, result.missed, details=details)
        return
    shown = ModelResult(replace(failure.origin, model=failure.model), failure.outcome)
    yield from format_full_report(shown, paint, width=width(), marks=marks, details=details)
    yield from ["", *coverage * details]
    if failure.is_sampled:
        yield f"instance: {join_words(command_line_for_instance(failure))}"
    yield f"again: {result.again}"


def _abridge(lines: list[str], *, details: bool) -> list[str]:
    if details or len(lines) <= MOST_LISTED + 1:
        return lines
    return [*lines[:MOST_LISTED], f"  and {len(lines) - MOST_LISTED} more; --details lists them"]


def format_verdict(verdict: Verdict) -> str:
    postponed = isinstance(verdict, Unknown) and verdict.why in (StopReason.STATES, StopReason.TIME)
    return "not finished" if postponed else headline(verdict)


def format_table(portfolio: Portfolio) -> Iterator[str]:
    """Tabulate the results. Of the instances that hold only the largest are listed, since all
    smaller ones hold too or were skipped."""
    grid, swept = portfolio.grid, portfolio.safety
    if not swept.verdicts and not swept.skipped:
        return
    covered = set(swept.verified_points)
    rows = [["network" * any(grid.networks), *(a.name for a in grid.axes), "states", "time"]]
    words = [""]
    for point in sorted(swept.verdicts, key=lambda p: (p.network, p.values)):
        if point not in covered or covered.isdisjoint(grid.adjacent_points_in_direction(point, 1)):
            seen = swept.verdicts[point].evidence
            figures = [f"{seen.states:,}", f"{seen.seconds:.1f} s"]
            rows.append([point.network, *map(str, point.values), *figures])
            words.append(format_verdict(swept.verdicts[point]))
    if swept.verdicts:
        lines = zip(align_columns(rows), words, strict=True)
        yield from (f"{row}  {word}".rstrip() for row, word in lines)
    if swept.skipped:
        point, reason = next(iter(swept.skipped.items()))
        example = grid.model_overrides_at(point).describe()
        yield f"{len(swept.skipped):,} skipped, such as {example}: {reason}"
    yield ""


def describe_search_extent(attempt: SearchAttempt) -> str:
    """Say how much of its instance a search has seen."""
    verdict, seen = attempt.verdict, attempt.verdict.evidence
    if attempt.is_sampled and isinstance(verdict, Unknown):
        if not seen.walks and not seen.transitions:
            return f"no walk was taken: {describe_stop_reason(verdict.why, seen)}"
        return f"{pluralise(seen.transitions, 'step')} in {pluralise(seen.walks, 'walk')}"
    if attempt.strategy == "bounded" and not attempt.failed:
        return f"all behaviours of up to {pluralise(seen.bounds.steps or 0, 'step')}"
    return format_verdict(verdict)


def format_searches_outside_table(portfolio: Portfolio, *, details: bool) -> Iterator[str]:
    """List the searches besides those of the table, under headings that say what they show."""
    headings = {
        "models": "Exhaustive, the models as written:",
        "exhaustive": "Exhaustive, with the settings of other models:",
        "liveness": "Exhaustive, liveness:",
        "constants": "With other constants that the assumptions allow:",
        "bounded": "Bounded in depth:",
        "random": "Sampled by random search, not exhaustive:",
    }
    for strategy, heading in headings.items():
        if attempts := [a for a in portfolio.attempts_outside_table() if a.strategy == strategy]:
            yield heading
            lines = [
                "  "
                + f"{a.origin.model.name} with " * (strategy == "exhaustive")
                + f"{a.model.name}: {describe_search_extent(a)}{a.note}"
                for a in attempts
            ]
            yield from _abridge(lines, details=details)
            yield ""
    yield from (line for note in portfolio.notes() for line in (note, ""))


def format_conclusion(portfolio: Portfolio) -> Iterator[str]:
    grid, swept = portfolio.grid, portfolio.safety
    if swept.verified_points:
        claims = _format_safety_property_count(len(list(grid.model.properties or ())))
        least = ", ".join(f"{a.name}={a.low}" for a in grid.axes)
        instances = pluralise(len(swept.verified_points), "instance")
        seen = [swept.verdicts[point].evidence for point in swept.verified_points]
        bounds = " and ".join(seen[0].bounds.constraints)
        within = f", within {bounds}" if bounds else ""
        yield f"{grid.model.protocol.__name__} keeps {claims} in {instances}{within}."
        if any(e.outside for e in seen) and all(e.states == e.initial for e in seen):
            yield "warning: every step was cut off; only initial states were explored"
        states = pluralise(sum(e.cross_checked for e in seen), "state")
        yield f"{states} cross-checked against plain Python."
        if len(swept.verified_points) > 1 and least:
            yield f"The table shows the largest instances; the sweep began at {least}."
    elif not portfolio.verified_models():
        yield "No instance was checked to its end."
    if portfolio.exit_code() is ExitCode.LIMIT:
        yield "Time ran out before the models and the requested ranges were covered; raise --time."


def _format_safety_property_count(number: int) -> str:
    return f"{number} safety {'property' if number == 1 else 'properties'}"


def describe_known_bug_instance(grid: InstanceGrid, known: Model) -> str:
    said = [f"{sort.__name__}={size}" for sort, size in known.sizes.items()]
    said += [f"{a.name}={known.constants[a.name]}" for a in grid.axes if a.name in known.constants]
    said += [pluralise(known.restarts, "restart")] * bool(known.restarts)
    said += [f"network {format_network(known.network) or 'set'}"] * any(grid.networks)
    return ", ".join(said)


def warn_of_known_bugs_outside_sweep(
    grid: InstanceGrid, missed: Sequence[FoundModel], *, details: bool
) -> Iterator[str]:
    if missed:
        yield ""
        yield "warning: these known bugs appear only in instances that were not covered:"
        widest = max(len(found.module) for found in missed)
        lines = [
            f"  {found.module:{widest}}  {describe_known_bug_instance(grid, found.model)}"
            for found in missed
        ]
        yield from _abridge(lines, details=details)


def search_attempt_to_json(attempt: SearchAttempt) -> dict[str, object]:
    seen = attempt.verdict.evidence
    return {
        "strategy": attempt.strategy,
        "instance": list(command_line_for_instance(attempt)),
        "exhaustive": seen.complete,
        "result": describe_search_extent(attempt) + attempt.note,
        "seconds": seen.seconds,
        "cross_checked": seen.cross_checked,
    }


def found_failure_to_json(failure: SearchAttempt, again: str) -> dict[str, object]:
    violation = failure.verdict.violations[0] if isinstance(failure.verdict, Violated) else None
    return search_attempt_to_json(failure) | {
        "property": violation and violation.name,
        "steps": violation and violation.counterexample.steps,
        "again": again,
    }


def sweep_result_to_json(result: SweepResult) -> object:
    portfolio, missed, again = result.portfolio, result.missed, result.again
    grid, swept, failure = portfolio.grid, portfolio.safety, portfolio.failure

    def encode_point(point: GridPoint) -> dict[str, object]:
        values = dict(zip((a.name for a in grid.axes), point.values, strict=True))
        return {"values": values, "network": point.network or None}

    verdicts = list(swept.verdicts.items())
    if failure is not None and failure not in swept.attempts.values():  # it is listed last
        values = tuple(axis.value_in_model(failure.model) for axis in grid.axes)
        verdicts.append((GridPoint(values, format_network(failure.model.network)), failure.verdict))

    return {
        "exit_code": result.exit_code,
        "verdict": result.verdict,
        "warnings": [x.message for x in result.warnings],
        "properties": list(grid.model.properties or ()),
        "instances": [
            encode_point(point)
            | {
                "verdict": format_verdict(v),
                "states": v.evidence.states,
                "seconds": v.evidence.seconds,
            }
            | {"cross_checked": v.evidence.cross_checked}
            for point, v in verdicts
        ],
        "skipped": [encode_point(point) | {"reason": why} for point, why in swept.skipped.items()],
        "not_covered": {
            found.module: describe_known_bug_instance(grid, found.model) for found in missed
        },
        "searches": [search_attempt_to_json(a) for a in portfolio.attempts_outside_table()],
        "notes": portfolio.notes(),
        "failure": failure and found_failure_to_json(failure, again),
    }
