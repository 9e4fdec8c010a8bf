"""An open proof of node code leaves a file in which its author can write lemmas."""

import re
import shutil
from pathlib import Path
from types import SimpleNamespace

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.discovery.proofs import find_proofs
from ballotproof.model_check.induction.inference.lemma import Lemma, Literal
from ballotproof.model_check.induction.inference.lemma_source import LemmaWriter
from ballotproof.model_check.induction.inference.predicates import Stage
from ballotproof.model_check.induction.inference.proof_source import ProofSource
from ballotproof.model_check.induction.inference.search import LemmaSearch
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.runs.proving import proof_subject
from ballotproof.model_check.runs.proving.starter_file import _choose_lemmas, format_starter_file
from ballotproof.model_check.runs.stages import bug_search, inference

from ...docs.command import run_here

DATA = Path(__file__).resolve().parents[2] / "data"
GUIDE = Path(__file__).resolve().parents[3] / "docs/how_to/argument"

VARIANT = """
from ballotproof.spec.nodes.raft import Raft


class Mine(Raft):
    is_marked: bool = False
"""


def test_an_interrupted_search_says_why_and_writes_a_draft(tmp_path, monkeypatch):
    def interrupt(subject, _):
        assert "@lemma" in (tmp_path / "draft.py").read_text("utf-8")  # in case of a kill
        subject.status.report("sampling")
        raise KeyboardInterrupt

    monkeypatch.setattr(inference, "run", interrupt)
    monkeypatch.setattr(proof_subject, "PATIENCE_S", 0)
    shutil.copy(GUIDE / "dependencies.py", tmp_path)
    code, said = run_here(
        ["prove", "dependencies.py", "--jobs=1", "--write", "draft.py", "--details"], tmp_path
    )
    assert (code, "writes draft.py for your own lemmas" in said) == (130, True), said
    assert "PROOFS" not in (tmp_path / "draft.py").read_text("utf-8")
    code, said = run_here(["prove", "draft.py", "--jobs=1"], tmp_path)
    assert (code, "visibility  not inductive" in said) == (14, True), said


def test_no_edit_of_the_author_is_lost(tmp_path, monkeypatch):
    draft, edits = tmp_path / "draft.py", []

    def edit_and_interrupt(subject, _):
        edits.append(f"{draft.read_text('utf-8')}# edit {len(edits)}\n")
        draft.write_text(edits[-1], "utf-8")
        raise KeyboardInterrupt

    monkeypatch.setattr(inference, "run", edit_and_interrupt)
    shutil.copy(GUIDE / "dependencies.py", tmp_path)
    words = ["prove", "dependencies.py", "--jobs=1", "--write", "draft.py"]
    assert "kept the earlier one as draft.py.bak" in run_here(words, tmp_path)[1]
    assert "draft.py.2.bak" in run_here([*words, "--force"], tmp_path)[1]
    assert [(tmp_path / x).read_text("utf-8") for x in ("draft.py.bak", "draft.py.2.bak")] == edits


def test_each_predicate_of_the_guide_can_be_written_as_a_lemma(tmp_path, monkeypatch):
    """Which predicates the real search puts into its lemmas depends on the solvers."""
    written = []

    def write_each(search, *_):
        for stage in Stage:
            search.vocabulary.translate_stage(stage)
        for p in search.vocabulary.formulas:
            lemma = Lemma(p.sorts, (Literal(p, tuple(range(len(p.sorts))), True),), frozenset())
            written.append(LemmaWriter(()).lemma_to_source(lemma).expression)
        raise KeyboardInterrupt

    monkeypatch.setattr(LemmaSearch, "run", write_each)
    shutil.copy(GUIDE / "dependencies.py", tmp_path)
    code, said = run_here(["prove", "dependencies.py", "--jobs=1"], tmp_path)
    assert code == 130, said
    assert any(".me not in" in x or ".me in" in x for x in written)
    assert not any("$" in x for x in written)


def test_the_draft_for_a_variant_has_the_lemmas_and_hints_of_its_base(tmp_path):
    (tmp_path / "marked_raft.py").write_text(VARIANT, "utf-8")
    models = [x.model for x in find_models(str(tmp_path / "marked_raft.py"))]
    start = build_starting_proof(models[0].protocol, models)
    text = format_starter_file(ProofSource(start, dropped=["held_kept"]))
    (tmp_path / "marked_lemmas.py").write_text(text, "utf-8")
    (found,) = find_proofs(str(tmp_path / "marked_lemmas.py"))
    conditions = generate_obligations(found.proof)
    assert found.proof.of.__name__ == start.proof.of.__name__
    assert found.proof.lemmas == start.proof.lemmas
    assert found.proof.instances
    assert [*conditions.justifications] == ["held_kept"]
    assert "created_led" in conditions.invariants_by_name


def test_the_draft_has_only_a_few_inferred_lemmas_that_rest_on_no_open_one():
    support = {"a": ("a",), "b": ("c",), "c": ("open",), "d": ("bound",), "unchecked": ()}
    support |= {f"x{i}": ("a",) for i in range(20)}
    lemmas = [SimpleNamespace(name=x) for x in ("bound", *support, "open")]
    chosen = _choose_lemmas(SimpleNamespace(support=support, lemmas=lemmas), ["open"])
    assert [x.name for x in chosen] == ["bound", "a", "d", *(f"x{i}" for i in range(7))]


def test_a_copy_of_the_lemmas_of_a_base_has_its_citations():
    """A random choice gives the actions another parameter, so the lemmas cannot be inherited."""
    models = [x.model for x in find_models(str(DATA / "as_python/pig_paxos.py"))]
    text = format_starter_file(ProofSource(build_starting_proof(models[0].protocol, models)))
    assert '@lemma(uses=["ballots_fresh", "proposals_recorded"])\n    def proposals_unique' in text
    assert re.search(r'follows_from=\["learned_chosen", .*\n    def learned_unique', text)


def test_a_long_search_for_a_variant_says_how_to_start_a_file(tmp_path, monkeypatch):
    def interrupt(subject, _):
        subject.status.report("sampling")
        raise KeyboardInterrupt

    monkeypatch.setattr(bug_search, "before_proof", interrupt)
    monkeypatch.setattr(proof_subject, "PATIENCE_S", 0)
    without_rules = VARIANT.replace("raft", "lease").replace("Raft", "Lease")
    (tmp_path / "marked.py").write_text(without_rules, "utf-8")
    _, said = run_here(["prove", "marked.py", "--jobs=1", "--details"], tmp_path)
    assert re.search(r"not proved so far; the search goes on\n.*--write marked_lemmas.py", said), (
        said
    )
