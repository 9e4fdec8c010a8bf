"""The contract of the codec of replicated objects: a value is restored exactly, or refused."""

from __future__ import annotations

import math
from collections import ChainMap, Counter, OrderedDict, UserList, defaultdict, deque
from contextlib import suppress
from copy import copy
from dataclasses import dataclass, make_dataclass
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo
from decimal import Decimal
from enum import Enum, IntFlag
from fractions import Fraction
from itertools import count
from random import Random
from typing import Any, NamedTuple
from uuid import UUID
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

from msgspec import Struct, defstruct, field

from ....impl.embedded.codec import MAX_DEPTH, Codec, Format, ValueEncoder
from ....impl.embedded.errors import EncodingError, IncompatibleClass
from ..raft_core.contract_tests import raises

SCALARS = (
    None, True, False, 0, 1, -1, 1 << 63, -(1 << 70), 0.1, 1.0, -0.0, 1e300, "", " é\n", b"\0", 2j,
    Decimal("1.10"), Fraction(-1, 3), UUID(int=5), date(2020, 2, 29), timedelta(-1, 2, 3),
    datetime(2020, 1, 2, 3, 4, 5, 6, UTC), time(1, 2, 3, 4, timezone(timedelta(hours=-2)), fold=1),
    time(5), time(6, tzinfo=timezone(timedelta(hours=1), "named")), 1 << 64, -(1 << 63) - 1,
)  # fmt: skip


class Pair(Struct):
    left: Any
    right: Any = 1


class Point(NamedTuple):
    y: Any
    x: Any = 0


@dataclass
class Box:
    item: Any = None

    @property
    def size(self) -> int:
        return 0

    def __repr__(self) -> str:
        return f"Box({vars(self)})"


@dataclass(eq=False)
class Token:
    """Hashable although it is mutable, and with a slot that is no field."""

    __slots__ = ("mark",)


@dataclass
class Table(dict[int, int]):
    """It has data outside its fields."""


class Colour(Enum):
    RED = 1
    BLUE = 2


class Code(Enum):
    """Any number is a member."""

    _value_: object
    OK = 0

    @classmethod
    def _missing_(cls, value: object) -> Code:
        member = object.__new__(cls)
        member._name_, member._value_ = "OTHER", value
        return member


class Access(IntFlag):
    READ = 1
    WRITE = 2
    BOTH = 3


MEMBERS = (*Colour, *map(Access, (0, 1, 3, 4, 34)))
CLASSES = (Pair, Point, Box, Token, Table, Colour, Access)


def draw_value(chance: Random, depth: int) -> Any:
    if depth == 0:
        return chance.choice((*SCALARS, *MEMBERS))
    items = [draw_value(chance, chance.randrange(depth)) for _ in range(chance.randrange(4))]
    table = {chance.choice(SCALARS): x for x in items}
    return chance.choice(
        (
            *(items, tuple(items), deque(items, chance.choice((None, 0, 5))), bytearray(b"a")),
            *(table, OrderedDict(table), defaultdict(list, table), Counter(b=0, a=-1)),
            *({1, 2}, frozenset([*table][:1]), Pair(items, chance.choice(SCALARS))),
            *(Point(items), Box(items), UserList(items), ChainMap(table, {})),
            *(defaultdict(None, table), defaultdict(Box, table)),
        )
    )


