"""The run on a log: trace validation against a specification."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from ...spec.lang.errors import UsageError
from ...spec.lang.execute import Execution
from ...spec.lang.model import Model, evaluate_assumptions
from ...spec.lang.protocol import methods_of
from ...spec.lang.source import span_of
from ..answers.instance_bounds import instance_bounds_of
from ..answers.phrases import pluralise
from ..answers.verdict import ExitCode
from ..discovery.discover import find_models
from ..discovery.model_overrides import Overrides, apply_overrides, format_constant
from ..explore.system import Gap, Note, Remark
from ..frontend.diagnostics.unchecked_code_warnings import (
    warn_of_method_errors,
    warn_of_unchecked_methods,
)
from ..observed.logs.cluster_requests import admit_logged_requests
from ..observed.logs.etcd import is_etcd_trace, read_etcd_trace
from ..observed.logs.read import LogHeader, LogLine, read_logs
from ..observed.logs.trace_validation import (
    TraceRejected,
    validate_trace,
    validate_unlogged_action_names,
)
from .inventory.waivers import waivers_of
from .observations import ObservationAnswer

__all__ = ["build_model_from_log_header", "validate_logs"]

INVARIANTS = "invariant", "step_invariant"


def validate_logs(
    files: Sequence[str], spec: str | None, hidden: int | None, invariants: bool = True
) -> ObservationAnswer:
    """Validate the logs of one run together. A step that no line has is allowed only if the
    header lists its action as ``unseen``.

    **Errors** UsageError if a file is not a log of this specification; SpecError.
    """
    paths = [Path(f) for f in files]
    if source := next((x for x in files if x.partition("::")[0].endswith(".py")), None):
        raise UsageError(f"{source} is not a log; name a specification with `--spec {source}`")
    logs = read_etcd_trace(paths) if is_etcd_trace(paths[0]) else read_logs(paths)
    head, lines = logs.head, logs.lines
    try:
        model = admit_logged_requests(build_model_from_log_header(head, spec), lines)
        validate_unlogged_action_names(model, head.unseen)
    except UsageError as error:
        said = str(error).removeprefix("--size ").removeprefix("--const ")
        raise UsageError(f"{head.place}: {said}") from None
    warnings: list[Remark] = []
    if invariants:
        warnings += warn_of_method_errors(model)
        warnings += [*warn_of_unchecked_methods(model.protocol), *_false_assumption_warnings(model)]
    elif any(methods_of(model.protocol, x) for x in INVARIANTS):
        advice = "leave out --no-invariants"
        warnings.append(Gap("the invariants were not checked", advice=advice, entry="invariants"))
    if not any(x.step or x.state for x in lines):
        warnings.append(Gap("the log has no step and no state", advice="log the steps of a run"))
    for place in logs.disorder:
        message = f"{place}: `at` decreases, so it contradicts the order of the lines"
        warnings.append(Gap(message, advice="sort the lines, or give each server its own file"))
    if logs.ignored:
        warnings.append(Note(f"these keys are ignored: {', '.join(logs.ignored)}"))
    warnings = waivers_of(model).apply(warnings)
    # A header alone still claims that the system was in some initial state.
    claims = lines or [LogLine(place=head.place)]
    found = validate_trace(model, claims, hidden, head.unseen or (), invariants=invariants)
    protocol, instance = model.protocol.__name__, _describe_instance(model, head)
    subject = [
        f"{', '.join(files)}: {pluralise(len(lines), 'line')}, validated against {protocol}",
        f"  {instance}{_describe_checked_properties(model, invariants)}",
        *(f"  {note}" for note in logs.notes),
        *(f"  {place}: the last line is cut off, and not read" for place in logs.cut),
    ]
    facts: dict[str, object] = {"protocol": protocol, "instance": instance, "lines": len(lines)}
    if isinstance(found, TraceRejected):
        code = ExitCode.INCONCLUSIVE if found.inconclusive else ExitCode.SAFETY
        facts |= {"place": found.line.place, "violated": found.violated or None, "steps": None}
        reasons = _explain_rejection(found)
        if head.unseen is None and not found.violated:
            reasons.append(
                '    if the log leaves out steps, list their actions as "unseen" in its header'
            )
        return ObservationAnswer(code, reasons, subject, facts, warnings)
    names = [*Execution(model).actions, *["restart"] * bool(found.taken["restart"])]
    reasons = [
        f"  explained: {pluralise(sum(found.taken.values()), 'step')}, "
        f"{found.unseen} of them unseen; possible states at the end: {found.states}",
        *(f"  {found.taken[name]:>8}  {name}" for name in names),
    ]
    facts |= {"place": None, "violated": None, "steps": {x: found.taken[x] for x in names}}
    return ObservationAnswer(ExitCode.HOLDS, reasons, subject, facts).with_remarks(warnings)


def _explain_rejection(found: TraceRejected) -> list[str]:
    what = f"{found.violated} is violated" if found.violated else "this cannot be explained"
    why = list(found.why)
    if found.inconclusive:
        what = "inconclusive, no explanation was found"
        suspected = [f"every behaviour found violates {found.violated}"] * bool(found.violated)
        why = [*(suspected or why), found.inconclusive]
    steps = " or ".join(found.line.alternative_action_names) or "a state"
    return [
        f"  {found.line.place}: {what} (line {found.number} in order)",
        f"    {steps} {_format_arguments(found.line.arguments)}",
        *(f"    {reason}" for reason in why),
    ]


def _describe_checked_properties(model: Model, invariants: bool) -> str:
    """Say which of the protocol's properties are checked along the log."""
    names = [name for kind in INVARIANTS for name in methods_of(model.protocol, kind)]
    if not invariants:
        return "; invariants not checked, since --no-invariants is given" if names else ""
    said = [f"; invariants checked: {', '.join(names)}"] if names else []
    if refinements := methods_of(model.protocol, "refines"):
        said.append(f"; refinements not checked: {', '.join(refinements)}")
    return "".join(said)


