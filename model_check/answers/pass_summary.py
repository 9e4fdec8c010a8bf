"""Say in a few sentences what a passing ``check`` has shown, and what it has not."""

from __future__ import annotations

from collections.abc import Sequence

from ..explore.property_checks import PropertyKind
from .evidence import Evidence
from .phrases import join_names
from .verdict import Holds, Verdict, has_spent_budget, holds_vacuously

MOST_NAMED = 6
"""A sentence counts the properties if there are more."""


def summarise_pass(verdicts: Sequence[Verdict]) -> str:
    """Return the sentences for the models of one protocol; none if they are of several, or if the
    user has limited the search. A model that fails as expected shows nothing."""
    said = [_describe_complete_searches(verdicts), _describe_partial_searches(verdicts)]
    nodes = next(filter(None, (x.evidence.remarks.sampled for x in verdicts)), "")
    if nodes and any(said):
        said.append(f"Longer runs, on {nodes}, were only sampled.")
    return " ".join(filter(None, said))


def _describe_partial_searches(verdicts: Sequence[Verdict]) -> str:
    if not (names := [f"`{x.evidence.model}`" for x in verdicts if has_spent_budget(x)]):
        return ""
    models = "this model" if len(verdicts) == 1 else join_names(names)
    return f"No violation was found in {models}, but only some runs were searched."


def _describe_complete_searches(verdicts: Sequence[Verdict]) -> str:
    held = [x.evidence for x in verdicts if isinstance(x, Holds) and not holds_vacuously(x)]
    if len({x.protocol for x in held}) != 1 or not all(
        x.complete and x.gates is None for x in held
    ):
        return ""
    names = [x for x in _list_claims(held[0]) if all(x in _list_claims(y) for y in held)]
    if not names:
        return ""
    claim = f"The properties {join_names(names)} hold"
    if len(names) == 1:
        claim = f"The property {names[0]} holds"
    elif len(names) > MOST_NAMED:
        claim = f"All {len(names)} properties hold"
    models = "this model" if len(verdicts) == 1 else join_names(f"`{x.model}`" for x in held)
    runs = "fair run" if any(x.bounds.fairness for x in held) else "run"
    return f"{claim} in every {runs} of {models}."


def _list_claims(evidence: Evidence) -> list[str]:
    """Return the properties that speak of all runs."""
    others = PropertyKind.REACHABLE, PropertyKind.DEADLOCK
    return [x.name for x in evidence.properties if x.kind not in others]
