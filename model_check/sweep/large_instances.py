"""Choose the instances that a sweep samples: each is a few sizes larger than the written models.

A larger instance has nearly all behaviours of a smaller one, and each instance costs a compilation.
So a few instances grow in all dimensions at once. They differ mostly in the number of nodes, which
changes the quorums, and in the network.
"""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import count
from typing import NamedTuple, get_args, get_origin

from ...spec.lang.model import Model, constants_of, is_class
from ...spec.lang.values import Sort, TotalOrder
from ..checking.compare import base_protocol_of
from ..discovery.discover import FoundModel
from ..discovery.model_overrides import Overrides, apply_overrides
from ..frontend.read import read
from .grid import (
    GridPoint,
    InstanceGrid,
    ParameterRange,
    build_grid,
    explain_invalid_instance,
    strip_to_safety_model,
)

__all__ = ["EnlargedInstance", "generate_large_instances", "grow_gradually"]


class EnlargedInstance(NamedTuple):
    """The model ``origin``, changed by ``overrides``. If it is ``varied``, its sets of nodes were
    drawn at random, and may be such that the protocol is not meant to work with them."""

    origin: FoundModel
    overrides: Overrides
    model: Model
    varied: bool = False
    exhaustive: bool = False  # whether it is small enough to try a complete search first
    turns: int = 2  # of swarm search, in the check of a variant


class SizeIncrease(NamedTuple):
    """The number of nodes, what is added to ordered sorts, and what to the other dimensions."""

    nodes: int
    ordered: int
    others: int
    network: int


FIRST_GROWTHS = (
    SizeIncrease(3, 1, 0, 0),
    SizeIncrease(5, 1, 0, 0),
    SizeIncrease(3, 2, 1, 1),
    SizeIncrease(5, 1, 0, 1),
    SizeIncrease(4, 2, 0, 0),
    SizeIncrease(3, 1, 0, 2),
    SizeIncrease(2, 2, 1, 1),
)

MOST_REJECTED = 200
"""The sequence ends after this many instances in a row that are invalid or repeated."""


def generate_large_instances(
    models: Sequence[FoundModel], grid: InstanceGrid, given: Sequence[ParameterRange], seed: int
) -> Iterator[EnlargedInstance]:
    """Yield different valid instances within the ranges of a grid, the most promising first."""
    seen: list[Model] = []
    rejected = 0
    for instance in _candidate_instances(models, grid, given, random.Random(seed)):
        if instance.model in seen or explain_invalid_instance(instance.model):
            rejected += 1
            if rejected == MOST_REJECTED:
                return
        else:
            rejected = 0
            seen.append(instance.model)
            yield instance


def grow_gradually(models: Sequence[FoundModel]) -> Iterator[EnlargedInstance]:
    """Yield instances that exceed the models by one, two and three: in each size or bound alone,
    and then in all. They keep the network and the restarts of the last model."""
    origin = models[-1]
    grid = build_grid([origin.model], (), ())
    grid = replace(grid, axes=tuple(a for a in grid.axes if a.kind != "restarts"))
    largest = [max(a.value_in_model(f.model) for f in models) for a in grid.axes]
    for by in (1, 2, 3):
        for grown in dict.fromkeys([*((a,) for a in grid.axes), grid.axes]):
            pairs = zip(grid.axes, largest, strict=True)
            point = GridPoint(tuple(x + by if a in grown else a.low for a, x in pairs), "")
            model = grid.build_model_at_point(point)
            if grown and not explain_invalid_instance(model):
                yield EnlargedInstance(origin, grid.model_overrides_at(point), model, False, True)


