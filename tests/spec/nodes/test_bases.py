"""The bases as a user meets them: variants are checked, compared and proved, and nodes run."""

import time
from contextlib import suppress
from dataclasses import replace

import pytest

from ballotproof.impl.host.nodes.node_class import NodeClass
from ballotproof.model_check.runs.proving import proof_failures
from ballotproof.model_check.runs.proving.proofs import ProofRun
from ballotproof.running import InvalidUsage, LocalCluster, NoAnswer
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.nodes import lease, paxos, progress, raft

from ...docs.command import run_here

PROMISE = "m.ballot > self.promised"

COINS = """
import random
from ballotproof import Cluster, Const, Model, Node, Sort, invariant
class Id(Sort, prefix="s"): pass
class Coin(Node[Id, int, int]):
    base = Const[int]()
    def on_request(self, request: bool) -> None:
        self.output(self.base + random.choice([0, 1]))
class Coins(Cluster[Coin]):
    @invariant
    def small(self) -> bool:
        return all(x <= self.base + 1 for _, x in self.outputs)
MODELS = [Model(name="m", protocol=Coins, sizes={Id: 2}, constants={"base": 4})]
"""


def write_variant(folder, old, new):
    assert (
        run_here(["new", "mine", "--base", "nodes.paxos", "--change", "on_prepare"], folder)[0] == 0
    )
    text = (folder / "mine.py").read_text("utf-8")
    assert text.count(old) == 1
    (folder / "mine.py").write_text(text.replace(old, new), "utf-8")


@pytest.mark.slow
def test_a_variant_with_a_bug_is_refuted_and_differs_from_its_base(tmp_path):
    write_variant(tmp_path, "Promise(m.ballot, self.accepted)", "Promise(m.ballot, None)")
    assert run_here(["check", "mine.py"], tmp_path)[0] == 12
    said = run_here(["compare", "mine.py", "--no-proof", "--jobs", "1"], tmp_path)[1]
    assert "MineCluster does what PaxosCluster forbids" in said, said


@pytest.mark.slow
@pytest.mark.nightly
def test_a_safe_variant_is_proved_by_the_rules_of_its_base(tmp_path):
    write_variant(tmp_path, PROMISE, "m.ballot.round > self.promised.round")
    code, said = run_here(["prove", "mine.py", "--jobs", "1", "--details"], tmp_path)
    assert (code, "each handler obeys the rules" in said) == (0, True), said


def test_new_names_the_methods_of_the_node(tmp_path):
    code, said = run_here(["new", "mine", "--base", "nodes.raft", "--change", "comit"], tmp_path)
    assert (code, "Raft has no method 'comit'" in said, "commit" in said) == (64, True, True)


def test_a_host_takes_constants_and_quorums_from_the_model_or_the_options(tmp_path):
    (file := tmp_path / "coins.py").write_text(COINS, "utf-8")
    usual, chosen = NodeClass(str(file), 2), NodeClass(str(file), 2, ["base=7"])
    assert (usual.universe.constants, chosen.universe.constants) == ({"base": 4}, {"base": 7})
    assert usual.layout != chosen.layout
    with pytest.raises(UsageError, match="add --const base=VALUE"):
        NodeClass(str(file), 3)
    every = NodeClass("nodes.paxos", 3, quorums=["Quorum=at_least:3"])
    assert [len(q) for q in every.universe.elements[paxos.Quorum]] == [3]


def assert_conforms(cluster, folder):
    code, said = run_here(["conform", *map(str, cluster.traces), "--invariants"], folder)
    assert code == 0, said


def first_answer(cluster, request, nodes):
    """Ask the nodes in turn, as a client does that knows no leader."""
    until = time.monotonic() + 120
    while time.monotonic() < until:
        for name in nodes:
            with suppress(NoAnswer):
                return cluster.request(request, to=name)
    raise TimeoutError


@pytest.mark.slow
@pytest.mark.nightly
def test_a_running_node_draws_and_reads_its_constant(tmp_path):
    (file := tmp_path / "coins.py").write_text(COINS, "utf-8")
    with LocalCluster(file, 1, tmp_path / "data", trace=True, constants=["base=7"]) as cluster:
        assert {cluster.request(True) for _ in range(40)} == {7, 8}
    assert_conforms(cluster, tmp_path)
    with pytest.raises(InvalidUsage, match="not started with base=1"):
        LocalCluster(file, 1, tmp_path / "data", constants=["base=1"])


