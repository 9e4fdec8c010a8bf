"""A slice of ``make soak-text``: source texts are refused, or agree with plain Python."""

from __future__ import annotations

from collections import Counter

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir.wellformed import LoweringStage, check_wellformed
from ballotproof.model_check.passes.inline import inline
from ballotproof.spec.lang.errors import InternalError

from ..soundness.mutants import MUTANTS
from .from_text import outcomes
from .soak import main
from .two_engines import Disagreement, compare, loaded

REDISCOVERED = {
    "inherited_hook": 89,
    "own_setattr": 110,
    "or_of_sets": 158,
    "named_field": 333,
    "captured_in_loop": 375,
    "own_range": 755,
    "shared_set": 1237,
    "lost_index": 1515,
    "early_return": 2146,
}
"""For some reverted fixes, a seed that shows the fault. They change with the grammar."""


def test_a_slice_of_the_soak(sample: bool) -> None:
    counts = Counter(outcome for seed in range(30 if sample else 170) for outcome in outcomes(seed))
    # Lower bounds, because the mutants of shipped specifications change with those.
    assert counts["accepted"] >= (10 if sample else 75), counts
    assert counts["refused"] >= (5 if sample else 50), counts
    assert counts["proved"] >= (1 if sample else 15), counts
    assert counts["stricter"] == counts["beyond the prover"] == 0, counts


def test_the_soak_prints_its_counts(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--text", "--count", "5"]) == 0
    assert "5 specifications, 0 disagreements" in capsys.readouterr().out


@pytest.mark.parametrize("name", REDISCOVERED)
def test_a_reverted_fix_is_rediscovered(name: str) -> None:
    list(outcomes(REDISCOVERED[name]))
    with MUTANTS[name].reverted(), pytest.raises((Disagreement, InternalError)):
        list(outcomes(REDISCOVERED[name]))


FOUND = """
from __future__ import annotations
from dataclasses import field
from ballotproof.spec.lang import *
@record
class Ask:
    number: int = field(kw_only=True)
@record
class Tell:
    pass
class Spec(Protocol):
    last: Ask | None
    def init(self) -> None:
        self.last = None
    def message(self) -> Ask | Tell:
        return Tell()
    @action
    def ask(self) -> None:
        require(not isinstance(self.message(), Ask))
        self.last = Ask(number=1)
MODELS = [Model(name="found", protocol=Spec)]
"""


def test_keyword_only_fields_and_a_helper_that_returns_one_class_of_its_union() -> None:
    with loaded(FOUND) as (model,):
        assert compare(model).states == 2
        check_wellformed(
            inline(Interpreter(read(model.protocol, model), model).spec), LoweringStage.INLINED
        )
