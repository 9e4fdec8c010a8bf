"""Sessions whose clients have several commands under way: each takes effect once at most.

**Problem** In :mod:`.sessions` the highest number that was executed tells which commands are old.
If a client does not wait for each answer, its commands may reach the log in any order, and one with
a lower number may still be new.

**Idea** The state machine keeps the *set* of numbers that it has executed for a client. So that the
set stays small, each command names the oldest that its client still waits for. Lower numbers are
forgotten, and never executed again.

**Source** D. Ongaro, "Consensus: Bridging Theory and Practice" (PhD thesis, Stanford, 2014),
section 6.3.

**Modelled** One committed log, which Raft provides, with any commands in any order and any number
of times. The table of sessions is computed from the log alone, so the model keeps one copy for all
servers, which decides for each command whether it takes effect. Every server must follow that
decision, whether it has come there through the log or through a snapshot. **Left out** What
commands do, and their answers.
"""

from __future__ import annotations

from enum import Enum, auto

from ..lang import (
    Const,
    Holds,
    Map,
    Model,
    Protocol,
    Set,
    action,
    constraint,
    fill,
    invariant,
    reachable,
    record,
    require,
)
from .election import Server
from .sessions import Client


class Session(Enum):
    """A client has one session in its life."""

    UNUSED = auto()
    OPEN = auto()
    ENDED = auto()


@record
class Command:
    """A command of a client, at a place of the log."""

    place: int
    client: Client
    number: int


class PipelinedSessions(Protocol):
    """A log of numbered commands, and the servers that execute it."""

    numbers = Const[int]()  # the highest number that occurs
    max_log = Const[int]()  # no longer logs are explored

    length: int  # how many commands the log has
    effective: Set[Command]  # those of them that take effect
    void: Set[Command]  # and the others
    session: Map[Client, Session]
    oldest: Map[Client, int]  # the client waits for no lower number
    done: Map[Client, frozenset[int]]  # the numbers from there on that have taken effect
    passed: Map[Server, int]  # how many commands of the log a server has behind it

    def init(self) -> None:
        self.length = 0
        self.effective = Set()
        self.void = Set()
        self.session = fill(Client, Session.UNUSED)
        self.oldest = fill(Client, 1)
        self.done = fill(Client, frozenset[int]())
        self.passed = fill(Server, 0)

    # ------------------------------------------------------------------------------ the log
    @action
    def open(self, c: Client) -> None:
        """6.3. An entry registers a client."""
        require(self.session[c] == Session.UNUSED)
        self.session[c] = Session.OPEN

    @action
    def end(self, c: Client) -> None:
        """6.3. A log entry ends a session, and the numbers of its executed commands are
        forgotten."""
        require(self.session[c] == Session.OPEN)
        self.session[c] = Session.ENDED
        self.done[c] = frozenset()

    @action
    def commit(self, c: Client, n: int, oldest: int) -> None:
        """6.3. The next entry is command n of a client that waits for nothing below ``oldest``."""
        require(n in range(1, self.numbers + 1))
        require(oldest in range(1, n + 1))
        self.length += 1
        if self.is_new(c, n):
            self.effective.add(Command(self.length, c, n))
            self.done[c] = self.done[c] | {n}
        else:
            self.void.add(Command(self.length, c, n))
        self.oldest[c] = max(self.oldest[c], oldest)
        self.done[c] = frozenset(k for k in self.done[c] if k >= self.oldest[c])

    def is_new(self, c: Client, n: int) -> bool:
        return self.session[c] == Session.OPEN and n >= self.oldest[c] and n not in self.done[c]

    # ------------------------------------------------------------------------------ servers
    @action
    def execute(self, s: Server, x: Command) -> None:
        """A server executes the next command of the log, if the table has let it take effect."""
        require(x in self.effective)
        require(x.place == self.passed[s] + 1)
        self.passed[s] = x.place

    @action
    def skip(self, s: Server, x: Command) -> None:
        """A server passes over the next command of the log, if the table has rejected it."""
        require(x in self.void)
        require(x.place == self.passed[s] + 1)
        self.passed[s] = x.place

    @action
    def restore(self, s: Server, n: int) -> None:
        """5. A server goes on from a snapshot of n commands; or, after a restart, from none."""
        require(n in range(self.length + 1))
        self.passed[s] = n

    # --------------------------------------------------------------------------- properties
    def copies(self, x: Command, y: Command) -> bool:
        return x.client == y.client and x.number == y.number

    @invariant
    def at_most_once(self) -> bool:
        """No command takes effect twice (SE1)."""
        return all(x == y for x in self.effective for y in self.effective if self.copies(x, y))

    @invariant
    def none_shut_out(self) -> bool:
        """A command that its client waits for has taken effect, or will when it is committed."""
        return all(
            self.is_new(c, n) or any(x.client == c and x.number == n for x in self.effective)
            for c in Client
            if self.session[c] == Session.OPEN
            for n in range(self.oldest[c], self.numbers + 1)
        )

    @reachable
    def overtaken(self) -> bool:
        """A command can take effect after a later one of its client."""
        return any(
            x.client == y.client and x.number < y.number and x.place > y.place
            for x in self.effective
            for y in self.effective
        )

    @constraint
    def short_log(self) -> bool:
        return self.length <= self.max_log


MODELS = [
    Model(
        name="1 server, 1 client, 2 numbers, log 3",
        protocol=PipelinedSessions,
        sizes={Server: 1, Client: 1},
        constants={"numbers": 2, "max_log": 3},
        expect=Holds(states=759, depth=7),
    ),
    Model(
        name="1 server, 2 clients, 3 numbers, log 4",
        protocol=PipelinedSessions,
        sizes={Server: 1, Client: 2},
        constants={"numbers": 3, "max_log": 4},
        symmetry=True,
        slow=True,
        expect=Holds(states=917_151, depth=10),
    ),
]

COMPANIONS = {PipelinedSessions: {"proof": "ballotproof.proofs.raft.pipelined_sessions"}}
