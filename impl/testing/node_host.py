"""Carry out a core's effects as those of a ``Node``, so that the search of node code runs it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..core import Deliver, Persist, Send, SetTimer

__all__ = ["assert_record_first", "perform_as_node"]


def perform_as_node(
    node: Any, effects: Sequence[Any], *, first_number: int = 0, has_timers: bool = True
) -> None:
    """Do what ``impl.core`` requires of a host. The node has ``store(record)`` and
    ``deliver(value)``, and the core knows the first node of its sort as ``first_number``."""
    for effect in effects:
        match effect:
            case Send(to, message):
                node.send(type(node.me).element(to - first_number), message)
            case SetTimer(timer) if has_timers:
                node.set_timer(timer)
            case Persist(record):
                node.store(record)
            case Deliver(value):
                node.deliver(value)
            case _:
                pass


def assert_record_first(effects: Sequence[Any]) -> None:
    assert not any(isinstance(x, Persist) for x in effects[1:]), "an effect precedes the record"
