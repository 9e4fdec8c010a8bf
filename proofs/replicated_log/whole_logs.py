"""The history of leaders that take over a whole log, as in Raft, Viewstamped Replication and Zab.

Each log is a copy of the log of some leader, whose term is its *stamp*. Logs are compared by stamp
and then by length, and a new leader's is at least as good as those of an election quorum.

The history only grows, whatever the protocol does. Positions count from 0.
"""

from __future__ import annotations

from abc import abstractmethod
from typing import Any, TypeAlias

from ...spec.lang import Set, invariant
from .theorem import Id, LogTheorem

Entry: TypeAlias = Any
FIRST = 0
"""The stamp of the initial, empty logs."""


class WholeLogs(LogTheorem):
    """What all such protocols have in common."""

    led: dict[int, tuple[Entry, ...]]  # the log of each term's leader
    begun: dict[int, int]  # its length after the election
    leader: dict[int, Id]
    decided: Set[tuple[int, int]]  # a term, and a position that was committed in it

    @abstractmethod
    def term_of(self, s: Id) -> int: ...
    @abstractmethod
    def log_of(self, s: Id) -> tuple[Entry, ...]: ...
    @abstractmethod
    def stamp_of(self, s: Id) -> int: ...
    @abstractmethod
    def is_leader(self, s: Id) -> bool: ...
    @abstractmethod
    def commit_of(self, s: Id) -> int: ...
    @abstractmethod
    def last_followed(self, s: Id) -> int: ...
    @abstractmethod
    def holds(self, s: Id, i: int) -> bool: ...
    @abstractmethod
    def can_be_held(self, t: int, i: int) -> bool: ...
    @abstractmethod
    def is_excused(self, t: int, u: int, i: int) -> bool: ...

    def begin_history(self) -> None:
        self.led = {FIRST: ()}
        self.begun = {}
        self.leader = {}
        self.held = Set()
        self.decided = Set()

    def record_led(self, s: Id) -> None:
        t, log = self.term_of(s), self.log_of(s)
        if self.is_leader(s) and t not in self.led:
            self.begun[t] = len(log)
            self.leader[t] = s
        if self.is_leader(s):
            self.led[t] = self.led[t] + log[len(self.led[t]) :] if t in self.led else log

    def record_held(self, s: Id) -> None:
        for i in range(len(self.log_of(s))):
            if self.holds(s, i):
                self.held.add((s, self.term_of(s), i))

    def record_decided(self, s: Id, old_commit: int) -> None:
        t, n = self.term_of(s), self.commit_of(s)
        if n > old_commit and self.can_be_held(t, n - 1) and self.is_held_by_quorum(t, n - 1):
            self.decided.add((t, n - 1))

    def record_quorums(self, s: Id) -> None:
        """The same for a leader that announces a commit without storing it."""
        t = self.term_of(s)
        for i in range(len(self.log_of(s))):
            if self.is_leader(s) and self.can_be_held(t, i) and self.is_held_by_quorum(t, i):
                self.decided.add((t, i))

    def led_terms(self) -> frozenset[int]:
        return frozenset(t for t in self.led)

    def chosen(self) -> frozenset[tuple[int, int]]:
        return frozenset(self.decided)

    def reaches(self, t: int, n: int) -> bool:
        """The leader of t has at least n entries."""
        return t in self.led and n <= len(self.led[t])

    def shares(self, t: int, log: tuple[Entry, ...], n: int) -> bool:
        """The first n entries of a log are those of the leader of t."""
        return (
            self.reaches(t, n) and n <= len(log) and all(log[j] == self.led[t][j] for j in range(n))
        )

    def is_copy(self, t: int, log: tuple[Entry, ...]) -> bool:
        """A log is a prefix of that of t's leader, with all that this leader has taken over."""
        return self.begun.get(t, 0) <= len(log) and self.shares(t, log, len(log))

    def has_entry(self, t: int, i: int, entry: Entry) -> bool:
        """The leader of t has this entry at position i."""
        return i >= 0 and self.reaches(t, i + 1) and self.led[t][i] == entry

    def has_entries(self, t: int, i: int, part: tuple[Entry, ...]) -> bool:
        """The leader of t has these entries from position i on. The solver needs each form."""
        return len(part) == 0 or (
            i >= 0
            and self.reaches(t, i + len(part))
            and part[len(part) - 1] == self.led[t][i + len(part) - 1]
            and all(part[j] == self.led[t][i + j] for j in range(len(part)))
            and all(part[k - i] == self.led[t][k] for k in range(i, i + len(part)))
        )

    def has_held(self, s: Id, t: int, n: int) -> bool:
        """A server has held the first n positions of term t."""
        return n <= 0 or (
            self.reaches(t, n)
            and all((s, t, i) in self.held for i in range(n) if self.can_be_held(t, i))
        )

    def has_matched(self, s: Id, t: int, n: int) -> bool:
        """A server has the first n entries of t's leader, for as long as it stays in that term."""
        return n <= 0 or (
            t <= self.term_of(s) and (t < self.term_of(s) or self.shares(t, self.log_of(s), n))
        )

    def covers(self, s: Id, t: int, stamp: int, n: int) -> bool:
        """A log with this stamp and length is as good as all that a server has held before t."""
        return t <= self.term_of(s) and all(
            (u, i) < (stamp, n) or self.is_excused(t, u, i)
            for r, u, i in self.held
            if r == s and u < t
        )

    def supports(self, s: Id, t: int) -> bool:
        """Term t is not the first to drop an entry that this server has held."""
        return t <= self.term_of(s) and all(
            not self.drops(t, u, i) or self.is_dropped_before(t, u, i)
            for r, u, i in self.held
            if r == s and u < t
        )

    def is_committed(self, t: int, n: int) -> bool:
        """The first n positions were committed in term t or before."""
        return n <= 0 or any(u <= t and n <= k + 1 for u, k in self.decided)

    def is_committed_prefix(self, t: int, log: tuple[Entry, ...], n: int) -> bool:
        """The first n entries of a log were committed in term t or before."""
        return n <= 0 or any(
            u <= t and n <= k + 1 and self.shares(u, log, n) for u, k in self.decided
        )

    @invariant
    def terms_begun(self) -> bool:
        """A leader still has what it began with."""
        return (
            FIRST in self.led
            and FIRST not in self.begun
            and all(t >= FIRST and 0 <= self.begun.get(t, 0) <= len(self.led[t]) for t in self.led)
        )

    @invariant
    def terms_have_leaders(self) -> bool:
        """Each log of the history is that of a leader."""
        return all(t == FIRST or t in self.leader for t in self.led)

    @invariant
    def leaders_have_terms(self) -> bool:
        """A leader has reached its term."""
        return all(t in self.led and FIRST < t <= self.term_of(s) for t, s in self.leader.items())

    @invariant
    def one_leader_per_term(self) -> bool:
        """A term has one leader."""
        return all(
            self.term_of(s) == FIRST or self.leader.get(self.term_of(s)) == s
            for s in Id
            if self.is_leader(s)
        )

    @invariant
    def leaders_only_append(self) -> bool:
        """A leader only appends to its log."""
        return all(
            self.shares(self.term_of(s), self.log_of(s), len(self.log_of(s)))
            and len(self.log_of(s)) == len(self.led[self.term_of(s)])
            for s in Id
            if self.is_leader(s)
        )

    @invariant
    def logs_are_copies(self) -> bool:
        """Each log is a copy of the log of its stamp's leader."""
        return all(self.is_copy(self.stamp_of(s), self.log_of(s)) for s in Id)

    @invariant
    def held_led(self) -> bool:
        """A server holds only a leader's entries, in a term that it has reached."""
        return all(u <= self.term_of(s) and self.can_be_held(u, i) for s, u, i in self.held)

    @invariant
    def held_recorded(self) -> bool:
        """What a server holds is recorded."""
        return all(
            (s, self.term_of(s), i) in self.held
            for s in Id
            for i in range(len(self.log_of(s)))
            if self.holds(s, i)
        )

    @invariant
    def logs_cover_held(self) -> bool:
        """A server's log is as good as all that it has held."""
        return all(
            (u, i) < (self.stamp_of(s), len(self.log_of(s)))
            or self.is_excused(self.term_of(s), u, i)
            for s, u, i in self.held
        )

    @invariant
    def leaders_take_over(self) -> bool:
        """A new leader has what an election quorum has held, unless another has dropped it."""
        return all(
            self.is_election_quorum(frozenset(s for s in Id if self.supports(s, t)))
            for t in self.leader
        )

    @invariant
    def decided_led(self) -> bool:
        """A committed position is in its leader's log."""
        return all(self.can_be_held(u, i) for u, i in self.decided)

    @invariant
    def leaders_complete(self) -> bool:
        """A leader begins with all that is committed in earlier terms."""
        return all(
            k < self.begun.get(t, 0) and self.shares(u, self.led[t], k + 1)
            for u, k in self.decided
            for t in self.led
            if u < t
        )

    @invariant
    def commits_chosen(self) -> bool:
        """A server commits only what a commit quorum has held in one term."""
        return all(
            any(
                self.shares(t, self.log_of(s), self.commit_of(s))
                for t in self.led
                if t <= self.last_followed(s) and self.is_committed(t, self.commit_of(s))
            )
            for s in Id
            if self.commit_of(s) > 0
        )

    @invariant
    def commits_agree(self) -> bool:
        """What a server has committed, the leaders of its term and of later ones have too."""
        return all(
            self.shares(t, self.log_of(s), self.commit_of(s))
            and (t == self.last_followed(s) or self.commit_of(s) <= self.begun.get(t, 0))
            for s in Id
            for t in self.led
            if self.last_followed(s) <= t and self.commit_of(s) > 0
        )

    @invariant
    def commits_decided(self) -> bool:
        """It is a prefix of the log in which it was chosen."""
        return all(
            self.is_committed_prefix(self.last_followed(s), self.log_of(s), self.commit_of(s))
            for s in Id
        )


