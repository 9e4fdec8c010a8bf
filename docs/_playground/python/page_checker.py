"""Check the text of an editor in the page, and mark it if it answers an exercise.

This is the ordinary :func:`check` on the interpreter, with its translation validation. Some known
bugs need more states than a browser can search while the reader waits. So if the search finds
nothing, the recorded counterexamples of the edited rule are replayed with the reader's text.
"""

from __future__ import annotations

import contextlib
import io
import re
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Literal, TypedDict

from printed_steps import NoSuchStep, taken

import ballotproof
from ballotproof.model_check.answers.player import TraceData, build_trace_data
from ballotproof.model_check.answers.replay import replay
from ballotproof.model_check.answers.result import Result, build_story
from ballotproof.model_check.answers.text_report import format_warnings
from ballotproof.model_check.answers.verdict import Unknown, Verdict, headline, violations_of
from ballotproof.model_check.answers.violation_explanation import describe_violated_property
from ballotproof.model_check.checking.check import check, override_model_check_options
from ballotproof.model_check.discovery.discover import find_models, find_protocol
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.property_checks import PropertyKind
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.support.stage_status import showing_stages
from ballotproof.spec.lang import Holds, Model, SubsetOf
from ballotproof.spec.lang.errors import BallotproofError, InternalError, Span, SpecError
from ballotproof.spec.lang.execute import Execution
from ballotproof.spec.lang.graded_model import GradedModel
from ballotproof.spec.lang.model import sorts_of
from ballotproof.spec.lang.nodes.description import is_cluster

MAX_STATES = 1_000_000
"""A search stops here, before it exhausts the memory of a browser tab."""

MAX_PRINTED = 10_000
"""How many characters of what a specification prints are shown."""

DEFAULT_SIZE = 2
"""The size of each sort in a file without ``MODELS``."""

Severity = Literal["error", "warning"]


class Diagnostic(TypedDict):
    """An error or warning in the checked file, with the positions of a :class:`Span`."""

    severity: Severity
    message: str
    line: int
    column: int
    end_line: int
    end_column: int


class KnownBug(TypedDict):
    """A model of ``spec/broken``, the module of the rule that it changes, and its printed run."""

    target: str
    names_from: str
    steps: str


class Answer(TypedDict, total=False):
    """What the page shows after a check."""

    status: Literal["holds", "passed", "violated", "unknown", "error"]
    """Code in the book or the lab has ``passed`` if some searches have found nothing."""
    headline: str
    bounds: str
    report: str
    warnings: str
    printed: str
    diagnostics: list[Diagnostic]
    trace: TraceData
    models: list[str]
    model: str
    """The one of the file's ``models`` that was checked."""
    pages: list[str]
    """The pages of the manual that explain a failure in the lab."""
    unmet_goal: str
    """For an exercise, why it is not solved; empty if it is."""


def check_source(
    source: str,
    file: str = "protocol.py",
    model: str = "",
    properties: Sequence[str] = (),
    goal: str = "",
    known_bugs: Sequence[KnownBug] = (),
    editable: tuple[int, int] = (1, sys.maxsize),
    max_states: int = MAX_STATES,
    report: Callable[[int | str], None] = lambda progress: None,
    effort: float = 0,
) -> Answer:
    """Check the named model of a source text, or its first if it has none of that name.

    ``editable`` is the first and last line that the reader sees; warnings about other lines of the
    text are only in the full report. ``report`` is called with the number of states found so far,
    or with the stage and its share that is done.
    With ``effort``, node code that holds is also searched by rounds in larger instances.
    """
    answer: Answer = {}
    printed = io.StringIO()
    with (
        _temporary_module(file, source) as path,
        contextlib.redirect_stdout(printed),
        showing_stages(report),
    ):
        try:
            models = label_models([found.model for found in find_models(file)])
            label = model if model in models else next(iter(models))
            answer = {"models": list(models), "model": label}
            # An expected result describes the text as it was before the edit.
            chosen = override_model_check_options(
                replace(models[label], expect=None), properties=properties
            )
            chosen, advice = _with_default_sizes(chosen)
            if isinstance(chosen, GradedModel):
                verdict: Verdict = chosen.grade(seed=0, effort=1)
                answer["pages"] = [*verdict.evidence.remarks.pages]
            else:
                verdict = check(
                    chosen,
                    engine=Engine.INTERPRET,
                    limits=Limits(states=max_states),
                    report=lambda so_far: report(so_far.states),
                    coverage=True,
                    reduces=True,
                )
                if effort and verdict and is_cluster(chosen.protocol):
                    chosen, verdict = _sample_larger_instances(chosen, verdict, effort)
            answer |= _describe_verdict(Result(chosen, verdict), chosen, path)
            if isinstance(verdict, Holds | Unknown):
                answer["warnings"] = _format_warnings(verdict, path, editable)
            if goal:
                answer["unmet_goal"] = explain_unmet_goal(goal, verdict)
            if advice:
                answer["warnings"] = f"{advice}\n{answer.get('warnings', '')}".rstrip()
            for bug in known_bugs if isinstance(verdict, Holds | Unknown) else ():
                if refuted := _replay_known_bug(bug, source, file, editable):
                    answer |= refuted
                    if goal.startswith("holds"):
                        answer["unmet_goal"] = "The goal is that every property holds."
                    break
        except BallotproofError as error:
            answer |= _describe_error(error, path)
            if isinstance(error, InternalError):
                answer["headline"] = "This is a bug in ballotproof, not in your code."
        _note_unchecked_proofs(answer, source, file)
    _shorten_paths(answer)
    answer["printed"] = printed.getvalue()[:MAX_PRINTED]
    return answer


