"""The ghost state and the lemmas for reads under a lease.

A server that answers a round helps to elect nobody for an election timeout, unless the leader hands
over. So a successor that is elected in that time has no such elector. But a confirmed round was
answered by a quorum, and so was the round of each later entry that is committed. One of those two
quorums is recent enough to intersect the successor's.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from .....spec.lang import Set, action, invariant, record
from .cluster import Role
from .ghosts import end_of
from .instance import Configuration, Group, Id, core
from .reads import ReadLemmas
from .servers import term_in


@record
class Start:
    """A leader has begun a round at this time, when its log ended at ``last_index``."""

    term: int
    round: int
    time: int
    last_index: int


@record
class Confirmation:
    """A leader has confirmed a round, when its log ended at ``last_index``."""

    term: int
    round: int
    last_index: int
    configuration: Configuration


class LeaseLemmas(ReadLemmas):
    """A leader that has a lease has no successor."""

    starts: Set[Start]
    confirmations: Set[Confirmation]
    confirmers: Set[tuple[int, int, Id]]
    """The term and round of a confirmation, and a voter that it has counted."""
    handed_over: Set[int]
    """The terms in which a leadership transfer has begun."""

    def init(self, founders: Group, anyone: Id) -> None:
        super().init(founders, anyone)
        self.starts = Set()
        self.confirmations = Set()
        self.confirmers = Set()
        self.handed_over = Set()

    # ----------------------------------------------------------------------------- ghost code
    def note_start(self, node: Id, s: core.Server) -> None:
        if self.reads(node).round > s.reads.round:
            self.starts.add(Start(s.term, s.reads.round + 1, self.clock, s.log.last_index))

    @action
    def read(self, node: Id) -> None:
        before = self.servers[node]
        super().read(node)
        self.note_start(node, before)

    @action
    def heartbeat_timeout(self, node: Id) -> None:
        before = self.servers[node]
        super().heartbeat_timeout(node)
        self.note_start(node, before)

    @action
    def confirm(self, node: Id) -> None:
        s = self.servers[node]
        super().confirm(node)
        if self.reads(node).confirmed > max(0, s.reads.confirmed):
            n = s.log.choices.reached
            self.confirmations.add(Confirmation(s.term, n, s.log.last_index, s.configuration))
            for a in s.log.choices.backers:
                self.confirmers.add((s.term, n, a))

    @action
    def transfer(self, node: Id, to: Id) -> None:
        super().transfer(node, to)
        if self.leads(node) and self.reads(node).handed_over:
            self.handed_over.add(self.term(node))

    # ---------------------------------------------------------------------------- definitions
    def has_answered(self, a: Id, term: int, r: int) -> bool:
        """Whether a server has answered this round or a later one, or is the leader itself."""
        return (term, a) in self.elected or any(
            (b, t) == (a, term) and q >= r for b, t, q in self.echoes
        )

    def binds(self, x: Start) -> bool:
        """Whether the servers that have answered a round must still wait."""
        is_recent = self.timely and self.clock < x.time + self.election_ticks
        return self.lease_ticks != 0 and is_recent and x.term not in self.handed_over

    def is_last(self, term: int) -> bool:
        return all(u <= term for u in self.terms)

    def has_recorded_lease(self, a: Id) -> bool:
        reads, term = self.reads(a), self.term(a)
        return (
            reads.lease is None
            or any(
                x.term == term and x.time >= reads.lease and x.round <= reads.confirmed
                for x in self.starts
            )
        ) and all(
            any(x.term == term and x.round <= r and x.time >= time for x in self.starts)
            for r, time in reads.begun
        )

    def is_leased(self, a: Id) -> bool:
        lease = self.reads(a).lease
        return self.leads(a) and lease is not None and 0 <= self.clock - lease < self.lease_ticks

    # ------------------------------------------------------------------------------ transfers
    @invariant
    def transfers_revoke(self) -> bool:
        """A transfer ends the leases of its term.

        Holds because it revokes the lease, and later rounds establish none. This uses `won_once`
        and `one_leader`.
        """
        return all(t in self.terms for t in self.handed_over) and all(
            self.reads(a).handed_over and self.reads(a).lease is None and not self.reads(a).begun
            for a in Id
            if self.leads(a) and (self.term(a) in self.handed_over or self.reads(a).handed_over)
        )

    @invariant
    def transfers_recorded(self) -> bool:
        """A leader that is handing over has begun a transfer in its current term.

        Holds because a new leader has no transfer in progress.
        """
        return all(
            self.term(a) in self.handed_over
            for a in Id
            if self.servers[a].transfer is not None
            and (self.leads(a) or (self.running == a and self.has_led))
        )

    @invariant
    def orders_recorded(self) -> bool:
        """TimeoutNow, and a request for votes that overrides leader stickiness, come only from a
        transfer.

        Holds because only a leader that is handing over sends the first, and only its receiver
        sends the second (`transfers_recorded`).
        """
        return all(
            m.term in self.handed_over
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.TimeoutNow)
        ) and all(
            m.term - 1 in self.handed_over
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.RequestVote) and m.handed_over
        )

    # --------------------------------------------------------------------------------- rounds
    @invariant
    def starts_recorded(self) -> bool:
        """A round starts in the past, at an entry of its term.

        Holds because it records the current time and the end of the leader's log. This uses
        `rounds_current`, `leader_current` and `last_known`.
        """
        return all(
            (x.term, x.round) in self.rounds
            and x.round > 0
            and x.time <= self.clock
            and self.has(x.term, x.last_index, x.term)
            for x in self.starts
        )

    @invariant
    def leases_recorded(self) -> bool:
        """A lease runs from the start of a confirmed round.

        Holds because each start is kept with its round.
        """
        return all(self.has_recorded_lease(a) for a in Id if self.timely and self.leads(a))

    @invariant
    def answerers_loyal(self) -> bool:
        """Until an election timeout after a round began, a server that has answered it stays a
        follower and votes in no later term, unless its leader hands over or is succeeded.

        Holds because answering and restarting both set its election timer, and it ignores
        candidates until that fires. This uses `well_formed`, `starts_recorded`, `rounds_sent`,
        `rounds_current`, `votes_remembered`, `orders_recorded` and `transfers_revoke`.
        """
        return all(
            self.servers[a].recent
            and self.servers[a].role is Role.FOLLOWER
            and self.due[a] >= x.time + self.election_ticks
            and all(u <= t for b, u, _ in self.votes if b == a)
            for x in self.starts
            if self.binds(x) and self.is_last(x.term)
            for a, t, r in self.echoes
            if t == x.term and r >= x.round
        )

    @invariant
    def succeeded_blocked(self) -> bool:
        """If a leader that does not hand over is succeeded within an election timeout after a round
        began, some successor has no elector that answered the round.

        Holds because the servers that answered do not vote yet, and those that voted no longer
        answer. This uses `electors_voted` and `votes_remembered`.
        """
        return all(
            self.is_last(x.term) or self.is_blocked(x.term, x.round)
            for x in self.starts
            if self.binds(x)
        )

    @invariant
    def confirmations_recorded(self) -> bool:
        """A round is confirmed after it starts, by the configuration at the end of the log.

        Holds because a leader uses the latest configuration in its log, which only grows. This uses
        `latest_in_force`, `leader_current`, `starts_recorded` and `rounds_current`.
        """
        return all(
            (c.last_index, c.term, c.configuration) in self.in_force
            and any(t == c.term and r >= c.round for t, r in self.rounds)
            and all(
                x.last_index <= c.last_index
                for x in self.starts
                if x.term == c.term and x.round <= c.round
            )
            for c in self.confirmations
        ) and all(
            any(
                c.term <= self.term(a) <= c.term and c.round >= self.reads(a).confirmed
                for c in self.confirmations
            )
            for a in Id
            if self.leads(a) and self.reads(a).confirmed > 0
        )

    @invariant
    def confirmers_answered(self) -> bool:
        """The voters that confirm a round have answered it, or a later one.

        Holds because the leader counts only rounds from their replies. This uses `progress_echoed`,
        `well_formed` and `leaders_elected`.
        """
        return all(self.has_answered(a, t, r) for t, r, a in self.confirmers)

    @invariant
    def confirmers_quorum(self) -> bool:
        """The voters that confirm a round are a quorum.

        Holds because only a quorum confirms a round beyond 0.
        """
        return all(
            c.configuration.quorum(
                frozenset(a for a in Id if (c.term, c.round, a) in self.confirmers)
            )
            for c in self.confirmations
        )

    # ------------------------------------------------------------------- entries after a round
    @invariant
    def sent_exists(self) -> bool:
        """A message ends within its leader's log.

        Holds because other lemmas imply it: it carries the leader's entries or a committed
        snapshot. This uses `appends_begin`, `appends_backed`, `snapshots_sent`, `chosen_kept`,
        `chosen_own` and `prefix_complete`.
        """
        return all(
            self.has(m.term, end_of(m), term_in(m, end_of(m)))
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendEntries)
        ) and all(
            self.has(m.term, m.last_index, m.last_term)
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.InstallSnapshot)
        )

    @invariant
    def later_sent(self) -> bool:
        """An entry that is created after a round starts is sent with that round, or a later one.

        Holds because a message carries the leader's current round. This uses `rounds_current` and
        `starts_recorded`.
        """
        return all(
            m.round >= x.round
            or (end_of(m) if isinstance(m, core.AppendEntries) else m.last_index) <= x.last_index
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendEntries | core.InstallSnapshot)
            for x in self.starts
            if x.term == m.term
        )

    @invariant
    def later_uncommitted(self) -> bool:
        """No server of an earlier term has committed beyond the index at which a round started.

        Holds because other lemmas imply it: the decisions of earlier terms precede the leader's own
        entries. This uses `commit_true`, `chosen_kept`, `starts_recorded`, `terms_sorted` and
        `entries_originate`.
        """
        return all(
            self.commit(a) <= x.last_index for a in Id for x in self.starts if self.term(a) < x.term
        )

    @invariant
    def later_committed(self) -> bool:
        """A server in a round's term that has committed beyond the round's starting index has
        answered that round or a later one.

        Holds because it learned of that commit from a later message. This uses `later_sent`,
        `later_uncommitted` and `leaders_elected`.
        """
        return all(
            self.has_answered(a, x.term, x.round)
            for a in Id
            for x in self.starts
            if self.term(a) == x.term and self.commit(a) > x.last_index
        )

    @invariant
    def later_acknowledged(self) -> bool:
        """A server that acknowledges an entry created after a round started has answered that round
        or a later one.

        Holds because the entry came with such a round. This uses `later_sent`, `later_committed`,
        `later_uncommitted` and `leaders_elected`.
        """
        return all(
            self.has_answered(a, t, x.round)
            for a, t, i in self.acknowledged
            for x in self.starts
            if t == x.term and i > x.last_index
        )

    # ------------------------------------------------------------- what follows in any state
    @invariant
    def electors_meet_confirmers(self) -> bool:
        """An election and a confirmation in adjacent configurations share a voter.

        Holds because other lemmas imply it: majorities of two sets that differ in at most one
        server intersect. This uses `adjacent_overlap`, `electors_quorum` and `confirmers_quorum`.
        """
        return all(
            any((c.term, c.round, a) in self.confirmers for a in self.electors_of(w))
            for w in self.wins
            for c in self.confirmations
            if (w.configuration, c.configuration) in self.adjacent
        )

    @invariant
    def elector_answered(self) -> bool:
        """An elector of each successor has answered each confirmed round.

        Holds because other lemmas imply it: if the leader has committed a later entry, the backers
        of its latest decision have answered; otherwise the confirmation's own configuration is
        adjacent to the successor's. This uses `successor_adjacent`, `electors_meet_confirmers`,
        `confirmations_recorded`, `confirmers_answered`, `electors_meet_backers`,
        `decisions_recorded`, `backers_stored`, `later_acknowledged`, `starts_recorded` and
        `leader_commits`.
        """
        return all(
            any(self.has_answered(b, x.term, x.round) for b in self.electors_of(w))
            for a in Id
            if self.leads(a) and self.term(a) > 0 and self.commit(a) >= self.reads(a).first
            for x in self.starts
            if x.term == self.term(a) and x.round <= self.reads(a).confirmed
            for w in self.wins
            if w.last_term <= x.term < w.term
        )

    @invariant
    def lease_exclusive(self) -> bool:
        """While a leader has a valid lease, no later term has a leader.

        Holds because other lemmas imply it: a successor's electors would both include and exclude a
        server that answered the lease's round. This uses `elector_answered`, `succeeded_blocked`,
        `leases_recorded`, `transfers_revoke`, `well_formed`, `one_winner`, `one_leader`,
        `leaders_elected`, `electors_voted` and `votes_remembered`.
        """
        return all(
            self.is_last(self.term(a))
            for a in Id
            if self.timely and self.is_leased(a) and self.commit(a) >= self.reads(a).first
        )
