"""Bug: a new leader changes the members before it has committed anything.

**Mistake** A leader waits until the previous change is committed, as Ongaro's thesis requires. But
it does not first commit an entry of its own term.

**Tempting** because majorities of sets that differ by one server always intersect. The
configurations of two leaders can each be one server from a third, and two from each other.

**Source** D. Ongaro, "bug in single-server membership changes" (raft-dev mailing list, 10 July
2015). The specification :mod:`.raft_single_change_without_commit` has the same bug.

**What goes wrong** A leader of four servers removes one, and its entry reaches nobody. The next
leader removes another, and commits that with one follower. The first leader needs only one more
vote in its own configuration, and is elected without the committed entry.
"""

from __future__ import annotations

from ..lang import Const, Model, Violated, constraint
from ..lang.cluster import Cluster
from ..nodes.raft import Command, Id, Submit
from ..nodes.raft_members import AddServer, MembersCluster, RaftMembers, RemoveServer

__all__ = ["MODELS"]


class EarlyChangeNode(RaftMembers):
    """A server that follows the thesis without its correction."""

    def has_committed_in_term(self) -> bool:
        return True


class Guided(MembersCluster):
    """Only a few kinds of run, so that a complete search soon finds the failing one."""

    first = Const[Id]()  # the first leader
    second = Const[Id]()
    restart = None  # type: ignore[assignment]  # the bug needs no crash

    def requests(self, node: Id) -> frozenset[Submit | AddServer | RemoveServer]:
        if self.nodes[node].current_term == 3:
            return frozenset(Submit(c) for c in Command)
        if len(self.nodes[node].log) > 0:
            return frozenset()
        return frozenset(RemoveServer(s) for s in Id if (s == self.first) == (node == self.second))

    @constraint
    def rivals(self) -> bool:
        """Only those two stand, and neither hears of the other's later terms or entries."""
        first, second = self.nodes[self.first], self.nodes[self.second]
        return (
            first.voted_for in (None, self.first)
            and second.current_term <= 2
            and (second.voted_for != self.second or second.current_term == 2)
            and all(self.nodes[s].voted_for != s for s in Id if s not in (self.first, self.second))
            and all(
                len(self.nodes[s].log) == 0 or self.nodes[s].current_term >= 2
                for s in Id
                if s != self.first
            )
        )


class EarlyChange(Guided, Cluster[EarlyChangeNode]):
    """Nodes with that mistake."""


MODELS = [
    Model(
        name="4 servers, 3 terms, guided",
        protocol=EarlyChange,
        sizes={Id: 4, Command: 1},
        constants={"max_term": 3, "max_log": 2, "first": 1, "second": 2},
        properties=["state_machine_safety"],
        expect=Violated("state_machine_safety"),
        slow=True,
    ),
]
