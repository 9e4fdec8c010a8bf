"""A specification as an oracle for an implementation: is this step enabled, and where does it lead?
The specification runs as plain Python, and its answers are memoised."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, get_origin

from ...spec.lang.errors import UsageError
from ...spec.lang.execute import Execution, Snapshot
from ...spec.lang.model import Model
from ...spec.lang.network import Network

__all__ = ["Action", "SpecificationOracle"]

Action = tuple[str, tuple[Any, ...]]
"""The name of an action, and its arguments."""


class SpecificationOracle:
    """One instance of a specification, in which chosen steps can be taken."""

    def __init__(self, model: Model) -> None:
        self.model = model
        self.execution = Execution(model)
        self.taken: dict[tuple[Snapshot, str, tuple[Any, ...]], Snapshot | None] = {}

    @property
    def action_names(self) -> tuple[str, ...]:
        """The names of all actions, in source order."""
        return tuple(self.execution.actions)

    @property
    def network_field_names(self) -> tuple[str, ...]:
        """The fields that hold messages in flight."""
        return tuple(
            name for name, (t, _) in self.execution.fields.items() if get_origin(t) is Network
        )

    def elements_of_sort(self, sort: type[Any]) -> tuple[Any, ...]:
        """Return the elements of a sort, in order."""
        found: tuple[Any, ...] = self.execution.universe.elements[sort]
        return found

    def make_state(self, fields: Mapping[str, Any], restarts: int = 0) -> Snapshot:
        """Build the state with these field values, after ``restarts`` restarts."""
        execution = self.execution
        with execution.universe:
            return execution.freeze(execution.protocol(**fields), restarts)

    def state_to_protocol_object(self, state: Snapshot) -> Any:
        """Return a state as a fresh object of the specification's class."""
        with self.execution.universe:
            return self.execution.thaw(state)

    def field_values(self, state: Snapshot) -> Mapping[str, Any]:
        """Return the values of a state's fields."""
        there = self.state_to_protocol_object(state)
        return {name: getattr(there, name) for name in self.execution.fields}

    def initial_states(self) -> frozenset[Snapshot]:
        return frozenset(self.execution.initial())

    def take_step(
        self, state: Snapshot, action: str, arguments: tuple[Any, ...]
    ) -> Snapshot | None:
        """Return the state after this step, or None if it is not enabled in ``state``.

        **Errors** UsageError if there is no such action; SpecError for a run-time error in the
        specification.
        """
        key = (state, action, arguments)
        if key not in self.taken:
            self.taken[key] = self._take_step_uncached(*key)
        return self.taken[key]

    def _take_step_uncached(
        self, state: Snapshot, action: str, arguments: tuple[Any, ...]
    ) -> Snapshot | None:
        if action not in self.execution.actions and action != "restart":
            raise UsageError(f"{self.execution.protocol.__name__} has no action {action}")
        return self.execution.take(state, action, arguments)

    def state_after_steps_or_disabled_index(
        self, state: Snapshot, actions: Sequence[Action]
    ) -> Snapshot | int:
        """Return the state after all these steps, or the position of the first disabled one."""
        for i, (name, arguments) in enumerate(actions):
            after = self.take_step(state, name, arguments)
            if after is None:
                return i
            state = after
        return state