class StampedLogs(WholeLogs):
    """A server stores its stamp, and takes a new leader's log in one step."""

    def last_followed(self, s: Id) -> int:
        return self.stamp_of(s)

    def holds(self, s: Id, i: int) -> bool:
        return self.stamp_of(s) == self.term_of(s)

    def can_be_held(self, t: int, i: int) -> bool:
        return i >= 0 and self.reaches(t, i + 1)

    def drops(self, t: int, u: int, i: int) -> bool:
        return not (
            t in self.led and i < self.begun.get(t, 0) and self.shares(u, self.led[t], i + 1)
        )

    def is_excused(self, t: int, u: int, i: int) -> bool:
        return False


class RecoveredLogs(StampedLogs):
    """A server keeps only its term at a restart, and takes no part until it has a leader's log."""

    @abstractmethod
    def is_recovering(self, s: Id) -> bool: ...

    def restores(self, s: Id, t: int, n: int) -> bool:
        """The first n positions of term t include all that a server has held in that term."""
        return all(i < n for r, u, i in self.held if r == s and u == t)

    @invariant
    def logs_cover_held(self) -> bool:
        """Unless a server is recovering, its log is as good as all that it has held."""
        return all(
            (u, i) < (self.stamp_of(s), len(self.log_of(s))) or self.is_recovering(s)
            for s, u, i in self.held
        )


