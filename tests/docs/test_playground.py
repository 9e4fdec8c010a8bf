"""The checker in the page, as a reader meets it in Chromium: edit, check, share and stop."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from ..lab.mistakes import MISTAKES, read_solution
from .book_edits import FURTHER_UNSAFE, HELD_OUT, MISSED
from .browser import (
    build_site,
    press,
    serious,
    shows,
    static,
    too_wide,
    with_modules,
    with_playground,
)
from .pages import ROOT
from .test_book import each_edit, edit_source

pytestmark = with_playground


@pytest.fixture(scope="module")
def site(browser, tmp_path_factory):
    folder = tmp_path_factory.mktemp("site")
    pages = "index.md,playground.md,tutorial/break_raft.md,tutorial/8_*,book/08_*,book/13_*,lab/*"
    build_site(folder, f"{pages},tutorial/production_2_*", chinese=True)
    with static(folder) as address:
        yield address


@pytest.fixture(autouse=True)
def without_drafts(window):
    yield
    if window.url.startswith("http"):
        window.evaluate("localStorage.clear()")


def append(tab, text):
    """Type at the end of the editor's text."""
    if not tab.locator(".cm-content").count():
        press(tab, "Edit")
    tab.locator(".cm-content").press("Control+End")
    tab.keyboard.insert_text(text)


def says(tab, text):
    expect(tab.locator(".bp-edit > .message")).to_contain_text(text, timeout=120_000)


def downloaded(tab):
    return tab.evaluate("performance.getEntriesByType('resource').map(r => r.name).join(' ')")


def test_a_reader_of_the_book_breaks_the_real_core(tab, site):
    tab.goto(f"{site}/book/08_recovery.html")
    press(tab, "Make the edit and check")
    says(tab, "no_error is false after 8 steps")
    expect(tab.locator("#experiment")).to_be_visible()  # it has the notes

    append(tab, "  # my own")
    press(tab, "Check")
    own = tab.locator(".result ballotproof-run")
    own.press("End")
    expect(tab.locator("#experiment")).to_be_hidden()
    expect(own).to_contain_text("replaces entry 1, which is committed")
    expect(own.locator(".rule")).to_contain_text("def on_append_entries")

    press(tab, "Reset")
    append(tab, " + misspelt")
    press(tab, "Check")
    says(tab, "NameError")
    assert "misspelt" in "".join(tab.locator(".cm-lintRange-error").all_inner_texts())
    assert not too_wide(tab)


@pytest.mark.slow
@pytest.mark.nightly
def test_a_pass_in_the_book_says_what_was_tried(tab, site):
    tab.goto(f"{site}/book/13_paxos.html")
    press(tab, "Check")
    says(tab, "this is not a proof")
    expect(tab.locator(".result").get_by_text("steps of random runs")).to_be_visible()


@pytest.mark.slow
def test_the_lab_grades_in_the_page_and_keeps_the_solution(tab, site):
    tab.goto(f"{site}/lab/raft.html")
    press(tab, "Check")
    says(tab, "progress violated")
    expect(tab.locator(".result ballotproof-run")).to_be_visible()
    link = tab.get_by_role("link", name="Read chapter 3")
    expect(link).to_have_attribute("href", f"{site}/book/03_elections.html")

    press(tab, "Edit")
    tab.locator(".cm-content").press("Control+a")
    tab.keyboard.insert_text(read_solution("raft_figure_2", *MISTAKES["volatile_vote"][1:]))
    tab.reload()
    expect(tab.locator(".cm-content")).to_contain_text("batches, refusals")
    tab.get_by_label("Stage").select_option("restarts")
    press(tab, "Check")
    says(tab, "_safety violated")
    assert not too_wide(tab)


CALL = """async ([name, keywords]) => {
  window.python ??= new (await import("./_static/playground/python.js")).Python();
  return window.python.call(name, keywords);
}"""


@pytest.mark.slow
def test_the_reduced_search_runs_in_the_page(tab, site):
    tab.goto(f"{site}/playground.html")
    source = (ROOT / "spec/nodes/raft.py").read_text().replace("from ..", "from ballotproof.spec.")
    source = source.replace(" and self.is_up_to_date(m)", "")
    request = {"source": source, "model": "3 servers, 2 terms"}
    answer = tab.evaluate(CALL, ["page_checker.check_source", request])
    assert (answer["status"], "reduced search" in answer["report"]) == ("violated", True)


