"""Bugs of reads and leases in ``raft.deployed``. Each model has the name of the bug's own file.

Those files extend :mod:`ballotproof.spec.raft.reads`, in which each read has its own heartbeats, so
the bugs are stated again for shared rounds.
"""

from __future__ import annotations

from ...lang import Violated, action, assumption, require
from ...raft.election import Role, Server
from ...raft.shared_reads import Mark, Pending, Question
from .staged import Staged, staged


class Unconfirmed(Staged):
    """A leader grants a read without a confirmed round."""

    @action
    def grant(self, s: Server, p: Pending) -> None:
        require(p in self.pending)
        require(self.leads(s, p.term))
        require(self.commit[s] >= p.index)
        self.granted.add(Mark(p.question, p.index))


class IndexTooEarly(Staged):
    """A new leader uses its commit index before it has committed an entry of its term."""

    def read_index(self, s: Server) -> int:
        return self.commit[s]


class CommitNotRestored(Staged):
    """The same, but only a leader that is a quorum by itself."""

    def read_index(self, s: Server) -> int:
        return self.commit[s] if self.quorum_among(s, frozenset({s})) else super().read_index(s)


class LocalFollower(Staged):
    """A follower answers from its own state machine, without asking the leader."""

    @action
    def read_locally(self, s: Server) -> None:
        require(self.role[s] == Role.FOLLOWER and self.questions[s] > 0)
        self.answers.add(Mark(Question(s, self.questions[s]), self.executed_to[s]))


class TransferKeepsLease(Staged):
    """A leader keeps its lease after it has told another server to stand."""

    def has_lease(self, s: Server) -> bool:
        return self.role[s] == Role.LEADER and self.clock[s] < self.lease_ends[s]


class SkewIgnored(Staged):
    """A lease may be as long as the promises that it rests on, although clocks differ."""

    @assumption
    def clocks_suffice(self) -> bool:
        return self.skew >= 0 and 0 <= self.lease <= self.min_timeout


class NegativeSkew(Staged):
    """The bound on clocks may be negative, which allows a lease longer than the promises."""

    @assumption
    def clocks_suffice(self) -> bool:
        return 0 <= self.lease <= self.min_timeout - 2 * self.skew


SUCCESSION = {(1, 1), (2, 2)}
CHAIN = {(1, 2), (2, 3)}

MODELS = [
    staged(
        "raft_read_unconfirmed",
        Unconfirmed,
        (3, 2, 1),
        Violated("fresh_read", steps=35),
        max_log=2,
        max_reads=1,
        stands=SUCCESSION,
        talks=CHAIN,
    ),
    staged(
        "raft_read_index_too_early",
        IndexTooEarly,
        (2, 2, 1),
        Violated("fresh_read", steps=38),
        max_log=2,
        max_reads=1,
        max_rounds=1,
        stands=SUCCESSION,
        talks={(1, 2), (2, 1)},
        asked={(1, 1)},
    ),
    staged(
        "raft_read_commit_not_restored",
        CommitNotRestored,
        (1, 2, 1),
        Violated("fresh_read", steps=17),
        restarts=1,
        max_log=2,
        max_reads=1,
        max_rounds=1,
        compacts={1},
        stands={(1, 1), (2, 1)},
    ),
    staged(
        "raft_read_local_follower",
        LocalFollower,
        (2, 1, 1),
        Violated("fresh_read", steps=16),
        max_log=1,
        max_reads=1,
        readers={2},
        stands={(1, 1)},
        talks={(1, 2)},
    ),
    staged(
        "raft_transfer_keeps_lease",
        TransferKeepsLease,
        (3, 2, 1),
        Violated("lease_exclusive", steps=20),
        max_rounds=1,
        lease=1,
        min_timeout=1,
        heirs={2},
        stands={(1, 1)},
        talks=CHAIN,
    ),
    staged(
        "raft_lease_clock_skew",
        SkewIgnored,
        (3, 2, 1),
        Violated("lease_exclusive", steps=23),
        max_rounds=1,
        lease=1,
        min_timeout=1,
        skew=1,
        horizon=1,
        stands=SUCCESSION,
        talks=CHAIN,
    ),
    staged(
        "raft_lease_clock_skew, negative",
        NegativeSkew,
        (3, 2, 1),
        Violated("lease_exclusive", steps=22),
        max_rounds=1,
        lease=1,
        skew=-1,
        stands=SUCCESSION,
        talks=CHAIN,
    ),
]
