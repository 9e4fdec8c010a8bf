"""Check the text of an editor in the page, and mark it if it answers an exercise.

It runs the terminal's plan as far as :mod:`page_plan` can. Some known bugs need more states than a
browser can search while the reader waits. So if the search finds nothing, the recorded
counterexamples of the edited rule are replayed with the reader's text.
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

from exams import EXAMS
from exercises import Exercise, Mark, mark_answer
from page_plan import KNOWN, LEFT_OUT, run_page_plan
from printed_steps import NoSuchStep, taken

import ballotproof
from ballotproof.model_check.answers.player import TraceData, build_trace_data
from ballotproof.model_check.answers.replay import replay
from ballotproof.model_check.answers.result import Result, build_story
from ballotproof.model_check.answers.text_report import format_warnings
from ballotproof.model_check.answers.verdict import (
    ExitCode,
    Unknown,
    Verdict,
    headline,
    violations_of,
)
from ballotproof.model_check.answers.violation_explanation import describe_violated_property
from ballotproof.model_check.discovery.discover import (
    FoundModel,
    Selection,
    find_models,
    find_protocol,
)
from ballotproof.model_check.discovery.selection import select_file
from ballotproof.model_check.explore.property_checks import PropertyKind
from ballotproof.model_check.explore.system import Gap
from ballotproof.model_check.runs.plans.names import SAMPLING, STAGES, WRITTEN
from ballotproof.model_check.runs.plans.stage import Passed
from ballotproof.model_check.support.stage_status import showing_stages
from ballotproof.spec.lang import Holds, Model, SubsetOf
from ballotproof.spec.lang.errors import BallotproofError, InternalError, Span, SpecError
from ballotproof.spec.lang.execute import Execution
from ballotproof.spec.lang.graded_model import GradedModel
from ballotproof.spec.lang.model import NoFailure, sorts_of
from ballotproof.spec.lang.nodes.description import is_cluster

MAX_STATES = 1_000_000
"""A search stops here, before it exhausts the memory of a browser tab."""

MAX_PRINTED = 10_000
"""How many characters of what a specification prints are shown."""

DEFAULT_SIZE = 2
"""The size of each sort in a file without ``MODELS``."""

FULL_EFFORT = 1.0
"""That of ``ballotproof check``."""

Severity = Literal["error", "warning"]


class Diagnostic(TypedDict):
    """An error or warning in the checked file, with the positions of a :class:`Span`."""

    severity: Severity
    message: str
    line: int
    column: int
    end_line: int
    end_column: int


Part = tuple[str, str]
"""A stage of the check, which static/words.js puts into words, and the name of a model or a gap."""


class KnownBug(TypedDict):
    """A model of ``spec/broken``, the module of the rule that it changes, and its printed run."""

    target: str
    names_from: str
    steps: str


class Answer(TypedDict, total=False):
    """What the page shows after a check."""

    status: Literal["holds", "passed", "violated", "unknown", "error"]
    """It ``holds`` only if the terminal would do no more, and has ``passed`` otherwise."""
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
    mark: Mark
    violated: tuple[str, int]
    """The property and the number of steps, for a headline in another language."""
    tried: list[Part]
    left: list[Part]
    """What only ``command`` does."""
    command: str
    can_search_on: bool


def check_source(
    source: str,
    file: str = "protocol.py",
    model: str = "",
    also: Sequence[str] = (),
    exercise: Exercise | None = None,
    known_bugs: Sequence[KnownBug] = (),
    editable: tuple[int, int] = (1, sys.maxsize),
    max_states: int = MAX_STATES,
    report: Callable[[int | str], None] = lambda progress: None,
    effort: float = 0,
    searches_on: bool = False,
) -> Answer:
    """Check the named model of a source text, or its first if it has none of that name. The models
    ``also`` follow. A check that ``searches_on`` takes all that the terminal would.

    ``editable`` is the first and last line that the reader sees; warnings about other lines of the
    text are only in the full report. ``report`` is called with the number of states found so far,
    or with the stage that is running. With ``effort``, node code is also sampled.
    """
    answer: Answer = {}
    printed = io.StringIO()
    with (
        _temporary_module(file, source) as path,
        contextlib.redirect_stdout(printed),
        showing_stages(report),
    ):
        try:
            every = find_models(file)
            models = label_models([found.model for found in every])
            label = model if model in models else next(iter(models))
            answer = {"models": list(models), "model": label}
            found = {k: next(x for x in every if x.model is v) for k, v in models.items()}
            selection = select_file(Path(file), every, ())
            first, advice = _with_default_sizes(_put_first(found.pop(label), selection))
            owed = [k for k, x in found.items() if _is_owed(x.model, models[label])]
            others = [*dict.fromkeys([*also, *(owed if searches_on else ())])]
            rest = [found[k] for k in others if k in found]
            effort = FULL_EFFORT if effort and searches_on else effort
            verdict = _run_plan([first, *rest], effort, max_states, report, answer, path)
            if isinstance(verdict, Holds | Unknown):
                answer["warnings"] = _format_warnings(verdict, path, editable)
                if known_bugs:
                    answer["tried"].append((KNOWN, ""))
                replays = (_replay_known_bug(x, source, file, editable) for x in known_bugs)
                if replayed := next(filter(None, replays), None):
                    answer |= replayed
            if advice:
                answer["warnings"] = f"{advice}\n{answer.get('warnings', '')}".rstrip()
            if exercise is not None:
                is_refuted = answer["status"] == "violated"
                answer["mark"] = mark_answer(exercise, source, verdict, is_refuted=is_refuted)
            if not isinstance(first.model, GradedModel):
                skipped = [k for k in owed if k not in others]
                is_brief = (SAMPLING, "") in answer["tried"] and effort < FULL_EFFORT
                _account_for_the_rest(answer, skipped, file, source, is_brief=is_brief)
        except BallotproofError as error:
            answer |= _describe_error(error, path)
            if isinstance(error, InternalError):
                answer["headline"] = "This is a bug in ballotproof, not in your code."
    exam = exercise["exam"] if exercise and "mark" in answer and answer["mark"]["is_solved"] else ""
    status = exam and check_source(source + EXAMS[exam], file, "exam")["status"]
    if status not in ("", "holds", "passed"):
        answer["mark"] = {"is_solved": False, "kind": exam, "names": []}
    _shorten_paths(answer)
    answer["printed"] = printed.getvalue()[:MAX_PRINTED]
    return answer


def _is_owed(model: Model, chosen: Model) -> bool:
    """Whether a model must hold too. The repair of a known bug has to pass all its models."""
    is_repaired = model.protocol is chosen.protocol and not isinstance(chosen.expect, NoFailure)
    return not model.slow and (is_repaired or isinstance(model.expect, NoFailure))


def _put_first(found: FoundModel, selection: Selection) -> FoundModel:
    """Make a model the first of its file, which answers for the whole file, and from which the
    later stages start. Its expected result describes the text as it was before the edit."""
    model = replace(found.model, expect=None, slow=False)
    names = vars(selection.module)
    if any(x is found.model for x in names.get("MODELS", ())):
        names["MODELS"] = [model, *(x for x in names["MODELS"] if x is not found.model)]
    return replace(found, model=model, selection=selection)


def _run_plan(
    found: Sequence[FoundModel],
    effort: float,
    max_states: int,
    report: Callable[[int], None],
    answer: Answer,
    path: Path,
) -> Verdict:
    """Put the deciding result into the answer, with what was tried and what the ledger owes."""
    plans, records = run_page_plan(found, effort, max_states, lambda x: report(x.states))
    results = plans.models.results
    result = next((x for x in results if x.code is plans.code), results[0])
    if result.outcome is None:
        raise result.error or InternalError("a result has neither a verdict nor an error")
    model, verdict = result.found.model, result.outcome.verdict
    assert isinstance(model, Model)
    answer |= _describe_verdict(Result(model, verdict), model, path)
    if isinstance(model, GradedModel):
        answer["pages"] = [*verdict.evidence.remarks.pages]
    verdicts = [x.outcome.verdict for x in results if x.outcome is not None]
    gaps = [x.message for y in verdicts for x in y.evidence.warnings if isinstance(x, Gap)]
    passed = [x.name for x in records if isinstance(x.outcome, Passed)]
    answer["tried"] = [(WRITTEN, x.evidence.model) for x in verdicts if isinstance(x, Holds)]
    answer["tried"] += [(x, "") for x in dict.fromkeys(passed) if x in (KNOWN, *STAGES)]
    left_out = dict.fromkeys(x.name for x in records if x.outcome is LEFT_OUT)
    answer["left"] = [(x, "") for x in left_out if x in STAGES]
    answer["left"] += [("gap", x) for x in dict.fromkeys(gaps)]
    if answer["status"] == "holds" and plans.code is not ExitCode.HOLDS:
        answer["status"] = "passed"
    return verdict


def _account_for_the_rest(
    answer: Answer, skipped: Sequence[str], file: str, source: str, *, is_brief: bool
) -> None:
    """A result must not look as if it covered what only the terminal does."""
    if answer["status"] == "violated":
        del answer["tried"], answer["left"]
        return
    answer["left"][:0] = [(WRITTEN, x) for x in skipped]
    answer["command"] = f"ballotproof check {file}"
    answer["can_search_on"] = bool(skipped) or is_brief
    if re.search(r"(?m)^[^#\n]*\bPROOFS\b", source):  # the browser has no solver
        answer["left"].append(("proof", ""))
        answer["command"] += f" && ballotproof prove {file}"
    if answer["status"] == "holds" and answer["left"]:
        answer["status"] = "passed"
    if answer["status"] == "passed":
        answer["headline"], answer["bounds"] = "no bug found so far", ""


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


def _with_default_sizes(found: FoundModel) -> tuple[FoundModel, str]:
    """Complete a specification without sizes, and return the advice on how to choose others."""
    model = found.model
    sorts = [] if model.sizes or is_cluster(model.protocol) else sorts_of(model.protocol)
    sorts = [sort for sort in sorts if not issubclass(sort, SubsetOf)]
    if not sorts:
        return found, ""
    sizes = ", ".join(f"{sort.__name__}: {DEFAULT_SIZE}" for sort in sorts)
    return replace(found, model=replace(model, sizes=dict.fromkeys(sorts, DEFAULT_SIZE))), (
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
            "violated": (broken.name, len(behaviour.steps)),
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
        if (first := violations_of(verdict)[0]).kind is not PropertyKind.DEADLOCK:
            answer["violated"] = first.name, first.counterexample.steps
    return answer


def _format_warnings(verdict: Verdict, path: Path, editable: tuple[int, int]) -> str:
    """Return the notes. The gaps are among the parts that are ``left``."""
    first, last = editable
    relevant = tuple(
        warning
        for warning in verdict.evidence.warnings
        if not isinstance(warning, Gap)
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
