"""Bugs of replication, commits and snapshots in ``raft.deployed``. Each model has the name of the
bug's own file."""

from __future__ import annotations

from ...lang import Violated, action, require
from ...raft.election import Quorum, Role, Server
from ...raft.replication import Raft
from .. import (
    raft_ack_whole_log,
    raft_always_truncate,
    raft_commit_on_nack,
    raft_commit_regress,
    raft_lower_term_append,
    raft_match_regress,
    raft_no_prev_check,
    raft_snapshot_replaces_log,
    raft_snapshot_uncommitted,
    raft_stale_acks_counted,
)
from .staged import Staged, staged


class AckWholeLog(Staged, raft_ack_whole_log.AckWholeLog):
    """A follower acknowledges its whole log, and not only what matches."""


class AlwaysTruncate(Staged, raft_always_truncate.AlwaysTruncate):
    """A follower cuts its log at every message, even without a conflict."""


class CommitOnNack(Staged, raft_commit_on_nack.CommitOnNack):
    """A leader counts the hint in a refusal as an acknowledgement."""


class CommitRegress(Staged, raft_commit_regress.CommitRegress):
    """A late message lowers the commit index."""


class LowerTermAppend(Staged, raft_lower_term_append.LowerTermAppend):
    """A follower takes entries from the leader of a term that it has left."""


class MatchRegress(Staged, raft_match_regress.MatchRegress):
    """A late answer lowers the match index."""


class NoPrevCheck(Staged, raft_no_prev_check.NoPrevCheck):
    """A follower does not compare the term of the entry before the new one."""


class StaleAcksCounted(Staged, raft_stale_acks_counted.StaleAcksCounted):
    """A leader counts acknowledgements of earlier terms."""


class SnapshotReplacesLog(Staged, raft_snapshot_replaces_log.SnapshotReplacesLog):
    """Every snapshot replaces the whole log."""


class UncommittedSnapshot(Staged, raft_snapshot_uncommitted.UncommittedSnapshot):
    """A snapshot includes entries that are not committed."""


class LeadsAgain(Staged):
    """A leader that has lost the end of its log in a crash goes on leading its term."""

    @action
    def lose_tail(self, s: Server, n: int) -> None:
        super().lose_tail(s, n)
        self.role[s] = Role.LEADER


# The following bugs replace a rule of Figure 2, on which the features build through super().
class Figure8Rule(Raft):
    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        require(n in range(self.commit[s] + 1, len(self.log[s]) + 1))
        require(self.role[s] == Role.LEADER)
        require(all(r == s or self.match_index[s, r] >= n for r in q))
        self.commit[s] = n


class Figure8(Staged, Figure8Rule):
    """A leader commits an entry of an earlier term by counting."""


class MatchNotResetRule(Raft):
    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        require(self.role[s] == Role.CANDIDATE)
        require(all(r in self.votes[s] for r in q))
        self.role[s] = Role.LEADER
        for r in Server:
            self.next_index[s, r] = len(self.log[s]) + 1


class MatchNotReset(Staged, MatchNotResetRule):
    """A leader keeps the match indices of its earlier term."""


SUCCESSION = {(1, 1), (2, 2)}
SECOND_CALLS_BOTH = {(1, 3), (2, 3), (2, 1)}

MODELS = [
    staged(
        "raft_ack_whole_log",
        AckWholeLog,
        (3, 2, 1),
        Violated("match_truthful", steps=22),
        max_log=1,
        heartbeats=True,
        stands=SUCCESSION,
        talks=SECOND_CALLS_BOTH,
    ),
    staged(
        "raft_always_truncate",
        AlwaysTruncate,
        (2, 1, 1),
        Violated("match_truthful", steps=15),
        max_log=1,
        heartbeats=True,
        stands={(1, 1)},
        talks={(1, 2)},
    ),
    staged(
        "raft_commit_on_nack",
        CommitOnNack,
        (3, 2, 1),
        Violated("match_truthful", steps=23),
        max_log=1,
        heartbeats=True,
        stands=SUCCESSION,
        talks=SECOND_CALLS_BOTH,
    ),
    staged(
        "raft_commit_regress",
        CommitRegress,
        (2, 1, 1),
        Violated("applied_is_committed", steps=19),
        max_log=1,
        heartbeats=True,
        stands={(1, 1)},
        talks={(1, 2)},
    ),
    staged(
        "raft_lower_term_append",
        LowerTermAppend,
        (3, 2, 1),
        Violated("leader_completeness", steps=23),
        max_log=1,
        stands=SUCCESSION,
        talks={(1, 3), (2, 3)},
    ),
    staged(
        "raft_match_regress",
        MatchRegress,
        (2, 1, 1),
        Violated("match_monotone", steps=16),
        max_log=1,
        heartbeats=True,
        stands={(1, 1)},
        talks={(1, 2)},
    ),
    staged(
        "raft_no_prev_check",
        NoPrevCheck,
        (3, 2, 1),
        Violated("log_matching", steps=23),
        max_log=2,
        stands=SUCCESSION,
        talks=SECOND_CALLS_BOTH,
    ),
    staged(
        "raft_stale_acks_counted",
        StaleAcksCounted,
        (3, 2, 1),
        Violated("match_truthful", steps=26),
        in_flight=2,
        max_log=1,
        loses_tail=True,
        stands={(1, 1), (2, 1)},
        talks={(1, 2), (1, 3)},
    ),
    staged(
        "raft_snapshot_replaces_log",
        SnapshotReplacesLog,
        (2, 1, 1),
        Violated("match_truthful", steps=21),
        max_log=2,
        compacts={1},
        stands={(1, 1)},
        talks={(1, 2)},
    ),
    staged(
        "raft_snapshot_uncommitted",
        UncommittedSnapshot,
        (3, 2, 1),
        Violated("state_machine_safety", steps=27),
        max_log=1,
        compacts={1},
        stands=SUCCESSION,
        talks={(1, 3), (2, 3)},
    ),
    staged(
        "kraft_leads_again_after_restart",
        LeadsAgain,
        (2, 1, 2),
        Violated("log_matching", steps=14),
        max_log=1,
        loses_tail=True,
        stands={(1, 1)},
        talks={(1, 2)},
    ),
    staged(
        "raft_figure_8",
        Figure8,
        (3, 4, 1),
        Violated("leader_completeness", steps=45),
        max_log=1,
        stands={(1, 1), (2, 2), (3, 1), (4, 2)},
        talks={(1, 3), (2, 3)},
        asked={(1, 1), (2, 1)},
    ),
    staged(
        "raft_match_not_reset",
        MatchNotReset,
        (3, 2, 1),
        Violated("match_truthful", steps=26),
        max_log=1,
        loses_tail=True,
        stands={(1, 1), (2, 1)},
        talks={(1, 2), (1, 3)},
    ),
]
