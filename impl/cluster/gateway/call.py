"""The context of one request: its client, its user, and the services that all routes share."""

from __future__ import annotations

from collections import deque
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Protocol

from ..api import Answer, encode_response
from ..commands import Command
from ..errors import EtcdError, GrpcCode, RequestError
from ..keys import VERSION_BYTES
from ..maintenance import Maintenance
from ..node import Node
from ..transactions import Request
from ..watches import Stream

__all__ = ["Client", "GatewayState", "RequestContext", "Route"]

BARE = b'{"header":{"cluster_id":"%d","member_id":"%d","revision":"%d","raft_term":"%d"}}'

TURN_BYTES = 4 << 20
"""Once reads have scanned this much in one turn, further reads wait, so heartbeats continue."""


class Client(Stream, Protocol):
    """A waiting client. It gets a whole response, a response in chunks, or a stream."""

    def respond(self, status: int, body: bytes) -> None: ...
    def write_chunk(self, part: bytes) -> None: ...


@dataclass(slots=True)
class GatewayState:
    """The state that all requests share.

    ``clock`` gives the time of day in seconds, and is used only for tokens. ``aside`` makes the
    host run a slow computation in the background and report its result. ``informed`` is true once
    this server has caught up since it started; before that, an empty state does not prove that
    there are no users.
    """

    node: Node
    chores: Maintenance
    cluster: str
    cluster_id: int
    clock: Callable[[], float]
    aside: Callable[[Callable[[], bytes], Callable[[bytes], None]], None]
    informed: bool = False
    hashing: int = 0
    owed: int = 0
    """The bytes of large responses and backups that are being sent."""
    readers: deque[object] = field(default_factory=deque[object])
    spent: int = 0
    spent_at: int = 0

    def has_read_budget(self) -> bool:
        """Whether this turn has time for more reads. Scanned keys are counted automatically; a
        route that sends much data adds it to ``spent``."""
        scanned = VERSION_BYTES * sum([r.machine.keys.scanned for r in self.node.replicas.values()])
        if self.spent_at != self.node.now:
            self.spent_at, self.spent = self.node.now, -scanned
        return self.spent + scanned < TURN_BYTES

    @contextmanager
    def reserve_send_budget(self, size: int, *, done: bool = False) -> Iterator[None]:
        """Reserve room while ``size`` bytes are sent. The limit is doubled for the response to a
        write that is already ``done``.

        **Errors** RequestError if too much data is being sent.
        """
        if self.owed >= self.node.limits.answer_bytes * (1 + done):
            if done:
                raise RequestError(
                    GrpcCode.UNAVAILABLE, "it is done, and there is no room for the answer"
                )
            raise EtcdError.BUSY()
        self.owed += size
        try:
            yield
        finally:
            self.owed -= size

    def with_header(self, answer: Answer) -> Answer:
        first = self.node.first
        said = answer.pop("header", None)
        header = {
            "cluster_id": self.cluster_id,
            "member_id": self.node.me + 1,
            "revision": first.machine.keys.revision if said is None else said["revision"],
            "raft_term": first.core.term,
        }
        return {"header": header, **answer}

    def encode_body(self, answer: Answer) -> bytes:
        if len(answer) == 1 and "header" in answer:  # true for nearly every put
            revision, term = answer["header"]["revision"], self.node.first.core.term
            return BARE % (self.cluster_id, self.node.me + 1, revision, term)
        return encode_response(self.with_header(answer))


@dataclass(slots=True)
class RequestContext:
    """One request in progress.

    ``certified`` is the common name in the client's certificate. ``fresh`` is true once the local
    replica of the first group is at least as recent as the request.
    """

    service: GatewayState
    node: Node
    body: bytes
    token: str
    certified: str
    client: Client
    wrote: bool = False
    fresh: bool = False
    counted: bool = False
    came: int = 0
    """The tracer's logical time at which the request arrived."""

    async def catch_up(self) -> None:
        if not self.fresh:
            await self.node.first.read_barrier()
            self.fresh = self.service.informed = True

    def current_user(self) -> str:
        """Return the user's name. **Errors** RequestError if authentication is on and the user
        unknown."""
        access = self.node.state.access
        if not access.enabled:
            return ""
        if self.token:
            return access.verify_token(self.token.removeprefix("Bearer "), self.service.clock())
        if not self.certified:
            raise EtcdError.EMPTY_USER()
        if self.certified not in access.users:
            raise EtcdError.DENIED()
        return self.certified

    async def authorise(self, request: Request | None = None) -> None:
        """Authorise a request by the local state. Before refusing, catch up and check again."""
        if not self.service.informed:
            await self.catch_up()
        while self.node.state.access.enabled:
            try:
                user = self.current_user()
                if request is not None:
                    self.node.state.access.check_permission(user, request)
                return
            except RequestError:
                if self.fresh:
                    raise
            await self.catch_up()

    async def authenticate(self) -> str:
        await self.catch_up()
        return self.current_user()

    async def require_root(self) -> None:
        user = await self.authenticate()
        if not self.node.state.access.is_root(user):
            raise EtcdError.DENIED()

    def write(self, command: Command) -> Awaitable[Answer]:
        """Write to the first group, provided that users and roles do not change first."""
        return self.node.first.write(command, self.node.state.access.revision)

    def send_to_stream(self, answer: Answer) -> None:
        self.client.send(encode_response({"result": self.service.with_header(answer)}) + b"\n")

    async def wait_for_read_budget(self) -> None:
        """Wait, in first-come order, for a turn that has time for a large read."""
        service, me = self.service, object()
        service.readers.append(me)
        try:
            await self.wait_until(lambda: service.readers[0] is me and service.has_read_budget())
        finally:
            service.readers.remove(me)

    async def throttle(self, sent: int) -> bool:
        """Account for ``sent`` bytes and wait until more may be sent. Return whether the client is
        still connected."""
        client = self.client
        self.service.spent += sent
        if client.full or not self.service.has_read_budget():
            await self.wait_until(lambda: client.closed or not client.full)
            await self.wait_for_read_budget()
        return not client.closed

    async def wait_until(self, condition: Callable[[], bool]) -> None:
        while not condition():
            await self.node.pause()


Route = Callable[[RequestContext], Awaitable[Answer | None]]
"""A request handler. It returns None if it streams, and is called again after raising
RetryRequest."""
