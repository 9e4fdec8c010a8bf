"""The gateway's routes for members, status, leadership and backups. Server ``s3`` has ID 3."""

from __future__ import annotations

import re
from urllib.parse import urlsplit

from ...address import Address, format_server_name, parse_host
from ...raft.configuration import majority
from ...raft.requests import Transfer
from ..backup import encode_backup, make_backup_encoder
from ..directory import AddMember, Promote, Readdress, RemoveMember
from ..errors import EtcdError, GrpcCode, RequestError, StaleRequestRetry
from ..node import Node
from ..request_types_and_json import Answer, Int, Message, parse_request
from ..salvage import rebuild_state_machines
from .request_context import RequestContext, Route

__all__ = ["API_VERSION", "ROUTES", "members_to_json"]

API_VERSION = "3.4.0"
"""The etcd version whose API this implements. Clients choose their paths by it."""

BLOB_BYTES = 1 << 18
PEER = re.compile(r"([\w.-]+|\[[\w:.%-]+\]):[0-9]+")
"""Stricter than ``urlsplit``, because every server must be able to parse what enters the log."""


class MemberRequest(Message, frozen=True):
    id: Int = 0
    peer_urls: tuple[str, ...] = ()
    is_learner: bool = False
    target_id: Int = 0
    group: Int = 0

    def peer_address(self) -> str:
        try:
            (url,) = map(urlsplit, self.peer_urls)
            if url.scheme in ("http", "https") and url.hostname and url.port and not url.path:
                if PEER.fullmatch(url.netloc) and url.hostname not in ("0.0.0.0", "::"):
                    return str(Address(parse_host("", url.hostname), url.port))
        except ValueError:
            pass
        raise EtcdError.BAD_URLS()


def members_to_json(call: RequestContext) -> list[Answer]:
    node, scheme = call.node, call.service.chores.url.partition(":")[0]
    return [
        {
            "ID": n + 1,
            "name": format_server_name(n),
            "peerURLs": [f"{scheme}://{member.peer}"],
            "clientURLs": [member.url] if member.url else [],
            "isLearner": not is_voter_in_all_groups(node, n),
        }
        for n, member in sorted(node.directory.members.items())
    ]


def is_voter_in_all_groups(node: Node, n: int) -> bool:
    return all(r.core.configuration.votes(n) for r in node.replicas.values())


async def wait_for_initial_members(call: RequestContext) -> None:
    await call.wait_until(lambda: call.node.directory.named > 0)


async def handle_member_list(call: RequestContext) -> Answer:
    await call.authorise_even_without_leader()
    await wait_for_initial_members(call)
    return {"members": members_to_json(call)}


async def handle_member_add(call: RequestContext) -> Answer:
    """Add a member as a learner. Unless it is to remain one, it is promoted after catching up."""
    asked = parse_request(call.body, MemberRequest)
    await wait_for_initial_members(call)
    await call.require_root()
    n = (await call.write_to_first_group(AddMember(asked.peer_address(), asked.is_learner)))["node"]
    members = members_to_json(call)
    return {"member": next((x for x in members if x["ID"] == n + 1), None), "members": members}


async def handle_member_update(call: RequestContext) -> Answer:
    asked = parse_request(call.body, MemberRequest)
    await call.require_root()
    await call.write_to_first_group(Readdress(parse_requested_node_id(call), asked.peer_address()))
    return {"members": members_to_json(call)}


async def handle_member_promote(call: RequestContext) -> Answer:
    n = parse_requested_node_id(call)
    await call.require_root()
    await call.write_to_first_group(Promote(n))
    await call.wait_until(lambda: is_voter_in_all_groups(call.node, n))
    return {"members": members_to_json(call)}


async def handle_member_remove(call: RequestContext) -> Answer:
    n, node = parse_requested_node_id(call), call.node
    await call.require_root()
    leaving = {n, *(k for k, m in node.directory.members.items() if m.leaving)}
    rest = set(node.first.core.configuration.voters) - leaving
    if sum(map(node.is_peer_probably_alive, rest)) < majority(rest):
        raise EtcdError.FEW_MEMBERS()
    await call.write_to_first_group(RemoveMember(n))
    if n != node.me:  # a removed server never learns the outcome
        await call.wait_until(lambda: node.directory.is_removed(n))
    return {"members": [x for x in members_to_json(call) if x["ID"] != n + 1]}


