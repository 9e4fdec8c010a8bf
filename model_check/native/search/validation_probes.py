"""Run the native code of a search on chosen states, for translation validation."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from functools import cache, cached_property, partial
from typing import Any

from ...backends.interpret import Interpreter
from ...explore.native_probe import NativeExpansion
from ...explore.system import State
from ..lower.fingerprints import Fingerprinter
from ..machine.interface import NEVER, Meta, Status
from ..machine.runtime import Code
from ..program.source import Source
from .bound_estimation import as_cell_tuple
from .decoded_states import StoredStateDecoder
from .store import Shard

__all__ = ["EnablingStateFinder", "SearchValidationProbe", "WalkValidationProbe"]


class SearchValidationProbe:
    """A :class:`...explore.native_probe.NativeCodeProbe`. It runs one level of a search in an empty
    store, so the very functions that made the verdict are tested: packing and symmetry included."""

    def __init__(
        self, stored: StoredStateDecoder, marks: Fingerprinter | None, actions: Sequence[str]
    ) -> None:
        self._stored, self._marks, self._actions = stored, marks, actions
        self._key = cache(stored.key)
        self._decode = cache(partial(_decode_key, stored))

    @cached_property
    def _shard(self) -> Shard:
        return Shard(self._stored.code, self._stored.source, marks=self._marks)

    def expand(self, states: Sequence[State]) -> NativeExpansion | None:
        keys = {}
        for state in states:
            if (key := self._key(state)) is None:
                return None
            keys[key] = 0
        shard = self._shard
        for i in range(len(self._actions)):
            shard.counts[i] = 0
        shard.store_initial_keys(keys)
        shard.meta[Meta.INSIDE] = len(keys)
        shard.meta[Meta.BUDGET] = len(keys)
        shard.reserve(shard.count)
        shard.rebuild_table()
        shard.begin_level(0)
        while shard.unexpanded_count:
            if shard.needs_growth:
                shard.try_grow(NEVER)
            if shard.expand() not in (Status.EDGE, Status.GROW):
                return None
        new = range(len(keys), shard.count)
        return NativeExpansion(
            {action: shard.counts[i] for i, action in enumerate(self._actions)},
            {
                self._decode(shard.full_key(number)): not shard.is_outside_constraint(number)
                for number in new
            },
        )

    def actions_reporting_no_violation(self, state: State, actions: Sequence[int]) -> Sequence[int]:
        source, code = self._stored.source, self._stored.code
        if (key := self._stored.key(state)) is None:
            return ()
        words, scratch = code.allocate(source.words), code.allocate(source.scratch_words)
        for i, word in enumerate(source.packing.unpack(key)):
            words[i] = word
        return [a for a in actions if code.function("check_state")(words, a, scratch) == 1]

    def representative(self, state: State) -> State | None:
        return None if (key := self._key(state)) is None else self._decode(key)


def _decode_key(stored: StoredStateDecoder, key: bytes) -> State:
    return stored.decode_words(stored.source.packing.unpack(key))


class WalkValidationProbe:
    """A :class:`...explore.native_probe.NativeCodeProbe` for the native code of random walks."""

    def __init__(self, system: Interpreter, source: Source, code: Code) -> None:
        self._system, self._source, self._code = system, source, code
        self._decoded: dict[tuple[int, ...], State] = {}

    def expand(self, states: Sequence[State]) -> NativeExpansion | None:
        source, memory, cells = self._source, self._code.allocate, self._system.cells
        successors, within = map(self._code.function, ("all_successors", "within_constraint"))
        given, out = memory(source.words), memory(source.max_successors * source.words)
        tags, counts = memory(source.max_successors, half=True), memory(5 * source.action_count)
        scratch, steps, targets = memory(source.scratch_words), Counter[str](), dict[State, bool]()
        for state in states:
            for i, word in enumerate(
                source.layout.state_to_words(cells.cells_to_fields(as_cell_tuple(state)))
            ):
                given[i] = word
            if (number := successors(given, 0, out, 0, tags, counts, scratch)) < 0:
                return None
            for x in range(number):
                start = x * source.words
                words = [out[start + i] for i in range(source.words)]
                if (inside := within(out, start, scratch)) < 0:
                    return None
                steps[self._system.actions[tags[x]]] += 1
                if (key := tuple(words)) not in self._decoded:
                    self._decoded[key] = cells.fields_to_cells(source.layout.words_to_state(words))
                targets[self._decoded[key]] = bool(inside)
        return NativeExpansion(steps, targets)

    def actions_reporting_no_violation(self, state: State, actions: Sequence[int]) -> Sequence[int]:
        return ()  # walks never report that an invariant holds

    def representative(self, state: State) -> State | None:
        return state


class EnablingStateFinder:
    """For each action, a stored state in which it is enabled, however rare these are.

    The search counts the steps of each action. After a level in which a count has left zero, native
    code bisects that level for the first state that adds to it.
    """

    def __init__(self, stored: StoredStateDecoder) -> None:
        self._stored = stored
        self.found: dict[int, State] = {}
        """By the number of the action."""
        self._level = 0

    def search_newly_expanded_levels(self) -> None:
        """Look for the missing ones in the levels that were expanded since the last call."""
        stored = self._stored
        missing = (a for a in range(stored.source.action_count) if a not in self.found)
        wanted = [a for a in missing if any(shard.counts[a] for shard in stored.shards)]
        for shard, first in zip(stored.shards, stored.starts[self._level], strict=True):
            if wanted:
                self._find_enabling_states(shard, wanted, first)
        self._level = len(stored.starts) - 1

    def _find_enabling_states(self, shard: Shard, wanted: list[int], first: int) -> None:
        stored, code = self._stored, self._stored.code
        meta, scratch = code.allocate(Meta.WITNESS), code.allocate(stored.source.scratch_words)
        counts, recount = (
            code.allocate(5 * stored.source.action_count),
            code.function("recount_steps"),
        )

        def first_enabling(action: int, keys: Any, parents: Any, low: int, high: int) -> int:
            while high - low > 1:
                middle = (low + high) // 2
                meta[Meta.NEXT], counts[action] = low, 0
                recount(keys, parents, meta, counts, scratch, middle)
                low, high = (low, middle) if counts[action] else (middle, high)
            return low

        for number, keys, parents, start, end in _read_expanded_state_chunks(shard, first):
            before = [counts[action] for action in wanted]
            meta[Meta.NEXT] = start
            recount(keys, parents, meta, counts, scratch, end)
            for action in [a for a, old in zip(wanted, before, strict=True) if counts[a] > old]:
                offset = first_enabling(action, keys, parents, start, end) - start
                self.found[action] = stored.state(shard, number + offset)
                wanted.remove(action)
            if not wanted:
                return


CHUNK = 1024


def _read_expanded_state_chunks(
    shard: Shard, first: int
) -> Iterator[tuple[int, Any, Any, int, int]]:
    """The expanded states from a number on: the number of a chunk's first state, the memories of
    its keys and parents, and its range there. A chunk is valid until the next is asked for."""
    while first < shard.expanded_count:
        keys, parents, start, end = shard.read_chunk_with_full_keys(
            first, min(first + CHUNK, shard.expanded_count)
        )
        yield first, keys, parents, start, end
        first += end - start
