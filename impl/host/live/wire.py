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

from asyncio import IncompleteReadError, StreamReader
from typing import Annotated, Literal

import msgspec
from msgspec import Meta, Struct

from ...core import ProtocolError
from ...raft.log import Entry
from ...raft.messages import AppendEntries, AppendReply, Message, RequestVote, VoteReply

__all__ = [
    "FRAME_BYTES",
    "NAME_BYTES",
    "NAME_LENGTH",
    "VALUE_BYTES",
    "VALUE_LENGTH",
    "VERSION",
    "Answer",
    "Beat",
    "Call",
    "Frame",
    "Hello",
    "MalformedFrame",
    "Packet",
    "Refusal",
    "Welcome",
    "decode_frame",
    "encode_frame",
    "read_frame",
    "read_length_prefixed",
]

VERSION = 2

FRAME_BYTES = 1 << 20
"""No frame is longer."""

NAME_BYTES, VALUE_BYTES = 1 << 10, 1 << 16
"""How long keys and values may be; an entry with them fits into a frame by far."""

PREFIX_BYTES = 4

Natural = Annotated[int, Meta(ge=0, le=(1 << 63) - 1)]
NAME_LENGTH, VALUE_LENGTH = NAME_BYTES // 4, VALUE_BYTES // 4
"""In characters, of which none has more than four bytes in UTF-8."""

Key = Annotated[str, Meta(max_length=NAME_LENGTH)]
Value = Annotated[str, Meta(max_length=VALUE_LENGTH)]


class MalformedFrame(ProtocolError):
    """A peer sends what no peer of this version sends. Its connection is closed."""


class Hello(Struct, frozen=True, tag=True, omit_defaults=True):
    """I am this server; what follows are packets from it."""

    sender: Natural
    version: Natural = 1
    cluster: str | None = None


class Welcome(Struct, frozen=True, tag=True, omit_defaults=True):
    """Packets of this connection are heard from now on."""

    version: Natural = 1
    cluster: str | None = None


class Refusal(Struct, frozen=True, tag=True):
    """In the place of a welcome, or later: the connection ends, and this is why."""

    why: str


class Beat(Struct, frozen=True, tag=True, omit_defaults=True):
    """Somebody is here. Who has connected says it first, and hears it back."""

    cluster: str | None = None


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


Frame = Hello | Welcome | Refusal | Beat | Packet | Call | Answer

OTHERS = {
    b"\x16\x03": "TLS, and there is none here: --insecure on one side",
    b"\x15\x03": "TLS, and there is none here: --insecure on one side",
    b"GET ": "HTTP",
    b"HEAD": "HTTP",
    b"POST": "HTTP",
    b"HTTP": "HTTP",
    b"SSH-": "SSH",
}
"""What others begin with. Read as a length, each is far above what a frame may have."""

_encode = msgspec.msgpack.Encoder().encode
_decoder = msgspec.msgpack.Decoder(Frame)


def encode_frame(frame: Frame) -> bytes:
    """**Errors** ValueError if it is too long."""
    data = _encode(frame)
    if len(data) > FRAME_BYTES:
        raise ValueError(f"a frame of {len(data)} bytes; {FRAME_BYTES} are the most")
    return len(data).to_bytes(PREFIX_BYTES, "big") + data


async def read_frame(reader: StreamReader) -> Frame | None:
    """The next frame; None at the end of the stream.

    **Errors** MalformedFrame; OSError when the connection is lost.
    """
    data = await read_length_prefixed(reader, FRAME_BYTES)
    return None if data is None else decode_frame(data)


async def read_length_prefixed(reader: StreamReader, most: int) -> bytes | None:
    """The bytes of the next frame, of which there may be ``most``. **Errors** Likewise."""
    try:
        prefix = await reader.readexactly(PREFIX_BYTES)
    except IncompleteReadError as error:
        if error.partial:
            raise MalformedFrame("the stream ends within a frame") from None
        return None
    size = int.from_bytes(prefix, "big")
    if size > most:
        other = OTHERS.get(prefix) or OTHERS.get(prefix[:2])
        if other is not None:
            raise MalformedFrame(f"this is {other}")
        raise MalformedFrame(f"a frame of {size} bytes; {most} are the most")
    try:
        return await reader.readexactly(size)
    except IncompleteReadError:
        raise MalformedFrame("the stream ends within a frame") from None


def decode_frame(data: bytes) -> Frame:
    """**Errors** MalformedFrame."""
    try:
        frame: Frame = _decoder.decode(data)
    except (msgspec.DecodeError, ValueError, RecursionError) as error:
        raise MalformedFrame(f"this is no frame: {error}") from None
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
