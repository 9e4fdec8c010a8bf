"""Take bytes from a caller, for a core that keeps them."""

from __future__ import annotations

__all__ = ["freeze_bytes"]


def freeze_bytes(data: object, request: str) -> bytes:
    """Return bytes that the caller cannot change afterwards. **Errors** TypeError."""
    if not isinstance(data, bytes | bytearray):
        raise TypeError(f"{request} takes bytes, not {type(data).__name__}")
    return bytes(data)
