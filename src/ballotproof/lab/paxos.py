"""What a solution to the Paxos lab imports. ``ballotproof new my_paxos --lab paxos`` writes one."""

from __future__ import annotations

from typing import Any

from ..spec.lang import Model
from ..spec.nodes.paxos import Id, Propose, Value
from .paxos_rules import PaxosRules
from .stage import Stage

__all__ = ["Id", "PaxosRules", "Propose", "Value", "stages"]


def stages(cluster: type[Any]) -> list[Model]:
    """Return the one stage of this lab, for ``MODELS``."""
    return [Stage(name="single decree", protocol=cluster, sizes={Id: 3, Value: 2})]
