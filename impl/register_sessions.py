"""The sessions of the clients of ``ballotproof run``, in the proved table of :mod:`.raft.sessions`.

A client has one call at a time, so each call acknowledges all earlier ones. ``serve`` needs this
too, to read a log that ``run`` has started.
"""

from __future__ import annotations

from collections.abc import Callable

from msgspec import Struct

from .raft import sessions

OPEN, PERFORM, GET = "open", "perform", "get"
"""The names of the commands of a client with a session. Servers up to 0.3.0 know none of them."""


class RegisterSessions(Struct):
    table: sessions.Sessions = sessions.Sessions()
    owners: dict[int, int] = {}
    """The client of each open session. One that has outlived its cluster names another's."""

    def open(self, index: int, client: int) -> None:
        """Open the session that is named after this index."""
        self.table, _ = apply(self.table, index, sessions.Open(), bytes)
        self.owners[index] = client
        if len(self.owners) > len(self.table.open):
            self.owners = {x.name: self.owners[x.name] for x in self.table.open}

    def perform(
        self, index: int, client: int, session: int, number: int, run: Callable[[], bytes]
    ) -> sessions.Outcome:
        if self.owners.get(session) != client:
            return sessions.Closed()
        operation = sessions.Perform(session, number, number, b"")
        self.table, outcome = apply(self.table, index, operation, run)
        return outcome


def apply(
    table: sessions.Sessions, index: int, operation: sessions.Operation, run: Callable[[], bytes]
) -> tuple[sessions.Sessions, sessions.Outcome]:
    """Apply an operation whose command is ``run``, which changes the state in place."""
    table, _, outcome = sessions.apply(table, None, index, operation, lambda *_: (None, run()))
    return table, outcome
