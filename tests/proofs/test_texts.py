"""Every conjunct of a proof is true of the reachable states of a small instance.

That is necessary and not enough: a conjunct that fails here is false, whatever follows from it. The
counts are those of the specification, where there are no ghosts: these tell more states apart.
"""

from __future__ import annotations

import pytest

from ballotproof.model_check.answers.expectation import outcome_of
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.discover import FoundProof, shipped_modules
from ballotproof.model_check.discovery.proofs import find_proofs, shipped_proofs
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.proofs.commit.two_phase import TwoPhaseProof
from ballotproof.proofs.paxos.fast import FastProof
from ballotproof.proofs.paxos.flexible import FlexibleProof
from ballotproof.proofs.paxos.multi import MultiDecreeProof
from ballotproof.proofs.paxos.single_decree import SingleDecreeProof
from ballotproof.proofs.raft.election import ElectionProof
from ballotproof.proofs.raft.history import RaftHistoryProof
from ballotproof.proofs.raft.replication import RaftProof
from ballotproof.spec.commit.transaction_commit import ResourceManager, TransactionCommit
from ballotproof.spec.consensus import Consensus, Value
from ballotproof.spec.lang import BagNetwork, Holds, Model, Protocol, at_least
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.paxos.fast import FastQuorum
from ballotproof.spec.paxos.flexible import Phase1Quorum, Phase2Quorum
from ballotproof.spec.paxos.multi import Command, Replica, Slot
from ballotproof.spec.raft import replication
from ballotproof.spec.raft.election import Server, Term
from ballotproof.spec.voting import Acceptor, Ballot, Voting

SMALL = [
    Model(name="consensus", protocol=Consensus, sizes={Value: 3}, expect=Holds(4, 2)),
    Model(
        name="voting",
        protocol=Voting,
        sizes={Acceptor: 3, Ballot: 2, Value: 2},
        expect=Holds(599, 11),
    ),
    Model(
        name="transaction commit",
        protocol=TransactionCommit,
        sizes={ResourceManager: 3},
        expect=Holds(34, 7),
    ),
    Model(
        name="two-phase commit",
        protocol=TwoPhaseProof,
        sizes={ResourceManager: 3},
        expect=Holds(288, 11),
    ),
    Model(
        name="Paxos",
        protocol=SingleDecreeProof,
        sizes={Acceptor: 3, Ballot: 2, Value: 2},
        expect=Holds(3_921, 17),
    ),
    Model(
        name="Paxos, 3 ballots",
        protocol=SingleDecreeProof,
        sizes={Acceptor: 3, Ballot: 3, Value: 2},
        expect=Holds(185_369, 25),
        slow=True,
    ),
    Model(
        name="Flexible Paxos",
        protocol=FlexibleProof,
        sizes={Acceptor: 4, Ballot: 2, Value: 2},
        quorums={Phase1Quorum: at_least(3), Phase2Quorum: at_least(2)},
        expect=Holds(20_609, 21),
        slow=True,
    ),
    Model(
        name="Flexible Paxos, majorities",
        protocol=FlexibleProof,
        sizes={Acceptor: 3, Ballot: 2, Value: 2},
        expect=Holds(3_921, 17),
    ),
    Model(
        name="Multi-Paxos",
        protocol=MultiDecreeProof,
        sizes={Acceptor: 2, Ballot: 2, Slot: 2, Command: 1, Replica: 2},
        expect=Holds(1_665, 23),
    ),
    Model(
        name="Multi-Paxos, 3 acceptors",
        protocol=MultiDecreeProof,
        sizes={Acceptor: 3, Ballot: 2, Slot: 2, Command: 1, Replica: 1},
        expect=Holds(208_545, 27),
        slow=True,
    ),
    Model(
        name="Fast Paxos",
        protocol=FastProof,
        sizes={Acceptor: 3, Ballot: 2, Value: 2},
        quorums={FastQuorum: at_least(3)},
        constants={"fast": [0]},
        expect=Holds(15_924, 19),
    ),
    Model(
        name="Fast Paxos, 3 ballots",
        protocol=FastProof,
        sizes={Acceptor: 3, Ballot: 3, Value: 2},
        quorums={FastQuorum: at_least(3)},
        constants={"fast": [0, 1]},
        expect=Holds(1_218_220, 27),
        slow=True,
    ),
    Model(
        name="Raft, elections",
        protocol=ElectionProof,
        sizes={Server: 2, Term: 3},
        restarts=1,
        expect=Holds(2_078, 15),
    ),
    Model(
        name="Raft, elections, 3 servers",
        protocol=ElectionProof,
        sizes={Server: 3, Term: 2},
        restarts=1,
        expect=Holds(6_041, 17),
    ),
    Model(
        name="Raft, 2 terms, log 2, 1 message in flight, 1 restart",
        protocol=RaftProof,
        sizes={Server: 2, Term: 3, replication.Value: 1},
        constants={"max_log": 2},
        network=BagNetwork(capacity=1, loses=True),
        restarts=1,
        expect=Holds(7_894, 29),
    ),
    Model(
        name="Raft with its history, 2 terms, log 2, 1 message in flight, 1 restart",
        protocol=RaftHistoryProof,
        sizes={Server: 2, Term: 3, replication.Value: 1},
        constants={"max_log": 2},
        network=BagNetwork(capacity=1, loses=True),
        restarts=1,
        expect=Holds(7_894, 29),
        slow=True,
    ),
    Model(
        name="Raft, 2 values",
        protocol=RaftProof,
        sizes={Server: 2, Term: 2, replication.Value: 2},
        constants={"max_log": 2},
        expect=Holds(7_080, 24),
        slow=True,
    ),
    Model(
        name="Raft, 3 servers, log 2, 1 message in flight",
        protocol=RaftProof,
        sizes={Server: 3, Term: 2, replication.Value: 1},
        constants={"max_log": 2},
        network=BagNetwork(capacity=1, loses=True),
        expect=Holds(21_872, 29),
        slow=True,
    ),
]

