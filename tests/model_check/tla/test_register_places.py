"""Wherever registers are written and read, a formula sees what it sees in TLC, or is refused."""

from collections import Counter
from pathlib import Path

import pytest

from benchmarks.oracles.tlc_oracle import our_answer

from .register_places import CASES, Case, read_observations

SAMPLE = [
    *CASES[::61],
    Case("plain", "invariant", "invariant", "counted"),
    Case("plain", "action", "action", "counted"),
    Case("symmetry", "state", "constraint", "counted"),
    Case("live", "view", "invariant", "counted"),
]
FAILURES = ("violated", "error", "assumption false")


def classify(folder: Path, case: Case, seen: list[int] | None) -> str:
    """Check the claim that the reader observes nothing but what it observes in TLC."""
    claim = "@ >= 0" if seen is None else rf"@ \in {{{', '.join(map(str, seen))}}}"
    answer = our_answer(case.write(folder, claim))
    if "is not supported" in answer.detail:
        return "refused"
    if answer.verdict in (("error",) if seen is None else ("holds", "unknown")):
        return "agrees"
    assert answer.verdict in FAILURES, case
    return "false alarm"


def count_outcomes(folder: Path, cases: list[Case]) -> Counter[str]:
    observations, outcomes = read_observations(), Counter[str]()
    for case in cases:
        outcome = classify(folder, case, observations[case])
        outcomes[outcome] += 1
        for value in (observations[case] or ()) if outcome != "refused" else ():
            assert our_answer(case.write(folder, f"@ # {value}")).verdict in FAILURES, (case, value)
    return outcomes


def test_a_sample_of_places(tmp_path: Path) -> None:
    assert count_outcomes(tmp_path, SAMPLE) == {"agrees": 13, "refused": 2, "false alarm": 1}


@pytest.mark.slow
@pytest.mark.nightly
def test_all_places(tmp_path: Path) -> None:
    """TLCSet in a liveness formula is refused only after the search, which may fail first."""
    assert count_outcomes(tmp_path, CASES) == {"agrees": 558, "refused": 128, "false alarm": 45}
