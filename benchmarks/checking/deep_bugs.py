"""Time plain ``check`` on bugs that lie beyond the written model, and ``bound`` on the node bases.

``python -m benchmarks.checking.deep_bugs [TARGET...]`` gives the CPU time of whole commands with an
empty cache. ``--stateright`` needs cargo. Stateright is told the least instance that has each bug,
and its compilation is not counted. ``--edits`` counts its incremental build too.
"""

from __future__ import annotations

import argparse
import shutil
import statistics
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from ..process import ROOT, Took, ours, run

BUGS = "tests/model_check/rounds/deep_bugs.py"
MOST_S = 60
INSTANCES = {
    "Figure8": (3, 4, 1), "Longer": (3, 3, 2), "Truncating": (3, 2, 2), "Counting": (4, 1, 0),
    "Eager": (5, 2, 1),
}  # fmt: skip
"""Servers, terms and entries."""
BUILD = ("cargo", "build", "--release", "--quiet", "--bin", "raft-bugs")
MODES, FOUND = ("simulation", "dfs", "bfs"), "violated"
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


@contextmanager
def building_stateright() -> Iterator[Path]:
    """Yield a copy of the crate, with all its dependencies compiled."""
    with tempfile.TemporaryDirectory() as name:
        folder = shutil.copytree(ROOT / "benchmarks" / "peers" / "stateright", Path(name, "peer"))
        run(BUILD, folder=folder)
        yield folder


def search_with_stateright(folder: Path, bug: str, mode: str, limit_s: int) -> Took:
    words = map(str, (bug, *INSTANCES[bug], mode, limit_s, 0))
    return run([folder / "target" / "release" / "raft-bugs", *words], most_s=limit_s + 1)


def time_stateright(seeds: int, limit_s: int) -> None:
    with building_stateright() as folder:
        for bug in INSTANCES:
            time_check(f"{BUGS}::{bug}", seeds)
            for mode in MODES:
                took = search_with_stateright(folder, bug, mode, limit_s)
                said = took.output.strip() or "nothing"
                print(f"  Stateright, {mode}: {said}, {took.cpu_s:.2f} s", flush=True)


def time_edits(limit_s: int) -> None:
    """Time the way from the edit of one handler to the verdict. Both tools have checked another
    text before, and keep their caches. Stateright is counted with its best search."""
    with building_stateright() as folder, tempfile.TemporaryDirectory() as cache:

        def check(bug: str) -> Took:
            words = "check", f"{BUGS}::{bug}", "--threads", "1"
            return ours(*words, variables={"BALLOTPROOF_CACHE": cache}, accepted=(12,))

        check(OTHERS[0])
        source = folder / "src" / "bin" / "raft-bugs.rs"
        text = source.read_text(encoding="utf-8")
        for bug in INSTANCES:
            switch = f"self.bug == Bug::{bug}"
            assert switch in text
            source.write_text(text.replace(switch, "true"), encoding="utf-8")
            build_s = run(BUILD, folder=folder).cpu_s
            searches = (search_with_stateright(folder, bug, x, limit_s) for x in MODES)
            found = [x.cpu_s for x in searches if FOUND in x.output]
            result = f"{build_s + min(found):.1f} s" if found else "not found"
            print(
                f"{bug}: {check(bug).cpu_s:.1f} s; Stateright: {result}, "
                f"with a build of {build_s:.1f} s",
                flush=True,
            )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "targets", nargs="*", default=[f"{BUGS}::{x}" for x in (*INSTANCES, *OTHERS)]
    )
    parser.add_argument("--seeds", type=int, default=5)
    parser.add_argument("--stateright", type=int, metavar="SECONDS", help="its limit for each mode")
    parser.add_argument("--edits", type=int, metavar="SECONDS", help="the same, after an edit")
    parser.add_argument("--bound", metavar="STEPS")
    given = parser.parse_args()
    if given.stateright:
        time_stateright(given.seeds, given.stateright)
    elif given.edits:
        time_edits(given.edits)
    elif given.bound:
        for base in BASES:
            took = run_afresh("bound", f"nodes.{base}", "--steps", given.bound)
            print(f"nodes.{base}: {took.cpu_s:.1f} s, {took.peak_bytes >> 20} MiB", flush=True)
    else:
        for target in given.targets:
            time_check(target, given.seeds)


if __name__ == "__main__":
    main()
