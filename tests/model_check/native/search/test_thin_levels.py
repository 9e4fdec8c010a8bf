"""No search can tell that the program begins thin levels by itself."""

import pytest

from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram
from ballotproof.model_check.native.search import store, thin_levels, widening_transfer
from ballotproof.model_check.support.resources import Resources
from ballotproof.spec.lang import Model, Protocol, action, invariant, reachable, require

from ....agree.test_native import agree
from .test_breadth_first_search import Broken, counting


class Window(Protocol):
    sent: int
    seen: int

    def init(self) -> None:
        self.sent = 0
        self.seen = 0

    @action
    def send(self) -> None:
        require(self.sent < self.seen + 4 and self.sent != 400)
        self.sent += 1

    @action
    def see(self) -> None:
        self.seen = min(self.seen + 1, self.sent)

    @invariant
    def early(self) -> bool:
        return self.seen < 333

    @reachable
    def late(self) -> bool:
        return self.seen == 300


@pytest.mark.parametrize(
    ("claim", "limits"),
    [
        ("late", Limits()),
        ("early", Limits()),
        ("late", Limits(depth=350)),
        ("late", Limits(states=999)),
    ],
)
def test_a_deep_search_that_is_widened_on_the_way(claim, limits, monkeypatch):
    calls, level = [], store.Shard.begin_level
    monkeypatch.setattr(store.Shard, "begin_level", lambda *given: calls.append(level(*given)))
    monkeypatch.setattr(store, "STATES", 64)
    monkeypatch.setattr(widening_transfer, "WORTH", 0)
    monkeypatch.setattr(thin_levels, "DEEP", 0)
    agree(Model(name="m", protocol=Window), limits, CompiledProgram, (claim,), Resources())
    assert 0 < len(calls) < 50


@pytest.mark.parametrize("claims", [(), ("above_minus_two",), ("no_second_message",)])
def test_with_messages_and_a_constraint(claims, monkeypatch):
    monkeypatch.setattr(thin_levels, "DEEP", 0)
    monkeypatch.setattr(thin_levels, "TRAILED", 3)
    agree(counting(2, protocol=Broken), Limits(), InterpretedProgram, claims, Resources())
