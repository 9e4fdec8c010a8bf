"""The sizes of the compressed blocks that :mod:`..kernels.compression` writes."""

from __future__ import annotations

__all__ = ["BLOCK", "FIRST_BLOCK", "compression_constants", "max_block_words"]

BLOCK = 64
"""States in a block."""
FIRST_BLOCK = 2
"""The word at which the first block begins."""


def compression_constants(key_bytes: int) -> dict[str, int]:
    """Return the constants that the kernel needs for keys of this size."""
    columns = -(-key_bytes // 7)
    return {
        "COLUMNS": columns,
        "HEAD": 2 * columns + 2,
        "FULL_COLUMN": (1 << 56) - 1,
        "LAST_COLUMN": (1 << 8 * (key_bytes - 7 * (columns - 1))) - 1,
    }


def max_block_words(key_bytes: int) -> int:
    """Return the size of a block in which every bit varies."""
    return (compression_constants(key_bytes)["COLUMNS"] + 1) * (2 + 56)
