"""What the fields and messages of Raft's features mean, as in :mod:`.raft_facts`.

Pre-vote, check-quorum, transfer and joint consensus need no fact.
"""

# Type checkers take each node of a cluster for a `Raft`.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from ...spec.machine.language import fact, implies, on
from ...spec.machine.raft import History
from ...spec.nodes.features.async_apply import AsyncApply
from ...spec.nodes.features.async_disk import AsyncDisk
from ...spec.nodes.features.lease_reads import (
    LEASE_MS,
    Grant,
    LeaseReads,
    LeaseReadsCluster,
    Renew,
    Takeover,
)
from ...spec.nodes.features.pipelining import Batch, Pipelining
from ...spec.nodes.features.read_index import AskIndex, Confirm, Confirmed, ReadAt, ReadIndex
from ...spec.nodes.features.snapshot_chunks import ChunkReply, FirstChunk, LastChunk, SnapshotChunks
from ...spec.nodes.features.transfer import TimeoutNow
from ...spec.nodes.raft import AppendEntries, AppendReply, Id, Role
from ...spec.nodes.raft_snapshots import InstallSnapshot
from .raft_facts import commit_is_true, entries_are_led, is_compacted, request_names_log


# ------------------------------------------------------------- AsyncApply, AsyncDisk and Pipelining
@fact
def task_is_committed(h: History, node: AsyncApply) -> bool:
    """The background task has only committed entries."""
    return 0 <= node.applying <= node.committed


@fact
def disk_is_prefix(h: History, node: AsyncDisk) -> bool:
    """The disk has a prefix of the log."""
    return len(node.disk) <= len(node.log) and node.disk == node.log[: len(node.disk)]


@fact
def owed_is_led(h: History, node: AsyncDisk) -> bool:
    """A server will acknowledge only entries that it has from its leader."""
    u = node.current_term
    return 0 <= node.owed <= h.led_length(u) and h.follows(node.me, u, node.owed)


@fact
def window_is_in_log(h: History, node: Pipelining) -> bool:
    """A leader has sent only entries that it has."""
    return node.role == Role.FOLLOWER or all(n <= len(node.log) for n in node.sent_index.values())


@fact
def batch_is_led(h: History, sender: Id, to: Id, m: Batch) -> bool:
    """A batch is a part of the leader's log."""
    u, n = m.header.term, m.header.prev_log_index
    return (
        entries_are_led(h, sender, to, m.header)
        and commit_is_true(h, sender, to, m.header)
        and h.are_led(u, n, m.entries)
    )


# ----------------------------------------------------------------------------------- SnapshotChunks
@fact
def first_chunk_is_value(h: History, sender: Id, to: Id, m: FirstChunk) -> bool:
    """The first chunk has the state after its index."""
    return m.value == h.value_at(m.index)


@fact
def last_chunk_is_led(h: History, sender: Id, to: Id, m: LastChunk) -> bool:
    """The last chunk stands for committed entries."""
    return h.won(sender, m.term) and is_compacted(h, m.term, m.index, m.placeholder)


@fact
def received_is_value(h: History, node: SnapshotChunks) -> bool:
    """A follower keeps a first chunk as it was sent."""
    return node.received is None or node.received.value == h.value_at(node.received.index)


# ---------------------------------------------------------------------------------------- ReadIndex
@fact
def leader_knows_its_commits(h: History, node: ReadIndex) -> bool:
    """A leader knows all that was committed since its election."""
    u = node.current_term
    return node.role != Role.LEADER or h.committed(u) <= max(h.known(node.me), h.start(u))


@fact
def numbers_are_new(h: History, node: ReadIndex) -> bool:
    """A server gives no two reads the same number, even after a restart."""
    is_latest = 0 <= node.number <= node.reserved and h.number(node.me) == h.numbers(node.me)
    return is_latest and (not node.is_reading or node.number > 0)


@fact
def rounds_are_confirmed(h: History, node: ReadIndex) -> bool:
    """A server that has confirmed a read was in no later term when the read began."""
    return all(
        h.is_used(reader, x.number)
        and node.role != Role.CANDIDATE
        and all(h.term_then(reader, x.number, s) <= node.current_term for s in x.servers)
        for reader, x in node.rounds.items()
    )


@fact
def postponed_are_numbered(h: History, node: ReadIndex) -> bool:
    """Each reader has taken the number of its postponed read."""
    return all(h.is_used(reader, number) for reader, number in node.postponed_reads.items())


@fact
def rounds_are_served(h: History, node: ReadIndex) -> bool:
    """A leader confirms reads only once it has committed in its term."""
    is_ready = node.role != Role.LEADER or h.known(node.me) >= h.start(node.current_term)
    return all(is_ready for _ in node.rounds)


@fact
def read_waits_long_enough(h: History, node: ReadIndex) -> bool:
    """A read waits for all that was committed when it began."""
    call, floor = h.latest_call(node.me), h.floor(node.me, node.number)
    return not node.is_reading or (
        h.call_command(call) is None
        and h.call_floor(call) <= floor
        and (node.awaited <= 0 or floor <= node.awaited)
    )


@fact
def write_waits_for_its_entry(h: History, node: ReadIndex) -> bool:
    """A write waits for the entry that its own request has appended."""
    u, n, call = node.current_term, node.awaited, h.latest_call(node.me)
    return (n <= 0 or node.is_reading) or (
        h.call_command(call) is not None
        and h.call_index(call) == n
        and node.commit_index < n <= h.led_length(u)
        and h.won(node.me, u)
        and h.led(u, n - 1).term == u
        and h.led(u, n - 1).command == h.call_command(call)
        and h.follows(node.me, u, n)
        and implies(h.chosen(n - 1).term == u, h.call_floor(call) < n)
    )


