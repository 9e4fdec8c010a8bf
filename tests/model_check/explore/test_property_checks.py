"""A search that starts again checks all that the first one did."""

import pytest

from ballotproof import Model, Protocol, action, invariant, reachable, refines, step_invariant
from ballotproof.model_check.discovery.system_loading import Engine, build_transition_system
from ballotproof.model_check.explore.property_checks import PropertyChecker


class Lamp(Protocol):
    lit: bool

    def init(self) -> None:
        self.lit = False

    @action
    def light(self) -> None:
        self.lit = True


class Watched(Lamp):
    @invariant
    def known(self) -> bool:
        return self.lit or not self.lit

    @step_invariant
    def stays(self, after: "Watched") -> bool:
        return after.lit or not self.lit

    @reachable
    def shines(self) -> bool:
        return self.lit

    @refines(Lamp)
    def lamp(self) -> Lamp:
        return Lamp(lit=self.lit)


@pytest.mark.critical
def test_a_fresh_copy_keeps_each_kind_of_property():
    system = build_transition_system(Model(name="m", protocol=Watched), Engine.AUTO)
    copy = PropertyChecker(system).fresh_copy()
    kinds = copy.invariants, copy.step_invariants, copy.reachables, copy.refinements
    assert kinds == (("known",), ("stays",), ("shines",), ("lamp",))
