"""The clients of each stage: what they ask, what they must never see, and what they wait for.

They read only outputs and replies. Each request has a new value, so a lost one cannot hide.
"""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Callable
from itertools import cycle
from typing import Any, ClassVar

from ..impl.core import Receive
from ..model_check.answers.node_steps import render_named
from ..spec.lang.contract.binding import find_declaration
from ..spec.lang.nodes.call_orders import has_linearization
from ..spec.lang.values import Set, Sort
from ..spec.nodes.paxos import Propose, Value
from ..spec.nodes.raft import Command, Read, Register, Submit
from .host import Boot, Host, Solution
from .raft_rules import Applied, Leads

__all__ = ["Broken", "Clients", "Decree", "Elections", "Registers", "Replication"]

STEADY_MS = 3000
"""How long a leader must stay: longer than any election timeout that the lab allows."""


class Broken(Exception):
    """The outputs violate the property ``name``."""

    def __init__(self, name: str, reason: str) -> None:
        super().__init__(reason)
        self.name = name


class Clients(Host):
    """``winners`` are the nodes that have announced a success, in order."""

    data: ClassVar[type[Sort]]
    properties: ClassVar[tuple[str, ...]]
    heartbeats: ClassVar[tuple[int, ...]] = (0, 1, 2, 4)
    """How often a leader's timer may expire while it serves one group."""
    asks_old_leaders = 0.15
    """The probability of that after each reign."""

    def __init__(self, solution: Solution, seed: int) -> None:
        self.winners: list[int] = []
        self._elections: list[int] = []
        """The number of each step in which a new leader appears."""
        self.requested: set[Any] = set()
        self._values = cycle(self.data)
        super().__init__(solution, seed)

    def make_value(self) -> Any:
        assert len(self.requested) < len(self.data), "a run is shorter than that"
        return next(x for x in self._values if x not in self.requested)

    @abstractmethod
    def ask(self, n: int) -> None:
        """Send a node a new request."""

    @abstractmethod
    def campaign(self, n: int) -> Callable[[], bool]:
        """Make a node begin a ballot or an election. Return what tells that it has a majority."""

    def load(self, n: int, requests: int) -> None:
        """Send a leader some requests."""

    def list_elections_after(self, step: int) -> list[int]:
        """Return the later steps in which a new leader appears."""
        return [x for x in self._elections if x > step]

    def count_decisions(self) -> int:
        return len(self.winners)

    def request_at_random(self) -> None:
        self.ask(self.rng.choice(self.nodes))

    def expire_timer(self, n: int) -> None:
        if timers := [x for owner, x in self.timers if owner == n]:
            self.fire(n, self.rng.choice(timers))

    def refuse(self, name: str, n: int, output: Any, reason: str) -> Broken:
        return Broken(name, f"{self.ids[n]} outputs {render_named(output)}, but {reason}")


class Decree(Clients):
    data = Value
    properties = ("agreement", "validity")
    heartbeats = (0,)
    asks_old_leaders = 0.0

    def ask(self, n: int) -> None:
        self.give(n, Propose(self.make_value()))

    def campaign(self, n: int) -> Callable[[], bool]:
        """Phase 2 shows when an answer makes the proposer send to several nodes again."""
        self.ask(n)
        if not self.flying:
            self.expire_timer(n)
        first = [x for _, _, x in self.flying]
        return lambda: len({b for a, b, x in self.flying if a == n != b and x not in first}) > 1

    def observe(self, n: int, given: Any, outputs: list[Any], replies: list[Any]) -> None:
        if type(given) is Propose:
            self.requested.add(given.value)
        for value in outputs:
            if type(value) is not Value or value not in self.requested:
                raise self.refuse("validity", n, value, "no client has proposed it")
            first, chosen = self.outputs[0]
            if value != chosen:
                raise self.refuse("agreement", n, value, f"{first} has output {chosen}")
            self.winners.append(n)

    def serve(self) -> None:
        for n in self.rng.sample(sorted(self.up), len(self.up)):
            self._propose_until_learned(n)

    def _propose_until_learned(self, n: int) -> None:
        goal = f"make {self.ids[n]} output a value (its client keeps proposing)"
        self.reach(goal, lambda: n in self.winners, lambda: self.ask(n))


