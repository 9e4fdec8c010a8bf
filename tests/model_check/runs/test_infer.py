"""``prove --auto`` and ``ballotproof.prove``: each verdict, the written proof, and the limits."""

from __future__ import annotations

import json
import math
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path
from threading import Event
from typing import Any

import pytest
from click.testing import CliRunner, Result

import ballotproof
from ballotproof.examples import lease
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.induction.bounded.finite_instance import fastest_installed_sat_solver
from ballotproof.model_check.induction.inference import search as search_module
from ballotproof.model_check.induction.inference.instance_sizes import initial_instance_sizes
from ballotproof.model_check.induction.inference.search import LemmaSearch
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving import proof_subject
from ballotproof.model_check.runs.proving.infer import QUERY_RESOURCES, infer_lemmas_and_prove
from ballotproof.model_check.runs.stages import inference
from ballotproof.spec.lang import (
    Map,
    Protocol,
    Set,
    SetNetwork,
    Sort,
    SubsetOf,
    action,
    fill,
    invariant,
    require,
    step_invariant,
)
from ballotproof.spec.lang.errors import UsageError
from benchmarks.proving.inference import TRIALS, safety_bugs, targets
from tests.agree.failing_runs import is_counterexample_to_induction
from tests.agree.two_engines import loaded

CASES = Path(__file__).parents[1] / "induction" / "inference" / "cases"
VARIANTS = Path(__file__).parents[3] / "benchmarks/proving/inference_variants.py"


def prove(*arguments: object) -> Result:
    return CliRunner().invoke(main, ["prove", "--jobs=1", *map(str, arguments)])


def answer_of(run: Result) -> Any:
    (proof,) = json.loads(run.stdout)["proofs"]
    return proof


@pytest.mark.parametrize(
    "name",
    [
        "permissions.py",
        "highest.py",
        "counted_majority.py",
        "counted_messages.py",
        "constant_map.py",
        "Baton.tla",
        "nested_values.py",
        "partial_property.py",
    ],
)
def test_is_proved_validated_and_certified(name: str, tmp_path: Path) -> None:
    run = prove(CASES / name, "--auto", "--json", "--certify", tmp_path / "certificates")
    assert run.exit_code == 0, run.output
    assert answer_of(run)["cross_checked"] > 0
    assert answer_of(run)["certificate"]["verified"]


def test_the_written_proof_is_minimal_and_needs_no_search(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    shutil.copy(CASES / "epochs.py", tmp_path / "leases_by_epoch.py")
    file = tmp_path / "leases_by_epoch_proof.py"
    written = prove(tmp_path / "leases_by_epoch.py", "--write", file)
    assert (written.exit_code, "--write" in written.output) == (0, False), written.output
    monkeypatch.delattr(LemmaSearch, "run")
    run = prove(file, "--json", "--minimise")
    assert run.exit_code == 0, run.output
    assert answer_of(run)["inference"] is None
    assert answer_of(run)["not_needed"] == []
    again = prove(tmp_path / "leases_by_epoch.py", "--write", file)
    assert again.exit_code == 64
    assert "exists; add --force" in again.output


def test_an_outdated_proof_names_the_command_that_renews_it(tmp_path: Path) -> None:
    def run(line: str) -> tuple[int, str]:
        words = [sys.executable, "-m", *line.split(), "--jobs=1"]
        done = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, check=False)
        return done.returncode, done.stdout + done.stderr

    text = Path(lease.__file__).read_text().replace("+ 3", "+ 2")
    (tmp_path / "lock.py").write_text(text)
    assert run("ballotproof prove lock.py --strict --write lock_proof.py")[0] == 0
    (tmp_path / "lock.py").write_text(text.replace("free_at", "expiry"))
    renew = "ballotproof prove lock.py --auto --write lock_proof.py --force"
    assert renew in run("ballotproof ci lock_proof.py")[1]
    assert run(renew)[0] == 0
    assert run("ballotproof ci lock_proof.py")[0] == 0
    proof = tmp_path / "lock_proof.py"
    stale = "    @invariant\n    def stale(self) -> bool:\n        return self.now < 1\n\n"
    proof.write_text(proof.read_text().replace("    @invariant", f"{stale}    @invariant", 1))
    assert renew in run("ballotproof prove lock_proof.py")[1]
    for file in ("lock.py", "lock_proof.py"):  # the new proof would import what it replaces
        code, said = run(f"ballotproof prove {file} --auto --write {file} --force")
        assert (code, "exists; delete it" in said) == (64, True)


