"""One server of a cluster: it drives the node in batches, and connects it to peers and clients.

Input that arrives during a sync forms the next batch (group commit), so a slower disk or a higher
load makes each sync carry more. Everything runs on one thread, except that under high load a second
thread syncs while the first keeps serving clients.
"""

from __future__ import annotations

import asyncio
import logging
import random
import socket
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import BinaryIO

import msgspec

from ...cluster.errors import EtcdError, GrpcCode, RequestError
from ...cluster.gateway.members import API_VERSION
from ...cluster.gateway.routes import PATHS, Gateway, send_error
from ...cluster.node import Node, TurnOutput
from ...cluster.trace import Tracer
from ..storage.failures import StorageFailure
from ..transport.address import format_server_name
from ..transport.listener import Listener
from ..transport.security import TlsContexts
from ..transport.sockets import compute_connection_limit
from .config import Config
from .disk import Disk, persist_records
from .metrics import Counters, Metrics
from .peers import REMOVED, PeerConnections
from .status_page import HEADERS, render_status_page
from .web import HttpExchange, HttpServer, OptionalClientCertificates

__all__ = ["Server"]

log = logging.getLogger(__name__)

CLOCK = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)
"""A clock that keeps running during suspend (clock_gettime(2)), as lease reads require."""
LOOK_S = 0.1
CROWD = 16
"""With fewer waiting requests, passing a sync to a thread costs more than it gains."""


def now_ms() -> int:
    return time.clock_gettime_ns(CLOCK) // 1_000_000


