"""A check is left out only where it cannot fail."""

import random

from ballotproof.model_check.native.lower import terms as t
from ballotproof.model_check.native.lower.implication import follows_from_facts

W = t.Name("w")
NUMBERS = [t.Bits(W, 0, 2), t.Bits(W, 2, 2), t.Bits(W, 4, 1), t.Name("x"), t.Const(0)]


def test_what_follows_is_true_wherever_the_facts_are():
    chance, proved = random.Random(0), 0

    def condition():
        a, b = (t.add(x, t.Const(chance.choice((0, 0, 1, -1)))) for x in chance.sample(NUMBERS, 2))
        return chance.choice((t.less, t.less_equal, t.equal))(a, b)

    for _ in range(2_000):
        term, *facts = (condition() for _ in range(5))
        if follows_from_facts(term, [t.conjunction(facts[:2]), *facts[2:]]):
            proved += term not in facts
            parts = (f"({t.to_source(x)})" for x in (*facts, t.negation(term)))
            wrong = eval("lambda w, x: " + " and ".join(parts))
            assert not any(wrong(w, x) for w in range(32) for x in range(-3, 7)), (term, facts)
    assert proved > 100


def test_an_index_below_a_count_that_a_sequence_has():
    length, count, one = NUMBERS[0], NUMBERS[3], t.Const(1)
    facts = [t.less(one, count), t.less_equal(count, length)]
    assert follows_from_facts(t.less(one, length), facts)
    assert not follows_from_facts(t.less(t.Const(2), length), facts)
