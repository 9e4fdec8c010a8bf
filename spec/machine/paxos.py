"""Paxos without messages: the rules that a handler must obey, whatever it sends and stores.

**Problem** Variants of Paxos and Multi-Paxos differ in who tells whom what, but nearly all are safe
for the same reason. This machine states that reason once. A step is the net effect of one handler
on one server. :mod:`ballotproof.proofs.machine.paxos` proves that a slot has one chosen value in
all runs which obey the `Rules`, and ``prove`` shows that each handler of a variant obeys them.

**Source** L. Lamport, "Paxos Made Simple" (2001), and his TLA+ module Voting. The two kinds of
quorum follow H. Howard, D. Malkhi and A. Spiegelman, "Flexible Paxos" (2016). They may differ from
ballot to ballot, as in H. Howard, "Distributed Consensus Revised" (2019).

**Modelled** A server has a promise, and for each slot perhaps a vote and a proposal. A ballot has a
`round` and a `proposer`. Single-decree Paxos uses only slot 1.

**Left out** Fast ballots, in which several values are proposed, and changes of members.
"""

# An observed function or a parameter has no body.
# mypy: disable-error-code="empty-body"
# pyright: reportReturnType=false

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Annotated, Any, TypeAlias

from .language import (
    Position,
    State,
    derived,
    domain,
    implies,
    list_subsets,
    observed,
    on,
    parameter,
    recorded,
    rule,
    some,
    tagged,
    variable,
)

# Each family of node classes has its own types.
Server: TypeAlias = Annotated[Any, "server"]
Servers: TypeAlias = Annotated[Any, "servers"]
Ballot: TypeAlias = Annotated[Any, "ballot"]
Value: TypeAlias = Annotated[Any, "value"]
Slot: TypeAlias = Position


def at_most(a: Ballot | None, b: Ballot | None) -> bool:
    """Compare two ballots. None is below all."""
    return a is None or (b is not None and a <= b)


class Cluster(State):
    """What the machine sees of the servers, and the quorums that they use."""

    @observed
    def promised(self, s: Server) -> Ballot | None:
        """It votes in no lower ballot."""

    @observed
    def accepted(self, s: Server, i: Slot) -> Ballot | None:
        """The ballot of the vote that it has just cast for a slot, or else stores."""

    @observed
    def proposing(self, s: Server, i: Slot) -> Ballot | None:
        """The ballot in which it proposes a value for a slot."""

    @observed
    def offer(self, s: Server, i: Slot) -> Value:
        """That value."""

    @observed
    def round(self, s: Server) -> int:
        """The round of its latest ballot."""

    @observed
    def applies(self, s: Server) -> int:
        """The number of slots that it has applied."""

    @parameter
    def can_prepare(self, b: Ballot, q: Servers) -> bool:
        """Whether the promises of these servers end phase 1 of a ballot."""

    @parameter
    def can_choose(self, b: Ballot, q: Servers) -> bool:
        """Whether their votes in a ballot choose its value."""

    @parameter
    def is_usable(self, b: Ballot) -> bool:
        """Any condition that each ballot with a proposal meets."""

    def has_quorum(
        self, can: Callable[[Ballot, Servers], bool], b: Ballot, holds: Callable[[Server], bool]
    ) -> bool:
        """Whether something holds of all servers of a set that can prepare, or can choose."""
        return any(can(b, q) and all(holds(s) for s in q) for q in self.sets())

    # A formula ranges over all values. Plain Python takes those that can matter in its run.
    @domain
    def servers(self) -> Iterable[Server]:
        ids: Any = type(self.me)
        return [*ids]

    @domain
    def sets(self) -> Iterable[Servers]:
        return list_subsets(self.servers())

    @domain
    def slots(self) -> Iterable[Slot]:
        return range(max(self.collect(lambda view: view.slots()), default=0) + 2)

    @domain
    def ballots(self) -> Iterable[Ballot]:
        return self.collect(lambda view: view.ballots())


