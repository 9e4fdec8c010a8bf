"""The ``{live-cluster}`` directive: five Raft servers, or with ``:paxos:`` five Paxos servers.

The build records a tour with the simulator. The page plays that recording until the reader gives a
command, and then continues the same run under Pyodide. Without JavaScript the tour is a table. The
scripts are in ``docs/_live_cluster``.
"""

from __future__ import annotations

from collections.abc import Iterator
from html import escape
from pathlib import Path
from typing import Any

import msgspec
from docutils import nodes  # type: ignore[import-untyped]  # it has no types
from docutils.parsers.rst import directives  # type: ignore[import-untyped]  # it has no types
from msgspec.structs import replace
from runs import unindexed
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from ballotproof.impl.host.simulator.animation_frames import Frame, ServerView
from ballotproof.impl.host.simulator.interactive import Command, CommandName, Script, ScriptPlayer
from ballotproof.model_check.answers.player import HERE as PLAYER
from ballotproof.model_check.answers.player import bundle_script

SOURCES = Path(__file__).parents[1] / "_live_cluster"
SCRIPTS = [
    *(PLAYER / name for name in ("words.js", "roles.js")),
    *(SOURCES / name for name in ("words.js", "timeline.js", "views.js", "cluster.js")),
]

TOUR_SEED = 1
TOUR_END = 1600
TOUR: list[tuple[int, CommandName, str]] = [
    (260, "request", "leader"),
    (380, "stop", "leader"),
    (680, "request", "leader"),
    (780, "restart", "crashed"),
    (920, "partition", "leader"),
    (940, "request", "leader"),
    (1440, "join", "partitioned"),
]
"""The time of each command, and a description of the first server that it applies to."""

DUEL = Script(
    TOUR_SEED,
    "paxos_duel",
    (
        Command(10, "request", 1),
        Command(20, "request", 3),
        Command(220, "stop", 3),
        Command(380, "restart", 3),
        Command(400, "request", 3),
    ),
)
"""Two proposers duel until one crashes. It comes back, and has to propose its rival's value."""


def record_duel() -> tuple[Script, list[Frame]]:
    return DUEL, ScriptPlayer().compute_frames(DUEL, 0, 500)


def record_tour() -> tuple[Script, list[Frame]]:
    """Run the tour, and return its script and its frames."""
    session, script = ScriptPlayer(), Script(TOUR_SEED)
    for at, name, description in TOUR:
        servers = session.compute_frames(script, 0, at)[-1].servers
        target = next(
            node
            for node, server in enumerate(servers, 1)
            if server.role == description or (server.partitioned and description == "partitioned")
        )
        script = replace(script, commands=(*script.commands, Command(at, name, target)))
    return script, session.compute_frames(script, 0, TOUR_END)


def render_server(server: ServerView) -> str:
    terms = " ".join(f"t{term}" for term, _ in server.log)
    return f"{server.role}, term {server.term}<br>log [{terms}]"


def render_acceptor(server: ServerView) -> str:
    state = "crashed" if server.role == "crashed" else f"round {server.term}"
    return state if server.chosen is None else f"{state}<br>chosen: x={server.chosen}"


def render_rows(script: Script, frames: list[Frame]) -> Iterator[str]:
    """Yield a table row for each command, each election and the end of the run."""
    commands = {command.at: f"{command.name} s{command.target}" for command in script.commands}
    render, leads = (
        (render_acceptor, "proposes") if script is DUEL else (render_server, "is elected")
    )
    for frame in frames:
        elected = [f"s{n.server} {leads}" for n in frame.notices if n.kind == "leader"]
        event = commands.get(frame.time) or "".join(elected) or "end" * (frame is frames[-1])
        if event:
            cells = "".join(f"<td>{render(server)}</td>" for server in frame.servers)
            yield f'<tr><th scope="row">{frame.time} ms<br>{escape(event)}</th>{cells}</tr>'


class LiveCluster(SphinxDirective):
    """The cluster, from the millisecond ``:start:``. The content is for readers on a code host."""

    has_content = True
    option_spec = {"paxos": directives.flag, "start": int}  # noqa: RUF012  # as docutils has it

    def run(self) -> list[nodes.Node]:
        self.env.metadata[self.env.docname]["live_cluster"] = True
        protocol = "paxos" if "paxos" in self.options else "raft"
        script, frames = record_duel() if protocol == "paxos" else record_tour()
        loader = "../" * self.env.docname.count("/") + "_static/playground/python.js"
        recording = {
            "script": script,
            "frames": frames,
            "loader": loader if self.config.playground else None,
        }
        data = msgspec.json.encode(recording).decode().replace("<", "\\u003c")
        head = "".join(f'<th scope="col">s{n}</th>' for n, _ in enumerate(frames[0].servers, 1))
        table = (
            '<div class="table-wrapper"><table class="docutils" lang="en">'
            "<caption>A recorded run. With JavaScript you can operate the cluster.</caption>"
            f'<tr><th scope="col">event</th>{head}</tr>{"".join(render_rows(script, frames))}'
            "</table></div>"
        )
        element = f'{table}<script type="application/json">{data}</script>'
        attributes = f'class="{protocol}" data-start="{self.options.get("start", 0)}"'
        return [unindexed(f"<ballotproof-cluster {attributes}>{element}</ballotproof-cluster>")]


def write_assets(app: Sphinx) -> None:
    """Write the script and the style sheet into the site."""
    folder = Path(app.outdir) / "_static"
    folder.mkdir(parents=True, exist_ok=True)
    script = bundle_script("ballotproof-cluster", SCRIPTS)
    (folder / "live_cluster.js").write_text(script, encoding="utf-8")
    (folder / "live_cluster.css").write_bytes((SOURCES / "cluster.css").read_bytes())


def add_assets(app: Sphinx, page: str, *_: Any) -> None:
    """Load them only on the pages that have a cluster."""
    if app.env.metadata.get(page, {}).get("live_cluster"):
        app.add_css_file("live_cluster.css", priority=600)
        app.add_js_file("live_cluster.js", loading_method="defer")


def setup(app: Sphinx) -> dict[str, bool]:
    app.add_directive("live-cluster", LiveCluster)
    app.connect("builder-inited", write_assets)
    app.connect("html-page-context", add_assets)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
