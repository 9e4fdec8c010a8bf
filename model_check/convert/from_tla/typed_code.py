"""The result of translating a TLA+ expression: typed Python text, or an unapplied function."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ...tla.evaluate.values import Value
from .types import BOOL, INT, Type

__all__ = [
    "ADD",
    "AND",
    "ATOM",
    "COMPARE",
    "FALSE",
    "IF",
    "MEET",
    "NOT",
    "OR",
    "TIMES",
    "TRUE",
    "UNION",
    "SymbolicFunction",
    "Thing",
    "TypedCode",
    "add_integer_offset",
    "derive_configured_value",
    "format_index_expression",
    "int_literal",
    "make_comparison",
    "make_junction",
    "make_literal",
    "make_not",
    "mentions_name",
]  # fmt: skip

IF, OR, AND, NOT, COMPARE, UNION, MEET, ADD, TIMES, ATOM = range(10)
OPPOSITE = {"==": "!=", "<": ">=", ">": "<=", "in": "not in", "is": "is not"}
OPPOSITE |= {b: a for a, b in OPPOSITE.items()}


@dataclass(frozen=True, slots=True)
class TypedCode:
    """A Python expression as text, with its type.

    ``level`` is its precedence. ``how`` records the operator and operands that it was built from. A
    ``loose`` set can only be iterated over. ``yes`` and ``no`` are the narrowed types of names when
    the expression is true or false.

    A constant expression has a ``configured_value``, which other values of the module's constants
    may change. Rules get it from ``assume_configured_value``, which declares that dependence.
    """

    text: str
    type: Type
    level: int = ATOM
    configured_value: Value = None
    how: tuple[Any, ...] = ()
    loose: bool = False
    yes: Mapping[str, Type] = field(default_factory=dict)
    no: Mapping[str, Type] = field(default_factory=dict)
    is_literal: bool = False

    @property
    def value(self) -> Value:
        """The value of a literal, which depends on no constant; None for any other expression."""
        return self.configured_value if self.is_literal else None

    @property
    def is_constant(self) -> bool:
        return self.configured_value is not None

    @property
    def has_configured_elements(self) -> bool:
        """Whether this is a constant set that is not empty as configured. That may only decide
        between translations which are both right for any set."""
        return bool(self.configured_value)

    def as_operand(self, level: int) -> str:
        """Return the text, in parentheses if its precedence is below ``level``."""
        return self.text if self.level >= level else f"({self.text})"

    def is_same_as(self, other: TypedCode) -> bool:
        """Whether two expressions are equal in every state. Equal texts do not show that, because
        the type says what ``None`` stands for, and at which index a sequence starts."""
        return self.text == other.text and (
            self.type == other.type or (self.is_narrowable and self.text != "None")
        )

    @property
    def is_narrowable(self) -> bool:
        """Whether a test can narrow its type."""
        return re.fullmatch(r"[\w.]+", self.text) is not None


@dataclass(frozen=True, slots=True)
class SymbolicFunction:
    """A TLA+ function, given by its domains and a way to translate one entry.

    The specification language has such values only as whole fields, so elsewhere only entries get
    text. There is one of the ``domains`` for each component of the argument. ``pending`` marks
    entries that may be undefined.
    """

    domains: tuple[TypedCode, ...]
    entry: Callable[[TypedCode], Thing]
    how: tuple[Any, ...] = ()
    pending: tuple[str, ...] = ()


Thing = TypedCode | SymbolicFunction


def make_literal(text: str, type_: Type, value: Value) -> TypedCode:
    return TypedCode(text, type_, configured_value=value, is_literal=True)


TRUE, FALSE = make_literal("True", BOOL, value=True), make_literal("False", BOOL, value=False)


def mentions_name(name: str, text: str) -> bool:
    return re.search(rf"(?<![\w.]){name}\b(?!=)", text) is not None


def int_literal(value: int) -> TypedCode:
    level = ATOM if value >= 0 else TIMES
    return TypedCode(str(value), INT, level, value, ("number",), is_literal=True)


def derive_configured_value(compute: Callable[..., Value], *operands: TypedCode) -> Value:
    """Return the ``configured_value`` for an expression with these operands, if all have one."""
    if not all(x.is_constant for x in operands):
        return None
    return compute(*[x.configured_value for x in operands])


def add_integer_offset(code: TypedCode, more: int) -> TypedCode:
    match code.how:
        case ("number",):
            return int_literal(code.value + more)
        case ("plus", base, before):
            return add_integer_offset(base, before + more)
        case _:
            text = f"{code.as_operand(ADD)} {'-' if more < 0 else '+'} {abs(more)}"
            value = derive_configured_value(lambda x: x + more if type(x) is int else None, code)
            return TypedCode(text, INT, ADD, value, ("plus", code, more)) if more else code


def format_index_expression(code: TypedCode) -> str:
    """Return the text of an index. Python counts a negative literal from the end, whereas a
    computed one is an error."""
    return f"0 - {code.text[1:]}" if re.fullmatch(r"-\d+", code.text) else code.text


def make_comparison(a: TypedCode, sign: str, b: TypedCode) -> TypedCode:
    return TypedCode(
        f"{a.as_operand(UNION)} {sign} {b.as_operand(UNION)}",
        BOOL,
        COMPARE,
        how=("compared", a, sign, b),
    )


def make_not(code: TypedCode) -> TypedCode:
    if code is TRUE or code is FALSE:
        return FALSE if code is TRUE else TRUE
    match code.how:
        case ("compared", a, sign, b):
            made = make_comparison(a, OPPOSITE[sign], b)
        case ("not", TypedCode() as inner):
            return inner
        case _:
            made = TypedCode(f"not {code.as_operand(ATOM)}", BOOL, NOT, how=("not", code))
    return replace(made, yes=code.no, no=code.yes)


def make_junction(word: str, parts: Iterable[TypedCode]) -> TypedCode:
    """Join parts with ``and`` or ``or``. Parts after a decisive one are not even generated."""
    usual, decisive = (TRUE, FALSE) if word == "and" else (FALSE, TRUE)
    said: list[TypedCode] = []
    for part in parts:
        if part is decisive:
            return part
        if part is not usual:
            said += part.how[1:] if part.how[:1] == (word,) else [part]
    if len(said) < 2:
        return said[0] if said else usual
    text = f" {word} ".join(part.as_operand(NOT) for part in said)
    every, some = zip(
        *[(p.yes, p.no) if word == "and" else (p.no, p.yes) for p in said], strict=True
    )
    sure = {name: type_ for facts in every for name, type_ in facts.items()}
    either = {n: Type().union(*[f[n] for f in some]) for n in some[0] if all(n in f for f in some)}
    if word == "and":
        return TypedCode(text, BOOL, AND, how=(word, *said), yes=sure, no=either)
    return TypedCode(text, BOOL, OR, how=(word, *said), yes=either, no=sure)