@pytest.mark.slow
@pytest.mark.nightly
def test_paxos_keeps_its_value_when_all_nodes_are_killed(tmp_path):
    with LocalCluster("nodes.paxos", 3, tmp_path / "data", trace=True, timeout=2) as cluster:
        assert first_answer(cluster, paxos.Propose("v1"), ["s1"]) == "v1"
        cluster.kill("s1", "s2", "s3")
        cluster.start("s2", "s3")
        assert first_answer(cluster, paxos.Propose("v2"), ["s3"]) == "v1"
    assert_conforms(cluster, tmp_path)


@pytest.mark.slow
@pytest.mark.nightly
def test_raft_keeps_its_log_when_all_nodes_are_killed(tmp_path):
    with LocalCluster("nodes.raft::Raft", 3, tmp_path / "data", trace=True, timeout=0.5) as cluster:
        first = first_answer(cluster, raft.Submit("c1"), cluster.names)
        cluster.kill("s1", "s2", "s3")
        cluster.start("s2", "s3")
        assert first_answer(cluster, raft.Submit("c2"), ["s2", "s3"]) == first
    assert (first["index"], first["entry"]["command"]) == (1, "c1")
    assert_conforms(cluster, tmp_path)


@pytest.mark.slow
@pytest.mark.nightly
def test_a_lease_is_granted_again_only_after_the_wait_that_follows_a_kill(tmp_path):
    with LocalCluster("nodes.lease", 3, tmp_path / "data", trace=True, timeout=0.3) as cluster:
        first = first_answer(cluster, lease.Acquire(), ["s1"])
        cluster.kill("s1", "s2", "s3")
        killed = time.monotonic()
        cluster.start("s1", "s2")
        assert first_answer(cluster, lease.Acquire(), ["s1"]) > first
        assert time.monotonic() - killed > lease.LEASE_MS / 1000
    assert_conforms(cluster, tmp_path)


@pytest.mark.slow
@pytest.mark.nightly
def test_the_register_on_raft_keeps_its_value_when_all_nodes_are_killed(tmp_path):
    with LocalCluster("nodes.raft", 3, tmp_path / "data", trace=True, timeout=0.5) as cluster:
        cluster.history = tmp_path / "calls"
        assert first_answer(cluster, raft.Read(), cluster.names) is None
        assert first_answer(cluster, raft.Submit("c1"), cluster.names) == "c1"
        cluster.kill("s1", "s2", "s3")
        cluster.start("s2", "s3")
        assert first_answer(cluster, raft.Read(), ["s2", "s3"]) == "c1"
    assert_conforms(cluster, tmp_path)
    assert run_here(["linearize", "calls", "--spec", "nodes.raft"], tmp_path)[0] == 0


def test_the_reduced_search_tries_every_draw(tmp_path):
    gossip = "def on_message(self, sender: Id, m: int) -> None:\n        "
    gossip += "self.broadcast(random.randint(0, 2)); self.output(self.base + m)\n    "
    start = "def on_start(self) -> None:\n        self.broadcast(0)\n    "
    text = COINS.replace("def on_request", f"{gossip}{start}def on_request")
    for limit, expected in ((1, 12), (2, 0)):
        (tmp_path / "coins.py").write_text(text.replace("base + 1", f"base + {limit}"), "utf-8")
        code, said = run_here(
            ["check", "coins.py", "--size", "Id=3", "--threads", "1", "--details"], tmp_path
        )
        assert code == expected, said
    assert "reduced search" in said


def test_prove_names_an_unreadable_loop_without_a_search_for_lemmas(tmp_path):
    lines = ["k = 1", "while k < self.base:", "    self.output(k)", "    k *= 2", "self.output("]
    loop = "\n        ".join(lines)
    (tmp_path / "coins.py").write_text(COINS.replace("self.output(", loop), "utf-8")
    code, said = run_here(["prove", "coins.py", "--jobs", "1"], tmp_path)
    assert (code, "coins.py:9:15: the rounds of this loop" in said) == (14, True), said
    assert ["no lemma can help" in said, "larger --time" in said] == [True, False]


