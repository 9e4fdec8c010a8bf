# One file however long: the lemmas rest on each other, and are read as one argument.
"""Why the Raft that ``ballotproof serve`` runs is safe, and why its reads are fresh.

**Claim** For :mod:`ballotproof.spec.raft.deployed`, with any number of servers, terms, entries and
configuration changes, with restarts, and with messages that are lost, repeated or reordered: the
five properties of Figure 3 of the Raft paper, `fresh_read` and `lease_exclusive`. Reads under a
lease rest on the assumption `clocks_suffice`, and on clocks that differ by at most ``skew``.

**The argument** has three layers on top of :mod:`ballotproof.proofs.raft.membership_single`. Each
is a class, and adds ghosts and lemmas to the one before.

*Logs* (`LogsProof`) Pre-votes and CheckQuorum only keep servers from acting, and an election by
order is an election. Pipelining sends nothing but entries of the leader's log. A snapshot is a
committed part of that log. A leader that loses the end of its log has not counted it yet.

*Reads* (`ReadsProof`) The *successor* of a term is the first leader, in time, of any later term.
Its log has no entries of later terms, so its configuration is adjacent to every one that the old
leader uses: no majority of those avoids the successor's electors, the *deposers*
(`deposers_in_majorities`). A deposer echoes no round that begins after it has voted. So a leader
that confirms a round had no successor when the round began, and knew of every commit.

*Leases* (`DeployedProof`) A majority has promised not to vote until the lease has ended. That
stays true across changes of membership, because who helps to commit a new entry promises too. One
of that majority would be a deposer, so a leader with a lease has no successor (`lease_undisputed`).

**Not proved** The properties that the verdict lists; nothing here depends on them.

**Source** Ours.
"""

from __future__ import annotations

from dataclasses import replace

from ...spec.lang import Map, Model, Proof, Set, action, any_set, fill, invariant, record
from ...spec.lang.proof import properties_except
from ...spec.raft.deployed import NOTHING, DeployedWithHistory
from ...spec.raft.election import Quorum, Role, Server, Term
from ...spec.raft.replication import AppendEntries, AppendReply, Value
from ...spec.raft.shared_reads import Question, Round
from ...spec.raft.snapshots import InstallSnapshot
from ...spec.raft.transfer import TimeoutNow
from . import membership_single
from .membership_single import APPENDED, ELECTED, SENT, MembershipProof, Prefix


