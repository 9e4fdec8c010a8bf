"""The HTML status page: the cluster as this server sees it, in the colours of the documentation."""

from __future__ import annotations

import math
from collections.abc import Iterable
from html import escape

from ...address import format_server_name
from ...cluster.health import Problem
from ...cluster.node import Node
from ...cluster.replica import Replica
from ...cluster.spans import format_key

__all__ = ["HEADERS", "render_status_page"]

HEADERS = (
    b"Content-Type: text/html; charset=utf-8\r\nCache-Control: no-store\r\n"
    b"Content-Security-Policy: default-src 'none'; style-src 'unsafe-inline'\r\n"
)

STYLE = """
:root { --ink:#1c2430; --line:#c4ccd8; --point:#1d4f91; --bad:#a8322a; --ground:#fff }
@media (prefers-color-scheme: dark) {
  :root { --ink:#e6eaf0; --line:#465366; --point:#9cc3f5; --bad:#ef8a80; --ground:#14181e } }
body { font:16px/1.5 system-ui,sans-serif; color:var(--ink); background:var(--ground);
  max-width:56rem; margin:2rem auto; padding:0 1rem }
a { color:var(--point) } .problem { color:var(--bad) }
table { border-collapse:collapse; width:100% }
td,th { text-align:left; padding:.3rem .6rem .3rem 0; border-bottom:1px solid var(--line);
  overflow-wrap:anywhere }
figure { display:inline-block; width:17rem; margin:0 1rem 1rem 0; text-align:center }
circle { fill:var(--ground); stroke:var(--point); stroke-width:2 }
line { stroke:var(--line); stroke-width:2 }
text { fill:var(--ink); text-anchor:middle; font-size:13px }
.leader circle { fill:var(--point) } .leader circle + text { fill:var(--ground) }
.learner circle { stroke-dasharray:5 4 } .silent circle { stroke:var(--bad); stroke-dasharray:2 4 }
"""


def render_status_page(node: Node, cluster: str, problems: Iterable[Problem] = ()) -> bytes:
    """Return the page. With authentication enabled it shows no keys."""
    directory, title = (
        node.directory,
        escape(f"Cluster {cluster}, seen from {format_server_name(node.me)}"),
    )
    members = [
        (
            format_server_name(n),
            m.url or "not started",
            m.peer,
            "yes" if node.is_peer_probably_alive(n) else "no",
        )
        for n, m in sorted(directory.members.items())
    ]
    ranges = [
        (
            "(hidden)" if node.first_group_state.access.enabled else format_key(start),
            group,
            node.meter.traffic[start],
        )
        for start, group in zip(directory.starts, directory.owners, strict=True)
    ]
    sharded = _render_table("Ranges", ("from key", "group", "recent requests"), ranges)
    return (
        f'<!doctype html><html lang="en"><meta charset="utf-8"><title>{title}</title>'
        '<meta name="viewport" content="width=device-width"><meta http-equiv="refresh" content="2">'
        f"<style>{STYLE}</style><main><h1>{title}</h1>"
        + "".join(f'<p class="problem">Problem: {escape(x.text)}.</p>' for x in problems)
        + "".join(_render_raft_group_diagram(node, replica) for replica in node.replicas.values())
        + _render_table("Members", ("name", "for clients", "for servers", "heard"), members)
        + (sharded if len(ranges) > 1 else "")
        + '<p><a href="metrics">Metrics</a></p></main></html>'
    ).encode()


def _render_table(title: str, head: Iterable[str], rows: Iterable[Iterable[object]]) -> str:
    cells = ["".join(f"<th>{x}</th>" for x in head)]
    cells += ["".join(f"<td>{escape(str(x))}</td>" for x in row) for row in rows]
    return f"<h2>{title}</h2><table>{''.join(f'<tr>{x}</tr>' for x in cells)}</table>"


def _render_raft_group_diagram(node: Node, replica: Replica) -> str:
    """Draw the servers in a ring, with a line from the leader to each live one."""
    core, members = replica.core, replica.core.configuration.members
    angles = {n: 2 * math.pi * i / len(members) for i, n in enumerate(members)}
    at = {n: (round(85 * math.sin(a)), round(-85 * math.cos(a))) for n, a in angles.items()}
    lines, servers, said = "", "", list[str]()
    for n, (x, y) in at.items():
        role = "follower" if core.configuration.votes(n) else "learner"
        if not node.is_peer_probably_alive(n):
            role = "silent"
        elif n == core.leader:
            role = "leader"
        elif (
            core.leader is not None
            and core.leader in at
            and node.is_peer_probably_alive(core.leader)
        ):
            lines += '<line x1="{}" y1="{}" x2="{}" y2="{}"/>'.format(x, y, *at[core.leader])
        said.append(f"{format_server_name(n)} {role}")
        servers += (
            f'<g class="{role}" transform="translate({x} {y})"><circle r="22"/>'
            f'<text y="5">{format_server_name(n)}</text><text y="{-28 if y < 0 else 38}">'
            f"{role}</text></g>"
        )
    return (
        f'<figure><svg viewBox="-130 -130 260 260" role="img" aria-label="{", ".join(said)}">'
        f"{lines}{servers}</svg><figcaption><b>Group {replica.group}</b>, term {core.term}<br>"
        f"{core.commit} of {core.log.last_index} entries committed</figcaption></figure>"
    )
