"""Search by rounds in several instances beyond a written model.

The work is cut into *shards*: independent searches of one instance, each with its own tables. That
bounds the memory, and lets any number of processes share the work. The first shard in the fixed
order that fails gives the result, so it depends only on the seed and the effort.
"""

from __future__ import annotations

import gc
import math
from collections.abc import Callable, Generator, Sequence
from contextlib import closing, contextmanager
from dataclasses import replace
from typing import NamedTuple

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.model import Model
from ...spec.lang.reflection_cache import caching_reflection
from ..answers.phrases import pluralise
from ..native.step.program import StepProgram
from ..nodes.local_graph import NotLocal
from .compiled_steps import compile_steps
from .confirmation import ConfirmedRun, confirm
from .instances import Growth, needs_whole_states, overrides_between, why_not_sampled
from .scripts import Cue
from .search import RoundSearch, WholeStateSearch
from .shrinking import shrink
from .simulator import Reading, simulating

__all__ = ["Campaign", "Sampling", "Shard", "ShardResult", "Spread", "search_by_rounds"]

PLAN = (
    (3, 3), (5, 4), (4, 3), (2, 1), (3, 8), (5, 22), (4, 14), (3, 10), (6, 2), (7, 3), (5, 6),
)  # fmt: skip
"""The nodes and the work of each shard. Short ones come first, since they find most bugs. Six and
seven nodes get little, since their runs are slow and few bugs need them."""
WORK = 100_000
"""The unit of the plan: up to half a second."""
LEAST_WORK = 20_000
"""A shorter shard is not worth new tables, unless it is the first of its size."""


class Shard(NamedTuple):
    """One search of the instance ``Growth.for_sampling(nodes, turn)`` of the model ``origin``."""

    origin: int
    nodes: int
    turn: int
    work: int
    seed: int


class ShardResult(NamedTuple):
    """Plain data, which passes between processes. ``refusal`` says why nothing was searched."""

    runs: int = 0
    steps: int = 0
    longest: int = 0
    script: list[Cue] | None = None
    refusal: str = ""
    deliveries: int = 0
    validated: int = 0  # compiled steps that were repeated in Python
    fallback: str = ""  # why the Python handlers ran, although the front end reads them
    branches: Sequence[int] = ()  # the indices of those of the step program that have run


Spread = Callable[["Campaign", Sequence[Shard]], Generator[ShardResult, None, None]]
"""Searches some shards, and yields their results in order."""


class Sampling:
    """What has been searched so far. ``failure`` is a run of an instance grown from ``origin``."""

    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.runs = self.steps = self.longest = self.origin = 0
        self.deliveries = self.validated = 0
        self.nodes = set[int]()
        self.refusal = self.fallback = ""
        self.failure: ConfirmedRun | None = None

    def describe(self) -> str:
        """Return the extent of the search, for a report."""
        if not self.runs:
            return f"nothing, since {self.refusal or 'no larger instance is allowed'}"
        runs, steps = pluralise(self.runs, "run"), pluralise(self.longest, "step")
        return f"{runs} of up to {steps} on {self.describe_nodes()} (seed {self.seed})"

    def describe_nodes(self) -> str:
        *fewer, most = sorted(self.nodes)
        nodes = pluralise(most, "node")
        if len(fewer) > 1 and most - fewer[0] == len(fewer):
            return f"{fewer[0]} to {nodes}"
        return f"{', '.join(map(str, fewer))} and {nodes}" if fewer else nodes


def _one_by_one(campaign: Campaign, shards: Sequence[Shard]) -> Generator[ShardResult, None, None]:
    yield from map(campaign.search_shard, shards)


