"""A verdict names what its model leaves out, and a variant keeps the properties of its base."""

import pytest
from click.testing import CliRunner

from ballotproof import Cluster, Node, record
from ballotproof.impl.host.nodes.diagnosis import refuse_broken_conditions
from ballotproof.impl.host.nodes.node_class import NodeClass
from ballotproof.model_check.cli import main
from ballotproof.proofs.nodes.abd import AbdProof
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.lang.nodes.overrides import list_restricting_overrides
from ballotproof.spec.nodes import raft

from . import test_node_code
from .test_node_code import check

write = test_node_code.write

GUARD = "require(self.nodes[node].term == 0)"
NAMED = "a host acts as Election.restart() says"


def prove(file):
    return CliRunner().invoke(main, ["prove", file, "--jobs=1"])


def list_refusals_of_run(file, nodes):
    try:
        refuse_broken_conditions(NodeClass(file, nodes))
    except UsageError as error:
        return str(error).splitlines()
    return []


def test_a_verdict_and_run_name_a_narrowed_step(write):
    result = check(file := write("restart_narrowed"), "--details")
    assert f"holds for Id=3; within few_terms, where {NAMED}" in " ".join(result.stdout.split())
    (warning,) = list_refusals_of_run(file, 3)
    assert "only with its own Election.restart()" in warning


@pytest.mark.parametrize(
    ("line", "is_named"),
    [
        ("if self.nodes[node].term > 0: return", True),
        ("node = next(iter(Id))", True),
        ("self.sent = Set()", True),
        ("assert self.nodes[node].term >= 0", False),
    ],
)
def test_only_an_override_that_observes_is_not_named(write, line, is_named):
    warnings = list_refusals_of_run(write("restart_narrowed", GUARD, line), 3)
    assert any("its own Election.restart()" in x for x in warnings) == is_named


def test_an_overridden_property_restricts_nothing():
    assert list_restricting_overrides(AbdProof) == []


@pytest.mark.parametrize(("nodes", "count"), [(3, 0), (4, 1), (5, 0)])
def test_run_judges_an_assumption_about_a_constant_of_the_cluster(write, nodes, count):
    warnings = list_refusals_of_run(write("odd_by_f"), nodes)
    assert ["tolerates_f, which is false" in x for x in warnings] == [True] * count


@pytest.mark.slow
def test_a_variant_with_its_own_output_keeps_agreement(write):
    result = prove(write("own_output"))
    assert (result.exit_code, "violates agreement" in result.output) == (12, True)


@pytest.mark.slow
def test_prove_says_that_no_output_can_meet_a_premise(write):
    result = prove(write("own_output", "Message, Learned]", "Message, Value | Learned]"))
    assert result.exit_code == 15, result.output
    assert "no run meets the premise of agreement" in result.output


@record
class Executed:
    index: int
    entry: raft.Entry


@record
class Elected:
    term: int


class Teller(raft.Raft, Node[raft.Id, raft.Message, Executed | Elected]): ...


class Told(raft.RaftCluster, Cluster[Teller]): ...


def test_the_properties_of_raft_read_the_record_that_replaces_applied():
    assert (raft.RaftCluster.AppliedOutput, Told.AppliedOutput) == (raft.Applied, Executed)
