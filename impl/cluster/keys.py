"""The multi-version key store (MVCC) of one group, with versions back to the last compaction.

All changes of one request get the same, next revision. An empty store is at revision 1.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right, insort
from operator import attrgetter

from msgspec import Struct

from .api import KeyValue
from .errors import EtcdError
from .spans import Span

__all__ = ["VERSION_BYTES", "KeyStore", "SavedKeys", "size_of"]

VERSION_BYTES = 256

_revision = attrgetter("mod_revision")


def size_of(kv: KeyValue) -> int:
    """Return a version's size for the quota: its bytes, plus roughly Python's overhead.

    A tombstone is free, because the latest one survives every compaction and must not keep a store
    full.
    """
    return len(kv.key) + len(kv.value) + VERSION_BYTES if kv.version else 0


class SavedKeys(Struct, frozen=True):
    """A snapshot of the store. ``changes`` lists the key of each change that can still be
    watched."""

    revision: int = 1
    compacted: int = -1
    versions: list[list[KeyValue]] = []
    changes: list[bytes] = []


class KeyStore:
    """The versions of all keys of one group.

    **Cost** O(1) for one key; O(log n) plus its length for a span. New keys are sorted in when a
    span is next read.
    """

    def __init__(self, saved: SavedKeys) -> None:
        self.revision, self.compacted = saved.revision, saved.compacted
        self.versions = {x[0].key: list(x) for x in saved.versions}
        self.size = sum(size_of(kv) for x in saved.versions for kv in x)
        self.scanned = 0
        """The number of keys scanned for spans. It measures work, and is not part of the state."""
        self._sorted: list[bytes] = []
        self._new = list(self.versions)
        left = {key: reversed(self.versions[key]) for key in saved.changes}
        self.changes = [next(left[key]) for key in reversed(saved.changes)][::-1]
        self.leased: dict[int, set[bytes]] = {}
        for x in saved.versions:
            self._attach_lease(x[-1])

    def to_snapshot(self) -> SavedKeys:
        changes = [kv.key for kv in self.changes]
        return SavedKeys(self.revision, self.compacted, list(self.versions.values()), changes)

    # ------------------------------------------------------------------------------ reading
    def get(self, key: bytes, revision: int = 0) -> KeyValue | None:
        """Return a key as it was at this revision; revision 0 means the current one."""
        versions = self.versions.get(key)
        if versions is None:
            return None
        n = bisect_right(versions, revision, key=_revision) if revision > 0 else len(versions)
        return versions[n - 1] if n and versions[n - 1].version else None

    def get_range(self, span: Span, revision: int = 0) -> list[KeyValue]:
        if revision <= 0:
            versions = self.versions
            return [x for key in self._keys_in(span) if (x := versions[key][-1]).version]
        return [kv for key in self._keys_in(span) if (kv := self.get(key, revision)) is not None]

    def changes_since(self, revision: int, most: int) -> list[KeyValue]:
        """Return ``most`` changes from this revision on, plus the rest of the last one's
        revision."""
        changes = self.changes
        first = bisect_left(changes, revision, key=_revision)
        if first + most >= len(changes):
            return changes[first:]
        last = changes[first + most - 1].mod_revision
        return changes[first : bisect_right(changes, last, key=_revision)]

    def _keys_in(self, span: Span) -> list[bytes]:
        start, end = span
        if end == start + b"\0":
            return [start] if start in self.versions else []
        names = self._sorted
        if len(self._new) < 32:
            for key in self._new:
                insort(names, key)
        else:
            names += self._new
            names.sort()
        self._new.clear()
        found = names[bisect_left(names, start) : bisect_left(names, end)]
        self.scanned += len(found)
        return found

    # ----------------------------------------------------------------------------- changing
    def record_change(self, kv: KeyValue) -> None:
        """Add a version at the latest or the next revision, and record it for watches."""
        self.add_version(kv)
        self.changes.append(kv)
        self.revision = kv.mod_revision

    def put(self, key: bytes, value: bytes) -> int:
        """A fast path for :meth:`record_change`: a value without a lease, at the next revision."""
        self.revision = revision = self.revision + 1
        versions = self.versions.get(key)
        if versions is not None and (old := versions[-1]).version:
            kv = KeyValue(old.key, old.create_revision, revision, old.version + 1, value)
            if old.lease:
                self._detach_lease(old)
            versions.append(kv)
            self.size += len(key) + len(value) + VERSION_BYTES
        else:
            self.add_version(kv := KeyValue(key, revision, revision, 1, value))
        self.changes.append(kv)
        return revision

    def add_version(self, kv: KeyValue) -> None:
        """Add a version without recording it for watches."""
        versions = self.versions.get(kv.key)
        if versions is None:
            self.versions[kv.key] = [kv]
            self._new.append(kv.key)
        else:
            self._detach_lease(versions[-1])
            versions.append(kv)
        self._attach_lease(kv)
        self.size += size_of(kv)

    def compact(self, revision: int) -> None:
        """Discard the versions that only earlier revisions need. **Errors** RequestError."""
        if revision <= self.compacted:
            raise EtcdError.COMPACTED()
        if revision > self.revision:
            raise EtcdError.FUTURE()
        self.compacted, count = revision, len(self.versions)
        for key in {x.key for x in self.changes if x.mod_revision <= revision}:
            versions = self.versions[key]
            n = bisect_left(versions, revision, key=_revision)
            replaced = n < len(versions) and versions[n].mod_revision == revision
            if not replaced and versions[n - 1].version:
                n -= 1
            self.size -= sum(map(size_of, versions[:n]))
            del versions[:n]
            if not versions:
                del self.versions[key]
        del self.changes[: bisect_left(self.changes, revision, key=_revision)]
        if len(self.versions) < count:
            self._prune_index()

    def drop_range(self, span: Span) -> None:
        """Delete these keys with their history."""
        for key in self._keys_in(span):
            versions = self.versions.pop(key)
            self._detach_lease(versions[-1])
            self.size -= sum(map(size_of, versions))
        self.changes = [kv for kv in self.changes if kv.key in self.versions]
        self._prune_index()

    def _prune_index(self) -> None:
        self._sorted = [key for key in self._sorted if key in self.versions]
        self._new = [key for key in self._new if key in self.versions]

    def _attach_lease(self, kv: KeyValue) -> None:
        if kv.lease:
            self.leased.setdefault(kv.lease, set()).add(kv.key)

    def _detach_lease(self, kv: KeyValue) -> None:
        if kv.lease:
            self.leased[kv.lease].remove(kv.key)
            if not self.leased[kv.lease]:
                del self.leased[kv.lease]
