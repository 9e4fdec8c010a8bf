"""With a fix of the TLA+ import reverted, translation validation alone prevents the false proof."""

import re
from unittest.mock import patch

import pytest

from ballotproof.model_check.convert.from_tla import cross_check
from ballotproof.model_check.convert.from_tla.restrictions import Restrictions
from ballotproof.model_check.runs import tla_import

from ..model_check.convert.from_tla.test_import_validation import write
from ..model_check.tla.test_command import run
from .import_mutants import BUFFER, IMPORT_MUTANTS
from .rewriting import rewritten

EMPTY_SORTS = {name for name in IMPORT_MUTANTS if name.endswith("is empty")}
"""The import has no instance for these failing constants, so there is nothing to compare."""


def prove_with_mutant(name, folder):
    mutant = IMPORT_MUTANTS[name]
    (folder / "Buffer.tla").write_text(BUFFER, encoding="utf-8")
    # A constant that the import has lost would be named in the headline: a second defence.
    every_constant = patch.object(
        Restrictions, "constants_with_counterpart", lambda self: set(self.root.constants)
    )
    with rewritten(*mutant.edit), every_constant:
        return run("prove", write(folder, mutant.module, mutant.constants), "--jobs", "1")


@pytest.mark.slow
@pytest.mark.parametrize("name", IMPORT_MUTANTS)
def test_without_validation_the_mutant_gives_a_false_proof(name, tmp_path):
    with patch.object(
        tla_import, "cross_check_import", return_value=cross_check.CrossCheckSummary(1)
    ):
        done = prove_with_mutant(name, tmp_path)
    assert done.exit_code == 0, done.output
    # These conditions are true of the failing constants.
    true = r"quorums intersect|Tolerated is not empty|\w+ is (in|a subset of) Node"
    headline = re.sub(f" (if|and) ({true})", "", done.output)
    assert "proved for every size;" in headline


@pytest.mark.parametrize("name", IMPORT_MUTANTS)
def test_validation_finds_constants_with_which_the_module_fails(name, tmp_path):
    done = prove_with_mutant(name, tmp_path)
    assert (done.exit_code, "has no proof for every size" in done.output) == (12, True), done.output


@pytest.mark.parametrize("name", sorted(IMPORT_MUTANTS.keys() - EMPTY_SORTS))
def test_the_comparison_needs_no_failing_run(name, tmp_path):
    with patch.object(cross_check, "_search_module_for_violation", return_value=None):
        done = prove_with_mutant(name, tmp_path)
    said = {70: "translation validation failed", 65: "which the import does not have"}
    assert said.get(done.exit_code, "no such exit code") in done.output, done.output