class LogsProof(MembershipProof, DeployedWithHistory):
    """The first layer: elections by order, snapshots, and a leader that sends before it stores."""

    @action
    def handle_timeout_now(self, m: TimeoutNow, t: Term) -> None:
        super().handle_timeout_now(m, t)
        self.vote_in[m.dest, t] = m.dest
        self.candidate_log[m.dest, t] = self.log[m.dest]
        self.record_candidacy(m.dest, t)

    @action
    def handle_install_snapshot(self, m: InstallSnapshot) -> None:
        super().handle_install_snapshot(m)
        s = m.dest
        if m.term == self.term[s]:
            self.stored[s, m.term] = max(self.stored[s, m.term], self.known(s))

    @action
    def lose_tail(self, s: Server, n: int) -> None:
        super().lose_tail(s, n)
        self.stored[s, self.term[s]] = n

    # ----------------------------------------------------------------------------- snapshots
    @invariant
    def snapshots_consistent(self) -> bool:
        """InstallSnapshot is sent by a leader, to another server, and names an entry of its log.

        Holds because its snapshot is part of its log (`snapshot_of_log`, `snapshot_decided`,
        `next_above_match`, `match_not_negative`, `leaders_elected`, `leaders_log`,
        `leaders_log_length`), which only grows (`winners_first`).
        """
        return all(
            self.leader_of[m.term] is not None
            and self.leader_of[m.term] != m.dest
            and len(m.data) == m.last_index
            and 0 < m.last_index <= len(self.leader_log[m.term])
            and self.holds(self.leader_log[m.term], m.last_index, m.last_term)
            for m in self.snapshots.of(InstallSnapshot)
        )

    @invariant
    def snapshots_truthful(self) -> bool:
        """What InstallSnapshot carries is the beginning of the leader's log.

        Holds because the leader takes it from there (`leaders_log`, `leaders_log_length`), and
        changes no entry (`snapshots_consistent`, `winners_first`).
        """
        return all(
            self.same(m.data, self.leader_log[m.term], i)
            for m in self.snapshots.of(InstallSnapshot)
            for i in range(len(m.data))
        )

    @invariant
    def snapshots_decided(self) -> bool:
        """What InstallSnapshot carries was committed by its sender or by an earlier leader.

        Holds because that is true of the sender's snapshot (`snapshot_decided`).
        """
        return all(
            self.was_decided(m.last_index, m.term) for m in self.snapshots.of(InstallSnapshot)
        )

    @invariant
    def snapshot_decided(self) -> bool:
        """A server's snapshot was committed by the leader of its term or of an earlier one.

        Holds because it is taken of what is committed (`commit_decided`), or was sent by such a
        leader (`snapshots_decided`).
        """
        return all(
            self.snapshot[s] >= 0 and self.was_decided(self.snapshot[s], self.term[s])
            for s in Server
        )

    @invariant
    def snapshot_agrees(self) -> bool:
        """A server's snapshot is what leaders have committed there.

        Holds because it is taken of what is committed, and no leader overwrites that.
        """
        return all(
            self.same(self.log[s], self.leader_log[t], i)
            for s in Server
            for t in Term
            if self.snapshot[s] <= self.decided[t]
            for i in range(self.snapshot[s])
        )

    @invariant
    def snapshot_led(self) -> bool:
        """A server's snapshot is in the logs of the leaders of its term and of later ones.

        Holds because it follows in any state (`snapshot_decided`, `snapshot_agrees`,
        `later_leaders_complete`).
        """
        return all(
            self.same(self.log[s], self.leader_log[t], i)
            for s in Server
            for t in Term
            if self.term[s] <= t and self.leader_of[t] is not None
            for i in range(self.snapshot[s])
        )

    @invariant
    def known_in_leader_log(self) -> bool:
        """What a server knows as committed is no longer than the logs of those leaders.

        Holds because it follows in any state (`commit_decided`, `snapshot_decided`,
        `decided_by_quorum`, `decided_in_log`, `leaders_complete`).
        """
        return all(
            self.known(s) <= len(self.leader_log[t])
            for s in Server
            for t in Term
            if self.term[s] <= t and self.leader_of[t] is not None
        )

    @invariant
    def snapshots_match(self) -> bool:
        """A log with the last entry of a snapshot has all of it.

        Holds because it follows in any state (`snapshots_consistent`, `snapshots_truthful`,
        `log_backed`, `leader_log_backed`).
        """
        return all(
            self.same(m.data, self.log[m.dest], i)
            for m in self.snapshots.of(InstallSnapshot)
            if self.holds(self.log[m.dest], m.last_index, m.last_term)
            for i in range(len(m.data))
        )

    @invariant
    def snapshot_loaded(self) -> bool:
        """Candidates and leaders know that their snapshots are committed.

        Holds because a server loads its snapshot before it stands.
        """
        return all(
            self.snapshot[s] <= self.commit[s] for s in Server if self.role[s] != Role.FOLLOWER
        )

    # ---------------------------------------------------------------- sending before storing
    @invariant
    def appends_to_others(self) -> bool:
        """A leader sends no entries to itself.

        Holds because nobody else leads its term (`leaders_elected`, `appends_consistent`,
        `winners_first`).
        """
        return all(self.leader_of[m.term] != m.dest for m in self.network.of(AppendEntries))

    @invariant
    def replies_from_others(self) -> bool:
        """A leader has not told anybody that it has stored its own entries, so it may lose them.

        Holds because only others are asked (`appends_to_others`, `appends_consistent`,
        `snapshots_consistent`, `winners_first`).
        """
        return all(
            self.leader_of[m.term] is not None and self.leader_of[m.term] != m.source
            for m in self.network.of(AppendReply)
            if m.success
        )

    @invariant
    def executed_not_negative(self) -> bool:
        """lastApplied is an index, or 0.

        Holds because it never decreases but to 0.
        """
        return all(self.executed_to[s] >= 0 for s in Server)


