"""A proof reads a set or dict in any order, and its formulas allow the one that Python takes."""

from itertools import permutations
from pathlib import Path
from unittest.mock import patch

import pytest

from ballotproof import Proof
from ballotproof.model_check.discovery.discover import import_file
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.validation.loop_replay import LoopReplay
from ballotproof.model_check.runs.proving.core_failures import find_handler
from ballotproof.model_check.validation.disagreement import Disagreement

from ..docs.command import run_here
from .handlers import LOOPS
from .paper_programs import check_formulas

pytestmark = pytest.mark.critical

VOTERS = (Path(__file__).parents[1] / "data" / "as_python" / "any_order.py").read_text("utf-8")


def fill(order):
    return f"self.counts = {dict.fromkeys(order, 0) | {k: k + 3 for k in order}};"


@pytest.mark.parametrize("order", list(permutations((1, 2, 3))), ids=str)
@pytest.mark.parametrize("name", LOOPS)
def test_the_formulas_agree_with_each_order_of_a_dict(name, order):
    assert check_formulas(fill(order) + LOOPS[name]) == "agrees in 5 states, but forgets a loop"


def test_formulas_for_only_one_order_would_differ():
    with patch.object(LoopReplay, "find_next_order", lambda _: None), pytest.raises(Disagreement):
        check_formulas(fill((3, 1, 2)) + LOOPS["append"])


@pytest.mark.parametrize(
    "helpers",
    [
        "def f(self) -> int:;\tx = 0;\tfor k in self.counts:;\t\tx = k;\treturn x",
        "def f(self) -> int:;\txs = [0];\tself.g(xs);\treturn xs[0];"
        "def g(self, xs: list[int]) -> None:;\tfor k in self.counts:;\t\txs[0] = k",
    ],
    ids=["own loop", "loop of a callee"],
)
def test_a_helper_with_a_value_may_not_rely_on_an_order(helpers):
    assert check_formulas(f"self.last = self.f();@{helpers}") == "refused"


def prove(text, folder):
    (folder / "voters.py").write_text(text, "utf-8")
    return run_here(["prove", "voters.py", "--jobs=1", "--time=60"], folder)


def test_a_loop_that_no_property_reads_is_no_obstacle(tmp_path):
    code, said = prove(VOTERS, tmp_path)
    assert (code, "proved for every size" in said) == (0, True), said


def test_what_holds_in_only_some_orders_is_refuted(tmp_path):
    claim = """
    @invariant
    def own_vote_first(self) -> bool:
        nodes = self.nodes
        return all(nodes[n].recent[0] == nodes[n].vote for n in Id if n in nodes[n].heard)
"""
    code, said = prove(VOTERS.replace("\n\nMODELS", f"{claim}\n\nMODELS"), tmp_path)
    assert (code, "violates own_vote_first" in said) == (12, True), said


def test_the_report_of_an_open_proof_can_read_the_handlers(tmp_path):
    (file := tmp_path / "open_voters.py").write_text(VOTERS, "utf-8")
    cluster = import_file(file).Voters
    conditions = generate_obligations(Proof(name="open", protocol=cluster, of=cluster))
    assert find_handler(conditions, "receive") is None  # only a core has one
