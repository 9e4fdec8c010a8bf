"""The on-disk format of records: checksummed frames.

A frame is *kind, number, count, before, length, checksum, payload*: four letters, then big-endian
integers. ``before`` is the checksum of the previous frame, so that a stale frame fits nowhere in
the chain. ``checksum`` is zlib's CRC-32 of all the rest. It detects every burst error of up to 32
bits, and misses one in 2**32 of other changes.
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
    "encode_frame",
    "encode_frame_in_pieces",
    "is_torn_write_of",
    "scan_for_valid_frames",
    "split_frame_into_records",
    "starts_with_possibly_torn_header",
]  # fmt: skip

HEADER = struct.Struct(">4sQIIII")
HEADER_BYTES = HEADER.size
LENGTH = struct.Struct(">I")
MOST_BYTES = (1 << 32) - 1


class Frame(Struct, frozen=True):
    """A decoded frame with ``count`` records from ``number`` on; ``end`` is the offset after it."""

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
    """Return the bytes of a frame with these records, and its checksum.

    **Errors** StorageFailure if the length does not fit into four bytes.
    """
    if not records:
        checksum = zlib.crc32(HEADER.pack(kind, number, 0, before, 0, 0))
        return HEADER.pack(kind, number, 0, before, 0, checksum), checksum
    parts: list[bytes] = []
    for record in records:
        parts += _encode_length(record), record
    head, checksum = _encode_header(kind, number, before, parts)
    return b"".join([head, *parts]), checksum


def encode_frame_in_pieces(
    kind: bytes, number: int, record: bytes, piece_bytes: int
) -> Iterator[bytes]:
    """Yield the frame of one large record without copying it whole. **Errors** As
    :func:`encode_frame`."""
    length = _encode_length(record)
    yield _encode_header(kind, number, 0, [length, record])[0] + length + record[:piece_bytes]
    for at in range(piece_bytes, len(record), piece_bytes):
        yield record[at : at + piece_bytes]


def _encode_length(record: bytes) -> bytes:
    return LENGTH.pack(min(len(record), MOST_BYTES))  # a longer one is refused with its frame


def _encode_header(kind: bytes, number: int, before: int, parts: list[bytes]) -> tuple[bytes, int]:
    """Return a header and its checksum; ``parts`` alternate between lengths and records."""
    size, count = sum(map(len, parts)), len(parts) // 2
    if size > MOST_BYTES:
        raise StorageFailure(
            f"{size:,} bytes are to be stored at once; the limit is {MOST_BYTES:,}"
        )
    checksum = zlib.crc32(HEADER.pack(kind, number, count, before, size, 0))
    for part in parts:
        checksum = zlib.crc32(part, checksum)
    return HEADER.pack(kind, number, count, before, size, checksum), checksum


def decode_frame_at(data: bytes, offset: int, kind: bytes) -> Frame | None:
    """Return the frame of this kind at an offset, or None if it is incomplete or corrupt."""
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
    """Return whether ``data`` can be what a power failure left of writing ``whole``: each byte is
    correct, zero, or beyond the end of the file."""
    return len(data) <= len(whole) and all(a in (0, b) for a, b in zip(data, whole, strict=False))


def starts_with_possibly_torn_header(data: bytes, kind: bytes, number: int, count: int) -> bool:
    """Return whether ``data`` starts with this header, or with a torn write of it. Lengths and
    checksums, which are not known in advance, are ignored."""
    known = HEADER.pack(kind, number, count, 0, 0, 0)[: struct.calcsize(">4sQI")]
    return is_torn_write_of(data[: len(known)], known)


def scan_for_valid_frames(data: bytes, offset: int, kind: bytes) -> Iterable[Frame]:
    """Yield every valid frame of this kind that starts anywhere after an offset."""
    while (offset := data.find(kind, offset + 1)) >= 0:
        frame = decode_frame_at(data, offset, kind)
        if frame is not None:
            yield frame


def split_frame_into_records(frame: Frame) -> list[bytes]:
    """Return the records of a frame, in order."""
    found, offset = [], 0
    while offset < len(frame.payload):
        (length,) = LENGTH.unpack_from(frame.payload, offset)
        offset += LENGTH.size
        found.append(frame.payload[offset : offset + length])
        offset += length
    return found
