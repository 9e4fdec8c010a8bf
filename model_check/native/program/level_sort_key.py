"""Choose the bits by which a breadth-first level is sorted: those that guards test most often.

States that agree in these bits take the same paths through the code, ask the same questions of the
properties, and have successors in common. Expanded together, they find what they need in the
processor's caches. Any choice of bits is correct. Sorting renumbers the states, so the hash table
must be updated, unless the level has left it (:mod:`.sweep_line`).
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator

from ..kernels import join_kernel_sources
from ..lower.packing import Packing
from ..lower.terms import Bits, Const, MaskTest, Name, Op, Term
from ..machine.interface import SORTED_BITS
from .property_memo import BitsRead, state_word_load_text

__all__ = ["SHORT_KEY", "choose_sort_key_bits", "generate_sort_functions"]

SHORT_KEY = 16
"""Keys of more bytes are not sorted while they are in the hash table."""


def choose_sort_key_bits(guards: Iterable[Term], memoised: BitsRead, packing: Packing) -> int:
    """Return the key bits that the guards test most, preferring those in property memo keys."""
    words = {Name(f"w{i}"): i for i in range(len(packing.masks))}
    tests: Counter[tuple[Term, int]] = Counter()
    for guard, times in Counter(guards).items():
        for test in _masked_guard_operands(guard):
            tests[test] += times
    weights: Counter[tuple[int, int]] = Counter()
    for (operand, mask), times in tests.items():
        if not isinstance(operand, Name) or (word := words.get(operand)) is None:
            continue
        bits = mask & packing.masks[word]
        read = memoised.get(state_word_load_text(word), 0)
        for i in range(bits.bit_length()):
            if bits >> i & 1:
                weights[word, i] += times * (640 if read >> i & 1 else 64) // bits.bit_count()
    masks = [0] * len(packing.masks)
    for (word, i), _ in weights.most_common(SORTED_BITS):
        masks[word] |= 1 << i
    return int.from_bytes(packing.pack(masks), "little")


def _masked_guard_operands(guard: Term) -> Iterator[tuple[Term, int]]:
    """Yield each operand of a guard that stands under a constant mask, with that mask."""
    work = [guard]
    while work:
        term = work.pop()
        if isinstance(term, Bits | MaskTest):
            yield term.word, term.mask
            work.append(term.word)
        elif isinstance(term, Op):
            if term.op == "&" and isinstance(mask := term.args[1], Const) and mask.value > 0:
                yield term.args[0], mask.value
            work += term.args[::-1]


def generate_sort_functions(bits: int) -> str:
    """Return the functions that sort a level by these bits of the key."""
    terms = [
        f"gather(ldu(st, n * STRIDE + {at // 8}), {mask:#x}) << {(bits % (1 << at)).bit_count()}"
        for at in range(0, bits.bit_length(), 56)
        if (mask := bits >> at & (1 << 56) - 1)
    ]
    head = f"\nDIGITS = {1 << bits.bit_count()}\n\ndef sort_digit(st, n):\n"
    return f"{head}    return {' | '.join(terms) or 0}\n{join_kernel_sources('level_sort')}"
