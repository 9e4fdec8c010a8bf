"""Bug: of the commands of each replica, only the latest is listed as a dependency.

**Mistake** A list of dependencies omits a replica's earlier commands, on the assumption that its
latest command depends on them. The paper proposes this to keep the lists short.

**Tempting** because a replica's command does depend on its earlier ones. But recovery may put a
no-op in its place, which depends on nothing.

**Source** M. Whittaker, "EPaxos Dependency Set Compaction Bug" (mwhittaker/bipartisan_paxos, 2021),
on section 4.5 of the EPaxos paper (SOSP 2013).

**What goes wrong** The third command lists the second, which stands for the first. The second
becomes a no-op. Nothing orders the other two, and replicas may execute them either way round.
"""

from __future__ import annotations

from ..lang import Model, Violated, any_set, at_least, invariant
from ..paxos.egalitarian import Commands, Commit, FastQuorum, GuidedEgalitarian, PreAccept
from ..paxos.multi import Command, Replica
from ..voting import Ballot


class Transitive(GuidedEgalitarian):
    """EPaxos of three commands, with no more claimed than execution needs."""

    def depends(self, c: Command, d: Command) -> bool:
        return any(d in deps and Commit(c, deps) in self.sent for deps in Commands)

    def follows(self, c: Command, d: Command) -> bool:
        return any(self.depends(c, x) and self.depends(x, d) for x in Command)

    @invariant
    def ordered(self) -> bool:
        """When all instances are decided, one of any two commands depends on the other, if only by
        way of the third (E3)."""
        return not all(any(m.command == c for m in self.sent.of(Commit)) for c in Command) or all(
            self.follows(c, d) or self.follows(d, c)
            for c in Command
            if Commit(c, None) not in self.sent
            for d in Command
            if Commit(d, None) not in self.sent
        )


class CompactedDependencies(Transitive):
    """Lists with one command of each leader."""

    def lists(self, deps: Commands, c: Command, others: frozenset[Command]) -> bool:
        latest = frozenset(
            x for x in others if not any(y != c and self.is_later(y, x) for y in others)
        )
        return super().lists(deps, c, latest)

    def is_later(self, y: Command, x: Command) -> bool:
        """One replica has proposed x, and then y."""
        return (
            y != x
            and self.leader[y] == self.leader[x]
            and any(m.command == y and x in m.deps for m in self.sent.of(PreAccept))
        )


MODELS = [
    Model(
        name="3 replicas, 3 commands, 2 ballots, guided",
        protocol=CompactedDependencies,
        sizes={Replica: 3, Command: 3, Ballot: 2},
        quorums={Commands: any_set, FastQuorum: at_least(2)},
        constants={
            "receives": {(1, 1), (2, 1), (3, 2)},
            "runs": {(1, 0), (2, 1), (3, 0)},
            "reaches": {(0, 1), (0, 2), (1, 2), (1, 3)},
        },
        properties=["ordered"],
        slow=True,
        expect=Violated("ordered", steps=16),
    ),
]
