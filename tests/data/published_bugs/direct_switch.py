"""Raft with changes of its voters.

Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014),
section 6 and Figure 10. It is a design that the paper rejects, not an incident.

Avoided here: one entry may add or remove several voters, so the old and the new majority need
not meet.
"""

from ballotproof import Cluster, Holds, Model, record
from ballotproof.spec.nodes.raft import Command, Entry, Id, Raft, RaftCluster, Role, Submit


@record
class Change(Entry):
    members: frozenset[Id]


@record
class Reconfigure:
    members: frozenset[Id]


class Server(Raft):
    """At first all servers are voters. The others still get the log, and may stand for election."""

    def logged_members(self) -> frozenset[Id]:
        members = frozenset(Id)
        for entry in self.log:
            if isinstance(entry, Change):
                members = entry.members
        return members

    def is_election_quorum(self, servers: frozenset[Id]) -> bool:
        voters = self.logged_members()
        return 2 * len(servers & voters) > len(voters)

    def is_commit_quorum(self, servers: frozenset[Id]) -> bool:
        return self.is_election_quorum(servers)

    def become_leader(self) -> None:
        super().become_leader()
        self.append(None)

    def may_change(self, new: frozenset[Id]) -> bool:
        old = self.logged_members()
        pending = any(isinstance(e, Change) for e in self.log[self.commit_index :])
        single = len(new - old) + len(old - new) == 1
        settled = self.term_at(self.commit_index) == self.current_term
        return self.me in new and not pending and single and settled

    def on_request(self, request: Submit | Reconfigure) -> None:
        if isinstance(request, Submit):
            super().on_request(request)
        elif self.role == Role.LEADER and self.may_change(request.members):
            self.log += (Change(self.current_term, None, request.members),)
            self.advance_commit(len(self.log))
            self.replicate()


class Group(RaftCluster, Cluster[Server]):
    """The properties of Raft, for these servers."""


MODELS = [
    Model(
        name="3 servers",
        protocol=Group,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 2, "max_log": 2},
        expect=Holds(),
    )
]
