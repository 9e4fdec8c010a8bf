"""Make the short report of ``check`` from the results of a file's models and stages."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ...spec.lang.model import Model
from ..explore.property_checks import PropertyKind
from ..explore.system import Remark
from .ansi_colours import PLAIN, Colouriser
from .instance_bounds import InstanceBounds, name_node_classes, name_subject
from .instance_words import describe_instances, is_smaller, without_limits
from .phrases import describe_stop_reason, join_names, pluralise
from .short_report import Report, explain_failed_pass
from .stages import Detail, Searched, StageStatus, format_stages
from .text_report import (
    ModelResult,
    format_engine_and_seed,
    format_expectation_result,
    format_full_report,
    format_resume_command,
    format_warning,
    format_warnings,
    outline_of_counterexamples,
)
from .verdict import (
    NOT_AWAITED,
    AssumptionFalse,
    CheckedProperty,
    Evidence,
    ExitCode,
    Holds,
    Unknown,
    Verdict,
    has_spent_budget,
    headline,
    holds_vacuously,
    violations_of,
)

if TYPE_CHECKING:
    from .space_time import Marks

__all__ = ["format_check_report", "format_one_report", "has_short_report"]

MOST_NAMED = 6
"""A sentence counts the properties if there are more."""


def has_short_report(result: ModelResult, *, is_check: bool = True) -> bool:
    """TLA+ keeps to the terms of TLC. The lab, ``bound`` and ``simulate`` share only failures."""
    if result.outcome is None or not isinstance(model := result.found.model, Model):
        return False
    return (is_check and type(model) is Model) or bool(violations_of(result.outcome.verdict))


def format_one_report(
    result: ModelResult,
    paint: Colouriser,
    *,
    width: int,
    marks: Marks | None,
    details: bool,
    advice: str = "",
    is_check: bool = True,
) -> list[str]:
    """Format the report of a single model, with or without ``--details``."""
    if details or not has_short_report(result, is_check=is_check):
        return format_full_report(
            result, paint, width=width, marks=marks, details=details, advice=advice
        )
    return format_check_report([result], result.code, paint, width, marks, advice=advice)


def format_check_report(
    results: Sequence[ModelResult],
    code: ExitCode,
    paint: Colouriser,
    width: int,
    marks: Marks | None,
    *,
    remarks: Sequence[Remark] = (),
    named: Sequence[ModelResult] = (),
    advice: str = "",
) -> list[str]:
    """Format the report of some models, whose verdict is ``code``. ``remarks`` are those of all
    models and of the ledger. A result that needs attention, or is alone, adds its own. The
    verdict on one of the ``named`` results says which model it is."""
    noted = [x for x in results if x.needs_attention or len(results) == 1]
    noted = [x for x in noted if _verdict_of(x).evidence.remarks.qualifier != NOT_AWAITED]
    failed = sorted(
        (x for x in noted if _has_failed(x)), key=lambda x: (x.code is not code, not _has_run(x))
    )
    own = (line for x in noted for line in format_warnings(_verdict_of(x)))
    said = _without_repeats([*own, *(line for x in remarks for line in format_warning(x))])
    if not failed:
        report = _report_pass(results, code, remarks)
        return report._replace(remarks=[*report.remarks, *said], next_command=advice).format(
            paint, width
        )
    lines, shown = list[str](), set[str]()
    for result in failed:
        outline = outline_of_counterexamples(result)
        report = _report_failure(result, paint, width, marks, is_repeat=outline in shown)
        if result in named:
            report = report._replace(covered=[f"The model is {result.found.identity}."])
        shown |= {outline} - {""}
        if result is failed[-1]:
            limits = [x for y in noted if y not in failed for x in _describe_unfinished(y)]
            report = report._replace(remarks=[*report.remarks, *limits, *said], next_command=advice)
        lines += [*[""] * bool(lines), *report.format(paint, width)]
    return lines


def _verdict_of(result: ModelResult) -> Verdict:
    assert result.outcome is not None, "an error is its own report"
    return result.outcome.verdict


def _protocol_of(result: ModelResult) -> type[Any]:
    assert isinstance(result.found.model, Model)
    return result.found.model.protocol


def _name(result: ModelResult) -> str:
    return name_subject(_protocol_of(result))


def _has_failed(result: ModelResult) -> bool:
    is_unexpected = result.outcome is not None and result.outcome.as_expected is False
    return is_unexpected or not isinstance(_verdict_of(result), Holds | Unknown)


def _has_run(result: ModelResult) -> bool:
    return any(x.counterexample.behaviour for x in violations_of(_verdict_of(result)))


def _without_repeats(lines: Iterable[str]) -> list[str]:
    """An indented line belongs to the one before it."""
    groups = dict.fromkeys(re.split(r"\n(?! )", "\n".join(lines)))
    return [line for group in groups for line in group.splitlines()]


def _list_lines(result: ModelResult) -> Iterator[str]:
    """Yield what the engines and the stages say of a result."""
    evidence = _verdict_of(result).evidence
    yield from evidence.remarks.notes
    if evidence.fingerprint is not None:
        yield evidence.fingerprint.text()
    if evidence.not_cross_checked:
        slow = ", ".join(evidence.not_cross_checked)
        yield f"not compared with {evidence.remarks.reference}, which is too slow for {slow}"
    yield from format_resume_command(evidence)
    outcome = result.outcome
    is_complete = outcome is not None and isinstance(outcome.verdict, Holds)
    if is_complete and outcome and outcome.expect is not None and outcome.as_expected is None:
        yield from format_expectation_result(outcome, PLAIN)  # its count was not compared


def _keep_plain(lines: Iterable[str]) -> list[str]:
    return _without_repeats(x for x in lines if not isinstance(x, Detail))


# ----------------------------------------------------------------------------------------- a pass
def _report_pass(
    results: Sequence[ModelResult], code: ExitCode, remarks: Sequence[Remark]
) -> Report:
    """Also for a check that has not ended. The first model of a protocol carries its stages."""
    names = [*dict.fromkeys(map(_name, results))]
    sentences, lines = list[str](), list[str]()
    for protocol in dict.fromkeys(map(_protocol_of, results)):
        own = [x for x in results if _protocol_of(x) is protocol]
        said = [
            x for y in own for x in (*_list_lines(y), *_verdict_of(y).evidence.remarks.of_stages)
        ]
        lines += said
        details = [x for x in said if isinstance(x, Detail)]
        if covered := [*_describe_coverage(own, details)]:
            covered[0] = f"{_name(own[0])}: {covered[0]}" if names[1:] else covered[0]
        sentences += covered
    verdict = _state_verdict([*map(_verdict_of, results)], join_names(names), code, remarks)
    return Report(verdict, code, sentences, remarks=_keep_plain(lines))


def _state_verdict(
    verdicts: Sequence[Verdict], subject: str, code: ExitCode, remarks: Sequence[Remark]
) -> str:
    passed = [x for x in verdicts if isinstance(x, Holds | Unknown)]
    said = f"No {'unexpected ' * (len(passed) < len(verdicts))}bug found in {subject}"
    if all(map(holds_vacuously, verdicts)):
        return f"Nothing was checked in {subject}: {headline(verdicts[0])}."
    if code is ExitCode.VACUOUS:
        every = [*remarks, *(x for y in verdicts for x in y.evidence.warnings)]
        return f"{said}, but {explain_failed_pass(every)}."
    if code is not ExitCode.HOLDS:
        stopped = [x for x in passed if isinstance(x, Unknown) and not has_spent_budget(x)]
        reasons = dict.fromkeys(describe_stop_reason(x.why, x.evidence) for x in stopped)
        why = "; ".join(reasons) or "the check did not finish"
        return f"No verdict on {subject}: {why}. No bug was found so far."
    caveats = (x.evidence.remarks.caveat for x in passed)
    return next((f"{said}, but {x}." for x in caveats if x), f"{said}.")


def _describe_coverage(results: Sequence[ModelResult], details: Sequence[Detail]) -> Iterator[str]:
    """Yield the sentences for the models of one protocol."""
    protocol, verdicts = _protocol_of(results[0]), [*map(_verdict_of, results)]
    held = [x.evidence for x in verdicts if isinstance(x, Holds) and not holds_vacuously(x)]
    searched = [Searched(x.bounds, _list_claims(x.properties, x.unjudged)) for x in held]
    searched += (x for detail in details for x in detail.searched)
    proofs = [*dict.fromkeys(x for x in details if x.proved)]
    yield from (f"It is {x}." for x in proofs)
    searched = [x for x in searched if not any({*x.claims} <= {*y.proved} for y in proofs)]
    is_counted = len(searched) == len(held) == 1 and not held[0].remarks.qualifier
    count = f" ({_count_states(held[0])})" if is_counted else ""
    for claims, instances in _keep_largest(searched).items():
        where = describe_instances(protocol, instances) + count
        names = [*claims]
        if claims[MOST_NAMED:]:
            names[MOST_NAMED // 2 :] = [f"{len(claims) - MOST_NAMED // 2} more properties"]
        runs = "fair run" if any(x.fairness for x in instances) else "run"
        if claims:
            yield f"{join_names(names)} hold{'s' * (len(claims) == 1)} in every {runs} {where}."
        else:
            yield f"Only reachability was checked, {where}."
    for result, verdict in zip(results, verdicts, strict=True):
        yield from _describe_unfinished(result)
        if not isinstance(verdict, Holds | Unknown):
            yield f"As expected, `{verdict.evidence.model}` fails: {headline(verdict)}."
        elif holds_vacuously(verdict) and results[1:]:
            yield f"In `{verdict.evidence.model}`, {headline(verdict)}."
    if tests := [*dict.fromkeys(x.tested for x in details if x.tested)]:
        yield f"Tests that passed{' too' * bool(searched or proofs)}: {'; '.join(tests)}."
    if not any(x.kind is PropertyKind.LIVENESS for y in verdicts for x in y.evidence.properties):
        if name_node_classes(protocol) and not any(x.is_of_liveness for x in details):
            yield "Liveness was not checked."


def _count_states(evidence: Evidence) -> str:
    symmetry = " up to symmetry" * (evidence.permutations is not None)
    return pluralise(evidence.states, "state") + symmetry


def _keep_largest(searched: Sequence[Searched]) -> dict[tuple[str, ...], list[InstanceBounds]]:
    """Return the instances for each list of claims, except those that a larger one stands for."""
    largest: dict[tuple[str, ...], list[InstanceBounds]] = {}
    for bounds, claims in dict.fromkeys(searched):
        if not any({*claims} <= {*x.claims} and is_smaller(bounds, x.bounds) for x in searched):
            largest.setdefault(claims, []).append(bounds)
    return largest


def _list_claims(properties: Iterable[CheckedProperty], unjudged: Sequence[str]) -> tuple[str, ...]:
    """Return the properties that speak of all runs."""
    claims = (
        x for x in properties if x.kind is not PropertyKind.REACHABLE and x.name not in unjudged
    )
    return tuple("deadlock freedom" if x.kind is PropertyKind.DEADLOCK else x.name for x in claims)


def _describe_unfinished(result: ModelResult) -> Iterator[str]:
    if isinstance(verdict := _verdict_of(result), Unknown):
        evidence = verdict.evidence
        where = describe_instances(_protocol_of(result), [evidence.bounds])
        yield f"Only some runs were searched {where} ({_count_states(evidence)})."


# -------------------------------------------------------------------------------------- a failure
def _report_failure(
    result: ModelResult, paint: Colouriser, width: int, marks: Marks | None, *, is_repeat: bool
) -> Report:
    assert result.outcome is not None
    model = result.found.model
    assert isinstance(model, Model)
    verdict, evidence = result.outcome.verdict, result.outcome.verdict.evidence
    violations = violations_of(verdict)
    has_run = _has_run(result)
    bounds = without_limits(evidence.bounds) if has_run else evidence.bounds
    what = f"{headline(verdict)}, {describe_instances(model.protocol, [bounds])}"
    opening = "Bug found in" if has_run and not result.may_be_safe else "The check fails for"
    if violations and violations[0].kind is PropertyKind.LIVENESS:
        opening = "Liveness violation in"
    body, lines = list[str](), _keep_plain(_list_lines(result))
    if isinstance(verdict, AssumptionFalse):
        opening, body = "Nothing was checked in", [verdict.doc] * bool(verdict.doc)
    elif is_repeat:
        body = ["The counterexample is like the one above."]
    elif violations:
        from .short_counterexample import format_violations  # noqa: PLC0415  # only for a failure

        body = format_violations(violations, model, paint, width, marks)
    if evidence.seed is not None:
        lines.append(format_engine_and_seed(evidence))
    stopped = (x for x in evidence.stages if x.status is StageStatus.CUT_SHORT)
    lines += format_stages([replace(x, covered=()) for x in stopped])
    if result.outcome.expect is not None:
        lines += format_expectation_result(result.outcome, paint)
    code = result.code or ExitCode.SAFETY  # an expected violation has the colour of any other
    return Report(f"{opening} {_name(result)}: {what}.", code, (), body, _keep_plain(lines))
