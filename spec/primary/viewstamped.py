"""Viewstamped Replication: primaries take turns, and each begins with the best log of a quorum.

**Problem** That of :mod:`..raft.replication`: replicas are to execute the same operations in the
same order, while some of them stop.

**Idea** Nobody is elected. The number of a *view* says who its primary is, and that replica may
have any log. In a view change a quorum stops taking part in the old view, and sends the new primary
its logs. The primary takes the one from the latest view, and of those the longest. It holds all
that is committed, since one of the senders stored it. Backups replace their logs with it as a
whole, so entries need no view numbers.

**Source** B. Liskov, J. Cowling, "Viewstamped Replication Revisited" (MIT-CSAIL-TR-2012-021, 2012),
sections 4.1 (normal operation), 4.2 (view changes) and 4.3 (recovery).

**Modelled** Messages are a set that only grows. A replica may begin a view change at any time. A
replica is *normal* once it has taken over the log of its current view.

**Left out** Clients and their table; telling backups what is committed; state transfer;
reconfiguration.

**Departs from the source** in recovery (:class:`RecoveringViewstamped`): the view number is on
disk. Without any disk the protocol is wrong (:mod:`..broken.vr_recovery_forgotten_dvc`).
"""

from __future__ import annotations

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
    assumption,
    fill,
    invariant,
    reachable,
    record,
    require,
    step_invariant,
)

# ------------------------------------------------------------------------------- constants


class Replica(Sort):
    """A member of the group."""


class View(TotalOrder):
    """A period with one primary. All replicas start in the first."""


class Operation(Sort):
    """What a client asks for."""


class Quorum(QuorumOf[Replica]):
    """f + 1 of 2f + 1 replicas."""


Log = tuple[Operation, ...]


@record
class Committed:
    """The primary of this view has committed an operation under this number."""

    view: View
    number: int
    operation: Operation


# -------------------------------------------------------------------------------- messages


@record
class Prepare:
    """The primary has given an operation a number, counting from 1."""

    view: View
    number: int
    operation: Operation


@record
class PrepareOk:
    """A backup has the log of the view up to this number."""

    view: View
    number: int
    replica: Replica


@record
class StartViewChange:
    """A replica has left all views below this one."""

    view: View
    replica: Replica


@record
class DoViewChange:
    """It sends the new primary its log, and says from which view that is."""

    view: View
    replica: Replica
    log: Log
    last_normal: View


@record
class StartView:
    """The new primary tells the log with which its view begins."""

    view: View
    log: Log


