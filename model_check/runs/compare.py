"""The run of ``compare``: how a variant differs from its base protocol."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import msgspec

from ...spec.lang.errors import BallotproofError
from ...spec.lang.model import Model
from ...spec.lang.nodes.description import is_cluster
from ...spec.lang.protocol import Protocol, fields_of, methods_of
from ...spec.lang.reflection_cache import caching_reflection
from ..answers.ansi_colours import PLAIN, Colouriser
from ..answers.cost_table import Costs
from ..answers.counterexample import Behaviour
from ..answers.errors import error_message_and_exit_code
from ..answers.instance_bounds import liveness_property_names
from ..answers.replay import replay
from ..answers.variant_comparison import (
    UNKNOWN,
    Comparison,
    DistinguishingRun,
    InstanceComparison,
    ProofReuseResult,
    ProtocolResult,
    verdict_to_protocol_result,
)
from ..checking.check import RuntimeErrorWithTrace, check, property_names, raise_if_interrupted
from ..checking.compare import OtherTypesError, ProtocolComparison, same_instance_for_protocol
from ..checking.compare_extended import ExtendedComparison
from ..checking.node_variants import has_types_of, with_nodes_of
from ..checking.trace_inclusion import InclusionResult
from ..discovery.tla_model import (
    AnyModel,
    TlaModel,
    run_with_large_stack_if_tla,
)
from ..explore.fairness import fairness_assumptions
from ..explore.search import Limits
from ..induction.proof_reuse import check_proof_on_variant
from ..support.json_text import encode_json
from ..support.resources import count_processors
from ..support.site_table import Sites, read_sites
from ..support.supervision import is_supervised, tell_supervisor
from ..support.time_limit import Deadline
from ..support.worker_pool import run_in_parallel, run_until_deadline
from .accepted_code import open_verdict_cache
from .cache_keys import VerdictCacheKeys
from .inventory.changes import describe_changes
from .options import Options
from .plans.stage import CutShort
from .proving.prove import cross_check_encodings_with_python

__all__ = ["ComparisonRun", "Failure"]

SEARCH_S = 20.0
"""The time limit of each search, if the run has none."""

COSTS = "the costs"
"""The name of the task that measures node code in the simulator."""

GRACE_S = 1.0
"""Searches stop by themselves at the deadline. Work that goes on for this much longer is killed."""

FEW_STATES = 5_000
"""A variant that violates a property may have far more states than its base. The search for further
violations stops after this many states more than the base has."""


class Failure(NamedTuple):
    """An error in either protocol, in a form that a worker process can return."""

    message: str
    code: int


Task = Callable[[Deadline], InstanceComparison | ProofReuseResult | list[Costs]]


class ComparisonRun:
    """One comparison within one time limit, which starts now. The base's proof is tried on the
    variant for ``proof_s`` seconds, unless that is None."""

    def __init__(self, options: Options, proof_s: float | None, paint: Colouriser = PLAIN) -> None:
        self.options, self.proof_s, self.paint = options, proof_s, paint
        self.deadline = Deadline(options.time_s)
        self._begins_small = options.time_s is not None or options.jobs == 1
        """Small instances are the likeliest to have a verdict when the comparison is stopped."""

    def compare_protocols(
        self, base: type[Protocol], models: Sequence[Model]
    ) -> Comparison | Failure:
        """Compare a variant with its base in each of the variant's instances."""
        whole = Comparison(base=base.__name__, mine=models[0].protocol.__name__)
        whole.changes = [*describe_changes(models[0].protocol)]
        # Files list their large models last; started first, they leave no processor idle.
        tasks: list[tuple[str | None, Task]] = [
            (x.name, partial(compare_protocols_in_instance, base, x, self.options, self.paint))
            for x in reversed(models)
        ]
        if self.proof_s is not None:
            tasks.insert(0, (None, partial(self._reuse_proof, base, models[0], self.proof_s)))
        if self._begins_small:
            tasks.reverse()
        if is_cluster(base) and is_cluster(models[0].protocol):
            sites = None if self.options.sites is None else read_sites(Path(self.options.sites))
            is_last = self._begins_small and not (sites or self.options.table)
            measure = partial(_measure_costs, base, models, sites)
            tasks.insert(len(tasks) if is_last else 0, (COSTS, measure))
        return self._run(whole, tasks)

    def compare_modules(self, base: TlaModel, mine: TlaModel) -> Comparison | Failure:
        """Compare two TLA+ modules on the variables of the first."""
        names = self.options.targets if base.name == mine.name else (base.name, mine.name)
        whole = Comparison(base=names[0], mine=names[1])
        if self.proof_s is not None:
            whole.proof = ProofReuseResult(reason="a TLA+ module has no proof to reuse")

        def compare(deadline: Deadline) -> InstanceComparison:
            work = partial(compare_modules, base, mine, self.options, self.paint, deadline)
            return run_with_large_stack_if_tla(mine, work)

        return self._run(whole, [(mine.name, compare)])

    def _reuse_proof(
        self, base: type[Protocol], model: Model, seconds: float, deadline: Deadline
    ) -> ProofReuseResult:
        validate, cache = cross_check_encodings_with_python, self.options.cache
        return check_proof_on_variant(base, model, deadline.cap(seconds), validate, cache=cache)

    def _run(
        self, whole: Comparison, tasks: Sequence[tuple[str | None, Task]]
    ) -> Comparison | Failure:
        """Add the results of the tasks. Each has the name of its instance; the proof has none."""
        jobs, left_s = self.options.jobs or count_processors(), self.deadline.left_s

        def run_task(
            number: int,
        ) -> InstanceComparison | ProofReuseResult | list[Costs] | Failure | None:
            if number and self.deadline.left_s == 0:
                return None
            try:
                return tasks[number][1](self.deadline.allot(len(tasks) - number, jobs))
            except BallotproofError as error:
                return Failure(*error_message_and_exit_code(error))

        results: dict[int, Any] = {}
        work = [partial(lambda n: (n, run_task(n)), n) for n in range(len(tasks))]
        ends: Iterator[tuple[int, Any] | None] = run_in_parallel(work, jobs, in_order=False)
        if left_s is not None:
            ends = run_until_deadline(work, jobs, Deadline(left_s + GRACE_S))
        names, stopped = [x for x, _ in tasks], msgspec.structs.replace(whole, interrupted=True)
        try:
            for number, result in filter(None, ends):
                results[number] = result
                if is_supervised() and isinstance(
                    known := self._join(stopped, names, results), Comparison
                ):
                    tell_supervisor(partial_report="\n".join(known.text(PLAIN, details=False)))
        except KeyboardInterrupt:
            whole = stopped
        return self._join(whole, names, results)

    def _join(
        self, whole: Comparison, names: Sequence[str | None], results: Mapping[int, Any]
    ) -> Comparison | Failure:
        whole = msgspec.structs.replace(whole, instances=[], unfinished=[])
        cause = CutShort(whole.interrupted).reason
        for number, name in enumerate(names):
            if isinstance(result := results.get(number), Failure):
                return result
            if isinstance(result, InstanceComparison):
                whole.instances.append(result)
            elif isinstance(result, list):
                whole.costs = result
            elif name is COSTS:  # they decide nothing, so their lack is no reason for exit code 20
                reason = cause if whole.interrupted else "time ran out"
                whole.costs = [Costs(protocol=whole.mine, nodes=0, reason=reason)]
            elif name is None:
                whole.proof = result or ProofReuseResult(reason=f"{cause}.")
            else:
                whole.unfinished.append(name)
        if not self._begins_small:
            whole.instances.reverse()
        return whole


