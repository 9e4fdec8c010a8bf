"""The lemmas about the history alone, which end in Leader Completeness and Election Safety."""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from .....spec.lang import invariant
from .ghosts import RaftCoreWithHistory, Win
from .instance import (
    Configuration,
    Entry,
    Id,
    Shape,
    configuration_in,
)


def share_a_half(c: Configuration, d: Configuration) -> bool:
    """Whether both need a majority of the same voters, give or take one."""
    return (
        (c.joint and c.old == d.new)
        or (d.joint and d.old == c.new)
        or len({a for a in Id if (a in c.new) != (a in d.new)}) <= 1
    )


class HistoryLemmas(RaftCoreWithHistory):
    """The tree of the leaders' logs, its configurations, and the quorums that were counted."""

    # ----------------------------------------------------------------------- the tree of logs
    @invariant
    def entries_originate(self) -> bool:
        """An entry of a leader's log is also in that of the leader that created it.

        Holds because a leader either creates an entry itself, or was elected with a prefix of an
        earlier leader's log. This uses `well_formed`, `indices_ordered`, `log_backed`,
        `counted_votes`, `leaders_elected` and `winners`.
        """
        return all(self.has(u, 0, 0) for u in self.terms) and all(
            u in self.terms
            and 0 <= t <= u
            and i >= 0
            and (i == 0) == (t == 0)
            and self.has(t, i, t)
            for u, i, t in self.leader_log
        )

    @invariant
    def one_term(self) -> bool:
        """A leader has one entry at an index.

        Holds because a term has one leader, which only appends. This uses `entries_originate` and
        `leader_current`.
        """
        return all(
            s == t for u, i, s in self.leader_log for v, j, t in self.leader_log if (u, i) == (v, j)
        )

    @invariant
    def prefix_from_creator(self) -> bool:
        """If a leader has an entry, all its earlier entries are also in the log of that entry's
        creator.

        Holds because a leader starts from a prefix of an earlier leader's log, and only appends.
        This uses `entries_originate` and `leader_current`.
        """
        return all(
            self.has(t, j, s)
            for u, i, t in self.leader_log
            for v, j, s in self.leader_log
            if v == u and j <= i
        )

    @invariant
    def prefix_complete(self) -> bool:
        """If a leader has an entry, it also has all earlier entries of that entry's creator.

        Holds because a leader starts from a prefix of an earlier leader's log, and only appends.
        This uses `entries_originate` and `leader_current`.
        """
        return all(
            self.has(u, j, s)
            for u, i, t in self.leader_log
            for v, j, s in self.leader_log
            if v == t and j <= i
        )

    @invariant
    def one_entry(self) -> bool:
        """An index and a term identify an entry.

        Holds because only the leader of a term creates entries of that term, each at a new index.
        This uses `entries_originate` and `leader_current`.
        """
        return all(self.has(x.term, i, x.term) for i, x in self.created) and all(
            x == y for i, x in self.created for j, y in self.created if i == j and x.term == y.term
        )

    @invariant
    def terms_sorted(self) -> bool:
        """Terms never decrease along a log.

        Holds because other lemmas imply it: an earlier entry is in the log of the later entry's
        creator. This uses `prefix_from_creator` and `entries_originate`.
        """
        return all(
            s <= t
            for u, i, t in self.leader_log
            for v, j, s in self.leader_log
            if v == u and j <= i
        )

    # ------------------------------------------------------------------------- configurations
    @invariant
    def one_configuration(self) -> bool:
        """One configuration is in force at each entry, and it is not the empty one of a joining
        server.

        Holds because the leader that creates the entry records its own configuration. This uses
        `entries_originate`, `leader_current` and `leader_configured`.
        """
        return all(self.has(t, i, t) and not c.is_empty for i, t, c in self.in_force) and all(
            c == d for i, t, c in self.in_force for j, u, d in self.in_force if (i, t) == (j, u)
        )

    @invariant
    def entries_in_force(self) -> bool:
        """A configuration is in force at its own entry.

        Holds because both are recorded at once.
        """
        return (
            0,
            0,
            Configuration(self.founders, self.founders, Shape.SIMPLE),
        ) in self.in_force and all(
            self.is_in_force(i, x.term, configuration_in(x)) for i, x in self.created
        )

    def is_in_force(self, i: int, t: int, c: Configuration | None) -> bool:
        return c is None or (i, t, c) in self.in_force

    @invariant
    def changes_recorded(self) -> bool:
        """Each entry has a latest change at or before it.

        Holds because a new entry is a change itself, or inherits that of the entry before it. This
        uses `entries_originate`, `last_known` and `leader_current`.
        """
        return all(
            any((j, s) == (i, t) for j, s, _ in self.latest_change)
            for u, i, t in self.leader_log
            if u == t
        )

    @invariant
    def changes_precede(self) -> bool:
        """An entry's latest change is in the log up to that entry, and its configuration is in
        force there.

        Holds because a leader uses the configuration at the end of its log. This uses
        `leader_current`, `leader_configured`, `latest_in_force` and `one_configuration`.
        """
        return all(
            g in self.changes
            and g.index <= i
            and self.has(t, i, t)
            and self.has(t, g.index, g.term)
            and (i, t, g.configuration) in self.in_force
            for i, t, g in self.latest_change
        )

    @invariant
    def changes_last(self) -> bool:
        """The configuration of an entry's latest change is in force at every entry between the two.

        Holds because only a change alters the configuration. This uses `entries_originate`,
        `leader_current`, `leader_configured`, `latest_in_force`, `changes_precede` and
        `one_configuration`.
        """
        return all(
            (j, s, g.configuration) in self.in_force
            for i, t, g in self.latest_change
            for u, j, s in self.leader_log
            if u == t and g.index <= j <= i
        )

    @invariant
    def changes_anchored(self) -> bool:
        """A change comes after its anchor, which was chosen in the same term, and the
        configurations at the two are adjacent.

        Holds because a leader begins a change only after it has committed an entry of its own term
        and its latest configuration. This uses `indices_ordered`, `leader_commits`,
        `leader_configured` and `anchor_ready`.
        """
        return all(
            (g.term, g.anchor) in self.chosen
            and (g.index, g.term, g.configuration) in self.in_force
            and (g.configuration, g.configuration) in self.adjacent
            and (
                (g.index, g.term, g.anchor) == (0, 0, 0)
                or (
                    g.anchor < g.index and (g.index, Entry(g.term, g.configuration)) in self.created
                )
            )
            and any(
                (c, g.configuration) in self.adjacent and (g.configuration, c) in self.adjacent
                for i, t, c in self.in_force
                if (i, t) == (g.anchor, g.term)
            )
            for g in self.changes
        )

    @invariant
    def changes_serial(self) -> bool:
        """A leader commits one change before it begins the next.

        Holds because it refuses a change while its latest configuration is uncommitted. This uses
        `indices_ordered` and `anchor_ready`.
        """
        return all(
            g.index <= h.anchor
            for g in self.changes
            for h in self.changes
            if g.term == h.term and g.index < h.index
        )

    @invariant
    def adjacent_overlap(self) -> bool:
        """Adjacent configurations share a set of voters, give or take one.

        Holds because a larger change goes through a joint configuration.
        """
        return all(share_a_half(c, d) for c, d in self.adjacent)

    # --------------------------------------------------------------------- wins and decisions
    @invariant
    def one_vote(self) -> bool:
        """A server votes once in a term.

        Holds because it remembers its vote, and refuses any other candidate (`votes_remembered`).
        """
        return all(c == d for a, t, c in self.votes for b, u, d in self.votes if (a, t) == (b, u))

    @invariant
    def wins_recorded(self) -> bool:
        """A winner has counted its votes by the configuration in force at the end of its log.

        Holds because a server uses the latest configuration in its log. This uses
        `latest_in_force`, `last_known` and `counted_votes`.
        """
        return all(
            (w.term, w.winner) in self.elected
            and w.last_term < w.term <= w.horizon + 1
            and (w.last_index, w.last_term, w.configuration) in self.in_force
            for w in self.wins
        ) and all(any((w.term, w.winner) == (t, a) for w in self.wins) for t, a in self.elected)

    @invariant
    def terms_won(self) -> bool:
        """The recorded log of a term extends the log with which its first winner stood.

        Holds because it is copied at that election, and then only grows (`last_known`).
        """
        return all(
            any(
                w.term == u and w.horizon < u and self.has(u, w.last_index, w.last_term)
                for w in self.wins
            )
            for u in self.terms
            if u != 0
        )

    @invariant
    def electors_voted(self) -> bool:
        """The *electors* of a term, whose votes its winner counted, have really voted for it.

        Holds because a candidate counts only votes that were cast for it. This uses `well_formed`,
        `counted_votes` and `grants_true`.
        """
        return all((t, c) in self.elected and (a, t, c) in self.votes for t, c, a in self.electors)

    def electors_of(self, w: Win) -> frozenset[Id]:
        return frozenset(a for a in Id if (w.term, w.winner, a) in self.electors)

    @invariant
    def electors_quorum(self) -> bool:
        """The electors of a winner are a quorum of its configuration.

        Holds because a candidate waits for one.
        """
        return all(w.configuration.quorum(self.electors_of(w)) for w in self.wins)

    @invariant
    def winners_informed(self) -> bool:
        """If an elector has acknowledged an entry in an earlier term, the winner's log is at least
        as up to date as that entry, unless it was already lost.

        Holds because the elector compared the logs, and acknowledges nothing more in earlier terms.
        This uses `entries_originate`, `electors_voted`, `votes_remembered`, `acknowledged_exists`
        and `leader_current`.
        """
        return all(
            (w.last_term, w.last_index) >= (t, i) or self.is_lost(i, t, w.horizon)
            for w in self.wins
            for a, t, j in self.acknowledged
            if t < w.term and (w.term, w.winner, a) in self.electors
            for u, i, s in self.leader_log
            if u == t and s == t and i <= j
        )

    @invariant
    def chosen_own(self) -> bool:
        """A leader advances the commit index only to an entry of its own term.

        Holds because the commit rule tests the entry's term. This uses `well_formed`,
        `entries_originate`, `indices_ordered`, `log_backed`, `leader_current`, `progress_true`,
        `replies_true` and `acknowledged_exists`.
        """
        return (0, 0) in self.chosen and all(self.has(t, i, t) for t, i in self.chosen)

    @invariant
    def decisions_recorded(self) -> bool:
        """Each chosen entry has a decision, which was counted by the configuration at the end of
        the leader's log.

        Holds because a leader uses the latest configuration in its log. This uses `well_formed`,
        `indices_ordered`, `progress_true`, `leader_current` and `latest_in_force`.
        """
        return all(
            (d.term, d.index) in self.chosen
            and 0 < d.index <= d.last_index
            and (d.last_index, d.term, d.configuration) in self.in_force
            for d in self.decisions
        ) and all(
            (t, i) == (0, 0) or any((d.term, d.index) == (t, i) for d in self.decisions)
            for t, i in self.chosen
        )

    @invariant
    def decisions_advance(self) -> bool:
        """A decision lies beyond the anchors of its leader's earlier changes.

        Holds because an anchor is an earlier commit index of that leader, and the commit index only
        grows. This uses `leader_commits`, `changes_anchored`, `decisions_recorded`,
        `one_configuration`, `entries_originate` and `leader_current`.
        """
        return all(
            g.anchor < d.index
            for d in self.decisions
            for g in self.changes
            if g.term == d.term and g.index <= d.last_index
        )

    @invariant
    def backers_stored(self) -> bool:
        """The backers of a decision have acknowledged its entry.

        Holds because the commit rule counts match indices, each of which was acknowledged. This
        uses `well_formed`, `indices_ordered` and `progress_true`.
        """
        return all(self.has_stored(a, i, t) for t, i, a in self.backers)

    @invariant
    def backers_quorum(self) -> bool:
        """The backers of a decision are a quorum of its configuration.

        Holds because the commit rule takes an index that a quorum has reached (`indices_ordered`).
        """
        return all(
            d.configuration.quorum(frozenset(a for a in Id if (d.term, d.index, a) in self.backers))
            for d in self.decisions
        )

    # ------------------------------------------------------------- what follows in any state
    @invariant
    def anchors_adjacent(self) -> bool:
        """If a log contains the anchor of a change that is newer than its own latest one, the two
        changes have adjacent configurations.

        Holds because other lemmas imply it: the older change is then the one in force at that
        anchor. This uses `changes_precede`, `changes_last`, `changes_anchored`, `changes_serial`,
        `one_configuration` and `terms_sorted`.
        """
        return all(
            (g.configuration, h.configuration) in self.adjacent
            and (h.configuration, g.configuration) in self.adjacent
            for i, t, g in self.latest_change
            for h in self.changes
            if (g.term, g.index) <= (h.term, h.index)
            and h.anchor <= i
            and self.has(t, h.anchor, h.term)
        )

    @invariant
    def anchors_known(self) -> bool:
        """A configuration in force comes from a change with an earlier, chosen anchor.

        Holds because other lemmas imply it: each entry has a latest change, and each change has an
        anchor. This uses `changes_recorded`, `changes_precede`, `changes_anchored`,
        `one_configuration`, `chosen_own` and `entries_originate`.
        """
        return all(
            t in self.terms
            and self.has(t, i, t)
            and any(
                g.configuration == c
                and g in self.changes
                and g.anchor <= g.index <= i
                and g.term <= t
                and (g.term, g.anchor) in self.chosen
                for j, u, g in self.latest_change
                if (j, u) == (i, t)
            )
            for i, t, c in self.in_force
        )

    @invariant
    def electors_meet_backers(self) -> bool:
        """An election and a decision in adjacent configurations share a voter.

        Holds because other lemmas imply it: majorities of two sets that differ in at most one
        server intersect. This uses `adjacent_overlap`, `electors_quorum` and `backers_quorum`.
        """
        return all(
            any((d.term, d.index, a) in self.backers for a in self.electors_of(w))
            for w in self.wins
            for d in self.decisions
            if (w.configuration, d.configuration) in self.adjacent
        )

    @invariant
    def electors_meet(self) -> bool:
        """Two elections in adjacent configurations share a voter.

        Holds because other lemmas imply it: majorities of two sets that differ in at most one
        server intersect. This uses `adjacent_overlap` and `electors_quorum`.
        """
        return all(
            any(a in self.electors_of(v) for a in self.electors_of(w))
            for w in self.wins
            for v in self.wins
            if (w.configuration, v.configuration) in self.adjacent
        )

    def first_incomplete(self) -> int:
        """Return the first term whose leader lacks an earlier decision, or -1."""
        return min(
            (u for u in self.terms for t, i in self.chosen if t <= u and not self.has(u, i, t)),
            default=-1,
        )

    def is_early(self, term: int) -> bool:
        """Whether the leaders up to this term have all earlier decisions."""
        return not 0 <= self.first_incomplete() <= term

    def contains(self, w: Win, i: int, t: int) -> bool:
        return i <= w.last_index and self.has(w.last_term, i, t)

    @invariant
    def early_complete(self) -> bool:
        """Call a term *early* if no leader up to it lacks a decision of its own or an earlier term.
        The leader of an early term has all those decisions.

        Holds because other lemmas imply it: this restates the definition for the solver
        (`entries_originate`).
        """
        return all(
            self.has(u, i, t)
            for t, i in self.chosen
            for u in self.terms
            if t <= u and self.is_early(u)
        )

    @invariant
    def lacking_behind(self) -> bool:
        """If only early leaders precede a winner, its log contains each chosen entry or is less up
        to date than that entry.

        Holds because other lemmas imply it: a log that ends in a later term extends that of an
        early leader. This uses `early_complete`, `wins_recorded`, `anchors_known` and
        `terms_sorted`.
        """
        return all(
            self.contains(w, i, t) or (w.last_term, w.last_index) < (t, i)
            for w in self.wins
            if self.is_early(w.horizon)
            for t, i in self.chosen
        )

    @invariant
    def adjacent_contained(self) -> bool:
        """If only early leaders precede a winner, it has each earlier decision of an adjacent
        configuration.

        Holds because other lemmas imply it: one of its electors has acknowledged that entry, which
        no early leader has lost. This uses `lacking_behind`, `electors_meet_backers`,
        `backers_stored`, `winners_informed`, `early_complete`, `decisions_recorded` and
        `chosen_own`.
        """
        return all(
            self.contains(w, d.index, d.term)
            for w in self.wins
            if self.is_early(w.horizon)
            for d in self.decisions
            if d.term < w.term and (w.configuration, d.configuration) in self.adjacent
        )

    @invariant
    def lacking_descends(self) -> bool:
        """If only early leaders precede a winner and it lacks an earlier decision, it also lacks
        one at a lower index.

        Holds because other lemmas imply it: otherwise it would have the anchor of that decision's
        configuration, and the two configurations would be adjacent. This uses `adjacent_contained`,
        `anchors_adjacent`, `anchors_known`, `lacking_behind`, `early_complete`, `wins_recorded`,
        `decisions_recorded`, `decisions_advance` and `terms_sorted`.
        """
        return all(
            any(t <= d.term and i < d.index and not self.contains(w, i, t) for t, i in self.chosen)
            for w in self.wins
            if self.is_early(w.horizon)
            for d in self.decisions
            if d.term < w.term and not self.contains(w, d.index, d.term)
        )

    @invariant
    def none_lacking(self) -> bool:
        """If only early leaders precede a winner, it lacks no earlier decision.

        Holds because other lemmas imply it: there can be no lowest decision that it lacks. This
        uses `lacking_descends`, `decisions_recorded`, `wins_recorded`, `one_configuration` and
        `entries_originate`.
        """
        lowest = min(
            (
                i
                for w in self.wins
                for t, i in self.chosen
                if self.is_early(w.horizon) and t < w.term and i >= 0 and not self.contains(w, i, t)
            ),
            default=-1,
        )
        return lowest < 0

    @invariant
    def all_complete(self) -> bool:
        """No leader is the first to lack a decision.

        Holds because other lemmas imply it: only early leaders would precede it. This uses
        `none_lacking`, `terms_won`, `chosen_own`, `entries_originate` and `prefix_complete`.
        """
        return self.first_incomplete() < 0

    @invariant
    def chosen_kept(self) -> bool:
        """The leaders of a decision's term and of all later terms have its entry.

        Holds because other lemmas imply it: no leader is the first to lack one. This uses
        `all_complete` and `early_complete`.
        """
        return all(self.has(u, i, t) for t, i in self.chosen for u in self.terms if u >= t)

    @invariant
    def winners_complete(self) -> bool:
        """A winner's log has all decisions of earlier terms.

        Holds because other lemmas imply it: every term is early. This uses `all_complete`,
        `none_lacking`, `chosen_own` and `entries_originate`.
        """
        return all(self.contains(w, i, t) for w in self.wins for t, i in self.chosen if t < w.term)

    @invariant
    def rivals_adjacent(self) -> bool:
        """Two winners of a term have adjacent configurations.

        Holds because other lemmas imply it: each has the anchor of the other's latest change. This
        uses `winners_complete`, `wins_recorded`, `anchors_known` and `anchors_adjacent`.
        """
        return all(
            (w.configuration, v.configuration) in self.adjacent
            for w in self.wins
            for v in self.wins
            if w.term == v.term
        )

    @invariant
    def one_winner(self) -> bool:
        """A term has at most one winner.

        Holds because other lemmas imply it: two winners would share an elector, which votes only
        once in a term. This uses `rivals_adjacent`, `electors_meet`, `electors_voted`, `one_vote`
        and `wins_recorded`.
        """
        return all(a == b for t, a in self.elected for u, b in self.elected if t == u)
