"""Which bits of a key decide the shard that a state belongs to: some that few steps change.

If all bits decide, neighbours are torn apart anew on each level, and a processor no longer finds in
its caches what it has just used. With these, most successors stay where their parents are. Any bits
are correct; they are chosen from a sample of steps, each a pair of keys.
"""

from __future__ import annotations

import random
from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Sequence

from .states import States
from .store import Shard

__all__ = ["home_bits", "deciding"]

SAMPLE = 1_000
UNEVEN = 0.001
"""How likely two states of a level may be to agree in these bits, times the number of other
shards: about the square of the share by which a shard differs from the mean."""
FEW_MOVED = 0.05
"""Bits that only so many steps change decide in any case: later levels may need them to be even."""
MOST_MOVED = 0.75
"""If more steps change the bits, all might as well decide."""

Steps = Sequence[tuple[int, int]]


def home_bits(
    states: States, shards: int, key: Callable[[Shard, int], bytes] = Shard.key, level: int = -1
) -> int:
    """By the steps that lead to a level, counted from the end; 0 for all bits."""
    if len(states.starts) <= -level:
        return 0
    chance, steps = random.Random(0), []
    *_, before, starts, ends = [*states.starts, [s.count for s in states.shards]][
        : level + 1 or None
    ]
    for shard, start, end in zip(states.shards, starts, ends, strict=True):
        for number in chance.sample(range(start, end), min(end - start, SAMPLE // len(starts))):
            position, at = divmod(shard.parent(number), len(starts))
            source, target = key(states.shards[at], before[at] + position), key(shard, number)
            steps.append((int.from_bytes(source, "little"), int.from_bytes(target, "little")))
    return deciding(steps, shards)


def deciding(steps: Steps, shards: int) -> int:
    """The slowest bits, enough to deal the sample evenly; 0 for all bits.

    >>> bin(deciding([(i << 1, i << 1 | 1) for i in range(8)], 2))
    '0b1110'
    """
    masks, moved = [0], 0
    slowest = _slowest(steps)
    for bit, changing in slowest:
        if (moved | changing).bit_count() <= FEW_MOVED * len(steps):
            masks[0], moved = masks[0] | bit, moved | changing
    for bit, changing in slowest:
        moved |= changing
        if moved.bit_count() > MOST_MOVED * len(steps):
            break
        masks.append(masks[-1] | bit)

    def even(mask: int) -> bool:
        alike = Counter(after & mask for _, after in steps).values()
        return sum(n * (n - 1) for n in alike) * (shards - 1) <= UNEVEN * len(steps) ** 2

    return [*masks, 0][bisect_left(masks, True, key=even)]


def _slowest(steps: Steps) -> list[tuple[int, int]]:
    """The bits that vary, each with the steps that change it, as a set of bits. First come those
    that change least often for how many states they tell apart."""
    width = max((max(step).bit_length() for step in steps), default=0)
    values = "".join(f"{after:0{width}b}" for _, after in steps)
    changes = "".join(f"{before ^ after:0{width}b}" for before, after in steps)
    found = []
    for i in range(width):
        ones, changing = values[i::width].count("1"), int(changes[i::width], 2)
        if apart := ones * (len(steps) - ones):
            found.append(((changing.bit_count() + 2) / apart, 1 << width - 1 - i, changing))
    return [(bit, changing) for _, bit, changing in sorted(found)]