def check_objects(chance: Random) -> None:
    """``repr`` also shows the types and the order, which a command can observe."""
    codec, value = Codec(CLASSES), draw_value(chance, 3)
    shared: Any = chance.choice(([], [1], {}, Box(), Pair(1)))
    unknown: Any = tzinfo
    assert raises(EncodingError, codec.encode, time(tzinfo=unknown())), "a time zone is dropped"
    with suppress(ZoneInfoNotFoundError):
        value = chance.choice((value, [value, time(tzinfo=ZoneInfo("Europe/Paris"))]))
    for x in (value, (value,), tuple(chance.choices(SCALARS, k=2))):
        assert repr(codec.decode(codec.encode(x))) == repr(x), "a value changes"
    _, first, second = codec.decode(codec.encode([[], shared, shared]))
    assert first is second, "a value is no longer shared"
    state: dict[str, Any] = {"a": [[()], shared, shared, copy(shared)], "b": shared, "c": value}
    nan = chance.choice((float, complex, Decimal))(chance.choice(("nan", "1")))
    marked: list[Any] = [Box(), Token()]
    for x in marked:
        x.mark = 1
    vars(marked[0])["size"] = 1  # restoring it must not run the property
    state |= {"d": [nan, math.nan if nan != 1 else 0, nan + 0, nan], "e": marked}
    restored = codec.decode_attributes(codec.encode_attributes(state))
    assert repr(restored) == repr(state), "an object changes"
    sharing = [x is restored["b"] for x in restored["a"]]
    assert sharing == [False, True, True, False], "other values are shared"
    assert [x.mark for x in restored["e"]] == [1, 1], "an attribute is lost"
    found = [[x.count(y) for y in (*x, math.nan)] for x in (state["d"], restored["d"])]
    assert found[0] == found[1], "a list finds other NaNs"


def check_refusals(_: Random) -> None:
    codec, cycle = Codec(CLASSES), list[Any]()
    cycle.append(cycle)
    namesake, factory = defstruct("Pair", ["left"])(0), defaultdict[int, int](lambda: 1)
    deep: tuple[Any, Any] = [], ()
    for _depth in range(2 * MAX_DEPTH):
        deep = [deep[0]], (deep[1],)
    for x in (cycle, *deep, {Token()}, Table(), object(), namesake, factory):
        assert raises(EncodingError, codec.encode, x), "a value is encoded inexactly"


def check_versions(chance: Random) -> None:
    """Another version of a class reads the same value, or refuses it."""
    codec, item = Codec(CLASSES), chance.choice((0, "", None))
    older, lean = Codec([defstruct("Pair", ["left"])]), Format({"Pair": frozenset({"right"})})
    for x in (Pair(item), Pair(1, item), Pair(item, True)):
        assert repr(codec.decode(codec.encode(x, lean))) == repr(x), "a field is omitted"
    assert older.decode(codec.encode(Pair(item), lean)).left == item, "an older class fails"
    assert raises(IncompatibleClass, older.decode, codec.encode(Pair(1))), "a field is dropped"
    turned = defstruct("Pair", ["right", "left"])
    assert Codec([turned]).encode(turned(1, 2)) == codec.encode(Pair(2, 1)), "the digests differ"
    (encoder := ValueEncoder(codec)).encode_value(Colour.RED, 0)
    assert encoder.used == {("Colour", ("RED",))}, "a member reaches a version that lacks it"
    enum: Any = Enum
    flag: Any = IntFlag
    swapped = Codec([enum("Colour", "BLUE RED"), flag("Access", "WRITE READ")])
    for member in (Colour.RED, Access.READ):
        assert swapped.decode(codec.encode(member)).name == member.name, "a member changes"
    fresh = "right", int, field(default_factory=count().__next__)
    alike = {"__eq__": lambda *_: True, "__hash__": lambda _: 0}
    changes: list[tuple[type, object]] = [
        (make_dataclass("Box", []), Box(1)),
        (enum("Colour", {"RED": 1, "BLUE": 1}), Colour.BLUE),
        (flag("Access", "READ WRITE RUN"), Access(4)),
        (defstruct("Pair", ["left", fresh]), Pair(item)),
        (type("Point", (Point,), alike), {Point(1), Point(2)}),
        (type("Point", (Point,), alike), {Point(1): 1, Point(2): 2}),
    ]
    for kind, value in changes:
        data = codec.encode(value, lean)
        assert raises(IncompatibleClass, Codec([kind]).decode, data), (
            "a value changes with its class"
        )


def check_members_by_value(_: Random) -> None:
    """A member without a name of its own is stored by value, as all were before 0.2.0."""
    codec = Codec([Code])
    member = codec.decode(codec.encode(Code(7)))
    assert (type(member), member.value) == (Code, 7), "a member changes"


CHECKS = (check_objects, check_refusals, check_versions, check_members_by_value)
