"""The files of ``impl/raft``, imported once more with types that a search can enumerate.

Only the chunked log and the joining of bytes are replaced.
"""

# The modules below exist only at run time, so type checkers cannot read their classes as types.
# mypy: disable-error-code="name-defined, no-any-return"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from importlib import import_module
from types import ModuleType
from typing import Any

from msgspec import Struct

from ....impl import core as host
from ....impl import raft
from ....impl.raft import configuration, log
from ....spec.lang import TotalOrder
from ....spec.lang.instantiation import instantiate

__all__ = ["Command", "Data", "Entry", "Id", "Log", "core"]


class Id(TotalOrder, prefix="s"):
    """A server."""


class Command(Struct, frozen=True):
    """A client's command. One is enough, because index and term tell entries apart."""


Data = tuple[int, ...]
"""A state machine, or a chunk of its snapshot: the terms of the applied entries."""

TYPES: dict[str, Any] = {"NodeId": Id, "Command": Command, "Data": Data}

# `majority` is given tuples of servers, and `quorum` sets.
majority = instantiate(configuration, Servers=tuple[Id, ...])[0].majority
real_configuration, real_log = instantiate(
    configuration, log, majority=majority, Servers=frozenset[Id], **TYPES
)
Entry: Any = real_log.Entry


class Log(Struct, frozen=True):
    """The chunked log as one tuple. The rules for matching entries are the core's own."""

    base: int = 0
    base_term: int = 0
    entries: tuple[Entry, ...] = ()

    last_term = real_log.Log.last_term
    term_at = real_log.Log.term_at
    holds = real_log.Log.holds
    first_conflict = real_log.Log.first_conflict

    @property
    def last_index(self) -> int:
        return self.base + len(self.entries)

    def at(self, n: int) -> Entry:
        assert n > self.base
        return self.entries[n - self.base - 1]

    def between(self, n: int, m: int) -> tuple[Entry, ...]:
        return tuple(self.at(i) for i in range(n + 1, m + 1))

    def after(self, n: int, most: int, most_bytes: int) -> tuple[Entry, ...]:
        return self.between(n, min(n + most, self.last_index))

    def batches(
        self, n: int, count: int, most: int, most_bytes: int
    ) -> tuple[tuple[int, tuple[Entry, ...]], ...]:
        starts = tuple(n + i * most for i in range(count))
        return tuple((i, self.after(i, most, most_bytes)) for i in starts if i < self.last_index)

    def with_entries(self, n: int, new: tuple[Entry, ...]) -> Log:
        assert self.base <= n <= self.last_index
        return Log(self.base, self.base_term, self.entries[: n - self.base] + new)

    def compacted(self, n: int, term: int) -> Log:
        if n <= self.base:
            return self
        return Log(n, term, self.entries[n - self.base :] if self.holds(n, term) else ())

    def last_up_to(self, n: int, term: int) -> int:
        top = min(n, self.last_index)
        found = [i for i in range(self.base + 1, top + 1) if self.at(i).term <= term]
        return max(found, default=min(top, self.base))


def changed_after(old: Log, new: Log) -> int | None:
    if old == new:
        return None
    end = min(old.last_index, new.last_index)
    return min((i for i in range(old.base, end) if old.at(i + 1) != new.at(i + 1)), default=end)


def bisect_right(numbers: tuple[int, ...], x: int) -> int:
    return sum(number <= x for number in numbers)


def join_chunks(incoming: core.Incoming) -> Data:
    return tuple(x for part in incoming.parts for x in part)


MODULES = (
    "config", "placed", "records", "messages", "progress", "requests", "server", "terms",
    "check_quorum", "snapshots", "replication", "membership", "elections", "pre_vote", "reads",
    "transfer", "timeout", "restart", "step",
)  # fmt: skip
"""Each comes after those that it imports."""

_instances = instantiate(
    host,
    *(import_module(f"{raft.__name__}.{name}") for name in MODULES),
    without=("__post_init__",),
    Configuration=real_configuration.Configuration,
    Entry=Entry,
    Log=Log,
    ProtocolError=AssertionError,
    changed_after=changed_after,
    bisect_right=bisect_right,
    join_chunks=join_chunks,
    **TYPES,
)
core: Any = ModuleType("core", "The names that these modules define.")
vars(core).update({k: x for m in _instances for k, x in vars(m).items() if k[0] != "_"})