class Campaign:
    """The search beyond some models, which share the work. ``sampling`` survives an interrupt."""

    def __init__(
        self, models: Sequence[Model], *, is_translated: bool, seed: int = 0, may_grow: bool = True
    ) -> None:
        self.growths = [Growth(x, may_grow=may_grow) for x in models]
        self.reading, self.sampling = Reading(is_translated, not may_grow), Sampling(seed)
        self._waiting: list[Shard] = []
        self._turns: dict[tuple[int, int], int] = {}
        self._programs: dict[int, StepProgram | str] = {}

    def plan(self, effort: float) -> list[Shard]:
        """Return the next shards. An effort above 1 makes more of them, and none larger."""
        shards, passes = list[Shard](), math.ceil(effort)
        allowed = [self._list_node_counts(x) for x in self.growths]
        for wanted, units in PLAN * passes:
            for origin, counts in enumerate(allowed):
                if counts and wanted >= min(counts[0], 3):
                    nodes = min(counts, key=lambda x: (abs(x - wanted), -x))
                    turn = self._turns[origin, nodes] = self._turns.get((origin, nodes), -1) + 1
                    work = units * WORK * effort / passes / math.sqrt(len(allowed))
                    if work < LEAST_WORK and turn:
                        continue
                    seed = self.sampling.seed << 32 | turn << 8 | nodes
                    shards.append(Shard(origin, nodes, turn, int(work), seed))
        return shards

    def _list_node_counts(self, growth: Growth) -> list[int]:
        if (reason := why_not_sampled(growth.model)) is not None:
            self.sampling.refusal = reason
            return []
        least = growth.count_nodes(growth.written)
        return [x for x in range(least, max(least, *dict(PLAN)) + 1) if growth.for_sampling(x)]

    def instance_of(self, shard: Shard) -> Model:
        model = self.growths[shard.origin].for_sampling(shard.nodes, shard.turn)
        assert model is not None, "only allowed instances are planned"
        return model

    def program_of(self, origin: int) -> StepProgram | str:
        """Return the compiled handlers, which serve all instances; or else the reason, if the front
        end has accepted the code."""
        if origin not in self._programs:
            self._programs[origin] = ""
            if self.reading.is_translated:
                try:
                    self._programs[origin] = compile_steps(self.growths[origin].model)
                except (SpecError, Unsupported) as error:
                    self._programs[origin] = getattr(error, "message", str(error))
        return self._programs[origin]

    @contextmanager
    def _searching(self, shard: Shard) -> Generator[RoundSearch | WholeStateSearch]:
        model, program = self.instance_of(shard), self.program_of(shard.origin)
        if needs_whole_states(model):
            if isinstance(program, str):
                raise NotLocal(f"its own fields or actions need compiled code, and {program}")
            whole = WholeStateSearch(model, self.reading, shard.seed, program)
            with model.universe(), closing(whole):
                yield whole
            return
        with simulating(model, self.reading) as simulator:
            search = RoundSearch(
                simulator, shard.seed, None if isinstance(program, str) else program
            )
            search.fallback = program if isinstance(program, str) else ""
            with closing(search):
                yield search

    def search_shard(self, shard: Shard) -> ShardResult:
        was_collecting = gc.isenabled()
        gc.disable()  # the tables only grow, so each collection would visit them in vain
        try:
            with self._searching(shard) as search:
                found = search.run(shard.work)
                return ShardResult(
                    search.runs,
                    search.steps,
                    search.longest,
                    None if found is None else found.script,
                    deliveries=search.deliveries,
                    validated=search.validated,
                    fallback=search.fallback,
                    branches=sorted(search.branches),
                )
        except NotLocal as error:
            return ShardResult(refusal=str(error))
        except SpecError as error:  # outside a step, as in an init() for the written size
            return ShardResult(refusal=f"with {pluralise(shard.nodes, 'node')}, {error.message}")
        finally:
            if was_collecting:
                gc.enable()

    @caching_reflection()
    def run(
        self, effort: float = 1.0, spread: Spread = _one_by_one, most_shards: int | None = None
    ) -> Sampling:
        """Search until a run fails, or the work is done. A further call continues the search."""
        planned, sampling = self._waiting or self.plan(effort), self.sampling
        shards = planned[:most_shards]
        self._waiting = planned[len(shards) :]
        with closing(spread(self, shards)) as results:
            for shard, result in zip(shards, results, strict=True):
                sampling.runs += result.runs
                sampling.steps += result.steps
                sampling.deliveries += result.deliveries
                sampling.validated += result.validated
                sampling.fallback = sampling.fallback or result.fallback
                sampling.longest = max(sampling.longest, result.longest)
                sampling.refusal = sampling.refusal or result.refusal
                if result.runs:
                    sampling.nodes.add(shard.nodes)
                if result.script is not None:
                    break
            else:
                return sampling
        growth, sampling.origin = self.growths[shard.origin], shard.origin
        model, script = shrink(growth, self.instance_of(shard), self.reading, result.script)
        if overrides := overrides_between(growth.written, model):
            model = replace(model, name=f"{model.name} with {overrides.describe()}")
        sampling.failure = confirm(model, self.reading, script)
        return sampling


def search_by_rounds(
    model: Model, *, is_translated: bool, seed: int = 0, effort: float = 1.0
) -> Sampling:
    """Search beyond one model, in this process. Code that ``is_translated`` has been accepted by
    the front end, and needs no checks of its determinism."""
    return Campaign([model], is_translated=is_translated, seed=seed).run(effort)
