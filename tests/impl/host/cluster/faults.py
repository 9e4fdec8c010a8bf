"""Random runs of three real servers under faults, each judged as a simulated one is.

    python -m tests.impl.host.cluster.faults RUNS [FIRST_SEED [AT_ONCE]]  as root, on Linux

Each server is a process in a network namespace of its own, with a small tmpfs for a disk. Servers
are killed, stopped and paused, links drop all packets, disks fill up, and clocks jump, while
clients write and ranges move, by order or by traffic. Every third run has lease reads, and no
jumps. The seed decides the faults, not the timing; the files of a wrong run are kept.

A run mostly waits, so there are several at once, each on a network of its own.
"""

import ctypes
import gc
import json
import multiprocessing
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path
from random import Random

from ballotproof.cluster_commands import read_config
from ballotproof.impl.host.cluster import node_host, server, serving
from ballotproof.impl.host.cluster.client import RequestFailed
from ballotproof.impl.host.storage.failures import DiskFull
from ballotproof.impl.host.transport.address import Address
from ballotproof.impl.refine.cluster.traces import Nonconforming
from ballotproof.impl.refine.cluster.workload import REGISTERS, ConsistencyViolation
from benchmarks.servers import Ours
from tests.impl.host.cluster.clients import Clients
from tests.impl.host.live.network import Network, ip
from tests.impl.host.quick import quick_handshakes

MODULE = "tests.impl.host.cluster.faults"
TABLES = """[raft]
heartbeat_ms = 100
election_ms = 300
snapshot_entries = 20
keep_entries = 2
chunk_bytes = 1000
lease_reads = {leases}
balance_ms = 1500
split_requests = {split}
[limits]
request_ms = 1000
"""
FAULTS = 4
KINDS = ("kills", "kills", "stops", "pauses", "cuts", "cuts", "full disks", "jumps")
TOLD = (
    "become_leader", "handle_install_snapshot", "adopt", "lose_tail", "take", "take_by_lease",
    "answer", "skip",
)  # fmt: skip
CLONE_NEWNET, FULL = 0x40000000, 28
FORKS = multiprocessing.get_context("forkserver")  # so that a start costs no imports


def serve(namespace, file, log, new, crowd):
    """A server whose clocks jump with each byte that is appended to a file."""
    os.dup2(os.open(log, os.O_WRONLY | os.O_CREAT | os.O_APPEND), 2)
    if ctypes.CDLL(None).setns(os.open(f"/run/netns/{namespace}", os.O_RDONLY), CLONE_NEWNET):
        raise OSError(f"cannot enter {namespace}")
    steady, day, jumps = server.now_ms, time.time, os.open(file.with_suffix(".jumps"), os.O_CREAT)
    server.now_ms = node_host.now_ms = lambda: steady() + 60_000 * os.fstat(jumps).st_size
    time.time = lambda: day() - 3600 * os.fstat(jumps).st_size
    node_host.CROWD = crowd
    quick_handshakes(setattr)
    try:
        serving.run(read_config(file), new=new)
    except DiskFull:
        sys.exit(FULL)


