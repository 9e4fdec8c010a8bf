"""Helpers of the browser tests: build some pages of the site, serve them, and inspect them."""

from __future__ import annotations

import subprocess
import sys
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

import pytest
from playwright.sync_api import expect

from .pages import DOCS

MODULES = Path(__file__).with_name("node_modules")
with_modules = pytest.mark.skipif(not MODULES.exists(), reason="`make player` installs them")
with_playground = pytest.mark.skipif(
    not any(DOCS.glob("_playground/node_modules/.wheels/*.whl")),
    reason="`make playground` installs Pyodide and the editor",
)

BUILD = """
import sys
from sphinx.cmd.build import main
out, chinese, *options = sys.argv[1:]
failed = main([*options, out])
sys.exit(failed or chinese == "True" and main([*options, f"{out}/zh_CN", "-D", "language=zh_CN"]))
"""


def build_site(folder, pages, *, chinese=False, playground=True, **settings):
    """Build the pages, given as ``index.md,glossary.md``, as `make site` builds them all."""
    options = ["-Q", "-t", "site", "-D", f"include_patterns={pages}", DOCS]
    options += [] if playground else ["-D", "playground=0"]
    options += [f"-D{name}={value}" for name, value in settings.items()]
    subprocess.run([sys.executable, "-c", BUILD, folder, str(chinese), *options], check=True)


@contextmanager
def serving(server):
    with server:
        Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def static(folder):
    handler = partial(SimpleHTTPRequestHandler, directory=folder)
    return serving(ThreadingHTTPServer(("127.0.0.1", 0), handler))


def press(where, *names):
    for name in names:
        where.get_by_role("button", name=name, exact=True).click()


def shows(where, step):
    expect(where.locator(".now b")).to_have_text(step)


def too_wide(tab):
    found = []
    for width in (360, 768, 1100, 1920):
        tab.set_viewport_size({"width": width, "height": 800})
        if tab.evaluate("document.documentElement.scrollWidth") > width:
            found.append(width)
    return found


def serious(tab):
    """What axe finds, in light and in dark."""
    tab.add_script_tag(path=MODULES / "axe-core" / "axe.min.js")
    found = []
    for scheme, rules in (("light", {}), ("dark", {"runOnly": ["color-contrast"]})):
        tab.emulate_media(color_scheme=scheme)
        ask = "async (x) => (await axe.run({...x, resultTypes: ['violations']})).violations"
        found += [
            (scheme, v["id"], [node["html"][:120] for node in v["nodes"][:3]])
            for v in tab.evaluate(ask, rules)
            if v["impact"] in ("serious", "critical")
        ]
    return found
