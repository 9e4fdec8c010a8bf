"""Three servers on this machine, beside its disk, PySyncObj and etcd (if that is on the PATH).

    python -m benchmarks.cluster writes      durable writes a second, with 1, 64 and 512 clients
    python -m benchmarks.cluster failover    from kill -9 of the leader to the next answered write
    python -m benchmarks.cluster cost        messages, syncs and bytes of one request
    python -m benchmarks.cluster full        longest wait and memory, with a full store and readers
    python -m benchmarks.cluster paging      elections while a client pages through 1,000,000 keys
    python -m benchmarks.cluster writes --baseline CHECKOUT     beside an earlier version instead
    python -m benchmarks.cluster upgrade --baseline CHECKOUT    from it, one server at a time

Each client has a TLS connection to the leader, and puts 100 bytes at one of 1,000 keys, again and
again. Servers and clients share the processors and one disk: that of TMPDIR.
"""

from __future__ import annotations

import argparse
import math
import os
import random
import shutil
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from http.client import HTTPConnection
from pathlib import Path

import uvloop
from prometheus_client.parser import text_string_to_metric_families

from ballotproof.impl.host.storage.system_calls import sync_to_disk

from . import syncobj
from .baseline import compare_writes, upgrade
from .full import full
from .load import BODIES, empty_server, rates
from .paging import paging
from .servers import Etcd, Ours, Slowed

STORED_BYTES, PROBE_BYTES = 130, 8 << 20


def counted(cluster: Ours) -> Counter[str]:
    """The metrics of all servers, added up."""
    found: Counter[str] = Counter()
    for n in cluster.processes:
        with closing(cluster.client(n).connect()) as connection:
            connection.request("GET", "/metrics")
            text = connection.getresponse().read().decode()
        for family in text_string_to_metric_families(text):
            for sample in family.samples:
                if sample.name == "process_cpu_seconds_total":
                    found["cpu_us"] += round(1e6 * sample.value)
                elif sample.name.startswith("ballotproof_"):
                    found[sample.labels.get("kind", sample.name)] += round(sample.value)
    return found


def load(cluster: Ours, counts: Sequence[int], seconds: float) -> list[tuple[float, float]]:
    """Writes a second, and the processor time of all servers for one, in microseconds."""
    at, context = cluster.addresses[cluster.leader()][0], cluster.client(0).context
    return uvloop.run(rates(at, context, counts, seconds, lambda: counted(cluster)["cpu_us"]))


def disk(folder: Path, clients: int, seconds: float, slow_ms: float) -> float:
    """Writes a second if three servers did nothing but store one write of each client and sync, as
    ours do it: into zeros that were written before."""
    data, together = os.urandom(clients * STORED_BYTES), threading.Barrier(3)

    def syncs(n: int) -> int:
        with (folder / f"probe{n}").open("wb", buffering=0) as file:
            file.write(bytes(PROBE_BYTES))
            sync_to_disk(file.fileno())
            together.wait(60)
            done, until = 0, time.monotonic() + seconds
            while time.monotonic() < until:
                os.pwrite(file.fileno(), data, done * len(data) % PROBE_BYTES)
                sync_to_disk(file.fileno(), times=False)
                if slow_ms:
                    time.sleep(slow_ms / 1000)
                done += 1
        return done

    with ThreadPoolExecutor(3) as pool:
        return clients * sorted(pool.map(syncs, range(3)))[1] / seconds


def row(*cells: object) -> str:
    return "| " + " | ".join(map(str, cells)) + " |"


def writes(
    folder: Path, counts: list[int], seconds: float, slow_ms: float, *, alone: bool
) -> Iterator[str]:
    with Slowed(folder / "ours", slow_ms) if slow_ms else Ours(folder / "ours") as cluster:
        ours = load(cluster, counts, seconds)

    def beside(name: str, rates: Sequence[float]) -> str:
        both = zip(ours, rates, strict=True)
        return row(name, *(f"{x:,.0f} ({mine / x:.2f}x)" if x else "0" for (mine, _), x in both))

    yield row("writes a second, by number of clients", *counts)
    yield row(*["---"] * (len(counts) + 1))
    yield row("ballotproof", *(f"{x:,.0f}" for x, _ in ours))
    probed = [disk(folder, n, min(seconds, 1), slow_ms) for n in counts]
    if slow_ms:
        yield beside(f"what syncs allow, each slowed by {slow_ms:g} ms", probed)
        return
    yield beside("what the disk's syncs allow", probed)
    with empty_server(cluster.authority.parent) as at:
        answered = uvloop.run(rates(at, cluster.client(0).context, counts, min(seconds, 1)))
    yield beside("one TLS server that only answers", [x for x, _ in answered])
    spent = {"ballotproof": ours}
    if not alone:
        for name, tuned in (("PySyncObj", False), ("PySyncObj, sending every 2 ms", True)):
            yield beside(name, syncobj.rates(folder / name, counts, seconds, tuned=tuned))
        if shutil.which("etcd"):
            with Etcd(folder / "etcd") as etcd:
                name = f"etcd {etcd.client(0).ask('maintenance/status')['version']}"
                spent[name] = load(etcd, counts, seconds)
            yield beside(name, [x for x, _ in spent[name]])
    for name, found in spent.items():
        yield row(f"CPU µs a write, all servers of {name}", *(f"{x:,.0f}" for _, x in found))