@record
class Succession:
    """The leader of the term ``by`` was the first to be elected in any term after ``term``."""

    term: Term
    by: Term


class ReadsProof(LogsProof):
    """The second layer: reads that wait for a round of heartbeats."""

    successions: Set[Succession]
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
        """A term is succeeded once a later one has a leader.

        Holds because that is recorded at the election.
        """
        return all(
            self.succeeded[t] for u in Term if self.leader_of[u] is not None for t in Term if t < u
        )

    @invariant
    def successions_recorded(self) -> bool:
        """A term that is succeeded has a successor.

        Holds because both are recorded together.
        """
        return all(any(x.term == t for x in self.successions) for t in Term if self.succeeded[t])

    @invariant
    def successors_elected(self) -> bool:
        """The deposers of a term are the electors of its successor.

        Holds because a term has one election (`winners_first`).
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
        """The successor of a term stood without entries of later terms.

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
        """The deposers of a term have left it.

        Holds because they have voted in a later one (`votes_counted`, `no_votes_ahead`).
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
        """A current prefix of a term and the log of its successor cover each other.

        Holds because it follows in any state. What precedes either is of that term or an earlier
        one (`successors_log`, `successors_elected`, `leader_log_terms`, `decisions_in_logs`), and
        both are complete (`leaders_complete`, `winners_lack_none`).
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
        """So their configurations are adjacent.

        Holds because it follows in any state (`successors_cover`, `candidacies_recorded`,
        `covering_prefixes_adjacent`).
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
        """Once a term is succeeded, every majority of a current prefix has a deposer.

        Holds because it follows in any state: the two are **majorities of adjacent configurations**
        (`successions_recorded`, `successors_elected`, `leaders_stood`, `successors_adjacent`,
        `elected_by_quorum`).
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
        """A leader that is succeeded finds no quorum without a deposer.

        Holds because it follows in any state: its whole log is current (`leaders_elected`,
        `leaders_prefix`, `decided_in_log`, `leaders_configuration`, `deposers_in_majorities`).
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

        Holds because a leader counts them one by one (`leaders_round`, `leaders_elected`).
        """
        return all(
            0 <= self.undisputed[t] <= self.last_round[t]
            and (self.succeeded[t] or self.undisputed[t] == self.last_round[t])
            and (self.leader_of[t] is not None or self.last_round[t] == 0)
            for t in Term
        )

    @invariant
    def leaders_round(self) -> bool:
        """A leader is in the last round of its term.

        Holds because nobody else begins any (`leaders_elected`, `winners_first`, `rounds_counted`).
        """
        return all(
            self.round[s] == self.last_round[self.term[s]]
            for s in Server
            if self.role[s] == Role.LEADER
        )

    @invariant
    def rounds_begun(self) -> bool:
        """Every round was counted.

        Holds because the count only grows (`leaders_round`, `leaders_elected`).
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

        Holds because it has left the term (`deposers_left`, `rounds_begun`, `rounds_counted`,
        `leaders_round`).
        """
        return all(self.may_have_echoed(e.source, e.term, e.number) for e in self.echoes)

    @invariant
    def echoed_in_time(self) -> bool:
        """The same, for the echoes that a leader has received.

        Holds because it notes no others (`echoes_in_time`, `rounds_counted`, `leaders_round`).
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

        Holds because a majority has echoed it, of which one would be a deposer
        (`deposers_in_quorums`); the count of those rounds only grows (`rounds_counted`,
        `leaders_round`).
        """
        return all(
            self.confirmed[s] <= self.undisputed[self.term[s]]
            for s in Server
            if self.role[s] == Role.LEADER
        )

    # --------------------------------------------------------------------------------- reads
    @invariant
    def acknowledged_decided(self) -> bool:
        """What a client may have been told was committed by some leader.

        Holds because both are recorded together.
        """
        return self.acknowledged == 0 or any(self.acknowledged <= self.decided[t] for t in Term)

    @invariant
    def owed_acknowledged(self) -> bool:
        """A read is owed no more than that.

        Holds because that only grows.
        """
        return all(o.index <= self.acknowledged for o in self.owed)

    @invariant
    def own_entries_after_decisions(self) -> bool:
        """A leader's own entries come after all that earlier leaders have committed.

        Holds because it follows in any state (`decided_by_quorum`, `leaders_complete`,
        `leader_logs_sorted`, `only_leaders_append`).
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
        """The read index of a leader without a successor covers every commit.

        Holds because it follows in any state (`acknowledged_decided`, `later_leaders_succeed`,
        `only_leaders_append`, `own_entries_after_decisions`, `leaders_commit`, `decided_in_log`,
        `commit_in_log`, `leaders_log`, `leaders_log_length`, `leader_logs_sorted`,
        `leader_log_terms`).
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
        """A pending question has an index that suffices, or waits for a round that is disputed.

        Holds because a leader without a successor knows such an index (`read_index_suffices`,
        `owed_acknowledged`), and any other waits for a new round (`leaders_round`,
        `rounds_counted`). A leader with a lease has no successor.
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
        """A grant has an index that suffices.

        Holds because its round was confirmed (`pending_fresh`, `confirmed_undisputed`).
        """
        return all(
            self.was_asked(g.question) and self.satisfies(g.question, g.index) for g in self.granted
        )

    @invariant
    def answers_fresh(self) -> bool:
        """So has an answer.

        Holds because it is given after a grant for the same question or a later one
        (`grants_fresh`).
        """
        return all(
            self.was_asked(a.question) and self.satisfies(a.question, a.index) for a in self.answers
        )


@record
class Lease:
    """This leader's lease until ``ends`` rested on a majority of the members of ``prefix``."""

    server: Server
    prefix: Prefix
    ends: int


