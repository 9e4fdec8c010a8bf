"""How the IR marks a loop whose result may depend on the order of its set or dict.

Only a translation for a proof has such loops, since a proof can cover every order. The mark is a
first statement without effect. The interpreter takes one order, which need not be Python's.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from . import nodes as n
from .sorts import BOOL
from .walk import statements_in

__all__ = ["depends_on_order", "has_any_order", "mark_any_order"]

MARK = "in any order"


def mark_any_order(loop: n.Loop) -> n.Loop:
    return replace(loop, body=(n.Let(MARK, n.Literal(True, BOOL), span=loop.span), *loop.body))


def has_any_order(body: Iterable[n.Stmt]) -> bool:
    """Return whether these statements contain a marked loop."""
    return any(isinstance(s, n.Let) and s.name.startswith(MARK) for s in statements_in(body))


def depends_on_order(spec: n.Spec) -> bool:
    """Return whether a run of the interpreter may be none of plain Python."""
    bodies = [x.body for x in (spec.init, *spec.actions)] + [x.body for x in spec.functions]
    return any(map(has_any_order, bodies))
