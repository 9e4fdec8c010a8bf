"""Linearizable reads without a log entry: ReadIndex and leases (thesis, 6.4).

A leader knows the commit index once it has committed an entry of its own term. To confirm that it
was still the leader when a read arrived, it needs later replies from a quorum. Each such
confirmation is a *round*, whose number its messages carry. With a lease it instead knows that
nobody else can be elected for some time, because a quorum has heard from it and waits (6.4.1).

**Book** ``docs/book/11_reads.md``. **Proof** ``proofs/impl/raft.py``, above all ``stale_blocked``
and ``lease_exclusive``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ..core import Deliver, NodeId
from .replication import broadcast
from .requests import Read, ReadReady, Reason
from .server import Effects, Pending, Reads, Role, Server, progress_at, reached_by_quorum, rejected

__all__ = ["confirm", "heartbeat_round", "read", "settle"]


def read(s: Server, asked: Read) -> tuple[Server, Effects]:
    """Accept a read (6.4, steps 1 to 3). Reads that arrive during a round share the next one."""
    if s.role is not Role.LEADER:
        return s, rejected(s, asked, Reason.NO_LEADER)
    reads = s.reads
    index = max(s.commit, reads.first)
    if asked.may_use_lease and has_valid_lease(s, asked.now):
        return add_pending_read(s, Pending(asked.name, index, reads.confirmed)), ()
    s = add_pending_read(s, Pending(asked.name, index, reads.round + 1))
    if reads.confirmed < reads.round:
        return s, ()
    return broadcast(begin_confirmation_round(s, asked.now), anyway=True, repeats=False)


def add_pending_read(s: Server, new: Pending) -> Server:
    return replace(s, reads=replace(s.reads, pending=(*s.reads.pending, new)))


def begin_confirmation_round(s: Server, now: int | None) -> Server:
    """Begin a confirmation round. If ``now`` is given, the round may establish a lease."""
    reads, ticks = s.reads, s.config.lease_ticks
    begun = reads.begun
    if ticks and now is not None and not reads.handed_over:
        expired = max((i + 1 for i in range(len(begun)) if now - begun[i][1] >= ticks), default=0)
        begun = (*begun[expired:], (reads.round + 1, now))
    return replace(s, reads=replace(reads, round=reads.round + 1, begun=begun))


def heartbeat_round(s: Server, now: int) -> Server:
    """Begin a round with a heartbeat, if a read waits for one or leases are enabled."""
    reads = s.reads
    if s.config.lease_ticks or any(p.round > reads.round for p in reads.pending):
        return begin_confirmation_round(s, now)
    return s


def has_valid_lease(s: Server, now: int) -> bool:
    """Whether no other leader can have been elected yet (6.4.1). An entry of the current term must
    be committed, or the commit index could be incomplete."""
    reads = s.reads
    return (
        reads.lease is not None
        and 0 <= now - reads.lease < s.config.lease_ticks
        and s.commit >= reads.first
    )


def confirm(s: Server) -> tuple[Server, Effects]:
    """Find the last round that a quorum acknowledged, and begin the next if reads wait (6.4, step
    3)."""
    reads = s.reads
    if reads.confirmed == reads.round:
        return s, ()
    confirmed = reached_by_quorum(s, {n: round_of(s, n) for n in s.configuration.electorate})
    if confirmed <= reads.confirmed:
        return s, ()
    begun = reads.begun
    done = max((i + 1 for i in range(len(begun)) if begun[i][0] <= confirmed), default=0)
    lease = begun[done - 1][1] if done else reads.lease
    s = replace(s, reads=replace(reads, confirmed=confirmed, lease=lease, begun=begun[done:]))
    if confirmed == reads.round and any(p.round > confirmed for p in reads.pending):
        return broadcast(begin_confirmation_round(s, None), anyway=True, repeats=False)
    return s, ()


def round_of(s: Server, node: NodeId) -> int:
    """Return the latest round that a server is known to have acknowledged."""
    if node == s.me:
        return s.reads.round
    p = progress_at(s, node)
    return p.round if p is not None and p.counts else 0


def settle(s: Server) -> tuple[Server, Effects]:
    """Release the reads that can be answered (6.4, steps 2 and 4). Everything committed when they
    arrived is delivered to the state machine first."""
    reads = s.reads
    if not any(is_ready(s, p) for p in reads.pending):
        return s, ()
    told = tuple([Deliver(ReadReady(p.name, p.index)) for p in reads.pending if is_ready(s, p)])
    return replace(s, reads=replace(reads, pending=still_pending(s))), told


def is_ready(s: Server, p: Pending) -> bool:
    return p.round <= s.reads.confirmed and p.index <= s.commit


def still_pending(s: Server) -> tuple[Pending, ...]:
    """In the proof, a contract stands for it."""
    return tuple([p for p in s.reads.pending if not is_ready(s, p)])


def revoke_lease(reads: Reads) -> Reads:
    """Revoke the lease for the rest of the term when a leadership transfer starts, because the
    successor's voters ignore leader stickiness (6.4.1)."""
    return replace(reads, lease=None, begun=(), handed_over=True)
