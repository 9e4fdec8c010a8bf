"""Why a log with changes of membership is safe: the argument of Raft, without its messages.

**Theorem** In :mod:`ballotproof.spec.raft.abstract`, every later leader has each committed entry
(`leader_completeness`), and commits never conflict or change (`commits_agree`, `commits_stay`).
This holds for any number of servers, terms, entries and changes. One fact about counting is used:
majorities of *adjacent* configurations, which differ in at most one server, intersect.

**Idea** A quorum that commits an entry and a quorum that elects a later leader may belong to
different configurations, so they need not intersect. The rules for changes ensure that they do
intersect where it matters. If a leader lacked committed entries, the earliest of those commits
would have used a configuration adjacent to its own. One of its voters would then have the entry,
and would have refused its vote.

**Definitions**

- A *configuration* is the set of servers whose votes count. It is stored as a log entry.
- A *prefix* is an initial segment of a leader's log. Its configuration is the latest one in it.
- A *decision* is one step in which a leader commits an entry. Its prefix is the leader's log at
  that moment. An *election* likewise has the prefix with which the leader was elected.
- A *change* is a configuration entry that a leader has appended. Its *basis* is the last entry that
  the leader had committed by then.
- A decision *precedes* a prefix if one leader made first that decision and then the prefix's latest
  change. A prefix *covers* another if it contains the entries of all decisions that precede the
  other.
- A leader is *complete* if its log has the entries of all decisions of earlier terms.

**The argument** Ghost fields record every election, decision and change, and induction shows that
these records are accurate. The rest is reasoning about a single state:

1. Two prefixes that cover each other have adjacent configurations (`covering_prefixes_adjacent`).
   This needs all three conditions of a change: it adds or removes one server, the previous change
   is committed, and so is an entry of the leader's own term. 2. Take the first leader that lacks an
   earlier decision, and of those decisions one with the shortest prefix. By (1), the configurations
   of the election and of the decision are adjacent (`lacking_is_adjacent`). 3. So some voter has
   stored the entry. No earlier leader lacks it, so the election's guard requires the new leader's
   log to have it. That is a contradiction (`elections_lack_none`).
"""

from __future__ import annotations

from ...spec.lang import Map, Model, Proof, Set, action, any_set, fill, invariant, record
from ...spec.raft.abstract import AbstractRaft
from ...spec.raft.election import Quorum, Server, Term
from ...spec.raft.replication import Value


@record
class Prefix:
    """The first ``length`` entries of the log of the leader of ``term``. The latest configuration
    among them is at the index ``change``, which is 0 for the initial configuration."""

    term: Term
    length: int
    change: int


@record
class Decision:
    """A leader committed the entry at ``index``, when its log was ``prefix``."""

    prefix: Prefix
    index: int


@record
class Change:
    """The leader of ``term`` appended a configuration at ``index``. It had committed up to
    ``basis``, and the configuration before was at ``previous``."""

    term: Term
    index: int
    basis: int
    previous: int


