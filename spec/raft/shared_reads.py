"""Raft with reads at any server, which share their rounds of heartbeats and their leases.

**Problem** In :mod:`.reads` each read has heartbeats of its own, and the leader answers it. A busy
cluster wants one round for all reads that wait, and followers that answer too.

**Idea** A server with waiting reads sends the leader one *question*: how far must it apply the log
before it answers them? The leader sends numbered *rounds* of heartbeats, which followers *echo*. It
*grants* an index when a quorum has echoed a round that began *after* the question arrived. It may
also do so at once, under a lease from an earlier round (:mod:`.lease_reads`).

**Source** D. Ongaro, "Consensus: Bridging Theory and Practice" (PhD thesis, Stanford, 2014),
sections 6.4 and 6.4.1.

**Claim** A read reflects every write that was committed before it began (RD1).

**Modelled** The reads that come between two questions of a server count as one, which begins with
the later question; that only makes the property stricter. In a program the number of a round
travels in AppendEntries and its answer. Here it is a separate message, and may be lost, repeated or
late, as may questions and grants.
"""

from __future__ import annotations

from ..lang import (
    BagNetwork,
    Const,
    Durable,
    Holds,
    Map,
    Model,
    Set,
    Volatile,
    action,
    assumption,
    constraint,
    fill,
    invariant,
    reachable,
    record,
    require,
)
from .election import Quorum, Role, Server, Term
from .guided import Guided, guide
from .replication import AppendEntries, Raft, RequestVote, Value
from .transfer import Ordered, TimeoutNow, Transfer

# -------------------------------------------------------------------------------- messages


@record
class Question:
    """Up to where must I have applied the log? A server numbers its questions."""

    server: Server
    number: int


@record
class Round:
    """Am I still your leader? It began at that time, by the leader's clock."""

    term: Term
    number: int
    began: int


@record
class Echo:
    """A follower confirms the leader's round."""

    source: Server
    term: Term
    number: int


@record
class Pending:
    """A question that waits at the leader of a term, for a commit and for a round."""

    question: Question
    term: Term
    index: int
    round: int


@record
class Mark:
    """An index of the log, for a question."""

    question: Question
    index: int


