"""Native cycle detection agrees with the interpreter under conditional fairness.

A Streett condition ``[]<>P => []<>Q`` differs from strong fairness in that Q can hold where P does
not. Each seed draws a small graph, some such conditions, and properties.
"""

from random import Random
from unittest.mock import patch

import pytest

from ballotproof.model_check.checking.languages import tla_vacuity
from ballotproof.model_check.native.tla.search import liveness

from ..native.tla.test_native import counting_liveness_searches, outcome, put

NODES, PROPERTIES = 5, 6


def draw_module(seed):
    chance = Random(seed)

    def states():
        return rf"(x \in {set(chance.sample(range(NODES), chance.randint(1, 3)))})"

    def action():
        pairs = (f"<<{chance.randrange(NODES)}, {chance.randrange(NODES)}>>" for _ in range(5))
        return rf"\E p \in {{{', '.join(pairs)}}} : x = p[1] /\ x' = p[2]"

    def condition():
        return chance.choice((
            f"([]<>{states()} => []<>{states()})", f"([]<>{states()} => []<><<A>>_x)",
            r"(WF_x(A) \/ SF_x(B))", "WF_x(B)", "SF_x(A)",
        ))  # fmt: skip

    def goal():
        return chance.choice(("<>", "[]<>", "<>[]", f"{states()} ~> ")) + states()

    lines = ["EXTENDS Naturals", "VARIABLE x", f"A == {action()}", f"B == {action()}"]
    lines.append(rf"Spec == x = 0 /\ [][A \/ B]_x /\ {condition()}")
    lines += (rf"P{i} == {condition()} /\ {condition()} => ({goal()})" for i in range(PROPERTIES))
    names = " ".join(f"P{i}" for i in range(PROPERTIES))
    return "\n".join(lines), f"SPECIFICATION Spec CHECK_DEADLOCK FALSE PROPERTIES {names}"


MORE_SEEDS = [pytest.param(seed, marks=pytest.mark.slow) for seed in range(40, 130)]


@pytest.mark.parametrize("seed", [*range(30, 40), *MORE_SEEDS])
def test_both_engines_find_the_same_properties_violated(seed, tmp_path, monkeypatch):
    monkeypatch.setattr(tla_vacuity, "SIZES", ())  # its search for a fair behaviour would count
    path = put(tmp_path, *draw_module(seed))
    slow = outcome(path, "interpret")
    with patch.object(liveness, "FEW_STATES", 0), counting_liveness_searches() as asked:
        assert outcome(path, "native") == slow
    assert asked.call_count == len(slow[0])  # the kernel has decided all the others
