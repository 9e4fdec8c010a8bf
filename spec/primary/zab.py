"""Zab: ZooKeeper's atomic broadcast, in which a new leader settles the past before it goes on.

**Problem** A primary broadcasts changes of its state, many at a time, and each makes sense only
after those before it. :mod:`..paxos.multi` decides slot by slot, and after a change of leader may
mix the proposals of two.

**Idea** Agree on whole histories. In *discovery* a quorum promises to follow a new epoch, and
reports its histories; the leader takes the one from the latest epoch, and of those the longest. In
*synchronisation* a quorum takes that history in the place of its own. Only then does *broadcast*
begin, which is two-phase commit by a quorum, without aborts.

**Source** F. Junqueira, B. Reed, M. Serafini, "Zab: High-Performance Broadcast for Primary-Backup
Systems" (DSN 2011); for who is sent what, the notes of Disalg-ICS-NJU/zookeeper-tla-spec.

**Modelled** Each epoch has at most one leader, whose state is kept under the epoch; its own process
is a follower like the others. A leader only appends, and its channels keep their order, so in
:class:`Zab` a follower takes what is next from the leader's history. :class:`ConnectedZab` has the
channels. A follower's state is on disk, and a process that crashes takes no step until a new epoch.

**Left out** Leader election, and how a leader finds a number for its epoch.
"""

from __future__ import annotations

from enum import Enum

from ..consensus import Value
from ..lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    QuorumOf,
    Set,
    Sort,
    TotalOrder,
    action,
    fill,
    invariant,
    reachable,
    record,
    require,
)

# ------------------------------------------------------------------------------- constants


class Follower(Sort):
    """A process."""


class Epoch(TotalOrder):
    """A period with at most one leader. The first has none."""


class Quorum(QuorumOf[Follower]):
    """Enough followers; any two quorums have one in common."""


class Phase(Enum):
    """How far the leader of an epoch has come."""

    DISCOVERY = 1
    SYNCHRONISATION = 2
    BROADCAST = 3


@record
class Transaction:
    """A change of state. Its zxid is its epoch with its place in the history."""

    epoch: Epoch
    value: Value


History = tuple[Transaction, ...]

# -------------------------------------------------------------------------------- messages


@record
class AckEpoch:
    """ACK-E: a follower has promised, and says which history it has, from which epoch."""

    epoch: Epoch
    follower: Follower
    current: Epoch
    history: History


@record
class AckLeader:
    """ACK-LD: it has taken the history of the new leader, which was so long."""

    epoch: Epoch
    follower: Follower
    length: int


