"""Non-blocking commit: whoever learns the decision passes it on before acting on it.

**Problem** In :mod:`.two_phase` a prepared manager may not give up when the transaction manager has
stopped: somebody else may have been told to commit.

**Idea** A manager that receives the decision forwards it to all the others, and only then obeys. So
if anybody has obeyed, the decision is on its way to everybody. Where delays are bounded, a manager
that has heard nothing for long enough knows that nobody has, and aborts.

**Source** Ö. Babaoğlu, S. Toueg, "Non-Blocking Atomic Commitment" (1993); the module ACP_NB of the
TLA+ examples.

**Modelled** Processes stop for good, and links lose nothing. A time-out is enabled only when the
transaction manager has stopped, and nobody that is alive was sent the decision.

**Left out** The messages by which the managers say yes or no, and recovery after a crash. Without
bounded delays there is no such time-out, and :mod:`.paxos_commit` is needed.
"""

from __future__ import annotations

from ..lang import (
    Holds,
    Map,
    Model,
    Protocol,
    Set,
    action,
    eventually,
    fill,
    invariant,
    reachable,
    require,
    weakly_fair,
)
from .transaction_commit import ResourceManager, Status
from .two_phase import Outcome


class NonBlocking(Protocol):
    """Two-phase commit whose decision is sent by uniform reliable broadcast."""

    status: Map[ResourceManager, Status]
    decision: Outcome | None  # of the transaction manager
    coordinating: bool  # it has not stopped
    stopped: Set[ResourceManager]
    told: Set[ResourceManager]  # to whom the decision was sent, by anybody
    forwarded: Map[ResourceManager, frozenset[ResourceManager]]  # to whom each has sent it

    def init(self) -> None:
        self.status = fill(ResourceManager, Status.WORKING)
        self.decision = None
        self.coordinating = True
        self.stopped = Set()
        self.told = Set()
        self.forwarded = fill(ResourceManager, frozenset[ResourceManager]())

    # ----------------------------------------------------------------------------- actions
    @action
    def answer(self, r: ResourceManager, yes: bool) -> None:
        """A manager prepares, or aborts."""
        require(r not in self.stopped and self.status[r] == Status.WORKING)
        self.status[r] = Status.PREPARED if yes else Status.ABORTED

    @action
    def decide(self, o: Outcome) -> None:
        """The transaction manager decides; to commit only if all are prepared."""
        require(self.coordinating and self.decision is None)
        require(
            o == Outcome.ABORT or all(self.status[r] == Status.PREPARED for r in ResourceManager)
        )
        self.decision = o

    @action
    def tell(self, r: ResourceManager) -> None:
        """The transaction manager sends the decision, to one resource manager at a time."""
        require(self.coordinating and self.decision is not None)
        self.told.add(r)

    @action
    def forward(self, r: ResourceManager, other: ResourceManager) -> None:
        """A resource manager that has received the decision passes it on to another."""
        require(r not in self.stopped and r in self.told and other != r)
        self.forwarded[r] = self.forwarded[r] | {other}
        self.told.add(other)

    @action
    def obey(self, r: ResourceManager) -> None:
        """A resource manager commits or aborts as decided, once it has forwarded the decision."""
        require(r not in self.stopped and r in self.told and self.has_forwarded(r))
        self.status[r] = Status.COMMITTED if self.decision == Outcome.COMMIT else Status.ABORTED

    def has_forwarded(self, r: ResourceManager) -> bool:
        return all(other == r or other in self.forwarded[r] for other in ResourceManager)

    @action
    def give_up(self, r: ResourceManager) -> None:
        """A resource manager times out and aborts, because no decision can arrive any more."""
        require(r not in self.stopped and not self.coordinating)
        require(all(other in self.stopped for other in self.told))
        self.status[r] = Status.ABORTED

    @action
    def stop(self, r: ResourceManager) -> None:
        """A resource manager stops."""
        self.stopped.add(r)

    @action
    def stop_coordinating(self) -> None:
        """The transaction manager stops."""
        self.coordinating = False

    # -------------------------------------------------------------------------- properties
    @invariant
    def agreement(self) -> bool:
        """No manager has committed while another has aborted, stopped or not (AC1)."""
        return not any(
            self.status[r] == Status.COMMITTED and self.status[s] == Status.ABORTED
            for r in ResourceManager
            for s in ResourceManager
        )

    @reachable
    def all_committed(self) -> bool:
        """The transaction can take effect everywhere."""
        return all(self.status[r] == Status.COMMITTED for r in ResourceManager)

    @eventually
    def settled(self, r: ResourceManager) -> bool:
        """Every manager that goes on commits or aborts, whoever else stops."""
        return r in self.stopped or self.status[r] in (Status.COMMITTED, Status.ABORTED)


THE_LIVING_GO_ON = [
    weakly_fair(NonBlocking.decide, NonBlocking.tell),
    weakly_fair(NonBlocking.forward, NonBlocking.obey, NonBlocking.give_up, each="r"),
]

MODELS = [
    Model(
        name="2 resource managers",
        protocol=NonBlocking,
        sizes={ResourceManager: 2},
        fairness=THE_LIVING_GO_ON,
        expect=Holds(states=688, depth=12),
    ),
    Model(
        name="3 resource managers",
        protocol=NonBlocking,
        sizes={ResourceManager: 3},
        fairness=THE_LIVING_GO_ON,
        slow=True,
        expect=Holds(states=37_364, depth=19),
    ),
]
