"""Memory, disk and restart time of each host, after some commands and after ten times as many.

    python -m benchmarks.growth [HOST...] [--commands N]

Three servers run on loopback, and the commands overwrite a fixed set of values, so the state does
not grow. Memory is the most resident memory of any server, and disk the largest folder, over the
last third of the commands; that evens out the cycle of compactions. Restart time is the CPU time of
a server from its start after ``kill -9`` to a read, the median of the three. The last
column is the CPU time of all servers for a command, over the same third. Needs Linux.
"""

from __future__ import annotations

import asyncio
import os
import subprocess
import sys
import tempfile
from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from statistics import median

import click

from ballotproof.impl.host.live.client import Client
from ballotproof.impl.host.live.wire import Call
from ballotproof.running import LocalCluster

from .load import Writer
from .servers import Ours, eventually, free_addresses

SERVERS, CLIENTS, SAMPLES = 3, 50, 6
VALUE = "v" * 100
FOLLOWER_S = 1.0
"""A node that has not answered by then is taken for a follower."""


class Hosts(ABC):
    """Three servers of one kind."""

    @abstractmethod
    def write(self, commands: int) -> None: ...

    @abstractmethod
    def restart_and_read(self, n: int) -> None: ...

    @abstractmethod
    def pid(self, n: int) -> int: ...

    @abstractmethod
    def folder(self, n: int) -> Path: ...


