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
        require(any(n == {first} or (1,)[self.index] > 0 for n in {domain}))

    @invariant
    def outside(self) -> bool:
        return self.index == 1


MODELS = [Model(name="m", protocol=Late, sizes={{Node: 2}}, integers=(0, 1100))]
PROOFS = [Proof(name="p", protocol=Late, of=Late, instances=MODELS)]
"""


def run(file: Path, *command: str, base: str, first: str, domain: str) -> tuple[int, str]:
    file.write_text(SPEC.format(base=base, first=first, domain=domain))
    result = CliRunner().invoke(main, [*command, str(file)])
    return result.exit_code, result.output


@pytest.mark.parametrize(
    ("base", "first", "domain", "expected"),
    [
        ("Sort", "a", "Node", "take/defined"),  # Python raises, but not for the first node
        ("TotalOrder", "Node.first()", "frozenset(Node)", "take/defined"),
        ("TotalOrder", "Node.first()", "Node", "inductive on this instance"),
    ],
)
def test_a_bounded_proof_looks_past_a_deciding_element(tmp_path, base, first, domain, expected):
    file = tmp_path / f"late_{base}_{len(domain)}.py"
    code, said = run(file, "prove", "--bounded", base=base, first=first, domain=domain)
    assert expected in said
    assert code != 70
    assert (code == 0) == (expected == "inductive on this instance")


def test_only_source_locations_are_missing_from_the_text_that_cache_keys_hash() -> None:
    classes = [x for m in (nodes, sorts) for x in vars(m).values() if is_dataclass(x)]
    hidden = {f.name for x in classes for f in fields(x) if not f.repr}
    assert hidden == {"span", "float_operands"}
