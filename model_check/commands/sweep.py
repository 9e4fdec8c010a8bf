"""``ballotproof sweep``: check ever larger instances of a protocol, and tabulate the coverage."""

from __future__ import annotations

import re
import shlex
import sys
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Literal

from ...spec.lang.errors import UsageError
from ...spec.lang.model import Model
from ..answers.expectation import outcome_of
from ..answers.paint import colouriser_for
from ..answers.phrases import count
from ..answers.progress import Progress
from ..answers.summary import ModelResult, align_columns, format_full_report
from ..answers.terminal import width
from ..answers.verdict import ExitCode, Unknown, Verdict, exit_code_of_verdict, headline
from ..check import with_options
from ..explore.search import StopReason
from ..frontend.discover import FoundModel
from ..frontend.overrides import format_network, parse_network
from ..sweep import Axis, Grid, GridPoint, SweepResult, build_grid, sweep, uncovered_known_bugs
from .common import echo_json, echo_lines
from .options import Options
from .run import diagram_characters
from .targets import models_of_target

__all__ = ["run_sweep"]


def run_sweep(options: Options, seconds: float, networks: Sequence[str], restarts: str) -> int:
    first, *others = models_of_target(options.targets[0])
    models = [with_options(first.model, properties=options.properties)]
    models += [f.model for f in others if f.model.protocol is first.model.protocol]
    given = [parse_axis("size", x) for x in options.sizes] + [
        parse_axis("const", x) for x in options.constants
    ]
    given += [parse_axis("restarts", f"restarts={restarts}")] if restarts else []
    for (kind, name), times in Counter((a.kind, a.name) for a in given).items():
        if times > 1:
            raise UsageError(f"--{kind} {name} is given more than once; write a range: {name}=2..4")
    grid = build_grid(models, given, [format_network(parse_network(x)) for x in networks])
    for name in options.properties:
        if name not in (grid.model.properties or ()):
            raise UsageError(
                f"sweep checks invariants and refinements, and {name} is neither; "
                f"use `ballotproof check {shlex.quote(first.identity)} --property {name}`"
            )
    progress = Progress(sys.stderr, quiet=options.json)
    swept = sweep(grid, seconds, lambda model: progress.start_phase(model.name))
    progress.clear()
    missed = []
    if swept.broken is None:
        missed = uncovered_known_bugs(
            grid.model.protocol, [grid.model_at(p) for p in swept.verified_points]
        )
    code = exit_code_of(grid, swept)
    if options.json:
        echo_json(json_document(grid, swept, missed, code))
        return code
    echo_lines([*format_table(grid, swept), ""])
    if swept.broken is None:
        echo_lines([*format_conclusion(grid, swept, code), *uncovered_bug_warnings(grid, missed)])
        return code
    found = replace(first, model=grid.model_at(swept.broken))
    result = ModelResult(found, outcome_of(swept.verdicts[swept.broken], None))
    echo_lines(
        format_full_report(
            result, colouriser_for(sys.stdout), width=width(), marks=diagram_characters(options)
        )
    )
    again = [first.identity, *instance_arguments(grid, swept.broken)]
    again += [word for name in options.properties for word in ("--property", name)]
    echo_lines(["", f"again: ballotproof check {shlex.join(again)}"])
    return code


def parse_axis(kind: Literal["size", "const", "restarts"], said: str) -> Axis:
    """Parse ``Server=3``, ``Server=3..5`` or ``Server=3..``. **Errors** UsageError."""
    parts = re.fullmatch(r"(\w+)=([0-9]{1,6})(?:\.\.([0-9]{0,6}))?", said)
    if parts is None or (parts[3] and int(parts[3]) < int(parts[2])):
        name = {"size": "Server=", "const": "max_log=", "restarts": ""}[kind]
        raise UsageError(
            f"--{kind} {said.removeprefix('restarts=')}: write {name}2 for one number, "
            f"{name}2..4 for a range, or {name}2.. to go on while there is time"
        )
    name, low, high = parts.groups()
    return Axis(kind, name, int(low), None if high == "" else int(high or low))


def exit_code_of(grid: Grid, swept: SweepResult) -> ExitCode:
    if swept.broken is not None:
        return exit_code_of_verdict(swept.verdicts[swept.broken])
    if swept.interrupted:
        return ExitCode.INTERRUPTED
    if not set(grid.required_points()) <= {*swept.verified_points, *swept.skipped}:
        return ExitCode.LIMIT
    return ExitCode.HOLDS if swept.verified_points else ExitCode.INCONCLUSIVE


