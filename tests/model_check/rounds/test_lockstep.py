"""The search in lockstep, and the bounds of Byzantine protocols."""

from pathlib import Path

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.rounds.campaign import Campaign
from ballotproof.model_check.rounds.instances import Growth
from ballotproof.spec.nodes import raft

BUGS = Path(__file__).parents[2] / "data" / "byzantine_bugs"

LIAR = """
from ballotproof import Cluster, Const, Model, Node, Sort, invariant

class Honest(Sort, prefix="h"): ...
class Faulty(Sort, prefix="f"): ...
class Value(Sort): ...

class Replica(Node[Honest, Value, Value]):
    vote: Value | None = None

    def on_message(self, sender: Honest | Faulty, message: Value) -> None:
        self.vote = message

class Traitor(Node[Faulty, Value, Value]):
    def on_request(self, request: Value) -> None:
        for h in Honest:
            self.send(h, request)

class Group(Cluster[Replica, Traitor]):
    def requests(self, node: Honest | Faulty) -> frozenset[Value]:
        return frozenset(v for v in Value)

    @invariant
    def claim(self) -> bool:
        return all(CLAIM for h in Honest)

MODELS = [Model(name="m", protocol=Group, sizes={Honest: 3, Faulty: 1, Value: 2})]
"""
TABLE = """
from ballotproof import Cluster, Const, Model, Node, Sort

class Id(Sort): ...

class Store(Node[Id, int, int]):
    def on_request(self, request: int) -> None:
        self.output((0, 0)[request])

class Group(Cluster[Store]):
    NAME = Const[int]()

    def requests(self, node: Id) -> frozenset[int]:
        return frozenset(k for k in range(self.NAME))

MODELS = [Model(name="m", protocol=Group, sizes={Id: 2}, constants={"NAME": 2})]
"""


def load_text(text, folder):
    (file := folder / f"written_{abs(hash(folder))}.py").write_text(text, "utf-8")
    return find_models(str(file))[0].model


def load(name, folder, old="", new=""):
    text = (BUGS / f"{name}.py").read_text("utf-8")
    assert old in text
    return load_text(text.replace(old, new), folder)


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


@pytest.mark.parametrize(("name", "bounds"), [("keys", []), ("max_key", ["max_key"])])
def test_in_other_models_only_its_name_makes_it_a_bound(name, bounds, tmp_path):
    assert Growth(load_text(TABLE.replace("NAME", name), tmp_path)).bounds == bounds


@pytest.mark.parametrize(
    ("claim", "values"),
    [("any(self.nodes[h].vote != v for v in Value)", None), ("self.nodes[h].vote is None", 2)],
    ids=["it does not", "it does"],
)
def test_a_run_with_one_value_must_also_fail_with_all(claim, values, tmp_path):
    campaign = Campaign([load_text(LIAR.replace("CLAIM", claim), tmp_path)], is_translated=True)
    shard = next(x for x in campaign.plan(0.1) if x.in_lockstep)
    campaign.take_result(shard, result := campaign.search_shard(shard))
    run = campaign.confirm_failure().failure
    sizes = {x.__name__: n for x, n in run.model.sizes.items()} if run else {}
    assert (result.steps > 0, sizes.get("Value")) == (True, values)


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
