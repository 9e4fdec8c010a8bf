"""The gateway's routes for leases. Leases live in the first group; their keys may be in any."""

from __future__ import annotations

from ..api import Answer, Delete, Int, Message, Range, parse_request
from ..commands import Grant, Release, Renew, Revoke
from ..errors import EtcdError, GrpcCode, RequestError
from .call import RequestContext, Route
from .kv import check_quota, split_json_documents

__all__ = ["ROUTES"]

LONGEST_S = 9_000_000_000


class LeaseRequest(Message, frozen=True):
    id: Int = 0
    keys: bool = False


async def grant(call: RequestContext) -> Answer:
    """Grant a lease. As in etcd, it lasts at least one and a half election timeouts."""
    asked, node = parse_request(call.body, Grant), call.node
    await call.authorise()
    check_quota(call)
    if asked.ttl > LONGEST_S:
        raise EtcdError.LONG_LEASE()
    if asked.id:
        await call.authenticate()
        if node.directory.groups:  # another group may still hold keys of an old lease with this ID
            raise RequestError(
                GrpcCode.UNIMPLEMENTED, "with several groups the server chooses a lease's ID"
            )
    least = -(-3 * node.tuning.election_ms // 2000)
    return await call.write(
        Grant(asked.id or node.chance.randrange(1, 1 << 63), max(asked.ttl, least))
    )


async def attached_keys(call: RequestContext, lease: int) -> list[bytes]:
    await call.authenticate()
    replicas = list(call.node.replicas.values())
    for replica in replicas[1:]:
        await replica.read_barrier()
    return sorted({key for r in replicas for key in r.machine.keys.leased.get(lease, ())})


async def revoke(call: RequestContext) -> Answer:
    asked = parse_request(call.body, Revoke)
    for key in await attached_keys(call, asked.id):
        await call.authorise(Delete(key))
    answer = await call.write(asked)
    for replica in list(call.node.replicas.values())[1:]:
        if asked.id in replica.machine.keys.leased:
            await replica.write(Release(asked.id))
    return answer


async def keep_alive(call: RequestContext) -> None:
    renewals = [parse_request(x, Renew) for x in split_json_documents(call.body)]
    await call.authorise()
    for answer in [await call.write(x) for x in renewals]:
        call.send_to_stream(answer)
    call.client.finish()


async def time_to_live(call: RequestContext) -> Answer:
    asked = parse_request(call.body, LeaseRequest)
    await call.authenticate()
    keys = await attached_keys(call, asked.id) if asked.keys else []
    for key in keys:
        await call.authorise(Range(key))
    lease = call.node.state.leases.get(asked.id)
    if lease is None:
        return {"ID": asked.id, "TTL": -1}
    left = (
        max(call.service.chores.lease_timers.remaining_ms(asked.id, call.node.now) - 1, 0) // 1000
    )
    return {"ID": asked.id, "TTL": left, "grantedTTL": lease.ttl, "keys": keys}


async def list_leases(call: RequestContext) -> Answer:
    await call.authenticate()
    return {"leases": [{"ID": name} for name in sorted(call.node.state.leases)]}


ROUTES: dict[str, Route] = {
    "lease/grant": grant,
    "lease/keepalive": keep_alive,
    "lease/revoke": revoke,
    "lease/timetolive": time_to_live,
    "lease/leases": list_leases,
    "kv/lease/revoke": revoke,
    "kv/lease/timetolive": time_to_live,
    "kv/lease/leases": list_leases,
}
