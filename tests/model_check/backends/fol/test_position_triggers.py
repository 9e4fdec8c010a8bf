"""Triggers by positions keep a formula's meaning, and hoisting keeps whether it can be true."""

import random
from itertools import product

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.hoisting import hoist_closed_quantifiers
from ballotproof.model_check.backends.fol.position_triggers import PositionTriggers
from ballotproof.model_check.backends.fol.signature import Signature
from ballotproof.model_check.induction.solving.strategies import BY_POSITIONS
from tests.model_check.backends.fol.test_seeded_triggers import CONSTANT, evaluate, random_formula


def cases(count):
    rng = random.Random(0)
    for _ in range(count):
        rows = {x for x in product((0, 1), repeat=2) if rng.random() < 0.5}
        yield random_formula(rng, [CONSTANT], 4), rows


def test_triggers_keep_truth_values():
    add_triggers, changed = PositionTriggers(Signature(BY_POSITIONS), ()), 0
    for f, rows in cases(400):
        made = dict(add_triggers([("goal", f)]))
        assert evaluate(t.conjunction(made.values()), rows, {}) == evaluate(f, rows, {})
        changed += made["goal"] is not f
    assert changed > 100


def test_a_formula_is_true_exactly_if_some_values_of_the_names_make_it_so():
    named = 0
    for f, rows in cases(400):
        made = t.conjunction(x for _, x in hoist_closed_quantifiers([("goal", f)]))
        names = [x for x in t.subterms(made) if x.name.startswith("hoisted")]
        choices = product((t.TRUE, t.FALSE), repeat=len(names))
        each = (t.replace_subterms(made, dict(zip(names, x, strict=True))) for x in choices)
        assert any(evaluate(x, rows, {}) for x in each) == evaluate(f, rows, {})
        named += bool(names)
    assert named > 50
