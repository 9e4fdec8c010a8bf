"""The state of a Raft server, with its inputs and effects."""

from __future__ import annotations

from enum import Enum

from msgspec import Struct
from msgspec.structs import replace

from ..core import Deliver, NodeId, Persist, Receive, Send, SetTimer, TimerExpired
from .config import Config
from .configuration import Configuration
from .log import Data, Entry, Index, Log, Term
from .messages import Message
from .placed import Configurations, Placed, configurations_with, latest
from .progress import Progress
from .records import Record, Snapshot
from .requests import (
    ChangeMembership,
    Compact,
    ForgetLeader,
    Output,
    Propose,
    Read,
    ReadName,
    Reason,
    Rejected,
    Request,
    Transfer,
    Unreachable,
)

__all__ = [
    "Effect",
    "Effects",
    "Incoming",
    "Input",
    "Pending",
    "Placed",
    "Reads",
    "Role",
    "Server",
    "Timer",
    "append",
    "election_timer",
    "heartbeat_timer",
    "progress_at",
    "rejected",
    "with_progress",
]


class Role(Enum):
    """A server's current role (5.1; thesis, 9.6)."""

    __hash__ = object.__hash__  # Enum's own hash is slower: it runs in Python

    FOLLOWER = "follower"
    PRE_CANDIDATE = "pre-candidate"
    CANDIDATE = "candidate"
    LEADER = "leader"


class Timer(Enum):
    """The timers that a server asks its host to run."""

    __hash__ = object.__hash__  # Enum's own hash is slower: it runs in Python

    ELECTION = "election"
    """For all but leaders: no leader has been heard for too long."""
    HEARTBEAT = "heartbeat"
    """For leaders: send a heartbeat."""
    QUORUM = "quorum"
    """For leaders: check whether a quorum has been heard."""
    TRANSFER = "transfer"
    """For leaders: the successor has not taken over in time."""


class Pending(Struct, frozen=True):
    """A pending read. It waits until the state machine has reached ``index``, and a quorum has
    acknowledged ``round`` or a later one."""

    name: ReadName
    index: Index
    round: int


class Reads(Struct, frozen=True):
    """A leader's state for linearizable reads.

    ``first`` is the index of the first entry of its term. ``round`` is the latest round of
    leadership confirmation, and ``confirmed`` the latest that a quorum acknowledged. ``begun``
    holds the start times of the rounds that may establish a lease, and ``lease`` that of the round
    that did. ``handed_over`` is true after a leadership transfer has started, which ends the lease.
    """

    first: Index = 0
    round: int = 0
    confirmed: int = 0
    pending: tuple[Pending, ...] = ()
    begun: tuple[tuple[int, int], ...] = ()
    lease: int | None = None
    handed_over: bool = False


class Incoming(Struct, frozen=True):
    """A partly received snapshot. ``parts`` are its contiguous first ``received`` bytes, and
    ``ahead`` holds later chunks with their offsets."""

    term: Term
    last_index: Index
    received: int = 0
    parts: tuple[Data, ...] = ()
    ahead: tuple[tuple[int, Data], ...] = ()


NO_READS = Reads()


class Server(Struct, frozen=True):
    """The state of one server, with the durable fields first, as in Figure 2.

    ``configurations`` holds the configuration of the snapshot (or the initial one) and those in the
    log after it; the last is in effect (thesis, 4.1). ``votes`` are those of the current election
    or PreVote poll. ``progress`` is each server's progress from when this one last led, and empty
    before. Both are read only in the role to which they apply. ``recent`` is true if a leader was
    heard within the minimum election timeout, so that no other may be elected. ``counts`` is False
    after a disk was lost.
    """

    me: NodeId
    config: Config
    configurations: Configurations
    # on disk
    term: Term = 0
    voted_for: NodeId | None = None
    log: Log = Log()
    snapshot: Snapshot | None = None
    counts: bool = True
    # in memory
    role: Role = Role.FOLLOWER
    leader: NodeId | None = None
    commit: Index = 0
    votes: frozenset[NodeId] = frozenset()
    progress: tuple[tuple[NodeId, Progress], ...] = ()
    recent: bool = False
    reads: Reads = NO_READS
    transfer: NodeId | None = None
    incoming: Incoming | None = None

    @property
    def configuration(self) -> Configuration:
        return latest(self.configurations).configuration

    @property
    def snapshot_index(self) -> Index:
        return 0 if self.snapshot is None else self.snapshot.index

    @property
    def others(self) -> tuple[NodeId, ...]:
        return tuple(n for n in members(self) if n != self.me)

    def progress_of(self, node: NodeId) -> Progress:
        return dict(self.progress).get(node, Progress())


Input = (
    Receive[Message]
    | TimerExpired[Timer]
    | Propose
    | Read
    | ChangeMembership
    | Transfer
    | Compact
    | Unreachable
    | ForgetLeader
)
"""What a host can give a server: a message, an expired timer or a request."""
Effect = Persist[Record] | Send[Message] | SetTimer[Timer] | Deliver[Output]
"""What a server asks its host to do. The host carries out effects in order."""
Effects = tuple[Effect, ...]


# ------------------------------------------------------------------------------------ timers
def election_timer(s: Server) -> SetTimer[Timer]:
    """Set a randomised election timer, so that two servers rarely campaign at once (5.2). After
    recent contact with a leader the minimum runs first, and the random part follows."""
    ticks = s.config.election_ticks
    return SetTimer(Timer.ELECTION, ticks, ticks if s.recent else 2 * ticks)


def heartbeat_timer(s: Server) -> SetTimer[Timer]:
    ticks = s.config.heartbeat_ticks
    return SetTimer(Timer.HEARTBEAT, ticks, ticks)


# ------------------------------------------------------------------------------------- parts
def append(s: Server, n: Index, entries: tuple[Entry, ...]) -> Server:
    """Replace the server's log after index n with these entries. The configuration follows the log
    immediately, also when it is truncated (thesis, 4.1)."""
    configurations = configurations_with(s.configurations, n, entries)
    return replace(s, log=s.log.with_entries(n, entries), configurations=configurations)


def append_own(s: Server, entry: Entry) -> Server:
    """Add an entry to the end of a leader's log, and leave its configurations as they are."""
    return replace(s, log=s.log.with_entries(s.log.last_index, (entry,)))


def members(s: Server) -> tuple[NodeId, ...]:
    """In the proof, a contract stands for it."""
    return s.configuration.members


def reached_by_quorum(s: Server, by: dict[NodeId, int]) -> int:
    """Return the highest number that a quorum has reached, given each voter's. In the proof, a
    contract stands for it."""
    return s.configuration.reached_by_quorum(by)


def progress_at(s: Server, node: NodeId) -> Progress | None:
    """Return a member's progress, or None for a non-member."""
    for n, p in s.progress:
        if n == node:
            return p
    return None


def with_progress(s: Server, node: NodeId, new: Progress) -> Server:
    return replace(s, progress=tuple([(n, new if n == node else p) for n, p in s.progress]))


def rejected(s: Server, request: Request, reason: Reason) -> Effects:
    return (Deliver(Rejected(request, reason, s.leader)),)
