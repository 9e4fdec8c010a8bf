"""One step of a Raft server.

**Source** D. Ongaro and J. Ousterhout, "In Search of an Understandable Consensus Algorithm" (USENIX
ATC 2014), Figure 2, whose rules are cited by their numbers, and sections 6 to 8; D. Ongaro,
"Consensus: Bridging Theory and Practice" (PhD thesis, Stanford, 2014), where it says more. The
specifications are in ``spec/raft``.

A handler updates the state and returns the messages to send. What must be persisted is derived by
comparing the states before and after the step. The resulting record precedes all messages, so a
handler cannot forget it. The entries to apply and the reads to answer are derived in the same way,
and come last.

The proof reads this package. Where a contract or a sort stands for a definition, the prover reads
that instead, and a comparison tests that the two agree.

**Book** ``docs/book/02_step.md``. **Proof** ``proofs/impl/raft.py``, above all ``step_composed``
and ``stored``.
"""

from __future__ import annotations

from typing import assert_never

from msgspec.structs import replace

from ..core import Deliver, NodeId, Persist, Receive, TimerExpired
from .check_quorum import quorum_timeout
from .elections import on_request_vote, on_vote_reply
from .log import Entry, Index, changed_after
from .membership import change_membership, follow_up, tell_if_removed
from .messages import (
    AppendEntries,
    AppendReply,
    InstallSnapshot,
    Message,
    PreVote,
    PreVoteReply,
    RequestVote,
    SnapshotReply,
    TimeoutNow,
    VoteReply,
)
from .pre_vote import on_pre_vote, on_pre_vote_reply
from .reads import confirm, heartbeat_round, read, settle
from .records import Record, Snapshot
from .replication import broadcast, on_append_entries, on_append_reply, propose, unreachable
from .requests import (
    Applied,
    ChangeMembership,
    Compact,
    ForgetLeader,
    Propose,
    Read,
    Reason,
    Rejected,
    Restored,
    Transfer,
    Unreachable,
)
from .server import (
    NO_READS,
    Effects,
    Input,
    Role,
    Server,
    Timer,
    election_timer,
    heartbeat_timer,
)
from .snapshots import compact, on_install_snapshot, on_snapshot_reply
from .timeout import election_timeout, forget_leader
from .transfer import hand_over, on_timeout_now, transfer, transfer_timeout

__all__ = ["step"]


def step(s: Server, given: Input) -> tuple[Server, Effects]:
    """Handle one input. The effects are ordered: persist, then send, then deliver to the host.

    **Errors** ProtocolError if a peer sends what no correct peer can send.
    """
    after, effects = handle_input(s, given)
    if after.role is Role.LEADER:
        after, more = advance_membership_transfer_and_reads(s, after)
        effects += more
    after, record, more, entries, reads = finish_step(s, after)
    return after, (*record, *effects, *more, *entries, *reads)


def finish_step(s: Server, after: Server) -> tuple[Server, Effects, Effects, Effects, Effects]:
    """Return the final state, the step's record, what follows from losing leadership, the entries
    to apply, and the reads to answer."""
    more: Effects = ()
    reads: Effects = ()
    if s.role is Role.LEADER and after.role is not Role.LEADER:
        after, more = clean_up_after_step_down(after)
    elif after.reads.pending:
        after, reads = settle(after)
    return after, build_persist_effects(s, after), more, deliver_committed(s, after), reads


def handle_input(s: Server, given: Input) -> tuple[Server, Effects]:
    match given:
        case Receive():
            return handle_message(s, given.sender, given.message)
        case Propose():
            return propose(s, given)
        case TimerExpired(timer, now):
            return handle_timer(s, timer, now)
        case Read():
            return read(s, given)
        case ChangeMembership():
            return change_membership(s, given)
        case Transfer():
            return transfer(s, given)
        case Compact():
            return compact(s, given)
        case Unreachable():
            return unreachable(s, given)
        case ForgetLeader():
            return forget_leader(s, given)
        case _:
            assert_never(given)


