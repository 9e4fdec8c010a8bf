"""Run the real host of ``serve`` and ``Replica`` as a follower, with syncs on both its threads.

It compacts and installs snapshots, which are written in the background. In the end its disk fails.
"""

from __future__ import annotations

import asyncio
from contextlib import suppress
from functools import partial
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from unittest.mock import patch

from ....impl.cluster.durable_state import AtomicDiskUpdate, DurableState
from ....impl.cluster.messages import Letter
from ....impl.cluster.node import Node
from ....impl.cluster.settings import Limits, Tuning
from ....impl.core import NodeId
from ....impl.embedded.replicated_class import ReplicatedClass
from ....impl.host.cluster import data_directory
from ....impl.host.cluster.data_directory import FORM, read_promise, write_promise
from ....impl.host.cluster.node_host import NodeHost, now_ms
from ....impl.host.embedded.settings import build_config
from ....impl.host.storage.failures import StorageFailure
from ....impl.host.storage.in_memory_files import InMemoryFiles
from ....impl.host.storage.kept import Kept
from ....impl.host.transport.security import TlsContexts
from ....impl.raft.log import Entry
from ....impl.raft.messages import AppendEntries, AppendReply, InstallSnapshot, Message, RequestVote
from .disks import LateExecutor, fail_syncs, reopen_after_crash
from .object_storms import Ledger
from .serve_storms import check_letters
from .virtual_time import run_in_virtual_time

DAY_MS = 86_400_000
"""The host reads the real clock, and no timer may depend on the speed of this machine."""


class WatchedHost(NodeHost):
    crowd = acknowledged = 0

    @property
    def waiting_request_count(self) -> int:
        return self.crowd

    def _describe_diverged_write_recovery(self, group: int) -> str:
        return ""

    def check_frames(self, frames: dict[NodeId, list[Letter]]) -> None:
        check_letters(reopen_after_crash(self.disk).state, frames)
        matches = (m.match for _, m in frames.get(1, ()) if isinstance(m, AppendReply))
        self.acknowledged = max(matches, default=self.acknowledged)

    async def finish_background_syncs(self, count: int) -> None:
        for _ in range(count):
            self._unsynced.put(None)
            self._run_disk_writer_thread()
            await asyncio.sleep(0.001)

    def check_disk(self) -> None:
        """A crash keeps the last sync, but may restore the entries that a snapshot replaces."""
        node, stored = self.node, reopen_after_crash(self.disk).state
        assert (stored.founders, stored.disk) == (node.founders, node.disk), "an identity is lost"
        s, disk = node.first.stable, stored.groups.get(0)
        assert disk is not None or s.term == 0, "a record is lost"
        if disk is not None:
            assert (disk.term, disk.voted_for) == (s.term, s.voted_for), "a vote is lost"
            kept = tuple(disk.log.between(s.log.base, disk.log.last_index))
            assert (disk.log.term_at(s.log.base), kept) == (s.log.base_term, s.log.entries)
            assert disk.log.base <= (disk.snapshot.index if disk.snapshot else 0)


def run_sync_storm(chance: Random) -> None:
    large = chance.choice((0, 0, data_directory.LARGE_BYTES))
    with TemporaryDirectory() as folder, patch.object(data_directory, "LARGE_BYTES", large):
        run_in_virtual_time(partial(follow_a_leader, chance, Path(folder)))


async def follow_a_leader(chance: Random, folder: Path) -> None:
    tuning, disk = Tuning(DAY_MS, 3 * DAY_MS), Kept.create(FORM, InMemoryFiles(), b"storm")
    write_promise(disk, promised := chance.choice((1, 4)) * DAY_MS)
    founded = DurableState(dict.fromkeys(range(3), ""), disk=7)
    disk.persist(AtomicDiskUpdate([], founded.founders, founded.disk))
    disk.sync()
    node = Node(0, founded, tuning, Limits(), Random(chance.getrandbits(32)), now_ms())
    config = build_config(
        ReplicatedClass(Ledger), "s1", {"s1": "127.0.0.1:1"}, folder, tls=None, insecure=True,
        cluster=None, join=False, listen=None, tuning=tuning,
    )  # fmt: skip
    host = WatchedHost(config, disk, TlsContexts(None, "s1"), node)
    vars(host.peers)["send"] = host.check_frames
    disk.aside = LateExecutor() if chance.random() < 0.75 else None
    terms, image = [0], node.first.machine.snapshot()
    term, count, is_committed = 1, 40, True
    try:
        assert read_promise(disk) == max(promised, tuning.election_ms), "a promise is forgotten"
        waits = max(node.lease_guard.loyal_until - node.now, tuning.election_ms)
        assert waits >= promised, "a promise from before the start is broken"
        for turn in range(count + 1):
            notes: list[Message] = []
            if chance.random() < 0.25:
                term += 1
                notes.append(RequestVote(term, len(terms) - 1, terms[-1], True))
                if not is_committed and chance.random() < 0.5:
                    terms.pop()
            index, voters = len(terms) - 1, node.first.core.configuration
            if is_committed := chance.random() < 0.15:
                terms += [term] * chance.choice((1, 3))
                notes.append(
                    InstallSnapshot(term, len(terms) - 1, term, voters, len(image), 0, image)
                )
            else:
                notes.append(AppendEntries(term, index, terms[-1], (Entry(term, None),), index))
                terms.append(term)
            node.inbox.append((1, [(0, x) for x in notes]))
            if node.first.can_compact and chance.random() < 0.2:
                node.first.compact(keeps_entries=False)
            if turn == count:
                fail_syncs(disk)
            disk.snapshot_bytes, arrived = chance.choice((1, 1 << 20, 1 << 20)), now_ms()
            host.crowd, host._sync_s = chance.choice((0, 20, 200, 9000)), chance.choice((0, 1))
            host.wake()
            await asyncio.sleep(0.001)
            assert node.inbox or arrived <= node.now <= now_ms(), "a turn has another time"
            await host.finish_background_syncs(2 if turn >= count - 1 else chance.randrange(2))
            if turn < count and host.ended.done():
                host.ended.result()
            host.check_disk()
            if turn == count - 1:
                assert host.acknowledged == len(terms) - 1, "an entry is never acknowledged"
        assert host.ended.done(), "a server outlives its disk"
        with suppress(StorageFailure):
            host.ended.result()
    finally:
        host._hints_changed = False
        host._hint_file.close()
