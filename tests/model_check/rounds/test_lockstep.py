"""The search in lockstep, and the bounds of Byzantine protocols."""

from pathlib import Path

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.rounds.campaign import Campaign
from ballotproof.model_check.rounds.instances import Growth
from ballotproof.spec.nodes import raft

BUGS = Path(__file__).parents[2] / "data" / "byzantine_bugs"


def load(name, folder, old="", new=""):
    text = (BUGS / f"{name}.py").read_text("utf-8")
    assert old in text
    (file := folder / f"{name}_{abs(hash(folder))}.py").write_text(text.replace(old, new), "utf-8")
    return find_models(str(file))[0].model


def search_in_lockstep(model):
    campaign = Campaign([model], is_translated=True)
    shards = [x for x in campaign.plan(1) if x.in_lockstep]
    assert shards
    for shard in shards:
        campaign.take_result(shard, campaign.search_shard(shard))
        if campaign.failing is not None:
            break
    return campaign.confirm_failure()


@pytest.mark.parametrize(
    ("end", "bounds"), [("self.epochs + 1", ["epochs"]), ("5 - self.epochs", [])]
)
def test_the_end_of_a_range_in_requests_is_a_bound(end, bounds, tmp_path):
    assert Growth(load("streamlet", tmp_path, "self.epochs + 1", end)).bounds == bounds


def test_only_a_model_that_may_be_byzantine_is_searched_in_lockstep_and_only_once(tmp_path):
    def count(campaign):
        return sum(x.in_lockstep for x in campaign.plan(1))

    five = Growth(raft.MODELS[1]).for_sampling(5)
    byzantine = Campaign([load("casper", tmp_path)], is_translated=True)
    assert [*map(count, (Campaign([five], is_translated=True), byzantine, byzantine))] == [0, 3, 0]


@pytest.mark.slow
@pytest.mark.nightly("casper", "simplex", "tendermint")
@pytest.mark.parametrize("name", ["hotstuff", "casper", "simplex", "tendermint"])
def test_it_finds_a_bug_that_plain_python_confirms(name, tmp_path):
    assert search_in_lockstep(load(name, tmp_path)).failure.violation is not None


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("name", ["hotstuff", "casper", "simplex", "tendermint"])
def test_it_finds_nothing_once_the_bug_is_mended(name, tmp_path):
    sampling = search_in_lockstep(load(name, tmp_path, "HAS_BUG = True", "HAS_BUG = False"))
    assert (sampling.failure, sampling.runs > 100) == (None, True)
