"""The theorem of replicated logs on users' node code: guesses, proofs, and each kind of failure."""

import linecache
import re
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.discovery.proofs import find_proofs
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.replicated_log import last_proof, runs
from ballotproof.model_check.induction.replicated_log.blame import (
    find_changes,
    find_deciding_fields,
    has_new_message_for_log,
)
from ballotproof.model_check.induction.replicated_log.draft import Draft
from ballotproof.model_check.induction.replicated_log.selection import Selection
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.model_check.rounds.campaign import search_by_rounds
from ballotproof.model_check.runs.proving import infer
from ballotproof.model_check.runs.proving.log_failures import describe_free_constants
from ballotproof.model_check.runs.proving.log_proofs import (
    attempt_log_proof,
    guess_history,
)
from ballotproof.model_check.runs.proving.refutation import Refuter
from ballotproof.model_check.runs.scenario import Scenario
from ballotproof.model_check.runs.stages import given_lemmas, inference, refusals
from ballotproof.spec.lang import explicit
from ballotproof.spec.lang.nodes.description import roles_of
from ballotproof.spec.nodes.raft import RaftCluster

from ...docs.pages import texts
from ..induction.replicated_log.subjects import FEW_RUNS, ROOT, SAVED, copy, start_of


def attempt(target):
    start = start_of(target)
    return attempt_log_proof(start, guess_history(start), lambda _: None, cache=False)


def command(*arguments):
    return CliRunner().invoke(main, [*map(str, arguments)])


@pytest.fixture
def few_runs(monkeypatch):
    monkeypatch.setattr(runs, "PLAN", FEW_RUNS)


@pytest.mark.parametrize(
    ("name", "lemma"),
    [
        ("paxos_learners", "node_tally_held"),
        ("paxos_tally", "node_tally_held"),
        ("raft_observers", "learner_early_committed"),
    ],
)
def test_learners_get_lemmas_and_a_history_that_changes_no_step(name, lemma, few_runs, tmp_path):
    start = start_of(copy(name, tmp_path), inherit=True)
    draft = Draft(start, guess_history(start))
    assert draft.broken is None
    draft.enumerate_lemmas(())
    assert lemma in generate_obligations(draft.to_source([lemma], {}).proof).invariants_by_name


@pytest.mark.slow
def test_a_single_decree_gets_the_theorem(tmp_path):
    start = start_of(copy("lab_paxos", tmp_path))
    made = infer.infer_lemmas_and_prove(start, ProverSettings(), seconds=300, cache=False)
    assert made.code == 0
    assert ".promised" in made.log.meaning["has_promised(s, t)"]


def test_a_protocol_without_a_log_is_not_even_sampled(monkeypatch):
    monkeypatch.setattr(runs, "PLAN", None)
    assert guess_history(start_of("examples.election")) is None


def test_a_wrong_declaration_is_refuted_by_a_run(few_runs, tmp_path):
    wrong = "    def commit_of(self, s: Replica) -> int:\n        return len(self.nodes[s].log)\n\n"
    made = attempt(copy("viewstamped", tmp_path, "    @invariant", wrong + "    @invariant"))
    assert made.source is None
    assert made.report.is_outside
    assert made.report.meaning["commit_of(s)"] == "as declared"
    fact, _, step = made.report.failure
    assert "commits_chosen" in fact
    assert "request" in step
    said = " ".join(" ".join(made.report.state).split())
    assert "self.log +=" in said
    assert re.search(r"r\d before r\d after .*log \[\] \[\w+\]", said), said
    assert "log_of, stamp_of, commit_of" in made.report.advice[0]
    assert "`def commit_of(self, s: Replica) -> int:`" in made.report.advice[0]


