"""How the IR carries the invariant of a loop: in statements that have no effect on a run.

The front end puts a local with the tuple of the invariant's arguments ahead of the loop. The prover
replaces that by a first statement of the loop's body, ``if False then <invariant> else True``.
"""

from __future__ import annotations

from . import nodes as n
from .sorts import BOOL

__all__ = [
    "ARGUMENTS",
    "FINISHED",
    "PROGRESS",
    "is_arguments",
    "make_invariant",
    "split_invariants",
]

ARGUMENTS = "the arguments of a loop invariant"
"""How the name of that local begins. Its span is that of the invariant's method."""

PROGRESS = ("rounds", "visited")
"""The parameters that say how far the loop has come. The formula binds the one that it has by an
outermost ``let`` of the name ``FINISHED``, to the value that it starts with."""

FINISHED, _INVARIANT = "the finished rounds", "the loop invariant"


def is_arguments(s: n.Stmt) -> bool:
    return isinstance(s, n.Let) and s.name.startswith(ARGUMENTS)


def make_invariant(formula: n.Expr) -> n.Stmt:
    never = n.If(n.Literal(False, BOOL), formula, n.Literal(True, BOOL), BOOL)
    return n.Let(_INVARIANT, never, span=formula.span)


def split_invariants(loop: n.Loop) -> tuple[list[n.Expr], tuple[n.Stmt, ...]]:
    """Return the invariants of a loop, and the rest of its body."""
    own = [s for s in loop.body if isinstance(s, n.Let) and s.name == _INVARIANT]
    formulas = [s.value.then for s in own if isinstance(s.value, n.If)]
    return formulas, tuple(s for s in loop.body if s not in own)