class SharedReads(Raft):
    """Raft in which every server answers reads."""

    max_reads = Const[int]()  # no more questions are explored
    max_rounds = Const[int]()  # and no more rounds in a term

    executed_to: Volatile[Map[Server, int]]  # lastApplied: entries up to here were executed
    questions: Durable[Map[Server, int]]  # how many questions a server has asked
    round: Volatile[Map[Server, int]]  # the last round that a leader has begun
    echoed: Volatile[Map[tuple[Server, Server], int]]  # the last that another server has echoed
    confirmed: Volatile[Map[Server, int]]  # the last that a quorum has
    rounds: Set[Round]
    echoes: Set[Echo]
    pending: Set[Pending]
    granted: Set[Mark]  # what leaders have told
    answers: Set[Mark]  # how much of the log the answers to clients reflect

    def init(self) -> None:
        super().init()
        self.executed_to = fill(Server, 0)
        self.questions = fill(Server, 0)
        self.round = fill(Server, 0)
        self.echoed = fill((Server, Server), 0)
        self.confirmed = fill(Server, 0)
        self.rounds = Set()
        self.echoes = Set()
        self.pending = Set()
        self.granted = Set()
        self.answers = Set()

    def leads(self, s: Server, t: Term) -> bool:
        return self.role[s] == Role.LEADER and self.term[s] == t

    def time(self, s: Server) -> int:
        """Without leases nobody needs a clock."""
        return 0

    # ------------------------------------------------------------------------------- rounds
    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        """5.2. Rounds are counted anew in each term."""
        super().become_leader(s, q)
        self.round[s] = 0
        self.confirmed[s] = 0
        for r in Server:
            self.echoed[s, r] = 0

    @action
    def begin_round(self, s: Server) -> None:
        """6.4, step 3. The leader starts a new round of heartbeats to all servers."""
        require(self.role[s] == Role.LEADER)
        self.round[s] += 1
        self.rounds.add(Round(self.term[s], self.round[s], self.time(s)))

    @action
    def echo(self, s: Server, m: Round) -> None:
        """A follower that is still in the leader's term echoes the round, which shows that it has
        voted for no later leader."""
        require(m in self.rounds)
        require(m.term == self.term[s] and self.role[s] == Role.FOLLOWER)
        self.echoes.add(Echo(s, m.term, m.number))

    @action
    def handle_echo(self, s: Server, m: Echo) -> None:
        """The leader notes an echo, which also counts for all earlier rounds."""
        require(m in self.echoes)
        require(self.leads(s, m.term) and m.number > self.echoed[s, m.source])
        self.echoed[s, m.source] = m.number

    @action
    def confirm(self, s: Server, m: Round) -> None:
        """6.4, step 3. A quorum has echoed this round, so no later leader was elected before it
        began."""
        require(m in self.rounds)
        require(self.leads(s, m.term) and m.number > self.confirmed[s])
        heard = frozenset(r for r in Server if r == s or self.echoed[s, r] >= m.number)
        require(self.quorum_among(s, heard))
        self.confirmed[s] = m.number

    # -------------------------------------------------------------------------------- reads
    @action
    def ask(self, s: Server) -> None:
        """6.4. A server with waiting reads asks the leader how far it must apply the log."""
        self.questions[s] += 1

    @action
    def take(self, s: Server, r: Server, n: int) -> None:
        """6.4, step 2. Question n of server r waits for the next round: one that is under way may
        have been echoed before the question was asked."""
        require(n in range(1, self.questions[r] + 1))
        require(self.role[s] == Role.LEADER and self.read_index(s) > 0)
        self.pending.add(
            Pending(Question(r, n), self.term[s], self.read_index(s), self.round[s] + 1)
        )

    def read_index(self, s: Server) -> int:
        """6.4, step 1. The commit index, but no less than that of the leader's first own entry,
        which comes after all that its predecessors have committed; 0 while it has none."""
        log, t = self.log[s], self.term[s]
        if self.term_at(log, self.commit[s]) == t:
            return self.commit[s]
        return min((i + 1 for i in range(len(log)) if log[i].term == t), default=0)

    @action
    def grant(self, s: Server, p: Pending) -> None:
        """6.4. The leader tells the asking server how far it must apply the log, once the round is
        confirmed."""
        require(p in self.pending)
        require(self.leads(s, p.term))
        require(self.confirmed[s] >= p.round)
        require(self.commit[s] >= p.index)
        self.granted.add(Mark(p.question, p.index))

    @action
    def execute(self, s: Server, v: Value) -> None:
        """5.3. The state machine gets each committed entry once, in order."""
        require(self.executed_to[s] < self.commit[s])
        require(self.log[s][self.executed_to[s]].value == v)
        self.executed_to[s] += 1

    @action
    def answer(self, g: Mark, n: int) -> None:
        """6.4, steps 4 and 5. Answer a read that came before question n, with the grant for that
        question or for a later one."""
        require(g in self.granted)
        require(n in range(1, g.question.number + 1))
        s = g.question.server
        require(self.executed_to[s] >= g.index)
        self.answers.add(Mark(Question(s, n), self.executed_to[s]))

    # ---------------------------------------------------------------------- bound of the search
    @constraint
    def few_reads(self) -> bool:
        """Bound the reads. Only a server that reads runs its state machine, since nothing else
        depends on it."""
        return sum(self.questions[s] for s in Server) <= self.max_reads and all(
            self.round[s] <= self.max_rounds and (self.questions[s] > 0 or self.executed_to[s] == 0)
            for s in Server
        )


