"""Log compaction, and snapshots sent in chunks (7; thesis, chapter 5).

**Book** ``docs/book/09_snapshots.md``. **Proof** ``proofs/impl/raft.py``, above all
``snapshots_true``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ..core import NodeId, Send
from .check_quorum import contact, heard
from .configuration import Configuration
from .log import Data, Index
from .messages import AppendReply, InstallSnapshot, Message, SnapshotReply
from .placed import Placed, latest_up_to, rebased
from .progress import Flow, Progress, Sending
from .records import Snapshot, compact_log
from .requests import Compact
from .server import Effects, Incoming, Role, Server, progress_at, with_progress
from .terms import adopt

__all__ = ["chunks", "compact", "lacking", "on_install_snapshot", "on_snapshot_reply"]


def compact(s: Server, given: Compact) -> tuple[Server, Effects]:
    """Discard the log entries that a snapshot covers (7). The last few are kept, so that a slightly
    lagging follower can still be sent entries. So are those that follow a snapshot in transit:
    otherwise a slow follower would need one snapshot after another."""
    index = given.index
    if not s.snapshot_index < index <= s.commit:
        return s, ()
    snapshot = Snapshot(index, s.log.term_at(index), configuration_at(s, index), given.data)
    needed = min((_resumes_after(p) for _, p in s.progress if _is_awaited(s, p)), default=index)
    base = min(needed, index - s.config.keep_entries) if given.keeps_entries else index
    return apply_snapshot_to_log(s, snapshot, base), ()


def _resumes_after(p: Progress) -> Index:
    """Return the index after which a follower will need entries."""
    return p.match if p.sending is None else p.sending.snapshot.index


def _is_awaited(s: Server, p: Progress) -> bool:
    """Whether a leader keeps its log for a follower that is catching up from a snapshot."""
    n = _resumes_after(p)
    return s.role is Role.LEADER and n >= s.log.base and 0 <= s.snapshot_index - n < p.allowance


def _renew_allowance(s: Server, p: Progress, index: Index) -> Progress:
    """Let the backlog double after progress with the snapshot at this index. So a slow follower is
    awaited, but the log stays bounded if it fails, or cannot keep up."""
    return replace(p, allowance=2 * (s.log.last_index - index) + 1)


def apply_snapshot_to_log(s: Server, snapshot: Snapshot, base: int) -> Server:
    """Install a snapshot, and keep the log from ``base`` on if it agrees with the snapshot."""
    log = compact_log(s.log, snapshot, base)
    first = Placed(snapshot.index, snapshot.configuration)
    configurations = rebased(s.configurations, first, log.last_index)
    return replace(s, snapshot=snapshot, log=log, configurations=configurations)


def configuration_at(s: Server, n: Index) -> Configuration:
    return latest_up_to(s.configurations, n).configuration


# --------------------------------------------------------------------------------- leaders
def lacking(s: Server, p: Progress) -> Progress:
    """Return the progress of a follower that needs a snapshot. A transfer in progress continues
    even if a later snapshot exists, as long as the log still has the entries after it."""
    if p.flow is Flow.SNAPSHOT and p.sending is not None:
        if p.sending.snapshot.index >= s.log.base:
            return p
    if s.snapshot is None:
        raise AssertionError("a log begins where a snapshot ends")
    return replace(p, flow=Flow.SNAPSHOT, paused=False, inflight=(), sending=Sending(s.snapshot))


def chunks(s: Server, p: Progress, anyway: bool) -> tuple[Progress, list[Message]]:
    """Build as many chunks as the window allows. With ``anyway``, build one message in any
    case, whose reply shows whether a chunk was lost."""
    sending = p.sending
    if sending is None:
        raise AssertionError("no snapshot is being sent")
    x = sending.snapshot
    parts, sent = next_chunks(s, sending, anyway, p.paused)
    messages: list[Message] = [
        InstallSnapshot(
            s.term, x.index, x.term, x.configuration, size_of(x.data), at, data, s.reads.round
        )
        for at, data in parts
    ]
    return replace(p, paused=True, sending=replace(sending, sent=sent)), messages


def size_of(data: Data) -> int:
    """In the proof, a contract stands for it."""
    return len(data)


PROBE_BYTES = 32
"""How much of a chunk a heartbeat repeats: less than the other fields of its message take."""


def next_chunks(
    s: Server, sending: Sending, anyway: bool, paused: bool
) -> tuple[tuple[tuple[int, Data], ...], int]:
    """Return the chunks to send, with their offsets, and how many bytes have then been sent. In the
    proof, a contract stands for it.

    A chunk that is not acknowledged may be lost, or only slow. So a heartbeat (``anyway``) repeats
    just its first bytes. They arrive after the chunk, and normally add nothing. If a new
    reply (not ``paused``) ends inside a chunk, the rest of it was lost. That is sent again, with
    the first bytes of the next chunk, which test that one in the same way.
    """
    data, most = sending.snapshot.data, s.config.chunk_bytes
    arrived, sent = sending.arrived, sending.sent
    if not data:
        return ((0, data),) if anyway or not paused else (), sent
    first = arrived - arrived % most  # where the first incomplete chunk begins
    if anyway and arrived < sent:
        return ((arrived, data[arrived : min(sent, first + most, arrived + PROBE_BYTES)]),), sent
    parts: list[tuple[int, Data]] = []
    if not paused and first < arrived < sent:
        parts.append((arrived, data[arrived : min(sent, first + most + PROBE_BYTES)]))
    limit = min(len(data), first + most * (1 if anyway else max(1, s.config.window)))
    while sent < limit:
        end = min(limit, sent - sent % most + most)
        parts.append((sent, data[sent:end]))
        sent = end
    return tuple(parts), sent


def on_snapshot_reply(s: Server, sender: NodeId, m: SnapshotReply) -> tuple[Server, Effects]:
    """Continue after the acknowledged bytes. If they are fewer than before, the reply is stale
    or the follower has lost data. The transfer starts again only if it has nothing left."""
    s = adopt(s, m.term)
    if m.term != s.term or s.role is not Role.LEADER:
        return s, ()
    here = heard(s, sender, m.round, m.counts)
    p = None if here is None else progress_at(here, sender)
    if here is None or p is None:
        return s, ()
    if (m.last_index, m.received) > p.furthest:
        p = replace(_renew_allowance(s, p, m.last_index), furthest=(m.last_index, m.received))
    s, sending = with_progress(here, sender, p), p.sending
    if sending is None or sending.snapshot.index != m.last_index:
        return s, ()
    if m.received == sending.arrived:
        return s, ()
    if m.received == 0:  # it has crashed, and may do so for ever, so this transfer is not extended
        p = replace(p, furthest=(m.last_index, size_of(sending.snapshot.data)))
    is_stale = m.received < sending.arrived
    sent = max(sending.sent, m.received) if m.received > 0 else 0
    sending = replace(sending, arrived=m.received, sent=sent)
    p, messages = chunks(s, replace(p, paused=is_stale, sending=sending), anyway=False)
    return with_progress(s, sender, p), tuple([Send(sender, x) for x in messages])


# ------------------------------------------------------------------------------- followers
def on_install_snapshot(s: Server, sender: NodeId, m: InstallSnapshot) -> tuple[Server, Effects]:
    """InstallSnapshot RPC. Chunks may arrive out of order and repeatedly. Chunks from another
    leader belong to another snapshot, even if it ends at the same entry."""
    s = adopt(s, m.term)
    if m.term < s.term:
        return s, (Send(sender, SnapshotReply(s.term, m.last_index, 0)),)
    s, waits = contact(s, sender)
    if m.last_index <= s.commit:  # nothing new; our committed entries match the leader's
        reply = AppendReply(s.term, True, s.commit, None, m.round, s.counts)
        return s, (*waits, Send(sender, reply))
    incoming = s.incoming
    if incoming is None or (incoming.term, incoming.last_index) != (m.term, m.last_index):
        incoming = Incoming(m.term, m.last_index)
    incoming = add_snapshot_chunk(incoming, m.offset, m.data)
    if incoming.received < m.size:
        partial = SnapshotReply(s.term, m.last_index, incoming.received, m.round, s.counts)
        return replace(s, incoming=incoming), (*waits, Send(sender, partial))
    snapshot = Snapshot(m.last_index, m.last_term, m.configuration, join_chunks(incoming))
    s = apply_snapshot_to_log(
        replace(s, incoming=None, commit=m.last_index), snapshot, m.last_index
    )
    reply = AppendReply(s.term, True, m.last_index, None, m.round, s.counts)
    return s, (*waits, Send(sender, reply))


MOST_AHEAD = 64
"""The most out-of-order chunks that are kept."""


def join_chunks(incoming: Incoming) -> Data:
    """In the proof, a contract stands for it."""
    return b"".join(incoming.parts)


def add_snapshot_chunk(x: Incoming, offset: int, data: Data) -> Incoming:
    """Add a chunk to a partly received snapshot. In the proof, a contract stands for it."""
    if offset > x.received:
        if len(x.ahead) >= MOST_AHEAD or (offset, data) in x.ahead:
            return x
        return replace(x, ahead=tuple(sorted((*x.ahead, (offset, data)), key=lambda c: c[0])))
    have, parts = x.received, list(x.parts)
    for at, more in ((offset, data), *x.ahead):
        if at <= have < at + len(more):
            parts.append(more[have - at :])
            have = at + len(more)
    ahead = tuple([(at, more) for at, more in x.ahead if at > have])
    return replace(x, received=have, parts=tuple(parts), ahead=ahead)
