"""The comparison of each core with its proved model reaches all code that the prover does not read,
notices when that code is wrong, and each replaced definition says that it is replaced."""

import ast
import dataclasses
import inspect
import json
import re
import subprocess
import sys
from random import Random

import pytest
from msgspec.structs import replace

from ballotproof.impl.paxos.multi import acceptors, messages
from ballotproof.impl.paxos.multi import step as multi_step
from ballotproof.impl.raft import log, placed, restart, server, snapshots, step
from ballotproof.impl.raft.configuration import Configuration
from ballotproof.model_check.induction.validation.contracts import run_contract_tests
from ballotproof.proofs.impl.paxos import multi_contract_tests
from ballotproof.proofs.impl.raft_core import comparison
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.instantiation import instantiation_of, instantiations_of

from .changed_files import edit
from .unread_code import CORES, files_of, proof_of, unread_trees

MEASURE = """
import json, sys, coverage
from importlib import import_module
from ballotproof.model_check.induction.validation.contracts import run_each_test

proof = import_module("ballotproof.proofs.impl." + sys.argv[1]).PROOFS[0]
measured = coverage.Coverage(None, branch=True, config_file=False, include=sys.argv[3:])
with measured.collect():
    run_each_test(proof)
measured.json_report(outfile=sys.argv[2])
"""


NOT_CALLED = {
    "raft": {"send_to_all", "may_stop"},
    "paxos.multi": {
        "send_to_all",
        "append_chosen_entry",
        "compute_acceptor_sets_after_slot",
        "may_stop",
    },
    "paxos.single_decree": set(),
}
"""The functions in a core's files that the core does not call."""


@pytest.mark.parametrize("core", [pytest.param("raft", marks=pytest.mark.slow), *CORES[1:]])
def test_every_branch_of_unread_code_is_reached(core, tmp_path):
    report = tmp_path / "coverage.json"
    command = [sys.executable, "-c", MEASURE, core, str(report), *files_of(core)]
    subprocess.run(command, check=True, cwd=tmp_path)
    files = json.loads(report.read_text(encoding="utf-8"))["files"]
    files = {str((tmp_path / name).resolve()): x for name, x in files.items()}
    unread, missed = list(unread_trees(core)), {}
    for _, file, node in unread:
        name, lines = node.name, range(node.body[0].lineno, node.end_lineno + 1)
        gaps = files.get(file, {"missing_lines": lines, "missing_branches": ()})
        starts = (*gaps["missing_lines"], *(x for x, _ in gaps["missing_branches"]))
        if found := sorted({x for x in starts if x in lines}):
            missed[name] = found
    assert unread
    assert missed.keys() == NOT_CALLED[core], missed


def test_a_condition_that_the_tests_never_meet_stops_the_proof(tmp_path, monkeypatch):
    text = inspect.getsource(messages).replace(
        "tuple(sorted(values.items()))",
        "tuple(sorted(values.items())) if len(values) < 999 else ()",
    )
    edit(messages, text, tmp_path, monkeypatch)
    codes = compile(text, messages.__file__, "exec").co_consts
    (code,) = (x for x in codes if getattr(x, "co_name", "") == "by_slot")
    monkeypatch.setattr(messages.by_slot, "__code__", code)
    quick = dataclasses.replace(
        proof_of("paxos.multi"), contract_tests=[multi_contract_tests.tables]
    )
    with pytest.raises(SpecError, match=r"by_slot\(\).*`len\(values\) < 999` is never false"):
        run_contract_tests(quick)
    assert messages.by_slot.__code__ is code


def description_of(module, name):
    """The docstring of a function or class, or the one that follows an assignment."""
    body = ast.parse(inspect.getsource(sys.modules[module])).body
    for node, following in zip(body, [*body[1:], None], strict=True):
        if getattr(node, "name", None) == name:
            return ast.get_docstring(node) or ""
        if isinstance(node, ast.Assign | ast.AnnAssign) and re.match(
            rf"{name}\b", ast.unparse(node)
        ):
            return ast.unparse(following).replace("\\n", " ")
    raise KeyError(name)


@pytest.mark.parametrize("core", CORES)
def test_each_replaced_definition_says_so(core):
    """The stages of `step` are replaced only in an instance of that one module, and are read."""
    made = [x for x in instantiations_of(proof_of(core).protocol) if len(x.originals) > 1]
    replaced = {
        name: " ".join(description_of(module, name).split())
        for x in made
        for module, name, _, new in x.substitutions
        if module.startswith("ballotproof.impl.") and instantiation_of(new) is not x
    }
    assert "NodeId" in replaced
    assert [name for name, text in replaced.items() if "stands for it" not in text] == []


def without_last(function):
    def changed(*arguments):
        state, effects = function(*arguments)
        return state, effects[:-1] if len(effects) > 3 else effects

    return changed


def outgoing_ignored(c, by, median=Configuration.reached_by_quorum):
    return median(replace(c, outgoing=()), by)


WRONG = {
    "step": (step, without_last(step.step), "effects"),
    "recovered": (restart, lambda *x, f=restart.recovered: (f(*x)[0], ()), "effects"),
    "reached_by_quorum": (Configuration, outgoing_ignored, "the proved model"),
    "compacted": (
        log.Log,
        lambda x, n, term: log.Log(n, term, (), (log.GONE,) * (n % 32)),
        "after Compact",
    ),
    "rebased": (snapshots, lambda _, first, end: placed.only(first), "configuration"),
    "join_chunks": (snapshots, lambda x: b"".join(x.parts[:3]), "joined|effects"),
    "configurations_with": (server, lambda x, n, entries: x, "configurations"),
}


@pytest.mark.parametrize("name", WRONG)
def test_a_wrong_function_of_raft_differs_from_the_model(name, monkeypatch):
    owner, wrong, said = WRONG[name]
    monkeypatch.setattr(owner, name, wrong)
    with pytest.raises(AssertionError, match=said):
        list(map(comparison.same_steps, map(Random, range(comparison.same_steps.seeds))))


@pytest.mark.parametrize(
    ("owner", "name", "wrong"),
    [
        (multi_step, "step", without_last(multi_step.step)),
        (acceptors, "by_slot", lambda x: messages.by_slot(x)[:1]),
    ],
)
def test_a_wrong_function_of_multi_paxos_differs_from_the_model(owner, name, wrong, monkeypatch):
    monkeypatch.setattr(owner, name, wrong)
    with pytest.raises(AssertionError, match="in the proved model"):
        list(map(multi_contract_tests.same_steps, map(Random, range(8))))
