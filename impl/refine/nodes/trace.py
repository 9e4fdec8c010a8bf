"""The trace of a running node, as steps of the cluster model: one line for each handler."""

from __future__ import annotations

from pathlib import Path
from typing import Any, NamedTuple

from ....spec.lang.errors import UsageError
from ....spec.lang.node import overrides
from ...core import Deliver, Receive, Send, TimerExpired
from ...host.observed import Observed
from .node_class import NodeClass

__all__ = ["NodeTraceFormat", "Replied", "Request"]

RESTARTS = 1_000_000


class Request(NamedTuple):
    """The input for a client's request, in its JSON form."""

    data: Any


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
        with code.universe:
            match x.given:
                case Receive(sender, data):
                    steps = [("receive", {"sender": repr(code.ids[sender]), "message": data})]
                case TimerExpired(timer):
                    steps = [("timeout", {"timer": code.json.encode(timer)})]
                case Request(data):
                    steps = [("request", {"request": data})]
                case _ if x.crashed is not None:
                    steps = [("restart", {})]
                case _:
                    steps = [("start", {})] if overrides(code.cls, "on_start") else []
            own = {"node": repr(code.ids[x.node])}
            lines: list[dict[str, Any]] = [{"step": s, "with": own | given} for s, given in steps]
            if lines:
                lines[-1]["state"] = self.state_after(x)
        return lines

    def state_after(self, x: Observed) -> dict[str, Any]:
        code, types, me = self.code, self.code.types, repr(self.code.ids[x.node])
        fields = code.json.encode(x.after)
        del fields["is"], fields["me"]
        sent = [[me, repr(code.ids[e.to]), e.message] for e in x.effects if isinstance(e, Send)]
        outputs = [
            [me, e.value]
            for e in x.effects
            if isinstance(e, Deliver)
            and types.output is not None
            and not isinstance(e.value, Replied)
        ]
        added = {"sent": sent, "outputs": outputs}
        return {"nodes": {me: fields}} | {name: {"has": new} for name, new in added.items() if new}
