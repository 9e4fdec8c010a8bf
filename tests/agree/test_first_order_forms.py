"""The texts of :mod:`.first_order_forms` are proved often, and expose a wrong encoding."""

from __future__ import annotations

from collections import Counter
from importlib import import_module
from typing import Any

import pytest

from ballotproof.model_check.backends.fol import cardinality, extrema, intersections, terms

from .from_text import FORMS, outcomes
from .two_engines import Disagreement

encode, varying_parts = extrema.ExtremumEncoder.encode, cardinality._varying_parts


def least_element(*given: Any, **_: bool) -> object:
    return encode(*given, greatest=False)


def first_part(g: Any) -> Any:
    return varying_parts(g)[:1]


FAULTS: dict[str, tuple[object, str, object, int]] = {
    "half is a majority": (intersections.Intersection, "arithmetic", terms.TRUE, 133_561),
    "votes for any value": (cardinality, "_varying_parts", first_part, 3_341),
    "max is min": (extrema.ExtremumEncoder, "encode", least_element, 20_701),
}
"""Wrong encodings, each with a seed that shows it. The seeds change with the generator."""


def test_a_slice_of_the_soak() -> None:
    counts = Counter(x for seed in range(151, 151 + 20 * FORMS, FORMS) for x in outcomes(seed))
    assert counts["attempted"] >= 15, counts
    assert counts["proved"] >= 8, counts


@pytest.mark.critical
@pytest.mark.parametrize("name", FAULTS)
def test_a_wrong_encoding_is_found_without_translation_validation(
    name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    module, function, wrong, seed = FAULTS[name]
    assert "proved" not in list(outcomes(seed))
    prove = import_module("ballotproof.model_check.runs.proving.prove")
    monkeypatch.setattr(prove, "cross_check_encodings_with_python", lambda *_: prove.NOT_VALIDATED)
    monkeypatch.setattr(prove, "compare_every_branch", lambda *_, **__: prove.BranchCoverage())
    monkeypatch.setattr(module, function, wrong)
    with pytest.raises(Disagreement, match="is proved, and false in Python"):
        list(outcomes(seed))
