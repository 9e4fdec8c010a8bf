"""The key by which a state is told from others under VIEW and SYMMETRY, as a term."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..evaluate.values import Function, Value
from .terms import Term, TermFactory

__all__ = ["canonical_key", "view_components"]


def view_components(view: Term) -> list[Term]:
    """A view that lists its parts need not be made as one value."""
    if view.op in ("tuple", "record"):
        return [part for arg in view.args for part in view_components(arg)]
    return [view]


def canonical_key(
    t: TermFactory, parts: Sequence[Term], exchanges: tuple[Value, ...], first: Mapping[Term, Value]
) -> Term:
    """The least that the exchanges make of some parts: part by part, only those stay in question
    that give the least value. Parts that look small in the ``first`` state begin, so that few
    exchanges are left for the large ones."""
    if len(exchanges) == 1:
        return t("key", *parts)
    ordered = sorted(parts, key=lambda part: estimate_growth(first.get(part, ())))

    def minimise_remaining(left: Term, done: list[Term]) -> Term:
        if len(done) == len(ordered):
            return t("key", *[t("exchanged", left, part) for part in done])
        return t.let(
            ordered[len(done)],
            lambda x: t.let(
                t("least", left, x), lambda few: minimise_remaining(few, [*done, x]), needed=False
            ),
            needed=False,
        )

    return minimise_remaining(t.constant(exchanges), [])


def estimate_growth(value: Value) -> float:
    """How likely an initial value is to become large: the more, the sooner a set or an empty
    sequence is met in it."""
    if isinstance(value, frozenset) or value == ():
        return 1
    if isinstance(value, tuple | Function):
        return (
            max(map(estimate_growth, value.values() if isinstance(value, Function) else value)) / 2
        )
    return 0
