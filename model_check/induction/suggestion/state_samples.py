"""Sample the reachable states of small instances, in all of which a lemma must hold."""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ....spec.lang.classes import dataclass
from ....spec.lang.execute import Execution, Snapshot
from ....spec.lang.model import Model
from ...backends.interpret import Interpreter
from ...backends.plain_python import make_execution
from ...explore.reachable import ReachableStates
from ...explore.system import State
from ..conditions import VerificationConditions

__all__ = ["StateSample", "sample_states"]

STEPS = 40
"""The length of a random walk."""


@dataclass(frozen=True, slots=True)
class StateSample:
    """Reachable states of one instance, as plain Python snapshots.

    ``complete`` is true if these are all reachable states. ``broken`` lists the invariants that one
    of them violates.
    """

    model: Model
    execution: Execution
    states: Sequence[Snapshot]
    complete: bool
    broken: tuple[str, ...]


def sample_states(
    conditions: VerificationConditions, model: Model, most: int, seed: int = 0
) -> StateSample:
    """Return all reachable states if there are fewer than ``most``. Otherwise take half of the
    sample breadth-first and half from random walks, which go deeper.

    **Errors** SpecError when a step reads an undefined value.
    """
    kept = {p.name for p in conditions.invariants}
    properties = tuple(p for p in conditions.spec.properties if p.name in kept)
    spec = replace(conditions.spec, properties=properties, refinements=())
    system = Interpreter(spec, replace(model, lengths=None, integers=None))
    found, complete = _search_breadth_first(system, most)
    if not complete:
        found = dict.fromkeys(list(found)[: most // 2])
        for state in _random_walk_states(system, seed, 4 * most):
            found.setdefault(state)
            if len(found) >= most:
                break
    broken = dict.fromkeys(x for state in found for x in system.broken_invariants(state))
    execution = make_execution(model.protocol, system.model, system.codec.universe)
    return StateSample(model, execution, [system.decode(s) for s in found], complete, tuple(broken))


def _search_breadth_first(system: Interpreter, most: int) -> tuple[dict[State, None], bool]:
    states = ReachableStates(system.initial(), system.successors)
    complete = all(len(states) < most for _ in states)
    return dict.fromkeys(visit.state for visit in states.visits), complete


def _random_walk_states(system: Interpreter, seed: int, steps: int) -> Iterator[State]:
    """Yield the states of ``steps`` random steps, restarting regularly from an initial state."""
    chance = random.Random(seed)
    initial = system.initial()
    state, length = chance.choice(initial), 0
    for _ in range(steps):
        after = system.successors(state)
        if not after or length == STEPS:
            state, length = chance.choice(initial), 0
            continue
        state, length = chance.choice(after).target, length + 1
        yield state
