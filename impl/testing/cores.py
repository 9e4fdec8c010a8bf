"""One adapter for each core, so that a driver need not know which it runs.

Each looks its core's functions up when it is called, because tests and the book replace them.
"""

from __future__ import annotations

from typing import Any, Protocol

from ..paxos import single_decree
from ..paxos.multi import server as multi
from ..paxos.multi import step as multi_step
from ..raft import records, restart
from ..raft import step as raft_step
from ..raft.configuration import Configuration

__all__ = ["Adapter", "MultiPaxosAdapter", "RaftAdapter", "SingleDecreeAdapter"]

Result = tuple[Any, tuple[Any, ...]]
"""A server and its effects."""


class Adapter(Protocol):
    """``founders`` are the first members, as far as this server knows them."""

    def empty_disk(self, founders: tuple[int, ...]) -> Any: ...
    def recover(self, me: int, founders: tuple[int, ...], disk: Any, settings: Any) -> Result: ...
    def step(self, server: Any, given: Any) -> Result: ...
    def written(self, disk: Any, record: Any) -> Any: ...


class RaftAdapter:
    @staticmethod
    def empty_disk(founders: tuple[int, ...]) -> records.Durable:
        return records.Durable()

    @staticmethod
    def recover(me: int, founders: tuple[int, ...], disk: Any, settings: Any) -> Result:
        return restart.recovered(me, Configuration(founders), disk, settings)

    @staticmethod
    def step(server: Any, given: Any) -> Result:
        return raft_step.step(server, given)

    @staticmethod
    def written(disk: Any, record: Any) -> Any:
        return records.written(disk, record)


class MultiPaxosAdapter:
    @staticmethod
    def empty_disk(founders: tuple[int, ...]) -> multi.Durable:
        return multi.initial_durable_state(founders)

    @staticmethod
    def recover(me: int, founders: tuple[int, ...], disk: Any, settings: Any) -> Result:
        return multi.recover(me, disk, settings)

    @staticmethod
    def step(server: Any, given: Any) -> Result:
        return multi_step.step(server, given)

    @staticmethod
    def written(disk: Any, record: Any) -> Any:
        return multi.apply_record(disk, record)


class SingleDecreeAdapter:
    @staticmethod
    def empty_disk(founders: tuple[int, ...]) -> single_decree.Durable:
        return single_decree.Durable()

    @staticmethod
    def recover(me: int, founders: tuple[int, ...], disk: Any, settings: Any) -> Result:
        return single_decree.recover(me, founders, disk), ()

    @staticmethod
    def step(server: Any, given: Any) -> Result:
        return single_decree.step(server, given)

    @staticmethod
    def written(disk: Any, record: Any) -> Any:
        return record
