"""Abstract quantified subformulas that occur in several formulas to uninterpreted relations.

``safe_at(b, v)`` is a long formula with nested quantifiers, and a solver that finds it in a
hypothesis and in the goal unfolds both for every ballot term. Often the proof does not need its
content: one lemma says that a value is safe, and the goal asks for exactly that. So a quantified
subformula that occurs in two or more formulas, up to the names of variables and constants, is
replaced everywhere by one relation with those as arguments (it is *closed*). The relation has no
axioms, so this is a sound abstraction: whatever follows is also true of the subformulas.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from itertools import count

from . import terms as t
from .terms import BOOL, Function, Term

__all__ = ["abstract_shared_subformulas"]

Problem = list[tuple[str, Term]]

_numbers = count()


def abstract_shared_subformulas(
    problem: Iterable[tuple[str, Term]],
    sorts: frozenset[str] | None = None,
    meanings: dict[Function, tuple[tuple[Term, ...], Term]] | None = None,
) -> Problem | None:
    """Replace the maximal shared quantified subformulas by relations; None if there are none.

    With ``sorts``, only subformulas that quantify over one of these sorts are replaced.
    ``meanings`` collects, across calls, the variables and the formula of each relation. If the
    result is unsatisfiable, so are the given formulas.
    """
    formulas = list(problem)

    def is_candidate(part: Term) -> bool:
        return sorts is None or any(x.sort in sorts for x in part.binders)

    occurrences: dict[Term, set[str]] = {}
    for name, f in formulas:
        for part in t.subterms(f):
            if (
                part.binders
                and (part is not f)
                and is_candidate(part)
                and _subformula_arguments(part)
            ):
                occurrences.setdefault(_subformula_key(part), set()).add(name)
    shared = [k for k, names in occurrences.items() if len(names) > 1]
    if not shared:
        return None
    relations = {k: f"closed.{i}" for i, k in enumerate(shared)}
    if meanings is not None:
        known = {formula: f.name for f, (_, formula) in meanings.items()}
        relations = {k: known.get(k) or f"closed.{next(_numbers)}" for k in shared}

    @cache
    def replace_subformulas(x: Term) -> Term:
        if x.binders and is_candidate(x):
            name = relations.get(_subformula_key(x))
            leaves = _subformula_arguments(x)
            if name is not None and leaves:
                relation = Function(name, tuple(a.sort for a in leaves), BOOL)
                if meanings is not None:
                    meanings[relation] = _placeholder_variables(leaves), _subformula_key(x)
                return t.apply_function(relation, leaves)
        return t.map_direct_subterms(x, replace_subformulas) if x.args else x

    return [(name, replace_subformulas(f)) for name, f in formulas]


def _placeholder_variables(leaves: Iterable[Term]) -> tuple[Term, ...]:
    """Return the placeholder variables for the leaves in a key."""
    return tuple(t.variable(f"leaf!{i}", x.sort) for i, x in enumerate(leaves))


def _subformula_key(part: Term) -> Term:
    """Return the subformula with its leaves numbered, so that it is equal for all instances."""
    return _abstract_leaves_of_subformula(part)[0]


def _subformula_arguments(part: Term) -> tuple[Term, ...]:
    """Return the free variables and constants of a subformula, in order of occurrence."""
    return _abstract_leaves_of_subformula(part)[1]


@cache
def _abstract_leaves_of_subformula(part: Term) -> tuple[Term, tuple[Term, ...]]:
    numbered: dict[Term, Term] = {}

    def visit(x: Term) -> None:
        if x in part.free or (x.op == "app" and not x.args):
            numbered.setdefault(x, t.variable(f"leaf!{len(numbered)}", x.sort))
        for a in x.args:
            visit(a)

    @cache
    def replace_leaves(x: Term) -> Term:
        return numbered.get(x) or (t.map_direct_subterms(x, replace_leaves) if x.args else x)

    visit(part)
    return t.alpha_normalise(replace_leaves(part)), tuple(numbered)
