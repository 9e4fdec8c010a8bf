"""Log replication and commit (5.3, 5.4.2).

**Book** ``docs/book/04_replication.md`` and ``docs/book/05_commit.md``. **Proof**
``proofs/impl/raft.py``, above all ``log_backed`` and ``chosen_own``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ..core import Deliver, NodeId, ProtocolError, Send
from .check_quorum import contact, heard
from .log import Entry, Index, Term
from .messages import AppendEntries, AppendReply, Message, Refused
from .progress import Flow, Progress, after_loss, probing, room_in, succeeded
from .requests import Accepted, Propose, Reason, Unreachable
from .server import (
    Effects,
    Role,
    Server,
    append,
    append_own,
    progress_at,
    reached_by_quorum,
    rejected,
    with_progress,
)
from .snapshots import _renew_allowance, chunks, lacking
from .terms import adopt

__all__ = [
    "broadcast",
    "on_append_entries",
    "on_append_reply",
    "propose",
    "replicate",
    "unreachable",
]

NO_MESSAGES: tuple[Message, ...] = ()

Batch = tuple[Index, tuple[Entry, ...]]
"""The entries of one message, after the index before them."""


# ---------------------------------------------------------------------------------- leaders
def propose(s: Server, asked: Propose) -> tuple[Server, Effects]:
    """Append a command to the leader's log, and send it to the others (5.3)."""
    if s.role is not Role.LEADER:
        return s, rejected(s, asked, Reason.NO_LEADER)
    if s.transfer is not None:
        return s, rejected(s, asked, Reason.TRANSFER)
    last = s.log.last_index
    if 0 < s.config.most_uncommitted <= last - s.commit:
        return s, rejected(s, asked, Reason.BUSY)
    s = append_own(s, Entry(s.term, asked.command))
    alone = len(s.configuration.voters) == 1  # otherwise appending commits nothing
    s, sent = replicate(s) if alone else broadcast(s, anyway=False)
    return s, (*sent, Deliver(Accepted(last + 1, s.term)))


def replicate(s: Server) -> tuple[Server, Effects]:
    """Send each follower the entries that it lacks, as far as flow control allows. In a cluster of
    one, a stored entry is committed at once."""
    return broadcast(advance_commit(s), anyway=False)


def broadcast(s: Server, anyway: bool, repeats: bool = True) -> tuple[Server, Effects]:
    """Send each follower the entries that it lacks. With ``anyway``, send a heartbeat if there are
    none, so that all hear from the leader and learn the commit index. During a snapshot transfer a
    heartbeat ``repeats`` data, which only the timer may ask for, and no commit or read."""
    plans = [
        (
            node,
            (p, NO_MESSAGES)
            if node == s.me
            else build_messages_for_follower(s, p, anyway and (repeats or p.sending is None)),
        )
        for node, p in s.progress
    ]
    sent = tuple([Send(node, m) for node, (_, messages) in plans for m in messages])
    return replace(s, progress=tuple([(node, p) for node, (p, _) in plans])), sent


def build_messages_for_follower(
    s: Server, p: Progress, anyway: bool
) -> tuple[Progress, tuple[Message, ...]]:
    """Return a follower's new progress and the messages to send to it."""
    if p.flow is Flow.SNAPSHOT or p.next <= s.log.base:
        p, parts = chunks(s, lacking(s, p), anyway)
        return p, tuple(parts)
    prev, config = p.next - 1, s.config
    if not config.window or (p.flow is Flow.PROBE and not p.paused):
        entries = next_entries(s, prev)
        return replace(p, paused=config.window > 0), (build_append_entries(s, prev, entries),)
    room = 0 if p.flow is Flow.PROBE else room_in(p, config.window)
    batches = next_batches(s, prev, room)
    if not batches:
        return p, (build_append_entries(s, prev, ()),) if anyway else ()
    ends = tuple([n + len(batch) for n, batch in batches])
    messages = tuple([build_append_entries(s, n, batch) for n, batch in batches])
    return replace(p, next=ends[-1] + 1, inflight=p.inflight + ends), messages


def next_entries(s: Server, prev: Index) -> tuple[Entry, ...]:
    """Return the entries for one message. In the proof, a contract stands for it."""
    return s.log.after(prev, s.config.most_entries, s.config.most_bytes)


def next_batches(s: Server, prev: Index, count: int) -> tuple[Batch, ...]:
    """Return the entries for some messages. In the proof, a contract stands for it."""
    return tuple(s.log.batches(prev, count, s.config.most_entries, s.config.most_bytes))


def build_append_entries(s: Server, prev: Index, entries: tuple[Entry, ...]) -> AppendEntries:
    """Build an AppendEntries with these entries, which follow index ``prev``."""
    prev_term = s.log.term_at(prev)
    return AppendEntries(s.term, prev, prev_term, entries, s.commit, s.reads.round)