@pytest.mark.slow
@pytest.mark.nightly
@each_edit(x for x in FURTHER_UNSAFE + HELD_OUT if x[0] not in MISSED)
def test_an_unsafe_edit_gets_a_failing_run_in_the_page(tab, site, edit):
    """With ``--durations 0`` this measures how long a reader waits."""
    if tab.url != f"{site}/playground.html":
        tab.goto(f"{site}/playground.html")
    scenario, function = edit[0]
    request = {"source": edit_source(*edit), "function": function, "scenario": scenario}
    answer = tab.evaluate(CALL, ["book_checker.check_edit", request])
    assert (answer["status"] != "error", "trace" in answer) == (True, True), answer["headline"]


def test_a_reader_finds_the_double_vote_and_repairs_it(tab, site):
    tab.goto(f"{site}/tutorial/break_raft.html")
    says(tab, "press Check")
    assert not re.search(r"\.bin|editor\.js", downloaded(tab))

    press(tab, "Check")
    says(tab, "election_safety violated in 10 steps")
    expect(tab.locator("#run")).to_be_hidden()
    own = tab.locator(".result ballotproof-run")
    shows(own, re.compile("handle_request_vote"))  # the second vote is the decisive step
    own.press("End")
    shows(own, re.compile("become_leader"))

    append(tab, " and self.voted_fro[s] is None")
    says(tab, "The code has changed")
    tab.keyboard.press("Control+Enter")
    says(tab, "has an error")
    assert "voted_fro" in "".join(tab.locator(".cm-lintRange-error").all_inner_texts())
    expect(tab.locator(".result")).to_contain_text("voted_for")

    press(tab, "Reset")
    expect(tab.locator("#run")).to_be_visible()
    append(tab, " and self.voted_for[s] is None")
    press(tab, "Check")
    says(tab, "no bug found so far")
    expect(tab.locator(".account")).to_contain_text("every run of the model “3 servers, 1 term”")
    expect(tab.locator(".account")).to_contain_text("ballotproof check raft_double_vote.py")
    expect(tab.locator(".account li code").first).to_contain_text("elections, 3 servers")
    expect(tab.locator(".result")).to_contain_text(re.compile(r"cross-checked.* plain Python"))
    assert not too_wide(tab)


@pytest.mark.slow
def test_a_visitor_of_the_front_page_steps_through_the_counterexample_of_an_own_rule(tab, site):
    tab.emulate_media(reduced_motion="reduce")  # the live cluster stands still
    tab.goto(site)
    editor = tab.locator("ballotproof-edit")
    append(tab, " if m.term > 1 else super().is_up_to_date(m)")
    press(editor, "Check")
    says(tab, "state_machine_safety violated")
    expect(tab.locator("#run")).to_be_hidden()
    own = editor.locator(".result ballotproof-run")
    own.press("Home")
    own.press("ArrowRight")
    expect(own.locator(".now small")).to_contain_text("1 of")
    assert not too_wide(tab)
    tab.emulate_media(reduced_motion="no-preference")


@pytest.mark.slow
def test_a_button_of_a_lesson_puts_in_the_bug_of_a_real_system(tab, site):
    tab.goto(f"{site}/tutorial/production_2_disk.html")
    press(tab, "Make the edit and check")
    says(tab, "acknowledged_is_on_disk violated")
    expect(tab.locator(".cm-content")).not_to_contain_text("min(self.written")
    expect(tab.locator(".cm-content")).to_contain_text("super().truncate_disk(index)")
    expect(tab.locator(".result ballotproof-run")).to_be_visible()


def test_a_reader_of_the_front_page_crashes_the_leader(tab, site):
    tab.emulate_media(reduced_motion="reduce")
    tab.goto(site)
    assert ".bin" not in downloaded(tab)
    press(tab, "Crash the leader")
    expect(tab.locator('.row[data-role="crashed"] .who b')).to_have_text("s1")
    tab.emulate_media(reduced_motion="no-preference")


PROBE = """
import js
print("<b>origin</b>", js.self.origin, hasattr(js, "document"))
request = js.XMLHttpRequest.new()
try:
    request.open("GET", "{site}/from-the-worker", False)
    request.send()
except Exception:
    print("no network")
"""


