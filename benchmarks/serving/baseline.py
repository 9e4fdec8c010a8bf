"""Servers of this checkout beside those of an earlier one: their speed, and a rolling upgrade."""

from __future__ import annotations

from base64 import b64decode
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from pathlib import Path
from statistics import median

from ballotproof.impl.cluster.backup import verify_and_decode_backup
from ballotproof.impl.host.cluster.admin import fetch_backup
from ballotproof.impl.host.cluster.local_cluster import spawn_server

from .servers import Ours, eventually

Load = Callable[[Ours], list[tuple[float, float]]]


class Mixed(Ours):
    """A cluster whose servers in ``old`` run the sources of another checkout; at first all."""

    def __init__(self, folder: Path, checkout: Path, tables: str = "") -> None:
        super().__init__(folder, tables=tables)
        self.sources, self.old = checkout.resolve() / "src", set(range(self.nodes))
        if not (self.sources / "ballotproof").is_dir():
            raise SystemExit(f"--baseline: {checkout} is not a checkout of ballotproof")

    def start(self, n: int, *options: str) -> None:
        within = ["env", f"PYTHONPATH={self.sources}"] if n in self.old else []
        self.processes[n] = spawn_server(self.files[n], self.log(n), *options, within=within)


def compare_writes(
    folder: Path, checkout: Path, counts: Sequence[int], rounds: int, load: Load
) -> Iterator[str]:
    """Load both clusters in turns, so that both meet the same noise, and report the medians."""
    with Ours(folder / "ours") as ours, Mixed(folder / "baseline", checkout) as baseline:
        pairs = []
        for n in range(rounds):
            found = {x: load(x) for x in ((ours, baseline) if n % 2 else (baseline, ours))}
            pairs.append((found[ours], found[baseline]))
    yield "| clients | writes a second | baseline | ratio | CPU µs a write | baseline |"
    yield "| --- | --- | --- | --- | --- | --- |"
    for n, clients in enumerate(counts):
        ratio = median(new[n][0] / old[n][0] for new, old in pairs)
        rate, old_rate, cpu, old_cpu = (
            median(pair[side][n][column] for pair in pairs) for column in (0, 1) for side in (0, 1)
        )
        rates = f"{rate:,.0f} | {old_rate:,.0f} | {ratio:.0%}"
        yield f"| {clients} | {rates} | {cpu:,.0f} | {old_cpu:,.0f} |"


def upgrade(folder: Path, checkout: Path) -> Iterator[str]:
    """Upgrade one server at a time. At each stage a new server leads and compacts by size, and all
    servers must have the same state, byte for byte."""
    tables = "[raft]\nsnapshot_entries = 50\n[limits]\nstore_bytes = 2000000\n"
    with Mixed(folder, checkout, tables) as cluster:
        written: dict[bytes, bytes] = {}
        for n in range(3):
            cluster.processes[n].terminate()
            cluster.processes.pop(n).wait()
            cluster.old.remove(n)
            cluster.start(n)
            cluster.ready(n)
            if (leader := cluster.leader()) in cluster.old:
                cluster.client(leader).ask("maintenance/transfer-leadership", targetID=n + 1)
            for k in range(60):
                client, key = cluster.client(k % 3), b"%d/%d" % (n, k)
                lease = client.ask("lease/grant", TTL=3600)["ID"]
                client.ask("kv/put", key=b"hot", value=bytes(40_000))
                client.ask("kv/put", key=key, value=key, lease=lease)
                written[key] = key
                if k % 4 == 0:
                    client.ask("lease/revoke", ID=lease)
                    del written[key]
            eventually(partial(_have_same_state, cluster), 30)
            for k in range(3):
                kvs = cluster.client(k).ask("kv/range", key=b"0", range_end=b"9")["kvs"]
                if {b64decode(x["key"]): b64decode(x["value"]) for x in kvs} != written:
                    raise SystemExit(f"s{k + 1} does not have the keys that were written")
            size = cluster.client(0).ask("maintenance/status")["dbSize"]
            yield f"{n + 1} of 3 upgraded: the same state on all, {int(size):,} bytes"


def _have_same_state(cluster: Ours) -> bool:
    backups = [verify_and_decode_backup(fetch_backup(cluster.client(n))[0]) for n in range(3)]
    return backups[0] == backups[1] == backups[2]
