"""The gateway's routes for leases. Leases live in the first group; their keys may be in any."""

from __future__ import annotations

from ..commands import Grant, Release, Renew, Revoke
from ..errors import EtcdError, GrpcCode, RequestError
from ..request_types_and_json import Answer, Delete, Int, Message, Range, parse_request
from ..slow_work import sort_releasing_gil
from .kv import check_storage_quota, split_json_documents
from .request_context import RequestContext, Route

__all__ = ["ROUTES"]

LONGEST_S = 9_000_000_000


class LeaseRequest(Message, frozen=True):
    id: Int = 0
    keys: bool = False


async def handle_lease_grant(call: RequestContext) -> Answer:
    """Grant a lease. As in etcd, it lasts at least one and a half election timeouts."""
    asked, node = parse_request(call.body, Grant), call.node
    await call.authorise()
    check_storage_quota(call)
    if asked.ttl > LONGEST_S:
        raise EtcdError.LONG_LEASE()
    if asked.id:
        await call.authenticate()
        if node.directory.groups:  # another group may still hold keys of an old lease with this ID
            raise RequestError(
                GrpcCode.UNIMPLEMENTED, "with several groups the server chooses a lease's ID"
            )
    least = -(-3 * node.tuning.election_ms // 2000)
    return await call.write_to_first_group(
        Grant(asked.id or node.chance.randrange(1, 1 << 63), max(asked.ttl, least))
    )


async def authorise_and_list_lease_keys(
    call: RequestContext, lease: int, access: type[Range | Delete]
) -> list[bytes]:
    """Return a lease's keys. **Errors** RequestError unless the user has this access to each."""
    await call.authenticate()
    replicas = list(call.node.replicas.values())
    for replica in replicas[1:]:
        await replica.read_barrier()

    def list_keys() -> list[bytes]:
        keys = sort_releasing_gil(
            {k for r in replicas for k in r.machine.keys.leased.get(lease, ())}
        )
        user, control = call.current_user_name(), call.node.first_group_state.access
        for key in keys if control.enabled else ():
            control.check_permission(user, access(key))
        return keys

    count = sum(len(r.machine.keys.leased.get(lease, ())) for r in replicas)
    return await call.node.read_in_background_if_large(count, list_keys)


async def handle_lease_revoke(call: RequestContext) -> Answer:
    asked = parse_request(call.body, Revoke)
    await authorise_and_list_lease_keys(call, asked.id, Delete)
    answer = await call.write_to_first_group(asked)
    for replica in list(call.node.replicas.values())[1:]:
        if asked.id in replica.machine.keys.leased:
            await replica.write(Release(asked.id))
    return answer


async def handle_lease_keep_alive(call: RequestContext) -> None:
    renewals = [parse_request(x, Renew) for x in split_json_documents(call.body)]
    await call.authorise()
    for answer in [await call.write_to_first_group(x) for x in renewals]:
        call.send_streamed_result(answer)
    call.client.finish()


async def handle_lease_time_to_live(call: RequestContext) -> Answer:
    asked = parse_request(call.body, LeaseRequest)
    await call.authenticate()
    keys = await authorise_and_list_lease_keys(call, asked.id, Range) if asked.keys else []
    lease = call.node.first_group_state.leases.get(asked.id)
    if lease is None:
        return {"ID": asked.id, "TTL": -1}
    left = (
        max(call.service.chores.lease_timers.remaining_ms(asked.id, call.node.now) - 1, 0) // 1000
    )
    return {"ID": asked.id, "TTL": left, "grantedTTL": lease.ttl, "keys": keys}


async def handle_lease_list(call: RequestContext) -> Answer:
    await call.authenticate()
    leases = call.node.first_group_state.leases
    return await call.node.read_in_background_if_large(
        len(leases), lambda: {"leases": [{"ID": name} for name in sort_releasing_gil(leases)]}
    )


ROUTES: dict[str, Route] = {
    "lease/grant": handle_lease_grant,
    "lease/keepalive": handle_lease_keep_alive,
    "lease/revoke": handle_lease_revoke,
    "lease/timetolive": handle_lease_time_to_live,
    "lease/leases": handle_lease_list,
    "kv/lease/revoke": handle_lease_revoke,
    "kv/lease/timetolive": handle_lease_time_to_live,
    "kv/lease/leases": handle_lease_list,
}