class AbstractRaftProof(AbstractRaft):
    """The tree of logs, with a record of the configuration of each election and each commit."""

    prefixes: Set[Prefix]  # the logs that leaders have had
    elections: Set[Prefix]  # those with which they were elected
    decisions: Set[Decision]  # every commit by a leader
    changes: Set[Change]  # every change; the initial configuration counts as one at index 0
    voters: Map[Term, frozenset[Server]]  # who has elected the leader
    change: Map[Term, int]  # the index of the latest configuration in the log

    def init(self) -> None:
        super().init()
        self.prefixes = Set()
        self.elections = Set()
        self.decisions = Set()
        self.changes = Set()
        self.changes.add(Change(Term.first(), 0, 0, 0))
        self.voters = fill(Term, frozenset[Server]())
        self.change = fill(Term, 0)

    # -------------------------------------------------------------------------------- ghosts
    @action
    def elect(self, s: Server, q: Quorum, parent: Term, n: int) -> None:
        super().elect(s, q, parent, n)
        self.voters[self.term[s]] = frozenset(r for r in q)
        self.change[self.term[s]] = self.latest_change(self.log[parent][:n])
        self.prefixes.add(self.whole_log(self.term[s]))
        self.elections.add(self.whole_log(self.term[s]))

    @action
    def append(self, s: Server, v: Value) -> None:
        super().append(s, v)
        t = self.term[s]
        if self.is_configuration(v):
            self.changes.add(Change(t, len(self.log[t]), self.commit[t], self.change[t]))
            self.change[t] = len(self.log[t])
        self.prefixes.add(self.whole_log(t))

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        super().advance_commit(s, q, n)
        self.decisions.add(Decision(self.whole_log(self.term[s]), n))

    def whole_log(self, t: Term) -> Prefix:
        return Prefix(t, len(self.log[t]), self.change[t])

    def is_change(self, t: Term, i: int) -> bool:
        """The log of term t has a configuration at place i."""
        return 0 <= i < len(self.log[t]) and self.is_configuration(self.log[t][i].value)

    def members_at(self, t: Term, n: int) -> frozenset[Server]:
        """The configuration at index n of the log of term t."""
        log = self.log[t]
        return self.members_of(log[n - 1].value) if 0 < n <= len(log) else self.founders

    def members_in(self, p: Prefix) -> frozenset[Server]:
        return self.members_at(p.term, p.change)

    def adjacent(self, a: frozenset[Server], b: frozenset[Server]) -> bool:
        return len((a - b) | (b - a)) <= 1

    def contains(self, p: Prefix, n: int, t: Term) -> bool:
        """The prefix has an entry of term t at index n."""
        return n <= p.length and self.holds(self.log[p.term], n, t)

    # ---------------------------------------------------------------------- the tree of logs
    @invariant
    def only_leaders_append(self) -> bool:
        """A term without a leader has an empty log.

        Holds because only leaders append.
        """
        return all(len(self.log[t]) == 0 for t in Term if self.leader[t] is None)

    @invariant
    def log_terms(self) -> bool:
        """The log of a term's leader has no entries of later terms.

        Holds because it starts as a prefix of an earlier leader's log, and gains only entries of
        its own term.
        """
        return all(self.log[t][i].term <= t for t in Term for i in range(len(self.log[t])))

    @invariant
    def logs_backed(self) -> bool:
        """A log with an entry of term u equals the log of term u up to that entry.

        Holds because a term's log is empty until its leader is elected (`only_leaders_append`). It
        then starts as a prefix of an earlier log, and gains only entries of its own term.
        """
        return all(
            self.same(self.log[t], self.log[self.log[t][i].term], j)
            for t in Term
            for i in range(len(self.log[t]))
            for j in range(i + 1)
        )

    @invariant
    def logs_match(self) -> bool:
        """If the logs of two leaders have entries of the same term at one index, they are equal up
        to that index (Log Matching).

        Holds because up to that index, both equal the log of the leader that created the entry
        (`logs_backed`).
        """
        return all(
            self.log[t][j] == self.log[u][j]
            for t in Term
            for u in Term
            for i in range(len(self.log[t]))
            if self.holds(self.log[u], i + 1, self.log[t][i].term)
            for j in range(i + 1)
        )

    @invariant
    def logs_sorted(self) -> bool:
        """Along a log, terms do not decrease.

        Holds because the entries before an entry of term t are in the log of t's leader, which has
        no entry of a later term. This uses `logs_backed` and `log_terms`.
        """
        return all(
            self.log[t][j].term <= self.log[t][i].term
            for t in Term
            for i in range(len(self.log[t]))
            for j in range(i)
        )

    @invariant
    def indices_in_logs(self) -> bool:
        """No server has stored more of a leader's log than exists. A leader's commit index is 0, or
        points to an entry of its own term.

        Holds because the guards for storing and committing require this, and logs only grow
        (`only_leaders_append`).
        """
        return all(
            0 <= self.stored[s, t] <= len(self.log[t]) for s in Server for t in Term
        ) and all(self.holds(self.log[t], self.commit[t], t) for t in Term)

    @invariant
    def prefixes_in_logs(self) -> bool:
        """Every recorded prefix lies within its leader's log, and the index of its latest change
        points to a configuration entry, or is 0.

        Holds because this is true when the prefix is recorded, and a leader's log only grows
        afterwards (`leaders_prefix`).
        """
        return all(
            self.leader[p.term] is not None
            and 0 <= p.change <= p.length <= len(self.log[p.term])
            and (p.change == 0 or self.is_change(p.term, p.change - 1))
            for p in self.prefixes
        )

    @invariant
    def prefixes_latest(self) -> bool:
        """A recorded prefix has no configuration entry after the one that it names as its latest
        change.

        Holds because the record is made with the latest configuration entry, and entries that the
        leader appends later lie beyond the prefix. This uses `leaders_prefix` and
        `prefixes_in_logs`.
        """
        return all(
            not self.is_change(p.term, i) for p in self.prefixes for i in range(p.change, p.length)
        )

    @invariant
    def leaders_prefix(self) -> bool:
        """The whole log of each leader is recorded as a prefix.

        Holds because a new prefix is recorded when the leader is elected, and whenever it appends
        an entry.
        """
        return all(self.whole_log(t) in self.prefixes for t in Term if self.leader[t] is not None)

    @invariant
    def leaders_change(self) -> bool:
        """The index that the proof records for a leader's latest change is that of the last
        configuration entry in the leader's log.

        Holds because the leader's whole log is a recorded prefix, and such a prefix names its last
        configuration entry correctly. This uses `leaders_prefix`, `prefixes_in_logs` and
        `prefixes_latest`.
        """
        return all(
            self.latest_change(self.log[t]) == self.change[t]
            and self.configuration(self.log[t]) == self.members_in(self.whole_log(t))
            for t in Term
            if self.leader[t] is not None
        )

    # ----------------------------------------------------------------------------- elections
    @invariant
    def leaders_elected(self) -> bool:
        """Every term with a leader has a recorded election.

        Holds because the step that elects a leader also records the election.
        """
        return all(
            any(k.term == t for k in self.elections) for t in Term if self.leader[t] is not None
        )

    @invariant
    def elections_recorded(self) -> bool:
        """The log with which a leader was elected is a recorded prefix.

        Holds because the step that elects a leader records both the election and the prefix.
        """
        return all(k in self.prefixes for k in self.elections)

    @invariant
    def elections_divide(self) -> bool:
        """The entries with which a leader was elected have earlier terms. All later entries of its
        log have its own term.

        Holds because no entry of that term existed before the election (`log_terms`, `logs_backed`,
        `only_leaders_append`, `elections_recorded`, `prefixes_in_logs`).
        """
        return all(
            self.log[k.term][i].term < k.term
            if i < k.length
            else self.log[k.term][i].term == k.term
            for k in self.elections
            for i in range(len(self.log[k.term]))
        )

    @invariant
    def elected_by_majority(self) -> bool:
        """The voters of a leader are a majority of the configuration of its election.

        Holds because the election's guard requires such a majority, and the entries with which the
        leader was elected never change. This uses `elections_recorded` and `prefixes_in_logs`.
        """
        return all(
            self.majority_of(self.members_in(k), self.voters[k.term]) for k in self.elections
        )

    @invariant
    def voters_joined(self) -> bool:
        """The voters of a leader have joined its term.

        Holds because terms do not decrease.
        """
        return all(
            self.leader[t] is not None and self.term[r] >= t for t in Term for r in self.voters[t]
        )

    @invariant
    def voters_vouch(self) -> bool:
        """A leader's log has each entry that its voters stored in the entry's own, earlier term,
        unless a leader in between lacks it.

        Holds because the election's guard requires this. Afterwards the voters store nothing more
        in earlier terms, and a leader that lacks an entry of an earlier term never gets it. This
        uses `voters_joined`, `indices_in_logs` and `only_leaders_append`.
        """
        return all(self.vouches(r, self.log[u], u) for u in Term for r in self.voters[u])

    # ----------------------------------------------------------------------------- decisions
    @invariant
    def decisions_in_logs(self) -> bool:
        """The entry that a decision commits lies in the decision's prefix, and has the deciding
        leader's own term.

        Holds because Raft's commit rule lets a leader count copies only for an entry of its own
        term. This uses `indices_in_logs`, `leaders_prefix` and `prefixes_in_logs`.
        """
        return all(
            0 < e.index <= self.commit[e.prefix.term]
            and e.prefix in self.prefixes
            and self.contains(e.prefix, e.index, e.prefix.term)
            for e in self.decisions
        )

    @invariant
    def decisions_stored(self) -> bool:
        """The entry of each decision is stored by a quorum of the configuration that the leader
        used for that decision.

        Holds because the leader counted those copies before it committed, and no server's stored
        index falls below a committed entry. This uses `leaders_change`, `decisions_in_logs`,
        `prefixes_in_logs` and `indices_in_logs`.
        """
        return all(
            self.majority_of(
                self.members_in(e.prefix),
                frozenset(r for r in Server if self.stored[r, e.prefix.term] >= e.index),
            )
            for e in self.decisions
        )

    @invariant
    def commits_decided(self) -> bool:
        """If a leader has committed anything, the highest index that it has committed belongs to a
        recorded decision.

        Holds because every step in which a leader commits records a decision.
        """
        return all(
            self.commit[t] == 0
            or any(e.prefix.term == t and e.index == self.commit[t] for e in self.decisions)
            for t in Term
        )

    # ------------------------------------------------------------------ configuration changes
    @invariant
    def changes_in_logs(self) -> bool:
        """The basis of a change is an entry of the leader's own term. It lies before the change,
        and at or after the previous configuration entry.

        Holds because a leader may append a change only after it has committed both the previous
        change and an entry of its own term. This uses `leaders_change`, `leaders_prefix`,
        `prefixes_in_logs`, `indices_in_logs` and `only_leaders_append`.
        """
        return all(
            0 <= g.previous <= g.basis
            and (0 < g.basis < g.index or g.index == g.basis == 0)
            and self.holds(self.log[g.term], g.basis, g.term)
            and self.holds(self.log[g.term], g.index, g.term)
            and (g.previous == 0 or self.is_change(g.term, g.previous - 1))
            for g in self.changes
        )

    @invariant
    def changes_consecutive(self) -> bool:
        """No configuration entry lies between a change and the entry that it records as the
        previous configuration.

        Holds because that entry was the leader's latest configuration when it appended the change.
        This uses `leaders_prefix`, `prefixes_latest`, `changes_in_logs` and `only_leaders_append`.
        """
        return all(
            not self.is_change(g.term, i)
            for g in self.changes
            for i in range(g.previous, g.index - 1)
        )

    @invariant
    def changes_adjacent(self) -> bool:
        """A change adds or removes at most one server.

        Holds because a guard lets the leader append no other configuration. This uses
        `leaders_change`, `indices_in_logs`, `changes_in_logs` and `only_leaders_append`.
        """
        return all(
            self.adjacent(self.members_at(g.term, g.previous), self.members_at(g.term, g.index))
            for g in self.changes
        )

    @invariant
    def changes_decided(self) -> bool:
        """The leader that made a change had committed its basis by an earlier decision.

        Holds because the basis was the leader's commit index and an entry of its own term, which
        only a decision of that leader can commit. This uses `commits_decided`, `decisions_in_logs`
        and `prefixes_in_logs`.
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
    def changes_recorded(self) -> bool:
        """Every configuration entry that a leader has appended is recorded as a change.

        Holds because the step that appends the entry also records it, and a newly elected leader
        has no entries of its own term yet. This uses `logs_backed` and `only_leaders_append`.
        """
        return Change(Term.first(), 0, 0, 0) in self.changes and all(
            any(g.term == t and g.index == i + 1 for g in self.changes)
            for t in Term
            for i in range(len(self.log[t]))
            if self.log[t][i].term == t and self.is_change(t, i)
        )

    # ---------------------------------------------------------- step 1: adjacent configurations
    def ends_with(self, p: Prefix, g: Change) -> bool:
        """Change g is the latest one of the prefix."""
        return p.change == g.index and self.holds(self.log[p.term], g.index, g.term)

    def includes(self, p: Prefix, e: Decision) -> bool:
        return self.contains(p, e.index, e.prefix.term)

    def covers(self, p: Prefix, other: Prefix) -> bool:
        """Prefix p includes the decisions that precede the other."""
        return all(
            self.includes(p, e)
            for e in self.decisions
            if e.prefix.length < other.change
            and self.holds(self.log[other.term], other.change, e.prefix.term)
        )

    def is_same_change(self, t: Term, n: int, u: Term, m: int) -> bool:
        """Index n of the log of term t, and index m of the log of term u, are one entry."""
        return n == m and (n <= 0 or self.same(self.log[t], self.log[u], n - 1))

    @invariant
    def prefixes_have_changes(self) -> bool:
        """The latest configuration entry of every prefix is a recorded change.

        Holds because the entry was copied from the log of the leader that appended it, and was
        recorded at that time. This uses `prefixes_in_logs`, `logs_backed` and `changes_recorded`.
        """
        return all(any(self.ends_with(p, g) for g in self.changes) for p in self.prefixes)

    @invariant
    def prefixes_members(self) -> bool:
        """The latest configuration entry of a prefix equals the entry that the leader which made
        that change appended.

        Holds because both entries have the same index and term, so Log Matching makes them equal.
        This uses `logs_match` and `changes_in_logs`.
        """
        return all(
            self.is_same_change(p.term, p.change, g.term, g.index)
            for p in self.prefixes
            for g in self.changes
            if self.ends_with(p, g)
        )

    @invariant
    def covering_changes_consecutive(self) -> bool:
        """Take two prefixes, each of which contains the basis of the other's latest change. Then
        their latest changes are the same, or one directly follows the other.

        Holds because the prefixes are equal up to the later of the two bases, by Log Matching. If
        one change lies in that common part, it is the last configuration there, so the other change
        equals it or directly follows it. Otherwise both changes have the term of that basis. One
        leader then appended both as its next configuration, so they are the same. This uses
        `logs_match`, `changes_in_logs`, `changes_consecutive`, `prefixes_in_logs`,
        `prefixes_latest` and `logs_sorted`.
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
        return all(
            self.adjacent(self.members_in(p), self.members_in(other))
            for p in self.prefixes
            for other in self.prefixes
            if self.covers(p, other) and self.covers(other, p)
        )

    # --------------------------------------------------------- step 2: what a leader may lack
    def is_complete(self, u: Term) -> bool:
        """The leader of term u, if there is one, has all decisions of earlier terms."""
        return all(
            self.holds(self.log[u], e.index, e.prefix.term)
            for e in self.decisions
            if e.prefix.term < u and self.leader[u] is not None
        )

    def complete_before(self, u: Term) -> bool:
        return all(self.is_complete(w) for w in Term if w < u)

    def lacks(self, k: Prefix, e: Decision) -> bool:
        """The decision is of an earlier term than the election k, and is not in its prefix."""
        return e.prefix.term < k.term and not self.includes(k, e)

    def lacks_none(self, k: Prefix) -> bool:
        return not any(self.lacks(k, e) for e in self.decisions)

    def shortest_lacking(self, k: Prefix) -> int:
        return min((e.prefix.length for e in self.decisions if self.lacks(k, e)), default=0)

    @invariant
    def lacking_covers_election(self) -> bool:
        """If the first incomplete leader lacks a decision, the decision's prefix covers the prefix
        with which that leader was elected.

        Holds because the latest change in the election's prefix has no later term than the
        decision: otherwise that prefix would include the decision (`logs_match`, `logs_backed`). So
        the deciding leader already had every decision that precedes this change (`logs_sorted`,
        `log_terms`, `decisions_in_logs`, `elections_recorded`, `elections_divide`,
        `prefixes_in_logs`).
        """
        return all(
            self.covers(e.prefix, k)
            for k in self.elections
            if self.complete_before(k.term)
            for e in self.decisions
            if self.lacks(k, e)
        )

    @invariant
    def election_covers_lacking(self) -> bool:
        """Suppose that a leader was elected without some earlier decisions, and take one of them
        with the shortest prefix. The log with which the leader was elected covers that prefix.

        Holds because any decision that precedes this prefix has a still shorter one, and so is not
        among the missing decisions. This uses `decisions_in_logs`, `prefixes_in_logs` and
        `log_terms`.
        """
        return all(
            self.lacks_none(k)
            or any(
                self.lacks(k, e)
                and e.prefix.length <= self.shortest_lacking(k)
                and self.covers(k, e.prefix)
                for e in self.decisions
            )
            for k in self.elections
        )

    @invariant
    def lacking_is_adjacent(self) -> bool:
        """If the first incomplete leader lacks any decision, it lacks one whose configuration is
        adjacent to that of its own election.

        Holds because the election's prefix and the shortest prefix of a missing decision cover each
        other, which makes their configurations adjacent. This uses `lacking_covers_election`,
        `election_covers_lacking`, `covering_prefixes_adjacent`, `decisions_in_logs` and
        `elections_recorded`.
        """
        return all(
            self.lacks_none(k)
            or any(
                self.lacks(k, e) and self.adjacent(self.members_in(k), self.members_in(e.prefix))
                for e in self.decisions
            )
            for k in self.elections
            if self.complete_before(k.term)
        )

    # ------------------------------------------------------------ step 3: Leader Completeness
    @invariant
    def voters_lack_too(self) -> bool:
        """If the first incomplete leader lacks a decision, none of its voters has stored that
        decision's entry.

        Holds because a leader must have each entry that a voter has stored, unless a leader in
        between lacks it. Here all earlier leaders are complete. This uses `voters_vouch`,
        `decisions_in_logs` and `elections_divide`.
        """
        return all(
            self.stored[r, e.prefix.term] < e.index
            for k in self.elections
            if self.complete_before(k.term)
            for e in self.decisions
            if self.lacks(k, e)
            for r in self.voters[k.term]
        )

    @invariant
    def elections_lack_none(self) -> bool:
        """If the leaders before it are complete, a leader was elected with all earlier decisions.

        Holds because the leader would otherwise lack a decision of an adjacent configuration. Its
        voters and the servers that stored that decision would be **majorities of adjacent
        configurations**, and so share a server. But none of its voters has stored a decision that
        it lacks. This uses `elected_by_majority`, `decisions_stored`, `lacking_is_adjacent` and
        `voters_lack_too`.
        """
        return all(self.lacks_none(k) for k in self.elections if self.complete_before(k.term))

    @invariant
    def completeness_continues(self) -> bool:
        """If the leaders of all earlier terms are complete, so is the leader of this term.

        Holds because it was then elected with all earlier decisions, and a leader deletes no entry.
        This uses `leaders_elected` and `elections_lack_none`.
        """
        return all(self.is_complete(u) for u in Term if self.complete_before(u))

    @invariant
    def none_first_incomplete(self) -> bool:
        """There is no first term whose leader is not complete.

        Holds because all leaders before such a term would be complete, which makes its own leader
        complete too (`completeness_continues`).
        """
        first = min((u for u in Term if not self.is_complete(u)), default=Term.first())
        return self.is_complete(first)

    @invariant
    def leaders_complete(self) -> bool:
        """Every leader's log has the entries of all decisions of earlier terms.

        Holds because if any leader were incomplete there would be a first one, and there is none
        (`none_first_incomplete`).
        """
        return all(self.is_complete(u) for u in Term)


PROOFS = [
    Proof(
        name="any size",
        protocol=AbstractRaftProof,
        of=AbstractRaft,
        quorums_intersect=False,
        lemmas={
            "leader_completeness": (
                "commits_decided",
                "indices_in_logs",
                "leaders_complete",
                "logs_match",
            ),
            "commits_agree": ("leader_completeness", "indices_in_logs", "only_leaders_append"),
            "commits_stay": ("indices_in_logs", "only_leaders_append"),
            "any state/covering_changes_consecutive": (),
            "any state/covering_prefixes_adjacent": (),
            "any state/lacking_is_adjacent": (),
            "any state/elections_lack_none": (),
        },
        instances=[
            Model(
                name="2 servers, 3 terms, log 2, 1 change",
                protocol=AbstractRaftProof,
                sizes={Server: 2, Term: 3, Value: 2},
                constants={"max_log": 2, "founders": {1, 2}, "members": {(2, 2)}},
                quorums={Quorum: any_set},
                assume=False,
                slow=True,
            ),
        ],
        slow=True,
    ),
]
