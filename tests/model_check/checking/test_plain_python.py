"""Where translated node code could differ from Python, the verdict is Python's."""

import re
from dataclasses import replace
from pathlib import Path

import pytest

from ballotproof.model_check.answers.expectation import outcome_of
from ballotproof.model_check.answers.verdict import Holds, Violated
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.rounds.campaign import Campaign, Shard, is_translated
from ballotproof.spec.lang import Holds as ExpectHolds
from ballotproof.spec.lang import long_loops
from ballotproof.spec.lang.errors import IntTooLarge, SpecError

from ...agree.two_engines import loaded
from ...docs.command import run_here

DATA = Path(__file__).parents[2] / "data" / "as_python"


def load(name, old="", new=""):
    return loaded((DATA / f"{name}.py").read_text(encoding="utf-8").replace(old, new))


@pytest.mark.critical
def test_a_list_in_two_fields_is_one_list():
    with load("shared_list") as (model,):
        assert isinstance(check(model), Violated)
        assert not is_translated(model)
    with load("shared_list", "= self.log  #", "= list(self.log)  #") as (model,):
        assert isinstance(check(model), Holds)
        assert is_translated(model)


@pytest.mark.parametrize(("states", "is_right"), [(215, True), (271, True), (272, False)])
def test_states_may_be_counted_with_or_without_the_order_of_dicts(states, is_right):
    with load("counted") as (model,):
        expect = ExpectHolds(states=states)
        assert outcome_of(check(replace(model, expect=expect)), expect).as_expected is is_right


def test_a_large_int_is_refused_only_if_native_code_was_asked_for():
    with load("large_hash") as (model,):
        assert isinstance(check(replace(model, symmetry=True)), Holds)
        with pytest.raises(IntTooLarge):
            check(model, engine=Engine.NATIVE)


def test_a_recursion_may_be_deeper_than_a_translated_loop_is_long():
    with load("deep_recursion") as (model,):
        assert is_translated(model)
        assert isinstance(check(model), Holds)
    with load("deep_recursion", "(0, 40)", "(0, 32)") as (model,):
        assert isinstance(check(model), Violated)


@pytest.mark.parametrize(
    ("name", "states", "note"),
    [("long_loop", 61, "(BP521)"), ("large_default", 631, "too large for native code")],
)
def test_a_limit_of_the_translation_falls_back(name, states, note):
    code, said = run_here(["check", f"{name}.py", "--no-grow", "--jobs=1"], DATA)
    assert (code, f"{states} states" in said, note in said) == (0, True, True), said


def test_the_sampling_finds_a_bug_behind_a_long_loop():
    with load("long_loop", "x == 100", "x == 32") as (model,):
        campaign = Campaign([model], is_translated=True, follows_dict_order=True)
        assert campaign.run(0.05).failure.violation.name == "hundred"


def test_an_endless_loop_stays_an_error():
    with (
        load("long_loop", "delay_ms -= 10", "delay_ms += 10") as (model,),
        pytest.raises(SpecError, match="BP521"),
    ):
        check(model)


@pytest.mark.parametrize(
    ("body", "options"), [("pass", []), ("self.count_ticks(100)", ["--no-grow"])]
)
def test_an_endless_loop_behind_a_long_one_is_an_error(body, options, monkeypatch, tmp_path):
    monkeypatch.setattr(long_loops, "PATIENCE_OF_PYTHON_S", 0.5)
    first = "self.output(self.count_ticks(1000))"
    text = (DATA / "long_loop.py").read_text("utf-8")
    text = text.replace(first, f"{first}\n        while message: {body}")
    (tmp_path / "endless.py").write_text(text, "utf-8")
    code, said = run_here(["check", "endless.py", "--jobs=1", *options], tmp_path)
    assert code == 65, said
    assert re.search(r"error\[BP521\].*\n +while message", said), said


def test_an_endless_loop_is_an_error_although_it_is_caught(monkeypatch, tmp_path):
    monkeypatch.setattr(long_loops, "PATIENCE_OF_PYTHON_S", 0.5)
    first = "self.output(self.count_ticks(1000))"
    lines = first, "try:", "    while message: pass", "except Exception:", "    pass"
    text = (DATA / "long_loop.py").read_text("utf-8").replace(first, "\n        ".join(lines))
    (tmp_path / "caught.py").write_text(text, "utf-8")
    code, said = run_here(["check", "caught.py", "--jobs=1", "--no-grow"], tmp_path)
    assert code == 65, said
    assert re.search(r"error\[BP521\].*\n +while message", said), said


@pytest.mark.parametrize("field", ["", "marks: list[int] = field(default_factory=list)"])
def test_a_record_may_refer_to_its_own_class(field):
    text = (DATA / "linked_record.py").read_text(encoding="utf-8")
    if field:
        text = text.replace("@record", "from dataclasses import dataclass, field\n@dataclass")
        text = text.replace("    before: Link | None", f"    before: Link | None\n    {field}")
    with loaded(text) as (model,):
        assert not is_translated(model)
        assert isinstance(check(model), Violated)


def test_a_node_may_pickle_a_set():
    with load("pickled_disk") as (model,):
        verdict = check(model)
    assert (type(verdict), verdict.evidence.states) == (Holds, 297)


@pytest.mark.slow
def test_a_bug_behind_a_tie_is_found_on_seven_nodes():
    with load("fast_paxos_bug") as (model, *_):
        failure = Campaign([model], is_translated=True, follows_dict_order=True).run().failure
    assert failure.violation.name == "agreement"


def test_a_run_that_fails_only_in_the_fixed_order_is_no_counterexample():
    """In Python, the last key of a dict is the one that was added last."""
    old = "self.got[sender] = message.n"
    new = f"self.got.pop(sender, 0); {old}; assert list(self.got)[-1] == sender"
    with load("counted", old, new) as (model,):
        result = Campaign([model], is_translated=False).search_shard(Shard(0, 3, 0, 20_000, 1))
    assert result.script is None
    assert result.runs_in_fixed_order > 0
