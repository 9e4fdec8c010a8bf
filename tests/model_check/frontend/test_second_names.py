"""An object keeps its identity under a second name, or the program is refused."""

import pytest

from ...agree.aliasing_programs import check_program
from ...agree.two_engines import compare, loaded
from .second_names import ACCEPTED, HARMLESS_CHANGES, NEAR_MISSES, OBJECTS


@pytest.mark.parametrize("name", HARMLESS_CHANGES)
def test_a_harmless_variant_agrees_with_plain_python(name: str) -> None:
    with loaded(OBJECTS._replace(step=HARMLESS_CHANGES[name]).text) as (model,):
        found = compare(model)
    assert (found.states, found.broken, found.codes) == (3, set(), set())


@pytest.mark.parametrize("name", ACCEPTED)
def test_a_program_agrees_with_plain_python(name: str) -> None:
    assert check_program(ACCEPTED[name]) == "agrees"


@pytest.mark.parametrize("name", NEAR_MISSES)
def test_a_near_miss_is_refused_or_agrees(name: str) -> None:
    assert check_program(NEAR_MISSES[name]) in ("refused", "agrees")
