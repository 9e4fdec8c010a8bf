"""Pack a state into a compact key: the bits of all its words, concatenated.

A program computes with *words* that use up to 63 bits, and no value straddles two words. A stored
state is its *key*: the used bits without gaps, in as few bytes as possible. Keys are compared,
hashed and stored consecutively. A state is unpacked when it is expanded or checked.

The bits of set elements that are assumed never to occur (:mod:`.element_patterns`) are dropped.
``check_dropped_bits`` tests that none of them is set.

Bytes are little-endian, like the machines that the native engine runs on.
"""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING

from ....spec.lang.classes import dataclass
from ..kernels.intrinsics import gather, scatter

if TYPE_CHECKING:
    from .layout import Layout

__all__ = ["Packing"]

WORD = 64


@dataclass(frozen=True)
class Packing:
    """Converts between the words of a state and its key."""

    masks: tuple[int, ...]
    """The bits of each word that are stored."""
    never: tuple[tuple[int, tuple[int, ...]], ...] = ()
    """The bits of each word that are assumed never to be set, with the number of the bound that
    assumes it."""

    @classmethod
    def from_layout(cls, layout: Layout) -> Packing:
        masks, never = layout.stored_and_dropped_bits()
        bounds = layout.bounds
        return cls(
            masks, tuple((bounds.id_of_bound("pattern", x), row) for x, row in never.items())
        )

    @classmethod
    def dense(cls, widths: tuple[int, ...]) -> Packing:
        """Return a packing that stores the lowest ``widths`` bits of each word."""
        return cls(tuple((1 << width) - 1 for width in widths))

    @cached_property
    def widths(self) -> tuple[int, ...]:
        """The number of stored bits of each word."""
        return tuple(mask.bit_count() for mask in self.masks)

    @property
    def bits(self) -> int:
        return sum(self.widths)

    @cached_property
    def size(self) -> int:
        """Bytes of a key; at least one."""
        return max(1, -(-self.bits // 8))

    @cached_property
    def words(self) -> int:
        """Words of a key, the last of which may not be full."""
        return -(-self.size // 8)

    @cached_property
    def bit_offsets(self) -> tuple[int, ...]:
        """The bit of the key at which each word of the state begins."""
        return tuple(sum(self.widths[:i]) for i in range(len(self.widths)))

    # -------------------------------------------------------------------------- in Python
    def pack(self, words: list[int]) -> bytes:
        """The key of a state.

        >>> Packing.dense((3, 9)).pack([0b101, 0b1_1111_0000]) == bytes([0b1000_0101, 0b1111])
        True
        """
        triples = zip(words, self.masks, self.bit_offsets, strict=True)
        whole = sum(gather(word, mask) << start for word, mask, start in triples)
        return whole.to_bytes(self.size, "little")

    def unpack(self, key: bytes) -> list[int]:
        """The words of a state.

        >>> Packing.dense((3, 9)).unpack(bytes([0b1000_0101, 0b1111])) == [0b101, 0b1_1111_0000]
        True
        """
        whole = int.from_bytes(key, "little")
        triples = zip(self.bit_offsets, self.widths, self.masks, strict=True)
        return [scatter(whole >> start & (1 << w) - 1, mask) for start, w, mask in triples]

    def violated_bound_id(self, words: list[int]) -> int | None:
        """Return the number of the bound that a state violates by setting a dropped bit, or
        None."""
        for number, row in self.never:
            if any(word & mask for word, mask in zip(words, row, strict=True)):
                return number
        return None

    # ------------------------------------------------------------------------ as a program
    def text(self) -> str:
        """Return the packing functions of a generated program. ``ldu`` and ``stu`` are unaligned
        accesses to eight bytes."""
        return "\n\n".join(
            [
                f"DROPS_BITS = {int(bool(self.never))}",
                self._generate_dropped_bit_check(),
                self._generate_pack(),
                self._generate_unpack(),
                self._generate_put_key(),
                self._generate_overwrite_key(),
                self._generate_fetch_key(),
                self._generate_key_equals(),
            ]
        )

    def _generate_dropped_bit_check(self) -> str:
        """Generate ``check_dropped_bits(p, i)``: 0 if the state at word ``i`` has no dropped bit
        set, else the error code of the violated bound."""
        lines = ["def check_dropped_bits(p, i):"]
        if len(self.never) > 1:
            columns = [(w, sum(row[w] for _, row in self.never)) for w in range(len(self.masks))]
            lines += [f"    if ({_any_bit_set_text(columns)}) == 0:", "        return 0"]
        for number, row in self.never:
            lines += [
                f"    if {_any_bit_set_text(list(enumerate(row)))}:",
                f"        return {-2 - number}",
            ]
        return "\n".join([*lines, "    return 0"])

    def _generate_pack(self) -> str:
        """Generate ``pack(p, i, q, j)``, which writes the key of the state ``p[i:]`` to
        ``q[j:]``."""
        lines = ["def pack(p, i, q, j):"]
        for w, mask in enumerate(self.masks):
            word = f"ld(p, i + {w})"
            lines.append(
                f"    w{w} = {word if _is_low_bits_mask(mask) else f'gather({word}, {mask})'}"
            )
        for k in range(self.words):
            terms = [
                _shift_text(f"w{w}", start - WORD * k)
                for w, (start, width) in enumerate(zip(self.bit_offsets, self.widths, strict=True))
                if start < WORD * (k + 1) and start + width > WORD * k
            ]
            lines.append(f"    sto(q, j + {k}, {' | '.join(terms) or '0'})")
        return "\n".join([*lines, "    return 0"])

    def _generate_unpack(self) -> str:
        """Generate ``unpack(q, j, p, i)``, the inverse of ``pack``."""
        lines = ["def unpack(q, j, p, i):"]
        for w, (start, width) in enumerate(zip(self.bit_offsets, self.widths, strict=True)):
            terms = [
                _shift_text(f"ld(q, j + {k})", WORD * k - start)
                for k in range(self.words)
                if start < WORD * (k + 1) and start + width > WORD * k
            ]
            whole = f"({' | '.join(terms) or '0'}) & {(1 << width) - 1}"
            if not _is_low_bits_mask(self.masks[w]):
                whole = f"scatter({whole}, {self.masks[w]})"
            lines.append(f"    sto(p, i + {w}, {whole})")
        return "\n".join([*lines, "    return 0"])

    def _generate_put_key(self) -> str:
        """Generate ``put_key(q, j, st, b)``, which stores a key at byte ``b``. It overwrites the
        bytes that follow, so keys must be stored in order."""
        lines = ["def put_key(q, j, st, b):"]
        lines += [f"    stu(st, b + {8 * k}, ld(q, j + {k}))" for k in range(self.words)]
        return "\n".join([*lines, "    return 0"])

    def _generate_overwrite_key(self) -> str:
        """Generate ``overwrite_key(q, j, st, b)``, which stores a key and preserves the bytes after
        it."""
        lines = ["def overwrite_key(q, j, st, b):"]
        for k in range(self.words):
            word, left = f"ld(q, j + {k})", self.size - 8 * k
            if left < 8:
                word += f" | ldu(st, b + {8 * k}) & {-(1 << 8 * left)}"
            lines.append(f"    stu(st, b + {8 * k}, {word})")
        return "\n".join([*lines, "    return 0"])

    def _generate_fetch_key(self) -> str:
        """Generate ``fetch_key(st, b, q, j)``, which copies the key stored at byte ``b`` to
        ``q[j:]``."""
        lines = ["def fetch_key(st, b, q, j):"]
        lines += [f"    sto(q, j + {k}, {self._key_word_load_text(k)})" for k in range(self.words)]
        return "\n".join([*lines, "    return 0"])

    def _generate_key_equals(self) -> str:
        """Generate ``key_equals(st, b, q, j)``, which compares the key at byte ``b`` with
        ``q[j:]``."""
        lines = ["def key_equals(st, b, q, j):", "    d = 0"]
        lines += [
            f"    d = d | {self._key_word_load_text(k)} ^ ld(q, j + {k})" for k in range(self.words)
        ]
        return "\n".join([*lines, "    return d == 0"])

    def _key_word_load_text(self, k: int) -> str:
        whole = f"ldu(st, b + {8 * k})"
        left = self.size - 8 * k
        return whole if left >= 8 else f"{whole} & {(1 << 8 * left) - 1}"


def _is_low_bits_mask(mask: int) -> bool:
    """Test whether a mask consists of the lowest bits only."""
    return mask & (mask + 1) == 0


def _any_bit_set_text(columns: list[tuple[int, int]]) -> str:
    """Return the test whether the state ``p[i:]`` has a bit of these masks set."""
    return " | ".join(f"ld(p, i + {w}) & {mask}" for w, mask in columns if mask)


def _shift_text(x: str, left: int) -> str:
    """Return the word ``x`` shifted left, or right if ``left`` is negative, within 64 bits."""
    if left == 0:
        return x
    if left > 0:
        factor = 1 << left
        return f"wmul({x}, {factor - (1 << 64) if factor >> 63 else factor})"
    return f"lshr({x}, {-left})"
