"""What ``check`` does for node code after its models: sample larger instances by rounds, and then
search the next larger ones completely."""

from __future__ import annotations

import math
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import SpecError, Unsupported, UsageError
from ....spec.lang.model import Model
from ....spec.lang.nodes.description import is_cluster
from ...answers.expectation import outcome_of
from ...answers.text_report import ModelResult
from ...answers.verdict import AssumptionFalse, Holds, Verdict, Violated
from ...checking.check import RuntimeErrorWithTrace, check, raise_if_interrupted
from ...discovery.discover import FoundModel
from ...discovery.tla_model import AnyModel
from ...explore.search import Limits
from ...rounds.campaign import Campaign, Spread
from ...rounds.confirmation import confirm
from ...rounds.instances import Growth, overrides_between, safety_names, why_not_sampled
from ...rounds.scripts import parse_script
from ...rounds.simulator import LIMITS, Reading
from ...rounds.verdicts import verdict_of_run, without_constraints
from ...support.resources import Resources, count_processors
from ...support.shell import join_words
from ...sweep.sampled_runs import choose_origins, spread_over_processes
from ..options import Options
from ..settings import effort_from_options
from .unaltered_variants import LARGER_INSTANCE

__all__ = ["NodeGrowth", "replay_run"]

COMPLETE_SEARCHES, COMPLETE_WORK = 3, 1_500_000
"""How many larger instances get a complete search, and the work of each: a few seconds."""
SHARD_BYTES = 256 << 20
"""More than the tables of one process of the search by rounds take."""


