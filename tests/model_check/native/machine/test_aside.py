"""The compiler in a copy of the process: the same code, nothing left behind, nothing lost."""

import os
import signal
import subprocess
import sys
import threading
import time
from unittest.mock import Mock

import pytest

from ballotproof.model_check.check import check
from ballotproof.model_check.engine import Engine
from ballotproof.model_check.frontend.discover import find
from ballotproof.model_check.native.machine import aside, linking, machine
from ballotproof.model_check.native.machine.aside import ASIDE, worth_a_copy
from ballotproof.model_check.native.machine.compiler import Order, object_of
from ballotproof.model_check.native.machine.objects import Tier
from ballotproof.spec.lang.errors import InternalError

pytestmark = [
    pytest.mark.skipif(not linking.processor(), reason="needs Linux on x86-64"),
    pytest.mark.filterwarnings("ignore:.*multi-threaded:DeprecationWarning"),  # those of xdist
]

ORDER = Order("def run(x):\n    return x + 1\n", ("run",), False, Tier.QUICK)


@pytest.fixture(autouse=True)
def copies(monkeypatch):
    """The processes that were made. Afterwards none is left, and no open file."""
    made, fork = [], os.fork
    monkeypatch.setattr(os, "fork", lambda: made.append(fork()) or made[-1])
    monkeypatch.setattr(aside, "worth_a_copy", lambda: True)
    monkeypatch.setattr(ASIDE, "_tried", False)
    files = set(os.listdir("/proc/self/fd"))
    yield made
    assert len(os.listdir("/proc/self/fd")) <= len(files)
    assert not any(os.path.exists(f"/proc/{pid}") for pid in made)


def awaited(ask):
    end_s = time.monotonic() + 120
    while not (found := ask()):
        assert time.monotonic() < end_s
        time.sleep(0.002)
    return found


def test_the_copy_makes_the_same_code_and_pays_no_heed_to_ctrl_c(copies, monkeypatch):
    with ASIDE.allowed():
        ASIDE.foresee(ORDER.source)
        monkeypatch.setattr(aside, "object_of", None)  # here, and not in the copy
        os.kill(copies[0], signal.SIGINT)
        old, new = (ASIDE.begin(ORDER._replace(tier=x)) for x in (Tier.FAIR, Tier.BEST))
        assert ASIDE.compiled(ORDER) == object_of(ORDER)
        assert awaited(lambda: ASIDE.finished(new)) == object_of(ORDER._replace(tier=Tier.BEST))
        assert ASIDE.finished(old) is None
    with ASIDE.allowed():
        assert not ASIDE.prepare()


def test_an_error_is_met_by_the_process_itself():
    with ASIDE.allowed(), pytest.raises(InternalError, match="generated run"):
        ASIDE.compiled(ORDER._replace(source="def run(x):\n    return y\n"))


def test_code_is_made_here_when_the_copy_dies(copies, monkeypatch):
    monkeypatch.setattr(aside, "_shelve", lambda *_: None)
    monkeypatch.setattr(machine, "OVERDUE_S", -1)
    with ASIDE.allowed():
        code = machine.Compiled(ORDER.source, cache=False, large=True)
        os.kill(copies[0], signal.SIGKILL)
        assert (code.function("run")(1), code.tier) == (2, Tier.FAIR)


def test_and_when_there_can_be_none(monkeypatch):
    monkeypatch.setattr(os, "fork", Mock(side_effect=BlockingIOError))
    with ASIDE.allowed():
        assert ASIDE.begin(ORDER) is None
        assert ASIDE.compiled(ORDER) == object_of(ORDER)


def test_ctrl_c_does_not_wait_for_the_compiler(monkeypatch):
    def endless(_):
        os.kill(os.getppid(), signal.SIGINT)
        time.sleep(1000)

    monkeypatch.setattr(aside, "object_of", endless)
    with pytest.raises(KeyboardInterrupt), ASIDE.allowed():
        ASIDE.compiled(ORDER)


def test_no_copy_with_one_processor_or_several_threads(monkeypatch):
    monkeypatch.setattr(aside, "LARGEST_BYTES", 1 << 60)
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: {0})
    assert not worth_a_copy()
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: {0, 1})
    said = []
    thread = threading.Thread(target=lambda: said.append(worth_a_copy()))
    thread.start()
    thread.join()
    assert said == [False]


def test_no_copy_where_a_broken_pipe_ends_the_process(monkeypatch):
    with monkeypatch.context() as patched:
        patched.setattr(aside, "LARGEST_BYTES", 1 << 60)
        patched.setattr(os, "sched_getaffinity", lambda _: {0, 1})
        patched.setattr(os, "listdir", lambda _: ["one thread"])
        assert worth_a_copy()
        patched.setattr(signal, "getsignal", lambda _: signal.SIG_DFL)
        assert not worth_a_copy()


KILLED = """
import os, time
from ballotproof.model_check.native.machine import aside
aside.worth_a_copy = lambda: True
aside._serve = lambda *_: time.sleep(1000)
with aside.ASIDE.allowed():
    print(aside.ASIDE.prepare(), flush=True)
    os.kill(os.getpid(), 9)
"""


def test_a_busy_copy_ends_with_a_process_that_is_killed():
    """It holds the pipe of the output, which is read to its end."""
    run = subprocess.run(
        [sys.executable, "-c", KILLED], capture_output=True, timeout=120, check=False
    )
    assert (run.returncode, run.stdout) == (-9, b"True\n")


def test_the_answer_does_not_depend_on_when_better_code_arrives(copies, monkeypatch):
    model = next(
        x.model
        for x in find("broken.*/3-resource-managers")
        if getattr(x.model.expect, "steps", 0) > 7
    )
    monkeypatch.setattr("ballotproof.model_check.check.LARGE", 0)
    finished, asked = ASIDE.finished, []

    def at_the_fifth_call(ticket):
        asked.append(ticket)
        return awaited(lambda: finished(ticket)) if len(asked) == 5 else None

    monkeypatch.setattr(ASIDE, "finished", at_the_fifth_call)
    monkeypatch.setattr(machine, "OVERDUE_S", 1)
    monkeypatch.setattr(machine, "PATIENCE_S", 1)
    mixed, quick = (check(model, engine=Engine.NATIVE, cache=False) for _ in range(2))
    assert (len(copies), len(asked)) == (1, 5)
    assert mixed.evidence.levels == quick.evidence.levels
    assert mixed.evidence.actions == quick.evidence.actions
    assert str(mixed.violations) == str(quick.violations)
