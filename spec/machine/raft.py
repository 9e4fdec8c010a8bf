"""Raft without messages: the rules that a handler must obey, whatever it sends and stores.

**Problem** Raft's variants differ in their messages, timers and fields, but nearly all are safe for
the same reason. This machine states that reason once. A step is the net effect of one handler on
one server. :mod:`ballotproof.proofs.machine.raft` proves that all runs which obey the `Rules` are
safe, and ``prove`` shows that each handler of a variant obeys them.

**Source** D. Ongaro, "Consensus: Bridging Theory and Practice" (2014): chapter 3 for the rules,
chapter 4 for configurations, section 6.4 for reads. The form of the rules is ours.

**Modelled** A server has a term, a log and perhaps a vote. Only the *stored* prefix of its log
survives a crash. A compacted entry is still in the log. A *configuration* is an entry that says
which sets of servers are quorums; with fixed members there is only the first.

**Left out** Configurations that take effect when they are applied, and a follower that commits by
counting.
"""

# An observed function or a parameter has no body.
# mypy: disable-error-code="empty-body"
# pyright: reportReturnType=false

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Annotated, Any, TypeAlias

from ..nodes.raft import Command, Entry, Id
from .language import (
    Position,
    State,
    Term,
    derived,
    domain,
    implies,
    last,
    list_subsets,
    observed,
    on,
    parameter,
    recorded,
    rule,
    tagged,
    variable,
)

Servers: TypeAlias = frozenset[Id]
Payload: TypeAlias = Annotated[Entry, "payload"]
"""An entry without its term."""
End: TypeAlias = tuple[int, int]
"""The last term of a log, and its length. The greater end is the more up to date."""


def payload(entry: Entry) -> Payload:
    return replace(entry, term=0)


class Cluster(State):
    """What the machine sees of the servers, and the quorums that they use."""

    @observed
    def term(self, s: Id) -> int:
        """Its current term."""

    @observed
    def leads(self, s: Id) -> bool:
        """Whether it is the leader of that term."""

    @observed
    def vote(self, s: Id) -> Id | None:
        """Its vote in that term."""

    @observed
    def length(self, s: Id) -> int:
        """The length of its log."""

    @observed
    def entry(self, s: Id, j: Position) -> Entry:
        """An entry of its log."""

    @observed
    def stored(self, s: Id) -> int:
        """The number of its entries that survive a crash."""

    @observed
    def known(self, s: Id) -> int:
        """The number of entries that it takes to be committed."""

    @observed
    def applies(self, s: Id) -> int:
        """The number of entries in its state machine."""

    @observed
    def counts_at(self, s: Id) -> int:
        """It has counted its last commit by the configuration at this index."""

    @observed
    def number(self, s: Id) -> int:
        """It has given its reads the numbers up to this one."""

    @parameter
    def first_configuration(self) -> Payload:
        """That of a log without one."""

    @parameter
    def is_configuration(self, c: Annotated[Entry, "payload", "untagged"]) -> bool:
        """Whether an entry changes the quorums."""

    @parameter
    def can_elect(self, c: Payload, q: Servers) -> bool:
        """Whether these votes elect a candidate whose last configuration is c."""

    @parameter
    def can_commit(self, c: Payload, q: Servers) -> bool:
        """Whether an entry that these servers store may be committed."""

    @parameter
    def meet(self, c: Payload, d: Payload) -> bool:
        """Any symmetric relation that makes the quorums of two configurations intersect."""

    @parameter
    def may_follow(self, c: Payload, d: Payload) -> bool:
        """Any relation that includes each change that the protocol makes."""

    def end(self, s: Id) -> End:
        n = self.length(s)
        return self.entry(s, n - 1).term if n > 0 else 0, n

    @derived
    def last_change(self, s: Id, n: int) -> int:
        """The index of the last configuration among a server's first n entries, or 0."""
        return last(n, lambda j: self.is_configuration(self.entry(s, j)))

    def configuration(self, s: Id, n: int) -> Payload:
        i = self.last_change(s, n)
        return payload(self.entry(s, i - 1)) if i > 0 else self.first_configuration()

    @derived
    def meets_siblings(self, c: Payload, d: Payload) -> bool:
        """Whatever another leader has appended after c, d meets it."""
        return all(
            implies(self.may_follow(c, e) and self.meet(c, e), self.meet(d, e))
            for e in self.configurations()
            if on(self.may_follow(c, e))
        )

    def has_quorum(
        self, can: Callable[[Payload, Servers], bool], c: Payload, holds: Callable[[Id], bool]
    ) -> bool:
        """Whether something holds of all servers of a set that can elect, or can commit."""
        return any(can(c, q) and all(holds(s) for s in q) for q in self.sets())

    # A formula ranges over all values. Plain Python takes those that can matter in its run.
    @domain
    def terms(self) -> Iterable[Term]:
        return range(max(x.term(x.me) for x in self.run) + 2)

    @domain
    def positions(self) -> Iterable[Position]:
        return range(max(x.length(x.me) for x in self.run) + 2)

    @domain
    def sets(self) -> Iterable[Servers]:
        ids: Any = type(self.me)
        return list_subsets(ids)

    @domain
    def configurations(self) -> Iterable[Payload]:
        return {x.configuration(x.me, x.length(x.me)) for x in self.run}

    def default_of(self, kind: Any) -> Any:
        return {Entry: Entry(0, None), End: (0, 0), Servers: frozenset()}.get(
            kind, super().default_of(kind)
        )


