"""In-sync replicas: Kafka's log, which waits for every member of a changing set of replicas.

**Problem** Majority quorums need three copies of the data to tolerate one failure. For large
amounts of data, two copies would be much cheaper.

**Idea** A controller, itself reliable, knows which replicas are *in sync*, and names one of them
the leader of an epoch. A record is committed when all of them have it; the *high watermark* says
how far that is. A replica that lags is dropped from the set, and comes back when it has caught up.
A follower of a new leader first deletes the records that this leader lacks. It finds them by
comparing the epochs in which the records were written.

**Source** Apache Kafka, KIP-101 (2016), which brought the epochs into the log.

**Modelled** A record is represented only by the epoch in which it was written. A fetch with its
answer is one step, and so is finding where two logs diverge. Everybody learns of a new epoch at
once.

**Left out** Leaders that do not know that they are replaced; electing a replica that is not in
sync; records that a crash loses.
"""

from __future__ import annotations

from ..lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    Set,
    Sort,
    TotalOrder,
    action,
    fill,
    invariant,
    reachable,
    require,
)


class Broker(Sort):
    """A replica of one partition."""


class Epoch(TotalOrder):
    """A period with one leader."""


class InSync(Protocol):
    """One partition."""

    max_log = Const[int]()  # no longer logs are explored; the protocol has no such limit

    epoch: Epoch
    leader: Broker
    in_sync: Set[Broker]
    following: Set[Broker]  # the leader, and who has cut its log to fit the leader's
    log: Map[Broker, tuple[Epoch, ...]]
    watermark: Map[Broker, int]
    acknowledged: tuple[Epoch, ...]  # history: what producers were told is written

    def init(self, first: Broker) -> None:
        self.epoch = Epoch.first()
        self.leader = first
        self.in_sync = Set(frozenset(b for b in Broker))
        self.following = Set(frozenset(b for b in Broker))
        self.log = fill(Broker, ())
        self.watermark = fill(Broker, 0)
        self.acknowledged = ()

    # ----------------------------------------------------------------------------- actions
    @action
    def produce(self) -> None:
        """The leader appends a record."""
        require(len(self.log[self.leader]) < self.max_log)
        self.log[self.leader] = self.log[self.leader] + (self.epoch,)

    @action
    def fetch(self, b: Broker) -> None:
        """A follower gets the next record, if there is one, and the leader's watermark."""
        require(b != self.leader and b in self.following)
        n = len(self.log[b])
        if n < len(self.log[self.leader]):
            self.log[b] = self.log[b] + (self.log[self.leader][n],)
        self.watermark[b] = min(self.watermark[self.leader], len(self.log[b]))

    @action
    def commit(self) -> None:
        """The leader raises its watermark over a record that all in sync have."""
        n = self.watermark[self.leader] + 1
        require(all(b in self.following and len(self.log[b]) >= n for b in self.in_sync))
        self.watermark[self.leader] = n
        if n > len(self.acknowledged):
            self.acknowledged = self.log[self.leader][:n]

    @action
    def drop(self, b: Broker) -> None:
        """Remove a slow follower from the set of in-sync replicas."""
        require(b != self.leader and b in self.in_sync)
        self.in_sync.discard(b)

    @action
    def readmit(self, b: Broker) -> None:
        """Add a follower that has caught up to the set of in-sync replicas."""
        require(b in self.following and len(self.log[b]) == len(self.log[self.leader]))
        self.in_sync.add(b)

    @action
    def reboot(self, b: Broker) -> None:
        """A follower restarts, so quickly that it stays in sync."""
        require(b != self.leader)
        self.following.discard(b)

    @action
    def elect(self, b: Broker, e: Epoch) -> None:
        """The controller names a leader: any replica that is in sync."""
        require(b in self.in_sync and e > self.epoch)
        self.epoch = e
        self.leader = b
        self.following = Set({b})

    @action
    def follow(self, b: Broker, n: int) -> None:
        """Cut the log after n records, and begin to fetch."""
        require(n in range(len(self.log[b]) + 1))
        require(b not in self.following and self.cuts_at(b, n))
        self.log[b] = self.log[b][:n]
        self.following.add(b)

    def cuts_at(self, b: Broker, n: int) -> bool:
        """The follower's log diverges from the leader's after n records."""
        mine, leaders = self.log[b], self.log[self.leader]
        return self.agree(mine, leaders, n) and not self.agree(mine, leaders, n + 1)

    def agree(self, one: tuple[Epoch, ...], other: tuple[Epoch, ...], n: int) -> bool:
        """Both logs have n records, and the same."""
        return n <= len(one) and n <= len(other) and all(one[i] == other[i] for i in range(n))

    # -------------------------------------------------------------------------- properties
    @invariant
    def nothing_lost(self) -> bool:
        """The leader has every record that was acknowledged (R4)."""
        return self.agree(self.acknowledged, self.log[self.leader], len(self.acknowledged))

    @reachable
    def outlives_epoch(self) -> bool:
        """A record can be acknowledged, and another leader come."""
        return any(e < self.epoch for e in self.acknowledged)


MODELS = [
    Model(
        name="2 brokers, 2 epochs, log 2",
        protocol=InSync,
        sizes={Broker: 2, Epoch: 2},
        constants={"max_log": 2},
        expect=Holds(states=672, depth=13),
    ),
    Model(
        name="3 brokers, 3 epochs, log 3",
        protocol=InSync,
        sizes={Broker: 3, Epoch: 3},
        constants={"max_log": 3},
        slow=True,
        expect=Holds(states=371_355, depth=25),
    ),
]
