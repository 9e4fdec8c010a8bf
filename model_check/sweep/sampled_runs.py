"""Run the search by rounds for a command: choose its models and its processes."""

from __future__ import annotations

from collections.abc import Generator, Sequence
from dataclasses import replace
from functools import partial

from ...spec.lang.model import NoFailure
from ...spec.lang.model import Violated as ExpectViolated
from ..discovery.discover import FoundModel
from ..rounds.campaign import Campaign, Shard, ShardResult
from ..rounds.instances import Growth, is_admissible, safety_names
from ..support.worker_pool import is_one_of_several_jobs, run_in_parallel

__all__ = ["choose_origins", "spread_over_processes"]


def choose_origins(models: Sequence[FoundModel]) -> list[FoundModel]:
    """Return one model for each protocol and choice of its parameters, since the others grow to
    the same instances. It lacks the properties that some model with this choice expects to fail."""
    growths = [
        (x, Growth(x.model)) for x in models if safety_names(x.model) and is_admissible(x.model)
    ]

    def is_alike(a: Growth, b: Growth) -> bool:
        settings = [
            (x.model.protocol, x.model.quorums, x.model.network, x.parameters) for x in (a, b)
        ]
        return settings[0] == settings[1]

    def rank(pair: tuple[FoundModel, Growth]) -> tuple[object, ...]:
        model, nodes = pair[0].model, pair[1].count_nodes(pair[0].model)
        bounds = sum(model.constants[x] for x in pair[1].bounds)
        return model.slow, -len(safety_names(model)), nodes < 3, abs(nodes - 3), -bounds

    chosen: list[tuple[FoundModel, Growth]] = []
    for found, growth in sorted(growths, key=rank):
        names = set(safety_names(found.model))
        expected = [x.model.expect for x, other in growths if is_alike(growth, other)]
        known = {x.property for x in expected if isinstance(x, ExpectViolated)} & names
        covered = {
            y for x, other in chosen if is_alike(growth, other) for y in safety_names(x.model)
        }
        if isinstance(found.model.expect, NoFailure) and names - known - covered:
            rest = replace(found.model, properties=sorted(names - known)) if known else found.model
            chosen.append((replace(found, model=rest), growth))
    return [x for x, _ in chosen]


def spread_over_processes(
    jobs: int, campaign: Campaign, shards: Sequence[Shard]
) -> Generator[ShardResult, None, None]:
    """Search the first shard here, since it often ends the search, and the others in ``jobs``
    processes; 0 means one for each processor. A worker, as of ``ci``, starts no further ones."""
    yield from map(campaign.search_shard, shards[:1])
    tasks = [partial(campaign.search_shard, x) for x in shards[1:]]
    yield from run_in_parallel(tasks, 1 if is_one_of_several_jobs() else jobs)
