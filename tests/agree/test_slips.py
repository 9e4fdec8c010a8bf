"""Specifications with a slip of the pen, which the generator is too careful to make.

In a random specification one expression takes the place of another, or a guard is left out. Most
such texts are refused, with a message; on the others all engines must agree, as on any.
"""

import ast
import copy
import random

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.spec.lang.errors import SpecError

from .random_specs import from_seed
from .settings import quickly
from .test_native import agree
from .two_engines import compare, loaded

NO_VALUES = ("func", "annotation", "returns", "decorator_list", "pattern")


def places(node):
    """Each expression that is read, with the function that replaces it."""
    for name, held in ast.iter_fields(node):
        for i, child in enumerate(held if isinstance(held, list) else [held]):
            if name in NO_VALUES or not isinstance(child, ast.AST):
                continue
            written = isinstance(getattr(child, "ctx", None), ast.Store)
            whole = isinstance(node, ast.Expr) or isinstance(child, ast.Slice | ast.Starred)
            named = isinstance(child, ast.Name) and (child.id == "self" or child.id[0].isupper())
            if isinstance(child, ast.expr) and not (written or whole or named):
                yield child, (held, i) if isinstance(held, list) else (vars(node), name)
            yield from places(child)


def slipped(text, seed):
    """The text with one slip."""
    chance = random.Random(seed)
    tree = ast.parse(text)
    methods = [list(places(f)) for f in ast.walk(tree) if isinstance(f, ast.FunctionDef)]
    (found,) = chance.choices(methods, [len(m) for m in methods])
    old, (holder, key) = chance.choice(found)
    inside = list(places(old))
    new, _ = chance.choice(inside if inside and chance.random() < 0.5 else found)
    holder[key] = copy.deepcopy(new)
    return ast.unparse(tree) + "\n"


@pytest.mark.filterwarnings("ignore::SyntaxWarning")
@pytest.mark.parametrize("count", [25, pytest.param(2_500, marks=pytest.mark.slow)])
@pytest.mark.nightly
def test_a_slip_is_refused_or_means_the_same_to_all_engines(count):
    taken = 0
    for seed in range(count):
        with loaded(slipped(from_seed(seed).text, seed)) as (model,), quickly(seed):
            try:
                spec = read(model.protocol, model)
                system = Interpreter(spec, model)
            except SpecError:
                continue
            taken += 1
            compare(model, lambda *_, made=system: made, spec=spec, states=10, steps=60)
            agree(model, Limits(states=20), InterpretedProgram, (), system=system)
    assert taken >= count // 10