class DeployedProof(ReadsProof):
    """The third layer: reads under a lease."""

    promised_to: Map[tuple[Server, Term], int]  # the latest promise to the leader of the term
    handed_over_in: Map[Term, bool]  # whether the leader of the term has told somebody to stand
    leases: Set[Lease]
    lease_length: Map[Term, int]  # the prefix on which the leader's lease rests now
    lease_change: Map[Term, int]

    def init(self) -> None:
        super().init()
        self.promised_to = fill((Server, Term), 0)
        self.handed_over_in = fill(Term, False)
        self.leases = Set()
        self.lease_length = fill(Term, 0)
        self.lease_change = fill(Term, 0)

    def promise(self, s: Server) -> None:
        super().promise(s)
        self.promised_to[s, self.term[s]] = self.promised[s]

    @action
    def timeout_now(self, s: Server, r: Server) -> None:
        super().timeout_now(s, r)
        self.handed_over_in[self.term[s]] = True

    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        super().become_leader(s, q)
        self.move_lease(self.term[s])

    @action
    def confirm(self, s: Server, m: Round) -> None:
        super().confirm(s, m)
        self.move_lease(self.term[s])
        self.leases.add(self.lease_of(s))

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        super().advance_commit(s, q, n)
        if n > self.lease_length[self.term[s]]:
            self.move_lease(self.term[s])
            self.leases.add(self.lease_of(s))

    def move_lease(self, t: Term) -> None:
        """From now on the lease rests on the leader's whole log."""
        self.lease_length[t] = len(self.leader_log[t])
        self.lease_change[t] = self.leader_change[t]

    def lease_prefix(self, t: Term) -> Prefix:
        return Prefix(t, self.lease_length[t], self.lease_change[t])

    def lease_of(self, s: Server) -> Lease:
        return Lease(s, self.lease_prefix(self.term[s]), self.lease_ends[s])

    # -------------------------------------------------------------------------------- clocks
    @invariant
    def clocks_close(self) -> bool:
        """Clocks are not negative, and differ by at most the skew.

        Holds because a clock advances only that far.
        """
        return all(0 <= self.clock[s] <= self.clock[r] + self.skew for s in Server for r in Server)

    @invariant
    def rounds_in_past(self) -> bool:
        """A round began in the past of its leader.

        Holds because clocks do not go back, and the term has no other leader (`leaders_elected`,
        `rounds_begun`, `winners_first`).
        """
        return all(
            m.began <= self.clock[s]
            for m in self.rounds
            for s in Server
            if self.leader_of[m.term] == s
        )

    @invariant
    def leases_short(self) -> bool:
        """A lease ends no later than if its round had begun now.

        Holds because the round began in the past (`rounds_in_past`, `leaders_elected`,
        `clocks_close`).
        """
        return all(self.lease_ends[s] <= self.clock[s] + self.lease for s in Server)

    # ------------------------------------------------------------------------------ promises
    @invariant
    def promises_short(self) -> bool:
        """A promise ends no later than if it were given now, and none is for a term ahead.

        Holds because clocks do not go back, nor do terms.
        """
        return all(
            self.promised_to[r, t] <= self.clock[r] + self.min_timeout
            and (t <= self.term[r] or self.promised_to[r, t] == 0)
            for r in Server
            for t in Term
        )

    def is_released(self, t: Term) -> bool:
        """Promises to the leader of term t may have been set aside."""
        return self.succeeded[t] or self.handed_over_in[t]

    @invariant
    def transfers_recorded(self) -> bool:
        """An order to stand comes from a leader that has handed over.

        Holds because it is recorded when it is sent (`leaders_elected`).
        """
        return all(
            self.handed_over_in[m.term] and self.leader_of[m.term] is not None
            for m in self.transfers.of(TimeoutNow)
        )

    @invariant
    def orders_release(self) -> bool:
        """When a server stands by order, all earlier terms are released.

        Holds because the leader of the very last term gave the order (`transfers_recorded`), and
        has succeeded all before it (`later_leaders_succeed`).
        """
        return all(self.is_released(t) for o in self.ordered for t in Term if t < o.term)

    @invariant
    def handed_over_gave_up(self) -> bool:
        """A leader that has handed over has given up its lease, if leases are used.

        Holds because it does both in one step (`leaders_elected`, `winners_first`).
        """
        return all(self.leader_of[t] is not None for t in Term if self.handed_over_in[t]) and all(
            self.gave_up[s] or self.lease == 0
            for s in Server
            if self.role[s] == Role.LEADER and self.handed_over_in[self.term[s]]
        )

    @invariant
    def promises_remembered(self) -> bool:
        """A server remembers its promises to every term that is not released.

        Holds because a new promise is a later one (`promises_short`), and only an order sets one
        aside (`orders_release`, `transfers_recorded`, `later_leaders_succeed`).
        """
        return all(
            self.promised_to[r, t] <= self.promised[r]
            for r in Server
            for t in Term
            if not self.is_released(t)
        )

    @invariant
    def promises_kept(self) -> bool:
        """Who has voted in a later term has waited for its promise to end, or was released.

        Holds because it looks at its clock before it votes (`promises_remembered`), and promises
        only in its own term (`no_votes_ahead`).
        """
        return all(
            self.promised_to[r, t] <= self.clock[r]
            for r in Server
            for u in Term
            if self.vote_in[r, u] is not None
            for t in Term
            if t < u and not self.is_released(t)
        )

    @invariant
    def deposers_waited(self) -> bool:
        """The promises of the deposers have ended, unless the leader has handed over.

        Holds because they voted before there was a successor (`promises_kept`, `votes_counted`),
        and promise nothing afterwards (`deposers_left`).
        """
        return all(
            self.handed_over_in[t] or self.promised_to[r, t] <= self.clock[r]
            for t in Term
            for r in self.deposers[t]
        )

    # -------------------------------------------------------------------------------- leases
    def outlasts(self, r: Server, t: Term, ends: int) -> bool:
        """The promise of server r ends after that time, by any clock."""
        return ends + self.skew <= self.promised_to[r, t]

    @invariant
    def echoes_promised(self) -> bool:
        """Who has echoed a round has promised for the leases of that round and of earlier ones.

        Holds because they began before the echo (`rounds_in_past`, `rounds_begun`, `clocks_close`),
        promises only get later (`promises_short`), and a new round has a higher number
        (`echoes_in_time`, `leaders_round`).
        """
        return all(
            self.outlasts(e.source, e.term, m.began + self.lease)
            for e in self.echoes
            for m in self.rounds
            if m.term == e.term and m.number <= e.number
        )

    @invariant
    def echoed_promised(self) -> bool:
        """The same, for the echoes that a leader has received.

        Holds because it notes no others (`echoes_promised`, `promises_short`, `echoed_in_time`,
        `leaders_round`, `rounds_begun`, `winners_first`).
        """
        return all(
            self.outlasts(r, m.term, m.began + self.lease)
            for m in self.rounds
            for s in Server
            if self.leads(s, m.term)
            for r in Server
            if m.number <= self.echoed[s, r]
        )

    @invariant
    def stored_promised(self) -> bool:
        """Who has stored more than the prefix of the lease has promised for that lease.

        Holds because it did so after the lease was taken (`stored_in_leader_log`, `leases_short`,
        `clocks_close`, `promises_short`, `leaders_elected`).
        """
        return all(
            self.outlasts(r, self.term[s], self.lease_ends[s])
            for s in Server
            if self.role[s] == Role.LEADER
            for r in Server
            if r != s and self.stored[r, self.term[s]] > self.lease_length[self.term[s]]
        )

    @invariant
    def lease_prefix_current(self) -> bool:
        """The prefix of a lease is current.

        Holds because it moves with every commit beyond it (`leaders_prefix`, `leaders_elected`,
        `leaders_log_length`, `decided_in_log`, `winners_first`).
        """
        return all(
            self.lease_prefix(t) in self.prefixes and self.is_current(self.lease_prefix(t))
            for t in Term
            if self.leader_of[t] is not None
        )

    @invariant
    def leases_recorded(self) -> bool:
        """The lease of a leader is recorded.

        Holds because it is recorded whenever it changes (`leaders_elected`, `winners_first`).
        """
        return all(
            self.lease_ends[s] == 0 or self.lease_of(s) in self.leases
            for s in Server
            if self.role[s] == Role.LEADER
        )

    @invariant
    def leases_in_logs(self) -> bool:
        """The configuration of a lease is in the log of its leader.

        Holds because that only grows (`leaders_elected`, `leaders_prefix`, `prefixes_in_logs`,
        `leaders_log_length`, `winners_first`, `only_leaders_append`).
        """
        return all(x.prefix.change <= len(self.leader_log[x.prefix.term]) for x in self.leases)

    @invariant
    def leases_promised(self) -> bool:
        """A majority of the configuration of a lease has promised for it, or is its leader.

        Holds because it has echoed the round, or has stored a later entry; promises only get later
        (`promises_short`).
        """
        return all(
            self.majority_of(
                self.members_in(x.prefix),
                frozenset(
                    r for r in Server if r == x.server or self.outlasts(r, x.prefix.term, x.ends)
                ),
            )
            for x in self.leases
        )

    @invariant
    def lease_excludes_deposers(self) -> bool:
        """While a leader has a lease, nobody who has promised for it is a deposer.

        Holds because it follows in any state: that promise has not ended (`deposers_waited`,
        `clocks_close`), and the leader has not handed over (`handed_over_gave_up`, `leases_short`)
        or left its term (`deposers_left`).
        """
        return all(
            r != s and not self.outlasts(r, self.term[s], self.lease_ends[s])
            for s in Server
            if self.has_lease(s)
            for r in self.deposers[self.term[s]]
        )

    @invariant
    def lease_undisputed(self) -> bool:
        """A leader with a lease has no successor.

        Holds because it follows in any state: the majority of its lease (`leases_recorded`,
        `leases_promised`, `clocks_close`) would have a deposer (`leaders_elected`,
        `lease_prefix_current`, `deposers_in_majorities`, `lease_excludes_deposers`).
        """
        return all(not self.succeeded[self.term[s]] for s in Server if self.has_lease(s))