PROOFS = [pytest.param(f, id=f.identity) for f in shipped_proofs()]


@pytest.mark.parametrize(
    "model",
    [pytest.param(m, id=m.name, marks=[pytest.mark.slow] if m.slow else []) for m in SMALL],
)
def test_conjuncts_are_true_where_the_protocol_can_get(model: Model) -> None:
    outcome = outcome_of(check(model, engine=Engine.NATIVE), model.expect)
    assert outcome.differences == ()
    assert outcome.as_expected


@pytest.mark.parametrize(  # the tests of the cores prove them, which includes this
    "found", [x for x in PROOFS if not x.id.startswith("impl.")]
)
def test_ghosts_change_nothing(found: FoundProof, monkeypatch: pytest.MonkeyPatch) -> None:
    """Both classes are translated afresh, as in a command. The cache of `typing` can give an
    earlier test's translation the members of a union in another order."""
    monkeypatch.setattr("ballotproof.model_check.frontend.read._read", {})
    conditions = generate_obligations(found.proof)
    assert set(conditions.goals) <= {p.name for p in (*conditions.invariants, *conditions.steps)}
    assert len(conditions.obligations) > len(conditions.invariants) * len(conditions.spec.actions)


@pytest.mark.parametrize("found", PROOFS)
def test_instances_are_of_the_protocol_proved(found: FoundProof) -> None:
    proof = found.proof
    assert issubclass(proof.protocol, proof.of)
    assert proof.instances
    assert all(i.protocol is proof.protocol for i in proof.instances)


@pytest.mark.parametrize("found", PROOFS)
def test_each_added_conjunct_says_why_it_holds(found: FoundProof) -> None:
    """Those of the specification are explained by the argument at the top of the file."""
    proof = found.proof
    added = [
        method
        for name, method in vars_of(proof.protocol).items()
        if getattr(method, "__kind__", None) == "invariant" and name not in vars_of(proof.of)
        if not method.__module__.startswith("ballotproof.spec.")
    ]
    assert all("Holds because" in (method.__doc__ or "") for method in added)


def vars_of(protocol: type[Protocol]) -> dict[str, object]:
    made: dict[str, object] = {}
    for cls in reversed(protocol.__mro__):
        made.update(vars(cls))
    return made


def test_every_file_of_proofs_holds_one_or_a_part_of_one() -> None:
    package = "ballotproof.proofs"
    used = {f"{package}.{f.module}" for f in shipped_proofs()}
    used |= {cls.__module__ for f in shipped_proofs() for cls in f.proof.protocol.__mro__}
    parts = {
        "": "side_by_side",
        "service.": "sorts instance contract_tests",
        "paxos.": "multi_contract_tests multi_stages single_decree_comparison",
        "raft_turn.": "monitor storms",
        "raft_core.": "instance hints contract_tests stages storms comparison",
    }
    used |= {f"{package}.impl.{at}{name}" for at, names in parts.items() for name in names.split()}
    searches = ("raft", "raft_instance", "multi_paxos", "real_raft", "real_paxos")
    searches += ("after_failure", "random_runs", "raft_runs", "paxos_runs", "session_runs")
    searches += ("run_search", "raft_rules", "paxos_rules")
    used |= {f"{package}.impl.searches.{name}" for name in searches}
    machine = ("raft", "raft_logs", "raft_view", "raft_facts", "feature_facts", "raft_guesses")
    machine += ("paxos", "paxos_facts", "paxos_guesses", "multi_paxos_facts", "multi_paxos_guesses")
    machine += ("own_raft", "own_raft_guesses")
    used |= {f"{package}.machine.{name}" for name in machine}
    used.add(f"{package}.nodes.hints")
    assert {f"{package}.{name}" for name in shipped_modules(package)} <= used


def test_a_file_of_shared_lemmas_is_not_offered_as_a_proof() -> None:
    with pytest.raises(UsageError, match=r"no proof of 'raft\.membership'") as refused:
        find_proofs("raft.membership")
    offered = str(refused.value).rpartition("there are proofs of ")[2].split(", ")
    assert offered == list(dict.fromkeys(f.module for f in shipped_proofs()))
