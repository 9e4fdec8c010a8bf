"""Test the progress of node code on a clock, where a follower that hears its leader stays quiet."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from functools import partial
from itertools import takewhile
from typing import Any

from ....impl.refine.recovery.variants import Stall, find_stall, instance_for_recovery
from ....spec.lang.errors import BallotproofError, UsageError
from ....spec.lang.mistakes import explained
from ....spec.lang.model import Model
from ....spec.lang.nodes.description import description_of
from ....spec.lang.recovery_goal import RecoveryGoal
from ...answers.counterexample import Behaviour, Counterexample, ViolatedProperty
from ...answers.evidence import CheckedProperty, ReportOnlyDetails
from ...answers.expectation import outcome_of
from ...answers.phrases import pluralise
from ...answers.text_report import ModelResult
from ...answers.verdict import Violated, Violation
from ...explore.property_checks import PropertyKind
from ...rounds.instances import Growth, assumed_constraints, is_admissible, needs_whole_states
from ...rounds.scenario import Scenario
from ...rounds.scripts import PlainStep
from ...rounds.verdicts import evidence_of_sampling
from ...support.stage_status import report_stage
from ...support.time_limit import poll_deadline
from ...support.worker_pool import run_in_parallel
from ..settings import effort_from_options
from .subject import Findings, Subject

__all__ = ["check_recovery_on_a_clock", "find_first_stall"]

NAME = "recovers"
RECOVERIES, LEAST_RECOVERIES = 240, 6
"""With the default effort, the first takes about a second for Raft."""
SEED_BITS = 32
"""The seed of a shard has its number above these bits."""
NODES = 3
"""The least number of nodes among which one can lag behind a quorum."""


def _choose_instance(models: Sequence[Model]) -> Model:
    """**Errors** UsageError with the reason why there is none."""
    model = min(models, key=lambda x: abs(Growth(x).count_nodes(x) - NODES))
    if needs_whole_states(model) or assumed_constraints(model.protocol):
        raise UsageError("the cluster has faults or assumptions of its own")
    growth = Growth(model)
    sampled = growth.for_sampling(max(NODES, growth.count_nodes(model))) or growth.model
    if not is_admissible(instance := instance_for_recovery(sampled)):
        raise UsageError("an assumption allows too few values")
    return instance


def check_recovery_on_a_clock(
    subject: Subject, found: Findings, goal: RecoveryGoal, base: type[Any] | None, opt_out: str
) -> None:
    """``base`` is the cluster that declares the goal. Only its requests must be served."""
    options, start_s = subject.options, time.monotonic()
    count = max(LEAST_RECOVERIES, round(RECOVERIES * effort_from_options(options)))

    try:
        model = _choose_instance([x.model for x in subject.models])
        if "request" not in description_of(model.protocol).actions:
            raise UsageError("the cluster takes no request")
        request = None if base is None else description_of(base).types.request
        roles = () if base is None else description_of(base).roles
        search = partial(
            find_stall, model, goal, request, base_roles=roles, is_compiled=subject.is_compiled
        )
        stall = find_first_stall(search, count, options.seed or 0, subject.jobs)
    except TimeoutError:
        raise
    except Exception as error:  # the simulator runs less code than the checker does
        cause = error if isinstance(error, BallotproofError) else explained(error)
        reason = getattr(cause, "message", cause)
        found.skip(str(reason))
        return
    if stall is None:
        nodes = pluralise(Growth(model).count_nodes(model), "node")
        found.covered.append(f"no stall on a clock in {count:,} recoveries of {nodes}")
        return
    model = replace(model, name="progress on a clock", properties=())
    verdict = _verdict_of_stall(model, stall, opt_out, time.monotonic() - start_s)
    found.failure = ModelResult(replace(subject.models[0], model=model), outcome_of(verdict, None))


def find_first_stall(
    search: Callable[[int, int, Callable[[float], object]], Stall | None],
    count: int,
    seed: int,
    jobs: int,
) -> Stall | None:
    """Run the recoveries in shards of at most ``RECOVERIES``, so that the result does not depend on
    the number of processes. A stall or an error cannot leave its process, and is found again."""
    shards = math.ceil(count / RECOVERIES)

    def run(shard: int, report: Callable[[float], object]) -> Stall | None:
        return search((count + shard) // shards, seed + (shard << SEED_BITS), report)

    def report(shard: int, share: float) -> None:
        poll_deadline()
        report_stage("progress on a clock", (shard + share) / shards)

    def passes(shard: int) -> bool:
        with suppress(Exception):
            return run(shard, lambda _: poll_deadline()) is None
        return False

    passed = 0
    if min(jobs, shards) > 1:
        with closing(run_in_parallel([partial(passes, x) for x in range(shards)], jobs)) as results:
            for passed, _ in enumerate(takewhile(bool, results), 1):
                report(passed, 0)
    return next(filter(None, (run(x, partial(report, x)) for x in range(passed, shards))), None)


def _verdict_of_stall(model: Model, stall: Stall, opt_out: str, seconds: float) -> Violated:
    kind, doc = (
        PropertyKind.LIVENESS,
        "Once faults end, a quorum serves its clients and catches up.",
    )
    claim = ViolatedProperty(kind, NAME, doc, because=tuple(stall.lines))
    behaviour = _replay(model, stall.past)
    remarks = ReportOnlyDetails(qualifier="one run", notes=(opt_out,))
    steps = 0 if behaviour is None else len(behaviour.steps)
    evidence = replace(
        evidence_of_sampling(model, remarks, seconds),
        properties=(CheckedProperty(kind, NAME),),
        states=steps + 1,
        transitions=steps,
    )
    evidence = replace(evidence, bounds=replace(evidence.bounds, constraints=(), only=None))
    return Violated(evidence, (Violation(kind, NAME, Counterexample(claim, behaviour)),))


def _replay(model: Model, past: Sequence[PlainStep]) -> Behaviour | None:
    """Return a past as a run of the cluster model; None if it depends on clocks or draws."""
    with suppress(BallotproofError), Scenario(model, start=False) as run:
        for action, arguments in past:
            run.step(action, *arguments)
        return run.behaviour if past else None
    return None
