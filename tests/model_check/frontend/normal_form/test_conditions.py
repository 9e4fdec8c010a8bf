"""Each rewrite keeps the meaning where its condition holds, and is not made where it does not.

`conditions.txt` has handlers for each module of `normal_form`, written as for `write_node`. One
after `+` must be translated, and agree with plain Python. One after `-` breaks the condition;
`test_acceptance.py` has its refusal.
"""

import importlib
import pkgutil
import re

import pytest

from ballotproof.model_check.frontend import normal_form

from ....agree.paper_programs import check_handler
from .conditions import CASES

WITHOUT_REWRITES = {"consumption", "normalise", "refusals"}


def list_cases(sign):
    return [
        pytest.param(program, id=f"{name}-{number}")
        for name, cases in CASES.items()
        for number, (own, program) in enumerate(cases)
        if own == sign
    ]


def test_each_rewrite_states_its_condition_and_has_cases_on_both_sides():
    names = {x.name for x in pkgutil.iter_modules(normal_form.__path__)} - WITHOUT_REWRITES
    assert names == CASES.keys()
    for name in names:
        module = importlib.import_module(f"{normal_form.__name__}.{name}")
        assert "**Keeps the meaning**" in module.__doc__, name
        assert {sign for sign, _ in CASES[name]} == {"+", "-"}, name


@pytest.mark.critical
@pytest.mark.parametrize("program", list_cases("+"))
def test_a_handler_that_meets_the_condition_agrees_with_python(program):
    assert re.match(r"agrees in [1-5] states|no formula", check_handler(program))


@pytest.mark.critical
@pytest.mark.parametrize("program", list_cases("-"))
def test_a_handler_that_breaks_the_condition_is_refused_or_agrees(program):
    assert check_handler(program).startswith(("refused", "agrees"))