def handle_message(s: Server, sender: NodeId, m: Message) -> tuple[Server, Effects]:
    match m:
        case AppendEntries():
            return on_append_entries(s, sender, m)
        case AppendReply():
            return on_append_reply(s, sender, m)
        case RequestVote():
            return tell_if_removed(s, sender, on_request_vote(s, sender, m))
        case VoteReply():
            return on_vote_reply(s, sender, m)
        case PreVote():
            return tell_if_removed(s, sender, on_pre_vote(s, sender, m))
        case PreVoteReply():
            return on_pre_vote_reply(s, sender, m)
        case TimeoutNow():
            return on_timeout_now(s, sender, m)
        case InstallSnapshot():
            return on_install_snapshot(s, sender, m)
        case SnapshotReply():
            return on_snapshot_reply(s, sender, m)
        case _:
            assert_never(m)


def handle_timer(s: Server, timer: Timer, now: int) -> tuple[Server, Effects]:
    match timer:
        case Timer.ELECTION:
            return election_timeout(s)
        case Timer.HEARTBEAT:
            return on_heartbeat_timeout(s, now)
        case Timer.QUORUM:
            return quorum_timeout(s)
        case Timer.TRANSFER:
            return transfer_timeout(s)
        case _:
            assert_never(timer)


def on_heartbeat_timeout(s: Server, now: int) -> tuple[Server, Effects]:
    """Send heartbeats, even when idle, to prevent elections (5.2). Lost entries are resent."""
    if s.role is not Role.LEADER:
        return s, ()  # an old timer
    s, sent = broadcast(heartbeat_round(s, now), anyway=True)
    return s, (heartbeat_timer(s), *sent)


# ------------------------------------------------------------------------- what follows a step
def advance_membership_transfer_and_reads(before: Server, s: Server) -> tuple[Server, Effects]:
    """Do what follows for a leader from the followers' progress. That may advance the commit index
    again: in a cluster of one, a configuration is committed as soon as it is appended."""
    effects: Effects = ()
    if before.role is not Role.LEADER or s.commit > before.commit:
        commit = s.commit
        s, effects = follow_up(s)
        if s.commit > commit and s.role is Role.LEADER:
            s, more = follow_up(s)
            effects += more
    if s.transfer is not None:
        s, more = continue_transfer(before, s)
        effects += more
    if s.reads.round > s.reads.confirmed and s.role is Role.LEADER:
        begun = s.reads.round
        s, more = confirm(s)
        effects += more
        if s.reads.round > begun and s.role is Role.LEADER:
            s, more = confirm(s)  # a cluster of one confirms the next round at once
            effects += more
    return s, effects


def continue_transfer(before: Server, s: Server) -> tuple[Server, Effects]:
    return s, hand_over(before, s)


def clean_up_after_step_down(s: Server) -> tuple[Server, Effects]:
    """After losing leadership, reject the pending reads and start the election timer."""
    told = tuple(
        Deliver(Rejected(Read(p.name), Reason.NO_LEADER, s.leader)) for p in s.reads.pending
    )
    s = replace(s, reads=NO_READS, transfer=None)
    return s, (election_timer(s), *told)


def build_persist_effects(before: Server, after: Server) -> Effects:
    """Return one record with the step's changes to the state that must survive a crash."""
    old, log = before.log, after.log
    snapshot: Snapshot | None = None
    base = 0
    behind: Index | None = None
    entries: tuple[Entry, ...] = ()
    if before.snapshot_index != after.snapshot_index:  # it determines the remaining log
        snapshot, base = after.snapshot, log.base
    elif (n := changed_after(old, log)) is not None:
        behind, entries = n, tuple(log.between(n, log.last_index))
    elif before.term == after.term and before.voted_for == after.voted_for:
        return ()
    record = Record(after.term, after.voted_for, behind, entries, snapshot, base, after.counts)
    return (Persist(record),)


def deliver_committed(before: Server, after: Server) -> Effects:
    """Deliver the newly committed entries in order."""
    if before.commit == after.commit:
        return ()
    first = before.commit
    restored: Effects = ()
    snapshot = after.snapshot
    if snapshot is not None and snapshot.index > first:
        restored = (Deliver(Restored(snapshot)),)
        first = snapshot.index
    return restored + tuple(
        [
            Deliver(Applied(n, entry))
            for n, entry in enumerate(after.log.between(first, after.commit), first + 1)
        ]
    )
