"""The short report of a counterexample of node code: what went wrong, and then the rounds."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from inspect import getattr_static
from types import FunctionType
from typing import Any

from ...spec.lang.callees import names_in
from ...spec.lang.contract.monitoring import explain_guesses
from ...spec.lang.model import Model
from ...spec.lang.nodes.description import description_of, is_cluster, is_model_method, roles_of
from ...spec.lang.values import Universe
from ..explore.property_checks import PropertyKind
from . import terminal
from .ansi_colours import PLAIN, Colouriser
from .cause import find_cause_in_run, find_first_harm
from .counterexample import Behaviour, Counterexample, ViolatedProperty
from .lost_fields import advise_on_lost_field
from .node_run import NodeRun
from .node_values import format_value
from .round_panels import Focus, RoundPanels, join_names, wrap
from .value_formatting import render
from .variant_change import describe_difference
from .violation_explanation import find_witnesses

__all__ = [
    "format_broken_invariant",
    "format_node_counterexample",
    "format_run",
    "list_read_names",
    "study_counterexample",
]

OF_PROGRESS = (PropertyKind.LIVENESS, PropertyKind.DEADLOCK)


def study_counterexample(counterexample: Counterexample, model: Model | None) -> NodeRun:
    """Return the run of a counterexample, with the fields that its property reads."""
    assert counterexample.behaviour is not None
    read = list_read_names(model, counterexample.claim.name)
    return NodeRun(counterexample.behaviour, model, read)


def format_node_counterexample(
    counterexample: Counterexample,
    model: Model | None,
    paint: Colouriser,
    width: int,
    *,
    is_named: bool = True,
) -> list[str]:
    """The verdict has named the property if it ``is_named``. The reasons for a liveness violation
    come last, since the stall follows the steps."""
    claim, run = counterexample.claim, study_counterexample(counterexample, model)
    has_cluster = model is not None and is_cluster(model.protocol)
    own_fields = description_of(model.protocol).own_fields if model and has_cluster else ()
    cause, step = _describe_cause(run)
    head, *_ = counterexample.describe_violated_property_lines()
    reasons, doc = list(claim.because), claim.doc
    is_shipped = model is not None and _is_shipped(getattr(model.protocol, claim.name, None))
    if claim.kind in OF_PROGRESS:
        opening = f"The cluster of {join_names(map(render, run.nodes[0]))} stalls."
        opening = claim.missed or opening
        cause[:0] = filter(None, [claim.blame])
        reasons = [x for x in reasons if x not in (claim.missed, claim.blame)]
        if run.behaviour.stops or claim.kind is PropertyKind.DEADLOCK:
            reasons += RoundPanels(run, paint, width).format_waiting()
    elif claim.place is None and doc:  # the lab's clients say what they have seen
        opening, doc = f"{doc.rstrip('.')}.", ""
    else:
        opening = _describe_witnesses(counterexample, run, model)
        if opening and is_shipped:  # the names of its variables would mean nothing
            reasons = []
        opening = opening or _describe_last_step(run)
    if model is not None and has_cluster:
        reasons += explain_guesses(model.protocol, claim.name)
    if claim.place is not None and not is_shipped:
        reasons.append(f"stated at {claim.place}")
    parts = [opening.replace("\n", " ")] if len(opening) <= width else opening.split("\n")
    cause += [] if claim.kind in OF_PROGRESS else advise_on_lost_field(run)
    lines = wrap(f"cause: {' '.join(cause)}", "", "  ", width) if cause else []
    lines += [paint("bad", x) for part in parts for x in wrap(part, "", "  ", width)]
    if not (is_named and counterexample.is_told_by_headline):
        lines += wrap(f"{head}: {doc}" if doc else head, "", "  ", width)
    elif doc:
        lines += wrap(f"The property says: {doc}", "", "  ", width)
    because = [x for reason in reasons for x in wrap(reason, "  ", "      ", width)]
    if claim.kind not in OF_PROGRESS:
        lines += because
    layouts = (RoundPanels(run, paint, width, own_fields, x, step) for x in Focus)
    panels = next(x for x in layouts if x.is_short_enough())
    lines += ["", *panels.format_rounds()]
    omitted = panels.list_omissions()
    note = f"left out: {', '.join(omitted) or 'what never changes'}; see --details"
    lines += [paint("dim", x) for x in wrap(note, "", "  ", width)]
    if claim.kind in OF_PROGRESS and because:
        lines += ["", paint("action", "the stall:"), *because]
    return lines


def _describe_cause(run: NodeRun) -> tuple[list[str], int | None]:
    """Return the sentences about a variant's change, and the step that has done the harm."""
    if (cause := find_cause_in_run(run)) is None:
        return [], None
    harm = find_first_harm(run, cause)
    said = [f"{harm.describe_step()}."] if harm.step else []
    if harm.step != cause.step:
        said.append(f"Also in step {cause.step}.")
    if not said or cause.changed != (cause.method,):
        said.append(describe_difference(cause.variant, cause.base, cause.changed))
    return said, harm.step


