"""What Hypothesis draws of a protocol is real, gets deep, and shrinks."""

import pytest
from hypothesis import HealthCheck, Phase, find, given, settings

from ballotproof.examples import lease
from ballotproof.model_check.answers.replay import replay
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.raft.replication import MODELS
from ballotproof.strategies import behaviours, states

FAULTY = MODELS[2]  # with loss and a restart


@settings(max_examples=5, suppress_health_check=[HealthCheck.too_slow])
@given(behaviours(FAULTY, min_steps=8, max_steps=20))
def test_plain_python_takes_the_same_steps(run):
    assert 8 <= len(run.steps) <= 20
    assert replay(FAULTY, run).is_valid
    assert all(len(log) <= 2 for _, log in run.last["log"].items())


def test_a_hundred_states_of_raft_have_a_committed_entry():
    def committed(state):
        return any(index for _, index in state["commit"].items())

    assert find(states(MODELS[0]), committed, settings=settings(phases=[Phase.generate]))


def test_a_failure_is_shown_as_a_shortest_run():
    @settings(phases=[Phase.generate, Phase.shrink], suppress_health_check=[HealthCheck.too_slow])
    @given(behaviours(lease.MODELS[0]))
    def one_holder(run):
        for state in run.states():
            assert sum(until > state["now"] for _, until in state["mine_until"].items()) < 2

    with pytest.raises(AssertionError) as failure:
        one_holder()
    shown = "".join(failure.value.__notes__)
    assert "4  grant(c2)" in shown
    assert "  5  " not in shown


def test_a_protocol_is_no_model():
    with pytest.raises(UsageError, match="Model"):
        behaviours(lease.Lease)