INSTALLED = ("snapshots_consistent", "snapshots_truthful")
APPLIED = ("commit_decided'", "commit_agrees'", "last_applied_not_negative")

LEMMAS = {
    **membership_single.LEMMAS,
    # Logs
    "snapshot_keeps": ("snapshot_of_log",),
    "handle_timeout_now/candidates_not_elected": ("leaders_reached",),
    "become_leader/snapshot_agrees": ELECTED,
    "client_request/snapshot_agrees": APPENDED,
    "advance_commit/snapshot_agrees": ("decisions_agree'", "snapshot_decided"),
    "handle_append_entries/commit_in_log": (*SENT, "commit_led", "snapshot_of_log"),
    "handle_append_entries/snapshot_keeps": ("snapshot_of_log", "appends_consistent"),
    "handle_append_entries/only_leaders_hand_over": ("appends_to_others", "leaders_elected"),
    "handle_append_entries/stored_length": (
        *SENT,
        "stored_log",
        "nothing_stored_ahead",
        "snapshot_of_log",
    ),
    "handle_append_entries/stored_log": (
        *SENT,
        "log_backed",
        "leader_log_backed",
        "nothing_stored_ahead",
        "snapshot_led",
    ),
    "take_snapshot/snapshot_of_log": ("commit_in_log",),
    "take_snapshot/snapshot_agrees": ("commit_agrees", "commit_decided", "decisions_agree"),
    "load_snapshot/defined": ("last_applied_not_negative",),
    "load_snapshot/commit_in_log": ("snapshot_of_log",),
    "load_snapshot/commit_decided": ("snapshot_decided",),
    "load_snapshot/commit_agrees": ("snapshot_agrees",),
    "load_snapshot/applied_is_decided": APPLIED,
    "install_snapshot/defined": ("snapshot_of_log", "snapshot_decided"),
    "send_snapshot/defined": ("snapshot_of_log",),
    "handle_part/only_leaders_hand_over": ("snapshots_consistent", "leaders_elected"),
    **{
        f"handle_install_snapshot/{name}": (*INSTALLED, *more)
        for name, more in {
            "defined": ("last_applied_not_negative",),
            "terms_along_log": ("snapshots_match", "leader_logs_sorted", "leader_log_terms"),
            "commit_in_log": (),
            "snapshot_of_log": (),
            "snapshot_keeps": ("snapshot_of_log", "snapshot_led"),
            "only_leaders_hand_over": ("leaders_elected",),
            "log_backed": ("snapshots_match", "leader_log_backed"),
            "stored_in_leader_log": ("known_in_leader_log",),
            "stored_length": (
                "stored_log",
                "nothing_stored_ahead",
                "commit_in_log",
                "snapshot_of_log",
            ),
            "stored_log": ("nothing_stored_ahead", "commit_led", "snapshot_led"),
            "replies_truthful": (),
            "choosable_kept": (
                "unmissed_led",
                "missed_stays",
                "nothing_stored_ahead",
                "log_backed",
                "leader_log_backed",
                "stored_log'",
            ),
            "commit_agrees": ("snapshots_decided", "later_leaders_complete", "decisions_agree"),
        }.items()
    },
    "handle_install_snapshot/commit_decided": ("snapshots_decided",),
    "handle_install_snapshot/snapshot_agrees": ("commit_agrees'",),
    "handle_install_snapshot/applied_is_decided": APPLIED,
    "lose_tail/defined": ("commit_not_negative",),
    "lose_tail/snapshot_of_log": ("snapshot_loaded",),
    "lose_tail/snapshot_keeps": ("snapshot_loaded", "snapshot_of_log"),
    "lose_tail/snapshot_agrees": ("snapshot_loaded",),
    "lose_tail/stored_in_leader_log": ("commit_not_negative", "leaders_log_length"),
    "lose_tail/replies_truthful": ("replies_from_others", "leaders_elected"),
    "lose_tail/decisions_stored": ("decisions_in_logs", "leaders_commit"),
    "lose_tail/choosable_kept": (
        "leaders_log",
        "leaders_store",
        "leader_logs_sorted",
        "nothing_stored_ahead",
        "commit_not_negative",
    ),
    # Reads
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
    # Leases
    "lease_exclusive": ("lease_undisputed", "later_leaders_succeed", "leaders_elected"),
    "any state/lease_undisputed": (),
    "handle_request_vote/promises_kept": ("promises_remembered'", "votes_remembered"),
    "handle_timeout_now/promises_kept": ("orders_release'",),
    "become_leader/stored_promised": (*ELECTED, "stored_in_leader_log", "leaders_elected"),
    "become_leader/lease_prefix_current": ELECTED,
    "become_leader/leases_promised": (*ELECTED, "leases_in_logs"),
    "client_request/lease_prefix_current": APPENDED,
    "client_request/leases_promised": (*APPENDED, "leases_in_logs"),
    "advance_commit/leases_promised": ("leaders_configuration", "match_stored", "stored_promised"),
    "confirm/leases_promised": ("leaders_configuration", "echoed_promised"),
    "take_by_lease/defined": ("commit_in_log",),
    "take_by_lease/pending_fresh": ("lease_undisputed", "read_index_suffices", "owed_acknowledged"),
}
"""What the solver is told beyond the reasons in the text of each lemma."""

