"""Retrying clients of `run`, `serve` and `Replica`, as processes under faults.

python -m benchmarks.retries faults --runs 20
python -m benchmarks.retries faults --baseline OLD     `run` and `Replica` also upgrade from there
python -m benchmarks.retries speed --baseline OLD      writes a second of `run`
"""

from __future__ import annotations

import asyncio
import os
import signal
import subprocess
import sys
import tempfile
import time
from base64 import b64decode
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from random import Random
from statistics import median
from threading import Event
from typing import Any
from unittest.mock import patch

import click
from msgspec import json

from ballotproof.impl.host.cluster.client import RequestFailed
from ballotproof.model_check.observed.history.linearize import Budget, Linearizable, linearize
from ballotproof.model_check.observed.history.objects import KEY_VALUE
from ballotproof.model_check.observed.history.operation import History
from ballotproof.running import LocalCluster

from .paxos import FAULTS, FaultRun, measure_writes_per_second
from .servers import Ours, eventually, free_addresses

CORES = ("impl.raft", "impl.paxos.multi")
NAMES = ("s1", "s2", "s3")
CHECKOUT = click.Path(exists=True, file_okay=False, resolve_path=True, path_type=Path)


def choose_sources(checkout: Path | None) -> dict[str, str]:
    return {"PYTHONPATH": str((checkout or Path(__file__).parents[2]) / "src")}


class UpgradeRun(FaultRun):
    """A fault that is a server's name restarts it with this checkout."""

    async def inject(self, fault: str) -> None:
        if fault in NAMES:
            self.cluster.kill(fault)
            await asyncio.to_thread(self.cluster.start, fault)
            while fault == NAMES[-1] and any(x._caller.session is None for x in self.clients):
                await self.wait_for_answers()
        else:
            await super().inject(fault)


def run_registers(core: str, folder: Path, seed: int, baseline: Path | None) -> Counter[str]:
    options = ["--tick-ms=3", *(["--snapshot-entries=16"] if core == CORES[1] else [])]
    with ExitStack() as stack:
        with patch.dict(os.environ, choose_sources(baseline)):
            cluster = stack.enter_context(LocalCluster(core, 3, folder, options=options))
        run = UpgradeRun(cluster, seed)
        if baseline is not None:
            run.faults[:0] = [x for name in NAMES for x in ("pause the leader", name)]
        asyncio.run(run.run())
        alive = all(x.poll() is None for x in cluster.processes.values())
    verdict = linearize(History.of(run.history), KEY_VALUE, Budget(2_000_000))
    return Counter(calls=len(run.history), failed=not (alive and isinstance(verdict, Linearizable)))


class Ledgers:
    """Three processes of ``ledger_replica.py``."""

    def __init__(self, folder: Path, stack: ExitStack) -> None:
        self.folder, self.stack = folder, stack
        self.addresses = [str(at) for at, _ in free_addresses(3)]
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def restart(self, name: str, checkout: Path | None) -> None:
        if name in self.processes:
            self.processes[name].kill()
            self.processes[name].wait()
        script = str(Path(__file__).with_name("ledger_replica.py"))
        command = [sys.executable, "-P", script, name, str(self.folder), *self.addresses]
        env, pipe = os.environ | choose_sources(checkout), subprocess.PIPE
        process = subprocess.Popen(command, env=env, stdin=pipe, stdout=pipe)
        self.processes[name] = self.stack.enter_context(process)
        self.stack.callback(process.kill)

    def ask(self, name: str, *requests: object) -> list[Any]:
        process: Any = self.processes[name]
        process.stdin.write(json.encode(requests) + b"\n")
        process.stdin.flush()
        return json.decode(process.stdout.readline(), type=list[Any])

    def read(self, name: str) -> Any:
        return eventually(lambda: [x for kind, x in self.ask(name, None) if kind == "done"])[0]


def run_objects(folder: Path, seed: int, baseline: Path | None) -> Counter[str]:
    """Each replica in turn loses its quorum during some calls, and is killed. The caller resolves
    and repeats them on any upgraded replica. Each item must be in the ledger once, where told."""
    chance, seen, told = Random(seed), Counter[str](), dict[int, int]()
    with ExitStack() as stack:
        cluster = Ledgers(folder, stack)
        for name in NAMES:
            cluster.restart(name, baseline)
        for n, name in enumerate(NAMES):
            if baseline is not None:
                cluster.read(name)
                told[-1 - n] = cluster.ask(name, -1 - n)[0][1]
                cluster.restart(name, None)
            cluster.read(name)
            items, others = range(5 * n, 5 * n + 5), [x for x in NAMES if x != name]
            for other in others:
                cluster.processes[other].send_signal(signal.SIGSTOP)
            answers = cluster.ask(name, *items)
            for other in others:
                cluster.processes[other].send_signal(signal.SIGCONT)
            time.sleep(chance.choice((0, 0.1)))
            if chance.random() < 0.5:
                cluster.restart(name, None)
            for item, answer in zip(items, answers, strict=True):
                kind, x = answer
                while kind != "done":
                    seen[kind] += 1
                    at = chance.choice(NAMES[: n + 1] if baseline else others)
                    ((kind, x),) = cluster.ask(at, x if kind == "unknown" else item)
                told[item] = x
        ledgers = [[*enumerate(cluster.read(name))] for name in NAMES]
    expected = sorted((place, item) for item, place in told.items())
    seen.update(calls=len(told), failed=ledgers != [expected] * 3)
    return seen


