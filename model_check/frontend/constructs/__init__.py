"""The translation of each Python construct. :mod:`..dispatch` selects the function for a node."""

from . import (
    assignments,
    builtins,
    calls,
    collections,
    control_flow,
    effects,
    names,
    operators,
    patterns,
)

__all__ = [
    "assignments",
    "builtins",
    "calls",
    "collections",
    "control_flow",
    "effects",
    "names",
    "operators",
    "patterns",
]  # fmt: skip
