"""Up to 1,024 random walks of a TLA+ model that advance in lockstep; see :mod:`.kernel.walks`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from ctypes import memmove, memset, string_at
from functools import partial

from ...native.program.batch_store import Verdict
from ...native.search.batch import Batch
from ..system import TlaState
from .fallback import Fallback, Trail, extend_trail
from .kernel import layout as at
from .kernel.words import ld, ld8, ld32, st8, sto, sto32
from .model_kernel import Row

__all__ = ["WalkAbandoned", "WalkBatch"]


class WalkAbandoned(Exception):
    """Raised by the fallback's ``report`` to end the current walk and those after it."""


class WalkBatch:
    """The walks are the *lanes* of the kernel. ``history`` has, for each step so far, the rows of
    all lanes and whether each was still walking. ``current`` is the lane that the evaluator is
    looking at. ``visit`` gets the steps that were drawn, with their verdict.
    """

    def __init__(
        self, fallback: Fallback, visit: Callable[[Batch, Verdict], None], most_states: int
    ) -> None:
        self.fallback, self.kernel, self._visit = fallback, fallback.kernel, visit
        kernel = self.kernel
        self._words, allocate = kernel.words, kernel.heap.allocate
        self._row_bytes, self._record_bytes = 8 * kernel.row_words, self._words[at.RECORD_BYTES]
        sizes = {
            at.DIGESTS: self._words[at.HEAP_ROOM] // 2,
            at.SEEDS: at.LANES,
            at.FLOORS: at.LANES,
            at.WAITING: at.LANES // 8,
            at.DRAWN: at.LANES * self._record_bytes // 8,
            at.DRAWN_VERDICTS: at.LANES // 8,
            at.REJECTED: at.LANES * self._record_bytes // 8,
            at.STEP_COUNTS: kernel.action_count,
            at.EXPANDED: most_states // 8,
        }
        self._at = {word: allocate(size + at.SLACK) for word, size in sizes.items()}
        self._walks = kernel.program.store_words([self._at.get(i, 0) for i in range(at.WALKS)])
        self._rows = allocate(at.LANES * kernel.row_words + at.SLACK)
        self._alive = allocate(at.LANES // 2)  # 0 or -1, as the parent of a stored row
        self._words[at.WEIGHTS], self._words[at.STUTTERS] = allocate(at.LANES // 8), True
        self.lanes = self.current = 0
        self.history: list[tuple[bytes, bytes]] = []

    def digest_records(self) -> None:
        """Write a digest of its contents in the place of the hash of each record."""
        self.kernel.runner.call("digest_records", self._walks)

    def start(self, walks: Sequence[tuple[int, int, bytes]]) -> None:
        """Begin walks, each with a random word, and the number and the row of an initial state."""
        self.lanes, self.history = len(walks), []
        expanded = self._at[at.EXPANDED]
        for lane, (seed, number, row) in enumerate(walks):
            sto(self._at[at.SEEDS], lane, seed)
            sto32(self._alive, lane, 0)
            memmove(self._rows + lane * self._row_bytes, row, len(row))
            st8(self._words[at.WEIGHTS], lane, 1 - ld8(expanded, number))
            st8(expanded, number, 1)

    def steps_taken(self, action: int) -> int:
        return ld(self._at[at.STEP_COUNTS], action)

    def was_alive(self, lane: int, step: int) -> bool:
        return not self.history[step][1][4 * lane]

    def rows_up_to(self, lane: int, step: int) -> list[Row]:
        """Return the states of a walk, up to the one from which it takes this step."""
        start, end = lane * self._row_bytes, (lane + 1) * self._row_bytes
        return [self.kernel.state_in(rows[start:end]) for rows, _ in self.history[: step + 1]]

    def _trail(self, lane: int) -> Trail:
        return partial(self.states_of, partial(self.rows_up_to, lane, len(self.history) - 1))

    def states_of(self, rows: Callable[[], list[Row]]) -> list[TlaState]:
        return [TlaState(self.kernel.decode(row), level) for level, row in enumerate(rows(), 1)]

    # -------------------------------------------------------------------------------- a step
    def advance(self, *, counts_states: bool, is_last: bool) -> bool:
        """Let each walk take one step, and return whether any could."""
        rows = string_at(self._rows, self.lanes * self._row_bytes)
        self.history.append((rows, string_at(self._alive, 4 * self.lanes)))
        self.kernel.set_levels(len(self.history), len(self.history) + 1)
        self._expand()
        self.digest_records()
        memset(self._alive, 255, 4 * at.LANES)
        memset(self._words[at.WEIGHTS], 0, at.LANES)
        memset(self._at[at.FLOORS], 0, 8 * at.LANES)
        memset(self._at[at.WAITING], 1, at.LANES)
        moved = 0
        while drawn := self.kernel.runner.call("draw_steps", self._walks, len(self.history)):
            taken = self._take(drawn)
            if counts_states:
                self._visit(Batch(self._at[at.REJECTED], drawn - taken, 0, 0), Verdict.OUTSIDE)
                self._visit(Batch(self._at[at.DRAWN], taken, 0, 0), Verdict.INSIDE)
                if not is_last:
                    self.kernel.runner.call("note_first_visits", self._walks, taken)
            moved += taken
            if taken == drawn:
                break
        return bool(moved and self.lanes)

    def _expand(self) -> None:
        """Collect the records of all lanes. Narrow down those that need the evaluator."""
        call = self.kernel.runner.call
        self._words[at.RECORDS_USED] = 0
        first, span = 0, at.LANES
        while first < self.lanes:
            end = min(self.lanes, first + span)
            first = call("expand_rows", self._rows, self._alive, first, end)
            if first == end:
                span *= 2
            elif first + 1 < end:
                span = max(1, (end - first) >> 3)
            else:
                self._expand_with_evaluator(first)
                first = end

    def _expand_with_evaluator(self, lane: int) -> None:
        self.current = lane
        row = string_at(self._rows + lane * self._row_bytes, self._row_bytes)
        state = TlaState(self.kernel.decode(self.kernel.state_in(row)), len(self.history))
        weight = ld8(self._words[at.WEIGHTS], lane)
        try:
            self.fallback.append_steps(state, lane, self._trail(lane), weight)
        except WalkAbandoned:
            self.lanes = lane

    def _take(self, drawn: int) -> int:
        """Check the targets of the drawn steps, and return how many are within the constraints."""
        call, records = self.kernel.runner.call, self._at[at.DRAWN]
        verdicts = self._at[at.DRAWN_VERDICTS]
        call("check_rows", records, self._record_bytes, drawn, verdicts)
        found, i = string_at(verdicts, drawn), -1
        while (i := found.find(Verdict.UNDECIDED, i + 1)) >= 0:
            st8(verdicts, i, self._check_with_evaluator(records + i * self._record_bytes))
        return call("take_drawn", self._walks, drawn, self._rows, self._alive)

    def _check_with_evaluator(self, record: int) -> Verdict:
        lane = self.current = ld32(record + self._row_bytes, 2)
        if lane >= self.lanes:
            return Verdict.INSIDE  # the walk is abandoned
        row = self.kernel.state_in(string_at(record, self._row_bytes))
        state = TlaState(self.kernel.decode(row), len(self.history) + 1)
        trail = extend_trail(self._trail(lane), state)
        inside = self.fallback.is_within(state, trail)
        try:
            self.fallback.check_state(state, trail)
        except WalkAbandoned:
            self.lanes = lane
        return Verdict.INSIDE if inside else Verdict.OUTSIDE
