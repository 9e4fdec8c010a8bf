"""Byzantine Paxos: Paxos in which leaders, and fewer than a third of the acceptors, may lie.

**Problem** Paxos trusts a leader to propose one value in its ballot, and only a safe one. It also
trusts the votes that acceptors report.

**Idea** The acceptors do the leader's checks. Each one sees the promises for itself, and *endorses*
one safe value in a ballot. The endorsements of a quorum take the place of the proposal. A reported
vote counts only if *f* + 1 acceptors have endorsed its value, since one of those is correct.

**Source** L. Lamport, "Byzantizing Paxos by Refinement" (DISC 2011): the algorithm BPCon. An
endorsement is its message 2av.

**Modelled** Any leader may start any ballot and suggest any value, so the leader's messages (the
paper's phases 1a and 1c) are not modelled as steps. A faulty acceptor counts as having sent every
message, as in :mod:`.bracha`. A promise does not list its sender's endorsements in lower ballots:
they are final, and are read from ``sent``.

**Left out** Liveness, and how acceptors learn each other's promises.
"""

from __future__ import annotations

from ..consensus import Value
from ..lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    Set,
    action,
    assumption,
    fill,
    invariant,
    reachable,
    record,
    require,
)
from ..paxos.single_decree import Accepted, Promise
from ..voting import Acceptor, Ballot, Vote


@record
class Endorsement:
    acceptor: Acceptor
    ballot: Ballot
    value: Value


class ByzantinePaxos(Protocol):
    """The correct acceptors of one instance of consensus."""

    f = Const[int]()  # the number of faults to tolerate
    faulty = Const[frozenset[Acceptor]]()

    promised: Map[Acceptor, Ballot]  # the highest ballot the acceptor has joined
    vote: Map[Acceptor, Vote | None]  # its latest vote, if any
    sent: Set[Promise | Endorsement | Accepted]  # every message that a correct acceptor has sent

    @assumption
    def resilience(self) -> bool:
        """At most f of more than 3f acceptors are faulty."""
        return len(Acceptor) > 3 * self.f and len(self.faulty) <= self.f

    def init(self) -> None:
        self.promised = fill(Acceptor, Ballot.first())
        self.vote = fill(Acceptor, None)
        self.sent = Set()

    def is_quorum(self, correct: frozenset[Acceptor]) -> bool:
        """Together with the faulty acceptors, these are at least n - f."""
        return len(correct | self.faulty) >= len(Acceptor) - self.f

    def reports_nothing_but(self, b: Ballot, c: Ballot | None, v: Value) -> bool:
        """A quorum has joined ballot b, and reports no vote from ballot c on but for v in c."""
        return self.is_quorum(
            frozenset(
                m.acceptor
                for m in self.sent.of(Promise)
                if m.ballot == b
                and (
                    m.vote is None
                    or (c is not None and (m.vote.ballot < c or m.vote == Vote(c, v)))
                )
            )
        )

    def is_vouched_for(self, b: Ballot, c: Ballot, v: Value) -> bool:
        """The promises of f + 1 acceptors for ballot b show that they endorsed v in c or later."""
        witnesses = frozenset(
            e.acceptor
            for e in self.sent.of(Endorsement)
            if e.value == v
            and c <= e.ballot < b
            and any(m.acceptor == e.acceptor and m.ballot == b for m in self.sent.of(Promise))
        )
        return len(witnesses | self.faulty) >= self.f + 1

    def is_endorsed(self, b: Ballot, v: Value) -> bool:
        return self.is_quorum(frozenset(a for a in Acceptor if Endorsement(a, b, v) in self.sent))

    # ----------------------------------------------------------------------------- actions
    @action
    def promise(self, a: Acceptor, b: Ballot) -> None:
        """Phase 1b. Join a higher ballot, and report the latest vote to all."""
        require(a not in self.faulty and b > self.promised[a])
        self.promised[a] = b
        self.sent.add(Promise(a, b, self.vote[a]))

    @action
    def endorse(self, a: Acceptor, b: Ballot, v: Value, c: Ballot | None) -> None:
        """Phase 2av. Endorse one value that the promises show to be safe. The highest vote that
        they report is in ballot c, if there is one. Every value is safe in the first ballot."""
        require(a not in self.faulty and b >= self.promised[a])
        require(not any(Endorsement(a, b, w) in self.sent for w in Value))
        require(b == Ballot.first() or self.reports_nothing_but(b, c, v))
        require(c is None or self.is_vouched_for(b, c, v))
        self.promised[a] = b
        self.sent.add(Endorsement(a, b, v))

    @action
    def accept(self, a: Acceptor, b: Ballot, v: Value) -> None:
        """Phase 2b. Vote for the value that a quorum has endorsed."""
        require(a not in self.faulty and b >= self.promised[a])
        require(self.is_endorsed(b, v))
        self.promised[a] = b
        self.vote[a] = Vote(b, v)
        self.sent.add(Accepted(a, b, v))

    # -------------------------------------------------------------------------- properties
    def is_chosen(self, b: Ballot, v: Value) -> bool:
        """A learner may see the votes of a quorum for v in ballot b."""
        return self.is_quorum(frozenset(a for a in Acceptor if Accepted(a, b, v) in self.sent))

    @invariant
    def agreement(self) -> bool:
        """At most one value is chosen."""
        chosen = frozenset(v for v in Value if any(self.is_chosen(b, v) for b in Ballot))
        return len(chosen) <= 1

    @reachable
    def chosen_in_every_ballot(self) -> bool:
        """A chosen value can be chosen again."""
        return any(all(self.is_chosen(b, v) for b in Ballot) for v in Value)


MODELS = [
    Model(
        name="4 acceptors, 2 ballots",
        protocol=ByzantinePaxos,
        sizes={Acceptor: 4, Ballot: 2, Value: 2},
        constants={"f": 1, "faulty": {4}},
        expect=Holds(states=35_588, depth=16),
    ),
    Model(
        name="4 acceptors, 1 ballot",
        protocol=ByzantinePaxos,
        sizes={Acceptor: 4, Ballot: 1, Value: 2},
        constants={"f": 1, "faulty": {4}},
        expect=Holds(states=125, depth=7),
    ),
]

COMPANIONS = {ByzantinePaxos: {"proof": "ballotproof.proofs.byzantine.byzantine_paxos"}}
