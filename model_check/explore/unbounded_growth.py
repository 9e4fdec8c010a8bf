"""Detect integers and sequences that grow without bound, and so keep a search from ending.

Boundedness is undecidable in general, so this is a heuristic: it reports the variables that reach
new maxima throughout a long random walk.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import fields, is_dataclass
from itertools import pairwise
from typing import Any

from ...spec.lang.errors import SpecError
from ...spec.lang.network import Network
from ...spec.lang.nodes.description import is_node_class
from ...spec.lang.values import Bag, Map, Set, Sort
from .random_walk import generate_walk
from .search import RuntimeErrorFound
from .system import System

__all__ = ["advise_on_bound", "describe_unbounded_growth"]

STEPS = 1_000
WALKS = 3
SEED = 0
PARTS = 5
"""A walk is cut into this many parts. A growing variable has a new maximum in each."""
LOOKS = 20
"""This many states of each part are examined."""
LEAST = 20
"""Smaller values are not reported, since a walk may be slow to reach an existing bound."""


def describe_unbounded_growth(system: System) -> tuple[str, ...]:
    """Return lines that say which variables keep growing and how to bound them; none if none do."""
    for number in range(WALKS):
        try:
            path = generate_walk(system, seed=SEED, number=number, steps=STEPS)
        except (RuntimeErrorFound, SpecError):
            continue
        if path is None:
            return ()
        if len(path.steps) == STEPS:  # else it got stuck
            states = path.states()[:: STEPS // (PARTS * LOOKS)]
            shown = [_split_nodes(system.show(state)) for state in states]
            return _format_growth_warning(*_find_growing_fields(shown), shown[-1])
    return ()


def _split_nodes(state: Mapping[str, Any]) -> Mapping[str, Any]:
    """Put each field of a cluster's nodes first, as a variable such as ``nodes[n].log``."""
    split: dict[str, Any] = {}
    for name, value in state.items():
        nodes = dict(value.items()) if isinstance(value, Map) else {}
        if nodes and is_node_class(type(first := next(iter(nodes.values())))):
            for x in fields(first):
                split[f"{name}[n].{x.name}"] = Map(
                    {k: getattr(v, x.name) for k, v in nodes.items()}
                )
    return {**split, **{k: x for k, x in state.items() if not any(f"{k}[" in y for y in split)}}


def _find_growing_fields(
    shown: Sequence[Mapping[str, Any]],
) -> tuple[dict[str, int], dict[str, int]]:
    """Return the maxima of the fields with growing integers, and of those with growing lengths."""
    ints: dict[str, int] = {}
    lengths: dict[str, int] = {}
    for field in shown[0]:
        for found, number in ((ints, True), (lengths, False)):
            sizes = [
                max(_integer_magnitudes_or_lengths(state[field], number), default=0)
                for state in shown
            ]
            if max(sizes) >= LEAST and _has_rising_maxima(sizes):
                found[field] = max(sizes)
                break
    return ints, lengths


def _format_growth_warning(
    ints: Mapping[str, int], lengths: Mapping[str, int], last: Mapping[str, Any]
) -> tuple[str, ...]:
    found = {**ints, **lengths}
    if not found:
        return ()
    name, *others = found
    and_so = f", and so do {' and '.join(f'`{x}`' for x in others)}" if others else ""
    reached = f"{found[name]:,}{'' if ints else ' entries'} after {STEPS:,} random steps"
    read = f"self.{name}[...]" if isinstance(last[name], Map) else f"self.{name}"
    if "[n]." in name:
        ids = type(next(iter(last[name].items()))[0]).__name__
        ways = advise_on_bound(f"self.{name}" if ints else f"len(self.{name})", ids)
    elif ints:
        ways = f"require({read} < 10), a @constraint, or integers=(0, 10) in the Model"
    else:
        ways = f"require(len({read}) < 4), a @constraint, or lengths=4 in the Model"
    return (
        f"`{name}` keeps growing ({reached}){and_so}: the search may never end",
        f"bound it with {ways}",
    )


def advise_on_bound(size: str, ids: str) -> str:
    """Return the words after "bound it with", for an expression about the node ``n``."""
    return (
        "a method of the cluster: `@constraint` above `def is_short(self) -> bool: return "
        f"all({size} <= 2 for n in {ids})`"
    )


def _has_rising_maxima(sizes: Sequence[int]) -> bool:
    each = len(sizes) // PARTS
    tops = [max(sizes[i * each : (i + 1) * each]) for i in range(PARTS)]
    return all(low < high for low, high in pairwise(tops))


def _integer_magnitudes_or_lengths(value: Any, number: bool) -> Iterator[int]:
    """Yield the absolute values of the integers in a value, or the lengths of its sequences."""
    match value:
        case bool() | None | Sort():
            return
        case int():
            if number:
                yield abs(value)
        case Map():
            for entry in value.items():
                yield from _integer_magnitudes_or_lengths(entry[1], number)
        case tuple():
            if not number:
                yield len(value)
            for inside in value:
                yield from _integer_magnitudes_or_lengths(inside, number)
        case Set() | Bag() | frozenset():
            for inside in value:
                yield from _integer_magnitudes_or_lengths(inside, number)
        case Network():
            return  # what is sent was in another field before
        case _ if is_dataclass(value):
            for part in fields(value):
                yield from _integer_magnitudes_or_lengths(getattr(value, part.name), number)
        case _:
            return  # a member of an enumeration
