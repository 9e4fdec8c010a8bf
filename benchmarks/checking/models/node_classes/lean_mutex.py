"""Ricart and Agrawala's mutual exclusion, in which a deferred request is answered when it arrives
again. The search was not tuned on it. `benchmarks/peers/stateright` has the same node."""

from ballotproof import Cluster, Model, Node, TotalOrder, invariant, record

TICKETS = 3


class Id(TotalOrder, prefix="n"):
    """A node."""


@record
class Enter:
    """Ask for the lock."""


@record
class Leave:
    """Release it."""


@record
class Ask:
    ticket: int


@record
class Allow:
    ticket: int


class Peer(Node[Id, Ask | Allow]):
    clock: int = 0
    ticket: int = 0
    allowed: frozenset[Id] = frozenset()

    def on_request(self, request: Enter | Leave) -> None:
        if isinstance(request, Enter):
            if self.ticket == 0 and self.clock < TICKETS:
                self.clock += 1
                self.ticket = self.clock
                self.allowed = frozenset({self.me})
                for to in Id:
                    if to != self.me:
                        self.send(to, Ask(self.ticket))
        elif len(self.allowed) == len(Id):
            self.ticket = 0
            self.allowed = frozenset()

    def on_message(self, sender: Id, message: Ask | Allow) -> None:
        if isinstance(message, Ask):
            self.clock = max(self.clock, message.ticket)
            if self.ticket == 0 or (message.ticket, sender) < (self.ticket, self.me):
                self.send(sender, Allow(message.ticket))
        elif message.ticket == self.ticket:
            self.allowed |= {sender}


class Mutex(Cluster[Peer]):
    restart = None  # type: ignore[assignment]  # no node restarts

    @invariant
    def exclusion(self) -> bool:
        return sum(1 for n in Id if len(self.nodes[n].allowed) == len(Id)) <= 1


MODELS = [Model(name="4 nodes", protocol=Mutex, sizes={Id: 4})]
