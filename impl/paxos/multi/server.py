"""The state of a Multi-Paxos server, with its inputs and effects.

**Book** ``docs/book/14_multi_paxos.md``. **Proof** ``proofs/impl/paxos/multi.py``, above all
``groups_known``.
"""

from __future__ import annotations

from enum import Enum

from msgspec import Struct
from msgspec.structs import replace

from ...core import Deliver, Members, NodeId, Persist, Receive, Send, SetTimer, TimerExpired
from ..ballot import Ballot
from .messages import (
    ApplicationState,
    Command,
    Entry,
    Groups,
    Message,
    Reconfigure,
    Slot,
    Snapshot,
    Votes,
    by_slot,
)

__all__ = [
    "ChangeMembership",
    "Compact",
    "Durable",
    "DurableStateUpdate",
    "Effect",
    "Effects",
    "Input",
    "LeaderState",
    "Options",
    "ProposalWithVotes",
    "Propose",
    "Rejected",
    "Server",
    "SlotChosen",
    "SnapshotInstalled",
    "Timer",
    "append_chosen_entries",
    "append_chosen_entry",
    "apply_record",
    "compute_acceptor_sets_after_slot",
    "deliver_entries",
    "groups_after_entries",
    "initial_durable_state",
    "make_election_timer_effect",
    "make_heartbeat_timer_effect",
    "recover",
    "votes_above",
]


class Options(Struct, frozen=True):
    """The parameters that the protocol leaves open. They must be the same on all servers.

    **Units** ticks. ``election_ticks`` is the minimum time without a leader before a server starts
    a ballot; the maximum is twice that. ``window`` is the number of slots that may be open at a
    time, and the delay in slots before a change of the group takes effect. ``most_entries`` limits
    the chosen entries in one message, and ``most_waiting`` the commands that a leader queues.

    With ``pre_vote``, a server polls its group before it starts a ballot. With ``check_quorum``, a
    leader that hears from no quorum steps down, and a server that hears a leader grants no poll.
    Without both, one server that can send but not receive stops the cluster.
    """

    heartbeat_ticks: int = 10
    election_ticks: int = 100
    window: int = 16
    most_entries: int = 64
    most_waiting: int = 1024
    pre_vote: bool = True
    check_quorum: bool = True

    def __post_init__(self) -> None:
        if not 0 < self.heartbeat_ticks < self.election_ticks:
            raise ValueError("heartbeats must come before elections, and time must pass")
        if min(self.window, self.most_entries, self.most_waiting) < 1:
            raise ValueError("without room for one slot, entry and command nothing is decided")


class Timer(Enum):
    """The timers of a server."""

    ELECTION = "election"
    HEARTBEAT = "heartbeat"


# --------------------------------------------------------------------------------- on disk
class Durable(Struct, frozen=True):
    """The state on a server's disk."""

    snapshot: Snapshot
    round: int = 0
    """The last round that it has used for a ballot of its own. It never decreases."""
    promised: Ballot | None = None
    """It votes in no lower ballot. One promise covers all slots."""
    chosen: tuple[Entry, ...] = ()
    """The executed entries after the snapshot, without gaps."""
    votes: Votes = by_slot({})
    """Its latest vote in each slot after those. None has a ballot above ``promised``."""


class DurableStateUpdate(Struct, frozen=True):
    """The atomic change that one step makes to the disk.

    A snapshot, if present, replaces all entries chosen up to its slot. The newly ``chosen`` entries
    follow, ending at slot ``through``; their votes are discarded. The new ``votes`` come last.
    """

    round: int
    promised: Ballot | None
    through: Slot
    snapshot: Snapshot | None = None
    chosen: tuple[Entry, ...] = ()
    votes: Votes = by_slot({})


def initial_durable_state(members: Members) -> Durable:
    """Return the disk of a server that has never run. ``members`` are the group's founders, even
    for a server that joins later."""
    return Durable(Snapshot(0, by_slot({1: members})))


def apply_record(disk: Durable, record: DurableStateUpdate) -> Durable:
    """Return the state of the disk after a record is written."""
    snapshot, chosen = disk.snapshot, disk.chosen
    if record.snapshot is not None:
        chosen = chosen[record.snapshot.through - snapshot.through :]
        snapshot = record.snapshot
    chosen += record.chosen
    votes = dict(votes_above(disk.votes, record.through)) | dict(record.votes)
    return Durable(snapshot, record.round, record.promised, chosen, by_slot(votes))


def votes_above(votes: Votes, through: Slot) -> Votes:
    """Return the votes in the slots after ``through``."""
    return by_slot({slot: vote for slot, vote in dict(votes).items() if slot > through})


