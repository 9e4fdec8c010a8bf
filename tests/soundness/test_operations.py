"""Operations on values have the result that plain Python gives, or are refused."""

from __future__ import annotations

from pathlib import Path

import pytest

from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.spec.lang import Model
from ballotproof.spec.lang.errors import SpecError

from .mutants import load

SOURCE = """
from collections import Counter
from copy import deepcopy
from ballotproof.spec.lang import *

class Node(Sort): "A node."
class Quorum(QuorumOf[Node]): "A majority."

@record
class Ping:
    pair: tuple[int, int]
    log: tuple[int, ...]

@record
class Pong:
    pair: tuple[int | None, int]
    log: tuple[int | None, ...]

class Once(Protocol):
    done: bool
    answer: bool
    nothing: int | None
    log: tuple[int, ...]
    table: Map[tuple[Node, Node], int]
    bag: Bag[int]
    network: Network[int]
    ping: Ping | Pong
    pong: Ping | Pong

    def init(self) -> None:
        self.done = False
        self.answer = True
        self.nothing = None
        self.log = (0, 1)
        self.table = fill((Node, Node), 2)
        self.bag = Bag()
        self.network = Network()
        self.ping = Ping((1, 2), (3,))
        self.pong = Pong((None, 2), (None,))

    @action
    def step(self, q: Quorum) -> None:
        require(not self.done)
        self.done = True
        {body}

    @invariant
    def is_right(self) -> bool:
        return self.answer

    @reachable
    def is_done(self) -> bool:
        return self.done

MODELS = [Model(name="once", protocol=Once, sizes={{Node: 1}}, deadlock=False)]
"""


def model_with(body: str, folder: Path) -> Model:
    file = folder / "once.py"
    file.write_text(SOURCE.format(body=body.replace(";", "\n       ")))
    (model,) = load(file).MODELS
    return model


@pytest.mark.parametrize("engine", [Engine.PYTHON, Engine.INTERPRET])
@pytest.mark.parametrize(
    "body",
    [
        "self.answer = deepcopy(q) == q and all(x in deepcopy(q) for x in Node)",
        "self.answer = sum(self.table.values()) == 2",
        "self.answer = self.log != (self.nothing, 1)",
        "self.answer = Counter(self.log)[self.nothing] == 0 and Counter(self.log)[1] == 1",
        "self.answer = self.ping.pair == (1, 2) and self.pong.pair[0] is None",
        "self.answer = self.ping.log == (3,) and self.pong.log[0] is None",
        "self.network.send(0); self.network.receive(max([0], default=None))",
    ],
)
def test_the_result_is_that_of_python(body: str, engine: Engine, tmp_path: Path) -> None:
    assert check(model_with(body, tmp_path), engine=engine)


def test_receiving_none_is_not_enabled(tmp_path: Path) -> None:
    model = model_with("self.network.send(0); self.network.receive(self.nothing)", tmp_path)
    assert not check(model, engine=Engine.INTERPRET)  # `is_done` is not reached, without an error


@pytest.mark.parametrize(
    ("body", "code"),
    [
        ("x = [y for x in (0,) for y in (0, 1) if x == 0 for x in (5,)]", "BP301"),
        ("x = [x for x in (0,) for y in (0, 1) for x in (x + 1,)]", "BP301"),
        ("m = Ping((1, 2), ()); x = isinstance(m, (Ping, self.log[5]))", "BP410"),
        ("m = Ping((1, 2), ()); x = isinstance(m, Ping | 3)", "BP410"),
        ("x = isinstance(self.ping, (Ping,) | Pong)", "BP410"),
        ("votes: Counter[int] = dict(Counter()); x = votes[5]", "BP404"),
        ("self.bag = frozenset({1}); x = self.bag.count(1)", "BP404"),
        (
            "for (a, b), x in self.table.items():;     self.table[b, a] = 0;     self.bag.add(x)",
            "BP227",
        ),
        ("self.bag = frozenset(); self.bag.add(1)", "BP404"),
    ],
)
def test_what_python_would_do_otherwise_is_refused(body: str, code: str, tmp_path: Path) -> None:
    with pytest.raises(SpecError) as raised:
        check(model_with(body, tmp_path), engine=Engine.INTERPRET)
    assert raised.value.code == code


def test_a_name_may_be_bound_twice_if_no_iteration_reads_the_later_value(tmp_path: Path) -> None:
    body = "self.answer = [x for x in (1, 2) if x > 1 for x in (x, 0) for _ in (0,)] == [2, 0]"
    assert check(model_with(body, tmp_path), engine=Engine.INTERPRET)
