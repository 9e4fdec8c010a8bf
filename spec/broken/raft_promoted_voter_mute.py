"""Bug: a server that believes that it is a learner does not vote.

**Mistake** A request for a vote is refused by a server that is no voter in its own configuration.

**Tempting** because learners have no vote. But it is the candidate's configuration that says who is
one.

**Source** Reported for raft-rs (issue 57, 2018); the rule is in section 4.1 of Ongaro's thesis
(2014).

**What goes wrong** Safety holds, but progress fails. Two voters commit the promotion of a learner,
and the leader stops before the learner hears of it. The remaining voter needs the learner's vote,
but only a leader could tell the learner that it may vote.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, any_set, invariant
from ..raft.election import Quorum, Role, Server, Term
from ..raft.membership_single import SingleServerChange
from ..raft.replication import RequestVote, Value


class Succession(SingleServerChange):
    """Changes of one server, with the claim that a leader can be replaced."""

    def would_vote(self, r: Server, s: Server) -> bool:
        """Server r would grant a request of s, in a term in which its vote is free."""
        log = self.log[s]
        m = RequestVote(s, r, self.term[s], len(log), self.term_at(log, len(log)))
        return self.takes_part(r) and self.up_to_date(m, self.log[r])

    def takes_part(self, s: Server) -> bool:
        """Every server that is asked may vote, even if it believes that it is a learner."""
        return True

    def grants(self, s: Server, m: RequestVote) -> bool:
        return self.takes_part(s) and super().grants(s, m)

    @invariant
    def replaceable(self) -> bool:
        """If a leader's configuration is committed, and has a quorum without it, then the others
        can elect one of themselves (L8)."""
        return all(
            any(
                self.quorum_among(
                    s, frozenset(r for r in Server if r != old and self.would_vote(r, s))
                )
                for s in Server
                if s != old and s in self.voters(self.log[s])
            )
            for old in Server
            if self.role[old] == Role.LEADER and self.none_pending(old)
            if self.quorum_among(old, frozenset(r for r in Server if r != old))
        )


class PromotedVoterMute(Succession):
    """A server votes only if it knows that it is a voter."""

    def takes_part(self, s: Server) -> bool:
        return s in self.voters(self.log[s])


MODELS = [
    Model(
        name="2 voters and 1 learner, 1 term, log 2",
        protocol=PromotedVoterMute,
        sizes={Server: 3, Term: 2, Value: 2},
        constants={"max_log": 2, "founders": {1, 2}, "members": {(2, 1), (2, 2), (2, 3)}},
        network=BagNetwork(capacity=1),
        quorums={Quorum: any_set},
        assume=False,
        properties=["replaceable"],
        slow=True,
        expect=Violated("replaceable", steps=15),
    ),
]
