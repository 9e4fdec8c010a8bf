"""The editors of a whole variant, under CPython: the edit that a page asks for is refuted."""

from __future__ import annotations

import re
import sys

import pytest

from .pages import DOCS, pages, saved_files

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from editable_source import make_edit
from page_checker import check_source
from playground import SAMPLING_EFFORT

EDITOR = re.compile(
    r"(?m)^:::\{variant\} (\S+)\n(?::also: .+\n)?(?::replace: (.+)\n)?"
    r"```python\n((?s:.*?))^```\n:::$"
)

SAFETY = "state_machine_safety"
EDITS = {
    "index": ("True => m.last_log_index >= self.commit_index", SAFETY),
    "variant": ("True => True", SAFETY),
    "production_1_nodes": ("", SAFETY),
    "production_2_disk": ("", "acknowledged_is_on_disk"),
    "production_3_snapshots": ("", "states_agree"),
    "production_4_members": ("", SAFETY),
    "production_5_reads": ("", "linearizable"),
    "production_6_proof": ("", SAFETY),
}
"""For each page: its edit, unless a button makes it, and the property that then fails."""

TEXTS = {x.stem: text for x in pages() if EDITOR.search(text := x.read_text(encoding="utf-8"))}
WITH_BUTTON = [page for page, text in TEXTS.items() if EDITOR.search(text)[2]]
((_, _, FRONT_PAGE),) = EDITOR.findall(TEXTS["index"])


def check(source, file="mine.py", effort=SAMPLING_EFFORT, also=()):
    return check_source(source, file, also=also, effort=effort)


def test_every_editor_is_tested():
    assert TEXTS.keys() == EDITS.keys()


@pytest.mark.slow
@pytest.mark.parametrize("page", EDITS)
def test_the_edit_that_a_page_asks_for_is_refuted(page):
    ((file, button, text),), (edit, broken) = EDITOR.findall(TEXTS[page]), EDITS[page]
    answer = check(
        make_edit(text, edit or button), file, also=re.findall(":also: (.+)", TEXTS[page])
    )
    assert answer["headline"].startswith(f"{broken} violated"), answer["report"]
    assert answer["trace"]


@pytest.mark.slow
def test_the_player_opens_figure_8_at_the_early_commit():
    ((file, button, text),) = EDITOR.findall(TEXTS["production_1_nodes"])
    trace = check(make_edit(text, button), file)["trace"]
    assert (trace["cause"]["step"], len(trace["moments"]) - 1) == (19, 27)
    assert trace["end"][1].startswith("The property says: No two servers")


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("page", WITH_BUTTON)
def test_a_lesson_starts_without_its_bug(page):
    ((file, _, text),) = EDITOR.findall(TEXTS[page])
    assert check(text, file)["status"] == "passed"


@pytest.mark.slow
def test_the_bug_of_the_thesis_is_found_by_its_known_run():
    text = saved_files(DOCS / "how_to" / "variant.md")["thesis.py"]
    answer = check(text, effort=0.001)
    assert answer["headline"].startswith(f"{SAFETY} violated"), answer["report"]


@pytest.mark.slow
def test_a_configuration_at_each_election_is_found_by_its_known_run():
    ((_, _, text),) = EDITOR.findall(TEXTS["production_4_members"])
    edit = "self.is_joint() and self.may_leave_joint() => True"
    answer = check(make_edit(text, edit), effort=0.001)
    assert answer["headline"].startswith(f"{SAFETY} violated"), answer["report"]


@pytest.mark.slow
def test_a_rule_that_stops_progress_is_refuted():
    rule = "m.last_log_term >= self.term_at(len(self.log)) and m.last_log_index >= len(self.log)"
    assert check(make_edit(FRONT_PAGE, f"True => {rule}"))["violated"][0] == "recovers"


def test_a_misspelt_override_is_an_error():
    answer = check(make_edit(FRONT_PAGE, "is_up_to_date => is_up_to_dat"))
    assert (answer["status"], "is_up_to_date" in answer["report"]) == ("error", True)


def test_a_variant_is_never_green_and_the_ledger_says_what_is_left():
    answer = check(
        make_edit(FRONT_PAGE, "True => m.term > 0 and super().is_up_to_date(m)"), effort=0
    )
    assert (answer["status"], answer["headline"]) == ("passed", "no bug found so far")
    assert answer["tried"] == [("written models", "2 servers, 2 terms")]
    left = {("written models", "3 servers, 2 terms"), ("sampling", ""), ("larger searches", "")}
    assert left | {("gap", "progress was not checked")} <= {*answer["left"]}
    assert (answer["command"], answer["can_search_on"]) == ("ballotproof check mine.py", True)
