"""The text report of verdicts: a line or a paragraph for one model, and a table for several.

A report starts with the verdict and its instance. The warnings that weaken it, such as dead actions
and vacuous properties, and the size of the search are never left out.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ...spec.lang.errors import BallotproofError, InternalError, Unsupported, UsageError
from ..discovery.tla_model import DiscoveredTlaModel
from ..explore.search import StopReason
from ..explore.system import Gap, Note, Remark
from ..support.shell import quote_word
from .ansi_colours import Colouriser
from .expectation import Outcome, advise_on_expectation, format_expectation
from .instance_bounds import name_protocol
from .phrases import pluralise
from .progress import format_duration
from .terminal import wrap_words
from .verdict import (
    AssumptionFalse,
    DeadAction,
    Evidence,
    ExitCode,
    FalseAssumptionError,
    Holds,
    Unknown,
    Verdict,
    Violation,
    has_spent_budget,
    headline,
    holds_vacuously,
    verdict_json_keyword,
    violations_of,
)

if TYPE_CHECKING:
    from ..discovery.discover import FoundModel
    from .space_time import Marks

__all__ = [
    "ModelResult",
    "align_columns",
    "format_action_coverage_table",
    "format_full_report",
    "format_result_line",
    "format_result_paragraph",
    "format_results_table",
    "format_run_summary_line",
    "format_violation",
    "count_remarks",
    "describe_blocking_guard",
    "format_warning",
    "has_run_of_nodes",
    "outline_of_counterexamples",
    "wrap_with_hanging_indent",
]

STATES_FOR_MEMORY = 100_000
"""With fewer states, the memory in use is mostly Python's own, and is not reported."""
INDENT = "  "
NOT_CHECKED = "liveness needs a complete search"
HIDDEN_BY_VIEW = "the VIEW may hide a violation; remove it, and bound the variables that it hides"


class ModelResult:
    """The result of one model: an outcome, or the error that kept it from being checked."""

    def __init__(
        self,
        found: FoundModel | DiscoveredTlaModel,
        outcome: Outcome | None,
        error: BallotproofError | None = None,
    ) -> None:
        self.found = found
        self.outcome = outcome
        self.error = error
        self.same_as: FoundModel | DiscoveredTlaModel | None = (
            None  # the model whose search was reused for this one
        )
        self.may_be_safe = False
        """Whether only an auxiliary property is violated, and no guarantee is known to be."""

    def amend(self, **changes: Any) -> None:
        """Change fields of the verdict's evidence, if there is a verdict."""
        if self.outcome is not None:
            verdict = self.outcome.verdict
            verdict = verdict.with_evidence(replace(verdict.evidence, **changes))
            self.outcome = replace(self.outcome, verdict=verdict)

    def summarise(self) -> str:
        """Return the verdict or the error, without a counterexample."""
        if self.outcome is None:
            return str(self.error).partition("\n")[0]
        return str(self.outcome.verdict)

    @property
    def code(self) -> ExitCode:
        if self.outcome is None:
            if isinstance(self.error, InternalError):
                return ExitCode.INTERNAL
            if isinstance(self.error, FalseAssumptionError):
                return ExitCode.ASSUMPTION
            is_usage = isinstance(self.error, Unsupported | UsageError)
            return ExitCode.USAGE if is_usage else ExitCode.SPEC
        return self.outcome.code

    @property
    def needs_attention(self) -> bool:
        """Whether the result needs the user's attention."""
        return self.code is not ExitCode.HOLDS


# ------------------------------------------------------------------------------------- phrases
def verdict_colour_role(code: ExitCode, verdict: Verdict | None) -> str:
    """Return the colour role of a verdict."""
    if has_spent_budget(verdict) or holds_vacuously(verdict):
        return "open"
    if isinstance(verdict, Holds) and verdict.evidence.remarks.caveat:
        return "open"
    if code is ExitCode.HOLDS:
        return "good"
    if verdict is None or code in (ExitCode.UNEXPECTED, ExitCode.ASSUMPTION):
        return "bad"
    return "open" if isinstance(verdict, Holds | Unknown) else "bad"


def headline_with_unverified_assumption(verdict: Verdict) -> str:
    """Return the headline, with the unverified assumption on which "holds" depends, if any."""
    proviso = verdict.evidence.remarks.proviso if isinstance(verdict, Holds) else ""
    return f"{headline(verdict)}, {proviso}," if proviso else headline(verdict)