class Run(Hosts):
    def __init__(self, core: str, folder: Path, stack: ExitStack) -> None:
        self.cluster = stack.enter_context(LocalCluster(core, SERVERS, folder, timeout=120))
        self.runner = stack.enter_context(asyncio.Runner())
        addresses, security = self.cluster.addresses, self.cluster.security
        self.clients = [Client(addresses, security, 120) for _ in range(CLIENTS)]

    def write(self, commands: int) -> None:
        async def work(client: Client) -> None:
            for i in range(commands // CLIENTS):
                await client.write(str(i % 10), VALUE)

        async def work_all() -> None:
            await asyncio.gather(*map(work, self.clients))

        self.runner.run(work_all())

    def restart_and_read(self, n: int) -> None:
        """A read goes to the leader, so another server is down, and this one is needed."""
        own, other = self.cluster.names[n], self.cluster.names[n - 1]
        self.cluster.kill(own, other)
        self.cluster.start(own)
        self.cluster.put("restarted", own)
        self.cluster.start(other)

    def pid(self, n: int) -> int:
        return self.cluster.processes[self.cluster.names[n]].pid

    def folder(self, n: int) -> Path:
        return self.cluster.folder / self.cluster.names[n]


class RunNodes(Run):
    """A node class on Raft's log. A follower ignores a command, so the client tries each in turn.
    It keeps its connection, since a TLS handshake costs more than a command."""

    def __init__(self, base: str, folder: Path, stack: ExitStack) -> None:
        self.cluster = stack.enter_context(LocalCluster(base, SERVERS, folder))
        self.runner = stack.enter_context(asyncio.Runner())
        self.client = Client(self.cluster.addresses, self.cluster.security)

    def write(self, commands: int) -> None:
        client = self.client
        call = Call(client.name, 0, "ask", "json", '{"is": "Submit", "command": "c1"}')

        async def work(left: int) -> None:
            while left > 0:
                try:
                    answer = await asyncio.wait_for(client.send_call(call), FOLLOWER_S)
                except (OSError, TimeoutError):
                    await client.close()
                    client.target = (client.target + 1) % SERVERS
                    continue
                if answer.value is None:
                    raise click.ClickException(f"a node answers {answer}")
                left -= 1
            await client.close()

        self.runner.run(work(commands))

    def restart_and_read(self, n: int) -> None:
        self.cluster.kill(self.cluster.names[n])
        self.cluster.start(self.cluster.names[n])
        self.write(1)


class Serve(Hosts):
    """It keeps the last ``keep_revisions`` values, here fewer than the commands."""

    def __init__(self, folder: Path, stack: ExitStack) -> None:
        self.cluster = stack.enter_context(Ours(folder, tables="[limits]\nkeep_revisions = 1000\n"))

    def write(self, commands: int) -> None:
        async def work() -> None:
            writers = [Writer() for _ in range(CLIENTS)]
            for writer in writers:
                await writer.connect(at, context)
            for _ in range(commands // CLIENTS):
                for writer in writers:
                    writer.begin(0.0)  # one write, since that time is over
                for writer in writers:
                    await writer.over.wait()
            for writer in writers:
                writer.transport.abort()

        cluster = self.cluster
        at, context = cluster.addresses[cluster.leader()][0], cluster.client(0).context
        asyncio.run(work())

    def restart_and_read(self, n: int) -> None:
        self.cluster.kill(n)
        self.cluster.start(n)
        self.cluster.ready(n)

    def pid(self, n: int) -> int:
        return self.cluster.processes[n].pid

    def folder(self, n: int) -> Path:
        return self.cluster.folder / f"s{n + 1}"


class Replicas(Hosts):
    """Processes of ``register_replica.py``."""

    def __init__(self, folder: Path, stack: ExitStack) -> None:
        self.root, self.stack = folder, stack
        self.addresses = [str(at) for at, _ in free_addresses(SERVERS)]
        self.processes = [self.start(n) for n in range(SERVERS)]

    def start(self, n: int) -> subprocess.Popen[bytes]:
        script, pipe = str(Path(__file__).with_name("register_replica.py")), subprocess.PIPE
        command = [sys.executable, "-P", script, f"s{n + 1}", str(self.root), *self.addresses]
        process = self.stack.enter_context(subprocess.Popen(command, stdin=pipe, stdout=pipe))
        self.stack.callback(process.kill)
        return process

    def ask(self, n: int, commands: int) -> bytes:
        process = self.processes[n]
        assert process.stdin is not None
        assert process.stdout is not None
        process.stdin.write(b"%d\n" % commands)
        process.stdin.flush()
        return process.stdout.readline()

    def write(self, commands: int) -> None:
        if not self.ask(0, commands):
            raise click.ClickException("a replica has ended")

    def restart_and_read(self, n: int) -> None:
        self.processes[n].kill()
        self.processes[n].wait()
        self.processes[n] = self.start(n)
        eventually(partial(self.ask, n, 0))

    def pid(self, n: int) -> int:
        return self.processes[n].pid

    def folder(self, n: int) -> Path:
        return self.root / f"s{n + 1}"


HOSTS: dict[str, tuple[Callable[[Path, ExitStack], Hosts], int]] = {
    "run-raft": (partial(Run, "impl.raft"), 3_000),
    "run-paxos": (partial(Run, "impl.paxos.multi"), 3_000),
    "run-nodes": (partial(RunNodes, "nodes.raft_members_snapshots"), 1_500),
    "serve": (Serve, 6_000),
    "replica": (Replicas, 40_000),
}
"""Each with the smaller number of commands."""


def read_resident_mib(pid: int) -> float:
    pages = int(Path(f"/proc/{pid}/statm").read_text().split()[1])
    return pages * os.sysconf("SC_PAGE_SIZE") / 2**20


def read_cpu_s(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure_folder_mib(folder: Path) -> float:
    while True:
        try:
            return sum(x.stat().st_size for x in folder.rglob("*")) / 2**20
        except FileNotFoundError:
            pass  # a compaction has removed a file


def measure(hosts: Hosts, commands: int) -> tuple[float, float, float, float]:
    """Write ``commands`` to new servers, and return the four figures of a row."""
    servers, memory, disk, times = range(SERVERS), 0.0, 0.0, []
    hosts.write(commands * 2 // 3)
    start_s = sum(read_cpu_s(hosts.pid(n)) for n in servers)
    for _ in range(SAMPLES):
        hosts.write(commands // 3 // SAMPLES)
        memory = max(memory, *(read_resident_mib(hosts.pid(n)) for n in servers))
        disk = max(disk, *(measure_folder_mib(hosts.folder(n)) for n in servers))
    used_s = sum(read_cpu_s(hosts.pid(n)) for n in servers) - start_s
    for n in servers:
        hosts.restart_and_read(n)
        times.append(read_cpu_s(hosts.pid(n)))
    return memory, disk, median(times), 1000 * used_s / (commands / 3)


@click.command(help=__doc__)
@click.argument("names", nargs=-1, type=click.Choice(list(HOSTS)))
@click.option("--commands", type=click.IntRange(1000), help="The smaller number of commands.")
def main(names: tuple[str, ...], commands: int | None) -> None:
    click.echo("| host | commands | memory, MiB | disk, MiB | restart, CPU s | command, CPU ms |")
    click.echo("| --- | --- | --- | --- | --- | --- |")
    for name in names or HOSTS:
        make, few = HOSTS[name][0], commands or HOSTS[name][1]
        rows = []
        for count in (few, 10 * few):
            with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
                rows.append(measure(make(Path(folder), stack), count))
        cells = (f"{a:.2f}, {b:.2f} ({b / a:.2f}x)" for a, b in zip(*rows, strict=True))
        click.echo(f"| {name} | {few:,}, {10 * few:,} | {' | '.join(cells)} |")


if __name__ == "__main__":
    main()
