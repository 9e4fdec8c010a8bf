"""Published optimisations as variants of the bases: each is checked, proved and run."""

import pytest

from ballotproof.running import LocalCluster
from ballotproof.spec.nodes import paxos, raft

from ...docs.command import run_here
from .test_bases import assert_conforms, first_answer
from .variants import backtracking, first_ballot, flexible_paxos, pipelining

pytestmark = [pytest.mark.slow, pytest.mark.nightly]
VARIANTS = (flexible_paxos, first_ballot, backtracking, pipelining)
each_variant = pytest.mark.parametrize("variant", VARIANTS, ids=lambda x: x.__name__.split(".")[-1])


@each_variant
def test_it_is_proved(variant, tmp_path):
    code, said = run_here(["prove", "--jobs", "1", variant.__file__], tmp_path)
    assert code == 0, said


@each_variant
def test_its_models_and_the_later_stages_pass(variant, tmp_path):
    code, said = run_here(["check", variant.__file__], tmp_path)
    assert code == 0, said


@each_variant
def test_it_runs_and_keeps_its_decision_when_all_nodes_are_killed(variant, tmp_path):
    first, second = paxos.Propose("v1"), paxos.Propose("v2")
    if variant in (backtracking, pipelining):
        first, second = raft.Submit("c1"), raft.Submit("c2")
    with LocalCluster(variant.__file__, 3, tmp_path / "data", trace=True, timeout=1) as cluster:
        decided = first_answer(cluster, first, cluster.names)
        cluster.kill("s1", "s2", "s3")
        cluster.start("s2", "s3")
        assert first_answer(cluster, second, ["s2", "s3"]) == decided
    assert_conforms(cluster, tmp_path)
