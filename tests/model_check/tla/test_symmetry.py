"""A constant that one exchange of symmetric values changes tells those values apart."""

import pytest

from ballotproof.model_check.tla.symmetry import is_invariant_under


@pytest.mark.critical
def test_a_value_must_survive_every_exchange():
    exchanges = [lambda x: {1: 2, 2: 1}.get(x, x), lambda x: {2: 3, 3: 2}.get(x, x)]
    assert [is_invariant_under(x, exchanges) for x in (1, 2, 3, 4)] == [False, False, False, True]
