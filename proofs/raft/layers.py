"""Why each layer of Raft refines the one before it: a feature only decides when a step happens.

**Theorem** In :mod:`ballotproof.spec.raft.layers`, the first layer refines
:mod:`ballotproof.spec.raft.abstract`, and each later one refines its predecessor, for every size
and with restarts. To *refine* a protocol is to take only steps that it allows, or that change none
of its fields. :mod:`ballotproof.proofs.raft.deployed` proves the last step, to leases.

**The argument** Only the first layer needs an induction: that of
:mod:`ballotproof.proofs.raft.deployed_logs`, with the mapping of
:mod:`ballotproof.proofs.raft.refinement`. Each later mapping just forgets the fields of the new
feature, and the layer inherits the invariants about logs. Most actions map to the action of the
same name in the layer before, or change nothing there. These are the exceptions:

- With pre-votes, starting a poll (``suspect``) maps to giving up a candidacy (``withdraw``). A
  reply that reveals a higher term maps to moving to that term (``join``).
- With CheckQuorum, a leader's failed check for a quorum maps to ``step_down``. A server that
  refuses a request because it has a leader takes the step ``refuse_vote`` or ``refuse_pre_vote``.
- With leadership transfer, receiving TimeoutNow maps to starting an election at once (``stand``).
  Voting in that election despite a live leader maps to ``desert``.
- ReadIndex needs no exception, since reads change only their own fields.
"""

from __future__ import annotations

from dataclasses import replace

from ...spec.lang import Model, Proof, Protocol, action, any_set, invariant, refines
from ...spec.lang.proof import Method
from ...spec.lang.protocol import methods_of
from ...spec.raft.deployed import Streaming
from ...spec.raft.election import Quorum, Role, Server, Term
from ...spec.raft.layers import (
    CheckQuorumLayer,
    LogLayer,
    PreVoteLayer,
    ReadIndexLayer,
    TransferLayer,
)
from ...spec.raft.pre_vote import PreVoteReply
from ...spec.raft.replication import AppendEntries, Raft, Value
from ...spec.raft.snapshots import InstallSnapshot
from ...spec.raft.transfer import TimeoutNow
from . import deployed_logs, refinement
from .deployed_logs import ExecutedInRange, StreamingProof


class IndicesInRange(Streaming):
    """In every layer, actions read only within a log."""

    @invariant
    def indices_in_range(self) -> bool:
        """No index is negative, and a leader's nextIndex is at most one above the end of its log.

        Holds because it only collects bounds that the lemmas about logs already give. This uses
        `commit_not_negative`, `snapshot_decided`, `match_not_negative`, `next_in_log`,
        `appends_consistent` and `snapshots_consistent`.
        """
        return (
            all(self.commit[s] >= 0 and self.snapshot[s] >= 0 for s in Server)
            and all(self.match_index[s, r] >= 0 for s in Server for r in Server)
            and all(
                self.next_index[s, r] <= len(self.log[s]) + 1
                for s in Server
                if self.role[s] == Role.LEADER
                for r in Server
            )
            and all(m.prev_index >= 0 for m in self.network.of(AppendEntries))
            and all(m.last_index > 0 for m in self.snapshots.of(InstallSnapshot))
        )


class LogLayerProof(StreamingProof, LogLayer, IndicesInRange):
    """Layer 1, with the ghosts and lemmas about logs."""

    @action
    def stand(self, s: Server, t: Term) -> None:
        super().stand(s, t)
        self.record_standing(s, t)


class PreVoteLayerProof(PreVoteLayer, IndicesInRange):
    """Layer 2 without its polls is layer 1."""

    @refines(LogLayer, restarts=True)
    def log_layer(self) -> LogLayer:
        return LogLayer(
            term=self.term,
            voted_for=self.voted_for,
            log=self.log,
            role=self.role,
            commit=self.commit,
            votes=self.votes,
            next_index=self.next_index,
            match_index=self.match_index,
            network=self.network,
            snapshot=self.snapshot,
            snapshots=self.snapshots,
        )

    def joined(self, m: PreVoteReply) -> tuple[Server, Term]:
        return m.dest, m.term


class CheckQuorumLayerProof(CheckQuorumLayer, IndicesInRange):
    """Layer 3 without who hears whom is layer 2."""

    @refines(PreVoteLayer, restarts=True)
    def pre_vote_layer(self) -> PreVoteLayer:
        return PreVoteLayer(
            term=self.term,
            voted_for=self.voted_for,
            log=self.log,
            role=self.role,
            commit=self.commit,
            votes=self.votes,
            next_index=self.next_index,
            match_index=self.match_index,
            network=self.network,
            snapshot=self.snapshot,
            snapshots=self.snapshots,
            assent=self.assent,
            polls=self.polls,
        )


class TransferLayerProof(TransferLayer, IndicesInRange):
    """Layer 4 without its orders is layer 3."""

    @refines(CheckQuorumLayer, restarts=True)
    def check_quorum_layer(self) -> CheckQuorumLayer:
        return CheckQuorumLayer(
            term=self.term,
            voted_for=self.voted_for,
            log=self.log,
            role=self.role,
            commit=self.commit,
            votes=self.votes,
            next_index=self.next_index,
            match_index=self.match_index,
            network=self.network,
            snapshot=self.snapshot,
            snapshots=self.snapshots,
            assent=self.assent,
            polls=self.polls,
            hears=self.hears,
            active=self.active,
        )

    def standing(self, m: TimeoutNow, t: Term) -> tuple[Server, Term]:
        return m.dest, t


