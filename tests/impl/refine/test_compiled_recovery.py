"""The recoveries take the same steps in native code as on live nodes."""

from functools import partial
from itertools import islice

import pytest

from ballotproof.impl.refine.recovery import variants
from ballotproof.impl.refine.recovery.compiled_cluster import CompiledCluster, CompiledHandlers
from ballotproof.impl.refine.recovery.variant_cluster import VariantCluster
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.native.step import expressions
from ballotproof.model_check.native.step.compiled_node import CompiledNode, compile_steps
from ballotproof.model_check.runs.variant_checks.recovery import choose_instance
from ballotproof.spec.lang.leniency import as_in_host
from ballotproof.spec.lang.recovery_goal import RecoveryGoal

GOALS = {
    "nodes.paxos": "output",
    "nodes.raft": "apply",
    "nodes.multi_paxos": "apply",
    "nodes.abd": "reply",
    "nodes.lease": "output",
}


def make_clusters(model, goal, universe):
    given = model, RecoveryGoal(goal), None, ()
    handlers = CompiledHandlers(CompiledNode(compile_steps(model), model, universe), model)
    return partial(CompiledCluster, handlers, *given), partial(VariantCluster, *given)


@pytest.mark.critical
@pytest.mark.sampled(1, "nodes.paxos")
@pytest.mark.parametrize("base", GOALS)
def test_the_runs_are_the_same(base):
    model = choose_instance(find_models(base)[0].model)
    with model.universe() as universe, as_in_host():
        compiled, live = (
            [(x, x.recover_after_faults(y)) for x, y in islice(variants._list_recoveries(z, 0), 24)]
            for z in make_clusters(model, GOALS[base], universe)
        )
        for (ours, missed), (twin, twin_missed) in zip(compiled, live, strict=True):
            assert ours.is_same_run(twin)
            assert missed == twin_missed
        assert any(compiled[0][0].handlers._transitions.values())


def test_no_recovery_counts_after_a_wrong_lowering(monkeypatch):
    model = choose_instance(find_models("nodes.paxos")[0].model)

    def count_successes():
        with model.universe() as universe, as_in_host():
            clusters = make_clusters(model, "output", universe)
            return variants._count_compiled_successes(*clusters, 12, 0, lambda _: None)

    assert count_successes() == 12
    monkeypatch.setitem(expressions.COMPARISONS, n.Le, "<")
    assert count_successes() == 0