def test_a_history_variable_is_added_written_and_checked(tmp_path, monkeypatch):
    search_and_prove = inference.Inference.search_and_prove

    def give_way(run, search):
        search.pause_at = math.inf if search in run.histories else 0
        return search_and_prove(run, search)

    monkeypatch.setattr(inference.Inference, "search_and_prove", give_way)
    file = tmp_path / "forgetful_voters_proof.py"
    run = prove(shutil.copy(CASES / "forgetful_voters.py", tmp_path), "--write", file)
    assert run.exit_code == 0, run.output
    assert "vote_history: frozenset[tuple[Node, Term, Node]]" in file.read_text()
    assert prove(file, "--certify", tmp_path / "certificates").exit_code == 0


def test_a_second_run_continues_from_the_lemmas_of_the_first(tmp_path, monkeypatch):
    file = shutil.copy(CASES / "epochs.py", tmp_path / "resumed_epochs.py")

    def stop(*_, **__):
        raise TimeoutError

    with monkeypatch.context() as patch:
        patch.setattr(proof_subject.ProofSubject, "prove", stop)
        first = answer_of(prove(file, "--json"))["inference"]
    run = prove(file, "--json")
    assert run.exit_code == 0
    assert answer_of(run)["inference"]["counterexamples"] == 1 < first["counterexamples"]


@pytest.mark.parametrize(
    "target",
    [
        "examples.election_repaired",
        CASES / "atomic_commit.py",  # two cases of `request` have the same guard
        pytest.param(CASES / "unique_ids.py", marks=pytest.mark.slow),  # a node counts itself
    ],
)
def test_a_node_class_is_proved_without_lemmas(target):
    run = prove(target, "--auto")
    assert run.exit_code == 0, run.output


@pytest.mark.slow
@pytest.mark.parametrize("name", ["ewd840", "e3pc", "mencius", "fastpay", "stenning"])
def test_a_protocol_in_the_style_of_a_new_user_is_proved(name):
    run = prove(TRIALS / "inference_fresh" / f"{name}.py")
    assert run.exit_code == 0, run.output


def test_no_proof_is_written_that_could_not_import_its_protocol(tmp_path: Path) -> None:
    (tmp_path / "queue.py").write_text(PARITY)
    run = prove(tmp_path / "queue.py", "--write", tmp_path / "proof.py")
    assert (run.exit_code, "my_queue.py" in run.output) == (64, True), run.output
    assert not (tmp_path / "proof.py").exists()


def test_a_violation_in_a_larger_instance_is_found_and_replays(tmp_path: Path) -> None:
    run = prove(CASES / "two_suffice.py", "--auto", "--json", "--write", tmp_path / "proof.py")
    assert run.exit_code == 12
    assert not (tmp_path / "proof.py").exists()
    trace = answer_of(run)["broken_trace"]
    assert len(trace["states"]) == 7
    (tmp_path / "bug.itf.json").write_text(json.dumps(trace))
    replayed = CliRunner().invoke(main, ["replay", str(tmp_path / "bug.itf.json")])
    assert replayed.exit_code == 12
    said = prove(CASES / "two_suffice.py").output
    assert "Node=4, Value=2" in said
    assert "nothing was checked" not in said


PARITY = """
from ballotproof import Model, Protocol, action, invariant, require


class Parity(Protocol):
    count: int
    odd: bool

    def init(self) -> None:
        self.count = 0
        self.odd = False

    @action
    def step(self) -> None:
        self.count += 1
        self.odd = not self.odd

    @invariant
    def odd_at_one_hundred_and_one(self) -> bool:
        return self.count != 101 or self.odd
"""