@pytest.mark.slow
def test_a_bug_beyond_the_samples_is_shown_as_a_step_of_its_handler(few_runs, tmp_path):
    late = "if pv.b == self.ballot_num or pv.b.round > 99:"
    made = attempt(copy("paxos_complex", tmp_path, "if pv.b == self.ballot_num:", late))
    assert made.source is None
    assert not made.report.is_outside
    assert "may break leaders_take_over" in made.report.failure[0]
    assert any("message=P2a(" in x for x in made.report.state)
    assert any("node before" in x and "node after" in x for x in made.report.state)


@pytest.mark.slow
@pytest.mark.nightly
def test_a_lemma_is_missing_as_the_guide_shows(tmp_path):
    """The solver chooses the numbers."""
    ahead = "theirs.term > after.term"
    made = attempt(file := copy("mongodb", tmp_path, f"{ahead}:", f"({ahead} or self.term > 99):"))
    said = " ".join((*made.report.failure, *made.report.state)).replace(str(file), "my_log.py")
    (shown,) = texts(ROOT / "docs/reference/proving.md", "text", "Replicated logs")
    assert re.sub(r"\d+", "1", said).split() == re.sub(r"\d+", "1", shown).split()


def test_the_lines_of_a_handler_that_change_a_field_are_found(tmp_path):
    (cluster, *_) = (
        x.model.protocol for x in find_models(copy("variant_raft_noop_notice", tmp_path))
    )
    (node,) = roles_of(cluster)

    def quote(message, *fields):
        found = find_changes(node, "receive", message, {*fields})
        return [linecache.getline(x.file, x.line).strip().partition(" =")[0] for x in found]

    assert quote("CommitNotice", "commit_index") == ["self.commit_index"]
    assert quote("CommitNotice", "log") == []


def test_a_message_that_is_handled_by_else_is_not_blamed_for_the_others(tmp_path):
    (cluster, *_) = (x.model.protocol for x in find_models(copy("lab_raft_1", tmp_path)))
    given = (*roles_of(cluster), "receive", "AppendReply", {"commit_index", "log"})
    lines = [linecache.getline(x.file, x.line).strip() for x in find_changes(*given)]
    assert lines == ["self.commit_index = n"]
    assert find_deciding_fields(*given) == {"term"}


@pytest.mark.parametrize(
    ("name", "is_first"),
    [("variant_raft_noop_notice", True), ("variant_raft_sticky_prevote", False)],
)
def test_a_new_message_that_commits_puts_the_theorem_before_the_base(name, is_first, tmp_path):
    (cluster, *_) = (x.model.protocol for x in find_models(copy(name, tmp_path)))
    assert has_new_message_for_log(cluster, RaftCluster) == is_first


def test_an_interrupted_attempt_shows_the_guess_and_its_stage(few_runs, monkeypatch, tmp_path):
    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(Refuter, "FIRST_TURNS", 0)
    monkeypatch.setattr(Selection, "_prove_part", interrupt)
    run = command("prove", copy("viewstamped", tmp_path), "--no-cache")
    said = " ".join(run.stdout.split())
    assert run.exit_code == 130
    assert "interrupted while applying the theorem of logs: proving 0 of" in said
    assert "no sign of a bug: The lemmas do not imply same_order" in said
    assert "term_of(s): self.nodes[s].view" in said
    assert "next: run this again, and let it finish" in said


