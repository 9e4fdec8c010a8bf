"""Boundary-value analysis: states whose integers are at the thresholds of a specification.

What follows a test such as ``self.term == 1000`` is executed in few states, and a random sample has
none of them. These states have it executed, whether or not they are reachable.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from itertools import cycle, islice, product

from ..backends.codec import Codec, State, Value
from ..ir import nodes as n
from ..ir import sorts as s
from ..ir.walk import subexpressions
from .line_limit import run_with_line_limit

__all__ = ["compare_boundary_states"]

MOST_STATES, MOST_CALLS = 48, 1_500

SMALLEST = 5
"""Ordinary samples have the smaller numbers."""

LARGEST, LARGEST_LOOP_BOUND = 1 << 20, 12
"""The greatest threshold; the second if a number of the state may decide how long a loop runs."""

MOST_LINES = 2_000_000
"""The lines of Python that one comparison may execute, if a loop may be long."""

LONGEST_SHORT_LOOP = 32


def compare_boundary_states(
    codec: Codec,
    samples: Sequence[State],
    count_calls: Callable[[], int],
    compare: Callable[[State], None],
) -> None:
    """Call ``compare`` on the boundary states of the samples, while the budget lasts.

    ``count_calls`` returns the caller's work so far, in calls of plain Python. In an unreachable
    state a correct specification may loop for hours, so a long comparison is abandoned.
    """
    budget = count_calls() + MOST_CALLS
    may_be_long = cache(lambda: any(map(_may_be_long_range, _expressions(codec.spec))))
    for state in _boundary_states(codec, samples):
        if not may_be_long():
            compare(state)
        elif not run_with_line_limit(partial(compare, state), MOST_LINES):
            return
        if count_calls() >= budget:
            return


def _boundary_states(codec: Codec, samples: Sequence[State]) -> Iterator[State]:
    """Yield copies of the samples in which the integers of one field, or of all fields, equal a
    threshold or are next to it. Thresholds are the integer literals and constants."""
    if codec.spec.float_operands:  # they might leave the range in which `/` is exact
        return
    fields = codec.spec.fields
    numeric = [
        i
        for i, field in enumerate(fields)
        if field.network is None and any(_integers_in(codec, field.sort, x[i]) for x in samples)
    ]
    if not numeric:
        return
    groups = [numeric, *([i] for i in numeric if numeric[1:])]
    cases = product((0, -1, 1), groups, _thresholds(codec))
    for (offset, group, threshold), sample in zip(islice(cases, MOST_STATES), cycle(samples)):
        state, number = list(sample), threshold + offset
        for i in group:
            state[i] = _map_integers(codec, fields[i].sort, state[i], lambda _: number)  # noqa: B023  # called at once
        yield codec.drop_duplicate_dict_keys(tuple(state))


def _expressions(spec: n.Spec) -> Iterator[n.Expr]:
    bodies = [a.body for a in spec.actions] + [p.body for p in spec.properties]
    for body in (*bodies, *(f.body for f in spec.functions)):
        yield from subexpressions(body)


def _may_be_long_range(e: n.Expr) -> bool:
    def is_small(x: n.Expr) -> bool:
        if isinstance(x, n.Literal):
            return abs(x.value or 0) <= LONGEST_SHORT_LOOP
        return isinstance(x, n.Size)

    return isinstance(e, n.Range) and not (is_small(e.low) and is_small(e.high))


def _thresholds(codec: Codec) -> list[int]:
    """Return the integers that the specification mentions, the largest first."""
    found, largest = set[int](), LARGEST
    for e in _expressions(codec.spec):
        if isinstance(e, n.Literal) and e.sort == s.INT and type(e.value) is int:
            found.add(e.value)
        elif isinstance(e, n.Constant):
            value = codec.encoded_constant_value(e.name, e.sort)
            found.update(_integers_in(codec, e.sort, value))
        elif isinstance(e, n.Range) and not all(map(_is_bounded, (e.low, e.high))):
            largest = LARGEST_LOOP_BOUND
    return sorted((x for x in found if SMALLEST <= abs(x) <= largest), reverse=True)


def _is_bounded(e: n.Expr) -> bool:
    """Return whether a number stays small whatever the integers of the state are."""
    if isinstance(e, n.Add | n.Sub):
        return _is_bounded(e.left) and _is_bounded(e.right)
    return isinstance(e, n.Literal | n.Constant | n.Size)


def _integers_in(codec: Codec, sort: s.Sort, value: Value) -> list[int]:
    found: list[int] = []

    def collect(number: int) -> int:
        found.append(number)
        return number

    _map_integers(codec, sort, value, collect)
    return found


def _map_integers(codec: Codec, sort: s.Sort, value: Value, f: Callable[[int], int]) -> Value:
    """Apply a function to each integer in a value, except to the counts of a bag."""

    def part(of: s.Sort, x: Value) -> Value:
        return _map_integers(codec, of, x, f)

    match sort:
        case s.IntSort():
            return f(value)
        case s.OptionSort():
            return None if value is None else part(sort.of, value)
        case s.RecordSort() | s.UnionSort():
            record = next(x for x in s.record_alternatives(sort) if codec.tags[x] == value[0])
            return (value[0], *map(part, (of for _, of in record.fields), value[1:]))
        case s.TupleSort():
            return tuple(map(part, sort.items, value))
        case s.SeqSort():
            return tuple(part(sort.of, x) for x in value)
        case s.MapSort():
            return tuple(part(sort.value, x) for x in value)
        case s.SetSort():
            return frozenset(part(sort.of, x) for x in value)
        case s.BagSort():
            return frozenset({part(sort.of, x): count for x, count in value}.items())
        case _:
            return value
