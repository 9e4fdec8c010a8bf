"""Why PBFT is safe: a new view carries on every request that may have been committed.

**Theorem** If at most *f* of *n* > 3 *f* nodes are faulty, then correct replicas execute the same
request (:mod:`ballotproof.spec.byzantine.pbft`).

**Idea** A *view* is a period with one primary. The prepare messages of a quorum for one request
form a *certificate*, and a replica that has one sends a commit message. A quorum of commits and a
quorum of view changes share a correct replica, which passes its certificate on. So the highest
certificate in a new-view message is at least that recent.

**The argument**

1. A correct replica prepares one request in a view (`one_prepare`), and commits only with a
   certificate (`commits_prepared`). Two certificates of a view share a correct replica.
2. Its view change reports a certificate that is no older than its commits (`commits_known`,
   `view_changes_truthful`).
3. When it prepares a request, no other can be committed in a lower view (`prepares_safe`).
4. An executed request is committed in some view (`executed_committed`). By 1 and 3, no other is
   committed in that view or a lower one (`agreement`).
"""

from __future__ import annotations

from ...spec.byzantine.bracha import Replica
from ...spec.byzantine.pbft import Commit, Pbft, Prepare, View, ViewChange
from ...spec.consensus import Value
from ...spec.lang import Model, Proof, invariant


class PbftProof(Pbft):
    """PBFT, with the reasons for which a request may be prepared."""

    def is_at_least(self, known: View | None, w: View) -> bool:
        return known is not None and known >= w

    def is_committable(self, w: View, v: Value) -> bool:
        """A quorum has sent commits for v in view w, or may yet do so."""
        return self.is_quorum(
            frozenset(a for a in Replica if Commit(a, w, v) in self.sent or self.view[a] <= w)
        )

    @invariant
    def one_prepare(self) -> bool:
        """A correct replica prepares at most one request in a view.

        Holds because it accepts only one pre-prepare there.
        """
        return all(
            m.value == n.value
            for m in self.sent.of(Prepare)
            for n in self.sent.of(Prepare)
            if m.sender == n.sender and m.view == n.view
        )

    @invariant
    def commits_prepared(self) -> bool:
        """A correct commit has a certificate.

        Holds because its sender waits for one.
        """
        return all(self.prepared(m.view, m.value) for m in self.sent.of(Commit))

    @invariant
    def one_value_per_view(self) -> bool:
        """The correct commits of a view are for one request.

        Holds because the quorums of `commits_prepared` share a correct replica (`one_prepare`).
        """
        return all(
            m.value == n.value
            for m in self.sent.of(Commit)
            for n in self.sent.of(Commit)
            if m.view == n.view
        )

    @invariant
    def commits_known(self) -> bool:
        """The sender of a commit has prepared that request. Its view and its latest certificate are
        at least as recent.

        Holds because it commits only in its current view, which never decreases.
        """
        return all(
            Prepare(m.sender, m.view, m.value) in self.sent
            and self.view[m.sender] >= m.view
            and self.is_at_least(self.prepared_in[m.sender], m.view)
            for m in self.sent.of(Commit)
        )

    @invariant
    def view_changes_truthful(self) -> bool:
        """The sender of a view change stays in that view or above, and has reported a certificate
        that is no older than its commits in lower views.

        Holds because a replica reports its latest certificate, which is at least as recent as its
        commits (`commits_known`). Afterwards it sends no commit in a lower view.
        """
        return all(
            self.view[m.sender] >= m.view
            and all(
                self.is_at_least(m.prepared_in, n.view)
                for n in self.sent.of(Commit)
                if n.sender == m.sender and n.view < m.view
            )
            for m in self.sent.of(ViewChange)
        )

    @invariant
    def prepares_safe(self) -> bool:
        """If a correct replica prepares a request in a view, no other request can be committed in a
        lower view.

        Holds because the request is that of the highest certificate that a quorum reports, if there
        is one. Nothing can be committed between that certificate's view and the new view
        (`view_changes_truthful`). In the certificate's view, only its request can be committed
        (`commits_prepared`, `one_prepare`). The induction hypothesis covers the lower views.
        """
        return all(
            v == m.value
            for m in self.sent.of(Prepare)
            for w in View
            for v in Value
            if w < m.view and self.is_committable(w, v)
        )

    @invariant
    def executed_committed(self) -> bool:
        """An executed request has the commits of a quorum.

        Holds because a replica waits for them.
        """
        return all(any(self.committed(w, v) for w in View) for v in self.executed)


PROOFS = [
    Proof(
        name="any size",
        protocol=PbftProof,
        of=Pbft,
        lemmas={
            "agreement": (
                "executed_committed",
                "one_value_per_view",
                "commits_known",
                "prepares_safe",
            )
        },
        instances=[
            Model(
                name="4 replicas, 2 views",
                protocol=PbftProof,
                sizes={Replica: 4, View: 2, Value: 2},
                constants={"f": 1, "faulty": {4}},
                slow=True,
            )
        ],
    ),
]
