"""How a model is to be searched: the options of a check, validated against each other."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from enum import Enum

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import SpecError, UsageError
from ..discovery.system_loading import Engine
from ..discovery.tla_model import AnyModel, TlaModel
from ..explore.search import NO_LIMITS, Limits, Report, SimulationSettings
from ..support.resources import NO_RESOURCES, Resources
from ..support.time_limit import Deadline

__all__ = [
    "Plan",
    "SearchOrder",
    "refuse_fingerprints_for_liveness",
    "validate_plan_and_choose_engine",
]


class SearchOrder(Enum):
    """The order in which an exhaustive search visits states."""

    BREADTH_FIRST = "breadth first"
    DEPTH_FIRST = "depth first"


@dataclass(frozen=True, slots=True, kw_only=True)
class Plan:
    """The arguments of :func:`.check.check`, or with ``walks`` of :func:`.check.simulate`."""

    engine: Engine = Engine.AUTO
    order: SearchOrder = SearchOrder.BREADTH_FIRST
    walks: SimulationSettings | None = None
    limits: Limits = NO_LIMITS
    deadline: Deadline | None = None
    """The end of all stages. The time in ``limits`` is that of the search alone."""
    keep_going: bool = False
    cache: bool = True
    checked: bool = False
    report: Report | None = None
    resources: Resources = NO_RESOURCES
    coverage: bool = False
    checks_liveness: bool = True
    """False for a bounded check, which visits no states."""
    reduces: bool = False
    """Whether large node code gets the reduced search whatever the engine and the state limit."""
    most_work: float | None = None
    work_limit: float | None = None
    """Node code is reduced at once, and gets this much work, in units of about a microsecond."""
    copies_shared_objects: bool = False  # if so, they are no reason to run plain Python
    error_of_translation: SpecError | None = None
    """An error of translated node code, because of which its handlers now run as plain Python."""
    is_engine_implied: bool = False
    """Whether ``engine`` follows from the resources, and was not asked for."""

    @property
    def is_breadth_first(self) -> bool:
        """Whether the search finds shortest counterexamples."""
        return self.walks is None and self.order is SearchOrder.BREADTH_FIRST


def validate_plan_and_choose_engine(model: AnyModel, plan: Plan) -> Plan:
    """Return the plan with the engine that its resources require.

    **Errors** UsageError for options that exclude each other.
    """
    resources = plan.resources
    if isinstance(model, TlaModel):
        _refuse_options_unsupported_for_tla(plan)
        # These bound native code if it runs. The evaluator may still have to do the search.
        resources = replace(resources, threads=None, memory_bytes=None)
    elif model.symmetry and plan.order is not SearchOrder.BREADTH_FIRST:
        raise UsageError("symmetry is for breadth-first search; leave out --search dfs")
    if plan.engine is Engine.AUTO and resources.needs_native_code:
        plan = replace(plan, engine=Engine.NATIVE, is_engine_implied=True)
    if plan.engine is Engine.NATIVE:
        if plan.order is not SearchOrder.BREADTH_FIRST:
            raise UsageError(
                "the engine native, which --disk, --checkpoint and similar options imply, "
                "searches breadth first; leave out --search dfs"
            )
    elif replace(resources, **NO_RESOURCES.search_options()) != NO_RESOURCES:
        raise UsageError(_describe_options_that_need_native_code(resources))
    elif plan.checked:
        raise UsageError("--checked is for the engine native; add --engine native")
    _refuse_conflicting_resources(plan)
    return plan


def _describe_options_that_need_native_code(resources: Resources) -> str:
    values = {
        "--threads": resources.threads,
        "--memory": resources.memory_bytes,
        "--disk": resources.disk,
        "--checkpoint": resources.checkpoint,
        "--cluster": resources.cluster,
        "--workers": resources.workers,
        "--fingerprint or --hash-only": resources.fingerprint,
    }
    given = [flag for flag, value in values.items() if value is not None]
    if not given:
        return "--every is the time between checkpoints; add --checkpoint DIR, or leave it out"
    verb = "is" if len(given) == 1 else "are"
    return f"{', '.join(given)} {verb} for the engine native; add --engine native"


def _refuse_options_unsupported_for_tla(plan: Plan) -> None:
    resources = plan.resources
    if resources.workers is not None:
        raise UsageError("a TLA+ module is searched on one machine; write --threads for --workers")
    given = {
        "--checked": plan.checked,
        "--cluster": resources.cluster is not None,
        "--forget-outside": resources.forget_outside,
    }
    if flags := ", ".join(flag for flag, is_given in given.items() if is_given):
        raise UsageError(f"{flags} is for specifications in Python, and not for TLA+ modules")
    if plan.order is not SearchOrder.BREADTH_FIRST and (
        resources.threads or resources.memory_bytes
    ):
        raise UsageError("--threads and --memory are for breadth-first search; leave out --search")


def _refuse_conflicting_resources(plan: Plan) -> None:
    resources = plan.resources
    if resources.workers is not None and resources.cluster is None:
        raise UsageError("--workers is for --cluster")
    if resources.cluster is not None and (resources.checkpoint or resources.threads):
        raise UsageError("--threads and --checkpoint are for one machine; leave out --cluster")
    if resources.cluster is not None and resources.forget_outside:
        raise UsageError("the workers of a cluster keep all states; leave out --forget-outside")
    if resources.checkpoint is not None and plan.keep_going:
        raise UsageError("--checkpoint keeps one search; leave out --keep-going")
    if resources.checkpoint is not None and resources.disk is not None:
        raise UsageError("the directory of --checkpoint has all states; leave out --disk")
    if resources.fingerprint is None:
        return
    if resources.cluster is not None:
        raise UsageError(
            "the workers of a cluster keep states as a whole; "
            "leave out --cluster or --fingerprint (or --hash-only)"
        )
    if resources.checkpoint is not None:
        raise UsageError(
            "a checkpoint holds states as a whole, which --fingerprint does not keep; "
            "leave out --checkpoint or --fingerprint (or --hash-only)"
        )
    if resources.disk is not None:
        raise UsageError(
            "states on disk are known as a whole, and fingerprints stay in memory; "
            "leave out --disk or --fingerprint (or --hash-only)"
        )


def refuse_fingerprints_for_liveness(plan: Plan, liveness: Sequence[str]) -> None:
    """**Errors** UsageError if these properties need states that the search would not keep."""
    if liveness and plan.resources.fingerprint is not None:
        raise UsageError(
            f"{liveness[0]} is a liveness property, which needs whole states; "
            "leave out --fingerprint or --hash-only, or choose other properties with --property"
        )