# ------------------------------------------------------------------------------- in memory
class ProposalWithVotes(Struct, frozen=True):
    """What a leader proposed in a slot, and who is known to have voted for it."""

    entry: Entry
    votes: frozenset[NodeId] = frozenset()


class LeaderState(Struct, frozen=True):
    """The state of a ballot that this server leads."""

    ballot: Ballot
    promised_by: frozenset[NodeId] = frozenset()
    """The servers whose promises it has counted."""
    reported: Votes = by_slot({})
    """The highest vote that they have reported in each slot."""
    proposals: tuple[ProposalWithVotes, ...] = ()
    """Its proposals for the slots after the last executed one: without gaps, and at most ``window``
    of them."""
    waiting: tuple[Entry, ...] = ()
    """The entries of clients that have no slot yet."""
    overtaken: bool = False
    """Whether another entry was chosen where it had proposed. It then steps down in the same
    step."""
    silent: frozenset[NodeId] = frozenset()
    """Those of ``promised_by`` that have not repeated their promise since the last quorum check."""


def members_of(groups: Groups) -> tuple[NodeId, ...]:
    """Return the members of any of the groups, each once. In the proof, a contract stands for
    it."""
    if len(groups) == 1:
        return tuple(dict.fromkeys(groups[0][1]))
    return tuple(dict.fromkeys(n for _, members in groups for n in members))


class Server(Struct, frozen=True):
    """The state of one server."""

    me: NodeId
    options: Options
    durable: Durable
    groups: Groups
    """The known groups in order, each with the first slot that it decides. The first group decides
    the first unexecuted slot."""
    leader: NodeId | None = None
    """The presumed leader, to which it refers clients."""
    leading: LeaderState | None = None
    """Its own ballot, from the start of phase 1 until it steps down."""
    seen: int = 0
    """The highest round that has blocked its own ballots."""
    backers: frozenset[NodeId] = frozenset()
    """The servers that have granted its poll. It is among them exactly while it polls."""
    informed: frozenset[NodeId] = frozenset()
    """The servers that have reported executing all slots before those of the current group. It is
    emptied whenever ``groups`` changes."""

    @property
    def last_executed_slot(self) -> Slot:
        """The last slot up to which all entries are known to be chosen."""
        return self.durable.snapshot.through + len(self.durable.chosen)

    def acceptors_for_slot(self, slot: Slot) -> Members:
        """Return the group that decides a slot, at most ``window`` above the last executed one."""
        groups = dict(self.groups)
        return groups[max(start for start in groups if start <= slot)]

    def recipients_for_slot(self, slot: Slot) -> tuple[NodeId, ...]:
        """The same servers, in the order in which they are addressed."""
        return members_of(by_slot({slot: self.acceptors_for_slot(slot)}))

    def is_quorum(self, slot: Slot, servers: frozenset[NodeId]) -> bool:
        """Whether these servers are a quorum for the slot: a majority of its group."""
        group = self.acceptors_for_slot(slot)
        return 2 * sum(n in servers for n in group) > len(group)

    @property
    def all_members(self) -> tuple[NodeId, ...]:
        """The members of the current group and of all known future groups."""
        return members_of(self.groups)

    @property
    def other_members(self) -> tuple[NodeId, ...]:
        return tuple(n for n in self.all_members if n != self.me)

    @property
    def is_leader(self) -> bool:
        """Whether a quorum for the next slot has promised its ballot."""
        return self.leading is not None and self.is_quorum(
            self.last_executed_slot + 1, self.leading.promised_by
        )

    @property
    def is_handed_over(self) -> bool:
        """Whether a quorum of the current group is known to need no earlier group."""
        return self.is_quorum(self.last_executed_slot + 1, self.informed)

    def may_stop(self, server: NodeId, change: Slot | None = None) -> bool:
        """Whether a removed server may be switched off: no known or proposed group has it, and each
        majority of the current group has a server that knows all that earlier ones have decided.

        A group from before its addition lacks it too. So this server must have executed ``change``,
        the slot of the removal. Without that, it must know of the addition, or lead and have no
        change under way.
        """
        disk, leading = self.durable, self.leading
        undecided = [vote.entry for _, vote in disk.votes]
        if leading is not None:
            undecided += [*(x.entry for x in leading.proposals), *leading.waiting]
        proposed = [n for x in undecided if isinstance(x, Reconfigure) for n in x.members]
        if server in self.all_members or server in proposed or not self.is_handed_over:
            return False
        if change is not None:
            return self.last_executed_slot >= change
        added = [n for x in disk.chosen if isinstance(x, Reconfigure) for n in x.members]
        was_member = server in added or server in members_of(disk.snapshot.groups)
        return was_member or (self.is_leader and not proposed)


