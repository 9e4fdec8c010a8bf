"""Why a Raft with nine features is safe: the lemmas of each, and those where two of them meet.

**Theorem** In :mod:`ballotproof.spec.nodes.features.production`, the properties of Raft hold, each
state machine is what the committed entries make it, nothing is acknowledged before it is on disk,
and the calls are linearizable. This holds for any number of servers, terms, entries, changes,
snapshots, calls and restarts.

**Idea** The lemmas of the features are inherited. Only reads need a new argument, because two
quorums need not intersect while the members change.

Suppose that a later term than a leader's had committed an entry when a read began. Then some
election *bridges* the leader's term: it is of a later term, but by a configuration of no later one
(`witnessed_bridged`). That configuration is adjacent to the leader's (`bridges_adjacent`), and a
majority of it had left the leader's term before the read. So no quorum confirms the read for that
leader (`floors_reached`).
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined, no-any-return"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Citations, Proof, lemma
from ....spec.lang.protocol import methods_of
from ....spec.nodes.features.joint_consensus import Joint
from ....spec.nodes.features.pipelining import Batch
from ....spec.nodes.features.production import MODELS, ProductionCluster
from ....spec.nodes.features.read_index import Confirmed
from ....spec.nodes.features.snapshot_chunks import LastChunk
from ....spec.nodes.raft import Entry, Id
from ....spec.nodes.raft_members import Configuration
from ....spec.nodes.raft_snapshots import InstallSnapshot, Snapshot
from .. import raft_members_snapshots
from ..hints import widen_hints
from ..raft_members_history import View
from . import joint_consensus
from .pipelining import begin_of, end_of, entry_of
from .production_history import ProductionHistory


class ProductionLemmas(ProductionHistory):
    """What the features must know of each other."""

    @lemma(uses=["progress_in_log", "disk_is_prefix", "applying_committed"])
    def commits_noted(self) -> bool:
        """A leader commits only in the steps that record it."""
        return all(self.noted_commit[s] == self.known_commit(s) for s in Id if self.leads(s))

    # ---------------------------------------------------------------- snapshots come in chunks
    @lemma
    def snapshots_sent(self) -> bool:
        """No snapshot is sent whole."""
        return not any(isinstance(m, InstallSnapshot) for _, _, m in self.sent)

    @lemma
    def snapshots_truthful(self) -> bool:
        """Switched off, as the next three: each has a counterpart for chunks."""
        return True

    @lemma
    def snapshots_end_led(self) -> bool:
        """Switched off."""
        return True

    @lemma
    def sent_values_right(self) -> bool:
        """Switched off."""
        return True

    @lemma
    def sent_placeholders_configured(self) -> bool:
        """Switched off."""
        return True

    @lemma(uses=["leaders_elected"])
    def chunk_senders_elected(self) -> bool:
        """Only the leader of a term sends a last chunk in it."""
        return all((m.term, c) in self.elected for c, _, m in self.sent if isinstance(m, LastChunk))

    # ------------------------------------------------------- snapshots, configurations, the disk
    def is_configured(self, snapshot: Snapshot, entries: tuple[Entry, ...]) -> bool:
        """The placeholder is also joint if the last configuration is, with the same old voters."""
        n, placeholder = min(snapshot.index, len(entries)), snapshot.placeholder
        i = max((j for j in range(n) if isinstance(entries[j], Configuration)), default=-1)
        last = entries[i] if i >= 0 else None
        if not super().is_configured(snapshot, entries):
            return False
        if isinstance(last, Joint):
            return isinstance(placeholder, Joint) and placeholder.old == last.old
        return not isinstance(placeholder, Joint)

    @lemma(uses=["placeholders_configured", "chunks_sent", "compacted_agree"])
    def last_chunks_configured(self) -> bool:
        """A last chunk has the latest configuration of the sender's entries up to its index."""
        return all(
            self.is_configured(Snapshot(m.index, m.placeholder, None), self.compacted[c])
            for c, _, m in self.sent
            if isinstance(m, LastChunk)
        )

    @lemma(uses=["disk_is_prefix", "snapshots_applied"])
    def snapshots_stored(self) -> bool:
        """A disk reaches to the end of its server's snapshot."""
        return all(self.base(s) <= len(self.nodes[s].disk) for s in Id)

    # ------------------------------------------------------------------------------------ batches
    @lemma(uses=["leaders_elected"])
    def batch_senders_elected(self) -> bool:
        """A batch is sent only in a term that has a leader."""
        return all(
            any(t == m.header.term for t, _ in self.elected)
            for _, _, m in self.sent
            if isinstance(m, Batch)
        )

    @lemma(
        uses=[
            "logs_faithful", "progress_in_log", "window_in_log", "batches_truthful",
            "next_entry_new",
        ]
    )  # fmt: skip
    def batches_faithful(self) -> bool:
        """Each configuration in a batch is recorded with its voters, and no other entry is."""
        return all(
            self.is_faithful(entry_of(m, j), j + 1)
            for _, _, m in self.sent
            if isinstance(m, Batch)
            for j in range(begin_of(m), end_of(m))
        )

    # ------------------------------------------------------------------------ calls and snapshots
    def awaits_write(self, s: Id) -> bool:
        return self.nodes[s].awaited > 0 and not self.nodes[s].is_reading

    @lemma(uses=["leaders_elected", "commit_in_log"])
    def writes_unapplied(self) -> bool:
        """A write waits at its term's leader, for an entry that is not yet applied."""
        return all(
            (self.term(s), s) in self.elected and self.nodes[s].commit_index < self.nodes[s].awaited
            for s in Id
            if self.awaits_write(s)
        )

    @lemma(follows_from=[writes_unapplied, chunk_senders_elected, "chunks_sent", "elected_once"])
    def writes_not_overtaken(self) -> bool:
        """That server gets no newer snapshot in its term."""
        return all(
            m.index <= self.base(s)
            for _, _, m in self.sent
            if isinstance(m, LastChunk)
            for s in Id
            if self.awaits_write(s) and self.term(s) == m.term
        )

    @lemma(follows_from=["values_right", "chosen_agrees", "commits_chosen", "commit_in_log"])
    def values_chosen(self) -> bool:
        """A state machine has the last command among the chosen entries that it has applied."""
        return super().values_chosen()

    # ------------------------------------------------------------ reads while the members change
    @lemma
    def informed_stay(self) -> bool:
        """No server returns to an earlier term than it had when a read began."""
        return all(self.began[r, s] <= self.term(s) for r in Id for s in Id)

    @lemma(uses=[informed_stay, "confirmations_numbered", "numbers_reserved"])
    def confirmations_fresh(self) -> bool:
        """So it confirms the read for no leader of an earlier one."""
        return all(
            self.began[m.question.reader, s] <= m.question.term
            for s, _, m in self.sent
            if isinstance(m, Confirmed) and self.is_running(m.question.reader, m.question.number)
        )

    @lemma(uses=[confirmations_fresh, "rounds_numbered", "numbers_reserved"])
    def rounds_fresh(self) -> bool:
        """A leader counts only servers that had not left its term when the read began."""
        return all(
            self.began[r, s] <= self.term(c)
            for c in Id
            for r, x in self.nodes[c].rounds.items()
            for s in x.servers
            if self.is_running(r, x.number)
        )

    @lemma
    def witnessed_won(self) -> bool:
        """A read has witnessed only real elections."""
        return all(any(v == w for v, _ in self.elections) for _, w in self.witnessed)

    @lemma(uses=[witnessed_won, "elected_by_quorum", "votes_remembered"])
    def witnessed_reached(self) -> bool:
        """A majority of such an election had reached its term when the read began."""
        return all(
            self.is_majority(w.epoch, frozenset(s for s in Id if self.began[r, s] >= w.term))
            for r, w in self.witnessed
        )

    @lemma(
        follows_from=[
            "views_known", "views_in_logs", "led_backed", "led_by_leader", "elections_recorded",
        ]
    )  # fmt: skip
    def epochs_elected(self) -> bool:
        """The configuration of an election is the first, or else the work of an elected leader."""
        return all(
            w.epoch.term <= 0 or any(v.term == w.epoch.term for v, _ in self.elections)
            for w, _ in self.elections
        )

    def has_witnessed(self, r: Id, term: int) -> bool:
        return term <= 0 or any(q == r and w.term == term for q, w in self.witnessed)

    @lemma(uses=[witnessed_won, epochs_elected])
    def witnessed_closed(self) -> bool:
        """So a read has witnessed that leader's election too."""
        return all(self.has_witnessed(r, w.epoch.term) for r, w in self.witnessed)

    @lemma(uses=["chosen_ends_decided", "decided_created", "led_by_leader", "elections_recorded"])
    def floors_witnessed(self) -> bool:
        """It has also witnessed the election of the leader that has committed its floor."""
        return all(
            self.has_witnessed(r, self.floor_term[r]) for r in Id if self.nodes[r].is_reading
        )

    def bridges(self, w: View, c: Id) -> bool:
        return w.epoch.term <= self.term(c) < w.term

    @lemma(
        follows_from=[witnessed_closed, witnessed_won, "elections_won", "terms_positive"],
        induction=lambda w: w.term,
    )
    def witnessed_bridged(self) -> bool:
        """If it has witnessed an election after a server's term, the first of them bridges that."""
        return all(
            any(q == r and self.bridges(v, c) for q, v in self.witnessed)
            for r, w in self.witnessed
            for c in Id
            if self.term(c) < w.term
        )

    @lemma(follows_from=["leaders_have_bases", "parents_led", "leader_log_kept"])
    def leaders_have_parents(self) -> bool:
        """A leader has the parent of each epoch of its own term too."""
        return all(
            self.has_epoch(c, self.parent(e))
            for c in Id
            for e in self.epochs
            if self.leads(c) and e.term <= self.term(c)
        )

    @lemma(
        follows_from=[
            leaders_have_parents, "informed_adjacent", "views_known", "epochs_latest", "log_terms",
            "terms_positive",
        ]
    )  # fmt: skip
    def bridges_adjacent(self) -> bool:
        """So its configuration is adjacent to that of each election that bridges its term."""
        return all(
            self.are_adjacent(self.epoch[c], w.epoch)
            for c in Id
            for w, _ in self.elections
            if self.leads(c) and self.bridges(w, c)
        )

    def may_confirm(self, r: Id, c: Id) -> bool:
        """A quorum of the leader had not left its term when the server's read began."""
        loyal = frozenset(s for s in Id if self.began[r, s] <= self.term(c))
        return self.is_majority(self.epoch[c], loyal)

    @lemma(follows_from=[bridges_adjacent, witnessed_won, witnessed_reached])
    def bridges_depose(self) -> bool:
        """A read that has witnessed such an election gets no quorum: the majorities intersect."""
        return all(
            not self.may_confirm(r, c)
            for r, w in self.witnessed
            for c in Id
            if self.leads(c) and self.bridges(w, c)
        )

    @lemma(follows_from=[bridges_depose, witnessed_bridged, floors_witnessed, "terms_positive"])
    def floors_reached(self) -> bool:
        """So only a leader of the floor's term or of a later one gets a quorum."""
        return all(
            not self.may_confirm(r, c)
            for r in Id
            for c in Id
            if self.nodes[r].is_reading and self.leads(c) and self.term(c) < self.floor_term[r]
        )

    citations = Citations(log_backed=[])  # those of pipelining would put it after `led_backed`


