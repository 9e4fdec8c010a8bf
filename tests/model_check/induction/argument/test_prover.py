"""A class with lemmas gets an answer for each lemma and handler, also from a warm cache."""

import re
import shutil
from pathlib import Path

import pytest

from ballotproof.model_check.discovery.proofs import find_proofs
from ballotproof.model_check.induction.argument.search import ProofSearch
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.unmeetable_premises import is_premise_unmeetable

from ....docs.command import run_here
from .drafts import BACKED, RELAY, define, list_failures, prove, read_answer

GUIDE = Path(__file__).resolve().parents[4] / "docs/how_to/argument"
GOOD = "all(m.is_good for m in self.notes)"
FROM_MINUS_ONE = "all(m.stamp.number >= -1 for m in self.notes)"


@pytest.fixture
def solved(monkeypatch, tmp_path):
    """The queries that reach the solver, starting from an empty cache."""
    names, run = [], ProofSearch.run
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    monkeypatch.setattr(
        ProofSearch, "run", lambda x, **k: names.append(x.query.name) or run(x, **k)
    )
    return names


def test_a_false_lemma_has_a_short_run(tmp_path):
    code, said = prove(
        tmp_path, define("low", "all(m.stamp.number < 0 for m in self.notes)"), "--json"
    )
    proof, rows = read_answer(said)
    assert (code, rows["low"]["answer"], len(proof["broken_trace"]["states"])) == (12, "false", 3)
    assert list_failures(rows["low"]) == {"copy(Note)": "not inductive"}


def test_an_undecided_lemma_has_its_hard_part_and_advice(tmp_path):
    code, said = prove(tmp_path, define("high", FROM_MINUS_ONE), "--resources=1", "--no-cache")
    said = " ".join(said.split())
    assert (code, "high undecided copy(Note)" in said) == (14, True), said
    assert "is the hard part" in said
    assert "reason: the goal is too large" in said
    assert "cite what your argument uses, in `@lemma(uses=[...])`" in said


@pytest.mark.critical
def test_a_deleted_or_weakened_premise_is_missed_despite_the_cache(tmp_path, solved):
    good = define("good", "all(m.is_good for m in self.notes)", "induction=lambda m: m.stamp")
    for lemmas, answer, calls in (
        (BACKED, "holds", 1),
        ("", "not inductive", 2),
        (BACKED.replace(" < ", " <= "), "not inductive", 3),
        (BACKED, "holds", 3),
    ):
        _, said = prove(tmp_path, lemmas + good, "--json", "--obligation=good")
        assert (read_answer(said)[1]["good"]["answer"], len(solved)) == (answer, calls)


@pytest.mark.critical
def test_an_edited_action_is_solved_again(tmp_path, solved):
    lemma = define("high", FROM_MINUS_ONE)
    for protocol, failures in ((RELAY, 0), (RELAY.replace("number + 1", "number - 1"), 1)):
        _, said = prove(tmp_path, lemma, "--json", "--obligation=high", protocol=protocol)
        assert len(list_failures(read_answer(said)[1]["high"])) == failures


def test_an_edited_lemma_comes_first_and_is_all_that_is_solved(tmp_path, solved):
    trivial = define("plain", "True")
    assert prove(tmp_path, trivial)[0] == 0
    solved.clear()
    _, said = prove(tmp_path, trivial + define("high", FROM_MINUS_ONE), "--json")
    rows = read_answer(said)[1]
    assert [(x, row["edited"]) for x, row in rows.items()][:2] == [
        ("high", True),
        ("plain", False),
    ]
    assert solved == ["copy/high notes"]  # the record says that `goal` follows from no lemma


VARIANT = """
from dependencies import Dependencies, Id, PreAccept, PreAcceptOK, Replica
from dependencies_proof import Lemmas

from ballotproof import Cluster


class Changed(Replica):
    def on_message(self, sender: Id, message: PreAccept | PreAcceptOK) -> None:
        super().on_message(sender, message)
        if isinstance(message, PreAcceptOK):
            self.seen {} message.deps


class Variant(Dependencies, Cluster[Changed]): ...


class VariantLemmas(Lemmas, Variant): ...
"""


@pytest.mark.slow
def test_a_variant_inherits_the_lemmas_and_solves_only_its_own_handler(tmp_path, solved):
    shutil.copytree(GUIDE, tmp_path, dirs_exist_ok=True)
    assert run_here(["prove", "dependencies_proof.py", "--jobs=1"], tmp_path)[0] == 0
    for operator, expected in (("|=", 0), ("=", 12)):
        solved.clear()
        (tmp_path / "variant.py").write_text(VARIANT.format(operator), "utf-8")
        code, said = run_here(["prove", "variant.py", "--jobs=1"], tmp_path)
        assert (code, "Variant" in said.partition(":")[0]) == (expected, True), said
        assert solved == ["receive/answered_are_seen PreAcceptOK"]


def test_a_project_proves_its_files_of_lemmas(tmp_path):
    (tmp_path / "pyproject.toml").write_text('[tool.ballotproof]\nspecs = ["."]\n', "utf-8")
    (tmp_path / "relay.py").write_text(RELAY, "utf-8")
    false = define("empty", "not self.notes").replace("\n", "\n    ")
    head = "from relay import Relay\nfrom ballotproof import lemma\n"
    (tmp_path / "draft.py").write_text(f"{head}class Lemmas(Relay):{false}\n", "utf-8")
    (tmp_path / "more.py").write_text(
        "from draft import Lemmas\nclass More(Lemmas): ...\n", "utf-8"
    )
    for command in ("ci", "prove"):
        code, said = run_here([command, "--jobs=1"], tmp_path)
        assert (code, "draft.py/lemmas" in said, "more.py/lemmas" in said) == (12, True, True), said


