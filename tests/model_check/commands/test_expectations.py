"""An expectation that is not met is never green, and a verdict names only what was checked."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main

COUNTER = """\
from ballotproof import *

class Node(Sort): ...

class Counter(Protocol):
    count: int

    def init(self) -> None:
        self.count = 0

    @assumption
    def few(self) -> bool:
        return len(Node) < 3

    @action
    def step(self, n: Node) -> None:
        self.count = (self.count + 1) % 3

    @invariant
    def small(self) -> bool:
        return self.count < 2

MODELS = [Model(name="one", protocol=Counter, sizes={{Node: 1}}, {model})]
"""


@pytest.mark.parametrize(
    ("command", "model", "code", "said"),
    [
        ("check", 'expect=Violated("small", steps=2)', 0, "as expected"),
        ("check", 'expect=Violated("small", cycle=2)', 1, "has no cycle"),
        ("check --search dfs", 'expect=Violated("small", cycle=0)', 1, "has no cycle"),
        ("bound --depth 1", 'expect=AssumptionFails("few")', 1, "assumption few false"),
        ("check --details", "properties=[]", 15, "Node=1; no properties"),
        ("check --details", "properties=[], deadlock=True", 15, "Node=1; only deadlock"),
        ("bound", "properties=[], deadlock=True", 14, "steps; no properties"),
    ],
)
def test_the_verdict(tmp_path: Path, command: str, model: str, code: int, said: str) -> None:
    file = tmp_path / "counter.py"
    file.write_text(COUNTER.format(model=model))
    result = CliRunner().invoke(main, [*command.split(), str(file)])
    assert (result.exit_code, said in result.output) == (code, True), result.output
