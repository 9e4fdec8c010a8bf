"""The compressed states of a shard (:mod:`..kernels.compression`), and the memory they free."""

from __future__ import annotations

import sys
from typing import Any

from ..machine.runtime import Code
from ..program.compression import BLOCK, FIRST_BLOCK, max_block_words

__all__ = ["CompressedStates"]

FROM_BYTES = 48 << 20 if sys.platform == "linux" else sys.maxsize
"""States are compressed once they take this much in all. Only Linux can free part of a mapping."""
IDLE_DIVISOR = 3
BESIDES = 12
"""The bytes of a state besides its key: its parent, and its share of the table."""
FROM_STATES = 1 << 18
"""A shard must also have at least this many states."""
AT_ONCE = 1 << 14


class CompressedStates:
    """The first ``count`` states in memory, compressed. Their keys have ``size`` bytes."""

    def __init__(self, code: Code, size: int) -> None:
        self._code, self._size = code, size
        self.memory: Any = code.allocate(2)
        self.count = 0
        self._thawed: tuple[Any, Any] | None = None

    def saved_bytes(self) -> int:
        """Return how much memory compression has saved."""
        return self.count * (self._size + 4) - 8 * (int(self.memory[1]) + self.count // BLOCK)

    def reserve_if_worth_it(self, end: int, shards: int, *, is_idle: bool = False) -> bool:
        """Return whether the states before ``end`` are worth compressing; if so, reserve the
        memory. If the store ``is_idle``, no lookup becomes slower, so it need not be as large."""
        least_bytes = FROM_BYTES // IDLE_DIVISOR if is_idle else FROM_BYTES
        if end < FROM_STATES or shards * end * (self._size + BESIDES) < least_bytes:
            return False
        if not self.count:
            self.memory[1] = FIRST_BLOCK
        needed = self.memory[1] + (end - self.count) // BLOCK * max_block_words(self._size) + 1
        if needed > len(self.memory):
            self.memory = self._code.grow(self.memory, needed + self.memory[1])
        return True

    def compress(self, keys: Any, parents: Any, end: int) -> None:
        """Compress the states before ``end``. Call :meth:`reserve_if_worth_it` first."""
        code, size = self._code, self._size
        end -= end % BLOCK
        while self.count < end:
            first, stop = self.count, min(end, self.count + AT_ONCE)
            code.function("compress_blocks")(keys, parents, self.memory, stop)
            self.count = stop
            code.release(keys, 0, first * size, stop * size)
            code.release(parents, 8 * (stop // BLOCK + 1), 4 * first, 4 * stop)

    def decompress(self, parents: Any, first: int, end: int) -> tuple[Any, Any, int]:
        """Return the keys, the parents and the number of some states from ``first`` on. The buffers
        are valid until the next call."""
        self._thawed = self._thawed or self.allocate_buffers()
        end = min(end, self.count, first + AT_ONCE)
        self._code.function("decompress_states")(parents, self.memory, first, end, *self._thawed)
        return *self._thawed, end - first

    def allocate_buffers(self, times: int = 1) -> tuple[Any, Any]:
        """Return memory for the keys and the parents of ``times`` calls of :meth:`decompress`."""
        memory, states = self._code.allocate, times * AT_ONCE
        return memory(states * self._size // 8 + 2), memory(states, half=True)

    def decompress_into_buffers(
        self, buffers: tuple[Any, Any], keys: Any, parents: Any, first: int, end: int
    ) -> int:
        """Fill such buffers with states from the compressed state ``first`` on, and return their
        number. The later ones need not be compressed."""
        code, end = self._code, min(end, first + len(buffers[1]))
        plain = min(end, self.count)
        code.function("decompress_states")(parents, self.memory, first, plain, *buffers)
        for source, target, size in zip((keys, parents), buffers, (self._size, 4), strict=True):
            with (
                code.view(source, size * plain, size * (end - plain)) as given,
                code.view(target, size * (plain - first), len(given)) as view,
            ):
                view[:] = given
        return end - first
