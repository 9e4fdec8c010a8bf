"""The engines agree on random specifications with recursion, ``the`` and sets of choices.

Method: as in the soak; ``python -m tests.agree.soak --expanded`` compares any number of them.
"""

from __future__ import annotations

import pytest

from tests.levels.rotation import rotate

from .random_expanded import from_seed
from .soak import BY_FORMULAS, compare

CONSTRUCTS = ("@recursive(", "the(", "subsets(", "sequences(", "functions(", "replace(")
QUICK = (207, 294, 630, 859, 1037, 1105, 1197, 1284)
"""Short ones, with each construct and both mistakes among them."""


def test_each_construct_in_all_engines() -> None:
    texts = [from_seed(seed).text for seed in QUICK]
    assert min(sum(x in text for text in texts) for x in CONSTRUCTS) >= 3
    found = [compare(seed, states=30, python=10, formulas=True, expanded=True) for seed in QUICK]
    assert {"BP516", "BP518"} <= {code for x in found for code in x.explored.codes}


@pytest.mark.slow
@pytest.mark.parametrize("first", range(200, 1000, 100))
@pytest.mark.nightly
def test_many(first: int) -> None:
    for seed in rotate(range(first, first + 100)):
        compare(seed, python=20, formulas=seed % BY_FORMULAS == 0, expanded=True)
