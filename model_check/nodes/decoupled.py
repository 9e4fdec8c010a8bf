"""The driver of the decoupled search (:mod:`..native.kernels.decoupled`).

It owns the kernel's memories, and copies an entry of the tables into them when the kernel first
needs it. The kernel has its own dense numbers for local states.
"""

from __future__ import annotations

import itertools
from array import array
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from ..native.kernels import decoupled_layout as at
from .kernel import Heap, Words
from .local_graph import NotLocal
from .quotient import Quotient
from .step_table import StepTable
from .tables import MessageClasses, ViewsChanged

__all__ = ["Combination", "DecoupledSearch", "Phase", "TooNarrow"]

BITS = 63
"""The messages in one word of a mask."""
CACHE_WORDS = 1 << 22
"""Memoised results are dropped above this size, plus half that of the search's own heap."""


class TooNarrow(Exception):
    """A node has more messages than the masks have bits. The search has to start again."""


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
        self, table: StepTable, quotient: Quotient | None = None, *, forgets: bool = False
    ) -> None:
        code, tables = table.code, table.tables
        self.tables, self.graph, self.source = tables, tables.graph, quotient or table
        self._table, self._code, self._call, self._version = table, code, table.call, tables.version
        self._nodes, self._group = len(self.graph.ids), len(self.graph.permutations)
        self._width = (max(map(len, tables.inboxes)) * (4 if quotient else 5) // 4) // BITS + 1
        self._words = self._nodes * self._width
        self._views = len(tables.predicates) + 2
        self._stride = at.FILLED + self._width + self._views + self._group
        self.locals: list[int] = []
        self._numbers: dict[int, int] = {}
        self._batches: dict[int, int] = {}
        self._classes: dict[MessageClasses, int] = {}
        self._placed: set[int] = set()
        self._h, self._d = Heap(code), Words(code, 1)
        self._c = Heap(code)
        self._rows = Words(code, 1 << 10)
        self._capacity, self._loud = 0, 1 << 12
        self._make_room(1 << 10)
        self._write_settings(forgets=forgets)
        self._is_started = self._needs_service = False
        self.loaded = 0
        """How many entries of the tables the kernel has needed."""

    # -------------------------------------------------------------------------------- memories
    def _make_room(self, capacity: int) -> None:
        """Size the memories for this many local states or views."""
        self._capacity, state = capacity, self._nodes + self._words + self._views + 4
        self._d.grow(capacity * self._stride)
        sizes = {
            at.KEY: capacity // 32 + state,
            **dict.fromkeys((at.NOW, at.NEXT, at.BEST, at.TRIED, at.DIGITS), state),
            at.CHUNKS: capacity // 32,
            at.SUMMARY: capacity // 1024,
            at.WORK: capacity,
            at.GROUPS: 3 * at.MOST_GROUPS,
            at.MISSES: (at.MOST_MISSES + 1) * (self._width + 1),
            at.LOUD: self._loud,
        }
        header, end = self._h.words, 1
        for slot, size in sizes.items():
            header[slot], end = end, end + size
        header[at.SUMMARY_WORDS], header[at.LOUD_END] = capacity // 1024, end
        self._t = Words(self._code, end)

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
            at.CHECKS: self._h.store([len(checks), *itertools.chain(*checks)]),
            at.RELEVANT: self._h.store(inboxes),
            at.MOVES: self._h.store(moves),
        }
        for slot, value in settings.items():
            self._h.words[slot] = value

    def _memories(self) -> tuple[Any, ...]:
        return self._h.memory, self._c.memory, self._d.memory, self._t.memory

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

    def _batch(self, batch: int) -> int:
        if batch not in self._batches:
            mask = [0] * self._words
            for bit in map(self._place, self.graph.batches[batch]):
                mask[bit >> 6] |= 1 << (bit & 63)
            self._batches[batch] = self._h.store([0, 0, *mask])
        return self._batches[batch]

    def _store_classes(self, node: int, classes: MessageClasses | None) -> int:
        if classes is None:
            return 0
        for message in self.tables.inboxes[node][1 : len(classes)]:
            if message not in self._placed:
                self._place(message)
        if classes not in self._classes:
            masks: dict[int, int] = {}
            for column, first in enumerate(classes):
                masks[first] = masks.get(first, 0) | 1 << column
            kept = [x for first, x in masks.items() if first == 0 or x & x - 1]
            words = [x >> BITS * k & (1 << BITS) - 1 for x in kept for k in range(self._width)]
            self._classes[classes] = self._h.store([0, len(kept) - 1, *words])
        return self._classes[classes]

    def _number(self, local: int) -> int:
        """Return the kernel's number of a local state. A new one gets it with its images."""
        if local not in self._numbers:
            source, numbers = self.source, self._numbers
            orbit = list(dict.fromkeys(source.images(local)))
            numbers.update({x: len(self.locals) + i for i, x in enumerate(orbit)})
            self.locals += orbit
            for each in orbit:
                node, zone, views = self._table.describe(each)
                while max(len(self.locals), *views) >= self._capacity:
                    self._make_room(2 * self._capacity)
                classes = self._store_classes(node, source.message_classes(each))
                images = [numbers[x] for x in source.images(each)]
                record = [zone, classes, *[0] * self._width, *views, *images]
                self._d.write(numbers[each] * self._stride + at.ZONE, record)
        return self._numbers[local]

    def _load_missing_edges(self) -> None:
        size, first, rows = self._width + 1, self.count(at.MISSES), self._rows
        misses = self._t.words[first : first + size * self.count(at.MISSED)].tolist()
        wanted: list[int] = []
        for i in range(0, len(misses), size):
            wanted += self.locals[misses[i]], *misses[i : i + size]
        end = self._table.list_edges(wanted, self._width, rows, self.source.classes)
        for place, known, add in (2, self._numbers, self._number), (3, self._batches, self._batch):
            numbers = [known[x] if x in known else add(x) for x in rows.words[place:end:4].tolist()]
            rows.words[place:end:4] = memoryview(array("q", numbers))
        self.loaded += end // 4
        self._t.write(self.count(at.MISSES), misses)  # this memory may be a new one
        while not self._call["add_edges"](
            self._h.memory, self._d.memory, self._t.memory, rows.memory, end // 4
        ):
            self._h.grow_if_full()

    def _classify_zones(self, block: int) -> None:
        bounds, h = self.tables.bounds, self._h.words
        *zones, node, left = h[block + at.ITEMS : block + at.ITEMS + self._nodes + 2]
        place = (at.INSIDE, at.OUTSIDE, at.DISABLED)[bounds.place(node, left, zones)]
        h[at.UNZONED], h[block + 1] = 0, place

    # ---------------------------------------------------------------------------------- search
    def _serve_kernel(self) -> None:
        """Do what the kernel has asked for."""
        if self.count(at.MISSED):
            self._load_missing_edges()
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

    def advance(self, effort: int) -> list[Combination]:
        """Let the kernel run once, for at most this effort. Return the new combinations of views,
        in the order of their predicates."""
        if self._c.used > CACHE_WORDS + self._h.used // 2:
            self._c = Heap(self._code, self._c.size)
        if not self._is_started:
            self._rows.write(0, [self._number(x) for x in self.source.initial])
            added = self._call["add_initial_state"](*self._memories(), self._rows.memory)
            self._is_started, self._needs_service = bool(added), not added
        else:
            self.run_kernel(effort)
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
        target = self._table.real(self.locals[32 * chunk + next(_list_bits([members]))])
        sent = self._messages(new + at.ITEMS) if new > 0 else frozenset[int]()
        return Phase(node, sent, target, self._messages(state + at.NETWORK))

    def _saturating_phases(self, state: int) -> Iterator[Phase]:
        for node in range(self._nodes):
            while not (steps := self._call["find_steps"](*self._memories(), state, node)):
                self._serve_kernel()
            count, saturates = self._c.words[steps : steps + 2].tolist()
            for step in self._c.words[steps + 2 : steps + 2 + count * saturates].tolist():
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
