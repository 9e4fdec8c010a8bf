"""The key-value request types, and the JSON encoding of etcd's gateway for all requests.

This is the JSON mapping of protocol buffers: bytes in base64, 64-bit numbers as strings or numbers,
enumeration members by name or number, and field names in snake_case or camelCase. Unknown fields
are ignored, and a response omits values that are zero or empty.

The manual has the main differences from etcd. These are the others:

- A transaction that puts a key and deletes it too is always refused. etcd fails to refuse it if the
  deleted range has no upper end.
- A read with a ``sort_target`` is sorted before its ``limit`` is applied, also without a
  ``sort_order``.
- A watch from exactly the compacted revision receives the deletions of that revision. etcd 3.4
  leaves them out.
- A watch without a valid token gets status 400 or 401; etcd answers 200 with ``canceled``. A
  refused watch has the ID -1 and a reason that is worded differently from etcd's, and a stream
  without any watch is closed.
- A negative ``start_revision`` is reported as compacted. A ``progress_request`` gets the revision
  that all watches of its stream have reached.
- With authentication off, a stale token is ignored; etcd answers 401. Authenticating a user without
  a password gives 400; etcd gives 500.

**Source** https://etcd.io/docs/latest/dev-guide/api_grpc_gateway, and etcd 3.4.16 itself:
``tests/impl/cluster/test_gateway.py`` compares our responses with etcd's.
"""

from __future__ import annotations

import re
from typing import Annotated, Any, TypeVar, cast

import msgspec
from msgspec import Meta, Struct

from .errors import GrpcCode, RequestError
from .spans import KEY_BYTES

__all__ = [
    "ENUMS",
    "Answer",
    "Compaction",
    "Compare",
    "Delete",
    "Int",
    "Key",
    "KeyValue",
    "Message",
    "Operation",
    "Put",
    "Range",
    "Txn",
    "convert_response_for_json",
    "encode_response",
    "parse_plain_put",
    "parse_request",
]  # fmt: skip

Int = Annotated[int, Meta(ge=-(1 << 63), le=(1 << 63) - 1)]
Key = Annotated[bytes, Meta(max_length=KEY_BYTES)]
Answer = dict[str, Any]

ENUMS = {
    "sort_order": ("NONE", "ASCEND", "DESCEND"),
    "sort_target": ("KEY", "VERSION", "CREATE", "MOD", "VALUE"),
    "result": ("EQUAL", "GREATER", "LESS", "NOT_EQUAL"),
    "target": ("VERSION", "CREATE", "MOD", "VALUE", "LEASE"),
    "filters": ("NOPUT", "NODELETE"),
    "perm_type": ("READ", "WRITE", "READWRITE"),
}


class Message(Struct, frozen=True, omit_defaults=True, tag=True, tag_field="@", gc=False):
    """A request, or a command in a log. The class name is stored in the log as its tag."""


class KeyValue(Struct, frozen=True, array_like=True, gc=False):
    """One version of a key. Version 0 is a tombstone: the key was deleted."""

    key: bytes
    create_revision: int = 0
    mod_revision: int = 0
    version: int = 0
    value: bytes = b""
    lease: int = 0


class Range(Message, frozen=True):
    key: Key = b""
    range_end: Key = b""
    limit: Int = 0
    revision: Int = 0
    sort_order: Annotated[int, Meta(ge=0, le=2)] = 0
    sort_target: Annotated[int, Meta(ge=0, le=4)] = 0
    serializable: bool = False
    keys_only: bool = False
    count_only: bool = False
    min_mod_revision: Int = 0
    max_mod_revision: Int = 0
    min_create_revision: Int = 0
    max_create_revision: Int = 0


class Put(Message, frozen=True):
    key: Key = b""
    value: bytes = b""
    lease: Int = 0
    prev_kv: bool = False
    ignore_value: bool = False
    ignore_lease: bool = False


class Delete(Message, frozen=True):
    key: Key = b""
    range_end: Key = b""
    prev_kv: bool = False


class Compare(Message, frozen=True):
    key: Key = b""
    range_end: Key = b""
    result: Annotated[int, Meta(ge=0, le=3)] = 0
    target: Annotated[int, Meta(ge=0, le=4)] = 0
    version: Int = 0
    create_revision: Int = 0
    mod_revision: Int = 0
    value: bytes = b""
    lease: Int = 0


