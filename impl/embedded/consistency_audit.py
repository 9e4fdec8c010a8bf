"""Compare the replicas' states through the log, as CockroachDB's consistency checker does.

A :class:`StartAudit` in the log makes every replica hash its state at the same index. Each then
appends an :class:`AuditReport`. A replica keeps the state as a snapshot only if a majority has the
same. So a command that is not deterministic is detected, and the log still holds everything since
the last state that was agreed on.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field
from itertools import combinations

from msgspec import Struct

from ..core import NodeId
from ..raft.configuration import majority
from .replicated_class import EncodedState

__all__ = ["AuditReport", "Digests", "StartAudit", "StateAudit", "compute_attribute_digests"]

Digests = dict[str, tuple[str, bytes]]
"""The layout and the hash of each attribute."""
CANONICAL = "="
"""The layout of a hash that is the same in all versions of the class."""


class StartAudit(Struct, frozen=True, array_like=True, tag=1):
    """Start an audit, in which a majority of ``voters`` must agree."""

    voters: tuple[NodeId, ...]


class AuditReport(Struct, frozen=True, array_like=True, tag=2):
    """A replica's digests for the audit that started at log ``index``."""

    index: int
    node: NodeId
    digests: Digests

    @property
    def is_comparable(self) -> bool:
        """A stored log may have reports from before 0.2.0, which hashed another encoding."""
        return all(layout == CANONICAL for layout, _ in self.digests.values())


def compute_attribute_digests(state: EncodedState) -> Digests:
    attributes = state.attributes.items()
    return {n: (CANONICAL, hashlib.sha256(x.data).digest()[:12]) for n, x in attributes}


def _list_differing_attributes(a: Digests, b: Digests) -> list[str]:
    """List the attributes that differ, or that only one side has."""
    return [n for n in a | b if a.get(n) != b.get(n)]


@dataclass
class StateAudit:
    """The audit at ``index``, as one replica sees it. ``snapshot`` is its own state there, after
    ``commands`` commands in all."""

    index: int
    commands: int
    voters: tuple[NodeId, ...]
    digests: Digests
    snapshot: bytes
    reports: dict[NodeId, Digests] = field(default_factory=dict)

    def differences_by_voter(self, me: NodeId) -> dict[NodeId, list[str]]:
        """Map each other voter that reported another state to the attributes that differ."""
        others = sorted(self.reports.keys() & set(self.voters) - {me})
        found = {n: _list_differing_attributes(self.digests, self.reports[n]) for n in others}
        return {n: names for n, names in found.items() if names}

    def is_confirmed(self, me: NodeId) -> bool:
        """Whether a majority has this replica's state."""
        agreeing = ({me, *self.reports} - self.differences_by_voter(me).keys()) & set(self.voters)
        return len(agreeing) >= majority(self.voters)

    def is_contradicted_by_majority(self, me: NodeId) -> bool:
        """Whether a majority has one state, and this replica another."""
        return any(
            not any(
                _list_differing_attributes(self.reports[a], self.reports[b])
                for a, b in combinations(x, 2)
            )
            for x in combinations(self.differences_by_voter(me), majority(self.voters))
        )

    def is_confirmation_impossible(self, me: NodeId) -> bool:
        """Whether no majority can have this replica's state, and the others can see that too."""
        remaining = len(self.voters) - len(self.differences_by_voter(me))
        return me in self.reports and remaining < majority(self.voters)
