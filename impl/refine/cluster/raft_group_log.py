"""Convert the steps of one group's Raft cores into a log for :mod:`spec.raft.deployed`.

This module checks nothing; it only translates. Each line names the action that a step should be,
the messages that it sent, and the server's state after it. Steps are ordered so that nothing is
received before it is sent. A step reads and changes only one server, so any such order will do.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from ...address import format_server_name
from ...cluster.messages import is_removal_notice
from ...cluster.trace import Asked, Event, Fed, Loaded, RaftStateSummary, Ran, Step, Told
from ...core import NodeId
from ...raft import messages as said
from ...raft.configuration import Configuration
from ...raft.log import Entry
from ...raft.server import Role, Timer
from .log_lines import COMMANDS, Line, make_log_line
from .read_trace_conversion import ReadTraceConverter

__all__ = ["convert_group_trace_to_log"]

HANDLERS = {
    said.RequestVote: "handle_request_vote",
    said.VoteReply: "handle_vote",
    said.PreVote: "handle_request_pre_vote",
    said.PreVoteReply: "handle_pre_vote_reply",
    said.AppendEntries: "handle_append_entries",
    said.AppendReply: "handle_append_reply",
    said.SnapshotReply: "handle_append_reply",
    said.InstallSnapshot: "handle_install_snapshot",
}
NETWORKS = {
    said.PreVote: "polls",
    said.PreVoteReply: "polls",
    said.TimeoutNow: "transfers",
    said.InstallSnapshot: "snapshots",
}


def convert_group_trace_to_log(steps: Mapping[NodeId, Sequence[Event]]) -> list[Line]:
    """Return the log's header and lines. Time is logged only if some server uses leases."""
    every = [x for some in steps.values() for x in some if isinstance(x, Step)]
    founders = max(x.founders or () for x in every)
    lease, timeout = max(x.ticks or (0, 0) for x in every)
    writer = GroupTraceConverter(timed=lease > 0)
    lines = [y for node, x in sort_causally(steps) for y in writer.log_lines_for_event(node, x)]
    horizon = max(writer.reads.clock.values(), default=0)
    servers = {*steps, *founders, *(to for x in every for to, _ in x.sent)}
    members: list[object] = [f"{v}:{n + 1}" for voters, v in writer.voters.items() for n in voters]
    head = {
        "spec": "raft.deployed",
        "sizes": {
            "Server": max(servers) + 1,
            "Term": max(x.after.term for x in every) + 2,
            "Value": COMMANDS + len(writer.voters),
        },
        "constants": {"founders": [n + 1 for n in founders]}
        | {"lease": lease, "min_timeout": lease and timeout, "skew": horizon, "horizon": horizon}
        | ({"members": members} if members else {}),
        "restarts": sum(x.founders is not None for x in every),
        "unseen": [],
    }
    return [head, *lines]


def sort_causally(steps: Mapping[NodeId, Sequence[Event]]) -> Iterator[tuple[NodeId, Event]]:
    """Merge the servers' events in a causal order.

    No event waits for a message that is never sent, and if all servers wait for each other, one
    proceeds anyway. Validation then rejects those lines.
    """
    left = {
        node: deque(pair_events_with_sent_messages(node, some))
        for node, some in steps.items()
        if some
    }
    unsent = {m for some in left.values() for _, sent in some for m in sent}
    while left:
        ready = [
            n for n, q in left.items() if find_send_that_event_awaits(n, q[0][0]) not in unsent
        ]
        for node in ready or [min(left)]:
            x, sent = left[node].popleft()
            unsent.difference_update(sent)
            yield node, x
            if not left[node]:
                del left[node]


def pair_events_with_sent_messages(
    node: NodeId, events: Sequence[Event]
) -> Iterator[tuple[Event, list[object]]]:
    """Pair each event with what it sends, for which other events may wait."""
    askers: dict[int, tuple[NodeId, int]] = {}
    for x in events:
        sent: list[object] = [(node, x.name)] if isinstance(x, Asked) else []
        if isinstance(x, Step):
            if x.took is not None:
                askers[x.took[0]] = x.took[1:]
            sent += [(to, node, m) for to, m in x.sent]
            sent += [(askers.get(name), index) for name, index in x.ready]
        yield x, sent


def find_send_that_event_awaits(node: NodeId, x: Event) -> object:
    """Return the message, request or read index that must have been sent before, or None."""
    if isinstance(x, Told):
        return (node, x.name), x.index
    if isinstance(x, Step) and x.received is not None:
        return node, *x.received
    return x.took[1:] if isinstance(x, Step) and x.took is not None else None


