"""Traces that Apalache and Quint write: without actions, and with values in their ways."""

from __future__ import annotations

import json
from enum import Enum
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.itf import ItfDocument
from ballotproof.model_check.answers.itf_foreign import decode_foreign_trace, is_foreign_trace
from ballotproof.model_check.answers.replay import replay
from ballotproof.model_check.commands.group import main
from ballotproof.spec.lang import (
    Map,
    Model,
    Protocol,
    Set,
    Sort,
    TotalOrder,
    action,
    fill,
    record,
    require,
)
from ballotproof.spec.lang.errors import UsageError


class Node(Sort): ...


class Round(TotalOrder): ...


class Phase(Enum):
    WORKING = 0
    READY_TO_END = 1


@record
class Ready:
    source: Node
    at: Round


@record
class Decision:
    done: bool


class Commit(Protocol):
    """Each node is ready in some round; one that has heard of all decides."""

    phase: Map[Node, Phase]
    sent: Set[Ready | Decision]
    last_leader: Node | None
    heard: Map[tuple[Node, Node], bool]

    def init(self) -> None:
        self.phase = fill(Node, Phase.WORKING)
        self.sent = Set()
        self.last_leader = None
        self.heard = fill((Node, Node), False)

    @action
    def prepare(self, r: Node, at: Round) -> None:
        require(self.phase[r] == Phase.WORKING)
        self.phase[r] = Phase.READY_TO_END
        self.sent.add(Ready(r, at))
        self.heard[r, r] = True

    @action
    def decide(self, r: Node) -> None:
        require(self.last_leader is None)
        require(all(self.phase[x] == Phase.READY_TO_END for x in Node))
        self.last_leader = r
        self.sent.add(Decision(True))


MODELS = [Model(name="one node", protocol=Commit, sizes={Node: 1, Round: 1})]


def variant(tag: str, value: object = None) -> dict[str, object]:
    return {"tag": tag, "value": {"#tup": []} if value is None else value}


def quint() -> list[dict[str, Any]]:
    """As Quint writes the behaviour: variants, names of modules, notes for tests."""
    working, ready = variant("Working"), variant("ReadyToEnd")

    def state(first: object, second: object, sent: list[object], leader: object) -> dict[str, Any]:
        heard = [
            [{"#tup": [x, y]}, x == y and phase is ready]
            for x, phase in (("p1", first), ("p2", second))
            for y in ("p1", "p2")
        ]
        return {
            "main::c::phase": {"#map": [["p1", first], ["p2", second]]},
            "main::c::sent": {"#set": sent},
            "main::c::lastLeader": leader,
            "main::c::heard": {"#map": heard},
            "mbt::actionTaken": "step",
        }

    one = variant("Ready", {"source": "p2", "at": {"#bigint": "0"}})
    two = variant("Ready", {"source": "p1", "at": {"#bigint": "1"}})
    done = variant("Decision", {"done": True})
    return [
        state(working, working, [], variant("None")),
        state(working, ready, [one], variant("None")),
        state(ready, ready, [one, two], variant("None")),
        state(ready, ready, [one, two, done], variant("Some", "p2")),
    ]


def apalache() -> list[dict[str, Any]]:
    """As Apalache does: strings, records with a field for what they are, functions of functions."""

    def state(first: str, second: str, sent: list[object], leader: object) -> dict[str, Any]:
        phases = {"a_OF_NODE": first, "b_OF_NODE": second}
        heard = [
            [x, {"#map": [[y, x == y and phase != "working"] for y in phases]}]
            for x, phase in phases.items()
        ]
        return {
            "phase": {"#map": [list(item) for item in phases.items()]},
            "sent": {"#set": sent},
            "lastLeader": leader,
            "heard": {"#map": heard},
        }

    one = {"type": "ready", "source": "b_OF_NODE", "at": 1}
    two = {"type": "ready", "source": "a_OF_NODE", "at": 2}
    done = {"type": "decision", "done": True}
    return [
        state("working", "working", [], "None"),
        state("working", "ready to end", [one], "None"),
        state("ready to end", "ready to end", [one, two], "None"),
        state("ready to end", "ready to end", [one, two, done], "b_OF_NODE"),
    ]


def document(states: list[dict[str, Any]], loop: int | None = None) -> ItfDocument:
    noted = [{"#meta": {"index": i}, **state} for i, state in enumerate(states)]
    return ItfDocument(vars=[], states=noted, loop=loop)


@pytest.mark.parametrize("states", [quint(), apalache()], ids=["quint", "apalache"])
def test_actions_are_found(states: list[dict[str, Any]]) -> None:
    """The model has one node and one round; the trace has two of each, and so has its model."""
    found = document(states)
    assert is_foreign_trace(found)
    model, behaviour = decode_foreign_trace(found, MODELS[0])
    calls = ["prepare(n2, r0)", "prepare(n1, r1)", "decide(n2)"]
    assert [step.call() for step in behaviour.steps] == calls
    assert dict(model.sizes) == {Node: 2, Round: 2}
    assert replay(model, behaviour).is_valid


def test_a_step_that_nothing_explains_is_none() -> None:
    first, second, _, last = quint()
    model, behaviour = decode_foreign_trace(document([first, second, last]), MODELS[0])
    taken = replay(model, behaviour)
    assert [state.real for state in taken.states] == [True, True, False]
    assert taken.states[2].reasons[:2] == (
        "nothing leads from the state before to this one",
        "nearest is prepare(n1, r1); the trace differs in:",
    )


def test_a_behaviour_may_stutter_and_go_on_for_ever() -> None:
    states = quint()
    model, behaviour = decode_foreign_trace(document([*states[:2], *states[1:]], 4), MODELS[0])
    assert len(behaviour.steps) == 3
    assert behaviour.stops
    assert replay(model, behaviour).is_valid


def test_what_does_not_fit_is_named() -> None:
    first = quint()[0]
    del first["main::c::lastLeader"]
    with pytest.raises(UsageError, match=r"states\[0\]: there is no value for last_leader"):
        decode_foreign_trace(document([first]), MODELS[0])
    first["lastLeader"] = [1]
    with pytest.raises(UsageError, match=r"states\[0\].last_leader: expected Node, found"):
        decode_foreign_trace(document([first]), MODELS[0])


def test_the_command_takes_them(tmp_path: Path) -> None:
    file = tmp_path / "trace.itf.json"
    text = json.dumps({"#meta": {"source": "Commit.tla"}, "vars": [], "states": apalache()})
    file.write_bytes(text.encode("utf-16"))
    run = CliRunner().invoke(main, ["replay", str(file), "--protocol", f"{__file__}::Commit"])
    assert run.exit_code == 0, run.output
    assert "names no actions; those that explain it, of" in run.output
    assert "all 3 steps are real; nothing is broken" in run.output
    by_file = CliRunner().invoke(main, ["replay", str(file), "--protocol", __file__])
    assert by_file.exit_code == 0, by_file.output
