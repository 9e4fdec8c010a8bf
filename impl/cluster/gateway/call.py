"""One request while it is answered: who asks, and what all routes need."""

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
"""When reads have looked at so much in one turn, further ones wait: heartbeats must go on."""


class Client(Stream, Protocol):
    """Who waits for an answer: a whole one, one that is poured in pieces, or a stream."""

    def answer(self, status: int, body: bytes) -> None: ...
    def pour(self, part: bytes) -> None: ...


@dataclass(slots=True)
class Service:
    """``clock`` is the time of day in seconds, for tokens alone. ``aside`` has the host compute
    something slow, and tell the result later. ``informed``: this server has been up to date once
    since it started, so it does not take an empty state for one without users."""

    node: Node
    chores: Chores
    cluster: str
    cluster_id: int
    clock: Callable[[], float]
    aside: Callable[[Callable[[], bytes], Callable[[bytes], None]], None]
    informed: bool = False
    hashing: int = 0
    owed: int = 0
    """The bytes of large answers and backups that are under way."""
    readers: deque[object] = field(default_factory=deque[object])
    spent: int = 0
    spent_at: int = 0

    def rested(self) -> bool:
        """Whether this turn has time for more reading. Keys that are looked at count by themselves;
        who sends much adds it to ``spent``."""
        scanned = VERSION_BYTES * sum([r.machine.keys.scanned for r in self.node.replicas.values()])
        if self.spent_at != self.node.now:
            self.spent_at, self.spent = self.node.now, -scanned
        return self.spent + scanned < TURN_BYTES

    @contextmanager
    def owing(self, size: int, *, done: bool = False) -> Iterator[None]:
        """While so many bytes are sent. There is twice the room for answers to what is ``done``.

        **Errors** Failure if too much is under way.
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
        if len(answer) == 1 and "header" in answer:  # as of nearly every put
            revision, term = answer["header"]["revision"], self.node.first.core.term
            return BARE % (self.cluster_id, self.node.me + 1, revision, term)
        return rendered(self.headed(answer))


@dataclass(slots=True)
class Call:
    """``certified`` is the common name in the client's certificate. ``fresh``: the first group is
    known here as it was when the request came, at least."""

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
    """The tracer's moment."""

    async def refresh(self) -> None:
        if not self.fresh:
            await self.node.first.current()
            self.fresh = self.service.informed = True

    def user(self) -> str:
        """**Errors** Failure if authentication is on and nobody known asks."""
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
        """By what is known here; but nobody is refused for what may be out of date."""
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
        """In the first group, unless users or roles change before."""
        return self.node.first.write(command, self.node.state.access.revision)

    def stream(self, answer: Answer) -> None:
        self.client.send(rendered({"result": self.service.headed(answer)}) + b"\n")

    async def share(self) -> None:
        """Wait for a turn that has time to read much, behind those who wait for that already."""
        service, me = self.service, object()
        service.readers.append(me)
        try:
            await self.until(lambda: service.readers[0] is me and service.rested())
        finally:
            service.readers.remove(me)

    async def paced(self, sent: int) -> bool:
        """After so many bytes, wait until more may be sent; whether the client is still there."""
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
"""Returns None if it answers with a stream. It is called once more after raising Again."""
