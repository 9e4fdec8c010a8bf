"""The calls of clients that go through the log, for the hosts of both Raft and Multi-Paxos."""

from __future__ import annotations

from typing import Any

from ...core import NodeId
from ...raft.requests import Reason
from ...raft.sessions import Closed, Opened
from ...register_sessions import GET, OPEN, PERFORM
from ..key_value_store import KeyValueStore, decode_command, encode_command
from .decisions import Route, choose_route, with_announcement
from .wire import Answer, Call


class SessionGate:
    """Keeps the commands of sessions out of the log until every server can apply them."""

    def __init__(self, me: NodeId, servers: int, app: KeyValueStore) -> None:
        self.unable, self.app = frozenset(range(servers)) - {me}, app

    def hear(self, peer: NodeId, knows_sessions: bool) -> None:
        self.unable = with_announcement(self.unable, peer, knows_sessions)

    def encode_call(self, call: Call) -> bytes | Answer:
        """Return the command for a read or a write, or the answer if it needs none."""
        client, number = call.client, call.number
        is_read, names_session = call.name == "read", call.session is not None
        match choose_route(call.opens, is_read, names_session, self.app._has_sessions, self.unable):
            case Route.PERFORM:
                return encode_command(client, number, PERFORM, call.key, (call.session, call.value))
            case Route.GET:
                return encode_command(client, number, GET, call.key, None)
            case Route.OPEN:
                return encode_command(client, number, OPEN, "", None)
            case Route.PLAIN:
                return encode_command(client, number, call.name, call.key, call.value)
            case Route.NO_SESSION:
                return Answer(number)
            case Route.REFUSED:
                return Answer(number, refused="it has not applied the start of this session")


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