def _count_states(evidence: Evidence, *, details: bool) -> str:
    """Node code gets symmetry reduction unasked, so only the details speak of its orbits."""
    if evidence.permutations is not None and evidence.bounds.node_classes and not details:
        return f"{pluralise(evidence.states, 'state')} up to symmetry"
    return pluralise(evidence.states, evidence.states_or_orbits_label)


def format_statistics(evidence: Evidence, *, details: bool = True) -> str:
    """Format the counts and the time of a search, and with ``details`` its rate."""
    if evidence.gates is not None:
        return f"{pluralise(evidence.gates, 'gate')}, {format_duration(evidence.seconds)}"
    said = ["at least " * evidence.at_least + _count_states(evidence, details=details)]
    if evidence.depth is not None:
        said.append(f"depth {evidence.depth}")
    said.append(pluralise(evidence.transitions, "transition"))
    if evidence.walks:
        said.append(pluralise(evidence.walks, "walk"))
    if evidence.outside:
        least = "at least " * evidence.outside_at_least
        said.append(f"{least}{evidence.outside:,} checked beyond the constraint")
    if evidence.seed is not None and evidence.seconds > 0:
        rate = f"{evidence.transitions / evidence.seconds:,.0f} steps/s"
    else:
        rate = f"{evidence.states_per_s:,.0f} {evidence.states_or_orbits_label}s/s"
    said.append(format_duration(evidence.seconds) + (f" ({rate})" if details else ""))
    return ", ".join(said)


def format_memory_use(evidence: Evidence) -> str | None:
    """Format the memory use of a large search; None for a small one."""
    if not evidence.memory_bytes or evidence.states < STATES_FOR_MEMORY:
        return None
    mebibytes = evidence.memory_bytes / (1 << 20)
    each = evidence.memory_bytes / evidence.states
    text = f"{mebibytes:,.0f} MiB of memory in all, {each:.1f} bytes for each state"
    if evidence.disk_bytes:
        text += f", and {evidence.disk_bytes / (1 << 20):,.0f} MiB on disk"
    return text


# -------------------------------------------------------------------------------------- views
def format_result_line(
    result: ModelResult, paint: Colouriser, *, bounds: bool = False, brief: bool = False
) -> str:
    """Format the result of a model as one line, with or without its ``bounds``. A ``brief`` line
    has no counts, for a report that follows it."""
    name = result.found.identity
    if result.outcome is None:
        return f"{paint('bad', 'error')}  {name}"
    verdict = result.outcome.verdict
    evidence = verdict.evidence
    mark = paint("good", "ok   ") if not result.needs_attention else paint("bad", "FAIL ")
    is_unknown = isinstance(verdict, Unknown) and not has_spent_budget(verdict)
    if is_unknown or (holds_vacuously(verdict) and not result.needs_attention):
        mark = paint("open", "open ")  # neither refuted nor shown
    expected = ", as expected" if result.outcome.as_expected else ""
    if brief:
        return f"{mark}  {name}: {headline(verdict)}{expected}"
    if evidence.gates is None:
        seen = _count_states(evidence, details=False)
    else:
        seen = f"at most {pluralise(evidence.bounds.steps or 0, 'step')}"
    if evidence.remarks.qualifier:
        seen += f" ({evidence.remarks.qualifier})"
    head = headline_with_unverified_assumption(verdict)
    head = f"{head} for {evidence.bounds}" if bounds else head.rstrip(",")
    counted = "" if bounds and evidence.gates is not None else f", {seen}"  # the bounds say it
    said = f"{head}{expected}{counted}" + "".join(
        f", {x}" for x in result.outcome.differences if bounds
    )
    if evidence.bounds.node_classes:
        said += f", running {' and '.join(evidence.bounds.node_classes)}"
    if result.same_as is not None:
        return f"{mark}  {name}: {said}, the same instance as {result.same_as.slug}"
    return f"{mark}  {name}: {said}, {format_duration(evidence.seconds)}"


