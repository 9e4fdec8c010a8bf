"""The gateway's routes for leases. Leases live in the first group; their keys may be in any."""

from __future__ import annotations

from ..api import Answer, Delete, Int, Message, Range, parsed
from ..commands import Grant, Release, Renew, Revoke
from ..errors import Code, Failure, Why
from .call import Call, Route
from .kv import documents, room

__all__ = ["ROUTES"]

LONGEST_S = 9_000_000_000


class Asked(Message, frozen=True):
    id: Int = 0
    keys: bool = False


async def grant(call: Call) -> Answer:
    """Grant a lease. As in etcd, it lasts at least one and a half election timeouts."""
    asked, node = parsed(call.body, Grant), call.node
    await call.permitted()
    room(call)
    if asked.ttl > LONGEST_S:
        raise Why.LONG_LEASE()
    if asked.id:
        await call.known()
        if node.directory.groups:  # another group may still hold keys of an old lease with this ID
            raise Failure(Code.UNIMPLEMENTED, "with several groups the server chooses a lease's ID")
    least = -(-3 * node.tuning.election_ms // 2000)
    return await call.write(
        Grant(asked.id or node.chance.randrange(1, 1 << 63), max(asked.ttl, least))
    )


async def attached(call: Call, lease: int) -> list[bytes]:
    await call.known()
    replicas = list(call.node.replicas.values())
    for replica in replicas[1:]:
        await replica.current()
    return sorted({key for r in replicas for key in r.machine.keys.leased.get(lease, ())})


async def revoke(call: Call) -> Answer:
    asked = parsed(call.body, Revoke)
    for key in await attached(call, asked.id):
        await call.permitted(Delete(key))
    answer = await call.write(asked)
    for replica in list(call.node.replicas.values())[1:]:
        if asked.id in replica.machine.keys.leased:
            await replica.write(Release(asked.id))
    return answer


async def keep_alive(call: Call) -> None:
    renewals = [parsed(x, Renew) for x in documents(call.body)]
    await call.permitted()
    for answer in [await call.write(x) for x in renewals]:
        call.stream(answer)
    call.client.finish()


async def time_to_live(call: Call) -> Answer:
    asked = parsed(call.body, Asked)
    await call.known()
    keys = await attached(call, asked.id) if asked.keys else []
    for key in keys:
        await call.permitted(Range(key))
    lease = call.node.state.leases.get(asked.id)
    if lease is None:
        return {"ID": asked.id, "TTL": -1}
    left = max(call.service.chores.left_ms(asked.id) - 1, 0) // 1000
    return {"ID": asked.id, "TTL": left, "grantedTTL": lease.ttl, "keys": keys}


async def listed(call: Call) -> Answer:
    await call.known()
    return {"leases": [{"ID": name} for name in sorted(call.node.state.leases)]}


ROUTES: dict[str, Route] = {
    "lease/grant": grant,
    "lease/keepalive": keep_alive,
    "lease/revoke": revoke,
    "lease/timetolive": time_to_live,
    "lease/leases": listed,
    "kv/lease/revoke": revoke,
    "kv/lease/timetolive": time_to_live,
    "kv/lease/leases": listed,
}
