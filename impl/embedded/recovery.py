"""Continue from one replica's state after the replicas have diverged.

A command that is not deterministic cannot be replayed, so a replica saves its state when it stops.
The operator then names a *source*. All replicas restart without running the commands in their logs,
and the source proposes its saved state like a command. Raft's logs and members stay as they are.
"""

from __future__ import annotations

import zlib
from collections.abc import Iterator
from dataclasses import dataclass

from msgspec import Struct, msgpack

from ..core import NodeId
from .replicated_class import EncodedState

__all__ = ["RECOVERY_ADVICE", "AdoptState", "DivergedState", "Recovery", "split_state"]

PART_BYTES = 1 << 20
RECOVERY_ADVICE = (
    'correct the class, and start every replica once with recover_from="{name}" to continue from '
    "the state of {name}"
)


class DivergedState(Struct, frozen=True, array_like=True):
    """A replica's state after the entry at ``index``, and after ``commands`` commands in all."""

    index: int
    commands: int
    state: EncodedState


class AdoptState(Struct, frozen=True, array_like=True, tag=3):
    """One of the ``parts`` of the source's state. With the last to arrive, every replica takes that
    state, provided that the log still has exactly ``commands`` commands."""

    source: NodeId
    commands: int
    checksum: int
    parts: int
    part: int
    data: bytes


@dataclass(frozen=True, slots=True)
class Recovery:
    """A replica waits for the state of ``source``; only the source has it ``saved``. A snapshot
    beyond ``after_index`` ends the wait too, because a majority has confirmed it."""

    source: NodeId
    after_index: int
    saved: DivergedState | None = None


def split_state(source: NodeId, commands: int, state: EncodedState) -> Iterator[AdoptState]:
    data = msgpack.encode(state)
    starts, checksum = range(0, len(data), PART_BYTES), zlib.crc32(data)
    for n, start in enumerate(starts):
        yield AdoptState(
            source, commands, checksum, len(starts), n, data[start : start + PART_BYTES]
        )
