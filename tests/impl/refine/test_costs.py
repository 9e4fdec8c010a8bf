"""The measured costs of six protocols, against what their papers say.

Messages to the sender itself are not counted, so a broadcast and its answers are 2(n - 1).
"""

from dataclasses import replace

import pytest

from ballotproof import Cluster, Const, Map, Model, Node, Sort, at_least, record, require
from ballotproof.impl.refine.recovery.costs import measure_costs
from ballotproof.model_check.answers.cost_table import CommandCost, format_cost_table
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.runs.compare_costs import compare_costs
from ballotproof.model_check.support.site_table import read_sites
from ballotproof.spec.lang import Durable
from ballotproof.spec.nodes import paxos, raft
from ballotproof.spec.nodes.features import lease_reads, read_index

from ...docs.pages import ROOT

pytestmark = pytest.mark.slow

MANUAL = (ROOT / "docs" / "how_to" / "variant.md").read_text("utf-8")


@pytest.fixture
def sites(tmp_path):
    """A client reaches the leader in Virginia and hears back in 2, 12, 62, 68 or 146 ms."""
    table = MANUAL.partition("sites.csv <<'END'\n")[2].partition("END")[0]
    (tmp_path / "sites.csv").write_text(table, "utf-8")
    return read_sites(tmp_path / "sites.csv")


def resized(model, nodes):
    sort = next(iter(model.sizes))
    return replace(model, sizes={**model.sizes, sort: nodes})


def model_in(file, nodes):
    return resized(find_models(str(ROOT / file))[0].model, nodes)


