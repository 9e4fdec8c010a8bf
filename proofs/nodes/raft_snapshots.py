"""Why Raft is safe with snapshots: a server behaves as if it still had the entries that it forgot.

**Theorem** In :mod:`ballotproof.spec.nodes.raft_snapshots`, the properties of Raft hold, and each
state machine is what the entries up to its commit index make it (`states_agree`). This holds for
any number of servers, terms, entries, snapshots and restarts.

**Idea** A ghost field keeps the entries that each server has compacted. The lemmas of
:mod:`ballotproof.proofs.nodes.raft` are inherited, and speak of the log with those entries put
back. Taking a snapshot does not change that log. Installing one does what a series of AppendEntries
messages would do, because the snapshot is a committed prefix of the leader's log
(`snapshots_truthful`).
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined, no-any-return"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from ...spec.lang import Map, Model, Proof, action, fill, invariant
from ...spec.nodes.raft import AppendEntries, Applied, Command, Entry, Id, Message, Submit
from ...spec.nodes.raft_snapshots import InstallSnapshot, Snapshot, SnapshotsCluster
from . import raft
from .hints import RAFT_BY_POSITIONS, RAFT_EXACTLY, widen_hints
from .raft import RaftLemmas

__all__ = ["PROOFS"]


class Compaction(SnapshotsCluster):
    """Raft with snapshots, and a record of the entries that each server has forgotten."""

    compacted: Map[Id, tuple[Entry, ...]]

    def init(self) -> None:
        super().init()
        self.compacted = fill(Id, ())

    def base(self, s: Id) -> int:
        return self.nodes[s].snapshot.index

    @action
    def timeout(self, node: Id, timer: str) -> None:
        log, base = self.nodes[node].log, len(self.compacted[node])
        super().timeout(node, timer)
        if self.base(node) > base:
            self.compacted[node] = tuple(
                self.compacted[node][i] if i < base else log[i] for i in range(self.base(node))
            )

    @action
    def receive(self, node: Id, sender: Id, message: Message | InstallSnapshot) -> None:
        base = self.base(node)
        super().receive(node, sender, message)
        if isinstance(message, InstallSnapshot) and self.base(node) != base:
            self.compacted[node] = self.compacted[sender][: self.base(node)]

    @invariant
    def snapshots_sent(self) -> bool:
        """The sender of a snapshot has compacted at least that far.

        Holds because it sends its own, which never shrinks (`snapshots_applied`,
        `progress_in_log`).
        """
        return all(
            0 < m.snapshot.index <= self.base(c)
            for c, _, m in self.sent
            if isinstance(m, InstallSnapshot)
        )

    @invariant
    def snapshots_applied(self) -> bool:
        """A snapshot replaces only applied entries, and those are recorded.

        Holds because a server compacts up to its commit index (`commit_in_log`), and moves that
        index to the end of a snapshot that it loads (`snapshots_sent`).
        """
        return all(
            len(self.compacted[s]) == self.base(s) <= self.nodes[s].commit_index
            and self.base(s) <= len(self.nodes[s].log)
            for s in Id
        )

    @invariant
    def snapshots_begin_empty(self) -> bool:
        """A server has an empty snapshot until after its first start, and that has term 0. The base
        does not rely on this, but variants that read the snapshot in other places do.

        Holds because it takes no step before that start, and every new snapshot has an entry.
        """
        return all(
            self._has_started(s)
            if self.base(s) != 0
            else self.nodes[s].snapshot.placeholder.term == 0
            for s in Id
        )

    @invariant
    def placeholders_dated(self) -> bool:
        """The last entry of a snapshot keeps its term in the log.

        Holds because the placeholder has that term (`snapshots_truthful`, `snapshots_sent`,
        `snapshots_applied`, `commit_in_log`), and a follower ignores entries up to there.
        """
        return all(
            self.nodes[s].log[self.base(s) - 1] == self.nodes[s].snapshot.placeholder
            and self.nodes[s].snapshot.placeholder.term == self.compacted[s][self.base(s) - 1].term
            for s in Id
            if 0 < self.base(s) <= min(len(self.nodes[s].log), len(self.compacted[s]))
        )


class SnapshotLemmas(RaftLemmas, Compaction):  # type: ignore[misc]  # `receive` takes more
    """The lemmas of Raft for the logs with those entries, and lemmas about snapshots."""

    def entry(self, s: Id, i: int) -> Entry:
        return self.compacted[s][i] if 0 <= i < len(self.compacted[s]) else self.nodes[s].log[i]

    @invariant
    def senders_elected(self) -> bool:
        """Entries and snapshots are sent only in a term that has a leader.

        Holds because a leader sends them (`leaders_elected`).
        """
        return all(
            any(t == m.term for t, _ in self.elected)
            for _, _, m in self.sent
            if isinstance(m, AppendEntries | InstallSnapshot)
        )

    @invariant
    def snapshots_led(self) -> bool:
        """The leaders of a server's term and of later ones have the entries of its snapshot.

        Holds because those are committed (`snapshots_applied`, `commit_in_log`, `commit_decided`,
        `decided_led`).
        """
        return all(
            (t, i, self.recorded(self.compacted[s][i])) in self.led
            for s in Id
            for i in range(len(self.compacted[s]))
            for t, _ in self.elected
            if self.term(s) <= t
        )

    @invariant
    def snapshots_committed(self) -> bool:
        """A leader's snapshot stands for a committed prefix of its recorded log.

        Holds because it has applied those entries (`snapshots_applied`, `commit_decided`,
        `leader_log_recorded`).
        """
        return all(
            (self.term(s), i, self.recorded(self.compacted[s][i])) in self.led
            and self.is_committed(self.term(s), i, self.recorded(self.compacted[s][i]))
            for s in Id
            if self.leads(s)
            for i in range(len(self.compacted[s]))
        )

    @invariant
    def snapshots_truthful(self) -> bool:
        """A snapshot in a message stands for a committed prefix of the log of its term's leader.

        Holds because it is the leader's own (`snapshots_committed`, `placeholders_dated`), and the
        sender's record of those entries stays (`snapshots_sent`, `compacted_agree`).
        """
        return all(
            (m.term, i, self.recorded(self.compacted[c][i])) in self.led
            and self.is_committed(m.term, i, self.recorded(self.compacted[c][i]))
            and (
                i < m.snapshot.index - 1 or self.compacted[c][i].term == m.snapshot.placeholder.term
            )
            for c, _, m in self.sent
            if isinstance(m, InstallSnapshot)
            for i in range(min(m.snapshot.index, len(self.compacted[c])))
        )

    @invariant
    def compacted_agree(self) -> bool:
        """Two servers have compacted the same entries, as far as both have got.

        Holds because those are committed (`snapshots_applied`, `commit_in_log`, `commit_decided`,
        `decided_led`, `led_unique`, `led_by_leader`).
        """
        return all(
            self.compacted[s][i] == self.compacted[r][i]
            for s in Id
            for r in Id
            for i in range(min(len(self.compacted[s]), len(self.compacted[r])))
        )

    @invariant
    def snapshots_end_led(self) -> bool:
        """The last entry of a snapshot in a message is that of its term's leader.

        Holds because all its entries are (`snapshots_truthful`, `snapshots_sent`,
        `snapshots_applied`).
        """
        return all(
            self.ends_in_log(m.term, self.compacted[c], m.snapshot)
            for c, _, m in self.sent
            if isinstance(m, InstallSnapshot)
        )

    def ends_in_log(self, term: int, entries: tuple[Entry, ...], snapshot: Snapshot) -> bool:
        i = snapshot.index - 1
        return (
            0 <= i < len(entries)
            and (term, i, self.recorded(entries[i])) in self.led
            and entries[i].term == snapshot.placeholder.term
        )

    @invariant
    def snapshots_end_shared(self) -> bool:
        """The last entry of a server's own snapshot is in the log of each leader that it may
        follow.

        Holds because all its entries are (`snapshots_led`, `snapshots_applied`,
        `placeholders_dated`, `commit_in_log`).
        """
        return all(
            self.ends_in_log(t, self.compacted[s], self.nodes[s].snapshot)
            for s in Id
            for t, _ in self.elected
            if self.term(s) <= t and self.base(s) > 0
        )

    # ---------------------------------------------------------------------- the state machine
    def is_state(self, s: Id, value: Command | None, n: int) -> bool:
        """The last command among the first n entries of a server is this one."""
        return 0 <= n <= len(self.nodes[s].log) and (
            self.has_only_no_ops(s, 0, n)
            if value is None
            else any(
                self.entry(s, k).command == value and self.has_only_no_ops(s, k + 1, n)
                for k in range(n)
            )
        )

    def has_only_no_ops(self, s: Id, start: int, end: int) -> bool:
        return all(self.entry(s, j).command is None for j in range(start, end))

    @invariant
    def snapshot_values_right(self) -> bool:
        """A snapshot has the state after its entries.

        Holds because it is copied from the state machine (`values_right`) or from a message
        (`sent_values_right`).
        """
        return all(self.is_state(s, self.nodes[s].snapshot.value, self.base(s)) for s in Id)

    @invariant
    def sent_values_right(self) -> bool:
        """A snapshot in a message has the state after its entries too.

        Holds because it is the sender's own (`snapshot_values_right`), whose record of those
        entries stays (`compacted_agree`).
        """
        return all(
            self.is_state(c, m.snapshot.value, m.snapshot.index)
            for c, _, m in self.sent
            if isinstance(m, InstallSnapshot)
        )

    @invariant
    def values_right(self) -> bool:
        """A state machine has the state after the committed entries of its server.

        Holds because it applies them in order or loads a snapshot (`snapshot_values_right`,
        `sent_values_right`), and no leader conflicts with them (`commit_agrees`,
        `appends_truthful`).
        """
        return all(self.is_state(s, self.nodes[s].value, self.nodes[s].commit_index) for s in Id)

    @invariant
    def committed_applied(self) -> bool:
        """Some server has applied each entry up to a commit index.

        Holds because a server applies it or gets it in a snapshot, and keeps it (`commit_agrees`,
        `appends_truthful`).
        """
        return all(
            any(isinstance(a, Applied) and a.index - 1 == j for _, a in self.outputs)
            for s in Id
            for j in range(min(self.nodes[s].commit_index, len(self.nodes[s].log)))
        )

    @invariant
    def applied_agree(self) -> bool:
        """Up to its commit index, a server has what any server has applied.

        Holds because both are committed (`applied_decided`, `commit_decided`, `decided_led`,
        `led_unique`, `led_by_leader`, `led_terms`).
        """
        return all(
            a.index > 0 and self.entry(s, a.index - 1) == a.entry
            for _, a in self.outputs
            if isinstance(a, Applied)
            for s in Id
            if a.index <= min(self.nodes[s].commit_index, len(self.nodes[s].log))
        )

    @invariant
    def committed_shown(self) -> bool:
        """Each entry up to a commit index is in an output.

        Holds because some entry is (`committed_applied`), and it is the same (`applied_agree`).
        """
        return all(
            any(
                isinstance(a, Applied) and a.index - 1 == j and a.entry == self.entry(s, j)
                for _, a in self.outputs
            )
            for s in Id
            for j in range(min(self.nodes[s].commit_index, len(self.nodes[s].log)))
        )


class SnapshotsProof(SnapshotLemmas):
    """Those lemmas, for clients that submit commands."""

    @action
    def request(self, node: Id, request: Submit) -> None:
        super().request(node, request)
        self.observe(node)


IMPLIED = (
    "compacted_agree", "snapshots_led", "snapshots_committed", "snapshots_end_led",
    "snapshots_end_shared", "applied_agree", "committed_shown",
)  # fmt: skip
"""The lemmas that need no induction: they follow from those that they cite."""

EVERYWHERE = ("snapshots_sent", "snapshots_applied", "placeholders_dated")
"""These connect a server's real log with the one of which the lemmas speak."""

