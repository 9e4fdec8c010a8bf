"""A call on another thread gives its result or its error, and can be left behind."""

import subprocess
import sys
import threading

import pytest

from ballotproof.model_check.support.background import BackgroundCall


def test_the_caller_gets_the_result_or_the_error():
    assert BackgroundCall(lambda: 42).wait() == 42
    with pytest.raises(ZeroDivisionError):
        BackgroundCall(lambda: 1 // 0).wait()


def test_a_poll_ends_the_wait_and_not_the_call():
    def poll():
        raise TimeoutError

    may_finish = threading.Event()
    call = BackgroundCall(may_finish.wait)
    with pytest.raises(TimeoutError):
        call.wait(poll)
    assert not call.is_done
    may_finish.set()
    assert call.wait() is True


def test_without_a_thread_the_caller_does_the_work(monkeypatch):
    def refuse(_):
        raise RuntimeError("can't start new thread")

    monkeypatch.setattr(threading.Thread, "start", refuse)
    assert BackgroundCall(threading.get_ident).wait() == threading.get_ident()


def test_a_command_exits_with_its_output_while_a_call_runs_for_ever():
    program = """
import atexit, threading
from ballotproof.model_check.cli import main
from ballotproof.model_check.support.background import BackgroundCall
atexit.register(print, "cleaned up")
BackgroundCall(threading.Event().wait)
main(prog_name="ballotproof")
"""
    command = [sys.executable, "-c", program, "--version"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=300, check=True)
    assert "version" in done.stdout
    assert done.stdout.endswith("cleaned up\n")
