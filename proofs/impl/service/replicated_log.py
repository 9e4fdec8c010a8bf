"""What a core guarantees to its hosts: the interface between two proofs.

The model of each core extends `ReplicatedLog`, so its proof establishes these properties. The model
of the hosts extends it too, and lets the history change in any way that keeps them.
"""

from __future__ import annotations

from typing import Self

from ....spec.lang import Protocol, invariant, record, step_invariant
from .sorts import Call

__all__ = ["History", "ReplicatedLog"]


@record
class History:
    """All that has passed between the cores and the hosts of a cluster."""

    accepted: frozenset[Call]
    """The commands that were proposed, and not rejected."""
    delivered: frozenset[tuple[int, Call | None]]
    """Each entry for a state machine, after its index. None is an entry without a command."""
    taken: frozenset[tuple[int, int]]
    restored: frozenset[tuple[int, int]]
    """The index and the name of each image that a host gave a core, and that it got from one."""
    highest: int
    answered: frozenset[tuple[int, int]]
    """For each read that may be answered: ``highest`` when it arrived, and the index to await."""


class ReplicatedLog(Protocol):
    """The properties of a history."""

    def history(self) -> History:
        raise NotImplementedError

    @invariant
    def commands_agree(self) -> bool:
        """All servers deliver the same command at an index, before and after restarts."""
        delivered = self.history().delivered
        return all(c == d for i, c in delivered for j, d in delivered if i == j)

    @invariant
    def only_accepted(self) -> bool:
        """A command is delivered only if a server has accepted it."""
        return all(c is None or c in self.history().accepted for _, c in self.history().delivered)

    @invariant
    def images_taken(self) -> bool:
        """An image is restored only at an index at which a host has taken it."""
        return all(x in self.history().taken for x in self.history().restored)

    @invariant
    def reads_fresh(self) -> bool:
        """A read awaits every index that any server had delivered when it arrived."""
        h = self.history()
        return all(i <= h.highest for i, _ in h.delivered) and all(n <= i for n, i in h.answered)

    @step_invariant
    def history_grows(self, after: Self) -> bool:
        """The history forgets nothing."""
        old, new = self.history(), after.history()
        return (
            old.accepted <= new.accepted
            and old.delivered <= new.delivered
            and old.taken <= new.taken
            and old.restored <= new.restored
            and old.answered <= new.answered
        )
