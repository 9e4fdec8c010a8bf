# One file however long: the lemmas rest on each other, and are read as one argument.
"""Why Raft is safe with changes of membership: two logs that matter have adjacent configurations.

**Claim** Figure 3 of the Raft paper for :mod:`ballotproof.spec.raft.membership_single`, for any
number of servers, terms, entries and configuration changes, with restarts, and with messages that
are lost, repeated or reordered. The proof does not assume that quorums intersect. It uses one fact
about counting: majorities of two *adjacent* configurations, which differ in at most one server,
intersect.

**The argument** extends that of :mod:`ballotproof.proofs.raft.history`. What that proof says about
votes, logs and messages is inherited. The lemmas that speak of quorums are replaced.

The logs of all leaders form a tree, and every log is a `Prefix` of one of them. The ghosts record
the prefix with which each candidate stood (`Candidacy`), the prefix by whose configuration each
commit was counted (`Decision`), and the commit that allowed each configuration entry (`Change`).
The lemmas about these records are local, and are proved by induction over the steps. The rest
follows from them in any single state:

1. A decision *precedes* a prefix if the leader who made the prefix's latest change had made the
   decision before. If each of two prefixes contains the decisions that precede the other, their
   configurations are adjacent (`covering_prefixes_adjacent`). This is where all three conditions
   of a change are needed.
2. Let the leaders before term u be complete, and let a candidate of u lack some earlier decision.
   Take the one with the shortest prefix. By (1), its configuration is adjacent to the candidate's
   (`lacking_is_adjacent`).
3. If the candidate was elected, one of its voters has therefore stored that decision. The voter
   still had it, since no earlier leader lacks it, so the candidate had it too (`choosable_led`).
   So there is no first leader that lacks a decision: Leader Completeness (`leaders_complete`).
4. In the same way, any candidate with a majority is complete (`majority_is_complete`). By (1), two
   such candidates of one term have adjacent configurations, and so a common voter: Election Safety
   (`winners_first`).

**Not proved** `committed_at_quorum`, on which nothing here depends.

**Source** Ours. D. Ongaro, "bug in single-server membership changes" (raft-dev mailing list, 10
July 2015) sketches why the corrected rule is safe.
"""

from __future__ import annotations

from ...spec.lang import Map, Model, Proof, Set, action, any_set, fill, invariant, record
from ...spec.lang.proof import properties_except
from ...spec.raft.election import Quorum, Role, Server, Term
from ...spec.raft.membership_single import SingleServerChangeWithHistory
from ...spec.raft.replication import Log, RequestVote, Value
from . import history
from .history import RaftHistoryProof


@record
class Prefix:
    """The first ``length`` entries of the log of the leader of ``term``. The latest configuration
    among them is at the index ``change``, which is 0 for that of the founders."""

    term: Term
    length: int
    change: int


@record
class Candidacy:
    """This server stood for election in this term, with this log."""

    server: Server
    term: Term
    prefix: Prefix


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


@record
class Missed:
    """Some leader after ``term``, up to the term ``until``, lacks the entry that the leader of
    ``term`` has at this place. Places count from 0."""

    term: Term
    place: int
    until: Term


