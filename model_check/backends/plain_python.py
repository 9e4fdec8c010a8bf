"""Plain Python as an engine: slow, and the reference that the other engines must agree with."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, partial
from typing import Any, cast, get_origin

from ...spec.lang.execute import Execution, Snapshot, action_parameters
from ...spec.lang.model import Model, constants_of
from ...spec.lang.network import BagNetwork, FifoNetwork, Network
from ...spec.lang.protocol import Protocol, methods_of
from ...spec.lang.values import Universe
from ..explore.system import GuardStatistics, LivenessInstance, State, TemporalOperator, Transition

__all__ = ["PlainPythonSystem", "make_execution", "plain_python_system"]


def plain_python_system(model: Model) -> PlainPythonSystem:
    """Return the model as a transition system that plain Python runs."""
    return PlainPythonSystem(model)


def make_execution(
    protocol: type[Protocol],
    model: Model,
    universe: Universe,
    make: Callable[[Model], Execution] | None = None,
    *,
    restarts: bool = False,
) -> Execution:
    """Build a plain Python execution in a given universe, for the model's protocol or for one that
    it refines, which has fewer constants, and restarts only if ``restarts`` is set."""
    make = make or partial(Execution, universe=universe)
    if protocol is model.protocol:
        execution = make(model)
    else:
        known = constants_of(protocol)
        constants = {k: v for k, v in model.constants.items() if k in known}
        execution = make(
            replace(
                model,
                protocol=protocol,
                constants=constants,
                restarts=model.restarts if restarts else 0,
                properties=None,
                fairness=(),
                expect=None,
                lengths=None,
                integers=None,
            )
        )
    execution.universe = universe
    return execution


class PlainPythonSystem:
    """A :class:`~..explore.system.System` whose states are snapshots.

    It treats methods as black boxes, so it reports neither premises nor how often a ``require``
    held.
    """

    key: Callable[[State], State] | None = None

    def __init__(self, model: Model, execution: Callable[[Model], Execution] | None = None) -> None:
        self.model = model
        self._make_execution = execution
        self.execution = (execution or Execution)(model)
        self.universe = self.execution.universe
        self.invariants = self._method_names_of_kind("invariant")
        self.step_invariants = self._method_names_of_kind("step_invariant")
        self.reachables = self._method_names_of_kind("reachable")
        self.refinements = self._method_names_of_kind("refines")
        self._forms = {
            name: form
            for form in TemporalOperator
            for name in self._method_names_of_kind(form.value)
        }
        self.liveness = tuple(self._forms)
        self._constraints = self._method_names_of_kind("constraint")
        self._terminals = self._method_names_of_kind("terminal")
        self.actions = (*self.execution.actions, *self._fault_action_names())
        self._abstract_steps: dict[tuple[str, Snapshot], frozenset[Snapshot]] = {}

    def _method_names_of_kind(self, kind: str) -> tuple[str, ...]:
        return tuple(methods_of(self.model.protocol, kind))

    def _fault_action_names(self) -> tuple[str, ...]:
        """Return the names of the fault actions that the model adds."""
        network = self.model.network
        loses = isinstance(network, BagNetwork | FifoNetwork) and network.loses
        duplicates = isinstance(network, BagNetwork) and network.duplicates
        fields = self.execution.fields.items()
        networks = [name for name, (t, _) in fields if get_origin(t) is Network]
        found = []
        for name in networks:
            of = f"_{name}" if len(networks) > 1 else ""
            found += [f"lose{of}"] * loses + [f"duplicate{of}"] * duplicates
        return (*found, *["restart"] * (self.model.restarts > 0))

    @cached_property
    def _abstract_executions(self) -> dict[str, Execution]:
        return {name: self._abstract_execution(name) for name in self.refinements}

    def _abstract_execution(self, name: str) -> Execution:
        method = methods_of(self.model.protocol, "refines")[name]
        abstract = method.__abstract__  # type: ignore[attr-defined]  # set by @refines
        restarts = getattr(method, "__restarts__", False)
        return make_execution(
            abstract, self.model, self.universe, self._make_execution, restarts=restarts
        )

    # ------------------------------------------------------------------------------- steps
    def initial(self) -> Sequence[State]:
        return list(self.execution.initial())

    def successors(self, state: State) -> Sequence[Transition]:
        steps = self.execution.successors(_as_snapshot(state))
        return [Transition(s.action, s.arguments, s.state) for s in steps]

    # -------------------------------------------------------------------------- properties
    def _holds(self, name: str, state: State) -> bool:
        return self.execution.holds(name, _as_snapshot(state))

    def is_within_constraints(self, state: State) -> bool:
        return all(self._holds(name, state) for name in self._constraints)

    def is_terminal(self, state: State) -> bool:
        return any(self._holds(name, state) for name in self._terminals)

    def broken_invariants(self, state: State, only: Container[str] | None = None) -> Sequence[str]:
        return [
            name
            for name in self.invariants
            if (only is None or name in only) and not self._holds(name, state)
        ]

    def broken_step_invariants(
        self, state: State, target: State, only: Container[str] | None = None
    ) -> Sequence[str]:
        before, after = _as_snapshot(state), _as_snapshot(target)
        holds = self.execution.holds
        return [
            name
            for name in self.step_invariants
            if (only is None or name in only) and not holds(name, before, after)
        ]

    def satisfied_reachability_properties(
        self, state: State, names: Iterable[str]
    ) -> Sequence[str]:
        return [name for name in names if self._holds(name, state)]

    def liveness_instances(self, name: str) -> Sequence[LivenessInstance]:
        choices = self.execution.choices_of_claim(name)
        return [LivenessInstance(name, self._forms[name], chosen) for chosen in choices]

    def evaluate_premise_and_conclusion(
        self, claim: LivenessInstance, state: State
    ) -> tuple[bool, bool]:
        found = self.execution.judge(claim.name, claim.arguments, _as_snapshot(state))
        return found if isinstance(found, tuple) else (True, found)

    def liveness_arguments_by_name(self, claim: LivenessInstance) -> Mapping[str, Any]:
        names = list(inspect.signature(getattr(self.model.protocol, claim.name)).parameters)[1:]
        return dict(zip(names, claim.arguments, strict=True))

    def invariants_with_premise(self) -> Sequence[str]:
        return ()

    def invariants_with_true_premise(self, state: State, names: Iterable[str]) -> Sequence[str]:
        return ()

    # ------------------------------------------------------------------------- refinements
    def broken_initial_refinements(self, state: State) -> Sequence[str]:
        return [
            name
            for name in self.refinements
            if self._abstract_state(name, state)
            not in set(self._abstract_executions[name].initial())
        ]

    def broken_refinements(self, state: State, target: State) -> Sequence[str]:
        broken = []
        for name in self.refinements:
            before, after = self._abstract_state(name, state), self._abstract_state(name, target)
            if before != after and after not in self._abstract_successors(name, before):
                broken.append(name)
        return broken

    def _abstract_state(self, name: str, state: State) -> Snapshot:
        with self.universe:
            image = self.execution.image(name, _as_snapshot(state))
            return self._abstract_executions[name].freeze(image)

    def _abstract_successors(self, name: str, state: Snapshot) -> frozenset[Snapshot]:
        key = (name, state)
        if key not in self._abstract_steps:
            abstract = self._abstract_executions[name]
            targets = (s.state for s in abstract.successors(state))
            if abstract.counts_restarts:  # an image has no count, so there is no limit
                targets = ((*x[:-1], 0) for x in targets)
            self._abstract_steps[key] = frozenset(targets)
        return self._abstract_steps[key]

    def abstract_state(self, name: str, state: State) -> Mapping[str, Any]:
        with self.universe:
            return dict(vars(self.execution.image(name, _as_snapshot(state))))

    # ----------------------------------------------------------------------------- showing
    def show(self, state: State) -> Mapping[str, Any]:
        snapshot = _as_snapshot(state)
        with self.universe:
            shown = dict(vars(self.execution.thaw(snapshot)))
        if self.execution.counts_restarts:
            shown["restarts"] = snapshot[-1]
        return shown

    def arguments_by_name(self, transition: Transition) -> Mapping[str, Any]:
        method = self.execution.actions.get(transition.action)
        if method is not None:
            names = list(action_parameters(self.model.protocol, method))
        else:
            names = ["node" if transition.action == "restart" else "m"]
        return dict(zip(names, transition.arguments, strict=True))

    def guard_statistics_of_action(
        self, action: str, states: Iterable[State]
    ) -> Sequence[GuardStatistics]:
        return []


def _as_snapshot(state: State) -> Snapshot:
    return cast("Snapshot", state)
