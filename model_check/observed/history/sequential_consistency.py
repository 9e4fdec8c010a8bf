"""Check sequential consistency: whether the clients' operations can be merged into one valid order.

**Method** Depth-first search, earliest response first. A read-only operation is taken as soon as it
matches the state. If there are only reads and writes, a value is not overwritten while a read still
needs it, and values that nobody will read are treated as equal. Each configuration is tried once,
identified by a 128-bit Zobrist hash.

**Cost** Exponential in the number of clients at worst. Keys cannot be checked separately.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable
from random import Random

from .objects import SharedObject, apply_register_operation
from .operation import History, Operation
from .values import equality_key

__all__ = ["InterleavingSearch"]

Move = tuple[Operation, Hashable, Hashable]
"""An operation, with the state of its key before and after it."""


class InterleavingSearch:
    """The search for a valid interleaving. After a failure, ``stuck`` has each client's next
    operation at the furthest point reached."""

    def __init__(self, history: History, shared: SharedObject) -> None:
        self.shared = shared.for_operations(history)
        ops = [op for op in history if not shared.is_pending_read(op)]
        self.left: dict[Hashable, list[Operation]] = defaultdict(list)
        for op in reversed(ops):
            self.left[op.client].append(op)
        self.open = sum(not op.pending for op in ops)
        self.plain = shared.step is apply_register_operation and all(
            op.name in ("read", "write") for op in ops
        )
        self.to_come = Counter(map(self._operation_equivalence_key, ops))
        self.state: dict[Hashable, Hashable] = defaultdict(lambda: shared.initial)
        random = Random(0)
        self.bits: dict[Hashable, int] = defaultdict(lambda: random.getrandbits(128))
        self.mark = 0
        self.stuck: list[Operation] = []

    def find_order(self, spend: Callable[[], None]) -> bool:
        """Return whether all completed operations can be put in a valid order."""
        tried: set[int] = set()
        taken: list[Move] = []
        choices = [self._candidate_next_operations()]
        fewest = self.open + 1
        while self.open:
            if choices[-1]:
                spend()
                taken.append(choices[-1].pop())
                self._apply_or_undo_operation(taken[-1], +1)
                choices.append([] if self.mark in tried else self._candidate_next_operations())
                tried.add(self.mark)
                continue
            if self.open < fewest:
                fewest, self.stuck = self.open, [ops[-1] for ops in self.left.values() if ops]
            if not taken:
                return False
            choices.pop()
            self._apply_or_undo_operation(taken.pop(), -1)
        return True

    def _object_key_of_operation(self, op: Operation) -> Hashable:
        return equality_key(op.key) if self.shared.by_key else None

    def _operation_equivalence_key(self, op: Operation) -> Hashable:
        return (
            op.name,
            self._object_key_of_operation(op),
            equality_key((op.result if op.name == "read" else op.argument,)),
        )

    def _is_value_read_later(self, key: Hashable, state: Hashable) -> bool:
        return not self.plain or self.to_come["read", key, equality_key(state)] > 0

    def _candidate_next_operations(self) -> list[Move]:
        """Return the moves to try next, the best one last."""
        moves = []
        for op in (ops[-1] for ops in self.left.values() if ops):
            key = self._object_key_of_operation(op)
            old = self.state[key]
            new = self.shared.step(old, op)
            if new is None:
                continue
            needed = self._is_value_read_later(key, old)
            looks = not op.pending and self.shared.passive(op)
            if looks or not (needed or self._is_value_read_later(key, new)):
                return [(op, old, new)]
            if not (self.plain and needed) or self.to_come["write", key, equality_key(old)]:
                moves.append((op, old, new))
        return sorted(moves, key=lambda m: (m[0].pending, m[0].returned or 0), reverse=True)

    def _apply_or_undo_operation(self, move: Move, direction: int) -> None:
        """Apply a move if ``direction`` is +1, or undo it if it is -1."""
        op, old, new = move
        key = self._object_key_of_operation(op)
        self.mark ^= self.bits[op.called] ^ self._hash_value_if_read_later(key)
        if direction > 0:
            self.left[op.client].pop()
        else:
            self.left[op.client].append(op)
        self.state[key] = new if direction > 0 else old
        self.to_come[self._operation_equivalence_key(op)] -= direction
        self.open -= direction * (not op.pending)
        self.mark ^= self._hash_value_if_read_later(key)

    def _hash_value_if_read_later(self, key: Hashable) -> int:
        state = self.state[key]
        return self.bits[key, equality_key(state)] if self._is_value_read_later(key, state) else 0
