"""It is the mistake that breaks the claim, and not the instance, the guide or the claim itself.

Each known mistake is checked again with the mistake taken back and all else the same.
"""

from __future__ import annotations

import importlib
from dataclasses import replace
from typing import Any

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.discover import FoundModel, shipped_models
from ballotproof.spec import lang
from ballotproof.spec.broken.raft_session_ends_locally import EndsLocally
from ballotproof.spec.broken.raft_single_change_without_commit import WithoutCommitScheduled
from ballotproof.spec.commit.blocking import COORDINATOR_GOES_ON, MANAGERS_GO_ON
from ballotproof.spec.lang import Model, action, at_least, require
from ballotproof.spec.paxos.crash import Crash
from ballotproof.spec.paxos.duel import ALL_GO_ON, ONE_IS_TRUSTED
from ballotproof.spec.paxos.fast import FastQuorum
from ballotproof.spec.paxos.flexible import Phase1Quorum, Phase2Quorum
from ballotproof.spec.raft.election import Server
from ballotproof.spec.raft.membership_single import SingleServerChangeWithHistory
from ballotproof.spec.raft.sessions import Client
from ballotproof.spec.raft.transfer import TransferWithLease
from benchmarks.checking.zoo import mistakes


class WithCommitScheduled(WithoutCommitScheduled):
    def own_entry_committed(self, s: Server) -> bool:
        return self.commit[s] > 0 and self.term_at(self.log[s], self.commit[s]) == self.term[s]


class NeverEndsLocally(EndsLocally):
    @action
    def expire(self, s: Server, c: Client) -> None:
        require(False)


REPAIRS: dict[str, dict[str, Any]] = {
    "fast_paxos_majority_fast_quorum": {"quorums": {FastQuorum: at_least(3)}},
    "fpaxos_uncrossed_2_1": {"quorums": {Phase1Quorum: at_least(3), Phase2Quorum: at_least(1)}},
    "fpaxos_uncrossed_2_2": {"quorums": {Phase1Quorum: at_least(3), Phase2Quorum: at_least(2)}},
    "paxos_duelling_proposers": {"fairness": [*ALL_GO_ON, *ONE_IS_TRUSTED]},
    "paxos_forgotten_promise": {"protocol": Crash},
    "paxos_forgotten_state": {"protocol": Crash},
    "paxos_forgotten_vote": {"protocol": Crash},
    "paxos_half_quorum": {"quorums": {}},
    "raft_direct_config_switch": {"protocol": SingleServerChangeWithHistory},
    "raft_half_majority": {"quorums": {}},
    "raft_lease_clock_skew": {
        "constants": {"max_log": 0, "lease": 1, "min_timeout": 1, "skew": 0, "horizon": 1}
    },
    "raft_session_ends_locally": {"protocol": NeverEndsLocally},
    "raft_single_change_without_commit": {"protocol": WithCommitScheduled},
    "raft_transfer_keeps_lease": {"protocol": TransferWithLease, "symmetry": True},
    "twopc_blocking": {"fairness": [*MANAGERS_GO_ON, *COORDINATOR_GOES_ON]},
}
"""What to change where the class above is not the repair, and the file has no repaired model."""


def repaired(found: FoundModel) -> Model:
    model = found.model
    for other in shipped_models([found.module]):
        if other.model.name == f"{model.name}, repaired":
            return other.model
    above = {"protocol": model.protocol.__base__}
    return replace(model, expect=None, **REPAIRS.get(found.module.removeprefix("broken."), above))


@pytest.mark.nightly("broken.raft_transfer_keeps_lease")
@pytest.mark.slow
@pytest.mark.parametrize("found", mistakes(), ids=lambda f: f.module)
def test_without_the_mistake_the_claim_holds(found: FoundModel) -> None:
    model = repaired(found)
    if model.expect is not None:  # it is shipped, so test_models.py searches it
        assert isinstance(model.expect, lang.Holds)
        return
    verdict = check(model)
    assert isinstance(verdict, Holds), str(verdict)


def test_each_says_what_it_is_and_where_it_comes_from() -> None:
    assert len(mistakes()) >= 100
    for found in mistakes():
        text = importlib.import_module(f"ballotproof.spec.{found.module}").__doc__ or ""
        for part in ("**Mistake**", "**Source**", "**What goes wrong**"):
            assert part in text, found.module
