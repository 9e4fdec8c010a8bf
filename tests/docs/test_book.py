"""The book's lemmas and runs are those of today's cores, and its editors judge edits.

``UPDATE_GOLDEN=1 pytest tests/docs/test_book.py -m ""`` fills in the lemmas, and searches for the
runs again. test_quotes.py has the quotations.
"""

from __future__ import annotations

import inspect
import re
import sys
from contextlib import ExitStack

import pytest

from . import book_edits
from .command import UPDATE
from .pages import DOCS, ROOT

sys.path.insert(0, str(DOCS / "_ext"))  # Sphinx's place for extensions

from book import Experiment, find_lemma, state_lemma
from book_checker import check_edit, check_scenario, edited, find_function
from book_rounds import search_differences
from book_scenarios import SCENARIOS, WITHOUT_A_CHAPTER

SITE = DOCS / "_build" / "html"
CHAPTERS = sorted(DOCS.glob("book/[0-9]*.md"))
LEMMA = re.compile(r"(?m)^(```\{lemma\} (\S+)\n)(?s:.*?)^```$")
EXPERIMENT = re.compile(r"(?m)^```\{experiment\} (\S+)\n:function: (\S+)\n\n((?s:.*?))^```$")


def read(page):
    return page.read_text(encoding="utf-8")


def experiments(page):
    return [Experiment.parse(*found.groups()) for found in EXPERIMENT.finditer(read(page))]


each_chapter = pytest.mark.parametrize("page", CHAPTERS, ids=lambda page: page.stem)
each_experiment = pytest.mark.parametrize(
    ("page", "experiment"),
    [pytest.param(page, x, id=x.scenario) for page in CHAPTERS for x in experiments(page)],
)


def search(experiment, source):
    return check_scenario(experiment.padding + source, experiment.function, experiment.scenario)


@each_chapter
def test_a_chapter_has_code_a_lemma_and_an_experiment(page):
    text = read(page)
    assert "<!-- from impl/" in text
    assert len(LEMMA.findall(text)) == text.count("{lemma}") > 0
    assert len(experiments(page)) == text.count("{experiment}") > 0


def test_each_scenario_is_used_once():
    used = [x.scenario for page in CHAPTERS for x in experiments(page)]
    assert sorted([*used, *WITHOUT_A_CHAPTER]) == sorted(SCENARIOS)


@each_chapter
def test_lemmas_are_current(page):
    text = read(page)
    current = LEMMA.sub(lambda x: f"{x[1]}{state_lemma(find_lemma(x[2]))}\n```", text)
    if UPDATE and current != text:
        page.write_text(current, encoding="utf-8")
    else:
        assert text == current, "UPDATE_GOLDEN=1 rewrites it; see that the prose still fits"


@each_experiment
def test_the_run_violates_a_property_only_after_the_edit(page, experiment):
    if UPDATE:
        pytest.skip("the search brings the run up to date")
    assert experiment.replay(experiment.broken) is not None
    assert experiment.replay(experiment.original) is None


@pytest.mark.slow
@each_experiment
def test_the_search_finds_the_run_and_nothing_before_the_edit(page, experiment):
    with ExitStack() as edits:  # an editor skips the scenarios that cannot reach its function
        for path in {x.function for chapter in CHAPTERS for x in experiments(chapter)}:
            if not SCENARIOS[experiment.scenario].may_reach(path):
                edits.enter_context(edited(path, f"def {path.rpartition('.')[2]}(*_): 1 / 0"))
        assert search(experiment, experiment.original)["status"] == "passed"
    calls = [x["call"] for x in search(experiment, experiment.broken)["trace"]["moments"][1:]]
    if UPDATE and experiment.replay(experiment.broken) is None:
        text = read(page)
        (found,) = (x for x in EXPERIMENT.finditer(text) if x[1] == experiment.scenario)
        notes = dict(re.findall(r"(?m)^(\d+)\. .*\n( +\S.*\n)", found[3]))
        steps = enumerate(["initial state", *calls])
        listed = "".join(f"{n}. {call}\n{notes.get(str(n), '')}" for n, call in steps)
        diff = found[3].partition("\n\n")[0].rstrip()
        page.write_text(text.replace(found[3], f"{diff}\n\n{listed}"), encoding="utf-8")
    else:
        assert len(calls) == len(experiment.calls)  # the order of a set chooses among the shortest


@pytest.mark.parametrize(
    ("source", "status", "said"),
    [
        ("def majority(of:\n", "error", "line 1: "),
        ("def minority(of): return 1", "error", "must define the function majority"),
        ("import no_such_module", "error", "ModuleNotFoundError"),
        ("def majority(of): return len(off)", "error", "line 1: NameError: name 'off' is not"),
        ("def majority(of): pass", "error", "with this majority, other code raises TypeError"),
        ("def majority(of): return 9", "unknown", "cannot begin: s1 has sent no AppendEntries"),
    ],
)
def test_a_bad_edit_is_explained_and_undone(source, status, said):
    path = "raft.configuration.majority"
    before = dict(find_function(path).__globals__)
    answer = check_scenario(source, path, "two-at-once")
    assert (answer["status"], said in answer["report"]) == (status, True), answer["report"]
    assert find_function(path).__globals__ == before


