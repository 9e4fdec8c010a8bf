"""Quorum systems agree with their definitions."""

from itertools import combinations, product

import pytest

from ballotproof import weighted


@pytest.mark.critical
def test_the_weighted_quorums_are_the_minimal_sets_that_are_heavy_enough():
    sets = [frozenset(x) for size in range(4) for x in combinations(range(3), size)]
    for weights in product((1, 2, 3), repeat=3):
        for threshold in range(1, sum(weights) + 1):
            heavy = [x for x in sets if sum(weights[i] for i in x) >= threshold]
            minimal = {x for x in heavy if not any(y < x for y in heavy)}
            assert set(weighted(weights, threshold)(3)) == minimal
