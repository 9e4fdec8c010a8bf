"""A variant starts from the record of its base, and from the lemmas of all its mixins."""

from dataclasses import replace

import pytest

from ballotproof.model_check.discovery.discover import find_models, own_or_inherited_models
from ballotproof.model_check.induction.argument.search import ProofSearch
from ballotproof.model_check.induction.inference import starting_proof
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.plans.stage import Open
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.model_check.runs.stages import base_record, bug_search, log_theorem
from ballotproof.spec.lang.nodes.variants import cluster_for
from ballotproof.spec.nodes.raft import Id
from tests.agree.failing_runs import play_figure_8
from tests.agree.two_engines import loaded

from ...docs.command import run_here

POLITE = """
from ballotproof.spec.nodes.raft import Id, Raft, RequestVote


class Polite(Raft):
    def on_request_vote(self, sender: Id, m: RequestVote) -> None:
        if m.last_log_index >= len(self.log):
            super().on_request_vote(sender, m)
"""

FIGURE_8 = """
from ballotproof.spec.nodes.raft import Raft


class Hasty(Raft):
    def may_commit(self, index: int) -> bool:
        return self.term_at(index) == self.current_term or self.current_term > 99
"""


@pytest.mark.slow
def test_a_variant_of_raft_is_proved_without_a_search_and_can_be_saved(tmp_path, monkeypatch):
    replayed, run = [], ProofSearch.run

    def note(search, **options):
        failure = run(search, **options)
        replayed.append(failure is None and search.is_replayed)
        return failure

    monkeypatch.setattr(ProofSearch, "run", note)
    monkeypatch.setattr(log_theorem, "run", None)
    monkeypatch.setattr(starting_proof, "find_machine", lambda _: None)  # as if its rules failed
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    (tmp_path / "polite.py").write_text(POLITE, "utf-8")
    code, said = run_here(
        ["prove", "polite.py", "--jobs=1", "--write=saved.py", "--details"], tmp_path
    )
    assert (code, "no further lemma is needed" in said) == (0, True), said
    code, said = run_here(["prove", "saved.py", "--jobs=1"], tmp_path)
    assert code == 0, said
    assert len(replayed) > 100
    assert all(replayed)


@pytest.mark.slow
@pytest.mark.critical
def test_an_unsafe_variant_is_not_proved_from_the_record(tmp_path, monkeypatch):
    """The bug is that of Figure 8, from term 100 on, so only the prover can reject it."""
    outcomes, run = [], base_record.run

    def stop(*_, **__):
        raise KeyboardInterrupt

    monkeypatch.setattr(bug_search, "before_proof", lambda *_: Open("skipped"))
    monkeypatch.setattr(base_record, "run", lambda *x: outcomes.append(run(*x)) or stop())
    (tmp_path / "hasty.py").write_text(FIGURE_8, "utf-8")
    with loaded(f"{FIGURE_8}MODELS = [Hasty]") as (node,):
        model = own_or_inherited_models(cluster_for(node), "")[0].model
        model = replace(model, sizes={**model.sizes, Id: 3})
        assert [bool(play_figure_8(model, x)) for x in (1, 100)] == [False, True]
    code, said = run_here(["prove", "hasty.py", "--jobs=1"], tmp_path)
    assert (code, outcomes) == (130, [base_record.TOO_DIFFERENT]), said


MIXINS = """
from dataclasses import replace

from ballotproof import *
from ballotproof import Cluster, Node


class Id(Sort): ...


@record
class Ping: ...


class Base(Node[Id, Ping]):
    def on_message(self, sender: Id, m: Ping) -> None:
        pass

    def on_start(self) -> None:
        self.send(self.me, Ping())


class BaseCluster(Cluster[Base]):
    @invariant
    def local(self) -> bool:
        return all(a == b for a, b, _ in self.sent)


MODELS = [Model(name="two", protocol=BaseCluster, sizes={Id: 2})]
PROOFS = []
"""

MIXIN = """

class {0}(Base):
    {1}_source: int = 0
    {1}_copy: int = 0

    def on_message(self, sender: Id, m: Ping) -> None:
        self.{1}_copy = self.{1}_source
        super().on_message(sender, m)


class {0}Cluster(BaseCluster, Cluster[{0}]):
    @invariant
    def {1}_goal(self) -> bool:
        return all(self.nodes[x].{1}_copy == 0 for x in Id)


class {0}Proof({0}Cluster):
    @invariant
    def {1}_lemma(self) -> bool:
        return all(self.nodes[x].{1}_source == 0 for x in Id)


MODELS += [replace(MODELS[0], name="{1}", protocol={0}Cluster)]
PROOFS += [Proof(name="{1}", protocol={0}Proof, of={0}Cluster)]
"""


def test_the_lemmas_of_two_mixins_are_combined(tmp_path):
    text = MIXINS + MIXIN.format("Left", "left") + MIXIN.format("Right", "right")
    (tmp_path / "two_mixins.py").write_text(text, "utf-8")
    both = "from two_mixins import Left, Right\n\n\nclass Both(Left, Right): ...\n"
    (tmp_path / "both_mixins.py").write_text(both, "utf-8")
    models = [x.model for x in find_models(str(tmp_path / "both_mixins.py"))]
    start = build_starting_proof(models[0].protocol, models)
    assert [x.__name__ for x in start.bases] == ["LeftProof", "RightProof", "BothCluster"]
    result = prove(start.proof, ProverSettings(), cache=False)
    assert (result.code, {"left_lemma", "right_lemma"} <= result.needed_invariants) == (0, True)


HEAD, LEMMA = "class RightProof(RightCluster):\n", "right_source == 0 for x in Id"


@pytest.mark.parametrize(
    "edits",
    [
        {"RightProof": "LeftProof"},
        {"RightProof": "BothCluster"},
        {"RightProof": "Both"},
        {HEAD: f"{HEAD}    top = Const[int]()\n"},
        {HEAD: f"class Tag(Sort): ...\n\n\n{HEAD}", LEMMA: f"{LEMMA} for _ in Tag"},
        {HEAD: f"class Q(QuorumOf[Id]): ...\n\n\n{HEAD}    most = Majorities(Q)\n"},
    ],
    ids=[
        "name of the first",
        "name of the cluster",
        "name of the node",
        "constant",
        "sort",
        "majorities",
    ],
)
def test_a_mixin_whose_lemmas_cannot_be_added_is_left_to_inference(tmp_path, edits):
    right = MIXIN.format("Right", "right")
    for old, new in edits.items():
        right = right.replace(old, new)
    head = "from ballotproof.spec.lang.assumed_majorities import Majorities\n"
    head += "from mixin_base import *\n\nMODELS, PROOFS = [*MODELS], []\n"
    files = {
        "mixin_base": MIXINS,
        "mixin_left": head + MIXIN.format("Left", "left"),
        "mixin_right": head + right,
        "mixin_both": "from mixin_left import Left\nfrom mixin_right import Right\n\n\n"
        "class Both(Left, Right): ...\n",
    }
    for name, text in files.items():
        (tmp_path / f"{name}.py").write_text(text, "utf-8")
    code, said = run_here(
        ["prove", "mixin_both.py", "--jobs=1", "--write=saved.py", "--details"], tmp_path
    )
    assert code == 0, said
    assert "(LeftProof, BothCluster):" in (tmp_path / "saved.py").read_text("utf-8")
    code, said = run_here(["prove", "saved.py", "--jobs=1"], tmp_path)
    assert code == 0, said
