"""Describe a violated formula of a TLA+ configuration for the report."""

from __future__ import annotations

from ..answers.counterexample import ViolatedProperty
from ..explore.property_checks import PropertyKind
from ..explore.search import Finding
from ..tla.model import Model

__all__ = ["describe_violated_formula"]


def describe_violated_formula(model: Model, finding: Finding, *, walks: bool) -> ViolatedProperty:
    """Return the formula that a search, or with ``walks`` a simulation, has found false."""
    named = (*model.invariants, *model.properties, *model.postconditions, *model.possible)
    is_final = finding.kind is PropertyKind.REACHABLE
    return ViolatedProperty(
        finding.kind,
        finding.name,
        place=next((str(c.at) for c in named if c.name == finding.name), None),
        because=("this is the result of these random walks alone",) if is_final and walks else (),
        is_mapping=False,
        is_postcondition=is_final and any(c.name == finding.name for c in model.postconditions),
    )
