"""Client sessions: each request takes effect exactly once (thesis, 6.3).

A client that gets no reply retries, so a command may appear in the log more than once. The state
machine remembers each session's responses, and answers a repeated request from that cache. Sessions
belong to the state machine rather than the protocol: they are replicated by being computed from the
log, and are part of every snapshot.

So they must depend on the log alone. A session is numbered by the index of the entry that opened
it. When there are too many, the least recently used one is closed, at the same entry on all
servers.

**Book** ``docs/book/12_sessions.md``. **Proof** ``proofs/impl/service``.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable
from operator import attrgetter
from typing import TypeVar, assert_never

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from ..core import ProtocolError
from .log import Command, Index

__all__ = [
    "Answered",
    "Close",
    "Closed",
    "Known",
    "Open",
    "Opened",
    "Operation",
    "Outcome",
    "Perform",
    "Session",
    "Sessions",
    "apply",
    "decode",
    "encode",
    "restored",
    "saved",
]

State = TypeVar("State")
"""The state of the application. In the proof, a sort stands for it."""
Response = bytes
"""The result of a command. In the proof, a sort stands for it."""
Machine = Callable[[State, Command], tuple[State, Response]]
"""The application. In the proof, an arbitrary table stands for it."""

_name = attrgetter("name")
"""In the proof, a contract stands for it."""


# --------------------------------------------------------------------------- what clients ask
class Open(Struct, frozen=True, tag=True):
    """Open a session. A client that retries may open two, and uses one of them."""


class Perform(Struct, frozen=True, tag=True):
    """Apply command number ``sequence`` of a session, counted from 1. The client has the responses
    to all commands before ``answered``, and will not ask for them again."""

    session: Index
    sequence: int
    answered: int
    command: Command


class Close(Struct, frozen=True, tag=True):
    """Close a session."""

    session: Index


Operation = Open | Perform | Close
"""The content of a log entry for a state machine with sessions."""


# -------------------------------------------------------------------------- what they are told
class Opened(Struct, frozen=True, tag=True):
    session: Index


class Answered(Struct, frozen=True, tag=True):
    """A command's response. If ``repeated``, it took effect earlier and this is the cached one."""

    response: Response
    repeated: bool


class Known(Struct, frozen=True, tag=True):
    """The client has already acknowledged this response. Nothing was done."""


class Closed(Struct, frozen=True, tag=True):
    """The session does not exist, or is now closed. Nothing was done for this request, but an
    earlier copy of it may have taken effect while the session was open."""


Outcome = Opened | Answered | Known | Closed


# ------------------------------------------------------------------------------------ the table
class Session(Struct, frozen=True):
    """An open session: the index of its last entry, the first sequence number whose response the
    client may lack, and the responses from that number on, in order."""

    name: Index
    used: Index
    answered: int = 1
    responses: tuple[tuple[int, Response], ...] = ()

    def place_of(self, sequence: int) -> int:
        """Return the position after the responses with lower numbers."""
        kept = self.responses
        return max((i + 1 for i in range(len(kept)) if kept[i][0] < sequence), default=0)


class Sessions(Struct, frozen=True):
    """The table of open sessions, sorted by name. Its capacity ``most`` must be the same on all
    servers.

    **Cost** A step copies the tuple of the sessions and the responses of one.
    """

    most: int = 1024
    open: tuple[Session, ...] = ()

    def find(self, name: Index) -> Session | None:
        place = bisect_left(self.open, name, key=_name)
        if place < len(self.open) and self.open[place].name == name:
            return self.open[place]
        return None

    def having(self, new: Session) -> Sessions:
        place = bisect_left(self.open, new.name, key=_name)
        return replace(self, open=(*self.open[:place], new, *self.open[place + 1 :]))

    def without(self, name: Index) -> Sessions:
        place = bisect_left(self.open, name, key=_name)
        if place < len(self.open) and self.open[place].name == name:
            return replace(self, open=self.open[:place] + self.open[place + 1 :])
        return self

    def least_recently_used(self) -> Index:
        oldest = min(x.used for x in self.open)
        return min(x.name for x in self.open if x.used == oldest)

    def opened(self, name: Index) -> Sessions:
        """Return the table with a new session, evicting the least recently used one if full."""
        table = self
        if len(table.open) >= self.most:
            table = table.without(table.least_recently_used())
        return replace(table, open=(*table.open, Session(name, name)))


def apply(
    table: Sessions,
    state: State,
    index: Index,
    operation: Operation,
    machine: Machine[State],
) -> tuple[Sessions, State, Outcome]:
    """Apply the entry at this index to the table and the state machine. ``machine`` must depend
    only on its arguments."""
    match operation:
        case Perform():
            session = table.find(operation.session)
            if session is None:
                return table, state, Closed()
            session = mark_used_and_drop_acknowledged(session, index, operation.answered)
            session, state, outcome = perform(session, state, operation, machine)
            return table.having(session), state, outcome
        case Open():
            return table.opened(index), state, Opened(index)
        case Close(name):
            return table.without(name), state, Closed()
        case _:
            assert_never(operation)


def perform(
    session: Session, state: State, asked: Perform, machine: Machine[State]
) -> tuple[Session, State, Outcome]:
    """Run a command, unless its response is acknowledged or cached."""
    if asked.sequence < session.answered:
        return session, state, Known()
    responses, place = session.responses, session.place_of(asked.sequence)
    if place < len(responses) and responses[place][0] == asked.sequence:
        return session, state, Answered(responses[place][1], repeated=True)
    state, response = run(machine, state, asked.command)
    responses = (*responses[:place], (asked.sequence, response), *responses[place:])
    return replace(session, responses=responses), state, Answered(response, repeated=False)


def run(machine: Machine[State], state: State, command: Command) -> tuple[State, Response]:
    """In the proof, a contract stands for it."""
    return machine(state, command)


def mark_used_and_drop_acknowledged(session: Session, index: Index, answered: int) -> Session:
    """Update a session for a new entry, and drop the responses that the client has acknowledged."""
    answered = max(answered, session.answered)
    kept = session.responses[session.place_of(answered) :]
    return Session(session.name, index, answered, kept)


# ---------------------------------------------------------------------------------- as bytes
_OPERATIONS: msgspec.msgpack.Decoder[Operation] = msgspec.msgpack.Decoder(Operation)
_TABLES: msgspec.msgpack.Decoder[Sessions] = msgspec.msgpack.Decoder(Sessions)


def encode(operation: Operation) -> Command:
    """Encode an operation as a command to propose."""
    return msgspec.msgpack.encode(operation)


def decode(command: Command) -> Operation:
    """Decode a proposed command. **Errors** ProtocolError if :func:`encode` did not make it."""
    try:
        return _OPERATIONS.decode(command)
    except msgspec.DecodeError as e:
        raise ProtocolError(f"this is not a session operation: {e}") from e


def saved(table: Sessions) -> bytes:
    """Encode the table for a snapshot. Equal tables give equal bytes."""
    return msgspec.msgpack.encode(table)


def restored(data: bytes) -> Sessions:
    """Decode the table from a snapshot. **Errors** ProtocolError if the data is not one."""
    try:
        return _TABLES.decode(data)
    except msgspec.DecodeError as e:
        raise ProtocolError(f"this is not a session table: {e}") from e
