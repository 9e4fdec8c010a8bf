"""Where states go that leave memory: into the checkpoint, or into files that pass."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from ...explore.resources import Resources
from ...explore.search import Stopped, Why
from ..machine.runtime import Code
from . import store
from .checkpoint import Archive, Header
from .memory import Budget
from .store import Shard

__all__ = ["Disk", "would_fit"]


def would_fit(header: Header, shards: Sequence[Shard], budget: Budget) -> bool:
    """Whether the states of a checkpoint fit into memory."""
    counts = [sum(p.states for p in s.pieces) for s in header.shards]
    needed = sum(s.needed(n) for s, n in zip(shards, counts, strict=True))
    return budget.left(needed) >= 0 and max(counts) <= store.MOST_HELD


class Disk:
    """The files of one search; ``archive`` if they are a checkpoint too.

    **Errors** Stopped, where the system refuses something.
    """

    def __init__(self, resources: Resources, code: Code, stride: int) -> None:
        self._code, self._stride = code, stride
        self._beside = resources.disk
        self.archive: Archive | None = None
        if resources.checkpoint is not None:
            self.archive = Archive(resources.checkpoint, code, stride)
        self._passing: Archive | None = None

    @contextmanager
    def refusals(self) -> Iterator[None]:
        """What the system refuses ends the search."""
        try:
            yield
        except OSError as error:
            files = self.archive or self._passing
            where = error.filename or (self._beside if files is None else files.folder)
            said = error.strerror or str(error)
            raise Stopped(Why.DISK, said if where is None else f"{where}: {said}") from error

    def put(self, shards: Sequence[Shard]) -> None:
        """Write all states down; none is left in memory."""
        with self.refusals():
            files = self._files(len(shards))
            for shard in shards:
                files.append(shard)
        for shard in shards:
            shard.forget(files)

    def _files(self, shards: int) -> Archive:
        if self.archive is not None:
            return self.archive
        if self._passing is None:
            import tempfile  # noqa: PLC0415  # few searches need a disk

            folder = Path(tempfile.mkdtemp(prefix="ballotproof-", dir=self._beside))
            self._passing = Archive(folder, self._code, self._stride, passing=True)
            self._passing.begin(shards)
        return self._passing

    def sift(self, shard: Shard) -> None:
        """Strike out the candidates of a shard that are on disk."""
        self._files(shard.shards).sift(shard)

    def used_bytes(self, shards: Sequence[Shard]) -> int:
        """What the states take that are there only."""
        if self._passing is not None:
            return self._passing.size_bytes
        if self.archive is not None and any(s.base for s in shards):
            return self.archive.size_bytes
        return 0

    def close(self) -> None:
        for files in (self.archive, self._passing):
            if files is not None:
                files.close()
