"""State that a maximum exists where the text selects "those that no other exceeds".

That holds in every finite instance, so the search never asks for it, but it has no first-order
proof except by induction over the steps that fill the set.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from .expansion import conjuncts, expanded_expressions
from .ir_to_terms import to_predicate
from .lemma import Lemma
from .lemma_source import is_expressible_in_python
from .terms import Term

__all__ = ["maximum_lemmas"]


def maximum_lemmas(spec: n.Spec) -> list[Lemma]:
    """Return a lemma for each such selection in the actions of an inlined specification."""
    found: dict[Term, Lemma] = {}
    for action in spec.actions:
        for _, root in expanded_expressions(action.body):
            for formula in _missing_maxima(root):
                if p := to_predicate(formula, "highest_missing", {}):
                    found[p.formula] = Lemma.never(p)
    return list(filter(is_expressible_in_python, found.values()))


def _missing_maxima(root: n.Expr) -> Iterator[n.Expr]:
    """Yield the formulas that say: there are candidates, but none is selected."""
    for g in (g for e in walk.subexpressions(root) if isinstance(e, n.Fold) for g in e.generators):
        tests = conjuncts(g.where)
        others = tuple(x for x in tests if not _compares_with_all(x, g))
        if len(others) < len(tests):
            some, selected = (
                n.Fold(n.FoldOp.ANY, x, (replace(g, where=None),), s.BOOL)
                for x in (n.And(others) if others else n.Literal(True, s.BOOL), n.And(tuple(tests)))
            )
            yield n.And((some, n.Not(selected)))


def _compares_with_all(test: n.Expr, g: n.Generator) -> bool:
    fold = walk.children(test)[0] if isinstance(test, n.Not) else test
    return (
        isinstance(fold, n.Fold)
        and fold.generators[0].domain == g.domain
        and any(isinstance(x, n.Lt | n.Le) for x in walk.subexpressions(fold.body))
    )
