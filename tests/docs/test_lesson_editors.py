"""The editors of the lessons, with the options that the pages give them, under CPython: each
exercise starts unsolved and its answer solves it, and breaking an editable rule is noticed."""

from __future__ import annotations

import re

import pytest

from .pages import DOCS
from .test_page_checker import check_edit

EDITOR = re.compile(r"(?m)^```\{edit\} (\S+)\n((?::.*\n)*)")

ANSWERS = {
    "first_check": ("        # ", "        "),
    "4_why_each_rule": ("# ", ""),
    "8_your_own": ("receive(m)\n", "receive(m)\n    require(m.number > self.number[m.dest])\n"),
    "11_liveness": ('weakly_fair(Selling.sell, each="o")', "weakly_fair(Selling.sell)"),
    "from_tla": ("self.votes[s] |=", "require(not self.votes[s])\n    self.votes[s] |="),
}

BUGS = [
    ("2_voting", "cast", "require(joined is None or b >= joined)", ""),
    ("2_voting", "cast", "require(all(w.value", "require(True or all(w.value"),
    ("2_voting", "cast", "require(self.shown_safe_at(b, v))", ""),
    ("3_paxos", "promise", "self.vote[a]", "None"),
    ("3_paxos", "propose", "require(self.shown_safe_at(b, v))", ""),
    ("3_paxos", "accept", "require(joined is None or m.ballot >= joined)", ""),
    ("5_raft", "grants", " and (voted_for is None or voted_for == m.source)", ""),
    ("5_raft", "adopt", "t > self", "t >= self"),
    ("6_log", "consistent", "return ", "return True or "),
    ("6_log", "appended", " or self.holds(log, m.prev_index + 1, entry.term)", ""),
    ("6_log", "up_to_date", "return ", "return True or "),
    ("6_log", "advance_commit", "require(self.term_at(self.log[s], n) == self.term[s])", ""),
]


def editors(lesson):
    """Yield the target and the options of each editor of a lesson."""
    text = (DOCS / "tutorial" / f"{lesson}.md").read_text(encoding="utf-8")
    for target, options in EDITOR.findall(text):
        yield target, dict(re.findall(r":(\w+): (.*)", options))


def check(target, options, old="", new=""):
    rules, goal = options.get("rule", "").split(), options.get("goal", "")
    return check_edit(target, rules, old, new, goal=goal)[1]


@pytest.mark.parametrize("lesson", ANSWERS)
def test_an_exercise_starts_unsolved_and_its_answer_solves_it(lesson):
    (editor,) = (editor for editor in editors(lesson) if "goal" in editor[1])
    assert check(*editor)["unmet_goal"] == "The goal is that every property holds."
    assert check(*editor, *ANSWERS[lesson])["unmet_goal"] == ""


@pytest.mark.parametrize(("lesson", "rule", "old", "new"), BUGS)
def test_the_model_of_an_editor_is_large_enough_to_show_a_bug(lesson, rule, old, new):
    (editor,) = (editor for editor in editors(lesson) if editor[1].get("rule") == rule)
    answer = check(*editor, old, new)
    assert answer["status"] == "violated", answer["report"]


@pytest.mark.parametrize(
    ("lesson", "old", "new"),
    [
        ("2_voting", "require(not any(w.ballot == b for w in self.votes[a]))", ""),
        ("7_members", "len(self.log[s])", "self.commit[s]"),
    ],
)
def test_an_edit_that_a_lesson_calls_safe_holds(lesson, old, new):
    (editor,) = editors(lesson)
    assert check(*editor, old, new)["status"] == "holds"
