"""Paxos with numbered ballots, refusals, random backoff, and every node as a learner."""

import random
from dataclasses import dataclass

from ballotproof import Cluster, Durable, Node
from ballotproof.lab.paxos import Id, PaxosRules, Propose, Value, stages


@dataclass
class Packet:
    kind: str
    n: int
    voted: int = -1
    value: Value | None = None


class Synod(Node[Id, Packet, Value]):
    tried: Durable[int] = -1
    floor: Durable[int] = -1
    last: Durable[tuple[int, Value | None]] = (-1, None)
    seen: int = 0
    wish: Value | None = None
    chosen: Value | None = None
    reports: dict[Id, Packet] | None = None
    tally: dict[int, set[Id]] = {}

    def on_request(self, request: Propose) -> None:
        if self.chosen is not None:
            self.output(self.chosen)
        elif self.wish is None:
            self.wish = request.value
            self.on_timeout("retry")

    def on_timeout(self, timer: str) -> None:
        size = len(Id)
        self.tried = (max(self.tried, self.seen) // size + 1) * size + sorted(Id).index(self.me)
        self.reports = {}
        self.broadcast(Packet("prepare", self.tried))
        self.set_timer("retry", random.randint(100, 400))

    def on_message(self, sender: Id, p: Packet) -> None:
        self.seen = max(self.seen, p.n)
        if p.kind in ("prepare", "accept") and p.n < self.floor:
            self.send(sender, Packet("no", self.floor))
        elif p.kind == "prepare":
            self.floor = p.n
            self.send(sender, Packet("promise", p.n, *self.last))
        elif p.kind == "accept":
            self.floor, self.last = p.n, (p.n, p.value)
            self.broadcast(Packet("voted", p.n, value=p.value))
        elif p.kind == "promise" and p.n == self.tried and self.reports is not None:
            self.reports[sender] = p
            if len(self.reports) > len(Id) // 2:
                best = sorted(self.reports.values(), key=lambda x: x.voted)[-1]
                value = self.wish if best.value is None else best.value
                self.reports = None
                self.broadcast(Packet("accept", p.n, value=value))
        elif p.kind == "voted" and p.value is not None:
            voters = self.tally.setdefault(p.n, set())
            voters.add(sender)
            if len(voters) > len(Id) // 2:
                self.chosen = p.value
                self.cancel_timer("retry")
                self.output(p.value)


class Decree(PaxosRules, Cluster[Synod]): ...


MODELS = stages(Decree)
