"""Choose the tests of `make test` by the branches that they cover in a second: `make quick-tests`.

It runs the whole sample once, and keeps the short cases. Greedy set cover adds others until the
budget is spent. The rest go into `deferred.txt`, so a new test is not there.

Each measurement goes to `build/quick-tests` at once. A second run measures only the cases that are
missing there, and chooses again. Delete that folder after a change of the source.
"""

import heapq
import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import NamedTuple

import pytest

from ..affected import ROOT
from .durations import write_table
from .plugin import DEFERRED, HAS_PASSED, processor_time_s

BUDGET_S = 430
"""Processor time, as measured while branches are recorded."""
SHORT_S = 0.02
"""A case may check a value that no other checks, on the same branches. This much is worth that."""
CRITICAL_S = 0.5
"""A longer critical case competes with the others. CI always runs those that lose."""
WAITING_COST = 0.4
"""A case that waits holds up a worker. Below 1, so that a busy machine changes little."""

MEASUREMENTS = ROOT / "build" / "quick-tests"
CASES = MEASUREMENTS / "cases.jsonl"
BRANCHES = MEASUREMENTS / "branches.txt"
"""A case names a branch by the number of its line in this file."""
COLLECTION = "collection"
"""Stands for a case, and has the branches that imports take."""


class Measured(NamedTuple):
    nodeid: str
    seconds: float
    branches: frozenset[int]
    is_critical: bool
    has_passed: bool = True


def choose_quick(cases, budget_s=BUDGET_S):
    """Return the ids of the cases to keep."""
    kept = [x for x in cases if x.seconds <= (CRITICAL_S if x.is_critical else SHORT_S)]
    covered, spent_s = branches_of(kept), sum(x.seconds for x in kept)

    def rank(case):
        return -len(case.branches - covered) / max(case.seconds, SHORT_S)

    queue = sorted((rank(x), i) for i, x in enumerate(cases))
    while queue:
        old, i = heapq.heappop(queue)
        if not (now := rank(cases[i])) or spent_s + cases[i].seconds > budget_s:
            continue
        if now > old:  # others have covered some of its branches since
            heapq.heappush(queue, (now, i))
        else:
            kept.append(cases[i])
            covered |= cases[i].branches
            spent_s += cases[i].seconds
    return {x.nodeid for x in kept}


def branches_of(cases):
    return set().union(*(x.branches for x in cases))


def read_lines(file):
    return file.read_text("utf-8").splitlines() if file.exists() else []


def read_cases():
    rows = map(json.loads, read_lines(CASES))
    return [Measured(**x | {"branches": frozenset(x["branches"])}) for x in rows]


def take_branches(numbers):
    """Return the numbers of the branches that any process has taken since the last call."""
    sys.modules["sitecustomize"].save()
    taken = set()
    for file in Path(os.environ["BRANCHES"]).iterdir():
        taken.update(read_lines(file))
        file.unlink()
    with BRANCHES.open("a", encoding="utf-8") as file:
        for branch in taken - numbers.keys():
            numbers[branch] = len(numbers)
            file.write(f"{branch}\n")
    return [numbers[x] for x in taken]


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop(session):
    from ..conftest import is_critical  # noqa: PLC0415  # pytest has to load it first

    numbers = {x: i for i, x in enumerate(read_lines(BRANCHES))}
    done = {x.nodeid for x in read_cases()}
    items = [x for x in session.items if x.nodeid not in done]

    def record(nodeid, seconds, is_critical, has_passed):
        case = Measured(nodeid, seconds, take_branches(numbers), is_critical, has_passed)
        with CASES.open("a", encoding="utf-8") as file:
            file.write(f"{json.dumps(case._asdict())}\n")

    record(COLLECTION, 0, True, True)
    for item, following in zip(items, [*items[1:], None], strict=False):
        sys.monitoring.restart_events()
        start_s, started = processor_time_s(), time.monotonic()
        item.config.hook.pytest_runtest_protocol(item=item, nextitem=following)
        seconds = max(processor_time_s() - start_s, WAITING_COST * (time.monotonic() - started))
        record(item.nodeid, seconds, is_critical(item), item.stash.get(HAS_PASSED, False))
    return True


def write_deferred(cases):
    """A case that failed or was skipped stays in `make test`, since its cost is not known."""
    passed = [x for x in cases if x.has_passed]
    kept = choose_quick(passed)
    write_table(DEFERRED, {x.nodeid for x in passed} - kept)
    now, every = branches_of(x for x in passed if x.nodeid in kept), branches_of(passed)
    print(f"{len(kept):,} cases cover {len(now):,} of the sample's {len(every):,} branches")


def main():
    if sys.version_info < (3, 14):
        raise SystemExit("this needs Python 3.14; run `make clean`, and add PYTHON=python3.14")
    variables = {
        "PYTHONPATH": str(ROOT / "tests" / "levels" / "recorder"),
        "BRANCHES": str(MEASUREMENTS / "processes"),
        "BALLOTPROOF_CACHE": str(MEASUREMENTS / "cache"),  # cold, as in a new clone
    }
    os.makedirs(variables["BRANCHES"], exist_ok=True)
    plugins = ["-p", "tests.levels.plugin", "-p", "tests.levels.cover"]
    command = [sys.executable, "-m", "pytest", "--quiet", "--sample", *plugins, *sys.argv[1:]]
    code = subprocess.run(command, env=os.environ | variables, check=False).returncode
    if code in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED):
        write_deferred(read_cases())
    return code


if __name__ == "__main__":
    sys.exit(main())
