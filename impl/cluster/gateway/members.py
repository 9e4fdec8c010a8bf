"""The gateway's routes for members, status, leadership and backups. Server ``s3`` has ID 3."""

from __future__ import annotations

import re
from urllib.parse import urlsplit

from ...host.transport.address import Address, format_server_name, parse_host
from ...raft.configuration import majority
from ...raft.requests import Transfer
from ..api import Answer, Int, Message, parsed
from ..backup import backup_of
from ..directory import AddMember, Promote, Readdress, RemoveMember
from ..errors import Again, Why
from ..node import Node
from .call import Call, Route

__all__ = ["API_VERSION", "ROUTES", "members_of"]

API_VERSION = "3.4.0"
"""The etcd version whose API this implements. Clients choose their paths by it."""

BLOB_BYTES = 1 << 18
PEER = re.compile(r"([\w.-]+|\[[\w:.%-]+\]):[0-9]+")
"""Stricter than ``urlsplit``, because every server must be able to parse what enters the log."""


class Asked(Message, frozen=True):
    id: Int = 0
    peer_urls: tuple[str, ...] = ()
    is_learner: bool = False
    target_id: Int = 0
    group: Int = 0

    def peer(self) -> str:
        try:
            (url,) = map(urlsplit, self.peer_urls)
            if url.scheme in ("http", "https") and url.hostname and url.port and not url.path:
                if PEER.fullmatch(url.netloc) and url.hostname not in ("0.0.0.0", "::"):
                    return str(Address(parse_host("", url.hostname), url.port))
        except ValueError:
            pass
        raise Why.BAD_URLS()


def members_of(call: Call) -> list[Answer]:
    node, scheme = call.node, call.service.chores.url.partition(":")[0]
    return [
        {
            "ID": n + 1,
            "name": format_server_name(n),
            "peerURLs": [f"{scheme}://{member.peer}"],
            "clientURLs": [member.url] if member.url else [],
            "isLearner": not votes(node, n),
        }
        for n, member in sorted(node.directory.members.items())
    ]


def votes(node: Node, n: int) -> bool:
    return all(r.core.configuration.votes(n) for r in node.replicas.values())


async def founded(call: Call) -> None:
    await call.until(lambda: call.node.directory.named > 0)


async def listed(call: Call) -> Answer:
    await founded(call)
    await call.permitted()
    return {"members": members_of(call)}


async def add(call: Call) -> Answer:
    """Add a member as a learner. Unless it is to remain one, it is promoted after catching up."""
    asked = parsed(call.body, Asked)
    await founded(call)
    await call.root()
    n = (await call.write(AddMember(asked.peer(), asked.is_learner)))["node"]
    members = members_of(call)
    return {"member": next((x for x in members if x["ID"] == n + 1), None), "members": members}


async def update(call: Call) -> Answer:
    asked = parsed(call.body, Asked)
    await call.root()
    await call.write(Readdress(named(call), asked.peer()))
    return {"members": members_of(call)}


async def promote(call: Call) -> Answer:
    n = named(call)
    await call.root()
    await call.write(Promote(n))
    await call.until(lambda: votes(call.node, n))
    return {"members": members_of(call)}


async def remove(call: Call) -> Answer:
    n, node = named(call), call.node
    await call.root()
    leaving = {n, *(k for k, m in node.directory.members.items() if m.leaving)}
    rest = set(node.first.core.configuration.voters) - leaving
    if sum(map(node.alive, rest)) < majority(rest):
        raise Why.FEW_MEMBERS()
    await call.write(RemoveMember(n))
    if n != node.me:  # a removed server never learns the outcome
        await call.until(lambda: node.directory.removed(n))
    return {"members": [x for x in members_of(call) if x["ID"] != n + 1]}


def named(call: Call) -> int:
    number = parsed(call.body, Asked).id
    if number < 1:
        raise Why.NO_MEMBER()
    return number - 1


async def status(call: Call) -> Answer:
    """Report this server's local view. Like ``/metrics``, it needs no user and no leader."""
    node, core = call.node, call.node.first.core
    size = sum(r.machine.keys.size for r in node.replicas.values())
    return {
        "version": API_VERSION,
        "dbSize": size,
        "leader": 0 if core.leader is None else core.leader + 1,
        "raftIndex": core.commit,
        "raftTerm": core.term,
        "raftAppliedIndex": node.first.machine.index,
        "errors": ["etcdserver: no leader"] if core.leader is None else [],
        "dbSizeInUse": size,
        "isLearner": not votes(node, node.me),
    }


async def transfer(call: Call) -> Answer:
    asked = parsed(call.body, Asked)
    await call.root()
    replica, heir = call.node.replicas.get(asked.group), asked.target_id - 1
    if replica is None or not replica.leads:
        raise Why.NOT_LEADER()
    if not replica.core.configuration.votes(heir):
        raise Why.BAD_TRANSFEREE()
    replica.give(Transfer(heir))
    await call.until(lambda: replica.core.leader == heir)
    return {}


async def snapshot(call: Call) -> None:
    """Stream a backup of all groups. Each includes everything committed before the request, and no
    range is being moved."""
    node = call.node
    await call.root()
    epoch, move = node.directory.epoch, node.directory.move
    for replica in list(node.replicas.values()):
        await replica.current()
    machines = [r.machine for r in node.replicas.values()]
    if move is not None or max(node.directory.epoch, *(m.state.epoch for m in machines)) > epoch:
        raise Again
    with call.service.owing(sum(m.keys.size for m in machines)):
        data = backup_of(call.service.cluster, machines)
        for at in range(0, len(data), BLOB_BYTES):
            blob = data[at : at + BLOB_BYTES]
            call.stream({"remaining_bytes": len(data) - at - len(blob), "blob": blob})
            if not await call.paced(len(blob)):
                return
    call.client.finish()


ROUTES: dict[str, Route] = {
    "cluster/member/list": listed,
    "cluster/member/add": add,
    "cluster/member/update": update,
    "cluster/member/promote": promote,
    "cluster/member/remove": remove,
    "maintenance/status": status,
    "maintenance/transfer-leadership": transfer,
    "maintenance/snapshot": snapshot,
}
