"""The outputs of a solution to the Raft lab and their properties, which the grader also reads."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ..spec.lang import Protocol, Set, invariant, record
from ..spec.nodes.raft import Command

__all__ = ["Applied", "Leads", "RaftRules"]


@record
class Leads:
    """An output: the server has won the election of this term."""

    term: int


@record
class Applied:
    """An output: the server has applied the entry at this index, which counts from 1."""

    index: int
    command: Command | None  # None for an entry without a client's command


class RaftRules(Protocol):
    """What must be true of the outputs, in the form that ``prove`` reads."""

    if TYPE_CHECKING:
        outputs: Set[tuple[Any, Any]]  # of the cluster that this is mixed into

    @invariant
    def election_safety(self) -> bool:
        """No two servers lead the same term."""
        return all(
            a == b
            for a, x in self.outputs
            if isinstance(x, Leads)
            for b, y in self.outputs
            if isinstance(y, Leads) and x.term == y.term
        )

    @invariant
    def state_machine_safety(self) -> bool:
        """No two different commands are applied at one index."""
        return all(
            x.command == y.command
            for _, x in self.outputs
            if isinstance(x, Applied)
            for _, y in self.outputs
            if isinstance(y, Applied) and x.index == y.index
        )
