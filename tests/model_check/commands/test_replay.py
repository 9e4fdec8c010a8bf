"""Decoding a trace must not turn it into another trace, which the specification allows."""

from __future__ import annotations

import json
from enum import Enum
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from ballotproof.model_check.commands.group import main
from ballotproof.spec.lang import (
    Bag,
    Const,
    Map,
    Model,
    Network,
    Protocol,
    Set,
    Sort,
    action,
    fill,
    invariant,
    record,
)


class Node(Sort): ...


class Side(Enum):
    LEFT = 0


class Mode(Enum):
    NONE = 0
    A_B = 1
    AB = 2


@record
class Ping:
    source: int
    dest: int


@record
class Pong:
    number: int


class Fields(Protocol):
    start = Const[int]()
    count: int
    up: Map[Side, bool]
    empty_set: Set[int]
    log: tuple[int, ...]
    bag: Bag[int]
    network: Network[Ping | Pong]
    twice: tuple[Node, Node]
    modes: tuple[Mode, Mode | None]

    def init(self, n: Node) -> None:
        self.count = self.start
        self.up = fill(Side, True)
        self.empty_set = Set()
        self.log = (5,)
        self.bag = Bag()
        self.bag.add(1)
        self.network = Network()
        self.network.send(Ping(0, 1))
        self.twice = (n, n)
        self.modes = (Mode.A_B, None)

    @action
    def increment(self) -> None:
        self.count += 1

    @invariant
    def natural(self) -> bool:
        return self.count >= 0

    @invariant
    def zero(self) -> bool:
        return self.count == 0


MODELS = [
    Model(name=x, protocol=Fields, sizes={Node: 2}, constants={"start": 0}, properties=(x,))
    for x in ("natural", "zero")
]
PING = {"tag": "Ping", "value": {"source": 0, "dest": 1}}
UP = [[x.name, True] for x in Side]
STATE = {
    "count": 0,
    "up": {"#map": UP},
    "emptySet": [],
    "log": [5],
    "bag": [1],
    "network": [PING],
    "twice": ["n1", "n1"],
    "modes": ["A_B", None],
}


def trace(*changes: dict[str, Any], **more: Any) -> str:
    return json.dumps({"vars": [], "states": [STATE | x for x in changes], **more})


def replay(folder: Path, text: str, protocol: str = f"{__file__}::Fields") -> int:
    file = folder / "trace.itf.json"
    file.write_text(text, encoding="utf-8")
    return CliRunner().invoke(main, ["replay", str(file), "--protocol", protocol]).exit_code


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({}, 0),
        ({"log": {"#map": [[1, 5]]}, "network": [PING | {"tag": "Hello"}]}, 0),
        ({"emptySet": 7}, 64),
        ({"emptySet": {"#unserializable": "Nat"}}, 64),
        ({"emptySet": {"#map": [[1, 2, 3]]}}, 64),
        ({"emptySet": [1], "other::emptySet": []}, 64),
        ({"log": {"#map": [[3, 5]]}}, 64),
        ({"up": {"#map": [["LEFT", False], *UP]}}, 64),
        ({"bag": {"#map": [[1, 2], [1, 1]]}}, 64),
        ({"bag": [1, 1]}, 1),
        ({"network": {"#map": [[PING, 0]]}}, 1),
        ({"network": [PING | {"tag": "Pong"}]}, 64),
        ({"network": [PING, PING | {"tag": "Abort"}]}, 64),
        ({"twice": [-1, 1]}, 1),
        ({"twice": [{"tag": "Id", "value": 1}, {"tag": "Id", "value": 2}]}, 1),
        ({"modes": ["AB", None]}, 1),
        ({"modes": ["A_B", "NONE"]}, 1),
    ],
    ids=str,
)
def test_values(tmp_path: Path, change: dict[str, Any], code: int) -> None:
    assert replay(tmp_path, trace(change)) == code


def test_a_repeated_key(tmp_path: Path) -> None:
    assert replay(tmp_path, trace({}).replace('"count"', '"count": 9, "count"')) == 64


@pytest.mark.parametrize("loop", [-1, 1])
def test_a_loop_to_no_state(tmp_path: Path, loop: int) -> None:
    assert replay(tmp_path, trace({}, loop=loop)) == 64


def test_the_properties_of_every_model_of_the_instance(tmp_path: Path) -> None:
    assert replay(tmp_path, trace({}, {"count": 1})) == 12


@record
class Letter:
    source: Node
    dest: Node


class Post(Protocol):
    network: Network[Letter]

    def init(self) -> None:
        self.network = Network()

    @action
    def send(self, n: Node) -> None:
        self.network.send(Letter(n, n))


MODELS.append(Model(name="post", protocol=Post, sizes={Node: 2}))


@pytest.mark.parametrize(("ends", "code"), [(["n1", "n1"], 0), (["n1", "n2"], 64)])
def test_a_queue_belongs_to_its_channel(tmp_path: Path, ends: list[str], code: int) -> None:
    meta = {"#meta": {"sizes": {"Node": 2}, "network": "fifo"}}
    queue = [{"#tup": ends}, [{"tag": "Letter", "value": {"source": "n1", "dest": "n1"}}]]
    text = trace({"network": {"#map": []}}, {"network": {"#map": [queue]}}, **meta)
    assert replay(tmp_path, text, f"{__file__}::Post") == code


class Counter(Protocol):
    start = Const[int]()
    count: int

    def init(self) -> None:
        self.count = self.start

    @action
    def increment(self) -> None:
        self.count += 1


MODELS.append(Model(name="counter", protocol=Counter, sizes={}, constants={"start": 0}))


def test_recorded_constants_without_sizes(tmp_path: Path) -> None:
    source = f"{__file__}::Counter"
    meta = {"#meta": {"source": source, "constants": {"start": 5}}}
    assert replay(tmp_path, trace({}, **meta), source) == 1


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({}, 0),
        ({"log": {"#map": [[1, 6], [1, 5]]}}, 64),
        ({"s": {"#set": [1, True]}}, 64),
        ({"log": {"#tup": [5], "#set": [6]}}, 64),
    ],
)
def test_tla_values(tmp_path: Path, change: dict[str, Any], code: int) -> None:
    module = tmp_path / "M.tla"
    body = "VARIABLES log, s\nInit == log = <<5>> /\\ s = {1}\nNext == UNCHANGED <<log, s>>"
    module.write_text(f"---- MODULE M ----\n{body}\n====\n", encoding="utf-8")
    module.with_suffix(".cfg").write_text("INIT Init NEXT Next", encoding="utf-8")
    assert replay(tmp_path, trace({"s": {"#set": [1]}} | change), str(module)) == code
