"""What the state store needs from a program and from the files on disk."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

if TYPE_CHECKING:
    from ..lower.packing import Packing

__all__ = ["ProgramBufferSizes", "StateFiles"]


class StateFiles(Protocol):
    """The files with the states that are not in memory. **Errors** OSError, CheckpointError."""

    def read_keys(self, shard: int, first: int, view: memoryview) -> None: ...
    def read_parents(self, shard: int, first: int, view: memoryview) -> None: ...


class ProgramBufferSizes(Protocol):
    """The sizes that a shard needs to know of its program: a :class:`..program.source.Source`, or a
    :class:`..program.batch_store.StateStoreProgram`."""

    @property
    def packing(self) -> Packing: ...
    @property
    def stride(self) -> int: ...
    @property
    def record_words(self) -> int: ...
    @property
    def scratch_words(self) -> int: ...
    @property
    def hash_multiplier_offset(self) -> int | None: ...
    @property
    def action_count(self) -> int: ...
    @property
    def states_per_batch(self) -> int: ...
    @property
    def max_successors(self) -> int: ...