class Replication(Cluster):
    """The history of elections, logs and commits. Only `lowest_end` ever falls."""

    def now(self) -> int:
        """The term of the server that has taken the step."""
        return self.term(self.me)

    def is_step_of(self, s: Id, u: int) -> bool:
        return s == self.me and u == self.now()

    # ---------------------------------------------------------------------------------- votes
    @variable
    def has_voted(self, s: Id, u: Term) -> bool:
        return self.before.has_voted(s, u) or (self.is_step_of(s, u) and self.votes())

    def votes(self) -> bool:
        return self.vote(self.me) is not None

    @recorded(lambda h, s, u: h.has_voted(s, u))
    def vote_of(self, s: Id, u: Term) -> Id | None:
        """A server's first vote in a term. No other counts."""
        return self.vote(self.me)

    @variable
    def lowest_end(self, s: Id, u: Term) -> End:
        """The least end that a server's log has had at the start of a step in which it voted."""
        old, end = self.before.lowest_end(s, u), self.before.end(self.me)
        is_lower = not (self.before.has_voted(s, u) and old <= end)
        return end if self.is_step_of(s, u) and self.votes() and is_lower else old

    @recorded(lambda h, s, u: u <= h.term(s))
    def end_on_entering(self, s: Id, u: Term) -> End:
        """The end of a server's log when it entered or passed a term."""
        return self.before.end(self.me)

    def voted(self, s: Id, u: int, candidate: Id, end: End) -> bool:
        """In term u, s has voted for the candidate, with a log that ended at or before `end`."""
        is_for = self.has_voted(s, u) and self.vote_of(s, u) == candidate
        return is_for and self.lowest_end(s, u) <= end

    # -------------------------------------------------------------------------------- leaders
    @variable
    def elected(self, u: Term) -> bool:
        """Whether a term has had a leader."""
        return self.before.elected(u) or (u == self.now() and self.leads(self.me))

    @recorded(lambda h, u: h.elected(u))
    def leader(self, u: Term) -> Id:
        me: Id = self.me
        return me

    @recorded(lambda h, u: h.elected(u))
    def start(self, u: Term) -> int:
        """The length of the leader's log when it was elected."""
        return self.before.length(self.me)

    @variable
    def led_length(self, u: Term) -> int:
        """The greatest length of the log of a term's leader."""
        old = self.before.led_length(u)
        return max(old, self.length(self.me)) if u == self.now() and self.leads(self.me) else old

    @recorded(lambda h, u, j: 0 <= j < h.led_length(u))
    def led(self, u: Term, j: Position) -> Entry:
        """An entry of the log of a term's leader."""
        return self.entry(self.me, j)

    def won(self, s: Id, u: int) -> bool:
        return self.elected(u) and self.leader(u) == s

    def wins(self) -> bool:
        """Whether the step is an election."""
        return self.leads(self.me) and not self.before.won(self.me, self.now())

    def leader_has(self, u: int, j: int, term: int) -> bool:
        """The log of u's leader has an entry of this term at position j."""
        return 0 <= j < self.led_length(u) and self.led(u, j).term == term

    def led_end(self, u: int, n: int) -> End:
        """The end of the first n entries of u's leader."""
        return self.led(u, n - 1).term if n > 0 else 0, n

    def is_led_end(self, u: int, n: int, term: int) -> bool:
        """The leader of term u has n entries or more, and entry n has this term."""
        return self.elected(u) and 0 <= n <= self.led_length(u) and self.led_end(u, n)[0] == term

    def are_led(self, u: int, n: int, entries: tuple[Entry, ...]) -> bool:
        """The leader of term u has these entries after its first n."""
        end = n + len(entries)
        return end <= self.led_length(u) and all(
            entries[j - n] == self.led(u, j) for j in range(n, end)
        )

    @derived
    def led_change(self, u: Term, n: int) -> int:
        """The index of the last configuration among the first n entries of u's leader, or 0."""
        return last(n, lambda j: self.is_configuration(self.led(u, j)))

    def led_configuration(self, u: int, n: int) -> Payload:
        i = self.led_change(u, n)
        return payload(self.led(u, i - 1)) if i > 0 else self.first_configuration()

    # -------------------------------------------------------------------------------- commits
    @variable
    def matched(self) -> int:
        """The last index at which the server stores an entry that its leader has."""
        me, u = self.me, self.now()
        return last(self.stored(me), lambda j: self.leader_has(u, j, self.entry(me, j).term))

    @variable
    def acked(self, s: Id, u: Term) -> int:
        """How much of the log of u's leader s has stored while it was in term u."""
        old = self.before.acked(s, u)
        return max(old, self.matched()) if self.is_step_of(s, u) else old

    def has_acked(self, s: Id, u: int, n: int) -> bool:
        return implies(tagged(Position, n - 1), n <= self.acked(s, u))

    def has_counted(self, x: Replication) -> bool:
        """In state x, before or after the step, the server leads and may commit what it knows."""
        a, me = self.before, self.me
        u, n, at = x.term(me), self.known(me), self.counts_at(me)
        return (
            x.leads(me)
            and n <= at <= x.length(me)
            and x.entry(me, n - 1).term == u
            and self.has_quorum(
                self.can_commit,
                x.configuration(me, at),
                lambda s: a.acked(s, u) >= n or (s == me and x.stored(me) >= n),
            )
        )

    def commit_term(self) -> int:
        """A leader may commit, and leave its term in the same step."""
        return self.now() if self.leads(self.me) else self.before.term(self.me)

    @variable
    def commits(self) -> bool:
        """Whether the step commits further entries."""
        is_more = self.known(self.me) > self.before.committed(self.commit_term())
        return is_more and (self.leads(self.me) or self.has_counted(self.before))

    @variable
    def committed(self, u: Term) -> int:
        """The number of entries that the leaders up to term u have committed."""
        old = self.before.committed(u)
        return max(old, self.known(self.me)) if self.commits() and u >= self.commit_term() else old

    @variable
    def total(self) -> int:
        """The number of entries that all leaders have committed."""
        old = self.before.total()
        return max(old, self.known(self.me)) if self.commits() else old

    @recorded(lambda h, j: 0 <= j < h.total())
    def chosen(self, j: Position) -> Entry:
        """A committed entry."""
        return self.led(self.commit_term(), j)

    @variable
    def applied(self) -> int:
        """The greatest number of entries that a server has applied."""
        return max(self.before.applied(), self.applies(self.me))

    @derived
    def chosen_change(self, n: int) -> int:
        """The index of the last configuration among the first n committed entries, or 0."""
        return last(n, lambda j: self.is_configuration(self.chosen(j)))

    def has_committed(self, s: Id, n: int) -> bool:
        """A server's log begins with the first n committed entries."""
        return n <= self.length(s) and all(self.entry(s, j) == self.chosen(j) for j in range(n))

    def follows(self, s: Id, u: int, n: int) -> bool:
        """A server's log begins with the first n entries of u's leader."""
        return n <= self.length(s) and all(self.entry(s, j) == self.led(u, j) for j in range(n))


