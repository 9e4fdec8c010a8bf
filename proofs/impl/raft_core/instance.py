"""The files of ``impl/raft``, imported once more with sorts for their types, and with contracts.

A contract replaces a function or class of the core by a shorter one. They are all in this file, and
``contract_tests.py`` compares them with the code that they replace. Where safety does
not depend on a result, such as the size of a batch, the contract takes it from ``Choices``, and the
proof holds for all choices.
"""

# The modules below exist only at run time, so type checkers cannot read their classes as types.
# mypy: disable-error-code="name-defined, no-any-return"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

import bisect
from enum import Enum
from importlib import import_module
from types import ModuleType
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from ....impl import core as host
from ....impl import raft
from ....impl.raft import (
    configuration,
    elections,
    log,
    membership,
    placed,
    reads,
    replication,
    requests,
    server,
    snapshots,
)
from ....spec.lang import Sort, SubsetOf
from ....spec.lang.instantiation import instantiate
from ..service.sorts import Call

__all__ = [
    "Choices", "ChunkTable", "Command", "Configuration", "Configurations", "Data", "Entry", "Group",
    "Id", "Log", "Everyone", "ReadName", "Shape", "Spans", "core",
]  # fmt: skip


class Id(Sort, prefix="s"):
    """A server."""


class Group(SubsetOf[Id]):
    """The founders, or voters that an administrator asks for. Groups need not overlap."""


class Command(Struct, frozen=True):
    call: Call


class ReadName(Struct, frozen=True):
    """A read is named after the highest index that any server had applied when it arrived."""

    applied: int


class Data(Struct, frozen=True):
    """The bytes from ``start`` up to ``end`` of a numbered image of a state machine."""

    image: int
    start: int
    end: int


Spans = tuple[tuple[int, int], ...]
ChunkTable = tuple[tuple[tuple[tuple[tuple[Spans, int], ...], ...], ...], ...]


class Choices(Struct, frozen=True):
    """What the host and the contracts leave open in a server's next action. The instance's
    ``Server`` has them as a further field, which the core's own code cannot name."""

    members: tuple[Id, ...] = ()
    """The servers that it addresses."""
    stands: bool = False
    """Whether it may be a candidate."""
    reached: int = 0
    backers: frozenset[Id] = frozenset()
    """An index or a round, and the voters that may have reached it."""
    cuts: tuple[Spans, ...] = ()
    """Item n lists the batches after index n, each as the index before it and its last index."""
    chunks: ChunkTable = ()
    """The offset and length of each chunk that it sends, and the offset up to which it has then
    sent. They depend on the transfer: its snapshot's index, its two offsets, and its mode."""
    waiting: tuple[int, ...] = ()
    """The positions of the reads that stay pending."""
    image: int = 0
    size: int = 0
    """Its next snapshot."""
    origin: int = 0
    """What its clock shows at time 0, if it is set now."""
    hint: int = 0
    """The index to which it backtracks. Below 0, the host turns off the option of a request."""


# ------------------------------------------------------------------------------ configurations
(real_configuration,) = instantiate(
    configuration, replacing={host: {"NodeId": Id}, configuration: {"Servers": frozenset[Id]}}
)


class Shape(Enum):
    EMPTY = "no voters, as on a server that joins"
    SIMPLE = "one set of voters"
    EXPLICIT = "joint, until a request ends it"
    AUTOMATIC = "joint, until it is committed"


class Configuration(Struct, frozen=True):
    """A configuration without its learners. The rules for quorums are the core's own."""

    new: Group
    old: Group
    shape: Shape

    votes = real_configuration.Configuration.votes
    has_majorities = real_configuration.Configuration.quorum

    @property
    def voters(self) -> frozenset[Id]:
        return frozenset(self.new)

    @property
    def outgoing(self) -> frozenset[Id]:
        return frozenset(a for a in self.old if self.joint)

    @property
    def electorate(self) -> frozenset[Id]:
        return frozenset(a for a in Id if self.votes(a))

    @property
    def joint(self) -> bool:
        return self.shape in (Shape.EXPLICIT, Shape.AUTOMATIC)

    @property
    def automatic(self) -> bool:
        return self.shape is not Shape.EXPLICIT

    @property
    def is_empty(self) -> bool:
        return self.shape is Shape.EMPTY

    def quorum(self, of: frozenset[Id]) -> bool:
        return not self.is_empty and self.has_majorities(of)

    def joined_with(self, final: Configuration, automatic: bool) -> Configuration:
        return Configuration(final.new, self.new, Shape.AUTOMATIC if automatic else Shape.EXPLICIT)

    def left(self) -> Configuration:
        return Configuration(self.new, self.new, Shape.SIMPLE)


