"""Why reads by ReadIndex are fresh: a leader that is replaced confirms no new round.

**Theorem** In :mod:`ballotproof.spec.raft.deployed`, a read that waits for a round of heartbeats
reflects every write that was committed before it began (`fresh_read`). This is the second of three
parts of :mod:`ballotproof.proofs.raft.deployed`.

**Definitions**

- Before it answers a read, a leader sends a numbered *round* of heartbeats. A follower in its term
  replies with an *echo*, and the echoes of a majority *confirm* the round.
- The *successor* of a term, or of its leader, is the first leader to be elected in any later term.
  A *deposer* is one of the servers that elected the successor.
- A round is *undisputed* if it began before its leader had a successor.
- A *current prefix* of a leader's log includes all entries with which the leader was elected, and
  all that it has committed.
- To serve a read, a server sends the leader a *question*. The leader *grants* a *read index*, and
  the server answers once it has applied its log up to that index.

**The argument** extends that of :mod:`ballotproof.proofs.raft.deployed_logs`. The successor's
configuration differs from the old leader's by at most one server. So every majority of the old
leader contains a deposer (`deposers_in_majorities`). A deposer echoes no round that begins after
its vote. A leader that confirms a round therefore had no successor when the round began, and knew
of every commit.
"""

from __future__ import annotations

from ...spec.lang import Map, Set, action, fill, invariant, record
from ...spec.raft.election import Quorum, Role, Server, Term
from ...spec.raft.shared_reads import Question
from . import deployed_logs
from .deployed_logs import LogsProof
from .membership_single import Prefix


@record
class Succession:
    """The leader of the term ``by`` was the first to be elected in any term after ``term``."""

    term: Term
    by: Term


