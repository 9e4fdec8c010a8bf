"""A key-value state machine that applies each client command once, however often it is in the log.

A command is *client, number, name, key, argument*. For each client the store keeps the number and
the result of its last command. This is part of every snapshot, so all replicas agree on what is a
duplicate (D. Ongaro, thesis, section 6.3). A client has one outstanding command at a time.

The result of a read is not kept, because it may be large, and a repeated read can run again.
"""

from __future__ import annotations

from typing import Any

import msgspec

__all__ = ["Command", "KeyValueStore", "decode_command", "encode_command"]

Command = tuple[int, int, str, str, Any]

_SUPERSEDED = ""
"""Stands for the result of the command before a read, which must not run after that read."""

_encode = msgspec.msgpack.Encoder().encode
_decode = msgspec.msgpack.Decoder(Command).decode
_known: dict[bytes, Command] = {}


def encode_command(client: int, number: int, name: str, key: str, argument: Any) -> bytes:
    return _encode((client, number, name, key, argument))


def decode_command(data: bytes) -> Command:
    found = _known.get(data)
    if found is None:
        if len(_known) > 100_000:
            _known.clear()
        found = _known[data] = _decode(data)
    return found


class KeyValueStore:
    """One replica of the state machine."""

    __slots__ = ("applied", "sessions", "values")

    def __init__(self) -> None:
        self.applied = 0
        self.values: dict[str, Any] = {}
        self.sessions: dict[int, tuple[int, Any]] = {}

    def apply(self, index: int, data: bytes | None) -> tuple[int, int, Any] | None:
        """Apply a log entry and return its client, number and result; None if it is empty or
        stale."""
        self.applied = index
        if data is None:
            return None
        client, number, name, key, argument = decode_command(data)
        last, answer = self.sessions.get(client, (0, None))
        if number < last:
            return None  # long since answered, or given up
        if name == "read":
            if number - 1 > last:
                self.sessions[client] = (number - 1, _SUPERSEDED)
            return client, number, self.execute(name, key, argument)
        if number > last:
            answer = self.execute(name, key, argument)
            self.sessions[client] = (number, answer)
        elif answer == _SUPERSEDED:
            return None
        return client, number, answer

    def execute(self, name: str, key: str, argument: Any) -> Any:
        match name:
            case "read":
                return self.values.get(key)
            case "write":
                self.values[key] = argument
                return None
            case _:
                expected, new = argument
                if self.values.get(key) != expected:
                    return False
                self.values[key] = new
                return True

    def snapshot(self) -> bytes:
        """Serialise the state in a canonical order."""
        return _encode((self.applied, sorted(self.values.items()), sorted(self.sessions.items())))

    def restore(self, data: bytes) -> None:
        self.applied, values, sessions = msgspec.msgpack.decode(
            data, type=tuple[int, list[tuple[str, Any]], list[tuple[int, tuple[int, Any]]]]
        )
        self.values, self.sessions = dict(values), dict(sessions)