class Rules(Replication):
    """What a handler must obey. ``a`` is the state before its step, and ``self`` that after it."""

    def keeps(self, n: int) -> bool:
        return all(self.entry(self.me, j) == self.before.entry(self.me, j) for j in range(n))

    @rule
    def terms_rise(self) -> bool:
        """A server never goes back to an earlier term."""
        return self.now() >= self.before.term(self.me)

    @rule
    def quorum_elects(self) -> bool:
        """A new leader has the votes of a quorum, whose logs were not ahead of its own."""
        a, me, u = self.before, self.me, self.now()
        if self.wins():
            return u >= 1 and a.end(me)[0] < u and self.has_electors()
        n = a.led_length(u)  # a leader may resume, after a restart, if it has kept its whole log
        return not self.leads(me) or a.leads(me) or (a.length(me) == n and a.follows(me, u, n))

    def has_electors(self) -> bool:
        c = self.before.configuration(self.me, self.before.length(self.me))
        return self.has_quorum(self.can_elect, c, self.supports)

    def supports(self, s: Id) -> bool:
        return self.voted(s, self.now(), self.me, self.before.end(self.me))

    @rule
    def leader_appends(self) -> bool:
        """A leader only appends to its log, and only entries of its term."""
        old, new = self.before.length(self.me), self.length(self.me)
        is_own = all(self.entry(self.me, j).term == self.now() for j in range(old, new))
        return not self.leads(self.me) or (new >= old and self.keeps(old) and is_own)

    @rule
    def follower_copies(self) -> bool:
        """A follower only cuts its log, or takes a prefix of its leader's."""
        a, me, n = self.before, self.me, self.length(self.me)
        return (
            self.leads(me)
            or (n <= a.length(me) and self.keeps(n))
            or (n <= a.led_length(self.now()) and self.follows(me, self.now(), n))
        )

    @rule
    def stored_entries_stay(self) -> bool:
        """A stored entry stays, unless the leader of the server's term lacks it."""
        a, me, u = self.before, self.me, self.now()
        return 0 <= self.stored(me) <= self.length(me) and all(
            (j < self.stored(me) and self.entry(me, j).term == a.entry(me, j).term)
            or (a.elected(u) and not a.leader_has(u, j, a.entry(me, j).term))
            for j in range(a.stored(me))
        )

    @rule
    def quorum_commits(self) -> bool:
        """Only a leader commits something new: an entry of its term that a quorum stores."""
        is_new = self.known(self.me) > self.before.committed(self.now())
        return not is_new or (
            self.has_counted(self) if self.leads(self.me) else self.has_counted(self.before)
        )

    @rule
    def configurations_take_turns(self) -> bool:
        """A configuration follows a committed one, and its quorums meet those of its rivals."""
        me = self.me
        return not self.leads(me) or all(
            not self.is_configuration(self.entry(me, j)) or self.may_change(j)
            for j in range(self.before.length(me), self.length(me))
            if on(self.last_change(me, j))
        )

    def may_change(self, j: int) -> bool:
        """The previous configuration c is committed, and the new one, d, meets it. The leader has
        committed in its term, unless d meets whatever an earlier leader has put after c."""
        c, d = self.configuration(self.me, j), payload(self.entry(self.me, j))
        return (
            self.last_change(self.me, j) <= self.settled(j)
            and self.meet(c, d)
            and self.meet(d, d)
            and self.may_follow(c, d)
            and (self.settled(j) > self.start(self.now()) or self.meets_siblings(c, d))
        )

    def settled(self, j: int) -> int:
        """The number of committed entries when the step appends position j."""
        is_earlier = self.commits() and self.counts_at(self.me) <= j
        return self.known(self.me) if is_earlier else self.before.committed(self.now())

    def are_quorums_sound(self) -> bool:
        """Each election quorum must intersect every other, and every commit quorum.

        That is for any two configurations that meet. The machine needs no more of its parameters.
        """
        every, first = self.configurations(), self.first_configuration()
        return self.meet(first, first) and all(
            self.meet(d, c)
            and self.intersects(c, d, self.can_elect)
            and self.intersects(c, d, self.can_commit)
            for c in every
            for d in every
            if on(self.meet(c, d))
            if self.meet(c, d)
        )

    def intersects(self, c: Payload, d: Payload, can: Callable[[Payload, Servers], bool]) -> bool:
        return all(
            implies(self.can_elect(c, q) and can(d, p), any(s in p for s in q))
            for q in self.sets()
            for p in self.sets()
            if on(self.can_elect(c, q), can(d, p))
        )


