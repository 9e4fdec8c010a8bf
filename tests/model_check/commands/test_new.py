"""A variant is begun by one command, and what it says to do next works."""

from __future__ import annotations

import runpy
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models

from ...docs.command import run_here


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path


def said(*command: str) -> tuple[int, str]:
    run = CliRunner().invoke(main, list(command))
    return run.exit_code, run.output


def test_a_variant_that_changes_nothing_yet(folder: Path) -> None:
    code, text = said("new", "my_paxos", "--base", "paxos.single_decree", "--change", "accept")
    assert code == 0, text
    assert "ballotproof compare my_paxos.py" in text
    assert "Other actions (--change): prepare, promise, propose" in text

    code, text = said("compare", "my_paxos.py", "--size", "Value=1", "-j1", "--time", "1h")
    assert code == 0, text
    assert text.count("it refines it in this instance") == 2
    assert "Of the 77 proof obligations of SingleDecreeProof, 77 still hold." in text


def test_a_protocol_of_ones_own(folder: Path) -> None:
    assert said("new", "my_lock")[0] == 0
    code, text = said("check", "my_lock.py", "--strict")
    assert code == 0, text
    assert "4 states" in text
    test = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "test_my_lock.py"]
    run = subprocess.run(test, capture_output=True, text=True, check=False)
    assert run.returncode == 0, run.stdout


def test_a_variant_of_the_deployed_raft_checks_safety_with_several_servers(folder: Path) -> None:
    text = said("new", "loose", "--base", "raft.deployed", "--change", "advance_commit")[1]
    assert "prove loose.py::LooseWithHistory" in text
    made = runpy.run_path(str(folder / "loose.py"))
    assert [m.sizes[made["Server"]] for m in made["MODELS"]] == [2, 3]
    for model in made["MODELS"]:
        assert {"election_safety", "leader_completeness"} <= set(model.properties)
        owners = [x.__name__ for x in model.protocol.__mro__ if "advance_commit" in vars(x)]
        assert all("History" in x for x in owners[: owners.index("Loose")])


@pytest.mark.parametrize(("base", "name"), [("raft", "Raft"), ("paxos", "SingleDecree")])
def test_a_family_is_begun_with_what_it_is_called_after(base: str, name: str) -> None:
    assert f"Mine is {name} with " in said("new", "mine", "--base", base)[1]


@pytest.mark.parametrize(
    ("base", "rule", "text"),
    [
        ("raft.history::RaftWithHistory", "advance_commit", "super().advance_commit(s, q, n)\n\n"),
        ("raft.replication", "up_to_date", "return m.last_term > mine"),
    ],
)
def test_helpers_and_rules_that_extend_others(folder: Path, base, rule, text) -> None:
    assert said("new", "mine", "--base", base, "--change", rule)[0] == 0
    assert text in (folder / "mine.py").read_text(encoding="utf-8")
    assert said("show", "mine.py", "--ir")[0] == 0


def test_what_a_change_does(folder: Path) -> None:
    said("new", "my_paxos", "--base", "paxos.single_decree", "--change", "accept")
    file = folder / "my_paxos.py"
    guard = "        require(joined is None or m.ballot >= joined)\n"
    text = file.read_text(encoding="utf-8")
    assert guard in text
    file.write_text(text.replace(guard, ""), encoding="utf-8")
    code, shown = said("compare", "my_paxos.py", "--size", "Acceptor=2", "-j1", "--no-proof")
    assert code == 12, shown
    assert "MyPaxos does what SingleDecree forbids, after 7 steps:" in shown
    assert "there:     require(joined is None or m.ballot >= joined)" in shown
    assert "SingleDecree does nothing that MyPaxos forbids" in shown


@pytest.mark.parametrize(
    ("command", "advice"),
    [
        (["new", "My-Raft"], "my_raft"),
        (
            ["new", "mine", "--base", "raft.election", "--change", "handle_vot"],
            "did you mean handle_vote?",
        ),
        (["new", "mine", "--change", "handle_vote"], "--base"),
        (["new", "raft", "--base", "raft"], "my_raft"),
        (["new", "queue"], "my_queue"),
        (["new", "taken"], "taken.py is there already"),
        (["compare", "a", "b", "c"], "BASE and MINE"),
    ],
)
def test_mistakes_are_told_with_what_to_do(folder: Path, command: list[str], advice: str) -> None:
    (folder / "taken.py").write_text("", encoding="utf-8")
    code, text = said(*command)
    assert code == 64
    assert advice in text
    assert sorted(p.name for p in folder.iterdir()) == ["taken.py"]


def test_a_variant_of_raft_has_a_model_in_which_a_stale_server_can_win() -> None:
    said("new", "stale", "--base", "raft", "--change", "up_to_date")
    quick = [f.slug for f in find_models("stale.py") if not f.model.slow]
    assert "3-servers-2-terms-log-1-1-message-in-flight" in quick
    assert "3-servers-1-term-log-1" not in quick


@pytest.mark.parametrize("core", ["impl.raft", "impl.paxos.multi", "impl.paxos.single_decree"])
@pytest.mark.parametrize("change", [[], ["--change", "advance_commit"]])
def test_a_core_as_the_base_says_how_to_change_the_core(core, change, tmp_path):
    _, text = run_here(["new", "mine", "--base", core, *change], tmp_path)
    assert "changes the test cluster around the core" in text
    assert f"edit {core.replace('.', '/')}" in text
    assert f"ballotproof prove {core}" in text
    assert "prove mine.py" not in text


def test_several_rules_are_copied(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    rules = ["--change", "promise", "--change", "accept"]
    run = CliRunner().invoke(main, ["new", "two_rules", "--base", "paxos.single_decree", *rules])
    assert run.exit_code == 0, run.output
    assert "def promise(" in (tmp_path / "two_rules.py").read_text("utf-8")
    assert "def accept(" in (tmp_path / "two_rules.py").read_text("utf-8")


def test_a_variant_of_node_code_is_one_class(tmp_path):
    rules = ["--change", "may_commit", "--change", "is_up_to_date"]
    assert run_here(["new", "mine", "--base", "nodes.raft", *rules], tmp_path)[0] == 0
    lines = (tmp_path / "mine.py").read_text("utf-8").splitlines()
    assert [x for x in lines if x.startswith(("from", "class", "MODELS", "    def"))] == [
        "from ballotproof.spec.nodes.raft import Raft, RequestVote",
        "class Mine(Raft):",
        "    def may_commit(self, index: int) -> bool:",
        "    def is_up_to_date(self, m: RequestVote) -> bool:",
    ]
