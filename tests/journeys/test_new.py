"""`new --base` writes a file that a new process can check, for every base that it accepts."""

import inspect
from importlib import import_module

import pytest

from ballotproof.model_check.discovery.discover import (
    CORES,
    example_modules,
    find_models,
    shipped_models,
    shipped_modules,
)
from ballotproof.model_check.discovery.protocols import protocols_in
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.proof_reuse import find_existing_proof
from ballotproof.spec.paxos import multi

from ..agree.models import covering
from ..docs.command import run, run_here

NIGHTLY = [pytest.mark.slow, pytest.mark.nightly]
CORRECT = [x for x in shipped_modules() if not x.startswith("broken.")]
BASES = dict.fromkeys([*CORRECT, *(x.module for x in covering(shipped_models()))])
OTHERS = [pytest.param(x, marks=NIGHTLY) for x in (*BASES, *example_modules())]


@pytest.mark.parametrize("base", [*CORES, *OTHERS])
def test_the_written_file_is_checked(base, tmp_path):
    code, said = run_here(["new", "mine", "--base", base], tmp_path)
    if code != 0:
        assert (code in (64, 65), list(tmp_path.glob("*.py"))) == (True, []), said
        return
    code, said = run(["check", "mine.py", "--max-states=5", "--no-grow"], tmp_path)
    assert code in (0, 20), said


def test_a_copy_checks_its_abstract_protocol_in_the_sizes_of_the_first_model(tmp_path):
    (tmp_path / "copied.py").write_text(inspect.getsource(multi), "utf-8")
    code, said = run_here(["check", "copied.py::ReplicatedLog"], tmp_path)
    assert (code, "on 2 slots with 1 command" in said) == (0, True), said


def copy_of(base, folder):
    module = import_module(f"ballotproof.spec.{base}")
    file = folder / f"copy_of_{base.replace('.', '_')}.py"
    file.write_text(inspect.getsource(module), "utf-8")
    return module, file


@pytest.mark.parametrize("base", ["paxos.egalitarian", "paxos.flexible", "paxos.reconfiguration"])
def test_a_copy_leaves_its_helper_classes_out(base, tmp_path):
    module, file = copy_of(base, tmp_path)
    found = find_models(str(file))
    assert [x.model.name for x in found] == [x.name for x in module.MODELS]


def test_a_copy_of_a_feature_is_a_protocol_of_its_own(tmp_path):
    module, file = copy_of("nodes.features.pre_vote", tmp_path)
    found = [x.model for x in find_models(str(file))]
    assert [x.name for x in found] == [x.name for x in module.MODELS]
    assert {x.protocol.__module__ for x in found} == {file.stem}


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("base", CORRECT)
def test_a_copy_has_every_lemma_of_its_base(base, tmp_path):
    module, file = copy_of(base, tmp_path)
    for protocol in protocols_in(module):
        if known := find_existing_proof(protocol):
            copied = find_models(f"{file}::{protocol.__name__}")[0].model.protocol
            start = build_starting_proof(copied, [])
            assert {*dir(known.protocol)} <= {*dir(start.proof.protocol)}


@pytest.mark.slow
def test_the_written_proof_of_a_copy_follows_its_edits(tmp_path):
    """The base's proof has a record of its own, so it is extended, and not written out."""
    _, file = copy_of("raft.election", tmp_path)
    code, said = run(
        ["prove", f"{file.name}::Election", "--write", "saved.py", "--details"], tmp_path
    )
    assert (code, "has the lemmas of ElectionProof" in said) == (0, True), said
    assert run(["prove", "saved.py"], tmp_path)[0] == 0
    file.write_text(file.read_text("utf-8").replace("require(all(", "require(any("), "utf-8")
    code, said = run(["prove", "saved.py"], tmp_path)
    assert code == 12, said