class Run(Ours):
    def __init__(self, folder, network, seed):
        hosts = map(network.address, range(3))
        addresses = [(Address(host, 2379), Address(host, 2380)) for host in hosts]
        leases = seed % 3 == 2
        self.kinds = KINDS[:-1] if leases else KINDS
        tables = TABLES.format(leases=str(leases).lower(), split=20 * (seed % 2))
        super().__init__(folder, 3, tables, trace=True, addresses=addresses)
        self.network, self.chance, self.counts = network, Random(seed), Counter()
        self.crowd = node_host.CROWD if seed % 4 < 2 else 1  # else few clients never see the thread
        self.clients = Clients(self, seed)

    def start(self, n, *options):
        arguments = self.network.names[n], self.files[n], self.log(n), bool(options), self.crowd
        self.processes[n] = FORKS.Process(target=serve, args=arguments, daemon=True)
        self.processes[n].start()

    def kill(self, n):
        process = self.processes.pop(n)
        process.kill()
        process.join()
        self.counts["ends on a full disk"] += process.exitcode == FULL
        if process.exitcode not in (0, FULL, -signal.SIGKILL, -signal.SIGTERM):
            self.counts["unexpected ends"] += 1

    def operate(self, chance):
        key = chance.choice(REGISTERS).encode()
        for verb in ("split", "move", "merge"):
            with suppress(RequestFailed):
                self.client(chance.randrange(3), 1.5).ask(f"ranges/{verb}", key=key, group=1)
            self.clients.over.wait(chance.random())

    def fault(self, n, mend):
        kind = self.chance.choice(self.kinds)
        process, others = self.processes[n], [k for k in range(3) if k != n]
        self.counts[kind] += 1
        if kind in ("kills", "stops", "full disks"):
            mend.callback(self.start, n)
            mend.callback(self.kill, n)
        if kind == "kills":
            process.kill()
        elif kind == "stops":
            process.terminate()
        elif kind == "pauses":
            os.kill(process.pid, signal.SIGSTOP)
            mend.callback(os.kill, process.pid, signal.SIGCONT)
        elif kind == "cuts":  # packets go to a card that there is not
            for k in self.chance.sample(others, self.chance.choice((1, 2, 2))):
                table = "-n", self.network.names[n], "neighbour"
                entry = self.network.address(k), "dev", "wire"
                ip(*table, "replace", *entry, "lladdr", "02:00:00:00:00:01", "nud", "permanent")
                mend.callback(ip, *table, "delete", *entry)
        elif kind == "full disks":
            ballast = self.folder / f"s{n + 1}" / "ballast"
            with suppress(OSError):
                ballast.write_bytes(bytes(1 << 20))
            mend.callback(ballast.unlink)
            mend.callback(process.join, 1.0)  # its last page has room for some more entries
        else:
            with self.files[n].with_suffix(".jumps").open("a") as file:
                file.write("1")

    def judged(self):
        with ExitStack() as stack:
            for n in range(3):
                disk = self.folder / f"s{n + 1}"
                disk.mkdir()
                subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1m", "disk", disk], check=True)
                stack.callback(subprocess.run, ["umount", disk], check=True)
            stack.enter_context(self)
            with ThreadPoolExecutor(7) as pool:
                clients = self.clients.started(pool, range(3))
                if self.chance.random() < 0.5:
                    clients.append(pool.submit(self.operate, Random(self.chance.random())))
                for _ in range(FAULTS):
                    time.sleep(self.chance.uniform(0.1, 0.4))
                    with ExitStack() as mend:
                        for n in self.chance.sample(range(3), self.chance.choice((1, 1, 2))):
                            self.fault(n, mend)
                        time.sleep(self.chance.uniform(0.2, 0.8))
                self.clients.over.set()
            for client in clients:
                client.result()
            self.counts += self.clients.judged(range(3))
        if self.counts["unexpected ends"]:
            raise ConsistencyViolation("a server has ended with an error")
        taken = self.clients.conformed()
        return self.counts + Counter({name: taken[name] for name in TOLD}, steps=taken.total())


def runs(names, seeds):
    """In the namespace of the switch, where mounts are this process's own (ip-netns(8))."""
    network = Network(3)
    network.names = names
    FORKS.set_forkserver_preload([MODULE, "uvloop", "ballotproof.model_check.files"])
    quick_handshakes(setattr)
    gc.set_threshold(50_000, 20, 20)
    for seed in seeds:
        folder = Path(tempfile.mkdtemp(prefix="ballotproof-faults-"))
        try:
            counts = Run(folder, network, seed).judged()
            shutil.rmtree(folder)
        except (ConsistencyViolation, Nonconforming, TimeoutError) as error:
            counts = {"wrong": 1}
            print(f"run {seed}, in {folder}: {error}", file=sys.stderr)
        print(json.dumps(counts), flush=True)


def main(count, first=0, at_once=None):
    """The exit code. **Errors** Impossible where no namespaces can be made."""
    at_once = min(count, at_once or 2 * os.cpu_count())
    counts, lock = Counter(), threading.Lock()

    def lane(seeds):
        with Network(3) as network:
            ip("-n", network.switch, "address", "add", f"{network.address(99)}/24", "dev", "bridge")
            code = f"from {MODULE} import runs; runs({network.names}, {seeds})"
            command = ["ip", "netns", "exec", network.switch, sys.executable, "-c", code]
            root = Path(__file__).parents[4]
            with subprocess.Popen(command, cwd=root, stdout=subprocess.PIPE) as process:
                for line in process.stdout:
                    with lock:
                        counts.update(json.loads(line), runs=1)
                        rest = dict(sorted(counts.items()))
                        done, wrong = rest.pop("runs"), rest.pop("wrong", 0)
                        print(f"{done} runs, {wrong} wrong: {rest}", flush=True)

    with ThreadPoolExecutor(at_once) as pool:
        list(pool.map(lane, [range(first + n, first + count, at_once) for n in range(at_once)]))
    return 12 if counts["wrong"] else int(counts["runs"] < count)


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