class ReadIndexLayerProof(ReadIndexLayer, IndicesInRange, ExecutedInRange):
    """Layer 5 without its reads is layer 4."""

    @refines(TransferLayer, restarts=True)
    def transfer_layer(self) -> TransferLayer:
        return TransferLayer(
            term=self.term,
            voted_for=self.voted_for,
            log=self.log,
            role=self.role,
            commit=self.commit,
            votes=self.votes,
            next_index=self.next_index,
            match_index=self.match_index,
            network=self.network,
            snapshot=self.snapshot,
            snapshots=self.snapshots,
            assent=self.assent,
            polls=self.polls,
            hears=self.hears,
            active=self.active,
            transferee=self.transferee,
            ordered=self.ordered,
            transfers=self.transfers,
        )


IN_RANGE = ("indices_in_range", "next_above_match", "commit_in_log", "snapshot_of_log")
"""The only invariants that a step between layers needs: they make its actions defined."""


def namesakes(layer: type[Raft], previous: type[Protocol]) -> dict[Method, list[Method]]:
    """Pair each action of a layer with the action of the same name in the previous one."""
    known = methods_of(previous, "action")
    return {x: [known[name]] for name, x in methods_of(layer, "action").items() if name in known}


def instances(protocol: type[Raft], **bounds: int) -> list[Model]:
    """One instance for the actions on logs, and a smaller one for those of elections."""
    logs = Model(
        name="2 servers, 2 terms with leaders, log 2, 1 change",
        protocol=protocol,
        sizes={Server: 2, Term: 3, Value: 2},
        constants={"max_log": 2, "founders": {1, 2}, "members": {(2, 2)}, **bounds},
        quorums={Quorum: any_set},
        assume=False,
        restarts=1,
        slow=True,
    )
    elections = replace(
        logs,
        name="3 servers, 2 terms with leaders, no entries",
        sizes={Server: 3, Term: 3, Value: 1},
        constants={**dict.fromkeys(("max_log", *bounds), 0), "founders": {1, 2, 3}, "members": ()},
    )
    return [logs, elections]


def next_layer(
    name: str,
    previous: Proof,
    protocol: type[Raft],
    steps: dict[Method, list[Method]],
    witnesses: dict[Method, Method] | None = None,
    **bounds: int,
) -> Proof:
    """The proof that a layer refines the previous one. ``steps`` has the exceptions to
    :func:`namesakes`. The goals are the inherited invariants; a feature's own are left out."""
    layer = protocol.__bases__[0]
    (mapping,) = methods_of(protocol, "refines")
    inherited = methods_of(LogLayer, "invariant")
    return Proof(
        name=name,
        protocol=protocol,
        of=layer,
        restarts=True,
        quorums_intersect=False,
        goals=list(inherited),
        candidates=[x for x in methods_of(layer, "invariant") if x not in inherited],
        refinements=[mapping],
        inherits=previous,
        abstract_steps=namesakes(layer, previous.of) | steps,
        witnesses=witnesses or {},
        lemmas=dict.fromkeys(
            [f"{mapping}_step", *(f"{x}/defined" for x in methods_of(layer, "action"))], IN_RANGE
        ),
        instances=instances(protocol, **bounds),
        slow=True,
    )


LOGS = Proof(
    name="logs",
    protocol=LogLayerProof,
    of=LogLayer,
    restarts=True,
    quorums_intersect=False,
    candidates=[
        "committed_at_quorum",
        "leader_completeness",
        "state_machine_safety",
        "entries_of_leaders",
    ],
    lemmas={
        **deployed_logs.STREAMING_LEMMAS,
        "stand/candidates_not_elected": ("leaders_reached",),
    },
    refinements=["abstract_raft"],
    abstract_steps=deployed_logs.STEPS,
    witnesses=refinement.WITNESSES,
    last=["commit_agrees", "snapshot_agrees", "applied_is_decided"],
    instances=instances(LogLayerProof),
    slow=True,
)
PRE_VOTE = next_layer(
    "pre-vote",
    LOGS,
    PreVoteLayerProof,
    {
        PreVoteLayer.suspect: [LogLayer.withdraw],
        PreVoteLayer.handle_pre_vote_reply: [LogLayer.join],
    },
    {LogLayer.join: PreVoteLayerProof.joined},
)
CHECK_QUORUM = next_layer(
    "CheckQuorum",
    PRE_VOTE,
    CheckQuorumLayerProof,
    {
        CheckQuorumLayer.check_quorum: [PreVoteLayer.step_down],
        CheckQuorumLayer.desert: [PreVoteLayer.handle_request_vote, PreVoteLayer.refuse_vote],
        CheckQuorumLayer.handle_request_vote: [
            PreVoteLayer.handle_request_vote,
            PreVoteLayer.refuse_vote,
        ],
        CheckQuorumLayer.handle_request_pre_vote: [
            PreVoteLayer.handle_request_pre_vote,
            PreVoteLayer.refuse_pre_vote,
        ],
    },
)
TRANSFER = next_layer(
    "transfer",
    CHECK_QUORUM,
    TransferLayerProof,
    {
        TransferLayer.handle_timeout_now: [CheckQuorumLayer.stand],
        TransferLayer.handle_request_vote: [CheckQuorumLayer.desert],
    },
    {CheckQuorumLayer.stand: TransferLayerProof.standing},
)
READ_INDEX = next_layer("ReadIndex", TRANSFER, ReadIndexLayerProof, {}, max_reads=1, max_rounds=1)

PROOFS = [LOGS, PRE_VOTE, CHECK_QUORUM, TRANSFER, READ_INDEX]