@pytest.mark.parametrize("is_late", [False, True])
def test_the_report_of_a_stopped_proof_builds_no_formula(is_late, tmp_path, monkeypatch):
    """That can take minutes, and the time limit would then kill the report."""
    built, attempt = [], ProofRun._attempt
    monkeypatch.setattr(proof_failures, "list_forgotten_loops", lambda x: built.append(x) or {})
    monkeypatch.setattr(ProofRun, "_attempt", lambda *x: replace(attempt(*x), timed_out=is_late))
    lemmas = "from coins import *\nfrom ballotproof import lemma\n\nclass Lemmas(Coins):\n"
    lemmas += "    @lemma\n    def nothing(self) -> bool:\n        return True\n"
    (tmp_path / "coins.py").write_text(COINS, "utf-8")
    (tmp_path / "lemmas.py").write_text(lemmas, "utf-8")
    code, said = run_here(["prove", "lemmas.py", "--jobs=1", "--obligation=nothing"], tmp_path)
    assert (code, bool(built)) == (14, not is_late), said


def test_a_counterexample_with_a_timeout_says_that_delays_are_ignored(tmp_path):
    timers = 'def on_start(self) -> None:\n        self.set_timer("late", 1000)\n    '
    timers += "def on_timeout(self, timer: str) -> None:\n        self.output(9)\n    "
    (tmp_path / "coins.py").write_text(COINS.replace("def on_r", f"{timers}def on_r"), "utf-8")
    code, said = run_here(["check", "coins.py", "--details"], tmp_path)
    assert (code, "delays are ignored" in said) == (12, True), said


UNANIMOUS = """
from dataclasses import replace
from ballotproof import Cluster, Durable, record
from ballotproof.spec.nodes import paxos
from ballotproof.spec.nodes.paxos import Id, Paxos, PaxosCluster, Propose
@record
class Tighten: ...
class Strict(Paxos):
    is_tight: Durable[bool] = False
    def on_request(self, request: Propose | Tighten) -> None:
        if isinstance(request, Propose):
            super().on_request(request)
        elif self.me != Id.first():
            self.is_tight = True
    def is_phase_2_quorum(self, nodes: frozenset[Id]) -> bool:
        return RULE if self.is_tight else super().is_phase_2_quorum(nodes)
class Mine(PaxosCluster, Cluster[Strict]): ...
MODELS = [replace(paxos.MODELS[0], protocol=Mine, expect=None)]
"""


@pytest.mark.parametrize(("rule", "expected"), [("len(nodes) == len(Id)", 15), ("False", 13)])
def test_a_request_may_change_how_many_nodes_must_be_up(rule, expected, tmp_path, monkeypatch):
    monkeypatch.setattr(progress, "MODELS", progress.MODELS[:1])
    (tmp_path / "strict.py").write_text(UNANIMOUS.replace("RULE", rule))
    code, said = run_here(["check", "strict.py"], tmp_path)
    assert (code, "after a request Tighten" in said) == (expected, expected == 15), said


@pytest.mark.slow
def test_a_goal_that_needs_more_calls_than_a_history_has_is_no_stall(tmp_path, monkeypatch):
    known = next(x for x in progress.MODELS if x.name == "a majority commits")
    constants = {**known.constants, "past_term": 1, "absent": set()}
    small = replace(known, sizes=dict.fromkeys(known.sizes, 1), constants=constants)
    monkeypatch.setattr(progress, "MODELS", [small])
    (tmp_path / "register.py").write_text("""
from ballotproof import Cluster, Model
from ballotproof.spec.nodes.raft import Command, Id, RaftCluster, RaftRegister

class Mine(RaftCluster, Cluster[RaftRegister]): ...

BOUNDS = {"max_term": 1, "max_log": 1, "max_calls": 1}
MODELS = [Model(name="one call", protocol=Mine, sizes={Id: 1, Command: 1}, constants=BOUNDS)]
""")
    code, said = run_here(["check", "register.py"], tmp_path)
    assert (code, "`max_calls` limits the requests" in said) == (15, True), said
    assert 'write `PROGRESS = "reply"`' in said
