"""Keep Python's garbage collector away from tables that only grow."""

from __future__ import annotations

import gc
from collections.abc import Generator
from contextlib import contextmanager

__all__ = ["pausing_collector"]


@contextmanager
def pausing_collector() -> Generator[None]:
    """Collect no cycles within the block, whose work must be bounded. Each collection would visit
    all its new objects in vain."""
    was_collecting = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_collecting:
            gc.enable()
