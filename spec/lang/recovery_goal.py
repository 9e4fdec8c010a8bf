"""What a cluster of node code must achieve on a clock, once its faults have ended."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Literal, NamedTuple

__all__ = ["RecoveryGoal"]


class RecoveryGoal(NamedTuple):
    """A base declares one in the dict ``RECOVERY`` of its progress module, for all its variants.

    ``goal`` and ``timeout_ms`` are as for ``check_recovery``. ``is_quorum(node, ids)`` says whether
    some nodes may decide in one node's view, and so also who its members are; by default a majority
    of each role may. ``is_behind(node, other)`` says whether a node must still catch up with
    another although no client asks for anything.
    """

    goal: Literal["apply", "reply", "output"]
    timeout_ms: int = 200
    is_quorum: Callable[[Any, frozenset[Any]], bool] | None = None
    is_behind: Callable[[Any, Any], bool] | None = None
