"""Why the deployed Raft keeps its logs: every feature copies only entries of the leader's log.

**Theorem** The five safety properties in Figure 3 of the Raft paper hold for
:mod:`ballotproof.spec.raft.deployed`. This is the first of three parts of
:mod:`ballotproof.proofs.raft.deployed`.

**The argument** extends that of :mod:`ballotproof.proofs.raft.membership_single`. Pre-votes and
CheckQuorum only keep servers from acting, and a leadership transfer starts an ordinary election.
Pipelining sends nothing but entries of the leader's log. A snapshot is a committed part of that log
(`snapshot_agrees`). A leader may send entries before they are on its disk, and lose them in a
crash. That is harmless, because its own copy has not yet counted towards a commit
(`replies_from_others`).
"""

from __future__ import annotations

from ...spec.lang import action, invariant
from ...spec.lang.proof import Method
from ...spec.raft.abstract import AbstractRaft
from ...spec.raft.deployed import DeployedWithHistory, Streaming
from ...spec.raft.election import Role, Server, Term
from ...spec.raft.membership import ReconfigurableWithHistory
from ...spec.raft.replication import AppendEntries, AppendReply
from ...spec.raft.shared_reads import SharedReads
from ...spec.raft.snapshots import InstallSnapshot, SnapshotsWithHistory
from ...spec.raft.transfer import TimeoutNow
from . import membership_single, refinement
from .membership_single import APPENDED, ELECTED, SENT, MembershipProof


