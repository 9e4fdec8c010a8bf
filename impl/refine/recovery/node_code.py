"""A node class in the recovery test. A tick is a millisecond."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from copy import copy, deepcopy
from dataclasses import fields, is_dataclass
from enum import Enum
from functools import cache
from random import Random, seed
from types import NoneType, UnionType
from typing import Any, Literal, NamedTuple, Self, Union, get_args, get_origin

from ....model_check.observed.logs.typed_json import field_types
from ....spec.lang.contract.binding import bind_contract
from ....spec.lang.errors import UsageError
from ....spec.lang.model import is_class
from ....spec.lang.mutable_values import current_host
from ....spec.lang.nodes.roles import has_clock, takes
from ....spec.lang.protocol import Disabled
from ....spec.lang.values import Sort
from ...core import Receive, Send, SetTimer, TimerExpired
from ...host.nodes.node_class import SORT_SIZE, NodeClass
from .refused_steps import StepRefused
from .timed_cluster import TimedCluster, has_majority

__all__ = ["Clients", "Goal", "NodeCluster", "detach", "list_atoms", "make_value"]

Goal = Literal["apply", "reply", "output"]

NEW = 1_000_097
"""The number of the request after the faults. Those of the past are 0, 1 and 2, and no index
or term in an output gets this high."""


class Clients(NamedTuple):
    """What the clients of a node class ask, and what they wait for."""

    goal: Goal
    timeout_ms: int
    request: Callable[[int], Any] | None


class NodeCluster(TimedCluster):
    """It is also the host of its nodes' handlers. Use it inside ``code.universe``."""

    def __init__(self, roles: tuple[NodeClass, ...], clients: Clients, rng: Random) -> None:
        self.roles, self.code, self.clients = roles, roles[0], clients
        self.timeout = clients.timeout_ms
        self.binding = bind_contract(self.code.classes)
        self.started: dict[int, int] = {}
        self.asked: set[int] = set()
        self.served: set[int] = set()
        self.marks: list[Any] = []
        """The values that only the new request has."""
        self.askable = [n for n, x in enumerate(roles) if x.types.request is not None]
        if not self.askable:
            raise UsageError(f"{self.code.cls.__name__} serves no client; define on_request()")
        seed(rng.random())  # for handlers that draw
        super().__init__(rng, len(roles))

    def fork(self, rng: Random) -> Self:
        other = super().fork(rng)
        other.servers = {n: self.copy_node(x) for n, x in self.servers.items()}
        return other

    def copy_node(self, node: Any) -> Any:
        vars(other := copy(node)).update({k: detach(x) for k, x in vars(node).items()})
        return other

    def suffices(self, servers: frozenset[int]) -> bool:
        return all(
            has_majority(servers, [n for n in self.nodes if self.roles[n].cls is cls])
            for cls in self.code.classes
        )

    # ---------------------------------------------------------------------------------- handlers
    def recover(self, n: int, lost: bool) -> tuple[Any, tuple[()]]:
        role, old = self.roles[n], self.servers.get(n)
        kept = {} if old is None else {name: getattr(old, name) for name in role.durable}
        self.servers[n], self.started[n] = role.cls(role.ids[n], **kept), self.now
        return self.call(n, self.servers[n].on_start)

    def step(self, n: int, given: Any) -> tuple[Any, tuple[()]]:
        node = self.servers[n]
        if type(given) is TimerExpired:
            return self.call(n, node.on_timeout, given.timer)
        if type(given) is not Receive:
            return self.call(n, node.on_request, given)
        sender = self.code.ids[given.sender]
        if not takes(type(node), self.code.classes, "on_message", sender, given.message):
            return node, ()
        return self.call(n, node.on_message, sender, detach(given.message))

    def call(self, n: int, handler: Callable[..., None], *given: Any) -> tuple[Any, tuple[()]]:
        node = self.servers[n]
        if self.code.timing and has_clock(type(node)):
            node.now = int(self.now - self.started[n])
        token = current_host.set(self)  # `hosted_by` is too slow for each step
        try:
            handler(*given)
        except Disabled as error:
            raise StepRefused(handler.__qualname__, error) from None
        finally:
            current_host.reset(token)
        return node, ()

    def emit(self, node: Any, effect: Any) -> None:
        n = self.code.places[node]
        self.carry_out(n, self.servers[n], (effect,))

    def send(self, node: Any, to: Any, message: Any) -> None:
        self.emit(node, Send(self.code.places[to], detach(message)))

    def broadcast(self, node: Any, message: Any) -> None:
        for to in self.code.ids:
            self.send(node, to, message)

    def set_timer(self, node: Any, timer: Any, delay_ms: int) -> None:
        self.emit(node, SetTimer(timer, max(1, delay_ms), max(1, 2 * delay_ms)))

    def cancel_timer(self, node: Any, timer: Any) -> None:
        self.timers.pop((self.code.places[node], timer), None)

    def output(self, node: Any, value: Any) -> None:
        if self.asked and self.clients.goal != "reply":
            self.deliver(self.code.places[node], value)

    def reply(self, node: Any, result: Any) -> None:
        if self.clients.goal == "reply" and self.code.places[node] in self.asked:
            self.served.add(self.code.places[node])

    def deliver(self, n: int, value: Any) -> None:
        if self.clients.goal != "output":
            is_answer = self.commits_new_command(value)
        else:  # for a single decision, a refusal is no answer
            binding = self.binding
            is_answer = (
                binding is None or binding.entry_index is not None or binding.is_commit(value)
            )
        if is_answer:
            self.served.add(n)

    def commits_new_command(self, output: Any) -> bool:
        """The contract says which outputs are commits. Without one, any output may be."""
        is_commit = self.binding is None or self.binding.is_commit(output)
        return is_commit and any(x in self.marks for x in list_atoms(output))

    # ----------------------------------------------------------------------------------- clients
    def make_request(self, n: int, number: int) -> Any:
        if self.clients.request is not None:
            return self.clients.request(number)
        return make_value(self.roles[n].types.request, number, self.rng)

    def request_at_random(self) -> None:
        n = self.rng.choice(self.askable)
        self.give(n, self.make_request(n, self.rng.randrange(3)))

    def retry(self) -> None:
        """Ask each node in turn, far enough apart that they do not compete."""
        for n in self.askable:
            if n in self.up:
                self.asked.add(n)
                request = self.make_request(n, NEW)
                self.marks += [x for x in list_atoms(request) if _is_new(x)]
                self.give(n, request)
                self.run(4 * self.longest_delay)

    def serve(self) -> None:
        goals = {
            "apply": 'output a new command (if they keep no log, pass goal="output")',
            "reply": "reply to a retried call",
            "output": "output anything for a retried request",
        }
        self.reach(goals[self.clients.goal], lambda: self.served, self.retry)

    def converge(self, is_thorough: bool) -> None:
        if self.clients.goal == "apply":
            kinds = {self.roles[n].cls for n in self.served}
            peers = {n for n in self.healthy if self.roles[n].cls in kinds}
            self.reach("output that command everywhere", lambda: peers <= self.served, self.retry)


