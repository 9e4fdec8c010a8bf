"""A check that goes beyond what the user has asked for says so, and how to forbid it."""

import subprocess
import sys

import pytest

from ballotproof import Cluster, Const, Durable, Node, Sort, constraint, invariant, verify

from ..docs.command import run_here

VARIANT = """
from ballotproof.spec.nodes.paxos import Paxos
{head}

class Deployed(Paxos):
    def on_start(self) -> None:
        {line}
        super().on_start()
"""
WRITES = VARIANT.format(head="", line="open('started.txt', 'a').close()")
IMPORTS = VARIANT.format(head="import a_driver_that_is_not_installed", line="pass")
CRASHES = VARIANT.format(head="", line="assert self.round > 0")
MISSPELLS = VARIANT.format(head="", line="self.round = first_round")
SENDS_TEXT = VARIANT.format(head="", line="self.send(self.me, 'text')")


@pytest.mark.parametrize(
    ("text", "words", "code", "is_advised"),
    [
        (WRITES, ".", 0, True),
        (IMPORTS, ".", 0, True),
        (IMPORTS, ". --strict", 65, True),
        (IMPORTS, "deployed.py", 65, False),
        (CRASHES, ".", 65, False),
        (MISSPELLS, ".", 65, False),
        (SENDS_TEXT, ".", 65, False),
    ],
    ids=["writes", "imports", "strict", "named", "crashes", "misspells", "sends text"],
)
def test_ci_warns_of_a_variant_that_it_cannot_check(text, words, code, is_advised, tmp_path):
    (tmp_path / "deployed.py").write_text(text, "utf-8")
    found, said = run_here(["ci", *words.split(), "--jobs=1"], tmp_path)
    assert (found, "to leave it out" in said) == (code, is_advised), said
    assert "ok  " not in said


def test_pytest_skips_it(tmp_path):
    (tmp_path / "deployed.py").write_text(WRITES, "utf-8")
    (tmp_path / "driven.py").write_text(IMPORTS, "utf-8")
    words = [sys.executable, "-m", "pytest", "-rs", "-p", "no:cacheprovider"]
    done = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout
    assert all(x in done.stdout for x in ("to leave it out", "driven.py cannot be read"))


@pytest.mark.parametrize(
    ("text", "settings", "code"),
    [
        (IMPORTS, "specs = ['deployed.py']", pytest.ExitCode.INTERRUPTED),
        (WRITES, "time = 'soon'", pytest.ExitCode.TESTS_FAILED),
        (VARIANT.format(head="while True: pass", line=""), "time = 1", 0),
    ],
    ids=["named", "wrong settings", "endless import"],
)
def test_pytest_reads_the_settings_as_ci_does(text, settings, code, tmp_path):
    (tmp_path / "deployed.py").write_text(text, "utf-8")
    (tmp_path / "test_other.py").write_text("def test(): pass", "utf-8")
    (tmp_path / "pyproject.toml").write_text(f"[tool.ballotproof]\n{settings}", "utf-8")
    words = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider"]
    done = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == code, done.stdout


class Id(Sort): ...


class Ticket(Node[Id, bool, int]):
    count: Durable[int] = 0

    def on_request(self, request: bool) -> None:
        self.count += 1
        self.output(self.count)


class Tickets(Cluster[Ticket]):
    most = Const[int]()

    @invariant
    def few(self) -> bool:
        return all(x < 5 for _, x in self.outputs)

    @constraint
    def short(self) -> bool:
        return all(self.nodes[n].count <= self.most for n in Id)


def test_verify_names_the_constant_that_it_has_raised():
    with pytest.raises(AssertionError, match=r"raised most from 3 to \d+; pass grow=False"):
        verify(Tickets, {Id: 1}, constants={"most": 3}, threads=1)
    assert verify(Tickets, {Id: 1}, constants={"most": 3}, threads=1, grow=False)
