"""Compare native code with the interpreter, on states where that agrees with plain Python."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from typing import cast

from ...spec.lang.errors import SpecError
from ..backends.codec import State as Cells
from ..backends.symmetry import SymmetryGroup
from ..explore.native_probe import NativeCodeProbe
from ..explore.system import State
from ..ir.read_write_sets import components_written
from .interpreter import InterpreterValidator

__all__ = ["compare_native_with_interpreter"]


def compare_native_with_interpreter(
    validator: InterpreterValidator,
    probe: NativeCodeProbe,
    states: Sequence[State],
    symmetry: SymmetryGroup | None,
    *,
    complete: bool,
) -> None:
    """Expand these states again with the run's native code, in one batch as in the search.

    After a ``complete`` search it must find no reason to stop. **Errors** Disagreement.
    """
    stored = dict.fromkeys(map(probe.representative, states))
    if None in stored:
        raise validator.reference.disagreement_error("native code cannot store a state", None, None)
    states = list(stored)
    _check_write_sets(validator, states)
    if _find_native_successor_mismatch(validator, probe, states, symmetry, complete) is None:
        return
    reference = validator.reference
    for some in (*([state] for state in states), states):  # isolate a single state if possible
        if (
            found := _find_native_successor_mismatch(validator, probe, some, symmetry, complete)
        ) is not None:
            name, what = found
            raise reference.disagreement_error(
                what, reference.protocol_member_span(name), validator.field_values(some[0])
            )
    raise reference.disagreement_error("native code gives different answers each time", None, None)


def _check_write_sets(validator: InterpreterValidator, states: Sequence[State]) -> None:
    """Check that steps change only the write sets of their actions. After a step, native code skips
    the properties that read nothing in its write set."""
    system, reference = validator.system, validator.reference
    kept = {}
    for action in system.spec.actions:
        written = components_written(system.spec, action)
        kept[action.name] = [c for c in system.cells.all_cells if c.dependency_key not in written]
    for state in cast("Sequence[Cells]", states):
        with suppress(SpecError):  # as in _find_native_successor_mismatch
            for name, _, target in system.successor_tuples(state):
                for cell in kept[name]:
                    if cast("Cells", target)[cell.number] != state[cell.number]:
                        what = f"{name} changes {cell.field}, but native code assumes otherwise"
                        raise reference.disagreement_error(
                            what,
                            reference.protocol_member_span(name),
                            validator.field_values(state),
                        )


def _find_native_successor_mismatch(
    validator: InterpreterValidator,
    probe: NativeCodeProbe,
    states: Sequence[State],
    symmetry: SymmetryGroup | None,
    complete: bool,
) -> tuple[str, str] | None:
    """Return the action on which native code differs and a description, or None."""
    system = validator.system
    try:
        steps = [step for state in states for step in system.successor_tuples(state)]
        inside = {
            x: system.is_within_constraints(x) for x in dict.fromkeys(step[2] for step in steps)
        }
    except SpecError:
        return None  # the search stopped before it got there, or it would have raised this
    expansion = probe.expand(states)
    if expansion is None:
        return ("", "native code stops where the search went on") if complete else None
    counts = Counter(action for action, _, _ in steps)
    for action in system.actions:
        if counts[action] != expansion.steps[action]:
            native = f"{expansion.steps[action]} in native code"
            return action, f"{action} has {counts[action]} steps in plain Python, but {native}"

    def has_symmetric_state(state: State, others: Sequence[State]) -> bool:
        return symmetry is not None and any(
            symmetry.in_same_orbit(state, other) for other in others
        )

    stored = dict.fromkeys(states, True) | expansion.targets
    chosen = {target: probe.representative(target) for target in inside}
    for action, _, target in steps:
        if chosen[target] not in stored and not has_symmetric_state(target, list(stored)):
            return action, f"a state that {action} leads to is missing in native code"
        if stored.get(chosen[target], inside[target]) != inside[target]:
            return action, f"native code evaluates the constraint wrongly after {action}"
    for target in expansion.targets.keys() - {*chosen.values(), *states}:
        if not has_symmetric_state(target, list(inside)):
            return "", "native code has a successor that plain Python does not have"
    moved = [(action, x) for action, _, x in steps if chosen[x] != x]
    for action, target in moved[:: len(moved) // ORBITS + 1]:
        if not has_symmetric_state(target, [chosen[target]]):
            return action, f"native code stores a state for another that differs, after {action}"
    return None


ORBITS = 3
"""For about this many successors it is confirmed that the representative is in their orbit."""