def _sample_larger_instances(model: Model, held: Verdict, effort: float) -> tuple[Model, Verdict]:
    """Return an instance that fails, or else the model with a note of what was sampled."""
    from ballotproof.model_check.checking.clause_plan import (  # noqa: PLC0415  # likewise
        SHARE_OF_EFFORT,
        monitor_model,
        plan_clauses,
    )
    from ballotproof.model_check.rounds.campaign import search_by_rounds  # noqa: PLC0415  # only for node code
    from ballotproof.model_check.rounds.verdicts import verdict_of_run  # noqa: PLC0415  # likewise

    remarks = held.evidence.remarks
    sampling = search_by_rounds(model, is_translated=remarks.is_translated, effort=effort)
    run, clauses = sampling.failure, plan_clauses(model).monitored
    if run is None and clauses and model.properties is None:
        watched, share = monitor_model(model, clauses), effort * SHARE_OF_EFFORT
        run = search_by_rounds(watched, is_translated=remarks.is_translated, effort=share).failure
    if run is not None:
        return run.model, verdict_of_run(run, 0, is_translated=remarks.is_translated)
    remarks = replace(remarks, notes=(*remarks.notes, f"sampled: {sampling.describe()}"))
    return model, held.with_evidence(replace(held.evidence, remarks=remarks))


def _note_unchecked_proofs(answer: Answer, source: str, file: str) -> None:
    """The browser has no solver. A result must not look as if it covered the file's proofs."""
    if not re.search(r"(?m)^[^#\n]*\bPROOFS\b", source):
        return
    advice = (
        "This file has proofs, and they were not checked: the prover does not run in a browser.\n"
        f"Save the file, and run: ballotproof prove {file}"
    )
    answer["warnings"] = f"{advice}\n{answer.get('warnings', '')}".rstrip()
    if answer["status"] == "holds" and "unmet_goal" not in answer:
        answer["status"] = "unknown"
        answer["bounds"] += "; the proofs were not checked"


def warm_up() -> None:
    """Check a small example, so that the modules of a check are loaded before the reader asks."""
    source = "from ballotproof.examples.seat import OneKey\nclass Mine(OneKey): ..."
    answer = check_source(source)
    assert answer["status"] == "violated", answer


def label_models(models: Sequence[Model]) -> dict[str, Model]:
    """Give each model a distinct label for the page's menu; the slow ones come last."""
    labelled: dict[str, Model] = {}
    for model in models:
        is_taken = model.name in labelled
        labelled[f"{model.name} ({model.protocol.__name__})" if is_taken else model.name] = model
    return dict(sorted(labelled.items(), key=lambda item: item[1].slow))


def parse_goal(goal: str) -> tuple[str, list[str]]:
    """Split the goal of an exercise into ``holds`` or ``violates``, and names of properties."""
    kind, *names = goal.replace(",", " ").split()
    if kind not in ("holds", "violates"):
        raise ValueError(f"a goal begins with `holds` or `violates`, not with `{kind}`")
    return kind, names


def explain_unmet_goal(goal: str, verdict: Verdict) -> str:
    """Say why a verdict does not meet the goal of an exercise; return "" if it does.

    A protocol that does nothing is safe, so ``holds`` also requires that every action can happen.
    """
    kind, names = parse_goal(goal)
    evidence = verdict.evidence
    if kind == "violates":
        broken = [v.name for v in violations_of(verdict) if v.counterexample.behaviour is not None]
        if broken and (not names or set(names) & set(broken)):
            return ""
        return f"The goal is a run that violates {' or '.join(names) or 'a property'}."
    if not verdict:
        return "The goal is that every property holds."
    checked = {p.name for p in evidence.properties if p.kind is not PropertyKind.REACHABLE}
    if missing := [name for name in names if name not in checked]:
        return f"{missing[0]} must still be checked."
    if evidence.dead:
        return f"It holds, but {evidence.dead[0].name} can never happen."
    if evidence.cut_off:
        return "It holds, but only the initial states were explored."
    return ""


def _with_default_sizes(model: Model) -> tuple[Model, str]:
    """Complete a model without sizes, and return the advice on how to choose others."""
    sorts = [] if model.sizes else sorts_of(model.protocol)
    sorts = [sort for sort in sorts if not issubclass(sort, SubsetOf)]
    if not sorts:
        return model, ""
    sizes = ", ".join(f"{sort.__name__}: {DEFAULT_SIZE}" for sort in sorts)
    return replace(model, sizes=dict.fromkeys(sorts, DEFAULT_SIZE)), (
        f"Each sort has {DEFAULT_SIZE} elements. To choose other sizes, add:\n"
        "from ballotproof import Model\n"
        f'MODELS = [Model(name="mine", protocol={model.protocol.__name__}, sizes={{{sizes}}})]'
    )