@pytest.mark.slow
def test_the_last_proof_serves_a_safe_edit_and_never_an_unsafe_one(monkeypatch, tmp_path):
    """Each copy takes the place of the first in the cache. The bug needs a round above 99, so only
    the prover can reject it."""

    class FellThroughError(Exception): ...

    def fall_through(*_):
        raise FellThroughError

    def prove_edit(old, new):
        start = start_of(copy("paxos_complex", tmp_path, old, new))
        return infer.infer_lemmas_and_prove(start, ProverSettings())

    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    monkeypatch.setattr(last_proof, "hash_key_parts", lambda _: "0" * 64)
    monkeypatch.setattr(Refuter, "FIRST_TURNS", 0)
    test = "if pv.b == self.ballot_num:"
    first = prove_edit("", "")
    assert (first.code, first.log.is_from_last_proof) == (0, False)
    monkeypatch.setattr(refusals, "refuse_unreadable_code", fall_through)
    again = prove_edit(test, "if self.ballot_num == pv.b:")
    assert (again.code, again.log.is_from_last_proof) == (0, True)
    assert again.log.meaning == first.log.meaning
    with pytest.raises(FellThroughError):
        prove_edit(test, "if pv.b == self.ballot_num or pv.b.round > 99:")
    hidden = "    @invariant\n    def leaders_take_over(self) -> bool:\n        return False\n\n"
    with pytest.raises(FellThroughError):
        prove_edit("    @invariant", hidden + "    @invariant")


def test_a_constant_without_an_assumption_is_named(tmp_path):
    def describe(*edit):
        start = start_of(copy("raft_batches", tmp_path, *edit))
        return "".join(describe_free_constants(generate_obligations(start.proof)))

    assert "must cover every batch_size" in describe()
    assumption = """    @assumption
    def has_room(self) -> bool:
        return self.batch_size >= 1


MODELS ="""
    assert describe("MODELS =", assumption) == ""


for_each_unsafe_edit = pytest.mark.parametrize(
    ("name", "old", "new", "obligation"),
    [
        ("multi_paxos", "vote.ballot >", "vote.ballot <", "receive/leaders_take_over"),
        ("multi_paxos", "default=0) + 1", "default=0)", "request/one_proposal_per_slot"),
        ("multi_paxos", "(QuorumOf[", "(SubsetOf[", "receive/no_first_drop"),
        ("raft_batched", "].term == self.term", "].term <= self.term", "receive/commits_chosen"),
    ],
    ids=["lowest vote", "slot used twice", "quorums miss each other", "figure 8"],
)


@for_each_unsafe_edit
def test_the_prover_alone_rejects_a_saved_proof_of_unsafe_code(
    name, old, new, obligation, tmp_path
):
    verdicts = []
    proof = (SAVED / f"{name}_proof.py").read_text()
    for text in (old, new):
        module = Path(copy(name, tmp_path, old, text)).stem
        saved = tmp_path / f"{module}_proof.py"
        saved.write_text(proof.replace(f"from {name} import", f"from {module} import"))
        (found,) = find_proofs(str(saved))
        conditions = generate_obligations(found.proof)
        prover = Prover(conditions, ProverSettings(resources=1_600_000))
        verdicts.append(prover.prove(conditions.select_obligations([obligation]))[obligation])
    assert [x.status.holds for x in verdicts] == [True, False]


def play_figure_8_in_batches(model, module):
    with Scenario(model) as run:
        voter, old, new = run.ids
        for term, leader in enumerate((old, new, old, new), 1):
            while run.nodes[leader].term < term:
                run.timeout(leader)
            run.deliver(leader, voter)
            run.deliver(voter, leader)
            for _ in range(module.BATCH):
                run.request(leader, *module.Cmd)
            run.lose_messages()
            for _ in range(8 if term > 2 else 0):
                if not run.nodes[leader].commit_len:
                    run.timeout(leader)
                    run.exchange(leader, voter)
            if term < 3:
                run.restart(leader)
        return run.violated


@for_each_unsafe_edit
def test_that_code_has_a_failing_run(name, old, new, obligation, tmp_path):
    model = find_models(copy(name, tmp_path, old, new))[-1].model
    module = sys.modules[model.protocol.__module__]
    if name == "raft_batched":
        assert play_figure_8_in_batches(model, module) == ["committed_prefixes_agree"]
        return
    if "SubsetOf" in new:
        model = replace(model, quorums={module.Majority: explicit({1}, {2}, {3})})
    assert search_by_rounds(model, is_translated=True, effort=1).failure


