"""The events of etcd's Raft library, as its ``state_trace.go`` writes them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import msgspec
from msgspec import Struct

__all__ = ["BOOTSTRAP", "MESSAGES", "Event", "MalformedEvent", "Msg", "parse_event"]

BOOTSTRAP = ("InitState", "BecomeFollower", "ApplyConfChange")
"""The events that a server reports while it starts."""
MESSAGES = {
    "SendRequestVoteRequest": ("MsgVote",),
    "SendRequestVoteResponse": ("MsgVoteResp",),
    "SendAppendEntriesRequest": ("MsgApp", "MsgHeartbeat", "MsgSnap"),
    "SendAppendEntriesResponse": ("MsgAppResp", "MsgHeartbeatResp"),
}
MESSAGES |= {"Receive" + event[4:]: types for event, types in MESSAGES.items()}
EVENTS = (*BOOTSTRAP, *MESSAGES, "BecomeCandidate", "BecomeLeader", "Replicate", "Commit")
EVENTS += ("ChangeConf", "Ready")


class MalformedEvent(Exception):
    """An event has the right fields, but values that the library does not write."""


class HardState(Struct, forbid_unknown_fields=True):
    term: int
    vote: str
    commit: int


class Msg(Struct, rename={"sender": "from", "log_term": "logTerm"}):
    type: str
    term: int
    sender: str
    to: str
    entries: int
    log_term: int
    index: int
    commit: int
    reject: bool


class MembershipChange(Struct):
    nid: str
    action: str


class ConfChange(Struct):
    """A proposed membership change, or the voters after an applied one."""

    changes: list[MembershipChange] = []
    newconf: list[str] = []


class EventProperties(Struct):
    cc: ConfChange | None = None


class Event(Struct):
    name: str
    nid: str
    state: HardState
    role: str
    log: int
    conf: tuple[list[str], list[str]]
    msg: Msg | None = None
    prop: EventProperties | None = None

    @property
    def conf_change(self) -> ConfChange:
        return (self.prop and self.prop.cc) or ConfChange()


def parse_event(raw: Any, roles: Sequence[str]) -> Event:
    """Convert a JSON object to an event. **Errors** msgspec.ValidationError, MalformedEvent."""
    e = msgspec.convert(raw, Event)
    if e.name not in EVENTS:
        raise MalformedEvent(f"there is no event {e.name!r}")
    if e.role not in roles:
        raise MalformedEvent(f"there is no role {e.role!r}")
    servers = (
        e.nid,
        *e.conf[0],
        *e.conf[1],
        *e.conf_change.newconf,
        *(x.nid for x in e.conf_change.changes),
    )
    for n in (*servers, e.state.vote):
        if not n.isdecimal():
            raise MalformedEvent(f"a server is a decimal number in quotes, not {n!r}")
    if "0" in servers:
        raise MalformedEvent('"0" means nobody, and is not a server')
    if e.name not in MESSAGES:
        e.msg = None
        return e
    if (m := e.msg) is None:
        raise MalformedEvent(f"{e.name} needs a msg")
    if m.type not in MESSAGES[e.name]:
        raise MalformedEvent(f"{m.type!r} is not a message of {e.name}")
    here = m.sender if e.name.startswith("Send") else m.to
    if here != e.nid:
        raise MalformedEvent(f"{e.name} is written by {here}, not by {e.nid}")
    return e
