"""Explain a liveness counterexample of a model in Python, and confirm it in plain Python."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any, get_args

from ....spec.lang.errors import InternalError, SpecError
from ....spec.lang.execute import Execution
from ....spec.lang.network import BagNetwork, FifoNetwork
from ....spec.lang.nodes.description import description_of
from ....spec.lang.protocol import methods_of
from ....spec.lang.source import hints_of
from ....spec.lang.values import TotalOrder
from ...answers.counterexample import ViolatedProperty, behaviour_from_path
from ...answers.node_steps import format_cluster_element, format_node_step
from ...answers.phrases import pluralise
from ...answers.replay import replay
from ...answers.value_formatting import render, render_call
from ...backends.interpret import Interpreter
from ...explore.environment import Event, Nodes
from ...explore.fair_loss import judge_lasso
from ...explore.fairness import (
    LassoFairnessStatus,
    fairness_assumptions,
    fairness_statuses_of_lasso,
)
from ...explore.predicate_liveness import index_of_violating_state
from ...explore.search import DeadEnd, Finding, Path
from ...explore.system import LivenessInstance, State, TemporalOperator, Transition
from ...nodes.system import TabulatedSystem
from .python_liveness import LOST_OUTPUT_ADVICE, PythonLiveness

__all__ = ["explain_lasso"]

OF_HOST = ("start", "restart", "timeout", "receive")

MOST_REASONS = 12
"""At most this many fairness conditions are explained one by one."""

MOST_CALLS = 4
"""At most this many steps or messages are named in one line."""

MOST_STATES, MOST_PLAIN_STATES = 5_000, 100
"""Guards are counted in this many states, and a full network is looked for in this many."""


def explain_lasso(
    liveness: PythonLiveness, finding: Finding, claim: ViolatedProperty
) -> ViolatedProperty:
    """Return the property with the reasons why the behaviour violates it and is fair."""
    assert finding.path is not None
    assert finding.claim is not None
    explainer = _Explainer(liveness, finding.path)
    if not isinstance(liveness.system, TabulatedSystem):  # whose paths are replayed on live nodes
        explainer.confirm_in_plain_python(finding)
    chosen = liveness.system.liveness_arguments_by_name(finding.claim)
    named = ", ".join(f"{n} = {render(v)}" for n, v in chosen.items())
    reasons = [f"for {named}"] if chosen else []
    if (lossy := liveness.with_lost_outputs.get(finding.name)) is not None:
        assert lossy.path is not None
        explainer = _Explainer(liveness, lossy.path)
        reasons += explainer.explain_lost_outputs()
    if finding.dead_end is not None:
        return claim.with_reasons(*reasons, *explainer.explain_dead_end(finding.dead_end))
    assert finding.loop is not None
    return claim.with_reasons(*reasons, *explainer.explain_cycle(finding.claim, finding.loop))


def _join_some(texts: Iterable[str]) -> str:
    distinct = list(dict.fromkeys(texts))
    more = len(distinct) - MOST_CALLS
    return ", ".join(distinct[:MOST_CALLS]) + f" and {more} more" * (more > 0)


def _describe_down(down: Nodes) -> str:
    return f"{', '.join(sorted(map(render, down)))} {'stay' if len(down) > 1 else 'stays'} down"


class _Explainer:
    def __init__(self, liveness: PythonLiveness, path: Path) -> None:
        self.liveness, self.path = liveness, path
        self.model, self.system = liveness.model, liveness.system
        self.environment = liveness.environment

    def confirm_in_plain_python(self, finding: Finding) -> None:
        """Replay a behaviour, and the fairness of a lasso. **Errors** InternalError."""
        taken = replay(self.model, behaviour_from_path(self.system, self.path, finding.loop))
        is_violated = finding.loop is None or finding.name in {b.name for b in taken.long_run}
        is_violated |= finding.name in self.liveness.with_lost_outputs  # which a replay keeps
        if not (taken.is_valid and is_violated):
            raise InternalError(
                f"engines disagree: in plain Python the behaviour that breaks {finding.name} "
                f"{'does not break it' if taken.is_valid else 'is none'}"
            )

    def explain_lost_outputs(self) -> Iterator[str]:
        for n, (state, step) in enumerate(
            zip(self.path.states(), self.path.steps, strict=False), 1
        ):
            if step not in self.system.successors(state):
                yield f"the crash in step {n + 1} keeps what step {n} stored, but loses an output"
        yield LOST_OUTPUT_ADVICE

    def _of_host(self) -> list[str]:
        is_cluster = self.environment.is_cluster
        return [x for x in self.system.actions if is_cluster and x in OF_HOST and x != "restart"]

    def _call(self, step: Transition) -> str:
        given = self.system.arguments_by_name(step)
        of_node = format_node_step(step.action, given) if self.environment.is_cluster else None
        return of_node or render_call(step.action, given.values())

    # ---------------------------------------------------------------------------------- cycles
    def explain_cycle(self, claim: LivenessInstance, loop: int) -> Iterator[str]:
        states = self.path.states()
        cycle = states[loop:-1] or states[loop:]
        yield from self._describe_violating_state(claim, loop)
        if self.environment.is_plain:
            yield from self._explain_plain_fairness(claim, loop)
        else:
            yield from self._explain_faults(claim, loop, cycle)
        fair = list(dict.fromkeys(x for f in self.environment.fairness for x in f.actions))
        steps = [(state, x) for state in cycle for x in self.system.successors(state)]
        moving = [step for state, step in steps if step.target != state]
        if self.environment.is_cluster:  # whose host's actions are explained above
            fair = [x for x in fair if x not in OF_HOST] + ["tick"] * (
                "tick" in self.system.actions
            )
            moving = [x for x in moving if x.action not in OF_HOST]
        taken = {step.action for step in (*moving, *self.path.steps[loop:])}
        enabled = {step.action for _, step in steps}
        stuck = [x for x in fair if x not in taken]
        yield from self._explain_guards([x for x in stuck if x not in enabled], cycle)
        if idle := [x for x in stuck if x in enabled]:
            yield f"enabled, but without effect: {', '.join(idle)}"
        yield from self._explain_full_network(cycle, [*fair, *self._of_host()])
        if loop < len(self.path.steps):
            return
        if calls := _join_some(map(self._call, moving)):
            yield f"enabled, but not required by any fairness condition: {calls}"
        elif self.environment.is_cluster:
            yield (
                "no timer that is set has an effect" if "timeout" in enabled else "no timer is set"
            )
        elif not enabled:
            yield "nothing is enabled"
        elif others := [x for x in self.system.actions if x in enabled and x not in idle]:
            yield f"what is enabled changes nothing: {', '.join(others)}"

    def _describe_violating_state(self, claim: LivenessInstance, loop: int) -> Iterator[str]:
        """Say in which state of the behaviour the violation shows."""
        if (number := index_of_violating_state(self.system, claim, self.path, loop)) is None:
            return
        where = f"after step {number}" if number else "in the initial state"
        if claim.form is TemporalOperator.LEADS_TO:
            yield f"its premise is true {where}, and its conclusion never from then on"
        else:
            again = "for ever" if loop == len(self.path.steps) else "again and again"
            yield f"it is false {where}, {again}"

    def _explain_plain_fairness(self, claim: LivenessInstance, loop: int) -> Iterator[str]:
        assumed = fairness_assumptions(self.model)
        accounts = fairness_statuses_of_lasso(self.system, assumed, self.path, loop)
        if not all(account.is_fair for account in accounts):
            raise InternalError(f"the behaviour that breaks {claim.name} is not fair")
        if not assumed:
            yield "no fairness is assumed, so a behaviour may stop anywhere; add some to the model"
        yield from map(self._explain_condition, accounts[:MOST_REASONS])
        if len(accounts) > MOST_REASONS:
            yield f"and fair to {len(accounts) - MOST_REASONS} more"

    def _explain_condition(self, account: LassoFairnessStatus) -> str:
        """Say how a behaviour meets one fairness condition."""
        assumed = self.environment.fairness[account.concern[0]]
        arguments = self.system.arguments_by_name(account.step)
        named = ", ".join(f"{name} = {render(arguments[name])}" for name in assumed.each)
        head = f"fair to {' or '.join(assumed.actions)}{' for ' * bool(named)}{named}"
        if account.taken is not None:
            return f"{head}: taken in step {account.taken}"
        if account.disabled == 0:
            return f"{head}: not enabled in the initial state"
        return f"{head}: not enabled after step {account.disabled}"

    def _explain_faults(
        self, claim: LivenessInstance, loop: int, cycle: Sequence[State]
    ) -> Iterator[str]:
        events = self.liveness.events
        fairness, unmet = judge_lasso(events, self.path, loop)
        if unmet:
            raise InternalError(f"the behaviour that breaks {claim.name} is not fair")
        if fairness.down:
            yield f"{_describe_down(fairness.down)} or cut off"
        taken = {step[:2] for step in self.path.steps[loop:]}
        offered = [events.listed[x] for state in cycle for x, _ in fairness.steps(state)]
        arriving = {m for x in offered if x[:2] in taken for m in x.received}
        lost = {m for x in offered for m in x.received if fairness.is_connected(m)} - arriving
        if lost and self.environment.keeps_messages:
            shown = sorted(format_cluster_element("sent", m) for m in lost)
            yield f"lost, and never sent again: {_join_some(shown)}"
        due = [x for x in offered if x.expired and x.node not in fairness.down]
        if late := [x for x in due if x[:2] not in taken]:
            shown = sorted(format_cluster_element("timers", x.expired) for x in late)
            yield f"set again or cancelled before it expires: {_join_some(shown)}"
        if not (self.environment.fairness or self.environment.is_cluster):
            yield "no action is assumed fair, so no node has to send anything"

    # ------------------------------------------------------------------------------- dead ends
    def explain_dead_end(self, dead_end: DeadEnd) -> Iterator[str]:
        down, region, bound, steps, is_shown = dead_end
        events = self.liveness.events
        facts = ["faults end here", *[_describe_down(down)] * bool(down)]
        if steps and is_shown:
            facts[0] = f"faults end after step {len(self.path.steps) - steps}"
        elif steps:
            facts.append(f"{pluralise(steps, 'further step')} can lead to a dead end")
        elif self.environment.may_lose and region[0] != self.path.last:
            facts.append("the messages in flight are lost")
        yield "; ".join(facts)
        within = f" within {bound}" * bool(bound)
        yield f"{pluralise(len(region), 'state')} can follow{within}, and the goal is true in none"
        states = region[:MOST_STATES]
        offered = [(events.listed[x], y != state) for state in states for x, y in events.of(state)]
        moving = {x.action for x, moves in offered if moves and x.node not in down}
        enabled = {x.action for x, _ in offered}
        faults = {x.action for x, _ in offered if x.is_fault} | {"start", "restart"}
        stuck = [x for x in methods_of(self.model.protocol, "action") if x not in moving | faults]
        yield from self._explain_guards([x for x in stuck if x not in enabled], states)
        if idle := [x for x in stuck if x in enabled]:
            yield f"without effect at the nodes that are up: {', '.join(idle)}"
        if self.environment.is_cluster and "nodes" in self.system.show(region[0]):
            of_those_up = [x for x, _ in offered if x.node not in down and not x.is_fault]
            yield from self._describe_waiting(of_those_up, down)
            yield from self._describe_nodes(states, [x for x, _ in offered if x.node not in down])
            if self.path.steps and not steps:
                yield f"no shorter run stalls, so step {len(self.path.steps)} is the cause"
        yield from self._explain_full_network(states, stuck)

    def _describe_waiting(self, events: Sequence[Event], down: Nodes) -> Iterator[str]:
        """Name the nodes that send messages to a node from which they never hear."""
        sent = {m for x in events for m in x.sent if m[1] not in down}
        links = {m[:2] for m in sent}
        unanswered = [m for m in sent if (m[1], m[0]) not in links]
        for node in sorted({render(m[0]) for m in unanswered}):
            own = [m for m in unanswered if render(m[0]) == node]
            kinds = _join_some(sorted(type(m[2]).__name__ for m in own))
            silent = _join_some(sorted(render(m[1]) for m in own))
            yield f"{node} is stuck: it waits for an answer to {kinds} from {silent}"

    def _describe_nodes(self, states: Sequence[State], events: Sequence[Event]) -> Iterator[str]:
        """Name the classes of messages that never arrive, and the fields that never change."""
        message = description_of(self.model.protocol).types.message
        arriving = {type(m[2]).__name__ for x in events for m in x.received}
        names = [getattr(x, "__name__", "") for x in get_args(message)]
        if (missing := [x for x in names if x not in arriving]) and arriving <= set(names):
            yield f"no node ever receives {', '.join(missing)}"
        shown = ([vars(x) for x in self.system.show(s)["nodes"].values()] for s in states)
        first, changed = next(shown), {"me"}
        for nodes in shown:
            pairs = zip(first, nodes, strict=True)
            changed.update(x for before, after in pairs for x in before if before[x] != after[x])
        if constant := [x for x in first[0] if x not in changed]:
            yield f"no node ever changes {', '.join(constant)}"

    # -------------------------------------------------------------------------- what is stuck
    def _explain_guards(self, actions: Sequence[str], states: Sequence[State]) -> Iterator[str]:
        """Name the guard that blocks each of these actions in all these states."""
        methods = methods_of(self.model.protocol, "action")
        receiving = self.environment.receiving_actions()
        starved, bounds = list[str](), list[str]()
        for name in actions:
            guards = self.system.guard_statistics_of_action(name, states)
            false = next((x for x in guards if x.asked and not x.held), None)
            if self.environment.is_cluster and name in (*OF_HOST, "request"):
                yield {"timeout": "no timer is set", "request": "clients send no request"}.get(
                    name, "no message arrives"
                )
            elif name in receiving and (false is None or false is guards[0]):
                starved.append(name)
            elif false is None:
                yield f"{name} is never enabled"
            else:
                yield f"{name} is never enabled: line {false.line}, {false.text}"
                bounds += self._find_bounds(false.text, methods[name], states[0])
        if starved:
            yield f"no message is there for {', '.join(starved)}"
        yield from (f"a bound of the model may be the cause: {x}" for x in dict.fromkeys(bounds))

    def _find_bounds(self, guard: str, method: Any, state: State) -> Iterator[str]:
        """Yield the constants that a false guard compares with, and its sorts that are used up."""
        universe, words = self.liveness.universe, set(re.findall(r"\w+", guard))
        if re.search("[<>]", guard) is None:
            return
        for name, value in universe.constants.items():
            if name in words and type(value) is int:
                yield f"{name} is {value}"
        shown = set(re.findall(r"\w+", " ".join(map(render, self.system.show(state).values()))))
        for name, sort in hints_of(method).items():
            if name in words and isinstance(sort, type) and issubclass(sort, TotalOrder):
                if (last := render(universe.elements[sort][-1])) in shown:
                    yield f"{sort.__name__} has no element after {last}"

    def _explain_full_network(self, states: Sequence[State], actions: list[str]) -> Iterator[str]:
        """Name the steps of these actions that only the capacity of the network prevents."""
        network, system = self.model.network, self.system
        if not isinstance(network, BagNetwork | FifoNetwork) or network.capacity is None:
            return
        decode: Any = system.decode if isinstance(system, Interpreter) else lambda x: x
        snapshots = [decode(x) for x in states[:MOST_PLAIN_STATES]]

        def list_calls(capacity: int | None) -> list[str]:
            model = replace(self.model, network=replace(network, capacity=capacity), lengths=None)
            universe = replace(self.liveness.universe, network=model.network, _tokens=[])
            steps_of = Execution(model, universe).steps_of
            steps = (step for x in snapshots for name in actions for step in steps_of(name, x))
            return [render_call(x.action, x.arguments) for x in steps]

        with suppress(SpecError):  # in a step that this model never takes
            possible = set(list_calls(network.capacity))
            if blocked := _join_some(x for x in list_calls(None) if x not in possible):
                yield f"the network is full, and so blocks {blocked}; raise its capacity"
