"""The history of leaders that take over each slot, as in Multi-Paxos.

An acceptor stores the ballot of its vote in each slot. A new leader proposes, slot by slot, the
value of the highest vote that an election quorum reports.
"""

from __future__ import annotations

from abc import abstractmethod
from typing import Any, TypeAlias

from ...spec.lang import Set, invariant
from .theorem import Id, LogTheorem, Position, Term

Entry: TypeAlias = Any


class Slots(LogTheorem):
    """A proposal or a vote is a ballot, a slot and a value."""

    led: Set[tuple[Term, Position, Entry]]  # all proposals

    @abstractmethod
    def has_promised(self, s: Id, t: Term) -> bool: ...
    @abstractmethod
    def votes_of(self, s: Id) -> frozenset[tuple[Term, Position, Entry]]: ...

    def begin_history(self) -> None:
        self.led = Set()
        self.held = Set()

    def record_led(self, s: Id) -> None:
        for t, i, v in self.votes_of(s):
            self.led.add((t, i, v))

    def record_held(self, s: Id) -> None:
        for t, i, _ in self.votes_of(s):
            self.held.add((s, t, i))

    def led_terms(self) -> frozenset[Term]:
        return frozenset(t for t, _, _ in self.led)

    def chosen(self) -> frozenset[tuple[Term, Position]]:
        return frozenset((u, i) for u, i, _ in self.led if self.is_held_by_quorum(u, i))

    def drops(self, t: Term, u: Term, i: Position) -> bool:
        return any(w == t and j == i and (u, i, v) not in self.led for w, j, v in self.led)

    def covers(self, s: Id, t: Term, votes: frozenset[tuple[Term, Position]]) -> bool:
        """In each slot, some votes are as high as all of this server's before ballot t."""
        return self.has_promised(s, t) and all(
            any(j == i and u <= w for w, j in votes) for r, u, i in self.held if r == s and u < t
        )

    def covers_from(self, s: Id, t: Term, votes: frozenset[tuple[Term, int]], n: int) -> bool:
        """The same from slot n on."""
        return self.has_promised(s, t) and all(
            any(j == i and u <= w for w, j in votes)
            for r, u, i in self.held
            if r == s and u < t and i >= n
        )

    def is_free_from(self, t: Term, n: int) -> bool:
        """An election quorum has no vote before ballot t from slot n on."""
        return self.is_election_quorum(
            frozenset(
                s
                for s in Id
                if self.has_promised(s, t)
                and all(i < n for r, u, i in self.held if r == s and u < t)
            )
        )

    def is_taken_over(self, s: Id, t: Term) -> bool:
        """Ballot t has a proposal for each slot in which this server has voted before."""
        return self.has_promised(s, t) and all(
            any(w == t and j == i for w, j, _ in self.led)
            for r, u, i in self.held
            if r == s and u < t
        )

    def has_taken_over(self, t: Term) -> bool:
        """Any value is safe in the slots for which ballot t has no proposal yet."""
        return self.is_election_quorum(frozenset(s for s in Id if self.is_taken_over(s, t)))

    def supports(self, s: Id, t: Term, i: Position, v: Entry) -> bool:
        """The value was proposed in the ballot of this server's last vote before t, or since."""
        return self.has_promised(s, t) and all(
            any(u <= w < t and k == i and x == v for w, k, x in self.led)
            for r, u, j in self.held
            if r == s and j == i and u < t
        )

    def is_unopposed(self, t: Term, i: Position, v: Entry) -> bool:
        """Ballot t has proposed no other value for this slot."""
        return all(x == v for u, j, x in self.led if u == t and j == i)

    def is_chosen(self, i: Position, v: Entry) -> bool:
        return any(j == i and x == v and self.is_held_by_quorum(u, i) for u, j, x in self.led)

    def is_decided(self, t: Term, i: Position) -> bool:
        """What ballot t has proposed for this slot is chosen."""
        return any(u == t and j == i and self.is_held_by_quorum(u, i) for u, j, _ in self.led)

    @invariant
    def one_proposal_per_slot(self) -> bool:
        """A ballot has one value for each slot."""
        return all(v == x for t, i, v in self.led for u, j, x in self.led if t == u and i == j)

    @invariant
    def votes_cover_held(self) -> bool:
        """A server replaces a vote only by a higher one."""
        return all(any(j == i and u <= w for w, j, _ in self.votes_of(s)) for s, u, i in self.held)

    @invariant
    def held_recorded(self) -> bool:
        """A server's votes are recorded."""
        return all(
            (s, t, i) in self.held and (t, i, v) in self.led
            for s in Id
            for t, i, v in self.votes_of(s)
        )

    @invariant
    def leaders_take_over(self) -> bool:
        """A leader proposes the value of the highest vote in an election quorum, if any."""
        return all(
            self.is_election_quorum(frozenset(s for s in Id if self.supports(s, t, i, v)))
            for t, i, v in self.led
        )
