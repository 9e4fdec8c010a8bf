"""Translate the ``ASSUME``s of a module to ``@assumption`` methods, which a proof may use.

A conjunct is translated only if that costs nothing: it must fix no constant, add no condition and
change no type. Leaving one out is sound, since the proof then covers more constants.
"""

from __future__ import annotations

from collections.abc import Iterator
from copy import copy

from ...tla import syntax as s
from ...tla.errors import TlaError
from ...tla.model.loading import Formula
from . import python_tree as py
from .properties import PropertyTranslator
from .restrictions import format_location
from .types import RetryTranslation, UnreachableCode

__all__ = ["add_assumptions"]


def add_assumptions(claims: PropertyTranslator) -> dict[str, str]:
    """Add the methods, and return the place of each one's conjunct by its name.

    **Errors** RetryTranslation, after a conjunct has been added to those that are left out.
    """
    t, protocol, lessons = claims.t, claims.protocol, claims.t.types.lessons
    added: dict[str, str] = {}
    for name, (e, scope) in _conjuncts(claims):
        place = f"{format_location(e.at)}:{e.at.column + 1}"
        if place in lessons.unassumed or _says_nothing_new(claims, (e, scope)):
            continue
        before, known = _costs(claims), lessons.snapshot()
        claims.reset_expression_context()
        try:
            with t.nested_scope():
                body, _ = t.translate_to_method_body(*t.expand_aliases(e, scope))
            t.raise_deferred_errors()
        except (TlaError, RetryTranslation, UnreachableCode):
            body = None
        if body is None or _costs(claims) != before or lessons.snapshot() != known:
            lessons.restore(known)
            lessons.unassumed.add(place)
            raise RetryTranslation
        if body != [py.Return(py.TRUE)]:
            method = t.reserve_member_name(name or "Assumption")
            protocol.methods[method] = py.Method(
                py.Name("assumption"), method, (), py.Name("bool"), "", tuple(body)
            )
            added[method] = place
    return added


def _conjuncts(claims: PropertyTranslator) -> Iterator[tuple[str, Formula]]:
    for name, whole, around in claims.protocol.root.assumptions:
        parts = [(whole, around)]
        while parts:
            e, scope = claims.t.expand_aliases(*parts.pop(0))
            if isinstance(e, s.Apply) and e.name == "/\\":
                parts[:0] = [(x, scope) for x in e.args]
            else:
                yield name, (e, scope)


def _says_nothing_new(claims: PropertyTranslator, formula: Formula) -> bool:
    """Whether a conjunct is about fixed or unused constants, or only says what a sort declares:
    that a set is finite, is not empty or differs from a value, or that quorums intersect."""
    narrowing = claims.t.narrowing
    constants = {*narrowing.constants_in(*formula)}
    if not (constants & narrowing.constants_with_counterpart()) - narrowing.fixed:
        return True
    parts = [x for x, _, _ in narrowing.reachable_expressions([formula])]
    if any(isinstance(x, s.Apply) and x.name == "Cardinality" for x in parts):
        return False
    used = narrowing.constants_represented_by((), narrowing.constant_sources)
    families = [
        sort
        for sort in narrowing.sort_sources
        if sort.base and constants & narrowing.constants_represented_by([sort], ())
    ]
    are_quorums = all(q & r for sort in families for q in sort.members for r in sort.members)
    return not constants & used and len(families) <= 1 and are_quorums


def _costs(claims: PropertyTranslator) -> list[object]:
    """Return what would make a verdict narrower, or another method different."""
    t, n = claims.t, claims.t.narrowing
    limits = n.fixed, n.conditions, n.partial, n.bounded, n.ordered_names, n.expanded, n.equal
    flags = n.assumes_values, n.depends_on_order, n.guesses_unique_choice, n.has_dependent_choice
    return [t.types.changes, t.risks, t.is_ill_typed, *flags, *map(copy, (*limits, n.not_empty))]
