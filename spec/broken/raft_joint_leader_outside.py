"""Bug: a server stops standing for election as soon as its log has a configuration without it.

**Mistake** Only members of the latest configuration stand, whether that is committed or not.

**Tempting** because a server always goes by the latest configuration in its log.

**Source** E. Hoch (raft-dev mailing list, 2014), as listed in dranov/protocol-bugs-list; the rule
that mends it is in section 4.2.2 of Ongaro's thesis (2014).

**What goes wrong** Safety holds, but progress fails. The leader appends C_new, of which it is no
member, and restarts. It no longer starts elections. The new server is still in the joint
configuration, so it needs the old leader's vote, which is refused because its log is shorter.
Nobody can be elected.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, action, any_set, invariant, require
from ..raft.election import Quorum, Role, Server, Term
from ..raft.membership_joint import JointConsensus
from ..raft.replication import RequestVote, Value


class Electable(JointConsensus):
    """Joint consensus, with the claim that there can always be a leader."""

    def may_stand(self, s: Server) -> bool:
        """4.2.2. A member, or one whose removal it does not know as committed."""
        return s in self.voters(self.log[s]) or s in self.voters(self.log[s][: self.commit[s]])

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(self.may_stand(s))
        super().timeout(s, t)

    def would_win(self, s: Server) -> bool:
        """A quorum would grant a request of s, in a term in which all votes are free."""
        log = self.log[s]
        m = RequestVote(s, s, self.term[s], len(log), self.term_at(log, len(log)))
        return self.quorum_among(s, frozenset(r for r in Server if self.up_to_date(m, self.log[r])))

    @invariant
    def not_stuck(self) -> bool:
        """Somebody leads, or can be elected (L8)."""
        return any(
            self.role[s] == Role.LEADER or (self.may_stand(s) and self.would_win(s)) for s in Server
        )


class LeaderOutside(Electable):
    """Only members stand."""

    def may_stand(self, s: Server) -> bool:
        return s in self.voters(self.log[s])


MODELS = [
    Model(
        name="2 servers, one takes over from the other, 1 restart",
        protocol=LeaderOutside,
        sizes={Server: 2, Term: 3, Value: 2},
        constants={"max_log": 2, "founders": {1}, "members": {(1, 2), (2, 2)}, "joint": {1}},
        network=BagNetwork(capacity=1),
        restarts=1,
        quorums={Quorum: any_set},
        assume=False,
        properties=["not_stuck"],
        slow=True,
        expect=Violated("not_stuck", steps=9),
    ),
]
