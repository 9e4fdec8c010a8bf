"""Divide a subgoal by the ``cases`` and the ``witness`` of its lemma's decorator.

**Why this is sound** A hint yields only formulas, and nothing is assumed of them. Each is used for
a split into the case that it is true and the case that it is false. For a witness, the formula is
the lemma's claim with that witness filled in. Where it is true, the claim follows easily. Where it
is false, it becomes the goal, under the premise that the claim is false too; being without an
``any``, it can be split further. So the parts are together equivalent to the subgoal, a wrong hint
only makes them harder, and a certificate joins them by propositional reasoning.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import cache

from ...backends.fol import terms as t
from ...backends.fol.signature import Signature
from ...backends.fol.terms import Term
from ..obligations.lemma_hints import is_hint
from .goals import Instance, Subgoal, body_for, number_parts, signed_parts, split_goal

__all__ = ["divide_by_hints", "needs_witness"]


def divide_by_hints(subgoal: Subgoal, hinted: Term, signature: Signature) -> list[Subgoal]:
    """Return the parts of a subgoal; none if no hint applies to it. ``hinted`` is the formula of
    the lemma with its hints, as :func:`~..obligations.lemma_hints.encode_hints` returns it."""
    given = (*subgoal.premises, t.negate(subgoal.conclusion))
    known = {t.alpha_normalise(y) for x in given for y in t.conjuncts(x)}
    if (hint := next(_find_hints(hinted, subgoal.opened, known), None)) is None:
        return []
    *cases, witnessed = hint.args
    parts, rest = [], subgoal
    for case in cases:
        parts.append(_assuming(rest, case))
        rest = _assuming(rest, t.negate(case))
    parts.append(rest)
    if witnessed is not t.FALSE and needs_witness(subgoal.formula):
        parts = [y for x in parts for y in _divide_by_witness(x, witnessed, signature)]
    return [] if parts == [subgoal] else number_parts(subgoal, "h", parts)


def _assuming(subgoal: Subgoal, condition: Term) -> Subgoal:
    return replace(subgoal, premises=(*subgoal.premises, condition))


def _divide_by_witness(whole: Subgoal, witnessed: Term, signature: Signature) -> Iterator[Subgoal]:
    yield _assuming(whole, witnessed)
    for part in split_goal(witnessed, signature):
        yield replace(
            whole,
            conclusion=part.conclusion,
            premises=(*whole.premises, t.negate(whole.conclusion), *part.premises),
            opened=(*whole.opened, *part.opened),
        )


def _find_hints(f: Term, opened: Sequence[Instance], known: Collection[Term]) -> Iterator[Term]:
    """Yield the hints for a subgoal's own message or node: those of each conjunct that has
    variables for its Skolem constants, and whose guards are among its premises."""
    if f.op == "and":
        yield from (y for x in f.args for y in _find_hints(x, opened, known))
    elif f.op == "forall":
        if opened and [x.sort for x in f.binders] == [x.sort for x in opened[0][1]]:
            yield from _find_hints(body_for(f, opened[0][1]), opened[1:], known)
    elif f.op in ("implies", "not"):
        guards = t.conjuncts(f.args[0])
        if all(is_hint(x) or t.alpha_normalise(x) in known for x in guards):
            yield from filter(is_hint, guards)
            yield from (y for x in f.args[1:] for y in _find_hints(x, opened, known))


@cache
def needs_witness(f: Term, is_true: bool = True) -> bool:
    """Return whether a formula can get this truth value from a witness of one of its parts."""
    if f.binders:
        return (f.op == "exists") == is_true
    return any(needs_witness(*x) for x in signed_parts(f, is_true)[0])
