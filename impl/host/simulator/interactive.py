"""A simulated Raft cluster that a person operates: the live cluster of the manual.

A run is determined by its :class:`Script`: a seed, a variant of Raft, and timed commands. The
caller asks for the :class:`~.animation_frames.Frame` of each tick in an interval. To rewind, it
drops the later commands and asks for an earlier interval; the run is then repeated from its start.

The timing follows RaftScope (D. Ongaro, https://raft.github.io). **Units** A tick is a millisecond.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Literal, assert_never

from msgspec import Struct
from msgspec.structs import replace

from ...core import NodeId, Receive, TimerExpired
from ...raft.config import Config
from ...raft.messages import RequestVote
from ...raft.records import Durable, Record
from ...raft.server import Effects, Input, Role, Server, Timer
from .animation_frames import (
    CLIENTS,
    EventFeedItem,
    Frame,
    MessageView,
    ServerView,
    ViolationView,
    build_message_view,
)
from .faults import Call, Crash, Cut, FaultProfile
from .key_value_store import decode_command
from .raft_properties import PROPERTIES, RaftWithSafetyChecks
from .random_decisions import RandomDecisions
from .results import Violation
from .simulator import (
    MESSAGE,
    REPLY,
    REQUEST,
    RESTART,
    Event,
    SimulatedClient,
    SimulatedHost,
    Simulator,
)

__all__ = ["Command", "CommandName", "InteractiveCluster", "Script", "ScriptPlayer", "Variant"]

SERVERS = 5
SHOWN_ENTRIES = 12
NEVER = 1 << 62
MIN_DELAY_TICKS = 10
IN_FLIGHT = (MESSAGE, REQUEST, REPLY)
PROFILE = FaultProfile(sync=0, loss=0, copies=0, spread=6)
PAPER = Config(heartbeat_ticks=50, election_ticks=150, pre_vote=False, check_quorum=False)

Variant = Literal["paper", "pre_vote", "no_log_check", "no_disk"]
"""Raft as in the paper; with PreVote and CheckQuorum; and with one of two planted bugs."""

CommandName = Literal["stop", "restart", "timeout", "request", "partition", "join", "drop"]


class Command(Struct, frozen=True):
    """What the operator does after all events of tick ``at``.

    ``target`` is a server, or for ``drop`` the ID of a message. ``partition`` moves a server to the
    other side of a partition of the network, and ``join`` moves it back. A command that does not
    apply, such as stopping a stopped server, has no effect.
    """

    at: int
    name: CommandName
    target: int


class Script(Struct, frozen=True, forbid_unknown_fields=True):
    """Everything that determines a run. **Errors** ValueError if the commands are out of order, or
    name a server that does not exist."""

    seed: int = 0
    variant: Variant = "paper"
    commands: tuple[Command, ...] = ()

    def __post_init__(self) -> None:
        times = [0, *(command.at for command in self.commands)]
        if times != sorted(times):
            raise ValueError("commands must be in the order of their times, from 0")
        for command in self.commands:
            if command.name != "drop" and not 1 <= command.target <= SERVERS:
                raise ValueError(f"there is no server {command.target}: they are 1 to {SERVERS}")


# ----------------------------------------------------------------------------------- variants
class RaftWithoutUpToDateCheck(RaftWithSafetyChecks):
    """A planted bug: voters take every candidate's log for up to date (against section 5.4.1)."""

    def step(self, core: Server, given: Input) -> tuple[Server, Effects]:
        if isinstance(given, Receive) and isinstance(given.message, RequestVote):
            given = Receive(given.sender, replace(given.message, last_term=NEVER), given.now)
        return super().step(core, given)


class RaftWithoutPersistence(RaftWithSafetyChecks):
    """A planted bug: nothing is written to disk, so a server restarts with an empty state."""

    def written(self, disk: Durable, record: Record) -> Durable:
        return disk


def create_raft_variant(variant: Variant) -> RaftWithSafetyChecks:
    match variant:
        case "paper":
            return RaftWithSafetyChecks(SERVERS, PAPER)
        case "pre_vote":
            return RaftWithSafetyChecks(SERVERS, replace(PAPER, pre_vote=True, check_quorum=True))
        case "no_log_check":
            return RaftWithoutUpToDateCheck(SERVERS, PAPER)
        case "no_disk":
            return RaftWithoutPersistence(SERVERS, PAPER)
        case _:
            assert_never(variant)


class DecisionsWithMinimumMessageDelay(RandomDecisions):
    """Random decisions under which every message is in flight long enough to be seen."""

    def choose_message_delays(self, sender: NodeId, to: NodeId) -> tuple[int, ...]:
        return tuple(MIN_DELAY_TICKS - 1 + t for t in super().choose_message_delays(sender, to))


