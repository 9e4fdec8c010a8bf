"""The history of a Raft with all features: what the ghost fields of each proof record.

**Theorem** None; :mod:`ballotproof.proofs.nodes.features.production` has the argument.

**Idea** The proof of each feature looks at a server after every step. With sixteen kinds of
messages and eight timers, each lemma would then have to be proved for each handler. So this class
switches those observers off, and records after each handler only what that handler can change. A
lemma needs no proof for a step that changes nothing that it reads.
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined, no-any-return"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from ....spec.lang import Map, Set, action, fill
from ....spec.nodes.features.feature import AnyMessage, AnyRequest
from ....spec.nodes.features.joint_consensus import Reconfigure
from ....spec.nodes.features.pipelining import Batch
from ....spec.nodes.features.pre_vote import Behind, Poll, Support
from ....spec.nodes.features.production import ProductionCluster
from ....spec.nodes.features.read_index import AskIndex, Confirm, Confirmed, ReadAt
from ....spec.nodes.features.snapshot_chunks import ChunkReply, FirstChunk, LastChunk
from ....spec.nodes.features.transfer import TimeoutNow, TransferTo
from ....spec.nodes.raft import AppendEntries, AppendReply, Id, Read, RequestVote, Vote
from ....spec.nodes.raft_members import AddServer, RemoveServer
from ....spec.nodes.raft_snapshots import InstallSnapshot
from ..raft_members_history import Content, View
from ..raft_members_snapshots import MembersSnapshotsProof
from .async_apply import AsyncApplyLemmas
from .async_disk import AsyncDiskLemmas
from .joint_consensus import JointLemmas
from .pipelining import PipeliningLemmas
from .read_index import ReadIndexLemmas
from .snapshot_chunks import SnapshotChunksLemmas

__all__: list[str] = []

FeatureMessage = (
    Poll | Support | Behind | TimeoutNow | AskIndex | Confirm | Confirmed | ReadAt | Batch
    | FirstChunk | ChunkReply | LastChunk | InstallSnapshot
)  # fmt: skip
FeatureRequest = TransferTo | Read | AddServer | RemoveServer | Reconfigure


class ProductionHistory(
    ReadIndexLemmas,
    AsyncApplyLemmas,
    AsyncDiskLemmas,
    PipeliningLemmas,
    SnapshotChunksLemmas,
    JointLemmas,
    MembersSnapshotsProof,
    ProductionCluster,
):
    """The ghost fields and lemmas of the features. Pre-vote, check-quorum and transfer add none."""

    chosen: tuple[Content, ...]  # type: ignore[assignment]  # see `recorded`
    placed: dict[int, tuple[int, Content]]  # type: ignore[assignment]  # too
    noted_commit: Map[Id, int]  # a leader's commit index, as far as it is recorded
    began: Map[tuple[Id, Id], int]  # the second server's term when the first one's read began
    witnessed: Set[tuple[Id, View]]  # the elections that were won by then

    def init(self) -> None:
        super().init()
        self.noted_commit = fill(Id, 0)
        self.began = Map({(r, s): 0 for r in Id for s in Id})
        self.witnessed = Set()

    def is_chosen(self, j: int, e: Content) -> bool:  # type: ignore[override]  # as `chosen`
        return 0 <= j < len(self.chosen) and self.chosen[j] == e

    # ------------------------------------------------------------- what each handler can change
    @action
    def receive(self, node: Id, sender: Id, message: AnyMessage | FeatureMessage) -> None:
        before, has_led, commit = self.view(node), self.leads(node), self.known_commit(node)
        call = self.running_read(node)
        super().receive(node, sender, message)
        if isinstance(message, RequestVote | Support | TimeoutNow):
            self.record_vote(node)
        if isinstance(message, Vote | Support | TimeoutNow):
            self.record_election(node, has_led and before.term == self.term(node))
        if isinstance(message, AppendEntries | Batch | LastChunk):
            self.record_held(node)
            if not self.leads(node):
                super().observe_follower(node)
        if isinstance(message, AskIndex):
            self.record_append(node, before, commit)
        if isinstance(message, AppendReply):
            self.record_commit(node, commit)
        if isinstance(message, ReadAt | LastChunk):
            super().observe_read(node, call)

    @action
    def timeout(self, node: Id, timer: str) -> None:
        before, has_led, commit = self.view(node), self.leads(node), self.known_commit(node)
        call = self.running_read(node)
        super().timeout(node, timer)
        if timer == "timer":
            self.record_vote(node)
            self.record_election(node, has_led)
        elif timer == "joint":
            self.record_append(node, before, commit)
        elif timer == "disk":
            self.record_commit(node, commit)
        elif timer == "apply":
            super().observe_read(node, call)

    @action
    def request(self, node: Id, request: AnyRequest | FeatureRequest) -> None:
        before, commit = self.view(node), self.known_commit(node)
        super().request(node, request)  # type: ignore[arg-type]  # it is widened
        if isinstance(request, Read):
            self.record_read(node)
        elif not isinstance(request, TransferTo):
            self.record_append(node, before, commit)

    @action
    def restart(self, node: Id) -> None:
        """A crash can take a configuration out of the log."""
        super().restart(node)
        super().observe_follower(node)

    def observe(self, s: Id) -> None:
        pass

    def observe_leader(self, s: Id, before: View, has_led: bool, commit: int) -> None:
        pass

    def observe_follower(self, s: Id) -> None:
        pass

    def observe_read(self, s: Id, call: int | None) -> None:
        pass

    # --------------------------------------------------------------------------------- the records
    def running_read(self, s: Id) -> int | None:
        return self.pending[s] if self.nodes[s].is_reading else None

    def record_read(self, r: Id) -> None:
        for s in Id:
            self.began[r, s] = self.term(s)
        for w, _ in self.elections:
            self.witnessed.add((r, w))

    def record_vote(self, s: Id) -> None:
        candidate = self.nodes[s].voted_for
        if candidate is not None:
            self.voted.add((s, self.term(s), candidate))

    def record_held(self, s: Id) -> None:
        for i in range(len(self.nodes[s].log)):
            if self.holds_entry(s, i):
                self.held.add((s, self.term(s), i))

    def record_election(self, s: Id, has_led: bool) -> None:
        if self.leads(s) and not has_led:
            self.elected.add((self.term(s), s))
            for j in range(len(self.nodes[s].log)):
                self.led.add((self.term(s), j, self.recorded(self.entry(s, j))))
            self.views.add(self.view(s))
            self.observe_election(s)
            self.noted_commit[s] = self.known_commit(s)

    def record_append(self, s: Id, before: View, commit: int) -> None:
        """A leader commits nothing in this step, since nobody has stored the new entry."""
        if self.leads(s) and before.length < len(self.nodes[s].log):
            self.led.add((self.term(s), before.length, self.recorded(self.entry(s, before.length))))
            self.observe_new_entry(s, before, commit)

    def record_commit(self, s: Id, commit: int) -> None:
        self.record_held(s)
        if self.leads(s):
            for k in range(commit, self.known_commit(s)):
                if self.has(s, k, self.term(s)):
                    self.decided.add((self.term(s), k))
            self.observe_decisions(s, commit)
            self.observe_chosen(s)
            self.noted_commit[s] = self.known_commit(s)
