"""Bug: a second change of membership is begun before the first is committed.

**Mistake** Each change is of one server, and none waits for the one before.

**Tempting** because other commands do not wait either, and the log keeps them in order.

**Source** Constructed for this project, by negating the rule of section 4.1 of Ongaro's thesis
(2014).

**What goes wrong** A leader of three removes one server and then another, and commits both by
itself. The two have heard of neither change, and elect a leader.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, any_set
from ..raft.election import Quorum, Server, Term
from ..raft.guided import GuidedSingleServerChange, guide
from ..raft.replication import Value


class PipelinedChanges(GuidedSingleServerChange):
    """Any number of changes may be under way."""

    def none_pending(self, s: Server) -> bool:
        return True


MODELS = [
    Model(
        name="3 servers, 2 terms, log 3, guided",
        protocol=PipelinedChanges,
        sizes={Server: 3, Term: 3, Value: 3},
        constants={
            "max_log": 3,
            "founders": {1, 2, 3},
            "members": {(2, 1), (2, 2), (3, 1)},
            **guide(stands={(1, 1), (2, 2)}, talks={(1, 2), (2, 3)}),
        },
        network=BagNetwork(capacity=1),
        quorums={Quorum: any_set},
        assume=False,
        properties=["leader_completeness"],
        slow=True,
        expect=Violated("leader_completeness", steps=18),
    ),
]
