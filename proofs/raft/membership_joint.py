"""Why Raft is safe with joint consensus: consecutive and rival configurations share a half.

**Theorem** The five safety properties in Figure 3 of the Raft paper hold for
:mod:`ballotproof.spec.raft.membership_joint`, for any number of servers, terms, entries and
configuration changes, with restarts, and with messages that are lost, repeated or reordered. The
proof does not assume that quorums intersect. Its one fact about counting is that two majorities of
one set of servers intersect.

**Idea** A change from the members C_old to C_new takes two log entries. The first is a *joint*
configuration, whose quorums need a majority of both sets. The second is the *simple* configuration
C_new. Any two configurations that can compete need a majority of one common set, so their quorums
intersect.

**The argument** is that of :mod:`ballotproof.proofs.raft.membership`, which leaves one lemma to
this page: prefixes that cover each other have adjacent configurations.

1. Every configuration has two *halves*: the new half is its own members, and the old half is the
   members of the configuration before it. In a simple configuration both are the same
   (`changes_alternate`). So a quorum is always a majority of each half, and configurations are
   *adjacent* if they share a half.
2. A leader makes a change only if it knows that the previous one is committed. Unlike with changes
   of one server, that may be the decision of an earlier leader (`changes_decided`). So decisions
   are ordered by their terms first, and then by the lengths of their logs.
3. If two prefixes cover each other, each contains the change before the other's latest one
   (`covering_has_previous`). Then one of their latest changes follows the other, or both follow the
   same change (`covering_changes_consecutive`). The members of the earlier change are a half of
   both.

**Not proved** The invariant `committed_at_quorum`, which says that each quorum of a later leader
includes a server with a given committed entry. The theorem does not depend on it.

**Source** The proof is this project's own. D. Ongaro and J. Ousterhout, "In Search of an
Understandable Consensus Algorithm" (USENIX ATC 2014), section 6, argue the case of one change.
"""

from __future__ import annotations

from ...spec.lang import Model, Proof, any_set, invariant
from ...spec.lang.proof import properties_except
from ...spec.raft.election import Quorum, Role, Server, Term
from ...spec.raft.membership_joint import JointConsensusWithHistory
from ...spec.raft.replication import Value
from . import membership
from .membership import ReconfigurationProof
from .membership_tree import ELECTED, Candidacy, Change, Decision, Prefix


