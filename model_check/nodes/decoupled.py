"""The driver of the decoupled search (:mod:`..native.kernels.decoupled`).

It owns the kernel's memories, and supplies what the kernel cannot copy from the table of local
steps (:mod:`..native.kernels.edge_loading`): the bits of messages, and the meaning of zones.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from ..native.kernels import decoupled_layout as at
from .kernel import Heap, Words
from .local_graph import NotLocal
from .quotient import Quotient
from .step_table import StepTable
from .tables import ViewsChanged

__all__ = ["Combination", "DecoupledSearch", "Phase", "Prices", "TooNarrow"]

BITS = 63
"""The messages in one word of a mask."""
CACHE_WORDS = 1 << 22
"""Memoised results are dropped above this size, plus half that of the search's own heap."""
WORK_UNITS = 1000
"""The kernel has no fractions, so it counts this many for a unit of work."""


class TooNarrow(Exception):
    """A node has more messages than the masks have bits. The search has to start again."""


class Prices(NamedTuple):
    """The work that is counted for a unit of the search's effort, for an edge that it loads, for a
    run of its kernel, and for a unit of the table's cost."""

    effort: float
    edge: float
    run: float
    cost: float


class Phase(NamedTuple):
    """A loud step on the way to a state: the node that takes it, its new messages, one of its
    targets, and the permutation that is applied afterwards. ``known`` is the network before it."""

    node: int
    new: frozenset[int]
    target: int
    known: frozenset[int]
    turn: int = 0


class Combination(NamedTuple):
    """One view for each node, in a reachable state. It lies one ``step`` of a ``node`` beyond the
    stored ``state`` if that step leaves the bounds."""

    predicate: int
    views: tuple[int, ...]
    state: int
    node: int
    step: int


