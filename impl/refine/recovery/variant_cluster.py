"""A model's cluster in the recovery test, with the goal of its base.

It differs from ``check_recovery`` in three ways. The requests of the past are those that the
cluster allows. The nodes say themselves who is a member. And an idle cluster has to catch up too.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cache, partial
from itertools import combinations, product
from random import Random
from typing import Any, NamedTuple, Self

from ....model_check.answers.value_formatting import render, sort_key
from ....model_check.rounds.scripts import PlainStep
from ....spec.lang.errors import BallotproofError, SpecError, UsageError
from ....spec.lang.mistakes import explained
from ....spec.lang.model import Model
from ....spec.lang.node import durable_fields, node_types
from ....spec.lang.nodes.description import description_of
from ....spec.lang.nodes.roles import split_nodes
from ....spec.lang.recovery_goal import RecoveryGoal
from ....spec.lang.source import written_hints_of
from ....spec.lang.stored_types import alternatives
from ....spec.lang.values import Sort
from ...core import Receive, TimerExpired
from .faults import DOWN, end_faults
from .node_code import Clients, NodeCluster, detach, list_atoms
from .refused_steps import StepRefused, uses_require
from .timed_cluster import BURST, Limits, Stalled

__all__ = ["VALUES", "Aftermath", "BrokenPromise", "Role", "VariantCluster"]

VALUES = 4
"""The elements of a sort such as ``Command``. Only the request after the faults has the last."""
IDLE_TIMEOUTS = 4
"""An idle cluster first gets this long, in which it has usually elected a leader."""
DUE_REQUESTS = 2
"""So many are made in turn, since a request can leave the cluster unable to take the next."""
MOST_STEPS_TO_STAND = 200
LATELY_TIMEOUTS = 3
"""A node that no voter has sent anything for so long has been removed, and is no learner."""


class Role:
    """What :class:`NodeCluster` reads of a ``NodeClass``. Use it inside the model's universe."""

    def __init__(self, model: Model, cls: Any) -> None:
        description = description_of(model.protocol)
        self.cls, self.classes, self.timing = cls, description.roles, description.timing
        self.types, self.durable = node_types(cls), durable_fields(cls)
        self.ids = [x for role in self.classes for x in node_types(role).id]
        self.places = {x: i for i, x in enumerate(self.ids)}


class HandlerFailed(Exception):  # as Stalled
    """A handler has raised an exception in the last of these steps."""

    def __init__(self, error: SpecError, model: Model, steps: Sequence[PlainStep]) -> None:
        super().__init__(error.message)
        self.error, self.model, self.steps = error, model, [*steps]


class BrokenPromise(Stalled):
    """Its arguments are the promise, and what has happened instead."""


class Aftermath(NamedTuple):
    """What happens when the faults end. The seed decides all delays."""

    healthy: frozenset[int]
    is_idle: bool
    seed: int
    others: str = DOWN
    promises: Sequence[Callable[[VariantCluster], None]] = ()


