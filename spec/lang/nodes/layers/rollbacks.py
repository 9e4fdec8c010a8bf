"""The layers of the cluster model for a node class with ``max_faulty_nodes``.

A faulty node may restart from anything that its disk has ever held: the empty disk of its first
start, or a backup. Old messages can still arrive, so it can then answer them differently. That is
how a Byzantine node equivocates, although it runs only the protocol's own code.

**Source** S. Bano et al., "Twins: BFT Systems Made Robust" (2021).
"""

# The bases of these layers are known only when they are applied.
# mypy: disable-error-code="attr-defined, misc, redundant-expr"
# pyright: reportAttributeAccessIssue=false, reportUnnecessaryIsInstance=false

from __future__ import annotations

from typing import Any, TypeAlias

from ...node import recovered
from ...protocol import Protocol, action, require
from ...values import Set, Sort

# The parameters of the module. The field `own_nodes` gets the name of the role's field.
Id: TypeAlias = Sort
Own: TypeAlias = Sort
NodeState: TypeAlias = Any
new_node: Any = None
faulty_limit = 0


class Rollbacks(Protocol):
    """Some nodes of one class may go back to an earlier state."""

    faulty_nodes: Set[Own]
    backups: tuple[NodeState, ...]  # all that the disks of the faulty nodes have held

    def init(self) -> None:
        super().init()
        self.faulty_nodes = Set()
        self.backups = ()

    @action
    def become_faulty(self, node: Own) -> None:
        """From now on, a node may go back to its first state, or to any that it has later."""
        require(node not in self.faulty_nodes and len(self.faulty_nodes) < faulty_limit)
        self.faulty_nodes.add(node)
        self.backups += (new_node(node),)

    @action
    def roll_back(self, node: Own, backup: int) -> None:
        """A faulty node crashes, and restarts from an earlier disk."""
        require(node in self.faulty_nodes)
        require(backup in range(len(self.backups)))
        require(self.backups[backup].me == node)
        require(self.backups[backup] != recovered(self.own_nodes[node]))
        self._enter(node)
        self.own_nodes[node] = recovered(self.backups[backup])
        self._crash(node)

    def _enter(self, node: Id) -> None:
        super()._enter(node)
        if isinstance(node, Own) and node in self.faulty_nodes:
            if recovered(self.own_nodes[node]) not in self.backups:
                self.backups += (recovered(self.own_nodes[node]),)
