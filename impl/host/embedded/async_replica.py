"""A replica on the caller's asyncio event loop."""

from __future__ import annotations

import asyncio
import copy
import logging
import os
import random
import socket
from collections.abc import Callable, Mapping
from contextlib import ExitStack, closing
from functools import partial
from typing import Any, Concatenate, Generic, ParamSpec, Self, TypedDict, TypeVar, Unpack

from ...cluster.node import Node
from ...cluster.settings import Tuning
from ...core import NodeId
from ...embedded.errors import (
    EncodingError,
    IncompatibleClass,
    InvalidClass,
    InvalidSettings,
    ReplicationError,
    Stopped,
)
from ...embedded.receipts import ReceiptBook
from ...embedded.recovery import RECOVERY_ADVICE, Recovery
from ...embedded.replicated_class import ReplicatedClass
from ...embedded.service import (
    Callback,
    ObjectService,
    Status,
    ValidatedCall,
    validate_and_encode_call,
)
from ...embedded.state_machine import ObjectStateMachine, find_recovery_source
from ...raft.records import Durable
from ..cluster.config import Config
from ..cluster.data_directory import Disk
from ..cluster.node_host import NodeHost, now_ms
from ..serial_executor import SerialExecutor
from ..storage.failures import Damaged, StorageFailure
from ..transport.cluster_identity import ClusterIdentity, ClusterMismatch
from ..transport.security import Credentials, TlsContexts
from ..transport.sockets import listen
from .diverged_file import (
    read_diverged_state,
    remove_diverged_state,
    snapshot_index,
    write_diverged_state,
)
from .receipt_file import ReceiptFile
from .settings import build_config, open_or_create_store, parse_member_address, parse_member_name

__all__ = ["AsyncReplica", "ReplicaOptions"]

log = logging.getLogger(__name__)

T = TypeVar("T")
R = TypeVar("R")
P = ParamSpec("P")

FOREVER_MS = 1 << 60
POLL_S = 0.01


class ReplicaOptions(TypedDict, total=False):
    """The keyword arguments of a replica; ``docs/how_to/embed.md`` explains each."""

    tls: str | os.PathLike[str] | Credentials | None
    insecure: bool
    allow_anonymous: bool
    timeout: float | None
    cluster: str | None
    join: bool
    create: bool
    throwaway: bool
    listen: str | None
    tuning: Tuning
    replay_changed_commands: bool
    recover_from: str | None


class ReplicatedObjectHost(NodeHost):
    """The host of ``serve``, with a replicated object in place of the key-value service."""

    def __init__(
        self,
        definition: ReplicatedClass[Any],
        config: Config,
        disk: Disk,
        security: TlsContexts,
        receipts: ReceiptBook,
        recovery: Recovery | None = None,
    ) -> None:
        node = Node(
            config.me,
            disk.state,
            config.tuning,
            config.limits,
            random.SystemRandom(),
            now_ms(),
            create_machine=partial(
                ObjectStateMachine, definition, None, receipts=receipts, recovery=recovery
            ),
        )
        super().__init__(config, disk, security, node)
        self.service = ObjectService(node, self._describe_link_failure)

    @property
    def waiting_request_count(self) -> int:
        return len(self.node.tasks)

    def _describe_diverged_write_recovery(self, group: int) -> str:
        return (
            f"They are this replica's last commands, up to number {self.service.machine.commands}. "
            f"To read them, delete {self.config.stale_data_marker_path}, start this replica while "
            "the others are stopped, and use read_stale. Then replace it with remove_member and "
            "add_member"
        )

    def _describe_link_failure(self, peer: NodeId) -> str:
        """Say why a peer is not reached, without its address, which the caller adds."""
        failure = self.peers.links[peer].failure if peer in self.peers.links else ""
        return failure.removeprefix(f"{self.node.peer_addresses.get(peer)}: ")

    def _finish_running(self, error: Exception | None = None) -> None:
        """Record why the replica stops, before the host ends the waiting calls."""
        name = self.config.name
        if isinstance(error, ReplicationError):
            failure = error
        elif error is not None:
            failure = Stopped(f"{name} has stopped: {error}")
            failure.__cause__ = error
        elif self.config.removal_marker_path.exists():
            failure = Stopped(f"{name} was removed from the cluster")
        else:
            failure = Stopped(f"{name} is closed")
        self.service.failure = self.service.failure or failure
        super()._finish_running(error)

    def save_disputed_state(self) -> None:
        """Keep what a recovery needs. Call this when the node has stopped."""
        try:
            if (saved := self.service.capture_disputed_state()) is not None:
                write_diverged_state(self.disk, saved)
            elif read_diverged_state(self.disk) is None:
                remove_diverged_state(self.disk)
        except (EncodingError, StorageFailure, Damaged, OSError) as error:
            log.error("%s cannot save its state for a recovery: %s", self.config.name, error)

    async def try_snapshot_before_shutdown(self) -> None:
        """Try for a short while to get a snapshot of all commands, so that none is replayed."""
        service, node = self.service, self.node
        service.closing = True
        deadline = now_ms() + 2 * self.config.tuning.election_ms
        while not (service.is_state_snapshotted or self.ended.done()) and now_ms() < deadline:
            if not node.first.has_leader or service.machine.encoding_error:
                return
            await asyncio.sleep(POLL_S)


