"""The Python side of editable code, under CPython: the files that are edited, and their checks."""

from __future__ import annotations

import sys
import textwrap

import pytest

from ballotproof.model_check.checking.languages.python import LoadedProtocol
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.spec.lang.errors import InternalError

from .first_examples import LEASE
from .pages import DOCS

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from editable_source import build_example, build_source
from page_checker import check_source
from playground import configure_editor

SEAT = build_example("examples.seat")["text"]
SAFE_LEASE = build_example("examples.lease")["text"].replace("+ 3", "+ 2")
GUARD = "require(not self.sold[o])"


def check_block(target, given, edit, **options):
    """Edit the text of an ``{edit}`` block as the page does, and check it."""
    source, configured = configure_editor(*find_models(target), given, given.get("blank", ""))
    text = textwrap.indent(edit(source["text"]), " " * source["indent"])
    file = source["before"] + text + source["after"]
    first = source["before"].count("\n") + 1
    options["editable"] = first, first + text.count("\n")
    return source, check_source(file, source["file"], source["model"], **configured, **options)


def replacing(*replacements):
    def edit(text):
        for old, new in replacements:
            assert old in text
            text = text.replace(old, new)
        return text

    return edit


def check_edit(target, rules, old="", new="", **options):
    return check_block(target, {"rule": " ".join(rules)}, replacing((old, new)), **options)


def exercise(goal, *change):
    return {"goal": goal, "given": SEAT, "change": change, "needs": "", "exam": ""}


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


def test_proofs_are_never_passed_over_in_silence():
    answer = check_source(f"{SAFE_LEASE}\nPROOFS = []", "lease.py")
    assert (answer["status"], answer["left"]) == ("passed", [("proof", "")])
    assert "ballotproof prove lease.py" in answer["command"]


def test_a_result_is_green_only_after_all_models_of_the_file():
    assert check_source(SAFE_LEASE)["status"] == "holds"
    more = '\nMODELS += [Model(name="three", protocol=Lease, sizes={Client: 3})]'
    first = check_source(SAFE_LEASE + more)
    assert (first["status"], first["left"]) == ("passed", [("written models", "three")])
    assert check_source(SAFE_LEASE + more, searches_on=True)["status"] == "holds"
    wrong = SAFE_LEASE.replace("<= 1", "<= 1 and len(Client) < 3") + more
    assert check_source(wrong, searches_on=True)["status"] == "violated"


def test_a_property_that_no_model_selects_is_not_green():
    second = "    @invariant\n    def wrong(self) -> bool:\n        return self.now < 1\n\n"
    text = SAFE_LEASE.replace("    @invariant\n", f"{second}    @invariant\n")
    answer = check_source(
        text.replace("protocol=Lease", 'protocol=Lease, properties=["one_holder"]')
    )
    assert answer["status"] == "passed"
    assert answer["left"] == [("gap", "no model of Lease selects wrong")]


def test_a_gap_of_the_ledger_is_not_green():
    answer = check_source(SAFE_LEASE.replace("self.now >= self.free_at", "self.now < 0"))
    assert (answer["status"], answer["left"]) == ("passed", [("gap", "grant was never enabled")])


def test_a_rule_that_does_not_exist_is_refused():
    with pytest.raises(ValueError, match="Election has no method grant"):
        build_source(*find_models("raft.election/3-servers-1-term"), ["grant"])


@pytest.mark.parametrize(
    ("goal", "old", "new", "kind"),
    [
        ("holds", GUARD, "require(not any(self.sold[p] for p in Office))", "holds"),
        ("holds", GUARD, GUARD, "mustHold"),
        ("holds", GUARD, "require(self.sold[o])", "dead"),
        ("holds", "@invariant", "", "mustHold"),
        ("holds", "<= 1", "<= 2", "changed"),
        ("holds sold_once", "@invariant", "@reachable", "unchecked"),
        ("violates sold_once", GUARD, GUARD, "violates"),
        ("violates other", GUARD, GUARD, "mustViolate"),
        ("violates", "<= 1", "<= 2", "mustViolate"),
    ],
)
def test_an_exercise_is_marked(goal, old, new, kind):
    mark = check_source(SEAT.replace(old, new), exercise=exercise(goal, "sell"))["mark"]
    assert (mark["kind"], mark["is_solved"]) == (kind, kind in ("holds", "violates"))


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
    answer = check_source(SEAT.replace("<= 1", "<= 2"), exercise=exercise("holds"))
    assert (answer["status"], answer["report"]) == ("error", "the engines disagree")
    assert "mark" not in answer


def test_a_cluster_of_nodes_is_checked_and_repaired_in_the_page():
    example = build_example("examples.election")
    buggy = example["text"]
    repaired = buggy.replace("voted_for: Id | None", "voted_for: Durable[Id | None]")
    answers = [check_source(text, example["file"], example["model"]) for text in (buggy, repaired)]
    assert [x["status"] for x in answers] == ["violated", "passed"]


def test_a_bug_whose_changed_rule_reads_a_constant_is_reported():
    example = build_example("broken.bracha_early_delivery")
    answer = check_source(example["text"], example["file"], example["model"], max_states=20)
    assert answer["status"] == "violated", answer["report"]
