"""The random search of a sweep of node code: the search by rounds, until the time is up."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property, partial
from itertools import islice

from ..answers.evidence import ReportOnlyDetails
from ..answers.verdict import Unknown
from ..discovery.discover import FoundModel
from ..discovery.model_overrides import Overrides
from ..explore.search import StopReason
from ..rounds.campaign import Campaign, is_translated
from ..rounds.instances import overrides_between
from ..rounds.verdicts import evidence_of_sampling, verdict_of_run
from ..support.resources import count_processors
from .large_instances import EnlargedInstance
from .sampled_runs import choose_origins, spread_over_processes
from .strategy import FIRST_TURN_S, Announce, PortfolioSearch, SearchAttempt, naming_instance

__all__ = ["SearchByRounds"]

MOST_INSTANCES = 3
"""This many large instances within the user's ranges take turns."""


class SearchByRounds(PortfolioSearch):
    """Grows the ``models`` as ``check`` does. If the user has given ranges, it stays ``within``
    some instances instead."""

    name = "random"

    def __init__(
        self, models: Sequence[FoundModel], within: Iterator[EnlargedInstance] | None, seed: int
    ) -> None:
        super().__init__()
        self._seed, self._may_grow = seed, within is None
        if within is None:
            self._starts = [(x, Overrides(), x.model) for x in choose_origins(models)]
        else:
            first = [x for x in islice(within, 4 * MOST_INSTANCES) if not x.varied]
            self._starts = [(x.origin, x.overrides, x.model) for x in first[:MOST_INSTANCES]]

    @cached_property
    def _campaign(self) -> Campaign:
        models = [x for *_, x in self._starts]
        return Campaign(
            models,
            is_translated=is_translated(models[0]),
            seed=self._seed,
            may_grow=self._may_grow,
            follows_dict_order=True,
        )

    def next_time_slice_s(self) -> float | None:
        return FIRST_TURN_S if self._starts else None

    def search_for_time_slice(self, seconds: float, announce: Announce) -> SearchAttempt | None:
        announce("random search: by rounds")
        start_s, campaign = time.monotonic(), self._campaign
        count = 1 + count_processors() if self.attempts else 1
        sampling = campaign.run(spread=partial(spread_over_processes, 0), most_shards=count)
        origin, given, model = self._starts[sampling.origin]
        used_s = self.used_s + time.monotonic() - start_s
        if (run := sampling.failure) is not None:
            more = overrides_between(model, run.model)
            overrides = replace(
                given,
                sizes=[*given.sizes, *more.sizes],
                constants=[*given.constants, *more.constants],
            )
            run = run._replace(model=replace(run.model, name=overrides.describe() or model.name))
            with naming_instance(origin, overrides):
                verdict = verdict_of_run(run, used_s, is_translated=campaign.reading.is_translated)
            attempt = SearchAttempt(
                self.name, origin, overrides, run.model, verdict, True, run=run.script
            )
        elif sampling.runs:
            model = replace(model, name=f"rounds on {sampling.describe_nodes()}", expect=None)
            evidence = evidence_of_sampling(model, ReportOnlyDetails(), used_s)
            evidence = replace(
                evidence, walks=sampling.runs, transitions=sampling.steps, seed=self._seed
            )
            attempt = SearchAttempt(
                self.name, origin, given, model, Unknown(evidence, StopReason.SAMPLED), False
            )
        else:
            self.notes.append(f"Random search sampled {sampling.describe()}.")
            self._starts = []
            return None
        self.attempts[self.name] = attempt
        return attempt
