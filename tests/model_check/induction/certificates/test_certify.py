"""``prove --certify`` and the checker that it copies, as a user runs them."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

import pytest

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.backends.fol.execute import SymbolicActionResult
from ballotproof.model_check.backends.fol.terms import FALSE
from ballotproof.model_check.discovery.proofs import shipped_proofs
from ballotproof.model_check.induction.certificates import checker, produce, transition_system
from ballotproof.model_check.induction.solving.queries import QueryEncoder
from ballotproof.model_check.ir.nodes import Action

from .helpers import certify, check, example, fail_attempts_with_tags


def test_paxos_is_certified_and_checked_without_a_solver(tmp_path: Path) -> None:
    code, text = certify(tmp_path, "paxos.single_decree")
    assert code == ExitCode.HOLDS, text
    assert text.startswith("SingleDecree is proved for every size: ")
    assert f"certified: 79 proof obligations; to check again: python -I -S {tmp_path}" in text
    assert (tmp_path / "check.py").read_bytes() == Path(checker.__file__).read_bytes()
    code, text = check(tmp_path)
    assert code == 0, text
    assert "paxos.single_decree/any-size: verified" in text
    assert (
        "79 proof obligations: 32 consecution, 10 covered by an implication, 15 definedness, "
        "2 implication, 8 initiation, 12 step"
    ) in text
    assert "trusted axiom: any two elements of Quorum intersect" in text
    assert "trusted axiom: Ballot is totally ordered" in text
    assert "for every size if quorums intersect" in text
    assert "Still trusted:" in text


def test_several_proofs_share_a_directory(tmp_path: Path) -> None:
    code, text = certify(tmp_path, *map(example, ("Mutex", "Accounts", "Reports")), "--json")
    assert code == ExitCode.HOLDS, text
    certificates = [p["certificate"] for p in json.loads(text)["proofs"]]
    assert [(c["verified"], c["obligations"]) for c in certificates] == [
        (True, 18), (True, 20), (True, 7), (True, 7),
    ]  # fmt: skip
    code, text = check(tmp_path)
    assert (code, text.count(": verified")) == (0, 4)


def test_step_invariants_are_certified_for_a_step_that_only_loses_a_message(tmp_path: Path) -> None:
    assert certify(tmp_path, "raft.election")[0] == ExitCode.HOLDS
    assert "2 stuttering" in check(tmp_path)[1]


@pytest.mark.parametrize(
    "target", ["paxos.single_decree", example("Reports")], ids=["paxos", "orders"]
)
def test_the_search_certifies_what_the_triggers_do_not(
    target: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    fail_attempts_with_tags(monkeypatch)
    code, text = certify(tmp_path, target)
    assert code == ExitCode.HOLDS, text
    assert check(tmp_path)[0] == 0
    monkeypatch.setattr(produce, "refute_briefly", lambda *_: None)
    assert certify(tmp_path, target)[0] == ExitCode.INCONCLUSIVE


def test_a_quantifier_that_has_lost_its_pattern_is_instantiated(tmp_path: Path) -> None:
    code, text = certify(tmp_path, example("Copies"))
    assert code == ExitCode.HOLDS, text
    assert check(tmp_path)[0] == 0


@pytest.mark.critical
def test_answers_from_the_cache_are_certified_too(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    certify(tmp_path / "first", example("Mutex"))
    code, text = certify(tmp_path / "second", example("Mutex"), "--details")
    assert code == ExitCode.HOLDS, text
    assert "0 proof obligations proved by Z3" in text
    assert check(tmp_path / "second") == check(tmp_path / "first")


def test_several_processes_produce_a_valid_certificate(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(produce, "MAX_SEQUENTIAL_OBLIGATIONS", 0)
    assert certify(tmp_path, example("Mutex"), "--jobs", "2")[0] == ExitCode.HOLDS
    assert check(tmp_path)[0] == 0


def test_an_open_proof_replaces_a_green_certificate_by_none(tmp_path: Path) -> None:
    (tmp_path / "notes.txt").write_text("mine", encoding="utf-8")
    assert certify(tmp_path, "consensus")[0] == ExitCode.HOLDS
    code, text = certify(tmp_path, example("Crowded"), "--resources", "20000")
    assert code == ExitCode.INCONCLUSIVE
    assert "not certified: the verdict is not `proved`" in text
    assert {f.name for f in tmp_path.iterdir()} == {
        "check.py",
        "manifest.json",
        "notes.txt",
        "earlier.bak",
    }
    assert check(tmp_path / "earlier.bak")[0] == 0
    code, text = check(tmp_path)
    assert code == 1
    assert "crowded: NOT VERIFIED" in text
    assert certify(tmp_path, example("Mutex"))[0] == ExitCode.HOLDS
    assert not (tmp_path / "earlier.bak").exists()


def test_an_obligation_without_a_refutation_is_named_and_nothing_is_green(tmp_path: Path) -> None:
    code, text = certify(tmp_path, example("Squares"), "consensus", "--json")
    assert code == ExitCode.INCONCLUSIVE
    squares, consensus = json.loads(text)["proofs"]
    assert (squares["proved"], squares["exit_code"]) == (True, ExitCode.INCONCLUSIVE)
    assert squares["certificate"]["missing"] == ["consecution grow/is_square"]
    assert (squares["certificate"]["verified"], consensus["certificate"]["verified"]) == (
        False,
        True,
    )
    code, text = check(tmp_path)
    assert code == 1
    assert "no certificate for consecution grow/is_square" in text
    assert "NOT VERIFIED: 1 of 2 proofs" in text


def test_a_certificate_that_the_checker_rejects_is_an_internal_error(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(produce, "refute", lambda *_: [("resolve", [], [])])
    code, text = certify(tmp_path, "consensus")
    assert code == ExitCode.INTERNAL
    assert "the checker rejects the certificate" in text
    assert check(tmp_path)[0] == 1


def test_a_statement_that_disagrees_with_plain_python_is_not_certified(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The planted fault disables every action in the statement only."""

    class Disabled(QueryEncoder):
        def action_cases(self, action: Action) -> list[SymbolicActionResult]:
            return [replace(case, guard=FALSE) for case in super().action_cases(action)]

    monkeypatch.setattr(transition_system, "QueryEncoder", Disabled)
    code, text = certify(tmp_path, example("Mutex"))
    assert code == ExitCode.INTERNAL, text
    assert check(tmp_path)[0] == 1