def _measure_costs(
    base: type[Protocol], models: Sequence[Model], sites: Sites | None, deadline: Deadline
) -> list[Costs]:
    from .compare_costs import compare_costs  # noqa: PLC0415  # only for node code

    return compare_costs(base, models, sites)


def allot_search_time(deadline: Deadline, searches: int) -> float:
    """Return the seconds for the first of the remaining searches of an instance."""
    return SEARCH_S if (left_s := deadline.left_s) is None else left_s / searches


def compare_modules(
    base: TlaModel, mine: TlaModel, options: Options, paint: Colouriser, deadline: Deadline
) -> InstanceComparison:
    from ..checking.compare_tla import TlaModuleComparison  # noqa: PLC0415  # loads the parser

    pair = TlaModuleComparison(base, mine)
    found = pair.check_inclusion_both_ways(allot_search_time(deadline, 3))
    there_names, here_names = pair.property_names()
    there = check_every_property(base, there_names, options, deadline.allot(2))
    return InstanceComparison(
        name=mine.name,
        base=there,
        mine=check_variant_with_early_stop(
            partial(check_every_property, mine, here_names, options, deadline), there
        ),
        gained=build_distinguishing_run(found.gained, base, paint),
        lost=build_distinguishing_run(found.lost, mine, paint),
        reworded=tuple(pair.reworded),
        narrowing=tuple(pair.narrowing),
        remarked=tuple(pair.former_invariants),
    )


