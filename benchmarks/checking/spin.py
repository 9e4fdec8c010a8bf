"""Spin, where it is installed, with the system's C compiler."""

from __future__ import annotations

import re
import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path

from ..process import Failed, run

__all__ = ["Explored", "explored", "found", "verify"]

MODEL = Path(__file__).parents[1] / "peers" / "paxos.pml"
STORED = re.compile(r"^\s*(\d+) states, stored", re.MULTILINE)
TRANSITIONS = re.compile(r"^\s*([\d.e+]+) transitions", re.MULTILINE)  # rounded from 1e8 on
DEPTH = re.compile(r"depth reached (\d+), errors: 0")


@dataclass(frozen=True)
class Explored:
    """What a verifier found. ``transitions`` leaves out the one that Spin counts for the initial
    state, ``depth`` counts states. **Units** ``cpu_s`` of the verifier alone, without its making;
    ``compile_cpu_s`` of generating and compiling it.
    """

    states: int
    transitions: int
    depth: int
    cpu_s: float
    wall_s: float
    peak_bytes: int
    compile_cpu_s: float


def found() -> bool:
    return shutil.which("spin") is not None and shutil.which("gcc") is not None


def explored(ballots: int, *, breadth_first: bool = False) -> Explored:
    """Search Paxos with this many ballots."""
    bits = 25 if ballots > 3 else 20
    return verify("paxos", {"BALLOTS": ballots}, table_bits=bits, breadth_first=breadth_first)


def verify(
    model: str, sizes: dict[str, int], *, table_bits: int = 20, breadth_first: bool = False
) -> Explored:
    """Make the verifier for a model in ``peers``, and run it to the end.

    Depth first is what Spin does best. Breadth first finds the depth that we count.
    """
    with tempfile.TemporaryDirectory(prefix="ballotproof-spin-") as name:
        folder = Path(name)
        defined = [f"-D{macro}={size}" for macro, size in sizes.items()]
        generated = run(["spin", *defined, "-a", MODEL.with_stem(model)], folder=folder)
        how = ["-DBFS"] if breadth_first else []
        options = ["-O2", "-w", "-DSAFETY", "-DNOREDUCE", "-DMEMLIM=8000", *how]
        compiled = run(["gcc", *options, "-o", "pan", "pan.c"], folder=folder)
        places = [] if breadth_first else ["-m1000000", f"-w{table_bits}"]
        took = run([folder / "pan", "-n", *places], folder=folder)
        numbers = [x.search(took.output) for x in (STORED, TRANSITIONS, DEPTH)]
        states, transitions, depth = (int(float(m[1])) if m else -1 for m in numbers)
        if -1 in (states, transitions, depth):
            raise Failed(f"Spin did not end as it should:\n{took.output[-2000:]}")
        compile_s = generated.cpu_s + compiled.cpu_s
        return Explored(
            states, transitions - 1, depth + 1, took.cpu_s, took.wall_s, took.peak_bytes, compile_s
        )
