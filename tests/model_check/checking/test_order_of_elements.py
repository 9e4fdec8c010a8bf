"""An error that depends on the order of elements is lost neither in a circuit nor in a cache."""

from __future__ import annotations

from dataclasses import fields, is_dataclass
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.ir import nodes, sorts

SPEC = """\
from ballotproof import *


class Node({base}): ...


class Late(Protocol):
    count: int
    index: int

    def init(self) -> None:
        self.count = 0
        self.index = 1

    @action
    def up(self) -> None:
        require(self.count < 1100)
        self.count += 1

    @action
    def take(self, a: Node) -> None:
        require(self.count == 1077)
        {statement}

    @invariant
    def outside(self) -> bool:
        return self.index == 1


MODELS = [Model(name="m", protocol=Late, sizes={{Node: 2}}, integers=(0, 1100))]
PROOFS = [Proof(name="p", protocol=Late, of=Late, instances=MODELS)]
"""


ANY = "require(any(n == {} or (1,)[self.index] > 0 for n in {}))"
LOOP = "for x in frozenset({{1, 8}}): require(x != {} and (1,)[self.index] > 0)"


@pytest.mark.parametrize(
    ("name", "base", "statement"),
    [
        ("second_of_an_orbit", "Sort", ANY.format("a", "Node")),
        ("sort_as_a_set", "TotalOrder", ANY.format("Node.first()", "frozenset(Node)")),
        ("loop_low", "Sort", LOOP.format(1)),
        ("loop_high", "Sort", LOOP.format(8)),
    ],
)
def test_a_bounded_proof_looks_past_a_deciding_element(tmp_path, name, base, statement) -> None:
    code, said = prove_bounded(tmp_path / f"{name}.py", base, statement)
    assert "take/defined" in said
    assert code not in (0, 70)


def test_a_bounded_proof_stops_where_the_order_is_fixed(tmp_path) -> None:
    statement = ANY.format("Node.first()", "Node")
    assert prove_bounded(tmp_path / "fixed_order.py", "TotalOrder", statement)[0] == 0


def prove_bounded(file: Path, base: str, statement: str) -> tuple[int, str]:
    file.write_text(SPEC.format(base=base, statement=statement))
    result = CliRunner().invoke(main, ["prove", "--bounded", str(file)])
    return result.exit_code, result.output


def test_only_source_locations_are_missing_from_the_text_that_cache_keys_hash() -> None:
    classes = [x for m in (nodes, sorts) for x in vars(m).values() if is_dataclass(x)]
    hidden = {f.name for x in classes for f in fields(x) if not f.repr}
    assert hidden == {"span", "float_operands", "stricter_methods", "rewritten_methods"}


MEMBERS = """\
from ballotproof import *


class Node(Sort): ...


class Quorum(QuorumOf[Node]): ...


class Members(Protocol):
    decides = Const[Node]()
    count: int

    def init(self) -> None:
        self.count = 0

    @action
    def up(self, on: bool) -> None:
        self.count = self.count + 1 if on else 0

    @action
    def take(self, q: Quorum) -> None:
        require(any({test} or 1 // (7 - self.count) > 1 for n in q))

    @invariant
    def natural(self) -> bool:
        return self.count >= 0


GIVEN = dict(quorums={{Quorum: explicit({{2, 9}})}}, constants={{"decides": {decides}}})
MODELS = [Model(name="m", protocol=Members, sizes={{Node: 9}}, **GIVEN)]
"""


@pytest.mark.parametrize("test", ["n == self.decides", "(n == self.decides and self.count > 3)"])
@pytest.mark.parametrize(("decides", "raises"), [(9, True), (2, False)])
def test_a_circuit_takes_the_members_of_a_quorum_in_order(tmp_path, test, decides, raises) -> None:
    """CPython iterates over the indices ``frozenset({1, 8})`` in descending order."""
    file = tmp_path / f"members_{decides}_{len(test)}.py"
    file.write_text(MEMBERS.format(test=test, decides=decides))
    result = CliRunner().invoke(main, ["bound", "--depth", "9", str(file)])
    assert ("BP515" in result.output, result.exit_code == 0) == (raises, not raises)
