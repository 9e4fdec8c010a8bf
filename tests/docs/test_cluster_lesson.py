"""The commands of the lesson on a cluster, in their order, on free ports of 127.0.0.1."""

from __future__ import annotations

import os
import re
import shlex
import signal
import socket
import subprocess
import sys
import time
from contextlib import ExitStack, suppress

import pytest

from .command import run_here
from .pages import DOCS, blocks


def free_ports(count):
    """The first of so many in a row, below those that the system hands out by itself."""
    for first in range(21_000 + os.getpid() % 500 * count, 30_000, count):
        with suppress(OSError), ExitStack() as bound:
            for port in range(first, first + count):
                bound.enter_context(socket.socket()).bind(("127.0.0.1", port))
            return first
    raise AssertionError("no free ports")


# Python 3.11.2's ssl leaves its new socket open if a killed server resets it before the handshake.
@pytest.mark.filterwarnings("ignore:unclosed <ssl.SSLSocket(?!.*raddr):ResourceWarning")
def test_the_lesson(tmp_path, request):
    lesson = blocks(DOCS / "tutorial" / "10_cluster.md")
    lines = (line for block in lesson for line in block.text.splitlines())

    def terminal(line):
        command = [sys.executable, "-m", *shlex.split(line)]
        process = subprocess.Popen(command, cwd=tmp_path, stdout=subprocess.PIPE, text=True)
        request.addfinalizer(lambda: (process.send_signal(signal.SIGINT), process.communicate()))
        return process

    def prints(pattern, code=0):
        """Where a reader waits a few seconds, the test asks again."""
        arguments, until = shlex.split(next(lines))[1:], time.monotonic() + 120
        while True:
            answer = run_here(arguments, tmp_path)
            if answer[0] == code and (found := re.search(pattern, answer[1])):
                return found
            assert time.monotonic() < until, (arguments, answer)
            time.sleep(0.3)

    def kill(server):
        assert next(lines) == "kill -9 LEADER"
        os.kill(int(pids[server]), signal.SIGKILL)

    pids = {}
    for said in terminal(f"{next(lines)} --port {free_ports(6)}").stdout:
        pids.update(re.findall(r"^s(\d) .* pid (\d+)", said))
        if "The cluster is ready" in said:
            break
    assert len(pids) == 3
    leader = r"s(\d) .* leader +(\d+)"
    first, term = prints(leader).groups()
    prints("^$")
    prints("^red$")
    kill(first)
    status = prints(leader)
    assert "unreachable" in status.string
    assert int(status[2]) > int(term)
    prints("^red$")
    prints("^$")
    kill(status[1])
    prints("^Error", code=1)
    prints("^(red|blue)$")
    terminal(next(lines).replace("nodeN", f"node{first}"))
    prints("^blue$")
    assert not list(lines)
