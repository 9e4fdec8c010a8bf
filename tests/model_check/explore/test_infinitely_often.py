"""Checking recurrences as fairness conditions gives the answers of the plain tableau."""

from itertools import product
from random import Random

import pytest

from ballotproof.model_check.explore import ltl_product
from ballotproof.model_check.explore.graph import NOT_YET, Graph
from ballotproof.model_check.explore.infinitely_often import split_off_infinitely_often
from ballotproof.model_check.explore.ltl_tableau import (
    Always,
    Atom,
    Conjunction,
    Disjunction,
    Eventually,
    automaton_transitions,
    flatten_conjunction,
    negate_formula,
)

STATES, ATOMS = 5, 3


def draw_graph(random):
    """A graph in which each state is reachable from state 0, with two fairness conditions."""
    graph = Graph(range(STATES))
    graph.initial, graph.strong = [0], frozenset(random.sample(range(4), 2))
    for v in range(STATES):
        targets = {*random.sample(range(STATES), 2), min(v + 1, STATES - 1)} - {v}
        taken = [frozenset(random.sample(range(2), random.randrange(2))) for _ in targets]
        graph.targets.extend(targets)
        graph.taken.extend(map(graph.intern_fairness_condition_set, taken))
        graph.enabled.append(graph.intern_fairness_condition_set(frozenset().union(*taken)))
        graph.first.append(len(graph.targets))
        graph.depth.append(v)
        graph.parent.append(v - 1 if v else NOT_YET)
    return graph


def draw_conjunct(random):
    def atom(*, of_step=False):
        return Atom(random.randrange(ATOMS) + ATOMS * of_step, of_step, random.random() < 0.5)

    often = Always(Eventually(atom(of_step=random.random() < 0.5)))
    return random.choice(
        [
            often,
            Disjunction((often, Always(Eventually(atom())))),
            Disjunction((often, Eventually(Always(atom())))),
            Disjunction((often, Eventually(Always(atom(of_step=True))))),
            Eventually(Conjunction((atom(), often))),
            Always(Conjunction((Disjunction((atom(), Eventually(atom()))), often))),
            Eventually(Always(atom())),
        ]
    )


@pytest.mark.parametrize("seed", range(3))
def test_the_tableau_finds_a_lasso_for_the_same_random_formulas(seed, monkeypatch):
    random, answers = Random(seed), []
    for _ in range(40):
        graph = draw_graph(random)
        formulas = flatten_conjunction(draw_conjunct(random) for _ in range(random.randint(1, 3)))
        true = {
            (atom, v, w)
            for atom in range(2 * ATOMS)
            for v in range(STATES)
            for w in range(STATES)
            if random.random() < 0.3
        }

        def is_satisfiable(graph=graph, formulas=formulas, true=true):
            lasso = ltl_product.find_accepted_lasso(
                graph, formulas, lambda *at: at in true, lambda: None
            )
            return lasso is not None

        answers.append(is_satisfiable())
        with monkeypatch.context() as patch:
            patch.setattr(
                ltl_product, "split_off_infinitely_often", lambda formulas: (formulas, [])
            )
            assert is_satisfiable() == answers[-1], formulas
    assert set(answers) == {False, True}


def test_fairness_conditions_need_no_automaton():
    def fairness(i, shape):
        return Disjunction((shape(Atom(i, False, False)), Always(Eventually(Atom(100 + i, True)))))

    weak = [fairness(i, lambda f: Always(Eventually(f))) for i in range(40)]
    strong = [fairness(i, lambda f: Eventually(Always(f))) for i in range(40)]
    rest, recurrences = split_off_infinitely_often(flatten_conjunction([*weak, *strong]))
    assert len(automaton_transitions(rest)) == 1
    assert sorted(each.trigger is None for each in recurrences) == [False] * 40 + [True] * 40


def test_a_negated_conditional_has_the_behaviours_of_de_morgans_form():
    random, answers = Random(0), []
    for _ in range(60):
        graph, test = draw_graph(random), Atom(0, False, random.random() < 0.5)
        other = random.choice([negate_formula(test), negate_formula(test), test, Atom(1, False)])
        branches = [Conjunction((guard, draw_conjunct(random))) for guard in (test, other)]
        places = product(range(2 * ATOMS), range(STATES))
        true = {place for place in places if random.random() < 0.6}
        ours, de_morgans = (
            ltl_product.find_accepted_lasso(
                graph, formulas, lambda atom, v, _, true=true: (atom, v) in true, lambda: None
            )
            is None
            for formulas in (
                flatten_conjunction([negate_formula(Disjunction(tuple(branches)))]),
                flatten_conjunction(map(negate_formula, branches)),
            )
        )
        assert ours == de_morgans, branches
        answers.append(ours)
    assert set(answers) == {False, True}


def test_the_automaton_of_a_negated_conditional_follows_one_branch():
    yes = Conjunction((Atom(0, False), Eventually(Atom(1, False))))
    no = Conjunction((Atom(0, False, False), Eventually(Atom(2, False))))
    moves = automaton_transitions(frozenset([negate_formula(Disjunction((yes, no)))]))
    assert [len(move.after) for move in moves] == [1, 1]
