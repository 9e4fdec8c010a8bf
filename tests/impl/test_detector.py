"""The detector computes the φ of its paper, and its runs are behaviours of its specification."""

import random
from itertools import count

import pytest

from ballotproof.impl.detector import Detector
from ballotproof.impl.refine.specification_oracle import SpecificationOracle
from ballotproof.spec import detector
from ballotproof.spec.lang import Model


def patience(peer, now):
    return next(n for n in count() if peer.suspects(now + n + 1))


def test_phi_is_the_tail_of_the_normal_distribution():
    peer = Detector(interval=2, now=0)
    assert 10 ** -peer.phi(2) == pytest.approx(0.5)
    assert 10 ** -peer.phi(5) == pytest.approx(0.00135, rel=1e-3)  # three deviations late
    assert peer.suspects(1e12)


def test_uneven_heartbeats_teach_patience_and_bursts_take_none_away():
    busy, uneven = Detector(1, 0), Detector(1, 0)
    for i in range(1, 201):
        busy.record_heartbeat(i / 200)
        uneven.record_heartbeat(3 * i - 2 * (i % 2))
    assert (patience(busy, 1), patience(uneven, 600)) == (3, 14)


@pytest.mark.parametrize("seed", range(3))
def test_it_suspects_exactly_when_the_specification_does(seed):
    constants = {"least": 3, "most": 32, "gap": 100}
    spec = SpecificationOracle(Model(name="any", protocol=detector.Detector, constants=constants))
    (state,) = spec.initial_states()
    peer, r = Detector(1, 0), random.Random(seed)
    for now in range(1, 300):
        state = spec.take_step(state, "tick", ())
        assert spec.state_to_protocol_object(state).suspected() == peer.suspects(now)
        if now < 250 and r.random() < 0.3 * (seed + 1):
            peer.record_heartbeat(now)
            state = spec.take_step(state, "hear", (patience(peer, now),))
    assert peer.suspects(300)


@pytest.mark.parametrize(("interval", "threshold"), [(0, 8), (1, 0), (1, 400), (float("nan"), 8)])
def test_settings_that_could_never_work_are_refused(interval, threshold):
    with pytest.raises(ValueError, match="a detector needs"):
        Detector(interval, 0, threshold)
