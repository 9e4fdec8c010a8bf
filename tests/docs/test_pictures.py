"""What the live clusters and the player draw can be read, on a phone and on a laptop.

Method: Chromium lays the page out, and each text is compared with the boxes that could cut it off.
Each test leaves a screenshot in its temporary folder; `--basetemp` chooses where.
"""

from __future__ import annotations

import pytest

from .browser import build_site, static

pytestmark = pytest.mark.parametrize("width", [390, 1280])

LIST_CLIPPED_LABELS = """(picture) => {
  const clipped = [], texts = document.createTreeWalker(picture, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const text = texts.currentNode, range = document.createRange();
    range.selectNode(text);
    const label = range.getBoundingClientRect();
    if (!label.width || !text.data.trim() || !text.parentElement.checkVisibility()) continue;
    const frames = [picture, text.parentElement.closest(".cell, .letter")?.querySelector("rect")];
    for (let x = text.parentElement; x !== picture; x = x.parentElement) {
      if (x.matches("button") || getComputedStyle(x).overflow !== "visible") frames.push(x);
    }
    const excess = ({left, right, top, bottom}) => Math.max(
      left - label.left, label.right - right, top - label.top, label.bottom - bottom);
    if (frames.some((x) => x && excess(x.getBoundingClientRect()) > 1)) clipped.push(text.data);
  }
  return clipped;
}"""
LIST_FILLS = "(entries) => entries.map((x) => getComputedStyle(x).backgroundColor)"
TRANSPARENT = "rgba(0, 0, 0, 0)"


@pytest.fixture(scope="module")
def site(browser, tmp_path_factory):
    folder = tmp_path_factory.mktemp("site")
    build_site(folder, "index.md,tutorial/live_*.md,tutorial/6_log.md", playground=False)
    with static(folder) as address:
        yield address


@pytest.fixture(autouse=True)
def still_screen(tab, width):
    tab.set_viewport_size({"width": width, "height": 800})
    tab.emulate_media(reduced_motion="reduce")


@pytest.mark.parametrize(
    ("page", "times"),
    [("tutorial/live_cluster", (400, 970, 1600, 1300)), ("tutorial/live_paxos", (200, 500))],
    ids=["raft", "paxos"],
)
def test_a_live_cluster_is_legible_and_fills_only_committed_entries(
    tab, site, page, times, tmp_path
):
    tab.goto(f"{site}/{page}.html")
    cluster, clipped = tab.locator("ballotproof-cluster"), []
    for time in times:
        cluster.get_by_role("slider").fill(str(time))
        clipped += cluster.evaluate(LIST_CLIPPED_LABELS)
    cluster.screenshot(path=tmp_path / "cluster.png")
    assert clipped == []
    assert set(cluster.locator(".entry:not(.committed)").evaluate_all(LIST_FILLS)) == {TRANSPARENT}
    committed = cluster.locator(".entry.committed").evaluate_all(LIST_FILLS)
    assert committed
    assert TRANSPARENT not in committed


@pytest.mark.parametrize("page", ["index", "tutorial/6_log"])
def test_every_step_of_the_player_is_legible(tab, site, page, tmp_path):
    tab.goto(f"{site}/{page}.html")
    run = tab.locator("#run")
    in_each_step = f"""(run) => run.story.moments.flatMap((_, step) => (
      run.show(step), ({LIST_CLIPPED_LABELS})(run)))"""
    clipped = run.evaluate(in_each_step)
    run.screenshot(path=tmp_path / "player.png")
    assert clipped == []
