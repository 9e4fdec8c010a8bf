"""On each family of file systems: whatever fails, and whenever the process and then the power go,
what a store was heard to hold is there.

A sync that fails may leave in memory what is on no disk (:mod:`..storage.fsync_failure_behaviour`).
So a server that starts again must not rely on what it reads until it is stored, or its next vote
may contradict one that it remembered and then lost.
"""

from __future__ import annotations

from collections import Counter
from random import Random

import pytest

from ballotproof.impl.host.storage.failures import DiskFull, StorageFailure
from ballotproof.impl.host.storage.in_memory_files import (
    Fault,
    FileSystemKind,
    Image,
    InMemoryFiles,
)
from ballotproof.impl.host.storage.store import Recovered, Store

from .test_store import SCRIPTS, SECTOR, Run, opened, record, right, state


class Killed(BaseException):
    """The process ends here; the machine runs on."""


def killed_at(operation: int, family: FileSystemKind) -> Run:
    """A script whose process is killed just before a change."""
    left = operation

    def change(_: str) -> None:
        nonlocal left
        left -= 1
        if not left:
            raise Killed

    run = Run(SCRIPTS[1], InMemoryFiles((), SECTOR, change, family))
    with pytest.raises(Killed):
        run.run()
    run.files.before_change = None
    return run


def fails_at(operation: int, fault: Fault, family: FileSystemKind) -> Run:
    """A script in which one operation fails, and the host stops."""
    run = Run(SCRIPTS[1], InMemoryFiles((), SECTOR, family=family))
    run.files.faults[operation] = fault
    with pytest.raises(StorageFailure):
        run.run()
    assert run.files.operations == operation or not run.made
    return run


def operations() -> int:
    whole = InMemoryFiles((), SECTOR)
    Run(SCRIPTS[1], whole).run()
    return whole.operations


def starts_again(run: Run, drawn: Random) -> str:
    """The same machine runs on, and the server starts again on what it then reads. Power fails at
    each change that this makes, and after it. What happened, in a word."""
    files = run.files
    left: list[Image] = []
    files.before_change = lambda _: left.append(files.sample_crash_image(drawn))
    try:
        if "identity" not in files.names():
            store, count = Store.create(files, b"s1", 150), 0
        else:
            store, found = Store.open(files, b"s1", 150)
            count = right(found, run.acknowledged, run.appended)
    except StorageFailure:
        assert files.stopped, "a disk that works is opened"
        files.before_change = None
        survived(files.sample_crash_image(drawn), run, run.acknowledged)
        return "refused"
    files.before_change = None
    for disk in left:
        survived(disk, run, run.acknowledged)
    for _ in range(5):  # whoever was told of a vote was told by this store
        survived(files.sample_crash_image(drawn), run, count)
    store.append(record(count + 1))
    store.sync()
    for _ in range(5):
        _, _, found = opened(files.sample_crash_image(drawn))
        assert right(found, count + 1, count + 1) == count + 1
    return "more than was told" if count > run.acknowledged else "opened"


def survived(disk: Image, run: Run, least: int) -> None:
    """All records up to ``least`` are on this disk."""
    if not run.made and not any(name == "identity" for name, _ in disk):
        Store.create(InMemoryFiles(disk, SECTOR), b"s1")
    else:
        right(opened(disk)[2], least, run.appended)


@pytest.mark.parametrize("family", FileSystemKind)
def test_every_single_fault(family: FileSystemKind) -> None:
    """The host stops, and starts again."""
    ends = Counter[str]()
    for fault in Fault:
        for operation in range(1, operations() + 1):
            run = fails_at(operation, fault, family)
            ends[starts_again(run, Random(operation))] += 1
    assert set(ends) == {"opened", "refused", "more than was told"}


@pytest.mark.parametrize("family", FileSystemKind)
@pytest.mark.parametrize("unheard", [False, True])
def test_a_process_is_killed_before_each_change(family: FileSystemKind, unheard: bool) -> None:
    """``unheard``: the system fails to write what was not synced, and nobody is told."""
    ends = Counter[str]()
    for operation in range(1, operations() + 1):
        run = killed_at(operation, family)
        if unheard:
            run.files.fail_writeback_silently()
        ends[starts_again(run, Random(operation))] += 1
    assert "refused" not in ends
    assert ends["more than was told"] > 3 or (unheard and family is FileSystemKind.BTRFS)


def test_a_pool_that_waited_goes_on_with_what_it_has() -> None:
    """ZFS takes nothing after a failed sync, until it is cleared; then it is all there."""
    for operation in range(1, operations() + 1):
        run = fails_at(operation, Fault.IO, FileSystemKind.ZFS)
        if run.files.stopped:
            run.files.resume_suspended_zfs_pool()
        assert starts_again(run, Random(operation)) != "refused"


