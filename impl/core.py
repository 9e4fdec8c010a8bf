"""The interface of a protocol core: a function from a state and an input to a state and effects.

A core does no I/O (the "sans-I/O" style). It contains no clock, socket, thread, random source or
logging. Every event arrives as an input, every action leaves as an effect, and nothing else passes
between a core and its host. The same core therefore runs unchanged in a simulator, a model checker
and a real host.

**The contract of a host**

1. The host passes one input at a time to ``step``, and carries out the effects in order. It may
   batch the effects of several steps, as long as it keeps that order.
2. Effects after a :class:`Persist` wait until the record is on stable storage: no later message may
   leave before then. If the write fails, the host stops. It does not retry, because the contents of
   the disk are unknown after a failed write.
3. A crash may occur between any two effects. The host then rebuilds the state from what was
   persisted, and from nothing else.
4. Messages may be lost, duplicated, delayed and reordered, but not corrupted: the host checks that
   a message is intact and comes from the sender that it names.
5. Setting a timer replaces the timer of the same name. A timer may fire late, but never early by
   the host's own clock, and a core must tolerate one that it no longer expects.
6. ``now`` is the host's clock, in whole ticks since an arbitrary moment. It never goes back while
   the host runs. A core that needs no clock does not read it.

All inputs and effects are immutable and compare by class and fields. They are msgspec structs
rather than dataclasses, because replacing one field of many is several times faster
(docs/decisions/cores.md), and a host can serialise them directly.
"""

from __future__ import annotations

from typing import Generic, TypeVar

from msgspec import Struct

__all__ = [
    "Deliver",
    "Members",
    "NodeId",
    "Persist",
    "ProtocolError",
    "Receive",
    "Send",
    "SetTimer",
    "TimerExpired",
    "send_to_all",
]

NodeId = int
"""The number by which all servers identify a server. In the proofs, a sort stands for it."""

Members = tuple[NodeId, ...]
"""The servers of a cluster, each once. In the proofs, a set stands for it."""


class ProtocolError(Exception):
    """A peer sent something that no correct peer can send. The server must stop, because its state
    contradicts what was agreed, or some server has lost stored data. In the proof, a failed
    assertion stands for it."""


Message = TypeVar("Message")
Message_co = TypeVar("Message_co", covariant=True)
Record_co = TypeVar("Record_co", covariant=True)
Timer_co = TypeVar("Timer_co", covariant=True)
Value_co = TypeVar("Value_co", covariant=True)


# ---------------------------------------------------------------------------------- inputs
class Receive(Struct, Generic[Message_co], frozen=True):
    """A message has arrived. **Units** ``now`` in ticks of the host's clock."""

    sender: NodeId
    message: Message_co
    now: int = 0


class TimerExpired(Struct, Generic[Timer_co], frozen=True):
    """A timer has fired. **Units** ``now`` in ticks of the host's clock."""

    timer: Timer_co
    now: int = 0


# --------------------------------------------------------------------------------- effects
class Persist(Struct, Generic[Record_co], frozen=True):
    """Write this record to stable storage atomically, before any later effect."""

    record: Record_co


class Send(Struct, Generic[Message_co], frozen=True):
    """Send a message; ``to`` may be the sender itself."""

    to: NodeId
    message: Message_co


class SetTimer(Struct, Generic[Timer_co], frozen=True):
    """Start a timer, with a duration that the host draws between ``least`` and ``most``.

    **Units** ticks, whose length is the host's choice.
    """

    timer: Timer_co
    least: int
    most: int


class Deliver(Struct, Generic[Value_co], frozen=True):
    """Deliver a value to the application. After a crash the same value may be delivered again."""

    value: Value_co


def send_to_all(
    members: Members, message: Message, but: NodeId | None = None
) -> tuple[Send[Message], ...]:
    """Send a message to every member, or to all but one. In the proof, a contract stands for it."""
    return tuple(Send(to, message) for to in members if to != but)
