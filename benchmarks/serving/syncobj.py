"""PySyncObj with its journal, as a peer: three processes, and the leader is its own client.

It is a library, so it pays for no HTTP and no TLS here; and it does not sync its journal.
"""

from __future__ import annotations

import importlib
import multiprocessing
import time
from multiprocessing.queues import Queue
from pathlib import Path

from .servers import free_addresses

TUNED = {"autoTickPeriod": 0.001, "appendEntriesPeriod": 0.002}
"""By default it sends what has come ten times a second."""
LONGEST_S = 120


def _member(
    me: str,
    others: list[str],
    options: dict[str, object],
    counts: list[int],
    seconds: float,
    out: Queue[list[float]],
) -> None:
    library = importlib.import_module("pysyncobj")  # it has no types
    values = importlib.import_module("pysyncobj.batteries").ReplDict()
    node = library.SyncObj(me, others, library.SyncObjConf(**options), consumers=[values])
    end = time.monotonic() + LONGEST_S
    while not node._isLeader():
        if time.monotonic() > end:
            return
        time.sleep(0.05)
    values.set("ready", b"", sync=True)

    def rate(clients: int) -> float:
        done, until = 0, time.monotonic() + seconds

        def write(_: object = None, error: int | None = None) -> None:
            nonlocal done
            if time.monotonic() < until:
                done += error == 0
                values.set(f"key/{done % 1000:04}", bytes(100), callback=write)

        for _ in range(clients):
            write()
        time.sleep(seconds + 0.2)
        return done / seconds

    out.put([rate(clients) for clients in counts])


def rates(folder: Path, counts: list[int], seconds: float, *, tuned: bool) -> list[float]:
    """Writes a second, with so many under way."""
    folder.mkdir()
    context = multiprocessing.get_context("spawn")
    out: Queue[list[float]] = context.Queue()
    names, members = [str(at) for at, _ in free_addresses(3)], []
    for n, me in enumerate(names):
        files = {
            "journalFile": str(folder / f"{n}.journal"),
            "fullDumpFile": str(folder / f"{n}.dump"),
        }
        options = {
            **files,
            "bindAddress": me,
            "connectionRetryTime": 0.2,
            "raftMinTimeout": 1.0,  # as the others have it
            "raftMaxTimeout": 2.0,
            **(TUNED if tuned else {}),
        }
        arguments = me, [x for x in names if x != me], options, counts, seconds, out
        members.append(context.Process(target=_member, args=arguments, daemon=True))
        members[-1].start()
    try:
        return out.get(timeout=LONGEST_S)
    finally:
        for member in members:
            member.kill()
            member.join()
