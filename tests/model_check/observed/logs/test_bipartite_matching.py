"""The matching is as large as the largest one that brute force finds."""

from __future__ import annotations

from itertools import product

from ballotproof.model_check.observed.logs.bipartite_matching import find_unmatched


def test_every_small_graph() -> None:
    capacity = {"a": 1, "b": 2, "c": 1}
    for options in product(["", "a", "b", "ab", "ca", "bc", "abc"], repeat=4):
        fewest = min(
            choice.count("-")
            for choice in product(*(x + "-" for x in options))
            if all(choice.count(x) <= n for x, n in capacity.items())
        )
        assert len(list(find_unmatched(options, capacity))) == fewest, options
