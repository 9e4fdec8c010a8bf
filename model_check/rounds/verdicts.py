"""Make the verdicts of the search by rounds."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...spec.lang.model import Model
from ...spec.lang.protocol import methods_of
from ..answers.evidence import CheckedProperty, Evidence, ReportOnlyDetails, software_versions
from ..answers.instance_bounds import instance_bounds_of
from ..answers.verdict import Unknown, Verdict, Violated
from ..checking.check import RuntimeErrorWithTrace
from ..explore.property_checks import PropertyKind
from ..explore.search import StopReason
from .confirmation import ConfirmedRun
from .instances import safety_names

__all__ = ["evidence_of_sampling", "verdict_of_run", "without_constraints"]


def evidence_of_sampling(model: Model, remarks: ReportOnlyDetails, seconds: float) -> Evidence:
    protocol, invariants = model.protocol, methods_of(model.protocol, "invariant")
    kinds = {True: PropertyKind.INVARIANT, False: PropertyKind.STEP_INVARIANT}
    return Evidence(
        model=model.name,
        protocol=f"{protocol.__module__}.{protocol.__qualname__}",
        bounds=instance_bounds_of(model, model.universe(), ()),
        engine="tables",
        search="rounds",
        initial=1,
        seconds=seconds,
        properties=tuple(CheckedProperty(kinds[x in invariants], x) for x in safety_names(model)),
        versions=software_versions(),
        remarks=remarks,
    )


def without_constraints(evidence: Evidence, exceeded: Sequence[str]) -> Evidence:
    """A run is not within the constraints that it exceeds."""
    kept = tuple(x for x in evidence.bounds.constraints if x not in exceeded)
    return replace(evidence, bounds=replace(evidence.bounds, constraints=kept))


def verdict_of_run(run: ConfirmedRun, seconds: float, *, is_translated: bool) -> Verdict:
    """The counts are those of this one run. **Errors** RuntimeErrorWithTrace if it ends in one."""
    if run.error is not None:
        raise RuntimeErrorWithTrace(run.error, run.behaviour)
    notes = tuple(f"the run goes beyond the constraint {x}" for x in run.exceeded)
    remarks = ReportOnlyDetails(qualifier="one run", notes=notes, is_translated=is_translated)
    steps = len(run.behaviour.steps)
    evidence = without_constraints(evidence_of_sampling(run.model, remarks, seconds), run.exceeded)
    evidence = replace(evidence, states=steps + 1, transitions=steps, cross_checked=steps + 1)
    if run.violation is None:
        return Unknown(replace(evidence, walks=1), StopReason.SAMPLED)
    return Violated(evidence, (run.violation,))
