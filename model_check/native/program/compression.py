"""The sizes of the compressed blocks that :mod:`..kernels.compression` writes."""

from __future__ import annotations

__all__ = ["BLOCK", "FIRST_BLOCK", "compression_constants", "max_block_words"]

BLOCK = 64
"""States in a block."""
FIRST_BLOCK = 2
"""The word at which the first block begins."""


def compression_constants(key_bytes: int, compared_bytes: int | None = None) -> dict[str, int]:
    """Return the constants that the kernel needs for keys of this size. If ``compared_bytes`` is
    given, only that many identify a state."""
    columns, last_column = _column_count_and_last_mask(key_bytes)
    key_columns, last_key_column = _column_count_and_last_mask(compared_bytes or key_bytes)
    return {
        "COLUMNS": columns,
        "HEAD": 2 * columns + 2,
        "FULL_COLUMN": (1 << 56) - 1,
        "LAST_COLUMN": last_column,
        "KEY_COLUMNS": key_columns,
        "LAST_KEY_COLUMN": last_key_column,
    }


def _column_count_and_last_mask(size: int) -> tuple[int, int]:
    """Return the number of columns for this many bytes, and the mask of the last."""
    columns = -(-size // 7)
    return columns, (1 << 8 * (size - 7 * (columns - 1))) - 1


def max_block_words(key_bytes: int) -> int:
    """Return the size of a block in which every bit varies."""
    return (compression_constants(key_bytes)["COLUMNS"] + 1) * (2 + 56)
