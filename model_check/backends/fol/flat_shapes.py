"""Flatten symbolic values to tuples of terms, so that a set of them can be a relation."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ....spec.lang.classes import dataclass
from ...ir.sorts import (
    RecordSort,
    Sort,
)
from . import terms as t
from .terms import Term
from .values import (
    OptionValue,
    RecordValue,
    TupleValue,
    Value,
    guarded_record_alternatives,
)

__all__ = [
    "ValueFlattening",
    "add_field_to_presence_suffix",
    "flattening_of_record_or_tuple",
    "make_present_option_builder",
    "make_present_option_matcher",
    "match_absent_option",
]


@dataclass(frozen=True, slots=True)
class ValueFlattening:
    """One way to flatten a value to terms: which optionals are present, and which record it is.

    ``build`` makes the value from the terms. ``match`` returns the condition under which a value
    has this shape and its terms, or None if it never has.
    """

    suffix: str
    sorts: tuple[Sort, ...]
    build: Callable[[Sequence[Term]], Value]
    match: Callable[[Value], tuple[Term, tuple[Term, ...]] | None]


def add_field_to_presence_suffix(name: str, suffix: str) -> str:
    """Insert the name of an optional field into the suffix that marks it present or absent."""
    return suffix[:1] + name + suffix[1:] if suffix[:1] in ("+", "-") else suffix


def match_absent_option(v: Value) -> tuple[Term, tuple[Term, ...]] | None:
    assert isinstance(v, OptionValue)
    return None if v.some is t.TRUE else (t.negate(v.some), ())


def make_present_option_builder(shape: ValueFlattening) -> Callable[[Sequence[Term]], Value]:
    return lambda xs: OptionValue(t.TRUE, shape.build(xs))


def make_present_option_matcher(
    shape: ValueFlattening,
) -> Callable[[Value], tuple[Term, tuple[Term, ...]] | None]:
    def match(v: Value) -> tuple[Term, tuple[Term, ...]] | None:
        assert isinstance(v, OptionValue)
        if v.some is t.FALSE or v.value is None:
            return None
        matched = shape.match(v.value)
        return None if matched is None else (t.conjunction((v.some, matched[0])), matched[1])

    return match


def flattening_of_record_or_tuple(
    suffix: str, parts: tuple[ValueFlattening, ...], sort: RecordSort | None
) -> ValueFlattening:
    def build(xs: Sequence[Term]) -> Value:
        result, at = [], 0
        for s in parts:
            result.append(s.build(xs[at : at + len(s.sorts)]))
            at += len(s.sorts)
        return TupleValue(tuple(result)) if sort is None else RecordValue(sort, tuple(result))

    def match(v: Value) -> tuple[Term, tuple[Term, ...]] | None:
        if sort is not None:
            cases = [(when, r) for when, r in guarded_record_alternatives(v) if r.sort == sort]
            if not cases:
                return None
            ((when, given),) = cases
            values = given.parts
        else:
            assert isinstance(v, TupleValue)
            when, values = t.TRUE, v.parts
        conditions = [when]
        xs: list[Term] = []
        for s, x in zip(parts, values, strict=True):
            matched = s.match(x)
            if matched is None:
                return None
            conditions.append(matched[0])
            xs += matched[1]
        return t.conjunction(conditions), tuple(xs)

    return ValueFlattening(suffix, tuple(x for s in parts for x in s.sorts), build, match)
