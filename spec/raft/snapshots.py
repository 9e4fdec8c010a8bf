"""Raft with log compaction: a snapshot of the state machine replaces the committed entries.

**Problem** Logs grow without bound, and a server that was away for long would have to be sent all
of it.

**Idea** A server that has applied entries up to some index may store the state of its state machine
and forget these entries. A follower that lacks one of them is sent the state instead. Only what is
committed is ever covered, so the leader's snapshot cannot contradict any entry that the follower
has committed.

**Source** D. Ongaro, "Consensus: Bridging Theory and Practice" (PhD thesis, Stanford, 2014),
chapter 5, and Figure 5.3 for InstallSnapshot; D. Ongaro and J. Ousterhout (USENIX ATC 2014),
section 7.

**Modelled** A snapshot is represented by the entries that it replaces: the first ``snapshot[s]``
entries of the log. Actions use them only as a whole, together with the index and term of the last
one, as a real server could. So indices and properties mean the same as in :mod:`.replication`. The
latest configuration (5.1) and the sessions (6.3) are computed from those entries, and so are part
of the snapshot.

A follower answers InstallSnapshot with the same message as AppendEntries, which says up to which
index the logs match now.

:class:`SnapshotsInParts` sends a snapshot in chunks. Every chunk but the last acts only as a
heartbeat. **Left out** When it is worth while to take a snapshot.
"""

from __future__ import annotations

from ..lang import (
    BagNetwork,
    Durable,
    Holds,
    Map,
    Model,
    Network,
    action,
    fill,
    invariant,
    reachable,
    record,
    require,
    step_invariant,
)
from .election import Role, Server, Term
from .history import RaftWithHistory
from .replication import AppendEntries, AppendReply, Log, Raft, Value

# -------------------------------------------------------------------------------- messages


@record
class InstallSnapshot:
    """A leader sends its snapshot: the index and term of the last entry in it, and the state."""

    source: Server
    dest: Server
    term: Term
    last_index: int
    last_term: Term
    data: Log


class Snapshots(Raft):
    """Raft whose servers replace applied entries by a snapshot."""

    snapshot: Durable[
        Map[Server, int]
    ]  # the last index that is in the snapshot; 0 if there is none
    snapshots: Network[InstallSnapshot]

    def init(self) -> None:
        super().init()
        self.snapshot = fill(Server, 0)
        self.snapshots = Network()

    # ------------------------------------------------------------------------------ actions
    @action
    def take_snapshot(self, s: Server, n: int) -> None:
        """5.1. Store the state as of index n, and forget the entries up to there. They have been
        applied, since they are known as committed; leaders and followers do so by themselves."""
        require(n in range(self.snapshot[s] + 1, self.compactable(s) + 1))
        self.snapshot[s] = n

    def compactable(self, s: Server) -> int:
        """The highest index that server s may put into a snapshot."""
        return self.commit[s]

    @action
    def load_snapshot(self, s: Server) -> None:
        """5.1. After a restart the state machine begins with the snapshot, and what that covers is
        known as committed."""
        require(self.role[s] == Role.FOLLOWER)
        require(self.commit[s] < self.snapshot[s])
        self.commit[s] = self.snapshot[s]

    def known(self, s: Server) -> int:
        """Up to where server s knows the log to be committed, if need be from its snapshot."""
        return max(self.commit[s], self.snapshot[s])

    @action
    def timeout(self, s: Server, t: Term) -> None:
        """5.2. Stand for election, with the snapshot loaded."""
        require(self.commit[s] >= self.snapshot[s])
        super().timeout(s, t)

    @action
    def append_entries(self, s: Server, r: Server) -> None:
        """5.3. A leader sends an entry, if it still has it and knows the term of the one before."""
        require(self.next_index[s, r] > self.snapshot[s])
        super().append_entries(s, r)

    @action
    def install_snapshot(self, s: Server, r: Server) -> None:
        """A leader sends its snapshot if it has discarded the entry that a follower needs next
        (Figure 5.3)."""
        require(self.role[s] == Role.LEADER)
        require(r != s)
        require(self.next_index[s, r] <= self.snapshot[s])
        n = self.snapshot[s]
        self.snapshots.send(
            InstallSnapshot(
                source=s,
                dest=r,
                term=self.term[s],
                last_index=n,
                last_term=self.term_at(self.log[s], n),
                data=self.log[s][:n],
            )
        )

    @action
    def handle_install_snapshot(self, m: InstallSnapshot) -> None:
        """InstallSnapshot RPC. Take the snapshot, if it says more than what is known as committed.

        If the log contains the last entry of the snapshot, the later entries are kept (rule 6).
        Otherwise the log is discarded (rule 7); the snapshot covers all its committed entries.
        """
        self.snapshots.receive(m)
        s = m.dest
        self.adopt(s, m.term)
        current = m.term == self.term[s]
        if current:
            self.role[s] = Role.FOLLOWER
        if current and self.is_news(s, m):
            self.log[s] = m.data + self.kept(self.log[s], m)
            self.snapshot[s] = m.last_index
            self.commit[s] = m.last_index
        match = max(self.known(s), m.last_index) if current else 0
        self.network.send(
            AppendReply(source=s, dest=m.source, term=self.term[s], success=current, match=match)
        )

    def is_news(self, s: Server, m: InstallSnapshot) -> bool:
        """The snapshot reaches beyond the entries that the receiver knows to be committed."""
        return m.last_index > self.known(s)

    def kept(self, log: Log, m: InstallSnapshot) -> Log:
        """Rules 6 and 7: what stays of a log after a snapshot's last entry."""
        return log[m.last_index :] if self.holds(log, m.last_index, m.last_term) else ()

    def consistent(self, m: AppendEntries, log: Log) -> bool:
        """Rule 2 of AppendEntries. What is inside the snapshot is committed, so the leader has it
        too: there is nothing to compare, and nothing left to compare with."""
        return m.prev_index < self.snapshot[m.dest] or super().consistent(m, log)

    def appended(self, m: AppendEntries, log: Log) -> Log:
        """Rules 3 and 4 of AppendEntries. An entry that the snapshot already covers leaves the log
        unchanged."""
        inside = m.prev_index < self.snapshot[m.dest]
        return log if inside else super().appended(m, log)

    # --------------------------------------------------------------------------- properties
    @invariant
    def snapshot_of_log(self) -> bool:
        """A snapshot is a prefix of the log (SN2)."""
        return all(self.snapshot[s] <= len(self.log[s]) for s in Server)

    @step_invariant
    def snapshot_committed(self, after: Snapshots) -> bool:
        """A snapshot is taken of what is known as committed (SN1)."""
        return all(
            after.snapshot[s] == self.snapshot[s] or after.snapshot[s] <= after.commit[s]
            for s in Server
        )

    @step_invariant
    def snapshot_monotone(self, after: Snapshots) -> bool:
        """A snapshot is replaced by later ones only, across restarts too (SN4)."""
        return all(after.snapshot[s] >= self.snapshot[s] for s in Server)

    @step_invariant
    def snapshot_keeps(self, after: Snapshots) -> bool:
        """What is in a snapshot stays as it is (SN2)."""
        return all(self.agree(self.log[s], after.log[s], self.snapshot[s]) for s in Server)

    @reachable
    def compacted(self) -> bool:
        """A leader can forget an entry that somebody lacks."""
        return any(
            self.role[s] == Role.LEADER and len(self.log[r]) < self.snapshot[s]
            for s in Server
            for r in Server
        )


