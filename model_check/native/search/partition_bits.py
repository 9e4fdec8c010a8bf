"""Which bits of a key decide the shard that a state belongs to: some that few steps change.

If all bits decide, neighbours are torn apart anew on each level, and a processor no longer finds in
its caches what it has just used. With these, most successors stay where their parents are. Any bits
are correct; they are chosen from a sample of states and of their steps.

Between two shards the *parity* of some bits decides. That takes far fewer bits than a hash to come
out even, since the biases of independent bits multiply. Those by which claims are remembered
(:mod:`..program.property_memo`) are tried first: then the two never ask the same question.
Among more shards
a hash of some bits decides; several parities would save work, but deal it less evenly.

A *home* is both masks in one number, each as wide as the words of a key, that of the hash lower.
"""

from __future__ import annotations

import random
from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import NamedTuple

from ..machine.interface import NEVER, Meta
from .states import DecodedStates
from .store import Shard

__all__ = ["choose_masks", "choose_partition_mask", "sample_keys"]

SAMPLE = 1_000
UNEVEN = 0.001
"""How likely two states of a level may be to agree in the bits of the hash, times the number of
other shards: about the square of the share by which a shard differs from the mean."""
BIASED = 0.06
"""By how much a half may differ from the mean: twice what the sample does by chance."""
FEW_MOVED = 0.05
"""Bits that only so many steps change are hashed in any case: later levels may need them."""
MIXING = 0.12
"""For the same reason, so many steps have to change a parity; and at most so many:"""
MOST_MIXING = 0.4
MOST_MOVED = 0.75
"""If more steps change the bits of the hash, all might as well decide."""


class BitStatistics(NamedTuple):
    """Or the parity of several: the states that have it and the steps that change it, as sets."""

    mask: int
    states: int
    steps: int


def sample_keys(
    states: DecodedStates, key: Callable[[Shard, int], bytes] = Shard.key, level: int = -1
) -> list[bytes]:
    """Keys of states to be expanded, from a level that is counted from the end."""
    edges = [*states.starts, [s.count for s in states.shards]]
    chance, most = random.Random(0), SAMPLE // len(states.shards) + 1
    keys = [
        key(shard, number)
        for shard, start, end in zip(states.shards, edges[level - 1], edges[level], strict=True)
        for number in chance.sample(range(start, end), min(end - start, most))
        if not shard.is_outside(number)
    ]
    chance.shuffle(keys)
    return keys


def choose_partition_mask(states: DecodedStates, shards: int, keys: Sequence[bytes]) -> int:
    """For the program of these states, by a sample of keys; 0 if a hash of all bits decides."""
    numbers = [int.from_bytes(key, "little") for key in keys]
    changes = [numbers[source] ^ target for source, target in _sample_steps(states, keys)]
    masks = choose_masks(numbers, changes, shards, states.source.remembered)
    return sum(mask << 64 * states.source.packing.words * i for i, mask in enumerate(masks))


def _sample_steps(states: DecodedStates, keys: Sequence[bytes]) -> Iterator[tuple[int, int]]:
    """Steps from the first of these states, each with the number of its own. A shard takes them
    that is none of those there are, so that it keeps nothing and puts all into boxes."""
    code, source = states.code, states.source
    stranger = Shard(code, source, 2, 2, SAMPLE)
    stranger.make_room(len(keys))
    with code.view(stranger.keys, 0, len(keys) * source.stride) as view:
        view[:] = b"".join(keys)
    stranger.begin_level(0)
    stranger.meta[Meta.BUDGET], stranger.meta[Meta.ROOM] = SAMPLE // 4, NEVER
    stranger.expand()  # the search itself will meet whatever stops it
    size, sent = 8 * source.record, [stranger.sent[0], stranger.sent[1]]
    for box, records in enumerate(sent):
        with code.view(stranger.boxes, box * stranger.box * size, records * size) as view:
            data = bytes(view)
        for at in range(0, len(data), size * max(1, sum(sent) // SAMPLE)):
            place = int.from_bytes(data[at + size - 8 : at + size - 4], "little")
            yield place // 2 - 1, int.from_bytes(data[at : at + source.stride], "little")


def choose_masks(
    keys: Sequence[int], changes: Sequence[int], shards: int, first: int = 0
) -> list[int]:
    """The mask of the hash, 0 for all bits, and that of the parity, if any. ``changes`` has the
    bits that each step changes; those in ``first`` are preferred.

    >>> changes = [0b001] * 7 + [0b010] * 2 + [0b100]
    >>> [bin(mask) for mask in choose_masks(range(8), changes, 2)]
    ['0b0', '0b110']
    """
    bits = _rank_bits_by_stability(keys, changes)
    for some in ([b for b in bits if b.mask & first], bits) if shards == 2 else ():
        if mask := _choose_parity_mask(some, len(keys), len(changes)):
            return [0, mask]
    return [_choose_hash_mask(bits, keys, len(changes), shards)]


def _choose_parity_mask(bits: Iterable[BitStatistics], states: int, steps: int) -> int:
    """Of the first bits, enough for their parity to cut the sample in two; 0 if none do."""
    parity, before, basis = BitStatistics(0, 0, 0), 1.0, list[int]()
    for bit in bits:
        news = bit.states
        for known in basis:
            news = min(news, news ^ known)
        if not news or (parity.steps ^ bit.steps).bit_count() < parity.steps.bit_count():
            continue  # it would undo what others have told apart
        basis.append(news)
        parity = BitStatistics(*(x ^ y for x, y in zip(parity, bit, strict=True)))
        if parity.steps.bit_count() > MOST_MIXING * steps:
            break
        bias = abs(2 * parity.states.bit_count() / states - 1)
        # One that is even all of a sudden is so by chance, and not on other levels.
        if parity.steps.bit_count() >= MIXING * steps and max(bias, before / 2) < BIASED:
            return parity.mask
        before = bias
    return 0


def _choose_hash_mask(
    bits: Sequence[BitStatistics], keys: Sequence[int], steps: int, shards: int
) -> int:
    """The first bits, enough for their hash to deal the sample evenly; 0 for all bits."""
    masks, moved = [0], 0
    for bit in bits:
        if (moved | bit.steps).bit_count() <= FEW_MOVED * steps:
            masks[0], moved = masks[0] | bit.mask, moved | bit.steps
    for bit in bits:
        moved |= bit.steps
        if moved.bit_count() > MOST_MOVED * steps:
            break
        masks.append(masks[-1] | bit.mask)

    def is_balanced(mask: int) -> bool:
        alike = Counter(key & mask for key in keys).values()
        return sum(n * (n - 1) for n in alike) * (shards - 1) <= UNEVEN * len(keys) ** 2

    return [*masks, 0][bisect_left(masks, True, key=is_balanced)]


def _rank_bits_by_stability(keys: Sequence[int], changes: Sequence[int]) -> list[BitStatistics]:
    """The bits that vary; first those that change least for how many states they tell apart."""
    width = max([0, *keys, *changes]).bit_length()
    values, changed = ("".join([bin(x | 1 << width) for x in xs]) for xs in (keys, changes))
    found = []
    for i in range(width):
        bit = BitStatistics(
            1 << i, *(int("0" + x[width + 2 - i :: width + 3], 2) for x in (values, changed))
        )
        if apart := bit.states.bit_count() * (len(keys) - bit.states.bit_count()):
            found.append(((bit.steps.bit_count() + 2) / apart, bit))
    return [bit for _, bit in sorted(found)]
