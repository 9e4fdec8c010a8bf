"""Why a command takes effect at most once: one that has taken effect is never new again.

**Theorem** For :mod:`ballotproof.spec.raft.pipelined_sessions`, with any number of clients, servers
and commands: no command takes effect twice (`at_most_once`), and none that a client still waits for
is refused (`none_shut_out`). The specification takes the committed log as given. That all servers
have the same one is State Machine Safety (:mod:`ballotproof.proofs.raft.deployed`); the two proofs
are not composed mechanically.

**The argument** A client numbers its commands, and the state machine keeps a *table* of the numbers
that it has executed. A command is *new*, and takes effect, if its session is open, its client may
still wait for it, and its number is not in the table.

The number of a command that has taken effect stays in the table until the client waits only for
higher numbers, or until its session ends. Neither is undone, because a client has one session in
its life.

**Source** ``ballotproof prove raft.pipelined_sessions::PipelinedSessions --auto`` inferred the
lemmas. Their names and reasons were written afterwards.
"""

from __future__ import annotations

from ...spec.lang import Model, Proof, invariant
from ...spec.raft.election import Server
from ...spec.raft.pipelined_sessions import PipelinedSessions, Session
from ...spec.raft.sessions import Client


class PipelinedSessionsProof(PipelinedSessions):
    """Sessions, with the lemmas that make their properties inductive."""

    @invariant
    def done_after_open(self) -> bool:
        """The table has no numbers of a client whose session has not begun.

        Holds because only an open session adds any, and no session becomes unused again.
        """
        return all(self.session[c] != Session.UNUSED for c in Client for _ in self.done[c])

    @invariant
    def effective_after_open(self) -> bool:
        """No command takes effect before its client's session has begun.

        Holds because only a command of an open session does.
        """
        return all(self.session[x.client] != Session.UNUSED for x in self.effective)

    @invariant
    def effective_not_new(self) -> bool:
        """A command that has taken effect is not new.

        Holds because its number leaves the table only when it is too old or the session ends, and
        that session is not opened again (`effective_after_open`).
        """
        return all(not self.is_new(x.client, x.number) for x in self.effective)


PROOFS = [
    Proof(
        name="any size",
        protocol=PipelinedSessionsProof,
        of=PipelinedSessions,
        lemmas={
            "commit/at_most_once": ("effective_not_new",),
            "open/none_shut_out": ("done_after_open",),
        },
        instances=[
            Model(
                name="1 server, 2 clients, 2 numbers, log 3",
                protocol=PipelinedSessionsProof,
                sizes={Server: 1, Client: 2},
                constants={"numbers": 2, "max_log": 3},
                integers=(0, 3),
            ),
        ],
    ),
]
