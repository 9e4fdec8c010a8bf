"""A soak test: check that many simulated runs are safe and their histories linearizable.

A failing run is minimised and printed step by step.

    python -m ballotproof.impl.refine.soak --runs 500
    python -m ballotproof.impl.refine.soak --first 123 --runs 1 --journal
"""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

import click

from ...model_check.answers.phrases import pluralise
from ...model_check.observed.history.linearize import (
    Budget,
    Linearizable,
    NotLinearizable,
    linearize,
)
from ...model_check.observed.history.objects import KEY_VALUE
from ...model_check.observed.history.operation import History, Operation
from ...model_check.support.output_files import write_file
from ..host.simulator.faults import Call, Crash, Cut, Item
from ..host.simulator.minimise import minimise
from ..host.simulator.paxos import PaxosProgram
from ..host.simulator.random_decisions import Decision
from ..host.simulator.runs import KINDS, LASTING, Run, lasting, run_of
from ..host.simulator.simulator import Result, Simulator

__all__ = ["history_of", "judged", "smallest", "stalled"]

LAST_LINES = 40
NO_PROGRESS = "no progress"


def history_of(result: Result) -> History:
    """Return the history that the clients of a run observed."""
    return History.of(
        Operation(op.client, op.name, op.argument, op.called, op.returned, op.result, op.key)
        for op in result.history
    )


def judged(run: Run) -> tuple[Result, str | None]:
    """Simulate and check a run. Return its result, and what is wrong with it or None."""
    simulator = run.simulator()
    result = simulator.run()
    return result, find_violation(simulator, result)


def find_violation(simulator: Simulator, result: Result) -> str | None:
    if result.violation is not None:
        return result.violation
    if isinstance(simulator.program, PaxosProgram):
        answers = {op.result for op in result.history if op.returned is not None}
        return None if len(answers) <= 1 else f"clients were told {len(answers)} values"
    verdict = linearize(history_of(result), KEY_VALUE, Budget(2_000_000))
    match verdict:
        case Linearizable():
            return None
        case NotLinearizable():
            return f"not linearizable: {verdict.last} of client {verdict.last.client}"
        case _:
            return f"undecided: {verdict.configurations} configurations were not enough"


def stalled(run: Run) -> tuple[Result, str | None]:
    """Like :func:`judged`, and require answers to all late calls of a run with lasting faults."""
    result, wrong = judged(run)
    calls = sum(isinstance(x, Call) and x.client == 99 for x in run.plan)
    answered = sum(op.client % 1000 == 99 and op.returned is not None for op in result.history)
    if wrong is None and answered < calls:
        wrong = f"{NO_PROGRESS}: {answered} of {calls} late calls are answered"
    return result, wrong


def smallest(run: Run, most_tries: int = 1000) -> tuple[Run, str]:
    """Minimise a failing run's faults, calls and decisions. Return it with its violation."""
    whole = run.noted()
    items: Sequence[Item | Decision] = [*whole.plan, *(whole.decisions or ())]

    def fails(some: Sequence[Item | Decision]) -> bool:
        return judged(whole.again(some))[1] is not None

    found = whole.again(minimise(items, fails, most_tries))
    wrong = judged(found)[1]
    assert wrong is not None
    return found, wrong