def format_full_report(
    result: ModelResult,
    paint: Colouriser,
    *,
    width: int,
    marks: Marks | None,
    details: bool = True,
    advice: str = "",
) -> list[str]:
    """Format one model: the verdict, the counterexamples and warnings, and what was checked.

    ``marks`` are the characters of the diagrams; None leaves them out. ``details`` adds the engine,
    its memory, its validation and the table of action counts. ``advice`` says what to type next.
    """
    if (outcome := result.outcome) is None:
        return [paint("action", _format_title(result)), "", str(result.error)]
    lines = [x.removeprefix(INDENT) for x in _format_verdict(outcome, paint, width, compact=True)]
    lines.append(INDENT + _format_title(result))
    if reasons := _format_reasons(result, outcome.verdict, paint, width, marks):
        lines += ["", *reasons]
    lines += _format_search(outcome, paint, width, details=details)
    if details and outcome.verdict.evidence.actions:
        lines += ["", *format_action_coverage_table(outcome.verdict.evidence)]
    if advice:
        lines.append(f"{INDENT}next: {advice}")
    if cause := _describe_cause(result):
        lines += wrap_with_hanging_indent(f"cause: {cause}", INDENT, INDENT * 2, width)
    return lines


def _describe_cause(result: ModelResult) -> str:
    assert result.outcome is not None
    runs = (x.counterexample for x in violations_of(result.outcome.verdict))
    first = next((x for x in runs if x.behaviour), None)
    if first is None or isinstance(result.found, DiscoveredTlaModel):
        return ""
    from .cause import find_cause  # noqa: PLC0415  # only for a counterexample in Python

    cause = find_cause(first.behaviour, result.found.model)
    return "" if cause is None else cause.describe()


def format_result_paragraph(
    result: ModelResult, paint: Colouriser, *, width: int, marks: Marks | None
) -> list[str]:
    """Format one model as the manual's catalogue of bugs does, with the counterexample first."""
    lines = [paint("action", _format_title(result)), ""]
    if (outcome := result.outcome) is None:
        return [*lines, str(result.error)]
    lines += _format_reasons(result, outcome.verdict, paint, width, marks)
    lines += _format_verdict(outcome, paint, width)
    return lines + _format_search(outcome, paint, width, details=True)


def outline_of_counterexamples(result: ModelResult) -> str:
    """Return what near-identical counterexamples share: the protocol, the violated properties and
    the actions taken. It is empty without a counterexample, or with an expectation to report."""
    if result.outcome is None or result.outcome.expect is not None:
        return ""
    verdict = result.outcome.verdict
    outlines = [
        (x.name, sorted({step.action for step in x.counterexample.behaviour.steps}))
        for x in violations_of(verdict)
        if x.counterexample.behaviour is not None
    ]
    return repr((result.found.module, verdict.evidence.protocol, outlines)) if outlines else ""


def has_run_of_nodes(verdict: Verdict) -> bool:
    """Whether a verdict has a counterexample of node code."""
    behaviours = (x.counterexample.behaviour for x in violations_of(verdict))
    return any(x is not None and x.is_of_nodes for x in behaviours)


def _format_title(result: ModelResult) -> str:
    found = result.found
    if isinstance(found, DiscoveredTlaModel):
        return found.model.name
    return f"{found.module}: {found.model.name} ({name_protocol(found.model.protocol)})"


def _format_verdict(
    outcome: Outcome, paint: Colouriser, width: int, *, compact: bool = False
) -> list[str]:
    verdict = outcome.verdict
    role = verdict_colour_role(outcome.code, verdict)
    head = headline_with_unverified_assumption(verdict)
    return format_headline_with_bounds(
        paint(role, head), verdict.evidence, width, len(head), compact=compact
    )


def _format_reasons(
    result: ModelResult,
    verdict: Verdict,
    paint: Colouriser,
    width: int,
    marks: Marks | None,
) -> list[str]:
    if isinstance(result.found, DiscoveredTlaModel):
        marks = None  # a diagram needs the sorts of a protocol
    lines, shown = list[str](), None
    for violation in violations_of(verdict):
        counterexample = violation.counterexample
        if shown is not None and counterexample.behaviour == shown:  # it violates several
            lines += [*counterexample.describe_violated_property_lines(paint), ""]
            continue
        shown = counterexample.behaviour
        lines += [*format_violation(violation, paint, width=width, marks=marks), ""]
    if warned := format_warnings(verdict):
        lines += [*(INDENT + paint("open", text) for text in warned), ""]
    return lines


