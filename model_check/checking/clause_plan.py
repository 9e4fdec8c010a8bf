"""Decide how each of the clauses order and validity is established for a cluster."""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from ...spec.lang.contract.binding import bind_contract, find_declaration
from ...spec.lang.contract.monitoring import INVARIANTS, monitored, why_not_monitored
from ...spec.lang.errors import SpecError
from ...spec.lang.model import Model, is_class
from ...spec.lang.nodes.description import roles_of
from ...spec.lang.values import Sort, SubsetOf
from ..frontend.read import read
from ..ir.sorts import sort_name_of_class
from .data_independence import takes_only_from_requests

__all__ = ["SHARE_OF_EFFORT", "ClausePlan", "monitor_model", "plan_clauses"]

SHARE_OF_EFFORT = 0.2
"""A wrong order needs no rival leaders, so it shows in far fewer runs than a disagreement. An
effort below this is not reduced further."""


class ClausePlan(NamedTuple):
    """Each promised clause is in one of the three fields."""

    evident: tuple[str, ...]  # the text shows them, for every size
    monitored: tuple[str, ...]
    left_out: dict[str, str]  # with the reason


def plan_clauses(model: Model) -> ClausePlan:
    """The plan is empty for a protocol without a contract."""
    declared = find_declaration(roles_of(model.protocol))
    promised = [x for x in INVARIANTS if declared and declared.contract.promises(x)]
    evident = ("validity",) if "validity" in promised and _is_data_independent(model) else ()
    reasons = {x: why_not_monitored(model.protocol, x) for x in promised if x not in evident}
    left_out = {x: reason for x, reason in reasons.items() if reason}
    return ClausePlan(evident, tuple(x for x in reasons if x not in left_out), left_out)


def monitor_model(model: Model, clauses: tuple[str, ...]) -> Model:
    """Return the same instance of the monitored cluster, which checks only these clauses."""
    names, cluster = tuple(INVARIANTS[x] for x in clauses), monitored(model.protocol, clauses)  # type: ignore[arg-type]  # a class is hashable
    return replace(model, protocol=cluster, properties=names, expect=None, fairness=())


def _is_data_independent(model: Model) -> bool:
    binding = bind_contract(roles_of(model.protocol))
    kind = binding and binding.command_type
    if not is_class(kind, Sort) or issubclass(kind, SubsetOf):
        return False
    try:
        return takes_only_from_requests(read(model.protocol, model), sort_name_of_class(kind))
    except SpecError:  # only Python runs this code, and a monitor watches it
        return False
