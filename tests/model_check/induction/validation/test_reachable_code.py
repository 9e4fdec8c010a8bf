"""A cached contract test gives what a cold run gives, whatever has been edited."""

import sys
from dataclasses import replace
from random import Random
from types import ModuleType

import pytest

from ballotproof.impl.raft import reads, replication
from ballotproof.model_check.induction.validation import contracts
from ballotproof.model_check.induction.validation._reachable_code import _Walk, hash_reachable_code
from ballotproof.model_check.native.machine.cache import VARIABLE
from ballotproof.spec.lang.errors import SpecError
from tests.proofs.unread_code import CORES, mutants_of, proof_of, running, unread_trees

HEADER = """from __future__ import annotations
import enum, functools, sys, typing, msgspec
this = sys.modules[__name__]
"""
WAYS_TO_A_VALUE = [
    ("x = {'a': [{@}]}", "x"),
    ("x = @", "[this.x for _ in 'a']"),
    ("x = @", "getattr(this, 'x')"),
    ("def f(a=@): return a", "f()"),
    ("def f(*, a=@): return a", "f()"),
    ("f = (lambda a: lambda: a)(@)", "f()"),
    ("f = functools.partial(abs, @)", "f()"),
    ("f = functools.cache(lambda: @)", "f()"),
    ("f = [@].copy", "f()"),
    ("def f(): ...\nf.a = @", "f.a"),
    ("class A: a = property(lambda _: @)\nclass B(A): ...\nx = B()", "x.a"),
    ("class A: f = classmethod(lambda _: @)\nf = A.f", "f()"),
    ("class A: a = functools.cached_property(lambda _: @)", "A().a"),
    ("class A: __slots__ = 'a'\nx = A()\nx.a = @", "x.a"),
    ("class A(dict): ...\nx = A(a=@)", "x['a']"),
    ("class M(type): a = @\nclass A(metaclass=M): ...", "A.a"),
    ("class A(enum.Enum): a = @", "A.a.value"),
    ("class A(msgspec.Struct): a: int = @", "A().a"),
    ("class A(typing.NamedTuple): a: int = @", "A().a"),
    ("class A: a = @\nclass B: b: A", "typing.get_type_hints(B)['b'].a"),
    ("class A: a = @\nx = A | None", "x.__args__[0].a"),
]


@pytest.fixture
def load(monkeypatch):
    """The module has no file, whose bytes would hide a gap of the walk."""

    def load(definitions, result):
        monkeypatch.setitem(sys.modules, "edited", module := ModuleType("edited"))
        exec(f"{HEADER}{definitions}\ndef test(): return {result}", vars(module))
        return hash_reachable_code(module.test), module.test()

    return load


@pytest.mark.critical
@pytest.mark.parametrize(("definitions", "result"), WAYS_TO_A_VALUE)
def test_the_hash_changes_with_the_result(load, definitions, result):
    first, again, edited = (load(definitions.replace("@", x), result) for x in "778")
    assert first == again
    assert all(old != new for old, new in zip(first, edited, strict=True))


@pytest.mark.parametrize(
    "body", ["import json", "return sys.modules['json']", "return globals()", "global x; x = 1"]
)
def test_code_that_cannot_be_followed_has_no_hash(load, body):
    assert load(f"def f(): {body}", "f()")[0] is None


@pytest.mark.critical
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


@pytest.mark.critical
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
