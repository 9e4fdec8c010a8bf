"""Clusters of several node classes: the engines agree, and the processes follow the model."""

from pathlib import Path

import pytest

from ballotproof.impl.host.nodes.host import node_program
from ballotproof.model_check.frontend.read import read
from ballotproof.running import InvalidUsage, LocalCluster
from ballotproof.spec.lang.errors import SpecError, UsageError

from ...agree.two_engines import compare, loaded
from ...docs.command import run_here
from .nodes import store, two_phase

TWO_PHASE = Path(two_phase.__file__).read_text("utf-8")
LEMMAS = """
from ballotproof import Proof
from dataclasses import replace
class Proved(Commit):
    @invariant
    def votes(self) -> bool:
        return all(
            self.nodes[a].vote == m.yes
            for a, _, m in self.sent
            if isinstance(m, Vote) and isinstance(a, Worker)
        ) and all(self.nodes[w].vote == True for m in Manager for w in self.nodes[m].yes)
    def is_right(self, commit: bool) -> bool:
        if commit:
            return all(self.nodes[w].vote == True for w in Worker)
        return any(self.nodes[w].vote == False for w in Worker)
    @invariant
    def decisions(self) -> bool:
        return all(self.is_right(x) for _, x in self.outputs) and all(
            self.is_right(m.commit) for _, _to, m in self.sent if isinstance(m, Decision)
        )
SMALL = replace(MODELS[0], protocol=Proved)
PROOFS = [Proof(name="p", protocol=Proved, of=Commit, instances=[SMALL])]
"""


@pytest.mark.parametrize("model", [*two_phase.MODELS, *store.MODELS], ids=["commit", "store"])
def test_the_translation_agrees_with_plain_python(model):
    found = compare(model, states=150)
    assert (found.broken, found.codes, len(found.fired)) == (set(), set(), found.actions)


@pytest.mark.critical
def test_a_variant_of_one_role_is_refuted(tmp_path):
    text = Path(store.__file__).read_text("utf-8").replace("protocol=Storage", "protocol=Repeating")
    (tmp_path / "again.py").write_text(text, "utf-8")
    code, said = run_here(["check", "again.py", "--threads", "1"], tmp_path)
    assert (code, "linearizable" in said, " -> srv1: Put(" in said) == (12, True, True), said
    assert "warning" not in said


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("Node[Worker,", "Node[Manager,", "its own sort"),
        ("sender: Manager", "sender: Worker", "no recipient takes it from a Coordinator"),
        ("sender: Manager", "sender: int", "no role of the cluster"),
        ("sender: Worker", "sender: Worker | Manager", "Worker"),
        ("all(a == b for _, a", "all(self.nodes[n].vote for n, a", "isinstance.n, Manager"),
        ("all(a == b for _, a", "all(a for x in self.nodes.values() for _, a", "one role"),
    ],
)
def test_a_mistake_in_a_role_is_named(old, new, message):
    with pytest.raises(SpecError, match=message), loaded(TWO_PHASE.replace(old, new)) as (model,):
        read(model.protocol, model)


@pytest.mark.slow
@pytest.mark.parametrize(("bug", "expected"), [("len(Worker)", 0), ("1", 12)])
def test_roles_are_proved_for_all_their_sizes(bug, expected, tmp_path):
    text = TWO_PHASE.replace("== len(Worker)", f"== {bug}") + LEMMAS
    (tmp_path / "proved.py").write_text(text, "utf-8")
    code, said = run_here(["prove", "proved.py", "--jobs", "1"], tmp_path)
    assert code in ((0,) if expected == 0 else (12, 14)), said


def test_new_writes_a_variant_of_one_role(tmp_path):
    (tmp_path / "base.py").write_text(TWO_PHASE, "utf-8")
    change = ["--change", "Participant.on_message"]
    assert run_here(["new", "mine", "--base", "base.py", *change], tmp_path)[0] == 0
    assert "Cluster[Coordinator, MineNode]" in (tmp_path / "mine.py").read_text("utf-8")
    assert run_here(["check", "mine.py"], tmp_path)[0] == 0
    code, said = run_here(["compare", "mine.py", "--no-proof", "--jobs", "1"], tmp_path)
    assert code == 0, said


def test_a_program_has_the_sizes_of_the_model_or_of_the_options():
    usual = node_program(two_phase.__file__, None, diagnoses=False)
    chosen = node_program(two_phase.__file__, 3, diagnoses=False, sizes=["Manager=2", "Worker=1"])
    assert (usual.elements, chosen.elements) == (("m1", "w1", "w2"), ("m1", "m2", "w1"))
    assert "number of nodes of Coordinator" in chosen.explain_refusal(usual.identity)
    assert usual.explain_change(usual.identity) is None
    with pytest.raises(UsageError, match="--size Manager=1 --size Worker=2"):
        node_program(two_phase.__file__, 5, diagnoses=False)


@pytest.mark.slow
def test_roles_run_survive_a_kill_and_conform(tmp_path):
    data = tmp_path / "data"
    with LocalCluster(store.__file__, data=data, trace=True, sizes=["Client=1"]) as cluster:
        assert cluster.request(store.Write(True)) is False
        cluster.submit(store.Flush(), to="s2")
        cluster.kill("s2")
        cluster.start("s2")
        assert cluster.request(store.Write(False)) is True
    code, said = run_here(["conform", *map(str, cluster.traces)], tmp_path)
    assert code == 0, said
    with pytest.raises(InvalidUsage, match="not started with Client=2"):
        LocalCluster(store.__file__, data=data, sizes=["Client=2"])


UNIONS = """
from ballotproof import *
class A(Sort): pass
class B(Sort): pass
class P(Protocol):
    last: A | B | None
    seen: Set[tuple[A | B, bool]]
    own: frozenset[A]
    def init(self) -> None:
        self.last = None
        self.seen = Set()
        self.own = frozenset()
    @action
    def visit(self, n: A | B) -> None:
        self.seen.add((n, n in self.own))
        self.last = n
        if isinstance(n, A):
            self.own |= {{n}}
    @invariant
    def fine(self) -> bool:
        return {claim}
MODELS = [Model(name="m", protocol=P, sizes={{A: 2, B: 2}})]
"""


@pytest.mark.parametrize(
    ("claim", "holds"),
    [
        ("all(self.last != a or a in self.own for a in A)", True),
        ("not any(a == self.last and self.last == b for a in A for b in B)", True),
        ("not any((b, True) in self.seen for b in B)", True),
        ("not any((a, True) in self.seen for a in A)", False),
        ("(self.last in self.own) == isinstance(self.last, A)", True),
        ("isinstance(self.last, A) or self.last is None", False),
        ("len({n for n, _ in self.seen}) < 4", False),
        ("len(self.seen) > 0 if self.last else len(self.seen) == 0", True),
    ],
)
def test_a_union_of_sorts_means_what_it_does_in_python(claim, holds):
    with loaded(UNIONS.format(claim=claim)) as (model,):
        found = compare(model, states=100)
    assert (found.broken, found.codes) == (set() if holds else {"fine"}, set())