def test_what_a_failed_sync_leaves() -> None:
    """The table of :mod:`..storage.fsync_failure_behaviour`, by what is read, and what the next
    sync stores."""
    found = {}
    for family in FileSystemKind:
        for fault in (Fault.IO, Fault.GONE):
            files = InMemoryFiles((("log", b"old"),), family=family)
            files.overwrite("log", 0, b"new")
            files.faults[files.operations + 1] = fault
            with pytest.raises(StorageFailure):
                files.sync("log")
            if files.stopped:
                with pytest.raises(StorageFailure, match="until it is mounted again"):
                    files.sync("log")
                files.resume_suspended_zfs_pool()
            read = files.read("log")
            files.sync("log")
            disks = {dict(disk)["log"] for disk in files.enumerate_crash_images()}
            found[family.value, fault.name] = read, disks
    torn = {b"old", b"nld", b"new"}
    assert found == {
        ("POSIX", "IO"): (b"new", torn),
        ("POSIX", "GONE"): (b"new", torn),
        ("ext4", "IO"): (b"new", torn),
        ("ext4", "GONE"): (b"new", torn),
        ("XFS", "IO"): (b"new", torn),
        ("XFS", "GONE"): (b"new", torn),
        ("Btrfs", "IO"): (b"old", {b"old"}),
        ("Btrfs", "GONE"): (b"old", {b"old"}),
        ("ZFS", "IO"): (b"new", {b"new"}),
        ("ZFS", "GONE"): (b"new", {b"new"}),
        ("APFS", "IO"): (b"new", {b"new"}),
        ("APFS", "GONE"): (b"old", {b"old"}),
    }


class Full(InMemoryFiles):
    """No file gets longer, and none is made; what is there can be written over."""

    def create(self, name: str) -> None:
        raise DiskFull(name)

    def append(self, name: str, data: bytes) -> None:
        raise DiskFull(name)


@pytest.mark.parametrize("family", FileSystemKind)
def test_a_server_starts_on_a_full_disk(family: FileSystemKind) -> None:
    """There is no room to write its log anew, so it is written where it is. Power may fail then."""
    files = Full((), SECTOR, family=family)
    run = Run(SCRIPTS[0], files)
    with pytest.MonkeyPatch.context() as room:
        room.setattr(Full, "create", InMemoryFiles.create)
        room.setattr(Full, "append", InMemoryFiles.append)
        run.run()
    last = max(name for name in files.names() if name.endswith(".log"))
    files.overwrite(last, len(files.read(last)), b"BPG1 torn")
    left: list[Image] = []
    drawn = Random(2)
    files.before_change = lambda _: left.extend(files.sample_crash_image(drawn) for _ in range(20))
    _, found = Store.open(files, b"s1", 150)
    files.before_change("the end")
    assert right(found, run.appended, run.appended) == run.appended
    for disk in left:
        survived(disk, run, run.appended)


@pytest.mark.parametrize("seeds", [3, pytest.param(60, marks=pytest.mark.slow)])
@pytest.mark.parametrize("family", FileSystemKind)
def test_long_lives(family: FileSystemKind, seeds: int) -> None:
    """Servers whose disks fail, whose processes are killed and whose power fails, 150 times each,
    on one disk: none ever forgets what it relied on."""
    for seed in range(seeds):
        drawn = Random(seed)
        files = InMemoryFiles((), SECTOR, family=family)
        count = 0
        Store.create(files, b"s1", 150)
        for _ in range(150):
            files.faults = {files.operations + drawn.randint(1, 40): drawn.choice(tuple(Fault))}
            appended = count
            try:
                store, found = Store.open(files, b"s1", 150)
                count = appended = right(found, count, appended_before(found, count))
                while drawn.random() < 0.9:
                    appended += 1
                    store.append(record(appended))
                    if drawn.random() < 0.6:
                        store.sync()
                        count = appended
                    if drawn.random() < 0.1:
                        store.snapshot(state(appended))
                        count = appended
            except StorageFailure:
                pass
            if drawn.random() < 0.3:
                files.fail_writeback_silently()
            if files.stopped or drawn.random() < 0.3:
                files = InMemoryFiles(files.sample_crash_image(drawn), SECTOR, family=family)


def appended_before(found: Recovered, count: int) -> int:
    """The last life may have written more than it said; ``right`` looks at what that is."""
    return max(count, found.number + len(found.records))
