"""The searches of a sweep that see only a part of a large instance: random and bounded search."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from ...spec.lang.errors import SpecError, Unsupported
from ...spec.lang.model import Model
from ..answers.verdict import Unknown, Verdict, Violated
from ..backends.interpret import Interpreter
from ..checking.check import check, property_names, run_check_stages, simulate
from ..checking.compare import base_protocol_of, same_instance_for_protocol
from ..checking.languages.python import LoadedProtocol
from ..checking.search_plan import Plan
from ..discovery.system_loading import Engine
from ..discovery.tla_model import run_with_large_stack_if_tla
from ..explore.search import Exploration, Finding, Limits, SimulationSettings, StopReason
from ..explore.shorten_counterexample import shorten
from .large_instances import EnlargedInstance
from .strategy import (
    FIRST_TURN_S,
    Announce,
    PortfolioSearch,
    SearchAttempt,
    is_violation,
    naming_instance,
)

if TYPE_CHECKING:
    from ..native.search.swarm import SwarmSearch

__all__ = ["BoundedModelCheckSearch", "ConstantsSearch", "RandomSearch", "ResumableSwarmSearch"]

TURN_STEPS = 1 << 20
"""The steps of an instance's first turn. They are counted, not timed, so that a seed repeats."""
ROUNDS_PER_TURN = 6
MOST_GROWTH = 16
"""Later turns are longer, up to this many times."""

BOUNDED_STEPS = 20
SMALL_STATES = 2_000


