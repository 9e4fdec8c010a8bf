"""The pytest plugin that records the guards that each case enters, or runs chosen cases."""

import json
import os
import sys
from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

import pytest

from ..affected import ROOT
from ..levels.plugin import HAS_PASSED, processor_time_s
from .source import list_all_guards

RECORD = ROOT / "build" / "guards" / "cases.jsonl"


class Case(NamedTuple):
    nodeid: str
    seconds: float
    guards: list[str]


def read_cases():
    lines = RECORD.read_text("utf-8").splitlines() if RECORD.exists() else []
    return [Case(*json.loads(x)) for x in lines]


def take_lines():
    """Return the lines that any process has executed since the last call."""
    sys.modules["sitecustomize"].save()
    lines = set()
    for file in Path(os.environ["EXECUTED_LINES"]).iterdir():
        lines.update(file.read_text("utf-8").splitlines())
        file.unlink()
    sys.monitoring.restart_events()
    return lines


def pytest_addoption(parser):
    parser.addoption("--cases", type=Path, help="run the cases in this JSON list, in its order")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    if config.option.cases:
        by_id = {x.nodeid: x for x in items}
        items[:] = [by_id[x] for x in json.loads(config.option.cases.read_bytes()) if x in by_id]


@pytest.hookimpl(tryfirst=True)
def pytest_runtestloop(session):
    if "EXECUTED_LINES" not in os.environ:
        return None
    guards_at = defaultdict(list)
    for guard in list_all_guards():
        for line in guard.lines:
            guards_at[line].append(guard.name)
    done = {x.nodeid for x in read_cases()}
    items = [x for x in session.items if x.nodeid not in done]
    take_lines()
    for item, following in zip(items, [*items[1:], None], strict=False):
        start_s = processor_time_s()
        item.config.hook.pytest_runtest_protocol(item=item, nextitem=following)
        seconds = round(processor_time_s() - start_s, 3)
        guards = sorted({x for line in take_lines() for x in guards_at.get(line, ())})
        if item.stash.get(HAS_PASSED, False):
            with RECORD.open("a", encoding="utf-8") as file:
                file.write(f"{json.dumps(Case(item.nodeid, seconds, guards))}\n")
    return True