class AsyncReplica(Generic[T]):
    """One replica of an object of class ``kind``, for use with ``async with``.

    ``name`` is one of ``s1``, ``s2``, ..., and ``peers`` maps the names of all replicas to their
    ``HOST:PORT``. ``data`` is this replica's directory. Its first start, and no other, needs
    ``create=True``. The replica shares the event loop, so code that blocks the loop for a second
    causes an election.

    **Errors** InvalidClass, InvalidSettings.
    """

    def __init__(
        self,
        kind: type[T],
        name: str,
        peers: Mapping[str, str],
        data: str | os.PathLike[str],
        **options: Unpack[ReplicaOptions],
    ) -> None:
        if unknown := options.keys() - ReplicaOptions.__optional_keys__:
            known = ", ".join(ReplicaOptions.__annotations__)
            raise InvalidSettings(f"there is no option {min(unknown)}; there are {known}")
        self.definition, self._options = ReplicatedClass(kind), options
        for warning in self.definition.warnings:
            log.warning("%s", warning)
        self.config = build_config(
            self.definition,
            name,
            peers,
            data,
            tls=options.get("tls"),
            insecure=options.get("insecure", False),
            allow_anonymous=options.get("allow_anonymous", False),
            cluster=options.get("cluster"),
            join=options.get("join", False),
            listen=options.get("listen"),
            tuning=options.get("tuning", Tuning()),
            throwaway=options.get("throwaway", False),
        )
        self.timeout = options.get("timeout", 30.0)
        """The seconds that a call waits for a quorum, or None for no limit."""
        if self.timeout is not None and not 0 < self.timeout < 1e12:
            raise InvalidSettings("timeout is a positive number of seconds, or None")
        source = options.get("recover_from")
        self._source = None if source is None else parse_member_name(source)
        self._creates = options.get("create", False)
        self._host: ReplicatedObjectHost | None = None
        self._running: asyncio.Task[None] | None = None
        self._crashed = False

    # ---------------------------------------------------------------------------- lifecycle
    async def __aenter__(self) -> Self:
        await self.start()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def start(self) -> None:
        """Open or create the store, and listen for the other replicas, without waiting for them.

        **Errors** InvalidSettings, IncompatibleClass; Stopped if the store is damaged.
        """
        config, options = self.config, self._options
        if self._running is not None and not self._running.done():
            raise InvalidSettings(f"{config.name} is running already")
        with ExitStack() as stack:
            try:
                security = TlsContexts(config.credentials, config.name)
                if security.certificate is not None:
                    names = security.certificate.names
                    ClusterIdentity(config.cluster).require_same_cluster(
                        "the certificate", None, names
                    )
                sockets = [stack.enter_context(sock) for sock in listen(config.listen)]
                disk = open_or_create_store(config, create=self._creates)
                self._creates = False  # also if this object is started again
            except (OSError, ClusterMismatch, StorageFailure) as error:
                raise InvalidSettings(f"{config.name} cannot start: {error}") from None
            except Damaged as error:
                raise Stopped(
                    f"{config.name} cannot start, because {config.data} is damaged ({error}); "
                    "replace it with remove_member and add_member"
                ) from None
            stack.callback(disk.close)
            disk.aside = stack.enter_context(SerialExecutor())
            changed = options.get("replay_changed_commands", False)
            try:
                file = stack.enter_context(closing(ReceiptFile(config.data, disk.state.disk)))
                receipts = ReceiptBook(file, accepts_changes=changed)
                self._host = self._create_host(disk, security, receipts)
            except (OSError, StorageFailure, Damaged) as error:
                raise InvalidSettings(f"{config.name} cannot start: {error}") from None
            self._crashed = False
            self._running = asyncio.create_task(
                self._run_host(self._host, sockets, stack.pop_all())
            )
        await asyncio.sleep(0)

    def _create_host(
        self, disk: Disk, security: TlsContexts, receipts: ReceiptBook
    ) -> ReplicatedObjectHost:
        """Replay the log, unless the replica has diverged and is to take a source's state. A source
        that is named although there is nothing to recover from has no effect."""
        config, source = self.config, self._source
        create = partial(ReplicatedObjectHost, self.definition, config, disk, security, receipts)
        saved, first = read_diverged_state(disk), snapshot_index(disk)
        if source is None or saved is None:
            try:
                return create()
            except IncompatibleClass as error:
                stored = disk.state.groups.get(0, Durable()).log
                if source is None:  # a recovery may have begun
                    source = find_recovery_source(stored.between(first, stored.last_index))
                if source is None and saved is not None:
                    advice = RECOVERY_ADVICE.format(name=config.name)
                    cause = str(error).partition(". Nothing is lost")[0]
                    raise IncompatibleClass(
                        f"{cause}. The replicas had diverged: {advice}"
                    ) from None
                if source is None or (source == config.me and saved is None):
                    raise
        own = saved if source == config.me else None
        return create(Recovery(source, first if saved is None else saved.index, own))

    async def _run_host(
        self, host: ReplicatedObjectHost, sockets: list[socket.socket], stack: ExitStack
    ) -> None:
        try:
            with stack:
                stack.callback(host.save_disputed_state)
                await host.run_node(sockets)
        except Exception as error:
            log.error("%s stops: %s", self.config.name, error)
            host.service.failure = host.service.failure or Stopped(str(error))
            self._crashed = True
        finally:
            host.service.fail_waiting_calls(Stopped(f"{self.config.name} is closed"))

    async def close(self) -> None:
        """Save a snapshot if a quorum is reachable, hand over leadership, and stop."""
        if self._host is not None and self._running is not None:
            try:
                await self._host.try_snapshot_before_shutdown()
            finally:
                self._host.stop()
            await asyncio.wait([self._running])

    async def wait(self) -> None:
        """Serve the other replicas until this one is closed or removed. **Errors** Whatever else
        stops it: Diverged, IncompatibleClass, Stopped."""
        host = self._require_started()
        assert self._running is not None
        await asyncio.wait([self._running])
        if self._crashed:
            raise _copy_error_without_traceback(host.service.failure)

    def _require_started(self) -> ReplicatedObjectHost:
        if self._host is None:
            raise Stopped(f"{self.config.name} is not started; use it in a `with` statement")
        return self._host

    def _require_running(self) -> ReplicatedObjectHost:
        host = self._host or self._require_started()
        if host.service.failure is not None:
            raise _copy_error_without_traceback(host.service.failure)
        return host

    # -------------------------------------------------------------------------------- calls
    async def call(
        self, method: Callable[Concatenate[T, P], R], /, *args: P.args, **kwargs: P.kwargs
    ) -> R:
        """Run a command exactly once on every replica, or a linearizable query, and return its
        result. A cancelled command may still take effect.

        **Errors** Whatever the method raises; EncodingError, Unavailable, OutcomeUnknown, Stopped.
        """
        request = validate_and_encode_call(self.definition, method, args, kwargs)
        future: asyncio.Future[R] = self._create_future()
        self.submit(request, partial(_resolve_future, future))
        return await future

    def submit(self, request: ValidatedCall, done: Callback) -> None:
        """Start a prepared call, on the replica's event loop. **Errors** Why it has stopped."""
        host = self._require_running()
        host.service.submit(request, done, self._compute_deadline())
        host.wake()

    async def resolve(self, ticket: str) -> Any:
        """Return the result of the command whose OutcomeUnknown, on any replica, had this ticket.

        **Errors** Unavailable if it had no effect and never will; CommandFailed if it raised;
        EncodingError if its result was too large to keep. After OutcomeUnknown, Stopped or
        InvalidSettings its outcome is still unknown.
        """
        host, future = self._require_running(), self._create_future()
        host.service.resolve(ticket, partial(_resolve_future, future), self._compute_deadline())
        host.wake()
        return await future

    async def read_stale(
        self, method: Callable[Concatenate[T, P], R], /, *args: P.args, **kwargs: P.kwargs
    ) -> R:
        """Run a query on this replica's state without a quorum. It may miss recent commands."""
        request = validate_and_encode_call(self.definition, method, args, kwargs)
        if request.command is not None:
            raise InvalidClass(f"{request.method.title} is a command; read_stale takes a query")
        future: asyncio.Future[R] = self._create_future()
        done = partial(_resolve_future, future)
        self._require_running().service.query_locally(request, done, self._compute_deadline())
        return await future

    async def add_member(self, address: str) -> str:
        """Add a member at ``HOST:PORT`` and return its name. Start it with ``join=True`` and
        ``create=True``; it votes once it has caught up.

        **Errors** InvalidSettings, Unavailable, OutcomeUnknown.
        """
        host, peer = self._require_running(), str(parse_member_address(address))
        future: asyncio.Future[str] = self._create_future()
        host.service.add_member(peer, partial(_resolve_future, future), self._compute_deadline())
        host.wake()
        return await future

    async def remove_member(self, name: str) -> None:
        """Remove a member, which then stops. **Errors** As for :meth:`add_member`."""
        host, member = self._require_running(), parse_member_name(name)
        future: asyncio.Future[None] = self._create_future()
        done = partial(_resolve_future, future)
        host.service.remove_member(member, done, self._compute_deadline())
        host.wake()
        await future

    def status(self) -> Status:
        """Return what this replica knows about the cluster and about itself."""
        return self._require_started().service.build_status()

    def _create_future(self) -> asyncio.Future[Any]:
        loop = asyncio.get_running_loop()
        if loop is not self._require_running().loop:
            raise InvalidSettings("an AsyncReplica belongs to one event loop; threads need Replica")
        return loop.create_future()

    def _compute_deadline(self) -> int:
        return now_ms() + (FOREVER_MS if self.timeout is None else int(1000 * self.timeout))


def _resolve_future(
    future: asyncio.Future[Any], value: object, error: BaseException | None
) -> None:
    if future.done():
        return
    if error is None:
        future.set_result(value)
    else:
        future.set_exception(error)


def _copy_error_without_traceback(error: ReplicationError | None) -> ReplicationError:
    """Copy an error, because its traceback would grow each time it is raised."""
    assert error is not None
    again = copy.copy(error)
    again.__cause__ = error.__cause__
    return again
