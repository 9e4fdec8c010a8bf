"""``on_restart``, ``all_values`` and parameters that are used before their domain is given."""

# a text stays on one line

from __future__ import annotations

import pytest

from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.ir.wellformed import LoweringStage, check_wellformed
from ballotproof.model_check.native.machine.runtime import InterpretedProgram
from ballotproof.model_check.native.search import bound_estimation

from ...agree.aliasing_programs import check_program
from ...agree.test_bounded import InGivenStates
from ...agree.test_interpret_plain import explored
from ...agree.test_native import agree
from ...agree.two_engines import compare, loaded
from .faulty_nodes import DISK, FORGER, HEAD, NEAR_MISSES, RECEIVER


@pytest.fixture(autouse=True)
def no_walks(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(bound_estimation, "WALKS", 0)


def explore_in_every_engine(text: str) -> tuple[int, set[str]]:
    """Return the number of states and the violated properties."""
    with loaded(HEAD + text) as (model,):
        formulas = InGivenStates(model)
        system = formulas.system
        check_wellformed(system.read, LoweringStage.READ)
        check_wellformed(system.inlined_spec, LoweringStage.INLINED)
        found = compare(model, lambda *_: system, spec=system.read)
        assert not found.codes
        formulas.compare(explored(system, 3))
        agree(model, Limits(), InterpretedProgram, checked=True, system=system)
    return found.states, found.broken


@pytest.mark.parametrize(
    ("memory", "hook", "states", "broken"),
    [
        ("dict[Node, list[int]]", "self.memory[n] = list(self.disk[n])", 12, set()),
        ("Volatile[dict[Node, list[int]]]", "self.memory[n].extend(self.disk[n])", 12, set()),
        ("Volatile[dict[Node, list[int]]]", "require(len(self.disk[n]) > 2)", 6, set()),
        ("Volatile[dict[Node, list[int]]]", "pass", 15, {"disk_is_prefix"}),
    ],
)
def test_a_restart_runs_the_hook_after_the_reset(
    memory: str, hook: str, states: int, broken: set[str]
) -> None:
    text = DISK.replace("MEMORY", memory).replace("HOOK", hook)
    assert explore_in_every_engine(text) == (states, broken)


@pytest.mark.parametrize(
    ("field", "count"),
    [
        ("bool", 2), ("Node | None", 4), ("Literal['a', 'b']", 2), ("Ping | Stop | None", 8),
        ("tuple[int, Node]", 6), ("frozenset[Node]", 8), ("tuple[bool, ...]", 7), ("list[int]", 7),
    ],
)  # fmt: skip
def test_all_values_has_every_value_of_a_field(field: str, count: int) -> None:
    assert explore_in_every_engine(FORGER.replace("FIELD", field)) == (count + 2, set())


@pytest.mark.parametrize(
    ("body", "states"),
    [
        ("super().handle(m)", 6),
        ("later = m.term > self.term + 1; super().handle(m); require(later)", 4),
        ("self.note(m); super().handle(m)", 4),
        ("require(m.term == 1 and m in self.net); self.term = 2", 4),
    ],
)
def test_a_parameter_may_be_used_before_it_is_received(body: str, states: int) -> None:
    assert explore_in_every_engine(RECEIVER.replace("BODY", body)) == (states, set())


@pytest.mark.parametrize("name", NEAR_MISSES)
def test_a_near_miss_is_refused_or_agrees(name: str) -> None:
    assert check_program(NEAR_MISSES[name]) in ("refused", "agrees")
