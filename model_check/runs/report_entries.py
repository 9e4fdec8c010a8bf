"""Check one model or proof of a project, and return an entry for CI, pytest and editors."""

from __future__ import annotations

import sys
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from msgspec.structs import replace as changed

from ...spec.lang.errors import BallotproofError, Span, SpecError, UsageError, shown_path
from ...spec.lang.source import span_of
from ..answers.ansi_colours import PLAIN
from ..answers.cause import Cause, find_cause
from ..answers.check_report import format_one_report
from ..answers.ci_reports import ReportEntry, SourceLocation
from ..answers.counterexample import Step
from ..answers.errors import error_message_and_exit_code
from ..answers.json_output import violations_of
from ..answers.node_steps import find_handler
from ..answers.progress import Progress
from ..answers.terminal import chart_characters_for, width
from ..answers.text_report import format_warning, outline_of_counterexamples
from ..answers.verdict import (
    ExitCode,
    Unknown,
    Verdict,
    has_spent_budget,
    headline,
    holds_vacuously,
    warnings_of,
)
from ..discovery.discover import FoundModel, FoundProof
from ..discovery.selection import select_file
from ..discovery.specification_files import has_matching_cfg_file
from ..discovery.tla_model import AnyModel, DiscoveredTlaModel, TlaModel
from ..explore.search import StopReason
from ..explore.system import Gap, Waiver
from ..support.cut_short import count_searches_cut_short
from ..support.supervision import tell_supervisor
from .inventory.ledger import list_unchecked_classes
from .model_plans import check_one_model
from .options import Options
from .variant_checks.unaltered_variants import LARGER_INSTANCE

__all__ = [
    "check_and_build_report_entry",
    "make_error_entries",
    "report_file_without_models",
    "report_gap",
]

EARLY_S = 0.1
"""A solver, which counts whole milliseconds on its own clock, may stop before the limit."""


def check_and_build_report_entry(
    found: FoundModel | FoundProof | Path,
    at: SourceLocation,
    options: Options,
    limit_s: float | None = None,
) -> ReportEntry:
    """Check the model, proof or TLA+ module that is defined at ``at``, and return its entry.

    ``limit_s`` is a time limit for any of them; that of the options is not for proofs.
    """
    start_s, cut_before = time.monotonic(), count_searches_cut_short()
    if limit_s is not None or isinstance(found, FoundProof):
        options = replace(options, time_s=limit_s)
    name = f"{at.file}/{found.stem}" if isinstance(found, Path) else found.identity
    try:
        if isinstance(found, Path):
            entry = _check_tla_module_as_entry(name, found, at, options)
        elif isinstance(found, FoundModel):
            entry = _check_python_model_as_entry(found, at, options)
        else:
            entry = _prove_as_report_entry(found, at, options)
    except BallotproofError as error:
        text = error_message_and_exit_code(error)[0] if isinstance(error, SpecError) else str(error)
        entry = changed(make_error_entries(name, at, error)[0], text=text)
    seconds = time.monotonic() - start_s
    # Every stage may use the time that is left, so none was cut short while some is left.
    is_late = options.time_s is not None and seconds >= options.time_s - EARLY_S
    is_cut = is_late or count_searches_cut_short() > cut_before
    return changed(entry, seconds=seconds, cut_short=is_cut)


def report_file_without_models(file: Path, project: Sequence[Path]) -> list[ReportEntry]:
    """Return a failing entry for each of its classes that no file of the project checks."""
    return [report_gap(file, x) for x in list_unchecked_classes(select_file(file, (), project))]


def report_gap(file: Path, gap: Gap) -> ReportEntry:
    """Return the failing entry for a gap of a file that has no model."""
    top = SourceLocation(Path(shown_path(str(file))).as_posix())
    return ReportEntry(
        name=f"{top.file}/unchecked",
        code=ExitCode.VACUOUS,
        headline=gap.message,
        text="\n".join(format_warning(gap)),
        at=_span_to_project_location(gap.place, top),
    )


def make_error_entries(name: str, at: SourceLocation, error: BallotproofError) -> list[ReportEntry]:
    """Return an entry for each error in a specification, or one for any other error."""
    if not isinstance(error, SpecError):
        text, code = error_message_and_exit_code(error)
        first = text.partition("\n")[0]
        return [ReportEntry(name=name, code=code, headline=first, text=text, at=at, rule="error")]
    return [
        ReportEntry(
            name=name,
            code=ExitCode.SPEC,
            headline=f"{one.message}; {one.advice}",
            text=error_message_and_exit_code(one)[0],
            at=_span_to_project_location(one.span, at),
            rule=one.code,
        )
        for one in error.each
    ]


def _check_model_as_entry(
    name: str, found: FoundModel | DiscoveredTlaModel, at: SourceLocation, options: Options
) -> tuple[ReportEntry, Verdict, AnyModel]:
    """Also return the model that the verdict is about, which may be a larger instance."""
    progress = _start_progress(name, options)
    try:
        result = check_one_model(found, options, progress.report)
    finally:
        progress.clear()
    assert result.outcome is not None
    verdict, marks = result.outcome.verdict, chart_characters_for(sys.stdout)
    lines = format_one_report(result, PLAIN, width=width(), marks=marks, details=options.details)
    gaps = [f"gap: {x.message}" for x in warnings_of(verdict) if isinstance(x, Gap)]
    gaps = gaps if result.code is ExitCode.VACUOUS else []
    entry = ReportEntry(
        name=result.found.identity if result.found.model.name == LARGER_INSTANCE else name,
        code=result.code,
        headline="; ".join([headline(verdict), *result.outcome.differences, *gaps[:1]]),
        text="\n".join(lines),
        at=at,
        cross_checked=verdict.evidence.cross_checked,
        unearned=holds_vacuously(verdict),
        is_partial=has_spent_budget(verdict),
        warnings=tuple(x.message for x in warnings_of(verdict)),
        waivers=tuple(x.message for x in verdict.evidence.warnings if isinstance(x, Waiver)),
        out_of_memory=isinstance(verdict, Unknown) and verdict.why is StopReason.MEMORY,
        outline=outline_of_counterexamples(result),
    )
    return entry, verdict, result.found.model