def test_shared_code_waits_for_check_runs_isolated_and_can_be_stopped(tab, site, capfd):
    tab.goto(f"{site}/playground.html")
    tab.get_by_label("Example").select_option("examples.lease")
    expect(tab.locator(".cm-content")).to_contain_text("class Lease")
    append(tab, PROBE.format(site=site))
    press(tab, "Share")
    link = tab.get_by_role("link", name="link to this code").get_attribute("href")

    tab.goto("about:blank")
    tab.goto(link)
    says(tab, "comes from a link and has not been run")
    assert ".bin" not in downloaded(tab)
    assert not tab.locator("iframe").count()
    press(tab, "Check")
    says(tab, "violated")
    expect(tab.locator(".result")).to_contain_text("<b>origin</b> null False\nno network")
    server_log = capfd.readouterr().err
    # The reload always reaches the server; Pyodide's files may come from the browser's cache.
    assert ("playground.html" in server_log, "from-the-worker" in server_log) == (True, False)

    (worker,) = tab.workers
    append(tab, "\nwhile True: pass")
    press(tab, "Check")
    says(tab, "Checking")
    with worker.expect_event("close"):
        press(tab, "Stop")
    says(tab, "Stopped. There is no verdict.")
    expect(tab.locator(".result")).to_be_empty()

    tab.get_by_label("Example").select_option("examples.seat")
    expect(tab.locator(".cm-content")).to_contain_text("class Seat")
    tab.get_by_label("Model").last.select_option("two offices and a key")
    press(tab, "Check")
    says(tab, "sold_once violated in 7 steps")
    code, result = (tab.locator(x).bounding_box() for x in (".cm-editor", ".bp-edit > .result"))
    assert result["x"] > code["x"] + code["width"]
    assert not too_wide(tab)


@pytest.mark.slow
def test_an_exercise_is_marked_in_the_page(tab, site):
    tab.goto(f"{site}/tutorial/8_your_own.html")
    exercise = tab.locator("ballotproof-edit").first
    press(exercise, "Check")
    expect(exercise.locator(".result > .mark")).to_contain_text("Not solved yet.")
    press(exercise, "Edit")
    tab.locator(".cm-line", has_text="receive(m)").click()
    tab.keyboard.press("End")
    tab.keyboard.press("Enter")  # the editor indents
    tab.keyboard.type("require(m.number > self.number[m.dest])")
    press(exercise, "Check")
    expect(exercise.locator(".result > .mark")).to_contain_text("✓ Solved. In every run")


@pytest.mark.slow
@pytest.mark.nightly
def test_three_nodes_of_paxos_are_searched_to_the_end_in_the_page(tab, site):
    tab.goto(f"{site}/playground.html")
    append(tab, "")
    tab.locator(".cm-content").press("Control+A")
    tab.keyboard.insert_text(
        (ROOT / "benchmarks/checking/models/node_classes/lean_paxos.py").read_text()
    )
    press(tab, "Check")
    says(tab, "Checking")
    expect(tab.locator(".bp-edit > .message")).not_to_contain_text("Checking", timeout=600_000)
    result = tab.locator(".result").text_content()
    assert "holds for Id=3" in result
    assert "reduced search" in result


def test_node_code_is_checked_in_the_page(tab, site):
    tab.goto(f"{site}/playground.html")
    tab.get_by_label("Example").select_option("examples.election")
    expect(tab.locator(".cm-content")).to_contain_text("import")
    press(tab, "Check")
    says(tab, "violated")


def has_text(tab, text):
    tab.locator(".cm-content").press("Control+End")
    expect(tab.locator(".cm-content")).to_contain_text(text)


@pytest.mark.parametrize(
    "page", ["index", "tutorial/break_raft", "book/08_recovery", "playground", "lab/paxos"]
)
def test_an_editor_keeps_its_text(tab, site, page):
    """Through a reload, a change of language, and Reset."""
    tab.goto(f"{site}/{page}.html?q=1")
    append(tab, "  # my own")
    tab.reload()
    has_text(tab, "# my own")
    press(tab, "Reset")
    expect(tab.locator(".cm-content")).not_to_contain_text("# my own")
    tab.reload()
    press(tab, "Restore my text")
    has_text(tab, "# my own")
    with tab.expect_download() as download:
        press(tab, "Download")
    assert "# my own" in download.value.path().read_text(encoding="utf-8")
    tab.get_by_role("link", name="简体中文").click()
    tab.wait_for_url(f"{site}/zh_CN/{page}.html?q=1")
    has_text(tab, "# my own")


def test_each_text_that_reset_replaces_can_be_restored(tab, site):
    tab.goto(f"{site}/tutorial/break_raft.html")
    for text in ("# first", "# second"):
        append(tab, text)
        press(tab, "Reset")
        expect(tab.locator(".cm-content")).not_to_contain_text(text)
    tab.reload()
    for text in ("# second", "# first", "# second"):
        press(tab, "Restore my text")
        has_text(tab, text)


def test_each_example_has_its_own_draft(tab, site):
    tab.goto(f"{site}/playground.html")
    append(tab, "  # first")
    tab.get_by_label("Example").select_option("examples.lease")
    expect(tab.locator(".cm-content")).not_to_contain_text("# first")
    append(tab, "  # second")
    tab.reload()
    has_text(tab, "# second")
    tab.get_by_label("Example").select_option("broken.paxos_own_value")
    says(tab, "your own text")
    has_text(tab, "# first")


