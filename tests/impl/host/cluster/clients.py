"""Clients of real servers, in threads, and the judgement of what they saw and of the traces."""

import http.client
import json
import threading
from collections import Counter
from contextlib import suppress
from functools import partial
from random import Random

import msgspec

from ballotproof.impl.host.cluster.client import RequestFailed
from ballotproof.impl.refine.cluster.checked_workload import EVERYTHING, LinearizableWorkload
from ballotproof.impl.refine.cluster.local_read_workload import LocalReadWorkload
from ballotproof.impl.refine.cluster.trace_validation import (
    convert_traces_to_spec_logs,
    read_trace,
    validate_logs_against_specs,
)
from benchmarks.serving.servers import eventually

MOST_REQUESTS = 2000


class Clients:
    def __init__(self, cluster, seed):
        self.cluster, self.workload, self.nearby = (
            cluster,
            LinearizableWorkload(Random(seed)),
            LocalReadWorkload(Random(seed)),
        )
        self.lock, self.over = threading.Lock(), threading.Event()

    def started(self, pool, servers):
        """Two at each server, until ``over`` is set."""
        return [
            pool.submit(self.ask, n, of) for n in servers for of in (self.workload, self.nearby)
        ]

    def ask(self, n, of):
        client, connection = self.cluster.client(n, 1.5), None
        for _ in range(MOST_REQUESTS):
            if self.over.wait(0.05):
                break
            try:
                connection = connection or client.connect()
            except RequestFailed:
                continue
            connection.auto_open = False  # a client has one connection, and so one process
            with self.lock:
                asked = (
                    of.generate_request(connection) if of is self.nearby else of.generate_request()
                )
            try:
                connection.request("POST", f"/v3/{asked.path}", msgspec.json.encode(asked.request))
                response = connection.getresponse()
                got = response.status, json.loads(response.read())
            except (OSError, http.client.HTTPException):
                got, connection = (0, None), connection.close()
            with self.lock:
                of.record_response(asked, *got)
        if connection is not None:
            connection.close()

    def judged(self, servers):
        """While the servers still run. Their copies get half a minute to become the same."""
        asks = [self.cluster.client(n).ask for n in servers]
        self.workload.check(eventually(partial(asks[0], "kv/range", **EVERYTHING)))
        copies = []

        def converged():
            copies[:] = [ask("kv/range", serializable=True, **EVERYTHING) for ask in asks]
            return all(x.get("kvs") == copies[0].get("kvs") for x in copies)

        with suppress(TimeoutError):
            eventually(converged, 30)
        moved = eventually(partial(asks[0], "ranges/list"))["groups"] != "1"
        return self.nearby.check(copies, moved=moved) + Counter(answers=self.workload.done)

    def conformed(self):
        """When they have ended: how often each action of the specifications was taken."""
        return validate_logs_against_specs(
            convert_traces_to_spec_logs(
                [read_trace(x) for x in self.cluster.folder.glob("*.trace")]
            )
        )