class NodeGrowth:
    """Looks beyond some models that hold. ``others`` are the slow models of their classes.
    ``campaigns`` collects the finished samplings of a command, so that none is repeated."""

    def __init__(
        self,
        models: Sequence[FoundModel],
        others: Sequence[FoundModel],
        options: Options,
        *,
        is_translated: bool,
        campaigns: list[Campaign] | None = None,
    ) -> None:
        self._models, self._options, self._effort = models, options, effort_from_options(options)
        self._origins = choose_origins([*models, *others])
        written = [x.model for x in self._origins]
        self._finished = [] if campaigns is None else campaigns
        same = (x for x in self._finished if [y.written for y in x.growths] == written)
        self._campaign = next(same, None) or Campaign(
            written, is_translated=is_translated, seed=options.seed or 0
        )
        self._complete = [x.model for x in models]

    def run(self) -> ModelResult | None:
        """Return the result of a larger instance that fails, if one is found."""
        return self.sample() or self._search_completely()

    @property
    def has_sampled(self) -> bool:
        """False for a cluster that tables cannot express."""
        return self._campaign.sampling.runs > 0

    def describe_coverage(self) -> list[str]:
        """Return the largest complete instances, and the extent of the sampling."""
        if not self._origins:
            return []
        growths = self._campaign.growths
        bounds = {"max_time_ms", *(x for growth in growths for x in growth.bounds)}
        names = {x for growth in growths for x in growth.model.properties or ()}
        whole = [x for x in self._complete if names <= {*safety_names(x)}] or self._complete
        largest = [x for x in whole if not any(_is_smaller(x, y, bounds) for y in whole)]
        sampled = self._campaign.sampling.describe()
        if tied := next(filter(None, (x.tied_to_size for x in growths)), None):
            sampled += f"; for more nodes, state in an @assumption which sizes {tied} fits"
        complete = dict.fromkeys(_describe_size(x, bounds) for x in largest)
        return [f"searched completely: {'; '.join(complete)}", f"sampled: {sampled}"]

    def _choose_spread(self) -> Spread:
        options = self._options
        if options.cluster is not None:
            from ...native.search.ray_connection import ClusterOptions  # noqa: PLC0415  # only on request
            from ...sweep.rounds_on_ray import spread_over_ray  # noqa: PLC0415  # likewise

            cluster = ClusterOptions(options.workers, options.cluster)
            return partial(spread_over_ray, cluster, self._origins)
        jobs = options.threads or count_processors()
        if options.memory_bytes is not None:
            jobs = max(1, min(jobs, options.memory_bytes // SHARD_BYTES - 1))
        return partial(spread_over_processes, jobs)

    def sample(self) -> ModelResult | None:
        """Return the result of a sampled run that fails, if one is found."""
        start_s, campaign = time.monotonic(), self._campaign
        if campaign not in self._finished:
            campaign.run(self._effort, self._choose_spread())
            self._finished.append(campaign)
        sampling = campaign.sampling
        if (run := sampling.failure) is None:
            return None
        report = partial(
            self._report,
            self._origins[sampling.origin],
            run.model,
            ["--run", run.script],
            run.exceeded,
        )
        run = run._replace(model=replace(run.model, name=LARGER_INSTANCE), exceeded=[])
        try:
            seconds = time.monotonic() - start_s
            return report(
                verdict_of_run(run, seconds, is_translated=campaign.reading.is_translated)
            )
        except RuntimeErrorWithTrace as error:
            return report(error)

    def _search_completely(self) -> ModelResult | None:
        """Grow one number at a time, breadth first, from the instances that were finished."""
        pairs = zip(self._origins, self._campaign.growths, strict=True)
        waiting = [(x, y, z) for x, y in pairs if x in self._models for z in y.next_larger(y.model)]
        tried = [(x.protocol, x.sizes, x.constants) for x in self._complete]
        options, scale = self._options, math.sqrt(self._effort)
        left = int(COMPLETE_SEARCHES * scale)
        resources = Resources(threads=options.threads, memory_bytes=options.memory_bytes)
        while waiting and left:
            origin, growth, model = waiting.pop(0)
            if (key := (model.protocol, model.sizes, model.constants)) in tried:
                continue
            tried.append(key)
            left -= 1
            model = replace(model, name=LARGER_INSTANCE)
            try:
                verdict = check(
                    model, cache=options.cache, resources=resources, most_work=COMPLETE_WORK * scale
                )
            except RuntimeErrorWithTrace as error:
                if error.code in LIMITS or error.behaviour is None:
                    continue
                return self._report(origin, model, [], [], error)
            except (SpecError, Unsupported) as error:
                if isinstance(error, SpecError) and error.code == Diagnostic.NODE_CLASS.code:
                    return self._report(origin, model, [], [], RuntimeErrorWithTrace(error, None))
                continue  # the text is not meant for this size
            if isinstance(raise_if_interrupted(verdict), Violated):
                return self._report(origin, model, [], [], verdict)
            if isinstance(verdict, Holds):
                self._complete.append(model)
                waiting += [(origin, growth, x) for x in growth.next_larger(model)]
        return None

    def _report(
        self,
        origin: FoundModel,
        model: Model,
        flags: Sequence[str],
        exceeded: Sequence[str],
        failure: Verdict | RuntimeErrorWithTrace,
    ) -> ModelResult:
        overrides = overrides_between(origin.model, model)
        words = [origin.identity, *overrides.words(), *flags]
        words += [word for x in self._options.selected_properties for word in ("--property", x)]
        needs = [
            *overrides.sizes,
            *overrides.constants,
            *(f"more than {x} allows" for x in exceeded),
        ]
        notes = []
        if needs:
            notes = [
                f"outside the written model: it has {', '.join(needs)}",
                "to exclude that, write an @assumption or @constraint(assumed=True); see --no-grow",
            ]
        notes.append(f"to replay: ballotproof check {join_words(words)}")
        found = replace(origin, model=replace(model, name=LARGER_INSTANCE))
        if isinstance(failure, RuntimeErrorWithTrace):
            failure.instance = "\n".join(
                [join_words([origin.identity, *overrides.words()]), *notes]
            )
            return ModelResult(found, None, failure)
        remarks = replace(failure.evidence.remarks, notes=(*failure.evidence.remarks.notes, *notes))
        evidence = without_constraints(replace(failure.evidence, remarks=remarks), exceeded)
        verdict = failure.with_evidence(evidence)
        return ModelResult(found, outcome_of(verdict, None))


def _measure(model: Model, bounds: set[str]) -> dict[str, int]:
    sizes = {x.__name__: n for x, n in model.sizes.items()}
    return sizes | {x: n for x, n in model.constants.items() if x in bounds}


def _is_smaller(model: Model, other: Model, bounds: set[str]) -> bool:
    a, b = _measure(model, bounds), _measure(other, bounds)
    rest = [{k: v for k, v in x.constants.items() if k not in bounds} for x in (model, other)]
    is_alike = model.protocol is other.protocol and rest[0] == rest[1]
    return is_alike and a != b and all(a[x] <= b.get(x, 0) for x in a)


def _describe_size(model: Model, bounds: set[str]) -> str:
    return ", ".join(f"{x}={n}" for x, n in _measure(model, bounds).items())


def replay_run(model: AnyModel, text: str) -> Verdict:
    """``check --run``. **Errors** UsageError, SpecError."""
    script, start_s = parse_script(text), time.monotonic()
    if not isinstance(model, Model) or not is_cluster(model.protocol):
        raise UsageError("--run is for node code; `ballotproof replay` takes other traces")
    model = Growth(model).model
    if reason := why_not_sampled(model):
        raise UsageError(f"--run does not apply, since {reason}; leave it out")
    if isinstance(loaded := check(model, limits=Limits(states=1)), AssumptionFalse):
        return loaded
    is_translated = loaded.evidence.remarks.is_translated
    ticks = model.constants.get("ticks_ms", ())
    if unknown := [x.choice for x in script if x.action == "tick" and x.choice not in ticks]:
        raise UsageError(
            f"--run has a tick of {unknown[0]} ms, which is not in ticks_ms; copy the whole command"
        )
    run = confirm(model, Reading(is_translated), script)
    verdict = verdict_of_run(run, time.monotonic() - start_s, is_translated=is_translated)
    if run.violation is None:
        taken = len(run.behaviour.steps)
        note = f"{taken} of the run's {len(script)} steps are possible, and violate nothing"
        remarks = replace(verdict.evidence.remarks, notes=(note,))
        verdict = verdict.with_evidence(replace(verdict.evidence, remarks=remarks))
    return verdict
