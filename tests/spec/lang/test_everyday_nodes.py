"""Everyday Python in a handler: the translation agrees with plain Python, and has these outputs."""

import logging
import textwrap

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.execute import Execution

from ...agree.two_engines import compare, loaded

FRAME = """
import logging, random
from random import randrange
from ballotproof import *
from ballotproof import Cluster, Node
log = logging.getLogger("everyday")
class Id(TotalOrder): pass
class Key(Sort): pass
@record
class Get: pass
@record
class Put:
    n: int
    tag: int = 0
class N(Node[Id, int, int]):
    quorum = Const[int]()
    LIMIT = 7
    low: tuple[int, Id] = (0, Id.first())
    pending: Get | Put | None = None
    seen: tuple[int, Id] | None = None
    puts: dict[int, Put] = dict()
    keys: set[int] = set()
    k: int = 0
    def clear(self) -> None:
        self.pending = None
    def others(self) -> list[Key]:
        return [x for x in Key if self.k >= 0]
    def on_timeout(self, timer: str) -> None:
        pass
    def on_request(self, r: bool) -> None:
{body}
class C(Cluster[N]):
    {cluster}
MODELS = [Model(name="m", protocol=C, sizes={{Id: 1, Key: 2}}, constants={{"quorum": 3}})]
"""
PUTS = "self.puts = {0: Put(1), 1: Put(2), 2: Put(2)}\n"
PENDING = "self.pending = Put(4) if r else None\n"
IS_PUT = PENDING + "if isinstance(self.pending, Put):\n"
WAS_CLEARED = " self.output(int(self.pending is None))"

OUTPUTS = {
    "a bool": ("self.output(int(r))", {0, 1}),
    "constants": ("self.output(self.quorum + self.LIMIT)", {10}),
    "the least element": ("self.output(int(self.low == (0, self.me)))", {1}),
    "a narrowed field": (IS_PUT + " self.output(self.pending.n)", {4}),
    "a narrowed operand": (
        "self.seen = (5, self.me) if r else None\n"
        "self.output((max(self.seen, self.low) if self.seen else self.low)[0])",
        {0, 5},
    ),
    "an assignment ends narrowing": (IS_PUT + " self.pending = None\n" + WAS_CLEARED, {1}),
    "so does a helper": (IS_PUT + " self.clear()\n" + WAS_CLEARED, {1}),
    "so does an earlier round": (
        IS_PUT + " for i in range(2):\n " + WAS_CLEARED + "\n  self.clear()",
        {0, 1},
    ),
    "several targets": (
        "self.k, self.keys, self.low = 2, set(), (self.k, self.me)\n"
        "self.output(self.k * 10 + self.low[0])",
        {20},
    ),
    "a list without order": ("self.output(len(self.others()))", {2}),
    "the best value": (PUTS + "self.output(max(self.puts.values(), key=lambda p: p.n).n)", {2}),
    "the best key": (PUTS + "self.output(min(self.puts, key=lambda k: self.puts[k].n))", {0}),
    "the best of some": (
        PUTS + "some = [p for p in self.puts.values() if r]\n"
        "best = max(some, key=lambda p: (p.n, p.tag), default=None)\n"
        "self.output(best.n if best else -1)",
        {-1, 2},
    ),
    "the first best of a list": (
        "puts = [Put(1, 5), Put(1, 6)]\nself.output(max(puts, key=lambda p: p.n).tag)",
        {5},
    ),
    "logging": ("log.error('%s', self.me)\nlogging.debug(f'{self.k!r}')\nself.output(1)", {1}),
    "a coin": ("self.output(random.choice([3, 5]))", {3, 5}),
    "two draws": ("self.output(10 * random.randint(1, 2) + randrange(2))", {10, 11, 20, 21}),
    "a draw in one case": ("self.output(random.choice((1, 2)) if r else 0)", {0, 1, 2}),
    "computed options": ("self.output(random.choice(list(range(self.quorum))))", {0, 1, 2}),
    "a random delay": (
        "delay = 100 + random.randint(150, 300)\nself.set_timer('t', delay)\n"
        "self.set_timer('u', delay_ms=random.randint(1, 999))\nself.output(1)",
        {1},
    ),
}
TWICE = "for i in range(2):\n self.k = 2 * self.k + random.choice([0, 1])\nself.output(self.k)"


def source(body, cluster="pass"):
    return FRAME.format(body=textwrap.indent(body, " " * 8), cluster=cluster)


def outputs_of_one_request(text):
    with loaded(text) as (model,):
        assert compare(model, states=2).codes == set()
        run = Execution(model)
        (first,) = run.initial()
        position = list(run.fields).index("outputs")
        return {x for step in run.steps_of("request", first) for _, x in step.state[position]}


@pytest.mark.parametrize(("body", "expected"), OUTPUTS.values(), ids=OUTPUTS)
def test_a_handler_has_these_outputs(body, expected, caplog):
    with caplog.at_level(logging.DEBUG, "everyday"):
        assert outputs_of_one_request(source(body)) == expected
    assert not caplog.records


def test_a_cluster_can_allow_more_draws():
    assert outputs_of_one_request(source(TWICE, "max_outcomes = 4")) == {0, 1, 2, 3}


@pytest.mark.parametrize(
    ("body", "message"),
    [
        (PUTS + "self.output(max(self.puts, key=lambda k: self.puts[k].n))", "1 and 2 equally"),
        ("log.info('%s', self.puts[0])", "BP503"),
        (TWICE, "max_outcomes = 4"),
        ("self.output(random.randrange(self.LIMIT))", "7 options"),
    ],
)
def test_what_the_model_cannot_decide_is_an_error_in_both_engines(body, message):
    with loaded(source(body)) as (model,):
        assert len(compare(model, states=2).codes) == 1
        run = Execution(model)
        with pytest.raises(SpecError, match=message):
            list(run.steps_of("request", next(run.initial())))


@pytest.mark.parametrize(
    ("body", "message"),
    [
        ("self.output(sum(random.choice([0, 1]) for _ in Id))", "a random choice in this place"),
        ("self.output(int(random.random() < 1))", "random.choice"),
        ("self.output(random.randint(1, 999))", "999 random outcomes"),
        (PUTS + "for k in self.puts:\n self.k = k", r"self\.k a new value"),
        (PUTS + "for k in frozenset({0, 1}):\n self.puts[k] = Put(len(self.puts))", "sorted"),
        (
            PUTS + "for k in frozenset({3, 4}):\n if k - 1 in self.puts:\n  self.puts[k] = Put(0)",
            "sorted",
        ),
    ],
)
def test_what_has_no_meaning_in_the_model_is_refused(body, message):
    with pytest.raises(SpecError, match=message), loaded(source(body)) as (model,):
        read(model.protocol, model)