def _format_search(outcome: Outcome, paint: Colouriser, width: int, *, details: bool) -> list[str]:
    verdict, evidence = outcome.verdict, outcome.verdict.evidence
    lines: list[str] = []
    if isinstance(verdict, AssumptionFalse):
        lines.append(f"{INDENT}{verdict.doc}" if verdict.doc else "")
        lines.append(f"{INDENT}not checked: an assumption is false")
    elif evidence.remarks.assumptions_only:
        lines.append(f"{INDENT}every assumption is true, and there is no behaviour to check")
    else:
        lines.append(INDENT + format_statistics(evidence, details=details))
        if (details or evidence.disk_bytes) and (memory := format_memory_use(evidence)):
            lines.append(INDENT + memory)
        lines += [INDENT + x for x in format_resume_command(evidence)]
        if details or evidence.seed is not None or evidence.engine_note:
            lines.append(INDENT + f"{evidence.search}, {format_engine_and_seed(evidence)}")
        if evidence.cross_checked and (details or evidence.not_cross_checked):
            states = pluralise(evidence.cross_checked, "state")
            lines.append(f"{INDENT}{states} cross-checked against {evidence.remarks.reference}")
            if evidence.not_cross_checked:
                lines[-1] += f", which is too slow for {', '.join(evidence.not_cross_checked)}"
        lines += [INDENT + x for x in evidence.remarks.notes]
        hashed = [] if evidence.fingerprint is None else [evidence.fingerprint.text()]
        for text in (*hashed, *format_checked_properties(evidence)):
            lines += wrap_with_hanging_indent(text, INDENT, INDENT * 3, width)
    if outcome.expect is not None:
        lines += [INDENT + text for text in format_expectation_result(outcome, paint)]
    return lines


def format_resume_command(evidence: Evidence) -> list[str]:
    folder = evidence.checkpoint
    return [] if folder is None else [f"to resume: ballotproof resume {quote_word(folder)}"]


def format_engine_and_seed(evidence: Evidence) -> str:
    # JSON calls the TLA+ evaluator "evaluate"; the option that selects it is --engine interpret.
    said = f"engine {'interpret' if evidence.engine == 'evaluate' else evidence.engine}"
    if evidence.seed is not None:
        said += f", seed {evidence.seed}"
    if evidence.found_by_walk is not None:
        walk = evidence.found_by_walk
        options = f"--seed {evidence.seed} --first {walk}"
        if evidence.engine == "native":
            options += " --engine native"
        said += f"; found by walk {walk}: {options} takes it again"
    if evidence.engine_note:
        said += f"; {evidence.engine_note}"
    return said


def format_headline_with_bounds(
    head: str, evidence: Evidence, width: int, head_width: int, *, compact: bool = False
) -> list[str]:
    """Format the headline with the bounds, which are wrapped below it. With ``compact``, long
    bounds get the full width instead of a narrow column."""
    first = f"{INDENT}{head} for "
    hanging = " " * (len(INDENT) + head_width + len(" for "))
    rest = wrap_text(str(evidence.bounds), hanging, width)
    if len(hanging) > width // (4 if compact and len(rest) > 4 else 2):
        return [f"{INDENT}{head}", *wrap_text(f"for {evidence.bounds}", INDENT * 2, width)]
    return [first + rest[0].lstrip(), *rest[1:]]


def wrap_text(text: str, indent: str, width: int) -> list[str]:
    """Wrap a text without breaking words."""
    return wrap_with_hanging_indent(text, indent, indent, width)


def wrap_with_hanging_indent(text: str, first: str, rest: str, width: int) -> list[str]:
    """Wrap a text with a different indent for its first line."""
    return wrap_words(text, first, rest, width)


def format_checked_properties(evidence: Evidence) -> list[str]:
    """List the checked properties, one line for each kind."""
    by_kind: dict[str, list[str]] = {}
    for claim in evidence.properties:
        kind = claim.kind.value
        if kind == "reachable" and claim.name in evidence.remarks.postconditions:
            kind = "postcondition"
        by_kind.setdefault(kind, []).append(claim.name)
    if not by_kind:
        has_begun = bool(evidence.states) or evidence.complete or evidence.gates is not None
        states_none = has_begun and not evidence.unjudged
        return ["no property was checked" + ": the model states none" * states_none]
    if "deadlock" in by_kind:  # the name of that property, "no deadlock", would read as a verdict
        by_kind["deadlock"] = ["checked"]
    return [f"{kind}: {', '.join(names)}" for kind, names in by_kind.items()]


def format_expectation_result(outcome: Outcome, paint: Colouriser) -> list[str]:
    if outcome.as_expected is None:
        assert outcome.expect is not None
        return [f"this cannot tell whether it is as expected: {format_expectation(outcome.expect)}"]
    if outcome.as_expected:
        has_gap = any(isinstance(x, Gap) for x in outcome.verdict.evidence.warnings)
        if isinstance(outcome.verdict, Holds | Unknown) or has_gap:
            return [paint("good", "as expected")]
        return [paint("good", "as expected: the file declares this failure, so the exit code is 0")]
    lines = [paint("bad", f"not as expected: {text}") for text in outcome.differences]
    return lines + advise_on_expectation(outcome)