class Zab(Protocol):
    """Discovery, synchronisation and broadcast."""

    max_log = Const[int]()  # no longer histories are explored; the protocol has no such limit

    # Of each follower
    promised: Map[Follower, Epoch]  # the last NEWEPOCH that it has acknowledged
    current: Map[Follower, Epoch]  # the last NEWLEADER
    history: Map[Follower, History]
    delivered: Map[Follower, History]

    # Of the leader of each epoch
    phase: Map[Epoch, Phase]
    proposed: Map[Epoch, History]  # its initial history, and what it has added
    initial: Map[Epoch, int]  # the length of the initial history
    committed: Map[Epoch, int]

    # What followers have sent
    sent: Set[AckEpoch | AckLeader]
    acknowledged: Map[tuple[Follower, Epoch], int]  # ACK: so much of the leader's history

    def init(self) -> None:
        self.promised = fill(Follower, Epoch.first())
        self.current = fill(Follower, Epoch.first())
        self.history = fill(Follower, ())
        self.delivered = fill(Follower, ())
        self.phase = fill(Epoch, Phase.DISCOVERY)
        self.proposed = fill(Epoch, ())
        self.initial = fill(Epoch, 0)
        self.committed = fill(Epoch, 0)
        self.sent = Set()
        self.acknowledged = fill((Follower, Epoch), 0)

    # ------------------------------------------------------------------ phase 1, discovery
    @action
    def promise(self, f: Follower, e: Epoch) -> None:
        """A follower receives NEWEPOCH. It promises to accept nothing more from earlier epochs, and
        reports its history."""
        require(e > self.promised[f])
        self.promised[f] = e
        self.sent.add(AckEpoch(e, f, self.current[f], self.history[f]))

    @action
    def select(self, q: Quorum, best: AckEpoch) -> None:
        """The best history of a quorum is the initial history of the epoch."""
        require(best in self.sent)
        e = best.epoch
        require(self.phase[e] == Phase.DISCOVERY and best.follower in q)
        require(
            all(
                any(
                    m.epoch == e and m.follower == f and self.as_good(best, m)
                    for m in self.sent.of(AckEpoch)
                )
                for f in q
            )
        )
        self.phase[e] = Phase.SYNCHRONISATION
        self.proposed[e] = best.history
        self.initial[e] = len(best.history)

    def as_good(self, m: AckEpoch, n: AckEpoch) -> bool:
        """The first history is from a later epoch, or from the same and at least as long."""
        return m.current > n.current or (
            m.current == n.current and len(m.history) >= len(n.history)
        )

    # ------------------------------------------------------------ phase 2, synchronisation
    @action
    def synchronise(self, f: Follower, e: Epoch, n: int) -> None:
        """NEWLEADER. Store the epoch and its history, in one write. A follower that joins late is
        sent what has been proposed meanwhile, too."""
        require(n in range(self.initial[e], len(self.proposed[e]) + 1))
        require(self.promised[f] == e and self.current[f] < e and self.phase[e] != Phase.DISCOVERY)
        self.current[f] = e
        self.history[f] = self.proposed[e][:n]
        self.acknowledged[f, e] = n
        self.sent.add(AckLeader(e, f, n))

    @action
    def establish(self, e: Epoch, q: Quorum) -> None:
        """COMMIT-LD. A quorum has the initial history, so all of it is committed."""
        require(self.phase[e] == Phase.SYNCHRONISATION)
        require(
            all(any(m.epoch == e and m.follower == f for m in self.sent.of(AckLeader)) for f in q)
        )
        self.phase[e] = Phase.BROADCAST
        self.committed[e] = self.initial[e]

    # ------------------------------------------------------------------ phase 3, broadcast
    @action
    def propose(self, e: Epoch, v: Value) -> None:
        """PROPOSE. The leader need not wait for earlier proposals."""
        require(self.phase[e] == Phase.BROADCAST and len(self.proposed[e]) < self.max_log)
        self.proposed[e] = self.proposed[e] + (Transaction(e, v),)

    @action
    def accept(self, f: Follower) -> None:
        """A follower stores the next proposal of its leader, and acknowledges it."""
        e, n = self.current[f], len(self.history[f])
        require(self.promised[f] == e and n < len(self.proposed[e]))
        self.history[f] = self.history[f] + (self.proposed[e][n],)
        self.acknowledged[f, e] = n + 1

    @action
    def commit(self, e: Epoch, q: Quorum) -> None:
        """COMMIT. A quorum has acknowledged the next proposal."""
        require(self.phase[e] == Phase.BROADCAST)
        require(all(self.acknowledged[f, e] > self.committed[e] for f in q))
        self.committed[e] += 1

    @action
    def deliver(self, f: Follower) -> None:
        """A follower delivers the next transaction of its history, when told that it may."""
        n = len(self.delivered[f])
        require(n < self.known_committed(f) and n < len(self.history[f]))
        self.delivered[f] = self.delivered[f] + (self.history[f][n],)

    def known_committed(self, f: Follower) -> int:
        return self.committed[self.current[f]]

    # -------------------------------------------------------------------------- properties
    def agree(self, one: History, other: History, n: int) -> bool:
        """Both histories have n transactions, and the same."""
        return n <= len(one) and n <= len(other) and all(one[i] == other[i] for i in range(n))

    @invariant
    def primary_integrity(self) -> bool:
        """A leader begins with all that earlier epochs have committed, or ever will (ZB1)."""
        return all(
            self.committed[d] <= self.initial[e]
            and self.agree(self.proposed[d], self.proposed[e], self.committed[d])
            for e in Epoch
            if self.phase[e] != Phase.DISCOVERY
            for d in Epoch
            if d < e
        )

    @invariant
    def total_order(self) -> bool:
        """Of what two followers have delivered, one is a prefix of the other (ZB3)."""
        return all(
            self.delivered[f][i] == self.delivered[g][i]
            for f in Follower
            for g in Follower
            for i in range(len(self.delivered[f]))
            if i < len(self.delivered[g])
        )

    @reachable
    def delivered_by_all(self) -> bool:
        """Everybody can deliver something."""
        return all(len(self.delivered[f]) > 0 for f in Follower)


# --------------------------------------------------------------------------- with channels


class Kind(Enum):
    """What a leader sends."""

    NEW_LEADER = 1
    COMMIT_LEADER = 2
    PROPOSE = 3
    COMMIT = 4


@record
class Packet:
    """A message of a leader, about the place in its history that a zxid names."""

    kind: Kind
    zxid: int


