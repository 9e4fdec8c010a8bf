"""A FIFO network between roles, in place of :class:`~.faults.Channels`.

The queues of a network are a map whose keys have one sort each. So each pair of roles gets an
instance of this module, in which ``own_network`` and ``Envelope`` are named after the pair.
"""

# The bases of these layers are known only when they are applied.
# mypy: disable-error-code="misc, unreachable, redundant-expr"
# pyright: reportAttributeAccessIssue=false, reportUnnecessaryIsInstance=false

from __future__ import annotations

from typing import Any, TypeAlias

from ...network import Network
from ...protocol import Protocol
from ...values import Sort, record

# The parameters of the module.
Id: TypeAlias = Sort
Message: TypeAlias = Any
Source: TypeAlias = Sort
Dest: TypeAlias = Sort


@record
class Envelope:
    source: Source
    dest: Dest
    message: Message


class Route(Protocol):
    """The queues from one role to another. It passes other messages on to the next layer."""

    own_network: Network[Envelope]

    def init(self) -> None:
        super().init()
        self.own_network = Network()

    def inbox(self, node: Id, sender: Id) -> frozenset[Message]:
        if isinstance(sender, Source) and isinstance(node, Dest):
            return frozenset(
                x.message for x in self.own_network if x.source == sender and x.dest == node
            )
        return super().inbox(node, sender)

    def send(self, node: Id, to: Id, message: Message) -> None:
        if isinstance(node, Source) and isinstance(to, Dest):
            self.own_network.send(Envelope(node, to, message))
        else:
            super().send(node, to, message)

    def _on_message(self, node: Id, sender: Id, message: Message) -> None:
        if isinstance(sender, Source) and isinstance(node, Dest):
            self.own_network.receive(Envelope(sender, node, message))
        super()._on_message(node, sender, message)
