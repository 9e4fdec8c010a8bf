"""Time the sampling of node code, and whole checks, beside an earlier release.

``python -m benchmarks.checking.sampling PYTHON [ROW...]`` takes the interpreter of an environment
that has the other release. The two run in turn, each with an empty cache. It needs Linux.
"""

from __future__ import annotations

import argparse
import os
import re
import statistics
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from ..process import BYTECODE, ROOT, Failed, Took, run

LOGS = ROOT / "benchmarks/trials/inference_fresh/logs"
CORRECT = (
    "variant_raft_noop_notice", "variant_paxos_thrifty", "variant_raft_observers",
    "variant_paxos_early_learn", "variant_raft_forward_transfer",
)  # fmt: skip
SAMPLED = ("nodes.raft/3-servers-2-terms", str(LOGS / "multi_paxos.py"), "nodes.lease")
FOUR_BALLOTS = "nodes.paxos/3-nodes-2-ballots --const max_ballots=4"
WORK = 1_000_000
MOST_S = 60
"""A bug that is not reported within this time counts as not found."""
TIMES = re.compile(r"(?m)^\d+/\d+ .*\n|, [\d.]+ s$|/\S+/")
"""What may differ between two reports: lines of progress, durations and temporary folders."""

Measure = Callable[[str, str], float | None]
"""Takes an interpreter and an input."""

ONE_SHARD = """
import sys, time
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.rounds.campaign import Campaign, Shard
campaign = Campaign([find_models(sys.argv[1])[-1].model], is_translated=sys.argv[2] == "True")
campaign.search_shard(Shard(0, 5, 0, 100, 0))
start_s = time.process_time()
steps = campaign.search_shard(Shard(0, 5, 0, int(sys.argv[3]), 0)).steps
print(steps / (time.process_time() - start_s))
"""
"""It uses only what both releases have. A step is a delivery or a stimulus that has an effect."""


@contextmanager
def on_cores(count: int) -> Iterator[None]:
    """Confine the commands of the block. ``--threads 1`` would also choose another engine."""
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, sorted(allowed)[:count])
    try:
        yield
    finally:
        os.sched_setaffinity(0, allowed)


def run_afresh(python: str, *words: str, most_s: float | None = None, until: str = "") -> Took:
    with tempfile.TemporaryDirectory() as folder:
        return run(
            [python, *words],
            folder=Path(folder),
            variables={"BALLOTPROOF_CACHE": folder, BYTECODE: ""},
            accepted=(0, 12, 13),
            most_s=most_s,
            until=until,
        )


def check(
    python: str, file: Path, *options: str, most_s: float | None = None, until: str = ""
) -> Took:
    """A copy keeps the file apart from this checkout's package."""
    with tempfile.TemporaryDirectory() as folder:
        (copy := Path(folder, file.name)).write_bytes(file.read_bytes())
        words = "-m", "ballotproof", "check", str(copy), *options
        return run_afresh(python, *words, most_s=most_s, until=until)


def count_steps_per_s(python: str, target: str, *, is_translated: bool) -> float:
    work = WORK if is_translated else WORK // 4
    return float(run_afresh(python, "-c", ONE_SHARD, target, str(is_translated), str(work)).output)


def time_pass(python: str, file: str) -> float:
    took = check(python, Path(file))
    if "violated" in took.output:
        raise Failed(f"{file} does not pass:\n{took.output[-2000:]}")
    return took.cpu_s


def time_first_answer(python: str, file: str) -> float:
    """The other release may have no first answer, so its whole check is timed."""
    if python != sys.executable:
        return time_pass(python, file)
    took = check(python, Path(file), "--details", until="so far: ")
    if "so far: " not in took.output:
        raise Failed(f"{file} gets no first answer:\n{took.output[-2000:]}")
    return took.wall_s  # on one core; a killed command does not report the time of its children


def time_failure(python: str, file: str) -> float | None:
    took = check(python, Path(file), most_s=MOST_S)
    return took.cpu_s if "violated in" in took.output else None


def time_complete_search(python: str, target: str) -> float:
    return run_afresh(python, "-m", "ballotproof", "check", *target.split()).cpu_s


def compare(names: Sequence[str], measure: Measure, peer: str, *, is_time: bool) -> None:
    """The median is over the inputs for which both releases have a figure."""
    ratios, unit = list[float](), "CPU seconds" if is_time else "steps a second"
    for name in names:
        own, other = (measure(x, name) for x in (sys.executable, peer))
        if own is not None and other is not None:
            ratios.append(other / own if is_time else own / other)
        shown = ["not found" if x is None else f"{x:,.1f}" for x in (own, other)]
        print(f"{Path(name).name}: {shown[0]}, beside {shown[1]} ({unit})", flush=True)
    if ratios:
        print(f"median: {statistics.median(ratios):.1f} times as fast", flush=True)


def compare_cores(effort: float) -> None:
    measure = partial(check, sys.executable, LOGS / f"{CORRECT[1]}.py", "--effort", f"{effort:g}")
    with on_cores(1):
        one = measure()
    with on_cores(2):
        two = measure()
    if TIMES.sub("", one.output) != TIMES.sub("", two.output):
        raise Failed(f"the reports differ:\n{one.output}\n{two.output}")
    print(f"one core: {one.wall_s:.1f} s, with {one.cpu_s:.1f} CPU seconds")
    print(f"two cores: {two.wall_s:.1f} s, with {two.cpu_s:.1f} CPU seconds")
    print(f"{one.wall_s / two.wall_s:.2f} times as fast")


def main() -> None:
    bugs = sorted((ROOT / "tests" / "data" / "deep_bugs").glob("*.py"))
    rows: dict[str, tuple[Sequence[str], Measure, bool]] = {
        "steps": (SAMPLED, partial(count_steps_per_s, is_translated=True), False),
        "python": (SAMPLED, partial(count_steps_per_s, is_translated=False), False),
        "first": ([str(LOGS / f"{x}.py") for x in CORRECT], time_first_answer, True),
        "correct": ([str(LOGS / f"{x}.py") for x in CORRECT], time_pass, True),
        "bugs": ([*map(str, bugs)], time_failure, True),
        "complete": ([FOUR_BALLOTS], time_complete_search, True),
    }
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("peer")
    parser.add_argument("rows", nargs="*", help=f"of {', '.join(rows)} and cores; by default all")
    parser.add_argument("--first", type=int, help="the number of inputs to take from each row")
    parser.add_argument("--every", type=int, default=1, metavar="N", help="take each Nth input")
    parser.add_argument("--effort", type=float, default=10, help="of the row `cores`")
    given = parser.parse_args()
    if unknown := {*given.rows} - {*rows, "cores"}:
        parser.error(f"there is no row {min(unknown)}")
    for row in given.rows or [*rows, "cores"]:
        if row == "cores":
            compare_cores(given.effort)
        else:
            names, measure, is_time = rows[row]
            with on_cores(1):
                compare(names[:: given.every][: given.first], measure, given.peer, is_time=is_time)


if __name__ == "__main__":
    main()
