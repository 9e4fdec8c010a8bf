"""Bugs of ``raft.deployed`` in which a server keeps its configuration in a variable.

In both, server 1 begins to remove server 4, and the next leader replaces that entry. Server 1 still
counts by three servers, so two votes elect it, while servers 3 and 4 commit without it.
"""

from __future__ import annotations

from ...lang import Const, Violated, action, require
from ...raft.election import Role, Server, Term
from ...raft.snapshots import InstallSnapshot
from .. import raft_config_not_rolled_back
from .staged import Staged, staged


class Paced(Staged):
    """A stricter guide, for counterexamples with three elections among four servers."""

    stands_at = Const[frozenset[tuple[Term, int]]]()  # the `progress` at which a term may begin

    def progress(self) -> int:
        """The number of entries in all logs, and of those that are committed."""
        return sum(len(self.log[s]) for s in Server) + self.acknowledged

    @action
    def suspect(self, s: Server) -> None:
        due = frozenset(t for t in Term if (t, self.progress()) in self.stands_at)
        require(any(t > self.term[s] and (t, s) in self.stands for t in due))
        super().suspect(s)

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require((t, self.progress()) in self.stands_at)
        super().timeout(s, t)

    @action
    def replicate(self, s: Server, r: Server, n: int, empty: bool) -> None:
        """Send only the entry that the follower needs next."""
        require(n in range(len(self.log[s]) + 1))
        require(n < len(self.log[s]))
        require(self.holds(self.log[r], n, self.term_at(self.log[s], n)))
        require(not self.holds(self.log[r], n + 1, self.log[s][n].term))
        super().replicate(s, r, n, empty)

    @action
    def take_snapshot(self, s: Server, n: int) -> None:
        """Take only a snapshot of the whole log, before any change of membership."""
        require(n in range(self.snapshot[s] + 1, self.compactable(s) + 1))
        require(n == len(self.log[s]) and self.latest_change(self.log[s]) == 0)
        require(self.role[s] == Role.LEADER and self.own_entry_committed(s))
        super().take_snapshot(s, n)

    @action
    def send_snapshot(self, s: Server, r: Server, n: int) -> None:
        """Send it only to a follower whose log conflicts with it."""
        require(n in range(1, self.snapshot[s] + 1))
        require(n <= len(self.log[r]) and self.log[r][n - 1] != self.log[s][n - 1])
        super().send_snapshot(s, r, n)


class NotRolledBack(raft_config_not_rolled_back.NotRolledBack, Paced):
    """A configuration stays in force when its entry is deleted."""


class StaleAfterSnapshot(raft_config_not_rolled_back.KeptConfiguration, Paced):
    """A configuration survives the snapshot that replaces its log."""

    @action
    def handle_install_snapshot(self, m: InstallSnapshot) -> None:
        super().handle_install_snapshot(m)
        if self.latest_change(m.data) >= self.since[m.dest]:
            self.refresh(m.dest)


MODELS = [
    staged(
        bug,
        protocol,
        (4, 3, 3),
        Violated("leader_completeness", steps=steps),
        max_log=3,
        members={(2, 1), (2, 2), (2, 3), (3, 2), (3, 3), (3, 4)},
        asked={(1, 1), (1, 2), (2, 1), (2, 3)},
        places={(1, 1), (2, 1), (2, 2), (3, 3)},
        stands={(1, 1), (2, 3), (3, 1)},
        stands_at={(1, 0), (2, 5), (3, 13)},
        talks={(1, 2), (1, 3), (3, 1), (3, 2), (3, 4)},
        compacts=compacts,
    )
    for bug, protocol, compacts, steps in (
        ("raft_config_not_rolled_back", NotRolledBack, set[int](), 71),
        ("raft_snapshot_stale_config", StaleAfterSnapshot, {3}, 72),
    )
]
