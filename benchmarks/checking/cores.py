"""States a second on the real Raft core, beside the interpreted explorer of an earlier checkout.

``python -m benchmarks.cores CHECKOUT`` takes about two minutes. Both search three servers as in
Figure 2, with two terms, a crash, and a network that repeats messages. They count different states:
the explorer also crashes between effects, and checks a refinement where `check` checks invariants.
Each rate is that of a whole command on one thread, in CPU time, unless its row says otherwise.
"""

from __future__ import annotations

import argparse
import re
import sys
import tempfile
from pathlib import Path

from ..process import BYTECODE, ours, run

FIGURE_2 = "--const in_flight=0"
FEATURES = "--const pre_vote=True --const check_quorum=True --const window=2 --const max_requests=1"


def check_cpu_s(options: str, states: int, cache: str) -> float:
    command = f"check impl.raft/figure-2-3-servers-2-terms --threads 1 --max-states {states}"
    took = ours(
        *command.split(), *options.split(), variables={"BALLOTPROOF_CACHE": cache}, accepted=(20,)
    )
    assert f"{states:,} states" in took.output, took.output
    return took.cpu_s


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("--states", type=int, default=20_000_000, help="the explorer gets a tenth")
    given = parser.parse_args()
    states = given.states
    took = run(
        [sys.executable, "-m", "ballotproof.impl.refine.conform", "--deep", str(states // 10)],
        variables={"PYTHONPATH": str(given.checkout.resolve() / "src"), BYTECODE: ""},
    )
    if not (found := re.search(r"([\d,]+) worlds.*all explained", took.output)):
        raise SystemExit(f"{given.checkout} has no interpreted explorer")
    worlds = int(found[1].replace(",", ""))

    def report(name: str, count: int, cpu_s: float) -> None:
        rate = count / cpu_s
        ratio = rate * took.cpu_s / worlds
        print(f"| {name} | {count:,} | {cpu_s:.1f} | {rate:,.0f} | {ratio:.1f} |", flush=True)

    print("| search | states | CPU s | states a second | ratio |\n| --- | --- | --- | --- | --- |")
    report("the explorer", worlds, took.cpu_s)
    with tempfile.TemporaryDirectory() as cache:
        report("`check`, empty cache", states, check_cpu_s(FIGURE_2, states, cache))
        spent_s = check_cpu_s(FIGURE_2, states, cache) - check_cpu_s(FIGURE_2, 1000, cache)
        report("without reading and compiling", states - 1000, spent_s)
        spent_s = check_cpu_s(f"{FIGURE_2} {FEATURES}", states // 2, cache)
        report("features combined, empty cache", states // 2, spent_s)


if __name__ == "__main__":
    main()
