"""Clusters without tables are sampled too: those with own actions, and those that roll back."""

from dataclasses import replace

import pytest

from ballotproof import (
    Cluster,
    Durable,
    Model,
    Node,
    Proof,
    Sort,
    action,
    constraint,
    invariant,
    prove,
    record,
    require,
)
from ballotproof.model_check.answers.replay import replay
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.rounds.campaign import search_by_rounds
from ballotproof.model_check.rounds.confirmation import confirm
from ballotproof.model_check.rounds.scripts import parse_script
from ballotproof.model_check.rounds.simulator import Reading
from ballotproof.scenarios import Scenario
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.nodes import raft


class Id(Sort, prefix="s"): ...


@record
class Ask: ...


@record
class Vote: ...


class Voter(Node[Id, Ask | Vote, bool]):
    voted_for: Durable[Id | None] = None
    votes: frozenset[Id] = frozenset()

    def is_quorum(self) -> bool:
        return 2 * len(self.votes) > len(Id)

    def on_request(self, request: Ask) -> None:
        self.broadcast(request)

    def on_message(self, sender: Id, message: Ask | Vote) -> None:
        if isinstance(message, Vote):
            self.votes |= {sender}
            if self.is_quorum():
                self.output(True)
        elif self.voted_for is None:
            self.voted_for = sender
            self.send(sender, Vote())


class Election(Cluster[Voter]):
    @invariant
    def one_leader(self) -> bool:
        return all(a == b for a, _ in self.outputs for b, _ in self.outputs)


class Forgetful(Voter):
    max_faulty_nodes = 1


class Careful(Forgetful):
    def is_quorum(self) -> bool:
        return 2 * len(self.votes) > len(Id) + 1


class LostDisk(Election, Cluster[Forgetful]): ...


class Tolerant(Election, Cluster[Careful]):
    @invariant
    def few_are_faulty(self) -> bool:
        return all(a == b for a in self.faulty_nodes for b in self.faulty_nodes)


class Lying(Election):
    lies: int

    def init(self) -> None:
        super().init()
        self.lies = 0

    @action
    def lie(self, liar: Id, to: Id) -> None:
        require(liar != to)
        self.lies += 1
        self.sent.add((liar, to, Vote()))

    @constraint
    def few_lies(self) -> bool:
        return self.lies <= 1


def model_of(protocol, nodes=3):
    return Model(name="", protocol=protocol, sizes={Id: nodes})


@pytest.mark.parametrize(("protocol", "fault"), [(LostDisk, "roll_back"), (Lying, "lie")])
def test_a_fault_is_found_shrunk_and_replayed(protocol, fault):
    run = search_by_rounds(model_of(protocol), is_translated=True, effort=0.1).failure
    assert [x.action for x in run.behaviour.steps].count(fault) == 1
    assert len(run.behaviour.steps) <= 12
    assert replay(run.model, run.behaviour).is_valid
    assert confirm(run.model, Reading(True), parse_script(run.script)).behaviour == run.behaviour


def test_quorums_that_share_two_nodes_tolerate_one_rollback():
    sampling = search_by_rounds(model_of(Tolerant, 4), is_translated=True, effort=0.05)
    assert (sampling.failure, sampling.refusal, sampling.validated > 0) == (None, "", True)


def test_the_verdict_says_what_the_faults_are():
    verdict = check(model_of(Tolerant, 2))
    assert verdict
    assert "by rolling back but in no other Byzantine way" in str(verdict.evidence.bounds)


def test_a_proof_covers_the_same_faults():
    class Steady(LostDisk):
        one_leader = None

        @invariant
        def keeps_vote(self) -> bool:
            return all(self.nodes[a].voted_for == b for a, b, m in self.sent if isinstance(m, Vote))

    result = prove(Proof(name="", protocol=Steady, of=Steady, instances=[model_of(Steady, 1)]))
    assert result.exit_code == 12


def test_a_node_goes_back_only_to_a_state_that_it_had():
    with Scenario(model_of(LostDisk)) as run:
        s1, s2, _ = run.ids
        run.step("become_faulty", s1)
        run.request(s2, Ask())
        run.deliver(s2, s1)
        with pytest.raises(UsageError, match="not possible"):
            run.step("roll_back", s1, 1)
        with pytest.raises(UsageError, match="not possible"):
            run.step("become_faulty", s2)
        run.step("roll_back", s1, 0)
        assert run.nodes[s1].voted_for is None
        assert "s1: restarts from an earlier disk, backup 0" in str(run)


class Restored(raft.Raft):
    max_faulty_nodes = 1


class RestoredRaft(raft.RaftCluster, Cluster[Restored]): ...


def test_raft_does_not_survive_a_restored_backup():
    model = replace(raft.MODELS[1], protocol=RestoredRaft)
    run = search_by_rounds(model, is_translated=True, effort=0.1).failure
    assert "roll_back" in [x.action for x in run.behaviour.steps]
