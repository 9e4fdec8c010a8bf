"""The lemmas about ReadIndex.

A read is stale only if a later leader was elected before it arrived. The electors of the next such
leader answer no round that begins afterwards, and every quorum of the old leader includes one.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from .....spec.lang import invariant
from .cluster import Role
from .instance import (
    Id,
    core,
)
from .snapshots import SnapshotLemmas


class ReadLemmas(SnapshotLemmas):
    """A stale read is never confirmed."""

    def reads(self, a: Id) -> core.Reads:
        return self.servers[a].reads

    def has_echoed(self, a: Id, term: int, r: int) -> bool:
        return r == 0 or (a, term, r) in self.echoes

    def is_blocked(self, term: int, r: int) -> bool:
        """Whether a successor of this term has electors that have answered no round from r on."""
        return any(
            w.last_term <= term < w.term
            and all(
                (w.term, w.winner, a) not in self.electors
                for a, t, q in self.echoes
                if t == term and q >= r
            )
            for w in self.wins
        )

    @invariant
    def rounds_current(self) -> bool:
        """A leader is in the latest round of its term.

        Holds because only the leader begins rounds, and it counts them upwards. This uses
        `won_once`, `one_leader` and `progress_echoed`.
        """
        return all(t in self.terms for t, _ in self.rounds) and all(
            (self.term(a), self.reads(a).round) in self.rounds
            and 0 <= self.reads(a).confirmed <= self.reads(a).round
            and all(r <= self.reads(a).round for t, r in self.rounds if t == self.term(a))
            for a in Id
            if self.leads(a)
        )

    @invariant
    def rounds_sent(self) -> bool:
        """A leader's messages carry only rounds that it has begun, and followers answer only those.

        Holds because it puts its current round into each message (`rounds_current`).
        """
        return all((t, r) in self.rounds and t <= self.term(a) for a, t, r in self.echoes) and all(
            (m.term, m.round) in self.rounds
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendEntries | core.InstallSnapshot)
        )

    @invariant
    def replies_echo(self) -> bool:
        """A reply carries the round of a message of its own term.

        Holds because it is copied.
        """
        return all(
            self.has_echoed(a, m.term, m.round)
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendReply | core.SnapshotReply)
        )

    @invariant
    def progress_echoed(self) -> bool:
        """A leader counts only rounds that were answered.

        Holds because it takes them from replies of its own term (`replies_echo`).
        """
        return all(
            self.has_echoed(b, self.term(a), p.round)
            for a in Id
            if self.leads(a)
            for b, p in self.servers[a].progress
        )

    @invariant
    def highest_chosen(self) -> bool:
        """Nothing is applied beyond the decisions.

        Holds because a server applies entries only up to its commit index. This uses `commit_true`,
        `stored` and `indices_ordered`.
        """
        return any(i >= self.highest for _, i in self.chosen)

    def next_term(self, a: Id) -> int:
        """Return the first term after a server's that has had a leader, or 0."""
        return min((u for u in self.terms if u > self.term(a)), default=0)

    @invariant
    def successor_won(self) -> bool:
        """If a later term than a server's has a leader, some later winner has stood with no entry
        beyond the server's term.

        Holds because other lemmas imply it: the next such leader can have had none. This uses
        `terms_won`, `wins_recorded`, `anchors_known` and `well_formed`.
        """
        return all(
            any(w.last_term <= self.term(a) < w.term for w in self.wins)
            for a in Id
            if self.next_term(a) != 0
        )

    @invariant
    def stale_succeeded(self) -> bool:
        """A leader's read index covers everything that is applied, unless it has a successor.

        Holds because other lemmas imply it: earlier decisions precede the first entry of its term,
        and its own end at its commit index. This uses `successor_won`, `highest_chosen`,
        `leader_commits`, `chosen_kept`, `chosen_own`, `entries_originate` and `terms_sorted`.
        """
        return all(
            any(w.last_term <= self.term(a) < w.term for w in self.wins)
            for a in Id
            if self.leads(a) and self.highest > max(self.commit(a), self.reads(a).first)
        )

    @invariant
    def successor_adjacent(self) -> bool:
        """A successor's configuration is adjacent to each one that the old leader has had from its
        commit index on.

        Holds because other lemmas imply it: each log has the anchor of the other's latest change.
        This uses `anchors_adjacent`, `anchors_known`, `winners_complete`, `chosen_kept`,
        `wins_recorded`, `terms_sorted` and `leader_commits`.
        """
        return all(
            (w.configuration, c) in self.adjacent
            for a in Id
            if self.leads(a)
            for w in self.wins
            if w.last_term <= self.term(a) < w.term
            for i, t, c in self.in_force
            if t == self.term(a) and i >= self.commit(a)
        )

    @invariant
    def successor_met(self) -> bool:
        """Each quorum of a leader includes an elector of each of its successors.

        Holds because other lemmas imply it: their configurations are adjacent. This uses
        `successor_adjacent`, `latest_in_force`, `leader_current`, `indices_ordered`,
        `adjacent_overlap` and `electors_quorum`.
        """
        return all(
            any(b in self.log(a).choices.backers for b in self.electors_of(w))
            for a in Id
            if self.running == a
            and self.leads(a)
            and self.servers[a].configuration.quorum(self.log(a).choices.backers)
            for w in self.wins
            if w.last_term <= self.term(a) < w.term
        )

    @invariant
    def pending_led(self) -> bool:
        """Only a leader has pending reads between steps.

        Holds because it rejects them when it steps down.
        """
        return all(
            self.before.role is Role.LEADER if self.running == a else self.leads(a)
            for a in Id
            if self.reads(a).pending
        )

    @invariant
    def stale_blocked(self) -> bool:
        """A stale read waits for a round that is never confirmed.

        Holds because the successor's electors had left the leader's term before that round began,
        and each quorum includes one of them. This uses `well_formed`, `electors_voted`,
        `votes_remembered`, `wins_recorded` and `winners`.
        """
        return self.has_mistimed_leases() or all(
            p.round > self.reads(a).confirmed and self.is_blocked(self.term(a), p.round)
            for a in Id
            if self.leads(a)
            for p in self.reads(a).pending
            if p.name.applied > p.index
        )
