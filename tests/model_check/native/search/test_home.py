"""Whichever bits decide the shard of a state, the search is the same."""

import random

import pytest

from ballotproof.model_check.explore.claims import Claims
from ballotproof.model_check.explore.resources import Resources
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.discover import find
from ballotproof.model_check.native.machine.machine import Compiled
from ballotproof.model_check.native.search import home, levels
from ballotproof.model_check.native.search.checkpoint import read_header

from ....agree.test_native import agree
from ..kept import native, system_of
from .test_checkpoint import FIVE, figures


@pytest.fixture(autouse=True)
def early(monkeypatch):
    monkeypatch.setattr(levels, "STATES_TO_DIVIDE", 500)
    monkeypatch.setattr(levels, "processors", lambda: 2)
    monkeypatch.setattr(home, "UNEVEN", 0.1)


def searched(most=None, **resources):
    system = system_of(FIVE)
    return native(system, Claims(system), Limits(states=most), resources=Resources(**resources))


@pytest.mark.parametrize(("before", "after"), [(None, None), (3, 2), (2, 1)])
def test_a_checkpoint_keeps_them(before, after, tmp_path):
    searched(4_000, threads=before, checkpoint=tmp_path)
    assert read_header(tmp_path).home != "0"
    resumed = searched(threads=after, checkpoint=tmp_path, resume=True)
    assert figures(resumed) == figures(searched(threads=1))


@pytest.mark.parametrize("share", [0.02, 0.5, 1])
def test_any_bits_will_do(share, monkeypatch):
    def drawn(states, _):
        bits = range(states.source.packing.bits)
        return sum(1 << i for i in random.Random(0).sample(bits, 1 + int(share * (len(bits) - 1))))

    monkeypatch.setattr(levels, "home_bits", drawn)
    assert figures(searched(threads=3)) == figures(searched(threads=1))
    (broken,) = find("broken.paxos_own_value/3-acceptors-2-ballots")
    agree(broken.model, Limits(), Compiled, None, Resources(threads=2))


def test_all_decide_where_every_step_changes_everything():
    assert home.deciding([(i, i ^ 255) for i in range(256)], 2) == 0
    assert home.deciding([], 2) == 0
