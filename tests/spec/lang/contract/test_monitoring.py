"""The monitor of order on scripted outputs, and the invariants that a contract adds or removes."""

from dataclasses import replace

import pytest

from ballotproof.spec.lang.contract.monitoring import monitored, why_not_monitored
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.nodes.variants import cluster_for
from ballotproof.spec.lang.protocol import methods_of
from ballotproof.spec.nodes.raft import Raft, RaftCluster

from ....agree.two_engines import compare, loaded
from ....docs.command import run_here

pytestmark = pytest.mark.critical

TEXT = """
from ballotproof import *
from ballotproof import Cluster, Node, ReplicatedLog
class Id(Sort): ...
class Command(Sort): ...
@record
class Put:
    command: Command
@record
class Done:
    index: int
    command: Command | None
@record
class Skip:
    count: int
class Base(Node[Id, Done, Done]):
    contract = ReplicatedLog(Put, Done, applied_count="applied").without("progress")
    applied: int = 0
    log: dict[int, Command | None] = {}
    def on_request(self, request: Put) -> None:
        if not self.applied:
            self.log = {1: FIRST, 2: request.command}
            self.applied = 2
            self.output(Done(2, request.command))
class C(Cluster[Base]):
    restart = None
MODELS = [Model(name="m", protocol=C, sizes={Id: 1, Command: 1})]
"""
TRANSFER = """
class Variant(Base, Node[Id, Done | Skip, Done]):
    def on_request(self, request: Put) -> None:
        if self.applied == 0:
            self.send(self.me, Skip(1))
        elif self.applied == 1:
            self.applied = 2
            self.output(Done(2, request.command))
    def on_message(self, sender: Id, message: Done | Skip) -> None:
        if isinstance(message, Skip):
            self.applied = max(self.applied, message.count)
class C(Cluster[Variant]):
"""


def keeps_order(text, *, is_exact=False):
    with loaded(text) as (model,):
        cluster = monitored(model.protocol, ("order",), is_exact=is_exact)
        found = compare(replace(model, protocol=cluster))
    assert (found.states > 1, found.codes) == (True, set())
    return not found.broken


def test_a_node_may_skip_a_no_op_of_its_log_but_no_command():
    assert keeps_order(TEXT.replace("FIRST", "None"))
    assert not keeps_order(TEXT.replace("FIRST", "request.command"))


def test_an_added_message_may_transfer_the_state_except_in_a_proof():
    text = TEXT.replace("FIRST", "None").replace("class C(Cluster[Base]):\n", TRANSFER)
    assert [keeps_order(text), keeps_order(text, is_exact=True)] == [True, False]


def test_a_dropped_agreement_removes_the_invariant_that_the_base_has_written():
    class Diverges(Raft):
        contract = Raft.contract.without("agreement")

    def has_it(cluster):
        return "state_machine_safety" in methods_of(cluster, "invariant")

    assert [has_it(RaftCluster), has_it(cluster_for(Diverges))] == [True, False]


def test_a_contract_must_name_an_output_of_its_node():
    text = TEXT.replace("FIRST", "None").replace("(Put, Done,", "(Put, Skip,")
    with pytest.raises(SpecError, match="Skip, which is none of its outputs"):
        keeps_order(text)


def test_a_snapshot_may_only_take_a_node_forward():
    text = TEXT.replace("FIRST", "request.command").replace("Done, Done]", "Done, Done | Skip]")
    text = text.replace("(Put, Done,", "(Put, Done, snapshot=Skip,")
    last = "self.output(Done(2, request.command))"
    assert keeps_order(text.replace(last, f"self.output(Skip(1)); {last}"))
    back = f"self.output(Skip(1)); {last}; self.output(Skip(1))"
    assert not keeps_order(text.replace(last, back))


def test_a_cluster_that_changes_its_nodes_is_not_monitored():
    text = TEXT.replace("FIRST", "None")
    step = "@action\n    def forget(self, n: Id) -> None:\n        self.nodes[n].applied = 0"
    reasons = []
    for changed in (text, text.replace("restart = None", step)):
        with loaded(changed) as (model,):
            reasons.append(why_not_monitored(model.protocol, "order"))
    assert reasons == [None, "the cluster's own steps may change its nodes"]


def test_a_cluster_keeps_the_agreement_that_it_inherits():
    with loaded(TEXT.replace("FIRST", "None")) as (model,):
        heir = type("Heir", (model.protocol,), {})
        assert ("agreement" in vars(heir), [*methods_of(heir, "invariant")]) == (
            False,
            ["agreement"],
        )


def test_a_text_that_was_loaded_earlier_does_not_disturb_a_monitor():
    text = TEXT.replace("FIRST", "None")
    assert keeps_order(f"from __future__ import annotations{text}")
    assert keeps_order(text)


def test_a_class_may_be_renamed_between_two_checks_in_one_process(tmp_path):
    text = f"from __future__ import annotations\n{TEXT.replace('FIRST', 'None')}"
    field = "    applied: int = 0"
    with_skip = text.replace(field, f"{field}\n    last: Skip | None = None")
    for version in (with_skip, text.replace("class Skip", "class Skipped")):
        (tmp_path / "mine.py").write_text(version, "utf-8")
        code, said = run_here(["check", "mine.py", "--threads=1", "--effort=1"], tmp_path)
        assert code == 12, said