class Reads(Rules):
    """The history that tells whether a leader knows all that was committed when a read began."""

    @variable
    def numbers(self, s: Id) -> int:
        """A server has used up the numbers up to this one, also before a restart."""
        old = self.before.numbers(s)
        return max(old, self.number(s)) if s == self.me else old

    def is_used(self, reader: Id, n: int) -> bool:
        return 1 <= n <= self.numbers(reader)

    @recorded(lambda h, reader, n: h.is_used(reader, n))
    def floor(self, reader: Id, n: int) -> int:
        """The number of committed entries when the reader took the number n."""
        return self.before.total()

    @recorded(lambda h, reader, n, _: h.is_used(reader, n))
    def term_then(self, reader: Id, n: int, s: Id) -> int:
        """The term of s at that moment."""
        return self.before.term(s)

    def is_passed(self, u: int, v: int) -> bool:
        """Some term between u and v has had a leader."""
        return any(u < w < v and self.elected(w) for w in self.terms())

    @variable
    def has_defected(self, s: Id, u: Term) -> bool:
        """Whether s has cast a vote that could elect the first leader after term u. While a quorum
        has not, u has no successor. That is what a lease promises."""
        is_vote = s == self.me and self.votes() and not self.before.has_voted(s, self.now())
        is_next = u < self.now() and not self.before.is_passed(u, self.now())
        return self.before.has_defected(s, u) or (is_vote and is_next)

    def has_lease(self, u: int) -> bool:
        c = self.led_configuration(u, self.led_length(u))
        is_quorum = self.has_quorum(self.can_commit, c, lambda s: not self.has_defected(s, u))
        return self.elected(u) and is_quorum


