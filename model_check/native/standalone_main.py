"""The ``main`` of the file that ``ballotproof show --native`` prints.

That file needs nothing but Python, so it cannot use :mod:`.search`. It has no level loop of its own
either: the kernel's ``run`` moves from level to level by itself (``start_thin_level``), and this
module only provides memory and prints the result. The imports serve the type checkers.
"""

from __future__ import annotations

from array import array
from typing import TYPE_CHECKING

__all__ = ["main"]

if TYPE_CHECKING:
    from .kernels.expansion import run
    from .kernels.generated import (
        ACTIONS,
        BATCH_STEPS,
        BEGUN,
        BOUNDS,
        BOX,
        BUCKET,
        BUDGET,
        CHECKS_DEADLOCK,
        CODE,
        COUNT,
        DEADLOCK,
        DEEPER,
        END,
        FRESH,
        INITIAL,
        INSIDE,
        IS_BROKEN,
        IS_BROKEN_STEP,
        IS_EDGE,
        IS_FAILED,
        IS_GROW,
        IS_STUCK,
        LIMIT,
        NA,
        NEVER,
        ONWARD,
        PENDING,
        PENDING_NAMES,
        ROOM,
        SCRATCH,
        SETTLED,
        SHARDS,
        SIZE,
        SOURCE,
        STRIDE,
        TARGET,
        TRAIL,
        R,
        W,
        apply_action,
        canonical,
        fetch_key,
        key_equals,
        pack,
        put_key,
        unpack,
        within_constraint,
    )
    from .kernels.hash_table import rehash

OUTSIDE = 1 << 31  # subtracted from the parent of a state outside the constraint


def allocate_zeroed_words(number: int) -> array[int]:
    return array("q", bytes(8 * number))


class SearchMemory:
    """The memories that ``run`` works on, which grow on demand."""

    def __init__(self) -> None:
        self.keys, self.parents, self.actions = (
            allocate_zeroed_words(2),
            array("i"),
            allocate_zeroed_words(0),
        )
        self.counts, self.tmp = allocate_zeroed_words(5 * NA), allocate_zeroed_words(SCRATCH)
        self.meta = meta = allocate_zeroed_words(TRAIL + 3)
        meta[SHARDS] = meta[DEEPER] = 1
        meta[BOX] = BATCH_STEPS
        meta[BUDGET] = meta[LIMIT] = meta[SETTLED] = meta[ONWARD] = NEVER
        meta[DEADLOCK] = CHECKS_DEADLOCK
        meta[PENDING] = (1 << len(PENDING_NAMES)) - 1
        self.add_state_capacity(len(INITIAL))
        self.store_initial_states()
        self.grow_and_rehash()

    def add_state_capacity(self, states: int) -> None:
        """Make room for this many more states, and for as many more levels."""
        self.keys += allocate_zeroed_words(states * STRIDE // 8 + 1)
        self.parents.frombytes(bytes(4 * states))
        self.actions += allocate_zeroed_words(states // 8 + 1)
        self.meta += allocate_zeroed_words(2 * states)
        self.meta[ROOM] += states

    def grow_and_rehash(self) -> None:
        """At least double the room, and rebuild the hash table."""
        meta = self.meta
        self.add_state_capacity(meta[ROOM] + 2 * BATCH_STEPS + BUCKET)
        meta[SIZE] = 2 * meta[ROOM] // BUCKET
        self.table = allocate_zeroed_words(8 * meta[SIZE])
        rehash(self.keys, self.table, 0, meta[COUNT], 0, meta[SIZE], self.tmp)

    def store_initial_states(self) -> None:
        """Store the distinct initial states as the first level."""
        meta, key, seen = self.meta, allocate_zeroed_words(R), set[bytes]()
        for words in INITIAL:
            state = array("q", words)
            inside = within_constraint(state, 0, self.tmp)
            canonical(state, 0, self.tmp)
            if state.tobytes() not in seen:
                seen.add(state.tobytes())
                pack(state, 0, key, 0)
                put_key(key, 0, self.keys, meta[COUNT] * STRIDE)
                self.parents[meta[COUNT]] = 0 if inside else -OUTSIDE
                meta[COUNT] += 1
                meta[INSIDE] += inside
        self.initial_count = meta[END] = meta[FRESH] = meta[COUNT]
        meta[TRAIL] = meta[INSIDE]

    def run_search_kernel(self) -> int:
        """Search until the end, an error, or memory runs out; return the status."""
        return run(
            self.keys, self.parents, self.keys, self.parents, self.actions, self.table, self.meta,
            self.counts, allocate_zeroed_words(1), allocate_zeroed_words(1),
            allocate_zeroed_words(2), self.tmp,
        )  # fmt: skip

    def actions_leading_to_stop(self) -> list[str]:
        """Return the actions that lead to the state at which the search stopped."""
        meta = self.meta
        starts = [0, self.initial_count, *meta[TRAIL + 1 :: 2]][: meta[BEGUN] + 1]
        target, path = starts.pop() + meta[SOURCE], list[str]()
        while starts:
            source = starts.pop() + self.parents[target] % OUTSIDE
            path.append(self.action_between(source, target))
            target = source
        return path[::-1]

    def action_between(self, source: int, target: int) -> str:
        """Return the first action that leads from one stored state to the other."""
        key, state, successors = (
            allocate_zeroed_words(R),
            allocate_zeroed_words(W),
            allocate_zeroed_words(BATCH_STEPS * W),
        )
        fetch_key(self.keys, source * STRIDE, key, 0)
        unpack(key, 0, state, 0)
        for action, name in enumerate(ACTIONS):
            for at in range(0, apply_action(action, state, 0, successors, 0, self.tmp), W):
                canonical(successors, at, self.tmp)
                pack(successors, at, key, 0)
                if key_equals(self.keys, target * STRIDE, key, 0):
                    return name
        raise AssertionError("a stored state is not a successor of its parent")


def describe_status(status: int, code: int) -> str:
    if status == IS_FAILED and code <= -2:
        which, place = BOUNDS[-2 - code]
        return f"{place} exceeds its bound ({which}); the native engine would widen it and continue"
    return {
        IS_BROKEN: "the last state violates an invariant",
        IS_BROKEN_STEP: "a step violates a step invariant or a refinement",
        IS_STUCK: "deadlock",
        IS_FAILED: "the specification raises an error",
    }.get(status, f"status {status}")


def main() -> None:
    memory = SearchMemory()
    while (status := memory.run_search_kernel()) == IS_GROW:
        memory.grow_and_rehash()
    meta, steps = memory.meta, sum(memory.counts[:NA])
    print(f"{meta[INSIDE]:,} states, depth {meta[BEGUN] + 1}, {steps:,} steps")
    for i, name in enumerate(PENDING_NAMES):
        if meta[PENDING] >> i & 1:
            print(f"never true: {name}, or its premise")
    if status != IS_EDGE:
        path = memory.actions_leading_to_stop()
        reason = describe_status(status, meta[CODE])
        print(f"{reason}, at or after {len(path)} steps: {', '.join(path)}")
        if meta[TARGET]:
            print("and one step more")


if __name__ == "__main__":
    main()
