"""The names of a store's files, and how they are told from other files in the directory.

A store may share its directory with notes, logs or ``lost+found``. It considers only names of its
own form, and changes or removes a file only if a store can have written its contents. A note that
happens to be named like a segment is never mistaken for one.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from .frames import starts_with_possibly_torn_header

__all__ = [
    "DRAFT_IDENTITY",
    "GROUP",
    "IDENTITY",
    "SEGMENT",
    "SNAPSHOT",
    "SYNCED",
    "filter_segment_names",
    "filter_snapshot_names",
    "filter_store_file_names",
    "may_be_store_file",
    "record_number_from_file_name",
    "segment_name",
    "snapshot_name",
    "temporary_segment_name",
    "temporary_snapshot_name",
]  # fmt: skip

SEGMENT, GROUP, SNAPSHOT, SYNCED, IDENTITY = b"BPS1", b"BPG1", b"BPN1", b"BPY1", b"BPI1"
"""The magic bytes of each kind of frame."""

DRAFT_IDENTITY = "identity.new"
NUMBERED = re.compile(r"([0-9]{16})\.(log|snapshot|draft|copy)")


def segment_name(first: int) -> str:
    return f"{first:016}.log"


def snapshot_name(number: int) -> str:
    return f"{number:016}.snapshot"


def temporary_snapshot_name(number: int) -> str:
    return f"{number:016}.draft"


def temporary_segment_name(first: int) -> str:
    """Return the temporary name of a segment that is being rewritten."""
    return f"{first:016}.copy"


def record_number_from_file_name(name: str) -> int:
    """Return the record number in the name of a segment or a snapshot."""
    return int(name[:16])


def filter_store_file_names(names: Iterable[str]) -> list[str]:
    """Return the names that have the form of a store's files, sorted."""
    fixed = ("synced", "identity", DRAFT_IDENTITY)
    return sorted([x for x in names if x in fixed or NUMBERED.fullmatch(x)])


def filter_segment_names(names: Iterable[str]) -> list[str]:
    return filter_store_file_names([x for x in names if x.endswith(".log")])


def filter_snapshot_names(names: Iterable[str]) -> list[str]:
    return filter_store_file_names([x for x in names if x.endswith(".snapshot")])


def may_be_store_file(name: str, data: bytes) -> bool:
    """Return whether a store can have written this file. After a power failure, unwritten sectors
    read as zeros, or the file is shorter."""
    if name == DRAFT_IDENTITY:
        return any(starts_with_possibly_torn_header(data, IDENTITY, 0, count) for count in (1, 3))
    if NUMBERED.fullmatch(name):
        number = record_number_from_file_name(name)
        if name.endswith((".log", ".copy")):
            return starts_with_possibly_torn_header(data, SEGMENT, number, 0)
        return starts_with_possibly_torn_header(data, SNAPSHOT, number, 1)
    return False