class StreamingProof(MembershipProof, SnapshotsWithHistory, ReconfigurableWithHistory, Streaming):
    """Snapshots, and a leader that sends before it stores."""

    def record_standing(self, s: Server, t: Term) -> None:
        """Server s has stood for election without a time-out."""
        self.vote_in[s, t] = s
        self.candidate_log[s, t] = self.log[s]
        self.record_candidacy(s, t)

    @action
    def handle_install_snapshot(self, m: InstallSnapshot) -> None:
        super().handle_install_snapshot(m)
        s = m.dest
        if m.term == self.term[s]:
            self.stored[s, m.term] = max(self.stored[s, m.term], self.known(s))

    @action
    def lose_tail(self, s: Server, n: int) -> None:
        super().lose_tail(s, n)
        self.stored[s, self.term[s]] = n

    # ----------------------------------------------------------------------------- snapshots
    @invariant
    def snapshots_consistent(self) -> bool:
        """InstallSnapshot is sent by a leader, to another server, and names an entry of its log.

        Holds because its snapshot is part of its log (`snapshot_of_log`, `snapshot_decided`,
        `next_above_match`, `match_not_negative`, `leaders_elected`, `leaders_log`,
        `leaders_log_length`), which only grows (`winners_first`).
        """
        return all(
            self.leader_of[m.term] is not None
            and self.leader_of[m.term] != m.dest
            and len(m.data) == m.last_index
            and 0 < m.last_index <= len(self.leader_log[m.term])
            and self.holds(self.leader_log[m.term], m.last_index, m.last_term)
            for m in self.snapshots.of(InstallSnapshot)
        )

    @invariant
    def snapshots_truthful(self) -> bool:
        """The entries in an InstallSnapshot message are an initial segment of its sender's log.

        Holds because the leader takes it from there (`leaders_log`, `leaders_log_length`), and
        changes no entry (`snapshots_consistent`, `winners_first`).
        """
        return all(
            self.same(m.data, self.leader_log[m.term], i)
            for m in self.snapshots.of(InstallSnapshot)
            for i in range(len(m.data))
        )

    @invariant
    def snapshots_decided(self) -> bool:
        """The entries in an InstallSnapshot message were committed by its sender or by an earlier
        leader.

        Holds because that is true of the sender's snapshot (`snapshot_decided`).
        """
        return all(
            self.was_decided(m.last_index, m.term) for m in self.snapshots.of(InstallSnapshot)
        )

    @invariant
    def snapshot_decided(self) -> bool:
        """A server's snapshot was committed by the leader of its term or of an earlier one.

        Holds because it is taken of what is committed (`commit_decided`), or was sent by such a
        leader (`snapshots_decided`).
        """
        return all(
            self.snapshot[s] >= 0 and self.was_decided(self.snapshot[s], self.term[s])
            for s in Server
        )

    @invariant
    def snapshot_agrees(self) -> bool:
        """The entries in a server's snapshot equal those that leaders have committed at the same
        indices.

        Holds because a snapshot contains only committed entries, and no leader overwrites those.
        """
        return all(
            self.same(self.log[s], self.leader_log[t], i)
            for s in Server
            for t in Term
            if self.snapshot[s] <= self.decided[t]
            for i in range(self.snapshot[s])
        )

    @invariant
    def snapshot_led(self) -> bool:
        """A server's snapshot is in the logs of the leaders of its term and of later ones.

        Holds because its entries were committed in the server's term or earlier, and every later
        leader has all committed entries. This uses `snapshot_decided`, `snapshot_agrees` and
        `later_leaders_complete`.
        """
        return all(
            self.same(self.log[s], self.leader_log[t], i)
            for s in Server
            for t in Term
            if self.term[s] <= t and self.leader_of[t] is not None
            for i in range(self.snapshot[s])
        )

    @invariant
    def known_in_leader_log(self) -> bool:
        """The highest index that a server knows to be committed lies within the log of every leader
        of its term or a later one.

        Holds because that index was committed in the server's term or earlier, and every later
        leader has all committed entries. This uses `commit_decided`, `snapshot_decided`,
        `decided_by_quorum`, `decided_in_log` and `leaders_complete`.
        """
        return all(
            self.known(s) <= len(self.leader_log[t])
            for s in Server
            for t in Term
            if self.term[s] <= t and self.leader_of[t] is not None
        )

    @invariant
    def snapshots_match(self) -> bool:
        """If the receiver's log has the last entry of a snapshot, it has all entries of the
        snapshot.

        Holds because up to that entry, both equal the log of the leader that created it. This uses
        `snapshots_consistent`, `snapshots_truthful`, `log_backed` and `leader_log_backed`.
        """
        return all(
            self.same(m.data, self.log[m.dest], i)
            for m in self.snapshots.of(InstallSnapshot)
            if self.holds(self.log[m.dest], m.last_index, m.last_term)
            for i in range(len(m.data))
        )

    @invariant
    def snapshot_loaded(self) -> bool:
        """The commit index of a candidate or leader is at least the last index of its snapshot.

        Holds because a server loads its snapshot before it starts an election.
        """
        return all(
            self.snapshot[s] <= self.commit[s] for s in Server if self.role[s] != Role.FOLLOWER
        )

    # ---------------------------------------------------------------- sending before storing
    @invariant
    def appends_to_others(self) -> bool:
        """No AppendEntries message is addressed to the leader of its term.

        Holds because only that leader sends such messages, and it sends them to other servers. This
        uses `leaders_elected`, `appends_consistent` and `winners_first`.
        """
        return all(self.leader_of[m.term] != m.dest for m in self.network.of(AppendEntries))

    @invariant
    def replies_from_others(self) -> bool:
        """No successful reply in a term comes from that term's leader. So a leader that loses
        unsynced entries in a crash contradicts no reply.

        Holds because entries and snapshots are sent only to other servers. This uses
        `appends_to_others`, `appends_consistent`, `snapshots_consistent` and `winners_first`.
        """
        return all(
            self.leader_of[m.term] is not None and self.leader_of[m.term] != m.source
            for m in self.network.of(AppendReply)
            if m.success
        )

    @invariant
    def own_vote_counted(self) -> bool:
        """Every candidate and leader has counted its own vote. A restart empties the set of counted
        votes, so step invariants can recognise a restart by that change.

        Holds because a server votes for itself when it starts an election.
        """
        return all(s in self.votes[s] for s in Server if self.role[s] != Role.FOLLOWER)


class ExecutedInRange(SharedReads):
    """The state machine reads only within the log."""

    @invariant
    def executed_not_negative(self) -> bool:
        """The index of the last entry that a server has applied is never negative.

        Holds because it only grows, or is reset to 0.
        """
        return all(self.executed_to[s] >= 0 for s in Server)


class LogsProof(StreamingProof, DeployedWithHistory, ExecutedInRange):
    """The first part: the same in the deployed Raft, with its leadership transfers."""

    @action
    def handle_timeout_now(self, m: TimeoutNow, t: Term) -> None:
        super().handle_timeout_now(m, t)
        self.record_standing(m.dest, t)


INSTALLED = ("snapshots_consistent", "snapshots_truthful")
APPLIED = ("commit_decided'", "commit_agrees'", "last_applied_not_negative")

