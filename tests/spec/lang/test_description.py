"""A cluster's description: each pair of layers composes, and the named node class is what runs."""

import itertools
import json
import re
from pathlib import Path

import pytest

from ballotproof import Cluster, Node
from ballotproof.model_check.checking.languages import node_code
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.nodes.description import description_of, is_cluster, roles_of
from ballotproof.spec.lang.nodes.options import with_faults
from ballotproof.spec.lang.protocol import field_names
from ballotproof.spec.nodes import lease, paxos, raft

from ...docs.command import run_here

# A line that ends in the name of a layer is there only with that layer.
VOTE = """
import random
from dataclasses import dataclass
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort, prefix="s"): ...
class Guest(Sort): ...  # roles
@record
class Ask: ...
@record
class Grant: ...
@dataclass
class Object:
    def apply(self, request: Ask) -> bool:
        return True
class Voter(Node[Id, Ask | Grant, bool]):
    linearizable_as = Object  # history
    max_drift_percent = 0  # time
    now: int = 0  # time
    vote: Durable[Id | None] = None
    def on_start(self) -> None: ...  # start
    def on_timeout(self, timer: str) -> None: ...  # timers
    def on_request(self, request: Ask) -> None:
        self.reply(True)  # history
        if self.vote is None:
            self.vote = self.me
            self.set_timer("idle", 10)  # timers
            self.broadcast(Ask())
    def on_message(self, sender: Id, message: Ask | Grant) -> None:
        if random.choice([True, False]): return  # draws
        if isinstance(message, Grant):
            self.output(True)
            for g in Guest: self.send(g, message)  # roles
        elif sender != self.me and self.vote is None:
            self.vote = sender
            self.send(sender, Grant())
class Listener(Node[Guest, Grant]):  # roles
    has_heard: bool = False  # roles
    def on_message(self, sender: Id, message: Grant) -> None: self.has_heard = True  # roles
class Vote(Cluster[Voter,
        Listener,  # roles
    ]):
    @invariant
    def one_winner(self) -> bool:
        return all(a == b for a, _ in self.outputs for b, _v in self.outputs)
    @reachable  # roles
    def is_heard(self) -> bool: return any(self.nodes[g].has_heard for g in Guest)  # roles
MODELS = [Model(name="m", protocol=Vote, sizes={Id: 2,
    Guest: 1,  # roles
}, constants={
    "max_calls": 2,  # history
    "ticks_ms": frozenset({10}), "max_time_ms": 10,  # time
})]
"""
OPTIONS = {"restarts": "--restarts=1", "network": "--network=fifo:2"}
LAYERS = ("roles", "time", "draws", "history", "timers", "start", *OPTIONS)


def write_vote(layers, folder, *, is_broken=False):
    text = "\n".join(x for x in VOTE.splitlines() if x.partition("# ")[2] in ("", *layers))
    text = text.replace("Durable[Id | None]", "Id | None") if is_broken else text
    (folder / "vote.py").write_text(text + "\n")
    return ["vote.py", *(OPTIONS[x] for x in layers if x in OPTIONS)]


def check(arguments, folder):
    code, said = run_here(["check", *arguments, "--no-grow", "--json"], folder)
    assert code in (0, 12), said
    return code, json.JSONDecoder().raw_decode(said[said.index("{") :])[0]["models"][0]


@pytest.mark.critical
@pytest.mark.parametrize("layers", list(itertools.combinations(LAYERS, 2)), ids="+".join)
def test_two_layers_compose(layers, tmp_path, monkeypatch):
    """The safe vote holds in every engine, and one that a restart forgets is violated."""
    monkeypatch.setattr(node_code, "SMALL_STATES", 1)
    arguments = write_vote(layers, tmp_path)
    exact = [check([*arguments, f"--engine={x}"], tmp_path) for x in ("interpret", "python")]
    assert len({(code, x["states"]) for code, x in exact}) == 1
    code, reduced = check(arguments, tmp_path)
    assert (code, exact[0][0]) == (0, 0)
    assert (reduced["search"] == "decoupled") == ("network" not in layers)
    arguments = write_vote(layers, tmp_path, is_broken=True)
    arguments = [x.replace("--restarts=1", "--restarts=2") for x in arguments]
    assert check(arguments, tmp_path)[0] == 12
    assert check([*arguments, "--engine=interpret"], tmp_path)[0] == 12


