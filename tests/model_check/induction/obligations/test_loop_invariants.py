"""A loop invariant is proved and never only assumed, so it proves nothing false.

Each test edits one proved file, and reads the solver's answers, which no sampled run can hide.
"""

from pathlib import Path

import pytest

from ballotproof.model_check.backends.fol import invariant_rule
from ballotproof.model_check.discovery.written_arguments import build_proof_of_lemmas
from ballotproof.model_check.induction.argument.prover import ArgumentProver
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.validation.disagreement import Disagreement
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.nodes.description import roles_of
from ballotproof.spec.lang.reflection_cache import caching_reflection
from tests.agree.paper_programs import check_handler
from tests.agree.two_engines import compare, has_failing_run, loaded

from ..argument.drafts import run_here

pytestmark = pytest.mark.critical

TEXT = (Path(__file__).parents[3] / "data/as_python/loop_invariants.py").read_text(encoding="utf-8")
POWER, OUTPUTS = "return power > rounds", "return self.outputs_are_positive()"
GAIN = "return gain >= 0 and all(gain >= x for x in visited)"
DEFINED, POSITIVE = "request/defined", "request/outputs_are_positive"


def write(*edits):
    text = TEXT + "MODELS[0] = Model(name='m', protocol=Argument, sizes={Id: 1})\n"
    for old, new in edits:
        assert text.count(old) == 1
        text = text.replace(old, new)
    return text


def list_open(*edits, only_refuted=False):
    with loaded(write(*edits)) as (model,), caching_reflection():
        conditions = generate_obligations(build_proof_of_lemmas(model.protocol, [model]))
        own = [x for x in conditions.obligations if x.action_name == "request"]
        results = ArgumentProver(conditions, ProverSettings()).prove(own)
    unproved = [results[x.name] for x in own if not results[x.name].status.holds]
    refuted = [x for x in unproved if any(y.counterexample for y in x.handlers)]
    return {x.name for x in (refuted if only_refuted else unproved)}


def test_true_invariants_prove_the_protocol():
    assert list_open() == set()


@pytest.mark.parametrize(
    "edit",
    [
        (POWER, "return False"),
        (POWER, "return power > 1 or rounds > 0"),
        (POWER, "return power == 1"),
        (OUTPUTS, "return not self.outputs"),
        (GAIN, "return gain == 0"),
        (GAIN, "return gain >= 0 and all(gain > x for x in visited)"),
        ("power *= 2", "power -= 2"),
        ("self.output(self.round_up(x))", "self.output(self.round_up(x) - 1)"),
        ("if x > 0:", "if x != 0:"),
    ],
    ids=[
        "false", "not at entry", "not preserved", "outputs", "before", "visited",
        "a bug in a round", "a bug after an inner loop", "a bug for some elements",
    ],
)  # fmt: skip
def test_an_invariant_that_fails_leaves_an_obligation_open(edit):
    assert DEFINED in list_open(edit, only_refuted=True)


def test_an_invariant_that_fails_in_a_late_round_leaves_an_obligation_open():
    with loaded(TEXT) as (model,):
        assert roles_of(model.protocol)[0].round_up(None, 2**40) == 2**40  # after 40 rounds
    assert DEFINED in list_open((POWER, "return 0 < power and rounds < 40"))


@pytest.mark.parametrize("exit_", ["break", "return"])
def test_a_round_that_leaves_the_loop_is_followed(exit_):
    """It need not restore the invariant, but what it does must keep the lemmas."""
    first = "            if x not in self.unique:\n"
    leave = (
        "            if x == 7:\n                self.output({})\n                " + exit_ + "\n"
    )
    assert list_open((first, leave.format(1) + first)) == set()
    assert has_failing_run(write((first, leave.format(0) + first), ("{1, 3}", "{7}")), states=3)
    assert list_open((first, leave.format(0) + first)) == {POSITIVE}


@pytest.mark.parametrize(("old", "lost"), [(OUTPUTS, POSITIVE), (GAIN, "request/no_debt")])
def test_nothing_but_the_invariant_is_known_after_the_loop(old, lost):
    assert list_open((old, "return True")) == {lost}


