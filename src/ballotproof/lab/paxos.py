"""What a solution to the Paxos lab imports. ``ballotproof new my_paxos --lab paxos`` writes one."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ..spec.lang import Model, Protocol, Set, invariant
from ..spec.nodes.paxos import Id, Propose, Value
from .stage import Stage

__all__ = ["Id", "PaxosRules", "Propose", "Value", "stages"]


class PaxosRules(Protocol):
    """What must be true of the outputs, in the form that ``prove`` reads."""

    if TYPE_CHECKING:
        outputs: Set[tuple[Any, Any]]  # of the cluster that this is mixed into

    @invariant
    def agreement(self) -> bool:
        """No two outputs are different values."""
        return all(v == w for _, v in self.outputs for _, w in self.outputs)


def stages(cluster: type[Any]) -> list[Model]:
    """Return the one stage of this lab, for ``MODELS``."""
    return [Stage(name="single decree", protocol=cluster, sizes={Id: 3, Value: 2})]
