"""Page through a large range at the leader while clients write, and count the elections."""

from __future__ import annotations

import hashlib
import threading
import time
from base64 import b64decode
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import msgspec

from .servers import Ours, eventually

TABLES = "[limits]\nstore_bytes = 1073741824\nrequest_ms = 60000\nkeep_revisions = 1000000\n"
SPAN = {"key": b"k/", "range_end": b"k0"}
TXN_PUTS, LOADERS, WRITERS = 125, 4, 4
PAGE_KEYS = 500
SETTLE_S = 15.0
"""Until each server has had its turn for a snapshot, for which it gives up its leadership."""
LONGEST_S = 900.0


def _ask(connection: HTTPConnection, path: str, **request: object) -> Any:
    connection.request("POST", f"/v3/{path}", msgspec.json.encode(request))
    with connection.getresponse() as response:
        answer = msgspec.json.decode(response.read())
    if response.status != 200:
        raise RuntimeError(answer["error"])
    return answer


def _scatter(n: int) -> bytes:
    return b"k/" + hashlib.blake2s(b"%d" % n, digest_size=8).hexdigest().encode()


def _load(cluster: Ours, keys: int, loader: int) -> None:
    with closing(cluster.client(0).connect()) as connection:
        for first in range(loader * TXN_PUTS, keys, LOADERS * TXN_PUTS):
            numbers = range(first, min(first + TXN_PUTS, keys))
            puts = [{"request_put": {"key": _scatter(n)}} for n in numbers]
            _ask(connection, "kv/txn", success=puts)


def _page_through(connection: HTTPConnection) -> str:
    """Read all pages at the revision of the first, as Kubernetes does."""
    page = _ask(connection, "kv/range", limit=PAGE_KEYS, **SPAN)
    revision, count, read = page["header"]["revision"], int(page["count"]), len(page["kvs"])
    while page.get("more"):
        rest = SPAN | {"key": b64decode(page["kvs"][-1]["key"]) + b"\0"}
        page = _ask(connection, "kv/range", limit=PAGE_KEYS, revision=revision, **rest)
        read += len(page["kvs"])
    if read != count:
        raise RuntimeError(f"the pages have {read} keys, not {count}")
    return f"reads {read:,} keys in pages of {PAGE_KEYS}"


def _read_first_pages(connection: HTTPConnection) -> str:
    for _ in range(100):
        _ask(connection, "kv/range", limit=10, **SPAN)
    return "reads 100 first pages of 10"


def _read_newest(connection: HTTPConnection) -> str:
    _ask(connection, "kv/range", limit=10, sort_target="MOD", sort_order="DESCEND", **SPAN)
    return "reads the 10 newest keys"


def _back_up(connection: HTTPConnection) -> str:
    connection.request("POST", "/v3/maintenance/snapshot", b"{}")
    with connection.getresponse() as response:
        if response.status != 200 or sum(b'"blob"' not in line for line in response):
            raise RuntimeError("the backup has failed")
    return "takes a backup"


def _delete_quarter(connection: HTTPConnection) -> str:
    deleted = _ask(connection, "kv/deleterange", key=b"k/", range_end=b"k/4")["deleted"]
    return f"deletes {int(deleted):,} keys at once"


def _term(cluster: Ours) -> int:
    return max(int(cluster.client(n).ask("maintenance/status")["raftTerm"]) for n in range(3))


def _measure(cluster: Ours, request: Callable[[HTTPConnection], str], first: int) -> str:
    over, until = threading.Event(), time.monotonic() + LONGEST_S

    connections = [cluster.client(n % 3).connect() for n in range(WRITERS)]

    def write(n: int) -> list[float]:
        waits: list[float] = []
        with closing(connections[n]) as connection:
            while not over.wait(0.02) and (began := time.monotonic()) < until:
                _ask(connection, "kv/put", key=_scatter(first + WRITERS * len(waits) + n))
                waits.append(time.monotonic() - began)
        return waits

    leader, term = cluster.leader(), _term(cluster)
    with ThreadPoolExecutor(WRITERS) as pool, closing(cluster.client(leader).connect()) as reader:
        writers, began = pool.map(write, range(WRITERS)), time.monotonic()
        try:
            what, seconds = request(reader), time.monotonic() - began
            time.sleep(2)  # an election would come within two timeouts
        finally:
            over.set()
    waits = [x for some in writers for x in some]
    elections = _term(cluster) - term
    return f"| {what} | {seconds:.1f} s | {len(waits):,} | {max(waits):.2f} s | {elections} |"


def paging(folder: Path, keys: int) -> Iterator[str]:
    with Ours(folder, tables=TABLES) as cluster:
        with ThreadPoolExecutor(LOADERS) as pool:
            list(pool.map(partial(_load, cluster, keys), range(LOADERS)))
        time.sleep(SETTLE_S)
        for n in range(3):
            eventually(partial(cluster.client(n).ask, "/health"))
        yield "| a client of the leader | in | writes meanwhile | longest write | elections |"
        yield "| --- | --- | --- | --- | --- |"
        requests = _page_through, _read_first_pages, _read_newest, _back_up, _delete_quarter
        for n, request in enumerate(requests, 1):
            yield _measure(cluster, request, keys + n * 1_000_000)
