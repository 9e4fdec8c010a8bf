"""Why reads under a lease are linearizable: no later leader is elected while the lease lasts.

**Theorem** In :mod:`ballotproof.spec.nodes.features.lease_reads`, the properties of Raft hold, and
the calls are linearizable if clocks drift by at most 10%. This holds for any number of servers,
terms, calls and restarts, and for any length of time.

**Idea** A grant is *live* while its leader would still count it. Its grantor's promise then has 10%
more time left than the lease, and no tick uses up that margin (`promises_outlast_leases`). So the
grantor has not voted in a later term. A leader with live grants from a quorum has no successor, and
knows all that is committed (`leases_complete`). The rest is the argument of :mod:`.read_index`.

**Left out** A leader that hands over its place (`takeovers_unsent`), as it does with `Transfer`.
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined, no-any-return"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Proof, lemma
from ....spec.nodes.features.lease_reads import (
    LEASE_MS,
    MODELS,
    Grant,
    LeaseReadsCluster,
    Renew,
    Takeover,
)
from ....spec.nodes.raft import Id, Quorum
from ..raft import LEMMAS
from .read_index import ReadIndexLemmas

ELECTED = ("leaders_elected", "candidates_not_elected")
"""Why a new leader has sent nothing as the leader of its term."""


class LeaseReadsLemmas(ReadIndexLemmas, LeaseReadsCluster):
    """The lemmas of ReadIndex, and lemmas that compare the time left on two clocks."""

    def time_left(self, s: Id, until: int) -> int:
        return until - self.nodes[s].now

    def leads_term(self, c: Id, term: int) -> bool:
        return self.leads(c) and self.term(c) == term

    def is_live(self, c: Id, m: Grant) -> bool:
        return self.leads_term(c, m.term) and self.time_left(c, m.until) > 0

    @lemma
    def takeovers_unsent(self) -> bool:
        """No server is released from its promise."""
        return not any(isinstance(m, Takeover) for _, _, m in self.sent)

    @lemma
    def clocks_run(self) -> bool:
        """No clock is negative, and a leader's has started."""
        return all(
            self.nodes[s].now >= 0 and (self._has_started(s) or not self.leads(s)) for s in Id
        )

    @lemma(uses=ELECTED)
    def renewals_bounded(self) -> bool:
        """Only a leader asks for a lease, and for no more than its length."""
        return all(
            (m.term, c) in self.elected
            and (not self.leads_term(c, m.term) or self.time_left(c, m.until) <= LEASE_MS)
            for c, _, m in self.sent
            if isinstance(m, Renew)
        )

    @lemma(uses=[renewals_bounded, *ELECTED])
    def grants_bounded(self) -> bool:
        """A grant repeats what was asked for."""
        return all(
            (m.term, c) in self.elected
            and (not self.leads_term(c, m.term) or self.time_left(c, m.until) <= LEASE_MS)
            for _, c, m in self.sent
            if isinstance(m, Grant) and m.until > 0
        )

    @lemma(uses=[grants_bounded, renewals_bounded, clocks_run, *ELECTED])
    def promises_outlast_leases(self) -> bool:
        """A promise begins with a margin of 10%, as it does after a restart, and keeps it."""
        return all(
            10 * self.time_left(g, self.nodes[g].promised_until) >= 11 * self.time_left(c, m.until)
            for g, c, m in self.sent
            if isinstance(m, Grant) and self.is_live(c, m)
        )

    @lemma(
        uses=[
            promises_outlast_leases, grants_bounded, clocks_run, takeovers_unsent,
            "votes_remembered", "votes_recorded", *ELECTED,
        ]
    )  # fmt: skip
    def grantors_loyal(self) -> bool:
        """So the grantor of a live grant has voted in no later term."""
        return all(
            t <= m.term
            for g, c, m in self.sent
            if isinstance(m, Grant) and self.is_live(c, m)
            for s, t, _ in self.voted
            if s == g
        )

    @lemma
    def grants_counted(self) -> bool:
        """A leader counts only the grants of its term."""
        return all(
            until <= 0 or (g, c, Grant(self.term(c), until)) in self.sent
            for c in Id
            for g, until in self.nodes[c].granted.items()
        )

    def has_grant(self, c: Id, g: Id) -> bool:
        return g == c or self.nodes[c].now < self.nodes[c].granted.get(g, 0)

    def has_lease(self, c: Id) -> bool:
        return self.leads(c) and any(all(self.has_grant(c, g) for g in q) for q in Quorum)

    @lemma(
        follows_from=[
            grants_counted, grantors_loyal, clocks_run, "elected_by_quorum", "votes_remembered",
        ]
    )  # fmt: skip
    def leases_exclusive(self) -> bool:
        """A leader with a lease has no successor, because quorums intersect."""
        return all(t <= self.term(c) for c in Id if self.has_lease(c) for t, _ in self.elected)

    @lemma(
        follows_from=[
            leases_exclusive, "serving_complete", "chosen_ends_decided", "decided_created",
            "led_by_leader",
        ]
    )  # fmt: skip
    def leases_complete(self) -> bool:
        """Once it has committed an entry of its own, it knows all that is committed."""
        return all(
            self.known_commit(c) >= len(self.chosen)
            for c in Id
            if self.has_lease(c) and self.has_own_commit(c)
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=LeaseReadsLemmas,
        of=LeaseReadsCluster,
        lemmas=LEMMAS,
        instances=[replace(MODELS[0], protocol=LeaseReadsLemmas, expect=None)],
        slow=True,
    )
]
