"""Runs at the start of each process that has this folder in PYTHONPATH, so also in those of a test.

- With DISABLED_GUARD=FILE:LINE, the condition of that `if` is evaluated and then taken as false.
  No file changes, so a test that only quotes the line does not seem to catch the mutant.
- With EXECUTED_LINES=FOLDER, the lines of the source that run are written to a file there.
  `sys.monitoring` reports each only once, so this costs little time.
"""

import ast
import atexit
import functools
import os
import sys
from importlib.machinery import SourceFileLoader

TOOL = 4  # one that Python has not reserved
ROOT = os.path.realpath(f"{os.path.dirname(__file__)}/../../..")
executed = []


@functools.cache
def name_source(file):
    """Return the path from the root, if the file belongs to the checker or to the language."""
    name = os.path.realpath(file).removeprefix(f"{ROOT}/")
    return name if name.startswith(("model_check/", "spec/lang/")) else None


def disable_guard(file, line):
    get_code = SourceFileLoader.get_code

    def get_mutated_code(loader, name):
        if not os.path.realpath(loader.path).endswith(file):
            return get_code(loader, name)
        tree = ast.parse(loader.get_data(loader.path))
        (guard,) = (x for x in ast.walk(tree) if isinstance(x, ast.If) and x.lineno == line)
        guard.test = ast.BoolOp(ast.And(), [guard.test, ast.Constant(False)])
        return compile(ast.fix_missing_locations(tree), loader.path, "exec", dont_inherit=True)

    SourceFileLoader.get_code = get_mutated_code


def record_lines():
    monitoring, leave = sys.monitoring, os._exit

    def note_call(code, _):
        if name_source(code.co_filename):
            monitoring.set_local_events(TOOL, code, monitoring.events.LINE)
        return monitoring.DISABLE

    def note_line(code, line):
        executed.append((code.co_filename, line))
        return monitoring.DISABLE

    def save_and_leave(status):
        try:
            save()
        finally:
            leave(status)

    monitoring.use_tool_id(TOOL, "guards")
    monitoring.register_callback(TOOL, monitoring.events.PY_START, note_call)
    monitoring.register_callback(TOOL, monitoring.events.LINE, note_line)
    monitoring.set_events(TOOL, monitoring.events.PY_START)
    atexit.register(save)
    os.register_at_fork(after_in_child=executed.clear)
    os._exit = save_and_leave  # forked workers end so


def save():
    text = "".join(f"{name_source(x)}:{line}\n" for x, line in executed.copy())
    executed.clear()
    with open(f"{FOLDER}/{os.getpid()}", "a", encoding="utf-8") as file:
        file.write(text)


if GUARD := os.environ.get("DISABLED_GUARD"):
    disable_guard(GUARD.rpartition(":")[0], int(GUARD.rpartition(":")[2]))
if FOLDER := os.environ.get("EXECUTED_LINES"):
    record_lines()