def edit_source(editor, old, new):
    text = inspect.getsource(find_function(editor[1]))
    assert text.count(old) == 1
    return text.replace(old, new)


def judge(editor, old, new):
    return check_edit(edit_source(editor, old, new), editor[1], editor[0])


def each_edit(edits):
    return pytest.mark.parametrize("edit", [pytest.param(x[1:], id=x[0]) for x in edits])


@pytest.mark.slow
@each_edit(book_edits.UNSAFE)
def test_a_mistake_that_the_text_warns_of_is_refuted(edit):
    answer = judge(*edit)
    assert (answer["status"], " is false after " in answer["headline"]) == ("violated", True)


@pytest.mark.slow
@each_edit(book_edits.USELESS)
def test_useless_code_misses_a_goal(edit, monkeypatch):
    monkeypatch.setattr("book_checker.STEPS", 1000)  # it is safe
    answer = judge(*edit)
    assert (answer["status"], answer["headline"]) == ("violated", "no progress")


@pytest.mark.slow
@pytest.mark.nightly(*(x[0] for x in book_edits.HARMLESS if not x[0].startswith("13")))
@each_edit(book_edits.HARMLESS)
def test_a_harmless_edit_passes_but_is_not_called_proved(edit, monkeypatch):
    monkeypatch.setattr("book_checker.GUIDED_STEPS", 10_000)
    answer = judge(*edit)
    assert (answer["status"], "not a proof" in answer["headline"]) == ("passed", True)
    assert all(x in answer["report"] for x in ("every run", "random runs", "progress"))


@pytest.mark.parametrize(
    ("editor", "old", "new"),
    [
        (book_edits.COMMIT, "commit=stored", "commit=misspelt"),
        (book_edits.RESTART, "disk.term,", "misspelt,"),
        (book_edits.RESTART, "Restored(s.snapshot)", "misspelt"),
        (book_edits.PERFORM, "Known()", "misspelt"),
    ],
    ids=["in a search", "at the start", "in a random run", "in the state machine"],
)
def test_a_python_error_is_shown_at_its_line(editor, old, new):
    answer = judge(editor, old, new)
    (error,) = answer["diagnostics"]
    assert "misspelt" in edit_source(editor, old, new).splitlines()[error["line"] - 1]
    assert answer["headline"].startswith(f"line {error['line']}: NameError")


@pytest.mark.parametrize(
    ("scenario", "name"),
    [
        ("contested-transfer", "3: a transfer overrides the vote"),
        ("two-leaders", "14: do not note the promise"),
    ],
)
def test_a_scenario_without_a_chapter_catches_its_race(scenario, name):
    _, editor, old, new = next(x for x in book_edits.FURTHER_UNSAFE if x[0] == name)
    answers = [check_scenario(edit_source(editor, old, x), editor[1], scenario) for x in (old, new)]
    assert [x["status"] for x in answers] == ["passed", "violated"]


@pytest.mark.slow
def test_the_differences_of_an_edit_lead_to_a_violation():
    _, editor, old, new = next(x for x in book_edits.FURTHER_UNSAFE if x[0].startswith("14"))
    original = find_function(path := editor[1])
    with edited(path, edit_source(editor, old, new)) as code:
        failure = search_differences(path, original, 120_000, code)
        assert find_function(path).__code__ is code
    assert failure.trace["title"].startswith("agreement is false")


def test_an_internal_error_is_not_blamed_on_the_reader(monkeypatch):
    monkeypatch.setattr("book_checker.check", lambda *_, **__: __import__("not_packed"))
    with pytest.raises(ModuleNotFoundError):
        judge(*book_edits.HARMLESS[0][1:])


def test_each_module_of_a_core_names_its_chapter_and_its_proof():
    files = [*ROOT.glob("impl/raft/[a-z]*.py"), *ROOT.glob("impl/paxos/**/[a-z]*.py")]
    for file in files:
        book, _, proof = read(file).partition("**Book**")[2].partition("**Proof**")
        chapters = re.findall(r"``(.+?)``", book)
        assert chapters, file
        path, *lemmas = re.findall(r"``(.+?)``", re.split(r'"""|\n\n', proof)[0])
        assert all((ROOT / x).exists() for x in [*chapters, path]), file
        module = path.removeprefix("proofs/").removesuffix(".py").replace("/", ".")
        assert all(find_lemma(f"{module}::{lemma}") for lemma in lemmas)


def test_the_prose_names_only_what_exists():
    files = [*ROOT.glob("impl/raft/*.py"), *ROOT.glob("impl/paxos*/**/*.py")]
    words = {word for file in files for word in re.findall(r"\w+", read(file))}
    prose = re.sub(r"(?ms)^```.*?^```$", "", "\n".join(map(read, CHAPTERS)))
    assert {*re.findall(r"`(?:\w+\.)?([A-Za-z]\w{2,})`", prose)} - words == set()


@pytest.mark.skipif(not (SITE / "book").exists(), reason="`make docs` builds the site")
def test_each_lemma_links_to_its_place_in_the_proof():
    pages = "".join(map(read, SITE.glob("book/*.html")))
    links = re.findall(r'Proved: <a href="\.\./(.*?)#(\w+)"', pages)
    assert len(links) >= len(CHAPTERS)
    assert [name for page, name in links if f'id="{name}"' not in read(SITE / page)] == []
