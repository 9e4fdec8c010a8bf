"""The pytest plugin behind the three levels of tests/README.md: `-p tests.levels.plugin`."""

import os
import time
from collections import Counter, defaultdict
from pathlib import Path

import pytest

from .durations import Durations, function_of, log_duration
from .selection import Case, Changes, choose, fit_each_test

QUICK_S = 0.35
"""The recorded time that each test gets in `make test`. It sets how long that takes."""
CRITICAL_S = 3
"""The recorded time that each critical test is sure to get in CI."""
WAITING_COST = 0.4
"""A case that waits holds up a worker. Below 1, so that a busy machine changes little."""
LEFT_OUT = Path(".pytest_cache", "left-out.txt")
VERY_LONG_S = 120
"""A release starts with such tests, so that none runs alone at the end."""
OUT_OF_TIME = "CI is out of time"
OPTIONAL_S = pytest.StashKey[float]()
HAS_PASSED = pytest.StashKey[bool]()
SUMMARY = pytest.StashKey[list[str]]()


def pytest_addoption(parser):
    add = parser.addoption
    add("--level", choices=["quick", "ci"], help="the tests of `make test`, or those that CI adds")
    add("--seconds", type=float, default=QUICK_S, help="the time of each test at the quick level")
    add("--budget", type=float, default=0, help="processor minutes for the tests that CI chooses")
    add("--stop-at", type=float, help="Unix time by which the tests that CI chooses should end")
    add("--resume", type=Path, help="leave out the tests in this file, and add those that pass")


def pytest_configure(config):
    if config.option.level == "quick":
        config.option.sample = True


def speed_of(item, is_sample=False):
    markers = {x.name for x in item.iter_markers()}
    if "slow" in markers:
        return "nightly" if "nightly" in markers else "slow"
    return "sample" if is_sample and draws_a_sample(item) else "quick"


def draws_a_sample(item):
    return "sample" in getattr(item, "fixturenames", ())


