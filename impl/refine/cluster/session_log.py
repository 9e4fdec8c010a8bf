"""Convert the executions of one group's state machines into a log for
:mod:`spec.raft.pipelined_sessions`.

The group's log comes first, from which the specification derives which commands take effect. It is
followed by what each server did with each command.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Mapping, Sequence

from ...address import format_server_name
from ...cluster.trace import Event, Loaded, Ran, Step
from ...core import NodeId
from .log_lines import Line, make_log_line

__all__ = ["convert_trace_to_session_spec_log"]


def convert_trace_to_session_spec_log(events: Mapping[NodeId, Sequence[Event]]) -> list[Line]:
    """Return the log's header and lines, or nothing if no session was opened."""
    every = [x for some in events.values() for x in some if isinstance(x, Ran)]
    if not every:
        return []
    names = sorted({name for x in every for name in (x.session, *x.ended)})
    clients = {name: f"c{n}" for n, name in enumerate(names, 1)}
    lines, places = list[Line](), list[int]()
    for index, ran in sorted({x.index: x for x in every}.items()):
        if ran.number:
            places.append(index)
            lines.append(
                make_log_line("commit", c=clients[ran.session], n=ran.number, oldest=ran.oldest)
            )
        else:
            lines += [make_log_line("end", c=clients[name]) for name in ran.ended]
            lines.append(make_log_line("open", c=clients[ran.session]))
    for node, some in events.items():
        s = format_server_name(node)
        for x in some:
            if isinstance(x, Step) and x.founders is not None:
                lines.append(make_log_line("restore", s=s, n=0))
            elif isinstance(x, Loaded):
                lines.append(make_log_line("restore", s=s, n=bisect_right(places, x.index)))
            elif isinstance(x, Ran) and x.number:
                place = bisect_right(places, x.index)
                it = {"place": place, "client": clients[x.session], "number": x.number}
                lines += [make_log_line("execute", s=s, x=it)] * min(x.times, 2) or [
                    make_log_line("skip", s=s, x=it)
                ]
    head = {
        "spec": "raft.pipelined_sessions",
        "sizes": {"Server": max(events) + 1, "Client": len(clients)},
        "constants": {"numbers": max(x.number for x in every), "max_log": len(places)},
        "unseen": [],
    }
    return [head, *lines]
