"""Check every interleaving of a small cluster of real cores against the specification.

A refinement mapping takes each state of the cluster (a *world*) to a state of the specification.
Each event must then correspond to one step of the specification, a sequence of steps, or
stuttering: an implementation may do several things at once, and things that the specification does
not model. The search is breadth-first, so the first deviation is a shortest one.

This shows that the implementation does nothing that the specification forbids. It does not show
that it does all it should, such as replying, retrying or making progress. ``taken`` counts how
often each action of the specification was exercised; one that never was is a warning sign.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import chain, count
from typing import Any, Protocol, runtime_checkable

from ...model_check.answers.state_diff import differences
from ...spec.lang.errors import SpecError
from ...spec.lang.execute import Snapshot
from ...spec.lang.model import Model
from ..core import Receive
from .cluster_transition_system import (
    BITS,
    PLACES,
    ClusterTransitionSystem,
    ExplorableCluster,
    InternTable,
    LocalTransition,
    Packet,
    ServerInputEvent,
    TimedCluster,
    World,
    iterate_set_bit_positions,
)
from .single_server_steps import NonLocalAccessError, SingleServerStepChecker
from .specification_oracle import Action, SpecificationOracle

__all__ = [
    "ConformanceResult",
    "Deviation",
    "Refinement",
    "RefinementWithServerOwnedKeys",
    "TimedRefinement",
    "check_refinement",
    "spec_messages_of_packet",
]


class Refinement(ExplorableCluster, Protocol):
    """A cluster together with its refinement mapping to the specification."""

    model: Model

    def local(self, core: Any) -> Hashable:
        """Return the part of a server's state that the specification models."""
        ...

    def message(self, packet: Packet) -> Hashable:
        """Map a packet to a message of the specification, or to None if there is none."""
        ...

    def signs(self, packet: Packet) -> Iterable[Hashable]:
        """Yield what else a packet implies: elements of growing sets, and further messages."""
        ...

    def abstract(self, servers: Sequence[Any], messages: Iterable[Any]) -> Mapping[str, Any]:
        """Build the specification's state, field by field, from the results of ``local`` and
        ``message``.

        A server's entries must come from its own ``local``. The messages and signs are those of
        packets that were sent, or count as sent. This is called within the model's universe.
        """
        ...

    def explanations(
        self, event: ServerInputEvent, before: Any, after: Any, sent: frozenset[Any]
    ) -> Iterable[Sequence[Action]]:
        """Yield the sequences of specification steps that this event may be, the likeliest first.

        An empty sequence means stuttering. ``before`` and ``after`` are states of the
        specification, as objects, and ``sent`` holds the new messages and signs. This is called
        within the model's universe. Reading the state of other servers makes the search slow.
        """
        ...


@runtime_checkable
class RefinementWithServerOwnedKeys(Protocol):
    """A refinement whose specification has map entries that belong to a server without having it as
    their key, and fields that keep a constant value."""

    constants: Mapping[str, Any]

    def server_owning_entry(self, key: Any) -> Any:
        """Return the server that owns the entry with this key, in any map."""
        ...


@runtime_checkable
class TimedRefinement(TimedCluster, Protocol):
    """A refinement of a cluster with clocks. ``clocks`` names the specification's map of them."""

    clocks: str


def spec_messages_of_packet(refinement: Refinement, packet: Packet) -> Iterator[Any]:
    """Yield the specification's message for a packet, if any, and the packet's signs."""
    message = refinement.message(packet)
    if message is not None:
        yield message
    yield from refinement.signs(packet)


@dataclass(frozen=True, slots=True)
class Deviation:
    """A step of the implementation that the specification does not allow: the last of ``events``.

    ``claimed`` are the specification steps that come closest. ``refused`` is the first of them that
    is not enabled, and ``differences`` shows where their result differs from the implementation's
    state.
    """

    events: tuple[ServerInputEvent, ...]
    claimed: tuple[Action, ...]
    refused: Action | None
    differences: tuple[str, ...]

    def distance_from_spec_sort_key(self) -> tuple[bool, int]:
        """Rank how close the claimed steps come. A wrong result is closer than a disabled step, and
        a later disabled step is closer than an earlier one."""
        if self.refused is None:
            return False, len(self.differences)
        return True, len(self.claimed) - self.claimed.index(self.refused)

    def __str__(self) -> str:
        lines = [f"{i:>4}  {event}" for i, event in enumerate(self.events, 1)]
        if self.refused is not None:
            name, arguments = self.refused
            shown = ", ".join(map(str, arguments))
            lines.append(f"The specification cannot do {name}({shown}) here.")
        elif self.claimed:
            lines.append("The states differ (specification, then implementation):")
        else:
            lines.append("This matches no step of the specification, but changes its state:")
        return "\n".join([*lines, *(f"      {x}" for x in self.differences)])