class MembershipProof(RaftHistoryProof, SingleServerChangeWithHistory):
    """Raft with changes of membership, and a memory of the configuration of each election and each
    commit."""

    prefixes: Set[Prefix]  # the logs that candidates and leaders have had
    candidacies: Set[Candidacy]
    decisions: Set[Decision]
    changes: Set[Change]  # the founders count as a change at index 0
    missed: Set[Missed]
    electors: Map[Term, frozenset[Server]]  # whose votes the leader had when it was elected
    leader_change: Map[Term, int]  # the index of the latest configuration in the leader's log

    def init(self) -> None:
        super().init()
        self.prefixes = Set()
        self.candidacies = Set()
        self.decisions = Set()
        self.changes = Set()
        self.changes.add(Change(Term.first(), 0, 0, 0))
        self.missed = Set()
        self.electors = fill(Term, frozenset[Server]())
        self.leader_change = fill(Term, 0)

    # -------------------------------------------------------------------------------- ghosts
    @action
    def timeout(self, s: Server, t: Term) -> None:
        super().timeout(s, t)
        self.record_candidacy(s, t)

    def record_candidacy(self, s: Server, t: Term) -> None:
        log = self.log[s]
        prefix = Prefix(self.term_at(log, len(log)), len(log), self.latest_change(log))
        self.prefixes.add(prefix)
        self.candidacies.add(Candidacy(s, t, prefix))

    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        super().become_leader(s, q)
        self.electors[self.term[s]] = self.votes[s]
        self.leader_change[self.term[s]] = self.latest_change(self.log[s])
        self.prefixes.add(self.whole_log(self.term[s]))
        for t in Term:
            for i in range(len(self.leader_log[t])):
                for u in Term:
                    if t < self.term[s] <= u and not self.holds(self.log[s], i + 1, t):
                        self.missed.add(Missed(t, i, u))

    @action
    def client_request(self, s: Server, v: Value) -> None:
        super().client_request(s, v)
        t, n = self.term[s], len(self.log[s])
        if self.is_configuration(v):
            self.changes.add(Change(t, n, self.commit[s], self.leader_change[t]))
            self.leader_change[t] = n
        self.prefixes.add(self.whole_log(t))
        for u in Term:
            if any(t < w <= u and self.leader_of[w] is not None for w in Term):
                self.missed.add(Missed(t, n - 1, u))

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        super().advance_commit(s, q, n)
        self.decisions.add(Decision(self.whole_log(self.term[s]), n))

    # ---------------------------------------------------------------------------- vocabulary
    def whole_log(self, t: Term) -> Prefix:
        """The log of the leader of term t, as far as it has got."""
        return Prefix(t, len(self.leader_log[t]), self.leader_change[t])

    def is_change(self, t: Term, i: int) -> bool:
        """The leader of term t has a configuration at place i."""
        log = self.leader_log[t]
        return 0 <= i < len(log) and self.is_configuration(log[i].value)

    def members_at(self, t: Term, n: int) -> frozenset[Server]:
        """The configuration at index n of the log of the leader of term t."""
        log = self.leader_log[t]
        return self.members_of(log[n - 1].value) if 0 < n <= len(log) else self.founders

    def members_in(self, p: Prefix) -> frozenset[Server]:
        return self.members_at(p.term, p.change)

    def adjacent(self, a: frozenset[Server], b: frozenset[Server]) -> bool:
        """The two configurations differ in at most one server."""
        return len((a - b) | (b - a)) <= 1

    def contains(self, p: Prefix, n: int, t: Term) -> bool:
        """The prefix has an entry of term t at index n."""
        return n <= p.length and self.holds(self.leader_log[p.term], n, t)

    def has_won(self, k: Candidacy) -> bool:
        return self.leader_of[k.term] == k.server

    # ---------------------------------------------------------------------- the tree of logs
    @invariant
    def leader_logs_match(self) -> bool:
        """Logs of leaders with entries of one term at one place are equal up to there.

        Holds because it follows in any state: both are the log of that term (`leader_log_backed`).
        """
        return all(
            self.leader_log[t][j] == self.leader_log[u][j]
            for t in Term
            for u in Term
            for i in range(len(self.leader_log[t]))
            if self.holds(self.leader_log[u], i + 1, self.leader_log[t][i].term)
            for j in range(i + 1)
        )

    @invariant
    def leader_logs_sorted(self) -> bool:
        """Along the log of a leader, terms do not decrease.

        Holds because it follows in any state (`leader_log_backed`, `leader_log_terms`).
        """
        return all(
            self.leader_log[t][j].term <= self.leader_log[t][i].term
            for t in Term
            for i in range(len(self.leader_log[t]))
            for j in range(i)
        )

    @invariant
    def prefixes_in_logs(self) -> bool:
        """A prefix lies within the leader's log, and its change is a configuration.

        Holds because every log is part of a leader's (`log_backed`, `leaders_prefix`), and the
        logs of leaders only grow.
        """
        return all(
            0 <= p.change <= p.length <= len(self.leader_log[p.term])
            and (p.change == 0 or self.is_change(p.term, p.change - 1))
            for p in self.prefixes
        )

    @invariant
    def prefixes_latest(self) -> bool:
        """A prefix has no configuration after its change.

        Holds because that is how it is recorded (`log_backed`, `leaders_prefix`), and what a leader
        appends lies behind it (`prefixes_in_logs`).
        """
        return all(
            not self.is_change(p.term, i) for p in self.prefixes for i in range(p.change, p.length)
        )

    @invariant
    def leaders_prefix(self) -> bool:
        """The whole log of each leader is recorded as a prefix.

        Holds because it is recorded whenever it changes (`leaders_elected`).
        """
        return all(
            self.whole_log(t) in self.prefixes for t in Term if self.leader_of[t] is not None
        )

    @invariant
    def leaders_change(self) -> bool:
        """A leader goes by the latest configuration of its recorded log.

        Holds because it follows in any state (`leaders_elected`, `leaders_prefix`,
        `prefixes_in_logs`, `prefixes_latest`, `leaders_log`, `leaders_log_length`).
        """
        return all(
            self.latest_change(self.log[s]) == self.leader_change[self.term[s]]
            for s in Server
            if self.role[s] == Role.LEADER
        )

    @invariant
    def leaders_configuration(self) -> bool:
        """The same, for the members of that configuration.

        Holds because it follows in any state (`leaders_change`, `leaders_log`,
        `leaders_log_length`).
        """
        return all(
            self.configuration(self.log[s]) == self.members_in(self.whole_log(self.term[s]))
            for s in Server
            if self.role[s] == Role.LEADER
        )

    # --------------------------------------------------------------------------- candidacies
    @invariant
    def candidacies_recorded(self) -> bool:
        """A candidacy names the last entry of the candidate's log.

        Holds because both are recorded when it stands, which it does once in a term, and only above
        the terms of its entries (`terms_along_log`).
        """
        return all(
            k.prefix in self.prefixes
            and k.prefix.term < k.term <= self.term[k.server]
            and k.prefix.length == len(self.candidate_log[k.server, k.term])
            and k.prefix.term == self.term_at(self.candidate_log[k.server, k.term], k.prefix.length)
            for k in self.candidacies
        )

    @invariant
    def candidacies_logs(self) -> bool:
        """The prefix of a candidacy is the candidate's log.

        Holds because it follows in any state (`candidacies_recorded`, `candidate_log_backed`).
        """
        return all(
            self.same(self.candidate_log[k.server, k.term], self.leader_log[k.prefix.term], i)
            for k in self.candidacies
            for i in range(k.prefix.length)
        )

    @invariant
    def candidate_log_terms(self) -> bool:
        """A candidate has no entries of later terms.

        Holds because no server has (`terms_along_log`).
        """
        return all(
            self.candidate_log[s, t][i].term <= t
            for s in Server
            for t in Term
            for i in range(len(self.candidate_log[s, t]))
        )

    @invariant
    def candidates_stood(self) -> bool:
        """Every candidate has a candidacy.

        Holds because it is recorded when the server stands.
        """
        return all(
            any(k.server == s and k.term == self.term[s] for k in self.candidacies)
            for s in Server
            if self.role[s] == Role.CANDIDATE
        )

    @invariant
    def candidates_change(self) -> bool:
        """A candidate goes by the latest configuration of its candidacy.

        Holds because it follows in any state (`candidacies_recorded`, `candidacies_logs`,
        `candidates_log`, `candidates_log_length`, `prefixes_in_logs`, `prefixes_latest`).
        """
        return all(
            self.latest_change(self.log[k.server]) == k.prefix.change
            for k in self.candidacies
            if self.role[k.server] == Role.CANDIDATE and self.term[k.server] == k.term
        )

    @invariant
    def candidates_configuration(self) -> bool:
        """The same, for the members of that configuration.

        Holds because it follows in any state (`candidates_change`, `candidacies_recorded`,
        `candidacies_logs`, `candidates_log`, `candidates_log_length`, `prefixes_in_logs`).
        """
        return all(
            self.configuration(self.log[k.server]) == self.members_in(k.prefix)
            for k in self.candidacies
            if self.role[k.server] == Role.CANDIDATE and self.term[k.server] == k.term
        )

    # ----------------------------------------------------------------------------- elections
    @invariant
    def leaders_reached(self) -> bool:
        """Who was elected in a term has reached it.

        Holds because terms do not decrease.
        """
        return all(self.reached(self.leader_of[t], t) for t in Term)

    @invariant
    def leaders_stood(self) -> bool:
        """Every leader has a candidacy.

        Holds because it was a candidate (`candidates_stood`).
        """
        return all(
            any(k.term == t and self.is_unrivalled(k) for k in self.candidacies)
            for t in Term
            if self.leader_of[t] is not None
        )

    def is_unrivalled(self, k: Candidacy) -> bool:
        """No other server was elected in the term. The solver finds k more easily by this than by
        the equation of `has_won`."""
        return self.leader_of[k.term] is None or self.has_won(k)

    @invariant
    def electors_voted(self) -> bool:
        """The electors of a term have voted for its leader.

        Holds because it counted their votes (`votes_counted`), and no vote changes
        (`no_votes_ahead`, `votes_remembered`).
        """
        return all(
            self.leader_of[t] is not None and self.vote_in[r, t] == self.leader_of[t]
            for t in Term
            for r in self.electors[t]
        )

    @invariant
    def elected_by_quorum(self) -> bool:
        """The electors of a leader are a majority of the configuration with which it stood.

        Holds because it counted by that configuration (`candidates_configuration`), and nobody
        stands in a term that it has won (`leaders_reached`).
        """
        return all(
            self.majority_of(self.members_in(k.prefix), self.electors[k.term])
            for k in self.candidacies
            if self.has_won(k)
        )

    @invariant
    def winners_keep_log(self) -> bool:
        """The log of a leader begins with the prefix with which it stood.

        Holds because it had that log when it was elected (`candidacies_logs`,
        `candidacies_recorded`, `candidates_log`, `candidates_log_length`, `leaders_reached`).
        """
        return all(
            self.same(self.leader_log[k.prefix.term], self.leader_log[k.term], i)
            for k in self.candidacies
            if self.has_won(k)
            for i in range(k.prefix.length)
        )

    @invariant
    def winners_append_own(self) -> bool:
        """The rest of its log is of its own term.

        Holds because it appends no other entries (`candidacies_recorded`, `candidates_log_length`,
        `leaders_reached`).
        """
        return all(
            i < k.prefix.length or self.leader_log[k.term][i].term == k.term
            for k in self.candidacies
            if self.has_won(k)
            for i in range(len(self.leader_log[k.term]))
        )

    # ----------------------------------------------------------------------------- decisions
    @invariant
    def decisions_in_logs(self) -> bool:
        """A decision is for an entry of the leader's own term.

        Holds because the leader commits no other by counting (`leaders_log`, `leaders_log_length`,
        `commit_not_negative`).
        """
        return all(
            0 < e.index <= self.decided[e.prefix.term]
            and e.prefix.length <= len(self.leader_log[e.prefix.term])
            and self.contains(e.prefix, e.index, e.prefix.term)
            for e in self.decisions
        )

    @invariant
    def decisions_recorded(self) -> bool:
        """The log of a decision is recorded as a prefix.

        Holds because it is a leader's whole log (`leaders_prefix`, `leaders_elected`).
        """
        return all(e.prefix in self.prefixes for e in self.decisions)

    @invariant
    def decisions_stored(self) -> bool:
        """A majority of the configuration of a decision has stored its entry.

        Holds because the leader has counted them (`leaders_configuration`, `match_stored`,
        `leaders_store`), and what is stored does not become less.
        """
        return all(
            self.majority_of(
                self.members_in(e.prefix),
                frozenset(r for r in Server if self.stored[r, e.prefix.term] >= e.index),
            )
            for e in self.decisions
        )

    @invariant
    def decided_by_quorum(self) -> bool:
        """What a leader has committed ends with a decision.

        Holds because it records each one.
        """
        return all(
            self.decided[t] == 0
            or any(e.prefix.term == t and e.index == self.decided[t] for e in self.decisions)
            for t in Term
        )

    @invariant
    def decided_in_log(self) -> bool:
        """What a leader has committed is in its log, and ends with an entry of its term.

        Holds because it follows in any state (`decided_by_quorum`, `decisions_in_logs`).
        """
        return all(
            self.decided[t] >= 0 and self.holds(self.leader_log[t], self.decided[t], t)
            for t in Term
        )

    @invariant
    def leaders_commit(self) -> bool:
        """A leader's commit index is its latest decision, once it is at an entry of its term.

        Holds because a new leader has no such entry (`log_backed`, `winners_first`,
        `only_leaders_append`, `commit_in_log`, `commit_not_negative`), and only it decides in its
        term (`leaders_elected`).
        """
        return all(
            self.decided[self.term[s]] <= self.commit[s]
            and (
                self.commit[s] == self.decided[self.term[s]]
                or not self.holds(self.log[s], self.commit[s], self.term[s])
            )
            for s in Server
            if self.role[s] == Role.LEADER
        )

    # ------------------------------------------------------------------ configuration changes
    @invariant
    def changes_in_logs(self) -> bool:
        """A change comes after a committed entry of its term, and that after the previous change.

        Holds because those are two of the conditions of a change (`leaders_change`,
        `leaders_log`, `leaders_log_length`, `commit_in_log`).
        """
        return all(
            0 <= g.previous <= g.basis
            and (0 < g.basis < g.index or g.index == g.basis == 0)
            and self.holds(self.leader_log[g.term], g.basis, g.term)
            and self.holds(self.leader_log[g.term], g.index, g.term)
            and (g.previous == 0 or self.is_change(g.term, g.previous - 1))
            for g in self.changes
        )

    @invariant
    def changes_consecutive(self) -> bool:
        """There is no configuration between a change and the previous one.

        Holds because the previous one was the latest (`leaders_elected`, `leaders_prefix`,
        `prefixes_latest`, `changes_in_logs`).
        """
        return all(
            not self.is_change(g.term, i)
            for g in self.changes
            for i in range(g.previous, g.index - 1)
        )

    @invariant
    def changes_adjacent(self) -> bool:
        """A change adds or removes one server.

        Holds because that is the third condition (`leaders_configuration`, `changes_in_logs`).
        """
        return all(
            self.adjacent(self.members_at(g.term, g.previous), self.members_at(g.term, g.index))
            for g in self.changes
        )

    @invariant
    def changes_decided(self) -> bool:
        """The basis of a change is a decision that its leader made before.

        Holds because its commit index was at an entry of its term (`leaders_commit`,
        `decided_by_quorum`, `decisions_in_logs`, `leaders_log_length`, `commit_in_log`).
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
        """Every configuration that a leader has appended is a change.

        Holds because it is recorded then, and a new leader has no entries of its term
        (`log_backed`, `winners_first`, `only_leaders_append`).
        """
        return Change(Term.first(), 0, 0, 0) in self.changes and all(
            any(g.term == t and g.index == i + 1 for g in self.changes)
            for t in Term
            for i in range(len(self.leader_log[t]))
            if self.leader_log[t][i].term == t and self.is_change(t, i)
        )

    @invariant
    def own_changes_committed(self) -> bool:
        """Before a change of a leader, all configurations are committed.

        Holds because it follows in any state (`changes_recorded`, `changes_in_logs`,
        `changes_consecutive`, `changes_decided`, `decisions_in_logs`).
        """
        return all(
            j < self.decided[t]
            for t in Term
            for i in range(len(self.leader_log[t]))
            if self.leader_log[t][i].term == t and self.is_change(t, i)
            for j in range(i)
            if self.is_change(t, j)
        )

    # ------------------------------------------------------------------ what a voter vouches for
    def choosable(self, t: Term, n: int) -> bool:
        """The entry at index n of the log of the leader of t is of term t, so that it may be
        committed by counting."""
        return n <= len(self.leader_log[t]) and self.leader_log[t][n - 1].term == t

    @invariant
    def missed_stays(self) -> bool:
        """What is missed up to one term is missed up to all later ones.

        Holds because it is recorded for all of them.
        """
        return all(
            Missed(x.term, x.place, u) in self.missed
            for x in self.missed
            for u in Term
            if x.until <= u
        )

    @invariant
    def missed_by_leader(self) -> bool:
        """What is recorded as missed is missed by some leader.

        Holds because later leaders have no entry that is appended after their election
        (`leader_log_backed`), and append only entries of their own terms.
        """
        return all(
            any(
                x.term < u <= x.until
                and self.leader_of[u] is not None
                and not self.holds(self.leader_log[u], x.place + 1, x.term)
                for u in Term
            )
            for x in self.missed
        )

    @invariant
    def unmissed_led(self) -> bool:
        """A later leader has every entry that is not recorded as missed.

        Holds because the record is made at its election, or when the entry is appended; a new
        leader has no entries of its term (`log_backed`, `winners_first`, `only_leaders_append`).
        """
        return all(
            self.holds(self.leader_log[u], n, t)
            for t in Term
            for u in Term
            if t < u and self.leader_of[u] is not None
            for n in range(1, len(self.leader_log[t]) + 1)
            if self.choosable(t, n) and Missed(t, n - 1, u) not in self.missed
        )

    @invariant
    def missed_earlier(self) -> bool:
        """What is missed up to a term without a leader is missed up to an earlier term.

        Holds because it follows in any state (`missed_by_leader`, `unmissed_led`).
        """
        return all(
            any(Missed(x.term, x.place, w) in self.missed for w in Term if w < x.until)
            for x in self.missed
            if self.leader_of[x.until] is None
            if x.place >= 0 and self.choosable(x.term, x.place + 1)
        )

    @invariant
    def later_logs_have(self) -> bool:
        """A candidate whose log ends in a later term has every entry that is not missed.

        Holds because it follows in any state: its log is that of a leader who has the entry
        (`candidate_log_backed`, `candidate_log_terms`, `only_leaders_append`, `missed_stays`,
        `unmissed_led`), before those of its own term (`leader_logs_sorted`).
        """
        return all(
            self.holds(self.candidate_log[c, u], n, t)
            for c in Server
            for u in Term
            for t in Term
            if t < self.term_at(self.candidate_log[c, u], len(self.candidate_log[c, u]))
            for n in range(1, len(self.leader_log[t]) + 1)
            if self.choosable(t, n) and Missed(t, n - 1, u) not in self.missed
        )

    @invariant
    def longer_logs_have(self) -> bool:
        """A candidate whose log ends in the same term as a server's, and is no shorter, has all of
        that log.

        Holds because it follows in any state (`log_backed`, `candidate_log_backed`).
        """
        return all(
            self.same(self.log[m.dest], self.candidate_log[m.source, m.term], i)
            for m in self.network.of(RequestVote)
            if self.ends_no_earlier(self.candidate_log[m.source, m.term], self.log[m.dest])
            for i in range(len(self.log[m.dest]))
        )

    def ends_no_earlier(self, log: Log, other: Log) -> bool:
        last = self.term_at(other, len(other))
        return len(log) >= len(other) and self.term_at(log, len(log)) == last

    @invariant
    def logs_end_latest(self) -> bool:
        """The last entry of a log has its highest term.

        Holds because it follows in any state (`log_backed`, `leader_log_terms`).
        """
        return all(
            self.log[s][i].term <= self.term_at(self.log[s], len(self.log[s]))
            for s in Server
            for i in range(len(self.log[s]))
        )

    @invariant
    def up_to_date_has(self) -> bool:
        """A candidate that passes a server's comparison of logs has the server's entries, unless a
        leader up to its term misses them.

        Holds because it follows in any state (`requests_truthful`, `logs_end_latest`,
        `later_logs_have`, `longer_logs_have`).
        """
        return all(
            self.holds(self.candidate_log[m.source, m.term], i + 1, self.log[m.dest][i].term)
            or Missed(self.log[m.dest][i].term, i, m.term) in self.missed
            for m in self.network.of(RequestVote)
            if self.up_to_date(m, self.log[m.dest])
            for i in range(len(self.log[m.dest]))
            if self.choosable(self.log[m.dest][i].term, i + 1)
        )

    @invariant
    def choosable_kept(self) -> bool:
        """Who has stored an entry has it still, unless a leader up to its term misses it.

        Holds because a server gives up an entry only if a leader sends another for its place
        (`unmissed_led`, `missed_stays`).
        """
        return all(
            self.holds(self.log[s], n, t)
            for s in Server
            for t in Term
            for n in range(1, self.stored[s, t] + 1)
            if self.choosable(t, n) and Missed(t, n - 1, self.term[s]) not in self.missed
        )

    @invariant
    def choosable_voted(self) -> bool:
        """A candidate has what one of its voters has stored in an earlier term, unless a leader up
        to the candidate's term misses it.

        Holds because the voter has it (`choosable_kept`, `missed_stays`), and has compared the logs
        (5.4.1). Who stores something later has not voted yet (`no_votes_ahead`), and nobody stands
        where it has a vote already (`votes_for_candidates`).
        """
        return all(
            self.holds(self.candidate_log[c, u], n, t)
            for s in Server
            for t in Term
            for u in Term
            if t < u
            for c in Server
            if self.vote_in[s, u] == c
            for n in range(1, self.stored[s, t] + 1)
            if self.choosable(t, n) and Missed(t, n - 1, u) not in self.missed
        )

    @invariant
    def choosable_led(self) -> bool:
        """A leader has what one of its electors has stored in an earlier term, unless an *earlier*
        leader misses it.

        Holds because its term had no leader when they voted (`choosable_voted`, `missed_earlier`),
        and they store nothing in earlier terms afterwards (`electors_voted`, `no_votes_ahead`).
        """
        return all(
            self.holds(self.leader_log[u], n, t)
            or any(Missed(t, n - 1, w) in self.missed for w in Term if w < u)
            for u in Term
            for s in self.electors[u]
            for t in Term
            if t < u
            for n in range(1, self.stored[s, t] + 1)
            if self.choosable(t, n)
        )

    # ---------------------------------------------------------- step 1: adjacent configurations
    def ends_with(self, p: Prefix, g: Change) -> bool:
        """Change g is the latest one of the prefix."""
        return p.change == g.index and self.holds(self.leader_log[p.term], g.index, g.term)

    def precedes(self, e: Decision, p: Prefix) -> bool:
        """The leader who made the latest change of the prefix had made this decision before."""
        log = self.leader_log[p.term]
        return e.prefix.length < p.change and self.holds(log, p.change, e.prefix.term)

    def includes(self, p: Prefix, e: Decision) -> bool:
        return self.contains(p, e.index, e.prefix.term)

    def covers(self, p: Prefix, other: Prefix) -> bool:
        """Prefix p includes the decisions that precede the other."""
        return all(self.includes(p, e) for e in self.decisions if self.precedes(e, other))

    def is_same_change(self, t: Term, n: int, u: Term, m: int) -> bool:
        """Index n of the log of term t, and index m of the log of term u, are one entry."""
        return n == m and (n == 0 or self.same(self.leader_log[t], self.leader_log[u], n - 1))

    @invariant
    def prefixes_have_changes(self) -> bool:
        """The latest change of a prefix is recorded.

        Holds because it follows in any state (`prefixes_in_logs`, `leader_log_backed`,
        `changes_recorded`).
        """
        return all(any(self.ends_with(p, g) for g in self.changes) for p in self.prefixes)

    @invariant
    def covering_changes_consecutive(self) -> bool:
        """If two prefixes contain each other's basis, they end with the same change, or one with
        the change that is previous to the other's.

        Holds because it follows in any state. Both agree up to the later basis
        (`leader_logs_match`, `changes_in_logs`). If one change is before that, it is the other's
        previous one or the same (`changes_consecutive`, `prefixes_in_logs`, `prefixes_latest`).
        Otherwise both changes are of the term of that basis (`leader_logs_sorted`), and so are the
        same.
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
    def prefixes_members(self) -> bool:
        """A prefix has the configuration of its latest change.

        Holds because it follows in any state (`leader_logs_match`, `changes_in_logs`).
        """
        return all(
            self.is_same_change(p.term, p.change, g.term, g.index)
            for p in self.prefixes
            for g in self.changes
            if self.ends_with(p, g)
        )

    @invariant
    def covering_prefixes_adjacent(self) -> bool:
        """Prefixes that cover each other have adjacent configurations.

        Holds because it follows in any state (`prefixes_have_changes`, `changes_decided`,
        `changes_in_logs`, `prefixes_in_logs`, `covering_changes_consecutive`, `prefixes_members`,
        `changes_adjacent`).
        """
        return all(
            self.adjacent(self.members_in(p), self.members_in(other))
            for p in self.prefixes
            for other in self.prefixes
            if self.covers(p, other) and self.covers(other, p)
        )

    # ------------------------------------------------------ step 2: what a candidate may lack
    def is_complete(self, u: Term) -> bool:
        """The leader of term u, if there is one, has all decisions of earlier terms."""
        return all(
            self.holds(self.leader_log[u], e.index, e.prefix.term)
            for e in self.decisions
            if e.prefix.term < u and self.leader_of[u] is not None
        )

    def complete_before(self, u: Term) -> bool:
        return all(self.is_complete(w) for w in Term if w < u)

    def lacks(self, k: Candidacy, e: Decision) -> bool:
        """The decision is of an earlier term, and the candidate does not have it."""
        return e.prefix.term < k.term and not self.includes(k.prefix, e)

    def lacks_none(self, k: Candidacy) -> bool:
        return not any(self.lacks(k, e) for e in self.decisions)

    def shortest_lacking(self, k: Candidacy) -> int:
        return min((e.prefix.length for e in self.decisions if self.lacks(k, e)), default=0)

    @invariant
    def lacking_covers_candidate(self) -> bool:
        """A decision that a candidate lacks covers the candidate's log.

        Holds because it follows in any state. The candidate's latest change is not of a later term
        than the decision, or it would come with it (`leader_logs_match`, `leader_log_backed`). So
        the deciding leader has what precedes that change, before its decision
        (`leader_logs_sorted`, `leader_log_terms`, `decisions_in_logs`, `only_leaders_append`,
        `candidacies_recorded`, `prefixes_in_logs`).
        """
        return all(
            self.covers(e.prefix, k.prefix)
            for k in self.candidacies
            if self.complete_before(k.term)
            for e in self.decisions
            if self.lacks(k, e)
        )

    @invariant
    def candidate_covers_lacking(self) -> bool:
        """Of the decisions that a candidate lacks, it covers one with the shortest log.

        Holds because it follows in any state: what precedes that one has a shorter log
        (`decisions_recorded`, `decisions_in_logs`, `prefixes_in_logs`, `leader_log_terms`).
        """
        return all(
            self.lacks_none(k)
            or any(
                self.lacks(k, e)
                and e.prefix.length <= self.shortest_lacking(k)
                and self.covers(k.prefix, e.prefix)
                for e in self.decisions
            )
            for k in self.candidacies
        )

    @invariant
    def lacking_is_adjacent(self) -> bool:
        """If a candidate lacks a decision, it lacks one of an adjacent configuration.

        Holds because it follows in any state (`lacking_covers_candidate`,
        `candidate_covers_lacking`, `covering_prefixes_adjacent`, `decisions_recorded`,
        `candidacies_recorded`).
        """
        return all(
            self.lacks_none(k)
            or any(
                self.lacks(k, e)
                and self.adjacent(self.members_in(k.prefix), self.members_in(e.prefix))
                for e in self.decisions
            )
            for k in self.candidacies
            if self.complete_before(k.term)
        )

    # ------------------------------------------------------------ step 3: Leader Completeness
    @invariant
    def electors_vouch(self) -> bool:
        """A leader stood with every earlier decision that one of its electors has stored.

        Holds because it follows in any state: no earlier leader misses it (`choosable_led`,
        `missed_by_leader`, `decisions_in_logs`, `winners_keep_log`, `winners_append_own`).
        """
        return all(
            self.stored[r, e.prefix.term] < e.index
            for k in self.candidacies
            if self.has_won(k) and self.complete_before(k.term)
            for e in self.decisions
            if self.lacks(k, e)
            for r in self.electors[k.term]
        )

    @invariant
    def winners_lack_none(self) -> bool:
        """If the leaders before it are complete, a leader stood with all earlier decisions.

        Holds because it follows in any state. Otherwise its electors (`elected_by_quorum`) and
        those who stored a decision that it lacks (`decisions_stored`) are **majorities of adjacent
        configurations** (`lacking_is_adjacent`), and have a server in common (`electors_vouch`).
        """
        return all(
            self.lacks_none(k)
            for k in self.candidacies
            if self.has_won(k) and self.complete_before(k.term)
        )

    @invariant
    def completeness_continues(self) -> bool:
        """If the leaders before a term are complete, so is its own.

        Holds because it follows in any state (`leaders_stood`, `winners_lack_none`,
        `winners_keep_log`, `decisions_in_logs`).
        """
        return all(self.is_complete(u) for u in Term if self.complete_before(u))

    @invariant
    def none_first_incomplete(self) -> bool:
        """There is no first term whose leader is not complete.

        Holds because it follows in any state (`completeness_continues`).
        """
        first = min((u for u in Term if not self.is_complete(u)), default=Term.first())
        return self.is_complete(first)

    @invariant
    def leaders_complete(self) -> bool:
        """Every leader has all decisions of earlier terms.

        Holds because it follows in any state (`none_first_incomplete`).
        """
        return all(self.is_complete(u) for u in Term)

    @invariant
    def later_leaders_complete(self) -> bool:
        """What the leader of a term has committed, the leaders of later terms have (R4).

        Holds because it follows in any state: they have its last decision (`decided_by_quorum`,
        `decided_in_log`, `leaders_complete`), and so all before it (`leader_logs_match`).
        """
        return super().later_leaders_complete()

    # ---------------------------------------------------------------- step 4: Election Safety
    def has_majority(self, k: Candidacy) -> bool:
        """A majority of its configuration has voted for the candidate."""
        voters = frozenset(r for r in Server if self.vote_in[r, k.term] == k.server)
        return self.majority_of(self.members_in(k.prefix), voters)

    @invariant
    def voters_vouch(self) -> bool:
        """A candidate has every earlier decision that one of its voters has stored.

        Holds because it follows in any state: no leader misses it (`leaders_complete`,
        `missed_by_leader`, `choosable_voted`, `decisions_in_logs`, `candidacies_recorded`,
        `candidacies_logs`).
        """
        return all(
            self.stored[r, e.prefix.term] < e.index
            for k in self.candidacies
            for e in self.decisions
            if self.lacks(k, e)
            for r in Server
            if self.vote_in[r, k.term] == k.server
        )

    @invariant
    def majority_is_complete(self) -> bool:
        """A candidate with a majority has all decisions of earlier terms.

        Holds because it follows in any state, as for leaders (`leaders_complete`,
        `lacking_is_adjacent`, `decisions_stored`, `voters_vouch`).
        """
        return all(self.lacks_none(k) for k in self.candidacies if self.has_majority(k))

    @invariant
    def complete_rivals_adjacent(self) -> bool:
        """Candidates of one term that lack no decision have adjacent configurations.

        Holds because it follows in any state: what precedes either log is of an earlier term
        (`candidacies_recorded`, `leader_log_terms`, `decisions_in_logs`,
        `covering_prefixes_adjacent`).
        """
        return all(
            self.adjacent(self.members_in(k.prefix), self.members_in(rival.prefix))
            for k in self.candidacies
            for rival in self.candidacies
            if k.term == rival.term and self.lacks_none(k) and self.lacks_none(rival)
        )

    @invariant
    def one_majority(self) -> bool:
        """If a term has a leader, no other candidate has a majority in it.

        Holds because it follows in any state. Both are complete (`majority_is_complete`,
        `winners_lack_none`, `leaders_complete`), so they have **majorities of adjacent
        configurations** (`complete_rivals_adjacent`, `elected_by_quorum`), whose common member has
        one vote (`electors_voted`).
        """
        return all(
            k.server == winner.server
            for winner in self.candidacies
            if self.has_won(winner)
            for k in self.candidacies
            if k.term == winner.term and self.has_majority(k)
        )

    @invariant
    def candidates_with_majority(self) -> bool:
        """A candidate that has counted a majority has one.

        Holds because it follows in any state (`votes_counted`, `candidates_configuration`).
        """
        return all(
            self.has_majority(k)
            for k in self.candidacies
            if self.role[k.server] == Role.CANDIDATE and self.term[k.server] == k.term
            if self.quorum_among(k.server, self.votes[k.server])
        )

    @invariant
    def winners_first(self) -> bool:
        """A candidate with the votes of a majority is the first in its term.

        Holds because it follows in any state: a leader there would be the candidate itself
        (`candidates_stood`, `leaders_stood`, `candidates_with_majority`, `one_majority`), but that
        was not elected yet (`candidates_not_elected`).
        """
        return all(
            self.leader_of[self.term[s]] is None
            for s in Server
            if self.role[s] == Role.CANDIDATE and self.quorum_among(s, self.votes[s])
        )


