"""The cache of the cores' contract tests. `test_reachable_code.py` runs this file."""

import sys
from dataclasses import replace
from random import Random

import pytest

from ballotproof.impl.raft import reads, replication
from ballotproof.model_check.induction.validation import contracts
from ballotproof.model_check.induction.validation.reachable_code import _Walk, hash_reachable_code
from ballotproof.model_check.native.machine.cache import VARIABLE
from ballotproof.spec.lang.errors import SpecError
from tests.proofs.unread_code import CORES, mutants_of, proof_of, running, unread_trees


@pytest.mark.parametrize("core", CORES)
def test_the_hash_has_each_file_whose_code_runs(core):
    tests = [x for x in proof_of(core).contract_tests if hash_reachable_code(x)]
    assert "same_steps" in [x.__name__ for x in tests]
    for test in tests:
        walk, ran = _Walk(), set()
        walk.describe(test)
        for x in walk.objects:
            walk.describe([*walk.parts_of(x)])
        sys.setprofile(lambda frame, *_, ran=ran: ran.add(frame.f_globals.get("__name__", "")))
        try:
            test(Random(0))
        finally:
            sys.setprofile(None)
        ours = [x for x in ran if x.startswith("ballotproof.") and ".spec.lang" not in x]
        assert set() < {sys.modules[x].__file__ for x in ours} <= walk.files


@pytest.fixture
def proof(monkeypatch, tmp_path):
    """The quick tests of Raft, which have passed before."""
    monkeypatch.setenv(VARIABLE, str(tmp_path))
    monkeypatch.setattr(contracts, "SEEDS", 10)
    whole = proof_of("raft")
    tests = [x for x in whole.contract_tests if x.__name__ in ("median", "selections")]
    contracts._run_changed_tests(made := replace(whole, contract_tests=tests))
    return made


def test_only_the_tests_that_reach_an_edit_run_again(proof, monkeypatch):
    ran = []
    monkeypatch.setattr(contracts, "run_each_test", lambda x: ran.extend(x.contract_tests))
    monkeypatch.setattr(replication, "on_append_entries", None)
    contracts._run_changed_tests(proof)
    assert ran == []
    monkeypatch.setattr(reads.still_pending, "__defaults__", (1,))
    contracts._run_changed_tests(proof)
    assert [x.__name__ for x in ran] == ["selections"]


def outcome_of(run, proof):
    try:
        return {x.span: x for x in run(proof)}
    except SpecError as error:
        return str(error)


def test_mutants_fare_as_in_a_cold_run(proof, monkeypatch):
    """They run unobserved, since an observed function is compiled from its file."""
    runs = contracts._run_changed_tests, contracts._run_observed
    assert outcome_of(runs[0], proof) == outcome_of(runs[1], proof) != {}
    monkeypatch.setattr(contracts, "_run_observed", lambda x: contracts.run_each_test(x) or [])
    failures = 0
    for function, file, node in unread_trees("raft"):
        for _, _, tree in mutants_of(node) if file.endswith("configuration.py") else ():
            with running(function, file, tree):
                if cold := outcome_of(contracts._run_observed, proof):
                    assert outcome_of(runs[0], proof) == cold
                    failures += 1
    assert failures >= 5
