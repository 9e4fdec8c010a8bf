"""Whether a server has recently had reason to think that it knows the group's latest members.

``may_stop(server)`` names no removal, so it stands for the latest one. A server that is cut off
cannot know of a later addition, and must not go on answering for an earlier removal. Its *contact*
is renewed by a leader that knows no more than it does, or by so many servers that no quorum could
have changed the members without them. It lapses at the second election timeout after that: the
first only sends the requests that would renew it.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from .core import NodeId, Receive, Send, TimerExpired
from .paxos.multi import messages as paxos_messages
from .paxos.multi import server as paxos
from .raft import messages as raft_messages
from .raft import server as raft
from .raft.membership import has_left

__all__: list[str] = []

LAPSE_TIMEOUTS = 2


@dataclass
class Contact:
    timeouts: int = LAPSE_TIMEOUTS
    """The election timeouts since the last renewal."""
    witnesses: set[NodeId] = field(default_factory=set)
    """The servers that have agreed with this one since the last timeout."""

    @property
    def is_recent(self) -> bool:
        return self.timeouts < LAPSE_TIMEOUTS

    def renew(self) -> None:
        self.timeouts = 0

    def lapse(self) -> None:
        self.timeouts, self.witnesses = LAPSE_TIMEOUTS, set()

    def count_timeout(self) -> None:
        self.timeouts, self.witnesses = self.timeouts + 1, set()

    def hear_leader(self, *, is_behind: bool) -> None:
        if is_behind:
            self.lapse()
        else:
            self.renew()

    def add_witnesses(
        self, servers: set[NodeId], is_quorum_without: Callable[[set[NodeId]], bool]
    ) -> None:
        self.witnesses |= servers
        if not is_quorum_without(self.witnesses):
            self.renew()


class PaxosContact(Contact):
    def note_step(self, before: paxos.Server, given: object, s: paxos.Server) -> None:
        last = s.last_executed_slot
        match given:
            case TimerExpired(paxos.Timer.ELECTION):
                self.count_timeout()
                if before.is_leader and not s.is_leader:
                    self.lapse()
            case Receive(sender, paxos_messages.Heartbeat() | paxos_messages.Accept() as m):
                if sender == s.leader:
                    self.hear_leader(is_behind=m.through > last)
            case Receive(sender, paxos_messages.Chosen() as m) if m.through <= last:
                group = frozenset(s.acceptors_for_slot(last + 1))
                self.add_witnesses({sender, s.me}, lambda x: s.is_quorum(last + 1, group - x))
            case _:
                pass
        if s.is_leader:
            self.renew()


@dataclass
class RaftContact(Contact):
    removal: Contact = field(default_factory=Contact)
    """Notices of its own removal tell a server nothing about the other members."""

    def note_step(self, before: raft.Server, given: object, s: raft.Server) -> None:
        match given:
            case TimerExpired(raft.Timer.ELECTION):
                self.count_timeout()
                self.removal.count_timeout()
            case TimerExpired(raft.Timer.QUORUM) if s.role is not before.role:
                self.lapse()
            case Receive(_, raft_messages.AppendEntries() as m) if m.term == s.term:
                self.hear_leader(is_behind=m.commit > s.commit)
                self.removal.lapse()
            case Receive(_, raft_messages.InstallSnapshot() as m) if m.term == s.term:
                self.lapse()
                self.removal.lapse()
            case Receive(sender, raft_messages.PreVoteReply() as m) if m.removed_by:
                here = s.configuration
                group = frozenset(here.members)
                self.removal.add_witnesses({sender, s.me}, lambda x: here.quorum(group - x))
            case _:
                pass
        if s.role is raft.Role.LEADER:
            self.renew()


def ask_if_still_removed(s: raft.Server) -> raft.Effects:
    """Return what a server that knows of its own removal does at a timeout, since it does not
    stand. Nobody grants a poll for term 0, but each answer says whether it is still removed."""
    if not has_left(s, s.me):
        return ()
    poll = raft_messages.PreVote(0, 0, 0)
    return (raft.election_timer(s), *(Send(to, poll) for to in s.configuration.members))