class Everyone(Struct, frozen=True):
    """All servers as one set of voters, on which to prove the core's median."""

    outgoing: frozenset[Id] = frozenset()

    median = real_configuration.Configuration.reached_by_quorum

    @property
    def voters(self) -> frozenset[Id]:
        return frozenset(Id)


def with_changes(c: Configuration, changes: tuple[Group, ...]) -> Configuration | None:
    """A request may ask for any voters."""
    return Configuration(changes[0], changes[0], Shape.SIMPLE)


def reached_by_quorum(s: core.Server, by: dict[Id, int]) -> int:
    """The median is a number that a quorum has reached, or 0."""
    n, backers = s.choices.reached, s.choices.backers
    is_reached = len(backers) > 0 and all(a in by and by[a] >= n for a in backers)
    return n if is_reached and s.configuration.quorum(backers) else 0


LOG_TYPES: dict[ModuleType, dict[str, Any]] = {
    configuration: {"Configuration": Configuration},
    log: {"Command": Command, "Data": Data},
}

real_log, real_placed = instantiate(log, placed, replacing=LOG_TYPES)
Entry: Any = real_log.Entry
Placed: Any = real_placed.Placed
GONE = Entry(0, None)


class Configurations(Struct, frozen=True):
    """The sorted list of configurations as a table: after the ``first``, ``slots[n]`` has the one
    at index n, if there is one."""

    first: Placed
    last: Placed
    slots: tuple[Configuration | None, ...]

    def at(self, n: int) -> Configuration | None:
        return self.slots[n] if 0 <= n < len(self.slots) else None

    def before(self, n: int) -> tuple[Configuration | None, ...]:
        return tuple(self.at(i) for i in range(n))


def configuration_in(entry: Entry) -> Configuration | None:
    payload = entry.payload
    return payload if isinstance(payload, Configuration) else None


def only(first: Placed) -> Configurations:
    return Configurations(first, first, ())


def latest(cs: Configurations) -> Placed:
    return cs.last


def latest_up_to(cs: Configurations, n: int) -> Placed:
    assert cs.first.index <= n
    k = max((i for i in range(cs.first.index + 1, n + 1) if cs.at(i) is not None), default=-1)
    found = cs.at(k)
    return cs.first if found is None else Placed(k, found)


def followed_by(cs: Configurations, last: Placed) -> Configurations:
    assert cs.last.index < last.index
    new: tuple[Configuration | None, ...] = (last.configuration,)
    return Configurations(cs.first, last, cs.before(last.index) + new)


def rebased(cs: Configurations, first: Placed, end: int) -> Configurations:
    assert cs.first.index <= first.index
    made = Configurations(first, first, cs.slots[: end + 1])
    return replace(made, last=latest_up_to(made, end))


def configurations_with(cs: Configurations, n: int, entries: tuple[Entry, ...]) -> Configurations:
    assert cs.first.index <= n
    made = replace(cs, slots=cs.before(n + 1) + tuple(configuration_in(x) for x in entries))
    return replace(made, last=latest_up_to(made, n + len(entries)))


# ------------------------------------------------------------------------------------- the log
class Log(Struct, frozen=True):
    """The chunked log as one tuple: ``slots[n]`` is the entry at index n. Up to ``base``, only the
    last term may be read. The rules for matching entries are the core's own."""

    base: int = 0
    slots: tuple[Entry, ...] = (GONE,)

    last_term = real_log.Log.last_term
    term_at = real_log.Log.term_at
    holds = real_log.Log.holds
    first_conflict = real_log.Log.first_conflict

    @property
    def base_term(self) -> int:
        assert self.base >= 0
        return self.slots[self.base].term

    @property
    def last_index(self) -> int:
        return len(self.slots) - 1

    def at(self, n: int) -> Entry:
        assert n > self.base
        return self.slots[n]

    def between(self, n: int, m: int) -> tuple[Entry, ...]:
        assert m <= n or (self.base <= n and m <= self.last_index)
        return self.slots[n + 1 : m + 1]

    def with_entries(self, n: int, new: tuple[Entry, ...]) -> Log:
        assert self.base <= n <= self.last_index
        return replace(self, slots=self.slots[: n + 1] + new)

    def compacted(self, n: int, term: int) -> Log:
        if n <= self.base:
            return self
        if self.holds(n, term):
            return replace(self, base=n)
        return replace(self, base=n, slots=tuple(Entry(term, None) for _ in range(n + 1)))


def spans_after(s: core.Server, n: int) -> tuple[tuple[int, int], ...]:
    assert s.log.base <= n
    return s.choices.cuts[n] if n < len(s.choices.cuts) else ()


def batch(log: Log, n: int, span: tuple[int, int]) -> tuple[int, tuple[Entry, ...]]:
    before, end = span if n <= span[0] <= span[1] <= log.last_index else (n, n)
    return before, tuple(log.slots[i] for i in range(before + 1, end + 1))


