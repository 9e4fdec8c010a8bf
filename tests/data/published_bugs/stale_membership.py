"""Raft with changes of one voter at a time, and a stored copy of the voters.

Source: databendlabs/openraft issue 1808. Adapted: there a snapshot removes the uncommitted
change, here a conflicting entry does (the case in section 4.1 of Ongaro's thesis).

Avoided here: a server goes on using a configuration whose entry has been deleted from its log.
"""

from ballotproof import Cluster, Durable, Holds, Model, record
from ballotproof.spec.nodes.raft import Command, Entry, Id, Raft, RaftCluster, Role, Submit


@record
class Change(Entry):
    members: frozenset[Id]


@record
class Reconfigure:
    members: frozenset[Id]


class Server(Raft):
    """At first all servers are voters. The others still get the log, and may stand for election."""

    excluded: Durable[frozenset[Id]] = frozenset()  # the servers that are not voters

    def logged_members(self) -> frozenset[Id]:
        members = frozenset(Id)
        for entry in self.log:
            if isinstance(entry, Change):
                members = entry.members
        return members

    def is_election_quorum(self, servers: frozenset[Id]) -> bool:
        voters = frozenset(Id) - self.excluded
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
            self.excluded = frozenset(Id) - request.members
            self.advance_commit(len(self.log))
            self.replicate()

    def store(self, index: int, entry: Entry) -> None:
        super().store(index, entry)
        self.excluded = frozenset(Id) - self.logged_members()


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
