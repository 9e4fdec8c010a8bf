"""The guided models are wide enough to need each rule: without it, they find a stale read."""

from dataclasses import replace

import pytest

from ballotproof import check
from ballotproof.spec.lang import action, require
from ballotproof.spec.raft.election import Role, Server
from ballotproof.spec.raft.shared_reads import (
    MODELS,
    GuidedLeases,
    GuidedReads,
    Pending,
    Question,
    Round,
)

_, OLD_LEADER, NEW_LEADER, LEASES = MODELS


class RoundUnderWay(GuidedReads):
    @action
    def take(self, s: Server, r: Server, n: int) -> None:
        require(n in range(1, self.questions[r] + 1))
        require(self.role[s] == Role.LEADER and self.read_index(s) > 0 and self.round[s] > 0)
        self.pending.add(Pending(Question(r, n), self.term[s], self.read_index(s), self.round[s]))


class InheritedIndex(GuidedReads):
    def read_index(self, s: Server) -> int:
        return max(self.commit[s], 1)


class LeaseFromTheEcho(GuidedLeases):
    @action
    def confirm(self, s: Server, m: Round) -> None:
        super().confirm(s, m)
        self.lease_ends[s] = self.clock[s] + self.lease


@pytest.mark.slow
@pytest.mark.parametrize(
    ("model", "mistake", "claim"),
    [
        (OLD_LEADER, RoundUnderWay, "fresh_read"),
        (NEW_LEADER, InheritedIndex, "fresh_read"),
        (LEASES, LeaseFromTheEcho, "lease_exclusive"),
    ],
)
def test_a_mistake_is_found(model, mistake, claim):
    assert f"{claim} violated" in str(check(replace(model, protocol=mistake, expect=None)))


def test_a_negative_skew_does_not_excuse_a_long_lease():
    lease = LEASES.constants["min_timeout"] + 2
    model = replace(LEASES, constants={**LEASES.constants, "lease": lease, "skew": -1}, expect=None)
    assert check(model).verdict.assumption == "clocks_suffice"
