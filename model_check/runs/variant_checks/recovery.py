"""Test the progress of node code on a clock, where a follower that hears its leader stays quiet."""

from __future__ import annotations

import math
import time
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from functools import partial
from itertools import takewhile
from typing import Any

from ....impl.refine.recovery.histories import CALLS, Histories, check_histories
from ....impl.refine.recovery.refused_steps import uses_require
from ....impl.refine.recovery.stability import describe_needless_elections
from ....impl.refine.recovery.variant_cluster import VALUES, HandlerFailed
from ....impl.refine.recovery.variants import Stall, find_stall, instance_for_recovery
from ....spec.lang.errors import BallotproofError, SpecError, Unsupported, UsageError
from ....spec.lang.execute import parameter_names
from ....spec.lang.model import Model
from ....spec.lang.nodes.description import description_of
from ....spec.lang.recovery_goal import RecoveryGoal
from ....spec.lang.trial import state_promise
from ....spec.lang.values import SubsetOf, TotalOrder
from ...answers.counterexample import Behaviour, Counterexample, ViolatedProperty
from ...answers.evidence import CheckedProperty, ReportOnlyDetails
from ...answers.expectation import outcome_of
from ...answers.node_steps import format_node_step
from ...answers.phrases import join_names, pluralise
from ...answers.stages import Detail
from ...answers.text_report import ModelResult
from ...answers.verdict import ExitCode, Violated, Violation
from ...checking.check import RuntimeErrorWithTrace
from ...discovery.discover import FoundModel
from ...explore.property_checks import PropertyKind
from ...explore.system import Gap, Note, Remark
from ...nodes.history_fields import only_adds_history
from ...rounds.instances import (
    Growth,
    assumed_constraints,
    is_admissible,
    needs_whole_states,
    safety_names,
    why_not_sampled,
)
from ...rounds.scripts import PlainStep
from ...rounds.suspects import list_suspects
from ...rounds.verdicts import evidence_of_sampling
from ...runs.scenario import Scenario
from ...support.stage_status import report_stage
from ...support.time_limit import poll_deadline
from ...support.worker_pool import run_in_parallel
from ..plans.names import PROGRESS
from ..plans.stage import CannotRun, Outcome, Passed, Refuted, Turn, refuted_by
from ..settings import effort_from_options
from ..stages.progress import OPT_OUT, ROLLS_BACK, TO_ACCEPT, list_tested
from .subject import Subject, setting_of

__all__ = ["check_recovery_on_a_clock", "find_first_stall"]

NAME, LINEARIZABLE = "recovers", "linearizable"
RECOVERIES, LEAST_RECOVERIES = 240, 6
"""With the default effort, the first takes about a second for Raft."""
LARGER = {4: 0.4, 5: 0.2}
"""A replicated log with declared quorums is also tested on these numbers of nodes, with these
shares of the recoveries. Four can be three voters and a learner; five have a minority of two."""
TRIALS, FURTHER_BATCHES, BATCH = 1 / 8, 8, 12
"""The share of the recoveries that should complete a trial of each promise. If fewer do, up to
``FURTHER_BATCHES`` batches of ``BATCH`` recoveries try only such promises."""
HISTORIES = 6
"""With the default effort, they take about a second. Most single ones show a known stale read."""
FROM_RARE_STATES = 16
"""For each recovery on a clock, the sampler's kernel tries this many, in less time."""
ROOM = 200
"""A bound that the handlers or the clients read is raised by this much."""
SEED_BITS = 32
"""The seed of a shard has its number above these bits."""
NODES = 3
"""The least number of nodes among which one can lag behind a quorum."""


MOST_DRAWN, LAST_STEPS = 60, 10
"""Only the end is shown of a longer run to a crash, or of one that depends on clocks or draws."""
MOST_REPLAYED = 400
"""Of a longer run, only the calls are shown."""


def _choose_origins(models: Sequence[FoundModel]) -> list[FoundModel]:
    """Return one model of each setting. Of settings that are tied to a number of nodes, only those
    count that are nearest to ``NODES``."""

    def distance(found: FoundModel) -> int:
        return abs(_count_nodes(found.model) - NODES)

    chosen: list[FoundModel] = []
    for found in sorted(models, key=distance):
        is_far = chosen and distance(found) > distance(chosen[0])
        is_new = all(setting_of(x.model) != setting_of(found.model) for x in chosen)
        if is_new and not (is_far and Growth(found.model).tied_to_size):
            chosen.append(found)
    return chosen


