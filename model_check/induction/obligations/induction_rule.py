"""Well-founded induction within one state: a lemma may assume itself for lower keys.

Let the lemma be ``all(P(x) for x in X)``, and write ``L[S]`` for the same claim about only those x
whose key is in the set S. The obligation is, for two arbitrary sets of keys::

    the other lemmas,   L[below],   every key less than one of `at` is in `below`   |-   L[at]

**Why this is sound** Suppose that the lemma is false in a reachable state. X is a Python collection
there, so the counterexamples have finitely many keys. Keys are tuples of ints and of elements of
total orders, which the front end checks, and are compared lexicographically here, never by a
user's method. A finite set has a least element k in that order, also if it has negative numbers.
With ``at = {k}`` and the keys less than k as ``below``, the premises are true and the conclusion is
false. Nothing is assumed of the function that computes the key.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any, NamedTuple

from ....spec.lang.assumed_majorities import assumed_majorities
from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.model import Model
from ...backends.fol import terms as t
from ...backends.fol.evaluate import Fields, SymbolicEnvironment, SymbolicEvaluator
from ...backends.fol.smtlib import escape_name
from ...backends.fol.terms import Function, Term
from ...backends.fol.values import MapValue, TupleValue, Value, as_term
from ...frontend.context import ProtocolContext
from ...frontend.induction_keys import FORM_ADVICE, SELECTED, translate_lemma_with_key
from ...frontend.read import translate_single_helper
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import MapSort, TupleSort
from ...passes.count_majorities import count_majorities
from ...passes.inline import inline
from .ghosts import is_alpha_equivalent_property

__all__ = [
    "InductionStep",
    "add_condition",
    "encode_induction_step",
    "read_lemma_with_key",
    "read_other_form",
]


class InductionStep(NamedTuple):
    """The formulas of the rule: ``claim`` is ``L[at]``, and ``order`` relates the two sets."""

    at: Function
    below: Function
    claim: Term
    order: Term

    @property
    def hypothesis(self) -> Term:
        """``L[below]``."""
        return t.rename_functions(self.claim, {self.at: self.below})


def read_other_form(
    model: Model,
    spec: n.Spec,
    lemma: n.Property,
    translate: Callable[[ProtocolContext, Callable[..., Any]], n.Function],
) -> n.Expr:
    """Return the value of a lemma as ``translate`` reads it, with helpers inlined."""
    method = getattr(model.protocol, lemma.name)
    own, *helpers = translate_single_helper(model.protocol, model, method, translate)
    properties = (replace(lemma, body=own.body),)
    alone = replace(spec, actions=(), refinements=(), functions=(*helpers,), properties=properties)
    majorities = {x.__name__ for x in assumed_majorities(model.protocol)}
    return count_majorities(inline(alone), majorities).properties[0].value


def read_lemma_with_key(model: Model, spec: n.Spec, lemma: n.Property) -> n.Property:
    """Return ``L[SELECTED]`` with helpers inlined. Only the plain lemma is compared with Python, so
    this checks that the selection is all that was added. **Errors** SpecError."""

    def with_value(value: n.Expr) -> n.Property:
        return replace(lemma, body=(n.Return(value),))

    match value := read_other_form(model, spec, lemma, translate_lemma_with_key):
        case n.Fold(n.FoldOp.ALL, n.Implies(n.MapGet(n.Constant(name, sort)) as test, claim)):
            plain = with_value(replace(value, body=claim))
            if name == SELECTED and is_alpha_equivalent_property(plain, lemma):
                return with_value(
                    add_condition(value, replace(test, of=n.Var(SELECTED, sort)), claim)
                )
        case _:
            pass
    problem = f"{lemma.name} is by induction, but is not a plain `all` over collections"
    raise Diagnostic.LEMMA.error(lemma.span, problem=problem, fix=FORM_ADVICE)


def add_condition(every: n.Fold, test: n.Expr, claim: n.Expr) -> n.Fold:
    """Return an ``all`` of this claim, with a further ``if``. Unlike an implication, that lets the
    encoder simplify the claim as in the plain lemma."""
    *outer, last = every.generators
    last = replace(last, where=test if last.where is None else n.And((last.where, test)))
    return replace(every, body=claim, generators=(*outer, last))


def encode_induction_step(
    evaluator: SymbolicEvaluator, lemma: n.Property, state: Fields
) -> InductionStep:
    """Encode the rule for a result of :func:`read_lemma_with_key`."""
    signature = evaluator.signature
    variables = (e for e in walk.subexpressions(lemma.value) if isinstance(e, n.Var))
    selected = next(e.sort for e in variables if e.name == SELECTED)
    assert isinstance(selected, MapSort)
    assert isinstance(selected.key, TupleSort)
    domain = tuple(map(signature.sort_name, selected.key.items))
    name = escape_name(lemma.name)
    at, below = (Function(f"induction.{name}.{x}", domain, t.BOOL) for x in ("at", "below"))

    def is_at(key: Value) -> Term:
        assert isinstance(key, TupleValue)
        return t.apply_function(at, [*map(as_term, key.parts)])

    env = SymbolicEnvironment({SELECTED: MapValue(is_at)}, state)
    low, high = ([signature.fresh_variable(x, sort) for sort in domain] for x in ("low", "high"))
    is_less = t.FALSE
    for sort, x, y in reversed([*zip(selected.key.items, low, high, strict=True)]):
        is_tied = t.conjunction((t.equal(x, y), is_less))
        is_less = t.disjunction((signature.less_than(sort, x, y), is_tied))
    given, implied = t.apply_function(at, high), t.apply_function(below, low)
    order = t.forall((*low, *high), t.conjunction((given, is_less)), implied, [(given, implied)])
    return InductionStep(at, below, evaluator.evaluate_formula(lemma.value, env), order)
