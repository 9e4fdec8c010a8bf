"""Why reads are fresh and calls are linearizable, and what one server's step leaves to the others.

**Theorem** A leader that a quorum has confirmed knows all that was committed when the read began
(`confirmed_reads`), and one with a lease knows all that is committed (`leases_complete`). Each
committed command is that of a call which had not seen it (`commands_called`). The argument about
logs is in :mod:`.raft_logs`.

**Idea** Otherwise the leader has a successor. The configuration that has elected the first of them
meets the leader's, so one of its electors would not have confirmed, or would have defected.
"""

from __future__ import annotations

from ...spec.machine.description import MachineDescription
from ...spec.machine.language import Term, derived, first, implies, mention, on, recorded, tagged
from ...spec.machine.lemmas import consequence, inductive, of_step
from ...spec.machine.raft import Servers
from ...spec.nodes.raft import Entry, Id
from . import raft_guesses
from .raft_logs import Commits
from .raft_view import CallsInLog, RaftView


class Reads(Commits):
    """Confirmed reads and leases."""

    @recorded(lambda h, r, n: h.is_used(r, n))
    def floor_term(self, r: Id, n: int) -> int:
        return self.before.last_committer()

    @recorded(lambda h, r, n, _: h.is_used(r, n))
    def elected_then(self, r: Id, n: int, u: Term) -> bool:
        return self.before.elected(u)

    @derived
    def next_then(self, r: Id, n: int, u: int) -> int:
        """The first successor of u's leader, when r took the number n."""
        return first(u + 1, lambda v: self.elected_then(r, n, v))

    @derived
    def successor(self, u: int) -> int:
        return first(u + 1, lambda v: self.elected(v))  # noqa: PLW0108  # a formula needs the text

    @inductive(is_given=True)
    def terms_then(self) -> bool:
        return all(
            implies(self.is_used(r, n), self.term_then(r, n, s) <= self.term(s))
            for r in Id
            for n in self.read_numbers()
            for s in Id
            if on(self.term_then(r, n, s))
        )

    @inductive("last_commit")
    def floors(self) -> bool:
        return all(
            self.floor(r, n) <= self.committed(self.floor_term(r, n))
            and self.elected_then(r, n, self.floor_term(r, n))
            for r in Id
            for n in self.read_numbers()
            if on(self.floor(r, n))
            if self.is_used(r, n) and self.floor(r, n) > 0
        )

    @consequence("floors", is_given=True)
    def floors_committed(self) -> bool:
        return all(
            implies(self.is_used(r, n), self.floor(r, n) <= self.total())
            for r in Id
            for n in self.read_numbers()
            if on(self.floor(r, n))
        )

    def hint_floors_committed(self) -> bool:
        return tagged(Term, 0)

    @inductive("elected_by_quorum led_created")
    def electors_then(self) -> bool:
        return all(
            self.elected(v)
            and all(self.term_then(r, n, s) >= v for s in self.electors(v))
            and all(
                self.elected_then(r, n, self.led(v, j).term)
                for j in range(self.start(v))
                if on(self.led(v, j).term)
            )
            for r in Id
            for n in self.read_numbers()
            for v in self.terms()
            if on(self.elected_then(r, n, v))
            if self.is_used(r, n) and self.elected_then(r, n, v)
        )

    @consequence(
        "floors electors_then next_then commits_rise current_logs_meet last_changes "
        "leaders_complete commits_precede elected_by_quorum led_terms quorums",
        is_given=True,
    )
    def confirmed_reads(self) -> bool:
        return all(
            implies(self.is_confirmed(r, n, u), self.floor(r, n) <= self.committed(u))
            for r in Id
            for n in self.read_numbers()
            for u in self.terms()
            if on(self.floor(r, n), self.committed(u))
        )

    def is_confirmed(self, r: Id, n: int, u: int) -> bool:
        c = self.led_configuration(u, self.led_length(u))
        is_quorum = self.has_quorum(self.can_commit, c, lambda s: self.term_then(r, n, s) <= u)
        return self.is_used(r, n) and self.elected(u) and is_quorum

    def hint_confirmed_reads(self) -> bool:
        return all(
            self.try_successor(u, self.next_then(r, n, u))
            for r in Id
            for n in self.read_numbers()
            for u in self.terms()
            if on(self.floor(r, n), self.led_change(u, self.led_length(u)))
        )

    def try_successor(self, u: int, v: int) -> bool:
        return (
            self.compare(v, self.start(v), u, self.led_length(u), self.committed(u))
            and self.look(v, self.start(v))
            and self.look(u, self.led_length(u))
            and tagged(Servers, self.electors(v))
        )

    @inductive(is_given=True)
    def defectors_ahead(self) -> bool:
        return all(
            implies(self.has_defected(s, u), u < self.term(s))
            for s in Id
            for u in self.terms()
            if on(self.has_defected(s, u))
        )

    @inductive()
    def voters_defected(self) -> bool:
        return all(
            self.has_defected(s, u) or self.is_passed(u, v)
            for s in Id
            for u in self.terms()
            for v in self.terms()
            if on(self.has_defected(s, u), self.has_voted(s, v))
            if self.has_voted(s, v) and u < v
        )

    @consequence(
        "voters_defected successor last_commit led_created commits_rise current_logs_meet "
        "last_changes leaders_complete commits_precede elected_by_quorum led_terms quorums"
    )
    def leases_complete(self) -> bool:
        return all(
            implies(self.has_lease(u), self.total() <= self.committed(u))
            for u in self.terms()
            for s in Id
            if on(self.has_defected(s, u))
        )

    @consequence("leases_complete")
    def own_lease(self, s: Id) -> bool:
        u = self.term(s)
        is_complete = implies(self.has_lease(u), self.total() <= self.committed(u))
        return mention(self.has_defected(s, u)) and is_complete

    def hint_leases_complete(self) -> bool:
        return all(
            self.try_successor(u, self.successor(u))
            for u in self.terms()
            if on(self.led_change(u, self.led_length(u)))
        )