IN_STEPS = ("commit_in_log",)
"""With this, compaction keeps the length of the log."""

ENDS = ("snapshots_end_led", "snapshots_end_shared", "senders_elected")
LEMMAS = {
    **{f"any state/{x}": () for x in IMPLIED},
    "any state/states_agree": ("values_right", "committed_shown", "applied_agree"),
    "receive/log_terms": ("snapshots_truthful",),
    "receive/log_backed": ("snapshots_truthful", "snapshots_end_led", "led_unique"),
    "receive/replies_in_log": ENDS,
    "receive/replies_truthful": (*ENDS, "snapshots_truthful"),
    "receive/held_kept": ("snapshots_truthful", "snapshots_end_led"),
    "receive/commit_decided": ("snapshots_truthful",),
    "start/values_right": ("snapshots_begin_empty",),
    "timeout/requests_truthful": ("snapshots_begin_empty",),
    "committed_applied": ("compacted_agree",),
    "values_right": ("commit_in_log", "leader_log_kept", "replies_in_log"),
}
EXACTLY = {
    **RAFT_EXACTLY,
    "request/snapshots_truthful": ("snapshots_committed",),
    "request/values_right": ("commit_in_log",),
    "receive/replies_truthful": (
        *ENDS, "logs_match'", "appends_truthful", "led_unique'", "led_terms", "replies_in_log",
        "leader_log_recorded", "led_by_leader", "elected_once'", "candidates_not_elected",
    ),
}  # fmt: skip
"""The solver is swamped if these obligations get further lemmas."""

PROOFS = [
    Proof(
        name="any size",
        protocol=SnapshotsProof,
        of=SnapshotsCluster,
        lemmas=widen_hints(
            SnapshotsProof, (raft.LEMMAS, RAFT_BY_POSITIONS, LEMMAS), IN_STEPS, EVERYWHERE, EXACTLY
        ),
        triggers="positions",
        slow=True,
        instances=[
            Model(
                name="3 servers, 2 terms",
                protocol=SnapshotsProof,
                sizes={Id: 3, Command: 1},
                constants={"max_term": 2, "max_log": 1},
            )
        ],
    )
]
