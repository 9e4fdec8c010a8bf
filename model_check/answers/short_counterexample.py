"""The counterexamples of a short report: the cause, what goes wrong, and then the run."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ...spec.lang.model import Model
from ...spec.lang.network import Network
from .ansi_colours import Colouriser
from .cause import find_cause
from .counterexample import Behaviour
from .node_counterexample import format_node_counterexample, list_read_names
from .round_panels import CAUSE_MARK, MOST_LINES, wrap
from .space_time import Marks, space_time
from .state_diff import differences
from .verdict import Violation

__all__ = ["format_violations"]


def format_violations(
    violations: Sequence[Violation],
    model: Model,
    paint: Colouriser,
    width: int,
    marks: Marks | None,
) -> list[str]:
    """The verdict has named the first violated property. Several may share a run."""
    lines, shown = list[str](), None
    for each in (x.counterexample for x in violations):
        head, *reasons = each.describe_violated_property_lines(paint)
        said = reasons if each.is_told_by_headline and not lines else [head, *reasons]
        if (run := each.behaviour) is None or run == shown:
            lines += said
        elif run.is_of_nodes:
            lines += format_node_counterexample(each, model, paint, width, is_named=not lines)
        else:
            cause = find_cause(run, model)
            lines += wrap(f"cause: {cause.describe()}", "", "    ", width) if cause else []
            read, step = list_read_names(model, each.claim.name), cause.step if cause else None
            lines += [*said, "", *_format_run(run, read, step, paint, width, marks)]
        lines, shown = [*lines, *[""] * (each is not violations[-1].counterexample)], run
    return lines


def _format_run(
    run: Behaviour,
    read: Collection[str],
    cause: int | None,
    paint: Colouriser,
    width: int,
    marks: Marks | None,
) -> list[str]:
    """Format a run of a specification. A long one loses its diagram, then its networks, then the
    fields that the property does not read, and at last all fields."""
    lines = run.text(paint, marked={cause: CAUSE_MARK} if cause else {})
    chart = space_time(run, width=width, marks=marks) if marks and run.steps else []
    if len(lines) + len(chart) <= MOST_LINES:
        return [*lines, *[""] * bool(chart), *chart]
    omitted = ["the diagram"] * bool(chart)
    local = [name for name, x in run.initial.items() if not isinstance(x, Network)]
    for names in local, [x for x in run.initial if x in read], []:
        if len(lines) > MOST_LINES:
            lines = [*_format_steps(run, names, cause, paint, width)]
            omitted = ["the initial state", *(x for x in run.initial if x not in names)]
    note = wrap(f"left out: {', '.join(omitted)}; see --details", "", "  ", width)
    return lines + [paint("dim", x) for x in note if omitted]


def _format_steps(
    run: Behaviour, names: Sequence[str], cause: int | None, paint: Colouriser, width: int
) -> Iterator[str]:
    digits = len(str(len(run.steps)))
    indent, states = " " * (digits + 4), [{x: each[x] for x in names} for each in run.states()]
    for number, step in enumerate(run.steps, start=1):
        if number - 1 == run.loop:
            yield indent + paint("action", "the cycle starts here")
        mark = CAUSE_MARK * (number == cause)
        yield f"  {number:>{digits}}  {paint('action', step.call())}{mark}"
        changes = differences(states[number - 1], states[number])
        yield from wrap("; ".join(changes), indent + "  ", indent + "    ", width)
    if run.loop is not None:
        yield indent + paint("action", run.for_ever())