ELECTED = ("winners_first", "only_leaders_append")
"""Why an election changes no entry of the tree: the term had none."""

APPENDED = ("leaders_elected", "leaders_log_length", "leaders_log")
"""Why a client's request changes no entry of the tree: it adds one at the end of a branch."""

SENT = ("appends_consistent", "appends_truthful")

LEMMAS = {
    **history.PROOFS[0].lemmas,
    "one_pending": (
        "own_changes_committed",
        "leaders_commit",
        "leaders_log",
        "leaders_log_length",
        "commit_not_negative",
    ),
    "decided_stays": ("decided_in_log", *ELECTED, *APPENDED),
    "any state/covering_changes_consecutive": (),
    "any state/covering_prefixes_adjacent": (),
    "any state/lacking_is_adjacent": (),
    "any state/winners_lack_none": (),
    "any state/majority_is_complete": (),
    "any state/one_majority": (),
    "one_pending/defined": ("commit_not_negative",),
    "timeout/defined": ("commit_not_negative",),
    "timeout/candidates_not_elected": ("leaders_reached",),
    "handle_request_vote/choosable_voted": (
        "choosable_kept",
        "missed_stays",
        "votes_remembered",
        "up_to_date_has",
    ),
    **{
        f"become_leader/{name}": (*ELECTED, *more)
        for name, more in {
            "applied_is_decided": (),
            "commit_agrees": ("commit_not_negative",),
            "prefixes_in_logs": (),
            "prefixes_latest": ("prefixes_in_logs",),
            "elected_by_quorum": (
                "candidates_configuration",
                "candidacies_recorded",
                "prefixes_in_logs",
            ),
            "winners_keep_log": (
                "candidacies_recorded",
                "candidacies_logs",
                "candidates_log",
                "candidates_log_length",
            ),
            "decisions_in_logs": (),
            "decisions_stored": ("decisions_in_logs",),
            "changes_in_logs": (),
            "changes_consecutive": ("changes_in_logs",),
            "changes_adjacent": ("changes_in_logs",),
            "missed_by_leader": (),
            "choosable_kept": ("stored_in_leader_log",),
            "choosable_voted": ("stored_in_leader_log", "no_votes_ahead"),
            "choosable_led": (
                "stored_in_leader_log",
                "no_votes_ahead",
                "electors_voted",
                "votes_counted",
                "choosable_voted",
                "candidates_log",
                "candidates_log_length",
                "missed_earlier",
            ),
        }.items()
    },
    **{
        f"client_request/{name}": (*APPENDED, *more)
        for name, more in {
            "prefixes_in_logs": ("leaders_prefix",),
            "prefixes_latest": ("leaders_prefix", "prefixes_in_logs"),
            "elected_by_quorum": ("candidacies_recorded", "prefixes_in_logs"),
            "winners_keep_log": (),
            "winners_append_own": (),
            "decisions_stored": ("decisions_recorded", "prefixes_in_logs", "stored_in_leader_log"),
            "changes_consecutive": ("leaders_prefix", "prefixes_latest", "changes_in_logs"),
            "missed_by_leader": ("leader_log_backed",),
            "unmissed_led": (),
            "choosable_kept": ("stored_in_leader_log",),
            "choosable_voted": ("stored_in_leader_log", "no_votes_ahead"),
            "choosable_led": ("stored_in_leader_log", "no_votes_ahead", "electors_voted"),
        }.items()
    },
    "client_request/changes_adjacent": (
        "commit_in_log",
        "leaders_log_length",
        "leaders_log",
        "leaders_change",
        "leaders_configuration",
        "changes_in_logs",
    ),
    "client_request/defined": ("commit_in_log",),
    "client_request/committed_before_change": ("commit_in_log",),
    "advance_commit/decided_by_quorum": (),
    "handle_append_entries/choosable_kept": (
        *SENT,
        "unmissed_led",
        "missed_stays",
        "log_backed",
        "leader_log_backed",
        "nothing_stored_ahead",
        "stored_log'",
    ),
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
