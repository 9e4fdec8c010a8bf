"""Time plain ``check`` on bugs that lie beyond the written model, and ``bound`` on the node bases.

``python -m benchmarks.checking.deep_bugs [TARGET...]`` gives the CPU time of whole commands with an
empty cache. ``--stateright`` needs cargo. Stateright is told the least instance that has each bug,
and its compilation is not counted.
"""

from __future__ import annotations

import argparse
import shutil
import statistics
import sys
import tempfile
from pathlib import Path

from ..process import Took, ours, run

BUGS = "tests/model_check/rounds/deep_bugs.py"
MOST_S = 60
INSTANCES = {
    "Figure8": (3, 4, 1), "Longer": (3, 3, 2), "Truncating": (3, 2, 2), "Counting": (4, 1, 0),
    "Eager": (5, 2, 1),
}  # fmt: skip
"""Servers, terms and entries."""
OTHERS = ("StaleMatch", "StaleReply", "LastReport", "NoWriteBack", "ShortPromise")
BASES = (
    "raft/3-servers-2-terms",
    "paxos/3-nodes-2-ballots",
    "abd/3-replicas-2-calls",
    "lease/3-nodes-2-ticks",
)


def run_afresh(*words: str) -> Took:
    with tempfile.TemporaryDirectory() as cache:
        return ours(*words, variables={"BALLOTPROOF_CACHE": cache}, accepted=(0, 12))


def time_check(target: str, seeds: int) -> None:
    """A check that takes over ``MOST_S`` seconds is killed, and counts as a miss."""
    runs = list[Took]()
    for seed in range(seeds):
        with tempfile.TemporaryDirectory() as cache:
            words = "-m", "ballotproof", "check", target, "--seed", str(seed), "--threads", "1"
            variables = {"BALLOTPROOF_CACHE": cache}
            command, accepted = [sys.executable, *words], (0, 12, 13)
            runs.append(run(command, variables=variables, accepted=accepted, most_s=MOST_S))
    found, median_s = (
        sum("violated in" in x.output for x in runs),
        statistics.median(x.cpu_s for x in runs),
    )
    print(f"{target}: found with {found} of {seeds} seeds, {median_s:.1f} s", flush=True)


def time_stateright(seeds: int, limit_s: int) -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = shutil.copytree(
            Path(__file__).parents[1] / "peers" / "stateright", Path(name, "peer")
        )
        run(["cargo", "build", "--release", "--quiet", "--bin", "raft-bugs"], folder=folder)
        for bug, instance in INSTANCES.items():
            time_check(f"{BUGS}::{bug}", seeds)
            for mode in ("simulation", "dfs", "bfs"):
                words = map(str, (bug, *instance, mode, limit_s, 0))
                took = run(
                    [folder / "target" / "release" / "raft-bugs", *words], most_s=limit_s + 1
                )
                print(
                    f"  Stateright, {mode}: {took.output.strip() or 'nothing'}, {took.cpu_s:.2f} s",
                    flush=True,
                )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "targets", nargs="*", default=[f"{BUGS}::{x}" for x in (*INSTANCES, *OTHERS)]
    )
    parser.add_argument("--seeds", type=int, default=5)
    parser.add_argument("--stateright", type=int, metavar="SECONDS", help="its limit for each mode")
    parser.add_argument("--bound", metavar="STEPS")
    given = parser.parse_args()
    if given.stateright:
        time_stateright(given.seeds, given.stateright)
    elif given.bound:
        for base in BASES:
            took = run_afresh("bound", f"nodes.{base}", "--steps", given.bound)
            print(f"nodes.{base}: {took.cpu_s:.1f} s, {took.peak_bytes >> 20} MiB", flush=True)
    else:
        for target in given.targets:
            time_check(target, given.seeds)


if __name__ == "__main__":
    main()
