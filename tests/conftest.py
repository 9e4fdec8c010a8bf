"""Settings of the whole test run.

What `make test` says depends on the commit alone: Hypothesis draws the same examples each time.
`make test-nightly` draws others.
Machine code is kept beside what pytest keeps, and not among the user's.
Ctrl-C is noticed, also where a shell has started the run in the background, which ignores it.
"""

import gc
import os
import signal
from pathlib import Path

import pytest
from hypothesis import settings

settings.register_profile("same", derandomize=True, database=None, deadline=None)
settings.register_profile("others", deadline=None)
settings.load_profile("same")

os.environ.setdefault(
    "BALLOTPROOF_CACHE", str(Path(__file__).resolve().parent.parent / ".pytest_cache" / "native")
)

signal.signal(signal.SIGINT, signal.default_int_handler)

# Searches keep many objects and make few cycles: looking for them as often as usual takes 7 %.
gc.set_threshold(50_000, 20, 20)


@pytest.hookimpl(tryfirst=True)  # before `-m` selects
def pytest_collection_modifyitems(items):
    """Mark the cases that longest.txt lists as nightly."""
    longest = set(Path(__file__).with_name("longest.txt").read_text(encoding="utf-8").splitlines())
    for item in items:
        if item.nodeid in longest:
            item.add_marker(pytest.mark.nightly)


def pytest_collection_finish():
    gc.freeze()  # modules and tests stay to the end
