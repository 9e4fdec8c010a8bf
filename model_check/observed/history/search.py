"""Search for a linearization of a history by just-in-time linearization.

**Method** (Lowe 2017, section 5) The events are processed in order. An operation takes effect at
its response, or earlier if another operation needs it. A *configuration* consists of the next
event, the object's state, and the set of open operations that have taken effect. No configuration
is tried twice, so a step costs the same in the middle of a long history as at its start.

These rules prune the search:

- A read-only operation takes effect as soon as the state matches, because any order that works
  without it also works with it there.
- A configuration is skipped if an earlier one differs only in having used fewer pending operations,
  which can still take effect later, or never.
- An appending operation is not tried if the next reader cannot have seen the resulting state.
- Of identical open operations, the one with the earliest response goes first; in any other order
  they can be swapped.
- Of several writes, the one whose value is read last goes last. This is a heuristic, and only
  decides what is tried first.

**Source** G. Lowe, "Testing for Linearizability" (CCPE 29(4), 2017); J. Wing and C. Gong, "Testing
and Verifying Concurrent Objects" (JPDC 17, 1993). The last two rules are ours.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from .objects import SharedObject
from .operation import APPENDING, RETURN_NOTHING, Operation
from .values import equality_key

__all__ = ["LinearizationSearch"]

IMPOSSIBLE = -1
"""In place of a state: the operation cannot have had this response."""

FOR_EVER = sys.maxsize
"""The position of a response that never came."""


@dataclass(slots=True)
class _BacktrackPoint:
    """A configuration with its untried options, the best one last."""

    event: int
    state: int
    taken: int
    order: int  # the number of operations that have taken effect
    left: list[int]


class LinearizationSearch:
    """A resumable search for a linearization of one object's operations. Each call of :meth:`run`
    continues where the previous one stopped."""

    def __init__(self, ops: Sequence[Operation], shared: SharedObject) -> None:
        if shared.specialise is not None and (found := shared.specialise(ops, shared.initial)):
            ops, shared = found[0], replace(shared, initial=found[1], step=found[2])
        self.ops = [op for op in ops if op.returned is not None or not shared.is_pending_read(op)]
        self.shared = shared.for_operations(ops)
        self.order: list[int] = []
        self.tried = 0
        self.furthest = 0
        self.states: list[Any] = []
        self.numbers: dict[Hashable, int] = {}
        self.state = self._intern_state(shared.initial)
        self._group_identical_operations()
        self.ends = [FOR_EVER if op.returned is None else op.returned for op in self.ops]
        self.events = self._encode_events()
        self.endless = sum(
            bit for bit, end in zip(self.bits, self.ends, strict=True) if end == FOR_EVER
        )
        guess = shared.guess
        self.rank = guess(self.ops, self.events) if guess else [-1] * len(self.ops)
        self.ahead = self._find_next_read_per_event()
        self.event = 0
        self.taken = 0
        self.open: dict[int, None] = {}
        self.looking: dict[int, None] = {}
        self.choices: list[_BacktrackPoint] = []
        self.seen: dict[tuple[int, int, int], list[int]] = {}

    @property
    def first_unexplained_response(self) -> int:
        """The position of the first response that no configuration has explained."""
        return self.ends[~self.events[self.furthest]]

    # ----------------------------------------------------------------- operations as numbers
    def _intern_state(self, state: Any) -> int:
        known = equality_key(state)
        number = self.numbers.get(known)
        if number is None:
            number = self.numbers[known] = len(self.states)
            self.states.append(state)
        return number

    def _group_identical_operations(self) -> None:
        """Give identical operations one class, so that they share a cache of state transitions."""
        passive, built_in = self.shared.passive, self.shared.is_built_in
        classes: dict[Hashable, int] = {}
        self.of: list[int] = []
        self.looks: list[bool] = []
        self.steps: list[dict[int, int]] = []
        for op in self.ops:
            pending = op.returned is None
            unknown = pending and not (built_in and op.name in RETURN_NOTHING)
            key = None if built_in else equality_key(op.key)
            same = (op.name, key, equality_key(op.argument), unknown, equality_key(op.result))
            number = classes.get(same)
            if number is None:
                number = classes[same] = len(self.steps)
                self.steps.append({})
            self.of.append(number)
            self.looks.append(not pending and passive(op))

    def _encode_events(self) -> list[int]:
        """Return the events in order: an operation's index for its call, and the complement for its
        response.

        Also assign ``bits``, one per operation. Completed operations that do not overlap share a
        bit.
        """
        placed = [(op.called, i) for i, op in enumerate(self.ops)]
        placed += [(op.returned, ~i) for i, op in enumerate(self.ops) if op.returned is not None]
        placed.sort()
        events = [event for _, event in placed]
        free: list[int] = []
        self.bits = [0] * len(self.ops)
        bits = 0
        for event in events:
            if event < 0:
                free.append(self.bits[~event])
            elif free and self.ends[event] < FOR_EVER:
                self.bits[event] = free.pop()
            else:
                self.bits[event] = 1 << bits
                bits += 1
        return events

    def _find_next_read_per_event(self) -> list[int]:
        """Find, for each event, a later read-only operation that must see an extension of the
        current state, because only appending operations are called before its response."""
        if self.shared.outgrown is None or all(op.name not in APPENDING for op in self.ops):
            return []
        ahead = [IMPOSSIBLE] * len(self.events)
        reader, change = IMPOSSIBLE, FOR_EVER
        for place in range(len(self.events) - 1, -1, -1):
            op = self.events[place]
            if op >= 0 and self.looks[op]:
                if reader == IMPOSSIBLE or self.ends[op] < self.ends[reader]:
                    reader = op
            elif op >= 0 and self.ops[op].name not in APPENDING:
                change = self.ops[op].called
            if reader != IMPOSSIBLE and self.ends[reader] < change:
                ahead[place] = reader
        return ahead

    # ------------------------------------------------------------------------------ the search
    def run(self, most: int, spend: Callable[[], None]) -> bool | None:
        """Return whether a linearization exists; None if ``most`` more steps do not decide it."""
        events, bits, looks = self.events, self.bits, self.looks
        opened, looking = self.open, self.looking
        until = self.tried + most
        while self.event < len(events):
            op = events[self.event]
            if op >= 0:
                (looking if looks[op] else opened)[op] = None
                self.event += 1
                continue
            op = ~op
            bit = bits[op]
            if self.taken & bit:
                self.taken ^= bit
            elif looks[op] and self._state_after_operation(op, self.state) != IMPOSSIBLE:
                self.order.append(op)
            else:
                if self.tried >= until:
                    return None
                if not self._linearize_one_or_backtrack(op):
                    return False
                self.tried += 1
                spend()
                continue
            del (looking if looks[op] else opened)[op]
            self.event += 1
        return True

    def _state_after_operation(self, op: int, state: int) -> int:
        """Return the state after an operation, or ``IMPOSSIBLE``."""
        steps = self.steps[self.of[op]]
        after = steps.get(state)
        if after is None:
            found = self.shared.step(self.states[state], self.ops[op])
            after = steps[state] = IMPOSSIBLE if found is None else self._intern_state(found)
        return after

    def _linearize_one_or_backtrack(self, op: int) -> bool:
        """Let one operation take effect so that ``op`` can respond, backtracking if none can."""
        for look in self.looking:
            if (
                not self.taken & self.bits[look]
                and self._state_after_operation(look, self.state) != IMPOSSIBLE
            ):
                self.taken |= self.bits[look]
                self.order.append(look)
        left = self._enabled_operations(op) if self._record_configuration_if_new() else []
        if not left:
            self.furthest = max(self.furthest, self.event)
            if not self.choices:
                return False
            choice = self.choices.pop()
            self._backtrack_to(choice)
            left = choice.left
        now = left.pop()
        if left:
            self.choices.append(
                _BacktrackPoint(self.event, self.state, self.taken, len(self.order), left)
            )
        self.state = self._state_after_operation(now, self.state)
        self.taken |= self.bits[now]
        self.order.append(now)
        return True

    def _record_configuration_if_new(self) -> bool:
        """Record the current configuration, and return whether no earlier one subsumes it.

        A configuration subsumes this one if it is the same except for using a subset of the pending
        operations; the unused ones can take effect later, or never.
        """
        used = self.taken & self.endless
        known = self.seen.setdefault((self.event, self.state, self.taken ^ used), [])
        if any(x & used == x for x in known):
            return False
        known.append(used)
        return True

    def _backtrack_to(self, choice: _BacktrackPoint) -> None:
        for event in reversed(self.events[choice.event : self.event]):
            op = event if event >= 0 else ~event
            among = self.looking if self.looks[op] else self.open
            if event >= 0:
                del among[op]
            else:
                among[op] = None
        self.event, self.state, self.taken = choice.event, choice.state, choice.taken
        del self.order[choice.order :]

    def _enabled_operations(self, op: int) -> list[int]:
        """Return the open operations that can take effect now, the best one last."""
        rank, ends = self.rank, self.ends
        first: dict[int, int] = {}
        grows = bool(self.ahead)
        for one in self.open:
            if not self.taken & self.bits[one]:
                grows = grows and (one == op or self.ops[one].name in APPENDING)
                kind = self.of[one]
                if kind not in first or (ends[one], one) < (ends[first[kind]], first[kind]):
                    first[kind] = one
        found = {
            x: after
            for x in first.values()
            if (after := self._state_after_operation(x, self.state)) != IMPOSSIBLE
        }
        if grows and (op not in found or self.ops[op].name in APPENDING):
            reader = op if op not in found else self.ahead[self.event]
            outgrown = self.shared.outgrown
            if reader != IMPOSSIBLE and outgrown is not None:
                states, seen = self.states, self.ops[reader]
                found = {
                    x: after for x, after in found.items() if not outgrown(states[after], seen)
                }
        if len(found) < 2:
            return [*found]
        if op in found:
            lead = {op}
        else:
            lead = {
                x
                for x, after in found.items()
                if self._state_after_operation(op, after) != IMPOSSIBLE
            }
        before = min((rank[x] for x in lead), default=-1)

        def priority(x: int) -> tuple[int, int, int]:
            soon = rank[x] < before and (ends[x] < FOR_EVER or rank[x] >= 0)
            return (0 if soon else 1 if x in lead else 2), rank[x], ends[x]

        return sorted(found, key=priority, reverse=True)
