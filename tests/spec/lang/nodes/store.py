"""Clients as nodes: a linearizable register on one server, and a watcher with a timer."""

from dataclasses import dataclass

from ballotproof import Cluster, Durable, Model, Node, Sort, constraint, invariant, record


class Client(Sort): ...


class Server(Sort, prefix="srv"): ...


@record
class Write:
    value: bool


@record
class Put:
    number: int
    value: bool


@record
class Done:
    number: int
    old: bool


@record
class Flush: ...


@dataclass
class Register:
    value: bool = False

    def apply(self, request: Write) -> bool:
        old, self.value = self.value, request.value
        return old


class User(Node[Client, Put | Done]):
    linearizable_as = Register
    number: Durable[int] = 0

    def on_request(self, request: Write) -> None:
        self.number += 1
        self.output(self.number)  # not recorded, since its type is not declared
        self.broadcast(Put(self.number, request.value))

    def on_message(self, sender: Server, message: Done) -> None:
        if message.number == self.number:
            self.reply(message.old)


class Store(Node[Server, Put | Done, bool]):
    value: Durable[bool] = False
    number: Durable[dict[Client, int]] = {}  # noqa: RUF012  # each node gets a copy
    last: Client | Server | None = None

    def on_start(self) -> None:
        self.set_timer("flush")

    def on_timeout(self, timer: str) -> None:
        self.output(self.value)

    def on_request(self, request: Flush) -> None:
        self.last = self.me

    def is_new(self, client: Client, message: Put) -> bool:
        return message.number > self.number.get(client, 0)

    def on_message(self, sender: Client | Server, message: Put | Done) -> None:
        if isinstance(sender, Client) and isinstance(message, Put) and self.is_new(sender, message):
            self.number[sender] = message.number
            self.send(sender, Done(message.number, self.value))
            self.value, self.last = message.value, sender


class Storage(Cluster[User, Store]):
    @invariant
    def last_has_written(self) -> bool:
        return all(
            c in self.nodes[s].number and self.nodes[c].number > 0
            for s in Server
            for c in Client
            if self.nodes[s].last == c
        )

    @constraint
    def few(self) -> bool:
        return all(self.nodes[c].number <= 2 for c in Client)


class Forgetful(Store):
    def is_new(self, client: Client, message: Put) -> bool:
        return True


class Repeating(Storage, Cluster[User, Forgetful]): ...


MODELS = [
    Model(name="2 + 1", protocol=Storage, sizes={Client: 2, Server: 1}, constants={"max_calls": 2})
]
