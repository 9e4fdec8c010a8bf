"""Why Raft is safe while its members change: rival quorums belong to adjacent configurations.

**Theorem** In :mod:`ballotproof.spec.nodes.raft_members`, a term has at most one leader
(`election_safety`), and no two servers apply different entries at one index
(`state_machine_safety`). This holds for any number of servers, terms, entries, changes and
restarts. The proof uses one fact about counting: majorities of two *adjacent* sets, which differ in
at most one server, intersect.

**Idea** The lemmas of :mod:`ballotproof.proofs.nodes.raft` are inherited, except for the three that
need any two quorums to intersect. A leader changes the configuration only after it has committed an
entry of its own term and the previous change. Call that commit the *basis* of the change. A log
that has the basis of a newer change than its own latest one is just one change behind
(`logs_one_behind`). So it is enough that each leader has the basis of every earlier change
(`leaders_have_bases`). If a candidate lacks some committed entries, then it has the basis of the
configuration that has committed the first of them. Its quorum meets that one, and the server in
both refuses its vote.

An entry is *blocked* if a later leader was elected by a configuration from before that entry, and a
majority of this configuration has left the entry's term without holding it.
:mod:`ballotproof.proofs.nodes.raft_members_history` defines epochs and views.
"""

from __future__ import annotations

from ...spec.lang import Model, Proof, invariant
from ...spec.lang.protocol import methods_of
from ...spec.nodes.raft import Command, Id
from ...spec.nodes.raft_members import MembersCluster
from . import raft
from .hints import RAFT_BY_POSITIONS, RAFT_EXACTLY, widen_hints
from .raft_members_history import Epoch, MembersHistory, View

__all__ = ["PROOFS"]


