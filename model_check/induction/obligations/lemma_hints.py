"""Encode the ``cases`` and the ``witness`` of a ``@lemma``. Nothing here is trusted.

The lemma is encoded once more, with an atom in front of its claim whose arguments are the hints.
That formula is never a goal or a hypothesis: :mod:`..argument.division` only reads the arguments.
"""

from __future__ import annotations

from dataclasses import replace

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.model import Model
from ...backends.fol import terms as t
from ...backends.fol.evaluate import Fields, SymbolicEnvironment, SymbolicEvaluator
from ...backends.fol.terms import Function, Term
from ...backends.fol.values import MapValue, TupleValue, Value, as_term
from ...frontend.induction_keys import FORM_ADVICE
from ...frontend.lemma_hints import translate_lemma_with_hints
from ...ir import nodes as n
from .induction_rule import add_condition, read_other_form

__all__ = ["encode_hints", "is_hint", "read_lemma_with_hints"]

HINT = "hint of the author"


def read_lemma_with_hints(model: Model, spec: n.Spec, lemma: n.Property) -> n.Property:
    """Return a lemma with its hints, and with helpers inlined. **Errors** SpecError."""
    match value := read_other_form(model, spec, lemma, translate_lemma_with_hints):
        case n.Fold(n.FoldOp.ALL, n.Implies(n.MapGet(n.Constant(_, sort)) as hint, claim)):
            value = add_condition(value, replace(hint, of=n.Var(HINT, sort)), claim)
            return replace(lemma, body=(n.Return(value),))
        case _:
            problem = f"{lemma.name} has hints, but is not a plain `all` over collections"
            raise Diagnostic.LEMMA.error(lemma.span, problem=problem, fix=FORM_ADVICE)


def encode_hints(evaluator: SymbolicEvaluator, lemma: n.Property, state: Fields) -> Term:
    """Encode a result of :func:`read_lemma_with_hints`. The last argument of each hint is the claim
    with its witness, or false; the others are the cases."""

    def make_hint(key: Value) -> Term:
        assert isinstance(key, TupleValue)
        hint = Function(HINT, (t.BOOL,) * len(key.parts), t.BOOL)
        return t.apply_function(hint, [*map(as_term, key.parts)])

    env = SymbolicEnvironment({HINT: MapValue(make_hint)}, state)
    return evaluator.evaluate_formula(lemma.value, env)


def is_hint(f: Term) -> bool:
    return f.op == "app" and f.name == HINT
