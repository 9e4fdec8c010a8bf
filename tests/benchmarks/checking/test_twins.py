"""A naturally written model has the states of its tuned twin."""

import pytest

from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from benchmarks.checking.models.twins import paxos, pull_raft, two_phase


@pytest.mark.parametrize(("module", "size"), [(paxos, 2), (pull_raft, 2), (two_phase, 3)])
def test_twins_have_the_same_states(module, size):
    natural, tuned = (check(x, engine=Engine.INTERPRET).evidence for x in module.make_models(size))
    assert (natural.states, natural.depth) == (tuned.states, tuned.depth)
    assert natural.states > 100