def test_what_holds_only_within_the_bounds_is_not_proved(tmp_path: Path) -> None:
    (tmp_path / "parity.py").write_text(PARITY)
    run = prove(tmp_path / "parity.py")
    assert run.exit_code == 14, run.output
    assert "step/odd_at_one_hundred_and_one" in run.output
    with loaded(f"{PARITY}MODELS = [Model(name='m', protocol=Parity)]") as (model,):
        assert is_counterexample_to_induction(
            model, "step/odd_at_one_hundred_and_one", lambda x: vars(x).update(count=100, odd=True)
        )


@pytest.mark.parametrize(("error", "code"), [(TimeoutError, 14), (KeyboardInterrupt, 130)])
def test_a_stopped_search_shows_its_lemmas_and_a_counterexample_to_induction(
    error: type[BaseException], code: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    find = LemmaSearch.find_counterexample

    def stop_early(search: LemmaSearch) -> object:
        if len(search.lemmas) == 2:
            raise error
        return find(search)

    monkeypatch.setattr(LemmaSearch, "find_counterexample", stop_early)
    run = prove(CASES / "epochs.py", "--no-cache")
    assert run.exit_code == code
    assert "2 lemmas inferred" in run.output
    assert "but not proved" in run.output
    assert "a counterexample to induction for one_per_epoch" in run.output
    assert (
        len(
            answer_of(prove(CASES / "epochs.py", "--json", "--no-cache"))["inference"]["cti"][
                "states"
            ]
        )
        == 2
    )


def test_a_counterexample_to_induction_has_distinct_quorums(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The search's first one here has equal quorums, which a constant could not name in a model."""

    def stop(*_: object) -> bool:
        raise TimeoutError

    monkeypatch.setattr(LemmaSearch, "_block_cti_or_drop_claim", stop)
    monkeypatch.setattr(search_module, "GRACE_S", 600)
    monkeypatch.setattr(
        inference, "initial_instance_sizes", lambda x: initial_instance_sizes(x)[:1]
    )
    run = prove(TRIALS / "inference_suite" / "vertical_paxos.py", "--json")
    assert run.exit_code == 14, run.output
    assert len(answer_of(run)["inference"]["cti"]["states"]) == 2


PIGEONS = """
from itertools import combinations
from ballotproof.model_check.backends.circuit.circuit import Circuit
from ballotproof.model_check.backends.circuit.solver import SolverName, create_solver
import signal, sys

signal.signal(signal.SIGINT, signal.default_int_handler)
circuit = Circuit()
holes = [[circuit.new_input() for _ in range(20)] for _ in range(21)]
solver = create_solver(circuit, SolverName(sys.argv[1]))
solver.add_clauses(holes)
solver.add_clauses([x ^ 1, y ^ 1] for p, q in combinations(holes, 2) for x, y in zip(p, q))
try:
    print("solving", flush=True)
    solver.solve()
except KeyboardInterrupt:
    sys.exit(130)
"""


@pytest.mark.skipif(sys.platform == "win32", reason="sends a POSIX signal")
@pytest.mark.parametrize("solver", sorted({"z3", fastest_installed_sat_solver().value}))
def test_ctrl_c_inside_a_solver_is_an_interruption(solver: str) -> None:
    command = [sys.executable, "-c", PIGEONS, solver]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as child:
        try:
            assert child.stdout is not None
            assert child.stdout.readline() == "solving\n"
            time.sleep(0.3)  # usually long enough to be inside; any moment must do
            child.send_signal(signal.SIGINT)
            assert child.wait(120) == 130
        finally:
            child.kill()


def test_what_has_no_first_order_form_is_reported_once(tmp_path: Path) -> None:
    text = (CASES / "counted_messages.py").read_text()
    (tmp_path / "nonlinear.py").write_text(
        text.replace("> nodes // 2", "* nodes > nodes * nodes // 2")
    )
    run = prove(tmp_path / "nonlinear.py", "--auto")
    assert run.exit_code == 14
    assert run.output.count(": no first-order form: ") == 1
    assert "--auto" not in run.output


def test_a_proof_written_for_a_module_claims_no_more_than_the_import(tmp_path: Path) -> None:
    (tmp_path / "Rises.tla").write_text(
        "---- MODULE Rises ----\nEXTENDS Naturals\nVARIABLE x\nInit == x \\in {0, 1}\n"
        "Next == x < 3 /\\ x' = x + 1\nInv == x <= 3\nSafe == (x = 0) => [](x < 2)\n====\n"
    )
    (tmp_path / "Rises.cfg").write_text("INIT Init NEXT Next INVARIANT Inv PROPERTY Safe")
    file = tmp_path / "rises_proof.py"
    for run in (prove(tmp_path / "Rises.tla", "--write", file), prove(file)):
        assert (run.exit_code, "the import leaves out Safe" in run.output) == (14, True)


@pytest.mark.critical
def test_the_proof_of_a_module_is_refused_once_the_module_changes(tmp_path: Path) -> None:
    for name in ("Baton.tla", "Baton.cfg"):
        shutil.copy(CASES / name, tmp_path)
    (tmp_path / "proofs").mkdir()
    file = tmp_path / "proofs" / "baton_proof.py"
    assert prove(tmp_path / "Baton.tla", "--write", file).exit_code == 0
    assert prove(file).exit_code == 0
    with (tmp_path / "Baton.tla").open("a") as module:
        module.write("edited")
    run = prove(shutil.copy(file, file.with_name("old_baton_proof.py")))
    assert run.exit_code in (64, 65)
    assert "../Baton.tla has changed" in run.output


def test_a_lemma_that_an_edit_makes_false_is_replaced(tmp_path: Path) -> None:
    shutil.copy(CASES / "epochs.py", tmp_path / "edited_epochs.py")
    (tmp_path / "elsewhere").mkdir()
    written = tmp_path / "elsewhere" / "proof.py"
    assert "move it beside" in prove(tmp_path / "edited_epochs.py", "--write", written).output
    text = re.sub(r"return all\(", "return not all(", written.read_text(), count=1)
    (file := tmp_path / "edited_epochs_proof.py").write_text(text)
    assert prove(file).exit_code == 12
    run = prove(file, "--auto", "--write", repaired := tmp_path / "repaired.py")
    assert (run.exit_code, " is not proved" in run.output) == (15, True), run.output
    assert "leaves out the lemmas that a reachable state violates" in run.output
    assert prove(repaired).exit_code == 0


@pytest.mark.nightly("fresh_raft-base2-RaftProof")
@pytest.mark.parametrize(
    ("name", "base", "inherited"),
    [
        ("fresh_lock", [], None),
        ("fresh_commit", ["--base", "commit.two_phase"], "TwoPhaseProof"),
        pytest.param("fresh_raft", ["--base", "raft"], "RaftProof", marks=pytest.mark.slow),
    ],
)
def test_what_new_writes_is_proved(
    name: str,
    base: list[str],
    inherited: str | None,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.chdir(tmp_path)
    assert f"ballotproof prove {name}.py" in CliRunner().invoke(main, ["new", name, *base]).output
    run = prove(f"{name}.py", "--json", "--write", f"{name}_proof.py")
    assert run.exit_code == 0, run.output
    assert answer_of(run)["inference"]["inherited"] == inherited
    assert prove(f"{name}_proof.py").exit_code == 0


def test_the_time_limit_ends_a_phase_that_does_not_poll(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        "ballotproof.model_check.runs.stages.last_proof.run", lambda *_: Event().wait(60)
    )
    run = prove(CASES / "views.py", "--time", "0.05")
    assert run.exit_code == 14
    assert "the time limit was reached" in run.output


def test_the_time_limit_is_respected() -> None:
    run = prove(CASES / "views.py", "--time", "0.000001")
    assert run.exit_code == 14
    assert "the time limit was reached" in run.output


@pytest.mark.parametrize(
    ("arguments", "advice"),
    [
        (["--auto"], "needs a target"),
        (["voting", "--write", "proof.py"], "add --auto"),
        (["voting", "--auto", "--bounded"], "leave out --bounded"),
        (["voting", "--auto", "--obligation", "join"], "leave out --obligation"),
        (["voting", "--auto", "--write", "proof.txt"], "such as proof.py"),
        (["voting", "--auto", "--write", "no/such/folder.py"], "there is no folder"),
    ],
)
def test_options_that_do_not_fit_are_refused(arguments: list[str], advice: str) -> None:
    run = prove(*arguments)
    assert run.exit_code == 64
    assert advice in run.output


# -------------------------------------------------------------------------------------- variants
def test_a_variant_keeps_the_lemmas_of_its_base() -> None:
    run = prove(f"{VARIANTS}::StepsDown", "--json")
    assert run.exit_code == 0
    inference = answer_of(run)["inference"]
    assert (inference["inherited"], inference["lemmas"]) == ("ElectionProof", [])
    assert inference["counterexamples"] == 0


@pytest.mark.slow
def test_a_broken_lemma_is_dropped_and_the_proof_repaired() -> None:
    run = prove(f"{VARIANTS}::Volunteers", "--json")
    assert run.exit_code == 0
    assert "votes_remembered" in answer_of(run)["inference"]["dropped"]
    assert answer_of(run)["inference"]["lemmas"]


VARIANT_FIRST = """
from ballotproof import Model, Proof, action, require
from ballotproof.proofs.raft.election import ElectionProof
from ballotproof.spec.raft.election import Role, Server, Term
from ballotproof.spec.raft.history import ElectionWithHistory


class Eager(ElectionWithHistory):
    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(t > self.term[s])
        self.term[s] = t
        self.voted_for[s] = s
        self.role[s] = Role.CANDIDATE
        self.votes[s] = frozenset({s})


class EagerProof(Eager, ElectionProof):
    pass


SMALL = Model(name="small", protocol=EagerProof, sizes={Server: 3, Term: 2})
PROOFS = [Proof(name="any size", protocol=EagerProof, of=Eager, instances=[SMALL])]
"""


@pytest.mark.critical
def test_a_variant_that_hides_a_ghost_update_is_put_behind_the_lemmas(tmp_path: Path) -> None:
    (tmp_path / "eager.py").write_text(VARIANT_FIRST)
    run = prove(tmp_path / "eager.py", "--quiet")
    assert run.exit_code == 0, run.output


# ---------------------------------------------------------------------------------------- Python
class Office(Sort):
    pass


class Team(SubsetOf[Office]):
    pass


class Key(Protocol):
    sold: Set[Office]
    has_key: Map[Office, bool]

    def init(self, first: Office) -> None:
        self.sold = Set()
        self.has_key = fill(Office, False)
        self.has_key[first] = True

    @action
    def sell(self, o: Office) -> None:
        require(self.has_key[o])
        self.has_key[o] = False
        self.sold.add(o)

    @invariant
    def sold_once(self) -> bool:
        return all(o == p for o in self.sold for p in self.sold)


class Refunds(Key):
    @action
    def refund(self, o: Office) -> None:
        require(o in self.sold)
        self.sold.discard(o)

    @step_invariant
    def sales_are_final(self, after: Refunds) -> bool:
        return all(o in after.sold for o in self.sold)


class Teams(Protocol):
    agreed: Set[tuple[Office, bool]]

    def init(self) -> None:
        self.agreed = Set()

    @action
    def agree(self, o: Office, answer: bool) -> None:
        require((o, not answer) not in self.agreed)
        self.agreed.add((o, answer))

    def decided(self, answer: bool) -> bool:
        return any(all((o, answer) in self.agreed for o in t) for t in Team)

    @invariant
    def one_answer(self) -> bool:
        return not (self.decided(True) and self.decided(False))


def test_a_protocol_without_models_is_proved() -> None:
    outcome = ballotproof.prove(Key)
    assert outcome
    assert (outcome.exit_code, outcome.counterexample) == (0, None)
    assert sorted(outcome.lemmas) == ["has_key_unique", "sold_excludes_has_key"]
    assert "class KeyProof(Key):" in outcome.source
    assert "proved for every size" in repr(outcome)


@pytest.mark.parametrize(
    ("protocol", "name"), [(Refunds, "sales_are_final"), (Teams, "one_answer")]
)
def test_a_step_invariant_and_an_unassumed_intersection_are_refuted(
    protocol: type[Protocol], name: str
) -> None:
    outcome = ballotproof.prove(protocol)
    assert not outcome
    assert outcome.exit_code == 12
    assert outcome.counterexample is not None
    assert f"violates {name}" in str(outcome)


def test_what_is_no_protocol_is_refused() -> None:
    with pytest.raises(UsageError, match="write prove"):
        ballotproof.prove("Key")  # type: ignore[arg-type]  # the mistake under test


# ------------------------------------------------------------------------------------- soundness
def test_false_lemmas_prove_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    """The search is not trusted: here it claims that the properties need no lemma."""
    monkeypatch.setattr(LemmaSearch, "find_counterexample", lambda _: None)
    assert ballotproof.prove(Key).exit_code == 14

    def sell_without_the_key(state: Key) -> None:
        state.sold.add(next(x for x in Office if not state.has_key[x]))

    model = ballotproof.Model(name="two", protocol=Key, sizes={Office: 2})
    assert is_counterexample_to_induction(model, "sell/sold_once", sell_without_the_key)


def prove_bug(target: str, *, with_models: bool) -> int:
    found = [f.model for f in find_models(target)]
    start = build_starting_proof(found[0].protocol, found, network=SetNetwork())
    if not with_models:
        start = type(start)(start.proof, start.bases, start.inherited)
    settings = ProverSettings(resources=QUERY_RESOURCES)
    return infer_lemmas_and_prove(start, settings, seconds=20, cache=False).code


def test_a_deep_bug_of_a_variant_is_found_before_any_proof(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(proof_subject, "prove")
    run = prove("broken.raft_no_prev_check", "--auto")
    assert run.exit_code == 12, run.output


def test_a_bug_is_refuted_without_the_model_checker() -> None:
    (target,) = [x for x in safety_bugs() if "twopc_early_commit" in x]
    assert prove_bug(target, with_models=False) == 12


@pytest.mark.slow
@pytest.mark.nightly
def test_no_safety_bug_is_proved() -> None:
    codes = {target: prove_bug(target, with_models=True) for target in safety_bugs()}
    assert len(codes) > 80
    assert {target: code for target, code in codes.items() if code not in (10, 12, 14)} == {}


@pytest.mark.nightly
@pytest.mark.slow
def test_written_proofs_pass_strict_type_checking(tmp_path: Path) -> None:
    """Between them these have optional values, records, quorums, constants and restarts."""
    wanted = ("paxos.single_decree", "raft.election", "flexible_paxos", "ring_leader_election")
    files = []
    for _, name, target in targets(tmp_path):
        if name in wanted:
            files.append(tmp_path / f"{name.replace('.', '_')}_proof.py")
            assert prove(target, "--auto", "--write", files[-1]).exit_code == 0
            assert prove(files[-1]).exit_code == 0
    command = [sys.executable, "-m", "mypy", "--strict", "--follow-imports=silent", *files]
    env = {**os.environ, "MYPYPATH": str(TRIALS)}  # two proofs import their protocol from there
    run = subprocess.run(
        command, cwd=VARIANTS.parents[1], env=env, capture_output=True, text=True, check=False
    )
    assert run.returncode == 0, run.stdout


@pytest.mark.parametrize(
    ("steps", "code"), [("Win(v)", 0), ("Win2(v)", 0), ("Win(v) \\/ Win2(v)", 14)]
)
def test_a_module_is_never_refuted_by_quorums_that_it_does_not_define(
    steps: str, code: int, tmp_path: Path
) -> None:
    """The import counts for membership in Quorum, and abstracts it under a quantifier."""
    text = (CASES / "Votes.tla").read_text().replace("Win(v) \\/ Win2(v)", steps)
    (tmp_path / "Votes.tla").write_text(text)
    shutil.copy(CASES / "Votes.cfg", tmp_path)
    run = prove(tmp_path / "Votes.tla", "--auto")
    assert run.exit_code == code, run.output