class Elections(Clients):
    data = Command
    properties: ClassVar[tuple[str, ...]] = ("election_safety", "leader_has_majority")

    def __init__(self, solution: Solution, seed: int) -> None:
        self.leaders: dict[int, int] = {}
        self._heard = [{n} for n in range(len(solution.ids))]
        """For each node, those from which it may have heard, directly or not."""
        self._elected_at = 0
        super().__init__(solution, seed)

    def ask(self, n: int) -> None:
        """This stage has no requests."""

    def campaign(self, n: int) -> Callable[[], bool]:
        wins = len(self.winners)
        self.expire_timer(n)
        return lambda: len(self.winners) > wins

    def observe(self, n: int, given: Any, outputs: list[Any], replies: list[Any]) -> None:
        if type(given) is Receive:
            self._heard[n] |= self._heard[given.sender]
        for x in (x for x in outputs if type(x) is Leads):
            if not self.suffices(frozenset(self._heard[n])):
                raise self.refuse("leader_has_majority", n, x, "it has heard from no majority")
            if x.term not in self.leaders:
                self.leaders[x.term], self._elected_at = n, self.now
                self._elections.append(len(self.history))
                self.winners.append(n)
            if (other := self.leaders[x.term]) != n:
                raise self.refuse("election_safety", n, x, f"so has {self.ids[other]}")

    def _has_leader(self) -> bool:
        return bool(self.leaders) and self.leaders[max(self.leaders)] in self.up

    def serve(self) -> None:
        goal = "elect a leader (it must output Leads with the highest term)"
        if self.leaders and not self._has_leader():
            term = max(self.leaders)
            goal = f"elect a leader (it must output Leads with a term above {term}, "
            goal += f"in which {self.ids[self.leaders[term]]} was the leader)"
        self.reach(goal, self._has_leader)
        self._elected_at = self.now
        self.reach(
            f"settle on one leader (it must stay for {STEADY_MS // 1000} s)",
            lambda: self._has_leader() and self.now - self._elected_at >= STEADY_MS,
        )