# ------------------------------------------------------------------------------------ cluster
class InteractiveCluster(Simulator):
    """The simulator, driven by commands instead of a fault plan. It halts at a violation."""

    def __init__(self, seed: int, variant: Variant) -> None:
        self.raft = create_raft_variant(variant)
        super().__init__(self.raft, (), DecisionsWithMinimumMessageDelay(seed, PROFILE), PROFILE)
        self.pending: dict[int, tuple[int, int, Event]] = {}
        """The queued events by ID: when each was scheduled, and for when."""
        self.repliers: dict[int, NodeId] = {}
        """The sender of each reply to a client, by the ID of its event."""
        self.blocked: list[MessageView] = []
        """The messages that were recently sent into a cut link."""
        self.blocked_count = 0
        self.partitioned: set[NodeId] = set()
        self.requests = 0
        self.notices: list[EventFeedItem] = []
        self.failure: ViolationView | None = None
        self.changed_at = 0
        """The last tick with a command, or with an event other than a cancelled timer."""
        self.begin()

    # ----------------------------------------------------------------- observing the simulator
    def schedule(self, time: int, event: Event) -> int:
        event_id = super().schedule(time, event)
        self.pending[event_id] = self.time, time, event
        return event_id

    def dispatch(self, event_id: int, event: Event) -> None:
        if self.pending.pop(event_id, None) is not None:  # otherwise it was dropped
            super().dispatch(event_id, event)

    def send(self, sender: NodeId, to: NodeId, message: Any) -> None:
        if (sender, to) in self.cuts:
            self.blocked_count += 1
            due = self.time + MIN_DELAY_TICKS
            view = build_message_view(-self.blocked_count, sender, to, self.time, due, message)
            self.blocked.append(replace(view, lost=True))
        super().send(sender, to, message)

    def reply(self, node: NodeId, client: int, number: int, ok: bool, what: Any) -> None:
        super().reply(node, client, number, ok, what)
        self.repliers[self._last_id] = node

    def answered(self, client: SimulatedClient, number: int, ok: bool, what: Any) -> None:
        if ok and client.current is not None:
            self.notices.append(EventFeedItem("answered", CLIENTS, client.name))
        super().answered(client, number, ok, what)

    def give_up(self, client: SimulatedClient) -> None:
        self.notices.append(EventFeedItem("abandoned", CLIENTS, client.name))
        client.current = client.operation = None

    # ------------------------------------------------------------------------------- operating
    def next_event_time(self) -> int:
        """Return the time of the next event, or ``NEVER``."""
        return self._queue[0][0] if self._queue else NEVER

    def run_tick(self, time: int, commands: Sequence[Command]) -> None:
        """Process the events of a tick, then these commands. No earlier event may be pending."""
        if time > self.time:
            self.notices = []
            self.blocked = [message for message in self.blocked if message.due > time]
        self.time = time
        events = self.events
        for command in (None, *commands):
            if self.failure is None:
                self.run_command_and_due_events(command)
        if commands or self.events > events:
            self.changed_at = time

    def run_command_and_due_events(self, command: Command | None) -> None:
        """Execute a command and the events that are due, and report the changes of role."""
        before = [(host.core.role, host.core.term) for host in self.hosts.values()]
        try:
            if command is not None:
                self.execute_operator_command(command)
            self.process_events(self.time)
        except Violation as violation:
            self.failure = ViolationView(violation.property_name, str(violation))
            if self.raft.offender is not None:
                self.hosts[self.raft.offender.me].core = self.raft.offender
        for (role, term), host in zip(before, self.hosts.values(), strict=True):
            core = host.core
            stands_again = core.role is Role.CANDIDATE and core.term != term
            if not host.down and (core.role is not role or stands_again):
                self.notices.append(EventFeedItem(core.role.value, host.node, core.term))

    def execute_operator_command(self, command: Command) -> None:
        """Carry out a command at the current time."""
        if command.name == "drop":
            found = self.pending.get(command.target)
            if found is not None and found[2][0] in IN_FLIGHT:
                del self.pending[command.target]
            return
        host = self.hosts[command.target]
        match command.name:
            case "stop" if not host.down:
                self.fault(Crash(self.time, host.node, NEVER))
            case "restart" if host.down:
                self.restart_now(host)
            case "timeout" if not host.down:
                for _ in range(1 + host.core.recent):  # CheckQuorum's timer runs in two parts
                    host.give(TimerExpired(Timer.ELECTION, host.now()))
                return
            case "request":
                self.start_client_write(host.node)
                return
            case "partition" if host.node not in self.partitioned:
                self.set_partition(self.partitioned | {host.node})
            case "join" if host.node in self.partitioned:
                self.set_partition(self.partitioned - {host.node})
            case _:
                return
        self.notices.append(EventFeedItem(command.name, host.node, host.core.term))

    def restart_now(self, host: SimulatedHost) -> None:
        """Bring forward the restart that the simulator scheduled at the crash."""
        (event_id,) = (i for i, (*_, e) in self.pending.items() if e[:2] == (RESTART, host.node))
        self.schedule(self.time, self.pending.pop(event_id)[2])

    def start_client_write(self, node: NodeId) -> None:
        """Let a new client write its own number. It asks this server first."""
        self.requests += 1
        client = self.callers[self.requests] = SimulatedClient(self.requests)
        client.calls.append(Call(self.time, client.name, "write", "x", client.name))
        client.target = self.raft.nodes.index(node)
        self.notices.append(EventFeedItem("request", node, client.name))
        self.call(client)

    def set_partition(self, side: set[NodeId]) -> None:
        """Cut every link between these servers and the others, and no other link."""
        self.partitioned = side
        inside = tuple(sorted(side))
        outside = tuple(node for node in self.hosts if node not in side)
        self.cuts.clear()
        self.fault(Cut(self.time, NEVER, inside, outside))
        self.fault(Cut(self.time, NEVER, outside, inside))

    # --------------------------------------------------------------------------------- showing
    def build_frame(self) -> Frame:
        """Describe the cluster as it is now."""
        longest = max(host.core.log.last_index for host in self.hosts.values())
        base = max(0, longest - SHOWN_ENTRIES)
        messages = [
            self.build_in_flight_message_view(i)
            for i, (*_, e) in self.pending.items()
            if e[0] in IN_FLIGHT
        ]
        return Frame(
            self.time,
            [self.build_server_view(host, base) for host in self.hosts.values()],
            base,
            messages + self.blocked,
            list(self.notices),
            {name: self.raft.checks[name] for name in PROPERTIES},
            self.failure,
        )

    def build_server_view(self, host: SimulatedHost, log_base: int) -> ServerView:
        core: Server = host.core
        timer = self.pending.get(host.timers.get(Timer.ELECTION, 0))
        campaigns = core.role in (Role.CANDIDATE, Role.PRE_CANDIDATE)
        return ServerView(
            "crashed" if host.down else core.role.value,
            core.term,
            core.voted_for,
            sorted(core.votes) if campaigns else [],
            core.commit,
            [
                (e.term, decode_command(e.payload)[0] if isinstance(e.payload, bytes) else None)
                for e in core.log.between(log_base, core.log.last_index)
            ],
            None if timer is None or core.role is Role.LEADER else timer[:2],
            host.node in self.partitioned,
        )

    def build_in_flight_message_view(self, event_id: int) -> MessageView:
        """Describe a message in flight between two servers, or between a client and a server."""
        sent, due, (code, node, a, b) = self.pending[event_id]
        if code == MESSAGE:
            return build_message_view(event_id, a, node, sent, due, b)
        if code == REQUEST:
            return MessageView(event_id, CLIENTS, node, sent, due, "Request", f"x={b.argument}")
        ok, leader = b
        text = "ok" if ok else f"refused, leader={leader}"
        source = self.repliers[event_id]
        return MessageView(event_id, source, CLIENTS, sent, due, "Reply", text, refusal=not ok)


