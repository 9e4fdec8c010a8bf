"""Look for a near miss that needs an exact order of messages, and sample on from it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice

from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.model import Model
from ...answers.verdict import Violated, violations_of
from ...checking.check import check, raise_if_interrupted
from ...rounds.campaign import Campaign, Shard
from ...rounds.intermediate import add_intermediate_properties
from ...rounds.scripts import PlainStep
from ...support.resources import Resources

__all__ = ["follow_near_misses"]

MOST_SEARCHES, WORK = 2, 400_000
"""How many instances get a search, and the work of each. It need not end, since the reduced search
tries runs with few old messages first."""
ONWARD_WORK = 200_000
"""Of the sampling from a near miss."""


def follow_near_misses(campaign: Campaign, origins: Sequence[int], share: float) -> None:
    """Search instances with one higher bound for the intermediate properties. If one breaks, sample
    on from there, and set ``failing`` or else ``near_miss`` of the campaign."""
    for origin, model in islice(_list_instances(campaign, origins), MOST_SEARCHES):
        if (steps := _find_near_miss(model, WORK * share)) is None:
            continue
        onward = Campaign([model], is_translated=True, first_steps=steps, watches=True)
        nodes = onward.growths[0].count_nodes(model)
        shard = Shard(0, nodes, 0, ONWARD_WORK, campaign.sampling.seed, tries_takeovers=True)
        onward.take_result(shard, onward.search_shard(shard))
        campaign.failing = onward.failing and onward.failing._replace(origin=origin)
        campaign.near_miss = onward.near_miss and onward.near_miss._replace(origin=origin)
        return


def _list_instances(campaign: Campaign, origins: Sequence[int]) -> Iterator[tuple[int, Model]]:
    for origin in origins:
        growth, program = campaign.growths[origin], campaign.program_of(origin)
        if not isinstance(program, str) and program.watched:
            larger = growth.next_larger(growth.model)
            yield from ((origin, x) for x in larger if x.sizes == growth.model.sizes)


def _find_near_miss(model: Model, work: float) -> list[PlainStep] | None:
    if (extended := add_intermediate_properties(model)) is None:
        return None
    try:
        verdict = check(extended, resources=Resources(threads=1), most_work=work)
    except (SpecError, Unsupported):  # the properties were written for the base
        return None
    if not isinstance(raise_if_interrupted(verdict), Violated):
        return None
    behaviour = violations_of(verdict)[0].counterexample.behaviour
    assert behaviour is not None
    return [PlainStep(x.action, (*x.arguments.values(),)) for x in behaviour.steps]
