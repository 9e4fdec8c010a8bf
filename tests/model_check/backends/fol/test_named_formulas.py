"""A hypothesis about a named formula is used only where that name occurs."""

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.named_formulas import NamedFormulas

VALUE, QUORUM, NODE = (t.variable(x.lower(), x) for x in ("Value", "Quorum", "Node"))


def holds(name, *arguments):
    return t.apply_function(t.Function(name, tuple(x.sort for x in arguments), t.BOOL), arguments)


CHOSEN = t.exists(
    (QUORUM,), t.TRUE, t.forall((NODE,), holds("in", NODE, QUORUM), holds("voted", NODE, VALUE))
)


@pytest.mark.parametrize("is_premise", [True, False])
def test_a_name_is_kept_only_as_a_premise(is_premise):
    names = NamedFormulas({}, str)
    name, other = names.name_formula(CHOSEN), holds("proposed", VALUE)
    lemma = t.forall((VALUE,), *((name, other) if is_premise else (other, name)))
    prepared = names.unfold_hypothesis_and_add_triggers(lemma)
    assert (name.function in t.function_symbols_in(prepared)) == is_premise
    assert bool(prepared.patterns) == is_premise


def test_only_an_existential_over_a_universal_gets_a_name():
    voted = t.exists((NODE,), t.TRUE, holds("voted", NODE, VALUE))
    names = NamedFormulas({}, str)
    assert [names.name_formula(x) is x for x in (voted, CHOSEN)] == [True, False]


def test_only_a_hypothesis_about_any_index_is_triggered_by_lookups():
    index, signature = t.variable("i", t.INT), ("Node", t.INT)
    log, looked_up = t.Function("log", signature, "Value"), t.Function("at", signature, t.BOOL)
    names = NamedFormulas({}, str, {log: looked_up})

    def list_patterns(binders, position):
        entry = t.apply_function(log, (NODE, position))
        each = t.forall((QUORUM,), t.TRUE, holds("knows", QUORUM, entry))
        body = t.conjunction((holds("safe", entry), each))
        lemma = t.forall(binders, holds("tag.Node", NODE), body)
        return names.unfold_hypothesis_and_add_triggers(lemma).patterns

    assert list_patterns((NODE, index), index) == ((holds("at", NODE, index),),)
    assert list_patterns((NODE,), t.int_literal(0)) == ()
