"""Bracha's reliable broadcast: correct replicas deliver the same value, even if the sender lies.

**Problem** A faulty sender can give each replica a different value, and up to *f* faulty replicas
can confirm each of them.

**Idea** Each replica *echoes* one value. Only one value can collect more than (*n* + *f*) / 2
echoes, and a replica that sees them is *ready* for it. So is one that sees *f* + 1 replicas ready,
since one of those is correct. A replica delivers when 2 *f* + 1 are ready.

**Source** G. Bracha, "Asynchronous Byzantine Agreement Protocols", *Information and Computation*
75(2), 1987.

**Modelled** Channels are authenticated, and messages are a set that only grows. A faulty replica
counts as having sent every message. That covers all that it can do, because a further message never
disables a step.

**Left out** Liveness: that all correct replicas deliver once one does. `totality` says only that
enough correct replicas are then ready to make this possible.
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
    Sort,
    action,
    assumption,
    fill,
    invariant,
    reachable,
    record,
    require,
)


class Replica(Sort):
    """A process, correct or faulty."""


@record
class Echo:
    sender: Replica
    value: Value


@record
class Ready:
    sender: Replica
    value: Value


class Bracha(Protocol):
    """One broadcast by one sender."""

    f = Const[int]()  # the number of faults to tolerate
    faulty = Const[frozenset[Replica]]()
    sender = Const[Replica]()

    initial: Value | None  # what the sender has broadcast, if it is correct
    sent: Set[Echo | Ready]  # every message that a correct replica has sent
    delivered: Map[Replica, Value | None]

    @assumption
    def resilience(self) -> bool:
        """At most f of more than 3f replicas are faulty."""
        return len(Replica) > 3 * self.f and len(self.faulty) <= self.f

    def init(self) -> None:
        self.initial = None
        self.sent = Set()
        self.delivered = fill(Replica, None)

    def echoes(self, v: Value) -> int:
        return sum(1 for a in Replica if a in self.faulty or Echo(a, v) in self.sent)

    def readies(self, v: Value) -> int:
        return sum(1 for a in Replica if a in self.faulty or Ready(a, v) in self.sent)

    def has_echo_quorum(self, v: Value) -> bool:
        return 2 * self.echoes(v) > len(Replica) + self.f

    def is_supported(self, v: Value) -> bool:
        """A quorum has echoed v, or a correct replica must be among those that are ready for it."""
        return self.has_echo_quorum(v) or self.readies(v) >= self.f + 1

    def is_deliverable(self, v: Value) -> bool:
        return self.readies(v) >= 2 * self.f + 1

    # ----------------------------------------------------------------------------- actions
    @action
    def broadcast(self, v: Value) -> None:
        """Step 0. A correct sender sends one value to all."""
        require(self.sender not in self.faulty and self.initial is None)
        self.initial = v

    @action
    def echo(self, r: Replica, v: Value) -> None:
        """Step 1. Echo the first value that comes from the sender, or that the others support."""
        require(r not in self.faulty and not any(Echo(r, w) in self.sent for w in Value))
        require(self.sender in self.faulty or self.initial == v or self.is_supported(v))
        self.sent.add(Echo(r, v))

    @action
    def ready(self, r: Replica, v: Value) -> None:
        """Step 2. Announce readiness for a value that a quorum has echoed, or for which f + 1
        replicas are ready."""
        require(any(Echo(r, w) in self.sent for w in Value))
        require(not any(Ready(r, w) in self.sent for w in Value))
        require(self.is_supported(v))
        self.sent.add(Ready(r, v))

    @action
    def deliver(self, r: Replica, v: Value) -> None:
        """Step 3. Deliver once enough replicas are ready to convince all the others."""
        require(any(Ready(r, w) in self.sent for w in Value) and self.delivered[r] is None)
        require(self.is_deliverable(v))
        self.delivered[r] = v

    # -------------------------------------------------------------------------- properties
    def is_delivered(self, v: Value) -> bool:
        return any(self.delivered[r] == v for r in Replica)

    @invariant
    def agreement(self) -> bool:
        """Correct replicas deliver the same value."""
        return all(
            v == w for v in Value for w in Value if self.is_delivered(v) and self.is_delivered(w)
        )

    @invariant
    def integrity(self) -> bool:
        """If the sender is correct, only its value is delivered."""
        return self.sender in self.faulty or all(
            self.initial == v for v in Value if self.is_delivered(v)
        )

    @invariant
    def totality(self) -> bool:
        """Once a value is delivered, the correct replicas alone can make every replica ready."""
        return all(
            sum(1 for a in Replica if Ready(a, v) in self.sent) >= self.f + 1
            for v in Value
            if self.is_delivered(v)
        )

    @reachable
    def all_deliver(self) -> bool:
        """Every correct replica can deliver."""
        return all(r in self.faulty or self.delivered[r] is not None for r in Replica)


MODELS = [
    Model(
        name="4 replicas, faulty sender",
        protocol=Bracha,
        sizes={Replica: 4, Value: 2},
        constants={"f": 1, "faulty": {4}, "sender": 4},
        expect=Holds(states=247, depth=10),
    ),
    Model(
        name="4 replicas, correct sender",
        protocol=Bracha,
        sizes={Replica: 4, Value: 2},
        constants={"f": 1, "faulty": {4}, "sender": 1},
        expect=Holds(states=99, depth=11),
    ),
]

COMPANIONS = {Bracha: {"proof": "ballotproof.proofs.byzantine.bracha"}}
