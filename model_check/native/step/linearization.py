"""A kernel that is compiled with a program: the invariant ``linearizable``.

The IR of that invariant tries all n ** n orders of the calls. Its test of one order also fits the
beginning of an order, so a depth-first search can leave out all that begin wrongly.

**Source** J. Wing and C. Gong, "Testing and Verifying Concurrent Objects" (1993).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from . import layout as at
from .heap import count, intern, push, push_items
from .layout import M

if TYPE_CHECKING:
    from .generated import is_linearization


def can_complete_order(order: int, calls: int) -> int:
    """Whether a right order of some calls is the beginning of a linearization of all."""
    if M[order] == calls or M[at.STATUS]:
        return 1
    for call in range(calls):
        if not count(order, call):
            base = M[at.TOP]
            push_items(order, 0, M[order])
            push(call)
            longer = intern(base)
            if is_linearization(longer) and can_complete_order(longer, calls):
                return 1
    return 0
