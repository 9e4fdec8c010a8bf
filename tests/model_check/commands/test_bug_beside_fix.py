"""A file without MODELS that has a protocol with a bug, and a subclass with the fix."""

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main

TEXT = """
from ballotproof.spec.lang import *

class Node(Sort): ...

class Lock(Protocol):
    holders: list[Node]

    def init(self) -> None:
        self.holders = []

    def may_take(self, node: Node) -> bool:
        return node not in self.holders

    @action
    def take(self, node: Node) -> None:
        require(self.may_take(node))
        self.holders.append(node)

    @invariant
    def exclusive(self) -> bool:
        for node in self.holders:
            if node != self.holders[0]:
                return False
        return True

class Fixed(Lock):
    def may_take(self, node: Node) -> bool:
        return not self.holders
"""


def run(*arguments):
    return CliRunner().invoke(main, list(arguments))


@pytest.fixture
def file(tmp_path):
    (tmp_path / "bug_and_fix.py").write_text(TEXT, encoding="utf-8")
    return str(tmp_path / "bug_and_fix.py")


@pytest.mark.parametrize("command", ["check", "simulate", "bound"])
def test_a_command_takes_the_base_too(file, command):
    assert "Lock/as-given" in (both := run(command, file, "--size", "Node=2", "--details")).output
    assert both.exit_code == 12
    assert run(command, f"{file}::Fixed", "--size", "Node=2").exit_code != 12


def test_an_invariant_that_returns_early_is_vacuous_only_if_its_loop_is_empty(file, tmp_path):
    assert run("check", f"{file}::Fixed", "--size", "Node=2", "--strict").exit_code == 0
    idle = tmp_path / "idle.py"
    idle.write_text(TEXT.replace("return not self.holders", "return False"), encoding="utf-8")
    assert "exclusive is vacuous" in run("check", str(idle), "--size", "Node=2").output
