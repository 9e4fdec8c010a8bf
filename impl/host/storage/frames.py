"""How records stand in a file: in frames, each with a checksum.

A frame is *kind, number, count, before, length, checksum, payload*: four letters, then numbers in
big-endian order. ``before`` is the checksum of the frame before it, so that a frame that was left
over from another time fits nowhere. ``checksum`` covers all the rest: a CRC of 32 bits (zlib's),
which notices every burst of up to 32 bits, and lets one in 2**32 of all other changes pass.
"""

from __future__ import annotations

import struct
import zlib
from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct

from .failures import StorageFailure

__all__ = [
    "HEADER_BYTES",
    "Frame",
    "decode_frame_at",
    "decode_records",
    "encode_frame",
    "encode_frame_in_pieces",
    "find_frames_after",
    "has_header_prefix",
    "is_torn_write_of",
]  # fmt: skip

HEADER = struct.Struct(">4sQIIII")
HEADER_BYTES = HEADER.size
LENGTH = struct.Struct(">I")
MOST_BYTES = (1 << 32) - 1


class Frame(Struct, frozen=True):
    """``number`` and ``count`` are of the records in it, ``end`` is the offset behind it."""

    kind: bytes
    number: int
    count: int
    before: int
    checksum: int
    payload: bytes
    end: int


def encode_frame(
    kind: bytes, number: int, records: Sequence[bytes], before: int = 0
) -> tuple[bytes, int]:
    """A frame with these records, as bytes, and its checksum.

    **Errors** StorageFailure if they are too long for the four bytes that say so.
    """
    parts: list[bytes] = []
    for record in records:
        parts += _encode_length(record), record
    head, checksum = _encode_header(kind, number, before, parts)
    return b"".join([head, *parts]), checksum


def encode_frame_in_pieces(
    kind: bytes, number: int, record: bytes, piece_bytes: int
) -> Iterator[bytes]:
    """The frame of one record, without a copy of the whole. **Errors** Likewise."""
    length = _encode_length(record)
    yield _encode_header(kind, number, 0, [length, record])[0] + length + record[:piece_bytes]
    for at in range(piece_bytes, len(record), piece_bytes):
        yield record[at : at + piece_bytes]


def _encode_length(record: bytes) -> bytes:
    return LENGTH.pack(min(len(record), MOST_BYTES))  # a longer one is refused with its frame


def _encode_header(kind: bytes, number: int, before: int, parts: list[bytes]) -> tuple[bytes, int]:
    """``parts`` are lengths and records by turns."""
    size, count = sum(map(len, parts)), len(parts) // 2
    if size > MOST_BYTES:
        raise StorageFailure(
            f"{size:,} bytes are to be stored at once; {MOST_BYTES:,} are the most"
        )
    checksum = zlib.crc32(HEADER.pack(kind, number, count, before, size, 0))
    for part in parts:
        checksum = zlib.crc32(part, checksum)
    return HEADER.pack(kind, number, count, before, size, checksum), checksum


def decode_frame_at(data: bytes, offset: int, kind: bytes) -> Frame | None:
    """The whole, undamaged frame of this kind that begins here, if there is one."""
    if offset + HEADER_BYTES > len(data):
        return None
    found, number, count, before, length, checksum = HEADER.unpack_from(data, offset)
    end = offset + HEADER_BYTES + length
    if found != kind or end > len(data):
        return None
    payload = data[offset + HEADER_BYTES : end]
    head = HEADER.pack(found, number, count, before, length, 0)
    if zlib.crc32(payload, zlib.crc32(head)) != checksum:
        return None
    return Frame(kind, number, count, before, checksum, payload, end)


def is_torn_write_of(data: bytes, whole: bytes) -> bool:
    """Whether this may be left of a file in which ``whole`` was being written when power failed:
    each byte is there, or is a zero, or the file ends before it."""
    return len(data) <= len(whole) and all(a in (0, b) for a, b in zip(data, whole, strict=False))


def has_header_prefix(data: bytes, kind: bytes, number: int, count: int) -> bool:
    """Whether this begins as a frame with this head does, or is what :func:`is_torn_write_of`
    leaves of one.
    What the head cannot say beforehand (lengths and checksums) is not looked at."""
    known = HEADER.pack(kind, number, count, 0, 0, 0)[: struct.calcsize(">4sQI")]
    return is_torn_write_of(data[: len(known)], known)


def find_frames_after(data: bytes, offset: int, kind: bytes) -> Iterable[Frame]:
    """Every undamaged frame of this kind that begins anywhere behind an offset."""
    while (offset := data.find(kind, offset + 1)) >= 0:
        frame = decode_frame_at(data, offset, kind)
        if frame is not None:
            yield frame


def decode_records(frame: Frame) -> list[bytes]:
    """The records in a frame, in order."""
    found, offset = [], 0
    while offset < len(frame.payload):
        (length,) = LENGTH.unpack_from(frame.payload, offset)
        offset += LENGTH.size
        found.append(frame.payload[offset : offset + length])
        offset += length
    return found
