"""A write-ahead log with snapshots: the durable state of one core, as records in the order in which
they were persisted.

What a record means is the core's affair: it says what a state is after it (``written``). A store
gives back the last snapshot of such a state and the records since. So term, vote and a change of
the log that belong together are one record, and no crash comes between them; and truncating the log
of Raft is a record, too, not a change of what was written before.

**Files** of the directory:

- ``NUMBER.log``, a segment: a frame that says which record comes first, then a frame for each group
  of records that was committed together. A segment is never written to again once the next exists.
  The last one may end in zeros (``reserving``), which recovery takes for a group that is torn.
- ``NUMBER.snapshot``: the state after the record of this number. It is written under another name,
  synced, and renamed; what it replaces is removed after that.
- ``synced``: up to which record the log is known to be synced, in two slots by turns. It is written
  after each sync, and is not synced itself: it comes too late at worst.
- ``identity``: whose store this is, written last when a store is made. Where it is missing there is
  no store, and a server that once had one is not taken for a new one (a server that forgot its vote
  may vote twice).

Nothing else in the directory is looked at or changed (:mod:`.names`).

**Whose it is** ``identity`` (bytes) says what is stored: opened with others, the store is refused.
``owner`` (:class:`~.owner.Owner`) says for whom: a server of a cluster. ``create`` and ``open``
take one, here and in :class:`~.kept.Kept`::

    kept = Kept.create(form, files, b"raft, s1 of 3", owner=Owner("s1", "blue"))
    kept = Kept.open(form, files, b"raft, s1 of 3", owner=Owner("s1", "red"))
    # StorageFailure: DIR belongs to server s1 of cluster blue, not to server s1 of cluster red

:func:`~.owner.new_cluster` draws a name. With ``Owner("s1")`` the cluster may be any, and
``kept.store.owner.cluster`` says which it is, or None; ``kept.store.belongs_to(cluster)`` stores it
when it is heard of. A store that was made without an owner, as by earlier versions, takes on the
first that it is opened with.

**A server that cannot be started** calls ``discard`` instead of ``close``: what ``create`` has made
is gone then, directories too, and a store in which there is anything is only closed.

**Recovery** A frame that is not whole is either *torn*, because power failed while it was written,
or *damaged*. Only what was never synced can be torn, and no record in it was acknowledged: it is
cut off. Everything else is :class:`Damaged`, and refused. A group is known to have been synced if a
later one exists, in this segment or as a later segment, because a group is written only when the
one before is synced; or if ``synced`` says so. What no log on one disk can tell from a torn group
is a damaged last one, when power also failed before ``synced`` reached the disk, which takes
seconds (R. Alagappan and others, "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018).

**What is read in recovery may be on no disk**: a sync may have failed before, or the system may
have failed to write what was never synced; then it is in memory only, and counts as stored, so that
another sync does nothing (:mod:`.file_systems`). Only the last segment can hold such bytes, for a
next
one is not begun unless all syncs before it succeeded. So that segment is written anew, into another
file that is synced and takes its name, before anybody relies on what is in it.
"""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass, field

from .failures import Damaged, DiskFull, StorageFailure
from .files import Files
from .frames import (
    HEADER_BYTES,
    Frame,
    decode_frame_at,
    decode_records,
    encode_frame,
    encode_frame_in_pieces,
    find_frames_after,
    is_torn_write_of,
)
from .identity import (
    BLANK_SYNCED,
    read_identity,
    remove_empty_store,
    remove_unfinished_store,
    verify_owner,
    write_identity,
)
from .names import (
    GROUP,
    SEGMENT,
    SNAPSHOT,
    SYNCED,
    copy_name,
    draft_name,
    filter_segment_names,
    filter_snapshot_names,
    filter_store_names,
    may_be_store_file,
    parse_record_number,
    segment_name,
    snapshot_name,
)
from .owner import Owner

__all__ = ["Recovered", "Store"]

SEGMENT_BYTES = 16 * 1024 * 1024
"""A segment that has grown to this size is followed by another."""

RESERVE_BYTES, RESERVE_SHARE = 1 << 20, 16
"""The most zeros that are written ahead: so many, and one for so many bytes of the segment."""

PIECE_BYTES = 4 << 20
"""Of a snapshot between two syncs, so that a sync of the log never waits behind all of it."""

SLOT_BYTES = 64
"""The slots of ``synced``; a frame without records fits into one."""


@dataclass(frozen=True, slots=True)
class Recovered:
    """What was found: the snapshot, taken after the record ``number`` (None and 0 if none was), and
    the records since."""

    number: int
    snapshot: bytes | None
    records: tuple[bytes, ...]


