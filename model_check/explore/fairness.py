"""The weak and strong fairness assumptions of a model in Python.

An *assumption* with ``each`` stands for one *condition* for each choice of those parameters. A
condition is enabled where one of its steps is possible, and is taken by any of them. A step that
changes nothing counts for neither.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...spec.lang.classes import dataclass
from ...spec.lang.fairness import Fairness, Strength
from ...spec.lang.model import Model
from .search import Path
from .system import System, Transition

__all__ = [
    "Concern",
    "FairnessAssumption",
    "LassoFairnessStatus",
    "fairness_assumptions",
    "fairness_assumptions_of",
    "fairness_conditions_taken_by",
    "fairness_statuses_of_lasso",
]

Concern = tuple[int, tuple[Any, ...]]
"""A fairness condition: the index of an assumption, and the values of its ``each`` parameters."""


@dataclass(frozen=True, slots=True)
class FairnessAssumption:
    """A fairness assumption. For each of its actions, ``places`` has the positions of the ``each``
    parameters among the arguments of a step."""

    strong: bool
    places: Mapping[str, tuple[int, ...]]
    text: str = ""


def fairness_assumptions(model: Model) -> tuple[FairnessAssumption, ...]:
    """Return a model's weak and strong fairness. **Errors** SpecError for an unknown action."""
    return fairness_assumptions_of([x for x in model.fairness if x.actions], model)


def fairness_assumptions_of(
    listed: Iterable[Fairness], model: Model
) -> tuple[FairnessAssumption, ...]:
    return tuple(
        FairnessAssumption(
            f.strength is Strength.STRONG,
            f.places(model.protocol, model.at("fairness")),
            str(f),
        )
        for f in listed
    )


def fairness_conditions_taken_by(
    demands: Sequence[FairnessAssumption], step: Transition
) -> Iterator[Concern]:
    """Yield the fairness conditions that a step takes, provided that it changes the state."""
    for number, demand in enumerate(demands):
        places = demand.places.get(step.action)
        if places is not None:
            yield number, tuple([step.arguments[i] for i in places])


@dataclass(frozen=True, slots=True)
class LassoFairnessStatus:
    """How the cycle of a lasso treats one fairness condition.

    ``step`` is an example of a step that takes it. ``taken`` is the number of the first step of the
    cycle that does, and ``disabled`` that of the first state of the cycle where none is possible.
    The initial state has the number 0, and a step has the number of its target.
    """

    concern: Concern
    demand: FairnessAssumption
    step: Transition
    taken: int | None
    disabled: int | None

    @property
    def is_fair(self) -> bool:
        return self.taken is not None or (self.disabled is not None and not self.demand.strong)


def fairness_statuses_of_lasso(
    system: System, demands: Sequence[FairnessAssumption], path: Path, loop: int
) -> list[LassoFairnessStatus]:
    """Return how a lasso treats each fairness condition that is enabled somewhere in its cycle.

    This is simple and slow: it computes the steps of each state again. The lasso is fair if every
    result is.
    """
    states = path.states()
    cycle = states[loop:-1] or states[loop:]
    first: dict[Concern, Transition] = {}
    enabled: list[set[Concern]] = []
    taken: dict[Concern, int] = {}
    for place, state in enumerate(cycle):
        here = set()
        goes_to = states[loop + place + 1] if loop + place + 1 < len(states) else state
        for step in system.successors(state):
            if step.target == state:
                continue
            for concern in fairness_conditions_taken_by(demands, step):
                here.add(concern)
                first.setdefault(concern, step)
                if step.target == goes_to:
                    taken.setdefault(concern, loop + place + 1)
        enabled.append(here)
    return [
        LassoFairnessStatus(
            concern,
            demands[concern[0]],
            step,
            taken.get(concern),
            next((loop + i for i, here in enumerate(enabled) if concern not in here), None),
        )
        for concern, step in sorted(first.items(), key=lambda item: item[0][0])
    ]
