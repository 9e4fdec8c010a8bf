"""Logs of Raft servers for ``ballotproof conform``, with only what a server knows itself.

Each server writes its input (a message, a timer or a command), the requests that it sent, and its
state afterwards. It does not write that it won an election or committed an entry; the validator has
to infer when that happened. Nothing here looks at other servers, so real ones can write the same
log.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

import msgspec

from ....model_check.observed.logs.json_values import encode_value
from ....spec.raft import replication as text
from ...core import Receive, SetTimer, TimerExpired
from ...host.observed import Observed
from ...raft import requests
from ...raft.server import Role, Timer
from ..refinement import Packet
from ..stepwise import sends_counted_despite_crash
from .replication import ReplicationCluster

__all__ = ["UNSEEN", "RaftLog"]

UNSEEN = ("become_leader", "advance_commit")
"""The actions for which a server writes no line. ``client_request`` must not be among them: an
unseen one would explain any command in an entry."""

SEEN_OF = ("term", "voted_for", "role", "commit")


class RaftLog:
    """Records a log in ``lines``. Pass it to the simulator as ``observe``."""

    def __init__(self, cluster: ReplicationCluster) -> None:
        self.cluster = cluster
        self.head: dict[str, Any] = {
            "spec": "raft.replication",
            "sizes": {sort.__name__: n for sort, n in cluster.model.sizes.items()},
            "constants": dict(cluster.model.constants),
            "restarts": cluster.model.restarts,
            "unseen": list(UNSEEN),
        }
        self.lines = [self.head]

    def __call__(self, x: Observed) -> None:
        for line in self.lines_of(x):
            line["at"] = len(self.lines)
            self.lines.append(line)

    def lines_of(self, x: Observed) -> list[dict[str, Any]]:
        """Return the lines for one step, without timestamps."""
        lines = list(self.steps_of(x))
        if lines:
            if lines[-1]["step"] == "client_request" and x.after.commit > x.before.commit:
                lines.append({})  # a single server commits in an unseen step after the request
            lines[-1]["state"] = {**lines[-1].get("state", {}), **self.state_of(x)}
        return lines

    def text(self) -> str:
        return "".join(msgspec.json.encode(line).decode() + "\n" for line in self.lines)

    def steps_of(self, x: Observed) -> Iterator[dict[str, Any]]:
        """Yield the lines for a step's input, the requests that it sent, and any restart."""
        cluster = self.cluster
        s = cluster.server[x.node]
        if x.given is not None and (x.crashed is None or x.crashed > 0):
            yield from self.given(x)
            if self.has_won_election(x):  # in the specification, the no-op is a client request
                no_op = {"s": encode_value(s), "v": encode_value(cluster.nothing)}
                yield {"step": "client_request", "with": no_op}
            for e in sends_counted_despite_crash(x.effects, x.crashed):
                m = cluster.message(Packet(x.node, e.to, e.message))
                if isinstance(m, text.RequestVote | text.AppendEntries):
                    asks = isinstance(m, text.RequestVote)
                    yield {  # replies are part of the step that handles the request
                        "step": "request_vote" if asks else "append_entries",
                        "with": {"s": encode_value(s), "r": encode_value(m.dest)},
                        "state": {"network": {"has": [encode_value(m)]}},
                    }
        if x.crashed is not None:
            yield {"step": "restart", "with": {"node": encode_value(s)}}

    def has_won_election(self, x: Observed) -> bool:
        """Whether a step made the server a leader. Its effects show that even after a crash."""
        return x.before.role is not Role.LEADER and any(
            isinstance(e, SetTimer) and e.timer is Timer.HEARTBEAT for e in x.effects
        )

    def given(self, x: Observed) -> Iterator[dict[str, Any]]:
        """Yield the line for a step's input, if it has one."""
        cluster = self.cluster
        s = encode_value(cluster.server[x.node])
        match x.given:
            case TimerExpired(Timer.ELECTION) if x.before.role is not Role.LEADER:
                term = cluster.term[x.before.term + 1]
                yield {"step": "timeout", "with": {"s": s, "t": encode_value(term)}}
            case requests.Propose(command) if x.before.role is Role.LEADER:
                value = encode_value(cluster.value(command))
                yield {"step": "client_request", "with": {"s": s, "v": value}}
            case Receive(sender, message):
                m = cluster.message(Packet(sender, x.node, message))
                step = HANDLERS[type(m).__name__]
                yield {"step": step, "with": {"m": encode_value(m)}}
            case _:
                pass

    def state_of(self, x: Observed) -> dict[str, Any]:
        """Return the fields of the server's state that the log records."""
        s = encode_value(self.cluster.server[x.node])
        known: Sequence[Any] = self.cluster.local(x.after)
        names = ("term", "voted_for", "log", "role", "commit")
        return {
            name: {s: encode_value(value)}
            for name, value in zip(names, known, strict=False)
            if name in SEEN_OF
        }


HANDLERS = {
    "RequestVote": "handle_request_vote",
    "Vote": "handle_vote",
    "AppendEntries": "handle_append_entries",
    "AppendReply": "handle_append_reply",
}
