"""Run the native code of a search on chosen states, for translation validation."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from functools import cache, cached_property, partial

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

__all__ = ["SearchValidationProbe", "WalkValidationProbe"]

TABLE_SLOTS = 256
"""The initial size of the probe's hash table. Each expansion maps a new table, and in a large one
every successor would cost a page fault."""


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
        shard = Shard(self._stored.code, self._stored.source, marks=self._marks)
        shard.places = TABLE_SLOTS
        return shard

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
