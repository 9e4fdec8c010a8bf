"""A simulated Raft or Paxos cluster that a person operates: the live cluster of the manual.

A run is determined by its :class:`Script`: a seed, a protocol, and timed commands. The
caller asks for the :class:`~.animation_frames.Frame` of each tick in an interval. To rewind, it
drops the later commands and asks for an earlier interval; the run is then repeated from its start.

The timing follows RaftScope (D. Ongaro, https://raft.github.io). **Units** A tick is a millisecond.
"""

from __future__ import annotations

from typing import Literal, assert_never

from msgspec import Struct
from msgspec.structs import replace

from ...core import Receive, TimerExpired
from ...raft.config import Config
from ...raft.messages import RequestVote
from ...raft.records import Durable, Record
from ...raft.server import Effects, Input, Role, Server, Timer
from ..key_value_store import decode_command
from .animation_frames import (
    EventFeedItem,
    Frame,
    ServerView,
)
from .interactive_paxos import InteractivePaxos
from .operated_cluster import (
    NEVER,
    PROFILE,
    SERVERS,
    Command,
    CommandName,
    DecisionsWithMinimumMessageDelay,
    OperatedCluster,
)
from .raft_properties import PROPERTIES, RaftWithSafetyChecks
from .simulator import (
    SimulatedHost,
)

__all__ = ["Command", "CommandName", "InteractiveCluster", "Script", "ScriptPlayer", "Variant"]

SHOWN_ENTRIES = 12
PAPER = Config(heartbeat_ticks=50, election_ticks=150, pre_vote=False, check_quorum=False)

RaftVariant = Literal["paper", "pre_vote", "no_log_check", "no_disk"]
"""Raft as in the paper; with PreVote and CheckQuorum; and with one of two planted bugs."""

Variant = Literal[RaftVariant, "paxos", "paxos_duel"]
"""Raft, or single-decree Paxos with or without back-off."""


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


def create_raft_variant(variant: RaftVariant) -> RaftWithSafetyChecks:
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


# ------------------------------------------------------------------------------------ cluster
class InteractiveCluster(OperatedCluster):
    """Five Raft servers."""

    def __init__(self, seed: int, variant: RaftVariant) -> None:
        self.raft = create_raft_variant(variant)
        super().__init__(self.raft, DecisionsWithMinimumMessageDelay(seed, PROFILE))

    def run_command_and_due_events(self, command: Command | None) -> None:
        """Also report the changes of role."""
        before = [(host.core.role, host.core.term) for host in self.hosts.values()]
        super().run_command_and_due_events(command)
        if self.failure is not None and self.raft.offender is not None:
            self.hosts[self.raft.offender.me].core = self.raft.offender
        for (role, term), host in zip(before, self.hosts.values(), strict=True):
            core = host.core
            stands_again = core.role is Role.CANDIDATE and core.term != term
            if not host.down and (core.role is not role or stands_again):
                self.notices.append(EventFeedItem(core.role.value, host.node, core.term))

    def expire_timer(self, host: SimulatedHost) -> None:
        for _ in range(1 + host.core.recent):  # CheckQuorum's timer runs in two parts
            host.give(TimerExpired(Timer.ELECTION, host.now()))

    def round_of(self, host: SimulatedHost) -> int:
        core: Server = host.core
        return core.term

    def build_frame(self) -> Frame:
        """Describe the cluster as it is now."""
        longest = max(host.core.log.last_index for host in self.hosts.values())
        base = max(0, longest - SHOWN_ENTRIES)
        return Frame(
            self.time,
            [self.build_server_view(host, base) for host in self.hosts.values()],
            base,
            self.list_messages(),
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


def create_cluster(script: Script) -> OperatedCluster:
    match script.variant:
        case "paxos" | "paxos_duel":
            return InteractivePaxos(script.seed, backs_off=script.variant == "paxos")
        case variant:
            return InteractiveCluster(script.seed, variant)


# ------------------------------------------------------------------------------------ session
class ScriptPlayer:
    """Computes frames of scripts. It continues the last run where it can, and otherwise repeats the
    run from its start; the frames are the same either way."""

    def __init__(self) -> None:
        self.done = Script()
        """The script of ``cluster``, with the commands that it has executed."""
        self.cluster = create_cluster(self.done)

    def compute_frames(self, script: Script, since: int, until: int) -> list[Frame]:
        """Return a frame for each tick from ``since`` to ``until`` in which anything happens,
        beginning with tick 0 if that is included. A frame with a failure is the last of its run."""
        if not self.can_continue_last_run(script, since):
            self.done = replace(script, commands=())
            self.cluster = create_cluster(script)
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
