"""Backups: write the state machines of all groups to one file, and restore a cluster from it."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable

from msgspec import Struct, msgpack

from ..core import NodeId
from ..raft.configuration import Configuration
from ..raft.records import Record, Snapshot
from ..raft.sessions import Sessions
from .directory import Found
from .state_machine import StateMachine

__all__ = ["Backup", "encode_backup", "read_backup", "restore_records"]

MARK = b"ballotproof backup 1\n"


class Backup(Struct, frozen=True):
    """A backup: for each group, the index of its last applied entry and its snapshot."""

    cluster: str
    groups: dict[int, tuple[int, bytes]]


def encode_backup(cluster: str, machines: Iterable[StateMachine]) -> bytes:
    data = msgpack.encode(Backup(cluster, {m.group: (m.index, m.snapshot()) for m in machines}))
    return MARK + data + hashlib.sha256(data).digest()


def read_backup(content: bytes) -> Backup:
    """Verify and decode a backup file. **Errors** ValueError."""
    if not content.startswith(MARK):
        raise ValueError("this is not a backup that `ballotproof cluster backup` wrote")
    data = content[len(MARK) : -32]
    if hashlib.sha256(data).digest() != content[-32:]:
        raise ValueError("the backup is cut off or damaged: its checksum is wrong")
    return msgpack.decode(data, type=Backup)


def restore_records(backup: Backup, founders: dict[NodeId, str]) -> list[tuple[int, Record]]:
    """Return the first records for each founder's disk: the backup without members and sessions."""
    voters, records = tuple(sorted(founders)), list[tuple[int, Record]]()
    for group, (last, data) in backup.groups.items():
        index = last + 1
        machine = StateMachine(group, index, data)
        machine.state.table = Sessions()
        if group == 0:
            machine.state.backup = hashlib.sha256(msgpack.encode(backup)).hexdigest()[:16]
            directory = machine.state.directory
            directory.named, directory.groups = 0, dict.fromkeys(directory.groups, voters)
            directory.apply_change(Found(founders))
        snapshot = Snapshot(index, 1, Configuration(voters), machine.snapshot())
        records.append((group, Record(1, None, snapshot=snapshot, base=index)))
    return records
