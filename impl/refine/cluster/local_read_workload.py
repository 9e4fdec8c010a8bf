"""Clients that read their server's local replica (``serializable``), checked against the weaker
consistency models.

Their reads may be stale. But a client that stays with one running server sees each group's log in
order, including its own writes. So the history is sequentially consistent while there is one group,
and per key when there are several, and all servers eventually agree.
"""

from __future__ import annotations

from base64 import b64decode
from collections import Counter
from collections.abc import Hashable, Iterable
from random import Random
from typing import Any, get_args

from ....api import Consistency, check_history
from .checked_workload import ClientRequest, ConsistencyViolation

__all__ = ["LocalReadWorkload"]

KEYS = "hq"
ORDERS = [x for x in get_args(Consistency) if x not in ("linearizable", "eventual")]


class LocalReadWorkload:
    """The local-read clients. ``events`` is their history, for ``ballotproof linearize``."""

    def __init__(self, chance: Random) -> None:
        self.chance = chance
        self.events: list[dict[str, Any]] = []
        self.clients: dict[Hashable, int] = {}

    def generate_request(self, connection: Hashable) -> ClientRequest:
        """Generate the next request on a connection, which has only one in flight."""
        number, key = len(self.events) + 1, self.chance.choice(KEYS)
        event = {"process": self.clients.setdefault(connection, number), "key": key}
        if self.chance.random() < 0.75:
            read = {"key": key.encode(), "serializable": True}
            asked = ClientRequest("kv/range", read, event | {"f": "read"})
        else:
            put = {"key": key.encode(), "value": b"%d" % number}
            asked = ClientRequest("kv/put", put, event | {"f": "write", "value": number})
        self.events.append(asked.event | {"type": "invoke"})
        return asked

    def record_response(self, asked: ClientRequest, status: int, answer: Any) -> None:
        """Record a response. After a write with an unknown outcome, the connection continues as a
        new client. **Errors** ConsistencyViolation."""
        event = asked.to_history_completion_event(status, answer)
        if event["type"] == "info":
            self.clients = {c: n for c, n in self.clients.items() if n != event["process"]}
        self.events.append(event)

    def check(self, copies: Iterable[Any], *, moved: bool) -> Counter[str]:
        """Check the history, given each server's final copy of all keys. **Errors**
        ConsistencyViolation, also if the check is undecided."""
        rest = len(self.events)
        for copy in copies:
            found = {b64decode(kv["key"]).decode(): {"kvs": [kv]} for kv in copy.get("kvs", ())}
            client = len(self.events) + 1
            for key in KEYS:
                last = ClientRequest("kv/range", {}, {"process": client, "f": "read", "key": key})
                self.events.append(last.event | {"type": "invoke"})
                self.record_response(last, 200, found.get(key, {}))
        # The last read of a client that has left may be stale, so it does not show the final state.
        ending = [x for n, x in enumerate(self.events) if n >= rest or x["f"] == "write"]
        if not (result := check_history(ending, consistency="eventual")):
            raise ConsistencyViolation(str(result))
        for keys in KEYS if moved else [KEYS]:
            history = check_history(x for x in self.events if x["key"] in keys).history
            for model in reversed(ORDERS):
                if not (result := check_history(history, consistency=model)):
                    raise ConsistencyViolation(str(result))
        return Counter(
            {
                "answers to nearby clients": sum(x["type"] == "ok" for x in self.events),
                "runs with old reads": int(not check_history(self.events)),
            }
        )
