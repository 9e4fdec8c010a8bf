"""The live cluster as a reader meets it, in Chromium.

The reader asks for reduced motion, so the clock only moves when a test moves it, and the commands
are given at fixed times of the recorded run. Nothing depends on the speed of the machine.
"""

from __future__ import annotations

import gzip
import re

import pytest
from playwright.sync_api import expect

from .browser import (
    MODULES,
    build_site,
    press,
    serious,
    static,
    too_wide,
    with_modules,
    with_playground,
)

PAGE = "tutorial/live_cluster"


@pytest.fixture(scope="module")
def site(request, browser, tmp_path_factory):
    """The page, in a build without Pyodide unless the test asks for one."""
    folder = tmp_path_factory.mktemp("site")
    build_site(folder, "index.md,tutorial/live_*.md", playground=getattr(request, "param", False))
    with static(folder) as address:
        yield f"{address}/{PAGE}.html"


@pytest.fixture
def cluster(tab, site):
    tab.emulate_media(reduced_motion="reduce")
    tab.goto(site)
    yield tab.locator("ballotproof-cluster")
    tab.emulate_media(reduced_motion="no-preference")


def seek(cluster, time):
    cluster.get_by_role("slider").fill(str(time))


def having(cluster, role):
    return cluster.locator(f'.row[data-role="{role}"] .who b')


def play_until(cluster, event):
    """Play in real time until the journal has this event, and go back to its time."""
    cluster.get_by_label("speed").select_option("1")
    press(cluster, "play")
    line = cluster.locator("[role=log] > div", has_text=event).first
    time = int(line.locator("small").text_content().removesuffix(" ms"))
    press(cluster, "pause")
    seek(cluster, time)


def test_the_recording_plays_by_keyboard_in_a_build_without_python(tab, cluster):
    expect(cluster.locator(".clock")).to_have_text("0 ms")
    cluster.get_by_role("button", name="next event").press("Enter")
    expect(having(cluster, "candidate")).to_have_text(["s1"])
    expect(cluster.locator(".flying .vote")).to_have_count(4)
    expect(cluster.locator(".timer")).to_have_count(5)
    seek(cluster, 1300)
    expect(having(cluster, "leader")).to_have_text(["s1", "s2"])
    expect(cluster.locator(".link.cut")).to_have_count(4)
    expect(cluster.locator(".entry:not(.committed)")).to_have_text(["t2x=3"])
    cluster.get_by_role("slider").press("End")
    expect(having(cluster, "leader")).to_have_text(["s1"])
    expect(cluster.locator(".commands button:not([aria-disabled=true])")).to_have_count(0)
    assert not too_wide(tab)


def test_without_reduced_motion_it_plays_to_the_end_of_the_recording(tab, site):
    tab.goto(site)
    tab.get_by_label("speed").select_option("1")
    expect(tab.locator(".toggle")).to_have_text("play")
    expect(tab.locator("[role=log]")).to_contain_text("s2 becomes a follower in term 3.")
    expect(tab.locator(".mode")).to_contain_text("This is a recording.")


def test_without_scripts_the_recording_is_a_table(browser, site):
    with browser.new_page(java_script_enabled=False) as plain:
        plain.goto(site)
        row = plain.locator("ballotproof-cluster tr", has_text="stop s1")
        expect(row.locator("td").first).to_have_text("crashed, term 1log [t1 t1]")


def test_the_recording_of_paxos_has_a_duel_and_then_one_value(tab, cluster, site):
    tab.goto(site.replace("live_cluster", "live_paxos"))
    seek(cluster, 200)
    expect(cluster.locator("[role=log]")).to_contain_text("s3 starts ballot")
    expect(cluster.locator(".committed")).to_have_count(0)
    cluster.get_by_role("slider").press("End")
    expect(cluster.locator(".committed")).to_have_text(["chosen: x=1"] * 5)
    assert not too_wide(tab)


@with_modules
def test_axe_finds_nothing_serious(tab, cluster):
    seek(cluster, 970)
    cluster.get_by_text("Messages in flight").click()
    assert not serious(tab)


@pytest.mark.slow
@with_playground
@pytest.mark.parametrize("site", [True], indirect=True, ids=["pyodide"])
def test_the_reader_takes_over_crashes_partitions_rewinds_and_breaks_raft(tab, cluster):
    """One test, because starting Python takes most of its time."""
    loaded = tab.evaluate("performance.getEntriesByType('resource').map((x) => x.name)")
    assert sum(len(gzip.compress(tab.request.get(x).body())) for x in [tab.url, *loaded]) < 150_000
    tab.route("**/runtime.json", lambda route: route.abort(), times=1)
    seek(cluster, 350)
    logs = cluster.locator(".entry").all_text_contents()
    press(cluster, "Crash the leader")
    expect(cluster.locator(".mode")).to_contain_text("Python did not run")
    press(cluster, "Crash the leader")
    expect(having(cluster, "crashed")).to_have_text(["s1"])
    expect(cluster.locator(".entry")).to_have_text(logs)  # Pyodide repeats CPython's run
    play_until(cluster, "wins term 2")
    expect(having(cluster, "leader")).to_have_text(re.compile("s[2-5]"))

    seek(cluster, 340)  # before the crash, which the next command discards
    press(cluster, "Cut off the leader", "request s1")
    expect(cluster.locator(".link.cut")).to_have_count(4)
    play_until(cluster, "wins term 2")
    expect(having(cluster, "leader")).to_have_count(2)
    expect(having(cluster, "crashed")).to_have_count(0)
    press(cluster, "Repair everything")
    play_until(cluster, "s1 becomes a follower")
    expect(having(cluster, "leader")).to_have_count(1)

    # A new run has a random seed, so the test makes s1 the leader and s2 the stale server.
    cluster.get_by_label("protocol").select_option("no_log_check")
    press(cluster, "crash s2", "time out s1", "Send a request")
    play_until(cluster, "x=1 is committed")
    press(cluster, "restart s2", "time out s2", "time out s2", "play")
    expect(cluster.get_by_role("alert")).to_contain_text("leader_completeness is false")
    expect(cluster.locator(".violated b")).to_have_text(["leader_completeness"])
    assert not too_wide(tab)
    assert not (MODULES.exists() and serious(tab))
    press(cluster, "previous event")
    expect(cluster.locator(".violated")).to_have_count(0)
