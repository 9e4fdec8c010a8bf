"""Room for deep recursion.

CPython keeps frames in blocks of 16 KiB. It asks the system for a block whenever a call passes the
end of one, and gives it back on return, so a walk over a tree can spend a fifth of its time there.
A very large frame gets a block of twice its size, and the calls below it use the other half.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import ParamSpec, TypeVar

__all__ = ["with_deep_stack"]

P = ParamSpec("P")
R = TypeVar("R")


def with_deep_stack(work: Callable[P, R], /, *args: P.args, **named: P.kwargs) -> R:
    """Call a function with room for about a thousand frames.

    >>> with_deep_stack(int, "11", base=2)
    3
    """
    return work(*args, **named)


with_deep_stack.__code__ = with_deep_stack.__code__.replace(co_stacksize=1 << 15)
