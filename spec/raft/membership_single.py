"""Raft with changes of membership, one server at a time.

**Problem** A majority of the old configuration and one of the new may have no server in common;
then each can elect a leader of the same term.

**Idea** Two majorities of sets that differ by one server always intersect. So let each change add
or remove a single server, and let the next one wait until the last is committed. Larger changes are
series of such steps.

**The correction of 2015** Those two rules are not enough. A new leader may not have received a
change that its predecessor began, and may begin another. The two new configurations can differ by
two servers, so their majorities need not intersect. A leader must therefore commit an entry of its
own term before it begins a change. A majority of the old configuration then refuses to elect a
server with the abandoned change (:mod:`..broken.raft_single_change_without_commit`).

**Source** D. Ongaro, "Consensus: Bridging Theory and Practice" (PhD thesis, Stanford, 2014),
section 4.1; and D. Ongaro, "bug in single-server membership changes" (raft-dev mailing list, 10
July 2015), after a report by H. Amos and H. Zhang.

**Modelled** As in :mod:`.membership`, a configuration is a log entry, and each server uses the
latest one in its log. Real leaders commit a no-op before their first change; here any entry of the
leader's term will do.
"""

from __future__ import annotations

from ..lang import BagNetwork, Holds, Model, any_set, invariant, reachable, step_invariant
from .election import Quorum, Role, Server, Term
from .membership import Reconfigurable, ReconfigurableWithHistory
from .replication import Value


class SingleServerChange(Reconfigurable):
    """Raft whose configurations change by one server at a time."""

    def may_change(self, s: Server, v: Value) -> bool:
        """4.1. A change must add or remove one server. The previous change must be committed, and
        so must an entry of the leader's own term."""
        return self.one_server(s, v) and self.none_pending(s) and self.own_entry_committed(s)

    def one_server(self, s: Server, v: Value) -> bool:
        """4.1. The new configuration has one server more, or one less."""
        old = self.configuration(self.log[s])
        new = self.members_of(v)
        return len((old - new) | (new - old)) == 1

    def none_pending(self, s: Server) -> bool:
        """4.1. The last change is committed (CF2)."""
        return self.latest_change(self.log[s]) <= self.commit[s]

    def own_entry_committed(self, s: Server) -> bool:
        """The correction of 2015: an entry of the leader's own term is committed (CF3)."""
        return self.commit[s] > 0 and self.term_at(self.log[s], self.commit[s]) == self.term[s]

    # --------------------------------------------------------------------------- properties
    @invariant
    def one_pending(self) -> bool:
        """A leader that has made a change has at most one that is not committed (CF2).

        A leader that has not made a change yet may see several as uncommitted, because a restart
        has reset its commit index.
        """
        return all(
            sum(
                1
                for i in range(self.commit[s], len(self.log[s]))
                if self.is_configuration(self.log[s][i].value)
            )
            <= 1
            for s in Server
            if self.role[s] == Role.LEADER
            if self.term_at(self.log[s], self.latest_change(self.log[s])) == self.term[s]
        )

    @step_invariant
    def committed_before_change(self, after: SingleServerChange) -> bool:
        """A change is begun only by a leader that has committed an entry of its term (CF3)."""
        return all(
            self.own_entry_committed(s)
            for s in Server
            if self.role[s] == Role.LEADER and after.role[s] == Role.LEADER
            if self.latest_change(after.log[s]) > self.latest_change(self.log[s])
        )

    @reachable
    def change_committed(self) -> bool:
        """A change can be completed."""
        return any(0 < self.latest_change(self.log[s]) <= self.commit[s] for s in Server)


class SingleServerChangeWithHistory(ReconfigurableWithHistory, SingleServerChange):
    """Adds history variables, which record past elections and commits for the properties."""


# Terms are counted without the first, in which nobody leads. Command v1 is one for the state
# machine; the others are configurations.
MODELS = [
    Model(
        name="3 servers, 1 term, log 2, one is removed",
        protocol=SingleServerChangeWithHistory,
        sizes={Server: 3, Term: 2, Value: 2},
        constants={"max_log": 2, "founders": {1, 2, 3}, "members": {(2, 1), (2, 2)}},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=1, loses=True),
        assume=False,
        slow=True,
        expect=Holds(states=28_116, depth=33),
    ),
    Model(
        name="2 servers, 2 terms, log 2, one is removed",
        protocol=SingleServerChangeWithHistory,
        sizes={Server: 2, Term: 3, Value: 2},
        constants={"max_log": 2, "founders": {1, 2}, "members": {(2, 1)}},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=1, loses=True),
        assume=False,
        expect=Holds(states=1_701, depth=28),
    ),
    Model(
        name="3 servers, 1 term, log 2, one is added",
        protocol=SingleServerChangeWithHistory,
        sizes={Server: 3, Term: 2, Value: 2},
        constants={"max_log": 2, "founders": {1, 2}, "members": {(2, 1), (2, 2), (2, 3)}},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=1, loses=True),
        assume=False,
        expect=Holds(states=2_180, depth=26),
    ),
]

# What a variant may break and still be safe. The other safety properties are the guarantees.
AUXILIARY = ["one_pending", "committed_before_change"]

COMPANIONS = {
    SingleServerChange: {"proof": "ballotproof.proofs.raft.membership_single"},
    SingleServerChangeWithHistory: {"proof": "ballotproof.proofs.raft.membership_single"},
}