class History(Reads):
    """The whole machine: also the calls of clients, on a register. They are numbered from 0."""

    @observed
    def is_called(self, s: Id) -> bool:
        """Whether its last step took a request."""

    @observed
    def command(self, s: Id) -> Command | None:
        """The command of that request. A call without one is a read."""

    @observed
    def waits(self, s: Id) -> bool:
        """Whether its latest call may still get a reply."""

    @variable
    def calls(self) -> int:
        return self.before.calls() + (1 if self.is_called(self.me) else 0)

    def is_call(self, c: int) -> bool:
        return 0 <= c < self.calls()

    @variable
    def latest_call(self, s: Id) -> int:
        is_new = s == self.me and self.is_called(s)
        return self.before.calls() if is_new else self.before.latest_call(s)

    @recorded(lambda h, c: h.is_call(c))
    def caller(self, c: int) -> Id:
        me: Id = self.me
        return me

    @recorded(lambda h, c: h.is_call(c))
    def call_command(self, c: int) -> Command | None:
        return self.command(self.me)

    @recorded(lambda h, c: h.is_call(c))
    def call_floor(self, c: int) -> int:
        """The number of committed entries when a call began."""
        return self.before.total()

    @recorded(lambda h, c: h.is_call(c))
    def call_index(self, c: int) -> int:
        """The index that a write gets if its server leads."""
        return self.before.length(self.me) + 1

    @variable
    def has_stray_command(self) -> bool:
        """Whether a leader has ever appended a command other than in the step of its call."""
        a, me = self.before, self.me
        is_own = a.leads(me) and not self.wins() and self.is_called(me)
        return a.has_stray_command() or (
            self.leads(me)
            and any(
                self.entry(me, j).command is not None
                and not (
                    is_own and j == a.length(me) and self.entry(me, j).command == self.command(me)
                )
                for j in range(a.length(me), self.length(me))
            )
        )

    def was_open(self) -> bool:
        return self.is_called(self.me) or self.before.is_open(self.me)

    @variable
    def is_open(self, s: Id) -> bool:
        """Whether a server has a call that may still get a reply."""
        return self.was_open() and self.waits(s) if s == self.me else self.before.is_open(s)

    @variable
    def is_closed(self, c: int) -> bool:
        """Whether a call has got its reply, or has been lost in a crash."""
        closes = self.was_open() and not self.waits(self.me) and c == self.latest_call(self.me)
        return self.before.is_closed(c) or closes

    @recorded(lambda h, c: h.is_closed(c))
    def seen(self, c: int) -> int:
        """The number of entries that its server had applied then."""
        return self.applies(self.me)

    @recorded(lambda h, c: h.is_closed(c))
    def next_call(self, c: int) -> int:
        """The first call to begin after that."""
        return self.calls()

    @recorded(lambda h, c: h.is_closed(c))
    def ceiling(self, c: int) -> int:
        """The number of committed entries then."""
        return self.total()

    @derived
    def last_write(self, n: int) -> int:
        """The index of the last command among the first n committed entries, or 0."""
        return last(n, lambda j: self.chosen(j).command is not None)

    def value_at(self, n: int) -> Command | None:
        """The register after the first n committed entries."""
        i = self.last_write(n)
        return self.chosen(i - 1).command if i > 0 else None

    def index_of(self, c: int) -> int:
        """The number of entries after which a call takes effect, its own included."""
        return self.seen(c) if self.call_command(c) is None else self.call_index(c)

    def takes_effect(self, c: int) -> bool:
        """A write's entry is committed, and was not when the call began. A read sees all that was
        committed when it began."""
        i, command = self.index_of(c), self.call_command(c)
        if command is None:
            return self.is_closed(c) and self.call_floor(c) <= i <= self.total()
        return self.call_floor(c) < i <= self.total() and self.chosen(i - 1).command == command

    def result_of(self, c: int) -> Command | None:
        command = self.call_command(c)
        return self.value_at(self.seen(c)) if command is None else command

    @derived
    def point(self, c: int) -> int | None:
        """The calls that take effect are ordered by this. A read follows the write at its index."""
        place = 2 * self.index_of(c) + (1 if self.call_command(c) is None else 0)
        return place if self.is_call(c) and self.takes_effect(c) else None

    @derived
    def value_after(self, c: int) -> Command | None:
        return self.value_at(self.index_of(c))

    @domain
    def call_numbers(self) -> Iterable[int]:
        return range(self.run[-1].calls() + 1)

    @domain
    def read_numbers(self) -> Iterable[int]:
        return {x.number(x.me) for x in self.run}
