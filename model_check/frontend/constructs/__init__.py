"""The translation of each Python construct. :mod:`..dispatch` selects the function for a node."""

from . import (
    assignments,
    builtins,
    call_statements,
    calls,
    collections,
    control_flow,
    dicts,
    lists,
    lookup_tests,
    mutation,
    names,
    operators,
    ordering,
    patterns,
    selections,
    side_effects,
)

__all__ = [
    "assignments",
    "builtins",
    "call_statements",
    "calls",
    "collections",
    "control_flow",
    "dicts",
    "lists",
    "lookup_tests",
    "mutation",
    "names",
    "operators",
    "ordering",
    "patterns",
    "selections",
    "side_effects",
]  # fmt: skip
