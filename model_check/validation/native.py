"""Compare native code with the interpreter, on states where that agrees with plain Python."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from typing import Any, cast

from ...spec.lang.errors import SpecError
from ..backends.codec import State as Cells
from ..backends.symmetry import SymmetryGroup
from ..explore.native_probe import NativeCodeProbe, NativeExpansion
from ..explore.system import State
from ..ir.read_write_sets import components_written
from .disagreement import Disagreement
from .interpreter import InterpreterValidator

__all__ = ["compare_native_with_interpreter"]

ORBITS = 3
"""For about this many successors it is confirmed that the representative is in their orbit."""


def compare_native_with_interpreter(
    validator: InterpreterValidator,
    probe: NativeCodeProbe,
    states: Sequence[State],
    symmetry: SymmetryGroup | None,
    *,
    complete: bool,
) -> None:
    """Expand these states again with the run's native code: each alone, since the other states and
    their successors could hide a wrong successor, and then in one batch as in the search.

    After a ``complete`` search it must find no reason to stop. **Errors** Disagreement.
    """
    stored = dict.fromkeys(map(probe.representative, states))
    if None in stored:
        raise validator.reference.disagreement_error("native code cannot store a state", None, None)
    expected = _ExpectedSteps(validator, probe, list(stored), symmetry)
    expected.check_write_sets()
    if not (states := list(expected.steps)):
        return
    stopping: list[State] = []
    for state in states:
        if (expansion := probe.expand([state])) is None:
            stopping.append(state)
        else:
            expected.compare([state], expansion)
    if (expansion := probe.expand(states)) is not None:
        expected.compare(states, expansion)
    elif complete:  # a state alone may stop at a bound, in a successor that the search had stored
        raise expected.error("native code stops where the search went on", (stopping or states)[0])
    expected.check_representatives()


class _ExpectedSteps:
    """The interpreter's steps out of some stored states. Each method that compares them with native
    code raises Disagreement."""

    def __init__(
        self,
        validator: InterpreterValidator,
        probe: NativeCodeProbe,
        states: Sequence[State],
        symmetry: SymmetryGroup | None,
    ) -> None:
        self._validator, self._symmetry = validator, symmetry
        self.steps: dict[State, Sequence[tuple[str, Any, State]]] = {}
        self._inside: dict[State, bool] = {}
        for state in states:
            with suppress(SpecError):  # the search stopped before it got there
                steps = validator.system.successor_tuples(state)
                for _, _, target in steps:
                    if target not in self._inside:
                        self._inside[target] = validator.system.is_within_constraints(target)
                self.steps[state] = steps
        self._chosen = {x: probe.representative(x) for x in self._inside}

    def error(self, what: str, state: State, action: str = "") -> Disagreement:
        """Build the error for a difference in this state."""
        reference = self._validator.reference
        return reference.disagreement_error(
            what, reference.protocol_member_span(action), self._validator.field_values(state)
        )

    def check_write_sets(self) -> None:
        """Check that steps change only the write sets of their actions. After a step, native code
        skips the properties that read nothing in its write set."""
        system = self._validator.system
        kept = {}
        for action in system.spec.actions:
            written = components_written(system.spec, action)
            cells = system.cells.all_cells
            kept[action.name] = [c for c in cells if c.dependency_key not in written]
        for state, steps in self.steps.items():
            for name, _, target in steps:
                for cell in kept[name]:
                    if cast("Cells", target)[cell.number] != cast("Cells", state)[cell.number]:
                        what = f"{name} changes {cell.field}, but native code assumes otherwise"
                        raise self.error(what, state, name)

    def compare(self, states: Sequence[State], expansion: NativeExpansion) -> None:
        """Compare the number of steps of each action, and the set of successors."""
        steps = [(state, name, target) for state in states for name, _, target in self.steps[state]]
        counts = Counter(action for _, action, _ in steps)
        for action in self._validator.system.actions:
            if counts[action] != expansion.steps[action]:
                native = f"{expansion.steps[action]} in native code"
                what = f"{action} has {counts[action]} steps in plain Python, but {native}"
                raise self.error(what, states[0], action)
        stored = dict.fromkeys(states, True) | expansion.targets
        for state, action, target in steps:
            chosen, inside = self._chosen[target], self._inside[target]
            if chosen not in stored and not self._has_symmetric_state(target, list(stored)):
                what = f"a state that {action} leads to is missing in native code"
                raise self.error(what, state, action)
            if stored.get(chosen, inside) != inside:
                what = f"native code evaluates the constraint wrongly after {action}"
                raise self.error(what, state, action)
        targets = list(dict.fromkeys(target for _, _, target in steps))
        for target in expansion.targets.keys() - {*(self._chosen[x] for x in targets), *states}:
            if not self._has_symmetric_state(target, targets):
                what = "native code has a successor that plain Python does not have"
                raise self.error(what, states[0])

    def check_representatives(self) -> None:
        """Check for some successors that their representatives are in their orbits."""
        moved = [
            (state, action, target)
            for state, steps in self.steps.items()
            for action, _, target in steps
            if self._chosen[target] not in (target, None)
        ]
        for state, action, target in moved[:: len(moved) // ORBITS + 1]:
            if not self._has_symmetric_state(target, [self._chosen[target]]):
                what = f"native code stores a state for another that differs, after {action}"
                raise self.error(what, state, action)

    def _has_symmetric_state(self, state: State, others: Sequence[State]) -> bool:
        symmetry = self._symmetry
        return symmetry is not None and any(symmetry.in_same_orbit(state, x) for x in others)