def ask(connection: HTTPConnection, path: str) -> None:
    connection.request("POST", f"/v3/{path}", BODIES[0])
    response = connection.getresponse()
    said = response.read()
    if response.status != 200:
        raise RuntimeError(said.decode())


def failover(folder: Path, kills: int, election_ms: int) -> Iterator[str]:
    """The leader is killed right after a write, when the others have the longest to wait."""
    times = []
    tables = f"[raft]\nelection_ms = {election_ms}\nheartbeat_ms = {election_ms // 10}\n"
    with Ours(folder, tables=tables) as cluster:
        for _ in range(kills):
            leader = cluster.leader()
            with closing(cluster.client((leader + random.randint(1, 2)) % 3).connect()) as other:
                ask(other, "kv/put")
                began = time.monotonic()
                cluster.kill(leader)
                ask(other, "kv/put")
                times.append(1000 * (time.monotonic() - began) / election_ms)
            cluster.start(leader)
            cluster.ready(leader)
    times.sort()
    yield (
        f"{kills} kills, in election timeouts of {election_ms} ms: median {times[kills // 2]:.2f}, "
        f"99th percentile {times[math.ceil(0.99 * kills) - 1]:.2f}, longest {times[-1]:.2f}"
    )


def cost(folder: Path, requests: int) -> Iterator[str]:
    """One request after another, by the servers' own counters; heartbeats are among them."""
    yield row("request", "messages", "syncs", "bytes between servers")
    yield row(*["---"] * 4)
    for leases in (False, True):
        tables = (
            f"[raft]\nheartbeat_ms = 500\nelection_ms = 1500\nlease_reads = {str(leases).lower()}\n"
        )
        with Ours(folder / str(leases), tables=tables) as cluster:
            time.sleep(2)  # the servers announce themselves
            leader = cluster.leader()
            for what, path in (
                [("read by lease", "kv/range")]
                if leases
                else [("write", "kv/put"), ("read", "kv/range")]
            ):
                for where, n in (("the leader", leader), ("a follower", (leader + 1) % 3)):
                    before = counted(cluster)
                    with closing(cluster.client(n).connect()) as connection:
                        for _ in range(requests):
                            ask(connection, path)
                    x = counted(cluster) - before
                    sent = sum(k for kind, k in x.items() if kind[0].isupper() and kind != "Pulse")
                    syncs, size = (
                        x["ballotproof_sync_seconds_count"],
                        x["ballotproof_sent_bytes_total"],
                    )
                    yield row(
                        f"{what} at {where}",
                        f"{sent / requests:.1f}",
                        f"{syncs / requests:.1f}",
                        size // requests,
                    )


def main(arguments: Sequence[str] | None = None) -> None:
    parser = argparse.ArgumentParser(
        "python -m benchmarks.cluster",
        description=__doc__,
        formatter_class=argparse.RawTextHelpFormatter,
    )
    parser.add_argument("what", choices=["writes", "failover", "cost", "full", "paging", "upgrade"])
    parser.add_argument("--clients", type=int, nargs="+", default=[1, 64, 512])
    parser.add_argument("--seconds", type=float, default=3.0, help="for each rate")
    parser.add_argument("--alone", action="store_true", help="without PySyncObj and etcd")
    parser.add_argument("--slow-ms", type=float, default=0.0, help="added to each sync; alone")
    parser.add_argument("--value-bytes", type=int, default=4096, help="of a full store")
    parser.add_argument("--kills", type=int, default=100)
    parser.add_argument("--election-ms", type=int, default=1000)
    parser.add_argument("--keys", type=int, default=1_000_000, help="to page through")
    parser.add_argument("--baseline", type=Path, help="a checkout of an earlier version")
    parser.add_argument("--rounds", type=int, default=5, help="beside the baseline")
    given = parser.parse_args(arguments)
    if given.what == "upgrade" and given.baseline is None:
        parser.error("upgrade needs --baseline CHECKOUT")
    with tempfile.TemporaryDirectory(prefix="ballotproof-") as name:
        lines = {
            "writes": writes(
                Path(name), given.clients, given.seconds, given.slow_ms, alone=given.alone
            ),
            "failover": failover(Path(name), given.kills, given.election_ms),
            "cost": cost(Path(name), 300),
            "full": full(Path(name), given.value_bytes),
            "paging": paging(Path(name), given.keys),
        }
        if given.baseline is not None:
            loaded = partial(load, counts=given.clients, seconds=given.seconds)
            lines["upgrade"] = upgrade(Path(name), given.baseline)
            lines["writes"] = compare_writes(
                Path(name), given.baseline, given.clients, given.rounds, loaded
            )
        for line in lines[given.what]:
            print(line, flush=True)


if __name__ == "__main__":
    main()
