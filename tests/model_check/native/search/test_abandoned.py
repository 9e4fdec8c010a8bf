"""A search that is overdue ends at any call of native code, with a report and no verdict.

Method: the limit passes at the n-th call, with thresholds so low that a small search sorts,
rehashes, widens and packs its states.
"""

import itertools
import time
from contextlib import contextmanager
from dataclasses import replace
from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import Holds, Unknown
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.explore.search import StopReason
from ballotproof.model_check.native.search import level_preparation, store
from ballotproof.model_check.native.search.level_loop import LevelSearch
from ballotproof.model_check.support.resources import Resources

from ..tla.test_native import put
from ..tla.test_packing import packing_at_once
from .test_breadth_first_search import counting
from .test_widening_transfer import rewritten  # noqa: F401  # a fixture

GRID = """EXTENDS Naturals
VARIABLES x, y
Init == x = 0 /\\ y = 0
Next == (x' = (x + 1) % 20 /\\ y' = y) \\/ (y' = (y + 1) % 20 /\\ x' = x)
Small == x + y < 40
"""


@contextmanager
def overdue_at(call, why):
    calls, poll = itertools.count(), LevelSearch._abandon_if_overdue

    def late(search):
        if next(calls) == call:
            if why is StopReason.TIME:
                search.limits = replace(search.limits, seconds=-1)
            else:
                search._interrupted_at_s = time.monotonic() - 1
        poll(search)

    with patch.object(LevelSearch, "_abandon_if_overdue", late):
        yield calls


def require_reports(model, threads, stops):
    def search():
        return check(model, engine=Engine.NATIVE, resources=Resources(threads=threads))

    with overdue_at(-1, None) as calls:
        whole = search()
    assert isinstance(whole, Holds)
    total = next(calls)
    reasons = itertools.cycle([StopReason.TIME, StopReason.INTERRUPTED])
    for call, why in zip(range(0, total, max(1, total // stops)), reasons, strict=False):
        with overdue_at(call, why):
            verdict = search()
        assert isinstance(verdict, Unknown), call
        assert verdict.why is why
        assert verdict.evidence.states <= whole.evidence.states


@pytest.mark.critical
@pytest.mark.parametrize("threads", [1, 2])
@pytest.mark.usefixtures("rewritten")
def test_a_model_in_python(threads, monkeypatch, sample):
    monkeypatch.setattr(store, "LONG", 7)
    monkeypatch.setattr(level_preparation, "WIDE", 1)
    monkeypatch.setattr(level_preparation, "SORTED", 1)
    require_reports(counting(3, nodes=2), threads, 3 if sample else 30)


@pytest.mark.critical
def test_a_module_in_tla(tmp_path, sample):
    model = TlaModel(put(tmp_path, GRID, "INIT Init NEXT Next INVARIANT Small"))
    require_reports(model, 1, 3 if sample else 30)
    with packing_at_once():
        require_reports(model, 1, 3 if sample else 30)
