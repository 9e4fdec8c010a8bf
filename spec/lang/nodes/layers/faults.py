"""Two further layers of the cluster model: a limit on restarts, and another network.

Each excludes behaviours that a host allows, so they serve searches and not proofs.
"""

# The base of these layers is known only when they are applied.
# mypy: disable-error-code="attr-defined, misc"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from typing import Any, TypeAlias

from ...network import Network
from ...protocol import Protocol, require
from ...values import Sort, record

# The parameters of the module.
Id: TypeAlias = Sort
Message: TypeAlias = Any
crash_limit = 0


class CrashLimit(Protocol):
    """All nodes together restart at most ``max_crashes`` times."""

    crashes: int

    max_crashes = crash_limit

    def init(self) -> None:
        super().init()
        self.crashes = 0

    def _crash(self, node: Id) -> None:
        require(self.crashes < self.max_crashes)
        self.crashes += 1
        super()._crash(node)


@record
class Envelope:
    source: Id
    dest: Id
    message: Message


class Channels(Protocol):
    """Messages travel in the network of the model, and ``sent`` stays empty."""

    network: Network[Envelope]

    def init(self) -> None:
        super().init()
        self.network = Network()

    def inbox(self, node: Id, sender: Id) -> frozenset[Message]:
        return frozenset(x.message for x in self.network if x.source == sender and x.dest == node)

    def send(self, node: Id, to: Id, message: Message) -> None:
        self.network.send(Envelope(node, to, message))

    def broadcast(self, node: Id, message: Message) -> None:
        for to in Id:
            self.send(node, to, message)

    def _on_message(self, node: Id, sender: Id, message: Message) -> None:
        self.network.receive(Envelope(sender, node, message))
        super()._on_message(node, sender, message)
