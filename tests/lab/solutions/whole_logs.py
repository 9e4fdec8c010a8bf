"""Not Raft: as in Viewstamped Replication, a new leader adopts the best log of its voters."""

from ballotproof import Cluster, Durable, Node, constraint, record
from ballotproof.lab.raft import (
    Applied,
    Command,
    Id,
    Leads,
    RaftRules,
    Read,
    Register,
    Submit,
    stages,
)


@record
class Join:
    term: int


@record
class Joined:
    term: int
    written_in: int
    log: tuple[Command | None, ...]


@record
class Copy:
    term: int
    log: tuple[Command | None, ...]
    done: int


@record
class Copied:
    term: int
    length: int


Message = Join | Joined | Copy | Copied


class Server(Node[Id, Message, Leads | Applied]):
    term: Durable[int] = 0
    written_in: Durable[int] = 0
    log: Durable[tuple[Command | None, ...]] = ()
    done: Durable[int] = 0
    best: Joined | None = None
    leads: bool = False
    lengths: dict[Id, int] = {}

    def on_start(self) -> None:
        self.set_timer(0, 400)

    def enter(self, term: int) -> None:
        self.term, self.best, self.leads, self.lengths = term, None, False, {}
        self.on_start()

    def on_timeout(self, timer: int) -> None:
        if self.leads:
            self.broadcast(Copy(self.term, self.log, self.done))
            self.set_timer(0, 80)
        else:
            self.enter(self.term + 1)
            self.best = Joined(self.term, self.written_in, self.log)
            self.lengths = {self.me: 0}
            self.broadcast(Join(self.term))

    def on_request(self, request: Submit) -> None:
        if self.leads:
            self.log += (request.command,)

    def on_message(self, sender: Id, m: Message) -> None:
        if m.term > self.term:
            self.enter(m.term)
            if isinstance(m, Join):
                self.send(sender, Joined(self.term, self.written_in, self.log))
        if m.term < self.term:
            return
        if isinstance(m, Joined) and self.best is not None:
            self.lengths[sender] = 0
            if (m.written_in, len(m.log)) > (self.best.written_in, len(self.best.log)):
                self.best = m
            if 2 * len(self.lengths) > len(Id):
                self.log, self.written_in = self.best.log, self.term
                self.best, self.leads = None, True
                self.output(Leads(self.term))
                self.on_timeout(0)
        elif isinstance(m, Copy):
            if not self.leads:
                self.on_start()
            if (m.term, len(m.log)) > (self.written_in, len(self.log)):
                self.log, self.written_in = m.log, m.term
            self.finish(m.done)
            self.send(sender, Copied(self.term, len(self.log)))
        elif isinstance(m, Copied) and self.leads:
            self.lengths[sender] = m.length
            if 2 * sum(x >= m.length for x in self.lengths.values()) > len(Id):
                self.finish(m.length)

    def finish(self, length: int) -> None:
        for i in range(self.done, length):
            self.output(Applied(i + 1, self.log[i]))
        self.done = max(self.done, length)


class RegisterServer(Server):
    linearizable_as = Register

    asked_in: int = 0

    def on_request(self, request: Read | Submit) -> None:
        self.asked_in = self.term if self.leads else 0
        if self.leads:
            latest = self.log[-1] if self.log else None
            self.log += (request.command if isinstance(request, Submit) else latest,)

    def finish(self, length: int) -> None:
        super().finish(length)
        if self.leads and self.asked_in == self.term and self.done == len(self.log):
            self.reply(self.log[-1])


class Log(RaftRules, Cluster[Server]):
    @constraint
    def short_run(self) -> bool:
        return all(self.nodes[s].term <= 2 and len(self.nodes[s].log) <= 1 for s in Id)


class Store(Log, Cluster[RegisterServer]): ...


MODELS = stages(Log, Store)
