"""Random simulation in native code, with the semantics of :mod:`...explore.random_walk`.

Each step out of a state is equally likely. A state outside the constraint is checked, and another
step is taken instead. Counts are of distinct states. The random numbers and the order of steps
differ from the interpreter's, so a seed gives other walks than there, but the same ones on every
machine. The interpreter replays every finding.
"""

from __future__ import annotations

import hashlib
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ....spec.lang.errors import InternalError, SpecError
from ...backends.interpret import Interpreter
from ...explore.property_checks import PropertyChecker, PropertyKind
from ...explore.search import (
    NO_LIMITS,
    Exploration,
    Finding,
    LimitReached,
    Limits,
    Path,
    Search,
    SearchContext,
    StopReason,
)
from ...explore.system import State, Transition
from ...support.interruption import deferred_interrupts
from ...support.time_limit import polling
from ...validation.iteration_orders import raise_set_order_errors_in_states
from ..lower.adaptive_bounds import INTERNED, Bounds, OutOfBounds, widen_bounds_to_fit
from ..lower.int_flow import find_int_flow_groups
from ..lower.interned.suitability import suits_interning
from ..machine.bounds_violation import BoundsViolation
from ..machine.interface import BUCKET, NEVER, WALKS_EXPORTED, Meta, Status, Walk
from ..machine.runtime import Code, CompiledProgram
from ..program.program_cache import build_program, selected_property_names
from ..program.source import Source
from . import pacing
from .bound_estimation import BoundExceeded, as_cell_tuple, estimate_bounds
from .validation_probes import WalkValidationProbe

__all__ = ["SinglePathSearch", "WalkPlan", "run_native_walks"]

MOST_KEPT = 1 << 22
"""The most states that are stored. Further ones are checked but not counted."""

FIRST_KEPT = 1 << 14
STEPS = 1 << 17
"""The number of steps between two checks of the clock."""

Factory = Callable[[str], Code]


class WalkPlan:
    """Which walks to take: numbers ``first`` to ``first + walks`` of a seed."""

    def __init__(self, *, seed: int, walks: int, steps: int, first: int = 0) -> None:
        self.seed, self.walks, self.steps, self.first = seed, walks, steps, first


def compile_walks(
    source: str,
    *,
    checked: bool = False,
    cache: bool = True,
    parameters: Mapping[str, int] | None = None,
) -> Code:
    """Compile a program for walks to native code."""
    return CompiledProgram(
        source, checked=checked, cache=cache, exported=WALKS_EXPORTED, parameters=parameters
    )


def run_native_walks(
    system: Interpreter,
    claims: PropertyChecker,
    plan: WalkPlan,
    context: SearchContext | Limits = NO_LIMITS,
    *,
    code: Factory = compile_walks,
    checked: bool = False,
    most_kept: int = MOST_KEPT,
) -> Exploration:
    """Take the walks of a plan, and check each state.

    With ``keep_going``, they are taken again without the violated properties.

    **Errors** RuntimeErrorFound for a run-time error of the specification; Unsupported for what
    this engine cannot do.
    """
    context = SearchContext.of(context)
    bounds = Bounds(find_int_flow_groups(system.inlined_spec))
    if suits_interning(system.spec):
        bounds.capacity(INTERNED)
    else:
        with suppress(TimeoutError), polling(context.deadline):  # the loop below then ends
            estimate_bounds(system, bounds)
    bounds.equalise_related_int_bounds()
    result = Exploration(unreached=claims.unsatisfied_reachability_properties)
    found: list[Finding] = []
    again = True
    start_s = time.monotonic()
    while True:
        try:
            with polling(context.deadline):
                search = NativeWalks(
                    system, claims, plan, context, code, bounds, checked=checked, most=most_kept
                )
        except TimeoutError:
            seconds = time.monotonic() - start_s
            result = replace(result, halted=False, findings=found, seconds=seconds)
            return replace(result, stopped=StopReason.TIME)
        try:
            result = search.run()
        except BoundsViolation as error:
            raise error.with_span(search.source.span_of_line(error.line)) from None
        except BoundExceeded as narrow:
            bounds.widen(narrow.number)
            # The walks themselves will report an error.
            with suppress(SpecError, TimeoutError), polling(context.deadline):
                search.widen_for_last_states()
            claims, again = claims.fresh_copy(), False
            continue
        found += result.findings
        result.again = again
        result.seconds = time.monotonic() - start_s
        if not context.keep_going or not result.halted:
            result.findings = found
            return result
        broken = {f.name for f in found if f.kind is not PropertyKind.DEADLOCK}
        left = [name for name in selected_property_names(claims) if name not in broken]
        deadlock = claims.deadlock and not any(f.kind is PropertyKind.DEADLOCK for f in found)
        claims = PropertyChecker(system, left, deadlock=deadlock)


