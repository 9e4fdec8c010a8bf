"""The keys of one group, each with its versions back to the last compaction.

All that one request changes has the same revision, the next. An empty store is at 1.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right, insort
from operator import attrgetter

from msgspec import Struct

from .api import KeyValue
from .errors import Why
from .spans import Span

__all__ = ["VERSION_BYTES", "Keys", "SavedKeys", "size_of"]

VERSION_BYTES = 256

_revision = attrgetter("mod_revision")


def size_of(kv: KeyValue) -> int:
    """What a version counts for the quota: its bytes, and about what Python needs to hold them.
    A deletion is free: the latest outlasts every compaction, and must not keep a store full."""
    return len(kv.key) + len(kv.value) + VERSION_BYTES if kv.version else 0


class SavedKeys(Struct, frozen=True):
    """``changes`` names the key of each change that a watch can still be told, in order."""

    revision: int = 1
    compacted: int = -1
    versions: list[list[KeyValue]] = []
    changes: list[bytes] = []


class Keys:
    """**Cost** One key O(1); a span O(log n) and its length. New keys are sorted in when a span is
    next asked for."""

    def __init__(self, saved: SavedKeys) -> None:
        self.revision, self.compacted = saved.revision, saved.compacted
        self.versions = {x[0].key: list(x) for x in saved.versions}
        self.size = sum(size_of(kv) for x in saved.versions for kv in x)
        self.scanned = 0
        """How many keys were looked at for spans; a measure of work, and no part of the state."""
        self._sorted: list[bytes] = []
        self._new = list(self.versions)
        left = {key: reversed(self.versions[key]) for key in saved.changes}
        self.changes = [next(left[key]) for key in reversed(saved.changes)][::-1]
        self.leased: dict[int, set[bytes]] = {}
        for x in saved.versions:
            self._attach(x[-1])

    def saved(self) -> SavedKeys:
        changes = [kv.key for kv in self.changes]
        return SavedKeys(self.revision, self.compacted, list(self.versions.values()), changes)

    # ------------------------------------------------------------------------------ reading
    def get(self, key: bytes, revision: int = 0) -> KeyValue | None:
        """As it was at this revision; at 0, as it is."""
        versions = self.versions.get(key)
        if versions is None:
            return None
        n = bisect_right(versions, revision, key=_revision) if revision > 0 else len(versions)
        return versions[n - 1] if n and versions[n - 1].version else None

    def within(self, span: Span, revision: int = 0) -> list[KeyValue]:
        if revision <= 0:
            versions = self.versions
            return [x for key in self._names(span) if (x := versions[key][-1]).version]
        return [kv for key in self._names(span) if (kv := self.get(key, revision)) is not None]

    def since(self, revision: int, most: int) -> list[KeyValue]:
        """The changes from this revision on: ``most``, and the rest of the last one's revision."""
        changes = self.changes
        first = bisect_left(changes, revision, key=_revision)
        if first + most >= len(changes):
            return changes[first:]
        last = changes[first + most - 1].mod_revision
        return changes[first : bisect_right(changes, last, key=_revision)]

    def _names(self, span: Span) -> list[bytes]:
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
    def change(self, kv: KeyValue) -> None:
        """A new version, of the latest revision or the next."""
        self.add(kv)
        self.changes.append(kv)
        self.revision = kv.mod_revision

    def put(self, key: bytes, value: bytes) -> int:
        """The most frequent :meth:`change`: a value without a lease, at the next revision."""
        self.revision = revision = self.revision + 1
        versions = self.versions.get(key)
        if versions is not None and (old := versions[-1]).version:
            kv = KeyValue(old.key, old.create_revision, revision, old.version + 1, value)
            if old.lease:
                self._detach(old)
            versions.append(kv)
            self.size += len(key) + len(value) + VERSION_BYTES
        else:
            self.add(kv := KeyValue(key, revision, revision, 1, value))
        self.changes.append(kv)
        return revision

    def add(self, kv: KeyValue) -> None:
        """A version that no watch is told of."""
        versions = self.versions.get(kv.key)
        if versions is None:
            self.versions[kv.key] = [kv]
            self._new.append(kv.key)
        else:
            self._detach(versions[-1])
            versions.append(kv)
        self._attach(kv)
        self.size += size_of(kv)

    def compact(self, revision: int) -> None:
        """Forget what is needed only for earlier revisions. **Errors** Failure."""
        if revision <= self.compacted:
            raise Why.COMPACTED()
        if revision > self.revision:
            raise Why.FUTURE()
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
            self._tidy()

    def drop(self, span: Span) -> None:
        """Forget these keys, with their past."""
        for key in self._names(span):
            versions = self.versions.pop(key)
            self._detach(versions[-1])
            self.size -= sum(map(size_of, versions))
        self.changes = [kv for kv in self.changes if kv.key in self.versions]
        self._tidy()

    def _tidy(self) -> None:
        self._sorted = [key for key in self._sorted if key in self.versions]
        self._new = [key for key in self._new if key in self.versions]

    def _attach(self, kv: KeyValue) -> None:
        if kv.lease:
            self.leased.setdefault(kv.lease, set()).add(kv.key)

    def _detach(self, kv: KeyValue) -> None:
        if kv.lease:
            self.leased[kv.lease].remove(kv.key)
            if not self.leased[kv.lease]:
                del self.leased[kv.lease]
