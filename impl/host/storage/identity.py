"""The file ``identity``, which marks a directory as a store and names its owner. It is written last
when a store is created, and always atomically: under another name, synced, and renamed."""

from __future__ import annotations

from .failures import Damaged, StorageFailure, StoreMissing
from .file_names import (
    DRAFT_IDENTITY,
    IDENTITY,
    SEGMENT,
    filter_store_file_names,
    may_be_store_file,
    segment_name,
)
from .files import Files
from .frames import decode_frame_at, encode_frame, is_torn_write_of, split_frame_into_records
from .owner import Owner

__all__ = ["read_identity", "remove_unfinished_store", "verify_owner", "write_identity"]

BLANK_SYNCED = bytes(128)
"""The contents of the file ``synced`` before the first sync."""


def write_identity(files: Files, identity: bytes, owner: Owner | None) -> None:
    """Write the file atomically. This also makes all earlier directory changes durable."""
    named = [] if owner is None or owner.cluster is None else [owner.server, owner.cluster]
    records = [identity, *(text.encode() for text in named)]
    if DRAFT_IDENTITY in files.names():  # of an attempt that was cut short
        files.remove(DRAFT_IDENTITY)
    files.create(DRAFT_IDENTITY)
    files.append(DRAFT_IDENTITY, encode_frame(IDENTITY, 0, records)[0])
    files.sync(DRAFT_IDENTITY)
    files.sync_names()  # whoever sees the identity sees the rest
    files.rename(DRAFT_IDENTITY, "identity")
    files.sync_names()


def read_identity(files: Files) -> tuple[bytes, Owner | None]:
    """Return the identity and the owner. **Errors** Damaged if the file is missing or corrupt."""
    if "identity" not in files.names():
        raise StoreMissing(files.place)
    frame = decode_frame_at(files.read("identity"), 0, IDENTITY)
    if frame is None:
        raise Damaged("identity", 0, "the checksum is wrong")
    identity, *named = split_frame_into_records(frame)
    return identity, Owner(*(text.decode() for text in named)) if named else None


def verify_owner(
    files: Files, found: tuple[bytes, Owner | None], identity: bytes, owner: Owner | None
) -> Owner | None:
    """Check the stored identity and owner against the expected ones, and return the owner.

    **Errors** StorageFailure if the store belongs to someone else.
    """
    stored, named = found
    if named is not None and owner is not None:
        if not named.agrees(owner):
            raise StorageFailure(f"{files.place} belongs to {named}, not to {owner}")
    if stored != identity:
        raise StorageFailure(
            f"{files.place} belongs to {format_identity(stored)}, not to "
            f"{format_identity(identity)}"
        )
    return named or owner


def format_identity(identity: bytes) -> str:
    """Format an identity for a message, as text if it is valid UTF-8."""
    try:
        return f"“{identity.decode()}”"
    except UnicodeDecodeError:
        return repr(identity)


def remove_unfinished_store(files: Files) -> None:
    """Remove the remains of a store whose creation was interrupted, and nothing else.

    The first segment is complete and durable before any other file is created. So a file with one
    of the store's names, but without that segment beside it, belongs to someone else.

    **Errors** StorageFailure if there is such a file.
    """
    names = filter_store_file_names(files.names())
    if "identity" not in names:
        check_case_collision(files)
    first, head = segment_name(1), encode_frame(SEGMENT, 1, [], 0)[0]
    found = {name: files.read(name) for name in names}
    if "identity" in found:
        if decode_frame_at(found["identity"], 0, IDENTITY) is None:
            raise StorageFailure(describe_file_name_conflict(files, "identity", b""))
        raise StorageFailure(f"there is a store already in {files.place}; open it (without --new)")
    whole = found.get(first) == head
    for name, data in found.items():
        if not (
            (name == first and is_torn_write_of(data, head))
            or (name == "synced" and whole and is_torn_write_of(data, BLANK_SYNCED))
            or (name == DRAFT_IDENTITY and whole and may_be_store_file(name, data))
        ):
            raise StorageFailure(describe_file_name_conflict(files, name, data))
    if names:
        remove_empty_store(files)


def check_case_collision(files: Files) -> None:
    """Reject a file such as ``Identity`` on a case-insensitive file system, as is usual on macOS
    and Windows, where the store would overwrite it."""
    try:
        files.read("identity")
    except FileNotFoundError:
        return
    name = next((x for x in files.names() if x.lower() == "identity"), "identity")
    raise StorageFailure(describe_file_name_conflict(files, name, b""))


def remove_empty_store(files: Files) -> None:
    """Remove the files of a store without records. The first segment is removed last, because it
    identifies the others as ours."""
    names = filter_store_file_names(files.names())
    if "identity" in names:
        files.remove("identity")
        files.sync_names()  # from now on there is no store
    first = segment_name(1)
    for name in names:
        if name not in ("identity", first):
            files.remove(name)
    if first in names:
        files.sync_names()
        files.remove(first)
    files.sync_names()


def describe_file_name_conflict(files: Files, name: str, data: bytes) -> str:
    if data and may_be_store_file(name, data):
        return (
            f"{name} in {files.place} is part of a store whose identity is missing, and nothing of "
            "it is removed. Choose another directory for a new store"
        )
    return (
        f"{name} in {files.place} is in the way: a store needs this name, and what is in the file "
        "is not of a store. Move it elsewhere, or choose another directory"
    )
