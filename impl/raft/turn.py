"""What a host may send, apply and answer while some of its records are not synced.

The contract of :mod:`..core` is that a step's record is synced before its other effects. A host
that keeps it to the letter waits for the disk in every step. Ours take many steps in a *turn*, sync
their records together (group commit), and meanwhile do what these rules allow. A crash may lose any
suffix of the unsynced records.

A host keeps one :class:`Turn` beside each core. It calls :func:`with_record` for each ``Persist``,
:func:`begin_sync` when it gives all records so far to the disk, and :func:`end_sync` when they are
synced. A message that :func:`may_send` holds back leaves after the sync of its step.

**Source** D. Ongaro's thesis, 10.2.1 (a leader sends entries while it stores them) and 6.4 (reads
on followers).

**Book** ``docs/book/08_recovery.md``. **Proof** ``proofs/impl/raft.py``, above all
``crash_is_a_restart``.
"""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from .log import Index, Term
from .records import Record
from .server import Role, Server

__all__ = [
    "LogPosition",
    "Turn",
    "begin_sync",
    "committed_position",
    "end_sync",
    "may_answer",
    "may_apply",
    "may_send",
    "started",
    "with_announcement",
    "with_hint",
    "with_question",
    "with_record",
]


class LogPosition(Struct, frozen=True, array_like=True):
    """A term and a log index."""

    term: Term = 0
    index: Index = 0


class Unsynced(Struct, frozen=True):
    """A summary of consecutive records, which a crash may lose."""

    intact: Index
    """The log had the entries up to here before these records, and none of them changes one."""
    only_appends: bool = True
    """Whether each only adds entries of the current term to the end of the log."""


class Turn(Struct, frozen=True):
    """What a host knows about the disk of one core."""

    stable: Server
    """The core as it was when the last finished sync began."""
    unsynced: Unsynced
    """The records since ``stable``."""
    syncing: Server | None
    """The core as it was when the running sync began."""
    waiting: Unsynced
    """The records since the last sync began. They wait for the next one."""
    announced: Index
    """The highest commit index that another server has sent."""
    replayed: LogPosition
    """The last entry that a hint from before the restart shows to be committed."""
    question: int
    """The name of the last request for a read index."""


def started(s: Server, origin: int) -> Turn:
    """Begin with a core that was just recovered. No earlier start may have used the numbers after
    ``origin`` as names of questions."""
    nothing = Unsynced(s.log.last_index)
    return Turn(s, nothing, None, nothing, 0, LogPosition(), origin)


# ------------------------------------------------------------------------------------- syncs
def with_record(t: Turn, before: Server, record: Record) -> Turn:
    """Note the record of a step that began in the state ``before``."""
    appends = (
        record.snapshot is None
        and record.term == before.term
        and record.voted_for == before.voted_for
        and record.counts == before.counts
        and record.behind == before.log.last_index
        and len(record.entries) > 0
        and record.entries[0].term == record.term
    )
    return replace(
        t,
        unsynced=extended(t.unsynced, record, appends),
        waiting=extended(t.waiting, record, appends),
    )


def extended(u: Unsynced, record: Record, appends: bool) -> Unsynced:
    if record.snapshot is not None:  # it may replace the whole log
        return Unsynced(0, False)
    intact = u.intact if record.behind is None else min(u.intact, record.behind)
    return Unsynced(intact, u.only_appends and appends)


def begin_sync(t: Turn, s: Server) -> Turn:
    """Note that all records up to the state ``s`` go to the disk now."""
    assert t.syncing is None, "a sync begins before the last one has ended"
    return replace(t, syncing=s, waiting=Unsynced(s.log.last_index))


def end_sync(t: Turn) -> Turn:
    """Note that the records from before :func:`begin_sync` are synced."""
    s = t.syncing
    assert s is not None, "a sync ends that has not begun"
    return replace(t, stable=s, unsynced=t.waiting, syncing=None)


# ----------------------------------------------------------------------------------- sending
def may_send(t: Turn, s: Server) -> bool:
    """Whether others may see the steps up to the current state ``s``, although they are not synced.

    A leader may send entries while it stores them. If it loses them, it has only failed to store
    what it never counted as committed. Any other record must be synced first, also a compaction.
    """
    u = t.unsynced
    if not u.only_appends:
        return False
    return s.log.last_index == u.intact or (s.role is Role.LEADER and s.commit <= u.intact)


# ---------------------------------------------------------------------------------- applying
def with_announcement(t: Turn, commit: Index) -> Turn:
    """Note the commit index in an AppendEntries. Its sender cannot undo the step that sent it."""
    return replace(t, announced=commit) if commit > t.announced else t


def may_apply(t: Turn, s: Server, index: Index) -> bool:
    """Whether an entry or a snapshot that the core has delivered may reach the state machine.

    It must be on this disk, and committed by a step that no crash can undo.
    """
    if index > t.unsynced.intact:
        return False
    return index <= t.announced or index <= t.stable.commit or may_send(t, s)


def committed_position(t: Turn) -> LogPosition:
    """Return the last entry that is on this disk and known to be committed. That stays true, so a
    host may keep it as a hint for :func:`with_hint`, in a file that it never syncs."""
    commit = t.stable.commit
    if commit < t.replayed.index:
        return t.replayed
    return LogPosition(t.stable.log.term_at(commit), commit)


def with_hint(t: Turn, s: Server, hint: LogPosition) -> Turn:
    """Note an entry that was committed before the restart. The log may be applied up to
    ``replayed`` then: by Log Matching, a log with that entry has the committed ones before it."""
    is_new = committed_position(t).index < hint.index <= t.unsynced.intact
    is_held = s.log.base <= hint.index and s.log.holds(hint.index, hint.term)
    return replace(t, replayed=hint) if is_new and is_held else t


# --------------------------------------------------------------------------------- answering
def with_question(t: Turn) -> Turn:
    """Name a request for a read index, for all reads that have arrived. A late reply to an earlier
    request, which could miss a write that they must see, has another name."""
    return replace(t, question=t.question + 1)


def may_answer(read_index: Index, applied: Index) -> bool:
    """Whether the reads of a question may be answered, once the leader has replied to it."""
    return read_index <= applied
