"""Elections like Raft's, and a lease for the leader's local reads. The log is left out.

Source: sofastack/sofa-jraft issue 25, repaired in pull request 26.

Avoided here: a follower waits for the lease to end before it stands itself, but votes for
another server at any time.
"""

from ballotproof import Cluster, Const, Durable, Model, Node, Sort, constraint, invariant, record

PROMISE_MS = 500  # after a heartbeat or a start, a server helps nobody else to lead for this long
LEASE_MS = 400


class Id(Sort, prefix="s"): ...


@record
class Ask:
    term: int


@record
class Vote:
    term: int


@record
class Beat:
    term: int
    sent_at: int  # on the leader's clock; a leader that restarts never leads this term again


@record
class Ack:
    term: int
    sent_at: int


Message = Ask | Vote | Beat | Ack


class Server(Node[Id, Message]):
    max_drift_percent = 10
    now: int = 0
    term: Durable[int] = 0  # it votes only on entering a term
    candidate: bool = False
    leader: bool = False
    replies: frozenset[Id] = frozenset()
    quiet_until: int = PROMISE_MS
    sent_at: int = 0
    lease_until: int = 0

    def serves_reads(self) -> bool:
        return self.leader and self.now < self.lease_until

    def on_start(self) -> None:
        self.set_timer("timer", PROMISE_MS)

    def enter(self, term: int) -> None:
        self.term = term
        self.candidate = False
        self.leader = False
        self.lease_until = 0
        self.set_timer("timer", PROMISE_MS)

    def on_timeout(self, timer: str) -> None:
        if self.leader and not 0 < self.lease_until <= self.now:
            self.beat()
        elif not self.leader and self.now >= self.quiet_until:
            self.stand()
        else:
            self.enter(self.term)

    def stand(self) -> None:
        self.enter(self.term + 1)
        self.candidate = True
        self.replies = frozenset({self.me})
        self.broadcast(Ask(self.term))

    def beat(self) -> None:
        self.sent_at = self.now
        self.quiet_until = self.now + PROMISE_MS
        self.replies = frozenset({self.me})
        self.broadcast(Beat(self.term, self.now))
        self.set_timer("timer", 100)

    def on_message(self, sender: Id, m: Message) -> None:
        if sender == self.me or m.term < self.term:
            return
        if isinstance(m, Ask):
            if m.term > self.term and self.now >= self.quiet_until:
                self.enter(m.term)
                self.send(sender, Vote(m.term))
        elif isinstance(m, Beat):
            self.enter(m.term)
            self.quiet_until = self.now + PROMISE_MS
            self.send(sender, Ack(m.term, m.sent_at))
        elif isinstance(m, Vote) and self.candidate:
            self.replies |= {sender}
            if 2 * len(self.replies) > len(Id):
                self.candidate = False
                self.leader = True
                self.beat()
        elif isinstance(m, Ack) and self.leader and m.sent_at == self.sent_at:
            self.replies |= {sender}
            if 2 * len(self.replies) > len(Id):
                self.lease_until = self.sent_at + LEASE_MS


class Group(Cluster[Server]):
    max_term = Const[int]()

    @invariant
    def one_reader(self) -> bool:
        """At most one server would answer a read from its own state."""
        return sum(1 for s in Id if self.nodes[s].serves_reads()) <= 1

    @constraint
    def few_terms(self) -> bool:
        return all(self.nodes[s].term <= self.max_term for s in Id)


BOUNDS = {"max_term": 2, "ticks_ms": frozenset({250}), "max_time_ms": 1000}
MODELS = [Model(name="3 servers", protocol=Group, sizes={Id: 3}, constants=BOUNDS)]