def choose_instance(model: Model, least_nodes: int = NODES) -> Model:
    """**Errors** UsageError with the reason why there is none."""
    description = description_of(model.protocol)
    if description.faulty_role:
        raise UsageError(ROLLS_BACK)
    has_more = needs_whole_states(model) and not only_adds_history(model.protocol)
    if has_more or assumed_constraints(model.protocol):
        raise UsageError("the cluster has faults or assumptions of its own")
    if "request" not in description.actions:
        raise UsageError("the cluster takes no request")
    growth = Growth(model)
    sampled = growth.for_sampling(max(least_nodes, growth.count_nodes(model))) or growth.model
    if not is_admissible(instance := instance_for_recovery(sampled)):
        raise UsageError("an assumption allows too few values")
    if "requests" in description.overrides or any(map(uses_require, description.roles)):
        raised = {x: instance.constants[x] + ROOM for x in growth.bounds if x != "max_calls"}
        wider = replace(instance, constants={**instance.constants, **raised})
        instance = wider if is_admissible(wider) else instance
    return replace(instance, name="progress on a clock", properties=())


def _with_two_values(model: Model) -> Model:
    """Two commands make every conflict, and leave the last to the request after the faults."""
    data = (x for x, size in model.sizes.items() if size == VALUES and x not in Growth(model).roles)
    fewer = {x: 2 for x in data if not issubclass(x, SubsetOf | TotalOrder)}
    smaller = replace(model, sizes={**model.sizes, **fewer})
    return smaller if is_admissible(smaller) else model


def check_recovery_on_a_clock(
    subject: Subject, turn: Turn, goal: RecoveryGoal, base: type[Any] | None
) -> Outcome:
    """``base`` is the cluster that declares the goal. Only its requests must be served."""
    outcome: Outcome = Passed()
    for found in list_tested(subject):
        found.model.universe()  # this raises the error of a wrong size or constant
    for origin in _choose_origins(list_tested(subject)):
        try:
            _test_setting(subject, turn, origin, goal, base)
        except (UsageError, Unsupported, SpecError) as refusal:
            outcome = CannotRun(str(getattr(refusal, "message", refusal)), TO_ACCEPT)
        if turn.refuted is not None:
            return turn.refuted
    return outcome


def _count_nodes(model: Model) -> int:
    return Growth(model).count_nodes(model)


def _test_setting(
    subject: Subject, turn: Turn, origin: FoundModel, goal: RecoveryGoal, base: type[Any] | None
) -> None:
    """Test the instances of one model, until one fails."""
    first = choose_instance(origin.model, 1 if subject.keeps_nodes else NODES)
    instances, effort = {_count_nodes(first): (first, 1.0)}, effort_from_options(subject.options)
    if goal.goal == "apply" and goal.is_quorum and not subject.keeps_nodes:
        for nodes, share in LARGER.items():
            with suppress(UsageError):
                larger = choose_instance(origin.model, nodes)
                instances.setdefault(_count_nodes(larger), (larger, share))
    runs, kept = 0, {x: Counter[object]() for x in instances}
    for nodes, (model, share) in instances.items():
        found = replace(origin, model=model)
        runs += (count := max(LEAST_RECOVERIES, round(RECOVERIES * effort * share)))
        try:
            _test_instance(subject, turn, found, goal, base, count, kept[nodes], model is first)
            if model is first and turn.refuted is None and _owes_histories(subject, origin):
                _test_histories(turn, found, goal, subject)
        except HandlerFailed as failure:
            turn.refute(refuted_by(ModelResult(found, None, _explain_crash(failure))))
        if turn.refuted is not None:
            return

    def name(sizes: Iterable[int]) -> str:
        *fewer, most = sorted(sizes)
        return join_names([*map(str, fewer), pluralise(most, "node")])

    line = f"no stall in a timed simulation after faults, in {runs:,} runs of"
    tested = f"progress after faults in {pluralise(runs, 'run')}"
    turn.tick([PROGRESS], Detail(f"{line} {name(instances)}", tested, is_of_liveness=True))
    for promise in goal.promises:
        if sizes := [x for x in kept if kept[x][promise]]:
            line = f"guarantee kept on {name(sizes)}: {state_promise(promise)}"
            turn.tick([promise], Detail(line, "simulations of what each feature guarantees"))
    for promise, case in dict.fromkeys(x for y in kept.values() for x in y if isinstance(x, tuple)):
        message = f"this guarantee was not tried with {case}: {state_promise(promise).rstrip('.')}"
        if (gap := Gap(message, advice="allow that case", entry="refusals")) not in turn.warnings:
            turn.warnings.append(gap)