class History(Cluster):
    """The history of promises, votes and proposals. Nothing in it is ever taken back."""

    def has_joined(self, s: Server, b: Ballot) -> bool:
        return at_most(b, self.promised(s))

    @variable
    def has_voted(self, s: Server, b: Ballot, i: Slot) -> bool:
        return self.before.has_voted(s, b, i) or (s == self.me and self.accepted(s, i) == b)

    @variable
    def last_vote(self, s: Server, i: Slot) -> Ballot | None:
        """The highest ballot in which a server has voted for a slot."""
        old, new = self.before.last_vote(s, i), self.accepted(s, i)
        return new if s == self.me and at_most(old, new) else old

    @recorded(lambda h, s, b, _: h.has_joined(s, b))
    def vote_on_joining(self, s: Server, b: Ballot, i: Slot) -> Ballot | None:
        """Its last vote when it promised the ballot b, or passed it."""
        return self.last_vote(s, i)

    def reports(self, s: Server, b: Ballot, i: Slot, c: Ballot | None) -> bool:
        """When s joined the ballot b, it had no vote above c for the slot."""
        return self.has_joined(s, b) and at_most(self.vote_on_joining(s, b, i), c)

    @derived
    def is_free(self, b: Ballot, i: Slot) -> bool:
        """Whether a quorum has joined the ballot without a vote for the slot."""
        return self.has_quorum(self.can_prepare, b, lambda s: self.reports(s, b, i, None))

    @derived
    def is_bound(self, b: Ballot, i: Slot, c: Ballot) -> bool:
        """Whether a quorum has joined the ballot without a vote above c for the slot."""
        return self.has_quorum(self.can_prepare, b, lambda s: self.reports(s, b, i, c))

    @variable
    def has_stood(self, b: Ballot) -> bool:
        """Whether the proposer of a ballot has reached its round."""
        return self.before.has_stood(b) or (
            b.proposer == self.me and b.round <= self.round(self.me)
        )

    @recorded(lambda h, b: h.has_stood(b))
    def applied_on_standing(self, b: Ballot) -> int:
        """The number of slots that it had applied then. It need not hear of their votes."""
        return self.applies(self.me)

    @variable
    def is_proposed(self, b: Ballot, i: Slot) -> bool:
        return self.before.is_proposed(b, i) or self.proposing(self.me, i) == b

    @recorded(lambda h, b, i: h.is_proposed(b, i))
    def proposal(self, b: Ballot, i: Slot) -> Value:
        return self.offer(self.me, i)

    def proposes(self, b: Ballot, i: Slot, value: Value) -> bool:
        return self.is_proposed(b, i) and self.proposal(b, i) == value

    @derived
    def has_won(self, b: Ballot, i: Slot) -> bool:
        """Whether a quorum has voted for the proposal of a ballot."""
        is_quorum = self.has_quorum(self.can_choose, b, lambda s: self.has_voted(s, b, i))
        return self.is_proposed(b, i) and is_quorum

    @variable
    def is_decided(self, i: Slot) -> bool:
        return any(self.has_won(b, i) for b in self.ballots() if on(self.has_won(b, i)))

    @recorded(lambda h, i: h.is_decided(i))
    def winner(self, i: Slot) -> Ballot:
        """The first ballot to win a slot."""
        return some(self.ballots(), lambda b: self.has_won(b, i))

    @recorded(lambda h, i: h.is_decided(i))
    def chosen(self, i: Slot) -> Value:
        return self.proposal(self.winner(i), i)

    def is_chosen(self, i: Slot, value: Value) -> bool:
        return self.is_decided(i) and self.chosen(i) == value


class Rules(History):
    """What a handler must obey. ``a`` is the state before its step, and ``self`` that after it."""

    @rule
    def promises_stay(self) -> bool:
        """A server never takes back a promise."""
        return at_most(self.before.promised(self.me), self.promised(self.me))

    @rule
    def ballot_has_one_value(self) -> bool:
        """A server proposes only in its own ballots, and only one value for a ballot and a slot."""
        return all(self.is_own(self.proposing(self.me, i), i) for i in self.slots())

    def is_own(self, b: Ballot | None, i: Slot) -> bool:
        return b is None or (
            b.proposer == self.me
            and self.is_usable(b)
            and self.proposal(b, i) == self.offer(self.me, i)
        )

    @rule
    def proposals_are_safe(self) -> bool:
        """A new proposal repeats the highest vote that a quorum has reported, if there is one."""
        return all(self.is_safe(self.proposing(self.me, i), i) for i in self.slots())

    def is_safe(self, b: Ballot | None, i: Slot) -> bool:
        """No phase 1 is needed for the chosen value, or for that of the ballot just below, or in
        the lowest of all ballots."""
        a, value = self.before, self.offer(self.me, i)
        return (
            b is None
            or a.is_proposed(b, i)
            or self.is_free(b, i)
            or any(
                a.proposes(c, i, value) and (self.is_bound(b, i, c) or self.is_next(c, b))
                for c in self.ballots()
                if on(a.is_proposed(c, i))
            )
            or a.is_chosen(i, value)
            or self.is_next(None, b)
        )

    def is_next(self, c: Ballot | None, b: Ballot) -> bool:
        """Whether each ballot below b is at most c."""
        return all(
            implies(self.is_usable(x) and x < b, at_most(x, c))
            for x in self.ballots()
            if on(self.is_usable(x))
        )

    @rule
    def votes_keep_promises(self) -> bool:
        """A server votes only for a proposal, and not below the ballot that it has promised."""
        return all(self.may_vote(self.accepted(self.me, i), i) for i in self.slots())

    def may_vote(self, b: Ballot | None, i: Slot) -> bool:
        a, me = self.before, self.me
        return (
            b is None
            or a.has_voted(me, b, i)
            or (self.is_proposed(b, i) and at_most(a.promised(me), b))
        )

    def are_quorums_sound(self) -> bool:
        """Each quorum of phase 1 must intersect each quorum of phase 2 of a lower ballot."""
        return all(
            any(s in q and s in p for s in self.servers())
            for b in self.ballots()
            for q in self.sets()
            if self.is_usable(b) and self.can_prepare(b, q)
            for c in self.ballots()
            if self.is_usable(c) and c < b
            for p in self.sets()
            if on(self.can_prepare(b, q), self.can_choose(c, p))
            if self.can_choose(c, p) and tagged(Server, b.proposer) and tagged(Server, c.proposer)
        )