@click.command()
@click.option("--first", default=0, show_default=True, help="The number of the first run.")
@click.option("--runs", default=500, show_default=True, help="How many.")
@click.option("--kind", type=int, help="Only runs of this kind, 0 and up.")
@click.option("--resume", type=click.Path(path_type=Path), help="A file that records the progress.")
@click.option("--journal", is_flag=True, help="Print each run step by step.")
@click.option(
    "--lasting", "is_lasting", is_flag=True, help="Require commits while a minority stays broken."
)
def main(
    first: int,
    runs: int,
    kind: int | None,
    resume: Path | None,
    journal: bool,
    is_lasting: bool = False,
) -> None:
    """Simulate clusters under fault injection, with one run for each seed."""
    kinds, make = (LASTING, lasting) if is_lasting else (KINDS, run_of)
    if kind is not None and not -len(kinds) <= kind < len(kinds):
        raise click.BadParameter(f"the kinds are 0 to {len(kinds) - 1}", param_hint="--kind")
    if resume is not None and resume.exists():
        try:
            first = int(resume.read_text(encoding="utf-8"))
        except (OSError, ValueError):
            why = f"{resume} does not hold the number of a run; name another file"
            raise click.BadParameter(why, param_hint="--resume") from None
        click.echo(f"going on with run {first}")
    begin = time.process_time()
    events, answered, called = 0, 0, 0
    seen: Counter[str] = Counter()
    faults: Counter[str] = Counter()
    for seed in range(first, first + runs):
        run = make(seed, None if kind is None else kinds[kind])
        if journal:
            for line in run.run(journal=True).journal or ():
                click.echo(line)
        result, wrong = (stalled if is_lasting else judged)(run)
        faults.update(result.faults)
        if wrong is not None and wrong.startswith(NO_PROGRESS):
            print_stall_and_exit(run, wrong)
        if wrong is not None:
            click.echo(format_disk_fault_summary(seed - first + 1, faults, int(result.lost)))
            print_minimised_failure_and_exit(run, wrong)
        events += result.events
        called += len(result.history)
        answered += sum(op.returned is not None for op in result.history)
        seen[run.kind.name] += 1
        if resume is not None and seed % 100 == 99:
            write_file(resume, f"{seed + 1}\n", is_own=True)
    spent = time.process_time() - begin
    for name, count in seen.items():
        click.echo(f"{count:>8,}  {name}")
    click.echo(
        f"{pluralise(runs, 'run')}, {first} to {first + runs - 1}: nothing is wrong. "
        f"{events:,} events, "
        f"{answered:,} of {called:,} calls answered; {spent:.1f} s, "
        f"{events / max(spent, 1e-9):,.0f} events/s"
    )
    click.echo(format_disk_fault_summary(runs, faults, 0))


def format_disk_fault_summary(runs: int, faults: Counter[str], losses: int) -> str:
    """Summarise the injected disk faults, and how often a store lost acknowledged data."""
    each = ", ".join(f"{count:,} {what}" for what, count in sorted(faults.items())) or "none"
    return f"disks: {pluralise(runs, 'run')}, {faults.total():,} faults ({each}), {losses} losses"


def print_stall_and_exit(run: Run, wrong: str) -> None:
    """Print the lasting faults of a run without progress and its end, and exit with code 13."""
    click.echo(f"run {run.seed} ({run.kind.name}): {wrong}")
    for x in run.plan:
        if isinstance(x, Crash) and x.down > run.kind.dose.ticks:
            click.echo(f"  from tick {x.at} on, server {x.node} is down")
        elif isinstance(x, Cut) and x.until > run.kind.dose.ticks:
            click.echo(f"  from tick {x.at} on, {[*x.senders]} cannot send to {[*x.receivers]}")
    told = run.run(journal=True).journal or []
    click.echo(f"its last {min(len(told), LAST_LINES)} of {len(told)} events:")
    click.echo("\n".join(told[-LAST_LINES:]))
    raise SystemExit(13)


def print_minimised_failure_and_exit(run: Run, wrong: str) -> None:
    """Print the violation with a minimised run that shows it, and exit with code 12."""
    click.echo(f"run {run.seed} ({run.kind.name}): {wrong}")
    small, wrong = smallest(run)
    click.echo(f"the smallest run that fails: {wrong}")
    for x in (*small.plan, *(small.decisions or ())):
        click.echo(f"  {x}")
    told = small.run(journal=True).journal or []
    click.echo(f"its last {min(len(told), LAST_LINES)} of {len(told)} events:")
    for line in told[-LAST_LINES:]:
        click.echo(line)
    raise SystemExit(12)


if __name__ == "__main__":
    main()
