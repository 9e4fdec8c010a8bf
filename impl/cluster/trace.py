"""A server's execution trace, for validation against the specifications
(:mod:`ballotproof.impl.refine.cluster`). A trace contains keys, but only checksums of values.

A host writes each turn's :class:`TraceEventBatch` before it sends or stores anything of that turn.
The first batch after a restart gives the number of turns on disk, which shows whether the previous
turn was stored.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Mapping

from msgspec import Raw, Struct, msgpack
from msgspec.structs import replace

from ..core import Deliver, NodeId, Persist, Receive, Send, TimerExpired
from ..raft import sessions
from ..raft.log import Entry
from ..raft.messages import AppendEntries, InstallSnapshot, Message
from ..raft.requests import Applied, Read, ReadReady, Restored
from ..raft.server import Effects, Input, Role, Server, Timer
from .commands import Adopt, Command, Proposal
from .directory import RangeMove
from .messages import Note, TellIndex
from .request_types_and_json import Answer
from .state_machine import Result, StateMachine

__all__ = [
    "Asked",
    "Event",
    "Fed",
    "Loaded",
    "RaftStateSummary",
    "Ran",
    "Served",
    "Step",
    "Told",
    "TraceEventBatch",
    "TracedKeyChanges",
    "Tracer",
]  # fmt: skip


class RaftStateSummary(Struct, frozen=True, array_like=True):
    """The part of a Raft core's state that a trace records."""

    term: int = 0
    voted_for: NodeId | None = None
    role: Role = Role.FOLLOWER
    commit: int = 0
    last: int = 0
    snapshot: int = 0
    hears: bool = False
    transfer: NodeId | None = None
    voters: tuple[NodeId, ...] = ()
    round: int = 0
    confirmed: int = 0


class TraceEvent(Struct, frozen=True, omit_defaults=True, tag=True):
    group: int


class Step(TraceEvent, frozen=True):
    """One input of a Raft core, with its effects.

    ``entries`` are those that it stored. ``early`` is true if a message left before the sync.
    ``took`` describes an accepted read: its local name, the asking server, and its name there.
    ``ready`` lists completed reads by local name and index. A start has the group's ``founders``,
    all ``entries`` found on disk, and the ``ticks`` of a lease and of an election timeout.
    """

    now: int
    after: RaftStateSummary
    received: tuple[NodeId, Message] | None = None
    timer: Timer | None = None
    sent: tuple[tuple[NodeId, Message], ...] = ()
    entries: tuple[Entry, ...] = ()
    early: bool = False
    took: tuple[int, NodeId, int] | None = None
    ready: tuple[tuple[int, int], ...] = ()
    founders: tuple[NodeId, ...] | None = None
    ticks: tuple[int, int] | None = None


class Asked(TraceEvent, frozen=True):
    """A request for a read index. ``moment`` numbers these requests across all groups."""

    name: int
    moment: int


class Told(TraceEvent, frozen=True):
    """The reply to a request for a read index."""

    name: int
    index: int


class Served(TraceEvent, frozen=True):
    """A linearizable read that ``came`` at that moment was served from the state at ``index``."""

    came: int
    index: int


class Fed(TraceEvent, frozen=True):
    """The state machine was given an entry."""

    index: int
    entry: Entry


class Loaded(TraceEvent, frozen=True):
    """The state machine was loaded from a snapshot."""

    index: int


class Ran(TraceEvent, frozen=True):
    """An entry's commands were executed ``times`` times. An entry without a ``number`` opens its
    session, which may have evicted the sessions in ``ended``."""

    index: int
    session: int
    number: int = 0
    oldest: int = 0
    times: int = 0
    ended: tuple[int, ...] = ()


Event = Step | Asked | Told | Served | Fed | Loaded | Ran


class TracedKeyChanges(Struct, frozen=True, omit_defaults=True):
    """What command ``number`` of an entry did to the keys. ``values`` are those that it wrote, or
    all values in the range that it adopted. None is a deletion."""

    group: int
    index: int
    number: int
    values: tuple[tuple[bytes, int | None], ...] = ()
    frozen: RangeMove | None = None
    adopted: RangeMove | None = None
    dropped: RangeMove | None = None


class TraceEventBatch(Struct, frozen=True, omit_defaults=True):
    """One turn's trace. ``stored`` counts the records on disk before it; ``stores`` if it adds
    one."""

    node: NodeId
    stored: int
    stores: bool = False
    steps: list[Event] = []
    deeds: list[TracedKeyChanges] = []


def _summarise_raft_state(s: Server) -> RaftStateSummary:
    snapshot = 0 if s.snapshot is None else s.snapshot.index
    hears = s.recent and s.leader is not None
    return RaftStateSummary(
        s.term,
        s.voted_for,
        s.role,
        s.commit,
        s.log.last_index,
        snapshot,
        hears,
        s.transfer,
        s.configuration.voters,
        s.reads.round,
        s.reads.confirmed,
    )


def _redact_entry(e: Entry) -> Entry:
    return Entry(e.term, zlib.crc32(e.payload).to_bytes(4)) if isinstance(e.payload, bytes) else e