@caching_reflection()
def compare_protocols_in_instance(
    base: type[Protocol], model: Model, options: Options, paint: Colouriser, deadline: Deadline
) -> InstanceComparison:
    ours, theirs = (
        same_instance_for_protocol(model, model.protocol),
        same_instance_for_protocol(model, base),
    )
    pair: ProtocolComparison | ExtendedComparison
    try:
        pair = ProtocolComparison(theirs, ours)
    except OtherTypesError:
        pair = ExtendedComparison(theirs, ours)
    found = pair.check_inclusion_both_ways(allot_search_time(deadline, 3))
    orbits = pair.symmetric or bool(model.symmetry)
    orbits &= not liveness_property_names(ours) and not liveness_property_names(theirs)
    there = here = check_with_cache(replace(theirs, symmetry=orbits), options, deadline.allot(2))
    # `each` names a parameter, which may have another position in the variant's action.
    is_same = found.identical and fairness_assumptions(ours) == fairness_assumptions(theirs)
    if is_same and isinstance(pair, ProtocolComparison) and not pair.may_skip_runtime_errors():
        # Their translations are identical, so that of the variant is validated all the same.
        raise_if_interrupted(check(ours, limits=Limits(states=FEW_STATES), cache=options.cache))
    else:
        here = check_variant_with_early_stop(
            partial(check_with_cache, replace(ours, symmetry=orbits), options, deadline), there
        )
    if has_fair_replacement_action(base, model):
        # The base may fail only for lack of that fairness, which does not excuse the variant.
        unknown = {
            name: UNKNOWN
            for name in liveness_property_names(theirs)
            if all(side.claims.get(name, UNKNOWN).is_violated for side in (there, here))
        }
        there = msgspec.structs.replace(there, claims=there.claims | unknown)
    can_replay = isinstance(pair, ProtocolComparison)
    gained = build_distinguishing_run(found.gained, theirs if can_replay else None, paint)
    lost = build_distinguishing_run(found.lost, ours if can_replay else None, paint)
    return InstanceComparison(
        name=model.name,
        base=there,
        mine=here,
        gained=_add_rounds(gained, found.gained.run, ours, ours, paint),
        lost=_add_rounds(lost, found.lost.run, theirs, ours, paint),
        reworded=tuple(pair.reworded),
        narrowing=tuple(pair.narrowing),
        remarked=tuple(
            x
            for x in there.claims
            if method_decorator_kind(base, x) != method_decorator_kind(model.protocol, x)
        ),
    )


