"""Decide whether a model is searched with interned values."""

from __future__ import annotations

from ....backends.symmetry import SymmetryGroup
from ....ir import nodes as n
from ....ir.sorts import MapSort, RecordSort
from ....passes.inline import largest_inlined_action

__all__ = ["suits_interning"]

LARGE_ACTION_NODES = 1_000
MOST_PERMUTATIONS = 720


def suits_interning(spec: n.Spec, symmetry: SymmetryGroup | None = None) -> bool:
    """Whether a specification is large node code: it has a record for each node, and an action of
    many IR nodes. Refinements, liveness and large symmetry groups need the other lowering."""
    return (
        not spec.refinements
        and not any(p.kind in n.LIVENESS for p in spec.properties)
        and is_large_node_code(spec)
        and (symmetry is None or symmetry.order <= MOST_PERMUTATIONS)
    )


def is_large_node_code(spec: n.Spec) -> bool:
    values = (f.sort.value for f in spec.fields if isinstance(f.sort, MapSort))
    has_nodes = any(isinstance(x, RecordSort) for x in values)
    return has_nodes and largest_inlined_action(spec) >= LARGE_ACTION_NODES
