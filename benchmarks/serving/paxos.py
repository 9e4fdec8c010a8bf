"""Registers on Multi-Paxos, as processes on loopback with TLS: under faults, and beside Raft.

python -m benchmarks.paxos faults --runs 100
python -m benchmarks.paxos speed
"""

from __future__ import annotations

import asyncio
import itertools
import signal
import statistics
import tempfile
import time
from collections import Counter
from pathlib import Path
from random import Random

import click

from ballotproof.impl.host.live.client import Client
from ballotproof.model_check.observed.history.linearize import Budget, Linearizable, linearize
from ballotproof.model_check.observed.history.objects import KEY_VALUE
from ballotproof.model_check.observed.history.operation import History, Operation
from ballotproof.running import LocalCluster

FAULTS = ("kill the leader", "kill one", "kill all", "pause the leader")
DEADLINE_S = 120.0
PAUSE_S = 0.7
"""Longer than the longest election timeout of a fault run."""


class FaultRun:
    """Three clients share two registers, and write others once, while faults strike a new cluster.
    At the end every register is read, so a lost write makes the history not linearizable."""

    def __init__(self, cluster: LocalCluster, seed: int) -> None:
        self.cluster, self.chance = cluster, Random(seed)
        self.faults = [FAULTS[seed % len(FAULTS)], self.chance.choice(FAULTS)]
        self.clients = [Client(cluster.addresses, cluster.security, DEADLINE_S) for _ in range(3)]
        self.history: list[Operation] = []
        self.clock = itertools.count()
        self.leader, self.done = 0, False

    async def call(self, n: int, name: str, key: str) -> None:
        client, called = self.clients[n], next(self.clock)
        argument = result = None
        if name == "read":
            result = await client.read(key)
        else:
            await client.write(key, argument := str(called))
        self.history.append(Operation(n, name, argument, called, next(self.clock), result, key))
        self.leader = client.target

    async def work(self, n: int) -> None:
        while not self.done:
            shared, own = self.chance.choice("xy"), f"once {next(self.clock)}"
            calls = [("read", shared), ("write", shared), ("write", own)]
            await self.call(n, *self.chance.choice(calls))
            await asyncio.sleep(self.chance.uniform(0, 0.03))

    async def wait_for_answers(self) -> None:
        enough = len(self.history) + self.chance.randint(5, 20)
        while len(self.history) < enough:
            await asyncio.sleep(0.01)

    async def inject(self, fault: str) -> None:
        names, leader = self.cluster.names, self.cluster.names[self.leader]
        if fault == "pause the leader":
            self.cluster.processes[leader].send_signal(signal.SIGSTOP)
            await asyncio.sleep(PAUSE_S)
            self.cluster.processes[leader].send_signal(signal.SIGCONT)
            return
        victims = {"kill all": names, "kill one": [self.chance.choice(names)]}.get(fault, [leader])
        self.cluster.kill(*victims)
        await asyncio.to_thread(self.cluster.start, *victims)

    async def run(self) -> None:
        async with asyncio.TaskGroup() as tasks:
            for n in range(len(self.clients)):
                tasks.create_task(self.work(n))
            for fault in self.faults:
                await self.wait_for_answers()
                await self.inject(fault)
            await self.wait_for_answers()
            self.done = True
        for key in sorted({str(x.key) for x in self.history}):
            await self.call(0, "read", key)
        for client in self.clients:
            await client.close()


def run_with_faults(folder: Path, seed: int) -> tuple[FaultRun, bool]:
    """Return a run, and whether it is linearizable and no node has ended by itself."""
    options = ["--tick-ms=3", "--snapshot-entries=16"]
    with LocalCluster("impl.paxos.multi", 5 if seed % 5 == 4 else 3, folder, options=options) as c:
        asyncio.run((run := FaultRun(c, seed)).run())
        alive = all(process.poll() is None for process in c.processes.values())
    verdict = linearize(History.of(run.history), KEY_VALUE, Budget(2_000_000))
    return run, alive and isinstance(verdict, Linearizable)


async def measure_writes_per_second(cluster: LocalCluster, count: int, seconds: float) -> float:
    async def work(client: Client) -> int:
        writes = 0
        while time.monotonic() < begin + seconds:
            await client.write(f"key {writes % 100}", "v" * 100)
            writes += 1
        await client.close()
        return writes

    clients = [Client(cluster.addresses, cluster.security, DEADLINE_S) for _ in range(count)]
    await asyncio.gather(*(client.write("find", "the leader") for client in clients))
    begin = time.monotonic()
    return sum(await asyncio.gather(*map(work, clients))) / (time.monotonic() - begin)


@click.group(help=__doc__)
def main() -> None: ...


@main.command()
@click.option("--first", default=0, show_default=True, help="The first seed.")
@click.option("--runs", default=100, show_default=True)
def faults(first: int, runs: int) -> None:
    """Check the histories of runs with two faults each. A failed run keeps its folder."""
    seen: Counter[str] = Counter()
    for seed in range(first, first + runs):
        with tempfile.TemporaryDirectory() as folder:
            run, passed = run_with_faults(Path(folder), seed)
            if not passed:
                kept = Path(folder).rename(f"{folder}-failed")
                raise click.ClickException(f"run {seed} fails; see {kept}\n{run.history}")
        seen.update(run.faults, operations=len(run.history))
    click.echo(f"{runs} runs, all linearizable: {dict(seen)}")


@main.command()
@click.option("--seconds", default=2.0, show_default=True, help="The length of a measurement.")
def speed(seconds: float) -> None:
    """Print the median writes a second of three alternating measurements."""
    with (
        tempfile.TemporaryDirectory() as folder,
        LocalCluster("impl.paxos.multi", 3, Path(folder, "paxos")) as paxos,
        LocalCluster("impl.raft", 3, Path(folder, "raft")) as raft,
    ):
        for count in (1, 16):
            rates = [
                asyncio.run(measure_writes_per_second(c, count, seconds)) for c in (paxos, raft) * 3
            ]
            a, b = statistics.median(rates[::2]), statistics.median(rates[1::2])
            click.echo(f"clients {count:>2}: Multi-Paxos {a:,.0f}, Raft {b:,.0f}: {b / a:.0%}")


if __name__ == "__main__":
    main()