def test_a_bug_that_sampling_misses_is_found_in_the_models_before_any_proof(monkeypatch, tmp_path):
    monkeypatch.setattr(Refuter, "FIRST_TURNS", 0)
    monkeypatch.setattr(Refuter, "LAST_TURNS", 0)
    monkeypatch.setattr(given_lemmas, "find_non_vacuity_witnesses", None)
    old = "class NoOpNode(Raft):\n"
    new = f"{old}    def is_election_quorum(self, servers):\n        return True\n"
    run = command("prove", copy("raft_noop", tmp_path, old, new))
    assert run.exit_code == 12, run.output
    assert "a run of the model `small` reaches it" in run.stdout


def test_a_large_protocol_without_a_log_is_told_so_before_general_inference(monkeypatch, tmp_path):
    def interrupt(_):
        raise KeyboardInterrupt

    monkeypatch.setattr(inference.Inference, "infer_and_prove_lemmas", interrupt)
    run = command("prove", copy("epaxos", tmp_path), "--no-cache", "--details")
    assert run.exit_code == 130
    for said in (run.stderr, run.stdout):
        assert "The protocol is read, but it needs another argument" in " ".join(said.split())


@pytest.mark.parametrize(
    ("edit", "code"), [("", 0), ("seen: frozenset[Id]", 12)], ids=["durable", "forgetful"]
)
def test_the_proof_by_hand_in_the_manual(edit, code, tmp_path):
    folder, module = ROOT / "docs/how_to/argument", f"dependencies_{code}"
    durable = "seen: Durable[frozenset[Id]]"
    text = (folder / "dependencies.py").read_text().replace(durable, edit or durable)
    (tmp_path / f"{module}.py").write_text(text)
    proof = (folder / "dependencies_proof.py").read_text()
    saved = tmp_path / f"{module}_proof.py"
    saved.write_text(proof.replace("from dependencies import", f"from {module} import"))
    run = command("prove", saved, "--jobs=1")
    assert run.exit_code == code, run.output


@pytest.mark.slow
@pytest.mark.nightly
def test_a_leader_may_be_known_only_by_its_name(tmp_path):
    run = command("prove", f"{copy('lab_raft_4', tmp_path)}::Log", "--jobs=1")
    assert run.exit_code == 0, run.output


OTHERS = [
    "mongodb",
    "multi_paxos",
    "paxos_all_learn",
    "paxos_decided",
    "raft_batched",
    "raft_flexible",
    "sequence_paxos",
    "viewstamped",
    "zab",
    "fpaxos",
    "paxos_builders",
    "raft_kleppmann",
    "raft_tla",
    "vr_revisited",
    "zab_junqueira",
    "paxos_learners",
    "paxos_local_first",
    "paxos_tally",
    "raft_commit_point",
    "raft_heartbeats",
    "raft_observers",
    "lab_paxos_2",
    "paxos_two_dicts",
    "paper_pmmc",
]


@pytest.mark.slow
@pytest.mark.nightly(*OTHERS)
@pytest.mark.parametrize("name", ["paxos_complex", *OTHERS])
def test_a_proof_is_inferred_saved_and_certified(name, tmp_path):
    saved = tmp_path / f"{name}_saved.py"
    run = command("prove", copy(name, tmp_path), "--jobs=1", "--write", saved)
    assert run.exit_code == 0, run.output
    assert "read as a replicated log" not in run.stdout
    assert " is proved for every size: " in run.stdout
    assert "next:" not in run.stdout
    if name == "viewstamped":
        (shown,) = texts(ROOT / "docs/how_to/prove.md", "text", "Prove a replicated log")
        assert run.stdout.startswith(shown.splitlines()[0]), run.stdout
    run = command("prove", saved, "--jobs=1", "--certify", tmp_path / "certificate")
    assert run.exit_code == 0, run.output
    assert "proved for every size" in run.stdout
    assert "certified" in run.stdout
