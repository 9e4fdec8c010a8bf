"""Apply a network and a number of restarts to a model of node code, which has its own of both."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ...spec.lang.model import Model
from ...spec.lang.network import FifoNetwork, SetNetwork
from ...spec.lang.nodes.description import description_of, is_cluster

__all__ = ["apply_faults_to_cluster", "restart_limit_of"]


def restart_limit_of(model: Model) -> int:
    """Return the number of restarts that was given for a model, or 0."""
    limit = description_of(model.protocol).max_restarts if is_cluster(model.protocol) else None
    return limit or model.restarts


def apply_faults_to_cluster(model: Model, restarts: int | None) -> Model:
    """Return a model whose cluster has the layers for its network and for at most that many
    restarts. Any other model is returned as it is. **Errors** UsageError."""
    has_network = not isinstance(model.network, SetNetwork | None)
    if not is_cluster(model.protocol) or (restarts is None and not has_network):
        return model
    from ...spec.lang.nodes.options import with_faults  # noqa: PLC0415  # only for node code

    written: Any = model.protocol
    is_fifo = isinstance(model.network, FifoNetwork)
    cluster = with_faults(written, restarts=restarts, has_network=has_network, is_fifo=is_fifo)
    return replace(model, protocol=cluster, restarts=0)
