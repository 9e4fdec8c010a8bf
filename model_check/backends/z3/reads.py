"""What the values of expressions depend on: free variables and fields."""

from __future__ import annotations

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir import walk

__all__ = ["Reads", "reads_of"]


@dataclass(frozen=True, slots=True)
class Reads:
    """What the value of an expression depends on. ``of`` keeps it alive, since others know it by
    its identity."""

    of: n.Expr
    names: tuple[str, ...]
    fields: tuple[str, ...]
    after: tuple[str, ...]


def reads_of(e: n.Expr, known: dict[int, Reads]) -> Reads:
    """The free variables and the fields of an expression, and of all expressions inside it.

    One pass, which notes every part in ``known``.
    """
    found = known.get(id(e))
    if found is not None:
        return found
    names: dict[str, None] = {}
    fields: dict[str, None] = {}
    after: dict[str, None] = {}
    match e:
        case n.Var():
            names[e.name] = None
        case n.Field():
            fields[e.name] = None
        case n.After():
            after[e.name] = None
        case _:
            pass
    for part in walk.children(e):
        inner = reads_of(part, known)
        names.update(dict.fromkeys(inner.names))
        fields.update(dict.fromkeys(inner.fields))
        after.update(dict.fromkeys(inner.after))
    match e:
        case n.Fold():
            bound = {g.name for g in e.generators}
        case n.MapOf():
            bound = set(e.names)
        case n.Bind():
            bound = {e.name}
        case _:
            bound = set()
    free = tuple(x for x in names if x not in bound)
    made = known[id(e)] = Reads(e, free, tuple(fields), tuple(after))
    return made
