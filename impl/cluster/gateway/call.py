"""The context of one request: its client, its user, and the services that all routes share."""

from __future__ import annotations

from collections import deque
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Protocol

from ..api import Answer, rendered
from ..chores import Chores
from ..commands import Command
from ..errors import Code, Failure, Why
from ..keys import VERSION_BYTES
from ..node import Node
from ..transactions import Request
from ..watches import Stream

__all__ = ["Call", "Client", "Route", "Service"]

BARE = b'{"header":{"cluster_id":"%d","member_id":"%d","revision":"%d","raft_term":"%d"}}'

TURN_BYTES = 4 << 20
"""Once reads have scanned this much in one turn, further reads wait, so heartbeats continue."""


class Client(Stream, Protocol):
    """A waiting client. It gets a whole response, a response in chunks, or a stream."""

    def answer(self, status: int, body: bytes) -> None: ...
    def pour(self, part: bytes) -> None: ...


@dataclass(slots=True)
class Service:
    """The state that all requests share.

    ``clock`` gives the time of day in seconds, and is used only for tokens. ``aside`` makes the
    host run a slow computation in the background and report its result. ``informed`` is true once
    this server has caught up since it started; before that, an empty state does not prove that
    there are no users.
    """

    node: Node
    chores: Chores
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

    def rested(self) -> bool:
        """Whether this turn has time for more reads. Scanned keys are counted automatically; a
        route that sends much data adds it to ``spent``."""
        scanned = VERSION_BYTES * sum([r.machine.keys.scanned for r in self.node.replicas.values()])
        if self.spent_at != self.node.now:
            self.spent_at, self.spent = self.node.now, -scanned
        return self.spent + scanned < TURN_BYTES

    @contextmanager
    def owing(self, size: int, *, done: bool = False) -> Iterator[None]:
        """Reserve room while ``size`` bytes are sent. The limit is doubled for the response to a
        write that is already ``done``.

        **Errors** Failure if too much data is being sent.
        """
        if self.owed >= self.node.limits.answer_bytes * (1 + done):
            if done:
                raise Failure(Code.UNAVAILABLE, "it is done, and there is no room for the answer")
            raise Why.BUSY()
        self.owed += size
        try:
            yield
        finally:
            self.owed -= size

    def headed(self, answer: Answer) -> Answer:
        first = self.node.first
        said = answer.pop("header", None)
        header = {
            "cluster_id": self.cluster_id,
            "member_id": self.node.me + 1,
            "revision": first.machine.keys.revision if said is None else said["revision"],
            "raft_term": first.core.term,
        }
        return {"header": header, **answer}

    def body(self, answer: Answer) -> bytes:
        if len(answer) == 1 and "header" in answer:  # true for nearly every put
            revision, term = answer["header"]["revision"], self.node.first.core.term
            return BARE % (self.cluster_id, self.node.me + 1, revision, term)
        return rendered(self.headed(answer))


@dataclass(slots=True)
class Call:
    """One request in progress.

    ``certified`` is the common name in the client's certificate. ``fresh`` is true once the local
    replica of the first group is at least as recent as the request.
    """

    service: Service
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

    async def refresh(self) -> None:
        if not self.fresh:
            await self.node.first.current()
            self.fresh = self.service.informed = True

    def user(self) -> str:
        """Return the user's name. **Errors** Failure if authentication is on and the user
        unknown."""
        access = self.node.state.access
        if not access.enabled:
            return ""
        if self.token:
            return access.bearer(self.token.removeprefix("Bearer "), self.service.clock())
        if not self.certified:
            raise Why.EMPTY_USER()
        if self.certified not in access.users:
            raise Why.DENIED()
        return self.certified

    async def permitted(self, request: Request | None = None) -> None:
        """Authorise a request by the local state. Before refusing, catch up and check again."""
        if not self.service.informed:
            await self.refresh()
        while self.node.state.access.enabled:
            try:
                user = self.user()
                if request is not None:
                    self.node.state.access.permit(user, request)
                return
            except Failure:
                if self.fresh:
                    raise
            await self.refresh()

    async def known(self) -> str:
        await self.refresh()
        return self.user()

    async def root(self) -> None:
        user = await self.known()
        if not self.node.state.access.is_root(user):
            raise Why.DENIED()

    def write(self, command: Command) -> Awaitable[Answer]:
        """Write to the first group, provided that users and roles do not change first."""
        return self.node.first.write(command, self.node.state.access.revision)

    def stream(self, answer: Answer) -> None:
        self.client.send(rendered({"result": self.service.headed(answer)}) + b"\n")

    async def share(self) -> None:
        """Wait, in first-come order, for a turn that has time for a large read."""
        service, me = self.service, object()
        service.readers.append(me)
        try:
            await self.until(lambda: service.readers[0] is me and service.rested())
        finally:
            service.readers.remove(me)

    async def paced(self, sent: int) -> bool:
        """Account for ``sent`` bytes and wait until more may be sent. Return whether the client is
        still connected."""
        client = self.client
        self.service.spent += sent
        if client.full or not self.service.rested():
            await self.until(lambda: client.closed or not client.full)
            await self.share()
        return not client.closed

    async def until(self, condition: Callable[[], bool]) -> None:
        while not condition():
            await self.node.pause()


Route = Callable[[Call], Awaitable[Answer | None]]
"""A request handler. It returns None if it streams, and is called again after raising Again."""
