"""A step of a server, as the simulator and the real hosts report it."""

from __future__ import annotations

from typing import Any

from msgspec import Struct

from ..core import NodeId

__all__ = ["Observed"]


class Observed(Struct, frozen=True):
    """A step of a server, reported when its effects are executed. ``given`` is the input, or None
    for a crash between steps. ``effects`` are all that the step asked for.

    If a crash interrupted the step, ``crashed`` is the number of executed effects, and ``after`` is
    the server's state after recovery.
    """

    time: int
    node: NodeId
    given: Any
    before: Any
    after: Any
    effects: tuple[Any, ...]
    crashed: int | None = None
