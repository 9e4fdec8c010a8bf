"""Prove that a run-time check follows from the enclosing conditions, so that it can be omitted.

Most checks test that an index is within a sequence, behind guards that compare the two. So
comparisons are read as difference constraints, ``x - y <= k``, and a short chain of them is sought.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from .terms import Bits, Const, Name, Op, Term, Test

__all__ = ["follows"]

ZERO = Const(0)
LONGEST_CHAIN = 3

Difference = tuple[Term, Term, int]


def follows(term: Term, facts: Iterable[Term]) -> bool:
    """Test whether the facts imply a condition. False means only that no simple proof was found."""
    known = set(_conjuncts(facts))
    return all(x in known or _implied(x, known) for x in _conjuncts([term]))


def _conjuncts(terms: Iterable[Term]) -> Iterator[Term]:
    for x in terms:
        if isinstance(x, Op) and x.op == "and":
            yield from _conjuncts(x.args)
        else:
            yield x


def _implied(term: Term, known: set[Term]) -> bool:
    if isinstance(term, Test):
        for x in known:
            if isinstance(x, Test) and x.word == term.word:
                if x.mask & term.mask == term.mask and x.value & term.mask == term.value:
                    return True
    wanted = _difference(term)
    if wanted is None:
        return False
    return _chained(*wanted, [d for d in map(_difference, known) if d], LONGEST_CHAIN)


def _chained(x: Term, y: Term, k: int, known: list[Difference], steps: int) -> bool:
    if k >= 0 and (x == y or (x == ZERO and isinstance(y, Bits))):
        return True
    return steps > 0 and any(
        _chained(x, below, k - by, known, steps - 1) for below, above, by in known if above == y
    )


def _difference(term: Term) -> Difference | None:
    """Return the condition in the form ``x - y <= k``, or None if it has no such form."""
    match term:
        case Op("<" | "<=" as op, (left, right)):
            (x, a), (y, b) = _apart(left), _apart(right)
            return x, y, b - a - (op == "<")
        case Op("not", (Test(Name() as word, mask, 0),)):
            return _positive(word, mask)
        case Test(Name() as word, mask, value) if mask == value and mask.bit_count() == 1:
            return _positive(word, mask)
        case _:
            return None


def _positive(word: Name, mask: int) -> Difference | None:
    bits = Bits(word, (mask & -mask).bit_length() - 1, mask.bit_count())
    return (ZERO, bits, -1) if bits.mask == mask else None


def _apart(term: Term) -> tuple[Term, int]:
    match term:
        case Const(k):
            return ZERO, k
        case Op("+", (x, Const(k))):
            return x, k
        case _:
            return term, 0
