"""What the checker in the page costs a reader: bytes to download, and time to a counterexample.

Chromium opens the first editor of a built site (``make docs``) from a server on loopback, which
compresses text with gzip as a web host does. Each run has a new browser, with an empty cache.
"""

from __future__ import annotations

import gzip
import mimetypes
import os
import shutil
import statistics
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import TYPE_CHECKING

from ..process import Failed
from ..row import Row, Settings

if TYPE_CHECKING:
    from playwright.sync_api import Page

__all__ = ["measure_playground"]

SITE = Path(__file__).resolve().parents[2] / "docs" / "_build" / "html"
"""The environment variable BALLOTPROOF_SITE names another folder."""

OFFLINE = [
    "--disable-background-networking",
    "--disable-component-update",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
]
WARM_CHECKS = 5

TIME_A_CHECK = """editor => new Promise((resolve) => {
  const result = editor.querySelector(".result"), start = performance.now();
  const finish = () => resolve((performance.now() - start) / 1000);
  new MutationObserver(() => requestAnimationFrame(finish)).observe(result, { childList: true });
  editor.querySelector("button.primary").click();
})"""


def measure_playground(settings: Settings) -> list[Row]:
    """Measure downloads and checks. **Errors** Failed without Chromium or a built site."""
    from playwright.sync_api import sync_playwright  # noqa: PLC0415  # only this row needs it

    site, chromium = Path(os.environ.get("BALLOTPROOF_SITE", SITE)), shutil.which("chromium")
    if chromium is None or not (site / "_static" / "playground").exists():
        raise Failed("this needs `chromium` on PATH, and the site of `make playground docs`")
    cold_s: list[float] = []
    warm_s: list[float] = []
    page_bytes = check_bytes = 0
    with _serve_compressed(site) as (address, sent), sync_playwright() as playwright:
        for _ in range(settings.repeats):
            with playwright.chromium.launch(executable_path=chromium, args=OFFLINE) as browser:
                page = browser.new_page()
                sent.clear()
                page.goto(f"{address}/tutorial/break_raft.html", wait_until="networkidle")
                page_bytes = sum(sent)
                cold_s.append(_time_check(page))
                page.get_by_role("button", name="Edit", exact=True).click()
                page.locator(".cm-content").press("End")
                check_bytes = sum(sent)
                for _ in range(WARM_CHECKS):
                    page.keyboard.type(" ")  # every check is of a new text
                    warm_s.append(_time_check(page))
    found = "from pressing Check to the double-vote counterexample"
    return [
        Row("the first editor, before the first edit", f"{page_bytes / 1e3:.0f} kB", "300 kB"),
        Row("all downloads until the first edit is checked", f"{check_bytes / 1e6:.2f} MB", "9 MB"),
        Row(f"{found}, with nothing loaded", _format_seconds(cold_s), "10 s"),
        Row(f"{found}, after another edit", _format_seconds(warm_s), "1 s"),
    ]


def _time_check(page: Page) -> float:
    editor = page.locator("ballotproof-edit").first
    seconds = float(editor.evaluate(TIME_A_CHECK))
    said = editor.locator(".message").inner_text()
    if not said.startswith("election_safety violated in 10 steps"):
        raise Failed(f"the first editor says: {said}")
    return seconds


def _format_seconds(times: list[float]) -> str:
    return f"{statistics.median(times):.2f} s ({min(times):.2f}-{max(times):.2f})"


@contextmanager
def _serve_compressed(site: Path) -> Iterator[tuple[str, list[int]]]:
    """Serve a folder. Yield its address, and a list that collects the size of each response."""
    sent: list[int] = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            file = (site / self.path.partition("?")[0].lstrip("/")).resolve()
            if not file.is_file() or not file.is_relative_to(site.resolve()):
                self.send_error(404)
                return
            body = file.read_bytes()
            self.send_response(200)
            if file.suffix != ".bin":  # those are compressed already
                body = gzip.compress(body, compresslevel=6)
                self.send_header("Content-Encoding", "gzip")
            self.send_header("Content-Type", mimetypes.guess_type(file)[0] or "text/plain")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            sent.append(len(body))
            self.wfile.write(body)

        def log_message(self, format: str, *args: object) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}", sent
        finally:
            server.shutdown()