class Operation(Message, frozen=True):
    request_range: Range | None = None
    request_put: Put | None = None
    request_delete_range: Delete | None = None
    request_txn: Txn | None = None


class Txn(Message, frozen=True):
    compare: tuple[Compare, ...] = ()
    success: tuple[Operation, ...] = ()
    failure: tuple[Operation, ...] = ()


class Compaction(Message, frozen=True):
    """A compaction request. ``key`` is our extension: it selects the group by one of its ranges."""

    revision: Int = 0
    key: Key = b""


class PlainPut(Struct, forbid_unknown_fields=True, gc=False):
    """A put with only a key and a value: the most frequent request, decoded on a fast path."""

    key: Key
    value: bytes


T = TypeVar("T", bound=Message)
_plain = msgspec.json.Decoder(PlainPut).decode


def parse_plain_put(body: bytes) -> Put | None:
    """Decode a put that has a key and a value and nothing else; otherwise return None."""
    try:
        plain = _plain(body)
    except (msgspec.DecodeError, UnicodeError):
        return None
    return Put(plain.key, plain.value)


def parse_request(body: bytes, kind: type[T]) -> T:
    """Decode a request body. **Errors** RequestError.

    >>> parse_request(
    ...     b'{"key": "YQ==", "sortOrder": "DESCEND", "limit": "2"}', Range
    ... ).sort_order
    2
    """
    if kind is Put and (put := parse_plain_put(body)) is not None:
        return cast("T", put)
    try:
        said = msgspec.json.decode(body.removeprefix(b"\xef\xbb\xbf").strip() or b"{}")
        return msgspec.convert(_normalise_request_json("", said), kind, strict=False)
    except (msgspec.DecodeError, UnicodeError) as error:
        raise RequestError(GrpcCode.INVALID, f"the request cannot be read: {error}") from None
    except RecursionError:
        raise RequestError(GrpcCode.INVALID, "the request is nested too deeply") from None


BASE64_FIELDS = ("key", "range_end", "value")
_STANDARD_BASE64 = str.maketrans("-_", "+/", "\r\n")
"""Protobuf's JSON also takes the URL-safe alphabet, and no padding. MIME encoders wrap lines."""
_HUMP = re.compile(r"(?<=[a-z])(?=[A-Z])")


def _normalise_request_json(name: str, said: object) -> object:
    if isinstance(said, dict):
        named = ((k if k.islower() else _HUMP.sub("_", k).lower(), v) for k, v in said.items())
        return {k: _normalise_request_json(k, v) for k, v in named if v is not None}
    if isinstance(said, list):
        return [_normalise_request_json(name, x) for x in said]
    if name in ENUMS and isinstance(said, str):
        if said not in ENUMS[name]:
            raise RequestError(GrpcCode.INVALID, f"{name} is one of {', '.join(ENUMS[name])}")
        return ENUMS[name].index(said)
    if name in BASE64_FIELDS and isinstance(said, str):
        text = said.translate(_STANDARD_BASE64)
        return text if text.endswith("=") else text + "=" * (-len(text) % 4)
    return said


def encode_response(answer: Answer) -> bytes:
    """Encode a response as JSON.

    >>> encode_response({"count": 1, "more": False, "kvs": [KeyValue(b"a", mod_revision=2)]})
    b'{"count":"1","kvs":[{"key":"YQ==","mod_revision":"2"}]}'
    """
    return msgspec.json.encode(convert_response_for_json(answer))


class JsonKeyValue(Struct, omit_defaults=True, gc=False):
    key: bytes
    create_revision: str | None = None
    mod_revision: str | None = None
    version: str | None = None
    value: bytes | None = None
    lease: str | None = None


def _number_to_string_or_none(number: int) -> str | None:
    return str(number) if number else None


def convert_response_for_json(x: Any) -> object:
    """Convert part of a response to its JSON form, ready to be encoded."""
    kind = type(x)
    if kind is dict:
        return {
            k: str(v) if type(v) is int else convert_response_for_json(v)
            for k, v in x.items()
            if v or v == {}
        }
    if kind is list:
        return [convert_response_for_json(v) for v in x]
    if kind is KeyValue:
        numbers = (
            _number_to_string_or_none(x.create_revision),
            _number_to_string_or_none(x.mod_revision),
            _number_to_string_or_none(x.version),
        )
        return JsonKeyValue(x.key, *numbers, x.value or None, _number_to_string_or_none(x.lease))
    return str(x) if kind is int else x
