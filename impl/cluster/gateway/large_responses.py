"""Large responses, encoded as JSON chunk by chunk, as fast as the client reads them.

Versions of keys are immutable, so a waiting response holds references rather than copies.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import msgspec

from ..key_store import VERSION_BYTES
from ..request_types_and_json import Answer, KeyValue, convert_response_for_json
from .request_context import RequestContext

__all__ = ["PIECE_BYTES", "encode_in_chunks", "estimate_response_size", "send_in_chunks"]

PIECE_BYTES = 256 << 10
"""A response counts as large above this size."""
SAMPLED_ITEMS, ITEM_BYTES = 1 << 15, 32

_encode = msgspec.json.Encoder().encode


def estimate_response_size(x: Any) -> int:
    """Return the size of the keys and values in a response, as the store counts it. For a
    long list it is an estimate from a sample."""
    kind = type(x)
    if kind is KeyValue:
        return len(x.key) + len(x.value) + VERSION_BYTES
    if kind is dict:
        return sum([estimate_response_size(v) for v in x.values() if type(v) is not int])
    if kind is not list or not x:
        return 0
    sample = x[:: 1 + len(x) // SAMPLED_ITEMS]
    if type(x[0]) is KeyValue:
        size = sum([len(kv.key) + len(kv.value) for kv in sample]) + VERSION_BYTES * len(sample)
    else:
        size = sum([len(y) if type(y) is bytes else estimate_response_size(y) for y in sample])
        size += ITEM_BYTES * len(sample)
    return size * len(x) // len(sample)


def encode_in_chunks(x: Any) -> Iterator[bytes]:
    """Yield chunks whose concatenation is what ``encode_response`` returns."""
    if type(x) is dict:
        yield b"{"
        for n, name in enumerate([k for k, v in x.items() if v or v == {}]):
            yield b"," * (n > 0) + _encode(name) + b":"
            yield from encode_in_chunks(x[name])
        yield b"}"
    elif type(x) is list and x and type(x[0]) is KeyValue:
        first = size = 0
        for n, kv in enumerate(x, 1):
            size += len(kv.key) + len(kv.value) + VERSION_BYTES
            if size >= PIECE_BYTES or n == len(x):
                yield (b"," if first else b"[") + _encode(convert_response_for_json(x[first:n]))[
                    1:-1
                ]
                first, size = n, 0
        yield b"]"
    elif type(x) is list:
        yield b"["
        for n, item in enumerate(x):
            yield b"," * (n > 0)
            yield from encode_in_chunks(item)
        yield b"]"
    else:
        yield _encode(convert_response_for_json(x))


async def send_in_chunks(answer: Answer, size: int, call: RequestContext) -> None:
    """Send a large response. **Errors** RequestError, only before anything is sent."""
    client, service, gathered = call.client, call.service, b""
    with service.reserving_response_bytes(size, done=call.wrote):
        await call.throttle_sending(0)
        for piece in encode_in_chunks(service.add_response_header(answer)):
            gathered += piece
            if len(gathered) >= PIECE_BYTES // 8:
                client.write_chunk(gathered)
                sent, gathered = max(len(gathered), PIECE_BYTES), b""
                if not await call.throttle_sending(sent):
                    return
    if gathered:
        client.write_chunk(gathered)
    client.finish()
