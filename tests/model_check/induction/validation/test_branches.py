"""Formulas and plain Python are compared on every branch, and that alone finds a wrong rewrite."""

import shutil
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.frontend.constructs import lookup_tests
from ballotproof.model_check.frontend.normal_form import default_dicts, library_calls
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.queries import QueryEncoder
from ballotproof.model_check.induction.solving.strategies import first_attempt_encoding
from ballotproof.model_check.induction.validation import branches
from ballotproof.model_check.validation.disagreement import Disagreement
from ballotproof.spec.lang.reflection_cache import caching_reflection

from ....agree.two_engines import loaded
from ....docs.command import run_here

pytestmark = pytest.mark.critical

DATA = Path(__file__).parents[3] / "data" / "wrong_proofs"


class Everything:
    def __contains__(self, _):
        return True


FAULTS = {
    "fast_pairs": ((library_calls, "list_read_once", lambda *_: Everything()), range(28, 33)),
    "aborted": ((lookup_tests, "_may_be_default_dict", lambda *_: False), range(47, 59)),
    "late_key": ((default_dicts, "_is_arithmetic", lambda *_: True), range(22, 26)),
    "changed_pairs": ((library_calls, "LIVE_PAIRS", "zip(tuple(a), tuple(a)[1:])"), range(22, 29)),
}
"""For each file, the patch that makes its rewrite wrong, and the lines of its handler."""


def compare(model, **options):
    with caching_reflection():
        conditions = generate_obligations(build_starting_proof(model.protocol, [model]).proof)
        encoder = QueryEncoder(conditions, first_attempt_encoding(conditions))
        return branches.compare_every_branch(conditions, [encoder], **options)


@pytest.mark.parametrize("seed", range(5))
@pytest.mark.parametrize("name", FAULTS)
def test_a_wrong_rewrite_is_caught_at_its_handler(name, seed):
    fault, lines = FAULTS[name]
    text = (DATA / f"{name}.py").read_text("utf-8")
    with patch.object(*fault), loaded(text) as (model,), pytest.raises(Disagreement) as raised:
        compare(model, seed=seed)
    assert raised.value.branch.line in lines


@pytest.mark.parametrize(
    ("command", "code", "text"),
    [("prove", 65, "its formulas differ from plain Python"), ("check", 12, "agreement violated")],
)
def test_prove_refuses_the_code_and_check_runs_it_as_python(command, code, text, tmp_path):
    shutil.copy(DATA / "fast_pairs.py", tmp_path)
    with patch.object(*FAULTS["fast_pairs"][0]):
        found, said = run_here([command, "fast_pairs.py", "--jobs=1"], tmp_path)
    assert (found, text in said, "internal error" in said) == (code, True, False), said
    assert command == "check" or "fast_pairs.py:3" in said


NODE = """
from ballotproof import Cluster, Model, Node, Sort, invariant
class Id(Sort): ...
class Peer(Node[Id, bool, int]):
    count: int = 0
    heard: frozenset[Id] = frozenset()
    def on_request(self, request: bool) -> None:
        self.broadcast(request)
    def on_message(self, sender: Id, message: bool) -> None:
        if TEST:
            self.output(1)
class Peers(Cluster[Peer]):
    @invariant
    def ones(self) -> bool:
        return all(x == 1 for _, x in self.outputs)
MODELS = [Model(name="two", protocol=Peers, sizes={Id: 2})]
"""


@contextmanager
def node_with(test):
    with loaded(NODE.replace("TEST", test)) as (model,):
        yield model


@pytest.mark.parametrize(
    ("test", "compared", "missed"),
    [
        ("self.heard == frozenset(Id) and message", 2, []),
        ("self.count == 1000", 2, []),
        ("len(Id) >= 5", 2, []),
        ("self.count < 0 and self.count > 0", 1, []),
        ("len(Id) >= 50", 1, [(10, True)]),
    ],
    ids=["all have answered", "large number", "many nodes", "dead", "too many nodes"],
)
def test_each_branch_is_compared_dead_or_named(test, compared, missed):
    with node_with(test) as model:
        found = compare(model)
    assert (found.compared, [(x.place.line, x.outcome) for x in found.missed]) == (compared, missed)