@pytest.mark.parametrize("name", ["check.py", "manifest.json"])
def test_a_file_of_the_user_is_not_replaced(name: str, tmp_path: Path) -> None:
    (tmp_path / name).write_text("mine", encoding="utf-8")
    code, text = certify(tmp_path, "consensus")
    assert code == ExitCode.USAGE
    assert "name a new or empty directory" in text
    assert [f.read_text(encoding="utf-8") for f in tmp_path.iterdir()] == ["mine"]


@pytest.mark.parametrize("options", [["--obligation", "agreement"], ["--bounded"]])
def test_only_a_whole_proof_for_every_size_is_certified(options: list[str], tmp_path: Path) -> None:
    code, text = certify(tmp_path, "consensus", *options)
    assert code == ExitCode.USAGE
    assert f"leave out {options[0]}" in text


def test_the_checker_shows_the_formulas(tmp_path: Path) -> None:
    certify(tmp_path, example("Mutex"))
    code, text = check(tmp_path, "--show")
    assert code == 0
    assert "/actions/leave/cases/0/guard: (= ($phase leave.n!0) %Phase.INSIDE)" in text
    assert "verified" not in text


SHIPPED = sorted(
    {f.module for f in shipped_proofs()}, key=lambda x: (not x.startswith(("impl.", "nodes.")), x)
)
"""The cores and the bases come first."""


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("name", SHIPPED)
def test_every_obligation_of_a_shipped_proof_is_certified(name: str, tmp_path: Path) -> None:
    code, text = certify(tmp_path, name, "--all", "--json")
    assert code == ExitCode.HOLDS, text
    shipped = {f.proof.name: f.proof for f in shipped_proofs([name])}
    certified: dict[str, set[str]] = {}  # the invariants of each proof, its own and inherited ones
    entries = json.loads((tmp_path / "manifest.json").read_bytes())["proofs"]
    clauses = [x for proof in json.loads(text)["proofs"] for x in proof["certificate"]["clauses"]]
    entries, parts = entries[: len(shipped)], entries[len(shipped) :]
    assert [x["proof"].rpartition(": ")[2] for x in parts] == clauses
    for proof, entry in zip(json.loads(text)["proofs"], entries, strict=True):
        inherited = [c["name"] for c in proof["conditions"] if c["status"] == "inherited"]
        assert proof["certificate"]["verified"]
        assert proof["certificate"]["obligations"] >= len(proof["conditions"]) - len(inherited)
        stem = tmp_path / entry["files"]
        refutations = json.loads(Path(f"{stem}.certificate.json").read_bytes())
        obligations = (x["obligation"] for x in refutations)
        own = {x for kind, _, x in obligations if kind in ("initiation", "implication")}
        parent = shipped[proof["proof"]].inherits
        invariants = {x.removeprefix("any state/") for x in inherited}
        assert invariants <= (set() if parent is None else certified[parent.name])
        certified[proof["proof"]] = own | invariants
    assert certified.keys() == shipped.keys()
    assert check(tmp_path)[0] == 0


@pytest.mark.critical
def test_a_file_with_an_error_leaves_no_earlier_certificate_verified(tmp_path: Path) -> None:
    directory, broken = tmp_path / "certificates", tmp_path / "mine.py"
    assert certify(directory, "commit.transaction_commit")[0] == 0
    assert check(directory)[0] == 0
    broken.write_text("class Mine(:\n")
    assert certify(directory, str(broken))[0] == 65
    assert check(directory)[0] == 1
