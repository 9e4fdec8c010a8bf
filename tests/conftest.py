"""Settings of the whole test run.

What `make test` says depends on the commit alone: Hypothesis draws the same examples each time.
`make test-rest` draws others.
Machine code is kept beside what pytest keeps, and not among the user's.
Stores refuse a folder in memory, so temporary files then go to /var/tmp, which outlives a reboot.
Ctrl-C is noticed, also where a shell has started the run in the background, which ignores it.
"""

import gc
import os
import signal
import sys
import tempfile
from functools import partial
from pathlib import Path

import pytest
from hypothesis import settings

from ballotproof.impl.host.storage.mounts import list_weaknesses
from ballotproof.model_check.discovery import import_effects, importing
from ballotproof.spec.lang.stack import with_deep_stack

settings.register_profile("same", derandomize=True, database=None, deadline=None)
settings.register_profile("others", deadline=None)
settings.load_profile("same")

os.environ.setdefault("BALLOTPROOF_EFFORT", "0.01")  # tests of the search by rounds ask for more
os.environ["BALLOTPROOF_REUSE"] = "off"  # a test must run the checker, which it may have patched
os.environ.setdefault(
    "BALLOTPROOF_CACHE", str(Path(__file__).resolve().parent.parent / ".pytest_cache" / "native")
)
if "PYTEST_XDIST_WORKER" in os.environ:
    os.environ.pop("GLIBC_TUNABLES", None)  # tests measure the memory of the commands they start

if any(x.loses_data for x in list_weaknesses(Path(tempfile.gettempdir()))):
    os.environ["TMPDIR"] = tempfile.tempdir = "/var/tmp"

signal.signal(signal.SIGINT, signal.default_int_handler)

# Searches keep many objects and make few cycles: looking for them as often as usual takes 7 %.
gc.set_threshold(50_000, 20, 20)

CRITICAL_FOLDERS = ("tests/soundness/", "tests/model_check/validation/", "tests/impl/host/storage/")
"""Their tests count as marked `critical`."""
REASON_LENGTH = 2000
"""The characters at the end of a traceback that are shown at once."""
MISMARKED = pytest.StashKey[str]()


def pytest_addoption(parser):
    parser.addoption("--sample", action="store_true", help="draw fewer random inputs")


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


@pytest.fixture(autouse=True)
def default_width(monkeypatch):
    """Reports wrap at COLUMNS, which pytest-xdist sets for its workers."""
    monkeypatch.delenv("COLUMNS", raising=False)


def case_id(item):
    return item.name.partition("[")[2][:-1]


def is_critical(item):
    return bool(item.get_closest_marker("critical")) or item.nodeid.startswith(CRITICAL_FOLDERS)


def keep_on_named_cases(marker, cases):
    unknown = set(marker.args) - set(map(case_id, cases))
    for case in cases:
        if case_id(case) not in marker.args:
            case.own_markers.remove(marker)
        if unknown:
            case.stash[MISMARKED] = f"`{marker.name}` names {min(unknown)!r}, which is no case here"


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem():
    """Here all cases of a test are known, whichever of them the command line selects."""
    cases = yield
    if isinstance(cases, list) and cases and isinstance(cases[0], pytest.Function):
        for marker in list(cases[0].iter_markers("nightly")):
            if marker.args:
                keep_on_named_cases(marker, cases)
    return cases


def pytest_runtest_setup(item):
    if wrong := item.stash.get(MISMARKED, None):
        pytest.fail(f"{wrong} (see tests/README.md)", pytrace=False)


def pytest_collection_finish(session):
    for item in session.items:
        item.runtest = partial(with_deep_stack, item.runtest)  # as in a command; it saves time
    gc.freeze()  # modules and tests stay to the end


def pytest_runtest_logreport(report):
    """A long run shows a failure at once, since a time limit may cut off its summary."""
    if report.failed and hasattr(report, "node"):  # it comes from a worker
        sys.stderr.write(f"\nfailed: {report.nodeid}\n{report.longreprtext[-REASON_LENGTH:]}\n")


def pytest_sessionfinish():
    """pytest collects garbage five more times to find unclosed files, for some seconds each."""
    gc.collect()
    gc.freeze()