class Calls(Reads):
    """The calls of clients."""

    @recorded(lambda h, u, j: 0 <= j < h.led_length(u))
    def writer(self, u: int, j: int) -> int:
        """The call in whose step an entry was appended."""
        return self.before.calls()

    @inductive(is_given=True)
    def calls_counted(self) -> bool:
        return self.calls() >= 0 and self.total() >= 0

    @inductive("calls_counted open_calls", is_given=True)
    def closed_calls(self) -> bool:
        return all(
            c >= 0 and c < self.next_call(c) <= self.calls() and self.ceiling(c) <= self.total()
            for c in self.call_numbers()
            if on(self.is_closed(c))
            if self.is_closed(c)
        )

    @inductive("calls_counted closed_calls", is_given=True)
    def open_calls(self, s: Id) -> bool:
        c = self.latest_call(s)
        is_own = self.is_call(c) and self.caller(c) == s and not self.is_closed(c)
        return implies(self.is_open(s), is_own)

    @inductive("calls_counted closed_calls", is_given=True)
    def later_calls_see(self) -> bool:
        return all(
            self.ceiling(c) <= self.call_floor(later)
            for c in self.call_numbers()
            for later in self.call_numbers()
            if on(self.is_closed(c), self.call_floor(later))
            if self.is_closed(c) and self.next_call(c) <= later < self.calls()
        )

    @inductive("calls_counted", is_given=True)
    def call_floors(self) -> bool:
        return all(
            implies(self.is_call(c), 0 <= self.call_floor(c) <= self.total())
            for c in self.call_numbers()
            if on(self.call_floor(c))
        )

    @inductive("calls_counted next_entry_is_new leaders_log'")
    def entries_called(self) -> bool:
        return all(
            self.is_call(self.writer(u, j))
            and self.call_index(self.writer(u, j)) == j + 1
            and self.call_command(self.writer(u, j)) == self.led(u, j).command
            and implies(self.chosen(j).term == u, self.call_floor(self.writer(u, j)) <= j)
            for u in self.terms()
            for j in self.positions()
            if on(self.writer(u, j))
            if not self.has_stray_command()
            if self.created(u, j) and self.led(u, j).command is not None
        )

    @consequence("entries_called chosen_created", is_given=True)
    def commands_called(self) -> bool:
        return all(
            self.is_written_by(self.last_writer(n), self.last_write(n))
            for n in range(self.total() + 1)
            if on(self.last_write(n), self.has_stray_command())
            if not self.has_stray_command() and self.last_write(n) > 0
        )

    @derived
    def last_writer(self, n: int) -> int:
        j = self.last_write(n) - 1
        return self.writer(self.chosen(j).term, j)

    def is_written_by(self, c: int, index: int) -> bool:
        is_write = self.is_call(c) and self.call_command(c) is not None
        return is_write and self.call_index(c) == index and self.takes_effect(c)


