"""Vertical Paxos: every ballot has acceptors of its own, which a master names.

**Problem** A primary with *f* backups tolerates *f* failures, whereas Paxos needs 2 *f* + 1
acceptors. But the primary has to replace a backup that fails in the middle of a decision.

**Idea** A master, which is rarely needed, starts each ballot with a new configuration. A leader has
to ask the configurations of all lower ballots, and those would pile up. So it tells the master when
its ballot is *complete*: either it has got the value that it found in lower ballots chosen in its
own, or it found no value. Later leaders need not look below a complete ballot.

**Source** L. Lamport, D. Malkhi, L. Zhou, "Vertical Paxos and Primary-Backup Replication" (PODC
2009): Vertical Paxos I.

**Modelled** The quorums of primary-backup replication: all members of a configuration are its write
quorum, and each one is a read quorum. Messages are a set that only grows.

**Left out** Other quorums; how the master is made reliable; Vertical Paxos II, in which one
configuration is active at a time.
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
from ..voting import Acceptor, Ballot
from .single_decree import Accept

# -------------------------------------------------------------------------------- messages


@record
class NewBallot:
    """The master starts a ballot, and names the highest that it knows as complete."""

    ballot: Ballot
    complete: Ballot


@record
class Report:
    """Phase 1b: a member of an earlier ballot has joined this one, and says how it voted there."""

    ballot: Ballot
    earlier: Ballot
    value: Value | None


class Vertical(Protocol):
    """Vertical Paxos I, for one decision."""

    members = Const[frozenset[tuple[Ballot, Acceptor]]]()  # the configuration of each ballot

    complete: Ballot  # of the master: nobody need look below it
    promised: Map[Acceptor, Ballot]  # the highest ballot the acceptor has joined
    vote: Map[tuple[Acceptor, Ballot], Value | None]  # its vote in each ballot
    sent: Set[NewBallot | Report | Accept]  # every message ever sent

    @assumption
    def none_empty(self) -> bool:
        """Every configuration has a member."""
        return all(any((b, a) in self.members for a in Acceptor) for b in Ballot)

    def init(self) -> None:
        self.complete = Ballot.first()
        self.promised = fill(Acceptor, Ballot.first())
        self.vote = fill((Acceptor, Ballot), None)
        self.sent = Set()

    # ----------------------------------------------------------------------------- actions
    @action
    def start(self, b: Ballot) -> None:
        """The master starts a ballot above all others."""
        require(all(m.ballot < b for m in self.sent.of(NewBallot)))
        self.sent.add(NewBallot(b, self.complete))

    @action
    def report(self, a: Acceptor, m: NewBallot, c: Ballot) -> None:
        """Phase 1. A member of ballot c joins the new one, and so casts no vote in c any more."""
        require(m in self.sent)
        require(self.is_asked(m, c) and (c, a) in self.members and m.ballot >= self.promised[a])
        self.promised[a] = m.ballot
        self.sent.add(Report(m.ballot, c, self.vote[a, c]))

    def is_asked(self, m: NewBallot, c: Ballot) -> bool:
        """The leader looks at every lower ballot, down to the complete one."""
        return m.complete <= c < m.ballot

    @action
    def propose(self, m: NewBallot, v: Value) -> None:
        """Phase 2a. Going down from its own ballot, propose the first value that is reported."""
        require(m in self.sent)
        b = m.ballot
        require(not any(n.ballot == b for n in self.sent.of(Accept)))
        require(
            self.is_free(m)
            or any(
                Report(b, c, v) in self.sent
                and all(Report(b, d, None) in self.sent for d in Ballot if c < d < b)
                for c in Ballot
            )
        )
        self.sent.add(Accept(b, v))

    def is_free(self, m: NewBallot) -> bool:
        """In each ballot that is looked at, a member has not voted, and never will."""
        return all(Report(m.ballot, c, None) in self.sent for c in Ballot if self.is_asked(m, c))

    @action
    def accept(self, a: Acceptor, m: Accept) -> None:
        """Phase 2b. A member votes, unless it has joined a higher ballot meanwhile."""
        require(m in self.sent)
        require((m.ballot, a) in self.members and m.ballot >= self.promised[a])
        self.promised[a] = m.ballot
        self.vote[a, m.ballot] = m.value

    @action
    def finish(self, m: NewBallot) -> None:
        """The master hears that a ballot is complete. Earlier acceptors may be switched off."""
        require(m in self.sent)
        require(m.ballot > self.complete)
        require(self.is_free(m) or any(self.chosen_at(m.ballot, v) for v in Value))
        self.complete = m.ballot

    # -------------------------------------------------------------------------- properties
    def chosen_at(self, b: Ballot, v: Value) -> bool:
        """All members of ballot b have voted for v there."""
        return all(self.vote[a, b] == v for a in Acceptor if (b, a) in self.members)

    @invariant
    def agreement(self) -> bool:
        """At most one value is ever chosen (P1)."""
        return all(
            v == w
            for b in Ballot
            for v in Value
            if self.chosen_at(b, v)
            for c in Ballot
            for w in Value
            if self.chosen_at(c, w)
        )

    @reachable
    def handed_on(self) -> bool:
        """A value can be chosen below the complete ballot."""
        return any(self.chosen_at(b, v) for b in Ballot if b < self.complete for v in Value)


MODELS = [
    Model(
        name="3 ballots of 1 acceptor",
        protocol=Vertical,
        sizes={Acceptor: 3, Ballot: 3, Value: 2},
        constants={"members": {(0, 1), (1, 2), (2, 3)}},
        expect=Holds(states=834, depth=14),
    ),
    Model(
        name="3 ballots of 2 acceptors",
        protocol=Vertical,
        sizes={Acceptor: 4, Ballot: 3, Value: 2},
        constants={"members": {(0, 1), (0, 2), (1, 2), (1, 3), (2, 3), (2, 4)}},
        slow=True,
        expect=Holds(states=29_986, depth=18),
    ),
]

COMPANIONS = {Vertical: {"proof": "ballotproof.proofs.paxos.vertical"}}
