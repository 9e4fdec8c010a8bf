"""Time the sampling of node code, and whole checks, beside an earlier release.

``python -m benchmarks.checking.sampling PYTHON [ROW...]`` takes the interpreter of an environment
that has the other release. The two run in turn, each with an empty cache.
"""

from __future__ import annotations

import argparse
import statistics
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from ..process import ROOT, Took, run

LOGS = ROOT / "benchmarks" / "proving" / "inference_fresh" / "logs"
CORRECT = (
    "variant_raft_noop_notice", "variant_paxos_thrifty", "variant_raft_observers",
    "variant_paxos_early_learn", "variant_raft_sticky_prevote",
)  # fmt: skip
SAMPLED = ("nodes.raft/3-servers-2-terms", str(LOGS / "multi_paxos.py"), "nodes.lease")
WORK = 1_000_000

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


def run_afresh(python: str, *words: str) -> Took:
    with tempfile.TemporaryDirectory() as folder:
        variables = {"BALLOTPROOF_CACHE": folder}
        command = [python, *words]
        return run(command, folder=Path(folder), variables=variables, accepted=(0, 12))


def check(python: str, file: Path, *options: str) -> Took:
    """A copy keeps the file apart from this checkout's package."""
    with tempfile.TemporaryDirectory() as folder:
        (copy := Path(folder, file.name)).write_bytes(file.read_bytes())
        return run_afresh(python, "-m", "ballotproof", "check", str(copy), *options)


def compare(
    names: Sequence[str], measure: Callable[[str, str], float], peer: str, *, is_time: bool
) -> None:
    ratios, unit = list[float](), "CPU seconds" if is_time else "steps a second"
    for name in names:
        own, other = (measure(x, name) for x in (sys.executable, peer))
        ratios.append(other / own if is_time else own / other)
        print(f"{Path(name).name}: {own:,.1f} {unit}, beside {other:,.1f}", flush=True)
    print(f"median: {statistics.median(ratios):.1f} times as fast", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("peer")
    parser.add_argument("rows", nargs="*", default=["steps", "python", "correct", "bugs", "cores"])
    parser.add_argument("--first", type=int, help="the number of inputs to take from each row")
    given = parser.parse_args()

    def steps_per_s(is_translated: bool) -> Callable[[str, str], float]:
        arguments = str(is_translated), str(WORK if is_translated else WORK // 4)
        return lambda python, x: float(run_afresh(python, "-c", ONE_SHARD, x, *arguments).output)

    def cpu_s(python: str, file: str) -> float:
        return check(python, Path(file), "--threads", "1").cpu_s

    bugs = sorted((ROOT / "tests" / "data" / "deep_bugs").glob("*.py"))
    rows = {
        "steps": (SAMPLED, steps_per_s(is_translated=True), False),
        "python": (SAMPLED, steps_per_s(is_translated=False), False),
        "correct": ([str(LOGS / f"{x}.py") for x in CORRECT], cpu_s, True),
        "bugs": ([*map(str, bugs)], cpu_s, True),
    }
    for row in given.rows:
        if row == "cores":
            options = "--effort", "10", "--property", "state_machine_safety", "--threads"
            one, two = (check(sys.executable, LOGS / f"{CORRECT[0]}.py", *options, x) for x in "12")
            print(f"two cores: {two.wall_s:.1f} s, beside {one.wall_s:.1f} s on one")
        else:
            names, measure, is_time = rows[row]
            compare(names[: given.first], measure, given.peer, is_time=is_time)


if __name__ == "__main__":
    main()
