"""The transition system of a small cluster of real cores. Its states are called *worlds*.

The network is a set: every sent message may arrive at any time, any number of times, or never. That
models loss, duplication and reordering at once. A crash may occur between any two effects of a
step, and the server then restarts from what it had persisted.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Any, Generic, Protocol, TypeVar, runtime_checkable

from ..core import Deliver, NodeId, Persist, Receive, Send, SetTimer

__all__ = [
    "CLIENTS",
    "ClusterTransitionSystem",
    "CrashPoint",
    "ExplorableCluster",
    "InternTable",
    "LocalTransition",
    "Packet",
    "ServerInputEvent",
    "TimedCluster",
    "World",
    "iterate_set_bit_positions",
]

T = TypeVar("T", bound=Hashable)


CLIENTS: NodeId = -1
"""The address of the clients. Messages to it are remembered like all others, but reach no
server."""


@dataclass(frozen=True, slots=True)
class Packet:
    """A message in flight."""

    sender: NodeId
    to: NodeId
    message: Any


@dataclass(frozen=True, slots=True)
class CrashPoint:
    """A server stops after ``effects`` effects of a step, and restarts."""

    effects: int


@dataclass(frozen=True, slots=True)
class ServerInputEvent:
    """A server received an input, and possibly crashed while handling it."""

    node: NodeId
    given: Any
    crash: CrashPoint | None = None

    def __str__(self) -> str:
        crash = "" if self.crash is None else f", and crashes after {self.crash.effects} effects"
        return f"{self.node} <- {self.given}{crash}"


World = tuple[int, ...]
"""A state of the cluster: the number of each server's core state, the number of each server's disk,
bit sets of the packets sent and of those lost in a crash, and the number of crashes. The numbers
come from a :class:`InternTable`.

A packet is lost in a crash if it should have followed a persisted record but was not sent. Nobody
can distinguish that from a packet that was sent and lost.
"""


BITS, CRASHES = 36, 32
PLACES, LOSSES, MOST_CRASHES = (1 << CRASHES) - 1, (1 << BITS) - 1, (1 << BITS - CRASHES) - 1
"""The bit layout of a packed world; see :meth:`ClusterTransitionSystem.pack`."""


class ExplorableCluster(Protocol):
    """The interface that a protocol implements in order to be explored.

    ``inputs`` yields the external inputs other than messages: client requests and timeouts. They
    also bound the exploration, and must depend only on the core's state.
    """

    nodes: tuple[NodeId, ...]
    crashes: int

    def blank(self) -> Any:
        """Return the disk of a server that has never run."""
        ...

    def written(self, disk: Any, record: Any) -> Any:
        """Return the disk after a record is persisted."""
        ...

    def recovered(self, node: NodeId, disk: Any) -> Any:
        """Return the core of a server that starts from this disk."""
        ...

    def step(self, core: Any, given: Any) -> tuple[Any, Sequence[Any]]:
        """Run the core's step function."""
        ...

    def inputs(self, core: Any) -> Iterable[Any]: ...


@runtime_checkable
class TimedCluster(Protocol):
    """A cluster whose servers have clocks, which external inputs advance. Two clocks never differ
    by more than ``skew``: a clock that is ahead waits for the others."""

    skew: int

    def clock(self, core: Any) -> int: ...


class InternTable(Generic[T]):
    """Numbers objects in the order in which they are first seen (interning)."""

    def __init__(self) -> None:
        self.numbers: dict[T, int] = {}
        self.objects: list[T] = []

    def intern(self, x: T) -> int:
        found = self.numbers.get(x)
        if found is None:
            found = self.numbers[x] = len(self.objects)
            self.objects.append(x)
        return found

    def __getitem__(self, number: int) -> T:
        return self.objects[number]

    def __len__(self) -> int:
        return len(self.objects)


