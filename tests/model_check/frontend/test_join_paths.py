"""Early returns in a row keep their meaning, and the translation grows gently with them."""

from collections import Counter

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.induction.validation.finite_structure import FiniteStructure
from ballotproof.model_check.ir.walk import subexpressions
from ballotproof.model_check.passes.inline import inline
from ballotproof.model_check.passes.inline_effects import inline_effects

from ...agree.jump_programs import SPECIFICATION, check_program, indent
from ...agree.two_engines import compare, loaded


@pytest.mark.critical
@pytest.mark.parametrize("seed", range(8))
def test_joined_paths_agree_with_python(seed):
    assert Counter(check_program(seed)) == {"agrees in 5 states": 1, "joined": 1}


def measure_size(place, count, is_nested=False):
    jump = "return" if place in ("effect", "action") else "return x + 1"
    lines = []
    for i in range(count):
        lines += [f"if x > {i % 3}:", f"    if self.done == {i}:", f"        {jump}"]
        lines += [f"    y{i} = 1", "else:", f"    y{i} = 2", f"x = (x + y{i}) % 5"]
    lines = ["x = start", *(["if x > 0:", *indent(lines, 1)] if is_nested else lines)]
    bodies = dict.fromkeys(["pure", "effect", "both", "action"], "        x = start")
    bodies[place] = "\n".join(indent([*lines, *["self.last = x"] * (place != "pure")], 2))
    with loaded(SPECIFICATION.format(**bodies)) as (model,):
        compare(model, spec=(spec := inline(inline_effects(read(model.protocol, model)))))
    bodies = [x.body for x in (*spec.actions, *spec.functions)]
    return sum(1 for body in bodies for _ in subexpressions(body))


@pytest.mark.parametrize("place", ["pure", "effect", "both", "action"])
def test_the_size_is_linear_in_the_returns(place):
    assert measure_size(place, 12) < 2.2 * measure_size(place, 6)


@pytest.mark.critical
def test_the_returns_within_a_branch_are_joined_too():
    small, large = (measure_size("action", x, is_nested=True) for x in (5, 7))
    assert large < 2 * small


def test_a_shared_term_is_evaluated_once():
    """As a tree, it has 3**60 nodes."""
    x = term = t.variable("x", t.INT)
    for i in range(60):
        term = t.ite(t.compare("<", term, t.int_literal(i)), t.add(term, term), t.add(term, x))
    structure = FiniteStructure({}, {})
    assert [structure.evaluate(term, {x: n}) for n in (1, 2)] == [61, 122]
