"""Raft in the simulator, with all five safety properties of the paper checked and counted by name.

:class:`~.raft.RaftProgram` checks Election Safety and State Machine Safety, among other rules. This
subclass adds the three properties that concern whole logs. It assumes that no log is compacted.

**Source** D. Ongaro and J. Ousterhout, "In Search of an Understandable Consensus Algorithm" (USENIX
ATC 2014), Figure 3. The names are those of ``spec/raft/history.py``.
"""

from __future__ import annotations

from collections import Counter

from ...core import NodeId
from ...raft.config import Config
from ...raft.configuration import Configuration
from ...raft.log import Entry, Index, Term, parting
from ...raft.server import Role, Server
from .raft import RaftProgram
from .results import Violation

__all__ = ["PROPERTIES", "RaftWithSafetyChecks"]

PROPERTIES = (
    "election_safety",
    "leader_append_only",
    "log_matching",
    "leader_completeness",
    "state_machine_safety",
)


class RaftWithSafetyChecks(RaftProgram):
    """A cluster whose servers are numbered from 1. ``checks`` counts, for each property, the
    elections or entries on which it has been checked."""

    def __init__(self, servers: int, config: Config) -> None:
        super().__init__(servers, config)
        self.nodes = tuple(range(1, servers + 1))
        self.initial, self.first = Configuration(self.nodes), servers + 1
        self.checks: Counter[str] = Counter()
        self.stored: dict[tuple[Index, Term], tuple[Term, Entry]] = {}
        """Every entry that any log has held, with the term of the entry before it."""
        self.committed: dict[Term, tuple[Index, Term]] = {}
        """For each term, the index and term of the last entry that its leader committed."""
        self.offender: Server | None = None
        """The state that violated a property. The simulator halts before it adopts that state."""

    def watch(self, time: int, node: NodeId, before: Server, after: Server) -> None:
        self.offender = after
        elected = after.role is Role.LEADER and before.role is not Role.LEADER
        self.checks["election_safety"] += elected
        super().watch(time, node, before, after)
        if after.log is not before.log:
            kept = parting(before.log, after.log)
            if before.role is after.role is Role.LEADER:
                self.check_leader_append_only(before, kept)
            self.check_log_matching(after, kept)
        if elected:
            self.check_leader_completeness(after)
        if after.role is Role.LEADER and after.commit > before.commit:
            self.committed[after.term] = after.commit, after.log.term_at(after.commit)
        self.offender = None

    def check_applied_entries_agree(self, index: Index, entry: Entry) -> None:
        self.checks["state_machine_safety"] += 1
        super().check_applied_entries_agree(index, entry)

    def check_leader_append_only(self, leader: Server, kept: Index) -> None:
        """Check that a step has kept the whole log of a leader."""
        self.checks["leader_append_only"] += 1
        if kept < leader.log.last_index:
            message = f"server {leader.me} leads, and deletes its entry {kept + 1}"
            raise Violation(message, "leader_append_only")

    def check_log_matching(self, server: Server, kept: Index) -> None:
        """Check the entries after index ``kept``. If an index and a term always determine the entry
        and the term before it, then by induction they determine the whole log up to there."""
        log = server.log
        for index, entry in enumerate(log.between(kept, log.last_index), kept + 1):
            self.checks["log_matching"] += 1
            found = log.term_at(index - 1), entry
            if self.stored.setdefault((index, entry.term), found) != found:
                message = (
                    f"server {server.me} stores entry {index} of term {entry.term}, and another "
                    "log with such an entry differs from its own"
                )
                raise Violation(message, "log_matching")

    def check_leader_completeness(self, leader: Server) -> None:
        """Check that a new leader has all entries that earlier terms have committed so far."""
        self.checks["leader_completeness"] += 1
        for term, (index, entry_term) in self.committed.items():
            if term < leader.term and not leader.log.holds(index, entry_term):
                message = (
                    f"server {leader.me} leads term {leader.term} without entry {index}, which was "
                    f"committed in term {term}"
                )
                raise Violation(message, "leader_completeness")