class GroupTraceConverter:
    """Converts trace events into log lines.

    In the specification a configuration is a value, and one that changes only learners is an
    ordinary command. ``voters`` maps each set of voters to the number of its value.
    """

    def __init__(self, *, timed: bool) -> None:
        self.timed, self.reads = timed, ReadTraceConverter()
        self.voters: dict[tuple[NodeId, ...], int] = {}
        self.changes: dict[tuple[int, int], int] = {}
        self.match: Counter[tuple[NodeId, int]] = Counter()
        self.known: dict[NodeId, RaftStateSummary] = {}

    def number_configuration(self, old: RaftStateSummary, new: Configuration) -> int | None:
        """Return the value of a new configuration; None if it changes only learners."""
        if new.voters == old.voters:
            return None
        return self.voters.setdefault(new.voters, COMMANDS + len(self.voters) + 1)

    def entry_to_json(self, index: int, entry: Entry) -> Line:
        number = self.changes.get((index, entry.term), 1)
        if isinstance(entry.payload, bytes):
            number = 2 + int.from_bytes(entry.payload) % (COMMANDS - 1)
        return {"term": f"t{entry.term}", "value": f"v{number}"}

    def message_to_json(self, sender: NodeId, to: NodeId, m: said.Message) -> Line:
        found: Line = {
            "is": type(m).__name__,
            "source": format_server_name(sender),
            "dest": format_server_name(to),
        }
        found["term"] = f"t{m.term}"
        match m:
            case said.RequestVote() | said.InstallSnapshot():
                return found | {"last_index": m.last_index, "last_term": f"t{m.last_term}"}
            case said.PreVote():
                last = {"last_index": m.last_index, "last_term": f"t{m.last_term}"}
                return found | last | {"is": "RequestPreVote", "term": f"t{m.term - 1}"}
            case said.PreVoteReply():
                return found | {"granted": m.granted, "term": f"t{m.term - m.granted}"}
            case said.VoteReply():
                return found | {"is": "Vote", "granted": m.granted}
            case said.AppendEntries():
                entry = self.entry_to_json(m.prev_index + 1, *m.entries) if m.entries else None
                before = {"prev_index": m.prev_index, "prev_term": f"t{m.prev_term}"}
                return found | before | {"entry": entry, "commit": m.commit}
            case said.AppendReply():
                return found | {"success": m.success, "match": m.match}
            case said.SnapshotReply():
                return found | {"is": "AppendReply", "success": False, "match": 0}
            case said.TimeoutNow():
                return found

    def log_lines_for_event(self, node: NodeId, x: Event) -> Iterator[Line]:
        s = format_server_name(node)
        match x:
            case Step():
                if x.founders is not None:
                    self.reads.record_replica_start(node, x.now)
                elif self.timed:
                    yield from self.reads.emit_clock_tick_lines(node, x.now)
                yield from self.log_lines_for_step(node, x)
            case Fed():
                v = self.entry_to_json(x.index, x.entry)["value"]
                yield make_log_line("execute", s=s, v=v) | {"state": {"executed_to": {s: x.index}}}
            case Loaded():
                yield make_log_line("restore", s=s, n=x.index)
            case Ran():
                pass  # it belongs to the session log
            case _:
                yield from self.reads.emit_read_event_lines(node, x)

    def log_lines_for_step(self, node: NodeId, x: Step) -> list[Line]:
        s, old, new = format_server_name(node), self.known.get(node, RaftStateSummary()), x.after
        self.known[node] = new
        received = None if x.received is None or is_removal_notice(x.received[1]) else x.received
        sent = tuple((to, m) for to, m in x.sent if not is_removal_notice(m))
        x = replace(x, received=received, sent=sent)
        state: Line = {
            "term": f"t{new.term}",
            "voted_for": None if new.voted_for is None else format_server_name(new.voted_for),
            "role": "FOLLOWER" if new.role is Role.PRE_CANDIDATE else new.role.name,
            "commit": new.commit,
            "snapshot": new.snapshot,
        }
        if x.founders is None:
            lines = [
                *self.log_lines_for_step_input(node, old, x),
                *self.log_lines_for_follow_up_actions(node, old, x),
            ]
            lines += self.reads.emit_round_and_read_lines_for_step(node, old, x)
            if not lines and new == old:
                return []
        else:
            lines = [make_log_line("lose_tail", s=s, n=new.last)] if new.last < old.last else []
            lines.append(make_log_line("restart", node=s))
            lines += [make_log_line("load_snapshot", s=s)] if new.snapshot else []
            base = new.last - len(x.entries)
            state["log"] = [{}] * base + [
                self.entry_to_json(*e) for e in enumerate(x.entries, base + 1)
            ]
        lines = lines or [{"state": {}}]
        lines[-1]["state"] |= {name: {s: value} for name, value in state.items()}
        for to, m in x.sent:
            network = lines[-1]["state"].setdefault(NETWORKS.get(type(m), "network"), {"has": []})
            network["has"].append(self.message_to_json(node, to, m))
        return lines

    def log_lines_for_step_input(
        self, node: NodeId, old: RaftStateSummary, x: Step
    ) -> Iterator[Line]:
        """Yield the lines for a step's input. An ignored request counts as lost."""
        s, new = format_server_name(node), x.after
        if x.received is not None:
            sender, m = x.received
            heard = self.message_to_json(sender, node, m)
            if isinstance(m, said.AppendReply):
                self.match[sender, m.term] = max(self.match[sender, m.term], m.match)
            if isinstance(m, said.TimeoutNow):
                if new.term > old.term:
                    yield make_log_line("handle_timeout_now", m=heard, t=f"t{new.term}")
                return
            if any(isinstance(reply, said.SnapshotReply) for _, reply in x.sent):
                yield make_log_line("handle_part", m=heard)
            elif x.sent or not isinstance(m, said.RequestVote | said.PreVote):
                yield make_log_line(HANDLERS[type(m)], m=heard)
        elif x.timer is Timer.ELECTION and old.hears:
            yield make_log_line("lose_touch", s=s)
        elif x.timer is Timer.ELECTION and (x.sent or new.term > old.term):
            yield make_log_line("suspect", s=s)
        elif x.timer is Timer.QUORUM and old.role is Role.LEADER:
            yield make_log_line("check_quorum", s=s)
        elif new.snapshot > old.snapshot:
            yield make_log_line("take_snapshot", s=s, n=new.snapshot)
        elif new.transfer is not None and old.transfer is None:
            yield make_log_line("transfer_leadership", s=s, r=format_server_name(new.transfer))
        elif new.transfer != old.transfer:
            yield make_log_line("abandon_transfer", s=s)
        if new.term > old.term and new.voted_for == node:
            yield make_log_line("timeout", s=s, t=f"t{new.term}")

    def log_lines_for_follow_up_actions(
        self, node: NodeId, old: RaftStateSummary, x: Step
    ) -> Iterator[Line]:
        """Yield the lines for what the server does next in the same step, in the only valid
        order."""
        s, new = format_server_name(node), x.after
        led = old.role is Role.LEADER and old.term == new.term
        if new.role is Role.LEADER and not led:
            yield make_log_line("become_leader", s=s)
        if led or new.role is Role.LEADER:
            for index, entry in enumerate(x.entries, old.last + 1):
                if isinstance(entry.payload, Configuration):
                    if number := self.number_configuration(old, entry.payload):
                        self.changes[index, entry.term] = number
                yield make_log_line(
                    "client_request", s=s, v=self.entry_to_json(index, entry)["value"]
                )
            if new.commit > old.commit:
                have = [r for r in new.voters if r == node or self.match[r, new.term] >= new.commit]
                q = "{" + ", ".join(map(format_server_name, sorted(have))) + "}"
                yield make_log_line("advance_commit", s=s, q=q, n=new.commit)
        for to, m in x.sent:
            r = format_server_name(to)
            match m:
                case said.PreVote():
                    yield make_log_line("request_pre_vote", s=s, r=r)
                case said.RequestVote():
                    yield make_log_line("request_vote", s=s, r=r)
                case said.TimeoutNow():
                    yield make_log_line("timeout_now", s=s, r=r)
                case said.AppendEntries():
                    yield make_log_line("replicate", s=s, r=r, n=m.prev_index, empty=not m.entries)
                case said.InstallSnapshot():
                    yield make_log_line("send_snapshot", s=s, r=r, n=m.last_index)
                case _:
                    pass  # a reply is part of the step that handles the request
        if led and new.role is not Role.LEADER and x.timer is not Timer.QUORUM:
            yield make_log_line("retire", s=s)
