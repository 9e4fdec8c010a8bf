"""The reduced search of node code: whole commands with an empty cache, on one thread, in CPU time.

``python -m benchmarks.nodes`` takes about two minutes, and ``--all`` adds the slow models of the
Raft core. With cargo, the Paxos is also searched by Stateright, whose compilation is not counted.
"""

from __future__ import annotations

import argparse
import re
import shutil
import tempfile
from pathlib import Path

from ..process import Took, ours, run

HERE = Path(__file__).parent
PAXOS = "benchmarks/checking/models/node_classes/lean_paxos.py"
PAXOS_STATES = 7_846_056
"""What ``check --full --no-symmetry`` counts. Stateright has to count the same."""
TARGETS = (
    "benchmarks/checking/models/node_classes/lean_raft.py",
    "impl.paxos.real/single-decree-3-servers-2-ballots",
    "impl.paxos.real/multi-paxos-3-servers-2-ballots",
    "impl.raft.real/figure-2-3-servers",
)
SLOW = ("three-terms", "pre-vote", "pipelining", "snapshots", "membership")


def check(target: str) -> Took:
    with tempfile.TemporaryDirectory() as cache:
        took = ours("check", target, "--threads", "1", variables={"BALLOTPROOF_CACHE": cache})
    states = re.findall(r"([\d,]+) states,", took.output)[-1]
    print(f"| `{target}` | {states} | {took.cpu_s:.1f} | {took.peak_bytes >> 20:,} |", flush=True)
    return took


def search_with_stateright() -> Took:
    with tempfile.TemporaryDirectory() as name:
        folder = shutil.copytree(HERE.parent / "peers" / "stateright", Path(name, "peer"))
        run(["cargo", "build", "--release", "--quiet"], folder=folder)
        took = run([folder / "target" / "release" / "lean-paxos"])
    assert took.output.split()[0] == str(PAXOS_STATES), took.output
    return took


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--all", action="store_true", help="also the slow models")
    slow = [f"impl.raft.real/{x}-3-servers" for x in SLOW] * parser.parse_args().all
    print("| target | reduced states | CPU s | MiB |\n| --- | --- | --- | --- |")
    theirs = search_with_stateright() if shutil.which("cargo") else None
    mine = check(PAXOS)
    for target in (*TARGETS, *slow):
        check(target)
    if theirs is not None:
        ratio = theirs.cpu_s / mine.cpu_s
        print(
            f"\nStateright searches that Paxos in {theirs.cpu_s:.0f} s: {ratio:.0f} times as long."
        )


if __name__ == "__main__":
    main()
