"""Searching thin levels without Python changes no result.

Method: each module is checked level by level, and with that path open from the first level on.
"""

from unittest.mock import patch

import pytest

from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.native.search import thin_levels
from ballotproof.model_check.native.search.batch_shard import BatchShard

from ...tla.drawn import of_behaviours, of_values
from .test_native import checked, counting_liveness_searches, outcome, put

DEEP = r"""EXTENDS Naturals, TLC
VARIABLES n, b
Big == IF n = 450 THEN 1000000000 ELSE 1
Count == n < 700 /\ n' = (n * Big * 2) \div (2 * Big) + 1 /\ b' \in BOOLEAN
Late == n = 333 /\ b /\ n' = n + 2 /\ b' = b
Spec == n = 0 /\ b = FALSE /\ [][Count \/ Late]_<<n, b>> /\ WF_n(Count)
Within == n % 7 # 3 \/ b
Small == n < 600
Level == TLCGet("level") % 100 # 30 \/ b'
Steps == [][n' # 520]_n
Ends == <>(n = 700)
Returns == []<>(n = 0)"""


def results(path, depth, **settings):
    with patch.object(thin_levels, "DEEP", depth):
        verdict, _ = checked(path, "native", **settings)
    found = verdict.evidence
    return getattr(verdict, "why", None), found.levels, found.outside, found.actions


@pytest.mark.parametrize(
    "more", ["", "ACTION_CONSTRAINT Level", "INVARIANT Small", "PROPERTY Steps"]
)
@pytest.mark.parametrize("limits", [Limits(), Limits(depth=321), Limits(states=555)])
def test_counts_at_limits_and_violations(more, limits, tmp_path):
    path = put(tmp_path, DEEP, f"SPECIFICATION Spec CONSTRAINT Within {more}")
    found = results(path, 1, limits=limits)
    assert found == results(path, 10**9, limits=limits)
    assert found[0] is (
        StopReason.DEPTH if limits.depth else StopReason.STATES if limits.states else None
    )


def test_few_rounds_build_the_whole_graph(tmp_path):
    path = put(
        tmp_path,
        DEEP.replace("450", "999"),
        "SPECIFICATION Spec PROPERTIES Ends Returns CHECK_DEADLOCK FALSE",
    )
    with (
        patch.object(BatchShard, "expand", autospec=True, side_effect=BatchShard.expand) as rounds,
        counting_liveness_searches() as asked,
    ):
        found = outcome(path, "native")
    assert (set(found[0]), asked.call_count) == ({"Returns"}, 1)
    assert rounds.call_count < thin_levels.DEEP + 30
    assert found == outcome(path, "interpret")


@pytest.mark.parametrize("seed", range(4))
def test_random_modules(seed, tmp_path):
    for draw, limits in ((of_values, Limits(depth=4)), (of_behaviours, Limits())):
        path = put(tmp_path, *draw(seed))
        expected = outcome(path, "native", limits=limits)
        with patch.object(thin_levels, "DEEP", 1):
            assert outcome(path, "native", limits=limits) == expected
