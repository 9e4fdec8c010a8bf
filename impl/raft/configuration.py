"""Cluster configurations: the members, and which sets of them are quorums (6; thesis, chapter
4)."""

from __future__ import annotations

from collections.abc import Callable, Collection

from msgspec import Struct

from ..core import NodeId

__all__ = ["Configuration", "majority"]


def majority(of: Collection[NodeId]) -> int:
    """Return the size of the smallest majority of these servers."""
    return len(of) // 2 + 1


class Configuration(Struct, frozen=True, tag=True):
    """The voters and learners. Each tuple is sorted and has no duplicates.

    While ``outgoing`` is not empty the configuration is joint, and needs a majority of both
    ``outgoing`` and ``voters``. ``leaving`` lists the outgoing voters that become learners
    afterwards. If ``automatic``, the leader leaves the joint configuration as soon as it is
    committed.
    """

    voters: tuple[NodeId, ...]
    learners: tuple[NodeId, ...] = ()
    outgoing: tuple[NodeId, ...] = ()
    leaving: tuple[NodeId, ...] = ()
    automatic: bool = True

    @property
    def joint(self) -> bool:
        return bool(self.outgoing)

    @property
    def members(self) -> tuple[NodeId, ...]:
        """All servers that receive the log, sorted."""
        if not (self.learners or self.outgoing):
            return self.voters
        return tuple(sorted({*self.voters, *self.learners, *self.outgoing}))

    def votes(self, node: NodeId) -> bool:
        """Whether this server counts in elections and commits."""
        return node in self.voters or node in self.outgoing

    def quorum(self, of: Collection[NodeId]) -> bool:
        """Whether these servers are a quorum. A joint configuration needs a majority of each
        half."""
        return sum(n in of for n in self.voters) >= majority(self.voters) and (
            not self.outgoing or sum(n in of for n in self.outgoing) >= majority(self.outgoing)
        )

    def reached(self, by: Callable[[NodeId], int]) -> int:
        """Return the highest number that a quorum has reached, where ``by`` gives each server's."""
        numbers = sorted(map(by, self.voters))
        highest = numbers[len(numbers) - majority(numbers)]
        if self.outgoing:
            numbers = sorted(map(by, self.outgoing))
            highest = min(highest, numbers[len(numbers) - majority(numbers)])
        return highest

    def left(self) -> Configuration:
        """Return the configuration that results from leaving this joint one."""
        return Configuration(self.voters, tuple(sorted({*self.learners, *self.leaving})))
