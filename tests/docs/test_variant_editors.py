"""The editors of a whole variant, under CPython: the edit that a page asks for is refuted."""

from __future__ import annotations

import re
import sys
from importlib import import_module

import pytest

from .command import run_here
from .pages import DOCS, pages, saved_files

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from editable_source import read_bug
from page_checker import check_source
from playground import SAMPLING_EFFORT

EDITOR = re.compile(r"(?m)^:::\{variant\} (\S+)\n(?::bug: (\S+)\n)?```python\n((?s:.*?))^```\n:::$")

SAFETY = "state_machine_safety"
EDITS = {
    "index": ("True", "m.last_log_index >= self.commit_index", SAFETY),
    "variant": ("", "", SAFETY),
    "production_1_nodes": ("super().may_commit(index)", "True", SAFETY),
    "production_2_disk": ("self.written = min(self.written, index)", "", "acknowledged_is_on_disk"),
    "production_3_snapshots": ("super().continues(first, last)", "True", "states_agree"),
    "production_4_members": (" and self.may_leave_joint()", "", SAFETY),
}
"""For each page: the text to replace, what replaces it, and the property that then fails."""

TEXTS = {x.stem: text for x in pages() if EDITOR.search(text := x.read_text(encoding="utf-8"))}
WITH_BUG = [page for page, text in TEXTS.items() if EDITOR.search(text)[2]]


def check(source, file):
    return check_source(source, file, effort=SAMPLING_EFFORT)


def test_every_editor_is_tested_and_its_page_links_to_the_report_of_its_bug():
    assert TEXTS.keys() == EDITS.keys()
    assert len(WITH_BUG) == 3
    for page in WITH_BUG:
        bug = import_module(f"ballotproof.spec.{EDITOR.search(TEXTS[page])[2]}")
        report = re.search(r"https://\S+\w", bug.__doc__)[0]
        assert f"]({report})" in TEXTS[page]


@pytest.mark.slow
@pytest.mark.parametrize("page", EDITS)
def test_the_edit_that_a_page_asks_for_is_refuted(page):
    ((file, _, text),), (old, new, broken) = EDITOR.findall(TEXTS[page]), EDITS[page]
    assert old in text
    answer = check(text.replace(old, new), file)
    assert answer["headline"].startswith(f"{broken} violated"), answer["report"]
    assert answer["trace"]


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("page", WITH_BUG)
def test_a_lesson_starts_without_its_bug_and_its_button_puts_that_in(page):
    ((file, bug, text),) = EDITOR.findall(TEXTS[page])
    assert check(text, file)["status"] == "holds"
    answer = check(read_bug(import_module(f"ballotproof.spec.{bug}")), file)
    assert answer["headline"].startswith(f"{EDITS[page][2]} violated"), answer["report"]


@pytest.mark.slow
def test_the_bug_of_the_lesson_on_reads_is_found_in_a_terminal(tmp_path):
    text = saved_files(DOCS / "tutorial" / "production_5_reads.md")["mine.py"]
    (tmp_path / "mine.py").write_text(text.replace("super().may_serve_read()", "True"), "utf-8")
    code, said = run_here(["check", "mine.py", "--effort", "1", "--jobs", "1"], tmp_path)
    assert (code, "linearizable violated" in said) == (12, True), said
