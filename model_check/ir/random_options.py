"""How the IR lists the options of ``random.choice`` that come from a set or a dict.

The list is ``[value for k in keys for row in rows if key(row) == k]``, where ``rows`` is a set in
which no two have the same key. The keys ascend; those of a sort without an order by their numbers.
"""

from __future__ import annotations

from . import nodes as n
from . import walk
from .sorts import ElementSort, SetSort, Sort

__all__ = ["is_listed_by_key", "list_numbered_sorts"]


def is_listed_by_key(e: n.Expr) -> bool:
    match e:
        case n.Fold(
            n.FoldOp.SEQ, _, (n.Generator(k), n.Generator(_, _, rows, n.Eq(_, n.Var(own))))
        ):
            return own == k and isinstance(rows.sort, SetSort)
        case _:
            return False


def list_numbered_sorts(spec: n.Spec) -> set[Sort]:
    """Return the sorts whose numbers decide which option a draw stands for. A permutation of such a
    sort keeps the possible results of a step, but not its parameters."""
    if not any(f.name == "undrawn" for f in spec.fields):
        return set()
    bodies = [*(x.body for x in (spec.init, *spec.actions)), *(x.body for x in spec.functions)]
    lists = (e for x in bodies for e in walk.subexpressions(x) if isinstance(e, n.Fold))
    keys = (e.generators[0].sort for e in lists if is_listed_by_key(e))
    return {x for x in keys if isinstance(x, ElementSort)}
