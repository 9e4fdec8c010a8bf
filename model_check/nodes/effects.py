"""The input and the effects of one call of a handler, with all values as numbers."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from ...spec.lang.errors import SpecError

__all__ = ["Call", "Effects", "Fields", "Input"]

Fields = tuple[int, ...]
"""The number of each field's value, ``me`` first. Further numbers may follow."""


class Input(NamedTuple):
    """A handler, the index of a message's sender, and the number of the last argument; else -1."""

    handler: str
    sender: int = -1
    value: int = -1


class Effects(NamedTuple):
    """What one call does, with all values as numbers. ``timers`` says of each whether it is set,
    and in a cluster with time, ``delays`` has the delay of each that is."""

    writes: tuple[tuple[int, int], ...] = ()
    timers: frozenset[tuple[int, bool]] = frozenset()
    outputs: frozenset[int] = frozenset()
    sends: frozenset[tuple[int, int, int]] = frozenset()
    error: SpecError | None = None
    reply: int = -1
    delays: frozenset[tuple[int, int]] = frozenset()


Call = Callable[[], list[Effects]]
"""Calls one handler on one node and input, once for each outcome of its random choices."""
