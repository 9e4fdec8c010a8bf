"""A server's decisions: it keeps the duties of a client, and the duties of a host towards time.

**Theorem** With ``impl/cluster/decisions.py``, a server gives each batch its own number in a
session that was opened for it. It acknowledges no response that is awaited, or that has a ticket,
and leaves a bounded number unacknowledged. No timer fires early, whatever the stalls, and no lease
rests on a peer with a shorter timeout.
"""

# The module's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....impl.cluster import decisions
from ....impl.raft import log, sessions
from ....spec.lang import Const, Model, Proof, Protocol, Set, action, invariant, record, require
from ....spec.lang.instantiation import instantiate
from ....spec.lang.restriction import trust
from ..service.sorts import Command
from .contract_tests import HOST_TESTS


@record
class Perform:
    session: int
    sequence: int
    answered: int
    command: Command


(rules,) = instantiate(
    decisions, replacing={log: {"Command": Command}, sessions: {"Perform": Perform}}
)


class Decisions(Protocol):
    """One replica, from its start to its crash, with one of its timers."""

    numbers = Const[frozenset[int]]()  # any set
    timeout = Const[int]()
    loyal_until = Const[int]()  # the end of a promise from before the start

    outbox: rules.Outbox
    opened: Set[int]
    sent: Set[Perform]
    awaited: frozenset[int]
    tickets: Set[tuple[int, int]]
    now: int
    timer: int
    due: int  # the time for which the core has set the timer
    impatient: Set[int]  # when a peer with a shorter timeout has replied
    suspended_until: int

    def init(self) -> None:
        self.outbox = rules.Outbox()
        self.opened = Set()
        self.sent = Set()
        self.awaited = frozenset()
        self.tickets = Set()
        self.now = self.timer = self.due = self.suspended_until = 0
        self.impatient = Set()

    @action
    def open_session(self, name: int) -> None:
        require(name in self.numbers)
        self.opened.add(name)
        self.outbox = rules.with_session(self.outbox, name)

    @action
    def close_session(self, name: int) -> None:
        require(name in self.numbers)
        self.outbox = rules.without_session(self.outbox, name)

    @action
    def propose(self, commands: Command, flights: int, queued: int) -> None:
        require(flights in self.numbers)
        require(queued in self.numbers)
        require(rules.hold_until(None, queued, flights, self.now) is None)
        require(rules.may_batch(self.outbox, flights))
        outbox, x = rules.with_batch(self.outbox, commands)
        assert x.command == commands
        assert all(y.sequence != x.sequence for y in self.sent), "a number is used twice"
        self.outbox = outbox
        self.sent.add(x)
        self.awaited |= {x.sequence}

    @action
    def release(self, sequence: int) -> None:
        require(sequence in self.awaited)
        self.awaited -= {sequence}
        self.outbox = rules.without_batch(self.outbox, sequence)

    @action
    def issue_ticket(self, x: Perform) -> None:
        require(x in self.sent)
        require(x.sequence in self.awaited)
        self.tickets.add((x.session, x.sequence))
        self.outbox = rules.without_session(self.outbox, x.session)

    @action
    def set_timer(self, at: int) -> None:
        require(at in self.numbers)
        self.timer = self.due = at

    @action
    def wait(self, now: int, stalled: int) -> None:
        require(now in self.numbers)
        require(stalled in self.numbers)
        require(now >= self.now and stalled >= 0)
        self.now = now
        self.timer = rules.after_stall(self.timer, now, stalled, self.timeout)

    @action
    def hear_reply(self, announced: int) -> None:
        require(announced in self.numbers)
        if announced < self.timeout:
            self.impatient.add(self.now)
        self.suspended_until = rules.suspension_after_reply(
            self.suspended_until, self.now, self.timeout, announced
        )

    @invariant
    def sessions_own(self) -> bool:
        """A batch names a session that the log has already opened for this server."""
        return all(x.session in self.opened for x in self.sent)

    @invariant
    def awaited_kept(self) -> bool:
        """No batch acknowledges one that is awaited, itself included."""
        return all(x.answered <= n for x in self.sent for n in self.awaited)

    @invariant
    def tickets_kept(self) -> bool:
        """A batch with a ticket is never acknowledged."""
        return all(x.answered <= n for x in self.sent for s, n in self.tickets if x.session == s)

    @invariant
    def responses_bounded(self) -> bool:
        """A session keeps at most 32 responses."""
        return all(1 <= x.answered <= x.sequence < x.answered + 32 for x in self.sent)

    @invariant
    def never_early(self) -> bool:
        """A timer fires only after its time, and after the promise from before the start."""
        fires = rules.may_fire(self.timer, self.now, self.loyal_until)
        return not fires or self.now >= max(self.due, self.loyal_until)

    @invariant
    def leases_backed(self) -> bool:
        """A lease is used only when each that could rest on a shorter promise has ended."""
        uses = rules.may_use_lease(self.suspended_until, self.now)
        return not uses or all(at + self.timeout <= self.now for at in self.impatient)

    @invariant
    def waits_end(self) -> bool:
        """When its time has come, a held batch is proposed, and an idle server retries."""
        return all(
            rules.hold_until(at, a, b, self.now) is None
            and rules.is_retry_due(a, b, at, self.now, False)
            for at in self.numbers
            for a in self.numbers
            for b in self.numbers
            if at <= self.now
        )


trust(Decisions, host="a server carries out these decisions; the shipped hosts are tested for that")


class DecisionsProof(Decisions):
    """The decisions, with their lemmas."""

    @invariant
    def numbers_past(self) -> bool:
        """The outbox knows all numbers in use. Holds because it gives them out in order."""
        o = self.outbox
        return (
            o.sequence >= 0
            and o.awaited == self.awaited
            and all(1 <= n <= o.sequence for n in self.awaited)
            and all(x.sequence <= o.sequence and x.session <= o.session for x in self.sent)
        )

    @invariant
    def session_fresh(self) -> bool:
        """The open session has no ticket. Holds because a ticket closes its session, and only a
        later one is opened (`numbers_past`)."""
        o = self.outbox
        return (not o.is_open or o.session in self.opened) and all(
            s < o.session or (s == o.session and not o.is_open) for s, _ in self.tickets
        )

    @invariant
    def times_cover(self) -> bool:
        """The timer and the suspension are late enough. Holds because both are only extended."""
        return self.timer >= self.due and all(
            at <= self.now and at + self.timeout <= self.suspended_until for at in self.impatient
        )


DECISIONS = Proof(
    name="decisions",
    protocol=DecisionsProof,
    of=Decisions,
    instances=[
        Model(
            name="three numbers",
            protocol=DecisionsProof,
            sizes={Command: 1},
            constants={"numbers": {0, 1, 2}, "timeout": 1, "loyal_until": 1},
        )
    ],
    contract_tests=HOST_TESTS,
    slow=True,
)
