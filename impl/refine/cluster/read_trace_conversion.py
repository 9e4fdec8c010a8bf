"""Convert one group's rounds, leases and reads into lines for :mod:`spec.raft.deployed`.

Each server's clock is used as recorded, except that it starts at 0 and stops while the server is
down. So a log shows that each server honours its lease and its promises by its own clock. That
clocks run at nearly the same rate is an assumption, which no trace can show.
"""

from __future__ import annotations

from bisect import bisect_right, insort
from collections import Counter, defaultdict
from collections.abc import Iterator

from ...address import format_server_name
from ...cluster.trace import Asked, RaftStateSummary, Served, Step, Told
from ...core import NodeId
from ...raft.messages import AppendReply, SnapshotReply
from ...raft.server import Role
from .log_lines import Line, make_log_line

__all__ = ["ReadTraceConverter"]


class ReadTraceConverter:
    def __init__(self) -> None:
        self.clock: Counter[NodeId] = Counter()
        self.offset: dict[NodeId, int] = {}
        self.began: dict[tuple[int, int], int] = {}
        self.echoes: set[tuple[NodeId, int, int]] = set()
        self.echoed: Counter[tuple[NodeId, int]] = Counter()
        self.pending: dict[tuple[NodeId, int], Line] = {}
        self.asked: Counter[NodeId] = Counter()
        self.numbers: dict[tuple[NodeId, int], int] = {}
        # since the server's last start
        self.moments: dict[NodeId, list[int]] = defaultdict(list)
        self.told: dict[NodeId, list[tuple[int, int]]] = defaultdict(list)

    def record_replica_start(self, node: NodeId, now: int) -> None:
        self.offset[node] = self.clock[node] - now
        self.moments[node], self.told[node] = [], []

    def emit_clock_tick_lines(self, node: NodeId, now: int) -> Iterator[Line]:
        if (now := now + self.offset[node]) != self.clock[node]:
            self.clock[node] = now
            yield make_log_line("tick", s=format_server_name(node), now=now)

    def heartbeat_round_to_json(self, term: int, number: int) -> Line:
        return {"term": f"t{term}", "number": number, "began": self.began.get((term, number), 0)}

    def emit_round_and_read_lines_for_step(
        self, node: NodeId, old: RaftStateSummary, x: Step
    ) -> Iterator[Line]:
        """Yield a step's lines. Many messages echo a round, but only the first changes anything."""
        s, new = format_server_name(node), x.after
        for _, m in x.sent:
            if isinstance(m, AppendReply | SnapshotReply) and m.round:
                if (node, m.term, m.round) not in self.echoes:
                    self.echoes.add((node, m.term, m.round))
                    yield make_log_line(
                        "echo", s=s, m=self.heartbeat_round_to_json(m.term, m.round)
                    )
        if new.role is Role.LEADER:
            yield from self.emit_leader_round_and_read_lines(node, old, x)
        for name, index in x.ready:
            yield make_log_line(
                "grant", s=s, p=self.pending.pop((node, name), {}) | {"index": index}
            )

    def emit_leader_round_and_read_lines(
        self, node: NodeId, old: RaftStateSummary, x: Step
    ) -> Iterator[Line]:
        s, new, term = format_server_name(node), x.after, f"t{x.after.term}"
        if x.received is not None:
            sender, m = x.received
            if isinstance(m, AppendReply | SnapshotReply) and m.term == new.term:
                if m.round > self.echoed[sender, m.term]:
                    self.echoed[sender, m.term] = m.round
                    echo = {"source": format_server_name(sender), "term": term, "number": m.round}
                    yield make_log_line("handle_echo", s=s, m=echo)
        if x.took is not None:
            name, asker, question = x.took
            r, n = format_server_name(asker), self.numbers.get((asker, question), 0)
            leased = new.round == old.round and name in dict(x.ready)
            self.pending[node, name] = {
                "question": {"server": r, "number": n},
                "term": term,
                "round": 0 if leased else old.round + 1,
            }
            yield make_log_line("take_by_lease" if leased else "take", s=s, r=r, n=n)
        for number in range(old.round + 1, new.round + 1):
            self.began[new.term, number] = self.clock[node]
            yield make_log_line("begin_round", s=s)
        if new.confirmed > old.confirmed:
            yield make_log_line(
                "confirm", s=s, m=self.heartbeat_round_to_json(new.term, new.confirmed)
            )

    def emit_read_event_lines(self, node: NodeId, x: Asked | Told | Served) -> Iterator[Line]:
        s, told, moments = format_server_name(node), self.told[node], self.moments[node]
        match x:
            case Asked():
                self.numbers[node, x.name] = self.asked[node] = self.asked[node] + 1
                moments.append(x.moment)
                yield make_log_line("ask", s=s)
            case Told():
                insort(told, (self.numbers.get((node, x.name), 0), x.index))
            case Served():
                # Choose the grant that best justifies the read: the lowest index granted to a
                # request made after it arrived. Failing that, take the last earlier one, which
                # validation rejects.
                n = self.asked[node] - len(moments) + bisect_right(moments, x.came) + 1
                since = told[bisect_right(told, (n, -1)) :] or told[-1:] or [(n, 0)]
                number, index = min(since, key=lambda grant: grant[1])
                grant = {"question": {"server": s, "number": number}, "index": index}
                yield make_log_line("answer", g=grant, n=n) | {
                    "state": {"executed_to": {s: x.index}}
                }
