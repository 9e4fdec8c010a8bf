"""Symmetry reduction hides no error of an abstract step."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.spec.lang import (
    Const,
    Map,
    Model,
    Protocol,
    Sort,
    action,
    fill,
    refines,
    require,
)
from ballotproof.spec.lang.errors import SpecError

ENGINES = pytest.mark.parametrize("engine", [Engine.INTERPRET, Engine.NATIVE])


class Node(Sort):
    pass


class Counting(Protocol):
    mark = Const[int]()
    only = Const[Node | None]()

    weight: Map[Node, int]
    count: int

    def init(self) -> None:
        self.weight = fill(Node, 1 - self.mark)
        self.count = 0

    @action
    def pick(self, n: Node) -> None:
        require(self.count == 0 and (self.only is None or self.only == n))
        self.weight[n] = self.mark
        self.count = 1

    @action
    def tick(self) -> None:
        require(0 < self.count < 600)
        self.count += 1

    def divides(self) -> bool:
        """True, but an error at count 187 if the first node has no weight."""
        return any(1 // (self.weight[n] + abs(3 * self.count - 561)) >= 0 for n in Node)


class Abstract(Counting):
    @action
    def tick(self) -> None:
        require(self.divides())
        super().tick()


class Refining(Counting):
    @refines(Abstract)
    def abstract(self) -> Abstract:
        return Abstract(weight=self.weight, count=self.count)


def model_of(protocol: type[Protocol], mark: int, only: int | None = None) -> Model:
    constants = {"mark": mark, "only": only}
    return Model(name="m", protocol=protocol, sizes={Node: 2}, constants=constants)


@ENGINES
@pytest.mark.parametrize("mark", [0, 1])
def test_an_error_in_a_part_of_an_orbit_is_found(mark: int, engine: Engine) -> None:
    model = model_of(Refining, mark)
    with pytest.raises(SpecError, match="BP515"):
        check(model, engine=Engine.PYTHON)
    with pytest.raises(SpecError, match="BP515"):
        check(replace(model, symmetry=True), engine=engine)


@ENGINES
def test_an_error_that_python_never_reaches_is_ignored(engine: Engine) -> None:
    model = model_of(Refining, 1, only=1)
    assert isinstance(check(model, engine=Engine.PYTHON), Holds)
    assert isinstance(check(replace(model, symmetry=True), engine=engine), Holds)