def _test_instance(
    subject: Subject,
    turn: Turn,
    found: FoundModel,
    goal: RecoveryGoal,
    base: type[Any] | None,
    count: int,
    kept: Counter[object],
    is_first: bool,
) -> None:
    """``kept`` counts the complete trials of each promise. **Errors** HandlerFailed."""
    model, seed, start_s = found.model, subject.options.seed or 0, time.monotonic()

    def keep(stall: Stall) -> None:
        def report() -> ModelResult:
            return ModelResult(found, outcome_of(_verdict_of_stall(model, stall, seconds), None))

        seconds = time.monotonic() - start_s
        turn.refute(Refuted(ExitCode.LIVENESS, report, f"{NAME} violated: {stall.lines[1]}"))

    request = None if base is None else description_of(base).types.request
    roles = () if base is None else description_of(base).roles

    def search(count: int, seed: int, report: Callable[[float], object]) -> Stall | None:
        suspects = None
        if subject.is_compiled and is_first:
            is_one = goal.goal == "output"
            suspects = list_suspects(
                _with_two_values(model), count * FROM_RARE_STATES, seed, is_one_decision=is_one
            )
        given = model, goal, request, count, seed, report, roles
        return find_stall(*given, suspects=suspects or (), keep=keep, kept=counted)

    counted = kept if count <= RECOVERIES else None  # several shards may run in other processes
    stall = find_first_stall(search, count, seed, subject.jobs)
    for batch in range(0 if subject.keeps_nodes else FURTHER_BATCHES):
        rare = tuple(x for x in goal.promises if kept[x] < TRIALS * min(count, RECOVERIES))
        if stall is None and rare:
            given = model, goal._replace(promises=rare), request, BATCH, ~(seed + (batch << 16))
            stall = find_stall(*given, lambda _: poll_deadline(), roles, keep=keep, kept=kept)
    if stall is not None:
        keep(stall)
    elif is_first and getattr(subject.contract, "stable_leader", False):
        if elections := describe_needless_elections(model, goal, request, roles):
            turn.warnings.append(_warn_of_elections(elections))


def _owes_histories(subject: Subject, origin: FoundModel) -> bool:
    """The simulator has the default network, and calls no ``init``."""
    description = description_of(origin.model.protocol)
    is_plain = "init" not in description.overrides and not why_not_sampled(origin.model)
    return (
        description.has_history
        and is_plain
        and any(
            setting_of(x.model) == setting_of(origin.model)
            and LINEARIZABLE in safety_names(x.model)
            for x in subject.list_expected_to_hold(of_progress=False)
        )
    )


def _test_histories(turn: Turn, found: FoundModel, goal: RecoveryGoal, subject: Subject) -> None:
    start_s, options = time.monotonic(), subject.options
    runs = math.ceil(HISTORIES * effort_from_options(options))
    result = check_histories(found.model, goal, runs, options.seed or 0, poll_deadline)
    if result.failing is not None:
        verdict = _verdict_of_history(result, time.monotonic() - start_s)
        failure = ModelResult(replace(found, model=result.model), outcome_of(verdict, None))
        turn.refute(Refuted(ExitCode.SAFETY, lambda: failure, f"{LINEARIZABLE} violated"))
    elif result.checked:
        runs_said = f"{pluralise(result.checked, 'run')} of up to {CALLS} calls"
        line = f"{LINEARIZABLE} in a timed simulation with faults, in {runs_said}"
        turn.tick([PROGRESS], Detail(line, f"linearizability in {runs_said}"))