class MembersLemmas(MembersHistory):
    """The argument from those records to Leader Completeness."""

    # ------------------------------------------------- one change behind: about a single state
    @invariant
    def led_terms_rise(self) -> bool:
        """Terms do not decrease along a leader's log.

        Holds because it is another leader's up to each entry (`led_backed`, `led_terms`).
        """
        return all(
            e.term <= f.term for t, i, e in self.led for u, j, f in self.led if t == u and i <= j
        )

    @invariant
    def bases_own(self) -> bool:
        """The basis of a change is an entry of its own term.

        Holds because it has a decision (`changes_anchored`, `decisions_recorded`,
        `decisions_in_views`).
        """
        return all(
            g.basis > 0 and self.leader_has(g.epoch.term, g.basis - 1, g.epoch.term)
            for g in self.changes
        )

    @invariant
    def epochs_bounded(self) -> bool:
        """No epoch precedes the first, and that of a view is of no later term than the view.

        Holds because each is in a leader's log (`changes_recorded`, `changes_anchored`,
        `views_in_logs`, `led_terms`, `terms_positive`).
        """
        return all(epoch >= Epoch(0, 0) for epoch in self.epochs) and all(
            v.epoch.term <= v.term for v in self.views
        )

    @invariant
    def views_one_behind(self) -> bool:
        """If a view has the basis of a newer change than its epoch, that change was made from the
        view's configuration.

        Holds because both logs are equal up to the basis (`led_backed`, `led_extends`,
        `led_unique`), and both epochs lie before it (`views_in_logs`, `views_latest`,
        `changes_anchored`, `led_terms_rise`, `led_terms`, `views_known`).
        """
        return all(
            v.epoch == g.previous
            for v in self.views
            for g in self.changes
            if v.epoch < g.epoch
            and g.basis <= v.length
            and self.leader_has(v.term, g.basis - 1, g.epoch.term)
        )

    @invariant
    def logs_extend(self) -> bool:
        """A log with an entry of term t has all that the leader of t has before it.

        Holds because it equals that leader's up to there (`log_backed`, `led_unique`, `led_terms`).
        """
        return all(
            self.has(s, j, e.term)
            for s in Id
            for i in range(len(self.nodes[s].log))
            for t, j, e in self.led
            if t == self.entry(s, i).term and j <= i
        )

    @invariant
    def logs_one_behind(self) -> bool:
        """The same is true of the log of a server.

        Holds because it equals the changing leader's up to the basis (`log_backed`, `led_unique`),
        and both epochs lie before that (`epochs_latest`, `views_in_logs`, `views_latest`,
        `changes_anchored`, `log_terms_rise`, `led_terms`, `views_known`, `logs_faithful`,
        `voters_current`, `logs_extend`).
        """
        return all(
            self.epoch[s] == g.previous
            for s in Id
            for g in self.changes
            if self.epoch[s] < g.epoch and 0 < g.basis <= len(self.nodes[s].log)
            # With `==`, the prover would eliminate the term, and lose the trigger on `changes`.
            if g.epoch.term <= self.entry(s, g.basis - 1).term <= g.epoch.term
        )

    @invariant
    def elections_have_bases(self) -> bool:
        """A leader was elected with the basis of each change of an earlier term.

        Holds because it has that entry (`bases_led`, `elections_won`), and has not appended it
        (`elections_begin_terms`).
        """
        return all(
            g.basis <= w.length and self.leader_has(w.term, g.basis - 1, g.epoch.term)
            for w, _ in self.elections
            for g in self.changes
            if g.epoch.term < w.term
        )

    @invariant
    def informed_adjacent(self) -> bool:
        """A log from before an election, with the bases of all earlier changes, has a configuration
        adjacent to the election's.

        Holds because whichever is older is one change behind (`logs_one_behind`,
        `views_one_behind`, `elections_have_bases`, `changes_adjacent`), and each epoch comes from a
        change (`elections_won`, `views_known`, `epochs_known`, `changes_recorded`,
        `epochs_bounded`).
        """
        return all(
            self.are_adjacent(self.epoch[s], w.epoch)
            for s in Id
            for w, _ in self.elections
            if self.epoch[s].term < w.term
            and all(
                self.has(s, g.basis - 1, g.epoch.term)
                for g in self.changes
                if g.epoch.term < w.term
            )
        )

    # -------------------------------------------------------------------- leader completeness
    @invariant
    def decisions_have_bases(self) -> bool:
        """The view of a decision has the basis of each change of an earlier term.

        Holds because its leader has that entry (`bases_led`, `views_in_logs`), before those of its
        own term (`decisions_in_views`, `led_terms_rise`, `views_known`).
        """
        return all(
            g.basis <= k and self.leader_has(v.term, g.basis - 1, g.epoch.term)
            for v, k in self.decisions
            for g in self.changes
            if g.epoch.term < v.term
        )

    @invariant
    def decisions_see_changes(self) -> bool:
        """A change from before the entry of a decision is no newer than the decision's epoch, or
        else was made from its configuration.

        Holds because a change of its own term is in its view (`changes_anchored`, `views_latest`,
        `views_in_logs`, `led_terms_rise`, `decisions_in_views`), and otherwise the basis is
        (`decisions_have_bases`, `views_one_behind`, `views_known`, `led_terms`).
        """
        return all(
            v.epoch == g.previous
            for v, k in self.decisions
            for g in self.changes
            if v.epoch < g.epoch and g.epoch <= Epoch(v.term, k)
        )

    @invariant
    def own_entries_unheld(self) -> bool:
        """Nobody has held an entry that its leader has not appended yet.

        Holds because that would be in its log (`held_created`, `leader_log_kept`).
        """
        return all(
            i < len(self.nodes[s].log)
            for _, t, i in self.held
            for s in Id
            if self.leads(s) and self.term(s) == t
        )

    @invariant
    def blocks_elected(self) -> bool:
        """An entry is blocked only by an election that precedes it.

        Holds because a leader that lacks an entry has no later configuration (`entries_ahead`).
        """
        return all(
            self.precedes(w, t, i) and any(v == w for v, _ in self.elections)
            for t, i, w in self.blocks
        )

    @invariant
    def blocks_supported(self) -> bool:
        """A majority of that election's configuration has left the term without holding the entry.

        Holds because its voters have left the term (`votes_remembered`, `elected_by_quorum`). If
        one of them had held the entry, the leader would have it (`held_voted`, `held_kept`), and
        nobody has held a later one (`own_entries_unheld`).
        """
        return all(
            self.is_majority(
                w.epoch, frozenset(s for s in Id if self.term(s) > t and (s, t, i) not in self.held)
            )
            for t, i, w in self.blocks
        )

    @invariant
    def blockers_adjacent(self) -> bool:
        """A later election by a configuration from before a committed entry has a configuration
        adjacent to that of the commit.

        Holds because whichever is older is one change behind (`decisions_see_changes`,
        `views_one_behind`, `elections_have_bases`, `changes_adjacent`), and each epoch comes from a
        change (`views_known`, `changes_recorded`, `epochs_bounded`).
        """
        return all(
            self.are_adjacent(v.epoch, w.epoch)
            for v, k in self.decisions
            for w, _ in self.elections
            if self.precedes(w, v.term, k)
        )

    @invariant
    def decisions_unblocked(self) -> bool:
        """The entry of a decision is not blocked.

        Holds because majorities of adjacent configurations intersect (`blocks_elected`,
        `blockers_adjacent`, `blocks_supported`, `decisions_held`).
        """
        return all(t != v.term or i != k for v, k in self.decisions for t, i, _ in self.blocks)

    @invariant
    def decided_held(self) -> bool:
        """A committed entry is of its leader's term, and is not blocked.

        Holds because it has a decision (`decisions_recorded`, `decisions_in_views`,
        `decisions_unblocked`).
        """
        return all(self.leader_has(t, i, t) and not self.is_blocked(t, i) for t, i in self.decided)

    @invariant
    def decided_kept(self) -> bool:
        """The log of each later leader has a committed entry.

        Holds because that is not blocked (`decided_held`, `created_led`).
        """
        return all(
            self.leader_has(u, i, t) for t, i in self.decided for u, _ in self.elected if t < u
        )

    @invariant
    def leaders_complete(self) -> bool:
        """A leader has each entry that was committed in an earlier term.

        Holds because that is not blocked (`decided_held`, `created_led`, `leaders_elected`,
        `leader_log_kept`).
        """
        return all(
            self.has(s, i, t)
            for t, i in self.decided
            for s in Id
            if self.leads(s) and t < self.term(s)
        )

    def next_term(self, term: int) -> int:
        """The next term with an election, or else this one."""
        return min((u for u, _ in self.elected if term < u), default=term)

    @invariant
    def successors_behind(self) -> bool:
        """The next leader after a server that still leads was elected by a configuration from no
        later than that server's log.

        Holds because no term in between has entries (`views_known`, `views_in_logs`, `led_backed`,
        `led_by_leader`), and those of its own are in its log (`next_entry_new`, `elections_won`,
        `terms_positive`, `leaders_elected`).
        """
        return all(
            w.epoch <= Epoch(self.term(s), len(self.nodes[s].log))
            for s in Id
            for w, _ in self.elections
            if self.leads(s) and self.term(s) < w.term == self.next_term(self.term(s))
        )

    @invariant
    def deposed_blocked(self) -> bool:
        """Once a later term has a leader, some election blocks an earlier leader's next entry.

        Holds because one of those terms is the next (`elections_recorded`, `successors_behind`).
        """
        return all(
            any(
                w.term == self.next_term(self.term(s))
                and self.precedes(w, self.term(s), len(self.nodes[s].log))
                for w, _ in self.elections
            )
            for s in Id
            for u, _ in self.elected
            if self.leads(s) and self.term(s) < u
        )

    # ------------------------------------------------------------ what a candidate cannot lack
    def lacks(self, s: Id, v: View, k: int) -> bool:
        return not self.has(s, k, v.term)

    def first_lacking(self, s: Id) -> int:
        return min((k for v, k in self.decisions if self.lacks(s, v, k)), default=-1)

    @invariant
    def decisions_ordered(self) -> bool:
        """A later position is not committed in an earlier term.

        Holds because a later leader has it before its own entries (`decisions_in_views`,
        `decided_held`, `created_led`, `views_in_logs`, `led_terms_rise`, `views_known`).
        """
        return all(i < k for v, i in self.decisions for w, k in self.decisions if v.term < w.term)

    @invariant
    def entries_ahead(self) -> bool:
        """A log that lacks an entry has no configuration from there on, unless that is blocked.

        Holds because it would otherwise have the entry (`later_logs_complete`, `epochs_latest`,
        `led_terms`).
        """
        return all(
            self.has(s, i, t) or self.is_blocked(t, i) or self.epoch[s] <= Epoch(t, i)
            for t, i, e in self.led
            if e.term == t
            for s in Id
        )

    @invariant
    def lacking_behind(self) -> bool:
        """A log that lacks a committed entry has no configuration from that entry on.

        Holds because that is not blocked (`decisions_in_views`, `decisions_unblocked`,
        `entries_ahead`).
        """
        return all(
            self.epoch[s] <= Epoch(v.term, k)
            for s in Id
            for v, k in self.decisions
            if self.lacks(s, v, k)
        )

    @invariant
    def epoch_bases_precede(self) -> bool:
        """The basis of a decision's epoch is an earlier decision.

        Holds because it is of an earlier term (`decisions_have_bases`), or an earlier commit of the
        same leader (`decisions_follow_bases`, `decisions_in_views`, `views_in_logs`, `views_known`,
        `changes_anchored`, `decisions_recorded`, `changes_recorded`, `bases_own`, `led_terms`).
        """
        return all(
            any(w.term == g.epoch.term and i == g.basis - 1 < k for w, i in self.decisions)
            for v, k in self.decisions
            for g in self.changes
            if g.epoch == v.epoch
        )

    @invariant
    def first_lacking_adjacent(self) -> bool:
        """The first committed entry that a log lacks was committed by a configuration adjacent to
        the log's.

        Holds because whichever is older is one change behind (`epoch_bases_precede`,
        `logs_one_behind`, `lacking_behind`, `decisions_see_changes`, `changes_adjacent`), and each
        epoch comes from a change (`views_known`, `epochs_known`, `changes_recorded`,
        `epochs_bounded`).
        """
        return all(
            self.are_adjacent(self.epoch[s], v.epoch)
            for s in Id
            for v, k in self.decisions
            if self.lacks(s, v, k) and k == self.first_lacking(s)
        )

    @invariant
    def lacking_adjacent(self) -> bool:
        """A log that lacks a committed entry lacks one of no later term, whose configuration is
        adjacent to its own.

        Holds because the first is such an entry (`first_lacking_adjacent`, `decisions_ordered`).
        """
        return all(
            any(
                w.term <= v.term
                and i == self.first_lacking(s)
                and self.lacks(s, w, i)
                and self.are_adjacent(self.epoch[s], w.epoch)
                for w, i in self.decisions
            )
            for s in Id
            for v, k in self.decisions
            if self.lacks(s, v, k)
        )

    def may_win(self, c: Id, term: int) -> bool:
        """The server can be elected after this term, by the votes so far or by its own alone."""
        voters = self.voters_for(self.term(c), c)
        return self.is_majority(self.epoch[c], frozenset({c})) or (
            self.stands(c) and term < self.term(c) and self.is_majority(self.epoch[c], voters)
        )

    @invariant
    def adjacent_unsupported(self) -> bool:
        """A server cannot win if it lacks an entry that an adjacent configuration has committed.

        Holds because one of its voters has held that entry (`decisions_held`, `held_voted`,
        `held_kept`), which is not blocked (`decisions_unblocked`).
        """
        return all(
            not self.may_win(c, v.term)
            for c in Id
            for v, k in self.decisions
            if self.lacks(c, v, k) and self.are_adjacent(self.epoch[c], v.epoch)
        )

    @invariant
    def winners_complete(self) -> bool:
        """A server that can win has each entry that was committed in an earlier term.

        Holds because it would otherwise lack one of an adjacent configuration (`lacking_adjacent`,
        `adjacent_unsupported`, `decisions_recorded`).
        """
        return all(self.has(c, i, t) for t, i in self.decided for c in Id if self.may_win(c, t))


