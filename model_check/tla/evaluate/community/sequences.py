"""Sequences and strings: the module SequencesExt."""

from __future__ import annotations

import itertools
from functools import reduce
from typing import Any

from ..comparability import equal, ignore_or_reject_key_outside_domain, is_element
from ..sets import Functions, interval
from ..standard_modules import (
    Operator,
    cardinality,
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
from ..strict import cup, expect_boolean, expect_number, expect_set, expect_value, set_of
from ..values import Value, apply, domain, make_canonical_function, show
from .folds import fold, fold_function, function_range

__all__ = ["SEQUENCES_EXT", "replace_at"]


def expect_two_sequences_or_strings(a: Value, b: Value) -> tuple[Any, Any]:
    if a.__class__ is b.__class__ is str:
        return expect_sequence_or_string(a), expect_sequence_or_string(b)
    return expect_sequence(a), expect_sequence(b)


def is_prefix(a: Value, b: Value) -> bool:
    a, b = expect_two_sequences_or_strings(a, b)
    return len(a) <= len(b) and equal(a, b[: len(a)])


def reverse(q: Value) -> Value:
    """The definition builds a function, so an empty string becomes an empty sequence."""
    return expect_sequence_or_string(q)[::-1] or ()


def is_suffix(a: Value, b: Value) -> bool:
    a, b = reverse(a), reverse(b)
    return not a or (bool(b) and is_prefix(a, b))


def prefixes(q: Value) -> frozenset[Value]:
    q = expect_sequence_or_string(q)
    return frozenset(q[:i] for i in range(len(q) + 1))


def suffixes(q: Value) -> frozenset[Value]:
    q = expect_sequence_or_string(q)
    return frozenset(q[i:] for i in range(len(q) + 1))


def common_prefix(s: Any) -> Value:
    if not expect_set(s):
        raise evaluation_error("LongestCommonPrefix of the empty set")
    found, *others = map(expect_sequence_or_string, set_elements_in_tlc_order(s))
    for other in others:
        pairs = enumerate(zip(*expect_two_sequences_or_strings(found, other), strict=False))
        found = found[: next((i for i, (x, y) in pairs if not equal(x, y)), len(other))]
    return found


def to_bag(q: Value) -> Value:
    q = expect_sequence(q)
    cardinality(set_of(q))  # raises unless all elements can be compared
    return make_bag({x: q.count(x) for x in q})


def first_matching_index(q: Value, test: Operator) -> int:
    return next((i for i, x in enumerate(expect_sequence(q), 1) if expect_boolean(test(x))), 0)


def last_matching_index(q: Value, test: Operator) -> int:
    q = expect_sequence(q)
    return next((i for i in range(len(q), 0, -1) if expect_boolean(test(q[i - 1]))), 0)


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


def replace_at(q: Value, i: int, x: Value, *, takes_any_key: bool = False) -> Value:
    """Compute ``[q EXCEPT ![i] = x]``, where ``q`` may be any function."""
    if not is_element(i, domain(q)):
        return q if takes_any_key else ignore_or_reject_key_outside_domain(q, i)
    return merge_functions(make_canonical_function({i: expect_value(x)}), q)


def interleave(a: Value, b: Value) -> Value:
    a, b = expect_sequence(a), expect_sequence(b)
    if len(a) != len(b):
        raise evaluation_error("Interleave of sequences of different length")
    return tuple((x,) for pair in zip(a, b, strict=True) for x in pair) or ((), ())


def flatten(q: Value) -> Value:
    return reduce(concat, expect_sequence(q)) if expect_sequence_or_string(q) else q


def contiguous_subsequences(q: Value) -> frozenset[Value]:
    q = expect_sequence_or_string(q)
    return set_of([q[i:j] for i in range(len(q) + 1) for j in range(i, len(q) + 1)])


def all_subsequences(q: Value) -> frozenset[Value]:
    q = expect_sequence(q)
    return set_of([c for k in range(len(q) + 1) for c in itertools.combinations(q, k)])


def first_offset(s: Value, t: Value) -> int | None:
    """Return the least offset at which ``s`` occurs in ``t``."""
    s, t = expect_two_sequences_or_strings(s, t)
    return next((i for i in range(len(t) - len(s) + 1) if equal(s, t[i : i + len(s)])), None)


def first_subsequence_index(s: Value, t: Value) -> int:
    offset = first_offset(s, t)
    if offset is None:
        raise evaluation_error(f"IndexFirstSubSeq: {show(s)} does not occur in {show(t)}")
    return offset + 1


def replace_subsequence_at(i: int, r: Value, s: Value, t: Value) -> Value:
    return splice(t, i, len(expect_sequence_or_string(s)), r)


def replace_first_subsequence(r: Value, s: Value, t: Value) -> Value:
    offset = first_offset(s, t)
    return t if offset is None else replace_subsequence_at(offset + 1, r, s, t)


def replace_all_subsequences(r: Value, s: Value, t: Value) -> Value:
    if equal(s, t):
        return r
    if equal(r, s):
        return t
    s, t = expect_two_sequences_or_strings(s, t)
    if not s:
        return flatten(tuple(concat(r, t[i : i + 1]) for i in range(len(t))))
    found = t[:0]
    while (offset := first_offset(s, t)) is not None:
        found, t = concat(found + t[:offset], r), t[offset + len(s) :]
    return found + t


def positions(q: Value) -> range:
    return range(1, len(expect_sequence(q)) + 1)


def tuples_of_length(s: Any, n: int) -> Any:
    return Functions(interval(1, n), s)


def bounded_sequences(s: Any, n: int) -> Any:
    return reduce(cup, [tuples_of_length(s, k) for k in sorted(interval(0, n))], frozenset[Value]())


SEQUENCES_EXT: dict[str, Operator] = {
    "ToSet": function_range,
    "ToBag": to_bag,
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
    "Reverse": reverse,
    "Remove": lambda q, x: tuple(y for y in expect_sequence(q) if not equal(x, y)),
    "ReplaceAll": lambda q, old, new: tuple(
        expect_value(new) if equal(x, old) else x for x in expect_sequence(q)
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
    "RemoveFirst": lambda q, x: remove_first_match(q, lambda y: equal(x, y)),
    "RemoveFirstMatch": remove_first_match,
    "Cons": lambda x, q: (x, *expect_sequence(q)),
    "Snoc": lambda x, q: (*expect_sequence(q), x),
    "Front": lambda q: expect_sequence_or_string(q)[:-1],
    "Last": lambda q: apply(q, len(expect_sequence(q))),
    "IsPrefix": is_prefix,
    "IsStrictPrefix": lambda a, b: is_prefix(a, b) and not equal(a, b),
    "IsSuffix": is_suffix,
    "IsStrictSuffix": lambda a, b: is_suffix(a, b) and not equal(a, b),
    "Prefixes": prefixes,
    "Suffixes": suffixes,
    "CommonPrefixes": lambda s: prefixes(common_prefix(s)) if expect_set(s) else frozenset(),
    "LongestCommonPrefix": common_prefix,
    "SeqMod": seq_mod,
    "FoldSeq": fold_function,
    "FoldLeft": lambda op, base, q: reduce(op, expect_sequence(q), base),
    "FoldRight": lambda op, q, base: fold(op, base, reversed(expect_sequence(q))),
    "FoldLeftDomain": lambda op, base, q: reduce(op, positions(q), base),
    "FoldRightDomain": lambda op, q, base: fold(op, base, reversed(positions(q))),
    "FlattenSeq": flatten,
    "Zip": lambda a, b: tuple(zip(expect_sequence(a), expect_sequence(b), strict=False)),
    "Interleave": interleave,
    "SubSeqs": contiguous_subsequences,
    "AllSubSeqs": all_subsequences,
    "IndexFirstSubSeq": first_subsequence_index,
    "ReplaceSubSeqAt": replace_subsequence_at,
    "ReplaceFirstSubSeq": replace_first_subsequence,
    "ReplaceAllSubSeqs": replace_all_subsequences,
}
