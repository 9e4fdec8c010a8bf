"""Speed up deep recursion by reserving frame space in advance.

CPython keeps frames in chunks of 16 KiB. It allocates a chunk whenever a call passes the end of one
and frees it on return, so a tree traversal can spend a fifth of its time there. A very large frame
gets a chunk of twice its size, and the calls below it use the other half.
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
