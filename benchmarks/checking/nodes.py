"""The reduced search of node code: whole commands with an empty cache, on one thread, in CPU time.

``python -m benchmarks.nodes`` takes a minute, and ``--all`` adds the slow models.
``--stateright`` needs cargo, and takes a quarter of an hour. Stateright's compilation is not
counted, and it uses its symmetry reduction where the nodes have no order.
"""

from __future__ import annotations

import argparse
import re
import shutil
import tempfile
from pathlib import Path
from typing import NamedTuple

from ..process import Took, ours, run

HERE = Path(__file__).parent
TARGETS = (
    "nodes.paxos/3-nodes-2-ballots --const max_ballots=3",
    "benchmarks/checking/models/node_classes/lean_raft.py",
    "impl.paxos.real/single-decree-3-servers-2-ballots",
    "impl.paxos.real/multi-paxos-3-servers-2-ballots",
    "impl.raft.real/figure-2-3-servers",
)
FEATURES = ("three-terms", "pre-vote", "pipelining", "snapshots", "membership")
SLOW = (
    "nodes.paxos/3-nodes-2-ballots --const max_ballots=4",
    *(f"impl.raft.real/{x}-3-servers" for x in FEATURES),
)


class Twin(NamedTuple):
    """A protocol that both tools have, the constant that bounds it, and two pairs of a number of
    nodes and a bound. Without reductions, both must count the same states for the ``small`` one."""

    name: str
    constant: str
    small: tuple[int, int]
    large: tuple[int, int]


TWINS = (
    Twin("paxos", "BALLOTS", (2, 2), (3, 2)),
    Twin("raft", "TERMS", (2, 3), (3, 3)),
    Twin("abd", "CALLS", (2, 1), (3, 1)),
    Twin("mutex", "TICKETS", (3, 2), (4, 3)),
)


def check(*arguments: str, threads: int = 1) -> Took:
    with tempfile.TemporaryDirectory() as cache:
        options = "--no-grow", f"--threads={threads}"
        return ours("check", *arguments, *options, variables={"BALLOTPROOF_CACHE": cache})


def count_states(took: Took) -> int:
    return int(re.findall(r"(\d[\d,]*) states\b(?!/)", took.output)[-1].replace(",", ""))


def compare_twin(twin: Twin, folder: Path, most_s: float) -> None:
    program = folder / "target" / "release" / f"lean-{twin.name}"
    text = (HERE / "models" / "node_classes" / f"lean_{twin.name}.py").read_text(encoding="utf-8")

    def check_size(nodes: int, bound: int, *options: str) -> Took:
        sized = re.sub(rf"(?m)^{twin.constant} = \d+", f"{twin.constant} = {bound}", text)
        (file := folder / "twin.py").write_text(sized, encoding="utf-8")
        return check(str(file), f"--size=Id={nodes}", *options)

    exact = (
        run([program, *map(str, twin.small), "exact"]),
        check_size(*twin.small, "--full", "--no-symmetry"),
    )
    assert count_states(exact[0]) == count_states(exact[1]), exact
    mine, theirs = check_size(*twin.large), run([program, *map(str, twin.large)], most_s=most_s)
    over = "" if theirs.output else "over "
    times = f"{mine.cpu_s:.1f} | {over}{theirs.cpu_s:.0f} | {over}{theirs.cpu_s / mine.cpu_s:.0f}"
    print(f"| {twin.name} | {twin.large} | {times} |", flush=True)


def compare_with_stateright(most_s: float) -> None:
    print("| protocol | nodes, bound | CPU s | Stateright | ratio |\n" + "| --- " * 5 + "|")
    with tempfile.TemporaryDirectory() as name:
        folder = shutil.copytree(HERE.parent / "peers" / "stateright", Path(name, "peer"))
        run(["cargo", "build", "--release", "--quiet"], folder=folder)
        for twin in TWINS:
            compare_twin(twin, folder, most_s)


def compare_cores(count: int) -> None:
    for target in (TARGETS[0], *(f"impl.raft.real/{x}-3-servers" for x in FEATURES[:3])):
        one, many = (check(*target.split(), threads=x) for x in (1, count))
        assert count_states(one) == count_states(many), (one, many)
        print(f"{target}: {one.wall_s:.1f} s, speed-up {one.wall_s / many.wall_s:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--all", action="store_true", help="also the slow models")
    parser.add_argument(
        "--stateright",
        type=float,
        nargs="?",
        const=300,
        metavar="SECONDS",
        help="its limit for each",
    )
    parser.add_argument("--cores", type=int, help="compare the wall time with that on one core")
    given = parser.parse_args()
    if given.stateright:
        compare_with_stateright(given.stateright)
    elif given.cores:
        compare_cores(given.cores)
    else:
        print("| target | reduced states | CPU s | MiB |\n| --- | --- | --- | --- |")
        for target in (*TARGETS, *SLOW) if given.all else TARGETS:
            took = check(*target.split())
            cost = f"{took.cpu_s:.1f} | {took.peak_bytes >> 20:,}"
            print(f"| `{target}` | {count_states(took):,} | {cost} |", flush=True)


if __name__ == "__main__":
    main()
