"""Three-phase commit with termination by timeouts.

Bug: under a partition, a precommitted site commits while a waiting one aborts. Source: Skeen
and Stonebraker, "A Formal Model of Crash Recovery in a Distributed System" (1983).

Needs 2 nodes.
"""

from ballotproof import (
    Cluster,
    Durable,
    Holds,
    Model,
    Node,
    TotalOrder,
    invariant,
    record,
)


class Id(TotalOrder, prefix="n"): ...


@record
class Begin: ...


@record
class CanCommit: ...


@record
class Yes: ...


@record
class PreCommit: ...


@record
class Ack: ...


@record
class Commit: ...


Message = CanCommit | Yes | PreCommit | Ack | Commit


class ThreePhaseCommit(Node[Id, Message, bool]):
    state: Durable[str] = "idle"
    yes: frozenset[Id] = frozenset()
    acks: frozenset[Id] = frozenset()

    def on_request(self, request: Begin) -> None:
        if self.me == Id.first():
            self.broadcast(CanCommit())

    def on_timeout(self, timer: str) -> None:
        if self.state != "done":
            self.output(self.state == "precommitted")  # BUG: asks no quorum
            self.state = "done"

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, CanCommit) and self.state == "idle":
            self.state = "waiting"
            self.set_timer("silence")
            self.send(sender, Yes())
        elif isinstance(m, Yes) and self.state == "waiting":
            self.yes |= {sender}
            if len(self.yes) == len(Id):
                self.broadcast(PreCommit())
        elif isinstance(m, PreCommit) and self.state == "waiting":
            self.state = "precommitted"
            self.send(sender, Ack())
        elif isinstance(m, Ack):
            self.acks |= {sender}
            if len(self.acks) == len(Id):
                self.broadcast(Commit())
        elif isinstance(m, Commit) and self.state == "precommitted":
            self.state = "done"
            self.output(True)


class ThreePhaseCommitCluster(Cluster[ThreePhaseCommit]):
    @invariant
    def agreement(self) -> bool:
        return all(v == w for _, v in self.outputs for _, w in self.outputs)


MODELS = [
    Model(
        name="small",
        protocol=ThreePhaseCommitCluster,
        sizes={Id: 3},
        expect=Holds(),
    )
]
