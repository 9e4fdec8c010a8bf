"""Choose triggers under which quantifier alternations create few new terms.

An instance of ``forall x. exists y. ...`` gives the solver a new element, and so further instances.
Such a quantifier is instantiated only for the rows of the relations that it assumes, and otherwise
for *seeds*: the constants of the query, and the witnesses of its outermost existentials.

"Is a seed" is a fresh predicate that is asserted and never assumed, so satisfiability is unchanged.

**Source** a bound on the depth of terms is from Y. Feldman et al., "Bounded Quantifier
Instantiation for Checking Inductive Invariants" (TACAS 2017).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cache

from . import terms as t
from .terms import BOOL, Function, Pattern, Term

__all__ = ["seed_facts", "seeded_patterns", "with_seeded_triggers"]


def with_seeded_triggers(
    problem: Sequence[tuple[str, Term]], deep: frozenset[str] = frozenset()
) -> list[tuple[str, Term]]:
    """Return named formulas that are satisfiable exactly if the given ones are. Every witness of
    the sorts ``deep`` is a seed."""
    made = [(name, _normal_form(f, True, True, deep)) for name, f in problem]
    return [*made, ("seeds", seed_facts(f for _, f in made))]


def seed_facts(formulas: Iterable[Term]) -> Term:
    """Say that each constant of some formulas is a seed."""
    symbols = (x for f in formulas for x in t.function_symbols_in(f))
    return t.conjunction(_seeds(t.apply_function(x) for x in symbols if not x.domain))


def seeded_patterns(q: Term) -> tuple[Pattern, ...]:
    """Return the triggers for the instances of a true ``forall`` or a false ``exists``."""
    return _patterns(q.binders, _normal_form(q.args[0], q.op == "forall", False), q.patterns)


def _seeds(terms: Iterable[Term]) -> Iterator[Term]:
    for x in (x for x in terms if x.sort != BOOL):
        yield t.apply_function(Function(f"seed/{x.sort}", (x.sort,), BOOL), (x,))


@cache
def _has_quantifier(f: Term, op: str = "") -> bool:
    return (bool(f.binders) and op in ("", f.op)) or any(_has_quantifier(x, op) for x in f.args)


@cache
def _normal_form(
    f: Term, truth: bool, is_outermost: bool, deep: frozenset[str] = frozenset()
) -> Term:
    """Return the negation normal form of a formula, or of its negation, with seeds and triggers."""

    def convert(x: Term, value: bool = truth) -> Term:
        return _normal_form(x, value, is_outermost, deep)

    both, either = (t.conjunction, t.disjunction)[:: 1 if truth else -1]
    match f.op, f.args:
        case "not", [x]:
            return convert(x, not truth)
        case "and" | "or", parts:
            return (both if f.op == "and" else either)(map(convert, parts))
        case "implies", [x, y]:
            return either((convert(x, not truth), convert(y)))
        case "ite" | "=", [test, x, *other] if test.sort == BOOL and _has_quantifier(f):
            cases = (False, x), (True, other[0] if other else t.negate(x))
            return t.conjunction(t.disjunction((convert(test, b), convert(y))) for b, y in cases)
        case "forall" | "exists", [body] if (f.op == "exists") == truth:
            seeds = t.conjunction(_seeds(x for x in f.binders if is_outermost or x.sort in deep))
            return t.exists(f.binders, seeds, convert(body))
        case "forall" | "exists", [body]:
            binders, body = f.binders, _normal_form(body, truth, False, deep)
            if body.op == "forall" and not f.patterns:
                binders, body = tuple(dict.fromkeys(binders + body.binders)), body.args[0]
            return t.forall(binders, t.TRUE, body, _patterns(binders, body, f.patterns))
        case _:
            return f if truth else t.negate(f)


def _patterns(
    binders: Sequence[Term], body: Term, given: tuple[Pattern, ...]
) -> tuple[Pattern, ...]:
    left, pattern = list(binders), []
    premises = (x for x in t.conjuncts(t.negate(body)) if x.op == "app" and "<=" not in x.name)
    for atom in sorted(premises, key=lambda x: -len(x.args)):
        if any(x in left for x in atom.args):
            left = [x for x in left if x not in atom.args]
            pattern.append(atom)
    if left and (given or not _has_quantifier(body, "exists") or BOOL in (x.sort for x in left)):
        return given
    return t.forall(binders, t.TRUE, body, [(*pattern, *_seeds(left))]).patterns or given
