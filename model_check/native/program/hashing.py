"""The parts of :mod:`..kernels.hashing` that are unrolled over the words of a key."""

from __future__ import annotations

from ..kernels import join_kernel_sources

__all__ = ["generate_hash_functions"]


def generate_hash_functions(key_words: int) -> str:
    """Return the hash functions for keys of this many words. The key is at ``q[j:]``."""
    words = [f"ld(q, j + {k})" for k in range(key_words)]
    parity = " ^ ".join(f"{x} & ld(tmp, HOME + HASH + {k})" for k, x in enumerate(words))
    lines = [
        "def mix_key_words(q, j, h):",
        *(f"    h = mix_bits(h ^ {x})" for x in words),
        "    return h\n",
        "def mix_partition_bits(q, j, tmp):",
        "    h = 0",
        *(f"    h = mix_bits(h ^ {x} & ld(tmp, HOME + {k}))" for k, x in enumerate(words)),
        "    return h\n",
        "def partition_parity_bits(q, j, tmp):",
        f"    return {parity}",
        join_kernel_sources("hashing"),
    ]
    return "\n".join(lines)
