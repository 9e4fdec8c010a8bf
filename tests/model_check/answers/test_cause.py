"""Every form of a report says what the user has changed, and where that mattered."""

import json
import re
from itertools import count
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.variant_change import change_of
from ballotproof.model_check.cli import main
from ballotproof.spec.nodes.raft import Raft

BASE = """
from ballotproof import *
from ballotproof import Cluster, Node

class Id(Sort, prefix="s"): ...

@record
class Ask: ...

@record
class Vote: ...

class Voter(Node[Id, Ask | Vote, bool]):
    voted_for: Durable[Id | None] = None
    votes: frozenset[Id] = frozenset()

    def may_vote(self, sender: Id) -> bool:
        return self.voted_for in (None, sender)

    def on_request(self, request: Ask) -> None:
        self.broadcast(request)

    def on_message(self, sender: Id, message: Ask | Vote) -> None:
        if isinstance(message, Vote):
            self.votes |= {sender}
            if 2 * len(self.votes) > len(Id):
                self.output(True)
        elif self.may_vote(sender):
            self.voted_for = sender
            self.send(sender, Vote())

class Noting(Voter):
    has_asked: bool = False

    def on_request(self, request: Ask) -> None:
        self.has_asked = True
        super().on_request(request)

class Careful(Voter):
    def may_vote(self, sender: Id) -> bool:
        return self.voted_for is None

class Election(Cluster[Voter]):
    @invariant
    def one_leader(self) -> bool:
        return all(a == b for a, _ in self.outputs for b, _ in self.outputs)
"""
MODELS = """
class Group(Election, Cluster[Mine]): ...
MODELS = [Model(name="m", protocol=Group, sizes={Id: 2})]
"""
ALWAYS = """class Mine(Noting, Careful):
    def may_vote(self, sender: Id) -> bool:
        return True
"""
FORGETFUL = """class Mine(Voter):
    asked: bool = False
    has_voted: bool = False

    def may_vote(self, sender: Id) -> bool:
        self.asked = True
        result = {rule}
        self.has_voted = True
        return result
"""
LOCK = """from ballotproof import *

class Client(Sort): ...

class Lock(Protocol):
    inside: Map[Client, bool]

    def init(self) -> None:
        self.inside = fill(Client, False)

    def is_free(self) -> bool:
        return not any(self.inside[c] for c in Client)

    @action
    def enter(self, c: Client) -> None:
        require(self.is_free())
        self.inside[c] = True

    @invariant
    def one_inside(self) -> bool:
        return sum(1 for c in Client if self.inside[c]) <= 1

class Open(Lock):
    def is_free(self) -> bool:
        return True

MODELS = [Model(name="m", protocol=Open, sizes={Client: 2})]
"""
numbers = count()


@pytest.fixture(autouse=True)
def _in_a_new_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("BALLOTPROOF_EFFORT", "0.001")


def variant(text):
    """Its first method returns in line 5."""
    Path(f"{(base := f'cause_base_{next(numbers)}')}.py").write_text(BASE, "utf-8")
    head = f"from {base} import *\nfrom ballotproof import Cluster\n"
    (file := Path(f"cause_{next(numbers)}.py")).write_text(head + text + MODELS, "utf-8")
    return str(file)


def run(*words):
    return CliRunner().invoke(main, [*words, "--jobs", "1"]).stdout


def check(file, *words):
    return " ".join(run("check", file, "--no-grow", *words).split())


def cause_in_json(file):
    [model] = json.loads(run("check", file, "--no-grow", "--json"))["models"]
    return model["violations"][0]["cause"]


def test_a_variant_is_compared_with_the_combination_of_its_bases():
    said, cause = check(file := variant(ALWAYS)), cause_in_json(file)
    assert {*re.findall(r"\* (\w+)", said)} == {"may_vote"}
    assert said.partition("cause: ")[2].startswith(
        f"in step {cause['step']}, may_vote ({file}:5) returns True; Careful returns False."
    )
    assert [cause[x] for x in ("changed", "method", "file", "line")] == [
        ["may_vote"], "may_vote", file, 5,
    ]  # fmt: skip


def test_a_file_that_only_combines_features_is_compared_with_the_shipped_base():
    feature = type("Feature", (Raft,), {"__module__": "feature", "may_commit": lambda *_: True})
    change = change_of(type("Both", (feature,), {"__module__": __name__}))
    assert (change.base_name, change.list_changed_names()) == ("Raft", ["may_commit"])


def test_the_page_has_the_decisive_step_and_only_lines_that_ran():
    check(file := variant(ALWAYS), "--html", "run.html")
    page = Path("run.html").read_text("utf-8")
    story = json.loads(re.search(r'<script type="application/json">(.*?)</script>', page, re.S)[1])
    assert story["cause"]["step"] == cause_in_json(file)["step"]
    moment = story["moments"][story["cause"]["step"]]
    lines = story["rules"][moment["rule"]]["text"].split("\n")
    assert lines[0].startswith("def may_vote")
    assert [lines[x].strip() for x in moment["ran"]] == [
        "return True",
        "if isinstance(message, Vote):",
        "elif self.may_vote(sender):",
        "self.voted_for = sender",
        "self.send(sender, Vote())",
    ]


def test_durable_is_advised_only_for_a_field_that_would_have_prevented_the_run():
    said = check(variant(FORGETFUL.format(rule="not self.has_voted")))
    assert re.search(r"resets has_voted; .* would not send Vote\(\) to s\d in step \d+\. ", said)
    assert "resets asked" not in said


def test_a_variant_of_a_specification_has_its_annotation_in_the_changed_helper():
    (file := Path(f"cause_{next(numbers)}.py")).write_text(LOCK, "utf-8")
    [entry] = json.loads(run("ci", str(file), "--json"))["results"]
    assert entry["place"] == f"{file}:24:1"
    assert entry["cause"] == (
        "in step 2, is_free allows this step; Lock forbids it by `require(self.is_free())`"
    )


def test_compare_shows_rounds_and_marks():
    said = run("compare", variant(ALWAYS.replace("Noting, Careful", "Voter")), "--no-proof")
    assert "Mine differs from Voter in may_vote." in said
    assert re.search(r"round 1: .*\* may_vote \(cause_\d+.py:5\) returns True", said, re.S)
    assert "there:" not in said


def test_a_method_that_only_adds_a_helper_points_to_that_helper():
    text = """class Mine(Voter):
    def on_request(self, request: Ask) -> None:
        super().on_request(request)
        self.win_at_once()

    def win_at_once(self) -> None:
        self.output(True)
"""
    cause = cause_in_json(variant(text))
    assert (cause["method"], cause["line"], cause["changed"]) == ("win_at_once", 8, ["on_request"])


def test_a_later_change_that_only_keeps_a_note_is_not_blamed():
    text = """class Mine(Voter):
    has_won: bool = False

    def may_vote(self, sender: Id) -> bool:
        return True

    def on_message(self, sender: Id, message: Ask | Vote) -> None:
        super().on_message(sender, message)
        self.has_won = 2 * len(self.votes) > len(Id)
"""
    assert cause_in_json(variant(text))["method"] == "may_vote"
