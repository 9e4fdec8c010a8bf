"""A choice that has no statement in the source. It occurs only in helpers, before inlining."""

from __future__ import annotations

from ...spec.lang.classes import dataclass
from . import nodes as n

__all__ = ["EarlyChoose"]


@dataclass(frozen=True, slots=True)
class EarlyChoose(n.Choose):
    """Draws a parameter ahead of the guard that gives its domain. If the caller passes a value,
    this does nothing: the statements before the guard run, and may raise an error."""
