"""Symmetry reduction for SYMMETRY: permutations of model values, and orbits of states."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterable, Iterator, Sequence

from ..errors import EvaluationError
from .sets import LazySet
from .values import (
    Function,
    LazyFunction,
    ModelValue,
    Value,
    contains,
    make_canonical_function,
    show,
    sort_values,
)

__all__ = ["Exchange", "OrbitCanonicaliser", "as_permutations", "generate_group", "make_permuter"]

Exchange = dict[ModelValue, ModelValue]


def as_permutations(values: Iterable[Value]) -> list[Exchange]:
    """Return what each element of a SYMMETRY moves.

    **Errors** EvaluationError if one is not a permutation, or moves more than model values.
    """
    found: list[Exchange] = []
    for f in sort_values(values):
        moved = {k: v for k, v in f.items() if k != v} if isinstance(f, Function) else {}
        is_function = isinstance(f, Function) or f == ()
        is_permutation = is_function and moved.keys() == set(moved.values())
        if not (is_permutation and all(type(x) is ModelValue for x in moved)):
            what = f"SYMMETRY has {show(f)}, which is no permutation of model values"
            raise EvaluationError(what, "write `Permutations(S)` for a set S of model values")
        found.append(moved)
    return found


def generate_group(generators: Iterable[Exchange]) -> list[Exchange]:
    """Return the permutation group that the generators generate, without the identity."""
    known: set[frozenset[tuple[ModelValue, ModelValue]]] = {frozenset()}
    found: list[Exchange] = [{}]
    steps: list[Exchange] = []
    for generator in generators:
        if frozenset(generator.items()) in known:
            continue
        steps.append(generator)
        for here in found:  # grows while it is read
            for step in steps:
                moved = {x: step.get(here.get(x, x), here.get(x, x)) for x in {*here, *step}}
                made = {x: y for x, y in moved.items() if x is not y}
                if (key := frozenset(made.items())) not in known:
                    known.add(key)
                    found.append(made)
    return found[1:]


def make_permuter(exchange: Exchange) -> Callable[[Value], Value]:
    """Return a memoised function that applies a permutation to a value."""
    known: dict[Value, Value] = {}

    def permute(value: Value) -> Value:
        kind = value.__class__
        if kind is int or kind is str or kind is bool:
            return value
        if kind is ModelValue:
            return exchange.get(value, value)
        if contains(known, value):
            return known[value]
        found = permute_compound(value)
        known.setdefault(value, found)
        return found

    def permute_compound(value: Value) -> Value:
        if isinstance(value, tuple):
            return tuple([permute(x) for x in value])
        if isinstance(value, LazyFunction | LazySet):
            return permute(value.force())
        if isinstance(value, Function):
            return make_canonical_function({permute(k): permute(v) for k, v in value.items()})
        return frozenset([permute(x) for x in value])

    return permute


class OrbitCanonicaliser:
    """Finds a representative of the states that differ only by permuting some sets.

    In each state every element gets a signature, which describes where it occurs but not which
    element it is. Elements are sorted by signature, so only those with equal signatures must still
    be permuted.
    """

    def __init__(self, sets: Sequence[Sequence[ModelValue]]) -> None:
        self.sets = [sorted(s, key=lambda m: m.number) for s in sets]
        self.number = {m: i for i, s in enumerate(self.sets) for m in s}
        self.known: dict[Value, tuple[int, dict[ModelValue, int]]] = {}
        self.permuters: dict[tuple[ModelValue, ...], Callable[[Value], Value]] = {}

    @classmethod
    def from_group(cls, exchanges: Sequence[Exchange]) -> OrbitCanonicaliser | None:
        """Return None unless the group consists of all permutations within some disjoint sets."""
        sets: list[set[ModelValue]] = []
        for exchange in exchanges:
            for a, b in exchange.items():
                met = [s for s in sets if a in s or b in s]
                sets = [s for s in sets if s not in met] + [{a, b}.union(*met)]
        whole = math.prod(math.factorial(len(s)) for s in sets) == len(exchanges) + 1
        return cls([list(s) for s in sets]) if whole else None

    def representative(self, state: Value) -> Value:
        """Return a state of the same orbit, usually the same one for the whole orbit."""
        mark = self.hash_with_element_signatures(state)[1].get
        order = [m for s in self.sets for m in sorted(s, key=lambda m: mark(m, 0))]
        return self.permute(tuple(order), state)

    def possible_representatives(self, state: Value) -> Iterator[Value]:
        """Yield every state that :meth:`representative` may return for this orbit."""
        marks = self.hash_with_element_signatures(state)[1]

        def signature(m: ModelValue) -> int:
            return marks.get(m, 0)

        ways = []
        for elements in self.sets:
            for found, tie in itertools.groupby(sorted(elements, key=signature), key=signature):
                same = tuple(tie)
                # Elements that do not occur in the state need not be permuted.
                ways.append([*itertools.permutations(same)] if found else [same])
        for chosen in itertools.product(*ways):
            yield self.permute(sum(chosen, ()), state)

    def permute(self, order: tuple[ModelValue, ...], state: Value) -> Value:
        permute = self.permuters.get(order)
        if permute is None:
            to = dict(zip(order, itertools.chain(*self.sets), strict=True))
            permute = make_permuter({a: b for a, b in to.items() if a is not b})
            self.permuters[order] = permute
        return permute(state)

    def hash_with_element_signatures(self, value: Value) -> tuple[int, dict[ModelValue, int]]:
        """Return a hash of a value that ignores which element is which, and each element's
        signature."""
        kind = value.__class__
        if kind is int or kind is str or kind is bool:
            return hash((0, value)), {}
        if kind is ModelValue:
            at = self.number.get(value)
            return (hash(value), {}) if at is None else (at + 1, {value: 1})
        found = self.known.get(value)
        if found is None:
            found = self.known[value] = self.hash_compound_with_signatures(value)
        return found

    def hash_compound_with_signatures(self, value: Value) -> tuple[int, dict[ModelValue, int]]:
        if isinstance(value, LazyFunction | LazySet):
            return self.hash_with_element_signatures(value.force())
        if isinstance(value, tuple):
            parts = [(i, *self.hash_with_element_signatures(x)) for i, x in enumerate(value)]
        elif isinstance(value, Function):
            parts = [(2, *self.hash_with_element_signatures((k, v))) for k, v in value.items()]
        else:
            parts = [(3, *self.hash_with_element_signatures(x)) for x in value]
        shape, marks = len(parts), dict[ModelValue, int]()
        for place, looks, inner in parts:  # sums: a set has no order
            shape += hash((place, looks))
            for element, mark in inner.items():
                marks[element] = marks.get(element, 0) + hash((place, looks, mark))
        return hash((value.__class__.__name__, shape)), marks
