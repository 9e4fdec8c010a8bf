"""Find the part of each message that names its recipient, from the way in which it is used."""

from __future__ import annotations

from collections.abc import Iterator

from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from .expansion import conjuncts, expanded_expressions

__all__ = ["Part", "find_recipients", "parts_read"]

Part = tuple[s.Sort, int]
"""A record or tuple sort, and the position of one of its fields or items."""


def parts_read(e: n.Expr) -> list[Part]:
    """Return the parts that an expression selects: one for each class that its operand may have."""
    if isinstance(e, n.TupleItem):
        return [(e.of.sort, e.index)]
    records = s.record_alternatives(e.of.sort) if isinstance(e, n.Attr) else ()
    names = {e.name} if isinstance(e, n.Attr) else set()
    return [(x, i) for x in records for i, (name, _) in enumerate(x.fields) if name in names]


def find_recipients(spec: n.Spec) -> set[Part]:
    """Return the parts of received messages that say whose state the step changes."""
    found: set[Part] = set()
    for action in spec.actions:
        roots = list(expanded_expressions(action.body))
        writes = (e for x, root in roots if isinstance(x, n.Assign) for e in _written_keys(root))
        actors = [x for x in writes if isinstance(x.sort, s.ElementSort)]
        messages = {x.name for x in action.body if isinstance(x, n.Choose)}
        tests = [y for x, root in roots if isinstance(x, n.Require) for y in conjuncts(root)]
        for x, root in roots:
            if isinstance(x, n.Choose) and isinstance(root, n.Fold):
                messages |= {g.name for g in root.generators}
                tests += [y for g in root.generators for y in conjuncts(g.where)]
        sides = [(x.left, x.right) for x in tests if isinstance(x, n.Eq)]
        named = [x for a, b in sides for x, y in ((a, b), (b, a)) if y in actors]
        for e in (*actors, *named):
            if walk.variable_names(e) <= messages and not walk.fields_read(e):
                found.update(x for x in parts_read(e) if _has_another(x, e.sort))
    return found


def _written_keys(value: n.Expr) -> Iterator[n.Expr]:
    """Yield the first key of each entry of a map that an assignment replaces."""
    if isinstance(value, n.MapPut):
        yield value.key.items[0] if isinstance(value.key, n.Tuple) else value.key
        yield from _written_keys(value.of)


def _has_another(part: Part, nodes: s.Sort) -> bool:
    """Return whether a message names a second node. If it does not, the first is worth counting."""
    sort = part[0]
    if isinstance(sort, s.RecordSort):
        return [x for _, x in sort.fields].count(nodes) > 1
    return isinstance(sort, s.TupleSort) and sort.items.count(nodes) > 1
