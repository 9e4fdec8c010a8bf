"""Exactly the tests for a quorum become counts. Each proof compares their values with Python."""

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir.show import show_expr
from ballotproof.model_check.passes.count_majorities import count_majorities
from ballotproof.model_check.passes.inline import inline

from ...agree.two_engines import loaded

TEXT = """
from ballotproof import *
class Id(Sort): pass
class Quorum(QuorumOf[Id]): pass
class Other(QuorumOf[Id]): pass
class Votes(Protocol):
    voted: Set[Id]
    def init(self) -> None:
        self.voted = Set()
    @action
    def vote(self, s: Id) -> None:
        self.voted.add(s)
    @invariant
    def claim(self) -> bool:
        return TEST
MODELS = [Model(name="m", protocol=Votes, sizes={Id: 3})]
"""


def before_and_after(test):
    with loaded(TEXT.replace("TEST", test)) as (model,):
        spec = inline(read(model.protocol, model))
    return [show_expr(x.properties[0].value) for x in (spec, count_majorities(spec, {"Quorum"}))]


def test_a_test_becomes_a_count():
    _, after = before_and_after("any(all(s in self.voted for s in q) for q in Quorum)")
    assert after == "len(Id) < 2 * len({s for s in Id if s in voted})"


@pytest.mark.critical
@pytest.mark.parametrize(
    "test",
    [
        "any(all(s in self.voted for s in q) for q in Other)",
        "all(all(s in self.voted for s in q) for q in Quorum)",
        "any(any(s in self.voted for s in q) for q in Quorum)",
        "any(all(s in self.voted for s in Id) for q in Quorum)",
        "any(all(s in self.voted for s in q if s in self.voted) for q in Quorum)",
        "any(all(s in self.voted for s in q) for q in Quorum if len(self.voted) > 2)",
        "any(all(all(r in q for r in self.voted) for s in q) for q in Quorum)",
        "all(any(all(s in self.voted for s in p) for q in Quorum) for p in Quorum)",
    ],
)
def test_any_other_use_of_quorums_stays(test):
    before, after = before_and_after(test)
    assert before == after
