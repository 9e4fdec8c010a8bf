"""Settings of the native engine under which small specifications meet what large ones do."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from unittest.mock import patch

from ballotproof.model_check.native.lower import layout, shapes, write
from ballotproof.model_check.native.search import room

__all__ = ["quickly"]

LINES = (150, 150, 0)
"""By seed: longer functions are written compact. So both ways are met often, and none is dear."""


@contextmanager
def quickly(seed: int) -> Iterator[None]:
    """Small specifications take the ways that are there for large ones: little is looked at
    beforehand, so that programs turn out too narrow, and of every seventh the words are short and
    the sets are lists."""
    with ExitStack() as stack:
        stack.enter_context(patch.object(write, "WRITTEN_OUT", LINES[seed % len(LINES)]))
        stack.enter_context(patch.multiple(room, SAMPLE=40, WALKS=0))
        if seed % 7 == 1:
            stack.enter_context(patch.object(shapes, "CODE_BITS", 5))
            stack.enter_context(patch.multiple(layout, LARGEST_SET_BITS=4))
        yield
