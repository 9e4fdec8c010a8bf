"""``raft.deployed`` with three servers and all features at once, which only random walks can take.

    ballotproof simulate tests/spec/walked.py --seed 1 --walks 40 --steps 2000

Steps that end a leadership are always possible, so walks would spend their few terms before
anything is committed. Here they have to be waited for, and reads and commands are spread out.
There are no restarts, which a walk would spend in its first steps.
"""

from ballotproof.spec.lang import BagNetwork, Model, action, any_set, reachable, require
from ballotproof.spec.raft.deployed import DeployedWithHistory
from ballotproof.spec.raft.election import Quorum, Role, Server, Term
from ballotproof.spec.raft.production import SAFETY
from ballotproof.spec.raft.replication import Value
from ballotproof.spec.raft.shared_reads import Echo, Mark, Question, Round

PATIENCE = 15


class Walked(DeployedWithHistory):
    """Only guards are added, so each walk is a behaviour of the specification."""

    waited: int

    def init(self) -> None:
        super().init()
        self.waited = PATIENCE

    def seldom(self) -> None:
        require(self.waited == PATIENCE or all(self.role[s] == Role.FOLLOWER for s in Server))
        self.waited = 0

    @action
    def wait(self) -> None:
        require(self.waited < PATIENCE)
        self.waited += 1

    @action
    def ask(self, s: Server) -> None:
        require(sum(self.questions[r] for r in Server) <= self.acknowledged)
        super().ask(s)

    @action
    def client_request(self, s: Server, v: Value) -> None:
        require(sum(1 for e in self.log[s] if e.term == self.term[s]) < 2)
        super().client_request(s, v)

    @action
    def suspect(self, s: Server) -> None:
        require(s not in self.assent[s] and any(t > self.term[s] for t in Term))
        require(self.role[s] == Role.FOLLOWER or self.waited == PATIENCE)
        super().suspect(s)

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(not any(self.term[s] < u < t for u in Term))
        self.seldom()
        super().timeout(s, t)

    @action
    def echo(self, s: Server, m: Round) -> None:
        require(m in self.rounds)
        require(Echo(s, m.term, m.number) not in self.echoes)
        super().echo(s, m)

    @action
    def begin_round(self, s: Server) -> None:
        require(self.round[s] == self.confirmed[s] < self.max_rounds)
        require(
            self.round[s] == 0
            or any(p.term == self.term[s] and p.round > self.round[s] for p in self.pending)
        )
        super().begin_round(s)

    @action
    def take(self, s: Server, r: Server, n: int) -> None:
        require(n in range(1, self.questions[r] + 1))
        require(
            not any(p.question == Question(r, n) and p.term == self.term[s] for p in self.pending)
        )
        super().take(s, r, n)

    @action
    def answer(self, g: Mark, n: int) -> None:
        require(g in self.granted)
        require(not any(a.question == g.question for a in self.answers))
        super().answer(g, n)

    @action
    def check_quorum(self, s: Server) -> None:
        self.seldom()
        super().check_quorum(s)

    @action
    def transfer_leadership(self, s: Server, r: Server) -> None:
        self.seldom()
        super().transfer_leadership(s, r)

    @action
    def lose_tail(self, s: Server, n: int) -> None:
        self.seldom()
        super().lose_tail(s, n)

    @reachable
    def change_in_a_snapshot(self) -> bool:
        return any(self.latest_change(self.log[s][: self.snapshot[s]]) > 0 for s in Server)

    @reachable
    def commits_in_three_terms(self) -> bool:
        return len(frozenset(c.term for c in self.committed)) >= 3

    @reachable
    def read_after_a_commit(self) -> bool:
        return any(
            a.question == o.question and o.index > 0 for a in self.answers for o in self.owed
        )

    @reachable
    def read_by_lease(self) -> bool:
        return any(p.round == 0 for p in self.pending)


FAR = ["change_in_a_snapshot", "commits_in_three_terms", "read_after_a_commit", "read_by_lease"]

MODELS = [
    Model(
        name="3 servers, 6 terms, log 6, 3 reads, leases, changes of members",
        protocol=Walked,
        sizes={Server: 3, Term: 7, Value: 3},
        constants={"max_log": 6, "max_reads": 3, "max_rounds": 3, "founders": {1, 2, 3}}
        | {"members": {(2, 1), (2, 2), (3, 1), (3, 2), (3, 3)}}
        | {"lease": 2, "min_timeout": 4, "skew": 1, "horizon": 60},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=3),
        assume=False,
        properties=[*SAFETY, "lease_exclusive", *FAR],
    )
]