class JointConsensusProof(ReconfigurationProof, JointConsensusWithHistory):
    """Raft with joint consensus, and the lemmas about the two halves of a configuration."""

    # ------------------------------------------------------------------------ the two halves
    def new_half(self, g: Change) -> frozenset[Server]:
        return self.members_at(g.term, g.index)

    def old_half(self, g: Change) -> frozenset[Server]:
        return self.members_at(g.term, g.previous)

    def is_quorum(self, p: Prefix, servers: frozenset[Server]) -> bool:
        """These servers are a majority of each half of the configuration of the prefix."""
        return super().is_quorum(p, servers) and all(
            self.majority_of(self.old_half(g), servers)
            for g in self.changes
            if self.ends_with(p, g)
        )

    def is_joint_at(self, t: Term, n: int) -> bool:
        """The leader of term t has a joint configuration at index n."""
        log = self.leader_log[t]
        return 0 < n <= len(log) and log[n - 1].value in self.joint

    @invariant
    def changes_alternate(self) -> bool:
        """Joint and simple configurations alternate in a log. A simple one has the new members of
        the joint one before it.

        Holds because a guard lets the leader append no other configuration. This uses
        `leaders_change`, `leaders_log`, `leaders_log_length` and `changes_in_logs`.
        """
        return all(
            not self.is_joint_at(g.term, g.previous)
            if self.is_joint_at(g.term, g.index)
            else self.is_joint_at(g.term, g.previous) and self.new_half(g) == self.old_half(g)
            for g in self.changes
            if g.index > 0
        )

    @invariant
    def logs_have_previous(self) -> bool:
        """If a server's log contains a change, the configuration entry before it is at the index
        that the change records as previous.

        Holds because up to the change, the log equals that of the leader which made it. This uses
        `log_backed`, `changes_in_logs` and `changes_consecutive`.
        """
        return all(
            self.latest_change(self.log[s][:i]) == g.previous
            for s in Server
            for i in range(len(self.log[s]))
            for g in self.changes
            if g.index == i + 1 and g.term == self.log[s][i].term
        )

    @invariant
    def logs_have_changes(self) -> bool:
        """Every configuration in a log is a recorded change.

        Holds because the entry was copied from the leader that appended it, and was recorded at
        that time. This uses `log_backed` and `changes_recorded`.
        """
        return all(
            any(g.index == i + 1 and g.term == self.log[s][i].term for g in self.changes)
            for s in Server
            for i in range(len(self.log[s]))
            if self.is_configuration(self.log[s][i].value)
        )

    def is_latest(self, s: Server, g: Change) -> bool:
        """Change g is the latest one in the log of server s."""
        log = self.log[s]
        return g.index == self.latest_change(log) and self.holds(log, g.index, g.term)

    @invariant
    def servers_previous(self) -> bool:
        """The second-latest configuration entry in a server's log is at the index that its latest
        change records as previous.

        Holds because up to that change, the log equals that of the leader which made it. This uses
        `log_backed`, `changes_in_logs` and `changes_consecutive`.
        """
        return all(
            self.latest_change(self.log[s][: self.latest_change(self.log[s]) - 1]) == g.previous
            for s in Server
            if self.latest_change(self.log[s]) > 0
            for g in self.changes
            if self.is_latest(s, g)
        )

    @invariant
    def servers_changes(self) -> bool:
        """A server that has a change agrees with the leader which made it on two entries: the
        change itself, and the previous configuration.

        Holds because the two logs are equal up to the change. This uses `log_backed` and
        `changes_in_logs`.
        """
        return all(
            (g.index <= 0 or self.same(self.log[s], self.leader_log[g.term], g.index - 1))
            and (g.previous <= 0 or self.same(self.log[s], self.leader_log[g.term], g.previous - 1))
            for s in Server
            for g in self.changes
            if self.holds(self.log[s], g.index, g.term)
        )

    def counts_old_half(self, s: Server, g: Change) -> bool:
        """Server s asks for a majority of the old half of change g."""
        log = self.log[s]
        half = self.old_configuration(log) if self.is_joint(log) else self.configuration(log)
        return half == self.old_half(g)

    @invariant
    def servers_old_half(self) -> bool:
        """The old half that a server computes from its own log equals the old half of its latest
        recorded change.

        Holds because in a joint configuration the server reads the previous configuration entry,
        which is the recorded one. In a simple configuration both halves are equal. This uses
        `servers_previous`, `servers_changes`, `changes_alternate` and `changes_in_logs`.
        """
        return all(
            self.counts_old_half(s, g) for s in Server for g in self.changes if self.is_latest(s, g)
        )

    @invariant
    def leaders_latest(self) -> bool:
        """The latest change in a leader's recorded log is also the latest in its real log.

        Holds because the two logs are equal. This uses `leaders_change`, `leaders_log`,
        `leaders_log_length` and `changes_in_logs`.
        """
        return all(
            self.is_latest(s, g)
            for s in Server
            if self.role[s] == Role.LEADER
            for g in self.changes
            if self.ends_with(self.whole_log(self.term[s]), g)
        )

    @invariant
    def candidates_latest(self) -> bool:
        """The latest change in a candidacy's prefix is also the latest in the candidate's real log.

        Holds because a candidate's log does not change during its election. This uses
        `candidates_change`, `candidacies_recorded`, `candidacies_logs`, `candidates_log`,
        `candidates_log_length` and `prefixes_in_logs`.
        """
        return all(
            self.is_latest(k.server, g)
            for k in self.candidacies
            if self.role[k.server] == Role.CANDIDATE and self.term[k.server] == k.term
            for g in self.changes
            if self.ends_with(k.prefix, g)
        )

    @invariant
    def candidates_with_majority(self) -> bool:
        """If a candidate has counted the votes of a quorum, a majority of each half of its
        configuration has really voted for it.

        Holds because it counts only votes that were cast for it, and uses the same two halves as
        its candidacy. This uses `votes_counted`, `candidates_configuration`, `candidates_latest`
        and `servers_old_half`.
        """
        return super().candidates_with_majority()

    # ----------------------------------------------------------------- what a change rests on
    def is_before(self, e: Decision, t: Term, n: int) -> bool:
        """The decision is of a term before t, or the leader of t made it with less than n
        entries."""
        return e.prefix.term < t or (e.prefix.term == t and e.prefix.length < n)

    def precedes(self, e: Decision, p: Prefix) -> bool:
        """The decision is before the latest change of the prefix."""
        log = self.leader_log[p.term]
        return 0 < p.change <= len(log) and self.is_before(e, log[p.change - 1].term, p.change)

    def is_first_lacking(self, k: Candidacy, e: Decision) -> bool:
        """No decision that the candidate lacks is of an earlier term than this one, or of the same
        term with a shorter log."""
        t = e.prefix.term
        first = min(
            (d.prefix.term for d in self.decisions if self.lacks(k, d)), default=Term.first()
        )
        shortest = min(
            (d.prefix.length for d in self.decisions if self.lacks(k, d) and d.prefix.term == t),
            default=0,
        )
        return t <= first and e.prefix.length <= shortest

    @invariant
    def changes_decided(self) -> bool:
        """Before a leader made a change, a decision had committed the previous configuration entry.

        Holds because the leader's commit index had to include that entry, and it includes only
        entries that this leader or an earlier one has committed. This uses `leaders_change`,
        `commit_decided`, `commit_agrees`, `decided_by_quorum`, `decisions_in_logs`,
        `leaders_log_length`, `leaders_log` and `changes_in_logs`.
        """
        return all(
            any(
                self.is_before(e, g.term, g.index)
                and g.previous <= e.index
                and self.same(
                    self.leader_log[e.prefix.term], self.leader_log[g.term], g.previous - 1
                )
                for e in self.decisions
            )
            for g in self.changes
            if g.previous > 0
        )

    @invariant
    def bases_known(self) -> bool:
        """A leader's commit index is at least the basis of each change that it has made in its
        term.

        Holds because the basis was its commit index at the time, which does not decrease while it
        leads. This uses `leaders_elected`, `winners_first`, `only_leaders_append`,
        `changes_in_logs` and `commit_not_negative`.
        """
        return all(
            g.basis <= self.commit[s]
            for s in Server
            if self.role[s] == Role.LEADER
            for g in self.changes
            if g.term == self.term[s]
        )

    @invariant
    def own_changes_committed(self) -> bool:
        """If a leader has appended a change, its commit index includes all earlier configuration
        entries.

        Holds because they all lie at or before the basis of the change. This uses
        `changes_recorded`, `changes_in_logs`, `changes_consecutive` and `bases_known`.
        """
        return all(
            j < self.commit[s]
            for s in Server
            if self.role[s] == Role.LEADER
            for i in range(len(self.leader_log[self.term[s]]))
            if self.leader_log[self.term[s]][i].term == self.term[s]
            if self.is_change(self.term[s], i)
            for j in range(i)
            if self.is_change(self.term[s], j)
        )

    # ---------------------------------------------------------------- adjacent configurations
    def has_previous(self, p: Prefix, h: Change) -> bool:
        """The prefix contains the change before change h."""
        return h.previous <= p.length and self.is_same_change(
            p.term, h.previous, h.term, h.previous
        )

    def share_half(self, p: Prefix, g: Change, other: Prefix, h: Change) -> bool:
        """Of the latest changes g and h of two prefixes, one follows the other, or both follow the
        same change."""
        return (
            self.is_same_change(p.term, p.change, h.term, h.previous)
            or self.is_same_change(g.term, g.previous, other.term, other.change)
            or self.is_same_change(g.term, g.previous, h.term, h.previous)
        )

    def are_adjacent(self, p: Prefix, other: Prefix) -> bool:
        """The configurations of the two prefixes share a half."""
        return any(
            self.share_half(p, g, other, h)
            for g in self.changes
            if self.ends_with(p, g)
            for h in self.changes
            if self.ends_with(other, h)
        )

    @invariant
    def covering_has_previous(self) -> bool:
        """If one prefix covers another, it contains the other's second-latest configuration entry.

        Holds because the decision that committed this entry precedes the other prefix. So the first
        prefix contains that decision's entry, and by Log Matching all entries before it. This uses
        `changes_decided`, `changes_in_logs`, `decisions_in_logs`, `prefixes_in_logs` and
        `leader_logs_match`.
        """
        return all(
            self.has_previous(p, h)
            for p in self.prefixes
            for other in self.prefixes
            if self.covers(p, other)
            for h in self.changes
            if self.ends_with(other, h)
        )

    @invariant
    def covering_changes_consecutive(self) -> bool:
        """If each of two prefixes contains the other's second-latest configuration entry, their
        configurations share a half.

        Holds because there are two cases. If such an entry is the latest in the prefix that
        contains it, one configuration directly follows the other. Otherwise both prefixes have the
        same second-latest entry, and so the same old half. This uses `prefixes_in_logs`,
        `prefixes_latest`, `changes_in_logs`, `changes_consecutive` and `leader_logs_match`.
        """
        return all(
            self.share_half(p, g, other, h)
            for p in self.prefixes
            for g in self.changes
            if self.ends_with(p, g)
            for other in self.prefixes
            for h in self.changes
            if self.ends_with(other, h)
            if self.has_previous(p, h) and self.has_previous(other, g)
        )

    @invariant
    def covering_prefixes_adjacent(self) -> bool:
        """Prefixes that cover each other have adjacent configurations.

        Holds because each contains the other's second-latest configuration entry, so their
        configurations share a half. This uses `prefixes_have_changes`, `covering_has_previous` and
        `covering_changes_consecutive`.
        """
        return super().covering_prefixes_adjacent()

    @invariant
    def adjacent_rivals_same(self) -> bool:
        """If a candidate has a quorum, and its configuration is adjacent to the one that elected
        the leader of its term, then it is that leader.

        Holds because both have **majorities of the half that they share**. These have a common
        server, which votes only once in a term. This uses `elected_by_quorum` and `electors_voted`.
        """
        return all(
            k.server == winner.server
            for winner in self.candidacies
            if self.has_won(winner)
            for k in self.candidacies
            if k.term == winner.term and self.has_majority(k)
            if self.are_adjacent(k.prefix, winner.prefix)
        )

    @invariant
    def one_majority(self) -> bool:
        """If a term has a leader, no other candidate has a quorum in it.

        Holds because the leader and such a candidate would both be complete, and so have **adjacent
        configurations**. Their quorums would share a server, which votes only once in a term. This
        uses `majority_is_complete`, `winners_lack_none`, `leaders_complete`,
        `complete_rivals_adjacent` and `adjacent_rivals_same`.
        """
        return super().one_majority()


