"""Specifications that the front end once translated wrongly, mostly into "holds".

Plain Python finds a violation or a run-time error in each. The checker must find the same, or
refuse the file. With the fix reverted (:mod:`.mutants`), the wrong translation must come back.
"""

from __future__ import annotations

import pytest

from ballotproof.model_check.backends.plain_python import PlainPythonSystem
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import InternalError, SpecError

from ..agree.two_engines import Disagreement, compare
from .mutants import CASES, MUTANTS, load

EXPECTED = {
    "assigned_eq": "BP134",
    "borrowed_super": "Violated",
    "called_node": "Violated",
    "captured_field": "BP414",
    "captured_in_loop": "Violated",
    "dead_global": "BP201",
    "early_initial_value": "BP130",
    "early_return": "BP130",
    "extra_argument": "BP318",
    "field_twice_in_pattern": "BP318",
    "frozenset_in_set_field": "BP404",
    "guard_binds_in_loop": "BP218",
    "guard_in_loop": "BP208",
    "inherited_hook": "BP134",
    "inherited_order": "BP134",
    "init_only_field": "BP134",
    "int_subclass": "BP303",
    "keyword_field": "Violated",
    "lost_index": "BP504",
    "lost_member": "BP504",
    "lost_part": "BP504",
    "made_helpers": "Violated",
    "member_by_spelling": "Violated",
    "named_field": "BP402",
    "none_in_element": "Violated",
    "or_of_sets": "Violated",
    "other_text": "BP141",
    "own_range": "BP105",
    "own_setattr": "BP134",
    "parameter_hides_global": "BP218",
    "private_parameter": "BP301",
    "set_as_argument": "BP107",
    "shared_constant": "BP134",
    "shared_set": "BP226",
    "single_key": "BP406",
    "super_in_generator": "BP221",
    "truth_in_loop": "BP338",
    "unbound_in_comprehension": "BP218",
    "unhashable_element": "BP336",
}
SAME_STEPS = {"guard_in_loop", "other_text"}
"""Their mutants accept the file, and take the same steps as the Python engine."""


@pytest.mark.parametrize("name", EXPECTED)
def test_the_verdict_is_that_of_python_or_a_refusal(name: str) -> None:
    (model,) = load(CASES / f"{name}.py").MODELS
    try:
        found = type(check(model, engine=Engine.INTERPRET)).__name__
    except SpecError as error:
        found = error.code
    assert found == EXPECTED[name]


@pytest.mark.parametrize("name", sorted(MUTANTS.keys() & EXPECTED.keys() - SAME_STEPS))
def test_the_mutant_disagrees_with_python(name: str) -> None:
    case, reverted = MUTANTS[name]
    with reverted(), pytest.raises((Disagreement, InternalError)):
        compare(load(case).MODELS[0])


@pytest.mark.parametrize("name", sorted(SAME_STEPS))
def test_the_mutant_accepts_what_is_refused(name: str) -> None:
    case, reverted = MUTANTS[name]
    with reverted():
        (model,) = load(case).MODELS
        assert read(model.protocol, model).actions


def test_the_python_engine_runs_the_code_and_not_another_text() -> None:
    python = PlainPythonSystem(load(CASES / "other_text.py").MODELS[0])
    assert python.broken_invariants(python.initial()[0]) == ["safe"]
