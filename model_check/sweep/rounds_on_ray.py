"""Share the shards of a search by rounds among the workers of a Ray cluster.

A worker runs the user's handlers, so it needs the same file at the same path. Only JSON passes
between the machines, and a failing run is shrunk and replayed on the user's own.
"""

from __future__ import annotations

import hashlib
import inspect
import os
from collections.abc import Generator, Sequence
from contextlib import chdir
from dataclasses import replace
from pathlib import Path
from typing import Any

import msgspec

from ...spec.lang.errors import BallotproofError, UsageError
from ...spec.lang.model import Model
from ..discovery.discover import FoundModel, find_models
from ..native.search.ray_connection import ClusterOptions, connect_to_ray
from ..rounds.campaign import Campaign, Shard, ShardResult

__all__ = ["spread_over_ray"]


class _Task(msgspec.Struct):
    folder: str
    target: str
    digest: str
    properties: list[str]
    is_translated: bool
    shard: Shard
    watches: bool


def _digest(model: Model) -> str:
    return hashlib.sha256(Path(inspect.getfile(model.protocol)).read_bytes()).hexdigest()


def _search_on_worker(data: bytes) -> bytes:
    """Return the result of a shard, or null if this machine lacks the model."""
    task = msgspec.json.decode(data, type=_Task)
    try:
        with chdir(task.folder):
            model = find_models(task.target)[0].model
            if _digest(model) != task.digest:
                return b"null"
    except (OSError, BallotproofError):
        return b"null"
    campaign = Campaign(
        [replace(model, properties=task.properties)],
        is_translated=task.is_translated,
        watches=task.watches,
    )
    return msgspec.json.encode(campaign.search_shard(task.shard._replace(origin=0)))


def spread_over_ray(
    cluster: ClusterOptions,
    origins: Sequence[FoundModel],
    campaign: Campaign,
    shards: Sequence[Shard],
) -> Generator[ShardResult, None, None]:
    """Yield the results in order. A shard whose worker is lost is searched here.

    **Errors** UsageError.
    """
    ray, started = connect_to_ray(cluster), list[Any]()
    search = ray.remote(_search_on_worker)

    def start(shard: Shard) -> Any:
        found, names = origins[shard.origin], campaign.growths[shard.origin].model.properties
        reading = campaign.reading
        task = _Task(
            os.getcwd(),
            found.identity,
            _digest(found.model),
            list(names or ()),
            reading.is_translated,
            shard,
            campaign.watches,
        )
        return search.remote(msgspec.json.encode(task))

    try:
        for number, shard in enumerate(shards):
            started += map(start, shards[number + len(started) : number + cluster.workers])
            try:
                data = ray.get(started.pop(0))
            except ray.exceptions.RayError:
                yield campaign.search_shard(shard)
                continue
            if data == b"null":
                raise UsageError(
                    f"a worker lacks {origins[shard.origin].module}, or has another text of it; "
                    f"put it in {os.getcwd()} on every machine, or add --no-grow"
                )
            yield msgspec.json.decode(data, type=ShardResult)
    finally:
        for waiting in started:
            ray.cancel(waiting)