def test_an_outer_loop_cannot_share_the_values_of_an_inner_one():
    """Each round would then output the same power. Instead the outer loop's outputs are forgotten,
    so the invariant of the next loop may be false at its entry."""
    twice = "        for x in (*self.unique, amount):\n"
    loop = "        for y in self.payers:\n            self.output(self.round_up(y))\n"
    edits = (
        (twice, loop + twice),
        ("on_request, 2)", "on_request, 3)"),
        ("on_request)", "on_request, 2)"),
    )
    assert list_open(*edits) == {DEFINED}


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("on_request, 2)", "on_request, 3)", r"names loop 3 of on_request\(\), which has 2"),
        ("(Ledger.round_up)", "('round_up')", "names no method"),
        ("power: int, rounds", "power: int, other: int, rounds", "other, which has no value"),
        ("self.round_up(x))", "1)", "is for a loop that takes no invariant"),
    ],
)
def test_a_misuse_is_named(old, new, said):
    with pytest.raises(SpecError, match=said):
        list_open((old, new))


@pytest.mark.critical
def test_a_parameter_must_fit_its_loop():
    wrong = {"limit: bool": "takes limit as bool, but", "visited: frozenset[int]": "does not fit"}
    for parameter, said in wrong.items():
        with pytest.raises(SpecError, match=said):
            list_open(("power: int, rounds", f"power: int, {parameter}, rounds"))


NESTED = "for v in self.heard:;\tk = 1;\twhile k < v.ballot + 2:;\t\tk *= 2;\tself.last += k"


@pytest.mark.parametrize(
    ("program", "states"),
    [
        (NESTED, 5),
        ("for v in r.votes:;\tself.log.append(v);\tif v.slot:;\t\tbreak;\tself.output(1)", 5),
        ("for v in r.votes:;\tself.last += self.counts[v.ballot + v.slot]", 4),
    ],
    ids=["nested", "break", "an error in a round"],
)
def test_the_formula_allows_the_step_of_plain_python(program, states):
    assert check_handler(program, has_invariants=True) == f"agrees in {states} states"


@pytest.mark.parametrize(
    ("name", "wrong"),
    [("carried_variables", lambda *_: {}), ("_only_adds", lambda *_: True)],
    ids=["nothing is forgotten", "a set is taken to grow"],
)
def test_a_wrong_rule_is_noticed(name, wrong, monkeypatch):
    program = "s = {1, 2};for v in r.votes:;\ts.discard(v.ballot);self.counts = {k: 0 for k in s}"
    monkeypatch.setattr(invariant_rule, name, wrong)
    with pytest.raises(Disagreement):
        check_handler(program, has_invariants=True)


@pytest.mark.parametrize(
    ("claim", "when"), [("power > 1", "when its loop begins"), ("power == 1", "after a round")]
)
def test_the_report_names_a_failing_invariant(claim, when, tmp_path):
    (tmp_path / "ledger.py").write_text(TEXT.replace(POWER, f"return {claim}"), encoding="utf-8")
    code, said = run_here(["prove", "ledger.py", "--jobs=1"], tmp_path)
    said = " ".join(said.split())
    assert code != 0
    assert "power_grows not inductive request" in said
    assert f"ledger.py:61:9: `power_grows` may be false {when}" in said
    assert "may raise an error" not in said


def test_all_refusals_come_at_once_but_none_for_a_loop_with_an_invariant():
    more = "        self.balance = round(amount)\n        self.balance = "
    last = "                self.balance += x\n"
    with pytest.raises(SpecError) as refusal:
        list_open((last, f"{last}{more}[x for x in self.unique for _ in self.unique][0]\n"))
    said = str(refusal.value)
    assert ["BP304" in said, "[x for x in" in said, "while power" in said] == [True, True, False]


def test_a_search_ignores_loop_invariants():
    text = TEXT.replace(POWER, "return False").replace("protocol=Ledgers", "protocol=Argument")
    with loaded(text) as (model,):
        assert compare(model).codes == set()
