"""Connect to a Ray cluster, and translate Ray's errors.

Ray is optional, so it is imported only here, by name. It transports bytes for us: all that it
pickles are function names and lists of bytes.
"""

from __future__ import annotations

import importlib
import os
from collections.abc import Callable, Generator, Sequence
from contextlib import contextmanager
from typing import Any

from ....spec.lang.errors import UsageError
from ...explore.search import LimitReached, StopReason
from ...support.resources import count_processors

__all__ = ["ClusterOptions", "WorkerLost", "connect_to_ray", "translate_ray_error"]

INSTALL = "pip install 'ballotproof[scale]'"
BOX = 1 << 17
"""The capacity of each outbox in records. Ray's overhead pays off from about 100,000."""
STORE_BYTES = 200 << 20
NO_TPU = {"TPU": 0}
"""Ray asks the cloud's metadata server about each TPU that it finds (``accelerators/tpu.py``)."""


class ClusterOptions:
    """The cluster's address and number of workers. ``every_s`` is the time between snapshots."""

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
    """Import Ray. **Errors** UsageError when it is not installed."""
    try:
        return importlib.import_module("ray")
    except ImportError:
        raise UsageError(f"--cluster needs Ray, which is not installed: {INSTALL}") from None


@contextmanager
def confined_to_this_machine(ray: Any) -> Generator[None]:
    """Let a cluster that starts in the block contact no other machine. Ray has no option for that.

    Its API server asks three clouds' metadata servers even with statistics and the dashboard off
    (``UsageStatsHead.run``). A search does not need it, so it is not started. Without
    ENABLE_RAY_CLUSTER a node takes the loopback address, and seeks no route to a public one
    (``services.get_node_ip_address``).

    **Errors** AttributeError for a release of Ray that lacks these parts; nothing starts then.
    """
    from unittest.mock import patch  # noqa: PLC0415  # slow to load

    with (
        patch.dict(os.environ, RAY_USAGE_STATS_ENABLED="0", RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER="0"),
        patch.object(ray._private.ray_constants, "ENABLE_RAY_CLUSTER", False),
        patch.object(ray._private.node.Node, "start_api_server", lambda *_, **__: None),
    ):
        yield


def connect_to_ray(spread: ClusterOptions) -> Any:
    """Connect to the cluster, and return the Ray module. **Errors** UsageError."""
    ray = import_ray()
    if ray.is_initialized():
        return resolve_worker_count(ray, spread)
    quiet = {"include_dashboard": False, "log_to_driver": False, "logging_level": "error"}
    try:
        if spread.address == "local":
            with confined_to_this_machine(ray):
                ray.init(
                    address="local",
                    num_cpus=spread.workers,
                    object_store_memory=STORE_BYTES,
                    resources=dict(NO_TPU),
                    **quiet,
                )
        else:
            ray.init(address=spread.address, log_to_driver=False, logging_level="error")
    except Exception as error:  # a slow node start raises Exception: ray/_private/node.py
        where = f"there is no Ray cluster at {spread.address}"
        if spread.address == "local":
            where = "Ray does not start on this machine"
        raise UsageError(f"{where}: {error}") from None
    return resolve_worker_count(ray, spread)


def resolve_worker_count(ray: Any, spread: ClusterOptions) -> Any:
    """Default to one worker for each idle processor of the cluster."""
    if not spread.workers:
        # https://docs.ray.io/en/latest/ray-core/api/doc/ray.available_resources.html: what is used
        # up is left out.
        spread.workers = max(1, int(ray.available_resources().get("CPU", 0)))
    return ray


class WorkerLost(Exception):
    """A worker has died with its states. If that keeps happening, the search ends for ``why``."""

    def __init__(self, why: StopReason = StopReason.WORKERS, by: str = "") -> None:
        super().__init__(by)
        self.why, self.by = why, by


def translate_ray_error(ray: Any, error: Exception) -> Exception:
    """Return the exception to raise for an error of Ray.

    That is WorkerLost; LimitReached, if a restart would not help; or the error itself, if it is
    ours. An exception in a worker arrives as RayTaskError with a cause, and so does the loss of a
    task's argument. All other errors concern the cluster.

    https://github.com/ray-project/ray/blob/master/python/ray/exceptions.py
    """
    known = ray.exceptions
    reason: Any = error
    if isinstance(reason, known.RayTaskError):
        reason = reason.cause
        if isinstance(reason, MemoryError):
            return LimitReached(StopReason.MEMORY, "a worker needs more")
        if not isinstance(reason, known.RayError) or type(reason) is known.RayError:
            return error
    match reason:
        case known.OutOfMemoryError() | known.ObjectStoreFullError():
            # Ray kills workers before the machine is full: RAY_memory_usage_threshold.
            return WorkerLost(
                StopReason.MEMORY, "Ray has killed workers on a machine that was almost full"
            )
        case known.OutOfDiskError():
            return LimitReached(StopReason.DISK, "that of a machine of the cluster is full")
        case _:
            said = str(reason).strip().splitlines()
            return WorkerLost(StopReason.WORKERS, said[-1].strip() if said else "")
