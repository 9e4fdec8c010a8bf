"""Why Raft is safe with changes of one server: each change follows a commit of its own leader.

**Theorem** The five safety properties in Figure 3 of the Raft paper hold for
:mod:`ballotproof.spec.raft.membership_single`, for any number of servers, terms, entries and
configuration changes, with restarts, and with messages that are lost, repeated or reordered. The
proof does not assume that quorums intersect. It uses one fact about counting: majorities of two
*adjacent* configurations, which differ in at most one server, intersect.

**The argument** is that of :mod:`ballotproof.proofs.raft.membership`, which leaves one lemma to
this page: prefixes that cover each other have adjacent configurations. A leader changes the
configuration only after it has committed an entry of its own term, its *basis*. Two prefixes that
contain each other's basis therefore end with the same change, or with consecutive ones
(`covering_changes_consecutive`), and a change adds or removes one server (`changes_adjacent`).

**Not proved** The invariant `committed_at_quorum`, which says that each quorum of a later leader
includes a server with a given committed entry. The theorem does not depend on it.

**Source** The proof is this project's own. D. Ongaro, "bug in single-server membership changes"
(raft-dev mailing list, 10 July 2015) sketches why the corrected rule is safe.
"""

from __future__ import annotations

from ...spec.lang import Model, Proof, any_set, invariant
from ...spec.lang.proof import properties_except
from ...spec.raft.election import Quorum, Server, Term
from ...spec.raft.membership_single import SingleServerChangeWithHistory
from ...spec.raft.replication import Value
from . import membership, refinement
from .membership import SENT, Missed, ReconfigurationProof
from .membership_tree import APPENDED, ELECTED, Candidacy, Change, Decision, Prefix
from .refinement import AbstractView

__all__ = [
    "APPENDED", "ELECTED", "LEMMAS", "PROOFS", "SENT",
    "Candidacy", "Change", "Decision", "MembershipProof", "Missed", "Prefix",
]  # fmt: skip


class MembershipProof(ReconfigurationProof, AbstractView, SingleServerChangeWithHistory):
    """Raft with changes of one server, and the lemmas about the three conditions of a change."""

    # ------------------------------------------------------------------ configuration changes
    @invariant
    def changes_in_logs(self) -> bool:
        """The basis of a change is an entry of the leader's own term. It lies before the change,
        and at or after the previous configuration entry.

        Holds because a leader may append a change only after it has committed both the previous
        change and an entry of its own term. This uses `leaders_change`, `leaders_log`,
        `leaders_log_length` and `commit_in_log`.
        """
        return super().changes_in_logs() and all(
            (g.basis > 0 or g.index == 0) and self.holds(self.leader_log[g.term], g.basis, g.term)
            for g in self.changes
        )

    @invariant
    def changes_adjacent(self) -> bool:
        """A change adds or removes at most one server.

        Holds because a guard lets the leader append no other configuration. This uses
        `leaders_configuration` and `changes_in_logs`.
        """
        return all(
            self.adjacent(self.members_at(g.term, g.previous), self.members_at(g.term, g.index))
            for g in self.changes
        )

    @invariant
    def changes_decided(self) -> bool:
        """The leader that made a change had committed its basis by an earlier decision.

        Holds because the basis was the leader's commit index and an entry of its own term, which
        only a decision of that leader can commit. This uses `leaders_commit`, `decided_by_quorum`,
        `decisions_in_logs`, `leaders_log_length` and `commit_in_log`.
        """
        return all(
            any(
                e.prefix.term == g.term and e.index == g.basis and e.prefix.length < g.index
                for e in self.decisions
            )
            for g in self.changes
            if g.index > 0
        )

    @invariant
    def own_changes_committed(self) -> bool:
        """If a leader has appended a change, it has committed all earlier configuration entries in
        its log.

        Holds because they all lie at or before the basis of the change, which the leader has
        committed. This uses `changes_recorded`, `changes_in_logs`, `changes_consecutive`,
        `changes_decided` and `decisions_in_logs`.
        """
        return all(
            j < self.decided[t]
            for t in Term
            for i in range(len(self.leader_log[t]))
            if self.leader_log[t][i].term == t and self.is_change(t, i)
            for j in range(i)
            if self.is_change(t, j)
        )

    # ------------------------------------------------------------------- adjacent configurations
    @invariant
    def covering_changes_consecutive(self) -> bool:
        """Take two prefixes, each of which contains the basis of the other's latest change. Then
        their latest changes are the same, or one directly follows the other.

        Holds because the prefixes are equal up to the later of the two bases, by Log Matching. If
        one change lies in that common part, it is the last configuration there, so the other change
        equals it or directly follows it. Otherwise both changes have the term of that basis. One
        leader then appended both as its next configuration, so they are the same. This uses
        `leader_logs_match`, `changes_in_logs`, `changes_consecutive`, `prefixes_in_logs`,
        `prefixes_latest` and `leader_logs_sorted`.
        """
        return all(
            self.is_same_change(g.term, g.index, h.term, h.index)
            or self.is_same_change(g.term, g.index, h.term, h.previous)
            or self.is_same_change(g.term, g.previous, h.term, h.index)
            for p in self.prefixes
            for g in self.changes
            if self.ends_with(p, g)
            for other in self.prefixes
            for h in self.changes
            if self.ends_with(other, h)
            if self.contains(p, h.basis, h.term) and self.contains(other, g.basis, g.term)
        )

    @invariant
    def covering_prefixes_adjacent(self) -> bool:
        """Prefixes that cover each other have adjacent configurations.

        Holds because the basis of a change is a decision that precedes it, so each prefix contains
        the other's basis. Their latest changes are then equal or consecutive, and one change adds
        or removes only one server. This uses `prefixes_have_changes`, `changes_decided`,
        `changes_in_logs`, `prefixes_in_logs`, `covering_changes_consecutive`, `prefixes_members`
        and `changes_adjacent`.
        """
        return super().covering_prefixes_adjacent()


LEMMAS = {
    **membership.LEMMAS,
    **refinement.LEMMAS,
    "one_pending": (
        "own_changes_committed",
        "leaders_commit",
        "leaders_log",
        "leaders_log_length",
        "commit_not_negative",
    ),
    "any state/covering_changes_consecutive": (),
    "one_pending/defined": ("commit_not_negative",),
    "become_leader/changes_adjacent": (*ELECTED, "changes_in_logs"),
    "client_request/changes_adjacent": (
        "commit_in_log",
        "leaders_log_length",
        "leaders_log",
        "leaders_change",
        "leaders_configuration",
        "changes_in_logs",
    ),
    "client_request/committed_before_change": ("commit_in_log",),
}
"""What the solver is told beyond the reasons in the text of each lemma."""

PROOFS = [
    Proof(
        name="any size",
        protocol=MembershipProof,
        of=SingleServerChangeWithHistory,
        restarts=True,
        quorums_intersect=False,
        goals=properties_except(SingleServerChangeWithHistory, "committed_at_quorum"),
        candidates=["committed_at_quorum"],
        lemmas=LEMMAS,
        refinements=["abstract_raft"],
        abstract_steps=refinement.STEPS,
        witnesses=refinement.WITNESSES,
        last=["commit_agrees", "applied_is_decided"],
        instances=[
            Model(
                name="2 servers, 2 terms with leaders, log 2, 1 change",
                protocol=MembershipProof,
                sizes={Server: 2, Term: 3, Value: 2},
                constants={"max_log": 2, "founders": {1, 2}, "members": {(2, 2)}},
                quorums={Quorum: any_set},
                assume=False,
                restarts=1,
                slow=True,
            ),
        ],
        slow=True,
    ),
]
