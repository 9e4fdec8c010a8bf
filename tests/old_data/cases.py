"""The cases of generated data, named ``KIND_SHAPE_STOP_SEED`` as in ``objects_items-65_kill_0``.

``python -m tests.old_data.cases RELEASE FOLDER CASE...`` writes some with the release that is on
``PYTHONPATH``.
"""

import logging
import os
import signal
import sys
import traceback
from pathlib import Path
from random import Random

import ballotproof

from . import logs, nodes, objects, servers
from .common import is_expected

KINDS = {"objects": objects, "logs": logs, "servers": servers, "nodes": nodes}
STOPS = ("kill", "close")


def list_cases(seed):
    """Return every shape of every kind, with both ways to stop."""
    shapes = [f"{kind}_{shape}" for kind, module in KINDS.items() for shape in module.SHAPES]
    return [f"{shape}_{stop}_{seed}" for shape in shapes for stop in STOPS]


def write_case(folder):
    """Write a case in a child process, which may kill itself."""
    kind, shape, stop, _ = folder.name.split("_")
    folder.mkdir(parents=True)
    if not (child := os.fork()):
        try:
            KINDS[kind].write(folder, shape, Random(folder.name), stop == "kill")
        except BaseException:
            traceback.print_exc()
            os._exit(1)
        os._exit(0)
    code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    is_killed = stop == "kill" and kind in ("objects", "logs")  # the others kill their server
    assert code == (-signal.SIGKILL if is_killed else 0), f"{folder.name} was not written"


def opens_whole(folder):
    """Open a case with this process's release, and compare all its contents. That changes it."""
    return is_expected(folder, KINDS[folder.name.partition("_")[0]].read(folder))


if __name__ == "__main__":
    release, target, *names = sys.argv[1:]
    assert ballotproof.__version__ == release, ballotproof.__file__
    logging.getLogger("ballotproof").setLevel(logging.ERROR)
    for name in names:
        write_case(Path(target, name))
