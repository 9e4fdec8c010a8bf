"""Half-open intervals of keys, which are ordered as bytes."""

from __future__ import annotations

import re
from collections.abc import Iterable

__all__ = [
    "ALL",
    "END",
    "KEY_BYTES",
    "Span",
    "format_key",
    "intersect",
    "is_covered",
    "span_from_etcd_range",
    "subtract",
]

KEY_BYTES = 4096
END = b"\xff" * (KEY_BYTES + 2)
"""A bound above every key."""

Span = tuple[bytes, bytes]
ALL: Span = (b"", END)


def span_from_etcd_range(key: bytes, range_end: bytes = b"") -> Span:
    r"""Convert etcd's range: no end means one key, and the end ``\0`` all keys from ``key`` on."""
    if not range_end:
        return key, key + b"\0"
    return key, END if range_end == b"\0" else max(key, range_end)


def format_key(key: bytes) -> str:
    r"""Quote a key for people: as UTF-8, with escapes for what is invalid or not printable.

    >>> print(format_key("名".encode() + b"\xff\n"))
    '名\xff\n'
    """
    quoted = repr(key.decode(errors="surrogateescape"))
    return re.sub(r"\\(\\|udc)", lambda m: m[0] if m[1] == "\\" else r"\x", quoted)


def intersect(a: Span, b: Span) -> Span | None:
    start, end = max(a[0], b[0]), min(a[1], b[1])
    return (start, end) if start < end else None


def subtract(a: Span, b: Span) -> list[Span]:
    """Return the parts of ``a`` that are outside ``b``.

    >>> subtract((b"a", b"z"), (b"c", b"d"))
    [(b'a', b'c'), (b'd', b'z')]
    """
    return [x for x in (intersect(a, (b"", b[0])), intersect(a, (b[1], END))) if x is not None]


def is_covered(span: Span, by: Iterable[Span]) -> bool:
    """Whether the spans ``by`` leave no gap in a span. An empty span counts as its start key."""
    reached = span[0]
    for start, end in sorted(by):
        if start <= reached < end:
            if span[1] <= end:
                return True
            reached = end
    return False
