"""The property of a solution to the Paxos lab, which the grader also reads."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ..spec.lang import Protocol, Set, invariant

__all__ = ["PaxosRules"]


class PaxosRules(Protocol):
    """What must be true of the outputs, in the form that ``prove`` reads."""

    if TYPE_CHECKING:
        outputs: Set[tuple[Any, Any]]  # of the cluster that this is mixed into

    @invariant
    def agreement(self) -> bool:
        """No two outputs are different values."""
        return all(v == w for _, v in self.outputs for _, w in self.outputs)
