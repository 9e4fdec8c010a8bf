"""The states of a cluster on tables as ints, and the steps of its nodes as changes of those.

The low bits of a state have the local state of each node, and each higher bit is a message. A step
of a node is a number to add and some bits to set.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from .local_graph import Edge
from .system import SPONTANEOUS, ClusterState, TabulatedSystem

__all__ = ["LOCAL_MASK", "Change", "PackedStates", "list_bits"]

LOCAL_BITS = 32
LOCAL_MASK = (1 << LOCAL_BITS) - 1

Change = tuple[int, int]
"""What a step adds to a state, and the bits of its messages."""


class PackedStates:
    """Use it inside the model's universe. **Errors** SpecError, NotLocal."""

    def __init__(self, system: TabulatedSystem) -> None:
        self.system, self.graph = system, system.graph
        self.shifts = [LOCAL_BITS * node for node in range(len(self.graph.ids))]
        self.first_message = LOCAL_BITS * len(self.shifts)
        self.all_locals = (1 << self.first_message) - 1
        self.parts = [LOCAL_MASK << x for x in self.shifts]
        """For each node, the bits of its local state and of its inbox so far."""
        self.may_refuse = (self.graph.max_crashes, self.graph.max_calls) != (None, None)
        """Whether a step that a node can take by itself needs :meth:`admits`."""
        self._batches: list[int] = []
        self._known_messages = 0
        self._changes: dict[tuple[int, int], list[Change]] = {}
        self._admitted: dict[tuple[int, int], bool] = {}
        self._networks: dict[int, frozenset[int]] = {}

    def pack_locals(self, locals_: Iterable[int]) -> int:
        return sum(x << shift for x, shift in zip(locals_, self.shifts, strict=True))

    def unpack_locals(self, state: int) -> tuple[int, ...]:
        return tuple([state >> x & LOCAL_MASK for x in self.shifts])

    def unpack(self, state: int) -> ClusterState:
        bits = state >> self.first_message
        if (network := self._networks.get(bits)) is None:
            network = self._networks[bits] = frozenset(list_bits(bits))
        return ClusterState(self.unpack_locals(state), network)

    def pack_edge(self, local: int, edge: Edge) -> Change:
        target, batch = edge
        if batch >= len(self._batches):
            self._learn_messages()
        return target - local << self.shifts[self.graph.node_of[local]], self._batches[batch]

    def _learn_messages(self) -> None:
        graph, first = self.graph, self.first_message
        for batch in graph.batches[len(self._batches) :]:
            self._batches.append(sum([1 << first + x for x in batch]))
        for number in range(self._known_messages, len(graph.messages)):
            self.parts[graph.messages[number].to] |= 1 << first + number
        self._known_messages = len(graph.messages)

    def list_changes(self, local: int, message: int) -> list[Change]:
        """Return the steps of a node on a message or ``SPONTANEOUS``, except for ticks."""
        if (changes := self._changes.get((local, message))) is None:
            if message == SPONTANEOUS:
                edges = [edge for _, _, edge in self.system.prepare_steps(local, message)]
            else:
                edges = self.graph.receive(local, message)
            changes = self._changes[local, message] = [self.pack_edge(local, x) for x in edges]
        return changes

    def admits(self, state: int, node: int, added: int) -> bool:
        key = state & self.all_locals, added
        if (is_admitted := self._admitted.get(key)) is None:
            before, after = self.unpack_locals(state), self.unpack_locals(state + added)
            is_admitted = self._admitted[key] = self.graph.admits(before[node], node, after)
        return is_admitted

    def raise_if_failed(self, state: int) -> None:
        """Raise the error of a handler that has led to a state, if there is one."""
        for local in self.unpack_locals(state) if self.graph.errors else ():
            if (error := self.graph.error_of(local)) is not None:
                raise error


def list_bits(bits: int) -> Iterator[int]:
    while bits:
        lowest = bits & -bits
        yield lowest.bit_length() - 1
        bits ^= lowest
