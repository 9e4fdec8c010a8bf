"""A lemma comes after those that it cites."""

from unittest.mock import Mock

import pytest

from ballotproof.model_check.induction.obligations.lemma_order import order_by_citations


@pytest.mark.parametrize(
    ("cites", "derived", "order"),
    [
        ({"a": "c"}, "", "cab"),
        ({"a": "b", "b": "c"}, "a", "cba"),
        ({"a": "b", "b": "a"}, "", "abc"),
        ({"a": "b", "b": "a"}, "a", "bac"),
    ],
    ids=["by steps", "a chain", "mutual", "mutual, and one is derived"],
)
def test_the_order_follows_the_citations(cites, derived, order):
    lemmas = {x: Mock(cites=[*cited], is_derived=x in derived) for x, cited in cites.items()}
    assert order_by_citations([*"abc"], lemmas) == [*order]
