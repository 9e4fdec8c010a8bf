"""Choose the workers of a reduced search, without importing what a short one never needs."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextvars import ContextVar
from functools import partial
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .call_worker import Link
    from .local_graph import LocalGraph

StartWorkers = Callable[["LocalGraph"], Iterable["Link"]]
remote_workers = ContextVar[StartWorkers | None]("remote_workers", default=None)
"""Set by a run that has a cluster."""


def choose_workers(processes: int) -> StartWorkers | None:
    """Return what starts the cluster's workers, or else all but one of these local processes."""
    return remote_workers.get() or (partial(_fork, processes - 1) if processes > 1 else None)


def _fork(count: int, graph: LocalGraph) -> Iterable[Link]:
    from .call_worker import fork_workers  # noqa: PLC0415  # slow to load

    return fork_workers(count, graph)
