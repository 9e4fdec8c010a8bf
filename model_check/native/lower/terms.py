"""Terms: the integer expressions of a generated program, simplified as they are built.

Every value is a 64-bit integer, with 1 for true and 0 for false. A state is held in *words* of
which 63 bits are used, so none is negative. The simplification that matters most for speed is in
:func:`conjunction` and :func:`disjunction`: tests of bits of one word merge into one masked
comparison, so "all members of this quorum have voted" becomes ``w & 0b0110 == 0b0110``.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import lru_cache, reduce
from operator import itemgetter

from msgspec import Struct

__all__ = [
    "FALSE",
    "TRUE",
    "Bits",
    "Const",
    "MaskTest",
    "Name",
    "Op",
    "Term",
    "add",
    "bitwise_and",
    "bitwise_or",
    "concatenate_bit_fields",
    "conjunction",
    "disjunction",
    "equal",
    "is_bit_set",
    "less",
    "less_equal",
    "masked_equal",
    "maximum",
    "minimum",
    "multiply",
    "negation",
    "nonzero",
    "popcount",
    "select",
    "shift_left",
    "shift_right",
    "subtract",
    "table_lookup_term",
    "term_size",
    "to_source",
]  # fmt: skip


class Const(Struct, frozen=True, cache_hash=True, gc=False):
    value: int


class Name(Struct, frozen=True, cache_hash=True, gc=False):
    """A local variable or parameter of the generated function. Never assigned again after use."""

    text: str


class Bits(Struct, frozen=True, cache_hash=True, gc=False):
    """``width`` bits of a word, from ``offset`` on."""

    word: Name
    offset: int
    width: int

    @property
    def mask(self) -> int:
        return ((1 << self.width) - 1) << self.offset


class MaskTest(Struct, frozen=True, cache_hash=True, gc=False):
    """``word & mask == value``."""

    word: Term
    mask: int
    value: int


class Op(Struct, frozen=True, cache_hash=True, gc=False):
    """An operation. ``not``, ``and``, ``or`` and comparisons give 0 or 1; ``index`` reads a
    constant table, whose name is the first argument."""

    op: str
    args: tuple[Term, ...]


Term = Const | Name | Bits | MaskTest | Op

TRUE = Const(1)
FALSE = Const(0)


# --------------------------------------------------------------------------------- arithmetic
def add(a: Term, b: Term) -> Term:
    match a, b:
        case Const(x), Const(y):
            return Const(x + y)
        case Const(0), _:
            return b
        case _, Const(0):
            return a
        case Const(), _:
            return add(b, a)
        case Op("+", (inner, Const(x))), Const(y):
            return add(inner, Const(x + y))
        case _:
            pass
    return Op("+", (a, b))


def subtract(a: Term, b: Term) -> Term:
    match a, b:
        case _, Const(y):
            return add(a, Const(-y))
        case _:
            pass
    if a == b:
        return Const(0)
    return Op("-", (a, b))


def multiply(a: Term, b: Term) -> Term:
    match a, b:
        case Const(x), Const(y):
            return Const(x * y)
        case Const(), _:
            return multiply(b, a)
        case _, Const(0):
            return b
        case _, Const(1):
            return a
        case _:
            pass
    return Op("*", (a, b))


def quotient(a: Term, b: Term) -> Term:
    """Return the floor quotient. Division by 0 gives 0, so the term may be evaluated
    speculatively."""
    match a, b:
        case Const(x), Const(y):
            return Const(x // y if y else 0)
        case _, Const(1):
            return a
        case _:
            pass
    return Op("div", (a, b))


def remainder(a: Term, b: Term) -> Term:
    """Return the remainder of :func:`quotient`, or 0 for division by 0."""
    match a, b:
        case Const(x), Const(y):
            return Const(x % y if y else 0)
        case _:
            pass
    return Op("mod", (a, b))


def minimum(a: Term, b: Term) -> Term:
    match a, b:
        case Const(x), Const(y):
            return Const(min(x, y))
        case _:
            pass
    return a if a == b else Op("min", (a, b))


def maximum(a: Term, b: Term) -> Term:
    match a, b:
        case Const(x), Const(y):
            return Const(max(x, y))
        case _:
            pass
    return a if a == b else Op("max", (a, b))


# -------------------------------------------------------------------------------------- bits
def bitwise_and(a: Term, b: Term) -> Term:
    match a, b:
        case Const(x), Const(y):
            return Const(x & y)
        case Const(), _:
            return bitwise_and(b, a)
        case _, Const(0):
            return b
        case Bits(), Const(y) if y & ((1 << a.width) - 1) == (1 << a.width) - 1:
            return a
        case Op("&", (inner, Const(x))), Const(y):
            return bitwise_and(inner, Const(x & y))
        case _:
            pass
    return a if a == b else Op("&", (a, b))


def bitwise_or(a: Term, b: Term) -> Term:
    match a, b:
        case Const(x), Const(y):
            return Const(x | y)
        case Const(), _:
            return bitwise_or(b, a)
        case _, Const(0):
            return a
        case Op("|", (inner, Const(x))), Const(y):
            return bitwise_or(inner, Const(x | y))
        case _:
            pass
    return a if a == b else Op("|", (a, b))


def shift_left(a: Term, b: Term) -> Term:
    match a, b:
        case Const(x), Const(y):
            return Const(x << y)
        case Const(0), _:
            return a
        case _, Const(0):
            return a
        case _:
            pass
    return Op("<<", (a, b))


def shift_right(a: Term, b: Term) -> Term:
    """Shift a non-negative value to the right."""
    match a, b:
        case Const(x), Const(y):
            return Const(x >> y)
        case Const(0), _:
            return a
        case _, Const(0):
            return a
        case _:
            pass
    return Op(">>", (a, b))


def concatenate_bit_fields(parts: Iterable[tuple[Term, int]]) -> Term:
    """Combine non-overlapping numbers, each at its bit offset. Fields that were adjacent in a word
    are moved together."""
    runs: list[tuple[Term, int]] = []
    constant = 0
    for x, at in sorted(parts, key=itemgetter(1)):
        match x, runs:
            case Const(value), _:
                constant |= value << at
            case Bits(word, offset, width), [*_, (Bits() as low, start)] if (
                word == low.word and offset - low.offset == at - start == low.width
            ):
                runs[-1] = Bits(word, low.offset, low.width + width), start
            case _:
                runs.append((x, at))
    return reduce(bitwise_or, (*(shift_left(x, Const(at)) for x, at in runs), Const(constant)))


def popcount(a: Term) -> Term:
    match a:
        case Const(x):
            return Const(x.bit_count())
        case _:
            pass
    return Op("popcount", (a,))


@lru_cache(1 << 10)
def is_bit_set(a: Term, number: int) -> Term:
    """Return the condition that bit ``number`` is set."""
    return nonzero(bitwise_and(a, Const(1 << number)))


def nonzero(a: Term) -> Term:
    match a:
        case Const(x):
            return Const(int(x != 0))
        case Op("&", (inner, Const(mask))):
            return negation(masked_equal(inner, mask, 0))
        case Bits():
            return negation(masked_equal(a, (1 << a.width) - 1, 0))
        case _:
            pass
    return negation(equal(a, Const(0)))


def masked_equal(a: Term, mask: int, value: int) -> Term:
    """Return the condition ``a & mask == value``."""
    if value & ~mask:
        return FALSE
    match a:
        case Const(x):
            return Const(int(x & mask == value))
        case Bits():
            full = (1 << a.width) - 1
            if value & ~full:
                return FALSE
            return masked_equal(a.word, (mask & full) << a.offset, value << a.offset)
        case _:
            pass
    return TRUE if mask == 0 else MaskTest(a, mask, value)


# ------------------------------------------------------------------------------- comparisons
def equal(a: Term, b: Term) -> Term:
    match a, b:
        case Const(x), Const(y):
            return Const(int(x == y))
        case Const(), _:
            return equal(b, a)
        case Bits(), Const(y):
            return masked_equal(a, (1 << a.width) - 1, y) if y >= 0 else FALSE
        case Op("+", (inner, Const(x))), Const(y):
            return equal(inner, Const(y - x))
        case _:
            pass
    return TRUE if a == b else Op("==", (a, b))


@lru_cache(1 << 10)
def less(a: Term, b: Term) -> Term:
    match a, b:
        case Const(x), Const(y):
            return Const(int(x < y))
        case Bits(), Const(y) if y >= 1 << a.width:
            return TRUE
        case (Bits(), Const(y)) if y <= 0:
            return FALSE
        case Const(x), Bits() if x < 0:
            return TRUE
        case Const(x), Bits() if x >= (1 << b.width) - 1:
            return FALSE
        case Bits(), Const(1):
            return equal(a, Const(0))
        case Const(0), Bits():
            return nonzero(b)
        case _:
            pass
    return FALSE if a == b else Op("<", (a, b))


def less_equal(a: Term, b: Term) -> Term:
    return negation(less(b, a))


# ------------------------------------------------------------------------------------- logic
@lru_cache(1 << 13)  # each quantifier negates its body several times
def negation(a: Term) -> Term:
    if isinstance(a, Const):
        return FALSE if a.value else TRUE
    if isinstance(a, MaskTest) and a.mask & (a.mask - 1) == 0:
        return MaskTest(a.word, a.mask, a.mask ^ a.value)
    if not isinstance(a, Op):
        return Op("not", (a,))
    match a.op:
        case "not":
            return a.args[0]
        case "and" | "or":
            return Op("or" if a.op == "and" else "and", tuple(map(negation, a.args)))
        case "==" | "!=":
            return Op("!=" if a.op == "==" else "==", a.args)
        case "<" | "<=":
            return Op("<=" if a.op == "<" else "<", a.args[::-1])
        case _:
            return Op("not", (a,))


def conjunction(parts: Iterable[Term]) -> Term:
    """Return the conjunction of the parts. None of them can fail, so their order does not
    matter."""
    given = tuple([part for part in parts if part is not TRUE])
    if len(given) < 2 and not (given and type(given[0]) is Const):
        return given[0] if given else TRUE
    return _simplify_conjunction(given)


@lru_cache(1 << 12)  # properties and actions share many conditions
def _simplify_conjunction(parts: tuple[Term, ...]) -> Term:
    work = list(parts[::-1])
    kept: dict[Term, None] = {}
    tests: dict[Term, tuple[int, int]] = {}
    while work:
        part = work.pop()
        if type(part) is MaskTest:
            mask, value = tests.get(part.word, (0, 0))
            if (value ^ part.value) & mask & part.mask:
                return FALSE
            tests[part.word] = mask | part.mask, value | part.value
        elif type(part) is Op and part.op == "and":
            work += part.args[::-1]
        elif type(part) is not Const:
            kept[part] = None
        elif not part.value:
            return FALSE
    if len(kept) > 1 and not kept.keys().isdisjoint(map(negation, kept)):
        return FALSE
    for part in kept:
        if isinstance(part, Op) and part.op == "or":
            open_ = tuple(a for a in part.args if not _is_refuted_by_conjuncts(a, kept, tests))
            if not open_:
                return FALSE
            if len(open_) < len(part.args):
                others = (x for x in kept if x is not part)
                units = (MaskTest(word, *asked) for word, asked in tests.items())
                return conjunction(
                    (*units, *others, open_[0] if len(open_) == 1 else Op("or", open_))
                )
    made = (*(MaskTest(word, *asked) for word, asked in tests.items()), *kept)
    match made:
        case ():
            return TRUE
        case (one,):
            return one
        case _:
            pass
    return Op("and", made)


def _is_refuted_by_conjuncts(
    a: Term, kept: Mapping[Term, None], tests: Mapping[Term, tuple[int, int]]
) -> bool:
    """Test whether a condition is false wherever all the others hold."""
    if isinstance(a, MaskTest):
        mask, value = tests.get(a.word, (0, 0))
        if (value ^ a.value) & mask & a.mask:
            return True
    return negation(a) in kept


def disjunction(parts: Iterable[Term]) -> Term:
    """Return the disjunction of the parts. None of them can fail, so their order does not
    matter."""
    return negation(conjunction(map(negation, parts)))


def select(test: Term, then: Term, orelse: Term) -> Term:
    if then == orelse:
        return then
    match test, then, orelse:
        case Const(x), _, _:
            return then if x else orelse
        case _, Const(1), Const(0):
            return test
        case _, Const(0), Const(1):
            return negation(test)
        case _:
            pass
    return Op("if", (test, then, orelse))


def table_lookup_term(table: Name, at: Term) -> Term:
    return Op("index", (table, at))


# ------------------------------------------------------------------------------------- text
@lru_cache(1 << 12)
def term_size(t: Term) -> int:
    """Return a measure of the work needed to evaluate a term."""
    if type(t) is Op:
        return 1 + sum(map(term_size, t.args))
    if type(t) is MaskTest:
        return 1 + term_size(t.word)
    return int(type(t) is Bits)


def format_number(value: int) -> str:
    return hex(value) if value > 99 else f"{value:d}"


def to_source(t: Term) -> str:
    """Return the term as Python source."""
    text = _operand_text(t)
    return text[1:-1] if text.startswith("(") else text  # no term begins with a part in brackets


@lru_cache(1 << 12)
def _operand_text(t: Term) -> str:
    match t:
        case Const(x):
            return format_number(x) if x >= 0 else f"({x})"
        case Name(text):
            return text
        case Bits(word, offset, width):
            low = f"({word.text} >> {offset})" if offset else word.text
            return f"({low} & {format_number((1 << width) - 1)})"
        case MaskTest(word, mask, value):
            sign = "!=" if value == mask and mask & (mask - 1) == 0 else "=="
            shown = "0" if sign == "!=" else format_number(value)
            return f"({_operand_text(word)} & {format_number(mask)} {sign} {shown})"
        case Op("not", (a,)):
            return f"(not {_operand_text(a)})"
        case Op("if", (test, then, orelse)):
            return f"({_operand_text(then)} if {_operand_text(test)} else {_operand_text(orelse)})"
        case Op("index", (table, at)):
            return f"{_operand_text(table)}[{to_source(at)}]"
        case Op("min" | "max" | "div" | "mod" | "popcount", args):
            return f"{t.op}({', '.join(map(to_source, args))})"
        case Op("+" | "|" | "&" as op, args):
            return "(" + f" {op} ".join(map(_operand_text, _flatten_left_chain(op, args))) + ")"
        case Op(op, args):
            return "(" + f" {op} ".join(map(_operand_text, args)) + ")"


def _flatten_left_chain(op: str, args: tuple[Term, ...]) -> list[Term]:
    """Return the operands of a left-nested chain of one operator, which needs no brackets."""
    right: list[Term] = []
    while True:
        first, *others = args
        right += reversed(others)
        if not isinstance(first, Op) or first.op != op:
            return [first, *reversed(right)]
        args = first.args
