"""Cluster configurations: the members, and which sets of them are quorums (6; thesis, chapter
4).

**Book** ``docs/book/01_state.md`` and ``docs/book/10_membership.md``. **Proof**
``proofs/impl/raft.py``, above all ``electors_meet`` and ``adjacent_overlap``.
"""

from __future__ import annotations

from collections.abc import Callable, Collection

from msgspec import Struct

from ..core import NodeId

__all__ = ["Configuration", "majority"]

Servers = Collection[NodeId]
"""Some servers, each once. In the proof, a set stands for it."""


def majority(of: Servers) -> int:
    """Return the size of the smallest majority of these servers."""
    return len(of) // 2 + 1


class Configuration(Struct, frozen=True, tag=True):
    """The voters and learners. Each tuple is sorted and has no duplicates.

    While ``outgoing`` is not empty the configuration is joint, and needs a majority of both
    ``outgoing`` and ``voters``. ``leaving`` lists the outgoing voters that become learners
    afterwards. If ``automatic``, the leader leaves the joint configuration as soon as it is
    committed.

    In the proof, a contract stands for it, which keeps ``votes``, ``quorum`` and the median.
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
        return tuple(sorted(set(self.voters + self.learners + self.outgoing)))

    @property
    def electorate(self) -> tuple[NodeId, ...]:
        """The servers that count in elections and commits."""
        return tuple(sorted(set(self.voters + self.outgoing))) if self.outgoing else self.voters

    def votes(self, node: NodeId) -> bool:
        """Whether this server counts in elections and commits."""
        return node in self.voters or node in self.outgoing

    def quorum(self, of: Servers) -> bool:
        """Whether these servers are a quorum. A joint configuration needs a majority of each
        half."""
        return sum(n in of for n in self.voters) >= majority(self.voters) and (
            not self.joint or sum(n in of for n in self.outgoing) >= majority(self.outgoing)
        )

    def reached(self, by: Callable[[NodeId], int]) -> int:
        """Return the highest number that a quorum has reached, where ``by`` gives each server's."""
        return self.reached_by_quorum({n: by(n) for n in self.electorate})

    def reached_by_quorum(self, by: dict[NodeId, int]) -> int:
        """Return the highest number that a quorum has reached, given each voter's."""
        numbers = sorted([by[n] for n in self.voters])
        highest = numbers[len(numbers) - majority(self.voters)]
        if self.outgoing:
            old = sorted([by[n] for n in self.outgoing])
            return min(highest, old[len(old) - majority(self.outgoing)])
        return highest

    def joined_with(self, final: Configuration, automatic: bool) -> Configuration:
        """Return the joint configuration that leads from this one to ``final``."""
        learners = tuple([n for n in final.learners if n not in self.voters])
        leaving = tuple([n for n in final.learners if n in self.voters])
        return Configuration(final.voters, learners, self.voters, leaving, automatic)

    def left(self) -> Configuration:
        """Return the configuration that results from leaving this joint one."""
        return Configuration(self.voters, tuple(sorted(set(self.learners + self.leaving))))
