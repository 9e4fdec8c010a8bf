"""The write-ahead log alone, around the thresholds of `impl/host/storage`."""

from ballotproof.impl.host.storage.files import RealFiles
from ballotproof.impl.host.storage.store import Store

from .common import die, expect, random_text

IDENTITY = b"cluster 7, server 1"
MIB = 1 << 20
SHAPES = [
    "records-0",
    "records-900000",  # a file is reserved 1 MiB ahead
    "records-1100000",
    f"records-{15 * MIB}",  # a segment has 16 MiB
    f"records-{17 * MIB}",
    f"snapshot-{4 * MIB - 100}",  # a snapshot is written in pieces of 4 MiB
    f"snapshot-{4 * MIB + 100}",
]


def write(folder, shape, rng, kills):
    what, _, size = shape.partition("-")
    (folder / "store").mkdir()
    store, snapshot, records = Store.create(RealFiles(folder / "store"), IDENTITY), None, []
    if what == "snapshot":
        store.append(b"before the snapshot")
        store.sync()
        store.snapshot(snapshot := random_text(rng, int(size)).encode())
    left = int(size) if what == "records" else 1000
    while left:
        length = min(left, rng.choice([1, 100, 5000, int(size) // 10]))
        records.append(random_text(rng, length).encode())
        store.append(records[-1])
        left -= length
        if rng.random() < 0.5:
            store.sync()
    store.sync()
    expect(folder, (snapshot, records))
    if kills:
        die()
    store.close()


def read(folder):
    store, found = Store.open(RealFiles(folder / "store"), IDENTITY)
    store.append(b"new")
    store.sync()
    store.close()
    store, again = Store.open(RealFiles(folder / "store"), IDENTITY)
    store.close()
    assert (again.snapshot, [*again.records]) == (found.snapshot, [*found.records, b"new"])
    return found.snapshot and bytes(found.snapshot), [*map(bytes, found.records)]
