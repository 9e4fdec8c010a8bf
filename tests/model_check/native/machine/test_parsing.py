"""Threads may compile generated code at the same time."""

import gc
import time
from concurrent.futures import ThreadPoolExecutor

from ballotproof.model_check.native.machine.runtime import InterpretedProgram


def test_a_thread_switch_during_a_parse_is_harmless():
    def run(n):
        source = f"def run(x):\n    return {n}{' + x' * 100}\n"
        return InterpretedProgram(source).function("run")(1)

    def switch(*_):
        time.sleep(0)

    thresholds = gc.get_threshold()
    gc.callbacks.append(switch)
    gc.set_threshold(20, 10**6)
    try:
        with ThreadPoolExecutor(3) as pool:
            results = list(pool.map(run, range(60)))
    finally:
        gc.callbacks.remove(switch)
        gc.set_threshold(*thresholds)
    assert results == list(range(100, 160))
