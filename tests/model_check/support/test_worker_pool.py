"""Copies of a process work beside it, and end with it."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import textwrap
import time

import pytest

from ballotproof.model_check.support.worker_pool import can_fork, create_forked_process_pool

pytestmark = pytest.mark.skipif(not can_fork(), reason="the system makes no copies of a process")

ASKS = """
import os, time
from ballotproof.model_check.support.worker_pool import _await_result, create_forked_process_pool
with create_forked_process_pool(2) as pool:
    for done in [pool.submit(os.getpid), pool.submit(os.getpid)]:
        print(done.result(), flush=True)
    _await_result(pool.submit(time.sleep, 1000))
"""


INTERRUPTED = f"""
import signal
signal.signal(signal.SIGINT, signal.default_int_handler)  # also where it was ignored
try:
{textwrap.indent(ASKS, "    ")}
except KeyboardInterrupt:
    print("interrupted")
"""


def test_they_start_from_what_there_is() -> None:
    with create_forked_process_pool(2) as pool:
        assert list(pool.map(len, ["a", "", "abc"])) == [1, 0, 3]


def test_they_end_with_a_process_that_is_killed() -> None:
    """Once they went on, or waited for ever."""
    asking = subprocess.Popen([sys.executable, "-c", ASKS], stdout=subprocess.PIPE, text=True)
    assert asking.stdout is not None
    working = {int(asking.stdout.readline()) for _ in range(2)}
    assert asking.pid not in working
    assert any(map(alive, working))
    asking.kill()
    assert asking.wait() == -signal.SIGKILL
    last = time.monotonic() + 100
    while any(map(alive, working)) and time.monotonic() < last:
        time.sleep(0.1)
    asking.stdout.close()
    assert not any(map(alive, working))


def test_ctrl_c_ends_them_without_a_word() -> None:
    """It reaches all processes of a terminal. Once each copy printed where it was."""
    asking = subprocess.Popen(
        [sys.executable, "-c", INTERRUPTED],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    )
    assert asking.stdout is not None
    working = {int(asking.stdout.readline()) for _ in range(2)}
    os.killpg(asking.pid, signal.SIGINT)
    said, _ = asking.communicate(timeout=100)
    assert said == "interrupted\n"
    assert not any(map(alive, working))


@pytest.mark.parametrize(
    "call",
    [
        "list(run_in_parallel([sleep, sleep], 2))",
        "list(run_in_parallel([sleep, sleep], 2, in_order=False))",
        "list(run_until_deadline([sleep], 2, Deadline(1000)))",
        "run_beside(sleep, int)",
    ],
)
def test_ctrl_c_that_does_not_wake_the_wait_is_noticed(call):
    """`interrupt_main` only sets Python's flag, like a signal that arrives just before a wait."""
    program = f"""
import _thread, signal, threading, time
from ballotproof.model_check.support.time_limit import Deadline
from ballotproof.model_check.support.worker_pool import *
signal.signal(signal.SIGINT, signal.default_int_handler)
sleep = lambda: time.sleep(1000)
try:
    threading.Timer(0.1, _thread.interrupt_main).start()
    {call}
except KeyboardInterrupt:
    print("interrupted")
"""
    command = [sys.executable, "-W", "ignore", "-c", program]
    assert subprocess.check_output(command, text=True, timeout=100) == "interrupted\n"


def alive(process: int) -> bool:
    """Whether a process still works; one that has ended may be waited for by nobody."""
    try:
        os.kill(process, 0)
        with open(f"/proc/{process}/stat", encoding="ascii") as file:
            return file.read().rpartition(")")[2].split()[0] != "Z"
    except ProcessLookupError:
        return False
    except FileNotFoundError:  # a system without /proc, or ended since
        return sys.platform != "linux"


def test_ctrl_c_while_a_copy_is_being_made() -> None:
    program = """
import os, signal
from ballotproof.model_check.support.worker_pool import create_forked_process_pool
signal.signal(signal.SIGINT, signal.default_int_handler)
os.register_at_fork(after_in_child=lambda: signal.raise_signal(signal.SIGINT))
with create_forked_process_pool(2) as pool:
    print(pool.submit(len, "abc").result())
"""
    run = subprocess.run([sys.executable, "-c", program], capture_output=True, check=True)
    assert (run.stdout, run.stderr) == (b"3\n", b"")