@pytest.mark.parametrize(
    "command", ["simulate --seed=1 --walks=50000 --steps=20", "bound --steps=10"]
)
def test_each_search_takes_faults_with_roles_draws_and_time(command, tmp_path):
    arguments = write_vote(("roles", "draws", "time", "network"), tmp_path, is_broken=True)
    code, said = run_here([*command.split(), *arguments, "--restarts=2"], tmp_path)
    assert (code, "FIFO" in said, "at most 2 times" in " ".join(said.split())) == (
        12,
        True,
        True,
    ), said


@pytest.mark.critical
def test_sends_to_one_queue_in_an_unordered_loop_are_refused(tmp_path):
    arguments = write_vote(("network",), tmp_path)
    loop = "for x in Id: self.send(self.me, Ask() if x == self.me else Grant())"
    file = tmp_path / "vote.py"
    file.write_text(file.read_text().replace("self.broadcast(Ask())", loop))
    code, said = run_here(["check", *arguments], tmp_path)
    assert (code, "BP208" in said) == (65, True), said


def test_an_option_changes_only_its_part_of_the_description():
    written = description_of(lease.LeaseCluster)
    assert (written.roles, written.clocks) == ((lease.Lease,), (lease.Lease,))
    changed = description_of(with_faults(lease.LeaseCluster, restarts=2, has_network=True))
    assert changed == written._replace(max_restarts=2, has_network=True)
    assert not is_cluster(lease.Lease)


class Hasty(Node[raft.Id, raft.Message, raft.Applied]):
    def on_request(self, request: raft.Submit) -> None: ...


class Left(paxos.Paxos): ...


class Right(paxos.Paxos): ...


class Lefts(paxos.PaxosCluster, Cluster[Left]):
    def requests(self, node):
        return frozenset()


class Rights(paxos.PaxosCluster, Cluster[Right]): ...


@pytest.mark.critical
def test_the_named_node_class_runs_in_any_order_of_bases():
    for named in (Right, paxos.Paxos):
        mine = type("Mine", (Lefts, Cluster[named]), {})
        assert (roles_of(mine), description_of(mine).overrides) == ((named,), ("requests",))
    assert description_of(type("Mine", (Cluster[Right], Lefts), {})).overrides == ("requests",)
    unrelated = type("Mine", (raft.RaftCluster, Cluster[Hasty]), {})
    assert field_names(unrelated) == ["nodes", "sent", "outputs"]
    assert roles_of(type("Proof", (type("Lemmas", (raft.RaftCluster,), {}), unrelated), {})) == (
        Hasty,
    )


@pytest.mark.critical
def test_two_variants_without_a_common_node_class_are_refused():
    with pytest.raises(SpecError, match=r"Cluster\[Left\] and Cluster\[Right\], and only one"):
        type("Both", (Lefts, Rights), {})


@pytest.mark.critical
def test_outputs_that_no_property_sees_fail_a_strict_check(tmp_path):
    write_vote(("roles",), tmp_path)
    file = tmp_path / "vote.py"
    file.write_text(
        file.read_text().replace("has_heard = True", "has_heard = True; self.output(True)")
    )
    code, said = run_here(["check", "vote.py", "--no-grow", "--strict", "--details"], tmp_path)
    assert (code, "no property sees the outputs of Listener" in said) == (15, True), said
    assert "(Vote running Voter and Listener)" in said


def test_nothing_probes_a_cluster_outside_its_description():
    root = Path(__file__).parents[3]
    probe = re.compile(r'attr\([^()]*"(node_class(es)?|__node__)"|(cluster|protocol)\.node_class')
    files = (
        x for top in ("impl", "model_check", "proofs", "spec") for x in (root / top).rglob("*.py")
    )
    assert [x.name for x in files if probe.search(x.read_text("utf-8"))] == ["description.py"]