def test_the_long_attempts_wait_until_no_lemma_has_a_counterexample(tmp_path, monkeypatch):
    """Only the long attempts are allowed to succeed here."""
    decided, decide = [], ProofSearch._decide
    monkeypatch.setattr(ProofSearch, "_try_briefly", lambda *_: False)
    monkeypatch.setattr(ProofSearch, "_try_with", lambda *_: False)
    monkeypatch.setattr(ProofSearch, "_list_first_attempts", lambda _: [])
    monkeypatch.setattr(ProofSearch, "_decide", lambda *x: decided.append(x) or decide(*x))
    high, low = define("high", FROM_MINUS_ONE), "all(m.stamp.number < 2 for m in self.notes)"
    _, said = prove(tmp_path, high + define("low", low), "--no-cache", "--json")
    assert (read_answer(said)[1]["high"]["answer"], decided) == ("undecided", [])
    code, said = prove(tmp_path, high, "--no-cache")
    assert (code, bool(decided)) == (0, True), said


def test_an_error_with_a_single_element_has_a_counterexample(tmp_path):
    other = "Stamp(-1, max(x for x in Site if x != site))"
    protocol = RELAY.replace("Stamp(-1, site)", other)
    code, said = prove(tmp_path, define("plain", "True"), protocol=protocol)
    said = " ".join(said.split())
    assert (code, "defined not inductive begin" in said) == (14, True), said
    assert "its sizes with an `@assumption`" in said


def test_an_interrupted_draft_shows_the_answers_that_it_has(tmp_path, monkeypatch):
    run = ProofSearch.run

    def interrupt(search, **options):
        if search.query.name.startswith("copy/late"):
            raise KeyboardInterrupt
        return run(search, **options)

    monkeypatch.setattr(ProofSearch, "run", interrupt)
    low = define("low", "all(m.stamp.number < 2 for m in self.notes)")
    code, said = prove(tmp_path, low + define("late", FROM_MINUS_ONE), "--no-cache", "--details")
    said = " ".join(said.split())
    assert (code, "low not inductive copy(Note)" in said) == (130, True), said
    assert "late undecided copy(Note)" in said
    assert "no handler breaks" not in said


def test_a_missing_induction_is_suggested_and_the_protocol_is_not_called_left_out(tmp_path):
    """Only an infinite chain of notes refutes the lemma `good`."""
    protocol = RELAY.partition("MODELS")[0]
    lemmas = BACKED + define("good", GOOD, "follows_from=[]")
    _, said = prove(tmp_path, lemmas, "--resources=1000000", protocol=protocol)
    said = " ".join(said.split())
    assert "state it as a lemma with `induction=`" in said
    assert "is left out" not in said


def test_a_refused_step_is_reported_before_anything_is_solved(tmp_path, solved):
    loop = "k = [m.stamp.number for _ in range(2) for _ in range(2)][1]\n        "
    protocol = RELAY.replace(
        "self.notes.add(Note(Stamp(m.stamp.number + 1", f"{loop}self.notes.add(Note(Stamp(k"
    )
    code, said = prove(tmp_path, define("good", GOOD), protocol=protocol)
    assert (code, "no first-order form" in said, solved) == (14, True, []), said


ONE_CLASS = """
from ballotproof import Cluster, lemma
from ballotproof.proofs.nodes.raft import RaftProof
from ballotproof.spec.nodes.raft import Raft


class Mine(Raft):
    is_marked: bool = False


class Lemmas(RaftProof, Cluster[Mine]):
    @lemma
    def nothing(self) -> bool:
        return True
"""


def test_one_class_for_a_variant_has_the_goals_of_its_base_and_can_be_tested_for_vacuity(tmp_path):
    (file := tmp_path / "one_class.py").write_text(ONE_CLASS, "utf-8")
    (found,) = find_proofs(str(file))
    conditions = generate_obligations(found.proof)
    assert sorted(conditions.goals) == ["election_safety", "state_machine_safety"]
    assert not is_premise_unmeetable(conditions, "leaders_elected")


def test_a_lemma_is_derived_as_it_says_although_a_later_one_is_a_shortcut(tmp_path, monkeypatch):
    used, shortcuts = ProofSearch.used.fget, []

    def prefer_the_shortcut(search):
        if search.query.name.startswith("any state/step") and "later" in search.query.hypotheses:
            shortcuts.append(search)
            return ["later"]
        return used(search)

    monkeypatch.setattr(ProofSearch, "used", property(prefer_the_shortcut))
    weak = "all(m.stamp.number >= -2 for m in self.notes)"
    later = define("later", "self.step()", "uses=[step]")
    lemmas = define("high", FROM_MINUS_ONE) + define("step", weak, "follows_from=[high]") + later
    _, said = prove(tmp_path, lemmas, "--details", "--no-cache")
    assert shortcuts
    assert re.search(r"any state/step +proved.*\n +from high\n", said), said
