"""The calls of clients that go through the log, for the hosts of both Raft and Multi-Paxos."""

from __future__ import annotations

from typing import Any

from ..._register_sessions import GET, OPEN, PERFORM
from ...core import NodeId
from ...raft.requests import Reason
from ...raft.sessions import Closed, Opened
from ..key_value_store import KeyValueStore, decode_command, encode_command
from .wire import Answer, Call


class SessionGate:
    """Keeps the commands of sessions out of the log until every server can apply them."""

    def __init__(self, servers: int, app: KeyValueStore) -> None:
        self.peers, self.app = servers - 1, app
        self.able: dict[NodeId, bool] = {}
        """What each peer's latest frame has said."""

    @property
    def is_open(self) -> bool:
        return self.app._has_sessions or sum(self.able.values()) == self.peers

    def encode_call(self, call: Call) -> bytes | Answer:
        """Return the command for a read or a write, or the answer if it needs none."""
        client, number = call.client, call.number
        if call.opens:
            return (
                encode_command(client, number, OPEN, "", None) if self.is_open else Answer(number)
            )
        if call.session is None or (call.name == "read" and not self.is_open):
            return encode_command(client, number, call.name, call.key, call.value)
        if call.name == "read":
            return encode_command(client, number, GET, call.key, None)
        if not self.is_open:
            return Answer(number, refused="it has not applied the start of this session")
        return encode_command(client, number, PERFORM, call.key, (call.session, call.value))


def redirect(call: Call, leader: NodeId | None) -> Answer:
    """Only a leader hears from all servers, and so can tell whether they have sessions."""
    return Answer(call.number, refused=Reason.NO_LEADER.value, leader=leader)


def make_answer(number: int, result: Any) -> Answer:
    if isinstance(result, Opened):
        return Answer(number, session=result.session)
    return Answer(number, session=0) if isinstance(result, Closed) else Answer(number, result)


def check_command(data: bytes) -> None:
    """**Errors** ValueError, unless a call could have made this command."""
    _, _, name, _, argument = decode_command(data)
    match argument:
        case [int(), str()] if name == PERFORM:
            pass
        case str() | None if name in ("read", "write", OPEN, GET):
            pass
        case _:
            raise ValueError("an entry is neither a read nor a write")
