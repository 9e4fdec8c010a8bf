"""The lemmas that tie the votes, logs and commit indices of servers and messages to the history."""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import invariant
from .cluster import Role, call_in
from .ghosts import end_of
from .history import HistoryLemmas
from .instance import (
    Id,
    Log,
    core,
)


def term_in(m: core.AppendEntries, i: int) -> int:
    """Return the term that a message gives to index i."""
    return m.entries[i - m.prev_index - 1].term if i > m.prev_index else m.prev_term


def has_ordered_indices(s: core.Server) -> bool:
    x = s.snapshot
    return 0 <= s.log.base <= s.snapshot_index <= s.commit <= s.log.last_index and (
        x is None or s.log.slots[x.index].term == x.term
    )


def are_equal(a: Log, b: Log) -> bool:
    return (a.base, a.last_index) == (b.base, b.last_index) and all(
        a.slots[i] == b.slots[i] for i in range(a.base, len(a.slots))
    )


def is_stored(s: core.Server, disk: core.Durable) -> bool:
    own, stored = (s.term, s.voted_for, s.snapshot), (disk.term, disk.voted_for, disk.snapshot)
    return own == stored and s.counts == disk.counts and are_equal(s.log, disk.log)


def fits_one_record(before: core.Server, s: core.Server) -> bool:
    """Whether a step has changed either the snapshot or the end of the log."""
    x, base = s.snapshot, s.log.base
    if before.snapshot_index == s.snapshot_index:
        return (x, base) == (before.snapshot, before.log.base) and s.log.slots[
            base
        ] == before.log.slots[base]
    return (
        x is not None
        and before.snapshot_index < x.index
        and (s.role is not Role.LEADER or (before.role, before.commit) == (s.role, s.commit))
        and are_equal(s.log, core.compact_log(before.log, x, base))
    )


