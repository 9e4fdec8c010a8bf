"""Workers on a Ray cluster that call the handlers of a reduced search.

A worker imports the user's files, so it needs the same ones at the same paths. Only bytes pass.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterator
from contextlib import ExitStack, chdir, contextmanager, suppress
from contextvars import Context
from functools import partial
from pathlib import Path
from typing import Any

from msgspec import Struct, msgpack

from ...spec.lang.errors import BallotproofError, Span, UsageError
from ...spec.lang.nodes.shapes import rank
from ...spec.lang.values import current_universe
from ..discovery.discover import find_models
from ..native.search.ray_connection import ClusterOptions, connect_to_ray
from ..nodes.call_worker import CallWorker
from ..nodes.determinism import OrderChecks
from ..nodes.loading import tabulate
from ..nodes.local_graph import LocalGraph
from ..nodes.record_parts import PartialHandlers, splitting_records
from ..nodes.shared_state import SharedState
from ..nodes.worker_choice import remote_workers
from .options import Options
from .settings import apply_instance_options

INSTANCE_OPTIONS = ("sizes", "quorums", "constants", "network", "restarts")
START_S = 30
"""The search waits so long for the workers to say whether they have its files."""


class _Plan(Struct):
    folder: str
    target: str
    options: dict[str, str | int | tuple[str, ...] | None]
    is_translated: bool
    order_dependent: list[Span]
    holes: dict[int, list[str]]


def _digest(graph: LocalGraph) -> bytes:
    """Hash the instance, the layout of a state, and the code and data that handlers reach."""
    universe = current_universe()
    shared = SharedState((*graph.classes, graph.cluster), universe.constants)
    files = [x for x in {Path(x.__code__.co_filename) for x in shared.functions} if x.is_file()]
    parts = (
        sorted(x.read_bytes() for x in (*files, Path(__file__))),
        sorted({repr(x) for x in shared.reached if type(x) in (bool, int, float)}),
        sorted((k.__name__, len(x)) for k, x in universe.elements.items()),
        sorted((k, rank(x)) for k, x in universe.constants.items()),
        graph.nodes.names,
    )
    return hashlib.sha256(msgpack.encode(parts)).digest()


class _Actor:
    def __init__(self, plan: bytes) -> None:
        self._plan, self._context = msgpack.decode(plan, type=_Plan), Context()
        self._stack = ExitStack()  # open until the process is killed

    def load(self) -> bytes:
        """Return the digest of this machine's model; nothing if it has none."""
        try:
            with chdir(self._plan.folder):
                return self._context.run(self._load)
        except (OSError, BallotproofError):
            return b""

    def _load(self) -> bytes:
        plan, enter = self._plan, self._stack.enter_context
        options: dict[str, Any] = plan.options
        model = apply_instance_options(find_models(plan.target)[0].model, Options(**options))
        graph = tabulate(
            model,
            enter(model.universe()),
            is_translated=plan.is_translated,
            order_dependent=plan.order_dependent,
        ).graph
        enter(graph.checks.applying())
        if plan.holes:
            enter(splitting_records(graph, plan.holes))
        self._worker = CallWorker(graph, 0)
        return _digest(graph)

    def run(self, job: bytes) -> bytes:
        return self._context.run(self._worker.run, job)


class _RayLink:
    inherited = 0

    def __init__(self, ray: Any, plan: bytes) -> None:
        self._ray, self._actor = ray, ray.remote(_Actor).options(num_cpus=1).remote(plan)
        self.digest = self._actor.load.remote()

    def submit(self, job: bytes) -> Any:
        return self._actor.run.remote(job)

    def receive(self, ticket: Any, wait_s: float) -> bytes | None:
        done, _ = self._ray.wait([ticket], num_returns=1, timeout=wait_s)
        return bytes(self._ray.get(done)[0]) if done else None

    def close(self) -> None:
        self._ray.kill(self._actor)


def _start_workers(target: str, options: Options, graph: LocalGraph) -> list[_RayLink]:
    """Return the workers that start in time. **Errors** UsageError."""
    cluster = ClusterOptions(options.workers, options.cluster or "local")
    ray, checks, handlers = connect_to_ray(cluster), graph.checks, graph.handlers
    plan = _Plan(
        os.getcwd(),
        target,
        {x: getattr(options, x) for x in INSTANCE_OPTIONS},
        checks.is_translated,
        [*checks.places] if isinstance(checks, OrderChecks) else [],
        handlers.list_holes() if isinstance(handlers, PartialHandlers) else {},
    )
    expected = _digest(graph)
    links = [_RayLink(ray, msgpack.encode(plan)) for _ in range(cluster.workers)]
    digests, started = dict[_RayLink, bytes | None](), list[_RayLink]()
    try:
        ray.wait([x.digest for x in links], num_returns=len(links), timeout=START_S)
        for link in links:
            with suppress(ray.exceptions.RayError):
                digests[link] = link.receive(link.digest, 0)
        if {*digests.values()} - {None, expected}:
            raise UsageError(
                f"a worker lacks {target}, or has another text of it; "
                f"put it in {os.getcwd()} on every machine, or leave out --cluster"
            )
        started += [x for x in links if digests.get(x)]
    finally:
        for link in {*links} - {*started}:
            link.close()
    return started


@contextmanager
def calling_handlers_on_ray(target: str, options: Options) -> Iterator[None]:
    """Inside the block, a long reduced search of this model uses the cluster of the options."""
    token = remote_workers.set(partial(_start_workers, target, options))
    try:
        yield
    finally:
        remote_workers.reset(token)
