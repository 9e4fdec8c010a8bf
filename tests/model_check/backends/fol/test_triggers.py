"""A hypothesis is instantiated at the terms that its triggers name."""

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.position_triggers import PositionTriggers
from ballotproof.model_check.backends.fol.signature import Signature
from ballotproof.model_check.backends.fol.triggers import add_sequence_lookup_triggers
from ballotproof.model_check.induction.solving.strategies import BY_POSITIONS

pytestmark = pytest.mark.critical

INDEX = t.variable("i", t.INT)
ENTRY = t.apply_function(t.Function("log", (t.INT,), t.INT), [INDEX])
IS_POSITIVE = t.compare("<", t.int_literal(0), ENTRY)


def test_a_claim_about_each_entry_is_triggered_by_a_lookup():
    mark = t.Function("looked_up", (t.INT,), t.BOOL)
    claim = t.forall([INDEX], t.TRUE, IS_POSITIVE)
    made = add_sequence_lookup_triggers(claim, {ENTRY.function: mark})
    assert made.patterns == ((t.apply_function(mark, made.binders),),)


def test_the_definition_of_a_minimum_is_instantiated_just_below_it():
    least = t.apply_function(t.Function("least", (), t.INT))
    definition = t.forall([INDEX], IS_POSITIVE, t.compare("<=", least, INDEX))

    def has_predecessor(extrema):
        made = PositionTriggers(Signature(BY_POSITIONS), extrema)([("minimum", definition)])
        return any(t.add(least, t.int_literal(-1)) in t.subterms(x) for _, x in made)

    assert [has_predecessor([least.function]), has_predecessor([])] == [True, False]
