"""``ballotproof survey --main``: Paxos and Raft in each of their forms, one row at a time."""

from __future__ import annotations

import io
import sys
import time
from collections.abc import Iterator
from concurrent.futures import FIRST_COMPLETED, wait
from contextlib import redirect_stderr
from dataclasses import replace
from typing import Literal, NamedTuple

from ...spec.lang.errors import UsageError
from ..answers.ansi_colours import colouriser_for
from ..answers.phrases import pluralise
from ..answers.progress import Progress, format_duration
from ..answers.verdict import ExitCode, worst_exit_code
from ..native.search.memory_budget import divide_memory
from ..runs.options import Options
from ..support.memory_share import sharing_memory
from ..support.resources import count_processors
from ..support.worker_pool import POLL_S, can_fork, create_forked_process_pool
from .common import echo_lines
from .parallel_models import check_models
from .run_models import ModelCommandRunner, select_python_models

__all__ = ["ROWS", "Row", "show_main_results"]


class Row(NamedTuple):
    """A command with its target. ``cpu_s`` is roughly its cost with an empty cache."""

    subject: str
    command: Literal["check", "bound", "prove"]
    target: str
    cpu_s: float


class _Result(NamedTuple):
    code: ExitCode
    summary: str
    report: str


ROWS = (
    Row("Paxos specification", "check", "paxos.single_decree", 1),
    Row("Paxos specification", "bound", "paxos.single_decree", 1),
    Row("Paxos specification", "prove", "paxos.single_decree", 1),
    Row("bug: ignored vote", "check", "broken.paxos_own_value", 1),
    Row("bug: lost promise", "check", "broken.paxos_forgotten_promise", 1),
    Row("bug: second vote", "check", "broken.raft_double_vote", 1),
    Row("Raft specification", "check", "raft.replication", 6),
    Row("Raft specification", "bound", "raft.replication", 2),
    Row("Paxos node code", "check", "nodes.paxos", 3),
    Row("Raft node code", "check", "nodes.raft/3-servers-2-terms", 3),
    Row("bug: Raft's Figure 8", "check", "broken.node_raft_figure_8", 6),
    Row("Paxos cores", "check", "impl.paxos.real", 12),
    Row("Raft core", "check", "impl.raft.real", 10),
    Row("Raft specification", "prove", "raft.replication", 15),
    Row("Paxos core", "prove", "impl.paxos.single_decree", 15),
    Row("Multi-Paxos core", "prove", "impl.paxos.multi/any-size", 40),
    Row("Raft core", "prove", "impl.raft/any-size", 120),
)
"""The quick ones are first, and the longest is last."""


def show_main_results(options: Options) -> int:
    """Print each row when it is done, and return the worst exit code."""
    if options.targets or options.json or options.every_model:
        raise UsageError("--main takes no target, --json or --all; leave it out to use them")
    paint, start_s = colouriser_for(sys.stdout), time.monotonic()
    jobs, share = divide_memory(min(count_processors(), len(ROWS)) if can_fork() else 1)
    minutes = max(1, round(max(sum(x.cpu_s for x in ROWS) / jobs, ROWS[-1].cpu_s) / 60))
    echo_lines(
        f"{pluralise(len(ROWS), 'check')}, {jobs} at a time: about {pluralise(minutes, 'minute')}, "
        "or less if the proofs are cached"
    )
    codes = []
    with sharing_memory(share):
        for row, result in _run_rows(options, jobs):
            codes.append(result.code)
            word = paint("good", "ok  ") if result.code is ExitCode.HOLDS else paint("bad", "FAIL")
            echo_lines(f"{word}  {row.subject:21} {row.command} {row.target:31} {result.summary}")
            if report := result.report.strip("\n"):
                echo_lines(report)
            if result.code is ExitCode.INTERRUPTED:
                raise KeyboardInterrupt
    echo_lines(
        f"{codes.count(ExitCode.HOLDS)} of {len(ROWS)} passed in "
        f"{format_duration(time.monotonic() - start_s)}; "
        "`ballotproof survey` checks the other shipped protocols"
    )
    return int(worst_exit_code(codes))


def _run_rows(options: Options, jobs: int) -> Iterator[tuple[Row, _Result]]:
    """Yield the rows as they finish. With several workers, the longest starts at once."""
    options = replace(options, jobs=max(1, jobs // 2))
    if jobs == 1:
        yield from ((row, _run_row(row, options)) for row in ROWS)
        return
    with create_forked_process_pool(jobs) as pool:
        waiting = {pool.submit(_run_row, x, options): x for x in (ROWS[-1], *ROWS[:-1])}
        while waiting:
            for future in wait(waiting, POLL_S, FIRST_COMPLETED).done:
                yield waiting.pop(future), future.result()


def _run_row(row: Row, options: Options) -> _Result:
    options = replace(options, targets=(row.target,))
    if row.command == "prove":
        return _prove(options)
    models, _ = select_python_models(options)
    each = replace(options, quiet=not options.details, details=False)
    runner = ModelCommandRunner(row.command, each, len(models))
    runner.progress = Progress(sys.stderr, quiet=True)
    results = [*check_models(runner, models, 1)]
    code, summary = (
        worst_exit_code(x.code for x in results),
        ", ".join(sorted({x.word for x in results})),
    )
    if summary == "holds" and row.command == "bound":
        summary += f" for {pluralise(options.steps, 'step')}, by Z3"
    elif summary == "holds":
        summary += f" in {sum(x.states for x in results):,} states"
    elif code is ExitCode.HOLDS:
        summary += ", as expected"
    return _Result(code, summary, "".join(x.said + x.mistakes for x in results))


def _prove(options: Options) -> _Result:
    from ..runs.proving.proofs import ProofRun  # noqa: PLC0415  # the first row does not wait for it
    from . import proof_runs, survey  # noqa: PLC0415  # likewise

    run = ProofRun(replace(options, quiet=False))
    with redirect_stderr(io.StringIO()) as errors:
        (attempt,) = proof_runs.run_on_each_proof_catching_errors(
            proof_runs.find_target_proofs(options.targets),
            run.prove,
            lambda made: made.code,
            run.progress,
            keep_errors=True,
        )
    if attempt.made is None:
        return _Result(attempt.code, "error", errors.getvalue())
    scope = attempt.made.result.scope
    sizes = "some sizes" if scope is None or scope.limits or scope.fixed else "every size"
    summary = f"proved for {sizes}" if attempt.code is ExitCode.HOLDS else "not proved"
    report = survey.format_proof_result(attempt.made, options, colouriser_for(sys.stdout))
    return _Result(attempt.code, summary, report)