def parse_requested_node_id(call: RequestContext) -> int:
    number = parse_request(call.body, MemberRequest).id
    if number < 1:
        raise EtcdError.NO_MEMBER()
    return number - 1


async def handle_server_status(call: RequestContext) -> Answer:
    """Report this server's local view. Like ``/metrics``, it needs no user and no leader."""
    node, core = call.node, call.node.first.core
    size = sum(r.machine.keys.size for r in node.replicas.values())
    led, problems = node.first.has_leader, [x.text for x in node.health.problems]
    return {
        "version": API_VERSION,
        "dbSize": size,
        "leader": core.leader + 1 if led and core.leader is not None else 0,
        "raftIndex": core.commit,
        "raftTerm": core.term,
        "raftAppliedIndex": node.first.machine.index,
        "errors": problems if led else [EtcdError.NO_LEADER().text, *problems],
        "dbSizeInUse": size,
        "isLearner": not is_voter_in_all_groups(node, node.me),
    }


async def handle_transfer_leadership(call: RequestContext) -> Answer:
    asked = parse_request(call.body, MemberRequest)
    await call.require_root()
    replica, heir = call.node.replicas.get(asked.group), asked.target_id - 1
    if replica is None or not replica.is_leader:
        raise EtcdError.NOT_LEADER()
    if not replica.core.configuration.votes(heir):
        raise EtcdError.BAD_TRANSFEREE()
    replica.step_core(Transfer(heir))
    await call.wait_until(lambda: replica.core.leader == heir)
    return {}


async def stream_backup(call: RequestContext) -> None:
    """Stream a backup of all groups. Each includes everything committed before the request, and no
    range is being moved. If a group lacks a leader, stream what this server has, marked
    ``local``."""
    node = call.node
    await call.refresh_metadata_if_leader_exists()
    epoch, move, local = node.directory.epoch, node.directory.move, not call.fresh
    for replica in list(node.replicas.values()):
        local = local or not await call.await_read_barrier_unless_leaderless(replica)
    if not node.first_group_state.access.has_root_privileges(call.current_user_name()):
        raise EtcdError.DENIED()
    machines = [r.machine for r in node.replicas.values()]
    moved = max(node.directory.epoch, *(m.state.epoch for m in machines)) > epoch
    if not local and (move is not None or moved):
        raise StaleRequestRetry
    with call.service.reserving_response_bytes(sum(m.keys.size for m in machines)):
        if local:
            data = await build_backup_without_quorum(call)
        else:
            data = await call.run_in_background(make_backup_encoder(call.service.cluster, machines))
        for at in range(0, len(data), BLOB_BYTES):
            blob = data[at : at + BLOB_BYTES]
            rest = len(data) - at - len(blob)
            call.send_streamed_result({"remaining_bytes": rest, "blob": blob, "local": local})
            if not await call.throttle_sending(len(blob)):
                return
    call.client.finish()


async def build_backup_without_quorum(call: RequestContext) -> bytes:
    logs, failures = call.node.durable_raft_state_by_group(), list[str]()

    def encode() -> bytes:
        try:
            return encode_backup(call.service.cluster, rebuild_state_machines(logs))
        except ValueError as error:
            failures.append(str(error))
            return b""

    data = await call.run_in_background(encode)
    if failures:
        raise RequestError(GrpcCode.PRECONDITION, f"there is no leader, and {failures[0]}")
    return data


ROUTES: dict[str, Route] = {
    "cluster/member/list": handle_member_list,
    "cluster/member/add": handle_member_add,
    "cluster/member/update": handle_member_update,
    "cluster/member/promote": handle_member_promote,
    "cluster/member/remove": handle_member_remove,
    "maintenance/status": handle_server_status,
    "maintenance/transfer-leadership": handle_transfer_leadership,
    "maintenance/snapshot": stream_backup,
}
