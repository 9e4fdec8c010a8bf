"""A program that gives a mutable value two names is refused, or agrees with plain Python."""

from __future__ import annotations

import math

import pytest

from ..model_check.frontend.acceptance import count_rows
from .aliasing_programs import FAMILIES, SAMPLE, STRIDE, check_family, family_size
from .random_aliasing import check_seeds


@pytest.mark.critical
@pytest.mark.parametrize("family", FAMILIES)
def test_a_sample_is_refused_or_agrees(family: str) -> None:
    refused, accepted = count_rows(f"aliasing, {family}")
    assert check_family(family, SAMPLE) == {"refused": refused, "agrees": accepted}


@pytest.mark.parametrize("family", FAMILIES)
def test_the_order_visits_every_program(family: str) -> None:
    assert math.gcd(STRIDE, family_size(family)) == 1


def test_random_programs_are_refused_or_agree() -> None:
    refused, accepted = count_rows("aliasing, random")
    assert check_seeds(0, SAMPLE) == {"refused": refused, "agrees": accepted}