def instance_arguments(grid: Grid, point: GridPoint) -> Iterator[str]:
    for a, value in zip(grid.axes, point.values, strict=True):
        yield from (f"--{a.kind}", str(value) if a.kind == "restarts" else f"{a.name}={value}")
    if point.network:
        yield from ("--network", point.network)


def format_verdict(verdict: Verdict) -> str:
    postponed = isinstance(verdict, Unknown) and verdict.why in (StopReason.STATES, StopReason.TIME)
    return "not finished" if postponed else headline(verdict)


def format_table(grid: Grid, swept: SweepResult) -> Iterator[str]:
    """Tabulate the results. Of the instances that hold only the largest are listed, since all
    smaller ones hold too or were skipped."""
    covered = set(swept.verified_points)
    rows = [["network" * any(grid.networks), *(a.name for a in grid.axes), "states", "time"]]
    words = [""]
    for point in sorted(swept.verdicts, key=lambda p: (p.network, p.values)):
        if point not in covered or covered.isdisjoint(grid.neighbours(point, 1)):
            seen = swept.verdicts[point].evidence
            figures = [f"{seen.states:,}", f"{seen.seconds:.1f} s"]
            rows.append([point.network, *map(str, point.values), *figures])
            words.append(format_verdict(swept.verdicts[point]))
    yield from (
        f"{row}  {word}".rstrip() for row, word in zip(align_columns(rows), words, strict=True)
    )
    if swept.skipped:
        point, reason = next(iter(swept.skipped.items()))
        example = grid.overrides(point).describe()
        yield f"{len(swept.skipped):,} skipped, such as {example}: {reason}"


def format_conclusion(grid: Grid, swept: SweepResult, code: ExitCode) -> Iterator[str]:
    if swept.verified_points:
        claims = _count_properties(len(list(grid.model.properties or ())))
        least = ", ".join(f"{a.name}={a.low}" for a in grid.axes)
        instances = count(len(swept.verified_points), "instance")
        seen = [swept.verdicts[point].evidence for point in swept.verified_points]
        bounds = " and ".join(seen[0].bounds.constraints)
        within = f", within {bounds}" if bounds else ""
        yield f"{grid.model.protocol.__name__} keeps {claims} in {instances}{within}."
        if any(e.outside for e in seen) and all(e.states == e.initial for e in seen):
            yield "warning: every step was cut off; only initial states were explored"
        states = count(sum(e.cross_checked for e in seen), "state")
        yield f"{states} cross-checked against plain Python."
        if len(swept.verified_points) > 1 and least:
            yield f"The table has the largest; they begin with {least}."
    else:
        yield "No instance was checked to its end."
    if code is ExitCode.LIMIT:
        yield "Time ran out before the requested ranges were covered; raise --time."


def _count_properties(number: int) -> str:
    return f"{number} safety {'property' if number == 1 else 'properties'}"


def describe_required_instance(grid: Grid, known: Model) -> str:
    said = [f"{sort.__name__}={size}" for sort, size in known.sizes.items()]
    said += [f"{a.name}={known.constants[a.name]}" for a in grid.axes if a.name in known.constants]
    said += [count(known.restarts, "restart")] * bool(known.restarts)
    said += [f"network {format_network(known.network) or 'set'}"] * any(grid.networks)
    return ", ".join(said)


def uncovered_bug_warnings(grid: Grid, missed: Sequence[FoundModel]) -> Iterator[str]:
    if missed:
        yield ""
        yield "warning: these known bugs appear only in instances that were not covered:"
        widest = max(len(found.module) for found in missed)
        yield from (
            f"  {found.module:{widest}}  {describe_required_instance(grid, found.model)}"
            for found in missed
        )


def json_document(
    grid: Grid, swept: SweepResult, missed: Sequence[FoundModel], code: ExitCode
) -> object:
    def encode_point(point: GridPoint) -> dict[str, object]:
        values = dict(zip((a.name for a in grid.axes), point.values, strict=True))
        return {"values": values, "network": point.network or None}

    return {
        "exit_code": code,
        "properties": list(grid.model.properties or ()),
        "instances": [
            encode_point(point)
            | {
                "verdict": format_verdict(v),
                "states": v.evidence.states,
                "seconds": v.evidence.seconds,
            }
            | {"cross_checked": v.evidence.cross_checked}
            for point, v in swept.verdicts.items()
        ],
        "skipped": [encode_point(point) | {"reason": why} for point, why in swept.skipped.items()],
        "not_covered": {
            found.module: describe_required_instance(grid, found.model) for found in missed
        },
    }