class StampedEntries(WholeLogs):
    """As in Raft, each entry has a term, and the stamp is that of the last one. A server holds only
    entries of its current term, and a leader that drops one may take it away."""

    @abstractmethod
    def term_of_entry(self, entry: Entry) -> int: ...

    def last_term_in(self, log: tuple[Entry, ...]) -> int:
        return self.term_of_entry(log[len(log) - 1]) if len(log) > 0 else FIRST

    def stamp_of(self, s: Id) -> int:
        return self.last_term_in(self.log_of(s))

    def has_term(self, t: int, i: int, u: int) -> bool:
        """The leader of t has an entry of term u at position i."""
        return i >= 0 and self.reaches(t, i + 1) and self.term_of_entry(self.led[t][i]) == u

    def last_followed(self, s: Id) -> int:
        return self.term_of(s)

    def holds(self, s: Id, i: int) -> bool:
        return self.term_of_entry(self.log_of(s)[i]) == self.term_of(s)

    def can_be_held(self, t: int, i: int) -> bool:
        return self.has_term(t, i, t)

    def drops(self, t: int, u: int, i: int) -> bool:
        return not (i < self.begun.get(t, 0) and self.has_term(t, i, u))

    def is_excused(self, t: int, u: int, i: int) -> bool:
        return self.is_dropped_before(t + 1, u, i)

    def is_backed(self, log: tuple[Entry, ...], i: int) -> bool:
        """Up to position i, a log is a copy of that of the leader that has made the entry there."""
        u = self.term_of_entry(log[i])
        return self.begun.get(u, 0) <= i + 1 and self.shares(u, log, i + 1)

    @invariant
    def log_terms_reached(self) -> bool:
        """A server has no entry of a later term than its own."""
        return all(
            FIRST < self.term_of_entry(self.log_of(s)[i]) <= self.term_of(s)
            for s in Id
            for i in range(len(self.log_of(s)))
        )

    @invariant
    def led_terms_reached(self) -> bool:
        """A leader has no entry of a later term than its own."""
        return all(
            FIRST < self.term_of_entry(self.led[t][i]) <= t
            for t in self.led
            for i in range(len(self.led[t]))
        )

    @invariant
    def logs_are_prefixes(self) -> bool:
        """Each log is a prefix of some leader's."""
        return all(
            any(self.shares(t, self.log_of(s), len(self.log_of(s))) for t in self.led) for s in Id
        )

    @invariant
    def led_backed(self) -> bool:
        """Up to an entry of term u, a leader's log equals that of u's leader."""
        return all(
            self.is_backed(self.led[t], i) for t in self.led for i in range(len(self.led[t]))
        )

    @invariant
    def logs_backed(self) -> bool:
        """Up to an entry of term u, a log equals that of u's leader."""
        return all(
            self.is_backed(self.log_of(s), i) for s in Id for i in range(len(self.log_of(s)))
        )

    @invariant
    def logs_match(self) -> bool:
        """A log that shares the term of an entry with a leader's equals it up to there."""
        return all(
            self.shares(t, self.log_of(s), i + 1)
            for s in Id
            for t in self.led
            for i in range(len(self.log_of(s)))
            if self.has_term(t, i, self.term_of_entry(self.log_of(s)[i]))
        )

    @invariant
    def held_kept(self) -> bool:
        """A server keeps what it has held, unless a leader drops it."""
        return all(
            (0 <= i < len(self.log_of(s)) and self.term_of_entry(self.log_of(s)[i]) == u)
            or self.is_excused(self.term_of(s), u, i)
            for s, u, i in self.held
        )


