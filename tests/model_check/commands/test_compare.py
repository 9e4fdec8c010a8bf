"""`ballotproof compare`: claims gained and lost, coverage, and the conditions of the proof."""

import csv
import json
import os
from dataclasses import replace

import pytest
from click.testing import CliRunner

from ballotproof.model_check.backends.fol import terms
from ballotproof.model_check.checking.languages import node_code
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.runs import compare as comparing
from ballotproof.model_check.runs.options import Options
from ballotproof.model_check.support.time_limit import Deadline
from ballotproof.model_check.support.worker_pool import can_fork
from tests.docs.pages import ROOT

ECHO = str(ROOT / "tests" / "data" / "stages" / "echo.py")
TEXT = """\
from ballotproof import *

class Counter(Protocol):
    count: int

    def init(self) -> None:
        self.count = 0

    @action
    def up(self) -> None:
        require(self.count < 2)
        self.count += 1

    @invariant
    def small(self) -> bool:
        return self.count <= 2

    @invariant
    def not_one(self) -> bool:
        return self.count != 1

class Leaps(Counter):
    @action
    def up(self) -> None:
        require(self.count < 1)
        self.count += 3

class Endless(Counter):
    @action
    def up(self) -> None:
        self.count -= 1

class Wrong(Counter):
    @action
    def up(self) -> None:
        self.count = 1 // self.count

class Lenient(Leaps):
    @invariant
    def small(self) -> bool:
        return self.count <= 3

class Fenced(Counter):
    @constraint
    def fence(self) -> bool:
        return self.count == 0

class Evens(Counter):
    @action
    def up(self) -> None:
        require(self.count == 0)
        self.count += 2

PROOFS = [Proof(name="all", protocol=Counter, of=Counter)]
"""


@pytest.fixture
def compare(tmp_path):
    file = tmp_path / "compared.py"
    file.write_text(TEXT)
    return lambda name, *more: CliRunner().invoke(
        main, ["compare", f"{file}::{name}", "-j1", *more]
    )


def test_claims_gained_and_lost(compare):
    run = compare("Leaps", "--proof-time", "1m", "--details")
    lines = [" ".join(line.split()) for line in run.output.splitlines()]
    assert (run.exit_code, lines[0].partition(";")[0]) == (12, "Leaps breaks 1 property")
    assert {
        "1 as given 3 2 1 step 1 step",
        "up 2 1",
        "lost: small holds violated in 1 step 1",
        "gained: not_one violated in 1 step holds 1",
        "Leaps does not refine Counter (instance 1).",
        "Counter does not refine Leaps (instance 1).",
        "not proved: up/small",
        "Only the base's lemmas were tried. `prove` also searches for new ones.",
    } <= set(lines)
    assert "0 are untouched" in run.output  # nobody has shown this proof


def test_the_costs_follow_the_verdict_and_are_saved_with_the_names_as_text(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "sites.csv").write_text(
        'rtt,São Paulo,"=R&D, 1"\nSão Paulo,,10\n"=R&D, 1",,', "utf-8"
    )
    for name in ("costs.csv", "costs.tex"):
        words = ["compare", ECHO, "-j1", "--no-proof", "--sites", "sites.csv", "--table", name]
        run = CliRunner().invoke(main, words)
        assert run.stdout.splitlines()[1].startswith("On 2 nodes, a write takes 10 ms (base: the")
    rows = [*csv.reader((tmp_path / "costs.csv").read_text("utf-8").splitlines())]
    assert rows[2] == ["write from =R&D, 1 (ms)", "10", "10"]
    latex = (tmp_path / "costs.tex").read_text("utf-8")
    assert r"write from São Paulo (ms) & 10 & 10 \\" in latex
    assert r"write from =R\texttt{\symbol{38}}D, 1 (ms) & 10 & 10 \\" in latex


@pytest.mark.parametrize(
    ("option", "advice"),
    [("--table=a.pdf", "end the name in .csv"), ("--sites=a", "only node code")],
)
def test_an_option_of_the_costs_that_cannot_work_is_refused(compare, option, advice):
    run = compare("Leaps", option)
    assert (run.exit_code, advice in run.output) == (64, True)


def test_a_proof_that_still_holds_is_validated(compare, monkeypatch):
    assert "not proved" not in compare("Evens", "--proof-time", "1m").output
    monkeypatch.setattr(terms, "add", lambda left, *_: left)  # `up` changes nothing
    run = compare("Leaps", "--proof-time", "1m", "--no-cache")
    assert (run.exit_code, "still hold" in run.output) == (70, False), run.output


def test_the_verdict_says_how_the_variant_has_changed_the_question(compare):
    assert "Lenient rewords small;" in compare("Lenient", "--no-proof").output
    fenced = compare("Fenced", "--no-proof").output
    assert "refines it in this instance, under Fenced's constraint fence." in fenced
    assert "rewords" not in fenced


def test_a_search_that_is_cut_off_is_not_green(compare):
    run = compare("Endless", "--no-proof", "--time", "0.05", "--json")
    assert run.exit_code == json.loads(run.stdout)["exit_code"] == 20


def test_a_mistake_of_the_variant_has_its_place(compare):
    run = compare("Wrong", "--no-proof")
    assert run.exit_code == 65
    assert "1 // self.count" in run.output


@pytest.mark.skipif(not can_fork(), reason="it needs workers")
def test_a_worker_that_dies_is_named_as_the_cause(compare, monkeypatch):
    monkeypatch.setattr(comparing, "compare_protocols_in_instance", lambda *_: os._exit(9))
    run = compare("Leaps", "--no-proof", "--time=10m")
    assert (run.exit_code, "a worker process was killed" in run.output) == (70, True)


def test_a_variant_of_node_code_gets_the_search_of_its_base(monkeypatch):
    monkeypatch.setattr(node_code, "SMALL_STATES", 10)
    monkeypatch.setattr(node_code, "SMALL_STEPS", 10)
    model = replace(find_models("nodes.paxos/2-nodes-2-ballots")[0].model, expect=None)
    base, variant = (
        comparing.check_every_property(model, ["agreement"], Options(), Deadline(600), most)
        for most in (None, 5_000)
    )
    assert base.complete
    assert variant == base


def test_only_what_the_change_touches_is_proved_again():
    command = ["compare", "broken.twopc_unilateral_abort", "-j1", "--json", "--proof-time", "0.5"]
    proof = json.loads(CliRunner().invoke(main, command).stdout)["proof"]
    left = proof["unproved"] + proof["waiting"]
    (action,) = {name.partition("/")[0] for name in proof["proved"] + left}
    assert left
    assert proof["untouched"]
    assert not [name for name in proof["untouched"] if name.startswith(f"{action}/")]


@pytest.mark.parametrize(
    ("removal", "fair", "in_base"),
    [("", "Resets.up, Resets.reset", "holds"), ("up = None", "Resets.reset", "unknown")],
)
def test_fairness_of_a_new_action_does_not_excuse_lost_liveness(tmp_path, removal, fair, in_base):
    file = tmp_path / "resets.py"
    file.write_text(f"""{TEXT.partition("class Leaps")[0]}
    @eventually
    def done(self) -> bool:
        return self.count == 2

class Resets(Counter):
    {removal}
    @action
    def reset(self) -> None:
        self.count = 0

MODELS = [Model(name="m", protocol=Resets, fairness=[weakly_fair({fair})])]
""")
    run = CliRunner().invoke(main, ["compare", str(file), "-j1", "--no-proof", "--json"])
    assert run.exit_code == 13
    assert json.loads(run.stdout)["instances"][0]["base"]["claims"]["done"]["text"] == in_base
