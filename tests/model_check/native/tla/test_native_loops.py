"""Loops that are not unrolled give the evaluator's answers in each of their native forms: one
element at a time, with a guard of their own, and over a bag that is filtered first."""

from unittest.mock import patch

import pytest

from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.tla.compile import python_to_terms
from ballotproof.model_check.native.tla.compile.program import NodeProgram

from ...tla.drawn import of_processes
from .test_native import outcome, put

BAG = r"""EXTENDS Naturals, TLC
VARIABLES net, term, acks, spare
Node == 1..3
Add(m) == IF m \in DOMAIN net THEN [net EXCEPT ![m] = @ + 1] ELSE net @@ (m :> 1)
Init == net = <<>> /\ term \in [Node -> 0..1] /\ acks = {} /\ spare \in 0..3
Send == \E i, j \in Node : /\ i < j /\ term[i] = 1 /\ UNCHANGED <<term, acks, spare>>
                           /\ net' = Add([kind |-> IF i = 1 THEN "ask" ELSE "ack", to |-> j])
Take(kind) == \E m \in DOMAIN net : /\ net[m] > 0 /\ m.kind = kind /\ term[m.to] < 2
                                    /\ net' = [net EXCEPT ![m] = @ - 1]
                                    /\ term' = [term EXCEPT ![m.to] = @ + 1]
                                    /\ acks' = acks \cup {m.to} /\ spare' = spare
Forget == \E i \in acks : /\ i * (IF spare = 3 THEN 1000000000 ELSE 1) # 2 + spare - spare
                          /\ acks' = acks \ {i} /\ term' = [term EXCEPT ![i] = 0]
                          /\ net' = [m \in DOMAIN net |-> 0] /\ spare' = spare
Next == Send \/ Take("ask") \/ Take("ack") \/ Forget
Low == \A i \in Node : \E j \in Node : term[i] + term[j] < 3 \/ i \notin acks"""


def rolled(path, depth):
    """The outcome in native code, and the operators of its nodes with their numbers of operands."""
    emit = NodeProgram.emit_node
    with (
        patch.object(python_to_terms, "FEW_TERMS", -1),
        patch.object(NodeProgram, "emit_node", autospec=True, side_effect=emit) as emitted,
    ):
        found = outcome(path, "native", limits=Limits(depth=depth))
    return found, {(call.args[1], len(call.args[2])) for call in emitted.call_args_list}


def test_a_bag_of_messages(tmp_path):
    path = put(tmp_path, BAG, "INIT Init NEXT Next INVARIANT Low CHECK_DEADLOCK FALSE")
    found, nodes = rolled(path, 5)
    assert {("constant_loop", 2), ("loop", 3)} <= nodes
    assert found[0] == {"Low": 2}
    assert found == outcome(path, "interpret", limits=Limits(depth=5))


@pytest.mark.parametrize("seed", range(5))
def test_random_modules(seed, tmp_path):
    module, given = of_processes(seed)
    path = put(tmp_path, module, given.replace("SYMMETRY All", ""))
    found, nodes = rolled(path, 2)
    assert ("constant_loop", 2) in nodes
    assert found is not None
    assert found == outcome(path, "interpret", limits=Limits(depth=2))