class SharedLeases(SharedReads, Transfer):
    """The same, with a lease from each round that is confirmed, and with leaders that hand over.
    Clocks and promises are those of :mod:`.lease_reads`."""

    lease = Const[int]()  # ticks for which a leader that was echoed counts on its followers
    min_timeout = Const[int]()  # ticks for which a follower that hears a leader votes for nobody
    skew = Const[int]()  # by how much two clocks differ at most
    horizon = Const[int]()  # no clock goes further

    clock: Durable[Map[Server, int]]  # ticks
    promised: Durable[Map[Server, int]]  # until then, by its clock, a server votes for nobody
    lease_ends: Volatile[Map[Server, int]]  # until then, by its clock, a leader has no successor
    gave_up: Volatile[Map[Server, bool]]  # unless it has told somebody to stand

    @assumption
    def clocks_suffice(self) -> bool:
        """Leases end before the promises that they rest on, whatever the clocks."""
        return self.skew >= 0 and 0 <= self.lease <= self.min_timeout - 2 * self.skew

    def init(self) -> None:
        super().init()
        self.clock = fill(Server, 0)
        self.promised = fill(Server, 0)
        self.lease_ends = fill(Server, 0)
        self.gave_up = fill(Server, False)

    def time(self, s: Server) -> int:
        return self.clock[s]

    @action
    def tick(self, s: Server, now: int) -> None:
        """Time passes for one server; the clocks stay together within the bound."""
        require(now in range(self.clock[s] + 1, self.horizon + 1))
        require(all(now - self.clock[r] <= self.skew for r in Server))
        self.clock[s] = now

    # ----------------------------------------------------------------------------- promises
    def promise(self, s: Server) -> None:
        """4.2.3. A server that hears from its leader promises not to vote for a minimum election
        time-out."""
        self.promised[s] = self.clock[s] + self.min_timeout

    @action
    def echo(self, s: Server, m: Round) -> None:
        """6.4.1. A follower that echoes a round also promises not to vote for a while."""
        super().echo(s, m)
        self.promise(s)

    @action
    def handle_append_entries(self, m: AppendEntries) -> None:
        """Every answer to the leader is a promise. That lets a lease outlast changes of members: a
        server that helps to commit one has promised, too."""
        super().handle_append_entries(m)
        if m.term == self.term[m.dest]:
            self.promise(m.dest)

    @action
    def timeout(self, s: Server, t: Term) -> None:
        """5.2. A server that has promised does not stand."""
        require(self.clock[s] >= self.promised[s])
        super().timeout(s, t)

    @action
    def handle_request_vote(self, m: RequestVote) -> None:
        """4.2.3. A server that has promised does not vote. A leadership transfer overrides what was
        promised in earlier terms, but not in the candidate's own: there somebody else may lead by
        now."""
        require(m in self.network)
        if m.term > self.term[m.dest] and Ordered(m.source, m.term) in self.ordered:
            self.promised[m.dest] = 0
        super().handle_request_vote(m)

    def grants(self, s: Server, m: RequestVote) -> bool:
        return super().grants(s, m) and self.clock[s] >= self.promised[s]

    @action
    def handle_timeout_now(self, m: TimeoutNow, t: Term) -> None:
        """3.10. As the target of a leadership transfer, start an election in the very next term. A
        skipped term might have a leader with a lease."""
        super().handle_timeout_now(m, t)
        require(not any(m.term < u < t for u in Term))
        self.promised[m.dest] = 0

    # ------------------------------------------------------------------------------- leases
    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        """5.2. A new leader starts without a lease, because a vote is not a promise."""
        super().become_leader(s, q)
        self.lease_ends[s] = 0
        self.gave_up[s] = False

    @action
    def confirm(self, s: Server, m: Round) -> None:
        """6.4.1. The lease counts from when the round began."""
        super().confirm(s, m)
        self.lease_ends[s] = m.began + self.lease

    @action
    def timeout_now(self, s: Server, r: Server) -> None:
        """3.10, 6.4.1. A leader that tells another server to start an election gives up its lease
        for the rest of the term."""
        super().timeout_now(s, r)
        self.gave_up[s] = self.lease > 0

    def has_lease(self, s: Server) -> bool:
        return (
            self.role[s] == Role.LEADER
            and self.clock[s] < self.lease_ends[s]
            and not self.gave_up[s]
        )

    @action
    def take_by_lease(self, s: Server, r: Server, n: int) -> None:
        """6.4.1. Under a lease a question waits for no round."""
        require(n in range(1, self.questions[r] + 1))
        require(self.has_lease(s))
        require(self.read_index(s) > 0)
        self.pending.add(Pending(Question(r, n), self.term[s], self.read_index(s), 0))

    @invariant
    def lease_exclusive(self) -> bool:
        """While a leader has a lease nobody leads a later term (RD3)."""
        return all(
            self.term[r] <= self.term[s]
            for s in Server
            for r in Server
            if self.has_lease(s) and self.role[r] == Role.LEADER
        )

    @reachable
    def leased(self) -> bool:
        """A lease can be had."""
        return any(self.has_lease(s) for s in Server)


