"""A search that starts from an earlier proof takes over its lemmas, and never its verdict."""

import sys
from dataclasses import replace
from pathlib import Path

import pytest

from ballotproof.model_check.discovery.proofs import find_proofs
from ballotproof.model_check.induction.inference.terms import compare, fold, loop, name, variable
from ballotproof.model_check.induction.replicated_log import last_proof
from ballotproof.model_check.induction.replicated_log.earlier_proof import (
    EarlierProof,
    find_earlier_proof,
)
from ballotproof.model_check.induction.solving.prover import ProofStatus, ProverSettings
from ballotproof.model_check.runs.proving import infer, log_proofs, proof_subject
from ballotproof.model_check.runs.proving.log_proofs import EFFORTS
from ballotproof.model_check.runs.proving.prove import prove
from tests.agree.failing_runs import fails_in_a_run

from .subjects import SAVED, copy, start_of

SOURCE = """
class Body:
    @invariant
    def positive(self) -> bool:
        return all(
            x > 0
            for x in Id
        )

    @invariant
    def small(self) -> bool:
        return all(x < 9 for x in Id)
"""


def test_hints_follow_a_lemma_by_its_formula_and_not_by_its_name():
    x = variable("x")
    positive, other = (fold("all", compare(x, ">", name(n)), loop(x, name("Id"))) for n in (0, 5))
    hints = {
        "receive/goal": ("positive'", "small", "fact"),
        "receive/small": ("positive",),
        "positive/defined": ("fact",),
        "small/defined": ("fact",),
        "receive/defined": ("positive", "lost_fact"),
    }
    earlier = EarlierProof("Base", SOURCE, hints)
    assert earlier.translate_hints({"renamed": positive, "small": other}, ["goal", "fact"]) == {
        "receive/goal": ("renamed'", "fact"),
        "renamed/defined": ("fact",),
        "receive/defined": ("renamed",),
    }


def test_a_variant_finds_the_proof_that_its_base_declares(tmp_path, monkeypatch):
    base = start_of(file := copy("multi_paxos", tmp_path)).proof.of
    variant, home = type("Variant", (base,), {}), Path(file).stem
    assert find_earlier_proof(variant, cache=False) is None
    text = (SAVED / "multi_paxos_proof.py").read_text()
    saved = tmp_path / f"{home}_proof.py"
    saved.write_text(text.replace("from multi_paxos import", f"from {home} import"))
    declared = {base: {"inferred": saved.stem}}
    monkeypatch.setattr(sys.modules[home], "COMPANIONS", declared, raising=False)
    assert find_earlier_proof(variant, cache=False).of == base.__name__


@pytest.mark.critical
def test_closed_obligations_count_only_for_the_same_code_and_lemmas(tmp_path):
    def load(new):
        module = Path(copy("multi_paxos", tmp_path, "default=0) + 1", new)).stem
        text = (SAVED / "multi_paxos_proof.py").read_text()
        saved = tmp_path / f"{module}_proof.py"
        saved.write_text(text.replace("from multi_paxos import", f"from {module} import"))
        (found,) = find_proofs(str(saved))
        return found.proof

    def attempt(proof, closed=None):
        settings = ProverSettings(resources=400_000)
        bare = replace(proof, instances=())
        return prove(bare, settings, selection=[cell], cache=False, closed=closed).results[cell]

    cell = "request/one_proposal_per_slot"
    first = attempt(load("default=0) + 1"))
    closed = {cell: first.known}
    assert attempt(load("default=0) + 1"), closed).status is ProofStatus.KNOWN
    assert fails_in_a_run(load("default=0)").instances[0], cell)
    assert attempt(load("default=0)"), closed).status is ProofStatus.UNKNOWN
    lemma = next(x for x in first.lemmas if x.endswith("_listed"))
    without = replace(load("default=0) + 1"), candidates=(lemma,), lemmas={})
    assert attempt(without, closed).status is ProofStatus.UNKNOWN


class GaveUpError(Exception): ...


@pytest.fixture
def prove_edit(monkeypatch, tmp_path):
    """Each copy takes the place of the first in the cache. The search gives up after one round."""

    def give_up(*_):
        raise GaveUpError

    def run(protocol, old="", new=""):
        start = start_of(copy(protocol, tmp_path, old, new), inherit=True)
        return infer.infer_lemmas_and_prove(start, ProverSettings())

    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    monkeypatch.setattr(last_proof, "hash_key_parts", lambda x: x[1].encode().hex().ljust(64, "0"))
    monkeypatch.setattr(log_proofs, "EFFORTS", (1,))
    monkeypatch.setattr(proof_subject.Status, "show_once", give_up)
    return run


@pytest.mark.slow
@pytest.mark.nightly
def test_a_recovery_is_proved_unless_it_takes_an_old_answer(prove_edit):
    assert prove_edit("diskless_vr").code == 0
    fresh = "message.nonce == self.starts"
    with pytest.raises(GaveUpError):
        prove_edit("diskless_vr", fresh, f"({fresh} or self.starts > 99)")


@pytest.mark.slow
@pytest.mark.nightly
def test_followers_that_pull_are_proved_unless_they_commit_on_any_branch(prove_edit, monkeypatch):
    """Both get every round that `prove` makes."""
    monkeypatch.setattr(log_proofs, "EFFORTS", EFFORTS)
    assert prove_edit("mongodb").code == 0
    branch = "if point.term == self.last().term"
    with pytest.raises(GaveUpError):
        prove_edit("mongodb", branch, f"{branch} or self.term > 99")


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.xfail(
    raises=GaveUpError,
    strict=True,
    reason="the second round gives more resources only to the first hard set of hypotheses",
)
def test_followers_that_pull_are_proved_in_two_rounds(prove_edit, monkeypatch):
    monkeypatch.setattr(log_proofs, "EFFORTS", (1, 1))
    assert prove_edit("mongodb").code == 0