def format_warnings(verdict: Verdict) -> list[str]:
    """Return the lines of the gaps, notes and waivers of a verdict."""
    evidence = verdict.evidence
    said: list[str] = []
    if isinstance(verdict, AssumptionFalse):
        return [y for x in evidence.warnings if isinstance(x, Gap) for y in format_warning(x)]
    if evidence.complete and not evidence.states and not evidence.remarks.assumptions_only:
        reason = "no initial state" if not evidence.outside else "every initial state is outside"
        return [f"note: nothing was explored: {reason}"]
    so_far = "" if evidence.complete else " so far"
    named = evidence.entries
    for action in (x for x in evidence.dead if x.name not in named):
        said += format_dead_action(action, so_far)
    for name in (x for x in evidence.vacuous if x not in named):
        said.append(f"note: {name} is vacuous{so_far}: its premise never holds")
    for warning in evidence.warnings:
        said += format_warning(warning)
    said += [f"{'note: ' * (i == 0) or '  '}{text}" for i, text in enumerate(evidence.growing)]
    if isinstance(verdict, Unknown):
        said += [f"note: {name} was not reached so far" for name in evidence.unreached]
    if evidence.not_seen:
        blocks = pluralise(evidence.not_seen, "block")
        said.append(f"note: {blocks} not reached in a sample of the states; --coverage checks all")
    if evidence.unjudged and evidence.gates is not None:
        names = ", ".join(evidence.unjudged)
        said.append(f"note: not checked: {names}; `ballotproof check` checks all properties")
    elif isinstance(verdict, Unknown) and verdict.why is StopReason.VIEW:
        said += [f"note: {name} is undecided: {HIDDEN_BY_VIEW}" for name in evidence.unjudged]
    elif isinstance(verdict, Unknown):
        unjudged = (x for x in evidence.unjudged if x not in named)
        said += [f"note: {name} was not checked: {NOT_CHECKED}" for name in unjudged]
    excluded = evidence.outside or evidence.remarks.steps_cut
    if evidence.complete and evidence.bounds.constraints and not excluded:
        names = ", ".join(evidence.bounds.constraints)
        said.append(f"note: the constraint {names} cut nothing off")
    return said


def format_warning(warning: Remark) -> list[str]:
    """Format a gap, a note or a waiver."""
    place = "" if warning.place is None else f"{warning.place}: "
    advice = (f"  {x}" for x in warning.advice.splitlines())
    return [f"{warning.label}: {place}{warning.message}", *advice]


def count_remarks(remarks: Iterable[Remark]) -> str:
    """Return a text such as ``1 gap, 2 notes``; it is empty if there is neither."""
    labels = Counter(x[0] for x in {(x.label, x.message, x.place) for x in remarks})
    return ", ".join(pluralise(labels[x], x) for x in (Gap.label, Note.label) if labels[x])


def format_dead_action(action: DeadAction, so_far: str) -> list[str]:
    message = f"{action.name} was never enabled{so_far}"
    return format_warning(Note(message, advice=describe_blocking_guard(action)))


def describe_blocking_guard(action: DeadAction) -> str:
    if (blocking := action.blocking_guard) is not None:
        asked = pluralise(blocking.asked, "time")
        return f"line {blocking.line}: {blocking.text}\nwas evaluated {asked} and never held"
    return "each of its guards held at times, but never all of them" if action.requires else ""


def format_violation(
    violation: Violation, paint: Colouriser, *, width: int, marks: Marks | None
) -> list[str]:
    """Format a counterexample: its steps, its diagram, and the violated property."""
    counterexample = violation.counterexample
    behaviour = counterexample.behaviour
    lines: list[str] = []
    if behaviour is not None:
        lines += [*behaviour.text(paint), ""]
        if marks is not None and behaviour.steps:
            from .space_time import space_time  # noqa: PLC0415  # only for a diagram

            if chart := space_time(behaviour, width=width, marks=marks):
                lines += [*chart, ""]
    return lines + counterexample.describe_violated_property_lines(paint)


# ------------------------------------------------------------------------------------- tables
def format_action_coverage_table(evidence: Evidence) -> list[str]:
    """Format the table of action counts."""
    rows = [("action", "steps", "enabled in", f"new {evidence.states_or_orbits_label}s")]
    rows += [
        (a.name, f"{a.transitions:,}", f"{a.enabled_in:,}", f"{a.discovered:,}")
        for a in evidence.actions
    ]
    return [INDENT + row for row in align_columns(rows)]


