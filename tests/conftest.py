"""Settings of the whole test run.

What `make test` says depends on the commit alone: Hypothesis draws the same examples each time.
`make test-nightly` draws others.
Machine code is kept beside what pytest keeps, and not among the user's.
Ctrl-C is noticed, also where a shell has started the run in the background, which ignores it.
"""

import gc
import os
import signal
import sys
import zlib
from collections import defaultdict
from functools import partial
from pathlib import Path

import pytest
from hypothesis import settings

from ballotproof.model_check.discovery import import_effects, importing
from ballotproof.spec.lang.stack import with_deep_stack

settings.register_profile("same", derandomize=True, database=None, deadline=None)
settings.register_profile("others", deadline=None)
settings.load_profile("same")

os.environ.setdefault(
    "BALLOTPROOF_CACHE", str(Path(__file__).resolve().parent.parent / ".pytest_cache" / "native")
)

signal.signal(signal.SIGINT, signal.default_int_handler)

# Searches keep many objects and make few cycles: looking for them as often as usual takes 7 %.
gc.set_threshold(50_000, 20, 20)


def pytest_addoption(parser):
    parser.addoption(
        "--sample",
        action="store_true",
        help="run fewer random inputs, and only some cases of the tests in tests/sampled.txt",
    )


@pytest.fixture(scope="session")
def sample(pytestconfig):
    """Whether a random test should draw only a sample of its inputs."""
    return pytestconfig.getoption("sample", False)


@pytest.fixture(scope="module", autouse=True)
def forget_temporary_targets(tmp_path_factory):
    """Commands run in this process, and each would search the folders of all earlier ones."""
    yield
    folders = importing._LocalImportFinder.folders
    root = tmp_path_factory.getbasetemp()
    gone = {x for x in folders if x.is_relative_to(root) or not x.exists()}
    folders -= gone
    sys.path[:] = [x for x in sys.path if Path(x) not in gone]
    import_effects._ImportEffectRecorder._earlier_folders.difference_update(map(str, gone))
    importing._targets.clear()


def cases_outside_the_sample(items):
    """Choose by a hash of the name: every n-th case could always miss one value of a parameter."""
    cases = defaultdict(list)
    for item in sorted(items, key=lambda item: zlib.crc32(item.name.encode())):
        if not item.get_closest_marker("slow"):
            cases[item.nodeid.partition("[")[0]].append(item)
    lines = Path(__file__).with_name("sampled.txt").read_text(encoding="utf-8").splitlines()
    left_out, test = {}, ""
    for line in lines:
        if line.startswith(" "):
            left_out.pop(test + line.strip(), None)
        elif line and not line.startswith("#"):
            count, test = line.split()
            left_out |= {item.nodeid: item for item in cases[test][int(count) :]}
    return set(left_out.values())


@pytest.hookimpl(tryfirst=True)  # before `-m` selects
def pytest_collection_modifyitems(config, items):
    """Take the sample, and mark the cases that longest.txt lists as nightly."""
    if config.getoption("sample", False):
        left_out = cases_outside_the_sample(items)
        config.hook.pytest_deselected(items=list(left_out))
        items[:] = [item for item in items if item not in left_out]
    longest = set(Path(__file__).with_name("longest.txt").read_text(encoding="utf-8").splitlines())
    for item in items:
        if item.nodeid in longest:
            item.add_marker(pytest.mark.nightly)


def pytest_collection_finish(session):
    for item in session.items:
        item.runtest = partial(with_deep_stack, item.runtest)  # as in a command; it saves time
    gc.freeze()  # modules and tests stay to the end


def pytest_sessionfinish():
    """pytest collects garbage five more times to find unclosed files, for some seconds each."""
    gc.collect()
    gc.freeze()
