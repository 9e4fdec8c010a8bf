"""Validate a simulated run of Raft against ``raft.deployed``, or :mod:`.all_features` if it must.

The run becomes a trace like those of ``serve``. A message with several entries is one message for
each entry there. Beyond such a trace, each step also shows the votes counted and the length of the
log, and a leader's progress is compared with the replies that it has received.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace as replace_model

import msgspec
from msgspec.structs import replace

from ....model_check.observed.logs import read
from ....model_check.observed.logs.trace_validation import TraceRejected, validate_trace
from ....model_check.runs.conform import build_model_from_log_header
from ...address import format_server_name
from ...cluster.trace import RaftStateSummary, Step, Tracer
from ...core import Deliver, NodeId, Receive, Send
from ...host.observed import Observed
from ...host.simulator.raft import RaftProgram
from ...host.simulator.results import Violation
from ...raft import messages as said
from ...raft import step as core
from ...raft.configuration import Configuration
from ...raft.requests import Applied, ForgetLeader, Read, Restored
from ...raft.server import Effects, Input, Role, Server
from ..cluster.log_lines import COMMANDS, Line, make_log_line
from ..cluster.raft_group_log import GroupTraceConverter
from ..recorded_runs import Started
from .all_features import AllFeatures

__all__ = ["validate_raft_run"]


def validate_raft_run(
    program: RaftProgram, recorded: Sequence[Observed | Started]
) -> tuple[str, Counter[str]]:
    """Return the specification that explains a run, and its actions. **Errors** Violation."""
    writer = SimulationConverter(program)
    lines = [(line, x) for x in recorded for line in writer.convert(x)]
    config, horizon = program.config, max(writer.reads.clock.values(), default=0)
    members = [f"{v}:{n + 1}" for (voters, _), v in writer.values.items() for n in voters]
    head = read.LogHeader(
        "raft.deployed",
        {
            "Server": len(program.nodes),
            "Term": max(x.term for x in writer.known.values()) + 2,
            "Value": COMMANDS + len(writer.values),
        },
        {"founders": [n + 1 for n in program.initial.voters], "skew": horizon, "horizon": horizon}
        | {"lease": config.lease_ticks, "min_timeout": config.lease_ticks and config.election_ticks}
        | ({"members": members} if members else {}),
        restarts=sum(isinstance(x, Started) for x in recorded),
    )
    model, name = build_model_from_log_header(head, None), "raft.deployed"
    joint = {v for (_, is_joint), v in writer.values.items() if is_joint}
    if joint or writer.diskless:
        constants = {**model.constants, "joint": joint}
        model = replace_model(model, protocol=AllFeatures, constants=constants)
        name = "AllFeatures"
    found = validate_trace(model, [msgspec.convert(x, read.LogLine) for x, _ in lines], 0, ())
    if isinstance(found, TraceRejected):
        line, x = lines[found.number - 1]
        cause = f"handles {x.given} at tick {x.time}" if isinstance(x, Observed) else "starts"
        raise Violation(
            f"server {x.node} {cause}, and {name} does not allow "
            f"{line.get('step', 'its state')} {line.get('with', '')}: {'; '.join(found.why)}"
        )
    return name, found.taken


def split_entries(m: said.Message) -> list[said.Message]:
    """Return one message for each entry of an AppendEntries; any other message as it is."""
    if not isinstance(m, said.AppendEntries) or len(m.entries) < 2:
        return [m]
    terms = [m.prev_term, *(entry.term for entry in m.entries)]
    return [
        replace(m, prev_index=m.prev_index + i, prev_term=terms[i], entries=(entry,))
        for i, entry in enumerate(m.entries)
    ]


class SimulationConverter(GroupTraceConverter):
    """``values`` numbers the configurations, by their voters and whether they are joint."""

    def __init__(self, program: RaftProgram) -> None:
        super().__init__(timed=program.config.lease_ticks > 0)
        self.program = program
        self.now: dict[NodeId, int] = {}
        self.values: dict[tuple[tuple[NodeId, ...], bool], int] = {}
        self.round_starts: dict[tuple[int, int], int] = {}  # by term and round
        self.diskless: set[NodeId] = set()
        self.diskless_replies: set[int] = set()  # by identity: an equal one may have come before
        self.configuration = program.initial  # of the server that takes the step, before it

    def convert(self, x: Observed | Started) -> Iterator[Line]:
        if isinstance(x, Started) and x.lost:
            self.diskless.add(x.node)
        if x.node in self.diskless:
            if isinstance(x, Observed):
                self.check_diskless_step(x)
        elif isinstance(x, Started):
            self.now[x.node], tracer = x.now, Tracer()
            tracer.record_replica_start(0, x.now, self.program.initial.voters, x.core)
            if x.core.snapshot is not None:
                tracer.record_applied_entry(0, Restored(x.core.snapshot))
            for event in tracer.steps:
                yield from self.log_lines_for_event(x.node, event)
        else:
            self.now[x.node] = getattr(x.given, "now", self.now[x.node])
            yield from self.convert_observed(x)
            self.check_progress_and_snapshot(x.before, x.after)
            self.check_lease(x)

    def convert_observed(self, x: Observed) -> Iterator[Line]:
        s, given, before, effects = format_server_name(x.node), x.given, x.before, x.effects
        if isinstance(given, ForgetLeader) and self.known[x.node].hears and not x.after.recent:
            yield make_log_line("lose_touch", s=s)
        if isinstance(given, Receive):
            m, progress = given.message, dict(before.progress).get(given.sender)
            acknowledges = isinstance(m, said.AppendReply | said.SnapshotReply)
            if id(m) in self.diskless_replies:
                r, alive = format_server_name(given.sender), acknowledges and progress is not None
                admits = alive and not (m.counts and before.progress_of(given.sender).counts)
                yield make_log_line(
                    "hear_diskless", s=s, r=r, t=f"t{m.term}", alive=alive, admits=admits
                )
                given = None
            elif acknowledges and m.term <= before.term and not (progress and progress.counts):
                given = None  # the reply of a non-member counts as lost
        if before.role is Role.LEADER and before.configuration.joint and given is not None:
            middle, first = core.handle_input(before, given)
            if middle.log is before.log is not x.after.log:  # it commits, then leaves the joint one
                yield from self.convert_step(given, before, middle, first)
                given, before, effects = None, middle, (effects[0], *effects[1 + len(first) :])
        yield from self.convert_step(given, before, x.after, effects)

    def convert_step(
        self, given: Input | None, before: Server, after: Server, effects: Effects
    ) -> Iterator[Line]:
        node, tracer, askers = after.me, Tracer(), {}
        self.configuration = before.configuration
        if isinstance(given, Read):
            tracer.record_read_index_request(0, given.name)
            askers[given.name] = node, given.name
        split = [
            y
            for e in effects
            for y in (
                [Send(e.to, m) for m in split_entries(e.message)] if isinstance(e, Send) else [e]
            )
        ]
        silent = ForgetLeader()  # an input that a trace does not record
        now = self.now[node]
        tracer.record_step(0, now, given or silent, after, tuple(split), lambda _: False, askers)
        for e in effects:
            if isinstance(e, Deliver) and isinstance(e.value, Applied | Restored):
                tracer.record_applied_entry(0, e.value)
        for event in tracer.steps:
            yield from self.log_lines_for_event(node, event)
        s, state = format_server_name(node), Line()
        m = given.message if isinstance(given, Receive) else None
        if after.log is not before.log or (isinstance(m, said.AppendEntries) and m.entries):
            state["log"] = {s: {"length": after.log.last_index}}
        if after.role in (Role.CANDIDATE, Role.PRE_CANDIDATE):
            counted = "votes" if after.role is Role.CANDIDATE else "assent"
            state[counted] = {s: [*map(format_server_name, after.votes)]}
        if state:
            yield {"state": state}

    def log_lines_for_step_input(
        self, node: NodeId, old: RaftStateSummary, x: Step
    ) -> Iterator[Line]:
        if x.received is None:
            yield from super().log_lines_for_step_input(node, old, x)
            return
        sender, whole = x.received
        succeeded = any(isinstance(m, said.AppendReply) and m.success for _, m in x.sent)
        for m in split_entries(whole)[: None if succeeded else 1]:
            yield from super().log_lines_for_step_input(node, old, replace(x, received=(sender, m)))

    def number_configuration(self, old: RaftStateSummary, new: Configuration) -> int | None:
        key = new.voters, new.joint
        if key == (old.voters, self.configuration.joint):
            return None
        return self.values.setdefault(key, COMMANDS + len(self.values) + 1)

    def log_lines_for_follow_up_actions(
        self, node: NodeId, old: RaftStateSummary, x: Step
    ) -> Iterator[Line]:
        changes = any(isinstance(entry.payload, Configuration) for entry in x.entries)
        for line in super().log_lines_for_follow_up_actions(node, old, x):
            if self.configuration.joint and line["step"] == "client_request" and changes:
                line["step"] = "leave_joint"
            elif line["step"] == "advance_commit" and (self.configuration.joint or changes):
                del line["with"]["q"]  # the trace's quorum has only the new voters
            yield line

    # ---------------------------------------------------- what the specification has no state for
    def check_diskless_step(self, x: Observed) -> None:
        for m in (e.message for e in x.effects if isinstance(e, Send)):
            self.diskless_replies.add(id(m))
            match m:
                case said.VoteReply(granted=False) | said.PreVoteReply(granted=False):
                    pass
                case said.AppendReply(counts=False) | said.SnapshotReply(counts=False):
                    pass
                case said.AppendReply(success=False, round=0) | said.SnapshotReply(round=0):
                    pass
                case _:
                    raise Violation(f"server {x.node} has lost its disk, and sends {m}")

    def check_lease(self, x: Observed) -> None:
        s = x.after
        if s.role is Role.LEADER:
            for n in range(x.before.reads.round, s.reads.round + 1):
                self.round_starts.setdefault((s.term, n), self.now[x.node])
            start = self.round_starts[s.term, min(s.reads.confirmed, s.reads.round)]
            if s.reads.lease is not None and s.reads.lease > start:
                raise Violation(f"the lease of leader {s.me} begins after its confirmed round")

    def check_progress_and_snapshot(self, before: Server, s: Server) -> None:
        for r, p in s.progress if s.role is Role.LEADER else ():
            told = self.match[r, s.term], self.reads.echoed[r, s.term]
            if r != s.me and p.counts and (p.match > told[0] or p.round > told[1]):
                raise Violation(
                    f"leader {s.me} credits server {r} with index {p.match} and round {p.round}, "
                    f"but in term {s.term} it has acknowledged only {told[0]} and {told[1]}"
                )
        if s.snapshot is not None and s.snapshot is not before.snapshot:
            applied, index = self.program.applied, s.snapshot.index
            payloads = (applied[i].payload for i in range(index, 0, -1))
            latest = next((x for x in payloads if isinstance(x, Configuration)), None)
            allowed = (latest,) if latest else (self.program.initial, Configuration(()))
            if s.snapshot.configuration not in allowed or s.snapshot.term != applied[index].term:
                raise Violation(
                    f"the snapshot of server {s.me} has another term or configuration than the "
                    f"log at index {index}"
                )
