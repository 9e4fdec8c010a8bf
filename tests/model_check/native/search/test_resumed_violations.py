"""However a search is stopped, its checkpoint hides no violation from the resumed search."""

from __future__ import annotations

from dataclasses import replace
from unittest.mock import patch

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.native.search import program_search, store
from ballotproof.model_check.native.search.breadth_first_search import explore_natively
from ballotproof.model_check.native.search.program_search import GeneratedProgramSearch
from ballotproof.model_check.support.resources import Resources
from ballotproof.spec.lang import (
    Const,
    Model,
    Protocol,
    action,
    constraint,
    invariant,
    require,
)
from ballotproof.spec.lang.errors import CheckpointError

from .test_checkpoint_matching import of_another_release

pytestmark = pytest.mark.critical


class Lanes(Protocol):
    """One state violates the invariant. It is outside the constraint, and has no successors."""

    bad = Const[tuple[int, int]]()
    lane: int
    at: int

    def init(self) -> None:
        self.lane = 0
        self.at = 0

    @action
    def enter(self, a: bool, b: bool, c: bool) -> None:
        require(self.at == 0)
        self.lane = (4 if a else 0) + (2 if b else 0) + (1 if c else 0)
        self.at = 1

    @action
    def advance(self) -> None:
        require(0 < self.at < 3)
        self.at += 1

    @constraint
    def good(self) -> bool:
        return self.at == 0 or (self.lane, self.at) != self.bad

    @invariant
    def safe(self) -> bool:
        return (self.lane, self.at) != self.bad


def explored(bad, resources, depth=None):
    model = Model(name="lanes", protocol=Lanes, constants={"bad": bad}, deadlock=False)
    system = Interpreter(read(Lanes, model), model)
    claims = PropertyChecker(system, deadlock=False)
    return explore_natively(
        system, claims, Limits(depth=depth), code=InterpretedProgram, resources=resources
    )


@pytest.mark.parametrize("held", [store.MOST_HELD, 2], ids=["memory", "disk"])
def test_one_thread_meets_the_depth_limit_and_another_a_violation(held, tmp_path):
    for lane in range(8):
        resources = Resources(threads=3, checkpoint=tmp_path / str(lane))
        with patch.object(store, "MOST_HELD", held):
            found = explored((lane, 2), resources, depth=2)
            if found.stopped is StopReason.DEPTH:
                found = explored((lane, 2), replace(resources, resume=True))
        assert [finding.name for finding in found.findings] == ["safe"], lane


@pytest.mark.parametrize(
    "method", ["_handle_violation_or_error", "_prepare_level_or_raise_unroll_limit"]
)
def test_a_second_ctrl_c_keeps_the_last_checkpoint(method, tmp_path, monkeypatch):
    """It does not wait for the end of a round, so the states and the progress need not agree."""
    monkeypatch.setattr(program_search, "BUDGET", 1)
    resources = Resources(threads=1, checkpoint=tmp_path)
    assert explored((0, 3), resources, depth=2).stopped is StopReason.DEPTH
    resources = replace(resources, resume=True)
    with patch.object(GeneratedProgramSearch, method, side_effect=KeyboardInterrupt):
        found = explored((0, 3), resources)
    assert (found.stopped, found.checkpoint) == (StopReason.INTERRUPTED, str(tmp_path))
    assert [finding.name for finding in explored((0, 3), resources).findings] == ["safe"]


def test_the_initial_states_of_another_release_are_checked_again(tmp_path):
    resources = Resources(threads=1, checkpoint=tmp_path)
    assert explored((1, 0), resources, depth=2).stopped is StopReason.DEPTH
    of_another_release(tmp_path)
    with pytest.raises(CheckpointError, match="of another search"):
        explored((0, 0), replace(resources, resume=True))