@record
class Part:
    """A part of a snapshot, after which some is missing still: it says that there is a leader."""

    source: Server
    dest: Server
    term: Term


@record
class PartReply:
    """The answer, in the follower's term: that something is there, or that the term is over."""

    source: Server
    dest: Server
    term: Term


class SnapshotsInParts(Snapshots):
    """Snapshots that are sent in several chunks, which may be lost, repeated, reordered and mixed
    with those of another snapshot. The chunk that completes a snapshot is modelled as the message
    :class:`InstallSnapshot`. A partly received snapshot affects nothing, so it is not part of the
    state."""

    parts: Network[Part | PartReply]

    def init(self) -> None:
        super().init()
        self.parts = Network()

    @action
    def send_part(self, s: Server, r: Server) -> None:
        """A leader sends one chunk of its snapshot (Figure 5.3)."""
        require(self.role[s] == Role.LEADER)
        require(r != s)
        require(self.next_index[s, r] <= self.snapshot[s])
        self.parts.send(Part(source=s, dest=r, term=self.term[s]))

    @action
    def handle_part(self, m: Part) -> None:
        """InstallSnapshot RPC, rules 1 to 5: the term has a leader, and more is to come."""
        self.parts.receive(m)
        s = m.dest
        self.adopt(s, m.term)
        if m.term == self.term[s]:
            self.role[s] = Role.FOLLOWER
        self.parts.send(PartReply(source=s, dest=m.source, term=self.term[s]))

    @action
    def handle_part_reply(self, m: PartReply) -> None:
        """5.1. An answer of a later term ends the leadership."""
        self.parts.receive(m)
        self.adopt(m.dest, m.term)


class SnapshotsWithHistory(RaftWithHistory, Snapshots):
    """Adds history variables, which record past elections and commits for the properties."""

    @action
    def handle_install_snapshot(self, m: InstallSnapshot) -> None:
        """What comes in a snapshot is applied with it."""
        super().handle_install_snapshot(m)
        self.apply(m.dest)

    @action
    def load_snapshot(self, s: Server) -> None:
        """What is in the snapshot has been applied."""
        super().load_snapshot(s)
        self.apply(s)


class SnapshotsInPartsWithHistory(SnapshotsWithHistory, SnapshotsInParts):
    """The same in parts, with history variables."""


# Terms are counted without the first, in which nobody leads.
MODELS = [
    Model(
        name="3 servers, 1 term, log 1",
        protocol=SnapshotsWithHistory,
        sizes={Server: 3, Term: 2, Value: 1},
        constants={"max_log": 1},
        network=BagNetwork(capacity=1, loses=True),
        expect=Holds(states=12_938, depth=25),
    ),
    Model(
        name="in parts, 3 servers, 1 term, log 1",
        protocol=SnapshotsInPartsWithHistory,
        sizes={Server: 3, Term: 2, Value: 1},
        constants={"max_log": 1},
        network=BagNetwork(capacity=1, loses=True),
        expect=Holds(states=29_978, depth=27),
    ),
    Model(
        name="3 servers, 1 term, log 1, 1 restart",
        protocol=SnapshotsWithHistory,
        sizes={Server: 3, Term: 2, Value: 1},
        constants={"max_log": 1},
        network=BagNetwork(capacity=1),
        restarts=1,
        slow=True,
        expect=Holds(states=30_787, depth=26),
    ),
    Model(
        name="3 servers, 2 terms, log 1",
        protocol=SnapshotsWithHistory,
        sizes={Server: 3, Term: 3, Value: 1},
        constants={"max_log": 1},
        network=BagNetwork(capacity=1, loses=True),
        slow=True,
        expect=Holds(states=330_081, depth=37),
    ),
]

# What a variant may break and still be safe. The other safety properties are the guarantees.
AUXILIARY = ["snapshot_monotone", "snapshot_keeps"]