@fact
def question_is_numbered(h: History, sender: Id, to: Id, m: AskIndex) -> bool:
    """The sender has taken this number."""
    return h.is_used(sender, m.number)


@fact
def round_is_numbered(h: History, sender: Id, to: Id, m: Confirm) -> bool:
    """The reader has taken this number."""
    return h.is_used(m.reader, m.number)


@fact
def confirmation_is_late(h: History, sender: Id, to: Id, m: Confirmed) -> bool:
    """The sender was in no later term when the read began."""
    x = m.question
    return h.is_used(x.reader, x.number) and h.term_then(x.reader, x.number, sender) <= x.term


@fact
def read_index_is_fresh(h: History, sender: Id, to: Id, m: ReadAt) -> bool:
    """The index includes all that was committed when the read began."""
    return h.floor(to, m.number) <= m.index


Replication = AppendEntries | AppendReply | Batch
Transfer = InstallSnapshot | FirstChunk | ChunkReply | LastChunk


@fact
def is_for_another(h: History, sender: Id, to: Id, m: Replication | Transfer) -> bool:
    """A leader is not its own follower. Its own snapshot could hide a write that waits."""
    return sender != to


@fact
def owes_another(h: History, node: AsyncDisk) -> bool:
    """Likewise."""
    return node.owed_to != node.me


@fact
def value_is_applied(h: History, node: ReadIndex) -> bool:
    """The state machine has the last applied command."""
    return node.value == h.value_at(node.commit_index)


# -------------------------------------------------------------------------------------- LeaseReads
@fact
def clock_runs(h: History, node: LeaseReads) -> bool:
    """No clock is negative."""
    return node.now >= 0


@fact
def renewal_is_led(h: History, sender: Id, to: Id, m: Renew) -> bool:
    """Only a leader asks for a lease."""
    return h.won(sender, m.term)


@fact
def grant_is_asked_for(h: History, sender: Id, to: Id, m: Grant) -> bool:
    """A grant goes to the leader of its term."""
    return m.until <= 0 or h.won(to, m.term)


@fact
def handover_is_led(h: History, sender: Id, to: Id, m: TimeoutNow) -> bool:
    """Only a leader hands over."""
    return h.won(sender, m.term)


@fact
def takeover_follows_leader(h: History, sender: Id, to: Id, m: Takeover) -> bool:
    """The term before a takeover has had a leader."""
    return h.elected(m.request.term - 1) and request_names_log(h, sender, to, m.request)


def time_left(cluster: LeaseReadsCluster, s: Id, until: int) -> int:
    now: int = cluster.nodes[s].now
    return until - now


def leads_term(cluster: LeaseReadsCluster, s: Id, u: int) -> bool:
    return cluster.nodes[s].role == Role.LEADER and cluster.nodes[s].current_term == u


def may_lease(cluster: LeaseReadsCluster, s: Id, u: int) -> bool:
    return leads_term(cluster, s, u) and not cluster.nodes[s].has_handed_over


def is_kept(h: History, cluster: LeaseReadsCluster, grantor: Id, leader: Id, until: int) -> bool:
    """While a lease lasts, its grantor has not defected. Its promise has a margin of 10%, unless
    the term of a later leader has passed."""
    node, u = cluster.nodes[grantor], cluster.nodes[leader].current_term
    left = time_left(cluster, leader, until)
    has_margin = 10 * time_left(cluster, grantor, node.promised_until) >= 11 * left
    is_bound = has_margin or h.is_passed(u, node.current_term)
    is_loyal = u <= node.current_term and not h.has_defected(grantor, u)
    return left <= 0 or (left <= LEASE_MS and is_bound and is_loyal)


@fact
def leaders_have_started(h: History, cluster: LeaseReadsCluster) -> bool:
    """So a leader's clock runs."""
    return all(cluster.started[s] for s in Id if cluster.nodes[s].role == Role.LEADER)


@fact
def renewals_are_short(h: History, cluster: LeaseReadsCluster) -> bool:
    """A leader asks for no more than the length of a lease."""
    return all(
        not leads_term(cluster, leader, m.term) or time_left(cluster, leader, m.until) <= LEASE_MS
        for leader, _, m in cluster.sent
        if isinstance(m, Renew)
    )


@fact
def handovers_end_leases(h: History, cluster: LeaseReadsCluster) -> bool:
    """A leader gives up its lease before anybody may take over."""
    return all(
        not may_lease(cluster, leader, m.term)
        for leader, _, m in cluster.sent
        if isinstance(m, TimeoutNow)
    )


@fact
def takeovers_end_leases(h: History, cluster: LeaseReadsCluster) -> bool:
    """Likewise."""
    return all(
        not may_lease(cluster, h.leader(m.request.term - 1), m.request.term - 1)
        for _, _, m in cluster.sent
        if isinstance(m, Takeover)
    )


@fact
def grants_are_kept(h: History, cluster: LeaseReadsCluster) -> bool:
    """A grantor keeps its promise while the grant is under way."""
    return all(
        not may_lease(cluster, leader, m.term) or is_kept(h, cluster, grantor, leader, m.until)
        for grantor, leader, m in cluster.sent
        if isinstance(m, Grant)
    )


@fact
def leases_are_kept(h: History, cluster: LeaseReadsCluster) -> bool:
    """It also does once the leader counts the grant."""
    return all(
        cluster.nodes[leader].role != Role.CANDIDATE
        and (
            not may_lease(cluster, leader, cluster.nodes[leader].current_term)
            or is_kept(h, cluster, grantor, leader, until)
        )
        for leader in Id
        for grantor, until in cluster.nodes[leader].granted.items()
        if on(grantor in cluster.nodes[leader].granted)
    )