class Replication(Elections):
    properties: ClassVar[tuple[str, ...]] = (
        *Elections.properties,
        "state_machine_safety",
        "validity",
        "applied_in_order",
    )

    def __init__(self, solution: Solution, seed: int) -> None:
        self._log: list[tuple[int, Command | None]] = []
        """Who has first applied each entry, and its command."""
        self._applied = [0] * len(solution.ids)
        self._latest: dict[int, int] = {}
        """The last index that each server has applied since its start."""
        declared = find_declaration((solution.cls,))
        self._applies_once = declared is not None and declared.contract.promises("order")
        super().__init__(solution, seed)

    def ask(self, n: int) -> None:
        self.give(n, Submit(self.make_value()))

    def load(self, n: int, requests: int) -> None:
        for _ in range(requests):
            self.ask(n)
        if self.rng.random() < 0.1:
            self.request_at_random()

    def count_decisions(self) -> int:
        return len(self._log)

    def ask_all(self, request: Any) -> None:
        for n in sorted(self.up):
            self.give(n, request)

    def observe(self, n: int, given: Any, outputs: list[Any], replies: list[Any]) -> None:
        super().observe(n, given, outputs, replies)
        if type(given) is Submit:
            self.requested.add(given.command)
        if given is Boot.RESTART:
            self._latest.pop(n, None)
        for x in (x for x in outputs if type(x) is Applied):
            if self._applies_once and n in self._latest and x.index != self._latest[n] + 1:
                reason = f"its next index is {self._latest[n] + 1}"
                raise self.refuse("applied_in_order", n, x, reason)
            self._latest[n] = x.index
            if x.index not in range(1, self._applied[n] + 2):
                reason = f"its next index is {self._applied[n] + 1}"
                raise self.refuse("applied_in_order", n, x, reason)
            if x.command is not None and x.command not in self.requested:
                raise self.refuse("validity", n, x, "no client has submitted that command")
            self._applied[n] = max(self._applied[n], x.index)
            if x.index > len(self._log):
                self._log.append((n, x.command))
            first, command = self._log[x.index - 1]
            if command != x.command:
                reason = f"{self.ids[first]} has applied {command} there"
                raise self.refuse("state_machine_safety", n, x, reason)

    def serve(self) -> None:
        """Once a command is applied, the client is silent unless the leader changes: a new leader
        may need an entry of its own term."""
        old, terms = {None, *self.requested}, 0

        def find_new_index() -> int:
            return next((i for i, (_, x) in enumerate(self._log, 1) if x not in old), 0)

        def submit() -> None:
            nonlocal terms
            terms = len(self.leaders)
            self.ask_all(Submit(self.make_value()))

        def submit_to_new_leader() -> None:
            if terms != len(self.leaders):
                submit()

        def is_everywhere() -> bool:
            return all(self._applied[n] >= index for n in self.up)

        self.reach("apply a command that a client keeps submitting", find_new_index, submit)
        index = find_new_index()
        self.reach(f"apply entry {index} on each of them", is_everywhere, submit_to_new_leader)
        self.connect(self.nodes)
        goal = f"help the servers that come back later to apply entry {index}"
        self.reach(goal, is_everywhere, submit_to_new_leader)


class Registers(Replication):
    properties = (*Replication.properties, "linearizable")
    asks_old_leaders = 0.7

    def __init__(self, solution: Solution, seed: int) -> None:
        self._calls: list[Read | Submit] = []
        self._returns: list[tuple[int, int, Any]] = []
        self._pending: dict[int, int] = {}
        super().__init__(solution, seed)

    def ask(self, n: int) -> None:
        self.give(n, Read() if self.rng.random() < 0.5 else Submit(self.make_value()))

    def observe(self, n: int, given: Any, outputs: list[Any], replies: list[Any]) -> None:
        if type(given) in (Read, Submit):
            self._pending[n] = len(self._calls)
            self._calls.append(given)
        elif given is Boot.RESTART:
            self._pending.pop(n, None)
        super().observe(n, given, outputs, replies)
        if replies and n in self._pending:
            self._returns.append((self._pending.pop(n), len(self._calls), replies[0]))
            if not self._is_linearizable():
                raise Broken("linearizable", f"{self.ids[n]} replies {render_named(replies[0])}")

    def _is_linearizable(self) -> bool:
        """A call that has not returned matters only if it has written some call's result."""
        returned, _, results = zip(*self._returns, strict=True)
        calls = [
            (i, x)
            for i, x in enumerate(self._calls)
            if i in returned or (isinstance(x, Submit) and x.command in results)
        ]
        return has_linearization(calls, self._returns, Register(), definition=bool)

    def describe_state(self) -> dict[str, Any]:
        history = {"calls": Set(enumerate(self._calls)), "returns": Set(self._returns)}
        return super().describe_state() | history

    def serve(self) -> None:
        first, are_reads = len(self._calls), cycle((True, False))

        def call() -> None:
            self.ask_all(Read() if next(are_reads) else Submit(self.make_value()))

        def is_answered(kind: type) -> bool:
            return any(i >= first and type(self._calls[i]) is kind for i, _, _ in self._returns)

        self.reach("reply to a Submit", lambda: is_answered(Submit), call)
        first = len(self._calls)
        self.reach("reply to a Read", lambda: is_answered(Read), call)
        self.connect(set(self.nodes) - self.up)  # these have missed that write
        self.ask_all(Read())
        for n in sorted(self.up):
            self.repeat_messages(n)
        self.run(self.timeout // 4, steps=100)
