"""The formulas of a rewritten loop give the states that running it gives.

A request sets a node's log, and the loop then runs on every combination of a few logs, positions
and entries. A loop that only resembles an idiom must be refused, at its own line.
"""

import textwrap

import pytest

from ballotproof.model_check.backends.fol.signature import EncodingOptions
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.spec.lang.errors import Unsupported

from ....agree import two_engines
from ....agree.failing_runs import fails_in_a_run
from .rewritten_loops import (
    CASES,
    COMMIT_RULE,
    FAILS_AFTER_GAP,
    READ,
    REFUSED,
    write,
)
from .test_agrees_with_running import Comparison


def compare(loop):
    source = write(loop, "{" + ", ".join(CASES) + "}")
    with two_engines.loaded(source) as (model,):
        assert two_engines.compare(model, states=2).codes == set()
        comparison = Comparison(model, EncodingOptions(integers="looked up", named=True))
        (state,) = comparison.system.initial()
        (request,) = (x for x in comparison.spec.actions if x.name == "request")
        return comparison.steps_of(request, state, comparison.structure(state))


@pytest.mark.critical
@pytest.mark.parametrize("loop", READ.values(), ids=READ)
def test_the_formulas_agree_with_running(loop):
    assert compare(loop) == len(CASES)


def is_proved_free_of_errors(loop):
    """The answer is no only if plain Python meets an error too."""
    source = write(loop, "{Case((1,), 1, (2,)), Case((), 1, (2,))}")
    claim = "    @invariant\n    def idle(self) -> bool:\n        return not self.sent\nMODELS"
    with two_engines.loaded(source.replace("MODELS", claim)) as (model,):
        conditions = generate_obligations(build_starting_proof(model.protocol, [model]).proof)
        own = [x for x in conditions.obligations if x.action_name == "request"]
        results = Prover(conditions, ProverSettings(resources=200_000)).prove(own)
        is_proved = all(x.status.holds for x in results.values())
        assert is_proved or fails_in_a_run(model, "request/defined", states=20)
    return is_proved


@pytest.mark.critical
@pytest.mark.parametrize("gap", [0, 1])
def test_a_read_after_a_gap_remains_an_error(gap):
    loop = f"if 0 <= r.start <= len(self.log) + {gap}:\n" + textwrap.indent(FAILS_AFTER_GAP, " ")
    assert is_proved_free_of_errors(loop) == (gap == 0)


@pytest.mark.critical
@pytest.mark.parametrize(
    ("text", "right", "wrong"),
    [
        (
            "k = 0\nwhile k {} len(self.log) and self.log[k] == 1:\n k += 1\nself.last = k",
            "<",
            "<=",
        ),
        (
            "found = [7 for e in self.log if e == 1]\nif {}:\n self.last = found[-1]",
            "found",
            "r.start",
        ),
        ("k = 0\nwhile k {} len(self.log) and self.log[k] == 1:\n k += 1\nreturn k", "<", "<="),
        ("if self.log:\n self.last = [e for e in self.log if e {} self.log[0]][0]", ">=", ">"),
    ],
    ids=["scan", "last match", "scan in a helper", "first match"],
)
def test_a_search_beyond_a_list_remains_an_error(text, right, wrong):
    assert [is_proved_free_of_errors(text.format(x)) for x in (right, wrong)] == [True, False]


@pytest.mark.parametrize("slack", [0, 1])
def test_the_commit_rule_of_the_paper_stays_within_its_range(slack):
    claim = f"assert r.start + {slack} <= self.done <= max(r.start, len(self.log))"
    loop = "if r.start >= 0:\n" + textwrap.indent(f"{COMMIT_RULE}\n{claim}", " ")
    assert is_proved_free_of_errors(loop) == (slack == 0)


@pytest.mark.parametrize("loop", REFUSED.values(), ids=REFUSED)
def test_another_loop_is_named_at_its_line(loop):
    with pytest.raises(
        Unsupported, match=r":2[57]:\d+: no first-order form: a loop whose"
    ) as error:
        compare(loop)
    assert "--bounded" not in str(error.value)


@pytest.mark.critical
@pytest.mark.parametrize("body", ["k += 2\n x = self.log[k]", "x = self.log[k + 1]\n k += 1"])
def test_a_helper_that_does_more_than_scan_is_refused(body):
    assert not is_proved_free_of_errors(f"k = 0\nwhile k < len(self.log):\n {body}\nreturn k")


@pytest.mark.critical
@pytest.mark.parametrize(
    ("stride", "ends"), [("2", True), ("len(Id)", True), ("r.start - 1", False)]
)
def test_a_loop_with_a_stride_must_be_shown_to_end(stride, ends):
    assert is_proved_free_of_errors(f"while self.done < 5:\n self.done += {stride}") == ends
