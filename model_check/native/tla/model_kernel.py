"""The kernel, set up for one model: the successor generator of a TLA+ search or of random walks."""

from __future__ import annotations

from array import array
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from ctypes import memmove, string_at
from functools import cached_property
from typing import Any

from ...tla.evaluate.evaluator import State
from ...tla.evaluate.registers import REGISTERS
from ...tla.evaluate.values import make_canonical_function as function_of
from ...tla.model.loading import NamedFormula
from ...tla.symmetry import locate_first_asymmetric_line
from ...tla.system import TlaSystem
from ..kernels.intrinsics import ld
from ..program.batch_store import SuccessorGeneratorCallbacks
from ..search.batch_shard import Batch
from .compile.python_to_terms import TermTranslator
from .compile.state_keys import least_permuted_key_term, unique_key_term, view_components
from .compile.terms import Term
from .heap import NotCompilable
from .kernel import layout as at
from .kernel_calls import KernelRunner
from .kernel_loader import function_address, native_function
from .thread_pool import ThreadPool

__all__ = ["MOST_NUMBERS", "ModelKernel", "Row"]

Row = tuple[int, ...]
"""A state as the numbers of its values."""

MOST_NUMBERS = (1 << 31) - 2
LONG_WORK = 1 << 32
"""After this much work, loops are unrolled further."""
LONG_INIT = 1 << 17
"""The cost of some five nested choices, as where Init is an inductive invariant."""
DIVIDED_LOOP = 256
"""A loop in Init with this many rounds is divided among the threads."""
BUFFERED = 1 << 13
"""How many buffered states become one batch."""
IMAGE_HASH_BYTES, FEWEST_VECTORS = 1 << 22, 1 << 8
"""The size of a thread's cache of hash vectors (:mod:`.kernel.symmetry`)."""


