"""A store at its default limit: how long a small write may wait, and how much memory it takes."""

from __future__ import annotations

import re
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path

import msgspec

from ballotproof.impl.cluster.settings import Limits

from .servers import Ours, eventually

READERS = 50
SETTLE_S = 12.0
"""Until each server has had its turn for a snapshot."""


def _asked(connection: HTTPConnection, path: str, **request: object) -> int:
    connection.request("POST", f"/v3/{path}", msgspec.json.encode(request))
    with connection.getresponse() as response:
        while response.read(1 << 20):
            pass
        return response.status


def _peak_mb(pid: int) -> int:
    """**Linux** proc_pid_status(5)."""
    return int(re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) >> 10


def _during(cluster: Ours, work: Callable[[], str]) -> str:
    over = threading.Event()

    def longest(n: int) -> float:
        waited = 0.0
        with closing(cluster.client(n).connect()) as connection:
            while not over.wait(0.05):
                began = time.monotonic()
                _asked(connection, "kv/deleterange", key=b"probe")  # a full store takes this write
                waited = max(waited, time.monotonic() - began)
        return waited

    with ThreadPoolExecutor(3) as pool:
        waits = pool.map(longest, range(3))
        try:
            what = work()
        finally:
            over.set()
    memory = max(_peak_mb(x.pid) for x in cluster.processes.values())
    return f"| {what} | {max(waits):.2f} s | {memory:,} MiB |"


def full(folder: Path, value_bytes: int) -> Iterator[str]:
    value, at_once = bytes(value_bytes), min(128, max(1, (512 << 10) // value_bytes))

    def fill() -> str:
        with closing(cluster.client(0).connect()) as connection:
            for n in range(0, 2 * Limits().store_bytes // value_bytes, at_once):
                keys = (b"%09d" % k for k in range(n, n + at_once))
                puts = [{"request_put": {"key": key, "value": value}} for key in keys]
                if _asked(connection, "kv/txn", success=puts) == 429:
                    break
        time.sleep(SETTLE_S)
        return f"the store is filled with values of {value_bytes:,} bytes"

    def read(_: int) -> int:
        with closing(cluster.client(leader).connect()) as connection:
            return _asked(connection, "kv/range", key=b"\0", range_end=b"\0")

    def crowd() -> str:
        with ThreadPoolExecutor(READERS) as pool:
            got = Counter(pool.map(read, range(READERS)))
        return f"{READERS} clients read all of it: {got[200]} are answered, {got[429]} get 429"

    def join() -> str:
        began, client = time.monotonic(), cluster.client(0)
        client.ask("cluster/member/add", peerURLs=[f"https://{cluster.addresses[3][1]}"])
        cluster.start(3, "--new")
        eventually(lambda: cluster.client(3).ask("/health"))
        return f"a server joins, in {time.monotonic() - began:.0f} s"

    yield "| while | longest wait of a small write | most memory of a server so far |"
    yield "| --- | --- | --- |"
    with Ours(folder, spare=1) as cluster:
        yield _during(cluster, fill)
        leader = cluster.leader()
        yield _during(cluster, crowd)
        yield _during(cluster, join)
