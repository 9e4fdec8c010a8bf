"""What a search writes into a checkpoint (:mod:`.checkpoint`), when, and what it takes from one."""

from __future__ import annotations

import time

from ...backends.symmetry import Symmetry
from ...explore.resources import Resources
from ...explore.search import (
    Search,
)
from ..machine.interface import Meta
from ..program.programs import source_digest
from .checkpoint import Header, read_header
from .disk import Disk, would_fit
from .judge import Judge
from .memory import Budget
from .recognise import compare, identity, is_known, program_name

__all__ = ["Sitting"]


class Sitting:
    """One run of a search, which may take up a checkpoint and put others down."""

    def __init__(
        self,
        search: Search,
        judge: Judge,
        disk: Disk,
        resources: Resources,
        symmetry: Symmetry | None,
    ) -> None:
        self._search, self.judge, self.disk, self.archive = search, judge, disk, disk.archive
        self.resources, self.symmetry = resources, symmetry
        self.system, self.claims = judge.system, judge.claims
        self.stored, self.source = judge.stored, judge.source
        self.place: list[tuple[int, list[int]]] = []
        self._due_s = time.monotonic()

    @property
    def due(self) -> bool:
        """Whether it is time for a checkpoint."""
        return self.archive is not None and time.monotonic() >= self._due_s

    def begin(self) -> None:
        """New files, for shards that are not those of the last checkpoint."""
        if self.archive is not None:
            with self.disk.refusals():
                self.archive.begin(len(self.stored.shards))
            self._due_s = time.monotonic() + self.resources.every_s

    def mark(self) -> None:
        """Remember how far the search is, before it goes on: all that was sent has arrived."""
        actions = self.source.actions
        self.place = [
            (int(s.meta[Meta.NEXT]), [s.counts[i] for i in range(2 * actions)])
            for s in self.stored.shards
        ]

    def put_down(self, inside: int, home: int) -> None:
        """Write a checkpoint, as of the last edge. What has been found since will be found again,
        and is then not new. **Errors** Stopped when it cannot be written; the one before is whole.
        """
        archive = self.archive
        assert archive is not None
        bounds, result = self.source.bounds, self._search.result
        with self.disk.refusals():
            header = Header(
                program=program_name(self.source),
                model=identity(self.system, self.claims, self.symmetry),
                written_by=source_digest(),
                actions=list(self.system.actions),
                options=self.resources.options,
                shards=archive.put(self.stored.shards, self.stored.starts[-1], self.place),
                generation=archive.generation,
                serial=archive.serial,
                stride=archive.stride,
                low=bounds.low,
                high=bounds.high,
                room=bounds.room,
                keys=bounds.keys,
                patterns=bounds.patterns.record(),
                starts=self.stored.starts,
                levels=result.levels,
                initial=result.initial,
                inside=inside,
                seconds=self._search.elapsed_s(),
                witnesses=self.judge.seen,
                deadlock=self.claims.deadlock,
                forgets=result.outside_at_least,
                home=f"{home:x}",
            )
            archive.commit(header)
        result.checkpoint = str(archive.folder)
        self._due_s = time.monotonic() + self.resources.every_s

    def header(self) -> tuple[Header, bool]:
        """That of the checkpoint, and whether its program is known. **Errors** CheckpointError."""
        archive = self.archive
        assert archive is not None
        header = read_header(archive.folder)
        known = is_known(header, archive, self.system, self.claims, self.symmetry, self.source)
        return header, known

    def load(self, header: Header, budget: Budget, *, known: bool) -> bool:
        """Give its states to empty shards; whether these hold them in memory.
        **Errors** CheckpointError."""
        archive, stored = self.archive, self.stored
        assert archive is not None
        stored.starts = [list(s) for s in header.starts]
        into_memory = would_fit(header, self.stored.shards, budget)
        archive.load(header, self.stored.shards, into_memory=into_memory)
        if not known:
            compare(header, archive, self.system, self.claims, self.stored)
        self.judge.recall([stored.unpacked(words) for words in header.witnesses])
        for shard, kept in zip(self.stored.shards, header.shards, strict=True):
            shard.meta[Meta.INSIDE] = kept.inside
            for i, count in enumerate(kept.counts):
                shard.counts[i] = count
        self._due_s = time.monotonic() + self.resources.every_s
        self._search.result.outside_at_least = header.forgets
        self._search.result.checkpoint = str(archive.folder)
        return into_memory