def detach(value: Any) -> Any:
    """Return a value that later changes of this one do not affect."""
    if type(value) is dict:
        return {key: detach(x) for key, x in value.items()}
    try:
        is_frozen = hash(value) != object.__hash__(value)
    except TypeError:
        is_frozen = False
    return value if is_frozen else deepcopy(value)


def make_value(kind: Any, number: int, rng: Random) -> Any:
    """Return a value whose parts are made from a number. **Errors** UsageError."""
    if get_origin(kind) in (Union, UnionType):
        return make_value(rng.choice(get_args(kind)), number, rng)
    if is_class(kind, Sort) or is_class(kind, Enum):
        return list(kind)[number % len(kind)]
    if is_dataclass(kind) and isinstance(kind, type):
        return kind(**{k: make_value(x, number, rng) for k, x in (field_types(kind) or {}).items()})
    plain = {
        int: number,
        str: str(number),
        bytes: b"%d" % number,
        bool: number % 2 == 1,
        NoneType: None,
    }
    if kind not in plain:
        raise UsageError(f"cannot make a request with a {kind}; pass request=lambda number: ...")
    return plain[kind]


def _is_new(atom: Any) -> bool:
    """Whether a part of a request was made from the number NEW."""
    if isinstance(atom, Sort):
        return atom.index == NEW % SORT_SIZE
    return str(NEW) in str(atom)


@cache
def _name_fields(cls: type) -> list[str] | None:
    return [x.name for x in fields(cls)] if is_dataclass(cls) else None


def list_atoms(value: Any) -> Iterator[Any]:
    cls: type = type(value)
    if (names := _name_fields(cls)) is not None:
        value = [getattr(value, x) for x in names]
    elif isinstance(value, dict):
        value = list(value.items())
    if isinstance(value, tuple | list | set | frozenset):
        for part in value:
            yield from list_atoms(part)
    else:
        yield value
