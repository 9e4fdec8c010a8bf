"""Run the real host of ``serve`` and ``Replica`` as a follower, with syncs on both its threads."""

from __future__ import annotations

import asyncio
from functools import partial
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from typing import Any

from ....impl.cluster.durable_state import DurableState
from ....impl.cluster.messages import Letter
from ....impl.cluster.node import Node
from ....impl.cluster.settings import Limits, Tuning
from ....impl.core import NodeId
from ....impl.embedded.replicated_class import ReplicatedClass
from ....impl.host.cluster.data_directory import FORM, read_promise, write_promise
from ....impl.host.cluster.node_host import NodeHost, now_ms
from ....impl.host.embedded.settings import build_config
from ....impl.host.storage.in_memory_files import InMemoryFiles
from ....impl.host.storage.kept import Kept
from ....impl.host.transport.security import TlsContexts
from ....impl.raft.log import Entry
from ....impl.raft.messages import AppendEntries, AppendReply, RequestVote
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
        files: Any = self.disk.store.files
        image = tuple((name, x.durable) for name, x in files.durable_names.items())
        check_letters(Kept.open(FORM, InMemoryFiles(image), b"storm").state, frames)
        matches = (m.match for _, m in frames.get(1, ()) if isinstance(m, AppendReply))
        self.acknowledged = max(matches, default=self.acknowledged)

    def finish_background_syncs(self) -> None:
        self._unsynced.put(None)
        self._run_disk_writer_thread()


def run_sync_storm(chance: Random) -> None:
    with TemporaryDirectory() as folder:
        run_in_virtual_time(partial(follow_a_leader, chance, Path(folder)))


async def follow_a_leader(chance: Random, folder: Path) -> None:
    tuning, disk = Tuning(DAY_MS, 3 * DAY_MS), Kept.create(FORM, InMemoryFiles(), b"storm")
    write_promise(disk, promised := chance.choice((1, 4)) * DAY_MS)
    founded = DurableState(dict.fromkeys(range(3), ""))
    node = Node(0, founded, tuning, Limits(), Random(chance.getrandbits(32)), now_ms())
    config = build_config(
        ReplicatedClass(Ledger), "s1", {"s1": "unused.invalid:1"}, folder, tls=None, insecure=True,
        cluster=None, join=False, listen=None, tuning=tuning,
    )  # fmt: skip
    host = WatchedHost(config, disk, TlsContexts(None, "s1"), node)
    vars(host.peers)["send"] = host.check_frames
    term, last_term, count = 1, 0, 40
    try:
        assert read_promise(disk) == max(promised, tuning.election_ms), "a promise is forgotten"
        waits = max(node.lease_guard.loyal_until - node.now, tuning.election_ms)
        assert waits >= promised, "a promise from before the start is broken"
        for index in range(count):
            if chance.random() < 0.2:
                term += 1
                node.inbox.append((1, [(0, RequestVote(term, index, last_term, True))]))
            entry = AppendEntries(term, index, last_term, (Entry(term, None),), index)
            node.inbox.append((1, [(0, entry)]))
            last_term, arrived = term, now_ms()
            host.crowd, host._sync_s = chance.choice((0, 20, 200, 9000)), chance.choice((0, 1))
            host.wake()
            await asyncio.sleep(0.001)
            assert node.inbox or arrived <= node.now <= now_ms(), "a turn has another time"
            for _ in range(2 if index == count - 1 else chance.randrange(2)):
                host.finish_background_syncs()
                await asyncio.sleep(0.001)
            if host.ended.done():
                host.ended.result()
        assert host.acknowledged == count, "an entry is never acknowledged"
    finally:
        host._hints_changed = False
        host._hint_file.close()
