"""The service that clients see: one state machine, which runs each request at most once.

**Theorem** A cluster of Raft or Multi-Paxos servers with ``impl/raft/sessions.py`` refines
`Service`, for every size and every deterministic state machine.

A call takes effect in a step between `call` and `reply`, and a read returns a state from between
its `begin_read` and `end_read`. So every history is linearizable. A call that is retried, or
executed twice, has the same session and number, and runs no command again.
"""

# The sessions' instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="exhaustive-match, name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import Const, Map, Protocol, Set, action, all_values, require
from .instance import sessions
from .sorts import Call, Command, Query, Response, State

__all__ = ["Clients", "Service"]


class Clients(Protocol):
    """What clients ask, and what they are told."""

    initial = Const[State]()
    machine = Const[Map[tuple[State, Command], tuple[State, Response]]]()
    numbers = Const[frozenset[int]]()  # any set

    calls: dict[Call, sessions.Operation]
    rejected: Set[Call]
    outcomes: Set[tuple[Call, sessions.Outcome]]
    replies: Set[tuple[Call, sessions.Outcome]]
    seen: Set[tuple[Query, State]]

    def init(self) -> None:
        self.calls = {}
        self.rejected = Set()
        self.outcomes = Set()
        self.replies = Set()
        self.seen = Set()

    @action
    def call(self, c: Call, operation: sessions.Operation) -> None:
        require(operation in all_values(sessions.Operation, ints=self.numbers))
        require(c not in self.calls)
        self.calls[c] = operation

    @action
    def reply(self, c: Call, outcome: sessions.Outcome) -> None:
        require(outcome in {x for d, x in self.outcomes if d == c})
        self.replies.add((c, outcome))


class Service(Clients):
    """One copy of the state machine."""

    states: tuple[State, ...]  # at first, and after each step
    answered: dict[int, int]  # of each open session, the first number that is not acknowledged
    responses: dict[tuple[int, int], Response]  # by session and number, for ever
    reads: dict[Query, int]  # the step at which each began

    def init(self) -> None:
        super().init()
        self.states = (self.initial,)
        self.answered = {}
        self.responses = {}
        self.reads = {}

    @action
    def reject(self, c: Call) -> None:
        require(c in self.calls and all(d != c for d, _ in self.outcomes))
        self.rejected.add(c)

    @action
    def idle(self) -> None:
        self.states += (self.states[-1],)

    @action
    def execute(self, c: Call, evicted: int) -> None:
        require(evicted in range(len(self.states)))
        require(c in self.calls and c not in self.rejected)
        self.states += (self.states[-1],)
        step = len(self.states) - 1
        match self.calls[c]:
            case sessions.Open():
                self.answered.pop(evicted, None)
                self.answered[step] = 1
                self.outcomes.add((c, sessions.Opened(step)))
            case sessions.Perform(session, n, answered, command) if session in self.answered:
                self.answered[session] = max(self.answered[session], answered)
                if n < self.answered[session]:
                    self.outcomes.add((c, sessions.Known()))
                elif (session, n) in self.responses:
                    self.outcomes.add((c, sessions.Answered(self.responses[session, n], True)))
                else:
                    state, response = self.machine[self.states[step], command]
                    self.states = (*self.states[:step], state)
                    self.responses[session, n] = response
                    self.outcomes.add((c, sessions.Answered(response, False)))
            case sessions.Perform():
                self.outcomes.add((c, sessions.Closed()))
            case sessions.Close(session):
                self.answered.pop(session, None)
                self.outcomes.add((c, sessions.Closed()))

    @action
    def begin_read(self, q: Query) -> None:
        require(q not in self.reads)
        self.reads[q] = len(self.states) - 1

    @action
    def end_read(self, q: Query, step: int) -> None:
        require(step in range(len(self.states)))
        require(q in self.reads and step >= self.reads[q])
        self.seen.add((q, self.states[step]))
