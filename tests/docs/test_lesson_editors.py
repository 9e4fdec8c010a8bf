"""The editors of the lessons, with the options that the pages give them, under CPython: each
exercise starts unsolved and its answer solves it, and breaking an editable rule is noticed."""

from __future__ import annotations

import ast
import inspect
import re
import sys
import textwrap

import pytest

from ballotproof.model_check.discovery.discover import find_models

from .command import run_here
from .pages import DOCS, pages
from .test_page_checker import check_block, check_edit, replacing

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from editable_source import build_source, find_known_bugs, list_bugs_of_rules

EDITOR = re.compile(r"(?m)^```\{edit\} (\S+)\n((?::.*\n)*)((?s:.*?))^```$")

ONE_KEY = "sum(1 for o in Office if self.has_key[o]) <= 1"
DURABLE = {name: (f"{name}: Volatile", f"{name}: Durable") for name in ("term", "voted_for")}

# For each exercise of a lesson, the replacements that solve it.
ANSWERS = {
    "first_check": [[("+ 3", "+ 2")]],
    "4_why_each_rule": [[("# ", "")]],
    "5_raft": [list(DURABLE.values())],
    "8_your_own": [
        [("receive(m)\n", "receive(m)\n    require(m.number > self.number[m.dest])\n")],
        [("Durable", "Volatile"), ("restarts=0", "restarts=1")],
        [("self.sold[o])\n", "self.sold[o])\n        self.has_key[o] = True\n")],
    ],
    "9_proof": [[("True", ONE_KEY)]],
    "11_liveness": [[(', each="o"', "")]],
    "12_byzantine": [[("+ 1", "+ 2")]],
    "from_tla": [[("self.votes[s] |=", "require(not self.votes[s])\n    self.votes[s] |=")]],
}

WRONG_ANSWERS = [
    ("5_raft", (": Volatile", ": Durable")),
    ("5_raft", ("restarts=1", "restarts=0")),
    ("5_raft", ("Server: 3", "Server: 1")),
    ("first_check", ("<= 1", "<= 2")),
    ("first_check", ("Client: 2", "Client: 1")),
    ("first_check", ("+ 3", "+ 0")),
    ("11_liveness", ("weakly_fair", "strongly_fair")),
    ("from_tla", ("self.votes[s] |=", "require(s == c)\n    self.votes[s] |=")),
    ("12_byzantine", ("+ 1", "+ 3")),
    ("5_raft", DURABLE["term"]),
    ("5_raft", DURABLE["voted_for"]),
    ("9_proof", ("True", "False")),
    ("9_proof", ("True", "not any(self.has_key[o] for o in Office)")),
    ("9_proof", ("True", ONE_KEY.replace("<= 1", "<= 2"))),
    ("9_proof", ("True", ONE_KEY.replace("<=", "=="))),
]

# The model of the exercise holds for each of these, and only its exam does not.
LAZY_ANSWERS = [
    ("first_check", "handOver", [("+ 2", "+ 10"), ("+ 3", "+ 11")]),
    (
        "first_check",
        "handOver",
        [("+ 3", "+ 2"), ("self.now >= self.free_at", "self.free_at == 0")],
    ),
    ("8_your_own", "goodKeys", [("(m)\n", "(m)\n    require(self.number[m.dest] == 0)\n")]),
    ("9_proof", "moreOffices", [("True", ONE_KEY.replace("<= 1", "not in (2, 3)"))]),
    (
        "from_tla",
        "splitVote",
        [("self.v", "require(all(x == c for t in Server for x in self.votes[t]))\n    self.v")],
    ),
]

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
    (
        "6_log",
        "appended",
        "log[: m.prev_index] + (entry,)",
        "log if log[m.prev_index :] else log + (entry,)",
    ),
    ("6_log", "advance_commit", "require(all(", "require(any("),
    ("6_log", "advance_commit", "require(all(", "require(True or all("),
    ("6_log", "up_to_date", "return ", "return True or "),
    ("6_log", "advance_commit", "require(self.term_at(self.log[s], n) == self.term[s])", ""),
]


def editors(lesson):
    """Yield the target and the options of each editor of a lesson."""
    text = (DOCS / "tutorial" / f"{lesson}.md").read_text(encoding="utf-8")
    for target, options, content in EDITOR.findall(text):
        blank = {"blank": content} if ":blank:" in options else {}
        yield target, dict(re.findall(r":(\w+): (.*)", options)) | blank


def exercises(lesson):
    return [editor for editor in editors(lesson) if "goal" in editor[1]]


def check(target, options, *replacements):
    return check_block(target, options, replacing(*replacements))[1]


@pytest.mark.parametrize("lesson", ANSWERS)
def test_an_exercise_starts_unsolved_and_its_answer_solves_it(lesson):
    for editor, answer in zip(exercises(lesson), ANSWERS[lesson], strict=True):
        assert check(*editor)["mark"]["kind"] in ("mustHold", "mustViolate")
        assert check(*editor, *answer)["mark"]["is_solved"]


@pytest.mark.parametrize(("lesson", "replacement"), WRONG_ANSWERS)
def test_a_wrong_answer_does_not_solve_an_exercise(lesson, replacement):
    (editor,) = exercises(lesson)
    assert not check(*editor, replacement)["mark"]["is_solved"]


@pytest.mark.parametrize(("lesson", "exam", "answer"), LAZY_ANSWERS)
def test_an_answer_that_only_the_small_model_accepts_fails_its_exam(lesson, exam, answer):
    mark = check(*exercises(lesson)[0], *answer)["mark"]
    assert (mark["is_solved"], mark["kind"]) == (False, exam)