class Server:
    def __init__(
        self, config: Config, disk: Disk, security: TlsContexts, trace: BinaryIO | None
    ) -> None:
        self.config, self.disk, self.security, self.trace = config, disk, security, trace
        self.loop = asyncio.get_running_loop()
        self.ended: asyncio.Future[None] = self.loop.create_future()
        tracer, chance = None if trace is None else Tracer(), random.SystemRandom()
        self.node = Node(
            config.me, disk.state, config.tuning, config.limits, chance, now_ms(), tracer
        )
        self.gateway = Gateway(
            self.node, config.cluster, config.url, time.time, self._run_in_background
        )
        self.counts = Counters()
        self.metrics = Metrics(self.gateway, self.counts, security)
        self.peers = PeerConnections(
            self.node, config, security, self.counts, self.wake, self._on_rejected_by_peers
        )
        self.web = HttpServer(self._route_request, config.cluster, config.limits, self.counts)
        self._helper, self._syncer = ThreadPoolExecutor(1), ThreadPoolExecutor(1)
        self._awake = self._draining = False
        self._alarm: tuple[int, asyncio.TimerHandle] | None = None
        self._stop_by: int | None = None
        self._told: dict[tuple[str, int], object] = {}

    async def run(self, peers: Sequence[socket.socket], clients: Sequence[socket.socket]) -> None:
        """Serve until stopped or removed. **Errors** StorageFailure, ProtocolError, OSError."""
        config, most, guard = self.config, compute_connection_limit(), self.security
        if not config.require_certificate:
            guard = OptionalClientCertificates(config.credentials, config.name)
        inner = Listener(config.name, self.security, self.peers.handle_connection, most // 8)
        outer = Listener(config.name, guard, self.web.handle_connection, most * 3 // 4)
        try:
            inner.open(peers)
            outer.open(clients)
            log.info("listening", extra={"fields": {"url": config.url, "peer": str(config.listen)}})
            while not self.ended.done():
                self._run_periodic_tasks()
                pause = LOOK_S if self._stop_by is None else LOOK_S / 10
                await asyncio.wait([self.ended], timeout=pause)
            await self.ended
        finally:
            self.ended.cancel()
            self._syncer.shutdown()
            self.node.close()
            await asyncio.gather(outer.close(), inner.close(), self.peers.close())
            self._helper.shutdown(cancel_futures=True)

    def stop(self) -> None:
        """Begin a graceful shutdown: transfer leadership, answer waiting requests, then exit."""
        if self._stop_by is None:
            log.info("stopping")
            self._stop_by = now_ms() + 3 * self.config.tuning.election_ms
            self.node.stopping.add(self.node.me)

    def _finish(self, error: Exception | None = None) -> None:
        if self.ended.done():
            return
        if error is None:
            self.ended.set_result(None)
        else:
            self.ended.set_exception(error)

    def _on_rejected_by_peers(self, why: str) -> None:
        log.warning("%s ends: %s", self.config.name, why)
        if why == REMOVED:
            with suppress(OSError):
                self.config.removal_marker.touch()
        self._finish(None if why == REMOVED else StorageFailure(why))

    # ------------------------------------------------------------------------------ batches
    def wake(self) -> None:
        if not self._awake:
            self._awake = True
            self.loop.call_soon(self._process_batch)

    def _process_batch(self) -> None:
        if self.ended.done():
            return
        node, crowded = self.node, self.gateway.waiting >= CROWD
        self.web.deferred = [] if crowded else None  # entries leave before answers do
        try:
            output = node.run_turn(now_ms())
            if self.trace is not None and node.tracer is not None:
                said = node.tracer.take_page(
                    node.me, self.disk.store.last, stores=bool(output.records)
                )
                if said is not None:
                    self.trace.write(msgspec.json.encode(said) + b"\n")
                    self.trace.flush()
            self.peers.send(output.early)
            if output.records and crowded:
                syncing = self.loop.run_in_executor(self._syncer, self._persist, output)
                syncing.add_done_callback(lambda _: self._on_persisted(output, syncing))
                return
            if output.records:
                self._persist(output)
        except Exception as error:
            self._finish(error)
            return
        finally:
            self.web.flush()
        self._on_persisted(output)

    def _persist(self, output: TurnOutput) -> None:
        began = time.monotonic()
        persist_records(self.disk, output.records)
        self.counts.syncs.add(time.monotonic() - began)

    def _on_persisted(
        self, output: TurnOutput, syncing: asyncio.Future[None] | None = None
    ) -> None:
        try:
            if syncing is not None:
                syncing.result()
            if self.ended.done():
                return
            self.peers.send(output.late)
            self.node.on_records_synced()
        except Exception as error:
            self._finish(error)
            return
        self._awake = False
        if self.node.busy:
            self.wake()
        else:
            self._schedule_wakeup(self.node.due)

    def _schedule_wakeup(self, due: int) -> None:
        if self._alarm is not None:
            if self._alarm[0] <= due:
                return
            self._alarm[1].cancel()
        self._alarm = due, self.loop.call_later(max(due - now_ms(), 1) / 1000, self._on_wakeup)

    def _on_wakeup(self) -> None:
        self._alarm = None
        self.wake()

    def _run_in_background(self, work: Callable[[], bytes], done: Callable[[bytes], None]) -> None:
        def on_done(future: asyncio.Future[bytes]) -> None:
            if not future.cancelled():
                done(future.result())
                self.wake()

        self.loop.run_in_executor(self._helper, work).add_done_callback(on_done)

    def _run_periodic_tasks(self) -> None:
        """Update links, close idle connections, log changes, and advance a shutdown."""
        node = self.node
        self.peers.update_links()
        self.web.sweep_connections()
        for group, replica in node.replicas.items():
            core = replica.core
            if core.leader is not None:
                leader = format_server_name(core.leader)
                self.counts.elections += self._log_if_changed(
                    "leader", group, leader=leader, term=core.term
                )
            voters = [format_server_name(n) for n in core.configuration.voters]
            learners = [format_server_name(n) for n in core.configuration.learners]
            self._log_if_changed("members", group, voters=voters, learners=learners)
            if core.snapshot is not None:
                self._log_if_changed(
                    "snapshot", group, index=core.snapshot.index, bytes=len(core.snapshot.data)
                )
            if replica.machine.state.epoch:
                self._log_if_changed("range moved", group, epoch=replica.machine.state.epoch)
        if node.directory.named:
            self._log_if_changed("authentication", 0, enabled=node.state.access.enabled)
        if self._stop_by is not None:
            handing = [r for r in node.replicas.values() if node.transfer_leadership(r)]
            if now_ms() > self._stop_by or (self._draining and not self.gateway.waiting):
                self._finish()
            self._draining = not handing
        self.wake()

    def _log_if_changed(self, what: str, group: int, **fields: object) -> bool:
        """Log the fields if they differ from those last logged, and return whether they did."""
        if self._told.get((what, group)) == fields:
            return False
        self._told[what, group] = fields
        log.info(what, extra={"fields": {"group": group, **fields}})
        return True

    # ------------------------------------------------------------------------------ clients
    def _route_request(self, x: HttpExchange, body: bytes) -> None:
        head, who = x.head, x.connection
        if self._draining or self.ended.done():
            send_error(x, EtcdError.STOPPED())
        elif head.origin:  # or any page could use a browser's certificate and network
            send_error(x, RequestError(GrpcCode.DENIED, "requests of web pages are refused"))
        elif head.method == b"POST" or head.path == "/health":
            self.gateway.handle_request(head.path, body, x, head.token, who.certified, who.address)
            self.wake()
        elif head.path == "/":
            x.respond(200, render_status_page(self.node, self.config.cluster), HEADERS)
        elif head.path == "/metrics":
            x.respond(200, self.metrics.render(), b"Content-Type: text/plain; version=0.0.4\r\n")
        elif head.path == "/version":
            x.respond(
                200, msgspec.json.encode(dict.fromkeys(("etcdserver", "etcdcluster"), API_VERSION))
            )
        elif head.path in PATHS:
            x.respond(405, b"Method Not Allowed\n", b"Allow: POST\r\nContent-Type: text/plain\r\n")
        else:
            send_error(x, RequestError(GrpcCode.NOT_FOUND, "Not Found"))
