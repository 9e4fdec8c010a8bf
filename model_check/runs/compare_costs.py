"""The costs of a variant of node code beside those of its base."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...impl.refine.recovery.costs import measure_costs
from ...spec.lang.model import Model
from ...spec.lang.protocol import Protocol
from ..answers.cost_table import Costs
from ..checking.compare import same_instance_for_protocol
from ..discovery.protocols import models_of
from ..rounds.instances import Growth
from ..support.site_table import Sites

__all__ = ["compare_costs"]

SIZES = (3, 5)


def compare_costs(
    base: type[Protocol], models: Sequence[Model], sites: Sites | None = None
) -> list[Costs]:
    """Measure the nodes of the sites. Without sites, measure three and five nodes, and also the
    largest model if it cannot have both sizes. The base has the quorums of its own models."""
    found = {n: _find_model(models, n) for n in ([len(sites.of_nodes)] if sites else SIZES)}
    if sites is None and None in found.values():
        largest = max(Growth(x).count_nodes(x) for x in models)
        found[largest] = _find_model(models, largest)
    columns = list[Costs]()
    for nodes, model in sorted(found.items()):
        for protocol in (base, models[0].protocol):
            if model is None:
                reason = (
                    f"no model grows to {nodes} nodes within its constants, quorums and "
                    "assumptions; add one of that size, if the assumptions allow it"
                )
                columns.append(Costs(protocol=protocol.__name__, nodes=nodes, reason=reason))
                continue
            instance = same_instance_for_protocol(model, protocol)
            if protocol is base and (own := _find_model(models_of(base), nodes)):
                instance = replace(instance, quorums=own.quorums)
            columns.append(measure_costs(instance, sites=sites))
    return columns


def _find_model(models: Sequence[Model], nodes: int) -> Model | None:
    """A written model of a size is preferred to a grown one, since it has the right quorums."""
    written = (Growth(x).with_high_bounds() for x in models if Growth(x).count_nodes(x) == nodes)
    grown = (Growth(x).for_sampling(nodes) for x in reversed(models))
    return next(written, None) or next(filter(None, grown), None)
