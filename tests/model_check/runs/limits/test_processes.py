"""The limits hold on macOS.

Method: on Linux, the command is told that it runs on macOS, and only psutil can read ``/proc``.
"""

import subprocess
import sys

import psutil
import pytest

from benchmarks.checking.limits import NODE

pytestmark = pytest.mark.skipif(sys.platform == "win32", reason="no fork")

AS_ON_MACOS = """
# Libraries choose their code by the platform's name, so they are loaded before it changes.
import asyncio, concurrent.futures.process, ctypes.util, sys, sysconfig, urllib.request, uuid
import click, llvmlite.binding, psutil, z3
sysconfig.get_paths()
sys.platform, psutil.PROCFS_PATH = "darwin", "//proc"

def hide_linux_files(event, arguments):
    if event in ("open", "os.listdir") and str(arguments[0]).startswith(("/proc/", "/sys/")):
        raise FileNotFoundError(arguments[0])

sys.addaudithook(hide_linux_files)
"""
COMMAND = "from ballotproof.model_check.cli import main; main()"
JOB_THAT_LOOPS_IN_C = """
from ballotproof.model_check.runs.limits.jobs import Job, run_supervised_jobs
def work(limit):
    print("ready", flush=True)
    sum(range(10**14))
list(run_supervised_jobs([Job(work, lambda: None, "")], 1, int))
"""


def start(program, line, folder):
    command = [sys.executable, "-c", AS_ON_MACOS + program, *line.split()]
    return subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True)


def test_the_memory_of_a_job_counts(tmp_path):
    hungry = "data = b'x' * 500_000_000; __import__('time').sleep(60); raise ValueError"
    (tmp_path / "hungry.py").write_text(NODE.replace("BODY", hungry), "utf-8")
    with start(COMMAND, "ci hungry.py --memory 300MiB --jobs 1 --no-cache", tmp_path) as process:
        said = process.stdout.read()
    assert (process.returncode, "memory limit of 300 MiB" in said) == (20, True), said


@pytest.mark.parametrize("program", [COMMAND, JOB_THAT_LOOPS_IN_C], ids=["command", "job"])
def test_a_loop_in_c_ends_with_its_killed_supervisor(program, tmp_path):
    (tmp_path / "busy.py").write_text("print('ready', flush=True)\nsum(range(10**14))", "utf-8")
    with start(program, "check busy.py --time 1h", tmp_path) as process:
        assert process.stdout.readline() == "ready\n"
        (worker,) = psutil.Process(process.pid).children(recursive=True)
        process.kill()
        try:
            process.communicate(timeout=60)  # until no process has the pipe open
        except subprocess.TimeoutExpired:
            worker.kill()
            pytest.fail("the loop has outlived its supervisor")
