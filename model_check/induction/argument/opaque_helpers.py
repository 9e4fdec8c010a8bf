"""Replace each quantified subformula that several formulas share by an uninterpreted relation.

An argument often passes a helper such as ``has_certificate(view, block)`` from one lemma to the
next without looking inside it. Unfolded, each use gives the solver new witnesses, to which every
lemma then applies. The relation has no axioms, so whatever follows is true of the subformula too.

The relation's arguments are the largest subterms without the quantifier's variables (lambda
lifting). So ``has_certificate(m.view + 1, b)`` is the same relation, and a certificate, which lifts
quantifiers in the same way, can follow the proof by congruence.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from functools import cache
from itertools import count

from ...backends.fol import terms as t
from ...backends.fol.terms import Function, Term
from ..solving.results import Problem

__all__ = ["MEANINGS", "hide_shared_helpers"]

MEANINGS: dict[Function, tuple[tuple[Term, ...], Term]] = {}
"""The variables and the formula of each relation so far."""

_numbers = count()


def hide_shared_helpers(problem: Problem, sorts: Collection[str] | None) -> Problem | None:
    """Hide the outermost shared quantifiers, or only those over these ``sorts``. Return None if
    there are none. If the result is unsatisfiable, so is the problem."""
    claims = (f for name, f in problem if not name.startswith("axiom."))
    uses = Counter(x for f in claims for x in {_lift(q).function for q in _list_inner(f)})

    @cache
    def hide(f: Term) -> Term:
        is_wanted = any(sorts is None or x.sort in sorts for x in f.binders)
        if is_wanted and (lifted := _lift(f)).args and uses[lifted.function] > 1:
            return t.map_direct_subterms(lifted, hide)
        return t.map_direct_subterms(f, hide) if f.args else f

    made = [(name, f if name.startswith("axiom.") else hide(f)) for name, f in problem]
    return None if made == problem else made


@cache
def _list_inner(f: Term) -> frozenset[Term]:
    own = [x for x in f.args if x.binders]
    return frozenset(own).union(*map(_list_inner, f.args))


@cache
def _lift(quantifier: Term) -> Term:
    """Return the atom that stands for a quantifier."""
    plain, lifted = _without_patterns(quantifier), dict[Term, Term]()

    @cache
    def lift(x: Term) -> Term:
        if x.op in ("true", "false", "number", "member"):
            return x
        if x.free <= plain.free and x is not plain:
            return lifted.setdefault(x, t.variable(f"lifted!{len(lifted)}", x.sort))
        return t.map_direct_subterms(x, lift) if x.args else x

    template = t.alpha_normalise(lift(plain))
    return t.apply_function(_relation_for(template, (*lifted.values(),)), [*lifted])


@cache
def _without_patterns(f: Term) -> Term:
    if f.binders:
        return t.requantify(f, t.TRUE, _without_patterns(f.args[0]))
    return t.map_direct_subterms(f, _without_patterns) if f.args else f


@cache
def _relation_for(template: Term, variables: tuple[Term, ...]) -> Function:
    relation = Function(f"opaque!{next(_numbers)}", tuple(x.sort for x in variables), t.BOOL)
    MEANINGS[relation] = variables, template
    return relation
