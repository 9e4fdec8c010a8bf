"""Seeded triggers change the form of a formula, and never its meaning."""

import random
from itertools import product

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.seeded_triggers import with_seeded_triggers

RELATION = t.Function("r", ("S", "S"), t.BOOL)
CONSTANT = t.apply_function(t.Function("c", (), "S"))


def random_formula(chance, terms, depth):
    def part(*more):
        return random_formula(chance, [*terms, *more], depth - 1)

    x, pair = t.variable(f"x{depth}", "S"), chance.choices(terms, k=2)
    forms = [
        lambda: t.apply_function(RELATION, pair),
        lambda: t.equal(*pair),
        lambda: t.negate(part()),
        lambda: t.conjunction([part(), part()]),
        lambda: t.disjunction([part(), part()]),
        lambda: t.implies(part(), part()),
        lambda: t.equal(part(), part()),
        lambda: t.ite(part(), part(), part()),
        *[lambda: t.forall([x], t.TRUE, part(x, x)), lambda: t.exists([x], t.TRUE, part(x, x))] * 3,
    ]
    return chance.choice(forms[2:] if depth else [forms[0], *forms[:2]])()


def evaluate(f, rows, values):
    """Evaluate over two elements, both of which are seeds."""
    if f.binders:
        each = (
            dict(zip(f.binders, x, strict=True)) for x in product((0, 1), repeat=len(f.binders))
        )
        return (all if f.op == "forall" else any)(
            evaluate(f.args[0], rows, values | x) for x in each
        )
    args = tuple(evaluate(x, rows, values) for x in f.args)
    return {
        "true": lambda: True,
        "false": lambda: False,
        "var": lambda: values[f],
        "app": lambda: args in rows if f.function == RELATION else bool(args),
        "not": lambda: not args[0],
        "and": lambda: all(args),
        "or": lambda: any(args),
        "implies": lambda: args[0] <= args[1],
        "=": lambda: args[0] == args[1],
        "ite": lambda: args[1] if args[0] else args[2],
    }[f.op]()


def test_random_formulas_keep_their_truth_values():
    chance, seen = random.Random(0), []
    for _ in range(500):
        f = random_formula(chance, [CONSTANT], 4)
        made = t.conjunction(x for _, x in with_seeded_triggers([("goal", f)]))
        for _ in range(4):
            rows = {x for x in product((0, 1), repeat=2) if chance.random() < 0.5}
            seen.append(evaluate(f, rows, {}))
            assert evaluate(made, rows, {}) == seen[-1]
    assert 500 < sum(seen) < 1500


def test_an_alternation_is_instantiated_only_for_seeds():
    x, y = t.variable("x", "S"), t.variable("y", "S")
    f = t.forall([x], t.TRUE, t.exists([y], t.TRUE, t.apply_function(RELATION, (x, y))))
    (_, made), _ = with_seeded_triggers([("axiom", f)])
    assert [[x.name for x in pattern] for pattern in made.patterns] == [["seed/S"]]


def test_the_cases_of_a_goal_say_what_it_says():
    chance, split = random.Random(1), 0
    pairs = list(product((0, 1), repeat=2))
    for _ in range(500):
        f = random_formula(chance, [CONSTANT], 4)
        cases = t.cases_of(f)
        split += len(cases) > len(t.conjuncts(f))
        for rows in product((False, True), repeat=4):
            given = {x for x, is_in in zip(pairs, rows, strict=True) if is_in}
            assert evaluate(f, given, {}) == all(evaluate(x, given, {}) for x in cases)
    assert split > 10
