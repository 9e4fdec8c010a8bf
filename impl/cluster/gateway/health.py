"""The gateway's health checks, under the names that etcd gives them."""

from __future__ import annotations

import msgspec

from ..errors import EtcdError, GrpcCode, RequestError
from .members import wait_for_initial_members
from .request_context import RequestContext, Route

__all__ = ["ROUTES"]

HEALTHY = b'{"health":"true"}'


async def can_read_all_groups(call: RequestContext) -> bool:
    """Whether this server can read every group through its leader."""
    if not await call.try_await_fresh_metadata():
        return False
    await wait_for_initial_members(call)
    for replica in list(call.node.replicas.values())[1:]:
        if not await call.await_read_barrier_unless_leaderless(replica):
            return False
    return True


async def report_health(call: RequestContext) -> None:
    """Answer 503 if this server fails reads or puts, else 200. Both list all problems."""
    monitor = call.node.health
    monitor.refresh_problems()
    readable = not any(x.kind.is_fatal for x in monitor.problems) and await can_read_all_groups(
        call
    )
    monitor.refresh_problems()
    answer: dict[str, object] = {"health": "true"}
    if not readable:
        fatal = [
            RequestError(GrpcCode.UNAVAILABLE, x.text) for x in monitor.problems if x.kind.is_fatal
        ]
        failure = fatal[0] if fatal else EtcdError.NO_LEADER()
        answer = {"health": "false", "reason": failure.text, **failure.json_body}
    if monitor.problems:
        answer["problems"] = [{"kind": x.kind, "message": x.text} for x in monitor.problems]
    call.client.respond(200 if readable else 503, msgspec.json.encode(answer))


async def report_readiness(call: RequestContext) -> None:
    """Answer 200 if this server can read, also when its store is full."""
    if not await can_read_all_groups(call):
        raise EtcdError.NO_LEADER()
    call.client.respond(200, HEALTHY)


async def report_liveness(call: RequestContext) -> None:
    """Answer 200, also without a leader: restarting this server would not help."""
    call.client.respond(200, HEALTHY)


ROUTES: dict[str, Route] = {
    "/health": report_health,
    "/readyz": report_readiness,
    "/livez": report_liveness,
}
