"""Disks of simulated servers with what a host really keeps on them: the store, on the model of a
disk that tears what is being written when power fails, and that rots.

What survives is what the store finds when it is opened again; the simulator only says what happens
to the disk. When a host stops, or one of its operations has failed, either power fails, or the
machine runs on, and the next process reads what is in memory: which may be on no disk, depending on
the family of the file system. If the store relied on that, a later power failure would take away
what its server has told others, and the simulator says so.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from random import Random
from typing import Any

from ..storage.failures import Damaged, StorageFailure
from ..storage.file_systems import Family
from ..storage.kept import Format, Kept
from ..storage.modelled import Fault, Image, ModelledFiles, make_disk_image

__all__ = ["SimulatedDisk"]

SECTOR_BYTES = 64
SEGMENT_BYTES = 600
SNAPSHOT_BYTES = 1500
"""Small, so that a short run has many of each."""


class SimulatedCrash(BaseException):
    """In the middle of an operation; no host can catch it."""


class SimulatedDisk:
    """The disk of one server. ``kept`` is what its host works with. ``refused`` are the errors for
    which it could not be opened the last time, before it could. ``ends`` counts how often power
    failed, how often only the process ended, and how many operations have failed."""

    def __init__(self, form: Format[Any, Any], node: int, family: Family = Family.POSIX) -> None:
        self.form, self.identity = form, f"server {node}".encode()
        self.ends: Counter[str] = Counter()
        self.files = ModelledFiles(sector_bytes=SECTOR_BYTES, family=family)
        self.kept = self._create_store()
        self.before = 0
        self.failed = False
        self.refused: list[str] = []

    @property
    def family(self) -> Family:
        return self.files.family

    @family.setter
    def family(self, family: Family) -> None:
        self.files.family = family

    def schedule_fault(self, fault: Fault, operation: int, reading: bool) -> None:
        """The operation of this number from now on fails, once."""
        if reading:
            self.files.read_faults[self.files.reads + operation] = fault
        else:
            self.files.faults[self.files.operations + operation] = fault

    def may_fail(self) -> bool:
        """Whether an operation is still to fail that is not a reading one."""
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
        """Files with this in them take the place of those that are there, and are opened. An
        operation that is still to fail does so there as well; then the host does not start, power
        fails once more, and it is tried again.

        **Errors** Damaged.
        """
        while True:
            old = self.files
            self.files = ModelledFiles(content, SECTOR_BYTES, family=old.family)
            self.files.faults = shift_pending_faults(old.faults, old.operations)
            self.files.read_faults = shift_pending_faults(old.read_faults, old.reads)
            try:
                self.kept = self._open_store()
                self.failed = False
                return
            except StorageFailure as error:
                if not self.files.has_faulted:
                    raise
                self.refused.append(str(error))
                self.ends["failed operations"] += 1
                content = self.files.after_power_failure(drawn)

    def persist(self, records: Sequence[Any]) -> None:
        """Store these together.

        **Errors** StorageFailure; then the host has to stop.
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
        """The host does, while a group of records is being written, or nothing is, or after storing
        that group has failed. How many of them are there after that, and how it ended. ``number``
        draws all of that, also when it is and what is left of what was not synced; with 0 power
        fails, and nothing was begun.

        **Errors** Damaged, which would be a mistake of the store.
        """
        if number % 2:
            return self.simulate_process_kill(writing, number), "the machine runs on"
        return self.simulate_power_failure(writing, number), "power fails"

    def simulate_power_failure(self, writing: Sequence[Any], number: int) -> int:
        """As :meth:`crash`."""
        drawn, before = Random(number), self._write_partially(writing, number)
        self.ends["power failures"] += 1
        self._reopen_from_image(self.files.after_power_failure(drawn), drawn)
        return self.kept.store.last - before

    def simulate_process_kill(self, writing: Sequence[Any], number: int) -> int:
        """As :meth:`crash`, and the next process works with what the system has in memory. It may
        have failed to write some of that, and nobody was told. If the file system takes nothing any
        more, somebody turns the machine off and on."""
        drawn, before = Random(number), self._write_partially(writing, number)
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
            self._reopen_from_image(self.files.after_power_failure(drawn), drawn)
        return self.kept.store.last - before

    def _write_partially(self, writing: Sequence[Any], number: int) -> int:
        """Begin to write these, and come to some operation; the number of the last record before
        them."""
        self.refused = []
        before = self.before if self.failed else self.kept.store.last
        if writing and number and not self.failed:
            left = Random(number).randrange(1, 5)

            def count_down_to_crash(_: str) -> None:
                nonlocal left
                left -= 1
                if not left:
                    raise SimulatedCrash

            self.files.before_change = count_down_to_crash
            with suppress(SimulatedCrash, StorageFailure):
                self.persist(writing)
            self.files.before_change = None
        return before

    def flip_bit(self, number: int) -> bool:
        """A bit flips while the server is off, and all that it had written is on the disk. Whether
        the store refuses what is left; it is empty then, and knows that it was not."""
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
        """Another disk takes its place, with nothing on it."""
        self.files = ModelledFiles(sector_bytes=SECTOR_BYTES, family=self.family)
        self.kept = self._create_store()
        self.failed, self.refused = False, []


def shift_pending_faults(faults: dict[int, Fault], done: int) -> dict[int, Fault]:
    """The faults that are still to come after so many operations, counted from there."""
    return {number - done: fault for number, fault in faults.items() if number > done}