class SharedReadsWithHistory(SharedReads):
    """Shared reads, with a memory of what each must reflect."""

    acknowledged: int  # up to where some leader has committed
    owed: Set[Mark]  # the same, when a question was asked

    def init(self) -> None:
        super().init()
        self.acknowledged = 0
        self.owed = Set()

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        """5.3. Record that the committed entries may now have been acknowledged to clients."""
        super().advance_commit(s, q, n)
        self.acknowledged = max(self.acknowledged, n)

    @action
    def ask(self, s: Server) -> None:
        """6.4. Record the highest acknowledged index, which this read must reflect."""
        super().ask(s)
        self.owed.add(Mark(Question(s, self.questions[s]), self.acknowledged))

    @invariant
    def fresh_read(self) -> bool:
        """Grants and answers reflect every write that was committed before the read began (RD1)."""
        return all(self.fresh(g) for g in self.granted) and all(self.fresh(a) for a in self.answers)

    def fresh(self, x: Mark) -> bool:
        return all(x.index >= o.index for o in self.owed if o.question == x.question)

    @reachable
    def answered_a_read(self) -> bool:
        """A read can be answered."""
        return any(a.index > 0 for a in self.answers)


class GuidedReads(Guided, SharedReadsWithHistory):
    """Shared reads with a guide (:mod:`.guided`), which narrows the search to one scenario."""

    reader = Const[Server]()  # the only server that has reads, and begins rounds

    @action
    def ask(self, s: Server) -> None:
        require(s == self.reader)
        super().ask(s)

    @action
    def begin_round(self, s: Server) -> None:
        require(s == self.reader)
        super().begin_round(s)


class GuidedLeases(Guided, SharedLeases):
    """Leases, with a guide. Nobody hands over here; that is checked in :mod:`.deployed`."""

    @action
    def transfer_leadership(self, s: Server, r: Server) -> None:
        require(False)


CHAIN = guide(stands={(1, 1), (2, 2)}, talks={(1, 2), (2, 3)})
"""Server 1 leads with server 2, and then server 2 with server 3."""
RIVALS = guide(stands={(1, 1), (2, 2)}, talks={(1, 3), (2, 3)})
"""Server 2 follows server 1 as leader, and each reaches only server 3."""

# Terms are counted without the first, in which nobody leads.
MODELS = [
    Model(
        name="2 servers, 1 term, log 1, 1 read",
        protocol=SharedReadsWithHistory,
        sizes={Server: 2, Term: 2, Value: 1},
        constants={"max_log": 1, "max_reads": 1, "max_rounds": 1},
        network=BagNetwork(capacity=1),
        expect=Holds(states=2_858, depth=25),
    ),
    Model(
        name="3 servers, 2 terms, log 2, the old leader reads",
        protocol=GuidedReads,
        sizes={Server: 3, Term: 3, Value: 1},
        constants={"max_log": 2, "max_reads": 1, "max_rounds": 1, "reader": 1, **CHAIN},
        network=BagNetwork(capacity=1),
        properties=["fresh_read", "answered_a_read"],
        slow=True,
        expect=Holds(states=206_303, depth=55),
    ),
    Model(
        name="3 servers, 2 terms, log 2, the new leader reads",
        protocol=GuidedReads,
        sizes={Server: 3, Term: 3, Value: 1},
        constants={"max_log": 2, "max_reads": 1, "max_rounds": 1, "reader": 2, **CHAIN},
        network=BagNetwork(capacity=1),
        properties=["fresh_read", "answered_a_read"],
        slow=True,
        expect=Holds(states=437_051, depth=52),
    ),
    Model(
        name="elections, 3 servers, 2 terms, time-out 3, lease 1",
        protocol=GuidedLeases,
        sizes={Server: 3, Term: 3, Value: 1},
        constants={"max_log": 0, "max_reads": 0, "max_rounds": 1, **RIVALS}
        | {"lease": 1, "min_timeout": 3, "skew": 1, "horizon": 3},
        network=BagNetwork(capacity=1),
        properties=["lease_exclusive", "leased"],
        slow=True,
        expect=Holds(states=94_364, depth=35),
    ),
]
