"""The states of a search in one packed layout; see :mod:`.kernel.packed`."""

from __future__ import annotations

from ctypes import memset, string_at
from random import Random

from ...explore.search import Why
from ..search import Enough
from .grouping import Grouping
from .heap import Unfit
from .kernel import layout as at
from .kernel.words import ld, sto32
from .library import address, function
from .parts import Parts, Path
from .search import NativeSearch
from .terms import Term

__all__ = ["Packed"]

SAMPLE = 1024
GROWTH = 6
"""With so many times the states, groups are formed anew."""
STATES_PER_CODE = 8
"""With fewer, a leaf is nearly the whole state, and nothing that reads it is worth remembering."""
LEAST_ROOM = 1 << 27
MOST_SHARE, TRIAL = 1 << 23, 1 << 16
"""The words of a group's table, and the entries beyond which it has to be of use."""
MOST_DIRECT_BITS, MOST_LISTED = 28, 1 << 31 - at.TAG_BITS
LOAD = 0.75
SLOWER = 64
"""The evaluator gets a batch that has failed if there are so many times its states to unpack."""


def some_of(count: int, most: int) -> list[int]:
    return Random(0).sample(range(count), min(count, most))


class Packed:
    """A state has ``width`` words. The first so many ``inside`` and ``outside`` of the constraints
    are in the unpacked store too. **Errors** Unfit, if it cannot or should not be used."""

    def __init__(
        self, search: NativeSearch, width: int, whole: set[Path], growing: set[Path]
    ) -> None:
        self.search = search
        self.heap, self.words, self.runner = search.heap, search.heap.words, search.runner
        words, self.width = self.words, width
        self.inside, self.outside = words[at.STATES], words[at.OUTSIDE]
        self.span = self.width * (len(search.group) + 1)
        if self.width > at.MOST_WORDS or self.span > at.MOST_SPAN or search.ordered():
            raise Unfit("such states")
        if words[at.ACTIONS] > at.TAG // 2 or self.heap.room < LEAST_ROOM:
            raise Unfit("such a search")
        rows = (string_at(search.row(v), 4 * search.width) for v in some_of(self.inside, SAMPLE))
        sample = [memoryview(row).cast("i").tolist() for row in rows]
        self.parts = Parts(search.program, sample, whole, self.width)
        twins = max(len(sample) - self.parts.most_values, 1)
        codes = self.parts.most_values**2 // (2 * twins) * (len(search.group) + 1)  # by birthdays
        if codes * STATES_PER_CODE > self.inside:
            raise Unfit("such states")
        self.grouping = Grouping(self.parts, growing)
        self.groups: dict[tuple[Term, bool], int] = {}
        self.held: list[int] = []
        self.grouped = 0  # the number of states when that was done
        self.unstamped = self.inside
        self.threads = 1  # for which there is memory
        self.most_lines = self.heap.room // 2 // 64
        self.unfolded = search.program.reserved(search.width + 1) + 4

    def allocate(self, words: int) -> int:
        try:
            self.held.append(self.heap.allocate(words + at.SLACK))
        except MemoryError:
            raise Unfit("so little memory") from None
        return self.held[-1]

    def fill(self) -> None:
        search, words = self.search, self.words
        room = words[at.PACKED_ROOM] = self.heap.room // 6 // (8 * self.width)
        if self.inside + self.outside >= room:
            raise Unfit("so little memory")
        words[at.WORDS], words[at.SPAN], words[at.STAMP] = self.width, self.span, 1
        words[at.PARTS] = search.program.written([root.address for root in self.parts.roots])
        words[at.PACKED], words[at.BIRTHS] = self.allocate(room * self.width), self.allocate(room)
        words[at.CODES] = self.allocate(4 << at.CODE_BITS)
        words[at.MEANINGS] = words[at.CODES] + (16 << at.CODE_BITS)
        words[at.CODED] = words[at.BORN] = words[at.SURPLUS] = words[at.SEEN_ROOM] = 0
        words[at.SEEN], words[at.LINES] = self.allocate(8 * self.most_lines), 1 << 12
        search.crew.hire()
        steps = self.span * at.MOST_STEPS + at.SLACK
        patterns = self.span + self.width << at.RECENT_BITS
        scratch = at.SCRATCH_BYTES // 8 + steps + 2 * patterns
        self.threads = max(1, min(len(self.runner.threads), self.heap.room // 6 // (8 * scratch)))
        for own in self.runner.threads[: self.threads]:
            own[at.SCRATCH] = self.allocate(scratch)
            own[at.FLIPS] = own[at.SCRATCH] + at.SCRATCH_BYTES
            own[at.PATTERNS] = own[at.FLIPS] + 8 * steps
            own[at.MIRRORS] = own[at.PATTERNS] + 8 * patterns
            own[at.PACE], own[at.FAILED], own[at.STUCK] = at.LANES, 0, 0
        self.runner.call("pack", -self.outside, self.inside)
        if words[at.FAILED] or words[at.CODED] * STATES_PER_CODE > self.inside + self.outside:
            raise Unfit("such states")
        self.grow()
        self.runner.call("file_all", -self.outside, 0)
        self.runner.call("file_all", 0, self.inside)
        words[at.FLIPPING] = address("flips")

    def grow(self) -> None:
        """The table doubles where it is. It keeps room for a batch of each thread."""
        words, threads = self.words, self.threads
        while words[at.SEEN_ROOM] < words[at.STATES] + words[at.OUTSIDE]:
            if 2 * words[at.LINES] > self.most_lines:
                raise Unfit("so little memory")
            words[at.LINES] *= 2
            entries = 8 * words[at.LINES] // self.width
            words[at.SEEN_ROOM] = min(int(LOAD * entries), entries - (threads + 1) * at.MOST_STEPS)
            self.search.crew.run("touch", threads)
            if words[at.FLIPPING]:
                self.search.crew.run("split", threads)

    def place(self, number: int) -> int:
        return self.words[at.PACKED] + 8 * self.width * number

    def row(self, number: int) -> int:
        """A state as the unpacked store has it, until the next call."""
        function("unfold")(self.heap.m, self.place(number), self.unfolded)
        sto32(self.unfolded, -1, function("parent_of")(self.heap.m, number))
        return self.unfolded

    # ------------------------------------------------------------------------------ groups
    def regroup(self, end: int) -> None:
        search, words, program = self.search, self.words, self.search.program
        states = (string_at(self.place(v), 8 * self.width) for v in some_of(end, SAMPLE))
        self.grouping.look_at([int.from_bytes(state, "little") for state in states])
        roots = {
            at.NEXT_GROUPS: search.term(search.machine.successors()[0], labelled=True),
            at.HOLDS_GROUPS: search.term(search.holds),
            at.WITHIN_GROUPS: search.term(search.within),
        }
        for key, group in list(self.groups.items()):
            needed = self.parts.mask(self.parts.masks[group]).bit_count()
            if 0 < ld(group, at.DIRECT_BITS) < needed:
                self.forget(self.groups.pop(key))
        idle = set(self.groups)
        for register, root in roots.items():
            acts = register == at.NEXT_GROUPS
            terms = self.grouping.groups(root, acts=acts)
            for term, leaves in terms.items():
                idle.discard((term, acts))
                if (term, acts) not in self.groups:
                    room = self.heap.room // 256 // len(terms)
                    self.groups[term, acts] = self.group(term, acts, leaves, room)
                    self.parts.keep(self.groups[term, acts], leaves)
            words[register] = program.written([*(self.groups[term, acts] for term in terms), 0])
        for key in idle:
            self.forget(self.groups.pop(key))
        share = self.heap.room // 128 // len(self.groups) // self.threads
        words[at.SHARE], words[at.TRIAL], self.grouped = min(share, MOST_SHARE), TRIAL, end

    def group(self, term: Term, acts: bool, leaves: int, room: int) -> int:
        """Its address. What is found directly may take about ``room`` words."""
        program, made = self.search.program, [0] * at.GROUP
        made[at.NODE] = program.action(term) if acts else program.truth(term)
        made[at.KEPT], made[at.DIRECT_BITS] = program.own(8 * at.GROUP_BOOKS), -1
        most = min(MOST_DIRECT_BITS, room.bit_length() + 5)
        if (needed := self.parts.mask(leaves).bit_count()) <= most:
            bits = made[at.DIRECT_BITS] = min(max(needed + 3, 22), most)
            index, books = (1 << bits >> 6 + acts) + 8, [0] * at.GROUP_BOOKS
            lists = books[at.LISTS_ROOM] = acts * min(room + at.FIRST_LIST, MOST_LISTED)
            made[at.DIRECT] = self.heap.allocate(index + lists)
            books[at.LISTS], books[at.LISTED] = made[at.DIRECT] + 8 * index, at.FIRST_LIST
            made[at.COMMON] = program.written(books)
        return program.written(made)

    def forget(self, group: int) -> None:
        self.heap.release(ld(group, at.DIRECT))
        for own in self.runner.threads:
            for register in (at.TABLE, at.LISTS):
                self.heap.release(ld(own[at.OWN] + ld(group, at.KEPT), register))

    # ------------------------------------------------------------------------------ search
    def searched(self, first: int, end: int) -> bool:
        search, words, crew = self.search, self.words, self.search.crew
        if end >= GROWTH * self.grouped:
            self.regroup(end)
        if words[at.STAMP] + words[at.ACTIONS] > at.TAG:
            if end - self.unstamped > words[at.LINES]:
                self.runner.call("unstamp")
            else:
                self.runner.call("file_all", self.unstamped, end)
            words[at.STAMP], self.unstamped = 1, end
            memset(words[at.SCRATCH] + at.CREDITS, 0, 8 * at.PRESENT)
        threads = min(crew.deal(first, end, alone=search.ordered()), self.threads)
        words[at.DEALT] = first
        for own in self.runner.threads:
            own[at.LEFT] = own[at.LEFT_END] = 0
        while True:
            crew.run("dash", threads)
            if words[at.HALTED]:
                self.judge()
                return False
            if not crew.left():
                words[at.STAMP] += words[at.ACTIONS]
                return True
            self.grow()

    def judge(self) -> None:
        """Show the evaluator what has halted the level, which mostly ends the search."""
        search = self.search
        for own in search.crew.busy:
            if own[at.STUCK]:
                search.answer(at.DEADLOCK, own[at.STUCK] - 1)
            elif own[at.DOUBT]:
                self.runner.call("unfold", own[at.DOUBT], self.unfolded)
                self.words[at.TARGET] = self.unfolded
                search.answer(at.HOLDS, own[at.LEFT] + (ld(own[at.DOUBT], 0) & at.TAG))
        amiss = [own for own in search.crew.busy if own[at.STUCK] | own[at.DOUBT] | own[at.FAILED]]
        if self.words[at.SURPLUS] and not amiss:
            search.found.stopped = Why.STATES
            raise Enough
        failed = [range(own[at.LEFT], own[at.LEFT_END]) for own in amiss if own[at.FAILED]]
        if failed and SLOWER * len(failed[0]) <= self.words[at.END] and not self.at_fault():
            self.evaluate(failed[0])

    def evaluate(self, numbers: range) -> None:
        """Raise the mistake in a step out of these states or in a constraint, if there is one."""
        search = self.search
        for number in numbers:
            search.look()
            search.place = number, None
            for _, target in search.machine.successors()[0](search.found.states[number]):
                if search.within:
                    search.place = number, target
                    search.within(target)

    def at_fault(self) -> bool:
        """Whether another layout would do better."""
        return bool(self.parts.overflown or self.parts.misfits() or self.grouping.outgrown())

    def dissolve(self) -> None:
        words = self.words
        if words[at.SEEN]:
            self.held.remove(words[at.SEEN])
            self.heap.release(words[at.SEEN])
        words[at.SEEN] = words[at.FLIPPING] = 0
        for group in self.groups.values():
            self.forget(group)
        self.runner.call("restore", self.inside, words[at.STATES])
        self.runner.call("restore", -words[at.OUTSIDE], -self.outside)
        for place in self.held:
            self.heap.release(place)
