"""Bug: a view change takes the longest log, from whatever view.

**Mistake** The new primary does not look at the view in which each sender was last normal.

**Tempting** because the longest log seems to have everything that the others have. Within one view
it does.

**Source** Constructed for this project, by negating half of the rule in section 4.2 of B. Liskov,
J. Cowling, "Viewstamped Replication Revisited" (2012).

**What goes wrong** The first primary has an operation that nobody else got. The second view commits
another under that number. The third finds two logs of one length, and takes the older.
"""

from __future__ import annotations

from ..lang import Model, Violated
from ..primary.viewstamped import DoViewChange, Operation, Replica, View, Viewstamped


class LongestLogOnly(Viewstamped):
    """View changes that compare lengths."""

    def as_good(self, m: DoViewChange, n: DoViewChange) -> bool:
        return len(m.log) >= len(n.log)


MODELS = [
    Model(
        name="3 replicas, 3 views, log 1",
        protocol=LongestLogOnly,
        sizes={Replica: 3, View: 3, Operation: 2},
        constants={"max_log": 1, "primaries": {(0, 1), (1, 2), (2, 3)}},
        properties=["committed_survive"],
        slow=True,
        expect=Violated("committed_survive", steps=15),
    ),
]
