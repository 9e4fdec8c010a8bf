"""Settings of the native engine under which small specifications meet what large ones do."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from unittest.mock import patch

from ballotproof.model_check.backends import steps
from ballotproof.model_check.native.lower import (
    bounds,
    calls,
    choice,
    layout,
    scratch,
    sequences,
    shapes,
    write,
)
from ballotproof.model_check.native.program import sowing
from ballotproof.model_check.native.search import room
from ballotproof.model_check.passes import inline

__all__ = ["quickly"]

LINES = (150, 150, 0)
"""By seed: longer functions are written compact. So both ways are met often, and none is dear."""


@contextmanager
def quickly(seed: int) -> Iterator[None]:
    """Small specifications take the ways that are there for large ones: little is looked at
    beforehand, so that programs turn out too narrow, and of every seventh the words are short and
    the sets are lists. Of two in five, all helpers stay functions, with tiny tables."""
    with ExitStack() as stack:
        stack.enter_context(patch.object(write, "WRITTEN_OUT", LINES[seed % len(LINES)]))
        stack.enter_context(patch.multiple(room, SAMPLE=40, WALKS=0))
        stack.enter_context(patch.object(steps, "BEGINNING", 3))
        if seed % 7 == 1:
            stack.enter_context(patch.object(shapes, "CODE_BITS", 5))
            stack.enter_context(patch.multiple(layout, LARGEST_SET_BITS=4))
            stack.enter_context(patch.object(bounds, "LONG_LIST", 3))
        if seed % 5 < 2:
            stack.enter_context(patch.multiple(inline, LARGE=0, SMALL=0))
            stack.enter_context(patch.multiple(calls, TABLE_WORDS=8, FEW=1))
        if seed % 11 < 5:
            stack.enter_context(patch.object(scratch, "LONG", seed % 11 // 2))
        if seed % 4 < 2:
            stack.enter_context(patch.object(choice, "FEW_ENTRIES", 0))
            stack.enter_context(patch.object(sequences, "FEW_ROWS", 0))
        if seed % 13 < 4:
            stack.enter_context(patch.object(sowing, "MANY", 0))
        if seed % 19 < 3:
            stack.enter_context(patch.object(write, "FLAT", 1 + seed % 19))
        if seed % 17 == 3:
            stack.enter_context(patch.object(room, "LONG", 10))
        yield
