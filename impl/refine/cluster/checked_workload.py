"""The clients' workload for a run under faults, and the checks of what they observed.

Clients read, write and compare-and-set a few registers with unique values, and write other keys
once each. At the end all keys are read. Three things are checked: the registers' history is
linearizable; every acknowledged key exists, and none was written twice; and a watch of all keys
received each key's versions without gaps.
"""

from __future__ import annotations

from base64 import b64decode
from collections.abc import Iterable
from dataclasses import dataclass
from random import Random
from typing import Any

from ....api import check_history

__all__ = [
    "EVERYTHING",
    "REGISTERS",
    "ClientRequest",
    "ConsistencyViolation",
    "LinearizableWorkload",
]

REGISTERS = "adgkpt"
EVERYTHING = {"key": b"\0", "range_end": b"\0"}


class ConsistencyViolation(Exception):
    """The clients observed something that must not happen."""


@dataclass(frozen=True, slots=True)
class ClientRequest:
    path: str
    request: dict[str, Any]
    event: dict[str, Any]

    def to_history_completion_event(self, status: int, answer: Any) -> dict[str, Any]:
        """Return the completion event. With ``status`` 0 or 503 the outcome is unknown. **Errors**
        ConsistencyViolation."""
        event, kind = self.event | {"type": "ok"}, self.event["f"]
        if status not in (0, 200, 429, 503):
            raise ConsistencyViolation(f"{self.path} {self.request} is answered with {answer}")
        if status != 200:
            event["type"] = "fail" if status == 429 or kind == "read" else "info"
        elif kind == "read":
            event["value"] = int(b64decode(answer["kvs"][0]["value"])) if "kvs" in answer else None
        elif kind == "cas":
            event["result"] = answer.get("succeeded", False)
        return event


class LinearizableWorkload:
    """The linearizable clients. ``events`` is their history, for ``ballotproof linearize``."""

    def __init__(self, chance: Random) -> None:
        self.chance = chance
        self.events: list[dict[str, Any]] = []
        self.seen: dict[str, int] = {}
        self.acknowledged: set[str] = set()
        self.asked = self.done = 0

    def generate_request(self) -> ClientRequest:
        """Generate the next request. Call this before sending it."""
        self.asked = number = self.asked + 1
        key, kind = (
            self.chance.choice(REGISTERS),
            self.chance.choice(("read", "read", "write", "cas", "once")),
        )
        event: dict[str, Any] = {"process": number, "f": kind, "key": key}
        put = {"key": key.encode(), "value": b"%d" % number}
        if kind == "once":
            key = f"{key}/{number}"
            return ClientRequest("kv/put", put | {"key": key.encode()}, event | {"key": key})
        if kind == "read":
            asked = ClientRequest("kv/range", {"key": key.encode()}, event)
        elif kind == "write":
            asked = ClientRequest("kv/put", put, event | {"value": number})
        else:
            old = self.seen.get(key, 0)
            compare = {"key": key.encode(), "target": "VALUE", "value": b"%d" % old}
            txn = {"compare": [compare], "success": [{"request_put": put}]}
            asked = ClientRequest("kv/txn", txn, event | {"value": [old, number]})
        self.events.append(asked.event | {"type": "invoke"})
        return asked

    def record_response(self, asked: ClientRequest, status: int, answer: Any) -> None:
        """Record a response. **Errors** ConsistencyViolation."""
        event, kind = asked.to_history_completion_event(status, answer), asked.event["f"]
        self.done += status == 200
        if kind == "once":
            self.acknowledged |= {event["key"]} if status == 200 else set()
            return
        if kind == "read" and status == 200:
            self.seen[event["key"]] = event["value"] or 0
        self.events.append(event)

    def check(self, everything: Any) -> None:
        """Check the history, given a read of all keys after the last response. **Errors**
        ConsistencyViolation."""
        found = {b64decode(kv["key"]).decode(): kv for kv in everything.get("kvs", ())}
        if lost := self.acknowledged - found.keys():
            raise ConsistencyViolation(f"writes are lost: {sorted(lost)}")
        if twice := [key for key, kv in found.items() if "/" in key and kv["version"] != "1"]:
            raise ConsistencyViolation(f"writes were done twice: {twice}")
        for key in REGISTERS:
            last = ClientRequest("kv/range", {}, {"process": 0, "f": "read", "key": key})
            self.events.append(last.event | {"type": "invoke"})
            self.record_response(last, 200, {"kvs": [found[key]]} if key in found else {})
        if not (result := check_history(self.events)):
            raise ConsistencyViolation(str(result))

    def check_watch_events(self, parts: Iterable[Any], everything: Any | None) -> None:
        """Check what a watch of all keys received. If ``everything`` is given, the watch lasted to
        the end, unless it reports being cancelled. **Errors** ConsistencyViolation."""
        last: dict[str, tuple[int, int]] = {}
        for part in parts:
            if part.get("result", {"canceled": True}).get("canceled"):
                return
            for event in part["result"].get("events", ()):
                kv = event["kv"]
                new = int(kv["version"]), int(kv["mod_revision"])
                old = last.get(kv["key"], (new[0] - 1, 0))
                if new[0] != old[0] + 1 or new[1] <= old[1]:
                    raise ConsistencyViolation(
                        f"a watch was told {kv} after version and revision {old}"
                    )
                last[kv["key"]] = new
        for kv in (everything or {}).get("kvs", ()):
            if kv["key"] in last and last[kv["key"]][0] < int(kv["version"]):
                raise ConsistencyViolation(f"a watch was not told {kv}")
