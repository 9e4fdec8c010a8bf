"""A Ray cluster: how to get there, and what its errors mean.

Ray is loaded only here, and by its name: it is no dependency. It carries bytes for us; that it
pickles what it carries concerns the names of functions and lists of bytes.
"""

from __future__ import annotations

import importlib
from collections.abc import Callable, Sequence
from typing import Any

from ....spec.lang.errors import UsageError
from ...explore.resources import count_processors
from ...explore.search import Stopped, StopReason

__all__ = ["ClusterOptions", "WorkerLost", "connect_to_ray", "translate_ray_error"]

INSTALL = "pip install 'ballotproof[scale]'"
BOX = 1 << 17
"""Records that may wait for each other shard: Ray is worth its cost from 100,000 on."""
STORE_BYTES = 200 << 20


class ClusterOptions:
    """Over how many workers, at which cluster. ``every_s`` is the time between two copies."""

    def __init__(
        self,
        workers: int | None = None,
        address: str = "local",
        *,
        every_s: float = 60.0,
        box: int = BOX,
        cache: bool = True,
    ) -> None:
        self.workers = workers or (count_processors() if address == "local" else 0)
        self.address, self.every_s = address, every_s
        self.box, self.cache = box, cache
        self.on_round: Callable[[Sequence[Any]], None] = lambda actors: None
        """Called in each round with the workers; for tests."""


def import_ray() -> Any:
    """**Errors** UsageError when it is not installed."""
    try:
        return importlib.import_module("ray")
    except ImportError:
        raise UsageError(f"--cluster needs Ray, which is not installed: {INSTALL}") from None


def connect_to_ray(spread: ClusterOptions) -> Any:
    """Ray, connected. **Errors** UsageError."""
    ray = import_ray()
    if ray.is_initialized():
        return resolve_worker_count(ray, spread)
    quiet = {"include_dashboard": False, "log_to_driver": False, "logging_level": "error"}
    try:
        if spread.address == "local":
            ray.init(
                address="local",
                num_cpus=spread.workers,
                object_store_memory=STORE_BYTES,
                **quiet,
            )
        else:
            ray.init(address=spread.address, log_to_driver=False, logging_level="error")
    except (
        Exception
    ) as error:  # a node that is too slow to start says Exception: ray/_private/node.py
        where = f"there is no Ray cluster at {spread.address}"
        if spread.address == "local":
            where = "Ray does not start on this machine"
        raise UsageError(f"{where}: {error}") from None
    return resolve_worker_count(ray, spread)


def resolve_worker_count(ray: Any, spread: ClusterOptions) -> Any:
    """Unless it was said how many workers there are: one for each processor that nobody uses."""
    if not spread.workers:
        # https://docs.ray.io/en/latest/ray-core/api/doc/ray.available_resources.html: what is used
        # up is left out.
        spread.workers = max(1, int(ray.available_resources().get("CPU", 0)))
    return ray


class WorkerLost(Exception):
    """A worker is gone, and with it its states. If that happens again and again, the search ends
    for this reason."""

    def __init__(self, why: StopReason = StopReason.WORKERS, by: str = "") -> None:
        super().__init__(by)
        self.why, self.by = why, by


def translate_ray_error(ray: Any, error: Exception) -> Exception:
    """What an error of Ray means: Lost; Stopped, where to begin anew would not help; or the error
    itself, which is a mistake of ours.

    What a worker raises comes as RayTaskError with its cause. So does the loss of what was to be
    given to it. All else is said of the cluster.
    https://github.com/ray-project/ray/blob/master/python/ray/exceptions.py
    """
    known = ray.exceptions
    reason: Any = error
    if isinstance(reason, known.RayTaskError):
        reason = reason.cause
        if isinstance(reason, MemoryError):
            return Stopped(StopReason.MEMORY, "a worker needs more")
        if not isinstance(reason, known.RayError) or type(reason) is known.RayError:
            return error
    match reason:
        case known.OutOfMemoryError() | known.ObjectStoreFullError():
            # Ray kills workers before the machine is full: RAY_memory_usage_threshold.
            return WorkerLost(
                StopReason.MEMORY, "Ray has killed workers on a machine that was almost full"
            )
        case known.OutOfDiskError():
            return Stopped(StopReason.DISK, "that of a machine of the cluster is full")
        case _:
            said = str(reason).strip().splitlines()
            return WorkerLost(StopReason.WORKERS, said[-1].strip() if said else "")
