"""Node classes in the cluster model: the engines agree with plain Python, and faults occur."""

import json
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock, call

import pytest

import ballotproof
from ballotproof.examples import election, election_repaired
from ballotproof.model_check.frontend.read import read
from ballotproof.running import LocalCluster
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.node import hosted_by, recovered

from ...agree.two_engines import compare, loaded
from ...docs.command import run_here
from .nodes import backup, commit

FRAME = """
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort): pass
class N(Node[Id, int]):
    {node}
class C(Cluster[N]):
    @invariant
    def fine(self) -> bool:
        return all({claim} for n in self.nodes.values())
    {cluster}
MODELS = [Model(name="m", protocol=C, sizes={{Id: 1}})]
"""


def text(node, claim="True", cluster=""):
    return FRAME.format(node=node.replace("$", "\n    "), claim=claim, cluster=cluster)


@pytest.mark.parametrize(
    ("module", "protocol", "broken"),
    [
        (commit, commit.Commit, set()),
        (backup, backup.Backup, set()),
        (backup, backup.HastyBackup, {"prefix"}),
        (election, election_repaired.DurableElection, set()),
    ],
)
def test_the_translation_agrees_with_plain_python(module, protocol, broken):
    found = compare(replace(module.MODELS[0], protocol=protocol), states=120)
    assert (found.broken, found.codes) == (broken, set())


SEND = "k: int = 0$def on_start(self): self.send(self.me, 1); self.send(self.me, 2)$"
RECEIVE = "def on_message(self, sender: Id, m: int): "
TIMEOUT = "k: int = 0$def on_timeout(self, t: str): self.k += 1$"
ONCE = "old: Durable[int] = 0$def on_start(self):$ self.old += int(self.old<2)$ if self.old == 1: "
CONTRACT = {
    "duplication": (SEND + RECEIVE + "self.k = min(2, self.k + m % 2)", "n.k < 2", False),
    "reordering": (SEND + RECEIVE + "self.k = self.k if self.k else m", "n.k != 2", False),
    "no forgery": (SEND + RECEIVE + "self.k = m", "n.k <= 2", True),
    "timers expire": (TIMEOUT + ONCE + "self.set_timer('t')", "n.k == 0", False),
    "once, before a crash": (TIMEOUT + ONCE + "self.set_timer('t')", "n.k + n.old <= 2", True),
    "cancelled": (TIMEOUT + ONCE + "self.set_timer('t'); self.cancel_timer('t')", "n.k == 0", True),
    "volatile": ("x: list[int] = [7]$" + ONCE + "self.x.clear()", "n.old == 1 or n.x == [7]", True),
    "durable": (
        "x: Durable[list[int]] = [7]$" + ONCE + "self.x.clear()",
        "not (n.old and n.x)",
        True,
    ),
    "restarts": (ONCE + "pass", "n.old < 2", False),
}


@pytest.mark.parametrize(("node", "claim", "holds"), CONTRACT.values(), ids=CONTRACT)
def test_the_model_has_exactly_the_faults_of_the_contract(node, claim, holds):
    with loaded(text(node, claim)) as (model,):
        found = compare(model)
    assert (found.broken, found.codes) == (set() if holds else {"fine"}, set())


@pytest.mark.parametrize(
    ("node", "cluster", "message"),
    [
        ("k: int", "", "no initial value"),
        ("me: int = 0", "", "which every node has"),
        ("def __init__(self): pass", "", "use field defaults"),
        ("def on_message(self, m: int): pass", "", "wrong parameters"),
        ("def on_mesage(self, sender: Id, m: int): pass", "", "rename it to on_message"),
        ("def on_receive(self, sender: Id, m: int): pass", "", "rename it to on_message"),
        ("def on_timeout(self, t): pass", "", "no type"),
        ("def on_request(self, r: int): pass", "", "def requests"),
        ("k: list[list[int]] = [[]] * 2", "", "gives k a default that cannot"),
        ("pass", "node_class = N", "add the base class"),
    ],
)
def test_a_wrong_class_is_refused(node, cluster, message):
    with pytest.raises(SpecError, match=message), loaded(text(node, cluster=cluster)) as (model,):
        read(model.protocol, model)


