"""The costs of a variant of node code beside those of its base, on three and five nodes."""

from __future__ import annotations

from collections.abc import Sequence

from ...impl.refine.recovery.costs import measure_costs
from ...spec.lang.model import Model
from ...spec.lang.protocol import Protocol
from ..answers.cost_table import Costs
from ..checking.compare import same_instance_for_protocol
from ..rounds.instances import Growth

__all__ = ["compare_costs"]

SIZES = (3, 5)
OTHER_SIZES = "the constants or quorums are for other sizes; add a model of that size"


def compare_costs(base: type[Protocol], models: Sequence[Model]) -> list[Costs]:
    """A written model of a size is preferred to a grown one, since it has the right quorums."""
    columns = list[Costs]()
    for nodes in SIZES:
        written = (x for x in models if Growth(x).count_nodes(x) == nodes)
        grown = (Growth(x).for_sampling(nodes) for x in reversed(models))
        model = next(written, None) or next(filter(None, grown), None)
        for protocol in (base, models[0].protocol):
            if model is None:
                columns.append(Costs(protocol=protocol.__name__, nodes=nodes, reason=OTHER_SIZES))
            else:
                columns.append(measure_costs(same_instance_for_protocol(model, protocol)))
    return columns