def _candidate_instances(
    models: Sequence[FoundModel],
    grid: InstanceGrid,
    given: Sequence[ParameterRange],
    chance: random.Random,
) -> Iterator[EnlargedInstance]:
    families = _group_models_differing_only_in_size(models, grid)
    from ..native.search.coverage_projection import find_node_sort  # noqa: PLC0415  # loads the lowering

    node_sort = find_node_sort(read(grid.model.protocol, grid.model))
    nodes = "" if node_sort is None else node_sort.name
    is_variant = base_protocol_of(grid.model.protocol) is not None
    for number in count() if families else ():
        if number < len(FIRST_GROWTHS):
            growth = FIRST_GROWTHS[number]
        else:
            most = 2 + number // 16
            extra = chance.randint(0, most), chance.randint(0, most - 1)
            growth = SizeIncrease(chance.randint(2, 3 + most), *extra, chance.randrange(6))
        larger = _enlarge_instance(
            families[0], grid, SizeIncrease((3, 4, 5)[number % 3], 1, 1, 0), nodes
        )
        varied = (
            list(_randomise_node_set_constants(larger, nodes, given, chance)) if is_variant else []
        )
        if varied:  # a node that the written constants do not name would take no part
            growth = growth._replace(nodes=min(growth.nodes, 3))
        if not varied or number % 2 == 0:
            yield _enlarge_instance(
                families[number // (1 + len(varied)) % len(families)], grid, growth, nodes
            )
        yield from varied


def _group_models_differing_only_in_size(
    models: Sequence[FoundModel], grid: InstanceGrid
) -> list[list[FoundModel]]:
    """Group the models that differ only along the axes. The family with the largest comes first."""
    axes = {axis.name for axis in grid.axes if axis.kind == "const"}
    keys: list[object] = []
    families: list[list[FoundModel]] = []
    for found in sorted(models, key=lambda f: -sum(a.value_in_model(f.model) for a in grid.axes)):
        model = strip_to_safety_model(found.model)
        constants = {name: x for name, x in model.constants.items() if name not in axes}
        key = constants, model.quorums, model.properties, model.deadlock, model.assume
        if not model.properties and not model.deadlock:
            continue
        if key not in keys:
            keys.append(key)
            families.append([])
        families[keys.index(key)].append(found)
    return families


def _enlarge_instance(
    family: Sequence[FoundModel], grid: InstanceGrid, growth: SizeIncrease, nodes: str
) -> EnlargedInstance:
    origin = family[0]
    ordered = {sort.__name__ for sort in origin.model.sizes if issubclass(sort, TotalOrder)}
    values = []
    for axis in grid.axes:
        written = [axis.value_in_model(found.model) for found in family]
        if axis.kind == "restarts":
            value = max(1, *written) + growth.others
        elif axis.name == nodes:
            value = max(growth.nodes, min(written))
        elif axis.name in ordered:
            value = max(*written, 3) + growth.ordered
        else:
            value = max(*written, 2) + growth.others
        values.append(axis.clamp(value))
    point = GridPoint(tuple(values), grid.networks[growth.network % len(grid.networks)])
    grid = replace(grid, model=strip_to_safety_model(origin.model))
    return EnlargedInstance(
        origin, grid.model_overrides_at(point), grid.build_model_at_point(point)
    )


def _randomise_node_set_constants(
    instance: EnlargedInstance, nodes: str, given: Sequence[ParameterRange], chance: random.Random
) -> Iterator[EnlargedInstance]:
    """Yield the instance with other sets of nodes, if its constants have a table of such sets.

    Such a table, like that of the configurations which a cluster can move to, has the type
    ``frozenset[tuple[Key, Node]]``. It gets more rows, each of them close to an earlier one. Empty
    rows and empty constants keep their meaning, so they stay empty.
    """
    model, written = instance.model, instance.origin.model
    sizes = {sort.__name__: size for sort, size in model.sizes.items()}
    everyone = range(1, sizes.get(nodes, 0) + 1)
    pool = [set(everyone[: chance.choice((len(everyone), len(everyone), 3))])]
    constants, has_table = [], False
    for name, const in constants_of(model.protocol).items():
        if get_origin(const.annotation()) is not frozenset or not model.constants.get(name):
            continue
        (element,) = get_args(const.annotation())
        *keys, last = get_args(element) or (element,)
        if getattr(last, "__name__", None) != nodes or len(keys) > 1:
            continue
        if not keys:
            constants.append(f"{name}={','.join(map(str, sorted(pool[0])))}")
        elif is_class(key := keys[0], Sort) and key is not last and not issubclass(key, TotalOrder):
            has_table, old_keys = True, written.sizes[key]
            if all(axis.name != key.__name__ for axis in given):
                sizes[key.__name__] = old_keys + 3
            used = {k for k, _ in model.constants[name]}
            rows = [k for k in range(1, sizes[key.__name__] + 1) if k in used or k > old_keys]
            pairs = [
                f"{k}:{x}" for k in rows for x in _draw_similar_node_set(pool, everyone, chance)
            ]
            constants.append(f"{name}={','.join(pairs)}")
    if has_table:
        overrides = replace(
            instance.overrides,
            sizes=[f"{name}={size}" for name, size in sizes.items()],
            constants=[*instance.overrides.constants, *constants],
        )
        varied = apply_overrides(strip_to_safety_model(written), overrides)
        yield EnlargedInstance(
            instance.origin, overrides, replace(varied, name=overrides.describe()), True
        )


def _draw_similar_node_set(
    pool: list[set[int]], everyone: range, chance: random.Random
) -> list[int]:
    """Add to the pool a new set that differs from one of its sets in few nodes, and return it.

    Every other set is near the first, and the rest continue from the last, so that the pool has
    both alternatives and chains.
    """
    drawn = near = pool[0] if len(pool) % 2 else pool[-1]
    for _ in range(20):
        changes = 1 if len(pool) < 4 else chance.choice((1, 2, 2, 4))
        candidate = near ^ set(chance.sample(everyone, min(changes, len(everyone))))
        if candidate and candidate not in pool:
            drawn = candidate
            break
    pool.append(drawn)
    return sorted(drawn)
