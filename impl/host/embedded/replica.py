"""A replica for blocking code: an :class:`~.async_replica.AsyncReplica` on a thread of its own."""

from __future__ import annotations

import asyncio
import os
import threading
from collections import deque
from collections.abc import Callable, Coroutine, Mapping
from concurrent.futures import Future
from typing import Any, Concatenate, Generic, ParamSpec, Self, TypeVar, Unpack, cast

from ...embedded.errors import InvalidClass, InvalidSettings, ReplicationError, Stopped
from ...embedded.service import Status, ValidatedCall, validate_and_encode_call
from .async_replica import AsyncReplica, ReplicaOptions

__all__ = ["Replica"]

T = TypeVar("T")
R = TypeVar("R")
P = ParamSpec("P")


class BlockingCall:
    """A call that a thread waits for. A bare lock costs a fraction of a Future."""

    __slots__ = ("error", "finished", "request", "value")

    def __init__(self, request: ValidatedCall) -> None:
        self.request, self.finished = request, threading.Lock()
        self.value: Any = None
        self.error: BaseException | None = None
        self.finished.acquire()

    def set_result_and_wake_caller(self, value: object, error: BaseException | None) -> None:
        self.value, self.error = value, error
        self.finished.release()


class Replica(Generic[T]):
    """One replica of an object of class ``kind``, for use with ``with``. Any number of threads may
    call it at once. The arguments, methods and errors are those of :class:`AsyncReplica`."""

    def __init__(
        self,
        kind: type[T],
        name: str,
        peers: Mapping[str, str],
        data: str | os.PathLike[str],
        **options: Unpack[ReplicaOptions],
    ) -> None:
        self._replica = AsyncReplica(kind, name, peers, data, **options)
        self._name = name
        self._lock = threading.Lock()
        """Guards ``_loop`` and ``_calls``, so that nothing is passed to a loop that has ended."""
        self._loop: asyncio.AbstractEventLoop | None = None
        self._calls: deque[BlockingCall] = deque()
        self._thread: threading.Thread | None = None
        self._closing = asyncio.Event()
        self._process = os.getpid()

    # ---------------------------------------------------------------------------- lifecycle
    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def start(self) -> None:
        """Open or create the store, and listen for the other replicas, without waiting for them."""
        if self._loop is not None:
            raise InvalidSettings(f"{self._name} is running already")
        started: Future[None] = Future()
        self._closing, self._process = asyncio.Event(), os.getpid()
        self._thread = threading.Thread(
            target=lambda: asyncio.run(self._run_async_replica(started)),
            name=self._name,
            daemon=True,
        )
        self._thread.start()
        started.result()

    async def _run_async_replica(self, started: Future[None]) -> None:
        try:
            await self._replica.start()
        except BaseException as error:
            started.set_exception(error)
            return
        self._loop = asyncio.get_running_loop()
        started.set_result(None)
        await self._closing.wait()
        await self._replica.close()
        with self._lock:
            self._loop = None
        await asyncio.sleep(0)  # what was passed to the loop until now starts, and then finishes
        await asyncio.gather(
            *asyncio.all_tasks() - {asyncio.current_task()}, return_exceptions=True
        )

    def close(self) -> None:
        """Save a snapshot if a quorum is reachable, hand over leadership, and stop."""
        self._reject_deadlocking_caller()
        with self._lock:
            if self._loop is not None:
                self._loop.call_soon_threadsafe(self._closing.set)
        if self._thread is not None:
            self._thread.join()

    def wait(self) -> None:
        """Serve the other replicas until this one is closed or removed, or raise what stops it."""
        if self._loop is not None or self._thread is None:
            self._run_on_event_loop(self._replica.wait)

    # -------------------------------------------------------------------------------- calls
    def call(
        self, method: Callable[Concatenate[T, P], R], /, *args: P.args, **kwargs: P.kwargs
    ) -> R:
        """Run a command exactly once on every replica, or a linearizable query, and return its
        result."""
        call = BlockingCall(
            validate_and_encode_call(self._replica.definition, method, args, kwargs)
        )
        self._reject_deadlocking_caller()
        with self._lock:
            loop = self._require_loop()
            self._calls.append(call)
            if len(self._calls) == 1:
                loop.call_soon_threadsafe(self._submit_queued_calls)
        call.finished.acquire()
        if call.error is not None:
            raise call.error
        return cast("R", call.value)

    def _submit_queued_calls(self) -> None:
        with self._lock:
            calls, self._calls = self._calls, deque()
        for call in calls:
            try:
                self._replica.submit(call.request, call.set_result_and_wake_caller)
            except ReplicationError as error:
                call.set_result_and_wake_caller(None, error)

    def resolve(self, ticket: str) -> Any:
        """Return the result of the command whose OutcomeUnknown, on any replica, had this ticket.
        Raise Unavailable if it had no effect and never will."""
        return self._run_on_event_loop(lambda: self._replica.resolve(ticket))

    def read_stale(
        self, method: Callable[Concatenate[T, P], R], /, *args: P.args, **kwargs: P.kwargs
    ) -> R:
        """Run a query on this replica's state without a quorum. It may miss recent commands."""
        return self._run_on_event_loop(lambda: self._replica.read_stale(method, *args, **kwargs))

    def add_member(self, address: str) -> str:
        """Add a member at ``HOST:PORT`` and return its name. Start it with ``join=True``."""
        return self._run_on_event_loop(lambda: self._replica.add_member(address))

    def remove_member(self, name: str) -> None:
        """Remove a member, which then stops."""
        self._run_on_event_loop(lambda: self._replica.remove_member(name))

    def status(self) -> Status:
        """Return what this replica knows about the cluster and about itself."""

        async def read_status() -> Status:
            return self._replica.status()

        return (
            self._replica.status() if self._loop is None else self._run_on_event_loop(read_status)
        )

    def _run_on_event_loop(self, work: Callable[[], Coroutine[Any, Any, R]]) -> R:
        self._reject_deadlocking_caller()
        with self._lock:
            loop = self._require_loop()
            future = asyncio.run_coroutine_threadsafe(work(), loop)
        return future.result()

    def _require_loop(self) -> asyncio.AbstractEventLoop:
        if self._loop is None:
            why = "is closed" if self._thread else "is not started; use it in a `with` statement"
            raise Stopped(f"{self._name} {why}")
        return self._loop

    def _reject_deadlocking_caller(self) -> None:
        """Refuse the callers that would wait forever."""
        if threading.current_thread() is self._thread:
            raise InvalidClass("a command or query cannot use its replica; call the method on self")
        if self._thread is not None and os.getpid() != self._process:
            raise Stopped(
                f"{self._name} runs in the parent process; start a replica after the fork"
            )
