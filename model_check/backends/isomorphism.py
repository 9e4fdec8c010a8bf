"""Test whether two states are in the same orbit, without enumerating all permutations.

This is an individualisation-refinement search, as in graph isomorphism. Elements are named one by
one. A state is *anonymised* by making the unnamed elements indistinguishable; states of one orbit
are then equal under corresponding names. Constants and quorums are anonymised with the state, so
only permutations that the model allows are found.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Mapping, Sequence

from ..ir import sorts as s
from .codec import Codec, Value

__all__ = ["are_isomorphic"]

Element = tuple[s.Sort, int]
Names = Mapping[Element, int]


def are_isomorphic(
    codec: Codec, free: Sequence[s.ElementSort], sort: s.Sort, a: Value, b: Value
) -> bool:
    """Return whether a permutation of the elements of the ``free`` sorts maps ``a`` to ``b``."""
    elements: list[Element] = [(of, x) for of in free for x in range(codec.sort_size(of))]
    all_named = {x: i for i, x in enumerate(elements)}

    def anonymise(value: Value, names: Names) -> Hashable:
        return _anonymise_sort_elements(codec, sort, value, names)

    def element_signatures(value: Value, names: Names) -> dict[Element, Hashable]:
        left = (x for x in elements if x not in names)
        return {x: (x[0], anonymise(value, {**names, x: len(names)})) for x in left}

    def are_interchangeable(x: Element, y: Element) -> bool:
        return anonymise(b, all_named) == anonymise(
            b, {**all_named, x: all_named[y], y: all_named[x]}
        )

    def extend_matching(here: Names, there: Names) -> bool:
        mine, theirs = element_signatures(a, here), element_signatures(b, there)
        counts = Counter(mine.values())
        if not mine or counts != Counter(theirs.values()):
            return not mine
        x = min(mine, key=lambda x: counts[mine[x]])
        failed: list[Element] = []
        for y, seen in theirs.items():
            if seen == mine[x] and not any(are_interchangeable(y, z) for z in failed):
                if extend_matching({**here, x: len(here)}, {**there, y: len(there)}):
                    return True
                failed.append(y)
        return False

    return anonymise(a, {}) == anonymise(b, {}) and extend_matching({}, {})


def _anonymise_sort_elements(codec: Codec, sort: s.Sort, value: Value, names: Names) -> Hashable:
    def anonymise_value(sort: s.Sort, v: Value) -> Hashable:
        match sort:
            case s.ElementSort() if not sort.ordered:
                return names.get((sort, v), -1)
            case s.SubsetSort():
                return _multiset(
                    anonymise_value(sort.of, x)
                    for x in codec.member_indices_of_all_subsets(sort)[v]
                )
            case s.RecordSort() | s.UnionSort():
                return v[0], *map(
                    anonymise_value, (x for _, x in codec.records[v[0]].fields), v[1:]
                )
            case s.OptionSort():
                return None if v is None else anonymise_value(sort.of, v)
            case s.TupleSort():
                return tuple(map(anonymise_value, sort.items, v))
            case s.SeqSort():
                return tuple(anonymise_value(sort.of, x) for x in v)
            case s.SetSort():
                return _multiset(anonymise_value(sort.of, x) for x in v)
            case s.BagSort():
                return _multiset((anonymise_value(sort.of, x), copies) for x, copies in v)
            case s.MapSort():
                entries = zip(codec.all_values(sort.key), v, strict=True)
                return _multiset(
                    (anonymise_value(sort.key, k), anonymise_value(sort.value, x))
                    for k, x in entries
                )
            case _:
                return (v,)

    return anonymise_value(sort, value)


def _multiset(parts: Iterable[Hashable]) -> Hashable:
    return frozenset(Counter(parts).items())