IMPLIED = (
    "voters_current", "elected_once", "led_terms_rise", "bases_own", "views_one_behind",
    "logs_extend", "epochs_bounded", "entries_ahead", "logs_one_behind", "next_epoch_new",
    "next_entry_new", "winners_unique", "decisions_unblocked", "adjacent_unsupported",
    "elections_have_bases", "informed_adjacent", "decisions_have_bases", "decisions_see_changes",
    "blockers_adjacent", "decided_held", "leaders_complete", "successors_behind", "epochs_known",
    "bases_ready", "decided_kept", "own_entries_unheld", "deposed_blocked", "decisions_ordered",
    "lacking_behind", "epoch_bases_precede", "first_lacking_adjacent", "lacking_adjacent",
    "winners_complete",
)  # fmt: skip
"""The lemmas that need no induction: they follow from those that they cite."""

IN_STEPS = ("members_known", "next_epoch_new", "views_known")
"""With these, a new change leaves the voters of all earlier records as they are."""

LEMMAS = {
    "request/changes_adjacent": ("epochs_known", "views_known"),
    "any state/state_machine_safety": ("applied_faithful",),
    **{f"any state/{x}": () for x in IMPLIED},
    "defined": ("epochs_latest", "commit_in_log"),
}

EXACTLY = {
    **RAFT_EXACTLY,
    "created_led": (
        "deposed_blocked", "leader_log_recorded", "leaders_elected", "candidates_behind",
        "log_terms", "commit_in_log",
    ),
    "receive/blocks_supported": (
        "held_voted", "votes_remembered", "votes_counted", "votes_granted", "voters_current",
    ),
    "timeout/blocks_supported": ("held_kept", "voters_current", "commit_in_log"),
}  # fmt: skip
"""The solver is swamped if these obligations get further lemmas."""

FIRST = (
    "epochs_latest", "candidates_behind", "elections_recorded", "elections_won",
    "leaders_have_bases", "rivals_adjacent", "votes_unique", "elected_by_quorum",
)  # fmt: skip
"""The inherited lemmas need `elected_once` after a step, so its premises are proved before them."""

PROOFS = [
    Proof(
        name="any size",
        protocol=MembersLemmas,
        of=MembersCluster,
        lemmas=widen_hints(
            MembersLemmas, (raft.LEMMAS, RAFT_BY_POSITIONS, LEMMAS), IN_STEPS, exact=EXACTLY
        ),
        last=[x for x in methods_of(MembersLemmas, "invariant") if x not in FIRST],
        triggers="positions",
        slow=True,
        instances=[
            Model(
                name="2 servers, 2 terms",
                protocol=MembersLemmas,
                sizes={Id: 2, Command: 1},
                constants={"max_term": 2, "max_log": 3},
            )
        ],
    )
]
