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

__all__ = ["isomorphic"]

Element = tuple[s.Sort, int]
Names = Mapping[Element, int]


def isomorphic(
    codec: Codec, free: Sequence[s.ElementSort], sort: s.Sort, a: Value, b: Value
) -> bool:
    """Return whether a permutation of the elements of the ``free`` sorts maps ``a`` to ``b``."""
    elements: list[Element] = [(of, x) for of in free for x in range(codec.size(of))]
    all_named = {x: i for i, x in enumerate(elements)}

    def look(value: Value, names: Names) -> Hashable:
        return _blurred(codec, sort, value, names)

    def looks(value: Value, names: Names) -> dict[Element, Hashable]:
        left = (x for x in elements if x not in names)
        return {x: (x[0], look(value, {**names, x: len(names)})) for x in left}

    def twins(x: Element, y: Element) -> bool:
        return look(b, all_named) == look(b, {**all_named, x: all_named[y], y: all_named[x]})

    def matched(here: Names, there: Names) -> bool:
        mine, theirs = looks(a, here), looks(b, there)
        counts = Counter(mine.values())
        if not mine or counts != Counter(theirs.values()):
            return not mine
        x = min(mine, key=lambda x: counts[mine[x]])
        failed: list[Element] = []
        for y, seen in theirs.items():
            if seen == mine[x] and not any(twins(y, z) for z in failed):
                if matched({**here, x: len(here)}, {**there, y: len(there)}):
                    return True
                failed.append(y)
        return False

    return look(a, {}) == look(b, {}) and matched({}, {})


def _blurred(codec: Codec, sort: s.Sort, value: Value, names: Names) -> Hashable:
    def of(sort: s.Sort, v: Value) -> Hashable:
        match sort:
            case s.ElementSort() if not sort.ordered:
                return names.get((sort, v), -1)
            case s.SubsetSort():
                return _bag(of(sort.of, x) for x in codec.members(sort)[v])
            case s.RecordSort() | s.UnionSort():
                return v[0], *map(of, (x for _, x in codec.records[v[0]].fields), v[1:])
            case s.OptionSort():
                return None if v is None else of(sort.of, v)
            case s.TupleSort():
                return tuple(map(of, sort.items, v))
            case s.SeqSort():
                return tuple(of(sort.of, x) for x in v)
            case s.SetSort():
                return _bag(of(sort.of, x) for x in v)
            case s.BagSort():
                return _bag((of(sort.of, x), copies) for x, copies in v)
            case s.MapSort():
                entries = zip(codec.values(sort.key), v, strict=True)
                return _bag((of(sort.key, k), of(sort.value, x)) for k, x in entries)
            case _:
                return (v,)

    return of(sort, value)


def _bag(parts: Iterable[Hashable]) -> Hashable:
    return frozenset(Counter(parts).items())
