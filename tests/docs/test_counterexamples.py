"""The counterexamples of the known mistakes, which the pages of the protocols show.

One file in tests/golden/counterexamples for each model of spec/broken that is to be refuted: what
``ballotproof check`` prints, in a search that is the same on every machine. It must be found again,
but for times and memory. ``UPDATE_GOLDEN=1 pytest tests/docs`` rewrites the files, and with
``-m slow`` those of the slow tests.
"""

from __future__ import annotations

import re
from importlib import import_module
from pathlib import Path

import pytest
from _pytest.mark import ParameterSet

from ballotproof.model_check.answers.ansi_colours import PLAIN
from ballotproof.model_check.answers.expectation import outcome_of
from ballotproof.model_check.answers.space_time import UNICODE
from ballotproof.model_check.answers.text_report import ModelResult, format_result_paragraph
from ballotproof.model_check.answers.verdict import Unknown, Verdict
from ballotproof.model_check.checking.check import check, override_model_check_options
from ballotproof.model_check.discovery.discover import (
    FoundModel,
    find_models,
    shipped_models,
    shipped_modules,
)
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.search import program_search
from ballotproof.model_check.support.resources import Resources
from ballotproof.spec.lang import Holds, Model

from .command import COLUMNS, UPDATE
from .pages import DOCS, ROOT, normal

RECORDED = ROOT / "tests" / "golden" / "counterexamples"
QUICK = 15_000
"""So many states take the interpreter about two seconds; models that need more are slow tests."""

BROKEN = [m for m in shipped_modules() if m.startswith("broken.")]


def refuted() -> list[FoundModel]:
    return [f for f in shipped_models(BROKEN) if not isinstance(f.model.expect, Holds)]


def file_of(found: FoundModel) -> Path:
    return RECORDED / f"{found.module}.{found.slug}.txt"


def states_in(text: str) -> int:
    """How many states were seen, as the text says."""
    said = re.search(r"([\d,]+) states?, ", text)
    return int(said[1].replace(",", "")) if said else 0


def recorded_states(found: FoundModel) -> int:
    file = file_of(found)
    return states_in(file.read_text(encoding="utf-8")) if file.exists() else 0


def case(found: FoundModel) -> ParameterSet:
    slow = found.model.slow or recorded_states(found) > QUICK
    return pytest.param(found, id=found.identity, marks=[pytest.mark.slow] if slow else [])


def is_reduced(model: Model) -> bool:
    """Whether only the reduced search of node code finds the bug."""
    return hasattr(model.protocol, "node_class") and getattr(model.expect, "steps", None) is None


def refutation(model: Model, *, large: bool = False) -> Verdict:
    """The verdict of a search that does the same on every machine.

    Which of several shortest counterexamples is found depends on the engine and on the number of
    threads. ``check`` chooses the first with an eye on the clock and the second by the processors
    that are there; here the number of states alone decides.
    """
    if is_reduced(model):
        return check(model, resources=Resources(threads=1))
    if not large:
        verdict = check(model, engine=Engine.INTERPRET, limits=Limits(states=QUICK))
        if not isinstance(verdict, Unknown):
            return verdict
    all_states = override_model_check_options(
        model, symmetry=bool(model.symmetry)
    )  # as the interpreter sees them
    return check(all_states, engine=Engine.NATIVE, resources=Resources(threads=1))


def printed(found: FoundModel) -> str:
    """What there is to see of a refutation, which must be as expected."""
    large = not UPDATE and recorded_states(found) > QUICK
    outcome = outcome_of(refutation(found.model, large=large), found.model.expect)
    assert outcome.as_expected, outcome.differences
    lines = format_result_paragraph(
        ModelResult(found, outcome), PLAIN, width=COLUMNS, marks=UNICODE
    )
    return "\n".join(lines[2:]).strip("\n").replace(f"{ROOT}/", "") + "\n"


@pytest.mark.nightly("broken.raft_single_change_without_commit/4-servers-3-terms-log-1-two-changes")
@pytest.mark.parametrize("found", [case(found) for found in refuted()])
def test_found_again(found: FoundModel) -> None:
    real = printed(found)
    file = file_of(found)
    before = file.read_text(encoding="utf-8") if file.exists() else ""
    if UPDATE and normal(before) != normal(real):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(real, encoding="utf-8")
        before = real
    assert before, "not recorded yet: UPDATE_GOLDEN=1 records it"
    if not is_reduced(found.model):  # its counterexample is any one, and may change with tuning
        assert normal(before) == normal(real)


def test_the_site_takes_every_recorded_step_of_node_code(monkeypatch: pytest.MonkeyPatch) -> None:
    """Such steps are printed in words, and each wording must be read back."""
    monkeypatch.syspath_prepend(DOCS / "_playground" / "python")
    taken = import_module("printed_steps").taken
    for found in (x for x in refuted() if hasattr(x.model.protocol, "node_class")):
        text = file_of(found).read_text(encoding="utf-8").partition("\n\n")[0]
        last = re.findall(r"(?m)^ {0,3}(\d+)  ", text)[-1]
        assert len(taken(found.model, text).steps) == int(last), found.identity


def test_nothing_is_left_over() -> None:
    """Every recorded file belongs to a model."""
    assert {f.name for f in RECORDED.glob("*")} <= {file_of(f).name for f in refuted()}


def test_the_machine_makes_no_difference(monkeypatch: pytest.MonkeyPatch) -> None:
    """A search large enough to be divided finds the recorded counterexample with any number of
    processors, though three threads left to themselves would find another one."""
    (found,) = find_models("broken.raft_no_prev_check/3-servers-3-terms-log-2-1-message-in-flight")
    recorded = normal(file_of(found).read_text(encoding="utf-8"))
    assert states_in(recorded) > program_search.STATES_TO_DIVIDE
    for number in (1, 3):
        monkeypatch.setattr(program_search, "count_processors", lambda number=number: number)
        assert normal(printed(found)) == recorded
