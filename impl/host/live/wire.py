"""What is said over a connection, and how it becomes bytes.

A frame is the length of what follows, four bytes with the most significant first, and then one
value in MessagePack. Whoever opens a connection says first what for: a server says :class:`Hello`,
hears :class:`Welcome`, and from then on sends packets; a client sends calls and hears answers.

**Versions** Both say theirs in the greeting, and then speak the lower one. A field that one side
does not know is skipped by msgspec, and one that is missing has its default, so a greeting can
grow. Version 1 has no more than the sender and an empty welcome. Version 2 has beats
(:mod:`..transport.watchdog`), says which cluster it is (:mod:`..transport.cluster_identity`), and
why it refuses. Versions 3
and 4 are those of :mod:`..cluster.peers`.

Nothing that comes in is trusted to be well formed. What is not is :class:`MalformedFrame`, and
closes
the connection that it came over.
"""

from __future__ import annotations

from asyncio import StreamReader
from typing import Annotated, Literal

import msgspec
from msgspec import Meta, Struct

from ...raft.log import Entry
from ...raft.messages import AppendEntries, AppendReply, Message, RequestVote, VoteReply
from ..transport.frames import (
    ControlFrame,
    MalformedFrame,
    Natural,
    decode_payload,
    read_length_prefixed,
)

__all__ = [
    "NAME_BYTES",
    "NAME_LENGTH",
    "VALUE_BYTES",
    "VALUE_LENGTH",
    "Answer",
    "Call",
    "Frame",
    "Packet",
    "decode_frame",
    "read_frame",
]

NAME_BYTES, VALUE_BYTES = 1 << 10, 1 << 16
"""How long keys and values may be; an entry with them fits into a frame by far."""

NAME_LENGTH, VALUE_LENGTH = NAME_BYTES // 4, VALUE_BYTES // 4
"""In characters, of which none has more than four bytes in UTF-8."""

Key = Annotated[str, Meta(max_length=NAME_LENGTH)]
Value = Annotated[str, Meta(max_length=VALUE_LENGTH)]


class Packet(Struct, frozen=True, tag=True):
    """A message of one server to another. ``at`` is the logical clock of the sender: the receiver
    writes what it does with the message at a later time (L. Lamport, "Time, Clocks, and the
    Ordering of Events in a Distributed System", CACM 1978)."""

    at: Natural
    message: Message


class Call(Struct, frozen=True, tag=True, omit_defaults=True):
    """A client asks: the command ``number`` of ``client`` if it writes, so that it is done once
    however often it is asked for; a name for the answer if it reads."""

    client: Natural
    number: Natural
    name: Literal["read", "write"]
    key: Key
    value: Value | None = None
    cluster: str | None = None


class Answer(Struct, frozen=True, tag=True):
    """What came of a call; or nothing did, and ``refused`` says why: ``leader`` is then whom to
    ask, as far as is known."""

    number: Natural
    value: str | None = None
    refused: str | None = None
    leader: Natural | None = None


Frame = ControlFrame | Packet | Call | Answer

_decoder: msgspec.msgpack.Decoder[Frame] = msgspec.msgpack.Decoder(Frame)


async def read_frame(reader: StreamReader) -> Frame | None:
    """The next frame; None at the end of the stream.

    **Errors** MalformedFrame; OSError when the connection is lost.
    """
    data = await read_length_prefixed(reader)
    return None if data is None else decode_frame(data)


def decode_frame(data: bytes) -> Frame:
    """**Errors** MalformedFrame."""
    frame = decode_payload(_decoder, data)
    match frame:
        case Packet(_, message):
            validate_message(message)
        case Call(name="write", value=None):
            raise MalformedFrame("a call writes no value")
        case _:
            pass
    return frame


def validate_message(message: Message) -> None:
    """**Errors** MalformedFrame for what Figure 2 has not, and for numbers that count nothing."""
    numbers: tuple[int, ...]
    match message:
        case RequestVote(term, last_index, last_term, False):
            numbers = (term, last_index, last_term)
        case VoteReply(term, _):
            numbers = (term,)
        case AppendEntries(term, prev_index, prev_term, entries, commit, round_):
            numbers = (term, prev_index, prev_term, commit, round_)
            if len(entries) > 1:
                raise MalformedFrame("there are several entries in a message")
            for entry in entries:
                numbers += (validate_entry(entry),)
        case AppendReply(term, _, match_, None, round_, True):
            numbers = (term, match_, round_)
        case _:
            raise MalformedFrame(f"{type(message).__name__} is no message of Figure 2")
    if min(numbers) < 0:
        raise MalformedFrame(f"{type(message).__name__} with a number below zero")


def validate_entry(entry: Entry) -> int:
    """The term of an entry of Figure 2."""
    if not (entry.payload is None or isinstance(entry.payload, bytes)):
        raise MalformedFrame("an entry changes the membership")
    return entry.term
