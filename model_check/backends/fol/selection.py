"""Encode the only element of a set, such as the value that a dict has for a key."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from ...ir.sorts import Sort
from . import terms as t
from .extrema import ExtremumEncoder
from .terms import Term
from .values import (
    ElementFamily,
    OptionValue,
    SetValue,
    TupleValue,
    Value,
    element_families,
    ite_value,
    substitute_in_value,
    values_equal,
)

__all__ = ["choose_element", "look_up", "select_element"]

Unfold = Callable[[Term], Term]


def look_up(
    entries: SetValue, key: Value, sort: Sort, extrema: ExtremumEncoder, unfold: Unfold
) -> OptionValue:
    """Return the value, of this sort, that a dict has for a key, if it has one."""
    found = []
    for f in element_families(entries):
        assert isinstance(f.value, TupleValue)
        its, value = f.value.parts
        found.append(
            replace(f, guard=t.conjunction((f.guard, values_equal(its, key))), value=value)
        )
    return select_element(found, sort, extrema, unfold)


def select_element(
    families: Sequence[ElementFamily], sort: Sort, extrema: ExtremumEncoder, unfold: Unfold
) -> OptionValue:
    """Return the element of families that cannot have two. Where equations determine their
    variables, as for a dict in the state, no quantifier is left."""
    solved = [_apply_one_point_rule(f) for f in families]
    if any(f.binders for f in solved):
        return choose_element(families, sort, extrema, unfold)
    return _last_case((f.guard, f.value) for f in solved)


def choose_element(
    families: Sequence[ElementFamily], sort: Sort, extrema: ExtremumEncoder, unfold: Unfold
) -> OptionValue:
    """Return some element of the families, by one choice function for each of its parts. Which one
    that is need not depend on anything but the set. **Errors** NoFirstOrderEncodingError."""
    if not extrema.signature.can_flatten(sort):
        return _last_case(_choose_variables(f, extrema, unfold) for f in families)
    cases = []
    for shape in extrema.signature.flattenings_of_sort(sort):
        matches = ((f, shape.match(f.value)) for f in families)
        rows = [(replace(f, guard=t.conjunction((f.guard, m[0]))), m[1]) for f, m in matches if m]
        some = t.disjunction(t.exists(f.binders, f.guard, t.TRUE, f.patterns) for f, _ in rows)
        if some is t.FALSE:
            continue
        chosen: list[Term] = []
        for i, part in enumerate(shape.sorts):
            left = [
                replace(f, guard=t.conjunction((f.guard, *map(t.equal, xs, chosen))), value=xs[i])
                for f, xs in rows
            ]
            chosen.append(extrema.encode(left, part, unfold, greatest=None)[1])
        cases.append((some, shape.build(tuple(chosen))))
    return _last_case(cases)


def _choose_variables(
    family: ElementFamily, extrema: ExtremumEncoder, unfold: Unfold
) -> tuple[Term, Value]:
    """Return whether a family has an element, and one of them. A sequence or a set has no finite
    list of parts to choose, so this chooses the family's variables, such as the key in a dict."""
    f = _apply_one_point_rule(family)
    some = t.exists(f.binders, f.guard, t.TRUE, f.patterns)
    chosen: dict[Term, Term] = {}
    for i, x in enumerate(f.binders):
        rest = ElementFamily(f.binders[i:], t.substitute(f.guard, chosen), x, f.patterns * (not i))
        sort = extrema.signature.sorts[x.sort]
        chosen[x] = extrema.encode([rest], sort, unfold, greatest=None)[1]
    return some, substitute_in_value(f.value, chosen)


def _last_case(cases: Iterable[tuple[Term, Value]]) -> OptionValue:
    found = OptionValue(t.FALSE, None)
    for when, value in cases:
        if when is not t.FALSE:
            either = value if found.value is None else ite_value(when, value, found.value)
            found = OptionValue(t.disjunction((found.some, when)), either)
    return found


def _apply_one_point_rule(f: ElementFamily) -> ElementFamily:
    if f.guard is t.FALSE:
        return replace(f, binders=())
    for part in t.conjuncts(f.guard):
        if (equation := t.match_variable_equation(part, f.binders)) is not None:
            values = dict([equation])
            rest = tuple(x for x in f.binders if x not in values)
            guard, value = t.substitute(f.guard, values), substitute_in_value(f.value, values)
            return _apply_one_point_rule(ElementFamily(rest, guard, value))
    return f
