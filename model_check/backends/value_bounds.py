"""Check a state against the model's bounds on sequence lengths and ints.

The bounds are not guards: a step that exceeds them is an error, which plain Python then explains.
This module only detects it, fast enough to be called on every step.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import cached_property

from ...spec.lang.model import Model
from ..ir import nodes as n
from ..ir.sorts import (
    BagSort,
    IntSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    TupleSort,
    UnionSort,
)
from .codec import State, Value
from .state_layout import StateLayout

__all__ = ["BoundsChecker"]

Test = Callable[[Value], bool]


class BoundsChecker:
    """The bounds that ``model`` sets on the states of ``spec``; without a model, none."""

    def __init__(self, spec: n.Spec, cells: StateLayout, model: Model | None) -> None:
        self._lengths = None if model is None else model.lengths
        self._integers = None if model is None else model.integers
        self._tags = cells.codec.tags
        self._tests: list[tuple[int, Test]] = []
        if self._lengths is None and self._integers is None:
            return
        for cell in cells.all_cells:
            f = spec.field(cell.field)
            test = self.bounds_predicate_for_sort(f.sort)
            if test is not None and f in spec.declared_fields:
                self._tests.append((cell.number, _memoise_predicate(test)))

    @cached_property
    def has_bounds(self) -> bool:
        """Whether any field is subject to a bound."""
        return bool(self._tests)

    def is_within_bounds(self, state: State) -> bool:
        return all(test(state[number]) for number, test in self._tests)

    def bounds_predicate_for_sort(self, sort: Sort) -> Test | None:
        """Return a predicate that a value of this sort is within bounds, or None if it always
        is."""
        match sort:
            case IntSort() if self._integers is not None:
                low, high = self._integers
                return lambda v: bool(low <= v <= high)
            case SeqSort():
                return self._sequence_predicate(self.bounds_predicate_for_sort(sort.of))
            case SetSort():
                return _elements_predicate(self.bounds_predicate_for_sort(sort.of))
            case BagSort():
                return _bag_predicate(self.bounds_predicate_for_sort(sort.of))
            case MapSort():
                return _elements_predicate(self.bounds_predicate_for_sort(sort.value))
            case OptionSort():
                return _option_predicate(self.bounds_predicate_for_sort(sort.of))
            case TupleSort():
                return _tuple_predicate([self.bounds_predicate_for_sort(s) for s in sort.items])
            case RecordSort():
                return _tuple_predicate(
                    [None, *(self.bounds_predicate_for_sort(s) for _, s in sort.fields)]
                )
            case UnionSort():
                return _union_predicate(
                    {self._tags[r]: self.bounds_predicate_for_sort(r) for r in sort.records}
                )
            case _:
                return None

    def _sequence_predicate(self, test: Test | None) -> Test | None:
        longest = self._lengths
        if longest is None:
            return _elements_predicate(test)
        return lambda v: len(v) <= longest and (test is None or all(map(test, v)))


def _elements_predicate(test: Test | None) -> Test | None:
    return None if test is None else lambda v: all(map(test, v))


def _bag_predicate(test: Test | None) -> Test | None:
    return None if test is None else lambda v: all(test(x) for x, _ in v)


def _option_predicate(test: Test | None) -> Test | None:
    return None if test is None else lambda v: v is None or test(v)


def _tuple_predicate(tests: list[Test | None]) -> Test | None:
    wanted = [(i, test) for i, test in enumerate(tests) if test is not None]
    if not wanted:
        return None
    return lambda v: all(test(v[i]) for i, test in wanted)


def _union_predicate(tests: dict[int, Test | None]) -> Test | None:
    wanted = {tag: test for tag, test in tests.items() if test is not None}
    if not wanted:
        return None
    return lambda v: v[0] not in wanted or wanted[v[0]](v)


def _memoise_predicate(test: Test) -> Test:
    """Memoise the values that pass a test, since most steps leave most cells unchanged."""
    good: set[Value] = set()

    def memoised(value: Value) -> bool:
        if value in good:
            return True
        if not test(value):
            return False
        if len(good) >= 1 << 16:
            good.clear()
        good.add(value)
        return True

    return memoised
