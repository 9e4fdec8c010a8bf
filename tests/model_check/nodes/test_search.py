"""The tables and the reductions, against the engines that have neither."""

import pytest

from ballotproof.model_check.discovery.system_loading import Engine, build_transition_system
from ballotproof.model_check.explore.breadth_first import breadth_first
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, RuntimeErrorFound
from ballotproof.model_check.nodes.loading import tabulate

from .differential import MOST_STATES, compare, generate_model
from .generated_nodes import LAYERED


@pytest.mark.critical
def test_the_reduced_search_reaches_what_the_full_search_does(tmp_path, sample):
    kinds = [compare(seed, tmp_path) for seed in range(40 if sample else 200)]
    assert {"holds", "violated", "error"} <= set(kinds)
    assert kinds.count("too large") < len(kinds) / 5


@pytest.mark.critical
def test_it_does_so_with_roles_and_time(tmp_path, sample):
    kinds = [compare(LAYERED + seed, tmp_path) for seed in range(12 if sample else 60)]
    assert {"holds", "violated"} <= set(kinds)
    assert kinds.count("too large") < len(kinds) / 2


@pytest.mark.parametrize("seed", [0, 1, 2])
def test_the_kernel_does_the_same_in_cpython(seed, tmp_path):
    assert compare(seed, tmp_path, native=False) == compare(seed, tmp_path) != "too large"


def counts(system):
    try:
        found = breadth_first(system, PropertyChecker(system, ()), Limits(states=MOST_STATES))
    except RuntimeErrorFound as error:
        return error.error.code, len(error.path.steps)
    return found.complete and (found.states, found.outside, found.depth)


@pytest.mark.critical
@pytest.mark.parametrize("is_translated", [True, False])
def test_the_tables_have_the_states_of_the_cluster_model(is_translated, tmp_path, sample):
    compared = 0
    count = 10 if sample else 40
    for seed in (*range(1000, 1000 + count), *range(LAYERED, LAYERED + count // 2)):
        model = generate_model(seed, tmp_path, draws=is_translated)
        if hasattr(model.protocol, "max_crashes"):  # the tables count restarts for each node
            continue
        expected = counts(build_transition_system(model, Engine.INTERPRET))
        with model.universe() as universe:
            tables = tabulate(model, universe, is_translated=is_translated)
            with tables.graph.checks.applying():
                assert counts(tables) == expected, seed
        compared += bool(expected)
    assert compared >= 5
