"""Liveness of single-decree Paxos: a value is chosen if proposers and acceptors keep running.

**Problem** Paxos is always safe, but does it ever choose a value? :mod:`.duel` answers that for an
abstraction with unboundedly many ballots and no values. This page does so for Paxos itself.

**Claim** A value is eventually chosen, if every ballot is started, and proposes when it can, and
every acceptor answers.

**What an instance shows** A finite instance has a highest ballot, whose proposer has no rival. The
check shows that this proposer gets a value chosen, whatever promises, votes and messages the lower
ballots have left behind. It does not show that a real system ever has a proposer without a rival.

**For every size** :class:`UnrivalledPaxos` makes that assumption a step, `settle`, and asks less of
the others: only the one proposer and one quorum have to keep running. Its liveness is proved, and
the proof does not use that ballots are finitely many.

**Source** L. Lamport, "Paxos Made Simple" (2001), section 2.4.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import (
    Holds,
    Model,
    Violated,
    action,
    eventually,
    eventually_always,
    leads_to,
    no_loss,
    require,
    weakly_fair,
)
from ..voting import Acceptor, Ballot, Quorum
from .single_decree import Accept, Prepare, SingleDecree


class LivePaxos(SingleDecree):
    """Single-decree Paxos, and that it decides."""

    @eventually
    def decides(self) -> bool:
        """A value is eventually chosen (L1)."""
        return any(self.chosen(v) for v in Value)

    @eventually_always
    def agrees_for_good(self) -> bool:
        """From some time on every acceptor's latest vote is for one value, and stays so."""
        return all(self.votes_alike(a, b) for a in Acceptor for b in Acceptor)

    def votes_alike(self, a: Acceptor, b: Acceptor) -> bool:
        mine, yours = self.vote[a], self.vote[b]
        return mine is not None and yours is not None and mine.value == yours.value


class UnrivalledPaxos(SingleDecree):
    """Single-decree Paxos, in which one proposer may come to have no rival."""

    leader: Ballot | None  # the ballot of the proposer without a rival, once there is one
    responsive: Quorum | None  # the acceptors that answer from then on

    def init(self) -> None:
        super().init()
        self.leader = None
        self.responsive = None

    @action
    def settle(self, b: Ballot, q: Quorum) -> None:
        """The proposer of ballot b becomes the leader, and the quorum q becomes *responsive*: its
        acceptors will answer. No ballot above b has been started, and none will be."""
        require(self.leader is None)
        require(all(m.ballot <= b for m in self.sent.of(Prepare)))
        self.leader = b
        self.responsive = q

    @action
    def prepare(self, b: Ballot) -> None:
        """Start a ballot, but none above the leader's once there is a leader."""
        require(self.leader is None or b <= self.leader)
        super().prepare(b)

    # The next four actions add no step. They name the steps that fairness is assumed of.
    @action
    def leader_prepares(self, b: Ballot) -> None:
        """The leader starts its ballot."""
        require(b == self.leader)
        self.prepare(b)

    @action
    def quorum_promises(self, a: Acceptor, m: Prepare) -> None:
        """A responsive acceptor joins a ballot."""
        require(self.responds(a))
        self.promise(a, m)

    @action
    def leader_proposes(self, b: Ballot, v: Value) -> None:
        """The leader proposes a value."""
        require(b == self.leader)
        self.propose(b, v)

    @action
    def quorum_accepts(self, a: Acceptor, m: Accept) -> None:
        """A responsive acceptor votes."""
        require(self.responds(a))
        self.accept(a, m)

    def responds(self, a: Acceptor) -> bool:
        """Acceptor a is in the responsive quorum."""
        return self.responsive is not None and a in self.responsive

    @leads_to
    def decides(self) -> tuple[bool, bool]:
        """Once one proposer has no rival, a value is chosen (L1)."""
        return self.leader is not None, any(self.chosen(v) for v in Value)


LEADER_AND_QUORUM_RESPOND = [
    weakly_fair(UnrivalledPaxos.leader_prepares),
    weakly_fair(UnrivalledPaxos.quorum_promises, each=("a", "m")),
    weakly_fair(UnrivalledPaxos.leader_proposes, each="b"),
    weakly_fair(UnrivalledPaxos.quorum_accepts, each=("a", "m")),
    no_loss(),
]
ACCEPTORS_ANSWER = [
    weakly_fair(SingleDecree.promise, each=("a", "m")),
    weakly_fair(SingleDecree.accept, each=("a", "m")),
    no_loss(),
]
PROPOSERS_GO_ON = [
    weakly_fair(SingleDecree.prepare, each="b"),
    weakly_fair(SingleDecree.propose, each="b"),
]

MODELS = [
    Model(
        name="all go on",
        protocol=LivePaxos,
        sizes={Acceptor: 3, Ballot: 2, Value: 2},
        fairness=[*ACCEPTORS_ANSWER, *PROPOSERS_GO_ON],
        expect=Holds(states=3_921, depth=17),
    ),
    Model(
        name="proposers may stop",
        protocol=LivePaxos,
        sizes={Acceptor: 3, Ballot: 2, Value: 2},
        fairness=[*ACCEPTORS_ANSWER, weakly_fair(SingleDecree.prepare)],
        expect=Violated("decides", steps=5, cycle=0),
    ),
    Model(
        name="one proposer has no rival",
        protocol=UnrivalledPaxos,
        sizes={Acceptor: 3, Ballot: 2, Value: 1},
        fairness=LEADER_AND_QUORUM_RESPOND,
        expect=Holds(states=6_847, depth=18),
    ),
]

COMPANIONS = {UnrivalledPaxos: {"proof": "ballotproof.proofs.paxos.live"}}
