"""Evaluate the rules and the facts on random runs of the real code, in plain Python.

No formula and no solver takes part, so this checks the proof independently. It also discards most
wrong guesses, and shows a real step when a rule or a fact fails.
"""

from __future__ import annotations

import random
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice
from typing import Any, NamedTuple

from ....spec.lang.execute import Execution, Snapshot, parameter_names
from ....spec.lang.model import Model
from ....spec.lang.mutable_values import thaw_fields
from ....spec.machine.language import Kind, State, View, members_of
from .facts import Fact, Subject
from .obligations import INPUTS, MIRROR, QUORUMS
from .subject import MAILBOXES

STEPS = 120
"""Enough for three terms with a few entries each."""
WEIGHTS = {"receive": 40.0, "timeout": 3.0, "request": 5.0, "restart": 0.7, "start": 40.0}
"""How often each action is tried. Any other has the weight of a request."""
LOSS, REPEAT, PARTITION = 0.05, 0.05, 0.04
"""The chances that a message is lost, that an old one arrives, and that another node is cut off."""
MOST_RUNS, QUIET_RUNS = 16, 3
"""To refute a guess costs the solver more than a run. ``QUIET_RUNS`` that refute none end it."""
ROUGH_RUNS, RIVALRY = 4, 0.1
"""After ``ROUGH_RUNS``, every second run is *calm*: timeouts and requests of all nodes but one have
the chance ``RIVALRY``. So a leader lasts, and has several proposals at once."""
DRAWS = 3
"""The outcomes of a handler's random calls that are tried."""
MISREADINGS = (
    ArithmeticError, AssertionError, AttributeError, LookupError, NameError, RuntimeError,
    StopIteration, TypeError, ValueError,
)  # fmt: skip
"""A fact or a rule that raises one of these is not true."""


class Step(NamedTuple):
    """A step of a run, with the cluster before and after it, and the machine's state after it.
    The ``trail`` has the action and the arguments of each step up to this one."""

    trail: tuple[tuple[str, tuple[Any, ...]], ...]
    action: str
    arguments: Mapping[str, Any]
    before: Any
    after: Any
    state: State
    snapshot: Snapshot  # of the cluster after it


