"""Why Raft is safe with both members and snapshots: a placeholder has the voters that it replaces.

**Theorem** In :mod:`ballotproof.spec.nodes.raft_members_snapshots`, the properties of Raft hold,
and each state machine is what the entries up to its commit index make it (`states_agree`). This
holds for any number of servers, terms, entries, changes, snapshots and restarts.

**Idea** The lemmas of :mod:`ballotproof.proofs.nodes.raft_members` and of
:mod:`ballotproof.proofs.nodes.raft_snapshots` are inherited, and speak of each log with its
compacted entries put back. A server counts votes by its real log. The two have the same latest
configuration, because a placeholder has that of the compacted entries (`placeholders_configured`).
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from ...spec.lang import Model, Proof, invariant
from ...spec.lang.protocol import methods_of
from ...spec.nodes.raft import Command, Entry, Id
from ...spec.nodes.raft_members import Configuration
from ...spec.nodes.raft_members_snapshots import MembersSnapshotsCluster
from ...spec.nodes.raft_snapshots import InstallSnapshot, Snapshot
from . import raft, raft_members, raft_snapshots
from .hints import RAFT_BY_POSITIONS, widen_hints
from .raft_members import MembersLemmas
from .raft_snapshots import SnapshotLemmas

__all__ = ["PROOFS"]


class MembersSnapshotsProof(SnapshotLemmas, MembersLemmas, MembersSnapshotsCluster):  # type: ignore[misc]  # as its first base
    """The lemmas of both features, and those about the configuration in a snapshot."""

    def is_configured(self, snapshot: Snapshot, entries: tuple[Entry, ...]) -> bool:
        """The placeholder has the voters of the last configuration in the snapshot's entries."""
        n, placeholder = min(snapshot.index, len(entries)), snapshot.placeholder
        i = max((j for j in range(n) if isinstance(entries[j], Configuration)), default=-1)
        last = entries[i] if i >= 0 else None
        voters = last.voters if isinstance(last, Configuration) else self.founders()
        return isinstance(placeholder, Configuration) and placeholder.voters == voters

    @invariant
    def placeholders_configured(self) -> bool:
        """A server's snapshot has the latest configuration of its compacted entries.

        Holds because it looks that up before it compacts (`commit_in_log`), or copies the snapshot
        from a message (`sent_placeholders_configured`).
        """
        return all(
            self.is_configured(self.nodes[s].snapshot, self.compacted[s])
            for s in Id
            if self.base(s) > 0
        )

    @invariant
    def sent_placeholders_configured(self) -> bool:
        """The same is true of a snapshot in a message.

        Holds because it is the sender's own (`placeholders_configured`, `progress_in_log`), whose
        record of those entries stays (`compacted_agree`).
        """
        return all(
            self.is_configured(m.snapshot, self.compacted[c])
            for c, _, m in self.sent
            if isinstance(m, InstallSnapshot)
        )

    @invariant
    def leaders_started(self) -> bool:
        """A leader has started, so it does not load its snapshot again while it leads.

        Holds because a server takes no other step before.
        """
        return all(self._has_started(s) for s in Id if self.leads(s))


LEMMAS = {
    "start/bases_committed": ("leaders_started",),
    "any state/voters_current": ("placeholders_configured",),
    "any state/compacted_agree": ("logs_faithful",),
    "any state/applied_agree": ("logs_faithful", "applied_faithful"),
}
TABLES = (raft.LEMMAS, RAFT_BY_POSITIONS, raft_members.LEMMAS, raft_snapshots.LEMMAS, LEMMAS)
EXACTLY = {**raft_members.EXACTLY, **raft_snapshots.EXACTLY}
FIRST = (*raft_members.FIRST, *raft_snapshots.EVERYWHERE, "placeholders_configured")

PROOFS = [
    Proof(
        name="any size",
        protocol=MembersSnapshotsProof,
        of=MembersSnapshotsCluster,
        lemmas=widen_hints(
            MembersSnapshotsProof,
            TABLES,
            (*raft_members.IN_STEPS, *raft_snapshots.IN_STEPS),
            raft_snapshots.EVERYWHERE,
            EXACTLY,
        ),
        last=[x for x in methods_of(MembersSnapshotsProof, "invariant") if x not in FIRST],
        triggers="positions",
        slow=True,
        instances=[
            Model(
                name="2 servers, 2 terms",
                protocol=MembersSnapshotsProof,
                sizes={Id: 2, Command: 1},
                constants={"max_term": 2, "max_log": 3},
            )
        ],
    )
]