BROADCASTS = """
from ballotproof import Cluster, Const, Durable, FifoNetwork, Model, Node, TotalOrder
from ballotproof import constraint, invariant, record
class Id(TotalOrder, prefix="n"): ...
@record
class Ping:
    k: int
class Peer(Node[Id, Ping]):
    step = Const[int]()
    boss = Const[Id]()
    count: Durable[int] = 0
    got: dict[Id, int] = {}
    big: bool = False
    def on_request(self, request: bool) -> None:
        if self.me == self.boss and self.step > 100:
            self.big = True
        self.count += 1
        self.broadcast(Ping(self.count))
    def on_message(self, sender: Id, message: Ping) -> None:
        if message.k > self.got.get(sender, 0):
            self.got[sender] = message.k
        if len(self.got) == len(Id) and message.k % 7 == 3:
            self.big = self.step // 3 > 2
class Peers(Cluster[Peer]):
    @invariant
    def positive(self) -> bool:
        return all(v > 0 for n in Id for v in self.nodes[n].got.values())
    @constraint
    def few(self) -> bool:
        return all(self.nodes[n].count <= 1 for n in Id)
given = {"constants": {"step": 2, "boss": 0}, "network": FifoNetwork(loses=True)}
MODELS = [Model(name="two", protocol=Peers, sizes={Id: 2}, **given)]
"""


def test_a_forgotten_loop_may_change_a_map(tmp_path):
    """A broadcast on lossy FIFO channels is such a loop."""
    (tmp_path / "peers.py").write_text(BROADCASTS, "utf-8")
    code, said = run_here(["prove", "peers.py", "--jobs=1", "--no-cache", "--details"], tmp_path)
    assert (code, "proved for every size, on the network FIFO" in said) == (0, True), said


def test_the_verdict_names_a_branch_that_was_not_compared(tmp_path):
    (tmp_path / "peers.py").write_text(NODE.replace("TEST", "len(Id) >= 50"), "utf-8")
    code, said = run_here(["prove", "peers.py", "--jobs=1"], tmp_path)
    assert code == 0, said
    assert "not compared with Python, since no state was found: peers.py:10:12 (true)" in said


def test_a_comparison_is_cached_until_the_source_changes(tmp_path, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    file, runs, run = tmp_path / "peers.py", [], branches._BranchSearch.run
    monkeypatch.setattr(branches._BranchSearch, "run", lambda x: runs.append(x) or run(x))
    answers = []
    for test in ("len(Id) >= 50", "len(Id) >= 50", "len(Id) >= 2 "):
        file.write_text(NODE.replace("TEST", test), "utf-8")
        answers.append((compare(find_models(str(file))[0].model, cache=True), len(runs)))
    assert answers[0] == answers[1]
    assert [(len(x.missed), count) for x, count in answers] == [(1, 1), (1, 1), (0, 2)]


COUNTS = """
from ballotproof import Cluster, Majorities, Model, Node, QuorumOf, Sort, invariant
class Id(Sort): ...
class Quorum(QuorumOf[Id]): ...
class Peer(Node[Id, bool, int]):
    heard: frozenset[Id] = frozenset()
    def on_request(self, request: bool) -> None:
        self.broadcast(request)
    def on_message(self, sender: Id, message: bool) -> None:
        self.heard |= {sender}
        if any(all(s in self.heard for s in q) for q in Quorum):
            self.output(1)
class Peers(Cluster[Peer]):
    assumed_quorums = Majorities(Quorum)
    @invariant
    def ones(self) -> bool:
        return all(x == 1 for _, x in self.outputs)
MODELS = [Model(name="three", protocol=Peers, sizes={Id: 3})]
"""


@pytest.mark.parametrize("seed", range(3))
def test_quorums_that_the_formulas_only_count_are_the_majorities_in_python(seed):
    with loaded(COUNTS) as (model,):
        assert compare(model, seed=seed) == (4, ())