@pytest.mark.parametrize("page", ["playground", "lab/paxos"])
def test_an_edit_of_linked_code_is_kept_beside_the_own_text(tab, site, page):
    tab.goto(f"{site}/{page}.html")
    models = tab.locator(".controls select").last.locator("option").count()
    append(tab, "  # shared")
    press(tab, "Share")
    link = tab.get_by_role("link", name="link to this code").get_attribute("href")
    append(tab, "  # later")
    tab.goto("about:blank")
    tab.goto(link)
    says(tab, "comes from a link")
    append(tab, "  # linked")
    expect(tab).not_to_have_url(re.compile("#code="))
    tab.reload()
    says(tab, "comes from a link")
    append(tab, "x")
    tab.keyboard.press("Backspace")  # the text is again that with which the page has opened
    tab.reload()
    has_text(tab, "# shared  # linked")
    if page != "playground":
        assert tab.get_by_label("Stage").locator("option").count() == models
    tab.get_by_label("Example").select_option(index=1)
    says(tab, "your own text")
    has_text(tab, "# shared  # later")


def test_the_editor_loads_at_the_second_attempt(tab, site):
    tab.goto(f"{site}/tutorial/break_raft.html")
    tab.route("**/editor.js", lambda route: route.fulfill(status=503), times=1)
    press(tab, "Edit")
    says(tab, "did not load")
    append(tab, "  # my own")
    has_text(tab, "# my own")


@pytest.mark.slow
def test_the_stages_of_the_terminal_run_in_the_page(tab, site):
    tab.goto(f"{site}/playground.html")
    source = (
        "from ballotproof.spec.nodes.raft import Raft\n"
        "class Mine(Raft):\n"
        "    def may_commit(self, index: int) -> bool:\n"
        "        return index > 0 and super().may_commit(index)\n"
    )
    answer = tab.evaluate(CALL, ["page_checker.check_source", {"source": source, "effort": 0.02}])
    assert answer["status"] == "passed", answer["report"]
    assert {x for x, _ in answer["tried"]} >= {"known bugs", "recovery", "sampling", "contract"}


def test_a_damaged_link_is_refused(tab, site):
    tab.goto("about:blank")
    tab.goto(f"{site}/playground.html#code=eJyrVg")
    says(tab, "damaged")


def test_a_failed_download_is_reported(tab, site):
    tab.goto(f"{site}/tutorial/break_raft.html")
    tab.route("**/runtime.json", lambda route: route.fulfill(status=404), times=1)
    press(tab, "Check")
    says(tab, "failed in this browser")
    expect(tab.locator(".result")).to_contain_text("runtime.json: HTTP status 404")


def test_without_scripts_the_code_and_the_recorded_run_remain(browser, site):
    with browser.new_page(java_script_enabled=False) as plain:
        plain.goto(f"{site}/tutorial/break_raft.html")
        expect(plain.locator("ballotproof-edit pre")).to_contain_text("def grants")
        expect(plain.locator("#run pre")).to_be_visible()
        assert not plain.locator("ballotproof-edit button").count()
        expect(plain.get_by_text("The editor is not running.")).to_be_visible()
        plain.goto(f"{site}/playground.html")
        expect(plain.get_by_text("The editor is not running.")).to_be_visible()


@with_modules
@pytest.mark.slow
@pytest.mark.parametrize("page", ["tutorial/break_raft", "playground"])
def test_axe_finds_nothing_serious_in_a_result_or_an_error(tab, site, page):
    tab.goto(f"{site}/{page}.html")
    for text, said in ((" ", "violated"), ("(", "has an error")):
        append(tab, text)
        press(tab, "Check")
        says(tab, said)
        assert not serious(tab)


CHECK_EXAMPLES = """async (names) => {
  const { Python } = await import("./_static/playground/python.js"), python = new Python(), errors = [];
  for (const name of names) {
    const { text, file, model } = await (await fetch(`_static/playground/examples/${name}.json`)).json();
    const answer = await python.call("page_checker.check_source", { source: text, file, model, max_states: 300 })
      .catch((error) => ({ status: "error", report: error.message }));
    if (answer.status === "error" || answer.model !== model) errors.push(`${name}: ${answer.report}`);
  }
  return errors;
}"""  # noqa: E501  # JavaScript


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("broken", [False, True], ids=["protocols", "bugs"])
def test_every_example_runs_in_the_browser(tab, site, broken):
    tab.goto(f"{site}/playground.html")
    options = tab.locator("optgroup option").evaluate_all("(all) => all.map((x) => x.value)")
    names = [name for name in options if name.startswith("broken.") == broken]
    assert len(names) > 40
    errors = tab.evaluate(CHECK_EXAMPLES, names)
    assert not errors, "\n\n".join(errors)