EVERY_FEATURE = Model(
    name="2 servers, 2 terms with leaders, log 2, 1 change, 1 read",
    protocol=DeployedProof,
    sizes={Server: 2, Term: 3, Value: 2},
    constants={
        **{"max_log": 2, "founders": {1, 2}, "members": {(2, 2)}},
        **{"max_reads": 1, "max_rounds": 1},
        **{"lease": 1, "min_timeout": 3, "skew": 1, "horizon": 3},
    },
    quorums={Quorum: any_set},
    assume=False,
    restarts=1,
    slow=True,
)
ELECTIONS = replace(
    EVERY_FEATURE,
    name="3 servers, 2 terms with leaders, no entries",
    sizes={Server: 3, Term: 3, Value: 1},
    constants={**NOTHING, "founders": {1, 2, 3}},
)

PROOFS = [
    Proof(
        name="any size",
        protocol=DeployedProof,
        of=DeployedWithHistory,
        restarts=True,
        quorums_intersect=False,
        goals=properties_except(
            DeployedWithHistory, "committed_at_quorum", "asked_first", "leaders_go_for_a_reason"
        ),
        candidates=["committed_at_quorum"],
        lemmas=LEMMAS,
        last=["commit_agrees", "snapshot_agrees", "applied_is_decided"],
        instances=[EVERY_FEATURE, ELECTIONS],
        slow=True,
    ),
]
