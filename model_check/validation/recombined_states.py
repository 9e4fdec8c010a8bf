"""Compare properties where they are false, on states that are recombined from those of a run.

In a run that holds, every property is true in every sampled state. A translation that makes a
property too weak agrees with plain Python there, and differs only in the rare state that violates
it. States that take their parts from two different states violate properties often.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import Any, cast

from ...spec.lang.errors import InternalError, SpecError
from ..explore.native_probe import NativeCodeProbe
from ..explore.system import State
from ..ir.read_write_sets import components_written
from .interpreter import InterpreterValidator

__all__ = ["compare_native_on_recombined_states", "compare_on_recombined_states"]

NATIVE_CROSSOVERS = 24
"""Native code checks the invariants in at most this many recombined states."""


def compare_on_recombined_states(
    validator: InterpreterValidator, states: Sequence[State], calls: int
) -> None:
    """Compare the interpreter's properties with plain Python's, for about the given number of calls
    of them.

    A step invariant is evaluated on two unrelated states. **Errors** Disagreement.
    """
    chance, reference = validator.random, validator.reference
    end = reference.calls + calls
    for first, second in islice(_random_state_pairs(validator, states), calls):
        if reference.calls >= end:
            break
        mixed = tuple(map(chance.choice, zip(first, second, strict=True)))
        validator.compare_on_arbitrary_states(mixed, second)


def compare_native_on_recombined_states(
    validator: InterpreterValidator, probe: NativeCodeProbe, states: Sequence[State]
) -> None:
    """Change one cell of states that satisfy the invariants. If that violates one, native code must
    notice it after every action that can change the cell. **Errors** Disagreement."""
    system, reference = validator.system, validator.reference
    writes = [components_written(system.spec, action) for action in system.spec.actions]
    cells = system.cells.all_cells
    for first, second in islice(_random_state_pairs(validator, states), NATIVE_CROSSOVERS):
        cell = validator.random.choice([c for c in cells if first[c.number] != second[c.number]])
        mixed = (*first[: cell.number], second[cell.number], *first[cell.number + 1 :])
        broken: Sequence[str] = []
        with suppress(SpecError, InternalError):  # an unreachable state may raise errors
            broken = system.broken_invariants(mixed, validator.holding)
        actions = [i for i, written in enumerate(writes) if cell.dependency_key in written]
        for number in probe.actions_reporting_no_violation(mixed, actions) if broken else ():
            action = system.actions[number]
            what = f"{broken[0]} is False, but native code does not notice that after {action}"
            raise reference.disagreement_error(
                what, reference.protocol_member_span(broken[0]), validator.field_values(mixed)
            )


def _random_state_pairs(
    validator: InterpreterValidator, states: Sequence[State]
) -> Iterator[Sequence[tuple[Any, ...]]]:
    """Yield pairs of different states, as tuples of cells, without end if there are two."""
    while len(states) > 1:
        yield cast("Sequence[tuple[Any, ...]]", validator.random.sample(states, 2))