def format_results_table(results: Sequence[ModelResult], *, width: int) -> list[str]:
    """Format the table of all models. The verdict with its bounds is in the last column if it fits,
    and otherwise below its row."""
    figures = [("states", "depth", "transitions", "time")]
    verdicts = ["verdict"]
    for result in results:
        if result.outcome is None:
            figures.append(("", "", "", ""))
            verdicts.append("error")
            continue
        verdict = result.outcome.verdict
        e = verdict.evidence
        seen = ("", "", "")  # a bounded check visits no states
        if e.gates is None:
            depth = "" if e.depth is None else str(e.depth)
            states = (
                f"{e.states:,}"
                if e.permutations is None
                else pluralise(e.states, e.states_or_orbits_label)
            )
            seen = (states, depth, f"{e.transitions:,}")
        figures.append((seen[0], seen[1], seen[2], format_duration(e.seconds)))
        differences = "".join(f"; NOT AS EXPECTED: {d}" for d in result.outcome.differences)
        verdicts.append(
            f"{headline_with_unverified_assumption(verdict)} for {e.bounds}{differences}"
        )
    middle = align_columns([("", *row) for row in figures])
    names = ["model", *(r.found.identity for r in results)]
    room = width - max(map(len, middle))
    name_width = min(room, max(map(len, names)))
    place = name_width + max(map(len, middle)) + 2
    beside = width - place >= 30
    lines = []
    for name, numbers, verdict_text in zip(names, middle, verdicts, strict=True):
        fits = len(name) <= name_width
        lines += [] if fits else [name]
        row = ((name if fits else "").ljust(name_width) + numbers).rstrip()
        if beside:
            first, *more = wrap_text(verdict_text, " " * place, width)
            lines += [row.ljust(place) + first.lstrip(), *more]
        else:
            lines += [row, *wrap_text(verdict_text, " " * 6, width)]
    return lines


def align_columns(rows: Sequence[Sequence[str]]) -> list[str]:
    """Align rows as a table: the first column to the left, the others to the right."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return [
        "  ".join(
            cell.ljust(width) if i == 0 else cell.rjust(width)
            for i, (cell, width) in enumerate(zip(row, widths, strict=True))
        ).rstrip()
        for row in rows
    ]


def format_run_summary_line(
    results: Sequence[ModelResult], code: ExitCode, paint: Colouriser, remarks: str = ""
) -> str:
    """Format the last line of a run over several models, with the count of its ``remarks``."""
    is_pass = code in (ExitCode.HOLDS, ExitCode.VACUOUS)
    counted = f"; {remarks}" if remarks and is_pass else ""
    return _format_counts_of_results(results, code, paint) + (counted and paint("open", counted))


def _format_counts_of_results(
    results: Sequence[ModelResult], code: ExitCode, paint: Colouriser
) -> str:
    good = sum(not r.needs_attention for r in results)
    if good == len(results) and code is ExitCode.INTERRUPTED:
        return paint("open", f"{good} passed, and then the check was interrupted (exit code 130)")
    if good == len(results):
        said = f"{len(results)} passed"
        verdicts = [r.outcome.verdict for r in results if r.outcome is not None]
        if untested := next((x for v in verdicts if (x := v.evidence.remarks.caveat)), ""):
            return paint("open", f"{untested}: no violation in {pluralise(len(results), 'model')}")
        empty = Counter(headline(v) for v in verdicts if holds_vacuously(v))
        empty.update("the search was partial" for v in verdicts if has_spent_budget(v))
        said += "".join(f", but in {number} of them {what}" for what, number in empty.items())
        return paint("open" if empty else "good", said)
    words = ", ".join(dict.fromkeys(_failure_category(r) for r in results if r.needs_attention))
    text = f"{good} passed, {len(results) - good} failed: {words}"
    return paint("bad", f"{text} (exit code {int(code)})")


def _failure_category(result: ModelResult) -> str:
    if result.outcome is None:
        return "error"
    if result.code is ExitCode.UNEXPECTED:
        return "not as expected"
    if result.code is ExitCode.VACUOUS:
        return "not fully checked"
    caveat = result.outcome.verdict.evidence.remarks.caveat
    return verdict_json_keyword(result.outcome.verdict) + f" ({caveat})" * bool(caveat)
