"""Prove that a run-time check follows from the enclosing conditions, so that it can be omitted.

Most checks test that an index is within a sequence, behind guards that compare the two. So
comparisons are read as difference constraints, ``x - y <= k``, and a short chain of them is sought.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from .terms import Bits, Const, MaskTest, Name, Op, Term

__all__ = ["follows_from_facts"]

ZERO = Const(0)
LONGEST_CHAIN = 3

Difference = tuple[Term, Term, int]


def follows_from_facts(term: Term, facts: Iterable[Term]) -> bool:
    """Test whether the facts imply a condition. False means only that no simple proof was found."""
    known = set(_conjuncts(facts))
    return all(x in known or _is_implied(x, known) for x in _conjuncts([term]))


def _conjuncts(terms: Iterable[Term]) -> Iterator[Term]:
    for x in terms:
        if isinstance(x, Op) and x.op == "and":
            yield from _conjuncts(x.args)
        else:
            yield x


def _is_implied(term: Term, known: set[Term]) -> bool:
    if isinstance(term, MaskTest):
        for x in known:
            if isinstance(x, MaskTest) and x.word == term.word:
                if x.mask & term.mask == term.mask and x.value & term.mask == term.value:
                    return True
    wanted = _as_difference_constraint(term)
    if wanted is None:
        return False
    return _has_difference_chain(
        *wanted, [d for d in map(_as_difference_constraint, known) if d], LONGEST_CHAIN
    )


def _has_difference_chain(x: Term, y: Term, k: int, known: list[Difference], steps: int) -> bool:
    if k >= 0 and (x == y or (x == ZERO and isinstance(y, Bits))):
        return True
    return steps > 0 and any(
        _has_difference_chain(x, below, k - by, known, steps - 1)
        for below, above, by in known
        if above == y
    )


def _as_difference_constraint(term: Term) -> Difference | None:
    """Return the condition in the form ``x - y <= k``, or None if it has no such form."""
    match term:
        case Op("<" | "<=" as op, (left, right)):
            (x, a), (y, b) = _split_constant_offset(left), _split_constant_offset(right)
            return x, y, b - a - (op == "<")
        case Op("not", (MaskTest(Name() as word, mask, 0),)):
            return _nonzero_bit_field_constraint(word, mask)
        case MaskTest(Name() as word, mask, value) if mask == value and mask.bit_count() == 1:
            return _nonzero_bit_field_constraint(word, mask)
        case _:
            return None


def _nonzero_bit_field_constraint(word: Name, mask: int) -> Difference | None:
    bits = Bits(word, (mask & -mask).bit_length() - 1, mask.bit_count())
    return (ZERO, bits, -1) if bits.mask == mask else None


def _split_constant_offset(term: Term) -> tuple[Term, int]:
    match term:
        case Const(k):
            return ZERO, k
        case Op("+", (x, Const(k))):
            return x, k
        case _:
            return term, 0