def test_a_handler_runs_without_the_checker():
    a, b = map(election.Id.element, range(2))
    node, host = election.Elector(a), Mock()
    with hosted_by(host):
        node.on_message(b, election.Ask(3))
    assert host.mock_calls == [call.send(a, b, election.Grant(3))]
    assert (node.voted_for, recovered(node)) == (b, election.Elector(a, term=3))


def test_a_star_import_suffices_for_node_code():
    assert {"Node", "Cluster"} <= set(ballotproof.__all__)


def test_new_writes_a_node_whose_durable_field_matters(tmp_path: Path):
    assert run_here(["new", "my_vote", "--node"], tmp_path)[0] == 0
    assert run_here(["check", "my_vote.py", "--size", "Id=2"], tmp_path)[0] == 0
    assert run_here(["export", "my_vote.py"], tmp_path)[0] == 0
    written = (tmp_path / "my_vote.py").read_text(encoding="utf-8")
    (tmp_path / "lost.py").write_text(written.replace("Durable[Id | None]", "Id | None"), "utf-8")
    assert run_here(["check", "lost.py"], tmp_path)[0] == 12


@pytest.mark.parametrize("module", [commit, backup])
def test_unused_parts_of_the_model_get_no_warning(module):
    ballotproof.verify(module.MODELS[0])


@pytest.mark.slow
@pytest.mark.nightly
def test_the_lesson_survives_a_kill(tmp_path):
    with LocalCluster(election_repaired.__file__, 3, tmp_path / "data") as cluster:
        assert cluster.request(election.Campaign(), to="s1") == 1
        cluster.kill("s1")
        cluster.start("s1")
        assert cluster.request(election.Campaign(), to="s1") == 2


@pytest.mark.parametrize(
    ("cluster", "said"),
    [
        ("restart = None", "no node restarts"),
        ("def requests(self, node: Id) -> frozenset[Id]: return frozenset({node})", "the listed"),
    ],
)
def test_a_verdict_names_what_the_cluster_excludes(cluster, said, tmp_path):
    node = "k: int = 0$def on_request(self, r: Id): self.k = 1"
    (tmp_path / "fewer.py").write_text(text(node, "n.k < 2", cluster), "utf-8")
    assert said in " ".join(run_here(["check", "fewer.py"], tmp_path)[1].split())


def test_a_variant_without_a_cluster_gets_that_of_its_base(tmp_path):
    source = text("k: int = 0", "n.k < 1") + "class Fast(N): k: int = 1\n"
    (tmp_path / "alone.py").write_text(source, "utf-8")
    code, said = run_here(["check", "alone.py", "--details"], tmp_path)
    assert (code, "FastCluster/m: fine violated" in said) == (12, True), said


def test_a_counterexample_with_bytes_is_replayed(tmp_path):
    node = "data: Durable[bytes] = b''$def on_request(self, r: bytes): self.data = r"
    listed = r"def requests(self, node: Id) -> frozenset[bytes]: return frozenset({b'\xff'})"
    (tmp_path / "data.py").write_text(text(node, "n.data == b''", listed), "utf-8")
    code, said = run_here(["check", "data.py", "--itf", "data.json"], tmp_path)
    assert (code, r"b'\xff'" in said) == (12, True), said
    assert run_here(["replay", "data.json"], tmp_path)[0] == 12


def test_a_certificate_states_the_contract_and_hashes_imported_constants(tmp_path):
    (tmp_path / "node_limit.py").write_text("LIMIT = 1\n", "utf-8")
    source = text("k: int = 0$def on_start(self): self.k = LIMIT", "n.k < 2")
    proofs = 'PROOFS = [Proof(name="p", protocol=C, of=C, instances=MODELS)]\n'
    (tmp_path / "kept.py").write_text(f"from node_limit import LIMIT{source}{proofs}", "utf-8")
    code, said = run_here(["prove", "kept.py", "--certify", "out", "--details"], tmp_path)
    assert (code, "every size; trusts: host" in said) == (0, True), said
    (theorem,) = (
        json.loads(x.read_bytes())["theorem"] for x in (tmp_path / "out").glob("*.system.json")
    )
    assert [Path(x).name for x in theorem["sources"]] == ["kept.py", "node_limit.py"]
    assert [x.split()[0] for x in theorem["assumptions"]] == ["host"]