@dataclass(slots=True)
class _Segment:
    first: int
    last: int
    end: int
    checksum: int
    reserved: int = 0

    @property
    def name(self) -> str:
        return segment_name(self.first)


@dataclass
class Store:
    """Open with :meth:`create` once, and with :meth:`open` ever after.

    **Order** ``append`` says what comes next, ``sync`` makes all of it durable at once (group
    commit). What was appended and not synced may be lost, or not.

    ``reserving``: write zeros ahead of the log. Most syncs then change neither the size of the file
    nor its blocks, and need no commit of the file system's own journal.

    **Errors** StorageFailure; the store is of no use after one.
    """

    files: Files
    segment_bytes: int = SEGMENT_BYTES
    identity: bytes = b""
    owner: Owner | None = None
    reserving: bool = False
    _new: bool = False
    _segment: _Segment = field(default_factory=lambda: _Segment(1, 0, 0, 0))
    _waiting: list[bytes] = field(default_factory=list)
    _marks: int = 0
    _failed: str | None = None

    # ---------------------------------------------------------------------------- beginning
    @classmethod
    def create(
        cls,
        files: Files,
        identity: bytes,
        segment_bytes: int = SEGMENT_BYTES,
        owner: Owner | None = None,
    ) -> Store:
        """A new, empty store for this owner, beside whatever else is in the directory. What is left
        of an attempt that was cut short is removed.

        **Errors** StorageFailure if there is a store already, or a part of one, or if somebody
        else's file has a name that the store needs. Then nothing is changed.
        """
        remove_unfinished_store(files)
        store = cls(files, segment_bytes, identity=identity, owner=owner)
        store._new = True
        try:
            store._begin_segment(1, 0)
            files.create("synced")
            files.append("synced", BLANK_SYNCED)
            files.sync("synced")
            write_identity(files, identity, owner)
        except (StorageFailure, OSError):
            with suppress(StorageFailure, OSError):  # the disk may be full, and take this
                remove_empty_store(files)
            raise
        return store

    @classmethod
    def open(
        cls,
        files: Files,
        identity: bytes,
        segment_bytes: int = SEGMENT_BYTES,
        owner: Owner | None = None,
    ) -> tuple[Store, Recovered]:
        """The store that is there, and what is in it.

        **Errors** Damaged if there is none, or not the whole of it; StorageFailure if it is
        another's.
        """
        whose = read_identity(files)
        store = cls(files, segment_bytes, identity, verify_owner(files, whose, identity, owner))
        found = store._recover()
        if store.owner != whose[1]:
            write_identity(files, identity, store.owner)
        return store, found

    def belongs_to(self, cluster: str) -> None:
        """The server has heard which cluster it is in: from now on the store carries that.

        **Errors** StorageFailure if it is in another.
        """
        self._raise_if_failed()
        if self.owner is None:
            raise ValueError("a store without an owner cannot be in a cluster")
        named = Owner(self.owner.server, cluster)
        if not self.owner.agrees(named):
            raise StorageFailure(f"{self.files.place} belongs to {self.owner}, not to {named}")
        if self.owner != named:
            try:
                write_identity(self.files, self.identity, named)
            except (StorageFailure, OSError) as error:
                raise self._mark_failed(error) from error
            self.owner = named

    # ------------------------------------------------------------------------------ storing
    @property
    def last(self) -> int:
        """The number of the last record that is durable."""
        return self._segment.last

    def append(self, record: bytes) -> int:
        """Have a record stored with the next sync; its number."""
        self._raise_if_failed()
        self._waiting.append(record)
        return self.last + len(self._waiting)

    def sync(self) -> None:
        """Make everything durable that was appended."""
        self._raise_if_failed()
        if not self._waiting:
            return
        try:
            segment = self._segment
            if segment.end >= self.segment_bytes and segment.last >= segment.first:
                self._begin_segment(segment.last + 1, segment.checksum)
                segment = self._segment
            data, checksum = encode_frame(GROUP, segment.last + 1, self._waiting, segment.checksum)
            self._write(segment, data)
            self.files.sync(segment.name)
            segment.last += len(self._waiting)
            segment.end += len(data)
            segment.checksum = checksum
            self._waiting = []
            self._write_sync_marker()
        except (StorageFailure, OSError) as error:
            raise self._mark_failed(error) from error

    def snapshot(self, state: bytes) -> None:
        """Store the state after the last record that was appended, and forget the records up to
        there."""
        self.write_snapshot(self.begin_snapshot(), state)

    def begin_snapshot(self) -> int:
        """Sync, and let later records have a segment of their own; the number of the last one."""
        self.sync()
        try:
            if self._segment.last >= self._segment.first:
                self._begin_segment(self.last + 1, self._segment.checksum)
        except (StorageFailure, OSError) as error:
            raise self._mark_failed(error) from error
        return self.last

    def write_snapshot(self, number: int, state: bytes) -> None:
        """The rest of :meth:`snapshot`. It touches no file that ``append`` and ``sync`` use, so
        another thread may do it while they go on; but one snapshot at a time."""
        name, draft = snapshot_name(number), draft_name(number)
        try:
            if name in self.files.names():
                return  # a state after the same records is the same state
            self.files.create(draft)
            for piece in encode_frame_in_pieces(SNAPSHOT, number, state, PIECE_BYTES):
                self.files.append(draft, piece)
                self.files.sync(draft)
            self.files.rename(draft, name)
            self.files.sync_names()
            self._remove_obsolete_files(number, self.files.names())
        except (StorageFailure, OSError) as error:
            raise self._mark_failed(error) from error

    def close(self) -> None:
        """Sync what is waiting, and close the files."""
        if self._failed is None:
            self.sync()
        self.files.close()

    def discard(self) -> None:
        """Undo :meth:`create`, for a server that could not be started, and close the files. What
        was there before stays as it was. A store that was opened, or in which there is a record, is
        only closed."""
        if self._new and not self.last and not self._waiting and self._failed is None:
            remove_empty_store(self.files)
        self.files.close()

    # ------------------------------------------------------------------------------ details
    def _raise_if_failed(self) -> None:
        if self._failed is not None:
            raise StorageFailure(f"the store has failed before: {self._failed}")

    def _mark_failed(self, error: Exception) -> StorageFailure:
        self._failed = str(error)
        return error if isinstance(error, StorageFailure) else StorageFailure(str(error))

    def _write(self, segment: _Segment, data: bytes) -> None:
        if not self.reserving:
            self.files.append(segment.name, data)
            return
        if segment.end + len(data) > segment.reserved:
            data += bytes(min(segment.end // RESERVE_SHARE, RESERVE_BYTES))
            segment.reserved = segment.end + len(data)
        self.files.overwrite(segment.name, segment.end, data)

    def _begin_segment(self, first: int, before: int) -> None:
        """It has its name before anything is acknowledged that stands in it; and before that, the
        one in front of it ends with its last group."""
        old = self._segment
        if old.reserved > old.end:
            self.files.truncate(old.name, old.end)
            self.files.sync(old.name)
        data, checksum = encode_frame(SEGMENT, first, [], before)
        name = segment_name(first)
        self.files.create(name)
        self.files.append(name, data)
        self.files.sync(name)
        self.files.sync_names()
        self._segment = _Segment(first, first - 1, len(data), checksum)

    def _write_sync_marker(self) -> None:
        self._marks += 1
        data, _ = encode_frame(SYNCED, self.last, [], self._marks & 0xFFFFFFFF)
        self.files.overwrite("synced", self._marks % 2 * SLOT_BYTES, data)

    def _remove_obsolete_files(self, number: int, names: Collection[str]) -> None:
        """Remove what a snapshot has made superfluous, and drafts."""
        needed = max(x for x in filter_segment_names(names) if parse_record_number(x) <= number + 1)
        superfluous = [x for x in filter_segment_names(names) if x < needed]
        superfluous += [x for x in filter_snapshot_names(names) if parse_record_number(x) < number]
        superfluous += filter_store_names(
            [x for x in names if x.endswith((".draft", ".copy", ".new"))]
        )
        for name in superfluous:
            self._remove_if_store_file(name)

    def _remove_if_store_file(self, name: str) -> None:
        if may_be_store_file(name, self.files.read(name)):
            self.files.remove(name)

    # ----------------------------------------------------------------------------- recovery
    def _recover(self) -> Recovered:
        names = self.files.names()
        synced = self._read_sync_marker(names)
        number, state = self._read_snapshot(names)
        log = filter_segment_names(names)
        begin = [x for x in log if parse_record_number(x) <= number + 1]
        if not begin:
            raise Damaged(segment_name(number + 1), 0, "the segment is missing")
        log = log[log.index(begin[-1]) :]
        records: list[bytes] = []
        before: _Segment | None = None
        content = b""
        for i, name in enumerate(log):
            known_later = i + 1 < len(log)
            read = self._read_segment(name, before, synced, known_later=known_later)
            if read is None:
                break  # it was about to be made
            before, found, content = read
            records += found
        assert before is not None
        if before.last < max(synced, number):
            raise Damaged(before.name, before.end, f"records up to {synced} are missing")
        self._segment = before
        self._make_recovery_durable(number, log, content[: before.end])
        first = before.last - len(records) + 1
        return Recovered(number, state, tuple(records[number + 1 - first :]))

    def _read_sync_marker(self, names: list[str]) -> int:
        """Up to which record everything was synced for certain."""
        if "synced" not in names:
            raise Damaged("synced", 0, "the file is missing")
        data = self.files.read("synced")
        slots = [decode_frame_at(data, slot * SLOT_BYTES, SYNCED) for slot in (0, 1)]
        found = [slot for slot in slots if slot is not None]
        self._marks = max((slot.before for slot in found), default=0)
        return max((slot.number for slot in found), default=0)

    def _read_snapshot(self, names: list[str]) -> tuple[int, bytes | None]:
        found = filter_snapshot_names(names)
        if not found:
            return 0, None
        frame = decode_frame_at(self.files.read(found[-1]), 0, SNAPSHOT)
        if frame is None or snapshot_name(frame.number) != found[-1]:
            raise Damaged(found[-1], 0, "the checksum of the snapshot is wrong")
        return frame.number, decode_records(frame)[0]

    def _read_segment(
        self, name: str, before: _Segment | None, synced: int, *, known_later: bool
    ) -> tuple[_Segment, list[bytes], bytes] | None:
        """The records of a segment, and all that was read; None if it is one that holds nothing
        yet, not even its head."""
        data = self.files.read(name)
        head = decode_frame_at(data, 0, SEGMENT)
        first = parse_record_number(name)
        if before is not None and first != before.last + 1:
            raise Damaged(before.name, before.end, f"records up to {first - 1} are missing")
        fits = before is None or (head is not None and head.before == before.checksum)
        if head is None or head.number != first or not fits:
            if (
                before is None
                or known_later
                or synced >= first
                or not is_torn_write_of(data, encode_frame(SEGMENT, first, [], before.checksum)[0])
            ):
                raise Damaged(name, 0, "the checksum of the segment's head is wrong")
            return None
        segment = _Segment(first, first - 1, head.end, head.checksum)
        records: list[bytes] = []
        while segment.end < len(data):
            group = decode_frame_at(data, segment.end, GROUP)
            if group is None or not is_next_group(group, segment):
                later = known_later or synced > segment.last or has_later_group(data, segment)
                if later or group is not None:
                    raise Damaged(name, segment.end, "the checksum of a group is wrong")
                break  # torn
            records += decode_records(group)
            segment.last += group.count
            segment.end, segment.checksum = group.end, group.checksum
        return segment, records, data

    def _make_recovery_durable(self, number: int, log: list[str], content: bytes) -> None:
        """Make durable what was found, and nothing else: what is torn is left out."""
        last = self._segment.name
        self.files.sync_names()  # before anything is removed that a new name makes superfluous
        self._rewrite_segment(last, content)
        for name in log[log.index(last) + 1 :]:
            self.files.remove(name)
            self.files.sync_names()  # before records are written that belong in front of it
        self._remove_obsolete_files(number, self.files.names())
        self._write_sync_marker()

    def _rewrite_segment(self, name: str, content: bytes) -> None:
        """Another file with this takes the place of one. If there is no room for both, the bytes
        are written once more where they are, which makes the system store them, too; but then they
        are at stake, should the disk fail again."""
        copy = copy_name(parse_record_number(name))
        try:
            if copy in self.files.names():
                self._remove_if_store_file(copy)
            self.files.create(copy)
            self.files.append(copy, content)
            self.files.sync(copy)
        except DiskFull:
            if copy in self.files.names():
                self.files.remove(copy)
            self.files.overwrite(name, 0, content)
            self.files.truncate(name, len(content))
            self.files.sync(name)
        else:
            self.files.rename(copy, name)
            self.files.sync_names()


def is_next_group(group: Frame, segment: _Segment) -> bool:
    return group.number == segment.last + 1 and group.before == segment.checksum


def has_later_group(data: bytes, segment: _Segment) -> bool:
    """Whether there is a whole group of later records than those of the one that should come next.

    Blocks of a file that were not written when power failed may hold what was there before, as the
    groups of a segment that was removed (ext4 with data=writeback, admin-guide/ext4 of the kernel).
    Those are of earlier records, or of the same ones.
    """
    next_one = segment.last + 1
    return any(x.number > next_one for x in find_frames_after(data, segment.end, GROUP))


assert SLOT_BYTES >= HEADER_BYTES
assert len(BLANK_SYNCED) == 2 * SLOT_BYTES
