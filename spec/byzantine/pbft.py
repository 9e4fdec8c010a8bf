"""PBFT: agreement on one request among replicas that may lie, through changes of the primary.

**Problem** A faulty primary can assign one sequence number to several requests. When it is
replaced, its successor must not undo a request that some replica has executed.

**Idea** A replica *prepares* one request in a view, and the prepares of a quorum are a
*certificate* for it. A replica that has a certificate sends *commit*, and the commits of a quorum
decide. By then every quorum has a correct member with a certificate. A new primary must show the
view changes of a quorum, and propose the request of the highest certificate among them.

**Source** M. Castro, B. Liskov, "Practical Byzantine Fault Tolerance" (OSDI 1999), sections 4.2 and
4.4.

**Modelled** One sequence number. Every primary may be faulty, so a replica may be offered any
request that passes its own check; a pre-prepare counts as the primary's prepare. A faulty replica
counts as having sent every message, as in :mod:`.bracha`, but cannot forge signatures. A quorum has
*n* - *f* replicas, which is the paper's 2 *f* + 1 for *n* = 3 *f* + 1.

**Left out** Clients, checkpoints, timers and liveness.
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
    TotalOrder,
    action,
    assumption,
    fill,
    invariant,
    reachable,
    record,
    require,
)
from .bracha import Replica


class View(TotalOrder):
    """A period with one primary."""


@record
class Prepare:
    sender: Replica
    view: View
    value: Value


@record
class Commit:
    sender: Replica
    view: View
    value: Value


@record
class ViewChange:
    sender: Replica
    view: View
    prepared_in: View | None  # the view of the sender's latest certificate


class Pbft(Protocol):
    """The correct replicas, for one sequence number."""

    f = Const[int]()  # the number of faults to tolerate
    faulty = Const[frozenset[Replica]]()

    view: Map[Replica, View]
    prepared_in: Map[Replica, View | None]  # the view of the replica's latest certificate
    sent: Set[Prepare | Commit | ViewChange]  # every message that a correct replica has sent
    executed: Set[Value]  # the requests that some correct replica has executed

    @assumption
    def resilience(self) -> bool:
        """At most f of more than 3f replicas are faulty."""
        return len(Replica) > 3 * self.f and len(self.faulty) <= self.f

    def init(self) -> None:
        self.view = fill(Replica, View.first())
        self.prepared_in = fill(Replica, None)
        self.sent = Set()
        self.executed = Set()

    def is_quorum(self, correct: frozenset[Replica]) -> bool:
        """Together with the faulty replicas, these are at least n - f."""
        return len(correct | self.faulty) >= len(Replica) - self.f

    def prepared(self, w: View, v: Value) -> bool:
        """There is a certificate for v in view w."""
        return self.is_quorum(frozenset(a for a in Replica if Prepare(a, w, v) in self.sent))

    def committed(self, w: View, v: Value) -> bool:
        return self.is_quorum(frozenset(a for a in Replica if Commit(a, w, v) in self.sent))

    def reporters(self, w: View, highest: View | None) -> frozenset[Replica]:
        """The replicas that have moved to view w with no certificate above the view `highest`."""
        return frozenset(
            m.sender
            for m in self.sent.of(ViewChange)
            if m.view == w
            and (m.prepared_in is None or (highest is not None and m.prepared_in <= highest))
        )

    def has_view_changes(self, w: View, highest: View | None) -> bool:
        return self.is_quorum(self.reporters(w, highest))

    # ----------------------------------------------------------------------------- actions
    @action
    def prepare(self, r: Replica, w: View, v: Value, highest: View | None) -> None:
        """Accept one pre-prepare in a view. After the first view it comes in a new-view message,
        whose highest certificate, if it has one, is of the view `highest` and must be for v."""
        require(r not in self.faulty and w >= self.view[r])
        require(not any(Prepare(r, w, x) in self.sent for x in Value))
        require(w == View.first() or self.has_view_changes(w, highest))
        require(highest is None or (highest < w and self.prepared(highest, v)))
        self.view[r] = w
        self.sent.add(Prepare(r, w, v))

    @action
    def commit(self, r: Replica, v: Value) -> None:
        """Keep a certificate of the current view, and tell the others."""
        w = self.view[r]
        require(Prepare(r, w, v) in self.sent and self.prepared(w, v))
        self.prepared_in[r] = w
        self.sent.add(Commit(r, w, v))

    @action
    def execute(self, w: View, v: Value) -> None:
        """A replica sees the commits of a quorum."""
        require(self.committed(w, v))
        self.executed.add(v)

    @action
    def change_view(self, r: Replica, w: View) -> None:
        """Suspect the primary: leave the view for good, and pass on the latest certificate."""
        require(r not in self.faulty and w > self.view[r])
        self.view[r] = w
        self.sent.add(ViewChange(r, w, self.prepared_in[r]))

    # -------------------------------------------------------------------------- properties
    @invariant
    def agreement(self) -> bool:
        """Correct replicas execute the same request."""
        return len(self.executed) <= 1

    @reachable
    def committed_in_every_view(self) -> bool:
        """A request can be carried into each new view."""
        return any(all(self.committed(w, v) for w in View) for v in Value)


MODELS = [
    Model(
        name="4 replicas, 2 views",
        protocol=Pbft,
        sizes={Replica: 4, View: 2, Value: 2},
        constants={"f": 1, "faulty": {4}},
        expect=Holds(states=22_384, depth=17),
    ),
    Model(
        name="4 replicas, 1 view",
        protocol=Pbft,
        sizes={Replica: 4, View: 1, Value: 2},
        constants={"f": 1, "faulty": {4}},
        expect=Holds(states=97, depth=8),
    ),
]

COMPANIONS = {Pbft: {"proof": "ballotproof.proofs.byzantine.pbft"}}
