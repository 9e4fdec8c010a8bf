"""The liveness proofs state their assumptions, and fail without any one of them."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ballotproof.model_check.answers.verdict import ExitCode, Violated
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.induction.proof_reuse import combine_proof_with_variant
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.proofs.paxos import live as paxos
from ballotproof.proofs.raft import live as raft
from ballotproof.spec.lang import BagNetwork, Model, Proof, Protocol, action, require
from ballotproof.spec.lang.errors import SpecError, Unsupported
from ballotproof.spec.lang.fairness import Fairness
from ballotproof.spec.paxos.live import UnrivalledPaxos
from ballotproof.spec.paxos.single_decree import Prepare
from ballotproof.spec.raft import election
from ballotproof.spec.raft.election import Server, Term
from ballotproof.spec.raft.live import SettledElection, SettledRaft
from ballotproof.spec.raft.replication import Value
from ballotproof.spec.voting import Ballot, Quorum

PAXOS, ELECTION, COMMIT = *paxos.PROOFS, *raft.PROOFS
QUICK = ProverSettings(resources=20_000, thorough=False)


def small_model(proof: Proof) -> Model:
    instance = proof.instances[0]
    return Model(
        name="small",
        protocol=proof.of,
        sizes=dict.fromkeys(instance.sizes, 2),
        constants=dict.fromkeys(instance.constants, 1),
        fairness=proof.fairness,
        properties=[r.of.__name__ for r in proof.rankings],
    )


@pytest.mark.nightly("commit")
@pytest.mark.slow
@pytest.mark.parametrize(
    ("proof", "scope"),
    [
        (
            PAXOS,
            "every size if quorums intersect; liveness (decides) under weak fairness of "
            "leader_prepares, each quorum_promises(a, m), each leader_proposes(b), each "
            "quorum_accepts(a, m) (unchecked description of the guards: no ballot above the "
            "leader's is started)",
        ),
        (
            ELECTION,
            "every size if quorums intersect, without crashes; liveness (elects) under weak "
            "fairness of timeout, each quickest_asks(s, r), each quorum_answers(m), each "
            "quickest_counts(m), quickest_leads, if every message stays deliverable (unchecked "
            "description of the guards: only the quickest server times out and it waits for its "
            "votes in some new term)",
        ),
        (
            COMMIT,
            "every size if quorums intersect, without crashes; liveness (commits) under weak "
            "fairness of each leader_sends(s, r), each quorum_appends(m), each leader_hears(m), "
            "leader_commits, if every message stays deliverable (unchecked description of the "
            "guards: the leader has the highest term and nobody times out)",
        ),
    ],
    ids=["paxos", "election", "commit"],
)
def test_the_verdict_states_the_assumptions(proof: Proof, scope: str) -> None:
    made = prove(proof, ProverSettings())
    assert (made.code, str(made.scope)) == (ExitCode.HOLDS, scope)


@pytest.mark.critical
@pytest.mark.parametrize(
    ("proof", "removed"),
    [
        pytest.param(p, f, id=f.actions[0])
        for p in (PAXOS, ELECTION, COMMIT)
        for f in p.fairness
        if f.actions
    ],
)
def test_each_fairness_assumption_is_needed(proof: Proof, removed: Fairness) -> None:
    """Without it the ranking is refused, and no other could succeed: the property is false."""
    weaker = replace(proof, fairness=[f for f in proof.fairness if f != removed])
    with pytest.raises(SpecError, match=f"calls {removed.actions[0]} helpful, but"):
        prove(weaker, QUICK, cache=False)
    assert isinstance(check(small_model(weaker), engine=Engine.INTERPRET), Violated)


def test_the_network_must_not_lose_messages() -> None:
    lossy = BagNetwork(capacity=2, loses=True)
    verdict = check(replace(small_model(ELECTION), network=lossy), engine=Engine.INTERPRET)
    assert isinstance(verdict, Violated)
    with pytest.raises(Unsupported, match="no first-order form: a value of sort Bag"):
        prove(replace(ELECTION, network=lossy), QUICK, cache=False)


class LaterRival(UnrivalledPaxos):
    @action
    def prepare(self, b: Ballot) -> None:
        self.sent.add(Prepare(b))


class EarlierRival(UnrivalledPaxos):
    @action
    def settle(self, b: Ballot, q: Quorum) -> None:
        require(self.leader is None)
        self.leader = b
        self.responsive = q


class AllTimeOut(SettledElection):
    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(self.quickest is None or t <= self.final_term)
        self.stand(s, t)

    def stand(self, s: Server, t: Term) -> None:
        require(t > self.term[s] and self.role[s] != election.Role.LEADER)
        self.term[s] = t
        self.voted_for[s] = s
        self.role[s] = election.Role.CANDIDATE
        self.votes[s] = frozenset({s})


class NeverWaits(AllTimeOut):
    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(self.quickest is None or self.quickest == s)
        self.stand(s, t)


class UsedTerm(SettledElection):
    @action
    def settle(self, s: Server, t: Term, q: election.Quorum) -> None:
        require(self.quickest is None)
        require(all(self.term[r] <= t for r in Server))
        self.quickest = s
        self.final_term = t
        self.responsive = q


class StillTimesOut(SettledRaft):
    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(t > self.term[s] and self.role[s] != election.Role.LEADER)
        self.term[s] = t
        self.voted_for[s] = s
        self.role[s] = election.Role.CANDIDATE
        self.votes[s] = frozenset({s})


class StaleLeader(SettledRaft):
    @action
    def settle(self, s: Server, q: election.Quorum) -> None:
        require(self.leader is None and self.role[s] == election.Role.LEADER)
        log = self.log[s]
        require(len(log) > 0 and self.term_at(log, len(log)) == self.term[s])
        self.leader = s
        self.proposed = len(log)
        self.responsive = q


@pytest.mark.critical
@pytest.mark.parametrize(
    ("proof", "variant", "lemma"),
    [
        (PAXOS, LaterRival, "no_rival"),
        (PAXOS, EarlierRival, "no_rival"),
        (ELECTION, AllTimeOut, "final_term_unrivalled"),
        (ELECTION, NeverWaits, "final_term_highest"),
        (ELECTION, UsedTerm, "final_term_unrivalled"),
    ],
)
def test_each_timing_assumption_is_needed(
    proof: Proof, variant: type[Protocol], lemma: str
) -> None:
    protocol = combine_proof_with_variant(proof.protocol, proof.of, variant)
    instances = [replace(m, protocol=protocol) for m in proof.instances]
    made = prove(
        replace(proof, protocol=protocol, of=variant, instances=instances), QUICK, cache=False
    )
    assert made.code is ExitCode.SAFETY
    assert made.witnesses.broken is not None
    assert lemma in made.witnesses.broken.claims


@pytest.mark.slow
@pytest.mark.parametrize(("variant", "step"), [(StillTimesOut, "timeout"), (StaleLeader, "settle")])
def test_each_timing_assumption_of_the_commit_is_needed(variant: type[Protocol], step: str) -> None:
    """Without it the property is false, and the proof fails where the assumption was made."""
    model = small_model(COMMIT)
    model = replace(model, protocol=variant, sizes={**model.sizes, Term: 3, Value: 1})
    assert isinstance(check(model, engine=Engine.INTERPRET), Violated)
    protocol = combine_proof_with_variant(COMMIT.protocol, COMMIT.of, variant)
    weaker = replace(COMMIT, protocol=protocol, of=variant)
    for proof, is_open in ((COMMIT, False), (weaker, True)):
        bare = replace(proof, instances=[])
        made = prove(bare, QUICK, selection=[f"{step}/leader_stays"], cache=False)
        assert bool(made.unproved) is is_open
