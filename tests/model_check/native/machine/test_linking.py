"""Objects that we load compute what they do when LLVM loads them."""

import subprocess
import sys
from ctypes import CFUNCTYPE, c_int64

import pytest

from ballotproof.model_check.native.machine import emit, linking, objects

SOURCE = """SQUARES = (0, 1, 4, 9)
def inner(x):
    return SQUARES[x & 3] + (inner(x - 1) if x else 0)
def run(x):
    return inner(x) + SQUARES[2]
"""


def results(engine):
    assert not engine.get_function_address("nothing")
    return [*map(CFUNCTYPE(c_int64, c_int64)(engine.get_function_address("run")), range(6))]


@pytest.mark.parametrize("quick", [False, True])
def test_calls_and_constants(quick, monkeypatch):
    ours, code = objects.machine_code(emit.to_llvm(SOURCE, ("run", "inner")), quick=quick)
    assert isinstance(ours, linking.Linked) or not linking.processor()
    monkeypatch.setattr(objects, "linked", lambda _: None)
    assert results(ours) == results(objects.loaded(code)) == [4, 5, 9, 18, 18, 19]


@pytest.mark.parametrize(("before", "body"), [
    ("@g = global i64 1", "store i64 %x, ptr @g\n%r = load i64, ptr @g"),
    ("declare i32 @toupper(i32)", "call i32 @toupper(i32 0)\n%r = add i64 %x, 0"),
])  # fmt: skip
def test_variables_and_other_libraries_are_left_to_llvm(before, body):
    text = f"{before}\ndefine i64 @run(i64 %x) nounwind {{\n{body}\nret i64 %r\n}}"
    engine, code = objects.machine_code(text, quick=True)
    assert (linking.linked(code), results(engine)) == (None, [*range(6)])


def test_the_processor_is_known_without_linux(monkeypatch):
    monkeypatch.setattr(objects, "processor", str)
    assert objects.binding().get_host_cpu_name() in objects.identity()[-1]


ENDING = """import ctypes, sys, threading, time
from ballotproof.model_check.native.machine import objects
class Slow:
    def __del__(self, sleep=time.sleep):
        del self.engine
        sleep(0.1)
kept = Slow()
kept.engine = objects.loaded(sys.stdin.buffer.read())
run = ctypes.CFUNCTYPE(None)(kept.engine.get_function_address("run"))
threading.Thread(target=run, daemon=True).start()"""


def test_python_may_end_while_a_thread_runs_the_code():
    endless = "define void @run() nounwind {\nbr label %again\nagain: br label %again\n}"
    code = objects.machine_code(endless, quick=True)[1]
    subprocess.run([sys.executable, "-c", ENDING], input=code, check=True)