@pytest.mark.parametrize("until", ["2 + self.now", "self.free_at - 1", "self.free_at"])
def test_a_right_answer_may_have_any_form(until):
    assert check(*exercises("first_check")[0], ("self.now + 3", until))["mark"]["is_solved"]


@pytest.mark.slow
@pytest.mark.parametrize("lesson", ANSWERS)
def test_the_command_of_the_page_accepts_the_download_of_a_right_answer(lesson, tmp_path):
    edit = replacing(*ANSWERS[lesson][0])
    source, answer = check_block(*exercises(lesson)[0], edit)
    download(source, edit(source["text"]), tmp_path / source["file"])
    code, said = run_here([*answer["command"].split()[1:], "--jobs", "1"], tmp_path)
    assert code == 0, said


@pytest.mark.parametrize(("lesson", "rule", "old", "new"), BUGS)
def test_the_model_of_an_editor_is_large_enough_to_show_a_bug(lesson, rule, old, new):
    (editor,) = (editor for editor in editors(lesson) if editor[1].get("rule") == rule)
    answer = check(*editor, (old, new))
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
    assert check(*editor, (old, new))["status"] == "passed"


def editors_of_rules():
    """Yield the target, the rule and the text of each editor on the site that shows one rule."""
    for page in pages():
        for target, options, text in EDITOR.findall(page.read_text(encoding="utf-8")):
            for rule in re.findall(r":rule: (\w+)", options):
                yield target, rule, text.rstrip()


def test_every_editor_finds_every_known_bug_of_its_rule():
    """The search is cut short where a recorded run must do the work."""
    pasted = set()
    for target, rule, text in editors_of_rules():
        (found,) = find_models(target)
        home = [cls for cls in found.model.protocol.__mro__ if rule in vars(cls)][-1]
        limit = {"max_states": 50} if find_known_bugs(found, [rule]) else {}
        for bug in dict.fromkeys(x.model.protocol for x in list_bugs_of_rules([rule])):
            if issubclass(bug, home):
                wrong = textwrap.dedent(inspect.getsource(vars(bug)[rule])).rstrip()
                # The bug of Figure 8 goes on to write history variables, which the lesson lacks.
                wrong = "".join(wrong.partition("self.commit[s] = n")[:2])
                answer = check_edit(target, [rule], text, wrong, **limit)[1]
                assert answer["status"] == "violated", (target, bug, answer["report"])
                pasted.add(bug.__name__)
    assert pasted >= {"NoPrevCheck", "NoStepDown", "UpToDateLengthOnly", "VoteNeverReset"}


def test_a_correct_rule_allows_no_recorded_counterexample():
    for target, rule, _ in editors_of_rules():
        if find_known_bugs(*find_models(target), [rule]):
            assert check_edit(target, [rule], max_states=50)[1]["status"] == "unknown", target


def test_a_known_bug_is_found_although_the_search_holds():
    (editor,) = (editor for editor in editors("6_log") if editor[1]["rule"] == "consistent")
    edit = "self.holds(log, m.prev_index, m.prev_term)", "len(log) >= m.prev_index"
    assert check(*editor, edit)["headline"] == "log_matching violated in 23 steps"


def list_guards(text):
    """Yield each condition of a rule, and the constant that deletes it."""
    for node in ast.walk(ast.parse(text)):
        match node:
            case ast.Call(ast.Name("require"), [guard]) | ast.If(guard):
                yield guard, True
            case ast.Return(ast.BoolOp(operator, guards)):
                yield from ((x, isinstance(operator, ast.And)) for x in guards)
            case ast.Return(guard) if "-> bool" in text:
                yield guard, True


def list_guard_edits():
    """Yield each editor of a rule, with a text in which one guard is deleted or negated."""
    for target, rule, text in editors_of_rules():
        (editor,) = (x for x in EDITORS if (x[0], x[1].get("rule")) == (target, rule))
        for number, (guard, constant) in enumerate(list_guards(text)):
            old = ast.get_source_segment(text, guard)
            line = sum(map(len, text.splitlines(keepends=True)[: guard.lineno - 1]))
            before, after = text[: line + guard.col_offset], text[line + guard.col_offset :]
            for kind, new in (("deleted", str(constant)), ("negated", f"(not ({old}))")):
                name = f"{target.partition('/')[0]}-{rule}-{number}-{kind}"
                yield pytest.param(editor, before + after.replace(old, new, 1), id=name)


EDITORS = [x for page in (DOCS / "tutorial").glob("*.md") for x in editors(page.stem)]


@pytest.mark.slow
@pytest.mark.parametrize(("editor", "text"), [*list_guard_edits()])
def test_a_changed_guard_is_never_green_and_is_refuted_if_the_terminal_refutes_it(
    editor, text, tmp_path
):
    source, answer = check_block(*editor, lambda _: text)
    assert answer["status"] != "holds"
    if answer["status"] in ("passed", "unknown"):
        assert not is_refuted_in_terminal(source, text, tmp_path)


def download(source, text, file):
    indented = textwrap.indent(text, " " * source["indent"])
    file.write_text(source["before"] + indented + source["after"], encoding="utf-8")


def is_refuted_in_terminal(source, text, folder):
    download(source, text, folder / "edited.py")
    code, said = run_here(["check", "edited.py", "--no-grow", "--jobs", "1"], folder)
    assert code in (0, 1, 12, 14, 15, 20), said
    return code == 12


def test_the_terminal_refutes_an_unsafe_edit_of_a_lesson(tmp_path):
    source = build_source(*find_models("voting/3-acceptors-2-ballots"), ["cast"])
    text = source["text"].replace("require(self.shown_safe_at(b, v))", "")
    assert is_refuted_in_terminal(source, text, tmp_path)
