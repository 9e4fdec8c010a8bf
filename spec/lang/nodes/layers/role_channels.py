"""The layers that let one role use :class:`~.faults.Channels`.

A message that its recipient's role does not take is lost at once, or it would block its channel.
"""

# The bases of these layers are known only when they are applied.
# mypy: disable-error-code="attr-defined, misc, unreachable, redundant-expr"
# pyright: reportAttributeAccessIssue=false, reportUnnecessaryIsInstance=false

from __future__ import annotations

from typing import Any, TypeAlias

from ...protocol import Protocol
from ...values import Sort

# The parameters of the module, as in `roles`.
Id: TypeAlias = Sort
Message: TypeAlias = Any
Own: TypeAlias = Sort
own_senders: Any = None
own_messages: Any = None


class Recipient(Protocol):
    """A role with ``on_message``."""

    def _is_taken(self, node: Id, to: Id, message: Message) -> bool:
        if isinstance(to, Own):
            return isinstance(node, own_senders) and isinstance(message, own_messages)
        is_taken: bool = super()._is_taken(node, to, message)
        return is_taken

    def broadcast(self, node: Id, message: Message) -> None:
        for to in Own:
            self.send(node, to, message)
        super().broadcast(node, message)


class NoFurtherRecipient(Protocol):
    """Ends the chain of the layers :class:`Recipient`."""

    def _is_taken(self, node: Id, to: Id, message: Message) -> bool:
        return False

    def broadcast(self, node: Id, message: Message) -> None:
        pass

    def send(self, node: Id, to: Id, message: Message) -> None:
        if self._is_taken(node, to, message):
            super().send(node, to, message)