def has_fair_replacement_action(base: type[Protocol], model: Model) -> bool:
    """Whether the variant lacks an action of the base, and assumes fairness of a new one."""
    theirs, ours = (methods_of(x, "action").keys() for x in (base, model.protocol))
    return bool(theirs - ours) and any(a not in theirs for f in model.fairness for a in f.actions)


def check_variant_with_early_stop(
    check_up_to: Callable[[int | None], ProtocolResult], base: ProtocolResult
) -> ProtocolResult:
    """Check the variant, but stop early if it has many more states and a new violation."""
    most = base.states + FEW_STATES
    result = check_up_to(most)
    if not result.complete and result.states >= most and not result.newly_violated_properties(base):
        return check_up_to(None)
    return result


def method_decorator_kind(protocol: type[Protocol], name: str) -> str | None:
    """The kind of property or action that a method is decorated as."""
    return getattr(getattr(protocol, name, None), "__kind__", None)


def check_with_cache(
    model: Model, options: Options, deadline: Deadline, most: int | None = None
) -> ProtocolResult:
    """Check every property. The result is cached, since the base rarely changes between runs."""
    kept, name = (
        open_verdict_cache(enabled=options.cache),
        VerdictCacheKeys(cache=options.cache).compute_key(model, "compare"),
    )
    if (known := kept.get(name)) is not None:
        return msgspec.json.decode(known, type=ProtocolResult)
    made = check_every_property(model, property_names(model), options, deadline, most)
    if made.complete:
        kept.put(name, encode_json(made))
    return made


def check_every_property(
    model: AnyModel,
    names: Sequence[str],
    options: Options,
    deadline: Deadline,
    most: int | None = None,
) -> ProtocolResult:
    limits = Limits(states=most, seconds=allot_search_time(deadline, 1))
    # The limit on states must not give a variant of node code a slower search than its base has.
    search = partial(check, model, cache=options.cache, reduces=True)
    try:
        verdict = search(limits=limits, keep_going=True)
    except (
        RuntimeErrorWithTrace
    ):  # it may follow from a violated property, which is then reported instead
        limits = replace(limits, seconds=allot_search_time(deadline, 1))
        verdict = search(limits=limits)
    return verdict_to_protocol_result(raise_if_interrupted(verdict), names)


def build_distinguishing_run(
    found: InclusionResult, other: AnyModel | None, paint: Colouriser
) -> DistinguishingRun:
    if found.run is None:
        return DistinguishingRun(
            found=False,
            complete=found.complete,
            steps=found.steps,
            cross_checked=found.cross_checked,
        )
    text = found.run.text(paint)
    text += explain_rejected_step(other, found.run) if isinstance(other, Model) else ()
    return DistinguishingRun(found=True, complete=True, steps=len(found.run.steps), text=text)


def _add_rounds(
    described: DistinguishingRun,
    run: Behaviour | None,
    owner: Model,
    variant: Model,
    paint: Colouriser,
) -> DistinguishingRun:
    """Add the short form of a run of node code, which the model ``owner`` allows."""
    if run is None or not (run.is_of_nodes and run.steps):
        return described
    from ..answers.distinguishing_runs import format_in_rounds  # noqa: PLC0415  # only for node code

    is_alike = has_types_of(owner, variant)
    own = with_nodes_of(owner, run) if is_alike else run
    tried = (variant, with_nodes_of(variant, run)) if is_alike and owner is not variant else None
    lines, cause = format_in_rounds(own, owner, paint, tried, is_variants=owner is variant)
    return msgspec.structs.replace(described, rounds=lines, cause=cause)


def explain_rejected_step(other: Model, run: Behaviour) -> Iterator[str]:
    """Explain why the other protocol rejects the last step, if the run has all of its fields."""
    if fields_of(other.protocol).keys() <= run.last.keys():
        last = replay(other, with_nodes_of(other, run)).states[-1]
        yield from (f"     there: {reason}" for reason in last.reasons)
