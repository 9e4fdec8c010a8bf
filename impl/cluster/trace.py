"""What a server notes of its steps, so that its run can be held against the specifications
(:mod:`ballotproof.impl.refine.cluster`). A trace has keys in it, and of values only checksums.

A host writes the :class:`Page` of each turn before anything of the turn is sent or stored. The
first page after a restart says how many turns are on the disk, and so whether the one before is.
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
from .api import Answer
from .commands import Adopt, Command, Proposal
from .directory import Move
from .machine import Machine, Result
from .messages import Note, TellIndex

__all__ = [
    "Asked", "Deed", "Event", "Fed", "Known", "Loaded", "Page", "Ran", "Served", "Step", "Told",
    "Tracer",
]  # fmt: skip


class Known(Struct, frozen=True, array_like=True):
    """What a core knows of itself."""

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


class Noted(Struct, frozen=True, omit_defaults=True, tag=True):
    group: int


class Step(Noted, frozen=True):
    """One input of a core. ``entries`` are those that it stored. ``early``: something left before
    the sync. A read that it ``took`` has a name here, the server that asks, and a name there; those
    that are ``ready`` have the first, and an index. A start has the group's ``founders``, all
    ``entries`` that it found, and the ``ticks`` of a lease and of an election timeout."""

    now: int
    after: Known
    received: tuple[NodeId, Message] | None = None
    timer: Timer | None = None
    sent: tuple[tuple[NodeId, Message], ...] = ()
    entries: tuple[Entry, ...] = ()
    early: bool = False
    took: tuple[int, NodeId, int] | None = None
    ready: tuple[tuple[int, int], ...] = ()
    founders: tuple[NodeId, ...] | None = None
    ticks: tuple[int, int] | None = None


class Asked(Noted, frozen=True):
    """A question for a read index: the ``moment``-th since the start, of all groups."""

    name: int
    moment: int


class Told(Noted, frozen=True):
    name: int
    index: int


class Served(Noted, frozen=True):
    """A linearizable read ``came`` at that moment, and gets the keys as they are at ``index``."""

    came: int
    index: int


class Fed(Noted, frozen=True):
    """The state machine gets an entry."""

    index: int
    entry: Entry


class Loaded(Noted, frozen=True):
    """The state machine is that of a snapshot."""

    index: int


class Ran(Noted, frozen=True):
    """The commands of an entry were executed so many ``times``. An entry without a ``number`` opens
    its session, for which others may have ``ended``."""

    index: int
    session: int
    number: int = 0
    oldest: int = 0
    times: int = 0
    ended: tuple[int, ...] = ()


Event = Step | Asked | Told | Served | Fed | Loaded | Ran


class Deed(Struct, frozen=True, omit_defaults=True):
    """What the ``number``-th command of an entry did to keys. ``values`` are those that it wrote,
    or all in the range that it adopted; None is a deletion."""

    group: int
    index: int
    number: int
    values: tuple[tuple[bytes, int | None], ...] = ()
    frozen: Move | None = None
    adopted: Move | None = None
    dropped: Move | None = None


class Page(Struct, frozen=True, omit_defaults=True):
    """``stored`` counts the records on the disk before this turn; ``stores``: it adds one."""

    node: NodeId
    stored: int
    stores: bool = False
    steps: list[Event] = []
    deeds: list[Deed] = []


def _known(s: Server) -> Known:
    snapshot = 0 if s.snapshot is None else s.snapshot.index
    hears = s.recent and s.leader is not None
    return Known(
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


def _entry(e: Entry) -> Entry:
    return Entry(e.term, zlib.crc32(e.payload).to_bytes(4)) if isinstance(e.payload, bytes) else e


def _message(m: Message) -> Message:
    if isinstance(m, AppendEntries) and m.entries:
        return replace(m, entries=tuple(map(_entry, m.entries)))
    return replace(m, data=b"") if isinstance(m, InstallSnapshot) else m


class Tracer:
    def __init__(self) -> None:
        self.steps: list[Event] = []
        self.deeds: list[Deed] = []
        self.moment = 0
        self.number = 0
        """How many commands of the present entry were executed."""

    def page(self, node: NodeId, stored: int, *, stores: bool) -> Page | None:
        """All since the last one, if there is anything."""
        if not (self.steps or self.deeds):
            return None
        page = Page(node, stored, stores, self.steps, self.deeds)
        self.steps, self.deeds = [], []
        return page

    def started(self, group: int, now: int, founders: tuple[NodeId, ...], core: Server) -> None:
        entries = tuple(map(_entry, core.log.entries))
        ticks = core.config.lease_ticks, core.config.election_ticks
        self.steps.append(
            Step(group, now, _known(core), entries=entries, founders=founders, ticks=ticks)
        )

    def stepped(
        self,
        group: int,
        now: int,
        given: Input,
        core: Server,
        effects: Effects,
        early: Callable[[Note], bool],
        askers: Mapping[int, tuple[NodeId, int]],
    ) -> None:
        sent = tuple((e.to, _message(e.message)) for e in effects if isinstance(e, Send))
        told = (e.value for e in effects if isinstance(e, Deliver))
        ready = tuple((x.name, x.index) for x in told if isinstance(x, ReadReady))
        step = Step(
            group,
            now,
            _known(core),
            (given.sender, _message(given.message)) if isinstance(given, Receive) else None,
            given.timer if isinstance(given, TimerExpired) else None,
            sent,
            tuple(_entry(x) for e in effects if isinstance(e, Persist) for x in e.record.entries),
            any(early(m) for _, m in sent) or any(early(TellIndex(*x)) for x in ready),
            (given.name, *askers[given.name]) if isinstance(given, Read) else None,
            ready,
        )
        self.steps.append(step)

    def asked(self, group: int, name: int) -> None:
        self.moment += 1
        self.steps.append(Asked(group, name, self.moment))

    def told(self, group: int, note: TellIndex) -> None:
        self.steps.append(Told(group, note.name, note.index))

    def served(self, machine: Machine, came: int) -> None:
        served = Served(machine.group, came, machine.index)
        if self.steps[-1:] != [served]:
            self.steps.append(served)

    def fed(self, group: int, x: Applied | Restored) -> None:
        if isinstance(x, Applied):
            self.steps.append(Fed(group, x.index, _entry(x.entry)))
        else:
            self.steps.append(Loaded(group, x.snapshot.index))

    def apply(
        self, machine: Machine, data: bytes
    ) -> tuple[Proposal, sessions.Outcome, list[Result]] | None:
        """Apply an entry, and count what is executed rather than believe its outcome."""
        self.number, before = 0, machine.state.table
        done = machine.apply(data, self.command)
        if done is not None:
            x, at = done[0].operation, (machine.group, machine.index)
            if isinstance(x, sessions.Perform):
                commands = len(msgpack.decode(x.command, type=list[Raw]))
                times = -(-max(self.number, len(done[2])) // commands)
                self.steps.append(Ran(*at, x.session, x.sequence, x.answered, times))
            else:
                ended = tuple(y.name for y in before.open if not machine.state.table.find(y.name))
                self.steps.append(Ran(*at, machine.index, ended=ended))
        return done

    def command(self, machine: Machine, command: Command) -> Answer:
        """Apply it, and note what has changed."""
        keys, state = machine.keys, machine.state
        revision, frozen, held = keys.revision, state.frozen, len(state.held)
        self.number += 1
        answer = machine.command(command)
        nothing = deed = Deed(machine.group, machine.index, self.number)
        kvs = keys.since(revision + 1, 1)
        if isinstance(command, Adopt) and len(state.held) > held:
            deed, kvs = replace(deed, adopted=command.move), keys.within(command.move.span)
        elif state.frozen is not None and state.frozen != frozen:
            deed = replace(deed, frozen=state.frozen.move)
        elif frozen is not None and state.frozen is None:
            deed = replace(deed, dropped=frozen.move)
        if kvs or deed is not nothing:
            values = tuple((kv.key, zlib.crc32(kv.value) if kv.version else None) for kv in kvs)
            self.deeds.append(replace(deed, values=values))
        return answer
