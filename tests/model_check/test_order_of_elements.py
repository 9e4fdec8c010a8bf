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
    assert hidden == {"span", "float_operands"}
