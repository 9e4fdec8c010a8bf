"""The results of a batch, as the bytes that its session keeps."""

from __future__ import annotations

from typing import Any

from msgspec import msgpack

from .errors import GrpcCode, RequestError, StaleRequestRetry
from .request_types_and_json import Answer, KeyValue

Result = Answer | RequestError | StaleRequestRetry

RECALL_BYTES = 64 << 10
"""A session keeps a batch's results up to this size."""
NOT_KEPT = b""
"""The response of a batch that ran, and had larger results. Up to 0.3.0, that of every batch."""

_encode = msgpack.Encoder().encode


def encode_if_small(results: object) -> bytes:
    data = _encode(results)
    return data if len(data) <= RECALL_BYTES else NOT_KEPT


def encode_results(results: list[Result]) -> bytes:
    """**Cost** bounded by the size of the commands, even if their results hold the whole store."""
    room, kept = RECALL_BYTES, list[object]()
    for x in results:
        if isinstance(x, dict):
            if (room := _subtract_values(room, x)) < 0:
                return NOT_KEPT
            kept.append(x)
        else:
            kept.append((x.code, x.text) if isinstance(x, RequestError) else None)
    return encode_if_small(kept)


def _subtract_values(room: int, answer: Answer) -> int:
    for kv in answer.get("kvs") or answer.get("prev_kvs") or (answer.get("prev_kv"),):
        if kv is not None and (room := room - len(kv.key) - len(kv.value)) < 0:
            return room
    for response in answer.get("responses", ()):
        for inner in response.values():
            room = _subtract_values(room, inner)
    return room


def decode_results(data: bytes) -> list[Result]:
    return [] if data == NOT_KEPT else [_decode_result(x) for x in msgpack.decode(data)]


def _decode_result(x: Any) -> Result:
    if x is None:
        return StaleRequestRetry()
    return RequestError(GrpcCode(x[0]), x[1]) if isinstance(x, list) else _restore_values(x)


def _restore_values(answer: Answer) -> Answer:
    for name in answer.keys() & {"kvs", "prev_kvs"}:
        answer[name] = [KeyValue(*x) for x in answer[name]]
    if answer.get("prev_kv") is not None:
        answer["prev_kv"] = KeyValue(*answer["prev_kv"])
    for response in answer.get("responses", ()):
        for inner in response.values():
            _restore_values(inner)
    return answer
