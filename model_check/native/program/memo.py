"""Claims are not asked again of what they have just been true of.

Most claims read a small part of a state: the votes, and not the messages. Many states, and steps,
agree in that part. So the claims that follow an action share a small table of the bits of which all
of them held. The bits are kept whole, not as a hash; what is not found there is asked.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from ..lower.packing import Packing
from ..lower.write import Program, Written

__all__ = ["bits_read", "in_key", "narrow", "remembering"]

PLACES_BITS = 12
MOST_WORDS = 4
MOST_SHARE = 0.75
"""Claims that read more of a state than this are seldom asked the same twice."""
LEAST_TEXT = 300
"""Shorter ones are answered as soon as looked up."""

Read = dict[str, int]
"""The bits of each word, which is named by the call that loads it."""

LOAD = re.compile(r"^    ([wv]\d+) = (ld\((?:st, s|out, t)(?: \+ \d+)?\))$", re.MULTILINE)
MASK = r" & (\d\w*)(?=[):,]| [=!]= |$)"
USE = re.compile(
    rf"(?:\(|= |if |return )(?:\(([wv]\d+) >> (\d+)\)|([wv]\d+)){MASK}|\b([wv]\d+|st|out)\b",
    re.MULTILINE,
)
ALL = (1 << 63) - 1


def bits_read(text: str) -> Read | None:
    r"""What the answer of a function depends on, or more; None if it reaches states in another way
    than by loading their words first. A word counts whole unless a constant mask stands on it.

    >>> bits_read("def f(st, s, tmp):\n    w1 = ld(st, s + 1)\n    return ((w1 >> 4) & 3) < 2")
    {'ld(st, s + 1)': 48}
    """
    loads = dict(LOAD.findall(text))
    found: Read = {}
    for shifted, by, plain, mask, whole in set(USE.findall(LOAD.sub("", text).partition("\n")[2])):
        load = loads.get(shifted or plain or whole)
        if load is None:
            return None
        found[load] = found.get(load, 0) | (ALL if whole else int(mask, 0) << int(by or 0) & ALL)
    return found


def narrow(claims: Sequence[tuple[Written, Read]], state_bits: int) -> tuple[list[Written], Read]:
    """Those of the claims that are worth remembering together, and what they read."""
    chosen: list[Written] = []
    read: Read = {}
    for claim, its in sorted(claims, key=lambda pair: _bits(pair[1].values())):
        both = {x: read.get(x, 0) | its.get(x, 0) for x in sorted({*read, *its})}
        sides = (_bits(m for x, m in both.items() if side in x) for side in ("(st", "(out"))
        if max(sides) <= MOST_SHARE * state_bits and len(_key(both)) <= MOST_WORDS:
            chosen.append(claim)
            read = both
    return (chosen, read) if read and sum(len(c.text) for c in chosen) >= LEAST_TEXT else ([], {})


def remembering(program: Program, read: Read, asks: list[str]) -> list[str]:
    """Lines that skip these, which return unless all claims hold, where that is known. Words are
    kept inverted, so that none is that of an empty place."""
    key = _key(read)
    start = program.scratch(len(key) << PLACES_BITS)
    mixed = "0"
    for i in range(len(key)):
        mixed = f"wmul({mixed} ^ k{i}, -7046029254386353131)"
    differs = " | ".join(f"ld(tmp, p + {i}) ^ k{i}" for i in range(len(key)))
    return [
        *(f"    k{i} = ~({word})" for i, word in enumerate(key)),
        f"    p = {start} + {len(key)} * lshr({mixed}, {64 - PLACES_BITS})",
        f"    if {differs}:",
        *("    " + line for line in asks),
        *(f"        sto(tmp, p + {i}, k{i})" for i in range(len(key))),
    ]


def in_key(read: Read, packing: Packing) -> int:
    """The bits of a state that are read, as those of its key."""
    loads = (f"ld(st, s + {w})" if w else "ld(st, s)" for w in range(len(packing.masks)))
    return int.from_bytes(packing.pack([read.get(x, 0) for x in loads]), "little")


def _bits(masks: Iterable[int]) -> int:
    return sum(mask.bit_count() for mask in masks)


def _key(read: Read) -> list[str]:
    """The bits side by side, in words of 63."""
    words: list[list[str]] = []
    used = 0
    for load, mask in read.items():
        if not words or used + mask.bit_count() > 63:
            words.append([])
            used = 0
        words[-1].append(f"gather({load}, {mask:#x}) << {used}")
        used += mask.bit_count()
    return [" | ".join(parts) for parts in words]