def on_append_reply(s: Server, sender: NodeId, m: AppendReply) -> tuple[Server, Effects]:
    """Record how far the follower's log matches, or back off after a rejection (5.3)."""
    s = adopt(s, m.term)
    if m.term != s.term or s.role is not Role.LEADER:
        return s, ()
    here = heard(s, sender, m.round, m.counts)
    known = None if here is None else progress_at(here, sender)
    if here is None or known is None:
        return s, ()
    s = here
    new = progress_after_append_reply(s, known, m)
    if new == known:
        return s, ()
    before = s.commit
    s = with_progress(s, sender, new)
    if new.match > before:
        s = advance_commit(s)
    if s.commit > before:
        return broadcast(s, anyway=True, repeats=False)
    if new.match == s.log.last_index:
        return s, ()
    supplied, messages = build_messages_for_follower(s, new, anyway=False)
    return with_progress(s, sender, supplied), tuple([Send(sender, x) for x in messages])


def progress_after_append_reply(s: Server, p: Progress, m: AppendReply) -> Progress:
    """Return a follower's progress after its reply."""
    if m.success:
        if p.flow is Flow.SNAPSHOT:
            p = _renew_allowance(s, p, m.match)
        if s.config.window or p.flow is Flow.SNAPSHOT:
            return succeeded(p, m.match, s.log.base)
        match = max(p.match, m.match)
        return replace(p, next=match + 1, match=match)
    if p.flow is Flow.SNAPSHOT:
        return p
    if p.flow is Flow.REPLICATE:
        stale = m.refused is not None and m.refused.prev_index <= p.match
        return p if stale else probing(after_loss(p, s.config.window), p.match + 1)
    earlier = probing(p, next_index_after_rejection(s, p, m.refused))
    if p.paused and s.log.base < earlier.next == p.next:
        return p  # a stale rejection: the probe that it asks for is in flight
    if m.refused is not None and p.next <= m.refused.prev_index < s.reads.first - 1:
        return p  # without a window too, a probe for each stale rejection would multiply them
    return earlier


def next_index_after_rejection(s: Server, p: Progress, refused: Refused | None) -> Index:
    """Return the index to try after a rejection: one entry back, or as far as its hint shows. The
    caller never goes below the match index, because the rejection may be stale."""
    if refused is None:
        return p.next - 1
    if refused.prev_index != p.next - 1:
        return p.next  # a stale rejection
    return backtrack(s, min(refused.hint_index, p.next - 2), refused.hint_term) + 1


def backtrack(s: Server, n: Index, term: Term) -> Index:
    """Return the last index at which this log may match one that has this term at index n. In the
    proof, a contract stands for it."""
    return s.log.last_up_to(n, term)


def unreachable(s: Server, asked: Unreachable) -> tuple[Server, Effects]:
    """Return to probing, because the messages in flight to this server are lost."""
    p = progress_at(s, asked.node)
    if s.role is not Role.LEADER or p is None or p.flow is not Flow.REPLICATE:
        return s, ()
    return with_progress(s, asked.node, replace(probing(p, p.match + 1), paused=True)), ()


def advance_commit(s: Server) -> Server:
    """Commit an entry of the leader's own term, and all before it, once a quorum stores it (5.3,
    5.4.2)."""
    stored = reached_by_quorum(s, {n: stored_by(s, n) for n in s.configuration.electorate})
    if stored <= s.commit or s.log.term_at(stored) != s.term:
        return s
    return replace(s, commit=stored)


def stored_by(s: Server, node: NodeId) -> Index:
    """Return how much of the leader's log a server is known to store."""
    if node == s.me:
        return s.log.last_index
    p = progress_at(s, node)
    return p.match if p is not None and p.counts else 0


# -------------------------------------------------------------------------------- followers
def on_append_entries(s: Server, sender: NodeId, m: AppendEntries) -> tuple[Server, Effects]:
    """AppendEntries RPC, rules 1 to 5."""
    s = adopt(s, m.term)
    if m.term < s.term:
        return s, (Send(sender, AppendReply(s.term, success=False, match=0)),)
    s, waits = contact(s, sender)
    log = s.log
    if not log.holds(m.prev_index, m.prev_term):
        refused: Refused | None = None
        if s.config.backtrack:
            hint = backtrack(s, m.prev_index, m.prev_term)
            refused = Refused(m.prev_index, hint, log.term_at(hint))
        reply = AppendReply(s.term, False, 0, refused, m.round, s.counts)
        return s, (*waits, Send(sender, reply))
    conflict = log.first_conflict(m.prev_index, m.entries)
    if conflict is not None:
        if conflict <= s.commit:
            raise ProtocolError(f"server {sender} replaces entry {conflict}, which is committed")
        s = append(s, conflict - 1, m.entries[conflict - m.prev_index - 1 :])
    match = m.prev_index + len(m.entries)
    commit = min(m.commit, match)
    if commit > s.commit:
        s = replace(s, commit=commit)
    reply = AppendReply(s.term, True, match, None, m.round, s.counts)
    return s, (*waits, Send(sender, reply))
