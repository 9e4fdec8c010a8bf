"""A cached contract test gives what a cold run gives, whatever has been edited."""

import subprocess
import sys
from pathlib import Path
from types import ModuleType

import pytest

from ballotproof.model_check.induction.validation.reachable_code import hash_reachable_code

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
    ("class A(msgspec.Struct): a: int = @\nmsgspec.json.Decoder(A)", "A().a"),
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
def test_the_cores_in_a_new_process(tmp_path):
    """Other tests may leave objects in the cores' classes that cannot be hashed."""
    file = Path(__file__).with_name("cached_contracts.py")
    command = [sys.executable, "-m", "pytest", "-q", f"--basetemp={tmp_path}", file]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, "5 passed" in done.stdout) == (0, True), done.stdout
