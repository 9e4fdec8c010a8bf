"""An object that was built ahead of time is loaded exactly where it matches."""

import platform

import pytest

from ballotproof.model_check.native.machine import object_code, prebuilt
from ballotproof.model_check.native.machine.compiler import Program
from ballotproof.model_check.native.machine.runtime import CompiledProgram

TEXT = "def run(x):\n    return x + 1\ndef rehash(x):\n    return x\n"
PROGRAM = Program(TEXT, ("run",))
V2, V3 = (frozenset(prebuilt.PROCESSORS["x86_64"][f"x86-64-v{n}"]) for n in (2, 3))


@pytest.fixture
def host(tmp_path, monkeypatch):
    """Store each processor's name as its object, and return what sets the host."""

    def pretend(system, features):
        monkeypatch.setattr(prebuilt, "_describe_host", lambda: (system, features))

    monkeypatch.setattr(prebuilt, "FOLDER", tmp_path)
    pretend("x86_64-linux", V3)
    for cpu in prebuilt.list_processors():
        prebuilt.store_if_missing(tmp_path, PROGRAM.digest(), cpu, cpu.encode)
    return pretend


def test_a_processor_gets_the_best_object_of_which_it_has_every_feature(host):
    assert prebuilt.find_object(PROGRAM.digest()) == b"x86-64-v3"
    for missing in V3:
        host("x86_64-linux", V3 - {missing})
        assert prebuilt.find_object(PROGRAM.digest()) == (None if missing in V2 else b"x86-64-v2")


@pytest.mark.parametrize("system", ["x86_64-pc-windows-msvc", "aarch64-linux-gnu", "riscv64-linux"])
def test_another_system_gets_none(host, system):
    host(system, V3)
    assert prebuilt.find_object(PROGRAM.digest()) is None


@pytest.mark.parametrize(
    "change",
    [
        {"source": TEXT.replace("1", "2")},
        {"exported": ("run", "rehash")},
        {"exported": (), "parameters": ("run",)},
        {"parameters": ("N",)},
        {"checked": True},
    ],
)
def test_another_program_gets_none(host, change):
    assert prebuilt.find_object(PROGRAM._replace(**change).digest()) is None


def test_another_llvm_or_translator_gets_none(host, monkeypatch):
    monkeypatch.setattr(object_code, "compiler_identity", object_code.compiler_identity.__wrapped__)
    assert prebuilt.find_object(PROGRAM.digest()) is not None
    with monkeypatch.context() as patch:
        patch.setattr(object_code.llvmlite, "__version__", "0.1.0")
        assert prebuilt.find_object(PROGRAM.digest()) is None
    monkeypatch.setattr(object_code, "TRANSLATOR", object_code.TRANSLATOR[1:])
    assert prebuilt.find_object(PROGRAM.digest()) is None


def test_a_damaged_or_renamed_object_is_ignored_and_built_again(host, tmp_path):
    first, second = tmp_path.iterdir()
    one, other = first.read_bytes(), second.read_bytes()
    first.write_bytes(other)
    second.write_bytes(other[:-1])
    assert prebuilt.find_object(PROGRAM.digest()) is None
    for cpu in prebuilt.list_processors():
        prebuilt.store_if_missing(tmp_path, PROGRAM.digest(), cpu, cpu.encode)
    assert (first.read_bytes(), second.read_bytes()) == (one, other)


def test_without_an_object_the_program_is_compiled(tmp_path, monkeypatch):
    monkeypatch.setattr(prebuilt, "FOLDER", tmp_path / "missing")
    assert CompiledProgram(TEXT, exported=("run",), cache=False).function("run")(1) == 2


@pytest.mark.skipif(platform.machine() != "x86_64", reason="the names of x86's features")
def test_linux_and_llvm_agree_on_the_features_that_matter():
    of_llvm = {x[1:] for x in object_code.list_host_features().split(",") if x[0] == "+"}
    assert prebuilt._describe_host()[1] & V3 == of_llvm & V3
