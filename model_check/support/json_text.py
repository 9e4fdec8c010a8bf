"""Encode JSON whose strings may come from a user."""

from __future__ import annotations

from typing import Any

import msgspec

__all__ = ["encode_json"]


def encode_json(value: object) -> bytes:
    r"""Encode a value. A lone surrogate, which UTF-8 lacks, is spelled out as in Python.

    >>> encode_json({"name": ["caf\udce9"]})
    b'{"name":["caf\\\\udce9"]}'
    """
    try:
        return msgspec.json.encode(value)
    except UnicodeEncodeError:
        plain = msgspec.to_builtins(value, builtin_types=[bytes], enc_hook=_decode_raw)
        return msgspec.json.encode(_escape_surrogates(plain))


def _decode_raw(value: msgspec.Raw) -> object:
    return msgspec.json.decode(value)


def _escape_surrogates(value: Any) -> Any:
    if isinstance(value, str):
        return value.encode(errors="backslashreplace").decode()
    if isinstance(value, dict):
        return {_escape_surrogates(k): _escape_surrogates(x) for k, x in value.items()}
    return [*map(_escape_surrogates, value)] if isinstance(value, list | tuple) else value
