"""The state of a Raft server, with its inputs and effects.

**Book** ``docs/book/01_state.md``. **Proof** ``proofs/impl/raft.py``, above all
``indices_ordered``.
"""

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
    """A leader's state for linearizable reads."""

    first: Index = 0
    """The index of the first entry of its term."""
    round: int = 0
    """The latest round of leadership confirmation that it has begun."""
    confirmed: int = 0
    """The latest round that a quorum has acknowledged, at most ``round``."""
    pending: tuple[Pending, ...] = ()
    """The reads that are not answered yet, in the order of their arrival."""
    begun: tuple[tuple[int, int], ...] = ()
    """The unconfirmed rounds that may establish a lease, each with its start time."""
    lease: int | None = None
    """The start time of the confirmed round from which the lease runs."""
    handed_over: bool = False
    """Whether a leadership transfer has started, after which the term has no lease."""


class Incoming(Struct, frozen=True):
    """A partly received snapshot, which the term of its sender and its last index identify."""

    term: Term
    last_index: Index
    received: int = 0
    """How many bytes have arrived without a gap: the total length of ``parts``."""
    parts: tuple[Data, ...] = ()
    ahead: tuple[tuple[int, Data], ...] = ()
    """The chunks that have arrived early, sorted by their offsets, which exceed ``received``."""


NO_READS = Reads()


class Server(Struct, frozen=True):
    """The state of one server, with the durable fields first, as in Figure 2."""

    me: NodeId
    config: Config
    configurations: Configurations
    """The snapshot's configuration, or the initial one, and then those in the log. The last is in
    effect (thesis, 4.1)."""
    # on disk
    term: Term = 0
    """The highest term that it has seen. It never decreases."""
    voted_for: NodeId | None = None
    """Its vote in ``term``. Once set, it stays until the term changes."""
    log: Log = Log()
    """No entry has a term above ``term``, and terms never decrease along the log."""
    snapshot: Snapshot | None = None
    """It ends in a committed entry, at or after ``log.base``."""
    counts: bool = True
    """False for ever after a disk was lost."""
    # in memory
    role: Role = Role.FOLLOWER
    leader: NodeId | None = None
    """The leader of ``term``, if it is known."""
    commit: Index = 0
    """The last index known to be committed: ``snapshot_index <= commit <= log.last_index``. Only a
    restart lowers it."""
    votes: frozenset[NodeId] = frozenset()
    """The servers that have granted the current election or PreVote poll. Only candidates and
    pre-candidates read it."""
    progress: tuple[tuple[NodeId, Progress], ...] = ()
    """What a leader knows of each member's log. It is left as it is when the leader steps down."""
    recent: bool = False
    """Whether a leader was heard within the minimum election timeout, so that no other may be
    elected."""
    reads: Reads = NO_READS
    """A leader's pending reads and its lease."""
    transfer: NodeId | None = None
    """The server to which this leader is handing over. Meanwhile it accepts no command."""
    incoming: Incoming | None = None
    """The snapshot that this follower is receiving."""
    vetoes: int = 0
    """How many polls it has refused without being a voter, since it last heard a leader."""
    removed_by: Index = 0
    """The highest committed index at which, as another server has told it, it is no member."""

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
