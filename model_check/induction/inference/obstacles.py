"""Choose the counterexample to induction that a report shows: a small one that a model can replay.

The search's own counterexamples have weighted nodes, equal quorums and arbitrary further facts.
"""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress

from ....spec.lang.errors import Unsupported
from ...backends.circuit.circuit import Circuit
from .consecution import ConsecutionChecker, Counterexample
from .generalisation import total_weight_field
from .instance_encoding import EncodedInstance
from .lemma import Claim
from .search import LemmaSearch

__all__ = ["chain_to", "find_presentable_cti"]

MAX_NODES = 6


def find_presentable_cti(search: LemmaSearch, cti: Counterexample) -> Counterexample | None:
    """Return a minimal counterexample to the same obligation, in which each node is one node."""
    for instance in search.instances:
        if found := _find_in(instance, cti, search.claims):
            return found
    instance, bounds = cti.instance, cti.instance.bounds
    totals = {
        x.name: next(k for k, c in cases.items() if instance.is_true(c, cti.before))
        for x in instance.protocol.weighted
        for cases in [instance.before[total_weight_field(x).name]]
    }
    if totals and max(totals.values()) <= MAX_NODES:  # each weighted node becomes that many
        circuit, expanded = Circuit(), bounds._replace(sizes={**bounds.sizes, **totals})
        circuit.deadline_s = instance.circuit.deadline_s
        with suppress(Unsupported):
            larger = EncodedInstance(search.conditions, search.vocabulary, expanded, circuit)
            return _find_in(larger, cti, search.claims)
    return None


def _find_in(
    instance: EncodedInstance, cti: Counterexample, claims: Collection[Claim]
) -> Counterexample | None:
    action = cti.step.action.name if cti.step else ""
    required = instance.encode_distinct_quorums(), instance.encode_unit_weights()
    return ConsecutionChecker(instance, {}).find_minimal(cti.claim, action, claims, required)


def chain_to(search: LemmaSearch, claim: Claim) -> list[Claim]:
    """Return a shortest list of claims from a property to this one, each resting on the next."""
    properties = [x for x in search.goals if x in search.conditions.goals]
    for roots in (properties, search.goals):
        chains: dict[Claim, list[Claim]] = {x: [x] for x in roots}
        for x in (work := list(roots)):
            for used in (y for y in search.hypotheses_used_for(x) if y not in chains):
                chains[used] = [*chains[x], used]
                work.append(used)
        if claim in chains:
            return chains[claim]
    return [claim]
