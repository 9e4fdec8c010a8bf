"""The translation of each Python construct. :mod:`..dispatch` selects the function for a node."""

from . import assignments, branches, builtins, calls, displays, effects, names, operators, patterns

__all__ = [
    "assignments", "branches", "builtins", "calls", "displays", "effects", "names", "operators",
    "patterns",
]  # fmt: skip
