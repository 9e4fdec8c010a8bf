"""The messages and log entries of Multi-Paxos.

**Book** ``docs/book/14_multi_paxos.md``. **Proof** ``proofs/impl/paxos/multi.py``.
"""

from __future__ import annotations

from typing import TypeVar

from msgspec import Struct

from ...core import Members
from ..ballot import Ballot

__all__ = [
    "Accept",
    "Accepted",
    "ApplicationState",
    "Chosen",
    "Command",
    "Entry",
    "Execute",
    "Groups",
    "Heartbeat",
    "Install",
    "Message",
    "Missing",
    "Noop",
    "Prepare",
    "Promise",
    "Reconfigure",
    "Refused",
    "Slot",
    "Snapshot",
    "Vote",
    "Votes",
    "by_slot",
]

Slot = int
"""A position in the log, counted from 1. Slot 0 comes before the first."""

Command = bytes
"""A client's command for the state machine, which is opaque to the protocol. In the proof, a sort
stands for it."""

ApplicationState = bytes
"""The state of the state machine, which is opaque too. In the proof, a contract stands for it."""

BLANK: ApplicationState = b""
"""In the proof, a contract stands for it."""

K = TypeVar("K")
V = TypeVar("V")

Table = tuple[tuple[K, V], ...]
"""An immutable dict: its items, sorted by key. It is read with ``dict()``. In the proof, a contract
stands for it."""

Groups = Table[Slot, Members]
"""Groups of servers, each by the first slot that it decides."""


def by_slot(values: dict[Slot, V]) -> Table[Slot, V]:
    """Freeze a dict into a table. In the proof, a contract stands for it."""
    return tuple(sorted(values.items()))


# -------------------------------------------------------------------------------- entries
class Execute(Struct, frozen=True, tag=True):
    """A command for the state machine."""

    command: Command


class Noop(Struct, frozen=True, tag=True):
    """An empty entry, which fills a gap below reported votes, or before a new group takes over."""


class Reconfigure(Struct, frozen=True, tag=True):
    """A new group, which decides the slots from ``window`` slots later on."""

    members: Members

    def __post_init__(self) -> None:
        if not self.members or len(set(self.members)) < len(self.members):
            raise ValueError("a group has at least one member, and each of them once")


Entry = Execute | Noop | Reconfigure
"""What a slot holds."""


class Vote(Struct, frozen=True):
    """A vote in one slot."""

    ballot: Ballot
    entry: Entry


Votes = Table[Slot, Vote]


class Snapshot(Struct, frozen=True):
    """The result of all slots up to ``through``: the application's opaque state, and the groups
    known by then."""

    through: Slot
    groups: Groups
    state: ApplicationState = BLANK


# ------------------------------------------------------------------------------- messages
class Prepare(Struct, frozen=True, tag=True):
    """Phase 1a: a leader asks for promises, and for the state of the slots from ``start`` on."""

    ballot: Ballot
    start: Slot


class Promise(Struct, frozen=True, tag=True):
    """Phase 1b: the sender promises to vote in no lower ballot.

    The slots up to ``through`` are chosen. ``chosen`` holds their entries, the last one for slot
    ``through``. ``votes`` are the votes in higher slots.
    """

    ballot: Ballot
    through: Slot
    chosen: tuple[Entry, ...]
    votes: Votes


class Accept(Struct, frozen=True, tag=True):
    """Phase 2a: a leader asks for votes in a slot. Its proposals up to ``through`` are chosen."""

    ballot: Ballot
    slot: Slot
    entry: Entry
    through: Slot


class Accepted(Struct, frozen=True, tag=True):
    """Phase 2b: the sender has voted for what the leader of the ballot proposed in the slot."""

    ballot: Ballot
    slot: Slot


class Refused(Struct, frozen=True, tag=True):
    """The sender has promised a higher ballot."""

    ballot: Ballot
    promised: Ballot


class Heartbeat(Struct, frozen=True, tag=True):
    """The leader of a ballot is alive, and its proposals up to slot ``through`` are chosen."""

    ballot: Ballot
    through: Slot


class Missing(Struct, frozen=True, tag=True, omit_defaults=True):
    """The sender asks what is chosen from slot ``start`` on. In a ``poll`` it also asks whether the
    receiver would follow it in a new ballot."""

    start: Slot
    poll: bool = False


class Chosen(Struct, frozen=True, tag=True, omit_defaults=True):
    """The entries chosen from slot ``start`` on. The sender knows all up to slot ``through``. With
    ``granted`` it has no entries, and says yes to a poll."""

    start: Slot
    entries: tuple[Entry, ...]
    through: Slot
    granted: bool = False


class Install(Struct, frozen=True, tag=True):
    """A snapshot, sent in place of chosen entries that have been compacted."""

    snapshot: Snapshot


Message = Prepare | Promise | Accept | Accepted | Refused | Heartbeat | Missing | Chosen | Install
"""What servers send to each other."""
