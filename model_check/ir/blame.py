"""Choose the line at which a loop is refused."""

from __future__ import annotations

from pathlib import Path

from ... import spec
from . import nodes as n
from .walk import statements_in

__all__ = ["blame_for_loop"]


def blame_for_loop(loop: n.Loop) -> n.Stmt:
    """Return the loop; for one of a shipped base, the first change that a variant makes in it."""
    shipped = Path(spec.__file__).resolve().parent
    places: list[n.Stmt] = [loop, *(x for x in statements_in(loop.body) if isinstance(x, n.Assign))]
    written = (x for x in places if x.span is not n.NOWHERE)
    return next((x for x in written if shipped not in Path(x.span.file).resolve().parents), loop)
