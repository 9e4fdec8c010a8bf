"""Generate other values for the constants of a TLA+ module that its import has kept general.

Each configuration keeps the types of the configured one: an element or a subset of a sort stays
one, and different sorts stay disjoint. The caller discards those that an ASSUME excludes.
"""

from __future__ import annotations

import random
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import combinations, count, islice

from ...tla.evaluate.order_dependence import model_values_in
from ...tla.evaluate.values import ModelValue, Value, sort_values
from .types import Sort

__all__ = ["ConfigurationGenerator", "Constants"]

LARGEST_SORT = 7
"""No sort grows beyond this size, unless the configured one is about as large."""
RANDOM_CONFIGURATIONS = 200

Constants = dict[str, Value]


class ConfigurationGenerator:
    """Varies the ``general`` ones of the ``configured`` constants.

    ``sorts`` are those of the import. The module is likely to behave differently on either side of
    each of the ``numbers``.

    >>> made = ConfigurationGenerator({"N": 2, "Fixed": 1}, {"N"}, [], [6], random.Random(0))
    >>> [x["N"] for x in made.vary_one_constant()]
    [3, 1, 7, 6, 5, 4, 0, -1]
    """

    def __init__(
        self,
        configured: Mapping[str, Value],
        general: Collection[str],
        sorts: Collection[Sort],
        numbers: Sequence[int],
        chance: random.Random,
    ) -> None:
        self._configured, self._numbers, self._random = configured, numbers, chance
        self._sorts = {frozenset(sort.members): sort for sort in sorts}
        # A constant is assigned after the sort of which its value is a part.
        self._names = sorted(
            (name for name in configured if name in general),
            key=lambda name: not self._is_whole_sort(name),
        )
        self._pinned = {
            x for name in configured.keys() - general for x in model_values_in(configured[name])
        }

    def vary_one_constant(self) -> Iterator[Constants]:
        """Yield configurations that change one constant, and whatever else its type requires. The
        nearest values of all constants come first."""
        options = {name: self._alternative_values(name, self._configured) for name in self._names}
        for i in range(max(map(len, options.values()), default=0)):
            for name, values in options.items():
                yield from (
                    self._assign_remaining_constants({name: value}, 0)
                    for value in values[i : i + 1]
                )

    def make_equal_sorts_differ(self) -> Iterator[Constants]:
        """Yield configurations that shrink one of several constants that are the same sort. All
        other changes keep those equal."""
        for name in self._names:
            value = self._configured[name]
            if self._is_whole_sort(name) and list(self._configured.values()).count(value) > 1:
                yield {**self._configured, name: frozenset(sort_values(value)[1:])}

    def vary_several_constants_randomly(self) -> Iterator[Constants]:
        """Yield configurations that change several constants at once, as an ASSUME may require."""
        for _ in range(RANDOM_CONFIGURATIONS if self._names[1:] else 0):
            yield self._assign_remaining_constants({}, 0.7)

    def _assign_remaining_constants(self, chosen: Constants, probability: float) -> Constants:
        """Assign the other constants. Each changes with a ``probability``, or if its type needs
        it."""
        values = {**self._configured, **chosen}
        for name in (name for name in self._names if name not in chosen):
            is_drawn = self._random.random() < probability
            if is_drawn or not self._stays_within_its_sort(name, values):
                if options := self._alternative_values(name, values):
                    values[name] = self._random.choice(options) if is_drawn else options[0]
            elif self._is_majority_family(name):
                values[name] = _minimal_majority_subsets(
                    self._sort_members_in_configuration(name, values)
                )
            elif (first := self._first_constant_naming_same_sort(name)) != name:
                values[name] = values[first]
        return values

    # ------------------------------------------------------------------------------- types
    def _sort_members_of_constant(self, name: str) -> frozenset[Value]:
        """Return the sort of the model values in a constant; empty unless they have one."""
        parts = set(model_values_in(self._configured[name]))
        return next((x for x in self._sorts if parts and parts <= x), frozenset())

    def _is_whole_sort(self, name: str) -> bool:
        return bool(sort := self._sort_members_of_constant(name)) and self._configured[name] == sort

    def _first_constant_naming_same_sort(self, name: str) -> str:
        """Of several constants that are the same sort, the first one defines it."""
        same = (x for x, value in self._configured.items() if value == self._configured[name])
        return next(same) if self._is_whole_sort(name) else name

    def _sort_members_in_configuration(self, name: str, values: Mapping[str, Value]) -> list[Value]:
        sort = self._sort_members_of_constant(name)
        return sort_values(
            next((values[x] for x, value in self._configured.items() if value == sort), sort)
        )

    def _stays_within_its_sort(self, name: str, values: Mapping[str, Value]) -> bool:
        if not self._sort_members_of_constant(name) or self._is_whole_sort(name):
            return True
        return set(model_values_in(values[name])) <= set(
            self._sort_members_in_configuration(name, values)
        )

    def _is_majority_family(self, name: str) -> bool:
        sort = sort_values(self._sort_members_of_constant(name))
        return bool(sort) and self._configured[name] == _minimal_majority_subsets(sort)

    # ------------------------------------------------------------------------------ values
    def _alternative_values(self, name: str, values: Mapping[str, Value]) -> list[Value]:
        """List other values of a constant, given the sorts in ``values``; the nearest first."""
        value, sort = self._configured[name], self._sort_members_in_configuration(name, values)
        found: list[Value] = []
        if isinstance(value, bool):
            found = [not value]
        elif isinstance(value, int):
            found = self._nearby_integers(value)
        elif isinstance(value, ModelValue):
            found = sort[::-1]
        elif not isinstance(value, frozenset) or not value:
            pass
        elif all(type(x) is int for x in value):
            low, high = min(value), max(value)
            found = [value | {high + 1}, frozenset({low}), value - {low}, value | {low - 1}]
            found += [value | {x} for x in self._nearby_integers(high)] + [frozenset()]
        elif self._is_whole_sort(name):
            found = (
                self._resized_sorts(sort)
                if self._first_constant_naming_same_sort(name) == name
                else []
            )
        elif sort and all(isinstance(x, ModelValue) for x in value):
            kept = value & frozenset(sort)
            found = [kept | {x} for x in sort if x not in kept][:1]
            found += map(frozenset, (sort[-1:], sort[:1], sort, ()))
        elif sort and value in self._sorts:
            found = self._alternative_subset_families(
                sort, intersecting=all(q & r for q in value for r in value)
            )
        return [x for x in dict.fromkeys(found) if x != value]

    def _nearby_integers(self, value: int) -> list[int]:
        around = [x + step for x in self._numbers for step in (1, 0, -1)]
        return [value + 1, value - 1, *around, value + 2, 1, 0, -1, *range(2, LARGEST_SORT + 1)]

    def _resized_sorts(self, members: list[Value]) -> list[frozenset[Value]]:
        """List larger and smaller sorts. Each keeps the elements that a fixed constant has."""
        used = {x.name for value in self._configured.values() for x in model_values_in(value)}
        prefix = "extra" if members[0].type is None else f"{members[0].type}_extra"
        prefix += "" if not self._is_not_first_declared_sort(members) else f"_{members[0].name}_"
        fresh = (ModelValue.get_or_create(x) for i in count(1) if (x := f"{prefix}{i}") not in used)
        size, pinned = len(members), self._pinned.intersection(members)
        largest = max(LARGEST_SORT, size + 1)
        pool = [*members, *islice(fresh, largest - size)]
        sizes = [size + 1, 1, *self._nearby_integers(size)]
        return [frozenset(pool[:n]) | pinned for n in sizes if 0 < n <= largest]

    def _is_not_first_declared_sort(self, members: list[Value]) -> bool:
        first = next(name for name in self._names if self._is_whole_sort(name))
        return members[0] not in self._configured[first]

    def _alternative_subset_families(
        self, sort: list[Value], *, intersecting: bool
    ) -> list[frozenset[Value]]:
        """List families of subsets. Quorums stay quorums, as the headline of the proof says."""
        whole, first = frozenset(sort), frozenset(sort[:1])
        found = [_minimal_majority_subsets(sort), frozenset({whole}), frozenset({first, whole})]
        found.append(frozenset(first | {x} for x in sort))
        if not intersecting:
            found += [frozenset(frozenset({x}) for x in sort), frozenset({frozenset(), first})]
        return found


def _minimal_majority_subsets(sort: Sequence[Value]) -> frozenset[Value]:
    return frozenset(map(frozenset, combinations(sort, len(sort) // 2 + 1)))