class DecoupledSearch:
    """One search on real tables or on their quotient.

    With ``forgets``, the network keeps only the messages of the latest loud step, so the search
    sees a part of the behaviours; it is then depth first.

    **Errors** TooNarrow, ViewsChanged, NotLocal, SpecError.
    """

    def __init__(
        self,
        table: StepTable,
        prices: Prices,
        quotient: Quotient | None = None,
        *,
        forgets: bool = False,
    ) -> None:
        code, tables = table.code, table.tables
        self.tables, self.graph, self._quotient = tables, tables.graph, quotient
        self._table, self._code, self._call, self._version = table, code, table.call, tables.version
        self._nodes, self._group = len(self.graph.ids), len(self.graph.permutations)
        self._width = (max(map(len, tables.inboxes)) * (4 if quotient else 5) // 4) // BITS + 1
        self._words = self._nodes * self._width
        self._views = len(tables.predicates) + 2
        self._stride = at.FILLED + self._width + self._views + self._group
        self._placed: set[int] = set()
        self._h, self._d = Heap(code), Words(code, 1)
        self._c = Heap(code)
        self._rows, self._t = Words(code, 4 << 8), Words(code, 1)
        self._capacity, self._loud = 0, 1 << 12
        self._make_room(1 << 10)
        self._write_settings(forgets=forgets)
        self._h.write(at.EFFORT_PRICE, [round(WORK_UNITS * x) for x in prices])
        self._is_started = self._needs_service = False
        for inbox in tables.inboxes if quotient else ():  # its groups of messages name them all
            for message in inbox[1:]:
                self._place(message)

    # -------------------------------------------------------------------------------- memories
    def _make_room(self, capacity: int) -> None:
        """Size the memories for this many local states or views."""
        self._capacity, state = capacity, self._nodes + self._words + self._views + 4
        self._d.grow(capacity * self._stride)
        sizes = {
            at.KEY: capacity // 32 + state,
            **dict.fromkeys((at.NOW, at.NEXT, at.BEST, at.TRIED, at.DIGITS), state),
            at.ANALYSES: self._nodes,
            at.CHUNKS: capacity // 32,
            at.SUMMARY: capacity // 1024,
            at.WORK: capacity,
            at.GROUPS: 3 * at.MOST_GROUPS,
            at.MISSES: (at.MOST_MISSES + 1) * (self._width + 1),
            at.MASKS: (self._width + 2) * (32 * self._width + 2) if self._quotient else 0,
            at.LOUD: self._loud,
        }
        first = self.count(at.MISSES)
        misses = slice(first, first + self.count(at.MISSED) * (self._width + 1))
        header, end = self._h.words, 1
        for slot, size in sizes.items():
            header[slot], end = end, end + size
        header[at.SUMMARY_WORDS], header[at.LOUD_END] = capacity // 1024, end
        header[at.LOCALS_ROOM], header[at.LACKS_ROOM] = capacity, 0
        old, self._t = self._t, Words(self._code, end)
        self._t.write(header[at.MISSES], old.words[misses].tolist())

    def _write_settings(self, *, forgets: bool) -> None:
        nodes, width, words = self._nodes, self._width, self._words
        inboxes = [-(k // width == i) for i in range(nodes) for k in range(words)]
        moves = [0] * (self._group * (nodes + 64 * words))
        for turn in range(self._group):
            first = turn * (nodes + 64 * words)
            for i in range(nodes):
                moves[first + i] = image = self.graph.node_image(i, turn)
                moves[first + nodes + 64 * width * i] = 64 * width * image
        checks = self.tables.list_checks()
        settings = {
            at.NODES: nodes,
            at.WIDTH: width,
            at.WORDS: words,
            at.STRIDE: self._stride,
            at.VIEWS: self._views,
            at.GROUP: self._group,
            at.ZONED: self.tables.bounds.is_zoned,
            at.FORGETS: forgets,
            at.MERGES: self._quotient is not None,
            at.ROWS_ROOM: self._rows.size // 4,
            at.NEXT_ROW: -1,
            at.CHECKS: self._h.store([len(checks), *itertools.chain(*checks)]),
            at.RELEVANT: self._h.store(inboxes),
            at.MOVES: self._h.store(moves),
        }
        for slot, value in settings.items():
            self._h.words[slot] = value

    def _memories(self) -> tuple[Any, ...]:
        return self._h.memory, self._c.memory, self._d.memory, self._t.memory

    def _memories_of_table(self) -> tuple[Any, ...]:
        """Without a quotient, its two memories are not read."""
        quotient = self._quotient
        own = (quotient.classes, quotient.groups) if quotient else (self._rows, self._rows)
        return *self._table.memories, own[0].memory, own[1].memory

    def count(self, slot: int) -> int:
        """Return a word of the heap's header."""
        return self._h.words[slot]

    @property
    def size_bytes(self) -> int:
        return 8 * (self.count(at.TOP) + self._c.words[at.TOP] + self._d.size)

    @property
    def is_finished(self) -> bool:
        return self._is_started and not (self.count(at.HEAD) or self.count(at.UNCHECKED))

    # ---------------------------------------------------------------------------------- tables
    def _bit(self, message: int) -> int:
        column = self.tables.admit(message)
        if column >= BITS * self._width:
            raise TooNarrow
        return 64 * self._width * self.graph.messages[message].to + column + column // BITS

    def _place(self, message: int) -> int:
        """Return the bit of a message, and tell the kernel its sender and its images."""
        if message not in self._placed:
            nodes, words, h = self._nodes, self._words, self._h.words
            for each in self.graph.message_images(message):
                self._placed.add(each)
                bit, source = self._bit(each), self.graph.messages[each].source
                h[h[at.RELEVANT] + source * words + (bit >> 6)] |= 1 << (bit & 63)
                for turn, image in enumerate(self.graph.message_images(each)):
                    h[h[at.MOVES] + turn * (nodes + 64 * words) + nodes + bit] = self._bit(image)
        return self._bit(message)

    def _store_batch(self, entry: int) -> None:
        mask = [0] * self._words
        for bit in map(self._place, self.graph.batches[self._h.words[entry + 2] >> 4]):
            mask[bit >> 6] |= 1 << (bit & 63)
        stored = self._h.store([0, 0, *mask])
        self._h.words[entry + 1], self._h.words[at.UNBATCHED] = stored, 0

    def _serve_loader(self) -> None:
        """Do what the loading of edges has asked for."""
        if self.count(at.UNBATCHED):
            self._store_batch(self.count(at.UNBATCHED))
        elif self.count(at.LACKS_ROOM):
            self._make_room(2 * self._capacity)
        else:
            self._table.serve_kernel()
        if self.count(at.ROWS) > self.count(at.ROWS_ROOM):
            self._h.words[at.ROWS_ROOM] = 2 * self.count(at.ROWS)
            self._rows.grow(4 * self.count(at.ROWS_ROOM))
        self._h.grow_if_full()

    def _load(self, function: str, given: Callable[[], Any]) -> int:
        """Call a function of the loader until it has all that it needs."""
        while True:
            own = self._h.memory, self._d.memory, self._t.memory
            if result := self._call[function](*own, *self._memories_of_table(), given()):
                return result
            self._serve_loader()

    def _number(self, local: int) -> int:
        """Return the kernel's number of one of the table's local states."""
        return self._load("number_local", lambda: local) - 1

    def _classify_zones(self, block: int) -> None:
        bounds, h = self.tables.bounds, self._h.words
        *zones, node, left = h[block + at.ITEMS : block + at.ITEMS + self._nodes + 2]
        place = (at.INSIDE, at.OUTSIDE, at.DISABLED)[bounds.place(node, left, zones)]
        h[at.UNZONED], h[block + 1] = 0, place

    # ---------------------------------------------------------------------------------- search
    def _serve_kernel(self) -> None:
        """Do what the kernel has asked for."""
        if self.count(at.MISSED):
            self._serve_loader()
            self._load("load_missing_edges", lambda: self._rows.memory)
        if self.count(at.UNZONED):
            self._classify_zones(self.count(at.UNZONED))
        if crowded := self.count(at.CROWDED):
            if crowded > 1:
                raise NotLocal(f"a node has over {at.MOST_GROUPS:,} different steps at once")
            self._h.words[at.CROWDED], self._loud = 0, 4 * self._loud
            self._make_room(self._capacity)
        self._h.grow_if_full()
        self._c.grow_if_full()
        self.require_same_views()

    def require_same_views(self) -> None:
        if self._version != self.tables.version:
            raise ViewsChanged

    def run_kernel(self, effort: int) -> None:
        """Search until the driver is needed. This touches only the kernel's own memories, so
        another thread may do it."""
        if self._is_started and not self._needs_service:
            until = self.count(at.EFFORT) + effort
            self._needs_service = not self._call["explore"](*self._memories(), until)

    def advance(self, effort: int, work: float) -> list[Combination]:
        """Let the kernel run for at most this effort at a time, until it needs Python or has done
        this much work. Return the new combinations of views, in the order of their predicates."""
        if self._c.used > CACHE_WORDS + self._h.used // 2:
            self._c = Heap(self._code, self._c.size)
        if not self._is_started:
            self._rows.write(0, [self._number(x) for x in (self._quotient or self._table).initial])
            added = self._call["add_initial_state"](*self._memories(), self._rows.memory)
            self._is_started, self._needs_service = bool(added), not added
        elif not self._needs_service:
            memories = *self._memories(), *self._memories_of_table(), self._rows.memory
            limits = effort, int(WORK_UNITS * work)
            self._needs_service = not self._call["explore_and_load"](*memories, *limits)
        if self._needs_service:
            self._needs_service = False
            self._serve_kernel()
        h, found = self._h.words, list[Combination]()
        while cell := h[at.UNCHECKED]:
            h[at.UNCHECKED], predicate, state, node, step, *views = h[cell : cell + 5 + self._nodes]
            found.append(Combination(predicate, tuple(views), state, node, step))
        return sorted(found[::-1], key=lambda x: x.predicate)  # noqa: C415  # stable, oldest first

    # ------------------------------------------------------------------------------ the way back
    def _messages(self, first: int) -> frozenset[int]:
        found = set[int]()
        for node, inbox in enumerate(self.tables.inboxes):
            start = first + node * self._width
            bits = _list_bits(self._h.words[start : start + self._width].tolist())
            found.update(inbox[x - (x >> 6)] for x in bits if x)
        return frozenset(found)

    def _phase(self, state: int, node: int, step: int) -> Phase:
        h = self._h.words
        new, targets = h[step + at.ITEMS], h[step + at.ITEMS + 1]
        chunk, members = divmod(h[targets + at.ITEMS], 1 << 32)
        record = (32 * chunk + next(_list_bits([members]))) * self._stride
        target = self._table.real(self._d.words[record + at.IN_TABLE])
        sent = self._messages(new + at.ITEMS) if new > 0 else frozenset[int]()
        return Phase(node, sent, target, self._messages(state + at.NETWORK))

    def _saturating_phases(self, state: int) -> Iterator[Phase]:
        for node in range(self._nodes):
            while not (steps := self._call["find_steps"](*self._memories(), state, node)):
                self._serve_kernel()
            count, saturates = self._c.words[steps : steps + 2].tolist()
            for step in self._c.words[steps + 2 : steps + 2 + 2 * count * saturates : 2].tolist():
                yield self._phase(state, node, step)

    def list_phases(self, found: Combination) -> list[Phase]:
        """Return the loud steps that lead to a combination. A phase of the node -1 has only a
        permutation, or else the network of the last stored state."""
        phases = [] if found.node < 0 else [self._phase(found.state, found.node, found.step)]
        state = found.state
        phases.append(Phase(-1, frozenset(), -1, self._messages(state + at.NETWORK)))
        while state:
            parent, node, step, turn = self._h.words[state + at.PARENT : state + at.SETS].tolist()
            phases += [Phase(-1, frozenset(), -1, frozenset(), turn)] if turn else []
            if parent:
                taken = (
                    self._saturating_phases(parent)
                    if node < 0
                    else [self._phase(parent, node, step)]
                )
                phases += reversed(list(taken))
            state = parent
        return phases[::-1]


def _list_bits(words: Sequence[int]) -> Iterator[int]:
    for k, word in enumerate(words):
        left = word
        while left:
            yield 64 * k + (left & -left).bit_length() - 1
            left &= left - 1
