"""Free states: one guarded state that stands for every well-typed state of a finite instance.

A value is one-hot encoded, with one literal for each value of its sort; a set has an unconstrained
literal for each possible element. Sequences are at most as long as the model's ``lengths``, ints
lie within ``integers``, and a bag holds at most two copies of an element.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Sequence
from dataclasses import field
from math import prod
from typing import assert_never

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import InternalError, Unsupported
from ....spec.lang.model import Model
from ...ir import nodes as n
from ...ir.sorts import (
    BagSort,
    BoolSort,
    ElementSort,
    EnumSort,
    IntSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
    UnionSort,
)
from ..codec import Codec, Value
from ..codec import State as StateValue
from .action_encoder import State
from .circuit import FALSE, TRUE, Circuit, Literal, at_most_one_clauses
from .guarded_values import Cases, Guarded

__all__ = ["MAX_BAG_COPIES", "UnconstrainedStateFactory", "ValueEnumerator", "decode_value"]

MAX_BAG_COPIES = 2
"""The maximum number of copies of an element in a bag of a free state."""

MAX_VALUES = 200_000
"""The maximum number of values of a sort that can be encoded."""

MOST_COUNTED_BITS = 1 << 20
"""The number of sets of sets would not fit into memory, so counting stops at this many bits."""


def _power(base: int, exponent: int) -> int:
    if (base.bit_length() - 1) * exponent > MOST_COUNTED_BITS:
        return 1 << MOST_COUNTED_BITS
    return int(base**exponent)


class ValueEnumerator:
    """Enumerates the values of each sort in one instance, within the model's limits.

    **Errors** Unsupported if the model lacks a limit that is needed, or there are too many values.
    """

    def __init__(self, codec: Codec, model: Model) -> None:
        self.codec = codec
        self._model = model
        self._known: dict[Sort, tuple[Value, ...]] = {}
        self.own_limits: set[str] = set()
        """The limits that had to be assumed because the model has none; a run may exceed them."""

    def all_values(self, sort: Sort) -> tuple[Value, ...]:
        """Return all values of a sort, in order: None and shorter sequences first."""
        found = self._known.get(sort)
        if found is None:
            size = self.count_values(sort)
            if size > MAX_VALUES:
                bits = size.bit_length()  # Python refuses to print thousands of digits
                count = f"{size:,}" if bits <= 64 else f"at least 2**{bits - 1:,}"
                raise Unsupported(
                    f"free states need {count} values of the sort {sort}; "
                    f"at most {MAX_VALUES:,} can be encoded: give smaller sizes"
                )
            found = self._known[sort] = tuple(self._enumerate_values(sort))
        return found

    def _enumerate_values(self, sort: Sort) -> Sequence[Value]:
        match sort:
            case BoolSort() | ElementSort() | SubsetSort() | EnumSort():
                return self.codec.all_values(sort)
            case IntSort():
                low, high = self.integer_range()
                return range(low, high + 1)
            case OptionSort():
                return (None, *self.all_values(sort.of))
            case RecordSort():
                tag = self.codec.tags[sort]
                parts = (self.all_values(s) for _, s in sort.fields)
                return [(tag, *x) for x in itertools.product(*parts)]
            case UnionSort():
                return [v for r in sort.records for v in self.all_values(r)]
            case TupleSort():
                return list(itertools.product(*map(self.all_values, sort.items)))
            case SeqSort():
                of = self.all_values(sort.of)
                lengths = range(self.max_sequence_length() + 1)
                return [x for k in lengths for x in itertools.product(of, repeat=k)]
            case SetSort():
                of = self.all_values(sort.of)
                sizes = range(len(of) + 1)
                return [frozenset(x) for k in sizes for x in itertools.combinations(of, k)]
            case BagSort():
                of = self.all_values(sort.of)
                copies = itertools.product(range(MAX_BAG_COPIES + 1), repeat=len(of))
                return [
                    frozenset((v, k) for v, k in zip(of, counts, strict=True) if k)
                    for counts in copies
                ]
            case MapSort():
                of = self.all_values(sort.value)
                return list(itertools.product(of, repeat=self.codec.sort_size(sort.key)))
            case _:
                assert_never(sort)

    def count_values(self, sort: Sort) -> int:
        """Return the number of values of a sort, or a lower bound if that is astronomical."""
        match sort:
            case BoolSort() | ElementSort() | SubsetSort() | EnumSort():
                return self.codec.sort_size(sort)
            case IntSort():
                low, high = self.integer_range()
                return high - low + 1
            case OptionSort():
                return 1 + self.count_values(sort.of)
            case RecordSort():
                return prod(self.count_values(s) for _, s in sort.fields)
            case UnionSort():
                return sum(map(self.count_values, sort.records))
            case TupleSort():
                return prod(map(self.count_values, sort.items))
            case SeqSort():
                items = self.count_values(sort.of)
                return sum(_power(items, k) for k in range(self.max_sequence_length() + 1))
            case SetSort():
                return _power(2, self.count_values(sort.of))
            case BagSort():
                return _power(MAX_BAG_COPIES + 1, self.count_values(sort.of))
            case MapSort():
                return _power(self.count_values(sort.value), self.codec.sort_size(sort.key))
            case _:
                assert_never(sort)

    def max_sequence_length(self) -> int:
        """Return the maximum length of a sequence."""
        if self._model.lengths is None:
            raise self._missing_bound_error("lengths=2", "a sequence")
        return self._model.lengths

    def integer_range(self) -> tuple[int, int]:
        """Return the least and the greatest int. If only ``lengths`` is given, use the index
        range."""
        if self._model.integers is not None:
            return self._model.integers
        if self._model.lengths is None:
            raise self._missing_bound_error("integers=(0, 3)", "an int")
        self.own_limits.add(f"ints from 0 to {self._model.lengths}")
        return 0, self._model.lengths

    def _missing_bound_error(self, argument: str, what: str) -> Unsupported:
        return Unsupported(
            f"a state of {self.codec.spec.name} holds {what}, and the model `{self._model.name}` "
            f"does not bound it: free states need a bound such as Model({argument})"
        )


@dataclass
class UnconstrainedStateFactory:
    """Creates free states of one specification. ``clauses`` restrict the assignments to valid
    states, and must be added to the solver."""

    spec: n.Spec
    codec: Codec
    circuit: Circuit
    typable: ValueEnumerator
    clauses: list[list[Literal]] = field(default_factory=list)

    def new_state(self) -> State:
        """Return a new state that is constrained only by its type."""
        return {f.name: self._unconstrained_value(f.sort) for f in self.spec.fields}

    def _unconstrained_value(self, sort: Sort) -> Guarded:
        match sort:
            case BoolSort():
                return self.circuit.new_input()
            case SetSort():
                return {v: self.circuit.new_input() for v in self.typable.all_values(sort.of)}
            case BagSort():
                self.typable.own_limits.add(
                    f"at most {MAX_BAG_COPIES} copies of an element in a bag"
                )
                copies = range(MAX_BAG_COPIES + 1)
                return {
                    v: self._new_one_hot_variable(copies) for v in self.typable.all_values(sort.of)
                }
            case MapSort():
                return tuple(
                    self._unconstrained_value(sort.value) for _ in self.codec.all_values(sort.key)
                )
            case _:
                return self._new_one_hot_variable(self.typable.all_values(sort))

    def _new_one_hot_variable(self, values: Sequence[Value]) -> Cases:
        if len(values) == 1:
            return {values[0]: TRUE}
        if len(values) == 2:
            literal = self.circuit.new_input()
            return {values[0]: literal, values[1]: self.circuit.negate(literal)}
        cases: Cases = {v: self.circuit.new_input() for v in values}
        literals = list(cases.values())
        self.clauses += [literals, *at_most_one_clauses(self.circuit, literals)]
        return cases

    # -------------------------------------------------------------------------- reading back
    def decode_state(self, state: State, true: Callable[[Literal], bool]) -> StateValue:
        """Decode a state from an assignment of the literals, as the interpreter's values."""
        return tuple(decode_value(f.sort, state[f.name], true) for f in self.spec.fields)


def decode_value(sort: Sort, x: Guarded, true: Callable[[Literal], bool]) -> Value:
    """Return the value that a guarded value has under an assignment of the literals."""

    def is_true(literal: Literal) -> bool:
        return literal == TRUE or (literal != FALSE and true(literal))

    match sort:
        case BoolSort():
            return is_true(x)
        case SetSort():
            return frozenset(v for v, c in x.items() if is_true(c))
        case BagSort():
            counts = {v: _value_of_true_case(cases, is_true) for v, cases in x.items()}
            return frozenset((v, k) for v, k in counts.items() if k)
        case MapSort():
            return tuple(decode_value(sort.value, entry, true) for entry in x)
        case _:
            return _value_of_true_case(x, is_true)


def _value_of_true_case(cases: Cases, holds: Callable[[Literal], bool]) -> Value:
    for v, c in cases.items():
        if holds(c):
            return v
    raise InternalError("an assignment gives no value to a part of the free state")
