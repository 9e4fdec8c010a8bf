"""Fault runs on a real file system, with snapshots in the background, and with two disasters.

A server is started from an older copy of its directory, and is replaced as the manual says. Later
a majority is lost, and either returns or is restored from the survivor. The clients' history must
be linearizable through all of it. There are no traces, which a restore would interrupt.
"""

import resource
import shutil
import time
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path

from ballotproof.cluster_commands import read_config
from ballotproof.impl.cluster.backup import verify_and_decode_backup
from ballotproof.impl.host.cluster import admin, data_directory
from ballotproof.impl.host.cluster.client import RequestFailed
from ballotproof.impl.host.cluster.restart_hints import HintFile
from ballotproof.impl.refine.cluster.checked_workload import EVERYTHING, ConsistencyViolation
from benchmarks.serving.servers import eventually

from .fault_run import OUTDATED, Run

PATIENCE_S = 60


def is_stopped(pid):
    """Whether all threads have stopped, so that no file changes any more (proc_pid_stat(5))."""
    try:
        return all(") T " in x.read_text() for x in Path(f"/proc/{pid}/task").glob("*/stat"))
    except (FileNotFoundError, ProcessLookupError):  # a thread has just ended
        return False


class DisasterRun(Run):
    traced = False

    def __init__(self, folder, network, seed):
        self.victim = seed % 3
        super().__init__(folder, network, seed, spare_on=[self.victim])
        self.founders = self.files[:3]

    def data(self, n):
        return read_config(self.files[n]).data

    def mount_disks(self, stack):
        """The directories are on the file system of TMPDIR."""

    def fill_disk(self, n, mend):
        """From now on each write of the process to a file fails."""
        with suppress(ProcessLookupError):  # as in send_signal
            resource.prlimit(self.processes[n].pid, resource.RLIMIT_FSIZE, (0, 0))
        mend.callback(self.processes[n].join, 1.0)

    def inject_faults(self):
        for disaster in (self.restore_older_copy, self.lose_quorum):
            for _ in range(2):
                self.inject_fault()
            self.wait_until_ready(range(3))
            disaster()
        self.inject_fault()

    def count_steps(self):
        return {"background snapshots": (self.folder / "snapshots").stat().st_size}

    def wait_until_ready(self, servers):
        for n in servers:
            eventually(partial(self.client(n, 2).ask, "/readyz"), PATIENCE_S)

    # --------------------------------------------------------------------------- older copy
    def restore_older_copy(self):
        """The copy and a lagging server would be a majority that lacks acknowledged writes."""
        n, copy = self.victim, self.folder / "copy"
        lagging, other = self.chance.sample([k for k in range(3) if k != n], 2)
        with ExitStack() as mend:
            self.pause(n, mend)
            eventually(partial(is_stopped, self.processes[n].pid), PATIENCE_S)
            shutil.copytree(self.data(n), copy)
        last = verify_and_decode_backup(data_directory.build_backup_from_stores([copy])).groups[0][
            0
        ]
        eventually(lambda: self.has_seen_beyond(lagging, n, last), PATIENCE_S)
        with ExitStack() as mend:
            self.pause(lagging, mend)
            time.sleep(self.chance.uniform(0.3, 1.0))
            self.kill(n)
            self.kill(other)
        shutil.rmtree(self.data(n))
        copy.rename(self.data(n))
        self.start(n)
        self.processes[n].join(PATIENCE_S / 6)
        self.counts["older copies"] += 1
        self.start(other)
        if self.processes[n].exitcode != OUTDATED:
            raise ConsistencyViolation("a server runs on an older copy of its directory")
        del self.processes[n]
        self.replace(n, lagging)

    def has_seen_beyond(self, witness, n, index):
        """Only a server that has heard from it since the copy can tell."""
        with suppress(RequestFailed):  # the first group may own no keys
            self.client(witness, 2).ask("lease/keepalive", ID=1)
        seen = HintFile(self.data(witness)).read().seen.get(n, {})
        return 0 in seen and seen[0].index > index

    def replace(self, n, other):
        ask = self.client(other, 2).ask

        def change_members(verb, names, **request):
            with suppress(RequestFailed):
                ask(f"cluster/member/{verb}", **request)
            return len(ask("cluster/member/list")["members"]) == names

        eventually(partial(change_members, "remove", 2, ID=n + 1), PATIENCE_S)
        url = f"https://{self.addresses[n][1]}"
        eventually(partial(change_members, "add", 3, peerURLs=[url]), PATIENCE_S)
        self.files[n] = self.files[3]
        self.start(n, "--new")
        eventually(lambda: "isLearner" not in ask("cluster/member/list")["members"][2], PATIENCE_S)

    # ----------------------------------------------------------------------- loss of quorum
    def lose_quorum(self):
        """After the first loss every commit needs the survivor, so it has all acknowledged
        writes."""
        first, second, survivor = self.chance.sample(range(3), 3)
        self.kill(first)
        self.wait_until_ready([survivor])
        time.sleep(self.chance.uniform(0.1, 0.4))
        self.kill(second)
        if self.chance.random() < 0.5:
            self.kill(survivor)
            self.start(survivor)
        client = self.client(survivor, 5)
        eventually(lambda: "leader" not in client.ask("maintenance/status"), PATIENCE_S)
        eventually(partial(client.ask, "kv/range", serializable=True, **EVERYTHING), PATIENCE_S)
        backup, _ = eventually(partial(admin.fetch_backup, client), PATIENCE_S)
        outcome = self.chance.choice(("returns", "is restored", "is restored offline"))
        self.counts[f"a lost quorum {outcome}"] += 1
        if outcome == "returns":
            self.start(first)
            self.start(second)
        else:
            self.kill(survivor)
            offline = outcome == "is restored offline"
            self.restore(
                data_directory.build_backup_from_stores([self.data(survivor)])
                if offline
                else backup
            )
        self.wait_until_ready(range(3))

    def restore(self, backup):
        (file := self.folder / "backup").write_bytes(backup)
        self.files[:3] = self.founders
        for n, config in enumerate(self.founders):
            text = config.read_text().replace('cluster = "', 'cluster = "restored-')
            config.write_text(text.replace('data = "', 'data = "restored-'))
            data_directory.restore_backup(read_config(config), file, 1_000_000)
            self.start(n)