STREAMING_LEMMAS = {
    **membership_single.LEMMAS,
    "snapshot_keeps": ("snapshot_of_log",),
    "become_leader/snapshot_agrees": ELECTED,
    "client_request/snapshot_agrees": APPENDED,
    "advance_commit/snapshot_agrees": ("decisions_agree'", "snapshot_decided"),
    "handle_append_entries/commit_in_log": (*SENT, "commit_led", "snapshot_of_log"),
    "handle_append_entries/snapshot_keeps": ("snapshot_of_log", "appends_consistent"),
    "handle_append_entries/stored_length": (
        *SENT,
        "stored_log",
        "nothing_stored_ahead",
        "snapshot_of_log",
    ),
    "handle_append_entries/stored_log": (
        *SENT,
        "log_backed",
        "leader_log_backed",
        "nothing_stored_ahead",
        "snapshot_led",
    ),
    "take_snapshot/snapshot_of_log": ("commit_in_log",),
    "take_snapshot/snapshot_agrees": ("commit_agrees", "commit_decided", "decisions_agree"),
    "load_snapshot/defined": ("last_applied_not_negative",),
    "load_snapshot/commit_in_log": ("snapshot_of_log",),
    "load_snapshot/commit_decided": ("snapshot_decided",),
    "load_snapshot/commit_agrees": ("snapshot_agrees",),
    "load_snapshot/applied_is_decided": APPLIED,
    "install_snapshot/defined": ("snapshot_of_log", "snapshot_decided"),
    "send_snapshot/defined": ("snapshot_of_log",),
    **{
        f"handle_install_snapshot/{name}": (*INSTALLED, *more)
        for name, more in {
            "defined": ("last_applied_not_negative",),
            "terms_along_log": ("snapshots_match", "leader_logs_sorted", "leader_log_terms"),
            "commit_in_log": (),
            "snapshot_of_log": (),
            "snapshot_keeps": ("snapshot_of_log", "snapshot_led"),
            "log_backed": ("snapshots_match", "leader_log_backed"),
            "stored_in_leader_log": ("known_in_leader_log",),
            "stored_length": (
                "stored_log",
                "nothing_stored_ahead",
                "commit_in_log",
                "snapshot_of_log",
            ),
            "stored_log": ("nothing_stored_ahead", "commit_led", "snapshot_led"),
            "replies_truthful": (),
            "choosable_kept": (
                "unmissed_led",
                "missed_stays",
                "nothing_stored_ahead",
                "log_backed",
                "leader_log_backed",
                "stored_log'",
            ),
            "commit_agrees": ("snapshots_decided", "later_leaders_complete", "decisions_agree"),
        }.items()
    },
    "handle_install_snapshot/commit_decided": ("snapshots_decided",),
    "handle_install_snapshot/snapshot_agrees": ("commit_agrees'",),
    "handle_install_snapshot/applied_is_decided": APPLIED,
    "handle_install_snapshot/abstract_raft_step": ("stored_in_leader_log'",),
    "lose_tail/abstract_raft_step": ("stored_in_leader_log'", "leaders_commit"),
    "lose_tail/defined": ("commit_not_negative",),
    "lose_tail/snapshot_of_log": ("snapshot_loaded",),
    "lose_tail/snapshot_keeps": ("snapshot_loaded", "snapshot_of_log"),
    "lose_tail/snapshot_agrees": ("snapshot_loaded",),
    "lose_tail/stored_in_leader_log": ("commit_not_negative", "leaders_log_length"),
    "lose_tail/replies_truthful": ("replies_from_others", "leaders_elected"),
    "lose_tail/decisions_stored": ("decisions_in_logs", "leaders_commit"),
    "lose_tail/choosable_kept": (
        "leaders_log",
        "leaders_store",
        "leader_logs_sorted",
        "nothing_stored_ahead",
        "commit_not_negative",
    ),
}
"""What the solver is told beyond the reasons in the text of each lemma."""

LEMMAS = {
    **STREAMING_LEMMAS,
    "leaders_go_for_a_reason": (
        "own_vote_counted",
        "leaders_elected",
        "appends_to_others",
        "snapshots_consistent",
        "commit_not_negative",
    ),
    "handle_timeout_now/candidates_not_elected": ("leaders_reached",),
    "handle_append_entries/only_leaders_hand_over": ("appends_to_others", "leaders_elected"),
    "handle_part/only_leaders_hand_over": ("snapshots_consistent", "leaders_elected"),
    "handle_install_snapshot/only_leaders_hand_over": (*INSTALLED, "leaders_elected"),
}
"""The same, for the actions and properties that the deployed Raft adds."""

STEPS: dict[Method, list[Method]] = {
    **refinement.STEPS,
    Streaming.handle_install_snapshot: [AbstractRaft.join, AbstractRaft.store],
    Streaming.lose_tail: [AbstractRaft.store],
}
"""The steps of :mod:`ballotproof.spec.raft.abstract` that each action can be."""
