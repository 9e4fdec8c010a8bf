"""The interpreter's part in a native search: it creates initial states and confirms findings.

Whenever native code reports a violation or an error, the path to it is replayed here.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any

from ....spec.lang.errors import InternalError, SpecError, Unsupported
from ...backends.interpret import Interpreter
from ...explore.search import (
    LimitReached,
    Path,
    Search,
    StopReason,
    path_through_states,
)
from ...explore.system import State, Transition
from ...passes.strict_quantifiers import strict_quantifiers
from ...validation.iteration_orders import raise_set_order_errors_in_states
from ..lower.adaptive_bounds import OutOfBounds
from ..machine import interface
from ..machine.interface import Meta, Status
from . import bound_estimation
from .bound_estimation import BoundExceeded, successor_states, widen_for_state
from .decoded_states import StoredStateDecoder
from .store import OUTSIDE, Shard

__all__ = ["AbstractOrderUnsupported", "InterpreterChecks"]

SOWN = 1 << 15
"""The number of initial states that native code packs in one call."""

LARGEST_ORBIT = 5_040
"""A larger orbit is not searched for the state that raises an error."""


class AbstractOrderUnsupported(Unsupported):
    """A strict quantifier of an abstract protocol has raised an error that Python may not raise."""


class InterpreterChecks:
    """Checks stored states with the interpreter. ``here`` returns the path to the current one."""

    def __init__(self, search: Search, system: Interpreter, stored: StoredStateDecoder) -> None:
        self._search, self.system, self.stored = search, system, stored
        self.claims, self.source = search.claims, stored.source
        self.here: Callable[[], Path | None] = lambda: None
        self.seen: list[list[int]] = []  # witnesses of premises and @reachable properties
        self.narrow_at: State | None = None

    def store_initial_states(self) -> Iterator[list[int]]:
        """Create, check and store the initial states, and return their words.

        **Errors** BoundExceeded, LimitReached.
        """
        (shard,) = self.stored.shards
        met: dict[bytes, int] = {}
        counted = 0
        try:
            for state, key, inside, plain in self._encode_initial_states():
                if key in met:
                    continue
                if inside:
                    self._enforce_limits_on_initial_states(counted)
                broken = [] if plain else self.claims.check_initial_state(state)
                met[key], counted = 0 if inside else -OUTSIDE, counted + inside
                if broken:
                    self._search.record_violations(broken, partial(Path, state))
                if not len(met) % SOWN:
                    self._search.report_progress()
        finally:
            shard.store_initial_keys(met)
            self._search.result.states = shard.meta[Meta.INSIDE] = counted
            self._search.result.levels = [counted] if counted else []
        return map(self.source.packing.unpack, met)

    def _encode_initial_states(self) -> Iterator[tuple[State, bytes, int, bool]]:
        """Yield each initial state with its key, whether it satisfies the constraint, and whether
        native code has found that it is neither a violation nor a witness."""
        states = self.system.initial()
        try:
            if len(states) < interface.MANY_INITIAL_STATES:
                yield from map(self._encode_initial_state_in_python, states)
            else:
                for start in range(0, len(states), SOWN):
                    self.stored.code.set_remaining_work_estimate(len(states) / (start + 1))
                    yield from self._encode_initial_states_natively(states[start : start + SOWN])
        except OutOfBounds as error:
            raise BoundExceeded(self.source.bounds.id_of_bound(error.which, error.place)) from None
        self.here = lambda: None

    def _encode_initial_state_in_python(self, state: State) -> tuple[State, bytes, int, bool]:
        self.here = partial(Path, state)
        inside = self.system.is_within_constraints(state)
        words = self.stored.representative(
            self.source.layout.state_to_words(self.stored.cells_to_field_values(state))
        )
        if (broken_bound := self.source.packing.violated_bound_id(words)) is not None:
            raise BoundExceeded(broken_bound)
        return state, self.source.packing.pack(words), inside, False

    def _encode_initial_states_natively(
        self, states: Sequence[State]
    ) -> Iterator[tuple[State, bytes, int, bool]]:
        code, size, end = self.stored.code, self.source.packing.size, len(states)
        data = self.source.layout.state_batch_to_words(
            bound_estimation.values_by_field(self.system, states)
        )
        words, keys, flags = (code.allocate(x // 8 + 2) for x in (len(data), end * size, end))
        code.view(words, 0, len(data))[:] = data
        stored, inside = code.view(keys, 0, end * size), code.view(flags, 0, end)
        sow, scratch, first = code.function("pack_initial_states"), self.stored.shards[0].scratch, 0
        while first < end:
            stop = sow(words, first, end, self.missing_witness_mask(), keys, flags, scratch)
            for i in range(first, stop):
                plain = not self.claims.refinements or self._satisfies_initial_refinements(
                    states[i]
                )
                yield states[i], stored[i * size : (i + 1) * size].tobytes(), inside[i], plain
            if stop < end:
                yield self._encode_initial_state_in_python(states[stop])
            first = stop + 1

    def _satisfies_initial_refinements(self, state: State) -> bool:
        self.here = partial(Path, state)
        return not self.system.broken_initial_refinements(state)

    def _enforce_limits_on_initial_states(self, stored: int) -> None:
        if self._search.limits.depth is not None and self._search.limits.depth <= 0:
            raise LimitReached(StopReason.DEPTH)
        if self._search.limits.states is not None and stored >= self._search.limits.states:
            raise LimitReached(StopReason.STATES)

    def recheck_earlier_witness_states(self, witnesses: list[State]) -> None:
        """Check the initial states and the witnesses of an earlier search again, to record them."""
        for state, _, _, plain in (
            self._encode_initial_states() if self.missing_witness_mask() else ()
        ):
            if not plain:
                self.claims.check_state(state)
        for state in witnesses:
            self.claims.check_state(state)
            self.seen.append(
                self.source.layout.state_to_words(self.stored.cells_to_field_values(state))
            )

    def missing_witness_mask(self) -> int:
        """Return one bit for each premise or ``@reachable`` property without a witness yet."""
        waiting = {
            *self.claims.unsatisfied_reachability_properties,
            *self.claims.invariants_with_unmet_premise,
        }
        return sum(1 << i for i, name in enumerate(self.source.pending) if name in waiting)

    def confirm_witnesses(self) -> None:
        """Check with the interpreter the witnesses that native code has found."""
        left = -1
        for shard in self.stored.shards:
            meta = shard.meta
            for i in range(meta[Meta.SEEN]):
                number = shard.base + meta[Meta.WITNESS + i]
                self.seen.append(shard.state_words(number))
                self.claims.check_state(self.stored.state(shard, number))
            meta[Meta.SEEN] = 0
            left &= meta[Meta.PENDING]
        for shard in self.stored.shards:
            shard.meta[Meta.PENDING] = left

    def confirm_failure(self, shard: Shard, status: Status) -> None:
        """Replay the violation or error at which a shard has stopped, which ends the search.

        **Errors** SpecError; InternalError if the interpreter finds nothing.
        """
        meta = shard.meta
        source_at, code = meta[Meta.SOURCE], meta[Meta.CODE]
        before = self.stored.reconstruct_trace_to(len(self.stored.starts) - 2, source_at)
        source = before[-1]
        self.here = partial(path_through_states, self.system, before)
        steps = self.system.successors(source)
        self._search.record_violations(
            self.claims.check_deadlock(source, len(steps)),
            lambda: path_through_states(self.system, before),
        )
        if meta[Meta.TARGET]:
            target = self.stored.decode_words(shard.state_at_stop())
            like = [t for t in steps if self.stored.in_same_orbit(t.target, target)]
            if not like:
                raise InternalError(
                    "engines disagree: the interpreter has no step to a state that the native "
                    f"engine has found after {len(before) - 1} steps"
                )
            for step in {t.target: t for t in reversed(like)}.values():
                self.here = partial(self._path_through_states_and_step, before, step)
                self._check_step(before, step)
        # With symmetry, native code ran on permuted states, to which that path does not lead.
        self.here = lambda: None
        words = self.stored.representative(
            self.source.layout.state_to_words(self.stored.cells_to_field_values(source))
        )
        self.claims.evaluate_for_runtime_errors(self.stored.decode_words(words))
        if meta[Meta.TARGET]:
            target = self.stored.decode_words(shard.state_at_stop())
            self.system.is_within_constraints(target)
            self.claims.check_state(target)
            if status is Status.FAILED:
                # Another state of the orbit, or of another thread, may have satisfied them since.
                self.system.satisfied_reachability_properties(target, self.claims.reachables)
        if status is Status.FAILED:
            self._find_error_in_orbit(source)
        raise InternalError(
            f"engines disagree: the native engine has stopped ({status.name.lower()}, {code}) "
            f"after {len(before) - 1} steps, and the interpreter finds no fault"
        )

    def _find_error_in_orbit(self, state: State) -> None:
        """Explain the error of a strict quantifier, if the program has any, by a permuted state or
        by the order of a set.

        **Errors** SpecError; Unsupported if neither explains it.
        """
        symmetry = self.stored.symmetry
        if strict_quantifiers(self.system.inlined_spec, symmetric=symmetry is not None) is None:
            return
        small = symmetry is not None and symmetry.order <= LARGEST_ORBIT
        images = [state, *(symmetry.orbit(state) if symmetry is not None and small else ())]
        for image in images:
            self.claims.evaluate_for_runtime_errors(image)
        raise_set_order_errors_in_states(self.system, self.claims, images)
        if symmetry is None:
            return
        spec = self.system.inlined_spec
        is_abstract = any(strict_quantifiers(r.abstract, symmetric=True) for r in spec.refinements)
        raise (AbstractOrderUnsupported if is_abstract else Unsupported)(
            "with symmetry, `all`, `any` and `for` must not raise an error for an element after "
            "the one that ends them; guard their condition, or add --no-symmetry"
        )

    def _check_step(self, before: list[State], step: Transition) -> None:
        target = step.target
        self.system.is_within_constraints(target)
        broken = self.claims.check_state(target)
        if self.claims.of_steps:
            broken += self.claims.check_step(before[-1], target)
        self._search.record_violations(
            broken, lambda: path_through_states(self.system, before).extended_by(step)
        )

    def _path_through_states_and_step(self, before: Sequence[State], step: Transition) -> Path:
        """Return the path through these states, extended by one step."""
        return path_through_states(self.system, before).extended_by(step)

    def widen_for_last_states(self) -> None:
        """Widen the bounds for the successors of the last states, which show what is coming."""
        met: set[tuple[str, Any]] = set()
        try:
            if self.narrow_at is not None:
                for target in successor_states(self.system, self.narrow_at):
                    widen_for_state(self.system, self.source.bounds, target, met)
                bound_estimation.widen_bounds_by_sampling_near_state(
                    self.system, self.source.bounds, self.narrow_at
                )
            for shard in self.stored.shards:
                for number in range(
                    max(shard.first_full_key_number, shard.count - bound_estimation.SAMPLE),
                    shard.count,
                ):
                    for target in successor_states(self.system, self.stored.state(shard, number)):
                        widen_for_state(self.system, self.source.bounds, target, met)
        except SpecError:
            pass  # the search itself will report the error
        self.source.bounds.equalise_related_int_bounds()
