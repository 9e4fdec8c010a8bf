"""Classes that cannot be replicated are refused before anything is stored."""

from __future__ import annotations

import datetime
import random
import time
import uuid
from dataclasses import dataclass, field
from secrets import token_hex
from typing import Any, ClassVar

import msgspec
import pytest

from ballotproof.impl.embedded.replicated_class import ReplicatedClass
from ballotproof.raft import IncompatibleClass, InvalidClass, command, query


class Base:
    value: Any = 0

    @command
    def put(self, value: object) -> None:
        self.value = value


class Clock(Base):
    def put(self, value: object) -> None:
        self.value = time.time()


class Today(Base):
    def put(self, value: object) -> None:
        self.value = self.helper()

    def helper(self) -> object:
        return datetime.datetime.now()


class Dice(Base):
    def put(self, value: object) -> None:
        self.value = random.randint(1, 6), random.random()


class Token(Base):
    def put(self, value: object) -> None:
        self.value = token_hex()


class Identified(Base):
    def put(self, value: object) -> None:
        self.value = uuid.uuid4()


class RandomStart(Base):
    def __init__(self) -> None:
        self.name = uuid.uuid4()


class SharedList(Base):
    items: list[int] = []  # noqa: RUF012  # the error under test


class NeedsArgument(Base):
    def __init__(self, size: int) -> None:
        self.size = size


class HoldsFunction(Base):
    def __init__(self) -> None:
        self.hook = print


@pytest.mark.parametrize(
    ("kind", "message"),
    [
        (Clock, r"test_replicated_class.py:\d+: Clock.put calls time.time\(\)"),
        (Today, r"calls datetime.datetime.now\(\)"),
        (Dice, "calls random.randint"),
        (Token, "calls token_hex"),
        (Identified, "calls uuid.uuid4"),
        (RandomStart, "RandomStart.name starts with a different value"),
        (SharedList, "SharedList.items is a list that all instances share"),
        (NeedsArgument, "must work without arguments"),
        (HoldsFunction, "attribute hook: a value of type builtin_function_or_method"),
        (type("Empty", (), {}), "has no command"),
        (type("Store", (Base, dict), {}), "Store extends dict"),
        (Base(), "not an instance"),
    ],
)
def test_invalid_classes(kind: Any, message: str) -> None:
    with pytest.raises(InvalidClass, match=message):
        ReplicatedClass(kind)


def test_a_command_runs_in_one_step() -> None:
    async def later(self: object) -> None: ...

    with pytest.raises(InvalidClass, match="cannot be async or yield"):
        command(later)


class Seeded(Base):
    TABLE: ClassVar[dict[int, int]] = {}

    def put(self, value: Any) -> None:
        self.value = random.Random(value).random()

    @query
    def age(self) -> float:
        return time.time()

    def unmarked(self) -> None: ...


def test_methods_are_found_through_overrides() -> None:
    definition = ReplicatedClass(Seeded)
    assert definition.find_method(Base.put).function is Seeded.put
    assert not definition.find_method(Seeded.age).is_command
    with pytest.raises(InvalidClass, match=r"mark Seeded\.unmarked with @command"):
        definition.find_method(Seeded.unmarked)
    with pytest.raises(InvalidClass, match=r"one of Seeded\.age, Seeded\.put"):
        definition.find_method(Seeded().put)


@dataclass(slots=True)
class Slotted:
    items: list[int] = field(default_factory=list)

    @command
    def put(self, value: int) -> None:
        self.items.append(value)


class Structured(msgspec.Struct):
    items: list[int] = []

    @command
    def put(self, value: int) -> None:
        self.items.append(value)


@pytest.mark.parametrize("kind", [Slotted, Structured])
def test_slots_are_state(kind: Any) -> None:
    definition = ReplicatedClass(kind)
    assert definition.decode_state(definition.encode_state(kind([1]))) == kind([1])


def test_attributes_may_be_added_but_not_dropped_silently() -> None:
    old, new = (
        ReplicatedClass(Base),
        ReplicatedClass(type("Base", (Base,), {"__annotations__": {"extra": int}, "extra": 7})),
    )
    grown = new.decode_state(old.encode_state(old.create_instance()))
    assert vars(grown) == {"value": 0, "extra": 7}
    with pytest.raises(IncompatibleClass, match=r"Base\.extra is stored, but no longer defined"):
        old.decode_state(new.encode_state(grown))
    del grown.extra
    assert vars(new.decode_state(new.encode_state(grown))) == {"value": 0}
    assert vars(old.decode_state(new.encode_state(grown))) == {"value": 0}


def test_the_fingerprint_ignores_comments_and_annotations() -> None:
    class Same:
        @command
        def put(self, value: int) -> None:
            """Store a value."""
            self.value = value  # a comment

    same, base, other = (
        ReplicatedClass(x).methods["put"].fingerprint for x in (Same, Base, Seeded)
    )
    assert same == base != other
