"""Lemmas about a leader's own commits, which the proofs of several features share."""

from __future__ import annotations

from ....spec.lang import lemma
from ....spec.nodes.raft import Id
from ..raft import RaftLemmas

__all__: list[str] = []


class OwnCommits(RaftLemmas):
    """A leader commits only entries of its term, and remembers that it has."""

    @lemma(follows_from=["decided_held", "held_created"])
    def decided_created(self) -> bool:
        """A leader's commit is recorded only for entries of its own term."""
        return all(self.leader_has(t, i, t) for t, i in self.decided)

    @lemma(
        uses=[
            decided_created, "leaders_elected", "led_by_leader", "elected_once",
            "candidates_not_elected",
        ]
    )  # fmt: skip
    def decided_known(self) -> bool:
        """A leader knows what has been committed in its term."""
        return all(
            i < self.known_commit(c)
            for t, i in self.decided
            for c in Id
            if self.leads(c) and self.term(c) == t
        )
