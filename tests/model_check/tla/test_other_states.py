"""A name that is read in another state has the value that TLC gives it, or is refused.

TLC's answers come from ``differential.py --family other_state --count 9057 --record``. A model
without a recorded answer must be an error here.
"""

from collections import Counter

import pytest

from ballotproof.model_check.discovery.system_loading import Engine
from benchmarks.oracles.tlc_oracle import agrees, our_answer

from .differential import write_model
from .other_state_models import BINDERS, list_points, other_state_model
from .test_differential import read_answers


def is_documented_error_of_tlc(binders, _argument, use, place):
    """TLC stops at ``ENABLED @``, and at fairness that leaves an instance's variable open."""
    if place == "fairness":
        return use.startswith("WF_(@)") and bool(BINDERS[binders[0]].module)
    return "@" in binders and "ENABLED" in use


def count_outcomes(stride, folder):
    answers, points, counts = read_answers("other_state"), list_points(), Counter()
    for seed in range(0, len(points), stride):
        ours = our_answer(write_model(other_state_model(seed), folder), Engine.INTERPRET)
        if ours.verdict == "error":
            counts["error or refused"] += 1
        elif answers[seed].verdict == "error" and is_documented_error_of_tlc(*points[seed]):
            counts["documented"] += 1
        else:
            assert agrees(ours, answers[seed]), (points[seed], ours)
            counts["agrees"] += 1
    return counts


def test_a_sample_agrees_with_tlc(tmp_path):
    assert count_outcomes(49, tmp_path) == {"agrees": 109, "error or refused": 76}


@pytest.mark.slow
@pytest.mark.nightly
def test_the_whole_product_agrees_with_tlc(tmp_path):
    assert count_outcomes(1, tmp_path) == {
        "agrees": 5189,
        "error or refused": 3852,
        "documented": 16,
    }
