"""Object files compute the same whether they are loaded by LLVM or without it."""

import ctypes
import gc
import platform
import subprocess
import sys
import weakref

import pytest

from ballotproof.model_check.native.machine.elf_loader import load_elf
from ballotproof.model_check.native.machine.object_code import (
    Tier,
    compile_assembly,
    load_object,
    load_with_llvm,
)

pytestmark = pytest.mark.skipif(
    (sys.platform, platform.machine()) != ("linux", "x86_64"), reason="LLVM loads all files here"
)

ASSEMBLY = """
@table = internal KIND [3 x i64] [i64 5, i64 -7, i64 11]
declare i64 @labs(i64)
define internal i64 @twice(i64 %x) noinline nounwind {
  %y = add i64 %x, %x
  ret i64 %y
}
define i64 @run(i64 %i) nounwind {
  %at = getelementptr i64, ptr @table, i64 %i
  %x = load volatile i64, ptr %at
  %y = call i64 @CALLED(i64 %x) nobuiltin
  ret i64 %y
}"""
CACHED = """import sys
from ballotproof.model_check.native.machine.runtime import CompiledProgram
program = CompiledProgram("def run(x):\\n    return x + 1\\n", exported=("run",), quick=False)
print(program.function("run")(41), "llvmlite.binding" in sys.modules)"""


def compiled(kind="constant", called="twice", tier=Tier.BEST):
    return compile_assembly(ASSEMBLY.replace("KIND", kind).replace("CALLED", called), tier)


def results(engine):
    run = ctypes.CFUNCTYPE(ctypes.c_int64, ctypes.c_int64)(engine.get_function_address("run"))
    return [*map(run, range(3))]


@pytest.mark.parametrize("tier", Tier)
def test_calls_and_constants_are_relocated(tier):
    code = compiled(tier=tier)
    assert results(load_elf(code)) == results(load_with_llvm(code)) == [10, -14, 22]
    assert load_elf(code).get_function_address("twice") == 0


def test_llvm_loads_variables_and_calls_of_libraries():
    for code, expected in (
        (compiled("global"), [10, -14, 22]),
        (compiled(called="labs"), [5, 7, 11]),
    ):
        assert (load_elf(code), results(load_object(code))) == (None, expected)


def test_the_memory_is_freed_with_the_object():
    memory = weakref.ref(load_elf(compiled()).memory)
    gc.collect()
    assert memory() is None


def test_a_cached_program_runs_without_llvm(tmp_path, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path))
    printed = [subprocess.check_output([sys.executable, "-c", CACHED], text=True) for _ in range(2)]
    assert printed == ["42 True\n", "42 False\n"]
