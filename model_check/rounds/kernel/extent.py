"""Measure how far the runs have gone, for the report. None of this steers the search."""

from __future__ import annotations

from ...native.step import layout as at
from ...native.step.layout import M
from . import memory as mem
from .features import class_of
from .records import Items, Part, Role
from .state import parts_of, stored_columns_of

MOST_COUNTED = (1 << mem.REQUEST_COUNT_BITS) - 1


def measure_nodes() -> int:
    """Raise ``DEEPEST`` to the numbers and the lengths that the nodes have stored now."""
    for node in range(M[at.NODE_COUNT]):
        stored = stored_columns_of(node)
        first = mem.DEEPEST + 2 * mem.MOST_COLUMNS * Role(M[mem.ROLE_OF + node]).first_node
        for i in range(Items(stored).size):
            column = Items(stored)[i]
            part = M[parts_of(node) + column]
            deepest = first + 2 * column
            if Part(part).kind in (mem.IS_NUMBER, mem.IS_BALLOT):
                M[deepest] = max(M[deepest], Part(part).largest >> mem.NUMBER_SHIFT)
            M[deepest + 1] = max(M[deepest + 1], Part(part).length)
    return 0


def count_request(payload: int) -> int:
    """Count a request that has had an effect in the current run."""
    wanted = class_of(at.REQUEST, payload)
    for i in range(mem.REQUEST_CLASSES):
        if not M[mem.FIRST_REQUESTS + i]:
            M[mem.FIRST_REQUESTS + i] = payload
        if class_of(at.REQUEST, M[mem.FIRST_REQUESTS + i]) == wanted:
            shift = i * mem.REQUEST_COUNT_BITS
            known = M[mem.REQUEST_COUNTS] >> shift & MOST_COUNTED
            if known < MOST_COUNTED:
                M[mem.REQUEST_COUNTS] += 1 << shift
                M[mem.MOST_REQUESTS + i] = max(M[mem.MOST_REQUESTS + i], known + 1)
            break
    return 0