def _start_progress(name: str, options: Options) -> Progress:
    progress = Progress(sys.stderr, quiet=options.quiet or options.json)
    progress.start_phase(name)
    return progress


def _check_python_model_as_entry(
    found: FoundModel, at: SourceLocation, options: Options
) -> ReportEntry:
    entry, verdict, model = _check_model_as_entry(found.identity, found, at, options)
    assert not isinstance(model, TlaModel)
    protocol = model.protocol
    if not entry.code or not (broken := violations_of(verdict)):
        return entry

    def locate_method(method: str) -> SourceLocation:
        found = find_handler(protocol, method) or getattr(protocol, method, None)
        return at if found is None else _span_to_project_location(span_of(found), at)

    run = broken[0].counterexample.behaviour
    taken: tuple[Step, ...] = () if run is None else run.steps
    steps = tuple((step.call(), locate_method(step.action)) for step in taken)
    entry = changed(entry, rule=broken[0].name, at=locate_method(broken[0].name), steps=steps)
    cause = find_cause(run, model)
    return entry if cause is None else _locate_at_change(entry, cause)


def _locate_at_change(entry: ReportEntry, cause: Cause) -> ReportEntry:
    """Move an entry to the line of the decisive step, if that is in the project."""
    nowhere = SourceLocation(entry.at.file, line=0)
    span = Span(cause.file, cause.line, 0, cause.line + 1, 0)
    at = nowhere if cause.step is None else _span_to_project_location(span, nowhere)
    if at is nowhere:
        return entry
    return changed(entry, at=at, cause=cause.describe_step(with_place=False))


def _check_tla_module_as_entry(
    name: str, file: Path, at: SourceLocation, options: Options
) -> ReportEntry:
    if not has_matching_cfg_file(file):
        raise UsageError(f"{file} has no {file.stem}.cfg beside it, to say what is checked")
    found = DiscoveredTlaModel(str(file), TlaModel(file))
    entry, verdict, _ = _check_model_as_entry(name, found, at, options)
    if not (broken := violations_of(verdict)):
        return entry
    run = broken[0].counterexample.behaviour
    steps = tuple(
        (s.call(), _span_to_project_location(s.place, at))
        for s in (() if run is None else run.steps)
    )
    if stated := broken[0].counterexample.claim.place:
        home, line, column = stated.rsplit(":", 2)
        if Path(home).is_file():
            at = SourceLocation(Path(home).as_posix(), int(line), int(column))
    return changed(entry, rule=broken[0].name, at=at, steps=steps)


def _prove_as_report_entry(found: FoundProof, at: SourceLocation, options: Options) -> ReportEntry:
    from .proving.lemma_table import tabulate_lemmas  # noqa: PLC0415  # for proofs only
    from .proving.proof_report import format_proof_report, summarise_proof  # noqa: PLC0415  # brings the solver
    from .proving.proofs import ProofRun, with_lemmas_first  # noqa: PLC0415  # likewise

    options = replace(options, jobs=options.jobs or 1)
    tell_supervisor(is_proof=True)
    run = ProofRun(options, _start_progress(found.identity, options))
    answer = run.prove(with_lemmas_first(found))
    said = summarise_proof(answer.result, PLAIN)
    gaps = [f"gap: {x.message}" for x in answer.warnings if isinstance(x, Gap)]
    said = "; ".join([said, *gaps[:1]])
    if row := next((x for x in tabulate_lemmas(answer.result) if x.failures), None):
        said = f"{row.name} is {row.answer.value} ({row.failures[0].handler}); {said}"
        lemma = answer.result.conditions.invariants_by_name.get(row.name)
        at = _span_to_project_location(lemma.span if lemma else None, at)
    return ReportEntry(
        name=found.identity,
        code=answer.code,
        headline=said,
        text="\n".join(format_proof_report(answer, PLAIN, details=options.details)),
        warnings=tuple(x.message for x in answer.warnings if not isinstance(x, Waiver)),
        waivers=tuple(x.message for x in answer.warnings if isinstance(x, Waiver)),
        at=at,
        rule="proof",
        cross_checked=answer.result.validated.states,
    )


def _span_to_project_location(span: Span | None, otherwise: SourceLocation) -> SourceLocation:
    """Convert a span to a place in the project, or return ``otherwise``. A property inherited from
    an installed package has no such place: no code host or editor would show a mark there."""
    if span is None:
        return otherwise
    file = Path(shown_path(span.file))
    if file.as_posix() != otherwise.file and (file.is_absolute() or "site-packages" in file.parts):
        return otherwise
    end = span.end_column + 1 if span.end_line == span.line else None
    return SourceLocation(file.as_posix(), span.line, span.column + 1, end)
