"""Name the loops of which a proof knows nothing, since they have no formula and no invariant."""

from __future__ import annotations

from contextlib import suppress

from ....spec.lang.errors import Span, Unsupported
from ...ir import nodes as n
from ...ir import walk
from ...ir.blame import blame_for_loop
from .queries import QueryEncoder

__all__ = ["describe_forgotten_loop", "has_effects", "list_forgotten_loops"]


def list_forgotten_loops(encoder: QueryEncoder) -> dict[Span, n.Loop]:
    """Return each such loop, by the place at which to report it."""
    conditions = encoder.conditions
    for action in (conditions.spec.init, *conditions.spec.actions):
        with suppress(Unsupported):
            encoder.action_cases(action)
    return {blame_for_loop(x).span: x for x in encoder.evaluator.forgotten_loops}


def has_effects(loop: n.Loop) -> bool:
    """Return whether a loop sends or outputs. Nothing is then known of what a node has said."""
    return not walk.fields_written(loop.body).isdisjoint(("sent", "outputs"))


def describe_forgotten_loop(place: Span) -> str:
    return (
        f"{place}: the rounds of this loop depend on each other, so the prover forgets what it "
        f"changes\n{place.excerpt()}\n"
        "    = say what it keeps true in a `@loop_invariant` among the lemmas"
    )