@pytest.mark.parametrize("n", [3, 5])
def test_paxos_takes_two_round_trips(n):
    """Lamport, "Paxos Made Simple", section 2: each acceptor stores a promise and a vote, and the
    proposer its number."""
    costs = measure_costs(resized(paxos.MODELS[0], n))
    assert costs.stable == CommandCost(4, 4 * (n - 1), 2 * n + 1)
    assert costs.with_rival.messages > costs.stable.messages
    assert (costs.failover_p99_ms, costs.most_down) == (4, n // 2)


def test_multi_paxos_takes_only_phase_2():
    """Section 3 of the same paper. A new leader needs phase 1 again."""
    costs = measure_costs(model_in("tests/data/deep_bugs/own_multi_paxos.py", 5))
    assert (costs.stable, costs.most_down) == (CommandCost(2, 8, 5), 2)
    assert costs.failover_median_ms >= 4


@record
class Any:
    value: paxos.Value


@record
class Voted:
    value: paxos.Value


class FastRound(Node[paxos.Id, Any | Voted, paxos.Value]):
    """The fast round of Fast Paxos, without recovery. A fast quorum has three quarters."""

    vote: Durable[paxos.Value | None] = None
    votes: dict[paxos.Id, paxos.Value] = {}  # noqa: RUF012  # each node gets a copy

    def on_request(self, request: paxos.Propose) -> None:
        self.broadcast(Any(request.value))

    def on_message(self, sender: paxos.Id, message: Any | Voted) -> None:
        if isinstance(message, Any):
            self.vote = message.value if self.vote is None else self.vote
            self.send(sender, Voted(self.vote))
        else:
            self.votes[sender] = message.value
            if 4 * [*self.votes.values()].count(message.value) >= 3 * len(paxos.Id):
                self.output(message.value)


class Fast(Cluster[FastRound]): ...


@pytest.mark.parametrize(("n", "down"), [(3, 0), (5, 1)])
def test_a_fast_round_takes_two_delays_and_tolerates_a_quarter(n, down):
    """Lamport, "Fast Paxos", sections 3.1 and 3.4.1."""
    costs = measure_costs(Model(name="fast", protocol=Fast, sizes={paxos.Id: n, paxos.Value: 1}))
    assert (costs.stable, costs.most_down) == (CommandCost(2, 2 * (n - 1), n), down)


@pytest.mark.parametrize("n", [3, 5])
def test_raft_takes_one_round_trip_and_fails_over_within_an_election_timeout(n):
    """Ongaro and Ousterhout, sections 5.3 and 9.3. A heartbeat may be up to 100 ms old."""
    costs = measure_costs(resized(raft.MODELS[1], n))
    assert costs.stable == CommandCost(2, 2 * (n - 1), n)
    assert raft.ELECTION_TIMEOUT_MS - 100 < costs.failover_median_ms < 2 * raft.ELECTION_TIMEOUT_MS
    assert costs.failover_median_ms < costs.failover_p99_ms
    assert costs.most_down == costs.most_followers_down == n // 2


def test_with_pre_vote_a_rival_does_not_disturb_the_leader():
    """Ongaro's thesis, section 9.6."""
    file = "benchmarks/trials/inference_fresh/logs/variant_raft_sticky_prevote.py"
    base, mine, *_ = costs = compare_costs(raft.RaftCluster, [model_in(file, 3)])
    assert mine.stable == base.stable
    assert mine.with_rival.delays == 2 < base.with_rival.delays
    assert [x.nodes for x in costs] == [3, 3, 5, 5]


class FlexibleNode(raft.Raft):
    def is_election_quorum(self, servers: frozenset[raft.Id]) -> bool:
        return len(servers) >= len(raft.Id) - 1

    def is_commit_quorum(self, servers: frozenset[raft.Id]) -> bool:
        return len(servers) >= 2


class Flexible(raft.RaftCluster, Cluster[FlexibleNode]): ...


def test_flexible_quorums_trade_elections_for_replication():
    """Howard, Malkhi and Spiegelman, "Flexible Paxos", section 4.2, with |Q1| = 4 and |Q2| = 2."""
    costs = measure_costs(resized(replace(raft.MODELS[1], protocol=Flexible), 5))
    assert (costs.stable.delays, costs.most_down, costs.most_followers_down) == (2, 1, 3)


def test_raft_waits_for_its_second_nearest_follower_and_flexible_quorums_for_the_nearest(sites):
    """By hand: those round trips take 62 and 12 ms. A new leader needs a timeout, less the age of
    the last heartbeat, and then two round trips to two other sites, at least 78 ms each."""
    base, mine = compare_costs(
        raft.RaftCluster, [replace(raft.MODELS[1], protocol=Flexible)], sites
    )
    assert [*base.write_ms.values()] == [64, 74, 124, 130, 208]
    assert [*mine.write_ms.values()] == [14, 24, 74, 80, 158]
    assert (base.has_reads, base.read_ms, base.leader) == (False, base.write_ms, "s1 in Virginia")
    assert base.failover_median_ms > raft.ELECTION_TIMEOUT_MS - 100 + 2 * 78


def test_the_base_keeps_its_own_quorums(sites):
    everyone = replace(resized(raft.MODELS[1], 5), quorums={raft.Quorum: at_least(5)})
    base, mine = compare_costs(raft.RaftCluster, [replace(everyone, protocol=Flexible)], sites)
    assert (base.write_ms["Virginia"], base.most_down, mine.write_ms["Virginia"]) == (64, 2, 14)


def test_a_read_under_a_lease_takes_only_the_way_to_the_leader(sites):
    """By hand: ReadIndex adds the 62 ms of a round of confirmation, and so does a write."""
    base, mine = costs = compare_costs(read_index.ReadIndexCluster, lease_reads.MODELS, sites)
    assert [*mine.read_ms.values()] == [2, 12, 62, 68, 146]
    assert [*mine.write_ms.values()] == [*base.read_ms.values()] == [64, 74, 124, 130, 208]
    assert (mine.read.messages, mine.stable.messages) == (0, 16)
    assert "\n".join(format_cost_table(costs)).partition("\nNodes:")[0] in MANUAL


def test_without_a_leader_each_client_asks_the_node_that_is_best_for_it(sites):
    """Paxos takes two round trips to a majority: 100 ms in Ohio, 124 in California and 156 in
    Ireland. Without Virginia, Ohio needs 156 too."""
    costs = measure_costs(resized(paxos.MODELS[0], 5), 0, sites)
    assert [*costs.write_ms.values()] == [12 + 100, 2 + 100, 2 + 124, 2 + 156, 108 + 124]
    assert (costs.leader, costs.failover_median_ms) == ("", 156)


def test_nodes_may_share_a_site_and_a_site_may_have_only_clients(tmp_path):
    (file := tmp_path / "a.csv").write_text("one-way,nodes,A,B,C\nA,2,0.2,5,7\nB,1,,,9\nC,0,8,,")
    costs = measure_costs(raft.MODELS[1], 0, read_sites(file))
    assert costs.write_ms == {"A": 0.8, "B": 10.4, "C": 15.4}


class Zone(Sort): ...


@record
class Suspect:
    server: raft.Id


@record
class Regroup:
    servers: frozenset[raft.Id]


class ZonedNode(raft.Raft):
    """It elects with a server of each zone, and commits with all that it does not suspect."""

    zone_of = Const[Map[raft.Id, Zone]]()
    suspects: frozenset[raft.Id] = frozenset()

    def is_election_quorum(self, servers: frozenset[raft.Id]) -> bool:
        return len(servers) > 2 and {self.zone_of[x] for x in servers} == {*Zone}

    def is_commit_quorum(self, servers: frozenset[raft.Id]) -> bool:
        return servers | self.suspects == {*raft.Id}

    def on_request(self, request: raft.Submit | Suspect | Regroup) -> None:
        if isinstance(request, Suspect):
            self.suspects |= {request.server}
        elif isinstance(request, raft.Submit):
            self.log += (raft.Entry(self.current_term, request.command),)
            require(self.role == raft.Role.LEADER)
            self.replicate()


class Zoned(raft.RaftCluster, Cluster[ZonedNode]): ...


def test_zones_a_set_in_a_request_a_refusal_and_a_failure_detector_all_have_costs():
    constants = {"zone_of": {1: 1, 2: 1, 3: 2, 4: 2}, "max_term": 1, "max_log": 1}
    sizes = {raft.Id: 4, Zone: 2, raft.Command: 1}
    model = Model(name="zones", protocol=Zoned, sizes=sizes, constants=constants)
    (costs,) = (x for x in compare_costs(raft.RaftCluster, [model])[1::2] if not x.reason)
    assert (costs.nodes, costs.stable) == (4, CommandCost(2, 6, 4))
    assert (costs.alarm, costs.most_down) == ("Suspect", 1)


@pytest.mark.parametrize("name", ["direct_switch", "learner_vote", "single_server_change"])
def test_published_variants_with_changes_of_members_commit_in_one_round_trip(name):
    costs = measure_costs(model_in(f"tests/data/published_bugs/{name}.py", 3), 0)
    assert costs.stable == CommandCost(2, 4, 3)


def test_code_that_commits_no_command_gets_a_reason():
    costs = measure_costs(find_models("nodes.lease")[0].model)
    assert [*format_cost_table([costs])] == [
        "No costs: no node outputs the data of a request, or replies to it."
    ]


class Restless(Node[paxos.Id, bool, paxos.Value]):
    def on_request(self, request: paxos.Propose) -> None:
        self.send(self.me, True)

    def on_message(self, sender: paxos.Id, message: bool) -> None:
        self.send(self.me, message)


class Loop(Cluster[Restless]): ...


def test_code_that_never_stops_sending_gets_a_reason(monkeypatch):
    monkeypatch.setattr("ballotproof.impl.refine.recovery.costs.MOST_STEPS", 6_000)
    costs = measure_costs(Model(name="loop", protocol=Loop, sizes={paxos.Id: 3, paxos.Value: 1}))
    assert costs.reason == "the runs take more than 6,000 steps"
