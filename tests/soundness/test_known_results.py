"""Tests whose result seems to follow from the sorts of their operands alone."""

from __future__ import annotations

import pytest

from .test_left_out import Run, run
from .test_rare_states import spike

__all__ = ["run"]

RECORD = "@record\nclass Vote:\n    n: int\n"


@pytest.mark.parametrize("test", [
    "self.maybe in (None,)",
    "(self.n, self.maybe) in ((7, None), (8, None))",
    "(self.n, self.maybe) in {(k, None) for k in range(8)}",
    "(self.n, None) in [(None, 1), (7, None)]",
    "(1,)[self.n :] in ((),)",
    "[1][self.n :] in [[]]",
    "frozenset({self.n}) - {7} in {frozenset()}",
])  # fmt: skip
def test_elements_with_none_or_an_empty_collection_are_found(run: Run, test: str) -> None:
    text = spike(f"self.n == 0 or not {test}", 7, last=3)
    assert run(text, "check", "--engine", "python")[0] == 12
    assert run(text, "check", "--engine", "interpret")[0] == 12


def test_an_element_with_none_is_not_proved_absent(run: Run) -> None:
    claim = "(self.n, self.maybe) not in {(7, None)}"
    assert run(spike(claim, 7, last=3), "check", "--engine", "python")[0] == 12
    assert run(spike(claim, 7, last=2346), "prove")[0] == 14


def test_a_value_of_another_sort_is_not_found(run: Run) -> None:
    assert run(spike("self.n not in (None,)", last=3), "check")[0] == 0


def test_a_search_without_any_known_sort_is_refused(run: Run) -> None:
    code, said = run(spike("(self.n, None) not in [(7, None)]", 7, last=3), "check")
    assert code == 65
    assert "BP412" in said


@pytest.mark.parametrize("test", [
    "isinstance(Vote(1 // (self.n - 7)), Vote)",
    "isinstance(vote(self.n), Vote)",
    "[Color.RED][self.n] in Color",
])  # fmt: skip
def test_the_operand_of_a_test_that_is_always_true_may_raise(run: Run, test: str) -> None:
    helper = "def vote(n: int) -> Vote:\n    return Vote(1 // (n - 7))\n"
    color = "from enum import Enum\nclass Color(Enum):\n    RED = 0\n"
    text = RECORD + helper + color + spike(test, 7, last=3)
    assert run(text, "check", "--engine", "interpret")[0] == 65


def test_native_code_handles_collections_without_an_element_sort(run: Run) -> None:
    claim = "len(() if self.n else ()) + len([None, None][: self.k]) == min(self.k, 2)"
    assert run(spike(claim, last=3), "check", "--engine", "native")[0] == 0


def test_a_record_without_match_args_has_only_keyword_patterns(run: Run) -> None:
    helper = """
from dataclasses import dataclass
@dataclass(frozen=True, match_args=False)
class Vote:
    n: int
def is_zero(n: int) -> bool:
    match Vote(n):
        case Vote({pattern}):
            return True
    return False
"""
    text = spike("is_zero(self.n)", last=3)
    assert run(helper.format(pattern="n=0") + text, "check")[0] == 0
    assert "BP318" in run(helper.format(pattern="0") + text, "check")[1]
