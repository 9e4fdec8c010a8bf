"""The report of a command that its supervisor has killed."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import click
import msgspec

from ...answers.evidence import software_versions
from ...answers.verdict import ExitCode, worst_exit_code
from ...explore.search import StopReason
from ...support.user_code import find_users_call
from ..envelope import INVOCATION, wrap_in_envelope
from .supervisor import Facts, Overrun

__all__ = ["report_overrun"]

CHECKER = Path(__file__).parents[2]
PHASES = {
    "discovery": "loading the model",
    "frontend": "reading the model",
    "passes": "translating the model",
    "backends/circuit/solver.py": "waiting for the solver",
    "backends/fol/solver.py": "waiting for the solver",
    "backends/circuit": "building a formula",
    "backends/fol": "building a formula",
    "native/lower": "compiling the model",
    "native/machine": "compiling or running native code",
    "tla/syntax": "parsing the module",
    "tla": "evaluating the module",
    "convert": "importing the module",
    "validation": "comparing the translation with Python",
    "observed": "reading or checking the history",
    "induction": "working on the proof",
    **dict.fromkeys(("explore", "native", "nodes", "sweep"), "searching"),
    "checking": "checking the model",
}
"""What each part of the checker does. The innermost call in one of them names the phase."""

MODEL_COMMANDS = ("check", "bound", "simulate", "resume")
INCONCLUSIVE_AT_LIMIT = ("prove", "linearize")


def report_overrun(command: str, given: Mapping[str, Any], facts: Facts, overrun: Overrun) -> int:
    """Print what was running and the results so far, and return the exit code."""
    for folder in facts.folders:
        shutil.rmtree(folder, ignore_errors=True)
    if facts.exit_code is not None:
        return facts.exit_code
    if facts.draft is not None:
        facts.results.append(facts.draft)
    own = ExitCode.INCONCLUSIVE if command in INCONCLUSIVE_AT_LIMIT else ExitCode.LIMIT
    code = worst_exit_code([own, *(ExitCode(x[0]) for x in facts.results)])
    lines = list(_describe(facts, overrun))
    why = StopReason.MEMORY if overrun.is_memory else StopReason.TIME
    stop = {"verdict": "unknown", "why": why.value, "stopped_by": "\n".join(lines)}
    if facts.conclusion is not None:
        code, verdict = ExitCode(facts.conclusion[0]), facts.conclusion[1]
        lines = [*verdict, "  the time limit ended the rest of the report; raise --time"]
        stop |= {"verdict": verdict[0], "stopped_by": "\n".join(lines)}
    document: dict[str, Any] = {"exit_code": code, "seconds": round(overrun.seconds, 3), **stop}
    if command in MODEL_COMMANDS:
        document |= {"tool": dict(software_versions()), "models": [], "error": None}
    elif command == "prove":
        document = {"proofs": [], "errors": []} | facts.document | document
    for _, field, entry, _ in facts.results:
        if entry is not None:
            document.setdefault(field, []).append(entry)
    if command in MODEL_COMMANDS:
        waiting = facts.unfinished[len(facts.results) :]
        document["models"] += [x | stop | {"exit_code": own, "error": None} for x in waiting]
    elif command == "ci":
        from ..ci import report_stopped_run  # noqa: PLC0415  # slow to load

        finished = document.get("results", [])
        document["results"] = report_stopped_run(finished, facts.unfinished, lines, given)
    if sys.stderr.isatty():
        click.echo("\r\x1b[K", nl=False, err=True)  # the line of progress
    if INVOCATION.wants_json:
        INVOCATION.has_printed = True
        click.echo(wrap_in_envelope(msgspec.json.encode(document)))
    else:
        click.echo("\n".join([*lines, *(f"  finished: {x[3]}" for x in facts.results if x[3])]))
    return int(code)


def _describe(facts: Facts, overrun: Overrun) -> Iterator[str]:
    if overrun.is_memory:
        flag, limit = "--memory", f"memory limit of {(facts.memory_bytes or 0) >> 20:,} MiB"
    else:
        flag, limit = "--time", f"time limit of {facts.time_s:g} s"
    files = (Path(call.file) for stack in overrun.stacks for call in stack)
    phases = (PHASES[x] for file in files for x in PHASES if file.is_relative_to(CHECKER / x))
    phase = facts.phase or next(phases, None)
    yield f"unknown: stopped at the {limit}" + (f" while {phase}" if phase else "")
    if facts.subject:
        yield f"  {facts.subject}"
    if call := next(filter(None, map(find_users_call, overrun.stacks)), None):
        yield f"  {call.describe()}"
    if facts.progress:
        yield f"  so far: {facts.progress}"
    advice = "look for an endless loop or a huge value there" if call else "try a smaller input"
    yield f"  next: {advice}, or raise {flag}"
