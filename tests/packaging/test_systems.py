"""Every module imports, and the commands work, without the features that only Linux or Unix has.

Each test runs a process from which those features are removed (docs.python.org: "Availability").
This finds imports and calls that would fail at once; it does not replace a run on the real system.
Only servers need Unix, and their own tests check that they say so.
"""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

PROGRAM = """
import asyncio, importlib, mmap, multiprocessing, os, pkgutil, signal, sys, sysconfig, tempfile

# Libraries choose their code by the platform's name, so they are loaded before it changes.
import concurrent.futures.process, ctypes.util, urllib.request, uuid
import click, llvmlite.binding, psutil, z3
psutil.PROCFS_PATH = "//proc"  # only psutil still finds it
sysconfig.get_paths()
sys.platform = sys.argv[1]

def remove(module, names):
    for name in names.split():
        if hasattr(module, name):
            delattr(module, name)

def hide_linux_files(event, arguments):
    if event in ("open", "os.listdir") and str(arguments[0]).startswith(("/proc/", "/sys/")):
        raise FileNotFoundError(arguments[0])

sys.addaudithook(hide_linux_files)
remove(os, "fdatasync memfd_create posix_fadvise posix_fallocate sched_getaffinity")
remove(os, "sched_setaffinity")
remove(mmap, "MADV_HUGEPAGE MAP_POPULATE")
if sys.platform == "win32":
    for name in ("fcntl", "grp", "pty", "pwd", "resource", "syslog", "termios", "tty"):
        sys.modules[name] = None
    remove(os, "fork geteuid getuid killpg nice pread pwrite sysconf uname")
    remove(mmap, "MADV_DONTNEED MAP_ANONYMOUS MAP_PRIVATE PROT_EXEC PROT_READ")
    remove(signal, "SIGALRM SIGCHLD SIGHUP SIGKILL SIGPIPE alarm pthread_sigmask setitimer")
    multiprocessing.get_all_start_methods = lambda: ["spawn"]

import ballotproof

for found in pkgutil.walk_packages(ballotproof.__path__, "ballotproof."):
    if not found.name.endswith("__main__"):
        importlib.import_module(found.name)

from ballotproof.model_check.cli import main

model = "commit.two_phase/3-resource-managers"
for line in (
    f"check {model} --engine native --threads 2 --memory 1GiB --checkpoint saved --max-states 20",
    "resume saved",
    f"check {sys.argv[2]} --engine native --threads 2",
    "mutate commit.two_phase --limit 1 --no-cache",
):
    try:
        main(line.split())
    except SystemExit as end:
        print("ends with", end.code)
"""


@pytest.mark.skipif(sys.platform != "linux", reason="here the other tests run on the real system")
@pytest.mark.parametrize("platform", ["win32", pytest.param("darwin", marks=pytest.mark.slow)])
def test_without_the_features_of_linux(platform: str, tmp_path: Path) -> None:
    for file in (Path(__file__).parents[1] / "data/version_2/specifications").glob("Tank.*"):
        (tmp_path / file.name).write_bytes(file.read_bytes())
    command = [sys.executable, "-c", PROGRAM, platform, "Tank.tla"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    codes = [line.split()[-1] for line in done.stdout.splitlines() if line.startswith("ends with")]
    assert codes == ["20", "0", "0", "0"], done.stdout + done.stderr
    assert "in every run on 3 resource managers" in " ".join(done.stdout.split())
    assert "s of processor time" in done.stdout