EVERYWHERE = ("snapshots_sent", "snapshots_applied", "placeholders_dated")
IN_STEPS = ("commit_in_log", "disk_is_prefix", "snapshots_stored", "commits_noted", "led_terms")
"""These connect a server's real log, disk and commit index with those of which the lemmas speak."""

FOLLOWING = (
    "senders_elected", "batch_senders_elected", "chunk_senders_elected", "snapshots_end_shared",
    "batches_begin_in_log", "batches_truthful", "last_chunks_end_led", "last_chunks_truthful",
)  # fmt: skip
"""What a follower knows of the index that it acknowledges."""

LEMMAS = {
    "any state/last_commit_decided": (),
    "any state/batches_fit": ("snapshots_led", "led_by_leader"),
    "receive/log_backed": ("batches_fit", "batches_overlap", *FOLLOWING),
    "receive/logs_faithful": ("batches_faithful", "batches_truthful"),
    "receive/commit_decided": ("batches_decided", *FOLLOWING),
    "receive/placeholders_configured": ("last_chunks_configured", "chunks_sent"),
    "receive/awaited_placed": ("writes_not_overtaken", "writes_unapplied"),
    "receive/answers_fresh": ("voters_current",),
    "returns_right": ("writes_not_overtaken", "writes_unapplied"),
    "decided_recorded": ("candidates_behind", "log_terms"),
    "witnessed_reached": ("views_known", "members_known", "next_epoch_new"),
    **dict.fromkeys(("receive/replies_truthful", "receive/owed_in_log"), FOLLOWING),
    **dict.fromkeys(("receive/owed_matches", "receive/acknowledged_matches"), FOLLOWING),
}
TABLES = (*raft_members_snapshots.TABLES, joint_consensus.LEMMAS, LEMMAS)
FIRST = (
    *raft_members_snapshots.FIRST, "commits_noted", "applying_committed", "disk_is_prefix",
    "snapshots_stored", "commit_in_log",
)  # fmt: skip

PROOFS = [
    Proof(
        name="any size",
        protocol=ProductionLemmas,
        of=ProductionCluster,
        lemmas=widen_hints(ProductionLemmas, TABLES, IN_STEPS, EVERYWHERE),
        last=[x for x in methods_of(ProductionLemmas, "invariant") if x not in FIRST],
        instances=[replace(MODELS[0], protocol=ProductionLemmas, properties=None, expect=None)],
        slow=True,
    )
]