def _redact_message(m: Message) -> Message:
    if isinstance(m, AppendEntries) and m.entries:
        return replace(m, entries=tuple(map(_redact_entry, m.entries)))
    return replace(m, data=b"") if isinstance(m, InstallSnapshot) else m


class Tracer:
    def __init__(self) -> None:
        self.steps: list[Event] = []
        self.deeds: list[TracedKeyChanges] = []
        self.moment = 0
        self.number = 0
        """The number of commands of the current entry that have been executed."""

    def take_event_batch(
        self, node: NodeId, stored: int, *, stores: bool
    ) -> TraceEventBatch | None:
        """Return the events since the last page, or None if there are none."""
        if not (self.steps or self.deeds):
            return None
        page = TraceEventBatch(node, stored, stores, self.steps, self.deeds)
        self.steps, self.deeds = [], []
        return page

    def append_events_from(self, other: Tracer) -> None:
        """Append what another tracer has recorded."""
        self.steps += other.steps
        self.deeds += other.deeds

    def record_replica_start(
        self, group: int, now: int, founders: tuple[NodeId, ...], core: Server
    ) -> None:
        entries = tuple(map(_redact_entry, core.log.entries))
        ticks = core.config.lease_ticks, core.config.election_ticks
        self.steps.append(
            Step(
                group,
                now,
                _summarise_raft_state(core),
                entries=entries,
                founders=founders,
                ticks=ticks,
            )
        )

    def record_step(
        self,
        group: int,
        now: int,
        given: Input,
        core: Server,
        effects: Effects,
        early: Callable[[Note], bool],
        askers: Mapping[int, tuple[NodeId, int]],
    ) -> None:
        sent = tuple((e.to, _redact_message(e.message)) for e in effects if isinstance(e, Send))
        told = (e.value for e in effects if isinstance(e, Deliver))
        ready = tuple((x.name, x.index) for x in told if isinstance(x, ReadReady))
        step = Step(
            group,
            now,
            _summarise_raft_state(core),
            (given.sender, _redact_message(given.message)) if isinstance(given, Receive) else None,
            given.timer if isinstance(given, TimerExpired) else None,
            sent,
            tuple(
                _redact_entry(x)
                for e in effects
                if isinstance(e, Persist)
                for x in e.record.entries
            ),
            any(early(m) for _, m in sent) or any(early(TellIndex(*x)) for x in ready),
            (given.name, *askers[given.name]) if isinstance(given, Read) else None,
            ready,
        )
        self.steps.append(step)

    def record_read_index_request(self, group: int, name: int) -> None:
        self.moment += 1
        self.steps.append(Asked(group, name, self.moment))

    def record_read_index_reply(self, group: int, note: TellIndex) -> None:
        self.steps.append(Told(group, note.name, note.index))

    def record_served_read(self, machine: StateMachine, came: int) -> None:
        served = Served(machine.group, came, machine.index)
        if self.steps[-1:] != [served]:
            self.steps.append(served)

    def record_applied_entry(self, group: int, x: Applied | Restored) -> None:
        if isinstance(x, Applied):
            self.steps.append(Fed(group, x.index, _redact_entry(x.entry)))
        else:
            self.steps.append(Loaded(group, x.snapshot.index))

    def apply_entry_and_trace_session(
        self, machine: StateMachine, data: bytes
    ) -> tuple[Proposal, sessions.Outcome, list[Result]] | None:
        """Apply an entry, and count the actual executions rather than trust the reported
        outcome."""
        self.number, before = 0, machine.state.table
        done = machine.apply(data, self.execute_command_and_trace_changes)
        if done is not None:
            x, at = done[0].operation, (machine.group, machine.index)
            if isinstance(x, sessions.Perform):
                commands = len(msgpack.decode(x.command, type=list[Raw]))
                times = -(-max(self.number, len(done[2])) // max(commands, 1))
                self.steps.append(Ran(*at, x.session, x.sequence, x.answered, times))
            else:
                ended = tuple(y.name for y in before.open if not machine.state.table.find(y.name))
                self.steps.append(Ran(*at, machine.index, ended=ended))
        return done

    def execute_command_and_trace_changes(self, machine: StateMachine, command: Command) -> Answer:
        """Execute a command and record what it changed."""
        keys, state = machine.keys, machine.state
        revision, frozen, held = keys.revision, state.frozen, len(state.held)
        self.number += 1
        answer = machine.execute_command(command)
        nothing = deed = TracedKeyChanges(machine.group, machine.index, self.number)
        kvs = keys.changes_since(revision + 1, 1)
        if isinstance(command, Adopt) and len(state.held) > held:
            deed, kvs = replace(deed, adopted=command.move), keys.get_range(command.move.span)
        elif state.frozen is not None and state.frozen != frozen:
            deed = replace(deed, frozen=state.frozen.move)
        elif frozen is not None and state.frozen is None:
            deed = replace(deed, dropped=frozen.move)
        if kvs or deed is not nothing:
            values = tuple((kv.key, zlib.crc32(kv.value) if kv.version else None) for kv in kvs)
            self.deeds.append(replace(deed, values=values))
        return answer