class PlainRaftTheorem(Commits):
    """The lemmas about logs, and those that say what the step of another server can change."""

    ALWAYS = "terms_sound sizes leaders_log acks voters_reached leaders_reached first_leader"
    """Each proof may use these, once they are known."""
    OPAQUE = "meets_siblings blocker blocked fork lacks next_then successor"
    """A proof has the definition of one of these only if it uses it by name."""
    ABOUT_OTHERS = "history_grows others_stay"
    HIDDEN = "fork"
    """Node code never needs the definitions of these."""
    RARE = (
        "log_created log_terms_rise led_terms_rise logs_leave_chosen_once leaders_leave_chosen_once"
    )
    """Node code gets these lemmas only in a last attempt, since they have many instances."""
    NOT_GIVEN = "follower_copies configurations_take_turns"
    """These rules would only slow down the proofs of facts."""

    def hint_more_terms(self) -> bool:
        """For node code: try log matching at each position."""
        return all(
            mention(self.led(self.now(), j).term, self.before.entry(self.me, j).term)
            for j in self.positions()
        )

    @of_step()
    def history_grows(self) -> bool:
        a = self.before
        return (
            all(
                implies(a.elected(u), self.elected(u))
                and a.led_length(u) <= self.led_length(u)
                and a.committed(u) <= self.committed(u)
                for u in self.terms()
            )
            and all(a.term(s) <= self.term(s) and a.numbers(s) <= self.numbers(s) for s in Id)
            and all(
                implies(
                    a.has_voted(s, u),
                    self.has_voted(s, u) and self.lowest_end(s, u) <= a.lowest_end(s, u),
                )
                for s in Id
                for u in self.terms()
                if on(a.has_voted(s, u))
                if on(self.has_voted(s, u))
            )
            and all(
                a.acked(s, u) <= self.acked(s, u)
                for s in Id
                for u in self.terms()
                if on(a.acked(s, u))
                if on(self.acked(s, u))
            )
            and a.total() <= self.total()
            and a.applied() <= self.applied()
            and a.calls() <= self.calls()
        )

    @of_step("commit_counted commits_precede' leaders_log'")
    def others_stay(self, s: Id) -> bool:
        a = self.before
        return s == self.me or (
            a.numbers(s) == self.numbers(s)
            and a.latest_call(s) == self.latest_call(s)
            and a.is_open(s) == self.is_open(s)
            and all(
                a.has_voted(s, u) == self.has_voted(s, u)
                and a.acked(s, u) == self.acked(s, u)
                and a.won(s, u) == self.won(s, u)
                and implies(a.won(s, u), a.led_length(u) == self.led_length(u))
                and implies(a.won(s, u), self.committed(u) <= max(a.committed(u), self.start(u)))
                for u in self.terms()
            )
        )


class RaftTheorem(PlainRaftTheorem, Calls):
    """All lemmas."""

    OF_LEASES = "own_lease"
    """Node code gets these in an attempt of their own, since they have many instances."""


QUORUMS = "is_election_quorum", "is_commit_quorum"
MACHINE = MachineDescription(
    RaftTheorem, Id, RaftView, (raft_guesses,), Entry, CallsInLog, quorums=QUORUMS
)
