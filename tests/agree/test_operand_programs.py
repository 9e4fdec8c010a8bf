"""Each operator, built-in function and method is refused, or agrees with plain Python."""

from __future__ import annotations

import math

import pytest

from ..model_check.frontend.acceptance import count_rows
from .operand_programs import FAMILIES, SAMPLE, STRIDE, check_programs, family_size, programs_of

ENGINES = ["interpreter", "inlined", "native", "step", "circuit"]

ONCE_WRONG = [
    "replace(self.reply, k=1)",
    "self.flag + n",
    "tuple(self.log if n else None)",
    "frozenset(self.numbers if n else None)",
    "self.maybe in ({n: 1} if n else None)",
    "({n: 1} if n else None).get(self.maybe)",
    "None if n == 1 else ()[1 // n :]",
    "[None] == [[None][: 1 // n]]",
    "bool({} if 1 // n else {})",
    "len({(None, 1 // n)})",
]


@pytest.mark.parametrize("family", FAMILIES)
def test_a_sample_is_refused_or_agrees(family: str) -> None:
    refused, accepted = count_rows(f"operands, {family}")
    outcomes = check_programs(programs_of(family, 0, SAMPLE), ENGINES, well_typed=True)
    assert outcomes == {"refused": refused} | {f"{x}: agrees": accepted for x in ENGINES}


def test_programs_that_were_once_translated_wrongly_agree() -> None:
    assert check_programs(ONCE_WRONG, ENGINES) == {f"{x}: agrees": len(ONCE_WRONG) for x in ENGINES}


def test_formulas_and_machine_code_raise_where_python_does() -> None:
    outcomes = check_programs(ONCE_WRONG[:3], ["first-order", "compiled"])
    assert outcomes == {"first-order: agrees": 3, "compiled: agrees": 3}


def test_an_unhashable_value_is_not_looked_for_in_a_set() -> None:
    programs = ["([n] if n else None) in {None}", "{n: 1} in {None}", "[n] in frozenset()"]
    assert check_programs(programs, ENGINES) == {"refused": 3}


@pytest.mark.parametrize("family", FAMILIES)
def test_the_order_visits_every_program(family: str) -> None:
    assert math.gcd(STRIDE, family_size(family)) == 1
