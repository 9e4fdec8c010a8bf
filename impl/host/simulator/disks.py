"""The disk of a simulated server: the real store on a file system model with torn writes and bit
rot.

The simulator only decides what happens to the disk; what survives is what the store finds when it
reopens. When a host stops or an operation fails, either the power fails or only the process exits.
In the second case the next process reads the page cache, which on some file systems holds data that
is on no disk. If the store relied on such data, a later power failure would lose what the server
has acknowledged, and the simulator reports that.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from random import Random
from typing import Any

from ..storage.failures import Damaged, StorageFailure
from ..storage.fsync_failure_behaviour import FileSystemKind
from ..storage.in_memory_files import Fault, Image, InMemoryFiles, make_disk_image
from ..storage.kept import Format, Kept

__all__ = ["SimulatedDisk"]

SECTOR_BYTES = 64
SEGMENT_BYTES = 600
SNAPSHOT_BYTES = 1500
"""These sizes are small, so that a short run has many sectors, segments and snapshots."""


class SimulatedCrashInterrupt(BaseException):
    """Interrupts an operation. It is a BaseException, so that no host catches it."""


class SimulatedDisk:
    """The disk of one server. The host uses ``kept``. ``refused`` lists the errors of the failed
    attempts at the last reopening. ``ends`` counts power failures, process exits and failed
    operations."""

    def __init__(
        self, form: Format[Any, Any], node: int, family: FileSystemKind = FileSystemKind.POSIX
    ) -> None:
        self.form, self.identity = form, f"server {node}".encode()
        self.ends: Counter[str] = Counter()
        self.files = InMemoryFiles(sector_bytes=SECTOR_BYTES, family=family)
        self.kept = self._create_store()
        self.before = 0
        self.failed = False
        self.refused: list[str] = []

    @property
    def file_system_kind(self) -> FileSystemKind:
        return self.files.family

    @file_system_kind.setter
    def file_system_kind(self, family: FileSystemKind) -> None:
        self.files.family = family

    def schedule_fault(self, fault: Fault, operation: int, reading: bool) -> None:
        """Make the ``operation``-th operation from now fail, once."""
        if reading:
            self.files.read_faults[self.files.reads + operation] = fault
        else:
            self.files.faults[self.files.operations + operation] = fault

    def has_pending_fault(self) -> bool:
        """Return whether a write fault is still pending."""
        return any(number > self.files.operations for number in self.files.faults)

    def _create_store(self) -> Kept[Any, Any]:
        return Kept.create(
            self.form,
            self.files,
            self.identity,
            segment_bytes=SEGMENT_BYTES,
            snapshot_bytes=SNAPSHOT_BYTES,
        )

    def _open_store(self) -> Kept[Any, Any]:
        """**Errors** Damaged."""
        return Kept.open(
            self.form,
            self.files,
            self.identity,
            segment_bytes=SEGMENT_BYTES,
            snapshot_bytes=SNAPSHOT_BYTES,
        )

    def _reopen_from_image(self, content: Image, drawn: Random) -> None:
        """Replace the files with this disk image, and open the store. Pending faults carry over; if
        one prevents opening, the power fails again and opening is retried.

        **Errors** Damaged.
        """
        while True:
            old = self.files
            self.files = InMemoryFiles(content, SECTOR_BYTES, family=old.family)
            self.files.faults = renumber_pending_faults(old.faults, old.operations)
            self.files.read_faults = renumber_pending_faults(old.read_faults, old.reads)
            try:
                self.kept = self._open_store()
                self.failed = False
                return
            except StorageFailure as error:
                if not self.files.has_faulted:
                    raise
                self.refused.append(str(error))
                self.ends["failed operations"] += 1
                content = self.files.sample_crash_image(drawn)

    def persist(self, records: Sequence[Any]) -> None:
        """Store and sync these records as one group.

        **Errors** StorageFailure; the host must then stop.
        """
        self.before = self.kept.store.last
        try:
            for record in records:
                self.kept.persist(record)
            self.kept.sync()
        except StorageFailure:
            self.ends["failed operations"] += 1
            self.failed = True
            raise

    def crash(self, writing: Sequence[Any], number: int) -> tuple[int, str]:
        """Crash the host while it is idle, is writing a group of records, or has failed to store
        them. Return how many of the records survive, and the kind of crash.

        The seed ``number`` determines the kind, the moment and the fate of unsynced data. With 0,
        the power fails before anything is written.

        **Errors** Damaged, which would be a bug in the store.
        """
        if number % 2:
            return self.simulate_process_kill(writing, number), "the machine runs on"
        return self.simulate_power_failure(writing, number), "power fails"

    def simulate_power_failure(self, writing: Sequence[Any], number: int) -> int:
        """Crash as in :meth:`crash`, losing the page cache."""
        drawn, before = Random(number), self._write_until_random_crash(writing, number)
        self.ends["power failures"] += 1
        self._reopen_from_image(self.files.sample_crash_image(drawn), drawn)
        return self.kept.store.last - before

    def simulate_process_kill(self, writing: Sequence[Any], number: int) -> int:
        """Crash as in :meth:`crash`, keeping the page cache. Writeback of some of it may have
        failed unnoticed. If the file system no longer accepts writes, the machine is
        power-cycled."""
        drawn, before = Random(number), self._write_until_random_crash(writing, number)
        self.ends["ends of processes"] += 1
        if drawn.random() < 0.5:
            self.files.fail_writeback_silently()
        try:
            self.kept = self._open_store()
            self.failed = False
        except StorageFailure as error:
            if not self.files.has_faulted:
                raise
            self.refused.append(str(error))
            self.ends["failed operations"] += 1
            self.ends["power failures"] += 1
            self._reopen_from_image(self.files.sample_crash_image(drawn), drawn)
        return self.kept.store.last - before

    def _write_until_random_crash(self, writing: Sequence[Any], number: int) -> int:
        """Start writing these records and stop at a random operation. Return the number of the last
        record before them."""
        self.refused = []
        before = self.before if self.failed else self.kept.store.last
        if writing and number and not self.failed:
            left = Random(number).randrange(1, 5)

            def count_down_to_crash(_: str) -> None:
                nonlocal left
                left -= 1
                if not left:
                    raise SimulatedCrashInterrupt

            self.files.before_change = count_down_to_crash
            with suppress(SimulatedCrashInterrupt, StorageFailure):
                self.persist(writing)
            self.files.before_change = None
        return before

    def inject_bit_flip(self, number: int) -> bool:
        """Flip one bit while the server is off and all its data is on the disk. Return whether the
        store detects the damage; the disk is then replaced by an empty one."""
        self.refused = []
        drawn = Random(number)
        contents = {name: bytes(file.data) for name, file in self.files.files.items()}
        name = drawn.choice([name for name, content in sorted(contents.items()) if content])
        rotten = bytearray(contents[name])
        bit = drawn.randrange(8 * len(rotten))
        rotten[bit // 8] ^= 1 << bit % 8
        try:
            self._reopen_from_image(make_disk_image(contents | {name: bytes(rotten)}), drawn)
        except Damaged:
            self.replace_with_empty()
            return True
        return False

    def replace_with_empty(self) -> None:
        """Replace the disk with an empty one."""
        self.files = InMemoryFiles(sector_bytes=SECTOR_BYTES, family=self.file_system_kind)
        self.kept = self._create_store()
        self.failed, self.refused = False, []


def renumber_pending_faults(faults: dict[int, Fault], done: int) -> dict[int, Fault]:
    """Return the faults that remain after ``done`` operations, renumbered from there."""
    return {number - done: fault for number, fault in faults.items() if number > done}
