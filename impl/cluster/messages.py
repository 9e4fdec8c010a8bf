"""What the servers of a cluster tell each other: Raft's messages, each for a group, and what a
server asks of a leader on behalf of its clients. Any may be lost, repeated or late."""

from __future__ import annotations

from msgspec import Struct

from ..raft.messages import Message
from .spans import Span

__all__ = ["AskIndex", "Forward", "Letter", "Note", "Pulse", "TellIndex"]


class Forward(Struct, frozen=True, tag=True):
    """Propose this. There is no answer: who asks sees it in its own log, or asks again."""

    proposal: bytes


class AskIndex(Struct, frozen=True, tag=True):
    """Up to where must I have applied the log to read (thesis, 6.4)?"""

    name: int


class TellIndex(Struct, frozen=True, tag=True):
    name: int
    index: int


class Pulse(Struct, frozen=True, tag=True, omit_defaults=True):
    """A sign of life, with how many requests the sender has had since the last one, by the first
    key of their range. ``stopping``: hand it no leadership. ``sample``: the keys of a few."""

    traffic: dict[bytes, int]
    stopping: bool = False
    sample: list[Span] = []


Note = Message | Forward | AskIndex | TellIndex | Pulse
Letter = tuple[int, Note]
"""With the number of its group."""