def format_broken_invariant(
    name: str, behaviour: Behaviour, model: Model, paint: Colouriser
) -> list[str]:
    """Format a behaviour that refutes a proof. Its report names the invariant and the place."""
    claim = ViolatedProperty(PropertyKind.INVARIANT, name)
    return format_node_counterexample(
        Counterexample(claim, behaviour), model, paint, terminal.width()
    )


def format_run(behaviour: Behaviour) -> list[str]:
    """Format the steps that lead to an error: of node code in rounds, and otherwise in full."""
    if not (behaviour.is_of_nodes and behaviour.steps):
        return behaviour.text()
    panels = RoundPanels(NodeRun(behaviour), PLAIN, terminal.width())
    omitted = ", ".join(panels.list_omissions())
    return panels.format_rounds() + ([f"left out: {omitted}"] if omitted else [])


def _is_shipped(method: Any) -> bool:
    return getattr(method, "__module__", "").startswith("ballotproof.")


def list_read_names(model: Model | None, name: str) -> set[str]:
    """Return the names in a property, and in the methods of its cluster and nodes that it calls."""
    if model is None:
        return set()
    names = [name]
    for each in names:  # the list grows during iteration
        for owner in (model.protocol, *roles_of(model.protocol)):
            member = getattr_static(owner, each, None)  # a constant has no value here
            method = member.fget if isinstance(member, property) else member
            if isinstance(method, FunctionType) and not is_model_method(method):
                names += [x for x in names_in(method.__code__) if x not in names]
    return set(names)


def _describe_last_step(run: NodeRun) -> str:
    if not (last := len(run.behaviour.steps)):
        return f"{join_names(map(render, run.nodes[0]))} begin in a state that is not allowed."
    if results := [run.format_result(*x) for x in run.list_results(last)]:
        return f"{join_names(results)} in step {last}, which is not allowed."
    if (me := run.node_of(last)) is None:
        return f"Step {last}, {run.behaviour.steps[-1].call()}, leads to the violation."
    changed = [
        f"{name}={x.text}"
        for name, x in run.cells[last][me].items()
        if name in run.read and x.text != run.text_of(last - 1, me, name)
    ]
    if changed:
        return f"{render(me)} sets {join_names(changed)} in step {last}, which is not allowed."
    return f"{render(me)} causes the violation in step {last}."


def _describe_witnesses(counterexample: Counterexample, run: NodeRun, model: Model | None) -> str:
    """Name the outputs or the nodes for which an invariant is false, each on a line of its own;
    empty if there are none."""
    claim, universe = counterexample.claim, run.universe
    if model is None or universe is None or claim.kind is not PropertyKind.INVARIANT:
        return ""
    witnesses = _find_witnesses(model, universe, claim.name, run)
    nodes = [me for me in run.nodes[0] if any(x is me for x in witnesses)]
    read = list_read_names(model, claim.name)
    facts = list(_describe_outputs(run, witnesses, nodes)) if "outputs" in read else []
    if not facts:
        for me in nodes:
            if fields := [f"{k}={x.text}" for k, x in run.cells[-1][me].items() if k in read]:
                facts.append(f"{render(me)} has {join_names(fields)}")
    return ",\nand ".join(facts) + "." if facts else ""


def _find_witnesses(model: Model, universe: Universe, name: str, run: NodeRun) -> list[Any]:
    method: Callable[..., Any] | None = getattr(model.protocol, name, None)
    if method is None:
        return []
    return find_witnesses(model.protocol, universe, method, run.states[-1])


def _describe_outputs(run: NodeRun, witnesses: Sequence[Any], nodes: list[Any]) -> Iterator[str]:
    """If the property names no nodes, each value stands for its first output. If it names no
    values, each node stands for its last."""
    wanted, seen = {*map(format_value, witnesses)}, set[str]()
    if len(nodes) == len({*map(id, witnesses)}):
        results = [x for number in range(1, len(run.states)) for x in run.list_results(number)]
        wanted |= {*{me: format_value(x) for me, _, x in results if me in nodes}.values()}
    for number in range(1, len(run.states)):
        for me, verb, value in run.list_results(number):
            text = format_value(value)
            if (
                verb == "outputs"
                and text in wanted
                and (me in nodes or not (nodes or text in seen))
            ):
                seen.add(text)
                yield f"{run.format_result(me, verb, value)} in step {number}"
