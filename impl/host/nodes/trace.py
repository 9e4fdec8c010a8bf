"""The trace of a running node, as steps of the cluster model: one line for each handler."""

from __future__ import annotations

from pathlib import Path
from typing import Any, NamedTuple

from ....spec.lang.errors import UsageError
from ....spec.lang.nodes.roles import node_fields
from ....spec.lang.protocol import field_names
from ...core import Deliver, Receive, Send, TimerExpired
from ..observed import Observed
from .node_class import NodeClass

__all__ = ["AfterTime", "NodeTraceFormat", "Replied", "Request"]

RESTARTS = 1_000_000


class Request(NamedTuple):
    """The input for a client's request, in its JSON form."""

    data: Any


class AfterTime(NamedTuple):
    """An input to a node with time, and the milliseconds since its previous step."""

    ms: int
    given: Any


class Replied(NamedTuple):
    """The output for the reply to a call, in its JSON form."""

    data: Any


class NodeTraceFormat:
    """A line has the handler's arguments, the node's fields after it, its messages and its outputs.

    **Errors** UsageError if the file has no cluster of the class.
    """

    def __init__(self, code: NodeClass) -> None:
        if not code.cluster:
            raise UsageError(
                f"a trace needs a cluster; add `class Nodes(Cluster[{code.cls.__name__}]): ...`"
            )
        self.code = code
        place, _, name = code.cluster.partition("::")
        self.head: dict[str, Any] = {
            "spec": f"{Path(place).resolve() if Path(place).is_file() else place}::{name}",
            "sizes": {x.__name__: len(code.universe.elements[x]) for x in code.sized_sorts},
            "restarts": RESTARTS,
            "unseen": [],
        }
        for key in ("constants", "quorums"):
            if options := getattr(code.overrides, key):
                self.head[key] = dict(x.split("=", 1) for x in options)

    def lines_of(self, x: Observed) -> list[dict[str, Any]]:
        code = self.code
        steps: list[tuple[str, dict[str, Any]]]
        starts: list[tuple[str, dict[str, Any]]] = [("start", {})]
        ms, given = x.given if isinstance(x.given, AfterTime) else (0, x.given)
        fields = field_names(code.cluster_class)
        with code.universe:
            match given:
                case Receive(sender, data):
                    steps = [("receive", {"sender": repr(code.ids[sender]), "message": data})]
                case TimerExpired(timer):
                    steps = [("timeout", {"timer": code.json.encode(timer)})]
                case Request(data):
                    steps = [("request", {"request": data})]
                case _ if x.crashed is not None:
                    steps = [("restart", {}), *starts * ("deadlines" in fields)]
                case _:
                    steps = starts * ("started" in fields)
            if ms:
                steps.insert(0, ("tick", {"ms": ms}))
            own = {"node": repr(code.ids[x.node])}
            lines: list[dict[str, Any]] = [{"step": s, "with": own | y} for s, y in steps]
            if lines:
                lines[-1]["state"] = self.state_after(x)
        return lines

    def state_after(self, x: Observed) -> dict[str, Any]:
        code, me = self.code, repr(self.code.ids[x.node])
        has_outputs = isinstance(code.ids[x.node], code.whole.outputter or ())
        fields = code.json.encode(x.after)
        del fields["is"], fields["me"]
        sent = [[me, repr(code.ids[e.to]), e.message] for e in x.effects if isinstance(e, Send)]
        outputs = [
            [me, e.value]
            for e in x.effects
            if isinstance(e, Deliver) and has_outputs and not isinstance(e.value, Replied)
        ]
        added = {"sent": sent, "outputs": outputs}
        nodes = node_fields(code.classes)[type(code.ids[x.node])]
        return {nodes: {me: fields}} | {name: {"has": new} for name, new in added.items() if new}
