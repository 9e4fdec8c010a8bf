"""Replay a behaviour in plain Python: validate each step, and report which properties fail where.

No engine is trusted here. Each state is compared with the successors that the specification's own
code computes from the previous state.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from typing import TYPE_CHECKING, cast

from ...spec.lang import execute
from ...spec.lang.classes import dataclass
from ...spec.lang.execute import Execution, Snapshot
from ...spec.lang.fault_assumptions import Kind
from ...spec.lang.mistakes import innermost_span
from ...spec.lang.model import Model
from ...spec.lang.protocol import Disabled
from ..discovery.system_loading import Engine, build_transition_system
from ..explore.environment import Environment, Events
from ..explore.fair_loss import judge_lasso
from ..explore.fairness import fairness_assumptions, fairness_statuses_of_lasso
from ..explore.predicate_liveness import lasso_violates
from ..explore.property_checks import PropertyChecker, PropertyKind, ViolatedProperty
from ..explore.search import Path
from ..explore.system import Transition
from .ansi_colours import PLAIN, Colouriser
from .counterexample import Behaviour, State, Step
from .state_diff import differences
from .value_formatting import render_call

if TYPE_CHECKING:
    from ..backends.plain_python import PlainPythonSystem

__all__ = ["Replay", "ReplayedState", "explain_refusals", "replay"]

REMEMBERED = 1024
"""The number of recent states and steps whose results are cached."""


@dataclass(frozen=True, slots=True)
class ReplayedState:
    """One state of a replay: the step that led to it, whether that step is valid (``real``), the
    ``reasons`` if it is not, and the properties that the state or step violates (``broken``)."""

    call: str
    real: bool
    reasons: tuple[str, ...]
    broken: tuple[ViolatedProperty, ...]


@dataclass(frozen=True, slots=True)
class Replay:
    """A replayed behaviour, starting with the initial state.

    For a lasso, ``long_run`` has the liveness properties that it violates and ``unfair`` the
    fairness assumptions that it does not satisfy. An unfair lasso violates no liveness property.
    """

    states: tuple[ReplayedState, ...]
    long_run: tuple[ViolatedProperty, ...] = ()
    unfair: tuple[str, ...] = ()

    @property
    def is_valid(self) -> bool:
        return all(s.real for s in self.states)

    @property
    def violations(self) -> list[ViolatedProperty]:
        """Every property that is violated somewhere, in order of first occurrence."""
        return list(dict.fromkeys([*(b for s in self.states for b in s.broken), *self.long_run]))

    def text(self, paint: Colouriser = PLAIN) -> list[str]:
        """Format one line per step, followed by why it is invalid and what it violates."""
        width = len(str(len(self.states) - 1))
        indent = " " * (width + 4)
        lines = []
        for number, state in enumerate(self.states):
            mark = paint("good", "yes") if state.real else paint("bad", "NO ")
            lines.append(f"  {number:>{width}}  {mark}  {paint('action', state.call)}")
            lines += [f"{indent}     {reason}" for reason in state.reasons]
            for broken in state.broken:
                said = f"{broken.kind.value} {broken.name} is false here"
                lines.append(f"{indent}     {paint('bad', said)}")
        for broken in self.long_run:
            said = f"{broken.kind.value} {broken.name} is false of this behaviour"
            lines.append(f"{indent}     {paint('bad', said)}")
        lines += [f"{indent}     not fair: {text}" for text in self.unfair]
        return lines


def replay(model: Model, behaviour: Behaviour) -> Replay:
    """Replay every step of a behaviour. After an invalid step, the replay continues from the state
    that the behaviour records.

    **Errors** SpecError if the specification raises an error on the way.
    """
    return _Replayer(model).replay(behaviour)


def explain_refusals(model: Model, behaviour: Behaviour) -> Iterator[tuple[int, str]]:
    """Yield the number of each step of a variant that changes a field of this model, its base, in
    a way that the base does not. The text says what the base would have done."""
    replayer, base = _Replayer(model), model.protocol.__name__
    before, restarts = replayer.to_snapshot(behaviour.initial, 0), 0
    for number, step in enumerate(behaviour.steps, 1):
        restarts += step.action == "restart"
        after = replayer.to_snapshot(step.state, restarts)
        if after != before and step.action not in replayer.system.actions:
            yield number, f"takes a step that {base} does not have"
        elif after != before and (reason := replayer.explain_refusal(before, step, after)):
            yield number, reason
        before = after


class _Replayer:
    def __init__(self, model: Model) -> None:
        self.model = model
        self.execution = Execution(model)
        self.system = build_transition_system(model, Engine.PYTHON)
        self.claims = PropertyChecker(self.system, model.properties, deadlock=model.deadlock)
        self.targets = lru_cache(REMEMBERED)(self._successors_of_action_call)
        self.of_state = lru_cache(REMEMBERED)(self.claims.check_state)
        self.of_step = lru_cache(REMEMBERED)(self.claims.check_step)

    def replay(self, behaviour: Behaviour) -> Replay:
        states = [self.check_initial_state(behaviour.initial)]
        before = self.to_snapshot(behaviour.initial, 0)
        snapshots = [before]
        restarts = 0
        for step in behaviour.steps:
            restarts += step.action == "restart"
            after = self.to_snapshot(step.state, restarts)
            states.append(self.check_step(before, step, after))
            if behaviour.loop is not None:
                snapshots.append(after)
            before = after
        if self.claims.deadlock:
            stuck = self.claims.check_deadlock(before, len(self.system.successors(before)))
            states[-1] = replace(states[-1], broken=(*states[-1].broken, *stuck))
        loop = behaviour.loop
        if loop is None:
            return Replay(tuple(states))
        if snapshots[loop] != snapshots[-1]:
            reason = (
                f"the state with the number {loop} is another one, so nothing goes on from there"
            )
            states[-1] = replace(states[-1], real=False, reasons=(*states[-1].reasons, reason))
        return self.check_liveness(states, behaviour, snapshots, loop)

    def check_liveness(
        self,
        states: list[ReplayedState],
        behaviour: Behaviour,
        snapshots: list[Snapshot],
        loop: int,
    ) -> Replay:
        """Check the fairness assumptions and liveness properties on a lasso."""
        pairs = zip(behaviour.steps, snapshots[1:], strict=True)
        steps = (Transition(s.action, tuple(s.arguments.values()), t) for s, t in pairs)
        path = Path(snapshots[0], tuple(steps))
        unfair = self.find_unmet_assumptions(path, loop)
        broken = [
            ViolatedProperty(PropertyKind.LIVENESS, name)
            for name in ([] if unfair else self.claims.liveness)
            if any(
                lasso_violates(self.system, c, path, loop)
                for c in self.system.liveness_instances(name)
            )
        ]
        return Replay(tuple(states), tuple(broken), tuple(dict.fromkeys(unfair)))

    def find_unmet_assumptions(self, path: Path, loop: int) -> list[str]:
        environment = Environment(self.model)
        if environment.is_plain:
            assumed = fairness_assumptions(self.model)
            accounts = fairness_statuses_of_lasso(self.system, assumed, path, loop)
            return [a.demand.text for a in accounts if not a.is_fair]
        if environment.has(Kind.RANDOM_TIMING):
            return ["random timing, under which no cycle is a counterexample"]
        from ..backends.traffic import PlainTraffic  # noqa: PLC0415  # loads the interpreter

        system = cast("PlainPythonSystem", self.system)
        sorts = [*system.universe.elements.values()]
        events = Events(system, PlainTraffic(system, environment), environment, sorts)
        fairness, unmet = judge_lasso(events, path, loop)
        return sorted(map(fairness.name_assumption, unmet))

    def to_snapshot(self, state: State, restarts: int) -> Snapshot:
        execution = self.execution
        with execution.universe:
            values = {name: state[name] for name in execution.fields}
            return execution.freeze(execution.protocol(**values), restarts)

    def check_initial_state(self, state: State) -> ReplayedState:
        snapshot = self.to_snapshot(state, 0)
        initial = list(self.execution.initial())
        broken = self.claims.check_initial_state(snapshot)
        if snapshot in initial:
            return ReplayedState("initial state", True, (), tuple(broken))
        reasons = ["this is no initial state"]
        if len(initial) == 1:
            there = self.system.show(initial[0])
            reasons += [
                f"  {line}"
                for line in differences(there, self.restrict_state_to_declared_fields(state))
            ]
        return ReplayedState("initial state", False, tuple(reasons), tuple(broken))

    def _successors_of_action_call(
        self, before: Snapshot, action: str, arguments: tuple[object, ...]
    ) -> list[Snapshot]:
        steps = self.execution.steps_of(action, before)
        return [s.state for s in steps if s.arguments == arguments]

    def check_step(self, before: Snapshot, step: Step, after: Snapshot) -> ReplayedState:
        same = self.targets(before, step.action, tuple(step.arguments.values()))
        real = after in same
        steps = [] if real else list(self.execution.successors(before))
        broken = self.of_step(before, after) + self.of_state(after)
        reasons: list[str] = []
        if not step.action:
            return ReplayedState(
                "no action",
                False,
                self.describe_closest_enabled_step(steps, step.state),
                tuple(broken),
            )
        if same and not real:
            reasons.append("the specification leads to another state; the trace differs in:")
            there = self.system.show(same[0])
            reasons += [
                f"  {line}"
                for line in differences(there, self.restrict_state_to_declared_fields(step.state))
            ]
        elif not real:
            reasons.append("this is not enabled")
            reasons += self.describe_failed_guard(before, step)
            others = [s.action for s in steps if s.state == after]
            if others:
                reasons.append(f"the state is reached by {others[0]}")
        return ReplayedState(step.call(), real, tuple(reasons), tuple(broken))

    def explain_refusal(self, before: Snapshot, step: Step, after: Snapshot) -> str:
        same = self.targets(before, step.action, tuple(step.arguments.values()))
        base = self.model.protocol.__name__
        if after in same:
            return ""
        if same:
            there, here = self.system.show(same[0]), step.state
            fields = [x for x in self.execution.fields if x in there and there[x] != here[x]]
            return f"gives {' and '.join(fields) or 'a field'} another value than in {base}"
        _, *quoted = self.describe_failed_guard(before, step) or [""]
        guard = quoted[0].strip() if quoted else ""
        is_whole = guard and guard.count("(") == guard.count(")")
        return f"allows this step; {base} forbids it" + f" by `{guard}`" * bool(is_whole)

    def describe_closest_enabled_step(
        self, steps: Sequence[execute.Step], state: State
    ) -> tuple[str, ...]:
        """Describe the enabled step whose target is closest to a state, and how the two differ."""
        if not steps:
            return ("nothing is possible in the state before",)
        here = self.restrict_state_to_declared_fields(state)
        found = [(differences(self.system.show(s.state), here), s) for s in steps]
        other, step = min(found, key=lambda x: len(x[0]))
        call = render_call(step.action, step.arguments)
        return (
            "nothing leads from the state before to this one",
            f"nearest is {call}; the trace differs in:",
            *(f"  {line}" for line in other),
        )

    def restrict_state_to_declared_fields(self, state: State) -> State:
        return {name: state[name] for name in self.execution.fields}

    def describe_failed_guard(self, before: Snapshot, step: Step) -> list[str]:
        """Quote the ``require`` that disables the step."""
        method = self.execution.actions.get(step.action)
        if method is None:
            return []
        try:
            with self.execution.universe:
                self.execution.call(method, self.execution.thaw(before), *step.arguments.values())
        except Disabled as disabled:
            span = innermost_span(disabled)
            return [] if span is None else [f"at {span}", *span.excerpt().splitlines()]
        except Exception:  # an error before the guard: there is no guard to show
            return []
        return ["its parameters are not among the choices that the specification has"]