# ------------------------------------------------------------------------------------ session
class ScriptPlayer:
    """Computes frames of scripts. It continues the last run where it can, and otherwise repeats the
    run from its start; the frames are the same either way."""

    def __init__(self) -> None:
        self.done = Script()
        """The script of ``cluster``, with the commands that it has executed."""
        self.cluster = InteractiveCluster(self.done.seed, self.done.variant)

    def compute_frames(self, script: Script, since: int, until: int) -> list[Frame]:
        """Return a frame for each tick from ``since`` to ``until`` in which anything happens,
        beginning with tick 0 if that is included. A frame with a failure is the last of its run."""
        if not self.can_continue_last_run(script, since):
            self.done = replace(script, commands=())
            self.cluster = InteractiveCluster(script.seed, script.variant)
        cluster, commands = self.cluster, script.commands
        executed = len(self.done.commands)
        frames: dict[int, Frame] = {}
        if since <= cluster.changed_at <= until:
            frames[cluster.time] = cluster.build_frame()
        while cluster.failure is None:
            next_command = commands[executed].at if executed < len(commands) else NEVER
            time = min(cluster.next_event_time(), next_command)
            if time > until:
                break
            first = executed
            while executed < len(commands) and commands[executed].at == time:
                executed += 1
            cluster.run_tick(time, commands[first:executed])
            if cluster.changed_at == time >= since:
                frames[time] = cluster.build_frame()
        self.done = replace(script, commands=commands[:executed])
        return list(frames.values())

    def can_continue_last_run(self, script: Script, since: int) -> bool:
        """Whether the cluster has executed a prefix of this script, and has not passed ``since`` or
        the next command."""
        count, now = len(self.done.commands), self.cluster.time
        return (
            replace(script, commands=script.commands[:count]) == self.done
            and since >= now
            and all(command.at >= now for command in script.commands[count:])
        )
