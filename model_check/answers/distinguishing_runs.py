"""Show a run of node code that ``compare`` has found, in the rounds and marks of ``check``."""

from __future__ import annotations

from ...spec.lang.model import Model
from . import terminal
from .ansi_colours import Colouriser
from .cause import Cause, find_cause_in_run
from .counterexample import Behaviour
from .handler_replay import replay_step
from .node_run import NodeRun
from .node_steps import list_nodes
from .round_panels import RoundPanels

__all__ = ["format_in_rounds"]


def format_in_rounds(
    behaviour: Behaviour,
    model: Model,
    paint: Colouriser,
    with_variant: tuple[Model, Behaviour] | None = None,
    *,
    is_variants: bool,
) -> tuple[list[str], Cause | None]:
    """Return the lines of a run that the model allows, and its cause if it ``is_variants``.

    A run of the base has no marks of its own. ``with_variant`` is the same run with the variant's
    nodes, which then try its last step, so that a mark says what they do instead.
    """
    run = NodeRun(behaviour, model)
    cause = find_cause_in_run(run) if is_variants else None
    if not is_variants:
        run.departures = [[] for _ in run.states]
    if with_variant is not None:
        variant, converted = with_variant
        step, before = converted.steps[-1], list_nodes(converted.states()[-2])
        with variant.universe():
            tried = replay_step(step.action, step.arguments, before, None)
        run.departures[-1] = [] if tried is None else tried.departures
    return RoundPanels(run, paint, terminal.width()).format_rounds(), cause
