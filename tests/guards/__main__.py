"""Mutation testing of the trusted base: disable one `if`, and see whether a test fails.

    python -m tests.guards record [ARGUMENTS OF PYTEST]   note which tests enter which guards
    python -m tests.guards unentered                      list the guards that none of them enters
    python -m tests.guards draw SEED COUNT                try random guards
    python -m tests.guards try FILE:LINE ...              try these guards

`record` needs Python 3.12 or later, and resumes. Delete `build/guards` after a change of the
source. A mutant gets only some seconds of the tests that enter its guard, so others may catch a
survivor. Read each survivor: a shortcut that only saves time needs no test.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

import pytest

from ..affected import ROOT
from ..levels.durations import function_of
from .plugin import RECORD, read_cases
from .source import draw_guards, list_all_guards

ROUNDS_S = (1, 8)
"""The recorded seconds of the cases in each run of pytest. Most mutants fail in the first."""
FILE_S = 0.2
"""About the time to collect a file."""
HANGS_AFTER_S = 90


def run_pytest(arguments, folder, variables, **options):
    """The cache is new, since its keys do not know about the mutant."""
    variables |= {
        "PYTHONPATH": str(Path(__file__).with_name("startup")),
        "BALLOTPROOF_CACHE": f"{folder}/cache",
    }
    plugins = ["-p", "tests.levels.plugin", "-p", "tests.guards.plugin"]
    command = [sys.executable, "-m", "pytest", "--quiet", *plugins, *arguments]
    return subprocess.run(command, cwd=ROOT, env=os.environ | variables, check=False, **options)


def record(arguments):
    if sys.version_info < (3, 12):
        raise SystemExit("this needs Python 3.12; run `make clean venv PYTHON=python3.12`")
    RECORD.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        os.mkdir(lines := f"{folder}/lines")
        return run_pytest(arguments, folder, {"EXECUTED_LINES": lines}).returncode


def choose_rounds(guard, cases):
    """Yield the ids of the quickest cases, and then of those that go deepest into the guard's file.
    In both, the first case of a test tells more than another's tenth."""
    file = guard.name.partition(":")[0]
    waiting = [x for x in cases if guard.name in x.guards]

    def count_neighbours(case):
        return sum(x.startswith(f"{file}:") for x in case.guards)

    keys = (lambda x: x.seconds + 0.02), (lambda x: (x.seconds + 1) / count_neighbours(x) ** 2)
    for key, limit_s in zip(keys, ROUNDS_S, strict=True):
        ranks, seen = {}, Counter()
        for case in sorted(waiting, key=key):
            seen[function_of(case.nodeid)] += 1
            ranks[case.nodeid] = key(case) * seen[function_of(case.nodeid)] ** 0.5
        waiting.sort(key=lambda x, ranks=ranks: -ranks[x.nodeid])
        chosen, files, spent_s = [], set(), 0
        while waiting and spent_s + FILE_S * len(files) < limit_s:
            chosen.append((case := waiting.pop()).nodeid)
            files.add(case.nodeid.partition("::")[0])
            spent_s += case.seconds
        if chosen:
            yield chosen


def try_mutant(guard, cases):
    """Return whether a test fails without the guard, and a line that says which."""
    count = 0
    for chosen in choose_rounds(guard, cases):
        count += len(chosen)
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "cases").write_text(json.dumps(chosen), "utf-8")
            files = dict.fromkeys(x.partition("::")[0] for x in chosen)
            arguments = ["-x", "-rfE", "--tb=no", "-m", "", f"--cases={folder}/cases", *files]
            variables = {"DISABLED_GUARD": f"/{guard.name}", "COLUMNS": "250"}
            options = {"capture_output": True, "text": True, "timeout": HANGS_AFTER_S}
            try:
                done = run_pytest(arguments, folder, variables, **options)
            except subprocess.TimeoutExpired:
                return False, "undecided: its tests do not end"
        if failure := re.search(r"(?m)^(?:FAILED|ERROR) (.*)", done.stdout):
            return True, f"caught by {failure[1]}"
        if done.returncode != pytest.ExitCode.OK:
            return False, f"undecided: pytest exits with {done.returncode}"
    return False, f"survives {count} cases" if count else "survives: no recorded test enters it"


def try_mutants(guards, cases):
    caught = 0
    for guard in guards:
        is_caught, text = try_mutant(guard, cases)
        print(f"{guard.name}: if {guard.condition}\n  {text}", flush=True)
        caught += is_caught
    print(f"{caught} of {len(guards)} mutants are caught")


def main(arguments):
    match arguments:
        case ["record", *rest]:
            return record(rest)
        case ["unentered" | "draw" | "try", *_] if not RECORD.exists():
            return "nothing is recorded; run `python -m tests.guards record` first"
        case ["unentered"]:
            entered = {x for case in read_cases() for x in case.guards}
            for guard in list_all_guards():
                if guard.name not in entered:
                    print(f"{guard.name}: if {guard.condition}")
        case ["draw", seed, count]:
            try_mutants(draw_guards(int(seed))[: int(count)], read_cases())
        case ["try", *names]:
            guards = {x.name: x for x in list_all_guards()}
            if unknown := set(names) - guards.keys():
                return f"{min(unknown)} is no guard; name a trusted file, and the line of an `if`"
            try_mutants([guards[x] for x in names], read_cases())
        case _:
            return __doc__
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
