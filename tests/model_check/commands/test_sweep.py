"""`ballotproof sweep` grows until something breaks, and claims no more than it has covered."""

import json
import shlex
from dataclasses import replace

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.sweep import exhaustive
from ballotproof.model_check.sweep.grid import NETWORKS
from ballotproof.model_check.sweep.known_bugs import uncovered_known_bugs
from ballotproof.spec.raft.election import MODELS, Election, Server, Term

SEATS = """\
from ballotproof import *

class Guest(Sort): ...

class Seats(Protocol):
    seated: Set[Guest]

    def init(self) -> None:
        self.seated = Set()

    @assumption
    def no_pair(self) -> bool:
        return len(Guest) != 2

    @action
    def sit(self, g: Guest) -> None:
        self.seated.add(g)

    @invariant
    def room(self) -> bool:
        return len(self.seated) <= 3

MODELS = [Model(name="one", protocol=Seats, sizes={Guest: 1})]
"""


def run(command):
    return CliRunner().invoke(main, shlex.split(command))


@pytest.fixture(autouse=True)
def seats(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "seats.py").write_text(SEATS)


@pytest.mark.parametrize(
    "few", [exhaustive.INTERPRETER_STATE_LIMIT, 4], ids=["interpreter", "machine code"]
)
def test_it_grows_past_what_is_no_instance_to_what_breaks(monkeypatch, few):
    monkeypatch.setattr(exhaustive, "INTERPRETER_STATE_LIMIT", few)
    swept = run("sweep seats.py --time 1h")
    assert swept.exit_code == 12
    assert "1 skipped, such as Guest=2: no_pair is false" in swept.output
    again = swept.output.partition("again: ballotproof ")[2]
    assert again == "check seats.py/one --size Guest=4\n"
    assert "room violated in 4 steps" in run(again).output


def test_a_constraint_that_leaves_no_step_is_told(tmp_path):
    empty = "@constraint\n    def empty(self) -> bool:\n        return len(self.seated) == 0\n"
    (tmp_path / "cut.py").write_text(SEATS.replace("@action", f"{empty}\n    @action"))
    said = run("sweep cut.py --size Guest=4..5 --time 1h").output
    assert "in 2 instances, within empty.\nwarning: every step was cut off" in said


def test_every_point_of_a_grid_is_checked():
    grid = "--size Server=1..2 --size Term=2 --restarts 0..1"
    found = json.loads(run(f"sweep raft.election {grid} --time 1h --json").stdout)
    points = {(*x["values"].values(), x["network"], x["verdict"]) for x in found["instances"]}
    assert points == {(s, 2, r, n, "holds") for s in (1, 2) for r in (0, 1) for n in NETWORKS}
    assert found["exit_code"] == 0
    assert "Server=3, Term=2, 1 restart" in found["not_covered"]["broken.raft_vote_not_durable"]
    assert not [name for name in found["not_covered"] if "paxos" in name]


def test_what_is_covered_is_not_warned_of():
    def missed(servers, restarts):
        model = replace(MODELS[0], sizes={Server: servers, Term: 3}, restarts=restarts)
        return {found.module for found in uncovered_known_bugs(Election, [model])}

    assert "broken.raft_double_vote" in missed(2, 0) - missed(3, 0)
    assert "broken.raft_vote_not_durable" in missed(3, 0) - missed(3, 1)
    assert "broken.raft_half_majority" in missed(5, 0) - missed(4, 0)


@pytest.mark.parametrize(
    ("options", "code", "said"),
    [
        ("--size Guest=1..3 --time 1e-9", 20, "raise --time"),
        ("--size Guest=2", 14, "No instance was checked"),
        ("--size Guest=3..2", 64, "2..4 for a range"),
        ("--size Gest=2", 64, "did you mean Guest?"),
        ("--size Guest=4 --size Guest=1", 64, "given more than once"),
        ("--restarts many", 64, "--restarts many: write 2 for"),
        ("--network pigeons", 64, "is not a network model"),
    ],
)
def test_what_is_not_green(options, code, said):
    swept = run(f"sweep seats.py {options}")
    assert (swept.exit_code, said in swept.output) == (code, True), swept.output


def test_an_error_in_an_assumption_is_reported_and_not_skipped(tmp_path):
    (tmp_path / "zero.py").write_text(
        SEATS.replace("len(Guest) != 2", "6 // (len(Guest) - 2) != 0")
    )
    swept = run("sweep zero.py --size Guest=1..3")
    assert (swept.exit_code, "BP515" in swept.output) == (65, True), swept.output


@pytest.mark.parametrize(
    ("mark", "code", "said"),
    [("eventually", 13, "never violated"), ("reachable", 64, "never is neither")],
)
def test_a_requested_property_is_swept_or_refused(tmp_path, mark, code, said):
    never = f"@{mark}\n    def never(self) -> bool:\n        return False\n"
    (tmp_path / f"{mark}.py").write_text(SEATS.replace("@action", f"{never}\n    @action"))
    swept = run(f"sweep {mark}.py --size Guest=3 --property room --property never")
    assert (swept.exit_code, said in swept.output) == (code, True), swept.output