@dataclass(slots=True)
class ConformanceResult:
    """The statistics of a search, and the deviation if one was found.

    ``complete`` is true if nothing was left to explore. ``taken`` counts, for each action of the
    specification, the distinct steps that explained events. ``whole`` counts the events that had to
    be checked on the global state.
    """

    worlds: int = 0
    events: int = 0
    abstract_states: int = 0
    depth: int = 0
    whole: int = 0
    complete: bool = False
    taken: Counter[str] = field(default_factory=Counter)
    never: tuple[str, ...] = ()
    deviation: Deviation | None = None


def check_refinement(
    refinement: Refinement,
    most_worlds: int | None = None,
    locally: bool = True,
    begin: Sequence[ServerInputEvent] = (),
) -> ConformanceResult:
    """Explore up to ``most_worlds`` states of a cluster, and check every event.

    With ``locally``, an event is checked on the server's own state where that suffices
    (:mod:`.single_server_steps`), which is faster and gives the same result. The search starts
    after the events in ``begin``.

    **Errors** SpecError for a run-time error in the specification; ValueError if one of the first
    events cannot happen; and whatever a core raises.
    """
    return _RefinementSearch(refinement, most_worlds, locally).run(begin)


class _RefinementSearch:
    def __init__(self, refinement: Refinement, most_worlds: int | None, locally: bool) -> None:
        self.refinement = refinement
        self.most = most_worlds
        self.spec = SpecificationOracle(refinement.model)
        self.worlds = ClusterTransitionSystem(refinement)
        owned = refinement if isinstance(refinement, RefinementWithServerOwnedKeys) else None
        self.local_steps = (
            SingleServerStepChecker(self.spec.execution)
            if owned is None
            else SingleServerStepChecker(
                self.spec.execution, owned.server_owning_entry, owned.constants
            )
        )
        self.clocks = refinement.clocks if isinstance(refinement, TimedRefinement) else ""
        self.locally = locally and self.local_steps.usable
        self.parents: dict[int, int] = {}  # each world's parent; see `pack_parent_pointer`
        self.known_states: set[int] = set()
        self.servers: InternTable[tuple[int, ...]] = InternTable()
        self.servers_at: dict[int, int] = {}
        self.restarts = refinement.model.restarts
        self.fine: set[int] = set()  # moves that are allowed everywhere
        self.not_local: set[int] = set()
        self.fine_then: dict[tuple[int, tuple[int, ...]], bool] = {}  # with these clocks
        self.explained: dict[Hashable, list[str] | None] = {}
        self.without_messages = lru_cache(4096)(self._spec_state_without_messages)
        self.states: InternTable[Snapshot] = InternTable()
        self.abstracts: dict[tuple[tuple[int, ...], int, int], int] = {}
        self.locals: InternTable[Any] = InternTable()
        self.local_of: dict[int, int] = {}
        self.locals_of: dict[World, tuple[int, ...]] = {}
        self.known: InternTable[Any] = InternTable()  # messages
        self.message_of: list[int] = []  # the bits of each packet's message and signs
        self.messages_of: dict[int, int] = {}
        self.checked: set[tuple[int, int, int]] = set()
        self.result = ConformanceResult()

    def run(self, begin: Sequence[ServerInputEvent]) -> ConformanceResult:
        result = self.result
        first = self.worlds.initial()
        packed = self.worlds.pack(first)
        self.parents[packed] = -1
        self.known_states.add(self.encode_abstract_state_as_int(first, packed))
        start = self.abstract_state_id(first)
        if self.states[start] not in self.spec.initial_states():
            result.deviation = Deviation((), (), None, ("the first state is not an initial state",))
        world, position = self.replay_and_check_prefix(first, begin)
        positions = chain([position], count(len(self.parents)))
        level = [self.worlds.pack(world)]
        while level and result.deviation is None:
            result.depth += 1
            level = list(self.expand_and_check_bfs_level(level, positions))
            if self.is_at_state_limit():
                break
        else:
            result.complete = result.deviation is None
        result.worlds = len(self.parents)
        result.abstract_states = len(self.known_states)
        result.never = tuple(a for a in self.spec.action_names if not result.taken[a])
        return result

    def replay_and_check_prefix(
        self, world: World, events: Sequence[ServerInputEvent]
    ) -> tuple[World, int]:
        """Apply and check these events, stopping at a deviation. Return the resulting world and its
        position in discovery order."""
        position = 0
        for event in events:
            moves = self.worlds.moves
            found = [x for x in self.worlds.successors(world) if moves[x[0]].event == event]
            if not found:
                raise ValueError(f"this cannot happen: {event}")
            move, new = found[0]
            self.result.events += 1
            if not self.is_transition_allowed(world, move, new):
                self.result.deviation = self.build_deviation(world, position, move, new)
                return world, position
            packed = self.worlds.pack(new)
            self.parents.setdefault(packed, pack_parent_pointer(position, move))
            position = list(self.parents).index(packed)
            self.known_states.add(self.encode_abstract_state_as_int(new, packed))
            world = new
        return world, position

    def is_at_state_limit(self) -> bool:
        return self.most is not None and len(self.parents) >= self.most

    def expand_and_check_bfs_level(
        self, level: Iterable[int], positions: Iterator[int]
    ) -> Iterator[int]:
        """Yield the new successors of a level. Worlds are expanded in discovery order, so each
        one's position is the next in ``positions``."""
        fine, parents, known = self.fine, self.parents, self.known_states
        packed, unpacked = self.worlds.pack, self.worlds.unpack
        for old in level:
            world, position = unpacked(old), next(positions)
            for move, new in self.worlds.successors(world):
                self.result.events += 1
                number = packed(new)
                fresh = number not in parents
                if fresh:
                    parents[number] = pack_parent_pointer(position, move)
                if move not in fine and not self.is_transition_allowed(world, move, new):
                    self.result.deviation = self.build_deviation(world, position, move, new)
                    return
                if fresh:
                    self.cache_message_bits_incrementally(world[-3] | world[-2], new[-3] | new[-2])
                    known.add(self.encode_abstract_state_as_int(new, number))
                    yield number
            if self.is_at_state_limit():
                return

    def is_transition_allowed(self, world: World, move: int, new: World) -> bool:
        """Whether the specification allows this move."""
        if self.locally and move not in self.not_local:
            if self.is_allowed_by_local_state_alone(self.worlds.moves[move]):
                self.fine.add(move)
                return True
            self.not_local.add(move)
        if self.locally and self.clocks and self.is_allowed_given_clock_values(world, move):
            return True
        self.result.whole += 1
        before, after = self.abstract_state_id(world), self.abstract_state_id(new)
        if before == after:
            return True
        key = (before, after, move)
        if key in self.checked:
            return True
        for actions in self.list_candidate_spec_steps(self.worlds.moves[move].event, before, after):
            if (
                self.spec.state_after_steps_or_disabled_index(self.states[before], actions)
                == self.states[after]
            ):
                self.checked.add(key)
                self.result.taken.update(name for name, _ in actions)
                return True
        return False

    def is_allowed_given_clock_values(self, world: World, move: int) -> bool:
        """Whether the server may make this move in every world with these clocks."""
        key = (move, self.worlds.server_clock_values(world))
        found = self.fine_then.get(key)
        if found is None:
            found = self.fine_then[key] = self.is_allowed_by_local_state_alone(
                self.worlds.moves[move], world
            )
        return found

    def is_allowed_by_local_state_alone(
        self, move: LocalTransition, world: World | None = None
    ) -> bool:
        """Whether the move is allowed whatever the other servers' states are, or, if a world is
        given, whatever they are apart from their clocks. False also if that cannot be decided
        locally."""
        old, new = (
            self.intern_abstract_server_state(move.before),
            self.intern_abstract_server_state(move.after),
        )
        clocks = self.worlds.server_clock_values(world) if world else None
        key = (move.event, old, new, self.packets_to_message_bits(move.packets), clocks)
        if key not in self.explained:  # many cores look the same to the specification
            self.explained[key] = self.find_local_spec_steps(move, old, new, world)
        names = self.explained[key]
        for name in names or ():
            self.result.taken[name] += 1
        return names is not None

    def find_local_spec_steps(
        self, move: LocalTransition, old: int, new: int, world: World | None
    ) -> list[str] | None:
        steps, event = self.local_steps, move.event
        given = event.given
        sent = frozenset(
            self.known[i]
            for i in iterate_set_bit_positions(self.packets_to_message_bits(move.packets))
        )
        with self.spec.execution.universe:
            heard: tuple[Any, ...] = ()
            if isinstance(given, Receive):
                packet = Packet(given.sender, event.node, given.message)
                heard = tuple(spec_messages_of_packet(self.refinement, packet))
            if old == new and not sent and event.crash is None:
                return []
            server, shown = self.local_steps.servers[move.place], self.clocks if world else ""
            everybody = (
                [self.intern_abstract_server_state(x) for x in world[: self.worlds.size]]
                if world
                else [old]
            )
            there = everybody * (self.worlds.size // len(everybody))
            before = self.without_messages(tuple(there))
            there[move.place] = new
            after = self.without_messages(tuple(there))
            start = steps.build_single_server_state(server, before, heard, shown)
            end = steps.build_single_server_state(server, after, heard, shown)
            try:
                for actions in self.refinement.explanations(event, start, end, sent):
                    if steps.do_actions_reach_state(start, server, actions, end, sent):
                        return [name for name, _ in actions]
                    start = steps.build_single_server_state(server, before, heard, shown)
            except (NonLocalAccessError, LookupError, SpecError):
                pass
        return None

    def _spec_state_without_messages(self, servers: tuple[int, ...]) -> Mapping[str, Any]:
        return self.refinement.abstract([self.locals[x] for x in servers], ())

    def encode_abstract_state_as_int(self, world: World, packed: int) -> int:
        """Encode what the specification sees of a world as one number."""
        places = packed & PLACES
        servers = self.servers_at.get(places)
        if servers is None:
            servers = self.servers_at[places] = self.servers.intern(
                self.abstract_state_components(world)[0]
            )
        restarts = world[-1] if self.restarts else 0
        return (
            self.packets_to_message_bits(world[-3] | world[-2]) << BITS | restarts
        ) << BITS | servers

    def abstract_state_components(self, world: World) -> tuple[tuple[int, ...], int, int]:
        """Return what the specification sees of a world."""
        cores = world[: self.worlds.size]
        servers = self.locals_of.get(cores)
        if servers is None:
            servers = self.locals_of[cores] = tuple(map(self.intern_abstract_server_state, cores))
        restarts = world[-1] if self.restarts else 0
        return servers, self.packets_to_message_bits(world[-3] | world[-2]), restarts

    def abstract_state_id(self, world: World) -> int:
        """Return the number of the specification state to which a world maps."""
        key = self.abstract_state_components(world)
        servers, _, restarts = key
        found = self.abstracts.get(key)
        if found is None:
            with self.spec.execution.universe:
                fields = self.refinement.abstract(
                    [self.locals[x] for x in servers],
                    [self.known[i] for i in iterate_set_bit_positions(key[1])],
                )
            snapshot = self.spec.make_state(fields, restarts)
            found = self.abstracts[key] = self.states.intern(snapshot)
        return found

    def intern_abstract_server_state(self, core: int) -> int:
        found = self.local_of.get(core)
        if found is None:
            local = self.refinement.local(self.worlds.cores[core])
            found = self.local_of[core] = self.locals.intern(local)
        return found

    def cache_message_bits_incrementally(self, old: int, new: int) -> None:
        """Compute the messages of a set of packets incrementally, from those of a subset."""
        if new not in self.messages_of:
            self.messages_of[new] = self.packets_to_message_bits(
                old
            ) | self.packets_to_message_bits(new ^ old)

    def packets_to_message_bits(self, packets: int) -> int:
        """Map a bit set of packets to the bit set of their messages."""
        found = self.messages_of.get(packets)
        if found is None:
            found = 0
            for i in iterate_set_bit_positions(packets):
                while len(self.message_of) <= i:
                    packet = self.worlds.packets[len(self.message_of)]
                    bits = 0
                    for m in spec_messages_of_packet(self.refinement, packet):
                        bits |= 1 << self.known.intern(m)
                    self.message_of.append(bits)
                found |= self.message_of[i]
            self.messages_of[packets] = found
        return found

    def list_candidate_spec_steps(
        self, event: ServerInputEvent, before: int, after: int
    ) -> list[tuple[Action, ...]]:
        old, new = (self.spec.state_to_protocol_object(self.states[x]) for x in (before, after))
        sent = frozenset(
            m
            for name in (*self.spec.network_field_names, *self.spec.set_valued_field_names)
            for m in getattr(new, name)
            if m not in getattr(old, name)
        )
        with self.spec.execution.universe:
            return [tuple(x) for x in self.refinement.explanations(event, old, new, sent)]

    def build_deviation(self, world: World, position: int, move: int, new: World) -> Deviation:
        moves = self.worlds.moves
        events = [moves[move].event]
        before, after = self.abstract_state_id(world), self.abstract_state_id(new)
        claimed = self.list_candidate_spec_steps(events[0], before, after)
        steps = list(self.parents.values())
        while steps[position] >= 0:
            position, earlier = divmod(steps[position], MOVES)
            events.append(moves[earlier].event)
        events.reverse()
        return min(
            (
                self.build_deviation_for_steps(tuple(events), before, after, actions)
                for actions in claimed or [()]
            ),
            key=Deviation.distance_from_spec_sort_key,
        )

    def build_deviation_for_steps(
        self,
        events: tuple[ServerInputEvent, ...],
        before: int,
        after: int,
        actions: tuple[Action, ...],
    ) -> Deviation:
        led = self.spec.state_after_steps_or_disabled_index(self.states[before], actions)
        if isinstance(led, int):
            return Deviation(events, actions, actions[led], ())
        shown = differences(self.spec.field_values(led), self.spec.field_values(self.states[after]))
        return Deviation(events, actions, None, tuple(shown))


MOVES = 1 << 32
"""A bound on the number of moves."""


def pack_parent_pointer(position: int, move: int) -> int:
    """Encode a world's parent position and the move from there as one number."""
    return position * MOVES + move
