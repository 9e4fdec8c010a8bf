"""Records with named fields, for kernels whose only values are ints and whose memory is ``M``.

A kernel writes ``Cell(address).visits`` for a field of the record at an address, and
``Items(address)[i]`` for an item of a list. :func:`lower_records` replaces both by words of ``M``
before the text is compiled or interpreted, so a record costs nothing. The classes are never
instantiated; they state the layout, and let a type checker find a misspelt field.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import ClassVar

from ....spec.lang.errors import InternalError

__all__ = ["Embedded", "Items", "Record", "Vector", "lower_records"]

BRACKET = re.compile(r"[()\[\]]")
FIELD = re.compile(r"\.(\w+)")
SIMPLE = re.compile(r"[\w.]+")


class Embedded(int):
    """The default of a field that takes this many words. Reading the field gives their address."""


class Record:
    """Each annotated field of a subclass takes the next word, after those of its base."""

    WORDS: ClassVar[int] = 0
    offsets: ClassVar[dict[str, int]] = {}

    def __init__(self, address: int) -> None:
        raise InternalError(f"the record at {address} is used outside a kernel")

    def __init_subclass__(cls) -> None:
        cls.offsets = {**cls.offsets}
        for name in cls.__annotations__:
            cls.offsets[name] = cls.WORDS
            cls.WORDS += getattr(cls, name, 1)


class Items(Record):
    """A size, and then so many items. Every value in the heap has this form."""

    size: int

    def __getitem__(self, index: int) -> int:
        raise InternalError(f"item {index} is read outside a kernel")

    def __setitem__(self, index: int, word: int) -> None:
        raise InternalError(f"item {index} is set to {word} outside a kernel")


class Vector(Record):
    """A list that grows, and so keeps its items elsewhere."""

    size: int
    capacity: int
    first: int  # the address of the items


def lower_records(text: str, records: Mapping[str, type[Record]]) -> str:
    """Replace each use of these records by a word of ``M``.

    >>> lower_records(
    ...     "Items(Vector(v).first)[i - 1] = Vector.WORDS", {"Items": Items, "Vector": Vector}
    ... )
    'M[(M[v + 2]) + 1 + (i - 1)] = 3'
    """
    names = "|".join(records)
    text = re.sub(rf"\b({names})\.WORDS\b", lambda x: str(records[x[1]].WORDS), text)
    for use in reversed([*re.finditer(rf"\b({names})\(", text)]):  # inner ones come first
        record, end = records[use[1]], _find_end(text, use.end() - 1)
        address = _enclose(text[use.end() : end - 1])
        if text.startswith("[", end) and issubclass(record, Items):
            index, end = end + 1, _find_end(text, end)
            word = f"M[{address} + {record.WORDS} + {_enclose(text[index : end - 1])}]"
        elif (field := FIELD.match(text, end)) and field[1] in record.offsets:
            place, end = f"{address} + {record.offsets[field[1]]}".removesuffix(" + 0"), field.end()
            word = f"({place})" if hasattr(record, field[1]) else f"M[{place}]"
        else:
            raise InternalError(f"{text[use.start() : end]} is not followed by one of its fields")
        text = text[: use.start()] + word + text[end:]
    return text


def _enclose(expression: str) -> str:
    return expression if SIMPLE.fullmatch(expression) else f"({expression})"


def _find_end(text: str, opening: int) -> int:
    """Return the position after the bracket that closes the one at ``opening``."""
    depth = 0
    for bracket in BRACKET.finditer(text, opening):
        depth += 1 if bracket[0] in "([" else -1
        if not depth:
            return bracket.end()
    raise InternalError(f"a bracket is not closed in {text[opening:]!r}")
