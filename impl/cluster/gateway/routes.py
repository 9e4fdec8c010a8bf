"""The gateway's entry point: admit or refuse a request, run it as a task, and respond once."""

from __future__ import annotations

import hashlib
import traceback
from collections.abc import Callable
from functools import partial

import msgspec

from ..api import Answer
from ..chores import Chores
from ..errors import Again, Code, Failure, Why
from ..node import Node
from . import auth, kv, large, leases, members, ranges
from .call import Call, Client, Route, Service

__all__ = ["PATHS", "Gateway", "refuse"]


async def health(call: Call) -> None:
    """Report the server as healthy if it can read every group."""
    await call.refresh()
    await members.founded(call)
    for replica in list(call.node.replicas.values())[1:]:
        await replica.current()
    call.client.answer(200, b'{"health":"true"}')


PATHS: dict[str, Route] = {
    f"/{version}/{name}": route
    for routes in (kv.ROUTES, leases.ROUTES, auth.ROUTES, members.ROUTES, ranges.ROUTES)
    for name, route in routes.items()
    for version in ("v3", "v3beta")
} | {"/health": health}

LONG = (members.snapshot, ranges.move, ranges.merge)
LONG_MS = 600_000


def refuse(client: Client, failure: Failure) -> None:
    client.answer(failure.status, msgspec.json.encode(failure.document))


class Gateway:
    """Serves a node's requests and starts its background tasks. For the arguments see
    :class:`.call.Service`."""

    def __init__(
        self,
        node: Node,
        cluster: str,
        url: str,
        clock: Callable[[], float],
        aside: Callable[[Callable[[], bytes], Callable[[bytes], None]], None],
    ) -> None:
        number = int.from_bytes(hashlib.sha256(cluster.encode()).digest()[:8]) >> 1
        self.node = node
        self.service = Service(node, Chores(node, url), cluster, number, clock, aside)
        self.waiting = self.waiting_bytes = 0
        self._second = 0
        self._counts: dict[str, int] = {}

    def ask(
        self,
        path: str,
        body: bytes,
        client: Client,
        token: str = "",
        certified: str = "",
        address: str = "",
    ) -> None:
        """Admit and start a request. The rate limit applies per client ``address``."""
        node, limits, route = self.node, self.node.limits, PATHS.get(path)
        if route is None:
            refuse(client, Failure(Code.NOT_FOUND, "Not Found"))
        elif len(body) > limits.request_bytes:
            refuse(client, Why.TOO_LARGE())
        elif (
            self.waiting >= limits.waiting_requests
            or self.waiting_bytes >= limits.waiting_bytes
            or (limits.requests_per_second and self._count(address) > limits.requests_per_second)
        ):
            refuse(client, Why.BUSY())
        else:
            self.waiting += 1
            self.waiting_bytes += len(body)
            call = Call(self.service, node, body, token, certified, client)
            if node.tracer is not None:
                call.came = node.tracer.moment
            if route is kv.put and (put := kv.straight(call)) is not None:
                putting = Putting(self, call, node.now + limits.request_ms)
                node.first.enqueue(put, node.first.machine.state.access.revision, putting)
            else:
                self.start(route, call, LONG_MS if route in LONG else limits.request_ms)

    def start(self, route: Route, call: Call, within_ms: int) -> None:
        self.node.start(_insisting(route, call), partial(self.done, call), within_ms)

    def _count(self, address: str) -> int:
        if self._second != self.node.now // 1000:
            self._second, self._counts = self.node.now // 1000, {}
        self._counts[address] = self._counts.get(address, 0) + 1
        return self._counts[address]

    def done(self, call: Call, result: Answer | Failure | None) -> None:
        if isinstance(result, dict) and len(result) > 1:
            if (size := large.weight(result)) > large.PIECE_BYTES:
                self.start(partial(large.pour, result, size), call, LONG_MS)
                return
        self.waiting -= 1
        self.waiting_bytes -= len(call.body)
        if isinstance(result, Failure):
            refuse(call.client, result)
        elif result is not None:
            call.client.answer(200, self.service.body(result))


class Putting:
    """A plain put that waits for its commit. It replaces a task, at a third of the cost."""

    __slots__ = ("call", "deadline", "gateway", "over")

    def __init__(self, gateway: Gateway, call: Call, deadline: int) -> None:
        self.gateway, self.call, self.deadline, self.over = gateway, call, deadline, False
        call.node.tasks[self] = None

    def resume(self, value: Answer | Failure | Again | None = None) -> None:
        if not self.over:
            self.over, call = True, self.call
            del call.node.tasks[self]
            if not isinstance(value, Again):
                self.gateway.done(call, value)
            else:
                self.gateway.start(kv.put, call, self.deadline - call.node.now)

    def end(self, result: Failure) -> None:
        self.resume(result)


async def _insisting(route: Route, call: Call) -> Answer | None:
    while True:
        try:
            return await route(call)
        except Again:
            if call.fresh:
                await call.node.pause()
        except Failure:
            raise
        except Exception as error:  # routes change no state, so a bug need not stop the server
            place = traceback.extract_tb(error.__traceback__)[-1]
            what = f"{type(error).__name__} in {place.name}, line {place.lineno}"
            raise Failure(Code.INTERNAL, f"internal error in ballotproof: {what}") from error
        await call.refresh()