class ServeRun:
    """etcd's API has no request IDs, so a client retries elsewhere under a new key, while the
    servers retry by themselves. A key's version counts how often its write has run."""

    def __init__(self, cluster: Ours, seed: int) -> None:
        self.cluster, self.chance, self.done = cluster, Random(seed), Event()
        self.revisions: dict[bytes, str] = {}
        self.unknown: set[bytes] = set()

    def write(self, n: int) -> None:
        clients, at, number = [self.cluster.client(x, 10) for x in range(3)], n, 0
        while not self.done.wait(0.06):
            number += 1
            key = b"k %d %d" % (n, number)
            try:
                self.revisions[key] = clients[at].ask("kv/put", key=key)["header"]["revision"]
                at = n
            except RequestFailed:
                self.unknown.add(key)
                at = (at + 1) % 3

    def wait_for_answers(self) -> None:
        enough = len(self.revisions) + self.chance.randint(5, 20)
        eventually(lambda: len(self.revisions) >= enough)

    def inject(self, fault: str) -> None:
        cluster = self.cluster
        victim = self.chance.randrange(3) if fault == "kill one" else cluster.leader()
        if fault == "pause the leader":
            cluster.processes[victim].send_signal(signal.SIGSTOP)
            time.sleep(0.6)
            cluster.processes[victim].send_signal(signal.SIGCONT)
            return
        for act in (cluster.kill, cluster.start):
            for n in range(3) if fault == "kill all" else [victim]:
                act(n)

    def is_intact(self, n: int) -> bool:
        client = self.cluster.client(n)
        kvs = eventually(lambda: client.ask("kv/range", key=b"k", range_end=b"l"))["kvs"]
        found = {b64decode(x["key"]): x["mod_revision"] for x in kvs}
        known = {key: x for key, x in found.items() if key not in self.unknown}
        return known == self.revisions and all(x["version"] == "1" for x in kvs)


def run_servers(folder: Path, seed: int) -> Counter[str]:
    tables = "[raft]\nheartbeat_ms = 50\nelection_ms = 250\nsnapshot_entries = 16\nkeep_entries = 2"
    with Ours(folder, tables=tables) as cluster, ThreadPoolExecutor(3) as threads:
        run = ServeRun(cluster, seed)
        writers = threads.map(run.write, range(3))
        try:
            for fault in (FAULTS[seed % len(FAULTS)], run.chance.choice(FAULTS)):
                run.wait_for_answers()
                run.inject(fault)
            run.wait_for_answers()
        finally:
            run.done.set()
        list(writers)
        failed = not all(map(run.is_intact, range(3)))
    return Counter(calls=len(run.revisions), unknown=len(run.unknown), failed=failed)


@click.group(help=__doc__)
def main() -> None: ...


@main.command()
@click.option("--first", default=0, show_default=True, help="The first seed.")
@click.option("--runs", default=1, show_default=True, help="For each of the four programs.")
@click.option("--baseline", type=CHECKOUT)
def faults(first: int, runs: int, baseline: Path | None) -> None:
    for seed in range(first, first + runs):
        for program in (*CORES, "serve", "Replica"):
            with tempfile.TemporaryDirectory() as folder:
                if program in CORES:
                    seen = run_registers(program, Path(folder), seed, baseline)
                elif program == "serve":
                    seen = run_servers(Path(folder), seed)
                else:
                    seen = run_objects(Path(folder), seed, baseline)
            if seen.pop("failed"):
                raise click.ClickException(f"run {seed} of {program} fails")
            click.echo(f"run {seed} of {program} passes: {dict(seen)}")


@main.command()
@click.option("--baseline", type=CHECKOUT, required=True)
@click.option("--rounds", default=12, show_default=True, help="Of half a second, for each figure.")
def speed(baseline: Path, rounds: int) -> None:
    for core in CORES:
        with ExitStack() as stack:
            clusters = []
            for checkout in (baseline, None):
                folder = stack.enter_context(tempfile.TemporaryDirectory())
                with patch.dict(os.environ, choose_sources(checkout)):
                    clusters.append(stack.enter_context(LocalCluster(core, 3, folder)))
            for n in (1, 16):
                rates = [
                    asyncio.run(measure_writes_per_second(c, n, 0.5)) for c in clusters * rounds
                ]
                ratio = median(b / a for a, b in zip(rates[::2], rates[1::2], strict=True))
                click.echo(f"{core}, clients {n:>2}: {median(rates[1::2]):,.0f}, or {ratio:.0%}")


if __name__ == "__main__":
    main()
