"""A function that is split into parts computes what the whole one does."""

import random
import re

import pytest

from ballotproof.model_check.native.lower import outlining
from ballotproof.model_check.native.lower.adaptive_bounds import Bounds
from ballotproof.model_check.native.lower.code_writer import GeneratedFunction, ProgramWriter
from ballotproof.model_check.native.machine import units
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram

from ..machine.test_emit import statements

HEAD = "OFF = 0\nT = (4, -1, 2)\n"
NAMES = tuple(f"f{i}" for i in range(12))


@pytest.mark.parametrize("longest", [60, 700, 3000])
def test_random_functions_mean_the_same_in_parts(longest, monkeypatch):
    """Locals that outlive an iteration, returns from deep inside, and loops that are left."""
    monkeypatch.setattr(outlining, "LONGEST", longest)
    monkeypatch.setattr(units, "SHORTEST", 1500)
    chance, program = random.Random(longest), ProgramWriter(Bounds())
    for name in NAMES:
        body = [x for _ in range(3) for x in statements(chance, 3, False)]
        body = ["c1 = 0", *body, "return a + 200 * b + 40000 * c ^ x", "a = 0", "b = 0"]
        text = "\n    ".join([f"def {name}(m, x, y, tmp):", *body])
        program.functions.append(GeneratedFunction(name, re.sub(r"\bc\b", "c1", text)))
    whole = InterpretedProgram(HEAD + program.text())
    outlining.split_long_functions(program)
    assert len(program.functions) > len(NAMES) + 5
    text = HEAD + program.text()
    for code in InterpretedProgram(text), CompiledProgram(text, exported=NAMES, cache=False):
        scratch = code.allocate(program.scratch_words + 1)
        for name in NAMES * 20:
            x, y = chance.randrange(-3, 9), chance.randrange(-3, 9)
            expected = whole.function(name)(whole.allocate(2), x, y, None)
            assert code.function(name)(code.allocate(2), x, y, scratch) == expected, (name, x, y)


def test_no_part_is_much_longer_than_the_limit():
    lines = [f"x{i + 1} = x{i} + ld(tmp, {i})" for i in range(20_000)]
    program = ProgramWriter(Bounds())
    text = "\n    ".join(["def f(x0, tmp):", *lines, "return x20000"])
    program.functions.append(GeneratedFunction("f", text))
    outlining.split_long_functions(program)
    assert max(len(x.text) for x in program.functions) < 1.5 * outlining.LONGEST
