"""Texts that are long or deep, as generators write them, run in machine code."""

import pytest

from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.machine.runtime import CompiledProgram
from ballotproof.spec.lang.errors import Unsupported

from .test_constructs import text_of
from .test_native import agree
from .two_engines import loaded


def each(pattern, count):
    return "".join(pattern.format(i=i, j=i + 1) for i in range(count))


TEXTS = {
    "elif": text_of(each("if self.n == {i}: self.n = {j}\nel", 190) + "se: self.n = 0"),
    "else": text_of("self.n = " + each("{j} if self.n == {i} else ", 190) + "0"),
    "else that can fail": text_of(
        "self.n = "
        + each("{j} + self.log[{i} % 1] if self.n == {i} // len(self.log) else ", 150)
        + "0"
    ),
    "guards": text_of(
        each("require(self.n * len(self.log) * 99 != 300 + {i})\n", 150) + "self.n += 1"
    ),
    "statements": text_of(each("self.n = (self.n * 3 + {i}) % 7\n", 1_200)),
    "branches": text_of(each("if self.n == {i} % 9: self.n = {j} % 7\n", 400)),
    "difference": text_of("self.n = (" + each("self.n * {i} - ", 190) + "1) % 9"),
    "nodes": text_of("self.group |= {a}; self.up[a] = len(self.group) > 1").replace(
        "Node: 2", "Node: 500"
    ),
    "table": text_of("self.n = tuple(i * i % 997 for i in range(3000))[self.n + 1]"),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", TEXTS)
def test_it_agrees_with_the_interpreter(name):
    with loaded(TEXTS[name].replace("class Quorum(QuorumOf[Node]): pass", "")) as (model,):
        agree(model, Limits(states=400), CompiledProgram)


@pytest.mark.slow
def test_255_actions_and_no_more():
    action = (
        "@action\n    def a{i}(self) -> None:\n        require(self.n == {i}); self.n = {j}\n    "
    )
    most, more = (
        text_of("self.n = 0").replace("@step_i", each(action, k - 2) + "@step_i")
        for k in (255, 256)
    )
    with loaded(most) as (model,):
        agree(model, Limits(), CompiledProgram)
    with loaded(more) as (model,), pytest.raises(Unsupported, match="more than 255 actions"):
        agree(model, Limits(), CompiledProgram)