@dataclass(frozen=True, slots=True)
class StepOutcomeWithCrashPoints:
    """The result of one input to one core.

    It holds the next core state and, for each prefix of the effects, the disk, the packets sent,
    the packets that would be lost, and the number of the move that crashes there. The last move is
    the one without a crash.
    """

    event: ServerInputEvent
    core: int
    disks: tuple[int, ...]
    sent: tuple[int, ...]
    lost: tuple[int, ...]
    moves: tuple[int, ...]


@dataclass(frozen=True, slots=True)
class LocalTransition:
    """An event's effect, independent of the world: the core at position ``place`` changes state,
    and these packets are sent or count as sent."""

    event: ServerInputEvent
    place: int
    before: int
    after: int
    packets: int


Row = tuple[list[StepOutcomeWithCrashPoints], dict[int, tuple[int, StepOutcomeWithCrashPoints]]]
"""For one server in one state: the outcomes of its external inputs, and of each packet it has
received. The latter come with the packets sent if that is the only effect, or else -1."""


@dataclass
class ClusterTransitionSystem:
    """The transition system of a cluster. A core's step is memoised by state and input."""

    cluster: ExplorableCluster
    cores: InternTable[Any] = field(default_factory=InternTable)
    disks: InternTable[Any] = field(default_factory=InternTable)
    packets: InternTable[Packet] = field(default_factory=InternTable)
    moves: list[LocalTransition] = field(default_factory=list)
    _outcomes: dict[tuple[int, int, int, Hashable], StepOutcomeWithCrashPoints] = field(
        default_factory=dict
    )
    _rests: dict[tuple[int, int, int], tuple[int, int]] = field(default_factory=dict)
    _inputs: dict[int, tuple[Any, ...]] = field(default_factory=dict)
    _recovered: dict[tuple[int, int], int] = field(default_factory=dict)
    _arrivals: list[tuple[int, Hashable]] = field(default_factory=list)
    _rows: dict[tuple[int, int, int], Row] = field(default_factory=dict)
    _clocks: dict[int, int] = field(default_factory=dict)
    _near: dict[World, bool] = field(default_factory=dict)
    _places: InternTable[World] = field(default_factory=InternTable)
    _losses: InternTable[int] = field(default_factory=InternTable)

    def __post_init__(self) -> None:
        if self.cluster.crashes > MOST_CRASHES:
            raise ValueError(f"at most {MOST_CRASHES} crashes are explored")
        self.arriving = lru_cache(1 << 16)(self._deliverable_packets)
        self.size = len(self.cluster.nodes)
        self.timed = self.cluster if isinstance(self.cluster, TimedCluster) else None

    def initial(self) -> World:
        blank = self.disks.intern(self.cluster.blank())
        cores = [self.restart_core_from_disk(i, blank) for i in range(self.size)]
        return (*cores, *(blank for _ in cores), 0, 0, 0)

    def pack(self, world: World) -> int:
        """Pack a world into one number, which halves its memory. From the lowest bits on: the
        number of its cores and disks, the crash count, the number of the lost set, and the sent
        set."""
        lost = self._losses.intern(world[-2])
        places = self._places.intern(world[:-3])
        return (world[-3] << BITS | lost) << BITS | world[-1] << CRASHES | places

    def unpack(self, packed: int) -> World:
        rest = packed >> BITS
        places, crashes = self._places[packed & PLACES], packed >> CRASHES & MOST_CRASHES
        return (*places, rest >> BITS, self._losses[rest & LOSSES], crashes)

    def restart_core_from_disk(self, place: int, disk: int) -> int:
        key = (place, disk)
        if key not in self._recovered:
            node = self.cluster.nodes[place]
            core = self.cluster.recovered(node, self.disks[disk])
            self._recovered[key] = self.cores.intern(core)
        return self._recovered[key]

    def successors(self, world: World) -> list[tuple[int, World]]:
        """List the number and the target of every move that changes the world."""
        found: list[tuple[int, World]] = []
        size, after = self.size, self.add_successors
        may_crash = world[-1] < self.cluster.crashes
        receipts = []
        for place in range(size):
            core, disk = world[place], world[size + place]
            row = self._rows.get((place, core, disk))
            if row is None:
                own = [
                    self.get_cached_step_outcome(place, core, disk, given)
                    for given in self.cached_external_inputs(core)
                ]
                row = self._rows[place, core, disk] = own, {}
            receipts.append(row[1])
            for out in row[0]:
                if self.timed is None or self.are_clocks_within_skew(world, place, out.core):
                    after(world, place, out, found)
            if may_crash:
                move, fresh = self.build_crash_between_steps_transition(place, core, disk)
                found.append(
                    (
                        move,
                        self.global_state_after_restart(
                            world, place, fresh, disk, world[-3], world[-2]
                        ),
                    )
                )
        unsent = ~world[-3]
        for i, place in self.arriving(world[-3]):
            known = receipts[place].get(i)
            if known is None:
                core, disk = world[place], world[size + place]
                out = self._run_step(place, core, disk, self.get_receiver_and_input(i)[1])
                idle = out.core == core and out.disks[-1] == disk
                known = receipts[place][i] = out.sent[-1] if idle else -1, out
            if may_crash or known[0] & unsent:
                after(world, place, known[1], found)
        return found

    def _deliverable_packets(self, sent: int) -> tuple[tuple[int, int], ...]:
        """List the packets addressed to servers, each with its server's position. The set is split
        in halves, which recur more often and so cache better."""
        if sent.bit_count() > 4:
            cut = (sent.bit_length() + (sent & -sent).bit_length()) // 2
            high = sent >> cut << cut
            return self.arriving(sent ^ high) + self.arriving(high)
        return tuple(
            (i, to)
            for i in iterate_set_bit_positions(sent)
            if (to := self.get_receiver_and_input(i)[0]) != CLIENTS
        )

    def server_clock_values(self, world: World) -> tuple[int, ...]:
        """Return the servers' clock values, or nothing if they have no clocks."""
        if self.timed is None:
            return ()
        found, clock = self._clocks, self.timed.clock
        for core in world[: self.size]:
            if core not in found:
                found[core] = clock(self.cores[core])
        return tuple([found[core] for core in world[: self.size]])

    def are_clocks_within_skew(self, world: World, place: int, core: int) -> bool:
        """Whether the clocks stay within the skew if this core is at this position."""
        assert self.timed is not None
        cores = (*world[:place], core, *world[place + 1 : self.size])
        near = self._near.get(cores)
        if near is None:
            shown = self.server_clock_values(cores)
            near = self._near[cores] = max(shown) - min(shown) <= self.timed.skew
        return near

    def get_receiver_and_input(self, packet: int) -> tuple[int, Hashable]:
        """Return the position of a packet's receiver, or ``CLIENTS``, and the input that it
        gets."""
        while len(self._arrivals) <= packet:
            p = self.packets[len(self._arrivals)]
            place = CLIENTS if p.to == CLIENTS else self.cluster.nodes.index(p.to)
            self._arrivals.append((place, Receive(p.sender, p.message)))
        return self._arrivals[packet]

    def build_crash_between_steps_transition(
        self, place: int, core: int, disk: int
    ) -> tuple[int, int]:
        """Return the move for a crash between steps, and the restarted core."""
        key = (place, core, disk)
        found = self._rests.get(key)
        if found is None:
            event, fresh = (
                ServerInputEvent(self.cluster.nodes[place], None, CrashPoint(0)),
                self.restart_core_from_disk(place, disk),
            )
            found = self._rests[key] = (
                self.register_transition(LocalTransition(event, place, core, fresh, 0)),
                fresh,
            )
        return found

    def register_transition(self, move: LocalTransition) -> int:
        self.moves.append(move)
        return len(self.moves) - 1

    def cached_external_inputs(self, core: int) -> tuple[Any, ...]:
        if core not in self._inputs:
            self._inputs[core] = tuple(self.cluster.inputs(self.cores[core]))
        return self._inputs[core]

    def add_successors(
        self,
        world: World,
        place: int,
        out: StepOutcomeWithCrashPoints,
        found: list[tuple[int, World]],
    ) -> None:
        """Add an input's successors: after all its effects, and after a crash between any two."""
        sent = world[-3] | out.sent[-1]
        disk = self.size + place
        if out.core != world[place] or sent != world[-3] or out.disks[-1] != world[disk]:
            new = list(world)
            new[place], new[disk], new[-3] = out.core, out.disks[-1], sent
            found.append((out.moves[-1], tuple(new)))
        if world[-1] < self.cluster.crashes:
            for k in range(1, len(out.sent) - 1):  # at either end it is a crash between steps
                if out.sent[k] == out.sent[k - 1] and out.disks[k] == out.disks[k - 1]:
                    continue  # a timer or a delivery: the same as a crash before it
                done, lost = world[-3] | out.sent[k], world[-2] | out.lost[k]
                core = self.moves[out.moves[k]].after
                new_world = self.global_state_after_restart(
                    world, place, core, out.disks[k], done, lost
                )
                found.append((out.moves[k], new_world))

    def global_state_after_restart(
        self, world: World, place: int, core: int, disk: int, sent: int, lost: int
    ) -> World:
        size = self.size
        new = list(world)
        new[place], new[size + place] = core, disk
        new[-3], new[-2], new[-1] = sent, lost & ~sent, world[-1] + 1
        return tuple(new)

    def get_cached_step_outcome(
        self, place: int, core: int, disk: int, given: Hashable
    ) -> StepOutcomeWithCrashPoints:
        key = (place, core, disk, given)
        if key not in self._outcomes:
            self._outcomes[key] = self._run_step(place, core, disk, given)
        return self._outcomes[key]

    def _run_step(self, place: int, core: int, disk: int, given: Any) -> StepOutcomeWithCrashPoints:
        node = self.cluster.nodes[place]
        after, effects = self.cluster.step(self.cores[core], given)
        on_disk = self.disks[disk]
        disks, sent, ages = [disk], [0], [0]  # ages: how many records are persisted by then
        for effect in effects:
            bits, age = 0, ages[-1]
            match effect:
                case Persist(record):
                    on_disk = self.cluster.written(on_disk, record)
                    age += 1
                case Send(to, message):
                    bits = 1 << self.packets.intern(Packet(node, to, message))
                case Deliver() | SetTimer():
                    pass
                case _:
                    raise TypeError(f"{effect!r} is not an effect")
            disks.append(disks[-1] if age == ages[-1] else self.disks.intern(on_disk))
            sent.append(sent[-1] | bits)
            ages.append(age)
        # The messages between the last persisted record and the next were due but not sent.
        last_of = dict(zip(ages, sent, strict=True))
        lost = tuple(
            last_of[age] & ~bits if age else 0 for age, bits in zip(ages, sent, strict=True)
        )
        done = self.cores.intern(after)
        cut_short = disks[:-1] if self.cluster.crashes else []
        moves = [
            self.register_transition(
                LocalTransition(
                    ServerInputEvent(node, given, CrashPoint(k)),
                    place,
                    core,
                    fresh,
                    sent[k] | lost[k],
                )
            )
            for k, fresh in enumerate(
                self.restart_core_from_disk(place, disk) for disk in cut_short
            )
        ]
        moves.append(
            self.register_transition(
                LocalTransition(ServerInputEvent(node, given), place, core, done, sent[-1])
            )
        )
        return StepOutcomeWithCrashPoints(
            ServerInputEvent(node, given), done, tuple(disks), tuple(sent), lost, tuple(moves)
        )


def iterate_set_bit_positions(mask: int) -> Iterator[int]:
    """Yield the positions of the set bits, lowest first."""
    while mask:
        low = mask & -mask
        yield low.bit_length() - 1
        mask ^= low
