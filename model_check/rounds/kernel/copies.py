"""Count the nodes that store what was given as an output. Safety tends to rest on enough of them,
so a state with unusually few is close to a violation."""

from __future__ import annotations

from ...native.step import layout as at
from ...native.step.heap import count, intern
from ...native.step.layout import M
from . import memory as mem
from .containers import find_slot
from .parts import collect_items
from .records import Items, Part
from .state import parts_of, stored_columns_of


def items_of(boxes: int) -> int:
    """Return the set of the records and uninterpreted values within some outputs."""
    slot = find_slot(mem.KEY_OF_ITEMS, boxes, 1)
    if not M[slot]:
        base = M[at.TOP]
        for i in range(Items(boxes).size):
            collect_items(base, M[mem.BOX_SORT], Items(boxes)[i])
        M[slot] = intern(base)
    return M[slot]


def stores(node: int, wanted: int) -> int:
    stored = stored_columns_of(node)
    for i in range(Items(stored).size):
        if count(Part(M[parts_of(node) + Items(stored)[i]]).items, wanted):
            return 1
    return 0


def least_copies(boxes: int) -> int:
    """Return the fewest nodes that store an item of some outputs, among the items that any
    stores."""
    items = items_of(boxes)
    least = M[at.NODE_COUNT]
    for i in range(Items(items).size):
        copies = 0
        for node in range(M[at.NODE_COUNT]):
            copies += stores(node, Items(items)[i])
        if copies:
            least = min(least, copies)
    return least
