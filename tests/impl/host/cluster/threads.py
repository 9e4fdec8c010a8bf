"""Real servers with TLS and disks, on a second thread of the test's process."""

import asyncio
import threading

import uvloop

from ballotproof.impl.host.cluster.config import parse_config
from ballotproof.impl.host.cluster.server_process import ServerLifecycle
from benchmarks.serving.servers import Ours

PATIENT = "[raft]\nheartbeat_ms = 50\nelection_ms = 300\n[limits]\nrequest_ms = 100000\n"
"""A busy machine may cause elections, and no request fails because of them."""


class Threaded(Ours):
    def __init__(self, folder, nodes=3, tables=PATIENT, **options):
        super().__init__(folder, nodes, tables, **options)
        self.loop = uvloop.new_event_loop()
        self.thread = threading.Thread(target=self.loop.run_forever, daemon=True)
        self.thread.start()

    def __exit__(self, *_):
        try:
            for serving, _ in self.processes.values():
                self.loop.call_soon_threadsafe(serving.stop)
            super().__exit__()
        finally:
            self.loop.call_soon_threadsafe(self.loop.stop)
            self.thread.join()
            self.loop.close()

    def run(self, steps):
        return asyncio.run_coroutine_threadsafe(steps, self.loop)

    def config(self, n):
        return parse_config(self.files[n].read_text(), self.files[n])

    def start(self, n, *options):
        serving = ServerLifecycle(self.config(n))
        self.processes[n] = serving, self.run(serving.run(new="--new" in options))

    def kill(self, n):
        """As SIGTERM does."""
        self.loop.call_soon_threadsafe(self.processes[n][0].stop)
        self.ended(n)

    def ended(self, n):
        self.processes.pop(n)[1].result(120)
