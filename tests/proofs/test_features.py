"""The proofs of Raft's features are certified, and cover no bug.

`test_records.py` replays each of them from its lock file.
"""

import re
from importlib import import_module

import pytest

from ballotproof.model_check.discovery.discover import find_models, find_proofs
from ballotproof.model_check.induction.inference.compile_subclasses import load_source_as_module
from ballotproof.model_check.induction.inference.restated_lemmas import restate_lemmas
from ballotproof.model_check.induction.inference.starting_proof import StartingProof
from ballotproof.model_check.induction.proof_reuse import (
    combine_proof_with_variant,
    find_existing_proof,
)
from ballotproof.model_check.induction.records.files import read_own_record
from ballotproof.spec.lang.lemmas import lemmas_of
from ballotproof.spec.nodes import features

from ..docs.command import run_here

PROVED = [
    getattr(features, x).__module__.removeprefix("ballotproof.spec.") for x in features.__all__
]


@pytest.mark.parametrize("target", PROVED)
def test_a_feature_names_its_proof_which_has_a_record_and_is_not_surveyed(target):
    (found,) = find_proofs(target)
    cluster = import_module(f"ballotproof.spec.{target}").MODELS[0].protocol
    assert find_existing_proof(cluster) is found.proof
    assert found.proof.slow
    assert read_own_record(found.proof)


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize(
    "target", [x for x in PROVED if not x.endswith(("consensus", "production"))]
)
def test_a_feature_is_certified(target, tmp_path):
    """The two proofs with joint consensus are left out: they have far more subgoals."""
    code, said = run_here(["prove", target, "--all", "--certify=out", "--jobs=1"], tmp_path)
    assert (code, "certified: " in said) == (0, True), said


WITH_A_BUG = """
from ballotproof import lemma
from ballotproof.proofs.nodes.features.{feature} import {lemmas}
from ballotproof.spec.broken.features.{feature}_{bug} import {node}
from ballotproof.spec.lang.cluster import Cluster


class Buggy(Cluster[{node}]): ...


class Lemmas({lemmas}, Buggy):
    @lemma
    def is_written(self) -> bool:
        return True
"""


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize(
    ("feature", "bug", "node", "obligation"),
    [
        ("pre_vote", "forgets_vote", "ForgetsVoteNode", "timeout/votes_remembered"),
        ("pipelining", "late_batch", "LateBatchNode", "receive/commit_in_log"),
        ("snapshot_chunks", "mixed", "MixedChunksNode", "receive/snapshot_values_right"),
        ("read_index", "too_early", "TooEarlyNode", "receive/rounds_served"),
        (
            "lease_reads",
            "forgotten_promise",
            "ForgottenPromiseNode",
            "restart/promises_outlast_leases",
        ),
        ("joint_consensus", "left_at_election", "LeftAtElectionNode", "timeout/elections_won"),
    ],
)
def test_a_bug_breaks_a_lemma_in_spite_of_the_record(feature, bug, node, obligation, tmp_path):
    lemmas = find_proofs(f"nodes.features.{feature}")[0].proof.protocol.__name__
    text = WITH_A_BUG.format(feature=feature, bug=bug, node=node, lemmas=lemmas)
    (tmp_path / "mine.py").write_text(text, "utf-8")
    code, said = run_here(["prove", "mine.py", f"--cell={obligation}", "--jobs=1"], tmp_path)
    name = obligation.partition("/")[2]
    assert code in (12, 14), said
    assert re.search(rf"{name} +(false|not inductive)", said), said


def write_variant(folder, base, body):
    text = f"from {features.__name__} import {base}\nclass Mine({base}):\n    {body}\n"
    (folder / "mine.py").write_text(text, "utf-8")
    return [x.model for x in find_models(str(folder / "mine.py"))]


@pytest.mark.parametrize("name", features.__all__)
def test_a_variant_can_inherit_the_lemmas_of_its_base(name, tmp_path):
    mine = write_variant(tmp_path, name, "pass")[0].protocol
    base = import_module(getattr(features, name).__module__).MODELS[0].protocol
    lemmas = find_existing_proof(base).protocol
    assert combine_proof_with_variant(lemmas, base, mine).__bases__ == (lemmas, mine)


def test_a_restated_lemma_may_cite_one_that_comes_later():
    """An override has the place of the lemma that it replaces, before those of its own class."""
    (found,) = find_proofs("nodes.features.joint_consensus")
    bases, members = restate_lemmas(found.proof, found.proof.of)
    lines = [f"class Restated({bases[0].__name__}):", *(y for x in members for y in x.lines), ""]
    scope = StartingProof(found.proof, bases, overrides=members).scope
    lemmas = lemmas_of(load_source_as_module("\n".join(lines), scope).Restated)
    assert "parents_led" in lemmas["elections_have_bases"].cites
    assert [*lemmas].index("elections_have_bases") < [*lemmas].index("parents_led")


@pytest.mark.slow
@pytest.mark.nightly
def test_a_variant_of_all_features_is_proved_from_their_record(tmp_path):
    rule = "super().may_serve_read() and self.successor is None"
    write_variant(tmp_path, "ProductionRaft", f"def may_serve_read(self) -> bool: return {rule}")
    code, said = run_here(["prove", "mine.py", "--jobs=1"], tmp_path)
    assert (code, "no further lemma" in " ".join(said.split())) == (0, True), said
