"""Embed the browser player, which steps through a behaviour, in HTML pages and the manual.

The player is one script and one style sheet, and loads nothing else. A page includes each once, a
``<ballotproof-run>`` for each behaviour, and a ``<ballotproof-explorer>`` for each model.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from functools import cache
from html import escape
from importlib.resources import files
from importlib.resources.abc import Traversable

from .explorer import Explorer, ExplorerData
from .trace_data import TraceData, build_trace_data

__all__ = [
    "Explorer",
    "ExplorerData",
    "TraceData",
    "build_trace_data",
    "bundle_script",
    "player_script",
    "player_style",
    "render_player_html",
]


HERE = files(__name__)
PARTS = ("words.js", "roles.js", "figure.js", "panels.js", "player.js", "explorer.js")


@cache
def player_script() -> str:
    """Bundle Preact and the player."""
    return bundle_script("ballotproof-run", [HERE.joinpath(name) for name in PARTS])


def bundle_script(element: str, sources: Sequence[Traversable]) -> str:
    """Bundle Preact and the scripts that define a custom element. The bundle defines no global
    names, and runs only once even if several notebook outputs include it."""
    library, *parts = (
        file.read_text(encoding="utf-8") for file in (HERE.joinpath("preact.min.js"), *sources)
    )
    return "\n".join(
        [
            f'if (!customElements.get("{element}")) (() => {{',
            f"const module = {{}};\n{library}const preact = module.exports;",
            *parts,
            "})();",
        ]
    )


@cache
def player_style() -> str:
    return HERE.joinpath("player.css").read_text(encoding="utf-8")


def render_player_html(story: TraceData | ExplorerData, otherwise: str, name: str = "") -> str:
    """Return the HTML element for a behaviour or a model. ``otherwise`` is the fallback without
    scripts; ``name``, if given, is the key under which the page's URL stores the position.

    In HTML ``</`` closes a script and ``<!--`` may reopen one, so the data encodes ``<`` as a JSON
    escape (HTML Living Standard, 4.12.1.3).
    """
    data = json.dumps(story, ensure_ascii=False, separators=(",", ":")).replace("<", "\\u003c")
    own = f' id="{escape(name)}"' if name else ""
    tag = "ballotproof-run" if "moments" in story else "ballotproof-explorer"
    return f'<{tag}{own}>\n{otherwise}\n<script type="application/json">{data}</script>\n</{tag}>'