class SinglePathSearch(Search):
    """A native search that follows one path at a time. The interpreter confirms its findings.

    The path is in ``trail``: the words of each state, followed by the action that leaves it.
    """

    system: Interpreter
    trail: Any
    can_keep_going = False

    def __init__(
        self,
        system: Interpreter,
        claims: PropertyChecker,
        context: SearchContext,
        source: Source,
        code: Code,
    ) -> None:
        super().__init__(system, claims, context)
        self.source, self.code = source, code
        self._path: Path | None = None
        self._interrupted = False
        self.meta = code.allocate(Meta.WITNESS + 64)
        self.walk = code.allocate(len(Walk))
        self.out = code.allocate(source.max_successors * source.words)
        self.scratch = code.allocate(source.scratch_words)

    def _load_initial_states_into_memory(self) -> Sequence[State]:
        """Return the initial states, after writing their words to native memory."""
        initial = self.system.initial()
        words = self.source.words
        self.start = self.code.allocate(max(1, len(initial) * words))
        for i, state in enumerate(initial):
            whole = self.system.cells.cells_to_fields(as_cell_tuple(state))
            try:
                packed = self.source.layout.state_to_words(whole)
            except OutOfBounds as error:
                raise BoundExceeded(
                    self.source.bounds.id_of_bound(error.which, error.place)
                ) from None
            number = self.source.packing.violated_bound_id(packed)
            if number is not None:
                raise BoundExceeded(number)
            for k, word in enumerate(packed):
                self.start[i * words + k] = word
        return initial

    def _set_interrupt_flag(self) -> None:
        self._interrupted = True

    def report_progress(self) -> None:
        if self._interrupted:
            raise KeyboardInterrupt
        super().report_progress()

    # -------------------------------------------------------------------------- findings
    def _decode_state_at(self, at: int) -> State:
        """Decode the state after ``at`` steps of the current walk."""
        words = self.source.words
        first = at * (words + 1)
        given = [self.trail[first + i] for i in range(words)]
        return self.system.cells.fields_to_cells(self.source.layout.words_to_state(given))

    def _reconstruct_transition_at(self, source: State, at: int) -> Transition:
        """Return step number ``at`` of the current walk, which leaves ``source``."""
        words = self.source.words
        action = self.system.actions[self.trail[at * (words + 1) + words]]
        target = self._decode_state_at(at + 1)
        for step in self.system.successors(source):
            if step.action == action and step.target == target:
                return step
        raise InternalError(
            f"engines disagree: the interpreter has no step {action} where the native engine has "
            f"taken one, after {at} steps"
        )

    def _reconstruct_path_from_trail(self) -> Path:
        """Return the current walk as a path."""
        path = Path(self._decode_state_at(0))
        for at in range(self.walk[Walk.AT]):
            self._path = path  # an action that the walk did not try may raise an error here
            path = path.extended_by(self._reconstruct_transition_at(path.last, at))
        return path

    def _replay_and_report_failure(self, status: Status) -> None:
        """Confirm why native code stopped. **Errors** LimitReached, BoundExceeded, SpecError."""
        code = int(self.meta[Meta.CODE])
        path = self._path = self._reconstruct_path_from_trail()
        if status is Status.FAILED and code <= -2:
            raise BoundExceeded(-2 - code)
        steps = self.system.successors(path.last)
        self.record_violations(self.claims.check_deadlock(path.last, len(steps)), lambda: path)
        if self.meta[Meta.TARGET]:
            step = self._reconstruct_transition_at(path.last, len(path.steps))
            further = self._path = path.extended_by(step)
            broken = self.claims.check_step(path.last, step.target) if self.claims.of_steps else []
            self.record_violations(broken, lambda: further)
            self.system.is_within_constraints(step.target)
            self.record_violations(self.claims.check_state(step.target), lambda: further)
        raise_set_order_errors_in_states(self.system, self.claims, [path.last])
        raise InternalError(
            f"engines disagree: the native engine has stopped ({status.name.lower()}, {code}) "
            f"after {len(path.steps)} steps of a walk, and the interpreter finds no fault"
        )

    def current_path(self) -> Path | None:
        return self._path


