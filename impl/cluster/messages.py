"""The messages between servers: Raft's messages for each group, and a server's requests to a leader
on behalf of its clients. Any of them may be lost, duplicated or delayed."""

from __future__ import annotations

from msgspec import Struct

from ..raft.messages import Message, PreVoteReply
from .divergence import CommittedLogSummary
from .durable_state import LogPosition
from .spans import Span

__all__ = ["AskIndex", "Forward", "Letter", "Note", "Pulse", "TellIndex", "is_removal_notice"]


class Forward(Struct, frozen=True, tag=True):
    """Forward a proposal to the leader. There is no reply: the sender sees it in its log, or
    retries."""

    proposal: bytes


class AskIndex(Struct, frozen=True, tag=True):
    """Ask the leader for a read index, up to which the log must be applied (thesis, 6.4)."""

    name: int


class TellIndex(Struct, frozen=True, tag=True):
    """The leader's reply to :class:`AskIndex`."""

    name: int
    index: int


class Pulse(Struct, frozen=True, tag=True, omit_defaults=True):
    """A heartbeat between servers.

    ``traffic`` counts the sender's requests since its last pulse, by the first key of their range,
    and ``sample`` holds the keys of a few. A sender that is ``stopping`` must not be given a
    leadership. ``stored`` holds, for each group, the term and the commit index that the sender's
    disk has reached (:mod:`.stale_disk_detection`). ``histories`` is sent first on each connection,
    and then once per election timeout (:mod:`.divergence`). ``attachment`` is for the node's
    :class:`~.node.PulseListener`; a pulse that ``is_extra`` is sent only for that. Any other
    announces the sender's ``election_ms`` (:mod:`.lease_guard`), and shows its :mod:`.roster`.
    """

    traffic: dict[bytes, int]
    stopping: bool = False
    sample: list[Span] = []
    stored: dict[int, LogPosition] = {}
    histories: dict[int, CommittedLogSummary] = {}
    attachment: bytes = b""
    is_extra: bool = False
    election_ms: int = 0
    roster: tuple[str, ...] = ()
    has_met: bool = False


Note = Message | Forward | AskIndex | TellIndex | Pulse
Letter = tuple[int, Note]
"""A message with the number of its group."""


def is_removal_notice(m: Note) -> bool:
    """Whether a message of the Raft core only tells a server that it was removed.

    It changes nothing but the receiver's answer to ``may_stop``, so the specification has no step
    for it. A node does not send it, because its peers learn of removals from the directory.
    """
    return isinstance(m, PreVoteReply) and m.removed_by > 0 and (m.term, m.granted) == (0, False)
