"""The tree of logs: where each election, commit and change of membership took place.

**Theorem** When Raft's membership changes, every leader is elected by a quorum of the latest
configuration in the log with which it stood for election. Every commit is stored by a quorum of the
latest configuration in the committing leader's log.

**Idea** Each leader extends an initial segment of an earlier leader's log, so the logs of all
leaders form a tree. Ghost fields record where in this tree each election, commit and membership
change took place, and the lemmas say that these records are accurate. They hold for single-server
changes and for joint consensus. :mod:`ballotproof.proofs.raft.membership` derives safety from them.

The lemmas about votes, logs and messages are inherited from :mod:`ballotproof.proofs.raft.history`.
Those that assume a fixed set of servers are replaced.

**Definitions**

- A *configuration* is the set of servers whose votes count. It is stored as a log entry.
- A *prefix* is an initial segment of a leader's log. Its configuration is the latest one in it.
- A *candidacy* records that a server stood for election in a term. Its prefix is the server's log
  at that moment.
- An *elector* of a leader is a server whose vote it had counted when it was elected.
- A *decision* is one step in which a leader commits an entry. Its prefix is the leader's log at
  that moment.
- A *change* is a configuration entry that a leader has appended. Its *basis* is the last entry that
  the leader knew to be committed by then.
"""

from __future__ import annotations

from ...spec.lang import Map, Set, action, fill, invariant, record
from ...spec.raft.election import Quorum, Role, Server, Term
from ...spec.raft.membership import ReconfigurableWithHistory
from ...spec.raft.replication import Value
from . import history
from .history import RaftHistoryProof


@record
class Prefix:
    """The first ``length`` entries of the log of the leader of ``term``. The latest configuration
    among them is at the index ``change``, which is 0 for the initial configuration."""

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