class ResumableSwarmSearch(LoadedProtocol):
    """An instance under swarm search. Each turn passes through all stages of a check, so its states
    are validated against plain Python, and its counterexample is shortened and replayed."""

    def __init__(self, model: Model, seed: int) -> None:
        super().__init__(model, Plan(engine=Engine.NATIVE, walks=SimulationSettings(seed=seed)))
        self.search_name = "swarm search"
        self.turns = 0
        self._seed = seed
        self._swarm: SwarmSearch | None = None

    def compile(self) -> None:
        if self._swarm is None:
            from ..native.search.swarm import SwarmSearch  # noqa: PLC0415  # loads the compiler

            super().compile()
            assert isinstance(self.system, Interpreter)
            self._swarm = SwarmSearch(self.system, self.claims, self._seed)

    def shorten(self, finding: Finding) -> Finding:
        try:
            return shorten(self.system, finding, deadlock=self.claims.deadlock, skip_disabled=True)
        except KeyboardInterrupt:  # also that of a deadline: a long counterexample is still one
            return finding

    def search_for_time_slice(self, seconds: float) -> Verdict:
        """Continue the search. The interpreter takes plain random walks if native code cannot."""
        self.turns += 1
        steps = TURN_STEPS * min(self.turns, MOST_GROWTH)

        def search(_: object) -> Exploration:
            assert self._swarm is not None
            return self._swarm.run(steps, steps // ROUNDS_PER_TURN, seconds)

        try:
            return run_with_large_stack_if_tla(self.model, lambda: run_check_stages(self, search))
        except Unsupported:
            walks = SimulationSettings(seed=self._seed + self.turns, number=steps // 5_000)
            limits = Limits(seconds=seconds)
            return simulate(self.model, walks, engine=Engine.INTERPRET, limits=limits)


class RandomSearch(PortfolioSearch):
    """Swarm search of large instances. Turns for new and for old instances alternate."""

    name = "random"

    def __init__(self, instances: Iterator[EnlargedInstance], seed: int) -> None:
        super().__init__()
        self._instances, self._seed = instances, seed
        self._started: list[tuple[EnlargedInstance, ResumableSwarmSearch]] = []
        self._turns = 0
        self._is_exhausted = False

    def next_time_slice_s(self) -> float | None:
        return None if self._is_exhausted else max(1.5 * FIRST_TURN_S, self.used_s / 4)

    def _choose_new_or_resumed_search(self) -> tuple[EnlargedInstance, ResumableSwarmSearch] | None:
        self._turns += 1
        wants_new = self._turns <= 3 or self._turns % 2 or not self._started
        if wants_new and (instance := next(self._instances, None)) is not None:
            self._started.append((instance, ResumableSwarmSearch(instance.model, self._seed)))
            return self._started[-1]
        ranked = ((x[1].turns * (rank + 2), rank) for rank, x in enumerate(self._started))
        return self._started[min(ranked)[1]] if self._started else None

    def search_for_time_slice(self, seconds: float, announce: Announce) -> SearchAttempt | None:
        if (chosen := self._choose_new_or_resumed_search()) is None:
            self._is_exhausted = True
            return None
        (origin, overrides, model, varied, *_), sampled = chosen
        announce(f"random search: {model.name}")
        try:
            with naming_instance(origin, overrides):
                verdict = sampled.search_for_time_slice(seconds)
        except SpecError as error:
            if not varied:
                raise
            self._started.remove(chosen)
            self.notes.append(f"Left out {model.name}, whose constants were drawn: {error.message}")
            return None
        attempt = SearchAttempt(self.name, origin, overrides, model, verdict, is_violation(verdict))
        if (
            attempt.failed
            and varied
            and not self._base_protocol_passes_same_instance(sampled, verdict)
        ):
            self._started.remove(chosen)
            note = "; not counted, since the base protocol may fail with these constants too"
            attempt = replace(attempt, failed=False, note=note)
        self.attempts[id(sampled), model.name] = attempt
        return attempt

    def _base_protocol_passes_same_instance(
        self, sampled: ResumableSwarmSearch, verdict: Verdict
    ) -> bool:
        """Search the base protocol in the same instance, for longer than the variant took to fail.

        Constants that were drawn at random may be nonsense. If the base works with them, the
        violation is the variant's.
        """
        base = base_protocol_of(sampled.model.protocol)
        assert base is not None
        model = same_instance_for_protocol(sampled.model, base)
        names = [v.name for v in verdict.violations] if isinstance(verdict, Violated) else []
        if not set(names) <= set(property_names(model)):
            return False
        try:
            control = ResumableSwarmSearch(replace(model, properties=names), self._seed)
            control.turns = sampled.turns
            result = control.search_for_time_slice(2 * verdict.evidence.seconds + FIRST_TURN_S)
        except SpecError:  # the base does not run with these constants
            return False
        if isinstance(result, Unknown) and result.why is StopReason.INTERRUPTED:
            raise KeyboardInterrupt
        return isinstance(result, Unknown)


class ConstantsSearch(PortfolioSearch):
    """Gives each instance with other constants one turn: exhaustive if it is small, else random."""

    name = "constants"

    def __init__(self, instances: Iterator[EnlargedInstance], seed: int) -> None:
        super().__init__()
        self._instances, self._seed = instances, seed
        self._turn_s: float | None = FIRST_TURN_S

    def next_time_slice_s(self) -> float | None:
        return self._turn_s

    def search_for_time_slice(self, seconds: float, announce: Announce) -> SearchAttempt | None:
        if (instance := next(self._instances, None)) is None:
            self._turn_s = None
            return None
        origin, overrides, model, *_ = instance
        announce(f"other constants: {model.name}")
        with naming_instance(origin, overrides):
            limits = Limits(states=SMALL_STATES, seconds=seconds)
            verdict = check(replace(model, symmetry=False), limits=limits)
            if isinstance(verdict, Unknown) and verdict.why is StopReason.STATES:
                verdict = ResumableSwarmSearch(model, self._seed).search_for_time_slice(seconds)
        attempt = SearchAttempt(self.name, origin, overrides, model, verdict, is_violation(verdict))
        self.attempts[model.name] = attempt
        return attempt


class BoundedModelCheckSearch(PortfolioSearch):
    """One bounded check of a large instance. A solver finds short counterexamples that need rare
    choices, which random walks miss."""

    name = "bounded"

    def __init__(self, instances: Iterator[EnlargedInstance], seconds: float) -> None:
        super().__init__()
        self._instances = instances
        self._turn_s: float | None = seconds

    def next_time_slice_s(self) -> float | None:
        return self._turn_s

    def search_for_time_slice(self, seconds: float, announce: Announce) -> SearchAttempt | None:
        from ..checking.bound import check_bounded, properties_if_all_unsupported  # noqa: PLC0415  # loads the solver

        self._turn_s = None
        instance = next((x for x in self._instances if not x.varied), None)
        if (
            instance is None
            or not instance.model.properties
            or properties_if_all_unsupported(instance.model)
        ):
            return None
        origin, overrides, model, *_ = instance
        announce(f"bounded check: {model.name}")
        try:
            with naming_instance(origin, overrides):
                verdict = check_bounded(model, BOUNDED_STEPS, seconds=seconds)
        except Unsupported as reason:
            self.notes.append(f"The bounded check did not run: {reason}")
            return None
        attempt = SearchAttempt(self.name, origin, overrides, model, verdict, is_violation(verdict))
        self.attempts[model.name] = attempt
        return attempt
