"""Loaded object code stays mapped for as long as a thread may run it."""

import subprocess
import sys

from ballotproof.model_check.native.machine import object_code

ENDING = """import ctypes, sys, threading, time
from ballotproof.model_check.native.machine import object_code
class Slow:
    def __del__(self, sleep=time.sleep):
        del self.engine
        sleep(0.1)
kept = Slow()
kept.engine = object_code.load_object(sys.stdin.buffer.read())
run = ctypes.CFUNCTYPE(None)(kept.engine.get_function_address("run"))
threading.Thread(target=run, daemon=True).start()"""


def test_python_may_end_while_a_thread_runs_the_code():
    endless = "define void @run() nounwind {\nbr label %again\nagain: br label %again\n}"
    code = object_code.compile_assembly(endless, object_code.Tier.QUICK)
    subprocess.run([sys.executable, "-c", ENDING], input=code, check=True)


def test_an_extension_of_a_missing_feature_is_dropped(monkeypatch):
    llvm = object_code.import_llvm()
    features = type(llvm.get_host_cpu_features())
    for has_sve, expected in ((False, "+neon,-sve,-sve2"), (True, "+neon,+sve,+sve2")):
        listed = features(neon=True, sve=has_sve, sve2=True)
        monkeypatch.setattr(llvm, "get_host_cpu_features", lambda listed=listed: listed)
        assert object_code.list_host_features() == expected
