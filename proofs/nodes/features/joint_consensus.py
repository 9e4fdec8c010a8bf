"""Why Raft is safe with joint consensus: rival quorums need a majority of the same voters.

**Theorem** In :mod:`ballotproof.spec.nodes.features.joint_consensus`, the properties of Raft hold
for any number of servers, terms, entries, changes and restarts.

**Idea** The argument is that of :mod:`ballotproof.proofs.nodes.raft_members`, with another meaning
of *adjacent*. The *parent* of an epoch is the one before it in its log. A quorum has a majority of
its epoch's voters and a majority of its parent's: a joint configuration names both sets, and in the
one that follows they are the same. So the quorums of an epoch meet those of its parent and those of
its siblings.

A leader makes a change only if it knows that the parent is committed, though perhaps by an earlier
leader (`parents_decided`). So every later leader has that parent (`bases_led`). If two logs each
have the parent of the other's epoch, their epochs are adjacent (`covering_adjacent`).
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Proof, Set, lemma
from ....spec.lang.protocol import methods_of
from ....spec.nodes.features.joint_consensus import MODELS, Joint, JointCluster
from ....spec.nodes.raft import Entry, Id
from ....spec.nodes.raft_members import Configuration
from .. import raft, raft_members
from ..hints import RAFT_BY_POSITIONS, widen_hints
from ..raft_members import MembersLemmas
from ..raft_members_history import Epoch, View
from .commits import OwnCommits


class JointLemmas(OwnCommits, MembersLemmas, JointCluster):
    """The lemmas about members, in which the parent of a change takes the place of its basis."""

    parents: dict[Epoch, Epoch]
    joints: Set[Epoch]  # the epochs of joint configurations

    def init(self) -> None:
        super().init()
        self.parents = {}
        self.joints = Set()

    def observe_new_entry(self, s: Id, before: View, commit: int) -> None:
        super().observe_new_entry(s, before, commit)
        log, epoch = self.nodes[s].log, Epoch(self.term(s), before.length + 1)
        added = log[before.length] if before.length < len(log) else None
        if isinstance(added, Configuration):
            self.parents[epoch] = before.epoch
        if isinstance(added, Joint):
            self.joints.add(epoch)

    # ----------------------------------------------------------------------------- vocabulary
    def parent(self, epoch: Epoch) -> Epoch:
        return self.parents.get(epoch, Epoch(0, 0))

    def is_majority(self, epoch: Epoch, servers: frozenset[Id]) -> bool:
        new, old = self.voters_of(epoch), self.voters_of(self.parent(epoch))
        return 2 * len(servers & new) > len(new) and 2 * len(servers & old) > len(old)

    def are_adjacent(self, a: Epoch, b: Epoch) -> bool:
        return self.parent(a) == b or self.parent(b) == a or self.parent(a) == self.parent(b)

    def is_faithful(self, entry: Entry, index: int) -> bool:
        """The records also say whether a configuration is joint, and which voters preceded it."""
        epoch = Epoch(entry.term, index)
        if not isinstance(entry, Configuration):
            return epoch not in self.epochs
        old = entry.old if isinstance(entry, Joint) else entry.voters
        return (
            epoch in self.epochs
            and entry.voters == self.voters_of(epoch)
            and old == self.voters_of(self.parent(epoch))
            and isinstance(entry, Joint) == (epoch in self.joints)
        )

    def has_epoch(self, s: Id, epoch: Epoch) -> bool:
        return epoch == Epoch(0, 0) or self.has(s, epoch.index - 1, epoch.term)

    def descends(self, later: Epoch, earlier: Epoch) -> bool:
        """A log with the later epoch has the earlier one too. They may be the same."""
        return earlier.index <= later.index and self.is_led(later.term, earlier)

    # ---------------------------------------------------------------- the records are accurate
    @lemma
    def members_known(self) -> bool:
        """Only epochs have voters and parents, and each parent is an epoch.

        Holds because one step records them (`terms_positive`, `leaders_elected`, `epochs_known`).
        """
        return (
            super().members_known()
            and all(e in self.epochs and p in self.epochs for e, p in self.parents.items())
            and all(e in self.epochs for e in self.joints)
            and Epoch(0, 0) not in self.parents
        )

    @lemma(follows_from=["epochs_latest", "logs_faithful", "members_known"])
    def voters_current(self) -> bool:
        """A server counts by its recorded epoch and by the parent of that."""
        return super().voters_current() and all(self.counts_parent(s) for s in Id)

    def counts_parent(self, s: Id) -> bool:
        old = self.voters_of(self.parent(self.epoch[s]))
        if self.nodes[s].is_joint():
            return bool(self.nodes[s].old_voters_at(len(self.nodes[s].log)) == old)
        return self.voters_of(self.epoch[s]) == old

    @lemma
    def changes_adjacent(self) -> bool:
        """A change is made from the parent of its epoch.

        Holds because one step records both, and later changes begin other epochs
        (`changes_anchored`).
        """
        return all(self.parent(g.epoch) == g.previous for g in self.changes)

    @lemma
    def changes_anchored(self) -> bool:
        """A leader's commit index has passed the previous change when it makes the next.

        Holds because it tests that (`voters_current`, `views_recorded`, `commit_in_log`).
        """
        return all(
            View(g.epoch.term, g.epoch.index - 1, g.previous) in self.views
            and View(g.epoch.term, g.epoch.index, g.epoch) in self.views
            and g.previous.index <= g.basis < g.epoch.index
            for g in self.changes
        )

    def is_settled(self, epoch: Epoch, term: int, commit: int) -> bool:
        """An epoch was committed before this term, or in it and within this commit index."""
        return epoch == Epoch(0, 0) or any(
            epoch.index <= i + 1
            and self.leader_has(t, epoch.index - 1, epoch.term)
            and (t < term or (t == term and i < commit))
            for t, i in self.decided
        )

    @lemma(follows_from=["epochs_latest", "commit_decided", "decided_known"])
    def epochs_settled(self) -> bool:
        """A leader's epoch is committed once its commit index has passed it."""
        return all(
            self.is_settled(self.epoch[s], self.term(s), self.known_commit(s))
            for s in Id
            if self.leads(s) and self.epoch[s].index <= self.known_commit(s)
        )

    @lemma
    def parents_decided(self) -> bool:
        """So the parent of each change is committed.

        Holds because the leader has tested that (`epochs_settled`, `voters_current`).
        """
        return all(self.is_settled(g.previous, g.epoch.term, g.basis) for g in self.changes)

    # ------------------------------------------------------------------- who has which parents
    @lemma(follows_from=[epochs_settled, "decided_led"])
    def settled_led(self) -> bool:
        """Each later leader has had an epoch from which a leader may make a change."""
        return all(
            self.is_led(u, self.epoch[s])
            for s in Id
            if self.leads(s) and self.epoch[s].index <= self.known_commit(s)
            for u, _ in self.elected
            if self.term(s) < u
        )

    @lemma(
        follows_from=[
            parents_decided, changes_adjacent, "changes_recorded", "members_known",
            "winners_complete", "logs_extend",
        ]
    )  # fmt: skip
    def winners_have_parents(self) -> bool:
        """A server that can win has the parent of each epoch of an earlier term."""
        return all(
            self.has_epoch(c, self.parent(e))
            for e in self.epochs
            for c in Id
            if self.may_win(c, e.term)
        )

    @lemma
    def leaders_have_bases(self) -> bool:
        """So does a leader.

        Holds because it has won (`winners_have_parents`, `votes_counted`, `votes_granted`,
        `voters_current`), and a new parent is committed (`settled_led`, `leaders_elected`,
        `leader_log_kept`, `commit_in_log`).
        """
        return all(
            self.has_epoch(s, self.parent(e))
            for s in Id
            if self.leads(s)
            for e in self.epochs
            if e.term < self.term(s)
        )

    @lemma
    def bases_led(self) -> bool:
        """The log of each later leader has the parent of an epoch.

        Holds because the leader has it (`leaders_have_bases`, `leader_log_recorded`), and a new
        parent is committed (`settled_led`, `voters_current`, `leaders_elected`).
        """
        return all(
            self.is_led(u, self.parent(e))
            for e in self.epochs
            for u, _ in self.elected
            if e.term < u
        )

    # ---------------------------------------------------------- adjacency: about a single state
    @lemma
    def bases_own(self) -> bool:
        """Switched off: a leader need not commit an entry of its own before a change."""
        return True

    @lemma
    def views_one_behind(self) -> bool:
        """Switched off: the epoch of a view may also be a sibling of a newer one."""
        return True

    @lemma
    def logs_one_behind(self) -> bool:
        """Switched off: so may that of a log."""
        return True

    @lemma(
        follows_from=[
            "changes_recorded", changes_adjacent, changes_anchored, "members_known",
            "views_in_logs", "epochs_bounded",
        ]
    )  # fmt: skip
    def parents_led(self) -> bool:
        """An epoch descends from its parent."""
        return all(
            self.descends(e, self.parent(e))
            and self.parent(e) in self.epochs
            and self.parent(e).term <= e.term
            for e in self.epochs
        )

    @lemma(
        follows_from=[
            "changes_recorded", changes_adjacent, changes_anchored, "members_known",
            "views_in_logs", "views_latest", "led_unique", "led_terms",
        ]
    )  # fmt: skip
    def parents_latest(self) -> bool:
        """No epoch lies between the two."""
        return all(
            p in (e, self.parent(e)) or p.index < self.parent(e).index
            for e in self.epochs
            for p in self.epochs
            if self.descends(e, p)
        )

    @lemma(follows_from=[parents_latest, parents_led])
    def covering_adjacent(self) -> bool:
        """Two epochs are adjacent if each descends from the parent of the other."""
        return all(
            self.are_adjacent(a, b)
            for a in self.epochs
            for b in self.epochs
            if self.descends(a, self.parent(b)) and self.descends(b, self.parent(a))
        )

    @lemma(follows_from=["views_in_logs", "views_latest", "led_backed", "led_terms"])
    def views_descend(self) -> bool:
        """The epoch of a view descends from each epoch in that view."""
        return all(
            self.descends(v.epoch, p)
            for v in self.views
            for p in self.epochs
            if p.index <= v.length and self.is_led(v.term, p)
        )

    @lemma(follows_from=["epochs_latest", "logs_faithful", "log_backed"])
    def logs_descend(self) -> bool:
        """The same is true of the log of a server."""
        return all(
            self.descends(self.epoch[s], p) for s in Id for p in self.epochs if self.has_epoch(s, p)
        )

    @lemma(
        follows_from=[
            bases_led, parents_led, views_descend, "elections_won", "elections_begin_terms",
            "views_known", "views_in_logs",
        ]
    )  # fmt: skip
    def elections_have_bases(self) -> bool:
        """A leader was elected with the parent of each epoch of an earlier term."""
        return all(
            self.descends(w.epoch, self.parent(e))
            for w, _ in self.elections
            for e in self.epochs
            if e.term < w.term
        )

    @lemma(
        follows_from=[
            elections_have_bases, logs_descend, covering_adjacent, parents_led, "elections_won",
            "views_known", "epochs_known",
        ]
    )  # fmt: skip
    def informed_adjacent(self) -> bool:
        """A log from before an election that has those parents too has an adjacent epoch."""
        return all(
            self.are_adjacent(self.epoch[s], w.epoch)
            for s in Id
            for w, _ in self.elections
            if self.epoch[s].term < w.term and self.has_epoch(s, self.parent(w.epoch))
        )

    @lemma(
        follows_from=[
            bases_led, parents_led, "views_known", "views_in_logs", "decisions_in_views",
            "led_terms_rise",
        ]
    )  # fmt: skip
    def decisions_have_bases(self) -> bool:
        """The view of a decision has the parent of each epoch from before its entry."""
        return all(
            self.parent(e).index <= v.length and self.is_led(v.term, self.parent(e))
            for v, k in self.decisions
            for e in self.epochs
            if e <= Epoch(v.term, k)
        )

    @lemma(follows_from=[decisions_have_bases, views_descend, parents_led, "views_known"])
    def decisions_see_changes(self) -> bool:
        """So its epoch descends from those parents."""
        return all(
            self.descends(v.epoch, self.parent(e))
            for v, k in self.decisions
            for e in self.epochs
            if e <= Epoch(v.term, k)
        )

    @lemma(
        follows_from=[
            decisions_see_changes, elections_have_bases, covering_adjacent, "views_known",
            "epochs_bounded",
        ]
    )  # fmt: skip
    def blockers_adjacent(self) -> bool:
        """A later election by an epoch from before a committed entry is adjacent to the commit."""
        return super().blockers_adjacent()

    @lemma(
        follows_from=[
            parents_decided, changes_adjacent, "changes_recorded", "members_known", "views_known",
            "views_in_logs", "epochs_bounded", "decisions_recorded", "decisions_ordered",
            "decisions_follow_bases",
        ]
    )  # fmt: skip
    def epoch_bases_precede(self) -> bool:
        """An earlier decision has committed the parent of a decision's epoch."""
        return all(
            any(
                self.parent(v.epoch).index <= i + 1 <= k
                and self.is_led(w.term, self.parent(v.epoch))
                for w, i in self.decisions
            )
            for v, k in self.decisions
            if self.parent(v.epoch) != Epoch(0, 0)
        )

    @lemma(follows_from=[epoch_bases_precede, "logs_extend"])
    def first_lacking_covered(self) -> bool:
        """So a log has the parent of the epoch that has committed the first entry that it lacks."""
        return all(
            self.has_epoch(s, self.parent(v.epoch))
            for s in Id
            for v, k in self.decisions
            if self.lacks(s, v, k) and k == self.first_lacking(s)
        )

    @lemma(
        follows_from=[
            first_lacking_covered, logs_descend, decisions_see_changes, covering_adjacent,
            parents_led, "lacking_behind", "views_known", "epochs_known",
        ]
    )  # fmt: skip
    def first_lacking_adjacent(self) -> bool:
        """That epoch is adjacent to the log's."""
        return super().first_lacking_adjacent()


LEMMAS = {"rivals_adjacent": ("elections_won",)}
TABLES = (raft.LEMMAS, RAFT_BY_POSITIONS, raft_members.LEMMAS, LEMMAS)

PROOFS = [
    Proof(
        name="any size",
        protocol=JointLemmas,
        of=JointCluster,
        lemmas=widen_hints(JointLemmas, TABLES, raft_members.IN_STEPS, exact=raft_members.EXACTLY),
        last=[x for x in methods_of(JointLemmas, "invariant") if x not in raft_members.FIRST],
        instances=[
            replace(
                MODELS[0],
                protocol=JointLemmas,
                constants={"max_term": 2, "max_log": 3},
                expect=None,
            )
        ],
        slow=True,
    )
]
