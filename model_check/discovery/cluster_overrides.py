"""Apply a network and a number of restarts to a model of node code, which has its own of both."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ...spec.lang.model import Model
from ...spec.lang.network import SetNetwork

__all__ = ["apply_faults_to_cluster"]


def apply_faults_to_cluster(model: Model, restarts: int | None) -> Model:
    """Return a model whose cluster has the layers for its network and for at most that many
    restarts. Any other model is returned as it is. **Errors** UsageError."""
    has_network = not isinstance(model.network, SetNetwork | None)
    if not hasattr(model.protocol, "node_class") or (restarts is None and not has_network):
        return model
    from ...spec.lang.cluster_options import with_faults  # noqa: PLC0415  # only for node code

    written: Any = model.protocol
    cluster = with_faults(written, restarts=restarts, has_network=has_network)
    return replace(model, protocol=cluster, restarts=0)
