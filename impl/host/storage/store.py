"""A write-ahead log with snapshots, which holds the durable state of one core.

Records are opaque bytes; the core defines their meaning. On opening, a store returns the last
snapshot and the records after it. A term, a vote and a log change that belong together are one
record, so a crash cannot separate them. Truncating Raft's log is also a record, and never changes
what was written before.

**Files** of the directory:

- ``NUMBER.log`` is a segment: a header frame with the number of its first record, then one frame
  for each group commit. A segment is never written again once the next exists. The last one may end
  in preallocated zeros (``reserving``), which recovery treats as a torn group.
- ``NUMBER.snapshot`` is the state after that record. It is written under another name, synced and
  renamed. The files that it replaces are removed afterwards.
- ``synced`` holds the last record known to be synced, in two alternating slots. It is written after
  each sync and is not synced itself, so at worst it is out of date.
- ``identity`` names the owner, and is written last when a store is created. Without it there is no
  store, so a server that has lost its store is not mistaken for a new one and cannot vote twice.

No other file in the directory is read or changed (:mod:`.file_names`).

**Ownership** ``identity`` (bytes) says what is stored, and ``owner`` (:class:`~.owner.Owner`) for
which server and cluster. Opening fails if either differs. ``create`` and ``open`` take both, here
and in :class:`~.kept.Kept`::

    kept = Kept.create(form, files, b"raft, s1 of 3", owner=Owner("s1", "blue"))
    kept = Kept.open(form, files, b"raft, s1 of 3", owner=Owner("s1", "red"))
    # StorageFailure: DIR belongs to server s1 of cluster blue, not to server s1 of cluster red

:func:`~.owner.new_cluster` generates a name. ``Owner("s1")`` matches any cluster;
``kept.store.owner.cluster`` is then the stored name or None, and ``kept.store.belongs_to(cluster)``
stores the name once it is known. A store without an owner, as earlier versions made them, adopts
the first owner that opens it.

**A server that fails to start** calls ``discard`` instead of ``close``. That removes everything
that ``create`` made, including directories; a store with records is only closed.

**Recovery** An invalid frame is either *torn*, because power failed while it was written, or
*damaged*. Only an unsynced frame can be torn; none of its records was acknowledged, so it is cut
off. Anything else raises :class:`Damaged`. A group is known to be synced if ``synced`` says so, or
if a later group or segment exists, because a group is written only after the previous one is
synced. One case cannot be told from a torn write on a single disk: the last group is damaged, and
power also failed in the seconds before ``synced`` reached the disk (R. Alagappan and others,
"Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018).

**Recovery may read data that is on no disk.** After a failed sync or a failed background writeback,
pages can be in memory only and yet count as clean, so that another sync does nothing
(:mod:`.fsync_failure_behaviour`). Only the last segment can hold such bytes, because a new one is
started only if all earlier syncs succeeded. Recovery therefore copies that segment to a new file,
syncs it and renames it, before anything relies on its contents.
"""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass, field

from .failures import Damaged, DiskFull, StorageFailure
from .file_names import (
    GROUP,
    SEGMENT,
    SNAPSHOT,
    SYNCED,
    filter_segment_names,
    filter_snapshot_names,
    filter_store_file_names,
    may_be_store_file,
    record_number_from_file_name,
    segment_name,
    snapshot_name,
    temporary_segment_name,
    temporary_snapshot_name,
)
from .files import Files
from .frames import (
    HEADER_BYTES,
    Frame,
    decode_frame_at,
    encode_frame,
    encode_frame_in_pieces,
    is_torn_write_of,
    scan_for_valid_frames,
    split_frame_into_records,
)
from .identity import (
    BLANK_SYNCED,
    read_identity,
    remove_empty_store,
    remove_unfinished_store,
    verify_owner,
    write_identity,
)
from .owner import Owner

__all__ = ["Recovered", "Store"]

SEGMENT_BYTES = 16 * 1024 * 1024
"""The size at which a new segment is started."""

RESERVE_BYTES, RESERVE_SHARE = 1 << 20, 16
"""Preallocation is limited to this many bytes, and to one RESERVE_SHARE-th of the segment's
size."""

PIECE_BYTES = 4 << 20
"""A snapshot is synced in pieces of this size, so that a log sync never waits for all of it."""

WRITE_BYTES = 64 << 10
"""A snapshot is copied to its file in slices of this size. The C library's allocator keeps the
memory of larger ones, which stays in the process's resident set."""

SLOT_BYTES = 64
"""The size of each slot of ``synced``, which holds a frame without records."""


@dataclass(frozen=True, slots=True)
class Recovered:
    """The contents of a store: the snapshot after record ``number`` (None and 0 if there is none),
    and the later records."""

    number: int
    snapshot: bytes | None
    records: tuple[bytes, ...]


