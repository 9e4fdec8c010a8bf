"""Contract tests stop a proof, whether they run before it or beside its translation."""

import dataclasses
import os
import time

import pytest

from ballotproof.model_check.induction.validation.contracts import run_contract_tests_beside
from ballotproof.model_check.support.worker_pool import can_fork
from ballotproof.proofs.consensus import PROOFS
from ballotproof.spec.lang.errors import SpecError

needs_fork = pytest.mark.skipif(not can_fork(), reason="the system cannot fork")


def proof_with(test):
    return dataclasses.replace(PROOFS[0], contract_tests=(test,))


def fails_seldom(chance):
    assert chance.random() < 0.9


@pytest.mark.critical
@pytest.mark.parametrize("jobs", [1, 2])
def test_a_failure_is_reported_with_its_seed(jobs):
    with pytest.raises(SpecError, match="`fails_seldom` raises AssertionError") as caught:
        run_contract_tests_beside(proof_with(fails_seldom), lambda: "read", jobs)
    assert "fails_seldom(Random(2))" in caught.value.advice


@pytest.mark.parametrize("jobs", [1, pytest.param(2, marks=needs_fork)])
def test_tests_that_pass_run_in_one_process(jobs, tmp_path):
    proof = proof_with(lambda _: (tmp_path / str(os.getpid())).touch())
    assert run_contract_tests_beside(proof, lambda: "read", jobs) == "read"
    (process,) = tmp_path.iterdir()
    assert (process.name == str(os.getpid())) == (jobs == 1)


@pytest.mark.parametrize("jobs", [1, 2])
def test_an_error_of_the_translation_does_not_wait_for_the_tests(jobs):
    with pytest.raises(ZeroDivisionError):
        run_contract_tests_beside(proof_with(lambda _: time.sleep(1000)), lambda: 1 // 0, jobs)
