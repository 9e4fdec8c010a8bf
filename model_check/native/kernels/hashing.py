"""Hash a packed state, and assign it to a shard.

Checkpoints store checksums of these hashes and are partitioned by them. A change to the hash
therefore makes every existing checkpoint unreadable.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from .generated import (
        HALVED,
        HOME,
        HOMED,
        Memory,
        mix_key_words,
        mix_partition_bits,
        partition_parity_bits,
    )
    from .intrinsics import ld, lshr, popcount, sto, wmul


def mix_bits(h: int) -> int:
    """Scramble a word by one multiplication and one xorshift."""
    h = wmul(h, -6962139563870052059)
    return h ^ lshr(h, 35)


def hash_key(q: Memory, j: int) -> int:
    """Hash the key at ``q[j:]``: mix all its words, then apply a MurmurHash finalizer."""
    h = mix_key_words(q, j, -7046029254386353131)
    h = wmul(h ^ lshr(h, 32), -2961627143540010093)
    h = wmul(h ^ lshr(h, 32), -2961627143540010093)
    return h ^ lshr(h, 32)


def owner_shard(q: Memory, j: int, h: int, shards: int, meta: Memory, tmp: Memory) -> int:
    """Return the shard that owns the key at ``q[j:]``, whose hash is ``h``. The hash decides,
    unless the search partitions by selected bits of the key."""
    if ld(meta, HALVED):
        return popcount(partition_parity_bits(q, j, tmp)) & 1
    if ld(meta, HOMED):
        h = lshr(mix_bits(mix_partition_bits(q, j, tmp)), 32)
    return (lshr(h, 8) & 16777215) * shards >> 24


def set_partition_mask(tmp: Memory, k: int, bits: int) -> int:
    """Select the bits of key word ``k`` that decide which shard owns a state."""
    return sto(tmp, HOME + k, bits)