@dataclass(slots=True)
class _SegmentFileMetadata:
    first: int
    last: int
    end: int
    checksum: int
    reserved: int = 0
    name: str = field(init=False)

    def __post_init__(self) -> None:
        self.name = segment_name(self.first)


@dataclass
class Store:
    """A write-ahead log. Call :meth:`create` the first time, and :meth:`open` from then on.

    **Order** ``append`` queues a record, and ``sync`` makes all queued records durable at once
    (group commit). Records that are not synced may or may not survive a crash.

    With ``reserving``, zeros are written ahead of the log. Most syncs then change neither the
    file's size nor its blocks, and need no commit of the file system's journal.

    **Errors** StorageFailure, after which the store is unusable.
    """

    files: Files
    segment_bytes: int = SEGMENT_BYTES
    identity: bytes = b""
    owner: Owner | None = None
    reserving: bool = False
    _new: bool = False
    _segment: _SegmentFileMetadata = field(default_factory=lambda: _SegmentFileMetadata(1, 0, 0, 0))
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
        """Create an empty store, beside any other files in the directory. The remains of an
        interrupted attempt are removed.

        **Errors** StorageFailure if all or part of a store exists, or another file has a name that
        the store needs. Nothing is changed then.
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
        """Open an existing store, and return it with its contents.

        **Errors** Damaged if it is missing or incomplete; StorageFailure if it has another owner.
        """
        whose = read_identity(files)
        store = cls(files, segment_bytes, identity, verify_owner(files, whose, identity, owner))
        found = store._recover()
        if store.owner != whose[1]:
            write_identity(files, identity, store.owner)
        return store, found

    def belongs_to(self, cluster: str) -> None:
        """Record the name of the cluster, once the server has learned it.

        **Errors** StorageFailure if the store belongs to another cluster.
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

    @property
    def is_synced(self) -> bool:
        """Whether all appended records are durable."""
        return not self._waiting

    def append(self, record: bytes) -> int:
        """Queue a record for the next sync, and return its number."""
        self._raise_if_failed()
        self._waiting.append(record)
        return self.last + len(self._waiting)

    def sync(self) -> None:
        """Make all appended records durable."""
        self._raise_if_failed()
        if not self._waiting:
            return
        try:
            segment = self._segment
            if segment.end >= self.segment_bytes and segment.last >= segment.first:
                self._begin_segment(segment.last + 1, segment.checksum)
                segment = self._segment
            data, checksum = encode_frame(GROUP, segment.last + 1, self._waiting, segment.checksum)
            self._write_to_segment(segment, data)
            self.files.sync(segment.name)
            segment.last += len(self._waiting)
            segment.end += len(data)
            segment.checksum = checksum
            self._waiting = []
            self._write_sync_marker()
        except (StorageFailure, OSError) as error:
            raise self._mark_failed(error) from error

    def snapshot(self, state: bytes) -> None:
        """Store the state after the last appended record, and remove the records that it
        replaces."""
        self.write_snapshot(self.begin_snapshot(), state)

    def begin_snapshot(self) -> int:
        """Sync, start a new segment for later records, and return the number of the last record."""
        self.sync()
        try:
            if self._segment.last >= self._segment.first:
                self._begin_segment(self.last + 1, self._segment.checksum)
        except (StorageFailure, OSError) as error:
            raise self._mark_failed(error) from error
        return self.last

    def write_snapshot(self, number: int, state: bytes) -> None:
        """Finish what :meth:`begin_snapshot` began. This touches no file that ``append`` and
        ``sync`` use, so it may run in another thread; but only one snapshot at a time."""
        name, draft = snapshot_name(number), temporary_snapshot_name(number)
        try:
            if name in self.files.names():
                return  # a state after the same records is the same state
            self.files.create(draft)
            size, unsynced = min(WRITE_BYTES, PIECE_BYTES), 0
            for data in encode_frame_in_pieces(SNAPSHOT, number, state, size):
                self.files.append(draft, data)
                unsynced += len(data)
                if unsynced >= PIECE_BYTES:
                    self.files.sync(draft)
                    unsynced = 0
            if unsynced > 0:
                self.files.sync(draft)
            self.files.rename(draft, name)
            self.files.sync_names()
            self._remove_obsolete_files(number, self.files.names())
        except (StorageFailure, OSError) as error:
            raise self._mark_failed(error) from error

    def close(self) -> None:
        """Sync the queued records and close the files."""
        if self._failed is None:
            self.sync()
        self.files.close()

    def discard(self) -> None:
        """Undo :meth:`create` for a server that failed to start, and close the files. Other files
        are left alone. A store that was opened, or that has a record, is only closed."""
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

    def _write_to_segment(self, segment: _SegmentFileMetadata, data: bytes) -> None:
        if not self.reserving:
            self.files.append(segment.name, data)
            return
        if segment.end + len(data) > segment.reserved:
            data += bytes(min(segment.end // RESERVE_SHARE, RESERVE_BYTES))
            segment.reserved = segment.end + len(data)
        self.files.overwrite(segment.name, segment.end, data)

    def _begin_segment(self, first: int, before: int) -> None:
        """Start a segment. The previous one is first truncated to its last group, and the new
        directory entry is durable before any record in it is acknowledged."""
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
        self._segment = _SegmentFileMetadata(first, first - 1, len(data), checksum)

    def _write_sync_marker(self) -> None:
        self._marks += 1
        data, _ = encode_frame(SYNCED, self.last, [], self._marks & 0xFFFFFFFF)
        self.files.overwrite("synced", self._marks % 2 * SLOT_BYTES, data)

    def _remove_obsolete_files(self, number: int, names: Collection[str]) -> None:
        """Remove temporary files, and the files that a snapshot replaces."""
        needed = max(
            x for x in filter_segment_names(names) if record_number_from_file_name(x) <= number + 1
        )
        superfluous = [x for x in filter_segment_names(names) if x < needed]
        superfluous += [
            x for x in filter_snapshot_names(names) if record_number_from_file_name(x) < number
        ]
        superfluous += filter_store_file_names(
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
        begin = [x for x in log if record_number_from_file_name(x) <= number + 1]
        if not begin:
            raise Damaged(segment_name(number + 1), 0, "the segment is missing")
        log = log[log.index(begin[-1]) :]
        records: list[bytes] = []
        before: _SegmentFileMetadata | None = None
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
        self._rewrite_and_sync_recovered_log(number, log, content[: before.end])
        first = before.last - len(records) + 1
        return Recovered(number, state, tuple(records[number + 1 - first :]))

    def _read_sync_marker(self, names: list[str]) -> int:
        """Return the number of the last record that is known to have been synced."""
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
        return frame.number, split_frame_into_records(frame)[0]

    def _read_segment(
        self, name: str, before: _SegmentFileMetadata | None, synced: int, *, known_later: bool
    ) -> tuple[_SegmentFileMetadata, list[bytes], bytes] | None:
        """Return a segment with its records and its raw bytes; None if even its header is torn."""
        data = self.files.read(name)
        head = decode_frame_at(data, 0, SEGMENT)
        first = record_number_from_file_name(name)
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
        segment = _SegmentFileMetadata(first, first - 1, head.end, head.checksum)
        records: list[bytes] = []
        while segment.end < len(data):
            group = decode_frame_at(data, segment.end, GROUP)
            if group is None or not is_next_record_group(group, segment):
                later = (
                    known_later or synced > segment.last or has_later_record_group(data, segment)
                )
                if later or group is not None:
                    raise Damaged(name, segment.end, "the checksum of a group is wrong")
                break  # torn
            records += split_frame_into_records(group)
            segment.last += group.count
            segment.end, segment.checksum = group.end, group.checksum
        return segment, records, data

    def _rewrite_and_sync_recovered_log(self, number: int, log: list[str], content: bytes) -> None:
        """Make exactly the recovered data durable, without any torn tail."""
        last = self._segment.name
        self.files.sync_names()  # before anything is removed that a new name makes superfluous
        self._rewrite_segment(last, content)
        for name in log[log.index(last) + 1 :]:
            self.files.remove(name)
            self.files.sync_names()  # before records are written that belong in front of it
        self._remove_obsolete_files(number, self.files.names())
        self._write_sync_marker()

    def _rewrite_segment(self, name: str, content: bytes) -> None:
        """Replace a segment with a fresh copy. If the disk has no room for both, overwrite it in
        place. That also makes the kernel write the bytes, but puts them at risk if the disk fails
        again."""
        copy = temporary_segment_name(record_number_from_file_name(name))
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


def is_next_record_group(group: Frame, segment: _SegmentFileMetadata) -> bool:
    return group.number == segment.last + 1 and group.before == segment.checksum


def has_later_record_group(data: bytes, segment: _SegmentFileMetadata) -> bool:
    """Return whether the file has a valid group that comes after the next expected one.

    After a power failure, unwritten blocks may hold old data, such as groups of a removed segment
    (ext4 with data=writeback; the kernel's admin-guide/ext4). Those have earlier or equal record
    numbers.
    """
    next_one = segment.last + 1
    return any(x.number > next_one for x in scan_for_valid_frames(data, segment.end, GROUP))


assert SLOT_BYTES >= HEADER_BYTES
assert len(BLANK_SYNCED) == 2 * SLOT_BYTES