class LogTreeProof(RaftHistoryProof, ReconfigurableWithHistory):
    """Raft with changes of membership, and a memory of the configuration of each election and each
    commit."""

    prefixes: Set[Prefix]  # the logs that candidates and leaders have had
    candidacies: Set[Candidacy]  # every election that was started
    decisions: Set[Decision]  # every commit by a leader
    changes: Set[Change]  # every change; the initial configuration counts as one at index 0
    electors: Map[Term, frozenset[Server]]  # whose votes the leader had when it was elected
    leader_change: Map[Term, int]  # the index of the latest configuration in the leader's log

    def init(self) -> None:
        super().init()
        self.prefixes = Set()
        self.candidacies = Set()
        self.decisions = Set()
        self.changes = Set()
        self.changes.add(Change(Term.first(), 0, 0, 0))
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

    @action
    def client_request(self, s: Server, v: Value) -> None:
        super().client_request(s, v)
        t, n = self.term[s], len(self.log[s])
        if self.is_configuration(v):
            self.changes.add(Change(t, n, self.commit[s], self.leader_change[t]))
            self.leader_change[t] = n
        self.prefixes.add(self.whole_log(t))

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

    def is_quorum(self, p: Prefix, servers: frozenset[Server]) -> bool:
        """These servers decide by the configuration of the prefix."""
        return self.majority_of(self.members_in(p), servers)

    def contains(self, p: Prefix, n: int, t: Term) -> bool:
        """The prefix has an entry of term t at index n."""
        return n <= p.length and self.holds(self.leader_log[p.term], n, t)

    def has_won(self, k: Candidacy) -> bool:
        return self.leader_of[k.term] == k.server

    # ---------------------------------------------------------------------- the tree of logs
    @invariant
    def leader_logs_match(self) -> bool:
        """If the logs of two leaders have entries of the same term at one index, they are equal up
        to that index (Log Matching).

        Holds because up to that index, both equal the log of the leader that created the entry
        (`leader_log_backed`).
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

        Holds because the entries before an entry of term t are in the log of t's leader, which has
        no entry of a later term. This uses `leader_log_backed` and `leader_log_terms`.
        """
        return all(
            self.leader_log[t][j].term <= self.leader_log[t][i].term
            for t in Term
            for i in range(len(self.leader_log[t]))
            for j in range(i)
        )

    @invariant
    def prefixes_in_logs(self) -> bool:
        """Every recorded prefix lies within its leader's log, and the index of its latest change
        points to a configuration entry, or is 0.

        Holds because this is true when the prefix is recorded, and a leader's log only grows
        afterwards. This uses `log_backed` and `leaders_prefix`.
        """
        return all(
            0 <= p.change <= p.length <= len(self.leader_log[p.term])
            and (p.change == 0 or self.is_change(p.term, p.change - 1))
            for p in self.prefixes
        )

    @invariant
    def prefixes_latest(self) -> bool:
        """A recorded prefix has no configuration entry after the one that it names as its latest
        change.

        Holds because the record is made with the latest configuration entry, and entries that the
        leader appends later lie beyond the prefix. This uses `log_backed`, `leaders_prefix` and
        `prefixes_in_logs`.
        """
        return all(
            not self.is_change(p.term, i) for p in self.prefixes for i in range(p.change, p.length)
        )

    @invariant
    def leaders_prefix(self) -> bool:
        """The whole log of each leader is recorded as a prefix.

        Holds because a new prefix is recorded when the leader is elected, and whenever it appends
        an entry (`leaders_elected`).
        """
        return all(
            self.whole_log(t) in self.prefixes for t in Term if self.leader_of[t] is not None
        )

    @invariant
    def leaders_change(self) -> bool:
        """The index that the proof records for a leader's latest change is that of the last
        configuration entry in the leader's log.

        Holds because the leader's whole log is a recorded prefix, and such a prefix names its last
        configuration entry correctly. This uses `leaders_elected`, `leaders_prefix`,
        `prefixes_in_logs`, `prefixes_latest`, `leaders_log` and `leaders_log_length`.
        """
        return all(
            self.latest_change(self.log[s]) == self.leader_change[self.term[s]]
            for s in Server
            if self.role[s] == Role.LEADER
        )

    @invariant
    def leaders_configuration(self) -> bool:
        """The configuration that a leader uses is the latest one in its recorded log.

        Holds because the leader's real log equals the recorded one, and their latest changes have
        the same index. This uses `leaders_change`, `leaders_log` and `leaders_log_length`.
        """
        return all(
            self.configuration(self.log[s]) == self.members_in(self.whole_log(self.term[s]))
            for s in Server
            if self.role[s] == Role.LEADER
        )

    # --------------------------------------------------------------------------- candidacies
    @invariant
    def candidacies_recorded(self) -> bool:
        """A candidacy's prefix has the length and the last term of the log with which the server
        stood for election. That last term is below the term of the election.

        Holds because one step records both the log and the prefix. A server stands at most once in
        a term, and only in a term above those of its entries (`terms_along_log`).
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

        Holds because a log that ends with an entry of term t is an initial segment of the log of
        t's leader. This uses `candidacies_recorded` and `candidate_log_backed`.
        """
        return all(
            self.same(self.candidate_log[k.server, k.term], self.leader_log[k.prefix.term], i)
            for k in self.candidacies
            for i in range(k.prefix.length)
        )

    @invariant
    def candidate_log_terms(self) -> bool:
        """The log with which a server stood for election has no entries of terms after that
        election.

        Holds because no server has an entry of a term above its own (`terms_along_log`).
        """
        return all(
            self.candidate_log[s, t][i].term <= t
            for s in Server
            for t in Term
            for i in range(len(self.candidate_log[s, t]))
        )

    @invariant
    def candidates_stood(self) -> bool:
        """Every candidate has a recorded candidacy for its current term.

        Holds because the step that starts an election records one.
        """
        return all(
            any(k.server == s and k.term == self.term[s] for k in self.candidacies)
            for s in Server
            if self.role[s] == Role.CANDIDATE
        )

    @invariant
    def candidates_change(self) -> bool:
        """A candidate's latest configuration entry is at the index that its candidacy records.

        Holds because the record was accurate when the election began, and a candidate's log does
        not change. This uses `candidacies_recorded`, `candidacies_logs`, `candidates_log`,
        `candidates_log_length`, `prefixes_in_logs` and `prefixes_latest`.
        """
        return all(
            self.latest_change(self.log[k.server]) == k.prefix.change
            for k in self.candidacies
            if self.role[k.server] == Role.CANDIDATE and self.term[k.server] == k.term
        )

    @invariant
    def candidates_configuration(self) -> bool:
        """A candidate counts votes by the configuration of its candidacy's prefix.

        Holds because its log equals that prefix, and their latest changes have the same index. This
        uses `candidates_change`, `candidacies_recorded`, `candidacies_logs`, `candidates_log`,
        `candidates_log_length` and `prefixes_in_logs`.
        """
        return all(
            self.configuration(self.log[k.server]) == self.members_in(k.prefix)
            for k in self.candidacies
            if self.role[k.server] == Role.CANDIDATE and self.term[k.server] == k.term
        )

    # ----------------------------------------------------------------------------- elections
    @invariant
    def leaders_reached(self) -> bool:
        """A server that was elected in a term is in that term or a later one.

        Holds because terms do not decrease.
        """
        return all(self.reached(self.leader_of[t], t) for t in Term)

    @invariant
    def leaders_stood(self) -> bool:
        """Every leader has a recorded candidacy for the term in which it was elected.

        Holds because only a candidate is elected, and every candidate has such a record
        (`candidates_stood`).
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
        """The electors of a leader are a quorum of the configuration with which it stood.

        Holds because it counted by that configuration (`candidates_configuration`), and nobody
        stands in a term that it has won (`leaders_reached`).
        """
        return all(
            self.is_quorum(k.prefix, self.electors[k.term])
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
        """After the prefix with which it was elected, a leader's log has only entries of its own
        term.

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
        """The entry that a decision commits lies in the decision's prefix, and has the deciding
        leader's own term.

        Holds because Raft's commit rule lets a leader count copies only for an entry of its own
        term. This uses `leaders_log`, `leaders_log_length` and `commit_not_negative`.
        """
        return all(
            0 < e.index <= self.decided[e.prefix.term]
            and e.prefix.length <= len(self.leader_log[e.prefix.term])
            and self.contains(e.prefix, e.index, e.prefix.term)
            for e in self.decisions
        )

    @invariant
    def decisions_recorded(self) -> bool:
        """The prefix of every decision is among the recorded prefixes.

        Holds because it was the leader's whole log at the time, which is always recorded. This uses
        `leaders_prefix` and `leaders_elected`.
        """
        return all(e.prefix in self.prefixes for e in self.decisions)

    @invariant
    def decisions_stored(self) -> bool:
        """The entry of each decision is stored by a quorum of the configuration that the leader
        used for that decision.

        Holds because the leader counted those copies before it committed, and no server's stored
        index falls below a committed entry. This uses `leaders_configuration`, `match_stored` and
        `leaders_store`.
        """
        return all(
            self.is_quorum(
                e.prefix,
                frozenset(r for r in Server if self.stored[r, e.prefix.term] >= e.index),
            )
            for e in self.decisions
        )

    @invariant
    def decided_by_quorum(self) -> bool:
        """If a leader has committed anything, the highest index that it has committed belongs to a
        recorded decision.

        Holds because every step in which a leader commits records a decision.
        """
        return all(
            self.decided[t] == 0
            or any(e.prefix.term == t and e.index == self.decided[t] for e in self.decisions)
            for t in Term
        )

    @invariant
    def decided_in_log(self) -> bool:
        """The last entry that a leader has committed is in its log, and has its own term.

        Holds because a decision committed that entry, and this is true of every decision. This uses
        `decided_by_quorum` and `decisions_in_logs`.
        """
        return all(
            self.decided[t] >= 0 and self.holds(self.leader_log[t], self.decided[t], t)
            for t in Term
        )

    @invariant
    def leaders_commit(self) -> bool:
        """A leader's commit index is at least the index of its latest decision. The two are equal
        once the commit index points to an entry of the leader's own term.

        Holds because a new leader has no entry of its own term, and from then on only its own
        decisions advance its commit index. This uses `log_backed`, `winners_first`,
        `only_leaders_append`, `commit_in_log`, `commit_not_negative` and `leaders_elected`.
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
        """A change is an entry of its leader's term. Its basis lies before it, and at or after the
        previous configuration entry.

        Holds because a leader may append a change only when it knows that the previous one is
        committed. This uses `leaders_change`, `leaders_log`, `leaders_log_length` and
        `commit_in_log`.
        """
        return all(
            0 <= g.previous <= g.basis
            and (g.basis < g.index or g.index == g.basis == 0)
            and self.holds(self.leader_log[g.term], g.index, g.term)
            and (g.previous == 0 or self.is_change(g.term, g.previous - 1))
            for g in self.changes
        )

    @invariant
    def changes_consecutive(self) -> bool:
        """No configuration entry lies between a change and the entry that it records as the
        previous configuration.

        Holds because that entry was the leader's latest configuration when it appended the change.
        This uses `leaders_elected`, `leaders_prefix`, `prefixes_latest` and `changes_in_logs`.
        """
        return all(
            not self.is_change(g.term, i)
            for g in self.changes
            for i in range(g.previous, g.index - 1)
        )

    @invariant
    def changes_recorded(self) -> bool:
        """Every configuration entry that a leader has appended is recorded as a change.

        Holds because the step that appends the entry also records it, and a newly elected leader
        has no entries of its own term yet. This uses `log_backed`, `winners_first` and
        `only_leaders_append`.
        """
        return Change(Term.first(), 0, 0, 0) in self.changes and all(
            any(g.term == t and g.index == i + 1 for g in self.changes)
            for t in Term
            for i in range(len(self.leader_log[t]))
            if self.leader_log[t][i].term == t and self.is_change(t, i)
        )

    def ends_with(self, p: Prefix, g: Change) -> bool:
        """Change g is the latest one of the prefix."""
        return p.change == g.index and self.holds(self.leader_log[p.term], g.index, g.term)

    def is_same_change(self, t: Term, n: int, u: Term, m: int) -> bool:
        """Index n of the log of term t, and index m of the log of term u, are one entry."""
        return n == m and (n == 0 or self.same(self.leader_log[t], self.leader_log[u], n - 1))

    @invariant
    def prefixes_have_changes(self) -> bool:
        """The latest configuration entry of every prefix is a recorded change.

        Holds because the entry was copied from the log of the leader that appended it, and was
        recorded at that time. This uses `prefixes_in_logs`, `leader_log_backed` and
        `changes_recorded`.
        """
        return all(any(self.ends_with(p, g) for g in self.changes) for p in self.prefixes)

    @invariant
    def prefixes_members(self) -> bool:
        """The latest configuration entry of a prefix equals the entry that the leader which made
        that change appended.

        Holds because both entries have the same index and term, so Log Matching makes them equal.
        This uses `leader_logs_match` and `changes_in_logs`.
        """
        return all(
            self.is_same_change(p.term, p.change, g.term, g.index)
            for p in self.prefixes
            for g in self.changes
            if self.ends_with(p, g)
        )


ELECTED = ("winners_first", "only_leaders_append")
"""Why an election changes no entry of the tree: the term had none."""

APPENDED = ("leaders_elected", "leaders_log_length", "leaders_log")
"""Why a client's request changes no entry of the tree: it adds one at the end of a branch."""

LEMMAS = {
    **history.PROOFS[0].lemmas,
    "decided_stays": ("decided_in_log", *ELECTED, *APPENDED),
    "timeout/defined": ("commit_not_negative",),
    "timeout/candidates_not_elected": ("leaders_reached",),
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
        }.items()
    },
    "client_request/defined": ("commit_in_log",),
    "advance_commit/decided_by_quorum": (),
}
"""What the solver is told beyond the reasons in the text of each lemma."""
