"""Beside Spin with its reduction, Rumur and Stateright: wall time from the text to the verdict.

Each has one claim, no symmetry, and all processors if it takes them unasked, which Spin does not.
Compiling the model counts, but for Stateright: its example ``2pc`` is built beforehand, by
``cargo install stateright --version 0.31.0 --example 2pc``, and found on the PATH. A row also
gives the ratio without the peer's compilation. Ours is a fresh installation with an empty cache.
"""

from __future__ import annotations

import json
import platform
import re
import shutil
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ..installation import first_run
from ..process import Failed, Took, run
from ..row import TUNED, Row, Settings
from ..spread import Spread
from . import spin

__all__ = ["beside_rumur", "beside_spin", "beside_stateright"]

PEERS = Path(__file__).parents[1] / "peers"

OURS = {
    "filter": ("benchmarks/checking/models/filter_lock.py", "Id", "exclusion"),
    "philosophers": ("benchmarks/checking/models/philosophers.py", "Seat", "no_fork_shared"),
    "two_phase": ("commit.two_phase/3-resource-managers", "ResourceManager", "agreement"),
    "paxos": ("paxos.single_decree/3-acceptors-2-ballots", "Ballot", "agreement"),
}
"""By the name of the peers' files: our target, the sort that is sized, the claim."""


@dataclass(frozen=True)
class Checked:
    """Distinct states, and the seconds of all commands that it took, and of the last one."""

    states: int
    wall_s: float
    cpu_s: float
    last_wall_s: float

    @staticmethod
    def of(pattern: str, commands: Sequence[Took]) -> Checked:
        """**Errors** Failed unless the last command tells its states in these words."""
        said = re.search(pattern, commands[-1].output, re.DOTALL)
        if said is None:
            raise Failed(f"a peer did not end as it should:\n{commands[-1].output[-2000:]}")
        wall_s, cpu_s = sum(x.wall_s for x in commands), sum(x.cpu_s for x in commands)
        return Checked(int(said[1]), wall_s, cpu_s, commands[-1].wall_s)


def by_ours(name: str, size: int) -> Checked:
    target, sort, claim = OURS[name]
    took = first_run(
        "check", target, f"--size={sort}={size}", f"--property={claim}", "--engine=native",
        "--no-symmetry", "--json",
    )  # fmt: skip
    states = json.loads(took.output)["models"][0]["states"]
    return Checked(states, took.wall_s, took.cpu_s, took.wall_s)


def by_spin(name: str, size: int, *, reduced: bool = True) -> Checked:
    """Without its reduction it merges no statements either, so that its states are ours."""
    plain = ([], []) if reduced else (["-o1", "-o3"], ["-DNOREDUCE"])
    commands: list[list[str | Path]] = [
        ["spin", f"-DN={size}", f"-DBALLOTS={size}", *plain[0], "-a", PEERS / f"{name}.pml"],
        ["gcc", "-O2", "-w", "-DSAFETY", "-DMEMLIM=8000", *plain[1], "-o", "pan", "pan.c"],
        ["./pan", "-n", "-b", "-m1000000", "-w24"],
    ]
    with tempfile.TemporaryDirectory(prefix="ballotproof-spin-") as folder:
        took = [run(command, folder=Path(folder)) for command in commands]
    return Checked.of(r"errors: 0\s+(\d+) states, stored", took)


def by_rumur(name: str, size: int) -> Checked:
    machine = ["-march=native", "-mcx16"] if platform.machine() == "x86_64" else []
    commands = [
        ["rumur", "--deadlock-detection", "off", "--output", "model.c", "model.m"],
        ["gcc", "-std=c11", "-O3", *machine, "-o", "model", "model.c", "-lpthread", "-latomic"],
        ["./model"],
    ]
    with tempfile.TemporaryDirectory(prefix="ballotproof-rumur-") as folder:
        text = (PEERS / f"{name}.m").read_text(encoding="utf-8")
        Path(folder, "model.m").write_text(f"const N: {size};\n{text}", encoding="utf-8")
        took = [run(command, folder=Path(folder)) for command in commands]
    return Checked.of(r"No error found.*\s(\d+) states,", took)


def by_stateright(name: str, size: int) -> Checked:
    assert name == "two_phase"
    return Checked.of(r"Done\. states=\d+, unique=(\d+)", [run(["2pc", "check", str(size)])])


def agreed(name: str, mine: Checked, theirs: Checked) -> None:
    if mine.states != theirs.states:
        raise Failed(f"{name}: {mine.states:,} and {theirs.states:,} states are different systems")


def race(
    peer: str, by: Callable[[str, int], Checked], name: str, size: int, settings: Settings
) -> Row:
    """In turns, so that whatever else the machine does meets both."""
    pairs = [(by_ours(name, size), by(name, size)) for _ in range(settings.repeats)]
    mine, theirs = pairs[0]
    if by is not by_spin:
        agreed(name, mine, theirs)
    wall = Spread(tuple(b.wall_s / a.wall_s for a, b in pairs))
    cpu = Spread(tuple(b.cpu_s / a.cpu_s for a, b in pairs))
    bare = Spread(tuple(b.last_wall_s / a.wall_s for a, b in pairs))
    return Row(
        f"{name} of size {size}, {mine.states:,} states ({TUNED}), text to verdict, beside {peer}",
        f"{wall.shown(1, 'times')} in wall time, {cpu.median:.1f} in CPU time; "
        f"{bare.median:.1f} in wall time without its compilation",
        "3 times",
        "10 times",
        f"it visits {theirs.states:,}" if mine.states != theirs.states else "",
    )


def beside_spin(settings: Settings) -> list[Row]:
    if not spin.found():
        return [Row("beside Spin", "not measured: needs spin and gcc")]
    for name in ("filter", "paxos"):
        agreed(name, by_ours(name, 3), by_spin(name, 3, reduced=False))
    return [race("Spin with its reduction", by_spin, x, 4, settings) for x in ("filter", "paxos")]


def beside_rumur(settings: Settings) -> list[Row]:
    if not (shutil.which("rumur") and shutil.which("gcc")):
        return [Row("beside Rumur", "not measured: needs rumur and gcc")]
    return [
        race("Rumur", by_rumur, *x, settings)
        for x in (("philosophers", 8), ("filter", 4), ("two_phase", 8))
    ]


def beside_stateright(settings: Settings) -> list[Row]:
    if not shutil.which("2pc"):
        how = "cargo install stateright --version 0.31.0 --example 2pc"
        return [Row("beside Stateright", f"not measured: needs `{how}`")]
    return [race("Stateright's own example", by_stateright, "two_phase", 9, settings)]
