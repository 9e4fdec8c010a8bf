"""Sequences and strings: the module SequencesExt."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from functools import reduce
from typing import Any

from ..comparability import equal
from ..sets import Functions
from ..standard_modules import (
    Operator,
    concat,
    evaluation_error,
    expect_sequence,
    expect_sequence_or_string,
    make_bag,
    merge_functions,
    set_elements_in_tlc_order,
    sort_seq,
    sub_seq,
)
from ..strict import cup, expect_boolean, expect_number, expect_set
from ..tlc_order import in_tlc_order
from ..values import Value, apply, contains, domain, make_canonical_function, show, values_equal
from .folds import fold, fold_function, function_range

__all__ = ["SEQUENCES_EXT"]


def is_prefix(a: Value, b: Value) -> bool:
    return values_equal(expect_sequence_or_string(b)[: len(expect_sequence_or_string(a))], a)


def is_suffix(a: Value, b: Value) -> bool:
    """The definition reverses both into sequences, so an empty string is an empty sequence."""
    a, b = expect_sequence_or_string(a), expect_sequence_or_string(b)
    return not a or is_prefix(a[::-1], b[::-1])


def prefixes(q: Value) -> frozenset[Value]:
    return frozenset(q[:i] for i in range(len(expect_sequence_or_string(q)) + 1))


def common_prefix(s: Any) -> Value:
    s = tuple(in_tlc_order(s))
    shortest = min(s, key=len)
    for i, x in enumerate(shortest):
        if any(q[i] != x for q in s):
            return shortest[:i]
    return shortest


def first_matching_index(q: Value, test: Operator) -> int:
    return next(
        (i for i, x in enumerate(expect_sequence_or_string(q), 1) if expect_boolean(test(x))), 0
    )


def last_matching_index(q: Value, test: Operator) -> int:
    return next(
        (
            i
            for i in range(len(expect_sequence_or_string(q)), 0, -1)
            if expect_boolean(test(q[i - 1]))
        ),
        0,
    )


def matching_index_in_range(q: Value, low: int, high: int, select: Operator, test: Operator) -> int:
    """Select within a range of positions, and return the position in the whole sequence."""
    found = select(sub_seq(q, low, high), test)
    return found + low - 1 if found else 0


def splice(q: Value, i: int, removed: int, inserted: Value) -> Value:
    """Replace ``removed`` elements from position ``i`` on. Positions are checked as by SubSeq."""
    front, back = (
        sub_seq(q, 1, expect_number(i) - 1),
        sub_seq(q, i + removed, len(expect_sequence_or_string(q))),
    )
    return concat(concat(front, inserted), back)


def remove_at(q: Value, i: int) -> Value:
    return splice(q, i, 1, expect_sequence_or_string(q)[:0])


def seq_mod(a: int, b: int) -> int:
    if expect_number(b) <= 0:
        raise evaluation_error(f"the second argument of SeqMod must be positive, and is {b}")
    return int(expect_number(a) % b or b)


def remove_first_match(q: Value, test: Operator) -> Value:
    place = first_matching_index(q, test)
    return remove_at(q, place) if place else q


def replace_at(q: Value, i: int, x: Value) -> Value:
    """Compute ``[q EXCEPT ![i] = x]``, where ``q`` may be any function."""
    return merge_functions(make_canonical_function({i: x}), q) if contains(domain(q), i) else q


def interleave(a: Value, b: Value) -> Value:
    if len(expect_sequence(a)) != len(expect_sequence(b)):
        raise evaluation_error("Interleave of sequences of different length")
    return tuple((x,) for pair in zip(a, b, strict=True) for x in pair) or ((), ())


def flatten(q: Value) -> Value:
    return reduce(concat, expect_sequence(q)) if expect_sequence_or_string(q) else q


def contiguous_subsequences(q: Value) -> frozenset[Value]:
    size = len(expect_sequence_or_string(q))
    return frozenset(q[i:j] for i in range(size + 1) for j in range(i, size + 1))


def subsequence_offsets(s: Value, t: Value) -> Iterator[int]:
    """Yield each offset at which ``s`` occurs in ``t``."""
    return (i for i in range(len(t) - len(s) + 1) if t[i : i + len(s)] == s)


def first_subsequence_index(s: Value, t: Value) -> int:
    for offset in subsequence_offsets(s, expect_sequence_or_string(t)):
        return offset + 1
    raise evaluation_error(f"IndexFirstSubSeq: {show(s)} does not occur in {show(t)}")


def replace_first_subsequence(r: Value, s: Value, t: Value) -> Value:
    found = next(subsequence_offsets(s, expect_sequence_or_string(t)), None)
    return t if found is None else concat(concat(t[:found], r), t[found + len(s) :])


def replace_all_subsequences(r: Value, s: Value, t: Value) -> Value:
    if not len(s):
        return r if not len(t) else flatten(tuple(concat(r, t[i : i + 1]) for i in range(len(t))))
    found, i = t[:0], 0
    while i < len(t):
        here = t[i : i + len(s)] == s
        found = concat(found, r if here else t[i : i + 1])
        i += len(s) if here else 1
    return found


def tuples_of_length(s: Any, n: int) -> Any:
    return Functions(frozenset(range(1, n + 1)), s)


def bounded_sequences(s: Any, n: int) -> Any:
    return reduce(cup, [tuples_of_length(s, k) for k in range(n + 1)], frozenset[Value]())


SEQUENCES_EXT: dict[str, Operator] = {
    "ToSet": function_range,
    "ToBag": lambda q: make_bag({x: q.count(x) for x in expect_sequence(q)}),
    "SetToSeq": lambda s: tuple(set_elements_in_tlc_order(s)),
    "SetToSeqs": lambda s: frozenset(itertools.permutations(expect_set(s))),
    "SetToSortSeq": lambda s, less: sort_seq(tuple(set_elements_in_tlc_order(s)), less),
    "SetToAllKPermutations": lambda s: frozenset(
        p for k in range(len(expect_set(s)) + 1) for p in itertools.permutations(s, k)
    ),
    "TupleOf": tuples_of_length,
    "SeqOf": bounded_sequences,
    "BoundedSeq": bounded_sequences,
    "Contains": lambda q, x: any(equal(x, y) for y in expect_sequence(q)),
    "IsSorted": lambda q, op: all(
        expect_boolean(op(a, b)) for a, b in itertools.combinations(expect_sequence(q), 2)
    ),
    "Reverse": lambda q: expect_sequence_or_string(q)[::-1] or (),
    "Remove": lambda q, x: tuple(y for y in expect_sequence(q) if not values_equal(x, y)),
    "ReplaceAll": lambda q, old, new: tuple(
        new if values_equal(x, old) else x for x in expect_sequence(q)
    ),
    "SelectInSeq": first_matching_index,
    "SelectLastInSeq": last_matching_index,
    "SelectInSubSeq": lambda q, low, high, test: matching_index_in_range(
        q, low, high, first_matching_index, test
    ),
    "SelectLastInSubSeq": lambda q, low, high, test: matching_index_in_range(
        q, low, high, last_matching_index, test
    ),
    "InsertAt": lambda q, i, x: splice(q, i, 0, (x,)),
    "ReplaceAt": replace_at,
    "RemoveAt": remove_at,
    "RemoveFirst": lambda q, x: remove_first_match(q, lambda y: values_equal(x, y)),
    "RemoveFirstMatch": remove_first_match,
    "Cons": lambda x, q: (x, *expect_sequence(q)),
    "Snoc": lambda x, q: (*expect_sequence(q), x),
    "Front": lambda q: expect_sequence_or_string(q)[:-1],
    "Last": lambda q: apply(q, len(expect_sequence(q))),
    "IsPrefix": is_prefix,
    "IsStrictPrefix": lambda a, b: is_prefix(a, b) and a != b,
    "IsSuffix": is_suffix,
    "IsStrictSuffix": lambda a, b: is_suffix(a, b) and not equal(a, b),
    "Prefixes": prefixes,
    "Suffixes": lambda q: frozenset(q[i:] for i in range(len(expect_sequence_or_string(q)) + 1)),
    "CommonPrefixes": lambda s: prefixes(common_prefix(s)) if s else frozenset(),
    "LongestCommonPrefix": common_prefix,
    "SeqMod": seq_mod,
    "FoldSeq": fold_function,
    "FoldLeft": lambda op, base, q: reduce(op, expect_sequence(q), base),
    "FoldRight": lambda op, q, base: fold(op, base, reversed(expect_sequence(q))),
    "FoldLeftDomain": lambda op, base, q: reduce(op, in_tlc_order(domain(q)), base),
    "FoldRightDomain": lambda op, q, base: fold(op, base, reversed([*in_tlc_order(domain(q))])),
    "FlattenSeq": flatten,
    "Zip": lambda a, b: tuple(zip(expect_sequence(a), expect_sequence(b), strict=False)),
    "Interleave": interleave,
    "Indexed": lambda q: tuple(enumerate(expect_sequence(q), 1)),
    "SubSeqs": contiguous_subsequences,
    "AllSubSeqs": lambda q: frozenset(
        tuple(c) for k in range(len(q) + 1) for c in itertools.combinations(expect_sequence(q), k)
    ),
    "IndexFirstSubSeq": first_subsequence_index,
    "ReplaceSubSeqAt": lambda i, r, s, t: splice(t, i, len(expect_sequence_or_string(s)), r),
    "ReplaceFirstSubSeq": replace_first_subsequence,
    "ReplaceAllSubSeqs": replace_all_subsequences,
}
