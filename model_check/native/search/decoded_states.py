"""Decode stored states for the interpreter, and reconstruct the behaviours that lead to them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache
from typing import Any, overload

from ....spec.lang.errors import CheckpointError, InternalError
from ...backends.interpret import Interpreter
from ...backends.symmetry import SymmetryGroup
from ...explore.system import State
from ..lower.adaptive_bounds import OutOfBounds
from ..lower.fingerprints import Fingerprinter
from ..machine.runtime import Code
from ..program.source import Source
from .bound_estimation import as_cell_tuple
from .store import Shard
from .stored_levels import Location, StoredLevels

__all__ = ["StoredStateDecoder"]

SHOWN = 1000
"""The approximate size of a sample of all states."""
KEPT_OF_LEVEL = 100
"""The approximate number of states sampled from each level if only fingerprints are stored."""


class LazyStateSample(Sequence[State]):
    """A sample of stored states. Each is decoded when it is accessed, which is seldom."""

    def __init__(self, numbers: Sequence[Location], state: Callable[[Location], State]) -> None:
        self._numbers = numbers
        self._state = state

    def __len__(self) -> int:
        return len(self._numbers)

    @overload
    def __getitem__(self, at: int) -> State: ...
    @overload
    def __getitem__(self, at: slice) -> Sequence[State]: ...
    def __getitem__(self, at: int | slice) -> State | Sequence[State]:
        if isinstance(at, slice):
            return LazyStateSample(self._numbers[at], self._state)
        return self._state(self._numbers[at])


class StoredStateDecoder(StoredLevels):
    """The stored states of a generated program, decoded for the interpreter."""

    def __init__(
        self,
        system: Interpreter,
        source: Source,
        code: Code,
        symmetry: SymmetryGroup | None,
        marks: Fingerprinter | None,
    ) -> None:
        super().__init__([])
        self._system = system
        self.source = source
        self.symmetry = symmetry
        self._marks = marks
        self._kept: list[State] = []
        self.code = code
        self._canonical = code.function("canonical")
        self._words = code.allocate(source.words)
        self._scratch = code.allocate(source.scratch_words)

    def cells_to_field_values(self, state: State) -> tuple[Any, ...]:
        """Return the values of all fields of an interpreter state."""
        return self._system.cells.cells_to_fields(as_cell_tuple(state))

    def state(self, shard: Shard, number: int) -> State:
        """Decode a stored state."""
        return self.decode_words(shard.state_words(number))

    def decode_words(self, words: list[int]) -> State:
        return self._system.cells.fields_to_cells(self.source.layout.words_to_state(words))

    def decode_at_level_position(self, level: int, place: int) -> State:
        """Decode the state at this position of a level."""
        return self.state(*self.locate(level, place))

    # ------------------------------------------------------------------------------ symmetry
    def representative(self, words: list[int]) -> list[int]:
        """Return the words of the state that represents this one's orbit."""
        if self.symmetry is None:
            return words
        for i, word in enumerate(words):
            self._words[i] = word
        self._canonical(self._words, 0, self._scratch)
        return [self._words[i] for i in range(len(words))]

    def in_same_orbit(self, state: State, stored: State) -> bool:
        """Whether two states are in the same orbit. The second must fit the layout."""
        if self.symmetry is None or state == stored:
            return state == stored
        from ..lower.canonical import has_unique_representatives  # noqa: PLC0415  # only for a counterexample

        if self.key(state) == self.key(stored):
            return True
        return not has_unique_representatives(self.symmetry) and self.symmetry.in_same_orbit(
            state, stored
        )

    def reconstruct_trace_to(self, level: int, place: int) -> list[State]:
        """Return the states of a behaviour that ends in the orbit of a stored state."""
        if self._marks is not None:
            stored = self._reconstruct_trace_from_fingerprints(level, place)
        else:
            stored = [self.state(shard, number) for shard, number in self.path_to(level, place)]
        if self.symmetry is None:
            return stored
        made = [stored[0]]
        for wanted in stored[1:]:
            steps = self._system.successors(made[-1])
            found = next((t.target for t in steps if self.in_same_orbit(t.target, wanted)), None)
            if found is None:
                raise InternalError(
                    "engines disagree: the interpreter has no step to an orbit that the native "
                    f"engine has found after {len(made)} steps"
                )
            made.append(found)
        return made

    # ------------------------------------------------------------------- where marks are kept
    def _reconstruct_trace_from_fingerprints(self, level: int, place: int) -> list[State]:
        """Reconstruct the path to a state from its fingerprints, with backtracking on collisions.

        Each state is the representative of a successor of the one before.
        """
        path = self.path_to(level, place)
        wanted = [shard.key(number) for shard, number in path[:-1]]
        shard, number = path[-1]
        wanted.append(self.source.packing.pack(shard.state_words(number)))
        tried: set[tuple[int, State]] = set()
        made: list[State] = []
        ways = [self._states_matching_fingerprint(self._system.initial(), wanted, 0, tried)]
        while ways:
            state = next(ways[-1], None)
            if state is None:
                ways.pop()
                if made:
                    made.pop()
                continue
            made.append(state)
            if len(made) == len(wanted):
                return made
            targets = [t.target for t in self._system.successors(state)]
            ways.append(self._states_matching_fingerprint(targets, wanted, len(made), tried))
        raise InternalError(
            "engines disagree: the interpreter has no behaviour to a state that the native engine "
            f"has found after {level} steps"
        )

    def _states_matching_fingerprint(
        self,
        states: Iterable[State],
        wanted: Sequence[bytes],
        at: int,
        tried: set[tuple[int, State]],
    ) -> Iterator[State]:
        """Yield once each state that can be number ``at`` of the behaviour.

        It must have the wanted fingerprint, or the wanted key if it is the last.
        """
        assert self._marks is not None
        for state in states:
            key = self.key(state)
            if key is None or (at, state) in tried:
                continue
            if at == len(wanted) - 1:
                found = key == wanted[at]
            else:
                found = self._marks.fingerprint(key) == wanted[
                    at
                ] and self._system.is_within_constraints(state)
            if found:
                tried.add((at, state))
                yield self.decode_words(self.source.packing.unpack(key))

    def key(self, state: State) -> bytes | None:
        """Return the key of a state's representative, or None if it exceeds a bound."""
        try:
            words = self.source.layout.state_to_words(self.cells_to_field_values(state))
        except OutOfBounds:
            return None
        words = self.representative(words)
        packing = self.source.packing
        return None if packing.violated_bound_id(words) is not None else packing.pack(words)

    def keep_level_sample_if_fingerprinting(self) -> None:
        """Keep some states of the level just expanded, if only fingerprints are stored."""
        if self._marks is None:
            return
        for shard in self.shards:
            step = max(1, shard.size // KEPT_OF_LEVEL)
            self._kept += [
                self.state(shard, number)
                for number in range(shard.first, shard.expanded_count, step)
                if not shard.is_outside_constraint(number)
            ]

    def last_expanded_state(self) -> list[State]:
        """Return the last expanded state, which is among the deepest; none if it is unavailable."""
        if self._marks is not None:
            return self._kept[-1:]
        try:
            for level in range(len(self.starts) - 2, -1, -1):
                for shard, start in zip(self.shards, self.starts[level], strict=True):
                    for number in range(shard.expanded_count - 1, start - 1, -1):
                        if not shard.is_outside_constraint(number):
                            return [self.state(shard, number)]
        except (OSError, CheckpointError):
            pass
        return []

    def sample_expanded(self) -> Sequence[State]:
        """Return a sample of the expanded states."""
        if self._marks is not None:
            self.keep_level_sample_if_fingerprinting()
            return self._kept
        step = max(1, sum(s.within_constraint_count for s in self.shards) // SHOWN)
        all_inside = all(s.within_constraint_count == s.count for s in self.shards)
        try:
            some = [
                (shard, number)
                for shard in self.shards
                for number in range(0, shard.expanded_count, step)
                if all_inside or not shard.is_outside_constraint(number)
            ]
            made = LazyStateSample(some, cache(lambda at: self.state(*at)))
            # States on disk must be decoded now, because the files are about to be closed.
            return list(made) if any(s.base for s in self.shards) else made
        except (OSError, CheckpointError):
            return ()
