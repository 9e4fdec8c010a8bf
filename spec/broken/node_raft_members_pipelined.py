"""Bug: a second change of members begins before the first is committed.

**Mistake** Each change is of one server, and none waits for the one before.

**Tempting** because other commands do not wait either, and the log keeps them in order.

**Source** Constructed for this project, by negating the rule of section 4.1 of Ongaro's thesis
(2014). The specification :mod:`.raft_pipelined_changes` has the same bug.

**What goes wrong** A leader of three removes one server and then another, and commits both by
itself. The two have heard of neither change, and elect a leader that commits other entries.
"""

from __future__ import annotations

from ..lang import Const, Model, Violated, constraint
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Id, Submit
from ..nodes.raft_members import AddServer, Configuration, MembersCluster, RaftMembers, RemoveServer

__all__ = ["MODELS"]


class PipelinedNode(RaftMembers):
    """A server that never waits for a change."""

    def is_change_pending(self) -> bool:
        return False


class Guided(MembersCluster):
    """Only a few kinds of run, so that a complete search soon finds the failing one."""

    first = Const[Id]()  # the first leader
    second = Const[Id]()
    restart = None  # type: ignore[assignment]  # the bug needs no crash

    def requests(self, node: Id) -> frozenset[Submit | AddServer | RemoveServer]:
        if node == self.first:
            return frozenset(RemoveServer(s) for s in Id if s != node)
        return frozenset(Submit(c) for c in Command)

    @constraint
    def isolated(self) -> bool:
        """Each of the two leads one term, and no other server hears of a change."""
        first, second = self.nodes[self.first], self.nodes[self.second]
        return (
            first.current_term <= 1
            and (second.voted_for != self.second or second.current_term == 2)
            and all(self.nodes[s].voted_for != s for s in Id if s not in (self.first, self.second))
            and all(
                not isinstance(e, Configuration)
                for s in Id
                if s != self.first
                for e in self.nodes[s].log
            )
        )


class Pipelined(Guided, Cluster[PipelinedNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="3 servers, 2 terms, guided",
        protocol=Pipelined,
        sizes={Id: 3, Command: 1},
        constants={"max_term": 2, "max_log": 3, "first": 1, "second": 2},
        properties=["state_machine_safety"],
        expect=Violated("state_machine_safety"),
        slow=True,
    ),
]