class ServerLemmas(HistoryLemmas):
    """The lemmas from the disk up to the applied entries."""

    def reaches(self, a: Id, i: int, t: int) -> bool:
        """Whether a log is at least as up to date as one that ends in this entry."""
        return self.last_term(a) > t or (self.last_term(a) == t and self.last_index(a) >= i)

    def accepts(self, a: Id, m: core.AppendEntries) -> bool:
        return m.term >= self.term(a) and self.log(a).holds(m.prev_index, m.prev_term)

    def matched(self, a: Id, m: core.AppendEntries) -> int:
        """Return the index up to which a log already has the entries of a message."""
        conflict = self.log(a).first_conflict(m.prev_index, m.entries)
        return end_of(m) if conflict is None else conflict - 1

    def shares(self, a: Id, m: core.AppendEntries, i: int) -> bool:
        return self.has(m.term, i, term_in(m, i)) and self.log(a).holds(i, term_in(m, i))

    def is_well_formed(self, a: Id) -> bool:
        s = self.servers[a]
        return s.me == a and s.term >= 0 and self.allows(s.config)

    def is_committed_snapshot(self, sending: core.Sending | None, by: int) -> bool:
        return sending is None or self.is_committed(
            sending.snapshot.index, sending.snapshot.term, by
        )

    def has_recorded_vote(self, a: Id) -> bool:
        c = self.servers[a].voted_for
        return c is None or (a, self.term(a), c) in self.votes

    # ------------------------------------------------------------------------------- the disk
    @invariant
    def well_formed(self) -> bool:
        """A server keeps its identity, and has valid settings.

        Holds because no handler changes them, and a restart rebuilds the server from its disk
        (`stored`).
        """
        return all(self.is_well_formed(a) for a in Id)

    @invariant
    def indices_ordered(self) -> bool:
        """A snapshot ends in a committed entry of the log.

        Holds because a server takes or installs a snapshot only of committed entries. This uses
        `well_formed`, `stored` and `progress_true`.
        """
        return all(has_ordered_indices(self.servers[a]) for a in Id)

    @invariant
    def stored(self) -> bool:
        """Between steps, the disk has the server's term, vote, snapshot and log.

        Holds because each step that changes one of them emits a record of the change. This uses
        `indices_ordered`, `step_begun` and `step_recordable`.
        """
        return all(is_stored(self.servers[a], self.disks[a]) for a in Id if self.running != a)

    @invariant
    def step_begun(self) -> bool:
        """During a step, the disk has the term, vote, snapshot and log from before the step.

        Holds because a record is written only when the step finishes. This uses `stored` and
        `indices_ordered`.
        """
        s = self.before
        return all(
            has_ordered_indices(s) and is_stored(s, self.disks[a]) for a in Id if self.running == a
        )

    @invariant
    def step_recordable(self) -> bool:
        """A step changes the snapshot or the end of the log, but not both, so one record can hold
        its changes.

        Holds because the handlers that take or install a snapshot append nothing. This uses
        `well_formed` and `indices_ordered`.
        """
        return all(
            self.before.commit <= self.commit(a)
            and self.before.counts == self.servers[a].counts
            and fits_one_record(self.before, self.servers[a])
            for a in Id
            if self.running == a
        )

    # ------------------------------------------------------------------------------ elections
    @invariant
    def requests_current(self) -> bool:
        """A candidate's log stays as its requests describe it.

        Holds because a candidate becomes a follower before it accepts any entry. This uses
        `indices_ordered` and `stored`.
        """
        return all(
            m.term <= self.term(a)
            and (
                not self.campaigns(a, m.term)
                or (m.last_index, m.last_term) == (self.last_index(a), self.last_term(a))
            )
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.RequestVote)
        )

    @invariant
    def votes_remembered(self) -> bool:
        """A server remembers its vote until it leaves the term.

        Holds because the vote is on disk, and is cleared only on entering a higher term. This uses
        `well_formed`, `stored` and `requests_current`.
        """
        return all(self.has_recorded_vote(a) for a in Id) and all(
            t <= self.term(c)
            and t <= self.term(a)
            and (t < self.term(a) or self.servers[a].voted_for == c)
            for a, t, c in self.votes
        )

    @invariant
    def grants_true(self) -> bool:
        """A reply grants only a vote that was cast.

        Holds because the step that sends the reply also casts the vote (`votes_remembered`).
        """
        return all(
            (a, m.term, b) in self.votes
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.VoteReply) and m.granted
        )

    @invariant
    def counted_votes(self) -> bool:
        """A candidate counts only votes for it in its term.

        Holds because it starts a new count in each term, and adds only granted votes of that term.
        This uses `well_formed`, `indices_ordered`, `last_known` and `grants_true`.
        """
        return all(
            self.term(c) > max(0, self.last_term(c))
            and all((a, self.term(c), c) in self.votes for a in self.servers[c].votes)
            for c in Id
            if self.servers[c].role is Role.CANDIDATE
        )

    @invariant
    def won_once(self) -> bool:
        """No term is won twice.

        Holds because a term has one winner, which does not campaign in it again. This uses
        `one_winner`, `winners`, `well_formed` and `counted_votes`.
        """
        return not self.reelected

    @invariant
    def winners(self) -> bool:
        """The winner of a term never campaigns in it again.

        Holds because each campaign starts a higher term. This uses `well_formed`, `stored` and
        `counted_votes`.
        """
        return all(t == 0 or any(u == t for u, _ in self.elected) for t in self.terms) and all(
            t in self.terms and 0 < t <= self.term(a) and not self.campaigns(a, t)
            for t, a in self.elected
        )

    @invariant
    def leaders_elected(self) -> bool:
        """Only the winner of a term leads in it.

        Holds because each election is recorded.
        """
        return all(x in self.elected for x in self.leaders) and all(
            (self.term(a), a) in self.elected for a in Id if self.leads(a)
        )

    @invariant
    def one_leader(self) -> bool:
        """Two leaders have different terms.

        Holds because other lemmas imply it: only the winner of a term leads in it. This uses
        `leaders_elected`, `winners` and `one_winner`.
        """
        return all(
            self.term(a) > 0
            and self.term(a) in self.terms
            and all(a == b for b in Id if self.leads(b) and self.term(a) == self.term(b))
            for a in Id
            if self.leads(a)
        )

    # ----------------------------------------------------------------------------------- logs
    @invariant
    def leader_current(self) -> bool:
        """A leader has the whole log of its term, which ends in that term.

        Holds because it appends a no-op when it is elected, and nobody else extends the log of its
        term. This uses `indices_ordered`, `won_once`, `entries_originate` and `one_leader`.
        """
        return all(
            self.last_term(a) == self.term(a)
            and all(i <= self.last_index(a) for u, i, _ in self.leader_log if u == self.term(a))
            for a in Id
            if self.leads(a)
        )

    @invariant
    def log_backed(self) -> bool:
        """A log whose last entry has term t is a prefix of the log of t's leader.

        Holds because a follower accepts entries only if the entry before them matches the leader's.
        This uses `indices_ordered`, `stored` and `leader_current`.
        """
        return all(
            self.last_term(a) <= self.term(a)
            and all(
                self.has(self.last_term(a), i, self.term_at(a, i))
                for i in range(self.log(a).base, len(self.log(a).slots))
            )
            for a in Id
        )

    @invariant
    def last_known(self) -> bool:
        """The last entry of a log is in the log of the leader that created it.

        Holds because other lemmas imply it: the whole log is a prefix of that leader's. This uses
        `log_backed` and `indices_ordered`.
        """
        return all(
            self.last_term(a) <= self.term(a)
            and self.has(self.last_term(a), self.last_index(a), self.last_term(a))
            for a in Id
        )

    @invariant
    def reached_known(self) -> bool:
        """The entry that a server would commit next is in the log of the leader of its last term.

        Holds because other lemmas imply it: every entry of its log is. This uses `log_backed`.
        """
        return all(self.is_backed(a, self.servers[a].choices.reached) for a in Id)

    def is_backed(self, a: Id, i: int) -> bool:
        is_kept = self.log(a).base <= i <= self.last_index(a)
        return not is_kept or self.has(self.last_term(a), i, self.term_at(a, i))

    @invariant
    def log_complete(self) -> bool:
        """A log has every entry of the leader of its last term, from its base up to its own end.

        Holds because other lemmas imply it: it is a prefix of that leader's log. This uses
        `log_backed` and `one_term`.
        """
        return all(
            self.term_at(a, i) == t
            for a in Id
            for u, i, t in self.leader_log
            if u == self.last_term(a) and self.log(a).base <= i <= self.last_index(a)
        )

    @invariant
    def log_created(self) -> bool:
        """A log has only entries that were created at their indices.

        Holds because a follower copies each entry to the index that it has in the leader's log.
        This uses `indices_ordered`, `stored` and `appends_backed`.
        """
        return all(
            (i, self.log(a).slots[i]) in self.created
            for a in Id
            for i in range(self.log(a).base + 1, len(self.log(a).slots))
        )

    @invariant
    def progress_true(self) -> bool:
        """A follower has acknowledged its match index, and its next index is at most one past the
        leader's last entry.

        Holds because the leader raises a match index only on a successful reply, which reports no
        more than the leader has sent. This uses `indices_ordered`, `replies_true`,
        `acknowledged_exists` and `leader_current`.
        """
        return all(
            0 <= p.match <= self.last_index(a)
            and 1 <= p.next <= self.last_index(a) + 1
            and (p.match == 0 or (b, self.term(a), p.match) in self.acknowledged)
            and (p.flow is not core.Flow.SNAPSHOT or self.servers[a].snapshot is not None)
            for a in Id
            if self.leads(a)
            for b, p in self.servers[a].progress
        )

    @invariant
    def appends_begin(self) -> bool:
        """AppendEntries begins after an entry of its leader's log.

        Holds because the leader reads that entry from its own log. This uses `indices_ordered`,
        `log_backed`, `leader_current` and `progress_true`.
        """
        return all(
            self.has(m.term, m.prev_index, m.prev_term)
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendEntries)
        )

    @invariant
    def appends_backed(self) -> bool:
        """AppendEntries carries entries of its leader's log, at their indices.

        Holds because the leader copies them from its log, which only grows. This uses
        `indices_ordered`, `log_backed`, `log_created` and `leader_current`.
        """
        return all(
            all(
                self.has(m.term, m.prev_index + 1 + k, m.entries[k].term)
                and (m.prev_index + 1 + k, m.entries[k]) in self.created
                for k in range(len(m.entries))
            )
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendEntries)
        )

    # ----------------------------------------------------------------------- acknowledgements
    @invariant
    def replies_true(self) -> bool:
        """A reply reports success only for what is stored.

        Holds because each such reply is recorded.
        """
        return all(
            (a, m.term, m.match) in self.acknowledged
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendReply) and m.success
        )

    @invariant
    def acknowledged_exists(self) -> bool:
        """A server acknowledges only a part of the log of a term that it has reached.

        Holds because it acknowledges only entries that a leader has sent, after moving to that
        leader's term. This uses `indices_ordered`, `last_known`, `leader_current`, `well_formed`
        and `progress_true`.
        """
        return all(
            t <= self.term(a) and any(u == t and j >= i for u, j, _ in self.leader_log)
            for a, t, i in self.acknowledged
        )

    @invariant
    def replies_bounded(self) -> bool:
        """No reply tells a leader of a match beyond the end of its log.

        Holds because other lemmas imply it: a follower acknowledges only entries of that log. This
        uses `replies_true`, `acknowledged_exists` and `leader_current`.
        """
        return all(
            (a, m.term, m.match) in self.acknowledged and m.match <= self.last_index(b)
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendReply)
            and m.success
            and self.leads(b)
            and m.term == self.term(b)
        )

    @invariant
    def acknowledged_kept(self) -> bool:
        """A server keeps an entry that it has acknowledged to its creator, unless it is lost.

        Holds because only a leader that lacks an entry sends one that conflicts with it. This uses
        `indices_ordered`, `stored`, `won_once`, `entries_originate`, `acknowledged_exists`,
        `leader_current` and `log_backed`.
        """
        return all(
            self.holds(a, i, t) or self.is_lost(i, t, self.term(a))
            for a, t, j in self.acknowledged
            for u, i, s in self.leader_log
            if u == t and s == t and i <= j
        )

    @invariant
    def acknowledged_voted(self) -> bool:
        """If a server has acknowledged an entry to its creator and votes in a later term, its
        candidate has the entry, unless it is lost.

        Holds because the voter still has the entry, and checks that the candidate's log is at least
        as up to date as its own. This uses `indices_ordered`, `won_once`, `entries_originate`,
        `acknowledged_exists`, `leader_current`, `votes_remembered`, `requests_current` and
        `acknowledged_kept`.
        """
        return all(
            self.reaches(c, i, t) or self.is_lost(i, t, term)
            for a, term, c in self.votes
            if self.campaigns(c, term)
            for b, t, j in self.acknowledged
            if b == a and t < term
            for u, i, s in self.leader_log
            if u == t and s == t and i <= j
        )

    # -------------------------------------------------------------------------------- commits
    @invariant
    def leader_commits(self) -> bool:
        """Once a leader has committed the first entry of its term, its commit index is the highest
        index at which it has counted a quorum. The proof records each copy that may be counted as
        an acknowledgement, and the leader has none of its own term beyond that index.

        Holds because only the leader counts in its term, and its own copy is recorded only when it
        commits. This uses `indices_ordered`, `won_once`, `one_leader`, `chosen_own`,
        `entries_originate` and `acknowledged_exists`.
        """
        return all(
            self.has(self.term(a), self.servers[a].reads.first, self.term(a))
            and (
                self.commit(a) < self.servers[a].reads.first
                or (self.term(a), self.commit(a)) in self.chosen
            )
            and all(i <= self.commit(a) for t, i in self.chosen if t == self.term(a))
            and all(
                i <= self.commit(a) for b, t, i in self.acknowledged if (b, t) == (a, self.term(a))
            )
            for a in Id
            if self.leads(a)
        )

    @invariant
    def commit_true(self) -> bool:
        """The entry at a server's commit index is committed.

        Holds because a leader raises its commit index by the commit rule, and a follower only as
        far as its log matches the leader's committed entries. This uses `indices_ordered`,
        `log_backed`, `leader_current`, `well_formed`, `entries_originate` and `progress_true`.
        """
        return all(
            self.is_committed(self.commit(a), self.term_at(a, self.commit(a)), self.term(a))
            for a in Id
        )

    @invariant
    def prefix_committed(self) -> bool:
        """All entries up to a server's commit index are committed.

        Holds because other lemmas imply it: they precede a committed entry. This uses
        `commit_true`, `indices_ordered`, `log_backed`, `entries_originate`, `prefix_from_creator`
        and `prefix_complete`.
        """
        return all(
            self.term_at(a, i) >= 0 and self.is_committed(i, self.term_at(a, i), self.term(a))
            for a in Id
            for i in range(self.log(a).base, self.commit(a) + 1)
        )

    @invariant
    def snapshot_committed(self) -> bool:
        """A server's snapshot ends in a committed entry.

        Holds because other lemmas imply it: it ends at or before the commit index. This uses
        `prefix_committed` and `indices_ordered`.
        """
        return all(self.ends_committed(self.servers[a].snapshot, self.term(a)) for a in Id)

    def ends_committed(self, x: core.Snapshot | None, by: int) -> bool:
        return x is None or self.is_committed(x.index, x.term, by)

    @invariant
    def commit_shared(self) -> bool:
        """Every leader from a server's term on has the entry at its commit index.

        Holds because other lemmas imply it: that entry is committed, and later leaders have all
        committed entries. This uses `commit_true`, `chosen_kept` and `prefix_complete`.
        """
        return all(
            self.has(u, self.commit(a), self.term_at(a, self.commit(a)))
            for a in Id
            for u in self.terms
            if u >= self.term(a)
        )

    @invariant
    def match_anchored(self) -> bool:
        """The last entry of a message that a follower already has is the leader's.

        Holds because other lemmas imply it: the message carries a part of the leader's log. This
        uses `appends_begin` and `appends_backed`.
        """
        return all(
            self.has(m.term, end_of(m), term_in(m, end_of(m)))
            and self.shares(a, m, self.matched(a, m))
            for sender in Id
            for a in Id
            for m in self.sent[sender, a]
            if isinstance(m, core.AppendEntries) and self.accepts(a, m)
        )

    @invariant
    def match_backed(self) -> bool:
        """If a follower already has an entry of a message, its earlier entries are in the leader's
        log too.

        Holds because other lemmas imply it: both logs equal that of the entry's creator up to
        there. This uses `indices_ordered`, `prefix_from_creator`, `prefix_complete`,
        `match_anchored` and `log_backed`.
        """
        return all(
            self.has(m.term, i, self.term_at(a, i))
            for sender in Id
            for a in Id
            for m in self.sent[sender, a]
            if isinstance(m, core.AppendEntries) and self.accepts(a, m)
            for i in range(self.log(a).base, self.matched(a, m) + 1)
        )

    @invariant
    def match_complete(self) -> bool:
        """If a follower already has an entry of a message, it has all the leader's earlier entries.

        Holds because other lemmas imply it: both logs equal that of the entry's creator up to
        there. This uses `indices_ordered`, `prefix_from_creator`, `prefix_complete`,
        `match_anchored`, `log_backed`, `commit_shared` and `entries_originate`.
        """
        return all(
            self.holds(a, i, t)
            for sender in Id
            for a in Id
            for m in self.sent[sender, a]
            if isinstance(m, core.AppendEntries) and self.accepts(a, m)
            for u, i, t in self.leader_log
            if u == m.term and i <= self.matched(a, m)
        )

    @invariant
    def conflict_unshared(self) -> bool:
        """A conflict comes after every entry that the follower shares with the leader.

        Holds because other lemmas imply it: two logs that share an entry are equal up to it. This
        uses `indices_ordered`, `prefix_from_creator`, `prefix_complete`, `one_term`,
        `appends_backed` and `log_backed`.
        """
        return all(
            i <= self.matched(a, m)
            for sender in Id
            for a in Id
            for m in self.sent[sender, a]
            if isinstance(m, core.AppendEntries) and self.accepts(a, m)
            if self.matched(a, m) < end_of(m)
            for u, i, t in self.leader_log
            if u == m.term and self.holds(a, i, t)
        )

    @invariant
    def conflict_uncommitted(self) -> bool:
        """A leader's entries conflict with a follower's log only after the follower's commit index.

        Holds because other lemmas imply it: the leader shares the entry at that index, and a
        conflict comes after all shared entries. This uses `indices_ordered`, `conflict_unshared`,
        `commit_shared`, `log_backed`, `match_anchored` and `entries_originate`.
        """
        return all(
            min(end_of(m), self.commit(a)) <= self.matched(a, m)
            for sender in Id
            for a in Id
            for m in self.sent[sender, a]
            if isinstance(m, core.AppendEntries) and self.accepts(a, m)
        )

    @invariant
    def commits_sent(self) -> bool:
        """AppendEntries carries a commit index that some leader has reached.

        Holds because it carries the sender's own commit index, which covers only committed entries.
        This uses `indices_ordered` and `commit_true`.
        """
        return all(
            any(t <= m.term and i >= m.commit for t, i in self.chosen)
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendEntries)
        )

    @invariant
    def commits_cover(self) -> bool:
        """A leader's entries up to the commit index in one of its messages are committed.

        Holds because other lemmas imply it: the leader has the chosen entry that covers them. This
        uses `commits_sent`, `chosen_kept`, `prefix_from_creator` and `entries_originate`.
        """
        return all(
            self.is_committed(i, t, m.term)
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.AppendEntries)
            for u, i, t in self.leader_log
            if u == m.term and i <= m.commit
        )

    @invariant
    def sending_committed(self) -> bool:
        """A snapshot that a leader is sending ends in a committed entry.

        Holds because it was the leader's own snapshot, which ends at or before its commit index.
        This uses `snapshot_committed`, `indices_ordered` and `progress_true`.
        """
        return all(
            self.is_committed_snapshot(p.sending, self.term(a))
            for a in Id
            if self.leads(a)
            for _, p in self.servers[a].progress
        )

    @invariant
    def snapshots_sent(self) -> bool:
        """A snapshot in a message ends in a committed entry.

        Holds because this is true of every snapshot that a leader is sending. This uses
        `indices_ordered`, `snapshot_committed`, `sending_committed`, `leaders_elected`, `winners`
        and `progress_true`.
        """
        return all(
            m.term in self.terms and self.is_committed(m.last_index, m.last_term, m.term)
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.InstallSnapshot)
        )

    @invariant
    def applied_committed(self) -> bool:
        """Only committed entries and snapshots reach a state machine.

        Holds because a server delivers nothing beyond its commit index. This uses `well_formed`,
        `indices_ordered`, `snapshot_committed`, `prefix_committed`, `log_created`, `step_begun` and
        `step_recordable`.
        """
        return all(
            (i, x) in self.created and self.is_committed(i, x.term, term)
            for term, i, x in self.applied
        ) and all(
            any(i <= j and self.has(u, i, t) for u, j in self.chosen) for i, t, _ in self.restored
        )

    @invariant
    def created_accepted(self) -> bool:
        """A leader creates an entry for each command that it accepts, and for no other.

        Holds because the handler either rejects the command or appends it.
        """
        return all(x in self.created for x in self.receipts) and all(
            call_in(x) is None or (call_in(x) in self.accepted and (i, x) in self.receipts)
            for i, x in self.created
        )