LEMMAS = {
    **membership.LEMMAS,
    "any state/candidates_with_majority": (),
    "any state/winners_first": (),
    "any state/covering_changes_consecutive": (),
    "joint_before_simple": (
        "logs_have_previous",
        "logs_have_changes",
        "servers_changes",
        "changes_alternate",
        "changes_in_logs",
    ),
    "one_pending": (
        "own_changes_committed",
        "leaders_log",
        "commit_not_negative",
    ),
    "any state/adjacent_rivals_same": (),
    "lacking_is_adjacent/defined": ("changes_in_logs",),
    "complete_rivals_adjacent/defined": ("changes_in_logs",),
    "adjacent_rivals_same/defined": ("changes_in_logs",),
    "one_pending/defined": ("commit_not_negative",),
    "become_leader/changes_alternate": (*ELECTED, "changes_in_logs"),
    "become_leader/changes_decided": (*ELECTED, "changes_in_logs"),
    "become_leader/elected_by_quorum": (
        *membership.LEMMAS["become_leader/elected_by_quorum"],
        "candidates_latest",
        "servers_old_half",
        "changes_in_logs",
    ),
    "become_leader/decisions_stored": (*ELECTED, "decisions_in_logs", "changes_in_logs"),
    "client_request/elected_by_quorum": (
        *membership.LEMMAS["client_request/elected_by_quorum"],
        "changes_in_logs",
        "leader_log_backed",
    ),
    "client_request/decisions_stored": (
        *membership.LEMMAS["client_request/decisions_stored"],
        "changes_in_logs",
        "leader_log_backed",
    ),
    "advance_commit/decisions_stored": (
        "leaders_configuration",
        "leaders_latest",
        "servers_old_half",
        "match_stored",
        "leaders_store",
    ),
}
"""What the solver is told beyond the reasons in the text of each lemma."""

PROOFS = [
    Proof(
        name="any size",
        protocol=JointConsensusProof,
        of=JointConsensusWithHistory,
        restarts=True,
        quorums_intersect=False,
        goals=properties_except(JointConsensusWithHistory, "committed_at_quorum"),
        candidates=["committed_at_quorum"],
        lemmas=LEMMAS,
        last=["commit_agrees", "applied_is_decided"],
        instances=[
            Model(
                name="2 servers, 2 terms with leaders, log 2, one takes over from the other",
                protocol=JointConsensusProof,
                sizes={Server: 2, Term: 3, Value: 2},
                constants={
                    "max_log": 2,
                    "founders": {1},
                    "members": {(1, 2), (2, 2)},
                    "joint": {1},
                },
                quorums={Quorum: any_set},
                assume=False,
                restarts=1,
                slow=True,
            ),
        ],
        slow=True,
    ),
]