# --------------------------------------------------------------------------------- in and out
class Propose(Struct, frozen=True):
    """A client asks for a command to be executed."""

    command: Command


class ChangeMembership(Struct, frozen=True):
    """An administrator asks to make these servers the group."""

    members: Members


class Compact(Struct, frozen=True):
    """The application has a snapshot up to slot ``through``, so those entries can be discarded."""

    through: Slot
    state: ApplicationState


class SlotChosen(Struct, frozen=True):
    """The entry of this slot is chosen, and so are those of all lower ones: execute it."""

    slot: Slot
    entry: Entry


class SnapshotInstalled(Struct, frozen=True):
    """Replace the application's state by that of the snapshot."""

    snapshot: Snapshot


class Rejected(Struct, frozen=True):
    """This entry was not proposed here and will not be. ``leader`` may accept it."""

    entry: Entry
    leader: NodeId | None


Input = Propose | ChangeMembership | Compact | TimerExpired[Timer] | Receive[Message]
"""What a host gives to a server."""
Output = SlotChosen | SnapshotInstalled | Rejected
Effect = Persist[DurableStateUpdate] | Send[Message] | SetTimer[Timer] | Deliver[Output]
"""What a server asks of its host."""
Effects = tuple[Effect, ...]


def recover(me: NodeId, disk: Durable, options: Options) -> tuple[Server, Effects]:
    """Start or restart a server from its disk. The executed entries are delivered again, starting
    with the snapshot."""
    snapshot = disk.snapshot
    groups = groups_after_entries(snapshot.groups, snapshot.through + 1, disk.chosen, options)
    s = Server(me, options, disk, groups)
    return s, (*deliver_entries(disk, 0), make_election_timer_effect(s))


def deliver_entries(durable: Durable, delivered: Slot) -> Effects:
    """Deliver what follows a slot, in order: the snapshot if it is later, and the entries."""
    snapshot = durable.snapshot
    if delivered >= snapshot.through + len(durable.chosen):
        return ()
    installed: Effects = ()
    if snapshot.through > delivered:
        installed = (Deliver(SnapshotInstalled(snapshot)),)
    entries = tuple(
        Deliver(SlotChosen(snapshot.through + 1 + i, durable.chosen[i]))
        for i in range(max(0, delivered - snapshot.through), len(durable.chosen))
    )
    return (*installed, *entries)


def append_chosen_entries(s: Server, entries: tuple[Entry, ...]) -> Server:
    """Record the next slots as executed: forget their votes, and apply the changes of the group."""
    last = s.last_executed_slot
    votes = votes_above(s.durable.votes, last + len(entries))
    durable = replace(s.durable, chosen=s.durable.chosen + entries, votes=votes)
    groups = groups_after_entries(s.groups, last + 1, entries, s.options)
    return replace(s, durable=durable, groups=groups)


def append_chosen_entry(s: Server, entry: Entry) -> Server:
    """Record the next slot as executed."""
    return append_chosen_entries(s, (entry,))


def note_report(s: Server, sender: NodeId, through: Slot) -> Server:
    """Note that another server has executed the slots up to ``through``."""
    if any(through < start - 1 <= s.last_executed_slot for start in dict(s.groups)):
        return s
    return replace(s, informed=s.informed | {sender})


def groups_after_entries(
    groups: Groups, first: Slot, entries: tuple[Entry, ...], options: Options
) -> Groups:
    """Return the groups known once the entries from slot ``first`` on are executed: that of the
    next slot, and the later ones."""
    earliest = first + options.window
    known = dict(groups) | {
        start: new_group(entries[start - earliest])
        for start in range(earliest, earliest + len(entries))
        if isinstance(entries[start - earliest], Reconfigure)
    }
    current = max(start for start in known if start <= first + len(entries))
    return by_slot({start: members for start, members in known.items() if start >= current})


def new_group(entry: Entry) -> Members:
    assert isinstance(entry, Reconfigure)
    return entry.members


def compute_acceptor_sets_after_slot(
    groups: Groups, slot: Slot, entry: Entry, options: Options
) -> Groups:
    """Return the groups known after one slot is executed."""
    return groups_after_entries(groups, slot, (entry,), options)


def make_election_timer_effect(s: Server) -> SetTimer[Timer]:
    """Set a randomised timer, so that two servers rarely start ballots at the same time."""
    ticks = s.options.election_ticks
    return SetTimer(Timer.ELECTION, ticks, 2 * ticks)


def make_heartbeat_timer_effect(s: Server) -> SetTimer[Timer]:
    ticks = s.options.heartbeat_ticks
    return SetTimer(Timer.HEARTBEAT, ticks, ticks)