class OwnedTerms(WholeLogs):
    """Each term belongs to one server."""

    @abstractmethod
    def owner_of(self, t: int) -> Id: ...

    @invariant
    def leaders_entitled(self) -> bool:
        """Only the owner of a term leads it."""
        return all(self.owner_of(t) == s for t, s in self.leader.items())


class Elections(WholeLogs):
    """A server supports one candidate in each term."""

    voted: dict[tuple[Id, int], Id]  # a server's first vote in a term

    def record_voted(self, s: Id, candidate: Id | None) -> None:
        if candidate is not None and (s, self.term_of(s)) not in self.voted:
            self.voted[s, self.term_of(s)] = candidate

    @invariant
    def voters_have_terms(self) -> bool:
        """A voter has reached the term of its vote."""
        return all(t <= self.term_of(s) for s, t in self.voted)

    @invariant
    def leaders_entitled(self) -> bool:
        """An election quorum has voted for each leader."""
        return all(
            self.is_election_quorum(frozenset(s for s in Id if self.voted.get((s, t)) == c))
            for t, c in self.leader.items()
        )

    @invariant
    def leaders_elected(self) -> bool:
        """So it has for each server that leads now."""
        return all(
            self.is_election_quorum(
                frozenset(s for s in Id if self.voted.get((s, self.term_of(c))) == c)
            )
            for c in Id
            if self.is_leader(c)
        )


class StoredVotes(Elections):
    """It stores that vote. Otherwise the vote is for whoever made it enter the term."""

    @abstractmethod
    def vote_of(self, s: Id) -> Id | None: ...

    @invariant
    def votes_remembered(self) -> bool:
        """A server keeps its vote throughout the term."""
        return all(self.voted.get((s, self.term_of(s))) == self.vote_of(s) for s in Id)


class MarkedVotes(Elections):
    """It stores only that it has voted."""

    @abstractmethod
    def has_voted(self, s: Id) -> bool: ...

    @invariant
    def votes_remembered(self) -> bool:
        """A server remembers throughout the term that it has voted."""
        return all(((s, self.term_of(s)) in self.voted) == self.has_voted(s) for s in Id)
