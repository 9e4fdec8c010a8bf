"""Choose the key bits that assign a state to a shard, preferring bits that few steps change.

If all bits decide, neighbouring states are scattered again on every level, and a processor's caches
lose what it has just used. With stable bits, most successors stay in their parent's shard. Any
choice of bits is correct; it is made from a sample of states and their steps.

With two shards, the *parity* of some bits decides. That needs far fewer bits than a hash to be
balanced, because the biases of independent bits multiply. The bits by which properties are memoised
(:mod:`..program.property_memo`) are tried first, so that the two shards never evaluate the same
entry. With more shards, a hash of some bits decides: several parities would save work, but balance
it less well.

The partition mask (``home``) holds both masks in one number. Each is as wide as the words of a key,
and the hash mask is the lower one.
"""

from __future__ import annotations

import random
from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import NamedTuple

from ..machine.interface import NEVER, Meta
from .decoded_states import StoredStateDecoder
from .store import Shard

__all__ = ["choose_hash_and_parity_masks", "choose_partition_mask", "sample_keys"]

SAMPLE = 1_000
UNEVEN = 0.001
"""The largest allowed probability that two states of a level agree in the hashed bits, times the
number of other shards. It is about the square of a shard's relative deviation from the mean."""
BIASED = 0.06
"""How far either half may deviate from the mean: twice the sampling error."""
FEW_MOVED = 0.05
"""Bits that at most this share of steps change are always hashed: later levels may need them."""
MIXING = 0.12
"""For the same reason, a parity must change in at least this share of steps."""
MOST_MIXING = 0.4
MOST_MOVED = 0.75
"""If a larger share of steps changes the hashed bits, all bits are hashed instead."""


class BitStatistics(NamedTuple):
    """A bit or a parity, with bit sets of the sampled states that have it and steps that flip
    it."""

    mask: int
    states: int
    steps: int


def sample_keys(
    states: StoredStateDecoder, key: Callable[[Shard, int], bytes] = Shard.key, level: int = -1
) -> list[bytes]:
    """Return sampled keys of states within the constraint; ``level`` counts from the end."""
    edges = [*states.starts, [s.count for s in states.shards]]
    chance, most = random.Random(0), SAMPLE // len(states.shards) + 1
    keys = [
        key(shard, number)
        for shard, start, end in zip(states.shards, edges[level - 1], edges[level], strict=True)
        for number in chance.sample(range(start, end), min(end - start, most))
        if not shard.is_outside_constraint(number)
    ]
    chance.shuffle(keys)
    return keys


def choose_partition_mask(states: StoredStateDecoder, shards: int, keys: Sequence[bytes]) -> int:
    """Return the partition mask for a sample of keys, or 0 if a hash of all bits decides."""
    numbers = [int.from_bytes(key, "little") for key in keys]
    changes = [numbers[source] ^ target for source, target in _sample_steps(states, keys)]
    masks = choose_hash_and_parity_masks(numbers, changes, shards, states.source.remembered)
    return sum(mask << 64 * states.source.packing.words * i for i, mask in enumerate(masks))


def _sample_steps(states: StoredStateDecoder, keys: Sequence[bytes]) -> Iterator[tuple[int, int]]:
    """Yield the source index and the target key of steps from the first of these states.

    They are expanded by a shard that owns no state, so all successors end up in its outboxes.
    """
    code, source = states.code, states.source
    stranger = Shard(code, source, 2, 2, SAMPLE)
    stranger.set_count_and_reserve(len(keys))
    with code.view(stranger.keys, 0, len(keys) * source.stride) as view:
        view[:] = b"".join(keys)
    stranger.begin_level(0)
    stranger.meta[Meta.BUDGET], stranger.meta[Meta.ROOM] = SAMPLE // 4, NEVER
    stranger.expand()  # the search itself will report any failure
    size, sent = 8 * source.record_words, [stranger.sent[0], stranger.sent[1]]
    for box, records in enumerate(sent):
        with code.view(stranger.boxes, box * stranger.box * size, records * size) as view:
            data = bytes(view)
        for at in range(0, len(data), size * max(1, sum(sent) // SAMPLE)):
            place = int.from_bytes(data[at + size - 8 : at + size - 4], "little")
            yield place // 2 - 1, int.from_bytes(data[at : at + source.stride], "little")


def choose_hash_and_parity_masks(
    keys: Sequence[int], changes: Sequence[int], shards: int, first: int = 0
) -> list[int]:
    """Return the hash mask (0 for all bits), followed by the parity mask if there is one.

    ``changes`` has the bits that each step changes. The bits in ``first`` are preferred.

    >>> changes = [0b001] * 7 + [0b010] * 2 + [0b100]
    >>> [bin(mask) for mask in choose_hash_and_parity_masks(range(8), changes, 2)]
    ['0b0', '0b110']
    """
    bits = _rank_bits_by_stability(keys, changes)
    for some in ([b for b in bits if b.mask & first], bits) if shards == 2 else ():
        if mask := _choose_parity_mask(some, len(keys), len(changes)):
            return [0, mask]
    return [_choose_hash_mask(bits, keys, len(changes), shards)]


def _choose_parity_mask(bits: Iterable[BitStatistics], states: int, steps: int) -> int:
    """Return enough of the first bits for their parity to halve the sample, or 0 if none do."""
    parity, before, basis = BitStatistics(0, 0, 0), 1.0, list[int]()
    for bit in bits:
        news = bit.states
        for known in basis:
            news = min(news, news ^ known)
        if not news or (parity.steps ^ bit.steps).bit_count() < parity.steps.bit_count():
            continue  # it would merge states that earlier bits separate
        basis.append(news)
        parity = BitStatistics(*(x ^ y for x, y in zip(parity, bit, strict=True)))
        if parity.steps.bit_count() > MOST_MIXING * steps:
            break
        bias = abs(2 * parity.states.bit_count() / states - 1)
        # A parity that is suddenly balanced is so by chance, and not on other levels.
        if parity.steps.bit_count() >= MIXING * steps and max(bias, before / 2) < BIASED:
            return parity.mask
        before = bias
    return 0


def _choose_hash_mask(
    bits: Sequence[BitStatistics], keys: Sequence[int], steps: int, shards: int
) -> int:
    """Return enough of the first bits for their hash to be balanced, or 0 for all bits."""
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
    """Return the bits that vary, ordered by how rarely they change for the states they separate."""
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