class VariantCluster(NodeCluster):
    """``steps`` records each input of a node. ``client_request`` is the type of the base's, and
    ``base_roles`` are its node classes, or none to mean all."""

    def __init__(
        self,
        model: Model,
        goal: RecoveryGoal,
        client_request: Any,
        base_roles: tuple[type, ...],
        rng: Random,
    ) -> None:
        self.model, self.goal, self.client_request = model, goal, client_request
        self.steps: list[PlainStep] = []
        self.allowed: dict[int, list[Any]] = {}
        self.by_class: dict[int, list[list[Any]]] = {}
        self.posted: list[tuple[Any, Any, Any]] = []
        self.last_posted: dict[tuple[int, int], int] = {}
        """When each node has last sent something to each other."""
        self.outbox: list[tuple[int, Any]] = []
        self.replied: set[int] = set()
        self.most_requests = 0
        """The most that one node has had before the faults ended."""
        self.broken: BrokenPromise | None = None
        self.delays: dict[tuple[int, Any], tuple[int, int]] = {}
        description = description_of(model.protocol)
        self.may_refuse = any(map(uses_require, description.roles))
        self.limit = self.blocking_limit = ""
        """The place of a `require` that may be a bound of the model, and has refused a step after
        the faults; and the same if the goal was then missed."""
        self.actions, self.lists_requests = description.actions, "requests" in description.overrides
        roles: Any = [Role(model, x) for x in description.roles]
        each = tuple(role for role in roles for _ in role.types.id)
        self.of_base = {n for n, x in enumerate(each) if issubclass(x.cls, base_roles or object)}
        """The nodes that the goal's functions can read. A variant may add other roles."""
        self.has_base = bool(base_roles)
        self.idle_messages: set[type] = set()
        """What ``serves_removed_voter`` saw sent to a removed voter that got no command."""
        super().__init__(each, Clients(goal.goal, goal.timeout_ms, None), rng)
        self.founders = self._list_voters()
        self._list_new = cache(lambda x: [*filter(self._is_new, list_atoms(x))])

    @property
    def pace(self) -> int:
        """``timeout`` grows to the longest timer, which may be a rare task of the variant. Delays
        that grew with it would exceed the base's election timeout."""
        return self.goal.timeout_ms if self.has_base else self.timeout

    # -------------------------------------------------------------------------------------- steps
    def restart(self, n: int, lost: bool = False) -> None:
        action = "restart" if n in self.servers else "start"
        if action == "start" or action in self.actions:
            if action in self.actions:
                self.steps.append(PlainStep(action, (self.code.ids[n],)))
            super().restart(n)

    def step(self, n: int, given: Any) -> tuple[Any, tuple[()]]:
        me = self.code.ids[n]
        if type(given) is Receive:
            taken = PlainStep("receive", (me, self.code.ids[given.sender], given.message))
        elif type(given) is TimerExpired:
            taken = PlainStep("timeout", (me, given.timer))
        else:
            taken = PlainStep("request", (me, given))
        if taken.action not in self.actions:
            return self.servers[n], ()
        self.steps.append(taken)
        if not self.may_refuse:
            return super().step(n, given)
        before = self.copy_node(self.servers[n]), {**self.timers}, {*self.served}
        try:
            return super().step(n, given)
        except StepRefused as refusal:  # a host undoes the step, and drops its input
            self.steps.pop()
            node, self.timers, self.served = before
            self.outbox, self.limit = [], self.limit or refusal.limit
            if type(given) is TimerExpired:
                self.start_timer(n, given.timer, *self.delays[n, given.timer])
            return node, ()

    def call(self, n: int, handler: Callable[..., None], *given: Any) -> tuple[Any, tuple[()]]:
        try:
            result = super().call(n, handler, *given)
        except (BallotproofError, MemoryError):  # a limit of this test, or of the machine
            raise
        except Exception as error:
            raise HandlerFailed(explained(error), self.model, self.steps) from error
        waiting, self.outbox = self.outbox, []
        for to, message in _sort_sends(waiting) if waiting[1:] else waiting:
            self.post(n, to, message)
        return result

    def send(self, node: Any, to: Any, message: Any) -> None:
        self.outbox.append((self.code.places[to], detach(message)))

    def reply(self, node: Any, result: Any) -> None:
        self.replied.add(self.code.places[node])
        super().reply(node, result)

    def post(self, n: int, to: int, message: Any) -> None:
        self.posted.append((self.code.ids[n], self.code.ids[to], message))
        if type(message) not in self.goal.idle_messages:
            self.last_posted[n, to] = self.now
        self.transmit(n, to, message)

    def set_timer(self, node: Any, timer: Any, delay_ms: int) -> None:
        n, least, most = self.code.places[node], max(1, delay_ms), max(1, 2 * delay_ms)
        self.timeout = max(self.timeout, least)  # a variant may wait for longer than its base
        self.delays[n, timer] = least, most
        self.start_timer(n, timer, least, most)

    def replay(self, steps: Sequence[PlainStep]) -> Self:
        """Take those steps that are possible. In place of a message that has not been sent, take
        the latest of its class, so that a past stays meaningful when its terms fall."""
        sent, known = defaultdict[tuple[Any, Any, type], list[Any]](list), 0
        for action, (me, *rest) in steps:
            if action == "tick":
                self.now += me
                continue
            n = self.code.places[me]
            if action == "restart":
                self.restart(n)
            elif action == "timeout" and self.may_expire(n, *rest):
                self.fire(n, *rest)
            elif action == "request" and rest[0] in self.list_allowed(n):
                self.give(n, *rest)
            elif action == "receive":
                for sender, to, x in self.posted[known:]:
                    sent[sender, to, type(x)].append(x)
                known = len(self.posted)
                if alike := sent[rest[0], me, type(rest[1])]:
                    message = rest[1] if rest[1] in reversed(alike) else alike[-1]
                    self.give(n, Receive(self.code.places[rest[0]], message, self.now))
        return self

    def may_expire(self, n: int, timer: Any) -> bool:
        return (n, timer) in self.timers

    # ------------------------------------------------------------------------------------ clients
    def list_allowed(self, n: int) -> list[Any]:
        """Return the requests that the cluster allows a node now."""
        if self.lists_requests or n not in self.allowed:
            whole: Any = object.__new__(self.model.protocol)
            nodes = {self.code.ids[i]: x for i, x in self.servers.items()}
            vars(whole).update(split_nodes(self.code.classes, nodes))
            kinds = alternatives(self.roles[n].types.request)
            listed = (x for x in whole.requests(self.code.ids[n]) if _has_kind(x, kinds))
            self.allowed[n] = sorted(listed, key=sort_key)
            classes = dict.fromkeys(map(type, self.allowed[n]))
            self.by_class[n] = [[x for x in self.allowed[n] if type(x) is y] for y in classes]
        return self.allowed[n]

    def _is_new(self, atom: Any) -> bool:
        return isinstance(atom, Sort) and atom not in self.code.places and atom.index == VALUES - 1

    def find_busiest(self, without: int | None = None) -> int:
        """Return the node that has sent most lately, as a leader has, if it takes requests."""
        sent = Counter(self.code.places[x] for x, _, _ in self.posted[-30:])
        return max(self.askable, key=lambda n: (n != without, sent[n]))

    def draw_node(self) -> int:
        return self.find_busiest() if self.rng.random() < 0.3 else self.rng.choice(self.askable)

    def list_classes(self, n: int, kind: Any = None) -> list[list[Any]]:
        """Return the allowed requests of a kind, in a list for each class."""
        self.list_allowed(n)
        kinds = _list_alternatives(kind or object)
        return [x for x in self.by_class[n] if _has_kind(x[0], kinds)]

    def draw_request(self, n: int, kind: Any = None) -> Any:
        """Return a request that the past may have, or None. A class with few values is not rare."""
        options = self.rng.choice(self.list_classes(n, kind) or [[]])
        shuffled = self.rng.sample(options, min(len(options), VALUES))
        return next((x for x in shuffled if not self._list_new(x)), None)

    def ask(self, n: int, kind: Any = None) -> None:
        if (request := self.draw_request(n, kind)) is not None:
            self.give(n, request)

    def request_at_random(self) -> None:
        self.ask(self.draw_node())

    def request_in_burst(self) -> None:
        n = self.draw_node()
        kind = type(self.draw_request(n))
        for _ in range(BURST):
            self.ask(n, kind)
            self.run(self.longest_delay, steps=self.rng.choice((0, 6)))

    def vary_members(self) -> None:
        """Remove voters until about three are left, so that the others are learners."""
        if self.goal.list_due_requests is not None and self.rng.random() < 0.7:
            with suppress(Stalled):  # a recovery reports that
                for _ in range(max(len(self.nodes) - 3, self.rng.randrange(2))):
                    self.reach("elect a leader", self._list_due_requests)
                    self._carry_out_due_request()
                    self.run(self.timeout)

    def serves_removed_voter(self) -> bool:
        """In a new cluster without faults, remove a voter, restart all nodes, and then the leader.
        Return whether another leader still sends that voter a new command."""
        try:
            self.reach("elect a leader", self._list_due_requests)
            self._carry_out_due_request()
            self.run(IDLE_TIMEOUTS * self.timeout)
            voters = self._list_voters()
            self._settle_after_restart(self.nodes, voters)
            self._settle_after_restart([old := self.find_busiest()], voters)
        except Stalled:  # a recovery reports that
            return False
        removed, first, self.served = self.founders - voters, len(self.posted), set()
        self.retry()
        self.run(self.timeout)
        sent = [x for _, to, x in self.posted[first:] if self.code.places[to] in removed]
        if not (is_served := any(map(self._is_new, list_atoms(sent)))):
            self.idle_messages = {*map(type, sent)}
        return old not in self._list_due_requests() and is_served

    def has_permanent_learner(self) -> bool:
        """After ``serves_removed_voter``, return whether that voter has applied the command,
        although no leader would add it again. A read replica does so."""
        may_return, ids = self.goal.may_return, self.code.ids
        return may_return is not None and any(
            not any(may_return(self.servers[x], ids[n]) for x in self.of_base)
            for n in (self.founders - self._list_voters()) & self.served
        )

    def _settle_after_restart(self, nodes: Sequence[int], voters: set[int]) -> None:
        self.served = set()
        for n in nodes:
            self.restart(n)
        self.reach("all output a new command", lambda: voters <= self.served, self.retry)
        self.run(IDLE_TIMEOUTS * self.timeout)

    def lose_candidate(self, term_of: Callable[[Any], int]) -> None:
        """Silence the leader until another node enters a new term. That one fails in the middle of
        its step, so only one node hears it: a learner, if there is one."""
        self.passes, self.longest_delay = lambda _a, _b, _m: True, 1
        self.run(2 * self.timeout)
        leader, terms = self.find_busiest(), {n: term_of(self.servers[n]) for n in self.of_base}
        self.passes = lambda a, _b, _m: a != leader
        for _ in range(MOST_STEPS_TO_STAND):
            self.run(self.timeout, steps=1)
            if ahead := [n for n in sorted(terms) if term_of(self.servers[n]) > terms[n]]:
                self.healthy = frozenset(self.nodes) - {ahead[0]}
                others = self.healthy - {leader}
                hearer = self.rng.choice(sorted(others - self._list_voters() or others or {leader}))
                self.passes = lambda _a, b, _m: b == hearer  # noqa: B023  # the loop ends here
                self.run(self.longest_delay)
                return

    def _new_request(self, n: int) -> Any:
        """Return a request of the base's kind with data that no earlier one had, if possible."""
        kind = self.roles[n].types.request
        if self.binding is not None and self.goal.goal != "reply":
            declared = self.binding.contract.request
            kind = declared if declared in alternatives(kind) else kind
        kind = self.client_request or kind
        options = [x for each in self.list_classes(n, kind) for x in each]
        new = [*filter(self._list_new, options)]
        if self.goal.goal == "apply" and options and not new:
            raise UsageError("no request has data that could tell it from the earlier ones")
        return self.rng.choice(new or options) if options else None

    def retry(self) -> None:
        for n in self.askable:
            if n in self.healthy & self.up and (request := self._new_request(n)) is not None:
                self.asked.add(n)
                self.marks += self._list_new(request)
                self.give(n, request)
                self.run(4 * self.longest_delay)

    # -------------------------------------------------------------------------------------- goals
    def _is_quorum_for(self, n: int, servers: frozenset[int]) -> bool:
        if self.goal.is_quorum is None:
            return self.suffices(servers)
        return self.goal.is_quorum(self.servers[n], frozenset(self.code.ids[x] for x in servers))

    def list_keepers(self) -> frozenset[int]:
        """Return the healthy nodes, but for those that the contract allows to store no log."""
        stores_log = getattr(self.binding and self.binding.contract, "stores_log", None)
        asked = self.healthy & self.of_base if stores_log else ()
        return self.healthy - {n for n in asked if stores_log and not stores_log(self.servers[n])}

    def has_healthy_quorum(self) -> bool:
        """Whether the healthy nodes may decide in the view of each node that is up, or are all."""
        is_everyone, keepers = len(self.healthy) == len(self.nodes), self.list_keepers()
        return is_everyone or all(self._is_quorum_for(n, keepers) for n in self.up & self.of_base)

    def deserves_retry(self, retries: int) -> bool:
        """Each request of the past may have started a ballot, which takes a retry to overtake."""
        return retries <= self.most_requests and not self.limit and self.has_healthy_quorum()

    def _list_voters(self) -> set[int]:
        """Return the healthy nodes on which some quorum depends, in the view of each of them."""
        sizes = range(len(self.nodes) + 1)
        groups = [frozenset(x) for size in sizes for x in combinations(self.nodes, size)]
        voters = set(self.healthy)
        for viewer in self.healthy & self.of_base:
            quorums = {x for x in groups if self._is_quorum_for(viewer, x)}
            voters = {n for n in voters if any(x - {n} not in quorums for x in quorums)}
        return voters

    def list_members(self) -> frozenset[int]:
        """Return the healthy nodes that must catch up: the voters and the learners. A former voter
        is no learner if it has been removed for good. Unless the variant ``keeps_learners``,
        neither is a node to which no voter sends any more."""
        voters, since = self._list_voters(), self.now - LATELY_TIMEOUTS * self.timeout
        may_return = self.goal.may_return or (lambda _node, _other: False)
        learners = {
            n
            for voter, n in product(voters & self.of_base, self.of_base - voters)
            if self.goal.keeps_learners or self.last_posted.get((voter, n), since - 1) >= since
            if n not in self.founders or may_return(self.servers[voter], self.code.ids[n])
        }
        return self.list_keepers() & (voters | learners)

    def _list_behind(self) -> set[int]:
        is_behind, servers = self.goal.is_behind, self.servers
        pairs = product(self.list_keepers() & self.of_base, repeat=2)
        return {a for a, b in pairs if is_behind and is_behind(servers[a], servers[b])}

    def list_laggards(self) -> list[int]:
        """After a stall, return the nodes that miss what others have reached."""
        if not self.asked:
            return sorted(self._list_behind())
        is_partial = self.goal.goal == "apply" and self.served
        return sorted(self.list_keepers() - self.served) if is_partial else []

    def _has_caught_up(self) -> bool:
        behind = self._list_behind()
        return not behind or behind.isdisjoint(self.list_members())

    def _is_applied_everywhere(self) -> bool:
        kinds = {self.roles[n].cls for n in self.served}
        waiting = {n for n in self.healthy - self.served if self.roles[n].cls in kinds}
        return not waiting or waiting.isdisjoint(self.list_members())

    def _answer_each_kind(self) -> None:
        """Each kind of call needs a reply: from some node, or from all if the contract says so."""
        self.serve()
        caller, given = description_of(self.model.protocol).types.caller, self.client_request
        if caller is None:
            return
        of_all = self.binding.contract.every_node_replies if self.binding else ()
        operation, _ = written_hints_of(caller.linearizable_as.apply).values()
        nodes = [n for n in sorted(self.healthy) if self.roles[n].cls is caller]
        for kind in (x for x in alternatives(operation) if isinstance(x, type) and x is not Any):
            asked = {n for n in nodes if any(isinstance(x, kind) for x in self.list_allowed(n))}
            self.client_request, self.asked, self.served = kind, set(), set()
            if asked and kind in of_all:
                has_all = partial(asked.issubset, self.served)
                self.reach(f"all reply to a retried {kind.__name__}", has_all, self.retry)
            elif asked:
                self.reach(f"reply to a retried {kind.__name__}", lambda: self.served, self.retry)
        self.client_request = given

    def _list_due_requests(self) -> dict[int, list[Any]]:
        """Return those that the cluster allows, for each node that decides on them."""
        list_due = self.goal.list_due_requests
        due = {n: list_due(self.servers[n]) for n in sorted(self.of_base)} if list_due else {}
        return {
            n: [r for r in self.list_allowed(n) if r in x] for n, x in due.items() if x is not None
        }

    def _carry_out_due_request(self) -> None:
        if not (due := [x for each in self._list_due_requests().values() for x in each]):
            return
        request = self.rng.choice(due)

        def is_settled() -> bool:
            return any(request not in x for x in self._list_due_requests().values())

        def retry() -> None:
            for n in (n for n in self.askable if request in self.list_allowed(n)):
                self.give(n, request)

        self.reach(f"carry out a retried {render(request)}", is_settled, retry)

    def _apply_single_command(self) -> None:
        """Send each node one command, and nothing more. A node that keeps or passes on the command
        has taken it, and only an election excuses its loss."""
        if (term_of := self.goal.term_of) is None or self.goal.goal != "apply":
            return

        def list_terms() -> list[int]:
            return [term_of(self.servers[n]) for n in sorted(self.healthy & self.of_base)]

        terms, first = list_terms(), len(self.posted)
        for n in sorted(self.healthy.intersection(self.askable)):
            if (request := self._new_request(n)) is not None:
                self.asked.add(n)
                self.marks += self._list_new(request)
                self.give(n, request)
        kept = [*([*vars(self.servers[n]).values()] for n in self.asked), self.posted[first:]]
        try:
            if any(map(self._is_new, list_atoms(kept))):
                goal = "output a single command while clients send nothing more"
                self.reach(goal, lambda: self.served or list_terms() != terms)
        finally:
            self.asked = set()

    def recover_after_faults(self, recovery: Aftermath) -> str | None:
        """End the faults, and return the goal that a quorum then misses, if any."""
        self.rng, self.healthy, self.limits = Random(recovery.seed), recovery.healthy, Limits()
        end_faults(self, recovery.others)
        self.events, self.limit, self.broken, self.last_posted = [], "", None, {}
        asked = Counter(x.arguments[0] for x in self.steps if x.action == "request")
        self.most_requests = max(asked.values(), default=0)
        for key in [*self.timers]:  # so the stall depends on nothing but the recorded steps
            self.start_timer(*key, *self.delays[key])
        try:
            if recovery.is_idle:
                self.run(IDLE_TIMEOUTS * self.timeout)
                self.reach("catch up while no client asks for anything", self._has_caught_up)
                for _ in range(DUE_REQUESTS if len(self.healthy) == len(self.nodes) else 0):
                    self._carry_out_due_request()
                self._apply_single_command()
                for promise in recovery.promises:
                    promise(self)
            elif self.goal.goal == "apply":
                self.reach("output a new command", lambda: self.served, self.retry)
                self.reach("all output a new command", self._is_applied_everywhere, self.retry)
            elif self.goal.goal == "reply":
                self._answer_each_kind()
            else:
                self.serve()
        except Stalled as stall:
            self.blocking_limit = self.limit
            self.broken = stall if isinstance(stall, BrokenPromise) else None
            return str(stall.args[0]) if self.has_healthy_quorum() and not self.limit else None
        return None


def _sort_sends(sends: Sequence[tuple[int, Any]]) -> list[tuple[int, Any]]:
    """Put the recipients and messages of one call into an order that does not depend on that of a
    set or dict, since each then draws its delay."""
    by_class = {(to, type(message).__name__): (to, message) for to, message in sends}
    if len(by_class) == len(sends):
        return [by_class[x] for x in sorted(by_class)]
    return sorted(sends, key=lambda x: (x[0], sort_key(x[1])))


_list_alternatives = cache(alternatives)


def _has_kind(value: Any, kinds: Sequence[Any]) -> bool:
    return any(not isinstance(x, type) or isinstance(value, x) for x in kinds)
