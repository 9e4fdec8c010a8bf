"""Find between which roles of a cluster each class of messages travels.

Any node can send anything to any other, but a role receives only what the annotations of its
``on_message`` allow. No step reads another message, so instances and lemmas leave those out.
"""

from __future__ import annotations

from itertools import product
from typing import Any

from ....spec.lang.node import node_types, overrides
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.nodes.roles import accepted_by, alternatives
from ...ir import nodes as n
from ...ir import sorts as s

__all__ = ["Routes", "find_routes"]

Routes = dict[s.Sort, list[tuple[s.RecordSort, s.RecordSort, s.RecordSort]]]
"""For the sort of an envelope, its possible senders, recipients and messages, by class."""


def find_routes(cluster: type[Any], spec: n.Spec) -> Routes:
    """Return no routes unless a cluster has several roles, and records as its messages."""
    classes = roles_of(cluster)
    match next((f.sort for f in spec.fields if f.name == "sent"), None):
        case s.SetSort(s.TupleSort([nodes, _, messages]) as envelope) if classes[1:]:
            parts = map(s.record_alternatives, (nodes, nodes, messages))
        case _:
            return {}
    accepted: set[tuple[str, ...]] = set()
    for cls in (x for x in classes if overrides(x, "on_message")):
        senders, kinds = map(alternatives, accepted_by(cls, classes))
        routes = product(senders, [node_types(cls).id], kinds)
        accepted |= {tuple(getattr(x, "__name__", "") for x in route) for route in routes}
    found = [
        (a, b, kind)
        for a, b, kind in product(*parts)
        if (str(s.untag(a)), str(s.untag(b)), kind.name) in accepted
    ]
    return {envelope: found} if found else {}