def may_need_the_built_manual(item):
    """A new clone skips such a case, so it is left to CI, which runs it after `make docs`."""
    is_conditional = item.get_closest_marker("skipif") is not None
    return is_conditional and item.nodeid.startswith("tests/docs/") and speed_of(item) == "quick"


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    kept = items
    if config.option.level == "quick":
        quick = find_quick(items, config.option.seconds)
        kept = [x for x in items if x in quick]
    elif config.option.level == "ci":
        kept = choose_for_ci(config, items)
    if config.option.resume and config.option.resume.exists():
        passed = set(config.option.resume.read_text("utf-8").splitlines())
        kept = [x for x in kept if x.nodeid not in passed]
    if config.option.resume:
        durations = Durations()
        kept.sort(key=lambda x: -(durations.estimate(x.nodeid, speed_of(x)) // VERY_LONG_S))
    config.hook.pytest_deselected(items=list({*items} - {*kept}))
    items[:] = kept


def find_quick(items, limit_s):
    """Return the cases of `make test`. A new test has no duration yet, so all its cases run."""
    durations = Durations()

    def estimate(item):
        is_new = durations.is_new(item.nodeid)
        return 0 if is_new else durations.estimate(item.nodeid, speed_of(item, is_sample=True))

    items = [x for x in items if speed_of(x) == "quick" and not may_need_the_built_manual(x)]
    kept = fit_each_test({x.nodeid: estimate(x) for x in items}, limit_s)
    return {x for x in items if x.nodeid in kept}


def find_critical(items, durations):
    """Return the ids of the critical cases that each run of CI includes."""
    from ..conftest import is_critical  # noqa: PLC0415  # pytest has to load it first

    critical = (x.nodeid for x in items if is_critical(x) and speed_of(x) == "quick")
    seconds = {x: durations.estimate(x, "quick") for x in critical}
    return fit_each_test(seconds, CRITICAL_S, at_least_one=True)


def choose_for_ci(config, items):
    durations, changes = Durations(), Changes(config.rootpath)
    quick, critical = find_quick(items, QUICK_S), find_critical(items, durations)
    critical -= {x.nodeid for x in quick}
    items = [x for x in items if x not in quick or draws_a_sample(x)]
    siblings = Counter(function_of(x.nodeid) for x in items)
    cases = {
        x: Case(
            x.nodeid,
            durations.estimate(x.nodeid, speed_of(x), siblings[function_of(x.nodeid)]),
            is_new=durations.is_new(x.nodeid),
            is_required=x.nodeid in critical or may_need_the_built_manual(x),
        )
        for x in items
    }
    chosen = choose(list(cases.values()), changes, 60 * config.option.budget)
    groups = {x: [] for x in ("always", "new", "changed", "rotation", "left out")}
    for item, case in cases.items():  # in the order of the files, which share fixtures
        groups[chosen.get(case, "left out")].append(item)
        if chosen.get(case) != "always":
            item.stash[OPTIONAL_S] = case.seconds

    def describe(label, group):
        minutes = sum(cases[x].seconds for x in group) / 60
        return f"{label}: {len(group):,} cases, about {minutes:.1f} processor minutes"

    lines = [f"rotation of {changes.day or 'no date'}; {len(changes.ages):,} files changed lately"]
    lines += [describe(*x) for x in groups.items()]
    left_out, folders = groups.pop("left out"), defaultdict(list)
    for item in left_out:
        folders["/".join(Path(item.nodeid.partition("::")[0]).parent.parts[:3])].append(item)
    lines += [describe(f"  {folder}", x) for folder, x in sorted(folders.items())]
    lines += [f"{LEFT_OUT} names them. `make test-release` runs them, and the nightly tests."]
    if getattr(config, "workerinput", {}).get("workerid", "gw0") == "gw0":
        (config.rootpath / LEFT_OUT).parent.mkdir(exist_ok=True)
        (config.rootpath / LEFT_OUT).write_text("".join(f"{x.nodeid}\n" for x in left_out), "utf-8")
    config.stash[SUMMARY] = getattr(config, "workeroutput", {})["summary"] = lines
    return [x for group in groups.values() for x in group]


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    """The estimates may be wrong, or the machine slow."""
    stop_at = item.config.option.stop_at
    if stop_at and OPTIONAL_S in item.stash and time.time() + item.stash[OPTIONAL_S] > stop_at:
        pytest.skip(OUT_OF_TIME)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    item.stash[HAS_PASSED] = item.stash.get(HAS_PASSED, True) and report.passed
    return report


def processor_time_s():
    times = os.times()
    return time.process_time() + times.children_user + times.children_system


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item):
    start_s, started = processor_time_s(), time.monotonic()
    result = yield
    option = item.config.option
    if item.stash.get(HAS_PASSED, False):
        seconds = max(processor_time_s() - start_s, WAITING_COST * (time.monotonic() - started))
        log_duration(item.nodeid, speed_of(item, option.sample), seconds)
        if option.resume:
            with option.resume.open("a", encoding="utf-8") as file:
                file.write(f"{item.nodeid}\n")
    return result


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node):
    if summary := getattr(node, "workeroutput", {}).get("summary"):
        node.config.stash[SUMMARY] = summary


def pytest_terminal_summary(terminalreporter, config):
    if SUMMARY not in config.stash or hasattr(config, "workerinput"):
        return
    terminalreporter.section("what CI has chosen")
    terminalreporter.line("\n".join(config.stash[SUMMARY]))
    skipped = terminalreporter.stats.get("skipped", ())
    if late := sorted(x.nodeid for x in skipped if OUT_OF_TIME in str(x.longrepr)):
        terminalreporter.line(f"out of time: {len(late):,} of the chosen cases; they end that file")
        with (config.rootpath / LEFT_OUT).open("a", encoding="utf-8") as file:
            file.writelines(f"{x}\n" for x in late)


def pytest_sessionfinish(session):
    """A run may have been interrupted after its last test."""
    resume = session.config.option.resume
    if resume and resume.exists() and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
        session.exitstatus = pytest.ExitCode.OK
