"""Why a lease has one holder: every promise outlasts the lease for which it was given.

**Theorem** In :mod:`ballotproof.spec.nodes.lease`, no two nodes hold the lease at once
(`one_holder`). This holds for any number of nodes, rounds and restarts, and for any length of time.

**Idea** A grant is *live* while its recipient would still count it. Its grantor's promise then has
10% more time left than the lease, and no tick uses up that margin (`promise_outlasts_lease`). So a
node has one live grant at a time (`one_live_grant`), and any two quorums share a node.
"""

from __future__ import annotations

from dataclasses import replace

from ...spec.lang import Proof, invariant
from ...spec.nodes.lease import LEASE_MS, MODELS, Ask, Grant, Id, LeaseCluster


class LeaseProof(LeaseCluster):
    """Leases, with lemmas that compare the time left on two clocks."""

    def lease_left(self, n: Id) -> int:
        return self.nodes[n].expires - self.nodes[n].now

    def is_live(self, grantor: Id, n: Id) -> bool:
        return self.lease_left(n) > 0 and (grantor, n, Grant(self.nodes[n].round)) in self.sent

    @invariant
    def rounds_begun(self) -> bool:
        """No message is of a round that its proposer has not begun.

        Holds because the round is durable, and a grant repeats the round that was asked for.
        """
        return all(
            m.round <= self.nodes[n].round
            for n in Id
            for source, to, m in self.sent
            if isinstance(m, Ask | Grant)  # a variant may have further messages and roles
            if n == (to if isinstance(m, Grant) else source)
        )

    @invariant
    def lease_bounded(self) -> bool:
        """A lease has at most its whole length left, and runs down on a clock that has started.

        Holds because a lease begins with that length, and clocks only advance.
        """
        return all(
            self.lease_left(n) <= (LEASE_MS if self._has_started(n) else 0)
            and self.nodes[n].now >= 0
            for n in Id
        )

    @invariant
    def grants_live(self) -> bool:
        """A proposer counts only the grants of its round.

        Holds because a new round forgets the earlier grants.
        """
        return all(
            self.is_live(g, n) for n in Id if self.lease_left(n) > 0 for g in self.nodes[n].grants
        )

    @invariant
    def promise_outlasts_lease(self) -> bool:
        """The grantor of a live grant keeps its promise, or has restarted and grants to nobody.

        Holds because a promise begins with that margin (`lease_bounded`), a tick takes at most 10%
        more from it than from the lease, and a new round has no grant yet (`rounds_begun`).
        """
        return all(
            10 * (self.nodes[g].promised_until - self.nodes[g].now) >= 11 * self.lease_left(n)
            and self.nodes[g].promised_to in (None, n)
            for g in Id
            for n in Id
            if self.is_live(g, n)
        )

    @invariant
    def one_live_grant(self) -> bool:
        """A node grants to another only when its earlier grant is no longer live.

        Holds because until then its promise runs (`promise_outlasts_lease`, `rounds_begun`).
        """
        return all(
            a == b for g in Id for a in Id for b in Id if self.is_live(g, a) and self.is_live(g, b)
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=LeaseProof,
        of=LeaseCluster,
        instances=[replace(MODELS[1], protocol=LeaseProof, expect=None)],
    )
]
