"""A server's durable state. The records of all groups share one log, so one sync covers all."""

from __future__ import annotations

from msgspec import Struct

from ..core import NodeId
from ..raft import records as raft
from ..raft.turn import LogPosition

__all__ = ["AtomicDiskUpdate", "DurableState", "LogPosition", "apply_disk_update"]


class DurableState(Struct, frozen=True, array_like=True):
    """The contents of a server's disk.

    ``founders`` are the initial members with their addresses, and empty on a server that joined
    later. ``disk`` is a random number that distinguishes this store from the server's earlier ones.
    """

    founders: dict[NodeId, str] = {}
    groups: dict[int, raft.Durable] = {}
    disk: int = 0


class AtomicDiskUpdate(Struct, frozen=True, array_like=True):
    """What one turn stores, atomically. Only the first record has ``founders`` and ``disk``."""

    records: list[tuple[int, raft.Record]]
    founders: dict[NodeId, str] = {}
    disk: int = 0


def apply_disk_update(stored: DurableState, turn: AtomicDiskUpdate) -> DurableState:
    groups = dict(stored.groups)
    for group, record in turn.records:
        groups[group] = raft.written(groups.get(group) or raft.Durable(), record)
    return DurableState(stored.founders or turn.founders, groups, stored.disk or turn.disk)