class ReadsProof(LogsProof):
    """The second part: reads that wait for a round of heartbeats."""

    successions: Set[Succession]  # the successor of each term that has one
    succeeded: Map[Term, bool]  # whether some later term has had a leader
    deposers: Map[Term, frozenset[Server]]  # the electors of the first such leader
    last_round: Map[Term, int]  # how many rounds the leader of the term has begun
    undisputed: Map[Term, int]  # how many of them before it had a successor

    def init(self) -> None:
        super().init()
        self.successions = Set()
        self.succeeded = fill(Term, False)
        self.deposers = fill(Term, frozenset[Server]())
        self.last_round = fill(Term, 0)
        self.undisputed = fill(Term, 0)

    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        super().become_leader(s, q)
        for t in Term:
            if t < self.term[s] and not self.succeeded[t]:
                self.successions.add(Succession(t, self.term[s]))
                self.deposers[t] = self.votes[s]
        for t in Term:
            if t < self.term[s]:
                self.succeeded[t] = True

    @action
    def begin_round(self, s: Server) -> None:
        super().begin_round(s)
        self.last_round[self.term[s]] = self.round[s]
        if not self.succeeded[self.term[s]]:
            self.undisputed[self.term[s]] = self.round[s]

    # ---------------------------------------------------------------------------- successors
    @invariant
    def later_leaders_succeed(self) -> bool:
        """Once a term has a leader, every earlier term is marked as having a successor.

        Holds because the election sets those marks.
        """
        return all(
            self.succeeded[t] for u in Term if self.leader_of[u] is not None for t in Term if t < u
        )

    @invariant
    def successions_recorded(self) -> bool:
        """If a term is marked as having a successor, a record names the successor's term.

        Holds because one step sets the mark and makes the record.
        """
        return all(any(x.term == t for x in self.successions) for t in Term if self.succeeded[t])

    @invariant
    def successors_elected(self) -> bool:
        """The deposers of a term are the electors of its successor.

        Holds because they are recorded at the successor's election, and a term has only one
        election (`winners_first`).
        """
        return all(
            self.succeeded[x.term]
            and x.term < x.by
            and self.leader_of[x.by] is not None
            and self.deposers[x.term] == self.electors[x.by]
            for x in self.successions
        )

    @invariant
    def successors_log(self) -> bool:
        """The successor of term t was elected with no entries of terms after t.

        Holds because those terms had no leaders yet (`later_leaders_succeed`,
        `only_leaders_append`, `candidacies_recorded`, `prefixes_in_logs`, `successors_elected`,
        `winners_first`, `leaders_reached`).
        """
        return all(
            k.prefix.term <= x.term
            for x in self.successions
            for k in self.candidacies
            if k.term == x.by and self.has_won(k)
        )

    @invariant
    def deposers_left(self) -> bool:
        """Every deposer of a term is now in a later term.

        Holds because it has voted in a later term, and terms do not decrease. This uses
        `votes_counted` and `no_votes_ahead`.
        """
        return all(self.succeeded[t] and t < self.term[r] for t in Term for r in self.deposers[t])

    def is_current(self, p: Prefix) -> bool:
        """The prefix has all that its leader was elected with, and all that it has committed."""
        log = self.leader_log[p.term]
        return (
            self.leader_of[p.term] is not None
            and self.decided[p.term] <= p.length
            and all(i < p.length or log[i].term == p.term for i in range(len(log)))
        )

    @invariant
    def successors_cover(self) -> bool:
        """A current prefix of a leader's log and the log with which its successor was elected cover
        each other.

        Holds because every decision that precedes either one has the old leader's term or an
        earlier term, and both logs contain all such decisions. This uses `successors_log`,
        `successors_elected`, `leader_log_terms`, `decisions_in_logs`, `leaders_complete` and
        `winners_lack_none`.
        """
        return all(
            self.covers(p, k.prefix) and self.covers(k.prefix, p)
            for x in self.successions
            for k in self.candidacies
            if k.term == x.by and self.has_won(k)
            for p in self.prefixes
            if p.term == x.term and self.is_current(p)
        )

    @invariant
    def successors_adjacent(self) -> bool:
        """A current prefix of a leader's log and the log with which its successor was elected have
        adjacent configurations.

        Holds because they cover each other. This uses `successors_cover`, `candidacies_recorded`
        and `covering_prefixes_adjacent`.
        """
        return all(
            self.adjacent(self.members_in(p), self.members_in(k.prefix))
            for x in self.successions
            for k in self.candidacies
            if k.term == x.by and self.has_won(k)
            for p in self.prefixes
            if p.term == x.term and self.is_current(p)
        )

    @invariant
    def deposers_in_majorities(self) -> bool:
        """Once a leader has a successor, every majority of the configuration of any of its current
        prefixes includes a deposer.

        Holds because the deposers are a majority of the successor's configuration, and **majorities
        of adjacent configurations** intersect. This uses `successions_recorded`,
        `successors_elected`, `leaders_stood`, `successors_adjacent` and `elected_by_quorum`.
        """
        return all(
            not self.majority_of(
                self.members_in(p), frozenset(r for r in Server if r not in self.deposers[p.term])
            )
            for p in self.prefixes
            if self.succeeded[p.term] and self.is_current(p)
        )

    @invariant
    def deposers_in_quorums(self) -> bool:
        """Once a leader has a successor, each of its quorums includes a deposer.

        Holds because the leader uses the configuration of its whole log, which is a current prefix.
        This uses `leaders_elected`, `leaders_prefix`, `decided_in_log`, `leaders_configuration` and
        `deposers_in_majorities`.
        """
        return all(
            not self.quorum_among(
                s, frozenset(r for r in Server if r not in self.deposers[self.term[s]])
            )
            for s in Server
            if self.role[s] == Role.LEADER and self.succeeded[self.term[s]]
        )

    # -------------------------------------------------------------------------------- rounds
    @invariant
    def rounds_counted(self) -> bool:
        """Only leaders begin rounds, and all rounds are undisputed until there is a successor.

        Holds because a leader that begins a round raises its term's count of rounds, and also the
        count of undisputed rounds if it has no successor. This uses `leaders_round` and
        `leaders_elected`.
        """
        return all(
            0 <= self.undisputed[t] <= self.last_round[t]
            and (self.succeeded[t] or self.undisputed[t] == self.last_round[t])
            and (self.leader_of[t] is not None or self.last_round[t] == 0)
            for t in Term
        )

    @invariant
    def leaders_round(self) -> bool:
        """A leader's round number equals the number of rounds that have begun in its term.

        Holds because no other server begins a round in that term. This uses `leaders_elected`,
        `winners_first` and `rounds_counted`.
        """
        return all(
            self.round[s] == self.last_round[self.term[s]]
            for s in Server
            if self.role[s] == Role.LEADER
        )

    @invariant
    def rounds_begun(self) -> bool:
        """No heartbeat has a round number above the number of rounds that have begun in its term.

        Holds because a round is counted when it begins, and the count only grows. This uses
        `leaders_round` and `leaders_elected`.
        """
        return all(
            self.leader_of[m.term] is not None and m.number <= self.last_round[m.term]
            for m in self.rounds
        )

    def may_have_echoed(self, r: Server, t: Term, n: int) -> bool:
        """Round n of term t has begun; and if r is a deposer, it began before the succession."""
        return n <= self.last_round[t] and (r not in self.deposers[t] or n <= self.undisputed[t])

    @invariant
    def echoes_in_time(self) -> bool:
        """A deposer has echoed only undisputed rounds.

        Holds because it had left the old term before the successor was elected, and a server echoes
        only rounds of its current term. This uses `deposers_left`, `rounds_begun`, `rounds_counted`
        and `leaders_round`.
        """
        return all(self.may_have_echoed(e.source, e.term, e.number) for e in self.echoes)

    @invariant
    def echoed_in_time(self) -> bool:
        """Every echo that a leader has received from a deposer is of an undisputed round.

        Holds because the leader notes only echoes that were sent, and the previous lemma applies to
        those. This uses `echoes_in_time`, `rounds_counted` and `leaders_round`.
        """
        return all(
            self.may_have_echoed(r, self.term[s], self.echoed[s, r])
            for s in Server
            if self.role[s] == Role.LEADER
            for r in Server
        )

    @invariant
    def confirmed_undisputed(self) -> bool:
        """A round that is confirmed began before its leader had a successor.

        Holds because a majority has echoed the round. If there is a successor, that majority
        includes a deposer, which has echoed only undisputed rounds. This uses
        `deposers_in_quorums`, `rounds_counted` and `leaders_round`.
        """
        return all(
            self.confirmed[s] <= self.undisputed[self.term[s]]
            for s in Server
            if self.role[s] == Role.LEADER
        )

    # --------------------------------------------------------------------------------- reads
    @invariant
    def acknowledged_decided(self) -> bool:
        """Some leader has committed the highest index that may have been acknowledged to a client.

        Holds because only a step that commits an index marks it as acknowledged.
        """
        return self.acknowledged == 0 or any(self.acknowledged <= self.decided[t] for t in Term)

    @invariant
    def owed_acknowledged(self) -> bool:
        """The index that a read must reflect is at most the highest acknowledged index.

        Holds because the acknowledged index only grows.
        """
        return all(o.index <= self.acknowledged for o in self.owed)

    @invariant
    def own_entries_after_decisions(self) -> bool:
        """A leader's own entries come after all that earlier leaders have committed.

        Holds because its log contains those committed entries, which have earlier terms, and terms
        do not decrease along a log. This uses `decided_by_quorum`, `leaders_complete`,
        `leader_logs_sorted` and `only_leaders_append`.
        """
        return all(
            self.decided[t] <= i
            for u in Term
            for i in range(len(self.leader_log[u]))
            if self.leader_log[u][i].term == u
            for t in Term
            if t < u
        )

    @invariant
    def read_index_suffices(self) -> bool:
        """The read index of a leader without a successor is at least every acknowledged index.

        Holds because it is at least the leader's commit index, and at least the index of its first
        own entry, which follows all commits of earlier leaders. There is no later leader. This uses
        `acknowledged_decided`, `later_leaders_succeed`, `only_leaders_append`,
        `own_entries_after_decisions`, `leaders_commit`, `decided_in_log`, `commit_in_log`,
        `leaders_log`, `leaders_log_length`, `leader_logs_sorted` and `leader_log_terms`.
        """
        return all(
            self.acknowledged <= self.read_index(s)
            for s in Server
            if self.role[s] == Role.LEADER and not self.succeeded[self.term[s]]
            if self.read_index(s) > 0
        )

    def satisfies(self, question: Question, n: int) -> bool:
        """Index n covers all that is owed to this question, and to earlier ones of its server."""
        return all(
            o.index <= n
            for o in self.owed
            if o.question.server == question.server and o.question.number <= question.number
        )

    def was_asked(self, question: Question) -> bool:
        return question.number <= self.questions[question.server]

    @invariant
    def pending_fresh(self) -> bool:
        """For each question that waits at a leader, either its read index includes all writes that
        the read must reflect, or it waits for a round that is not undisputed, and so is never
        confirmed.

        Holds because a leader without a successor picks a high enough index. A leader with a
        successor has no lease, so it makes the question wait for a new round. This uses
        `read_index_suffices`, `owed_acknowledged`, `leaders_round` and `rounds_counted`.
        """
        return all(
            self.was_asked(p.question)
            and (
                self.satisfies(p.question, p.index)
                or (self.succeeded[p.term] and p.round > self.undisputed[p.term])
            )
            for p in self.pending
        )

    @invariant
    def grants_fresh(self) -> bool:
        """The index that a leader grants for a read covers every write that the read must reflect.

        Holds because its round was confirmed (`pending_fresh`, `confirmed_undisputed`).
        """
        return all(
            self.was_asked(g.question) and self.satisfies(g.question, g.index) for g in self.granted
        )

    @invariant
    def answers_fresh(self) -> bool:
        """The answer to a read covers every write that the read must reflect.

        Holds because it is given after a grant for the same question or a later one
        (`grants_fresh`).
        """
        return all(
            self.was_asked(a.question) and self.satisfies(a.question, a.index) for a in self.answers
        )


LEMMAS = {
    **deployed_logs.LEMMAS,
    "fresh_read": ("grants_fresh", "answers_fresh"),
    "any state/deposers_in_majorities": (),
    "any state/deposers_in_quorums": (),
    "confirm/confirmed_undisputed": (
        "deposers_in_quorums",
        "echoed_in_time",
        "deposers_left",
        "rounds_begun",
        "rounds_counted",
    ),
    "take/defined": ("commit_in_log",),
    "execute/defined": ("commit_in_log", "executed_not_negative"),
}
"""What the solver is told beyond the reasons in the text of each lemma."""
