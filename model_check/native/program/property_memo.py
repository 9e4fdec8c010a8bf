"""Memoise property checks by the bits of the state that they read.

Most properties read a small part of a state, such as the votes but not the messages, and many
states and steps agree in that part. So the properties that are checked after an action share a
small direct-mapped cache of the bit patterns for which all of them held. The cache stores the bits
themselves, not a hash. On a miss, the properties are evaluated.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from ..lower.code_writer import GeneratedFunction, ProgramWriter
from ..lower.packing import Packing

__all__ = [
    "BitsRead",
    "choose_functions_to_memoise",
    "find_state_bits_read",
    "state_word_load_text",
    "to_packed_key_mask",
    "wrap_checks_in_memo_lookup",
]

PLACES_BITS = 12
MOST_WORDS = 4
MOST_SHARE = 0.75
"""Properties that read a larger share of the state rarely see the same input twice."""
LEAST_TEXT = 300
"""Properties with less code than this are evaluated as fast as they are looked up."""

BitsRead = dict[str, int]
"""A bit mask for each word that is read, keyed by the call that loads the word."""

LOAD = re.compile(r"^    ([wv]\d+) = (ld\((?:st, s|out, t)(?: \+ \d+)?\))$", re.MULTILINE)
MASK = r" & (\d\w*)(?=[):,]| [=!]= |$)"
USE = re.compile(
    rf"(?:\(|= |if |return )(?:\(([wv]\d+) >> (\d+)\)|([wv]\d+)){MASK}|\b([wv]\d+|st|out)\b",
    re.MULTILINE,
)
ALL = (1 << 63) - 1


def find_state_bits_read(text: str) -> BitsRead | None:
    r"""Over-approximate the bits on which the result of a generated function depends.

    Return None if the function accesses a state other than by loading its words first. A word
    counts in full unless it stands under a constant mask.

    >>> find_state_bits_read(
    ...     "def f(st, s, tmp):\n    w1 = ld(st, s + 1)\n    return ((w1 >> 4) & 3) < 2"
    ... )
    {'ld(st, s + 1)': 48}
    """
    loads = dict(LOAD.findall(text))
    found: BitsRead = {}
    for shifted, by, plain, mask, whole in set(USE.findall(LOAD.sub("", text).partition("\n")[2])):
        load = loads.get(shifted or plain or whole)
        if load is None:
            return None
        found[load] = found.get(load, 0) | (ALL if whole else int(mask, 0) << int(by or 0) & ALL)
    return found


def choose_functions_to_memoise(
    functions: Sequence[tuple[GeneratedFunction, BitsRead]], state_bits: int
) -> tuple[list[GeneratedFunction], BitsRead]:
    """Choose the property functions worth memoising together, and return what they read."""
    chosen: list[GeneratedFunction] = []
    read: BitsRead = {}
    for function, its in sorted(functions, key=lambda pair: _count_bits(pair[1].values())):
        both = {x: read.get(x, 0) | its.get(x, 0) for x in sorted({*read, *its})}
        sides = (_count_bits(m for x, m in both.items() if side in x) for side in ("(st", "(out"))
        if (
            max(sides) <= MOST_SHARE * state_bits
            and len(_memo_key_word_expressions(both)) <= MOST_WORDS
        ):
            chosen.append(function)
            read = both
    return (chosen, read) if read and sum(len(c.text) for c in chosen) >= LEAST_TEXT else ([], {})


def wrap_checks_in_memo_lookup(
    program: ProgramWriter, read: BitsRead, checks: list[str]
) -> list[str]:
    """Wrap the lines ``checks``, which return unless all properties hold, in a cache lookup. Key
    words are stored inverted, so that no key equals an empty entry."""
    key = _memo_key_word_expressions(read)
    start = program.allocate_scratch(len(key) << PLACES_BITS)
    mixed = "0"
    for i in range(len(key)):
        mixed = f"wmul({mixed} ^ k{i}, -7046029254386353131)"
    differs = " | ".join(f"ld(tmp, p + {i}) ^ k{i}" for i in range(len(key)))
    return [
        *(f"    k{i} = ~({word})" for i, word in enumerate(key)),
        f"    p = {start} + {len(key)} * lshr({mixed}, {64 - PLACES_BITS})",
        f"    if {differs}:",
        *("    " + line for line in checks),
        *(f"        sto(tmp, p + {i}, k{i})" for i in range(len(key))),
    ]


def to_packed_key_mask(read: BitsRead, packing: Packing) -> int:
    """Convert the bits read from an unpacked state to a mask of its packed key."""
    loads = map(state_word_load_text, range(len(packing.masks)))
    return int.from_bytes(packing.pack([read.get(x, 0) for x in loads]), "little")


def state_word_load_text(word: int) -> str:
    """Return the call that loads this word of the current state, as a key of ``BitsRead``."""
    return f"ld(st, s + {word})" if word else "ld(st, s)"


def _count_bits(masks: Iterable[int]) -> int:
    return sum(mask.bit_count() for mask in masks)


def _memo_key_word_expressions(read: BitsRead) -> list[str]:
    """Return expressions that put the bits side by side, in words of 63 bits."""
    words: list[list[str]] = []
    used = 0
    for load, mask in read.items():
        if not words or used + mask.bit_count() > 63:
            words.append([])
            used = 0
        words[-1].append(f"gather({load}, {mask:#x}) << {used}")
        used += mask.bit_count()
    return [" | ".join(parts) for parts in words]
