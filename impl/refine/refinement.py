"""The interface of a refinement mapping from a cluster of real cores to a specification.

Each event of a server must correspond to one step of the specification, a sequence of steps, or
stuttering: an implementation may do several things at once, and things that the specification does
not model. This does not show that it does all it should, such as replying or making progress.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from ...spec.lang.model import Model
from ..core import NodeId
from .specification_oracle import Action

__all__ = [
    "CLIENTS",
    "CrashPoint",
    "Deviation",
    "Packet",
    "Refinement",
    "ServerInputEvent",
    "spec_messages_of_packet",
]

CLIENTS: NodeId = -1
"""The address of the clients. Messages to it are remembered like all others, but reach no
server."""


@dataclass(frozen=True, slots=True)
class Packet:
    """A message in flight."""

    sender: NodeId
    to: NodeId
    message: Any


@dataclass(frozen=True, slots=True)
class CrashPoint:
    """A server stops after ``effects`` effects of a step, and restarts."""

    effects: int


@dataclass(frozen=True, slots=True)
class ServerInputEvent:
    """A server received an input, and possibly crashed while handling it."""

    node: NodeId
    given: Any
    crash: CrashPoint | None = None

    def __str__(self) -> str:
        crash = "" if self.crash is None else f", and crashes after {self.crash.effects} effects"
        return f"{self.node} <- {self.given}{crash}"


class Refinement(Protocol):
    """A cluster together with its refinement mapping to the specification.

    ``inputs`` yields the external inputs other than messages: client requests and timeouts. They
    also bound a walk, and must depend only on the core's state.
    """

    nodes: tuple[NodeId, ...]
    crashes: int
    model: Model

    def blank(self) -> Any:
        """Return the disk of a server that has never run."""
        ...

    def written(self, disk: Any, record: Any) -> Any:
        """Return the disk after a record is persisted."""
        ...

    def recovered(self, node: NodeId, disk: Any) -> Any:
        """Return the core of a server that starts from this disk."""
        ...

    def step(self, core: Any, given: Any) -> tuple[Any, Sequence[Any]]:
        """Run the core's step function."""
        ...

    def inputs(self, core: Any) -> Iterable[Any]: ...

    def local(self, core: Any) -> Hashable:
        """Return the part of a server's state that the specification models."""
        ...

    def message(self, packet: Packet) -> Hashable:
        """Map a packet to a message of the specification, or to None if there is none."""
        ...

    def signs(self, packet: Packet) -> Iterable[Hashable]:
        """Yield what else a packet implies: elements of growing sets, and further messages."""
        ...

    def abstract(self, servers: Sequence[Any], messages: Iterable[Any]) -> Mapping[str, Any]:
        """Build the specification's state, field by field, from the results of ``local`` and
        ``message``.

        A server's entries must come from its own ``local``. The messages and signs are those of
        packets that were sent, or count as sent. This is called within the model's universe.
        """
        ...

    def explanations(
        self, event: ServerInputEvent, before: Any, after: Any, sent: frozenset[Any]
    ) -> Iterable[Sequence[Action]]:
        """Yield the sequences of specification steps that this event may be, the likeliest first.

        An empty sequence means stuttering. ``before`` and ``after`` are states of the
        specification, as objects, and ``sent`` holds the new messages and signs. This is called
        within the model's universe.
        """
        ...


def spec_messages_of_packet(refinement: Refinement, packet: Packet) -> Iterator[Any]:
    """Yield the specification's message for a packet, if any, and the packet's signs."""
    message = refinement.message(packet)
    if message is not None:
        yield message
    yield from refinement.signs(packet)


@dataclass(frozen=True, slots=True)
class Deviation:
    """A step of the implementation that the specification does not allow: the last of ``events``.

    ``claimed`` are the specification steps that come closest. ``refused`` is the first of them that
    is not enabled, and ``differences`` shows where their result differs from the implementation's
    state.
    """

    events: tuple[ServerInputEvent, ...]
    claimed: tuple[Action, ...]
    refused: Action | None
    differences: tuple[str, ...]

    def distance_from_spec_sort_key(self) -> tuple[bool, int]:
        """Rank how close the claimed steps come. A wrong result is closer than a disabled step, and
        a later disabled step is closer than an earlier one."""
        if self.refused is None:
            return False, len(self.differences)
        return True, len(self.claimed) - self.claimed.index(self.refused)

    def __str__(self) -> str:
        lines = [f"{i:>4}  {event}" for i, event in enumerate(self.events, 1)]
        if self.refused is not None:
            name, arguments = self.refused
            shown = ", ".join(map(str, arguments))
            lines.append(f"The specification cannot do {name}({shown}) here.")
        elif self.claimed:
            lines.append("The states differ (specification, then implementation):")
        else:
            lines.append("This matches no step of the specification, but changes its state:")
        return "\n".join([*lines, *(f"      {x}" for x in self.differences)])
