"""Enumerate permutations in minimal-change order: each is a small change of the previous one."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from ...backends.symmetry import Permutation

__all__ = [
    "adjacent_swaps_through_all_permutations",
    "generators_and_tour_of_group",
    "swaps_through_all_block_permutations",
]


def adjacent_swaps_through_all_permutations(count: int) -> Iterator[int]:
    """Yield adjacent swaps, each named by its left position, that visit every order of ``count``
    items once (the Steinhaus-Johnson-Trotter algorithm).

    **Source** the plain changes of English bell-ringers; D. E. Knuth, TAOCP 4A, 7.2.1.2.

    >>> list(adjacent_swaps_through_all_permutations(3))
    [1, 0, 1, 0, 1]
    """
    if count < 2:
        return
    down = True
    for inner in [*adjacent_swaps_through_all_permutations(count - 1), None]:
        places = range(count - 2, -1, -1) if down else range(count - 1)
        yield from places
        if inner is not None:
            yield inner + 1 if down else inner
        down = not down


def swaps_through_all_block_permutations(groups: Sequence[tuple[int, int]]) -> Iterator[int]:
    """Yield adjacent swaps that visit every combination of the orders of several groups. A group is
    given by its first position and its size."""
    if not groups:
        return
    (first, count), *rest = groups
    inner = list(swaps_through_all_block_permutations(rest))
    for change in adjacent_swaps_through_all_permutations(count):
        yield from inner
        yield first + change
    yield from inner


def generators_and_tour_of_group(
    members: Sequence[Permutation],
) -> tuple[list[Permutation], list[int]]:
    """Return generators of a permutation group, and a sequence of them that visits every member."""
    names = list(members[0])
    elements = [tuple(tuple(p[x]) for x in names) for p in members]

    def compose(p: Any, q: Any) -> Any:
        return tuple(tuple(b[i] for i in a) for a, b in zip(p, q, strict=True))

    generators: list[Any] = []
    reached = {elements[0]}
    for e in elements:
        if e not in reached:
            generators.append(e)
            reached = _generated_subgroup(elements[0], generators, compose)
    steps: list[int] = []
    here, left = elements[0], set(elements[1:])
    while left:
        way = _shortest_generator_path(here, generators, left, compose)
        for k in way:
            here = compose(here, generators[k])
            left.discard(here)
        steps += way
    return [dict(zip(names, g, strict=True)) for g in generators], steps


def _generated_subgroup(identity: Any, generators: list[Any], then: Any) -> set[Any]:
    found, work = {identity}, [identity]
    while work:
        p = work.pop()
        for g in generators:
            q = then(p, g)
            if q not in found:
                found.add(q)
                work.append(q)
    return found


def _shortest_generator_path(
    start: Any, generators: list[Any], wanted: set[Any], then: Any
) -> list[int]:
    """Return a shortest sequence of generators that leads to one of the wanted members."""
    ways: dict[Any, list[int]] = {start: []}
    work = [start]
    for p in work:  # grows while it is read
        for k, g in enumerate(generators):
            q = then(p, g)
            if q in wanted:
                return [*ways[p], k]
            if q not in ways:
                ways[q] = [*ways[p], k]
                work.append(q)
    return []
