"""Name the rare states from which a cluster seems not to recover (:mod:`.kernel.recoveries`)."""

from __future__ import annotations

from contextlib import closing
from typing import NamedTuple

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.model import Model
from ..native.step import heap
from ..native.step import layout as at
from ..native.step.compiled_node import compile_handlers
from ..native.step.linking import has_llvm
from ..nodes.local_graph import NotLocal
from ..support.time_limit import poll_deadline
from .compiled_steps import CompiledSteps
from .kernel import memory as mem
from .scripts import PlainStep
from .search import MOST_CAPACITY
from .simulator import Reading

__all__ = ["Suspect", "list_suspects"]

WORK_PER_RECOVERY = 200
"""Of the sampling that finds the rare states."""
MOST_SUSPECTS = 150


class Suspect(NamedTuple):
    """After the steps ``past``, the nodes with the numbers ``healthy`` gave no new output."""

    past: list[PlainStep]
    healthy: frozenset[int]


def list_suspects(
    model: Model, recoveries: int, seed: int, *, is_one_decision: bool
) -> list[Suspect] | None:
    """Return suspects, with the shortest past first; None if the code is not compiled."""
    try:
        with model.universe() as universe:
            given = model, universe, Reading(is_translated=True), compile_handlers(model)
            sampler = CompiledSteps(*given, MOST_CAPACITY, is_native=has_llvm())
            with closing(sampler.machine):
                sampler.words[mem.RANDOM] = heap.mix(0, seed)
                sampler.words[mem.WATCHES], sampler.words[mem.SKIPS_DECIDED] = 0, is_one_decision
                return sorted(_search(sampler, recoveries), key=lambda x: len(x.past))
    except (SpecError, Unsupported, NotLocal):
        return None


def _search(sampler: CompiledSteps, recoveries: int) -> list[Suspect]:
    """A run that fails ends the search, since the sampling and the clock report such runs."""
    call, words, suspects = sampler.machine.call, sampler.words, list[Suspect]()
    call("mark_initial_state")
    call("begin_search")
    call("search", recoveries * WORK_PER_RECOVERY)
    sampler.use_reserve()
    words[at.STATUS] = words[mem.ORIGIN] = 0
    for _ in range(recoveries):
        poll_deadline()
        group = call("find_suspect")
        if words[at.STATUS] or len(suspects) == MOST_SUSPECTS:
            break
        if group:
            healthy = frozenset(x for x in range(len(sampler.ids)) if group >> x & 1)
            suspects.append(Suspect([*sampler.read_inputs()], healthy))
    return suspects