class NativeWalks(SinglePathSearch):
    """Random walks with fixed bounds. They raise BoundExceeded if those are too narrow."""

    def __init__(
        self,
        system: Interpreter,
        claims: PropertyChecker,
        plan: WalkPlan,
        context: SearchContext,
        code: Factory,
        bounds: Bounds,
        *,
        checked: bool,
        most: int,
    ) -> None:
        source = build_program(system, claims, bounds, None, checked=checked, walks=True)
        super().__init__(system, claims, context, source, source.compile(code))
        self.plan = plan
        self.most = most
        self._reach = self.source.states_per_batch * self.source.max_successors
        self._room = max(FIRST_KEPT, 2 * self._reach)
        memory = self.code.allocate
        self.keys = memory(self._key_buffer_word_count())
        self.flags = memory(self._room, half=True)
        self.counts = memory(5 * source.action_count)
        self.tags = memory(source.max_successors, half=True)
        self.record = memory(source.record_words)
        self.trail = memory((plan.steps + 2) * (source.words + 1))
        self._walks = self.code.function("run_walks")
        self._rehash = self.code.function("rehash")

    # ---------------------------------------------------------------------------- memory
    def _key_buffer_word_count(self) -> int:
        return self._room * self.source.packing.size // 8 + 2

    def _rebuild_hash_table(self) -> None:
        buckets = 2 * self._room // BUCKET + 1
        meta = self.meta
        self.table = self.code.allocate(8 * buckets)
        self._rehash(self.keys, self.table, 0, int(meta[Meta.COUNT]), 0, buckets, self.scratch)
        meta[Meta.SIZE], meta[Meta.ROOM] = buckets, self._room

    def _grow_state_store(self) -> None:
        if self._room >= self.most:
            self.walk[Walk.FULL] = 1
            return
        self._room = min(4 * self._room, max(self.most, 2 * self._reach))
        self.keys = self.code.grow(self.keys, self._key_buffer_word_count())
        self.flags = self.code.grow(self.flags, self._room, half=True)
        self._rebuild_hash_table()

    # ------------------------------------------------------------------------- the walks
    def explore(self) -> None:
        initial = self._load_initial_states_into_memory()
        self.result.initial = len(initial)
        if not initial:
            raise LimitReached(StopReason.SAMPLED)
        self._configure_walks(len(initial))
        meta, walk, paced = self.meta, self.walk, pacing.FEWEST
        with deferred_interrupts(self._set_interrupt_flag):
            while walk[Walk.WALK] < walk[Walk.LAST]:
                self._update_statistics()
                self.report_progress()
                steps = walk[Walk.STEPS] = min(paced, max(1, STEPS // self.source.slowdown))
                start_s = time.monotonic()
                status = Status(
                    self._walks(
                        self.keys, self.flags, self.table, meta, walk, self.counts, self.out,
                        self.tags, self.record, self.start, self.trail, self.scratch,
                    )
                )  # fmt: skip
                if status is Status.EDGE:
                    paced = pacing.pace(paced, steps, time.monotonic() - start_s)
                self._update_statistics()
                self._confirm_witnesses()
                match status:
                    case Status.EDGE:
                        pass
                    case Status.GROW:
                        self._grow_state_store()
                    case Status.ENTER:
                        self._check_initial_state(initial[walk[Walk.CHOSEN]])
                    case Status.STATES:
                        raise LimitReached(StopReason.STATES)
                    case _:
                        self._replay_and_report_failure(status)
        raise LimitReached(StopReason.SAMPLED)

    def _configure_walks(self, initial: int) -> None:
        plan, walk, meta = self.plan, self.walk, self.meta
        seed = hashlib.sha256(str(plan.seed).encode()).digest()[:8]
        walk[Walk.SEED] = int.from_bytes(seed, "little", signed=True)
        walk[Walk.WALK], walk[Walk.LAST] = plan.first, plan.first + plan.walks
        walk[Walk.LENGTH], walk[Walk.AT] = plan.steps, -1
        walk[Walk.INITIALS] = initial
        states = self.limits.states
        meta[Meta.LIMIT] = NEVER if states is None else states
        meta[Meta.DEADLOCK] = int(self.claims.deadlock)
        self._set_missing_witness_mask()
        self._rebuild_hash_table()

    def _set_missing_witness_mask(self) -> None:
        waiting = {
            *self.claims.unsatisfied_reachability_properties,
            *self.claims.invariants_with_unmet_premise,
        }
        names = self.source.pending
        self.meta[Meta.PENDING] = sum(1 << i for i, x in enumerate(names) if x in waiting)

    def _check_initial_state(self, state: State) -> None:
        """Check a chosen initial state with the interpreter."""
        self._path = Path(state)
        if self.walk[Walk.NOW] < 0:  # it is not counted yet
            if self.system.is_within_constraints(state):
                self.result.states += 1
            else:
                self.result.outside += 1
        self.record_violations(self.claims.check_initial_state(state), lambda: Path(state))
        self._set_missing_witness_mask()
        self.walk[Walk.STATE_CHECKED] = 1

    def _confirm_witnesses(self) -> None:
        """Check with the interpreter the witnesses that native code has found."""
        meta = self.meta
        for i in range(meta[Meta.SEEN]):
            self.claims.check_state(self._decode_state_at(meta[Meta.WITNESS + i]))
        meta[Meta.SEEN] = 0

    def _update_statistics(self) -> None:
        result, meta, counts, number = self.result, self.meta, self.counts, self.source.action_count
        result.states = int(meta[Meta.INSIDE])
        result.outside = int(meta[Meta.COUNT] - meta[Meta.INSIDE])
        result.walks = int(self.walk[Walk.WALK]) - self.plan.first
        result.at_least = bool(self.walk[Walk.FULL])
        result.transitions = 0
        for i, name in enumerate(self.system.actions):
            action = result.actions[name]
            action.enabled_in = counts[2 * number + i]
            action.transitions = counts[3 * number + i]
            action.discovered = counts[4 * number + i]
            result.transitions += action.transitions

    def widen_for_last_states(self) -> None:
        """Widen the bounds for the successors of the walk's last state."""
        if self._path is not None:
            for step in self.system.successors(self._path.last):
                whole = self.system.cells.cells_to_fields(as_cell_tuple(step.target))
                for f, value in zip(self.system.spec.fields, whole, strict=True):
                    widen_bounds_to_fit(
                        f.sort, value, f.name, self.source.bounds, self.system.codec
                    )
        self.source.bounds.equalise_related_int_bounds()

    def finish(self) -> None:
        size, layout = self.source.packing.size, self.source.layout
        count = int(self.meta[Meta.COUNT])
        chosen = range(0, count, max(1, count // MOST_SHOWN))
        made = []
        for number in chosen:
            if self.flags[number] & 2:
                with self.code.view(self.keys, number * size, size) as view:
                    words = self.source.packing.unpack(bytes(view))
                made.append(self.system.cells.fields_to_cells(layout.words_to_state(words)))
        self.result.expanded = made
        self.result.samples.probe = WalkValidationProbe(self.system, self.source, self.code)
        if made and self.result.stopped in (StopReason.SAMPLED, StopReason.TIME):
            self.result.samples.deepest = self._deepest_expanded_state()

    def _deepest_expanded_state(self) -> list[State]:
        """Return the deepest state that a walk has expanded.

        Walks overwrite the trail from its start, and an entry that was never written is still zero.
        """
        size = self.source.words + 1
        for at in range(self.plan.steps - 1, 0, -1):
            if any(self.trail[(at + 1) * size + i] for i in range(size - 1)):
                state = self._decode_state_at(at)
                with suppress(SpecError):
                    return [state] if self.system.is_within_constraints(state) else []
        return []


MOST_SHOWN = 1000
"""The size of the sample that explains why an action was never enabled."""