def _replay_known_bug(bug: KnownBug, source: str, file: str, editable: tuple[int, int]) -> Answer:
    """Put the edited lines in the place of a known bug, and describe its run if that is still a
    counterexample. Otherwise the answer is empty."""
    (found,) = find_models(bug["target"])
    base, (first, last) = found.model.protocol.__mro__[1], editable
    head = [
        "from __future__ import annotations",
        f"from {bug['names_from']} import *",
        f"from {base.__module__} import {base.__name__}",
        f"class Edited({base.__name__}):",
        "    pass",
    ]
    padding = [""] * (first - 1 - len(head))  # the lines keep the editor's numbers
    lines = [*head, *padding, *source.split("\n")[first - 1 : last], ""]
    with _temporary_module(f"edited_{file}", "\n".join(lines)) as path:
        model = replace(found.model, protocol=find_protocol(f"{path.name}::Edited"))
        try:
            behaviour = taken(model, bug["steps"])
        except NoSuchStep:
            return {}
        replayed = replay(model, behaviour)
        if not (replayed.is_valid and replayed.violations):
            return {}
        broken = replayed.violations[0]
        if failing := [n for n, state in enumerate(replayed.states) if state.broken]:
            behaviour = replace(behaviour, steps=behaviour.steps[: failing[0]], loop=None)
        claim = describe_violated_property(
            model, Execution(model).universe, broken.kind, broken.name, behaviour
        )
        title = f"{broken.name} violated in {len(behaviour.steps)} steps"
        return {
            "status": "violated",
            "headline": title,
            "bounds": model.name,
            "warnings": "This editor's small model does not show the bug. Your rule allows the "
            f"recorded counterexample of {found.module}.",
            "diagnostics": [],
            "report": "\n".join([title, *replayed.text()]),
            "trace": build_trace_data(title, behaviour, model.protocol, claim),
        }


@contextlib.contextmanager
def _temporary_module(file: str, source: str) -> Iterator[Path]:
    """Write a file into a new working directory: sources are cached by their path."""
    search_path = sys.path[:]
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        path = Path(file).resolve()
        path.write_text(source, encoding="utf-8", errors="replace")
        try:
            yield path
        finally:
            sys.path[:] = search_path
            if getattr(sys.modules.get(path.stem), "__file__", None) == str(path):
                del sys.modules[path.stem]


def _shorten_paths(answer: Answer) -> None:
    """Name the package's files as the repository does; the worker's folders mean nothing here."""
    package = f"{Path(ballotproof.__file__).parent}/"
    answer["report"] = answer["report"].replace(package, "")
    answer["warnings"] = answer.get("warnings", "").replace(package, "")
    for rule in answer["trace"]["rules"].values() if "trace" in answer else ():
        rule["place"] = rule["place"].removeprefix(package)


def _describe_verdict(result: Result, model: Model, path: Path) -> Answer:
    verdict = result.verdict
    answer: Answer = {
        "status": "violated",
        "headline": headline(verdict),
        "bounds": str(verdict.evidence.bounds),
        "report": result.report(details=True),
        "diagnostics": [
            diagnostic
            for warning in verdict.evidence.warnings
            for diagnostic in _locate("warning", warning.message, [warning.place], path)
        ],
    }
    if isinstance(verdict, Holds | Unknown):
        answer["status"] = "holds" if verdict and not verdict.evidence.cut_off else "unknown"
    if verdict and isinstance(model, GradedModel):
        answer["status"] = "passed"
    if (story := build_story(model, verdict)) is not None:
        answer["trace"] = story
    return answer


def _format_warnings(verdict: Verdict, path: Path, editable: tuple[int, int]) -> str:
    first, last = editable
    relevant = tuple(
        warning
        for warning in verdict.evidence.warnings
        if (at := warning.place) is None or at.file != str(path) or first <= at.line <= last
    )
    return "\n".join(
        format_warnings(verdict.with_evidence(replace(verdict.evidence, warnings=relevant)))
    )


def _describe_error(error: BallotproofError, path: Path) -> Answer:
    diagnostics = [
        diagnostic
        for one in (error.each if isinstance(error, SpecError) else ())
        for diagnostic in _locate(
            "error", f"{one.message}\n{one.advice}", [one.span, *one.again], path
        )
    ]
    return {"status": "error", "report": str(error), "diagnostics": diagnostics}


def _locate(
    severity: Severity, message: str, spans: Sequence[Span | None], path: Path
) -> Iterator[Diagnostic]:
    """Yield a diagnostic for each of the spans that is in the checked file."""
    for span in spans:
        if span is not None and span.file == str(path):
            yield {
                "severity": severity,
                "message": message,
                "line": span.line,
                "column": span.column,
                "end_line": span.end_line,
                "end_column": span.end_column,
            }