class ConnectedZab(Zab):
    """Zab with a queue from the leader to each follower. Who is sent what matters for followers
    that join while the leader broadcasts."""

    inbox: Map[Follower, tuple[Packet, ...]]
    invited: Set[Follower]  # was sent NEWLEADER by its present leader
    admitted: Set[Follower]  # and COMMIT-LD
    told: Map[Follower, int]  # up to where that leader has told it to deliver

    def init(self) -> None:
        super().init()
        self.inbox = fill(Follower, ())
        self.invited = Set()
        self.admitted = Set()
        self.told = fill(Follower, 0)

    def broadcast(self, to: frozenset[Follower], m: Packet) -> None:
        self.inbox = Map({f: self.inbox[f] + (m,) if f in to else self.inbox[f] for f in Follower})

    def take(self, f: Follower, m: Packet) -> None:
        """The next packet for f is this one."""
        require(len(self.inbox[f]) > 0 and self.inbox[f][0] == m)
        self.inbox[f] = self.inbox[f][1:]

    @action
    def promise(self, f: Follower, e: Epoch) -> None:
        """A follower that joins a new epoch also opens a new connection, with an empty queue."""
        super().promise(f, e)
        self.inbox[f] = ()
        self.invited.discard(f)
        self.admitted.discard(f)
        self.told[f] = 0

    @action
    def invite(self, f: Follower) -> None:
        """The leader answers ACK-E with NEWLEADER."""
        e = self.promised[f]
        require(self.phase[e] != Phase.DISCOVERY and f not in self.invited)
        self.invited.add(f)
        self.inbox[f] = self.inbox[f] + (Packet(Kind.NEW_LEADER, len(self.proposed[e])),)

    @action
    def synchronise(self, f: Follower, e: Epoch, n: int) -> None:
        super().synchronise(f, e, n)
        self.take(f, Packet(Kind.NEW_LEADER, n))

    @action
    def admit(self, m: AckLeader) -> None:
        """An established leader answers ACK-LD with COMMIT-LD."""
        require(m in self.sent)
        f = m.follower
        require(self.phase[m.epoch] == Phase.BROADCAST)
        require(self.promised[f] == m.epoch and f not in self.admitted)
        self.admitted.add(f)
        self.inbox[f] = self.inbox[f] + (Packet(Kind.COMMIT_LEADER, self.admitted_at(m)),)

    def admitted_at(self, m: AckLeader) -> int:
        """COMMIT-LD names what is committed now, however long the follower has taken."""
        return self.committed[m.epoch]

    @action
    def propose(self, e: Epoch, v: Value) -> None:
        super().propose(e, v)
        to = frozenset(f for f in Follower if self.promised[f] == e and self.gets_proposals(f))
        self.broadcast(to, Packet(Kind.PROPOSE, len(self.proposed[e])))

    def gets_proposals(self, f: Follower) -> bool:
        """A follower gets proposals from the moment that it is sent NEWLEADER, even before it
        answers, because that message lacks all later proposals."""
        return f in self.invited

    @action
    def accept(self, f: Follower) -> None:
        super().accept(f)
        self.take(f, Packet(Kind.PROPOSE, len(self.history[f])))

    @action
    def commit(self, e: Epoch, q: Quorum) -> None:
        super().commit(e, q)
        to = frozenset(f for f in self.admitted if self.promised[f] == e)
        self.broadcast(to, Packet(Kind.COMMIT, self.committed[e]))

    @action
    def learn(self, f: Follower) -> None:
        """A follower receives COMMIT-LD or COMMIT."""
        require(len(self.inbox[f]) > 0)
        m = self.inbox[f][0]
        require(m.kind in (Kind.COMMIT_LEADER, Kind.COMMIT))
        self.take(f, m)
        self.told[f] = m.zxid

    def known_committed(self, f: Follower) -> int:
        return self.told[f]

    @invariant
    def commits_known(self) -> bool:
        """No follower is told to commit a transaction that it does not have (ZB4)."""
        return all(self.told[f] <= len(self.history[f]) for f in Follower)

    @invariant
    def commits_in_order(self) -> bool:
        """A COMMIT is for the first transaction that its receiver has not committed (ZB4)."""
        return all(
            self.inbox[f][0].zxid == self.told[f] + 1
            for f in Follower
            if len(self.inbox[f]) > 0 and self.inbox[f][0].kind == Kind.COMMIT
        )


# Epochs are counted without the first.
MODELS = [
    Model(
        name="2 followers, 2 epochs, history 2",
        protocol=Zab,
        sizes={Follower: 2, Epoch: 3, Value: 1},
        constants={"max_log": 2},
        expect=Holds(states=1_194, depth=27),
    ),
    Model(
        name="3 followers, 3 epochs, history 1",
        protocol=Zab,
        sizes={Follower: 3, Epoch: 4, Value: 1},
        constants={"max_log": 1},
        slow=True,
        expect=Holds(states=1_099_404, depth=37),
    ),
    Model(
        name="with channels, 3 followers, 1 epoch, history 2",
        protocol=ConnectedZab,
        sizes={Follower: 3, Epoch: 2, Value: 1},
        constants={"max_log": 2},
        slow=True,
        expect=Holds(states=81_398, depth=34),
    ),
    Model(
        name="with channels, 3 followers, 2 epochs, history 1",
        protocol=ConnectedZab,
        sizes={Follower: 3, Epoch: 3, Value: 1},
        constants={"max_log": 1},
        slow=True,
        expect=Holds(states=330_895, depth=40),
    ),
]

COMPANIONS = {Zab: {"proof": "ballotproof.proofs.primary.zab"}}