class Sampler:
    """Draws runs of one instance. **Errors** SpecError if its code raises an error."""

    def __init__(self, model: Model, machine: type[State], view: type[View], ids: Any) -> None:
        self.execution = Execution(replace(model, restarts=0, lengths=None, integers=None))
        self.model = model
        self._machine, self._view, self._ids = machine, view, ids
        self._rng, self._rules = random.Random(0), members_of(machine, Kind.RULE)
        self.steps = 0
        self._runs: list[tuple[list[Step], dict[str, Step]]] = []

    def find_violations(self, facts: Sequence[Fact], runs: int) -> dict[str, Step]:
        """Return the first step after which each rule or fact is false, if there is one. Each call
        begins with the same runs. There are more while they still refute guesses."""
        found: dict[str, Step] = {}
        with self.execution.universe:
            for number in range(max(runs, MOST_RUNS)):
                steps, broken = self._get_run(number)
                left = [x for x in facts if x.name not in found]
                for step in steps:
                    if false := [*self.list_false(step, left, is_last=step is steps[-1])]:
                        found |= {x: step for x in false if x not in found}
                        if any(x.is_guess and x.name in false for x in left):
                            runs = max(runs, number + 1 + QUIET_RUNS)
                        left = [x for x in left if x.name not in found]
                if broken:
                    return found | broken
                if number + 1 >= runs:
                    break
        return found

    def _get_run(self, number: int) -> tuple[list[Step], dict[str, Step]]:
        """Return a run, and the first rule that it breaks. The history means nothing after that."""
        if number == len(self._runs):
            steps = [*self.draw_run(is_calm=number >= ROUGH_RUNS and number % 2 == 0)]
            self.steps += len(steps)
            broken = dict(islice(((x, y) for y in steps for x in self.list_broken(y)), 1))
            for step in broken.values():
                del steps[len(step.trail) :]
            if steps and not broken and not _holds(steps[-1].state.are_quorums_sound):  # type: ignore[attr-defined]  # each machine has it
                broken = {QUORUMS: steps[-1]}
            self._runs.append((steps, broken))
        return self._runs[number]

    def list_broken(self, step: Step) -> list[str]:
        """Return the rules that a step breaks."""
        return [k for k, x in self._rules.items() if _has_acted(step) and not _holds(x, step.state)]

    def list_false(self, step: Step, facts: Sequence[Fact], *, is_last: bool) -> Iterator[str]:
        """Test what the step has changed, and at the end of a run everything."""
        state, cluster = step.state, step.after
        changed = [
            cluster.nodes[x] for x in self._ids if is_last or x == step.arguments.get("node", x)
        ]
        if not all(_holds(self._view(state, x).is_current) for x in changed):  # type: ignore[attr-defined]  # likewise
            yield MIRROR
        sent = [x for name in MAILBOXES for x in _list_new(step, name, is_all=is_last)]
        for fact in facts:
            cases: Iterable[Sequence[Any]] = [[x] for x in changed]
            if fact.subject is Subject.MESSAGE:
                cases = [(x[0], x[-2], x[-1]) for x in sent if type(x[-1]) is fact.about]
            elif fact.subject is Subject.CLUSTER:
                cases = [[cluster]]
            if not all(_holds(fact.function, state, *x) for x in cases):
                yield fact.name

    def draw_run(self, *, is_calm: bool = False) -> Iterator[Step]:
        execution, rng, servers = self.execution, self._rng, [*self._ids]
        snapshot = next(iter(execution.initial()))
        cluster: Any = thaw_fields(execution.thaw(snapshot))
        state = self._machine([], self._view(None, cluster.nodes[servers[0]]), servers[0])
        names = [*execution.actions]
        weights = [WEIGHTS.get(x, WEIGHTS["request"]) for x in names]
        waiting, delivered, cut_off = list[Any](), list[Any](), None
        step = Step((), "", {}, cluster, cluster, state, snapshot)
        favourite = rng.choice(servers) if is_calm else None
        for name in rng.choices(names, weights, k=STEPS * 10):
            if rng.random() < PARTITION / 4:
                cut_off = rng.choice([None, *servers])
            arguments = self._draw_arguments(name, step.snapshot, waiting, delivered)
            if arguments is None or (name == "receive" and cut_off in arguments[:2]):
                continue
            is_rival = is_calm and name in ("timeout", "request") and arguments[0] != favourite
            if is_rival and rng.random() > RIVALRY:
                continue
            after = self.take(step.snapshot, name, arguments)
            if after is None and self._has_draw(name):  # this step may make no random call
                after = self.take(step.snapshot, name, arguments := (*arguments[:-1], 0))
            if after is None:
                continue
            yield (step := self.observe(self.describe_step(step, name, arguments, after)))
            waiting += (x for x in _list_new(step, "sent") if rng.random() > LOSS)
            if len(step.trail) == STEPS:
                return

    def describe_step(
        self, last: Step, name: str, arguments: tuple[Any, ...], snapshot: Snapshot
    ) -> Step:
        """Return the step after the ``last``, with the machine as it was."""
        given = dict(zip(parameter_names(self.execution.actions[name]), arguments, strict=False))
        trail, cluster = (
            (*last.trail, (name, arguments)),
            thaw_fields(self.execution.thaw(snapshot)),
        )
        return Step(trail, name, given, last.after, cluster, last.state, snapshot)

    def observe(self, step: Step) -> Step:
        """Let the machine take the step too, if it is one of a node."""
        if (node := step.arguments.get("node")) not in [*self._ids]:
            return step
        inputs = {x: step.arguments.get(x) for action, x in INPUTS if action == step.action}
        sent = _list_new(step, "sent")
        view = self._view(step.state, step.after.nodes[node], step.after, sent=sent, **inputs)
        return step._replace(state=self._machine(step.state.run, view, node))

    def take(self, snapshot: Snapshot, name: str, arguments: tuple[Any, ...]) -> Snapshot | None:
        if name != "restart":
            return self.execution.take(snapshot, name, arguments)
        steps = self.execution.steps_of(name, snapshot)
        return next((x.state for x in steps if x.arguments == arguments), None)

    def _has_draw(self, action: str) -> bool:
        return "draw" in parameter_names(self.execution.actions[action])[-1:]

    def _draw_arguments(
        self, name: str, snapshot: Snapshot, waiting: list[Any], delivered: list[Any]
    ) -> tuple[Any, ...] | None:
        """To list all steps would take too long, so messages are drawn here."""
        execution, rng = self.execution, self._rng
        method = execution.actions[name]
        if name == "receive" and len(parameter_names(method)) == 3 + self._has_draw(name):
            if waiting and rng.random() > REPEAT:
                delivered.append(message := waiting.pop(rng.randrange(min(len(waiting), 4))))
            elif delivered and rng.random() < REPEAT:
                message = rng.choice(delivered)
            else:
                return None
            draw = [rng.randrange(DRAWS)] if self._has_draw(name) else []
            return message[1], message[0], message[2], *draw
        if name == "start" and all(execution.thaw(snapshot).started.values()):  # type: ignore[attr-defined]  # it has this action
            return None
        choices = [*execution.choices(method, lambda: execution.thaw(snapshot))]
        return rng.choice(choices) if choices else None


def _has_acted(step: Step) -> bool:
    return step.arguments.get("node") == step.state.me and step.state.before is not step.state


def _list_new(step: Step, mailbox: str, *, is_all: bool = False) -> list[Any]:
    old, new = (frozenset(getattr(x, mailbox, ())) for x in (step.before, step.after))
    return sorted(new if is_all else new - old, key=repr)


def _holds(function: Any, *arguments: object) -> bool:
    try:
        return bool(function(*arguments))
    except MISREADINGS:
        return False
