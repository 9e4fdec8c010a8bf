"""Check what is stated about a finished search: each POSTCONDITION, and ``_POSSIBLE``."""

from __future__ import annotations

from collections.abc import Iterator

from ..explore.property_checks import PropertyKind
from ..explore.search import Exploration, Finding
from .evaluate.evaluator import Evaluator
from .evaluate.registers import POSSIBLE, REGISTERS

__all__ = ["check_postconditions"]


def check_postconditions(machine: Evaluator, found: Exploration) -> Iterator[Finding]:
    """Yield what is false, given the registers as the search has left them.

    A POSTCONDITION mostly says that the search got far enough. If it is false, the path to the last
    state shows where the search ended. **Errors** TlaError; CounterUnavailable for a counter that
    only :mod:`.ordered_search` keeps.
    """
    REGISTERS.update(diameter=len(found.levels), distinct=found.states, queue=found.frontier)
    for claim in machine.model.postconditions:
        if machine.evaluate_constant(claim.formula, claim.scope) is not True:
            yield Finding(PropertyKind.REACHABLE, claim.name, found.last_path and found.last_path())
    for claim in machine.model.possible:
        if not REGISTERS.get(POSSIBLE, {}).get(claim.name):
            yield Finding(PropertyKind.REACHABLE, claim.name, None)