def next_batches(s: core.Server, n: int, count: int) -> tuple[tuple[int, tuple[Entry, ...]], ...]:
    return tuple(batch(s.log, n, span) for span in spans_after(s, n)[: max(0, count)])


def next_entries(s: core.Server, n: int) -> tuple[Entry, ...]:
    spans = spans_after(s, n)
    return batch(s.log, n, (n, spans[0][1] if spans else n))[1]


def backtrack(s: core.Server, n: int, term: int) -> int:
    return min(n, s.log.last_index, max(s.log.base, s.choices.hint))


def changed_after(old: Log, new: Log) -> int | None:
    assert old.base == new.base
    end = min(len(old.slots), len(new.slots))
    first = min((i for i in range(old.base + 1, end) if old.slots[i] != new.slots[i]), default=0)
    if first > 0:
        return first - 1
    return None if len(old.slots) == len(new.slots) else end - 1


def bisect_right(numbers: tuple[int, ...], x: int) -> int:
    return max((i + 1 for i in range(len(numbers)) if numbers[i] <= x), default=0)


# ------------------------------------------------------------------------- the bytes of snapshots
def size_of(data: Data) -> int:
    return data.end - data.start


def next_chunks(
    s: core.Server, sending: core.Sending, anyway: bool, paused: bool
) -> tuple[tuple[tuple[int, Data], ...], int]:
    """Any parts of the snapshot, each with its offset."""
    data, table = sending.snapshot.data, s.choices.chunks
    i, j, k = sending.snapshot.index, sending.arrived, sending.sent
    mode = 2 if anyway else 1 if paused else 0
    is_listed = 0 <= i < len(table) and 0 <= j < len(table[i]) and 0 <= k < len(table[i][j])
    if not (is_listed and mode < len(table[i][j][k])):
        return (), 0
    spans, sent = table[i][j][k][mode]
    return tuple((at, Data(data.image, at, min(at + n, data.end))) for at, n in spans), sent


def add_snapshot_chunk(x: core.Incoming, offset: int, data: Data) -> core.Incoming:
    """A chunk extends the prefix. One that is kept for later is like one that arrives again."""
    assert offset == data.start
    assert not x.parts or x.parts[0].image == data.image, "chunks of two snapshots are mixed"
    assert not x.ahead or x.ahead[0][1].image == data.image, "chunks of two snapshots are mixed"
    end = max(x.received, data.end) if offset <= x.received else x.received
    return replace(x, received=end, parts=(Data(data.image, 0, end),), ahead=((offset, data),))


def join_chunks(incoming: core.Incoming) -> Data:
    return incoming.parts[0]


# ------------------------------------------------------------------- what only progress needs
def members(s: core.Server) -> tuple[Id, ...]:
    return s.choices.members


def may_stand(s: core.Server) -> bool:
    return s.choices.stands


def still_pending(s: core.Server) -> tuple[core.Pending, ...]:
    pending = s.reads.pending
    return tuple(pending[i if 0 <= i < len(pending) else 0] for i in s.choices.waiting)


def named(*contracts: Any) -> dict[str, Any]:
    return {x.__name__: x for x in contracts}


SUBSTITUTIONS: dict[ModuleType, dict[str, Any]] = {
    bisect: named(bisect_right),
    host: {"NodeId": Id, "ProtocolError": AssertionError},
    configuration: named(Configuration),
    log: named(Command, Data, Entry, Log, changed_after),
    placed: named(
        Placed, Configurations, only, latest, latest_up_to, followed_by, rebased,
        configurations_with,
    ),
    requests: {"Change": Group, "ReadName": ReadName},
    server: named(members, reached_by_quorum),
    snapshots: named(size_of, next_chunks, add_snapshot_chunk, join_chunks),
    replication: named(next_entries, next_batches, backtrack),
    elections: named(may_stand),
    reads: named(still_pending),
    membership: named(with_changes),
}  # fmt: skip
"""What replaces each definition, by the module that has it."""

MODULES = (
    "config", "records", "messages", "progress", "requests", "server", "terms", "check_quorum",
    "snapshots", "replication", "elections", "pre_vote", "reads", "transfer", "timeout", "restart",
    "membership", "step",
)  # fmt: skip
"""Each comes after those that it imports."""

_instances = instantiate(
    host,
    *(import_module(f"{raft.__name__}.{name}") for name in MODULES),
    without=("Config.__post_init__",),
    adding={"Server.choices": Choices()},
    replacing=SUBSTITUTIONS,
)
core: Any = ModuleType("core", "The names that these modules define.")
vars(core).update({k: x for m in _instances for k, x in vars(m).items() if k[0] != "_"})