class Viewstamped(Protocol):
    """Normal operation and view changes."""

    primaries = Const[frozenset[tuple[View, Replica]]]()  # whose turn each view is
    max_log = Const[int]()  # no longer logs are explored; the protocol has no such limit

    view: Map[Replica, View]
    last_normal: Map[Replica, View]  # the latest view in which its status was normal
    log: Map[Replica, Log]
    sent: Set[Prepare | PrepareOk | StartViewChange | DoViewChange | StartView]
    committed: Set[Committed]  # history: what clients have been told

    @assumption
    def one_primary(self) -> bool:
        """A view has at most one primary."""
        return all(
            r == s
            for v in View
            for r in Replica
            for s in Replica
            if (v, r) in self.primaries and (v, s) in self.primaries
        )

    def init(self) -> None:
        self.view = fill(Replica, View.first())
        self.last_normal = fill(Replica, View.first())
        self.log = fill(Replica, ())
        self.sent = Set()
        self.committed = Set()

    def is_normal(self, r: Replica) -> bool:
        return self.last_normal[r] == self.view[r]

    def leads(self, r: Replica) -> bool:
        return self.is_normal(r) and (self.view[r], r) in self.primaries

    # -------------------------------------------------------------- normal operation (4.1)
    @action
    def request(self, p: Replica, o: Operation) -> None:
        """The primary appends an operation, and sends it to the backups."""
        require(self.leads(p) and len(self.log[p]) < self.max_log)
        self.log[p] = self.log[p] + (o,)
        self.sent.add(Prepare(self.view[p], len(self.log[p]), o))

    @action
    def prepare(self, r: Replica, m: Prepare) -> None:
        """A backup appends the next operation of its view."""
        require(m in self.sent)
        require(self.is_normal(r) and m.view == self.view[r] and m.number == len(self.log[r]) + 1)
        self.log[r] = self.log[r] + (m.operation,)
        self.sent.add(PrepareOk(m.view, m.number, r))

    @action
    def commit(self, p: Replica, q: Quorum, n: int) -> None:
        """What a quorum has in the primary's view is committed, whichever view it came from."""
        require(n in range(1, len(self.log[p]) + 1))
        require(self.leads(p))
        v = self.view[p]
        require(
            all(
                r == p
                or any(
                    m.view == v and m.replica == r and m.number >= n
                    for m in self.sent.of(PrepareOk)
                )
                for r in q
            )
        )
        self.committed.add(Committed(v, n, self.log[p][n - 1]))

    # ------------------------------------------------------------------ view changes (4.2)
    @action
    def start_view_change(self, r: Replica, v: View) -> None:
        """Leave the view, for a time-out or because another replica has."""
        require(v > self.view[r])
        self.view[r] = v
        self.sent.add(StartViewChange(v, r))

    @action
    def do_view_change(self, r: Replica, q: Quorum) -> None:
        """When a quorum has left, send the log to the new primary."""
        require(not self.is_normal(r))
        require(all(StartViewChange(self.view[r], s) in self.sent for s in q))
        self.sent.add(DoViewChange(self.view[r], r, self.log[r], self.last_normal[r]))

    @action
    def start_view(self, p: Replica, q: Quorum, best: DoViewChange) -> None:
        """The new primary has the logs of a quorum, its own among them, and takes the best."""
        require(best in self.sent)
        v = best.view
        require(self.view[p] == v and (v, p) in self.primaries and not self.is_normal(p))
        require(p in q and best.replica in q)
        require(
            all(
                any(
                    m.view == v and m.replica == r and self.as_good(best, m)
                    for m in self.sent.of(DoViewChange)
                )
                for r in q
            )
        )
        self.last_normal[p] = v
        self.log[p] = best.log
        self.sent.add(StartView(v, best.log))

    def as_good(self, m: DoViewChange, n: DoViewChange) -> bool:
        """The first log is from a later view, or from the same and at least as long."""
        return m.last_normal > n.last_normal or (
            m.last_normal == n.last_normal and len(m.log) >= len(n.log)
        )

    @action
    def enter_view(self, r: Replica, m: StartView) -> None:
        """A backup replaces its log with that of the new primary, once in each view."""
        require(m in self.sent)
        require(m.view >= self.view[r] and m.view > self.last_normal[r])
        self.view[r] = m.view
        self.last_normal[r] = m.view
        self.log[r] = m.log
        self.sent.add(PrepareOk(m.view, len(m.log), r))

    # -------------------------------------------------------------------------- properties
    @invariant
    def agreement(self) -> bool:
        """At most one operation is ever committed under a number (M1)."""
        return all(
            c.operation == d.operation
            for c in self.committed
            for d in self.committed
            if c.number == d.number
        )

    @invariant
    def committed_survive(self) -> bool:
        """What is committed in a view is in every log of a later view (R4)."""
        return all(
            0 < c.number <= len(self.log[r]) and self.log[r][c.number - 1] == c.operation
            for c in self.committed
            for r in Replica
            if self.last_normal[r] > c.view
        )

    @step_invariant
    def view_monotone(self, after: Viewstamped) -> bool:
        """A replica never goes back to an earlier view (VR1)."""
        return all(after.view[r] >= self.view[r] for r in Replica)

    @reachable
    def carried_over(self) -> bool:
        """An operation can be committed, and a later view begin."""
        return any(self.last_normal[r] > c.view for c in self.committed for r in Replica)


class RecoveringViewstamped(Viewstamped):
    """The same, with replicas that lose their logs."""

    @action
    def recover(self, r: Replica, q: Quorum, p: Replica) -> None:
        """4.3. A replica crashes and recovers in one step. It needs answers from a quorum of other
        replicas that are all normal, including the primary of the latest view among them. It takes
        over that primary's state."""
        require(r not in q and p in q and self.leads(p))
        require(all(self.is_normal(s) and self.view[s] <= self.view[p] for s in q))
        require(self.view[p] >= self.remembered_view(r))
        self.view[r] = self.view[p]
        self.last_normal[r] = self.view[p]
        self.log[r] = self.log[p]

    def remembered_view(self, r: Replica) -> View:
        """The view number that a recovering replica reads from its disk."""
        return self.view[r]


MODELS = [
    Model(
        name="2 replicas, 2 views, log 2",
        protocol=Viewstamped,
        sizes={Replica: 2, View: 2, Operation: 2},
        constants={"max_log": 2, "primaries": {(0, 1), (1, 2)}},
        expect=Holds(states=529, depth=15),
    ),
    Model(
        name="3 replicas, 3 views, log 1, recovery",
        protocol=RecoveringViewstamped,
        sizes={Replica: 3, View: 3, Operation: 2},
        constants={"max_log": 1, "primaries": {(0, 1), (1, 2), (2, 3)}},
        slow=True,
        expect=Holds(states=486_938, depth=25),
    ),
]

COMPANIONS = {Viewstamped: {"proof": "ballotproof.proofs.primary.viewstamped"}}