def _false_assumption_warnings(model: Model) -> Iterator[Remark]:
    declared = methods_of(model.protocol, "assumption")
    for name, holds in evaluate_assumptions(model.protocol, model.universe()).items():
        if model.assume and not holds:
            said = f"the assumption {name} is false in the instance of this log"
            at = span_of(declared[name]) if name in declared else model.at("quorums")
            yield Gap(
                said, at, "what was checked under it does not carry over to this run", entry=name
            )


def _format_arguments(arguments: dict[str, object]) -> str:
    return ", ".join(f"{name}={x}" for name, x in arguments.items())


def _describe_instance(model: Model, head: LogHeader) -> str:
    """Describe the checked instance, and which sizes the log omits. Search bounds do not apply."""
    bounds = replace(
        instance_bounds_of(model, model.universe()), constraints=(), fairness=(), only=None
    )
    said = "; ".join(bounds.describe_each_bound())
    silent = [s.__name__ for s in model.sizes if s.__name__ not in head.sizes]
    if not silent:
        return said
    return f"{said} ({', '.join(silent)} as in the first model, since the log omits them)"


def build_model_from_log_header(head: LogHeader, spec: str | None) -> Model:
    """Return the first model of the specification, with the sizes that the log declares."""
    target = spec or head.spec
    if not target:
        raise UsageError("the log names no specification; give one with --spec")
    found = find_models(target)
    modules = list(dict.fromkeys(f.module for f in found))
    if len(modules) > 1:  # a folder: what the log says of itself decides
        own = [f for f in (find_models(head.spec) if head.spec else ()) if f.module in modules]
        if not own:
            raise UsageError(f"{target} has several specifications: {', '.join(modules)}; name one")
        found = own
    model = found[0].model
    model = replace(model, network=None, lengths=None, integers=None)
    overrides = Overrides(
        sizes=tuple(f"{name}={n}" for name, n in head.sizes.items()),
        constants=tuple(f"{name}={format_constant(x)}" for name, x in head.constants.items()),
        quorums=tuple(f"{name}={x}" for name, x in head.quorums.items()),
        network=head.network or None,
        restarts=head.restarts,
    )
    return apply_overrides(model, overrides)