def _warn_of_elections(elections: str) -> Remark:
    advice = (
        "a leader must send heartbeats in time, and they must restart each follower's timer; if it "
        "is meant to change, write `contract = dataclasses.replace(BASE.contract, "
        "stable_leader=False)`"
    )
    message = f"no leader lasts, although nothing fails: {elections}"
    return Note(message, advice=advice, urgent=True)


def _explain_crash(failure: HandlerFailed) -> RuntimeErrorWithTrace:
    """Return the error of a handler with its run. **Errors** UsageError if the handler may have
    failed only because the simulator does not call the cluster's ``init``."""
    model = failure.model

    def show(step: PlainStep) -> str:
        names = parameter_names(getattr(model.protocol, step.action))
        return format_node_step(step.action, dict(zip(names, step.arguments, strict=False))) or ""

    steps, has_init = failure.steps, "init" in description_of(model.protocol).overrides
    is_doubtful = has_init and not only_adds_history(model.protocol)
    behaviour = _replay(model, steps[:-1]) if is_doubtful or len(steps) <= MOST_DRAWN else None
    is_repeated = behaviour is not None and _replay(model, steps) is None
    if is_doubtful and not is_repeated:
        raise UsageError(f"without the cluster's init(), {failure.error.message}")
    error = RuntimeErrorWithTrace(failure.error, None)
    error.advice = "a running node would crash here; the run below shows the cause"
    error.instance = f"{pluralise(_count_nodes(model), 'node')} in a timed simulation"
    if behaviour is not None and is_repeated and len(steps) <= MOST_DRAWN:
        error.behaviour = replace(behaviour, _failing=show(steps[-1]))
    else:
        last = [*enumerate(steps, 1)][-LAST_STEPS:]
        error.instance += ", in a run that ends with these steps:"
        error.instance += "".join(f"\n{number:6}  {show(x)}" for number, x in last)
    return error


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
        report_stage("timed simulation", (shard + share) / shards)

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


def _verdict_of_stall(model: Model, stall: Stall, seconds: float) -> Violated:
    doc = "Once faults end, a quorum serves its clients and catches up."
    claim = ViolatedProperty(
        PropertyKind.LIVENESS,
        NAME,
        doc,
        because=tuple(stall.lines),
        missed=stall.lines[1],
        blame=stall.cause,
    )
    return _verdict_of_run(model, claim, stall.past, seconds, (OPT_OUT,))


def _verdict_of_history(result: Histories, seconds: float) -> Violated:
    steps, model = result.failing or [], result.model
    constants = {**model.constants, "max_calls": len(steps)}
    if ticks := frozenset(x.arguments[0] for x in steps if x.action == "tick"):
        constants["ticks_ms"] = ticks
    model = replace(model, name="a long history on a clock", constants=constants)
    doc = "Some order of the calls respects real time, and gives the results that were returned."
    lines = (
        "No order explains the history that ends with these calls:",
        *(f"  {x}" for x in result.calls),
    )
    claim = ViolatedProperty(PropertyKind.INVARIANT, LINEARIZABLE, doc, because=lines)
    return _verdict_of_run(model, claim, steps if len(steps) <= MOST_REPLAYED else (), seconds, ())


def _verdict_of_run(
    model: Model,
    claim: ViolatedProperty,
    past: Sequence[PlainStep],
    seconds: float,
    notes: tuple[str, ...],
) -> Violated:
    behaviour, kind, name = _replay(model, past), claim.kind, claim.name
    remarks = ReportOnlyDetails(qualifier="one run", notes=notes)
    steps = 0 if behaviour is None else len(behaviour.steps)
    evidence = replace(
        evidence_of_sampling(model, remarks, seconds),
        properties=(CheckedProperty(kind, name),),
        states=steps + 1,
        transitions=steps,
    )
    evidence = replace(evidence, bounds=replace(evidence.bounds, constraints=(), only=None))
    return Violated(evidence, (Violation(kind, name, Counterexample(claim, behaviour)),))


def _replay(model: Model, past: Sequence[PlainStep]) -> Behaviour | None:
    """Return a past as a run of the cluster model; None if it depends on clocks or draws."""
    with suppress(BallotproofError), Scenario(model, start=False) as run:
        for action, arguments in past:
            run.step(action, *arguments)
        return run.behaviour if past else None
    return None
