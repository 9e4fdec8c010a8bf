"""Counting what an engine refuses, so that a test cannot pass by comparing nothing."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager

from ballotproof.spec.lang.errors import Unsupported

__all__ = ["counting"]


@contextmanager
def counting(refused: Counter[str], what: str) -> Iterator[None]:
    """Suppress Unsupported, and count it under ``what``. The test asserts the counts."""
    try:
        yield
    except Unsupported:
        refused[what] += 1
