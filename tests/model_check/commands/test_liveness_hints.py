"""What the commands say about a file with a ranking, a refinement and an abstract protocol."""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main

SOURCE = """
from __future__ import annotations
from ballotproof import *

class Node(Sort): ...

class Atomic(Protocol):
    done: bool
    def init(self) -> None:
        self.done = False
    @action
    def finish(self) -> None:
        self.done = True

class Barrier(Protocol):
    arrived: frozenset[Node]
    def init(self) -> None:
        self.arrived = frozenset()
    @action
    def arrive(self, n: Node) -> None:
        self.arrived = self.arrived | {n}
    @invariant
    def nodes_only(self) -> bool:
        return all(any(n == m for m in Node) for n in self.arrived)
    @refines(Atomic)
    def atomic(self) -> Atomic:
        return Atomic(done=all(n in self.arrived for n in Node))
    @eventually
    def opens(self) -> bool:
        return all(n in self.arrived for n in Node)

class BarrierProof(Barrier):
    def left(self) -> frozenset[Node]:
        return frozenset(n for n in Node if n not in self.arrived)
    def never(self, n: Node) -> bool:
        return False

PROOFS = [Proof(
    name="any", protocol=BarrierProof, of=Barrier, refinements=["atomic"],
    fairness=[weakly_fair(Barrier.arrive, each="n")], timing=["nobody leaves"],
    rankings=[Ranking(
        of=Barrier.opens, rank=BarrierProof.left, helpful={Barrier.arrive: BarrierProof.never}
    )],
    instances=[Model(name="2", protocol=BarrierProof, sizes={Node: 2})],
)]
"""


@pytest.mark.parametrize(
    ("command", "text"),
    [
        (["prove", "--bounded", "-j1"], "not the rankings or the refinements"),
        (["prove", "-j1"], "check a `Model` in `MODELS` with its sizes"),
    ],
)
def test_the_output_says_what_to_do(tmp_path: Path, command: list[str], text: str) -> None:
    (file := tmp_path / "barrier.py").write_text(SOURCE, encoding="utf-8")
    assert text in CliRunner().invoke(main, [*command, str(file)]).output


def test_a_size_for_the_abstract_protocol_names_the_one_with_that_sort(tmp_path: Path) -> None:
    (file := tmp_path / "barrier.py").write_text(SOURCE, encoding="utf-8")
    said = CliRunner().invoke(main, ["check", "--size", "Node=2", f"{file}::Atomic"]).output
    assert "name a protocol that has it: barrier.py::Barrier" in said
