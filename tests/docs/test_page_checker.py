"""The Python side of editable code, under CPython: the files that are edited, and their checks."""

from __future__ import annotations

import sys
import textwrap

import pytest

from ballotproof.model_check.checking.languages.python import LoadedProtocol
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.spec.lang.errors import InternalError

from .first_examples import LEASE
from .pages import DOCS, ROOT

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from editable_source import build_example, build_source, find_known_bugs
from page_checker import check_source

SEAT = build_example("examples.seat")["text"]
GUARD = "require(not self.sold[o])"


def check_edit(target, rules, old="", new="", **options):
    """Edit a model as the page does, and check it."""
    source = build_source(*find_models(target), rules)
    assert old in source["text"]
    text = textwrap.indent(source["text"].replace(old, new), " " * source["indent"])
    file = source["before"] + text + source["after"]
    first = source["before"].count("\n") + 1
    options["editable"] = first, first + text.count("\n")
    options["known_bugs"] = find_known_bugs(*find_models(target), rules)
    return source, check_source(file, source["file"], source["model"], **options)


@pytest.mark.parametrize(
    ("target", "rules", "states"),
    [
        ("raft.election/3-servers-1-term", ["grants", "adopt", "timeout"], "1,393 states"),
        ("broken.raft_double_vote/3-servers-1-term", ["timeout", "grants"], "2,847 states"),
        ("broken.raft_double_vote/3-servers-1-term", ["handle_vote"], "2,847 states"),
    ],
    ids=["own rules", "own and inherited", "inherited"],
)
def test_unedited_rules_give_the_shipped_result(target, rules, states):
    source, answer = check_edit(target, rules)
    assert [rule for rule in rules if f"def {rule}(" in source["text"]] == rules
    assert states in answer["report"]


def test_an_error_is_located_in_the_edited_rule():
    target = "broken.raft_double_vote/3-servers-1-term"
    source, answer = check_edit(target, ["grants"], "self.term", "self.trem")
    (error,) = answer["diagnostics"]
    assert (answer["status"], error["line"]) == ("error", source["before"].count("\n") + 2)
    assert "trem" in error["message"]


@pytest.mark.parametrize("more", ["", "\nsyntax error"])
def test_proofs_are_never_passed_over_in_silence(more):
    text = (ROOT / "src/ballotproof/examples/seat_proof.py").read_text(encoding="utf-8")
    answer = check_source(text + more, "seat_proof.py")
    assert answer["status"] == ("error" if more else "unknown")
    assert "they were not checked" in answer["warnings"]
    assert "ballotproof prove seat_proof.py" in answer["warnings"]


def test_a_rule_that_does_not_exist_is_refused():
    with pytest.raises(ValueError, match="Election has no method grant"):
        build_source(*find_models("raft.election/3-servers-1-term"), ["grant"])


@pytest.mark.parametrize(
    ("goal", "old", "new", "unmet"),
    [
        ("holds", GUARD, "require(not any(self.sold[p] for p in Office))", ""),
        ("holds", GUARD, GUARD, "The goal is that every property holds."),
        ("holds", GUARD, "require(self.sold[o])", "It holds, but sell can never happen."),
        ("holds", "@invariant", "", "The goal is that every property holds."),
        ("holds sold_once", "@invariant", "@reachable", "sold_once must still be checked."),
        ("violates sold_once", GUARD, GUARD, ""),
        ("violates other", GUARD, GUARD, "The goal is a run that violates other."),
        ("violates", "<= 1", "<= 2", "The goal is a run that violates a property."),
    ],
)
def test_an_exercise_is_marked(goal, old, new, unmet):
    assert check_source(SEAT.replace(old, new), goal=goal)["unmet_goal"] == unmet


def test_a_warning_about_a_line_that_the_reader_cannot_see_is_only_in_the_report():
    source = SEAT.replace("<= 1", "<= 2\n\n    def unused(self) -> bool:\n        return True", 1)
    assert "unused() is never called" in check_source(source)["warnings"]
    answer = check_source(source, editable=(1, 5))
    assert ("unused()" in answer["warnings"], "unused()" in answer["report"]) == (False, True)


def test_a_model_without_properties_is_not_shown_as_holding():
    assert check_source(SEAT.replace("@invariant", ""))["status"] == "unknown"


def test_a_model_is_chosen_by_name_and_the_first_replaces_one_that_is_gone():
    assert "in 7 steps" in check_source(SEAT, model="two offices and a key")["headline"]
    answer = check_source(SEAT, model="renamed")
    assert (answer["model"], answer["models"][1]) == ("two offices", "two offices and a key")


def test_a_variant_that_inherits_a_model_does_not_take_its_name():
    answer = check_source(f"{SEAT}\nclass Mine(Seat): ...", model="two offices")
    assert answer["model"] == "two offices"
    assert "two offices (Mine)" in answer["models"]


@pytest.mark.parametrize("source", ["", "def (", "\0", "import sys; sys.exit(3)", "x = '\ud800'"])
def test_a_text_that_is_no_specification_gets_a_diagnostic(source):
    answer = check_source(source)
    assert (answer["status"], "error[BP" in answer["report"]) == ("error", True)


def test_a_file_without_models_is_checked_as_it_stands():
    answer = check_source(LEASE)
    assert answer["headline"] == "one_holder violated in 4 steps"
    assert answer["bounds"] == "Client=2; within short_run"
    offered = answer["warnings"].partition("add:")[2].replace("Client: 2", "Client: 1")
    assert check_source(LEASE + offered)["bounds"] == "Client=1; within short_run"


def test_what_the_code_prints_is_returned():
    assert check_source(f"{SEAT}\nprint('hello')")["printed"] == "hello\n"


def test_a_failed_translation_validation_withholds_the_verdict(monkeypatch):
    def disagree(*_):
        raise InternalError("the engines disagree")

    monkeypatch.setattr(LoadedProtocol, "cross_check", disagree)
    answer = check_source(SEAT.replace("<= 1", "<= 2"), goal="holds")
    assert (answer["status"], answer["report"]) == ("error", "the engines disagree")
    assert "unmet_goal" not in answer


def test_a_cluster_of_nodes_is_checked_and_repaired_in_the_page():
    example = build_example("examples.election")
    buggy = example["text"]
    repaired = buggy.replace("voted_for: Id | None", "voted_for: Durable[Id | None]")
    answers = [check_source(text, example["file"], example["model"]) for text in (buggy, repaired)]
    assert [x["status"] for x in answers] == ["violated", "holds"]


def test_a_bug_whose_changed_rule_reads_a_constant_is_reported():
    example = build_example("broken.bracha_early_delivery")
    answer = check_source(example["text"], example["file"], example["model"], max_states=20)
    assert answer["status"] == "violated", answer["report"]
