"""Symbolic sets agree with Python's, however their unions and branches are nested."""

from itertools import product
from random import Random

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol import values as v

TESTS = [t.variable(f"test{i}", t.BOOL) for i in range(3)]
WORLDS = [dict(zip(TESTS, x, strict=True)) for x in product((t.TRUE, t.FALSE), repeat=3)]


def singleton(i):
    return v.set_from_families(lambda: [v.ElementFamily((), t.TRUE, t.int_literal(i))])


def derive(rng, sets, i):
    """Return a further symbolic set, with its members in each world."""
    (a, one), (b, other) = rng.choices(sets[-4:], k=2)
    kind, test = rng.randrange(6), rng.choice(TESTS)
    if kind == 0:
        return v.SetValue(a.root, (*a.added, (t.TRUE, t.int_literal(i)))), [x | {i} for x in one]
    if kind == 1:
        return v.set_union(a, singleton(i)), [x | {i} for x in one]
    if kind == 2:
        return v.set_union(a, b), [*map(set.union, one, other)]
    if kind == 3:
        gone = rng.randrange(i)
        kept = v.filter_set(a, lambda x: t.negate(t.equal(x, t.int_literal(gone))))
        return kept, [x - {gone} for x in one]
    chosen = [(one if x[test] is t.TRUE else other)[k] for k, x in enumerate(WORLDS)]
    return v.ite_value(test, a, b), chosen


def test_membership_and_families_are_those_of_plain_sets():
    for seed in range(300):
        rng, sets = Random(seed), [(singleton(0), [{0}] * len(WORLDS))]
        for i in range(1, 12):
            sets.append(derive(rng, sets, i))
        made, expected = sets[-1]
        families = [(x.value.value, x.guard) for x in v.element_families(made)]
        members = [(i, v.set_contains(made, t.int_literal(i))) for i in range(12)]
        for pairs in (families, members):
            found = [{i for i, x in pairs if t.substitute(x, w) is t.TRUE} for w in WORLDS]
            assert found == expected, seed


def test_a_branch_that_adds_to_a_set_does_not_copy_its_families():
    made = singleton(0)
    for i, test in enumerate(TESTS, 1):
        made = v.ite_value(test, v.set_union(made, singleton(i)), made)
    assert len([*v.element_families(made)]) == 4
