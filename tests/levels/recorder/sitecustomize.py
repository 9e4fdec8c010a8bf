"""Record the function entries and bytecode branches of the source, in each process that starts
with this folder in PYTHONPATH. `sys.monitoring` reports each only once, so this costs little time.

A process appends them to a file in the folder BRANCHES when it ends, or when `save` is called.
"""

import atexit
import os
import sys

TOOL = 4  # one that Python has not reserved
FOLDER = os.environ["BRANCHES"]
ROOT = __file__.rpartition("tests")[0]
SOURCE = tuple(ROOT + x for x in ("src", "spec", "impl", "proofs", "model_check", "docs", "bench"))

monitoring, events, taken, leave = sys.monitoring, sys.monitoring.events, [], os._exit


def note_branch(code, start, end):
    taken.append((code, start, end))
    return monitoring.DISABLE


def note_call(code, start):
    if not code.co_filename.startswith(SOURCE):
        return monitoring.DISABLE
    monitoring.set_local_events(TOOL, code, events.BRANCH_LEFT | events.BRANCH_RIGHT)
    return note_branch(code, start, start)


def save():
    text = "".join(
        f"{x.co_filename} {x.co_qualname} {x.co_firstlineno} {start} {end}\n"
        for x, start, end in taken.copy()
    )
    taken.clear()
    with open(f"{FOLDER}/{os.getpid()}", "a", encoding="utf-8") as file:
        file.write(text)


def save_and_leave(status):
    try:
        save()
    finally:
        leave(status)


monitoring.use_tool_id(TOOL, "branches")
monitoring.register_callback(TOOL, events.PY_START, note_call)
monitoring.register_callback(TOOL, events.BRANCH_LEFT, note_branch)
monitoring.register_callback(TOOL, events.BRANCH_RIGHT, note_branch)
monitoring.set_events(TOOL, events.PY_START)
atexit.register(save)
os.register_at_fork(after_in_child=taken.clear)
os._exit = save_and_leave  # forked workers end so
