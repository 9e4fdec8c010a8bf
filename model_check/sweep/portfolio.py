"""Share a time budget among several searches, until one finds a failure (an algorithm portfolio).

The written models come first. Then the searches take turns by weighted fair queueing: the next turn
goes to the search that would, after it, have used the least time in proportion to its share.

**Source** C. Gomes, B. Selman, "Algorithm portfolios" (Artificial Intelligence 126, 2001).
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import chain

from ...spec.lang.model import Model, constants_of, sorts_of
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.protocol import methods_of
from ...spec.lang.quorum import majority
from ...spec.lang.values import SubsetOf
from ..answers.instance_bounds import liveness_property_names
from ..answers.phrases import pluralise
from ..answers.verdict import ExitCode, Holds, Unknown, exit_code_of_verdict, worst_exit_code
from ..discovery.discover import FoundModel
from ..discovery.model_overrides import Overrides, apply_overrides, format_network
from .admissible_instances import generate_admissible_instances, open_parameters
from .exhaustive import DeclaredModelSearch, InstanceGridSearch, is_deliberately_failing_model
from .grid import (
    InstanceGrid,
    ParameterRange,
    build_grid,
    build_liveness_grid,
    explain_invalid_instance,
    safety_property_names,
    strip_to_safety_model,
)
from .incomplete_searches import BoundedModelCheckSearch, ConstantsSearch, RandomSearch
from .large_instances import EnlargedInstance, generate_large_instances
from .strategy import FIRST_TURN_S, Announce, PortfolioSearch, SearchAttempt

__all__ = ["Portfolio"]

SHARES = {
    "models": 4.0,
    "exhaustive": 0.2,
    "liveness": 0.25,
    "random": 0.75,
    "constants": 0.75,
    "bounded": 0.06,
}
REQUIRED_SHARE = 4.0
"""The share of a grid until the ranges that the user has asked for are covered."""

HEAD_START = 0.015
"""The part of the time for which the grid runs alone, because a small instance has the clearest
counterexample."""
BOUNDED_PART = 0.04

MAX_NODES_COMPARED = 9
"""Two quorum systems count as the same if they agree for up to this many nodes."""


class Portfolio:
    """A sweep of the protocol of the first of ``models``.

    ``written`` are the models that must be checked as they are, as far as they lie within the
    ``given`` axes and ``networks``. With ``requires_liveness``, those ranges must be covered for
    liveness too. ``strategies`` selects searches by name; by default all run. Random search begins
    with the ``inherited`` instances.

    **Errors** UsageError, SpecError.
    """

    def __init__(
        self,
        models: Sequence[FoundModel],
        written: Sequence[FoundModel],
        given: Sequence[ParameterRange] = (),
        networks: Sequence[str] = (),
        *,
        strategies: Sequence[str] = (),
        requires_liveness: bool = False,
        seed: int = 0,
        inherited: Sequence[EnlargedInstance] = (),
    ) -> None:
        completion = _overrides_for_missing_parameters(models[0].model, given)
        models, written = (
            [_fill_missing_parameters(x, given) for x in xs] for xs in (models, written)
        )
        first = models[0]
        own = [found for found in models if found.model.protocol is first.model.protocol]
        self.grid = grid = build_grid([found.model for found in own], given, networks)
        own = [
            found for found in own if not is_deliberately_failing_model(found.model, first.model)
        ]
        self._first, self._other_settings = first, list(_models_with_other_settings(own, grid))
        self._notes = list(_describe_omissions(models, written))
        self.failure: SearchAttempt | None = None
        self._interrupted = False
        self._selected, self._seed = strategies or list(SHARES), seed
        self._instances = partial(generate_large_instances, own, grid, given, seed)
        self._inherited, self._own, self._has_ranges = inherited, own, bool(given or networks)
        self._admissible = generate_admissible_instances(first, grid, given, seed)
        self._notes += _describe_fixed_constants(grid)
        self.safety = InstanceGridSearch("exhaustive", first, grid)
        self._other_grids: list[InstanceGridSearch] = []
        if given or networks:  # otherwise random search covers the other settings
            written = [f for f in written if _is_within_ranges(f.model, given, networks)]
            written = [f for f in written if f in own or not explain_invalid_instance(f.model)]
            self._other_grids = [
                InstanceGridSearch(
                    "exhaustive", f, replace(grid, model=strip_to_safety_model(f.model))
                )
                for f in self._other_settings
            ]
        self._written = DeclaredModelSearch(written, first.model, completion)
        self._has_safety = bool(grid.model.properties or grid.model.deadlock)
        self._required = [self.safety] * self._has_safety
        self._strategies: list[PortfolioSearch] = [
            self._written,
            *self._required,
            *self._other_grids,
        ]
        requested = requires_liveness or not self._has_safety
        liveness = dict.fromkeys(x for found in own for x in liveness_property_names(found.model))
        if liveness and (given or networks) and not requested:
            self._notes.append(
                f"Not checked in every instance of the ranges: {', '.join(liveness)}. "
                f"For that, add --property {' --property '.join(liveness)}."
            )
        for found in _distinct_liveness_models(own):
            its = build_liveness_grid(found.model, grid, given, networks, requested=requested)
            if its is not None:
                self._strategies.append(search := InstanceGridSearch("liveness", found, its))
                self._required += [search] * requested

    def run(self, seconds: float, announce: Announce) -> None:
        """Search until a failure is found, nothing is left to do, or the time is up."""
        until_s = time.monotonic() + seconds
        if self._has_safety:
            bounded_s = seconds * (1 if set(self._selected) == {"bounded"} else BOUNDED_PART)
            self._strategies.append(ConstantsSearch(self._admissible, self._seed))
            self._strategies.append(self._make_random_search())
            self._strategies.append(BoundedModelCheckSearch(self._instances(), bounded_s))
        while (left_s := until_s - time.monotonic()) > 0:
            if (choice := self._choose_next_search(seconds, left_s)) is None:
                return
            strategy, turn_s = choice
            try:
                attempt = strategy.search_for_time_slice(turn_s, announce)
            except KeyboardInterrupt:
                self._interrupted = time.monotonic() < until_s  # else by the deadline
                return
            strategy.used_s += left_s - (until_s - time.monotonic())
            if attempt is not None and (attempt.failed or attempt.was_interrupted):
                self.failure = attempt if attempt.failed else None
                self._interrupted = attempt.was_interrupted and time.monotonic() < until_s
                return

    def _make_random_search(self) -> PortfolioSearch:
        if is_cluster(self.grid.model.protocol):
            from ..rounds.instances import why_not_sampled  # noqa: PLC0415  # only for node code
            from .round_search import SearchByRounds  # noqa: PLC0415  # likewise

            has_networks = any(x not in ("", "set") for x in self.grid.networks)
            if not has_networks and why_not_sampled(self.grid.model) is None:
                within = self._instances() if self._has_ranges else None
                return SearchByRounds(self._own, within, self._seed)
        return RandomSearch(chain(self._inherited, self._instances()), self._seed)

    def _choose_next_search(
        self, seconds: float, left_s: float
    ) -> tuple[PortfolioSearch, float] | None:
        """Return the search that has the next turn, and the length of that turn."""
        turns = {}
        for strategy in self._strategies:
            is_idle = strategy.name in (RandomSearch.name, BoundedModelCheckSearch.name) and (
                self.safety.next_time_slice_s()
                is None  # all instances have been searched exhaustively
            )
            turn_s = strategy.next_time_slice_s()
            if turn_s is not None and strategy.name in self._selected and not is_idle:
                # A search that starts over would have no time for another, longer turn.
                is_last = turn_s > FIRST_TURN_S and turn_s > left_s / 3
                starts_over = isinstance(strategy, DeclaredModelSearch | InstanceGridSearch)
                turns[strategy] = left_s if is_last and starts_over else min(turn_s, left_s)
        if self._written in turns and self._written.has_untried_models:
            return self._written, turns[self._written]
        is_early = self.safety.used_s < HEAD_START * seconds
        if is_early and self.safety in turns and self.safety.next_time_slice_s() == FIRST_TURN_S:
            return self.safety, turns[self.safety]
        return min(
            turns.items(),
            key=lambda x: (x[0].used_s + x[1]) / self._time_budget_weight(x[0]),
            default=None,
        )

    def _time_budget_weight(self, strategy: PortfolioSearch) -> float:
        if strategy in self._other_grids:
            return SHARES[strategy.name] / len(self._other_grids)
        is_owed = any(
            x is strategy and not x.has_checked_required_instances for x in self._required
        )
        return REQUIRED_SHARE if is_owed else SHARES[strategy.name]

    # --------------------------------------------------------------------------------- results
    def attempts(self) -> list[SearchAttempt]:
        return [x for strategy in self._strategies for x in strategy.attempts.values()]

    def attempts_outside_table(self) -> list[SearchAttempt]:
        """Return the attempts of all searches but ``safety``."""
        return [x for s in self._strategies if s is not self.safety for x in s.attempts.values()]

    def notes(self) -> list[str]:
        covered = [
            x.origin
            for x in self._other_grids
            if x.has_checked_required_instances and x.verified_points
        ]
        names = [f.identity for f in self._other_settings if f not in covered]
        uncovered = [
            f"The ranges vary {self._first.identity}. {name} has other constants, quorums or "
            "properties; name it to sweep those."
            for name in names
            if self.failure is None
        ]
        return [*uncovered, *self._notes, *(note for x in self._strategies for note in x.notes)]

    def verified_models(self) -> list[Model]:
        """Return the instances of the protocol that were searched to the end, and hold."""
        return [
            x.model
            for x in self.attempts()
            if isinstance(x.verdict, Holds) and x.verdict.evidence.complete
            if x.model.protocol is self.grid.model.protocol
        ]

    def exit_code(self) -> ExitCode:
        """Return 0 only if the written models and the requested ranges were all covered."""
        if self.failure is not None:
            return self.failure.outcome.code
        if self._interrupted:
            return ExitCode.INTERRUPTED
        owed = [x for x in self._required if not x.has_checked_required_instances]
        unfinished = [self._written] * (self._written.next_time_slice_s() is not None)
        verdicts = [x.verdict for x in self._written.attempts.values() if not x.was_interrupted]
        codes = [
            exit_code_of_verdict(verdict) for verdict in verdicts if isinstance(verdict, Unknown)
        ]
        for strategy in (*owed, *unfinished):
            ran_out = strategy.next_time_slice_s() is not None or strategy is self.safety
            is_limit = ran_out and strategy.name in self._selected
            codes.append(ExitCode.LIMIT if is_limit else ExitCode.INCONCLUSIVE)
        if not self.verified_models():
            codes = codes or [ExitCode.INCONCLUSIVE]
        return worst_exit_code(codes)


def _overrides_for_missing_parameters(model: Model, given: Sequence[ParameterRange]) -> Overrides:
    """Return the start of each range for which a model has no value, as in a file without
    ``MODELS``."""
    sizes = {x.__name__ for x in sorts_of(model.protocol) if x not in model.sizes}
    constants = constants_of(model.protocol).keys() - model.constants.keys()
    return Overrides(
        sizes=[f"{a.name}={a.low}" for a in given if a.kind == "size" and a.name in sizes],
        constants=[f"{a.name}={a.low}" for a in given if a.kind == "const" and a.name in constants],
    )


def _fill_missing_parameters(found: FoundModel, given: Sequence[ParameterRange]) -> FoundModel:
    missing = _overrides_for_missing_parameters(found.model, given)
    if not (missing.sizes or missing.constants):
        return found
    return replace(
        found, model=replace(apply_overrides(found.model, missing), name=found.model.name)
    )


def _describe_fixed_constants(grid: InstanceGrid) -> Iterator[str]:
    varied = {*open_parameters(grid), *(axis.name for axis in grid.axes)}
    if fixed := [name for name in grid.model.constants if name not in varied]:
        advice = " An @assumption can say which values are allowed." * grid.model.assume
        yield f"Not sampled: {', '.join(fixed)}.{advice}"


def _describe_omissions(
    models: Sequence[FoundModel], written: Sequence[FoundModel]
) -> Iterator[str]:
    """Name the protocols, properties and models that no range covers."""
    first = models[0].model
    seen = {first.protocol}
    for other in models:
        protocol = other.model.protocol
        if protocol not in seen and not is_deliberately_failing_model(other.model, first):
            seen.add(protocol)
            yield (
                f"The ranges vary {first.protocol.__name__}, not {protocol.__name__}; "
                f"name {other.identity} to sweep that."
            )
    if reachable := [
        name
        for name in methods_of(first.protocol, "reachable")
        if any(f.model.properties is None or name in f.model.properties for f in models)
    ]:
        yield f"The ranges do not cover @reachable: {', '.join(reachable)}. For that, use `check`."
    if slow := len(models) - len(written):
        yield f"{pluralise(slow, 'slow model')} not checked as written; use `check --all`."


def _models_with_other_settings(
    models: Sequence[FoundModel], grid: InstanceGrid
) -> Iterator[FoundModel]:
    """Yield the first model for each choice of safety settings that the grid does not have."""
    seen = [_settings_not_varied_by_grid(grid.model, grid)]
    for found in models:
        settings = _settings_not_varied_by_grid(found.model, grid)
        if settings not in seen and (safety_property_names(found.model) or found.model.deadlock):
            seen.append(settings)
            yield found


def _settings_not_varied_by_grid(model: Model, grid: InstanceGrid) -> tuple[object, ...]:
    """Return what the safety of a model depends on, and no axis of the grid varies."""
    varied = {axis.name for axis in grid.axes if axis.kind == "const"}
    constants = {name: x for name, x in model.constants.items() if name not in varied}
    properties = set(safety_property_names(model))
    return constants, _quorum_settings(model), properties, model.deadlock, model.assume


def _quorum_settings(model: Model) -> object:
    """Return a value by which quorum systems, which are functions, can be compared."""
    quorums: dict[tuple[type, int], set[frozenset[int]]] = {}
    for sort in (x for x in sorts_of(model.protocol) if issubclass(x, SubsetOf)):
        for nodes in range(1, MAX_NODES_COMPARED + 1):
            with suppress(Exception, SystemExit):  # a user's function need not fit every size
                quorums[sort, nodes] = set(map(frozenset, model.quorums.get(sort, majority)(nodes)))
    return quorums


def _is_within_ranges(
    model: Model, given: Sequence[ParameterRange], networks: Sequence[str]
) -> bool:
    in_ranges = all(
        axis.clamp(axis.value_in_model(model)) == axis.value_in_model(model) for axis in given
    )
    if is_cluster(model.protocol) and any(x.kind == "restarts" for x in given):
        return False  # as written, its nodes restart without limit
    return in_ranges and (not networks or (format_network(model.network) or "set") in networks)


def _distinct_liveness_models(models: Sequence[FoundModel]) -> Iterator[FoundModel]:
    """Yield the first model for each choice of liveness properties and their assumptions."""
    seen = []
    for found in models:
        model = found.model
        instance = model.network, model.constants, model.restarts, _quorum_settings(model)
        key = liveness_property_names(model), model.fairness, model.assume, instance
        if key[0] and key not in seen:
            seen.append(key)
            yield found
