"""Name the closed quantifiers that lie below others (the Plaisted-Greenbaum encoding).

A handler's test of a quorum occurs throughout a lemma about the next state. Without a name, each
instance of the lemma gives the solver another copy of the test, with Skolem terms of its own.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from itertools import count

from . import terms as t
from .terms import Function, Term

__all__ = ["has_quantifier", "hoist_closed_quantifiers"]

_numbers = count()


def hoist_closed_quantifiers(problem: Sequence[tuple[str, Term]]) -> list[tuple[str, Term]]:
    """Return named formulas that are satisfiable exactly if the given ones are."""
    made = [(name, *_hoist(f, True, False)) for name, f in problem]
    definitions = dict.fromkeys(x for _, _, own in made for x in own)
    return [*(x[:2] for x in made), *((f"name.{i}", x) for i, x in enumerate(definitions))]


@cache
def _name_of(f: Term) -> Term:
    return t.apply_function(Function(f"hoisted.test!{next(_numbers)}", (), t.BOOL))


@cache
def has_quantifier(f: Term) -> bool:
    return bool(f.binders) or any(map(has_quantifier, f.args))


@cache
def _hoist(f: Term, polarity: bool | None, is_nested: bool) -> tuple[Term, tuple[Term, ...]]:
    """Return a formula with names, and their definitions."""
    if not has_quantifier(f):
        return f, ()
    definitions: list[Term] = []
    if f.binders and not f.free and (is_nested or polarity is None):
        name = _name_of(f)
        for sign in (True, False) if polarity is None else (polarity,):
            body, inner = _hoist(f, sign, False)
            definitions += [*inner, t.implies(name, body) if sign else t.implies(body, name)]
        return name, (*definitions,)
    signs = iter([polarity] if f.binders else t.argument_polarities(f, polarity))

    def visit(x: Term) -> Term:
        made, inner = _hoist(x, next(signs, None), is_nested or bool(f.binders))
        definitions.extend(inner)
        return made

    return t.map_direct_subterms(f, visit), (*dict.fromkeys(definitions),)