class ModelKernel:
    """A :class:`..search.batch_shard.SuccessorGenerator`, after :meth:`choose_row_layout`.

    ``room`` is its memory in bytes. ``poll`` is called some thirty times a second, and stops the
    kernel by raising. The searches of one model share its terms, unless one ``is_saved`` in a
    checkpoint, which depends on their order. **Errors** NotCompilable and MemoryError, from any
    method.
    """

    def __init__(
        self,
        system: TlaSystem,
        room: int,
        threads: int | None,
        poll: Callable[[], None],
        *,
        is_saved: bool = False,
    ) -> None:
        self.system, self.machine, self.formulas = system, system.machine, system.formulas
        self._is_saved = is_saved
        terms = None if is_saved else self.machine.native_terms
        if not isinstance(terms, TermTranslator):
            terms = TermTranslator(self.machine.x)
        if not is_saved:
            self.machine.native_terms = terms
        self.runner = runner = KernelRunner(terms, room, poll)
        self.heap, self.program, self.specialiser = runner.heap, runner.program, runner.specialiser
        self.words, self.width = self.heap.words, len(self.machine.names)
        self.pool = ThreadPool(runner, threads, self._allocate_thread_buffers)
        self.actions = tuple(dict.fromkeys(system.actions))
        self._terms = terms.formulas
        self.action_count = len(self.actions)
        self.program.action_numbers = [*map(self.actions.index, system.actions)] or [0]
        self.invariants: Sequence[NamedFormula] = ()
        self.step_claims: Sequence[NamedFormula] = ()
        self.holds: Callable[..., Any] | None = None
        self.steps_hold: Callable[..., Any] | None = None
        self.key_words = self.row_words = 0
        self.ranks_by_hash = True
        """How SYMMETRY chooses a key. A search from an early checkpoint has to do without."""
        self._key_parts: Sequence[Term] = ()

    # ------------------------------------------------------------------------------- layout
    def term_of_formula(self, of: Callable[..., Any] | None, *, labelled: bool = False) -> Term:
        """Return the term for a function of the evaluator; TRUE for None."""
        if self.machine.x.impure:
            raise NotCompilable(self.machine.x.impure)
        if of not in self._terms:
            self._terms[of] = self.specialiser.translate_function(of, labelled=labelled)
        return self._terms[of]

    @property
    def next_action_term(self) -> Term:
        return self.term_of_formula(self.machine.compile_successor_function()[0], labelled=True)

    def choose_row_layout(self, *, reduced: bool) -> None:
        """Choose the layout of rows. They have a key if ``reduced``, by VIEW or SYMMETRY."""
        formulas, words = self.formulas, self.words
        permutations = self.heap.encode(((), *map(function_of, formulas.group)))
        words[at.PERMUTATIONS] = self.heap.pin(permutations)
        words[at.VECTOR_BYTES] = 32 * ((len(formulas.group) + 1) // 8 + 1)
        words[at.VECTORS] = max(IMAGE_HASH_BYTES // words[at.VECTOR_BYTES], FEWEST_VECTORS)
        if reduced and formulas.view:
            self._key_parts = view_components(self.term_of_formula(formulas.view))
        elif reduced and formulas.group:
            self._key_parts = self.specialiser.now
        key_width = len(self._key_parts)
        state_words, key_words = (self.width + 1) // 2 or 1, (key_width + 1) // 2
        self.key_words, self.row_words = key_words or state_words, key_words + state_words
        words[at.WIDTH], words[at.KEY_WIDTH] = self.width, key_width
        words[at.ACTIONS] = self.action_count
        words[at.STEP_BYTES] = 4 * (at.STEP_HEAD + self.width + key_width)
        words[at.STATE_OFFSET], words[at.ROW_BYTES] = 8 * key_words, 8 * self.row_words
        words[at.STUTTERS] = bool(formulas.view) and self.machine.x.asks_level

    def allocate_buffers(self, record_words: int) -> None:
        """Allocate the buffers for a store whose records have this size."""
        self.words[at.RECORD_BYTES] = 8 * record_words
        self._allocate_thread_buffers(self.words, self.heap.room)

    def select_properties(
        self,
        invariants: Sequence[NamedFormula],
        step_claims: Sequence[NamedFormula],
        *,
        deadlock: bool,
    ) -> None:
        """Check these properties from now on."""
        self.invariants, self.step_claims = invariants, step_claims
        self.holds = self.machine.compile_conjunction(invariants)
        self.steps_hold = self.machine.compile_conjunction(step_claims, steps=True)
        self.words[at.DEADLOCK] = deadlock
        self.words[at.CHECKS_STUTTERS] = bool(self.formulas.allowed or self.steps_hold)
        self._compile_terms_to_nodes()

    def _compile_terms_to_nodes(self) -> None:
        words, program, formulas = self.words, self.program, self.formulas
        words[at.NEXT] = program.compile_action(self.next_action_term)
        words[at.HOLDS] = program.compile_invariant_operand(self.term_of_formula(self.holds))
        words[at.WITHIN] = program.compile_boolean_operand(self.term_of_formula(formulas.within))
        if formulas.allowed or self.steps_hold or words[at.STEP_HOLDS]:
            words[at.ALLOWED] = program.compile_boolean_operand(
                self.term_of_formula(formulas.allowed)
            )
            words[at.STEP_HOLDS] = program.compile_boolean_operand(
                self.term_of_formula(self.steps_hold)
            )

    def narrow_loops(self) -> None:
        """Compile the actions again, now with :mod:`.compile.pushdown`."""
        self.program.narrows_loops, self.program.actions = True, {}
        self._compile_terms_to_nodes()

    def unroll_loops_if_search_is_long(self) -> None:
        """Unroll further loops once the search has done enough work to pay for that."""
        if self.runner.total_work_units > LONG_WORK and self.specialiser.increase_unrolling_limit():
            self._terms.clear()
            with suppress(NotCompilable):  # the terms so far will do
                self._compile_terms_to_nodes()

    def compile_view_and_symmetry_key(self, first: Row) -> None:
        """Lay out the term for keys. The first initial state decides the order of their parts."""
        if not self._key_parts:
            return
        t, now, formulas = self.specialiser.t, self.specialiser.now, self.formulas
        exchanges = self.heap.decode(self.words[at.PERMUTATIONS])
        values = dict(zip(now, self.decode(first), strict=True))
        key = least_permuted_key_term(t, self._key_parts, exchanges, values, self.ranks_by_hash)
        if formulas.view and formulas.within:
            alone = unique_key_term(t, self._key_parts, values, is_saved=self._is_saved)
            key = t("if", self.term_of_formula(formulas.within), key, alone)
        self.words[at.KEYS] = self.program.compile_operand(key)

    def _allocate_thread_buffers(self, words: memoryview, room: int) -> None:
        """Give a thread its buffers. They take memory only as far as they are used."""
        allocate, shared = self.heap.allocate, self.words
        step_bytes, record_bytes = shared[at.STEP_BYTES], shared[at.RECORD_BYTES]
        steps = min(max(room // 8 // step_bytes, BUFFERED), MOST_NUMBERS)
        words[at.STEPS_ROOM] = words[at.RECORDS_ROOM] = steps
        words[at.STEPS] = allocate(steps * step_bytes // 8 + at.SLACK)
        words[at.RECORDS] = allocate(steps * record_bytes // 8 + at.SLACK)
        words[at.ORDER] = allocate(steps // 2 + at.SLACK)
        words[at.SUMMARIES] = allocate(steps // 2 + at.SLACK)
        if self.formulas.group:
            cache_bytes = shared[at.VECTORS] * shared[at.VECTOR_BYTES]
            words[at.IMAGE_HASHES] = self.heap.allocate_huge_page_aligned(cache_bytes // 8)
        words[at.PARENTS] = self.program.reserve_words(at.LANES * self.width // 2 + at.SLACK)
        words[at.POSITIONS] = self.program.reserve_words(at.LANES // 2 + at.SLACK)
        for register in (at.TALLY, at.TOTALS):
            words[register] = self.program.reserve_words(3 * self.action_count + at.SLACK)

    def set_tlcget_levels(self, of_parents: int, of_steps: int) -> None:
        """Set what ``TLCGet("level")`` returns in expanded states, and in their successors."""
        REGISTERS["level"] = of_parents
        for i, level in enumerate((of_parents, of_steps) if self.machine.x.asks_level else ()):
            column = array("i", [self.heap.encode(level)]).tobytes() * at.LANES
            memmove(self.words[at.LEVELS] + i * at.COLUMN, column, len(column))

    # ----------------------------------------------------------------------------- SYMMETRY
    def publish_order_dependent_lines(self) -> None:
        """Tell the system which lines have depended on the order of symmetric values so far."""
        watched = self.program.watched.items()
        self.formulas.order_dependent_lines |= {line for line, word in watched if ld(word, 0)}

    @property
    def depends_on_step_order(self) -> bool:
        """Whether the result depends on the order of steps, which threads change: under a VIEW, or
        a SYMMETRY that may be unsound."""
        if not self.formulas.group:
            return self.formulas.view is not None
        self.publish_order_dependent_lines()
        return bool(
            self.formulas.view or self.formulas.lines_depending_on_order() or self._looks_asymmetric
        )

    @cached_property
    def _looks_asymmetric(self) -> bool:
        return bool(locate_first_asymmetric_line(self.formulas))

    # -------------------------------------------------------------------- the batch interface
    def choose_thread_count(self, states: int) -> int:
        if not self.pool.is_worth_using(states) or self.depends_on_step_order:
            return 1
        return self.pool.choose_thread_count(states)

    def run_on_threads(self, task: Callable[[int], None], threads: int) -> None:
        self.pool.run(task, threads)

    def expand(self, thread: int, rows: int, parents: int, first: int, end: int) -> Batch:
        m = self.heap.m + thread * at.THREAD
        return self.successor_batch_of_thread(
            native_function("expand_batch")(m, rows, parents, first, end), thread
        )

    def check(self, thread: int, rows: int, count: int, verdicts: int) -> None:
        m = self.heap.m + thread * at.THREAD
        native_function("check_invariants_of_rows")(m, rows, 8 * self.row_words, count, verdicts)

    def constraint_and_invariant_verdicts(
        self, rows: int, count: int, within: int, holds: int
    ) -> bytes:
        """Return the verdicts of some rows, with these nodes as the constraint and invariant."""
        words, verdicts = self.words, array("B", bytes(count))
        before = words[at.WITHIN], words[at.HOLDS]
        words[at.WITHIN], words[at.HOLDS] = within, holds
        with self.runner.deferring_interrupts():
            self.check(0, rows, count, verdicts.buffer_info()[0])
            words[at.WITHIN], words[at.HOLDS] = before
        self.runner.raise_deferred_exception()
        return verdicts.tobytes()

    def prepare_store_callbacks(
        self, level: int, *, adds_edges: bool
    ) -> SuccessorGeneratorCallbacks:
        """Return the functions by which the store searches the levels from this one on."""
        self.words[at.NEXT_LEVEL] = level if self.machine.x.asks_level else 0
        expand, check = map(
            function_address, ("expand_stored_level", "check_invariants_of_stored_rows")
        )
        inserted = function_address("add_batch_edges") if adds_edges else 0
        return SuccessorGeneratorCallbacks(self.heap.m, expand, inserted, check, self.action_count)

    def successor_batch_of_thread(self, end: int = 0, thread: int = 0) -> Batch:
        """Return the records that a thread has collected."""
        own = self.runner.threads[thread]
        return Batch(own[at.RECORDS], own[at.RECORDS_USED], own[at.TOTALS], end)

    # ------------------------------------------------------------------------ rows and steps
    def decode(self, row: Row) -> State:
        """**Errors** NotCompilable if the evaluator would get a set with an element missing."""
        values = tuple(map(self.heap.decode, row))
        if self.heap.conflated:
            raise NotCompilable("a set whose elements differ only as TRUE does from 1")
        return values

    def encode(self, values: State) -> Row:
        return tuple(map(self.heap.encode, values))

    def row_from_stored_bytes(self, stored: bytes) -> Row:
        """Return the state in a row of the store."""
        first = self.words[at.STATE_OFFSET]
        return tuple(array("i", stored[first : first + 4 * self.width]))

    def compute_steps(self, row: Row) -> list[tuple[int, Row]] | None:
        """Return all steps out of a state with their actions; None if the kernel cannot."""
        memmove(self.words[at.PARENTS], array("i", row).tobytes(), 4 * self.width)
        if not self.runner.call("generate_steps", self.words[at.NEXT], 1):
            return None
        return [*map(self._buffered_step, range(self.words[at.STEPS_USED]))]

    def formula_holds_on_step(self, node: int, row: Row, target: Row) -> bool:
        """Whether the kernel finds a formula true of a state, or of the step to a target."""
        memmove(self.words[at.PARENTS], array("i", row + target).tobytes(), 8 * self.width)
        return self.runner.call("evaluate_on_step", node) == at.TRUE

    def count_enabling_states(self, rows: int, parents: int, end: int) -> tuple[int, list[int]]:
        """Return for how many of the first stored rows the kernel computes all steps, and how many
        of those enable each action. Nothing is checked."""
        words, expanded, enabling = self.words, 0, [0] * self.action_count
        ranges = [range(first, min(first + at.LANES, end)) for first in range(0, end, at.LANES)]
        for part in ranges:  # grows while it is read
            if self.runner.call("count_steps_of_rows", rows, parents, part.start, part.stop):
                expanded += words[at.PARENT_COUNT]
                enabling = [n + ld(words[at.TALLY], 3 * i + 1) for i, n in enumerate(enabling)]
            elif len(part) > 1:
                ranges += [part[: len(part) // 2], part[len(part) // 2 :]]
        return expanded, enabling

    def _buffered_step(self, number: int) -> tuple[int, Row]:
        size = self.words[at.STEP_BYTES]
        _, action, *rest = array("i", string_at(self.words[at.STEPS] + size * number, size))
        return action, tuple(rest[: self.width])

    def _write_steps_to_buffer(self, steps: Sequence[tuple[int, Row]], parent: int) -> None:
        if len(steps) > self.words[at.STEPS_ROOM]:
            raise MemoryError
        key = [0] * len(self._key_parts)
        data = array("i", [x for action, row in steps for x in (parent, action, *row, *key)])
        memmove(self.words[at.STEPS], data.tobytes(), 4 * len(data))
        self.words[at.STEPS_USED] = len(steps)

    def append_steps_to_batch(self, steps: Sequence[tuple[int, Row]], parent: int) -> bool:
        """Append steps to the first thread's batch, and return whether each target has a key."""
        self._write_steps_to_buffer(steps, parent)
        if self.words[at.RECORDS_USED] + len(steps) > self.words[at.RECORDS_ROOM]:
            raise MemoryError
        return bool(self.runner.call("append_buffered_steps", 0, len(steps)))

    def encode_row_for_store(self, row: Row) -> bytes | None:
        """Return a state as the store would have it; None if its key cannot be computed."""
        self.words[at.RECORDS_USED] = 0
        has_key = self.append_steps_to_batch([(0, row)], 0)
        self.words[at.RECORDS_USED] = 0
        return string_at(self.words[at.RECORDS], 8 * self.row_words) if has_key else None

    def buffered_steps_as_batch(self, first: int, count: int) -> Batch | None:
        """Return some buffered steps as a batch; None if the key of one cannot be computed."""
        self.runner.call("clear_batch_records")
        return (
            self.successor_batch_of_thread()
            if self.runner.call("append_buffered_steps", first, count)
            else None
        )

    def buffered_rows(self, first: int, count: int) -> Iterator[Row]:
        return (self._buffered_step(i)[1] for i in range(first, first + count))

    # ----------------------------------------------------------------------- initial states
    def buffer_initial_states(self) -> bool:
        """Fill the buffer with the initial states, some perhaps twice. Return whether the kernel
        computed them; otherwise the evaluator did."""
        self.set_tlcget_levels(1, 1)
        init, formulas = self.term_of_formula(self.machine.compile_initial()), self.formulas
        self.words[at.INIT] = self.program.compile_initial(init)
        alone = self.pool.wanted == 1 or formulas.view or formulas.group or self.program.python
        if not alone and init.cost >= LONG_INIT and self._list_initial_states_in_parallel():
            return True
        if self.runner.call("generate_steps", self.words[at.INIT], 1):
            return True
        states: list[State] = []
        self.system.run_formula(self.machine.compile_initial(), 1, states.append)
        self._write_steps_to_buffer([(0, self.encode(values)) for values in states], 0)
        return False

    def _list_initial_states_in_parallel(self) -> bool:
        """Let all threads list initial states, and return whether they could."""
        words, threads = self.words, self.runner.threads
        self.pool.start()
        words[at.BATCH] = DIVIDED_LOOP
        self.pool.run_kernel_function_on_threads("generate_initial_states", len(threads))
        if any(own[at.DOUBT] for own in threads):
            return False
        if sum(own[at.STEPS_USED] for own in threads) > words[at.STEPS_ROOM]:
            return False
        size = words[at.STEP_BYTES]
        for own in threads[1:]:
            end = words[at.STEPS] + size * words[at.STEPS_USED]
            memmove(end, own[at.STEPS], size * own[at.STEPS_USED])
            words[at.STEPS_USED] += own[at.STEPS_USED]
        return True
